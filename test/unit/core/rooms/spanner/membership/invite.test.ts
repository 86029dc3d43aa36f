/** Minting, listing and revoking invites. */
import { inspect } from "node:util";
import { expect, test } from "vitest";
import type { BoltId } from "../../../../../../src/core/kernel/id.ts";
import type { SignedRow } from "../../../../../../src/core/roster/row.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import {
  codeOf,
  found,
  invite,
  inviteFor,
  joinRequest,
  spanner,
  type Invite,
} from "../../../../../support/harness-membership.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

const hourMs = 3_600_000;
const order = { type: "invite", ttlMs: hourMs, bound: null, dryRun: false } as const;
const revoke = ({ bundle }: Invite) => ({ type: "invite-revoke", invite: bundle.mint, dryRun: false }) as const;

test("AD-10 T5 an invite publishes the public half of its token key only", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const { bundle, tokenSeed } = invite(east);
  const { spannerId, tlsPin, addresses } = east.config;
  expect(bundle).toMatchObject({ minter: east.id, spannerId, pin: tlsPin, addresses: addresses.api });
  expect(east.rows().at(-1)?.message.body).toEqual({
    kind: "mint",
    tokenKey: bundle.tokenKey,
    expiresMs: harness.wallMs + hourMs,
    bound: null,
  });
  expect(inspect(tokenSeed)).toContain("token-key");
  expect(inspect(east.machine.image(), { depth: null })).not.toContain("token-key");
});

test("an invite lives from one minute to 30 days: TTL_INVALID", () => {
  const east = found(new Harness(), "east");
  for (const ttlMs of [0, 59_999, 30 * 24 * hourMs + 1, 0.5, Number.NaN]) {
    expect(codeOf(east.execute({ ...order, ttlMs }))).toBe("TTL_INVALID");
  }
  expect(codeOf(east.execute({ ...order, ttlMs: 30 * 24 * hourMs }))).toBe("invited");
});

test("only a member invites: NOT_A_MEMBER", () => {
  expect(codeOf(new Harness().bolt("one").execute(order))).toBe("NOT_A_MEMBER");
});

test("AD-1 a dry run of invite and of revoke changes nothing", () => {
  const east = found(new Harness(), "east");
  expect(east.execute({ ...order, dryRun: true })).toMatchObject({ type: "invited", bundle: null });
  const ticket = invite(east);
  const rows = east.rows().length;
  const answer = east.execute({ ...revoke(ticket), dryRun: true });
  expect(answer).toMatchObject({ invite: { state: "open" }, dryRun: true });
  expect(east.rows()).toHaveLength(rows);
});

test("a key-bound invite that could never be used is refused when it is asked for", () => {
  const [east, west] = spanner(new Harness(), "east", "west");
  const ask = (key: BoltId, name: string, patterns: string[]): string =>
    codeOf(east.execute({ ...order, bound: { key, name, patterns } }));
  expect(ask(west.id, "west", [])).toBe("ALREADY_MEMBER");
  expect(ask(keyOf("recovery"), "safe", [])).toBe("KEY_REJECTED");
  expect(ask(keyOf("new"), "new", ["a.west.example.com"])).toBe("PATTERN_OVERLAP");
  expect(ask(keyOf("new"), "-new-", [])).toBe("CLAIM_INVALID");
  expect(ask(keyOf("new"), "new", ["*.new.example.com"])).toBe("invited");
});

test("invites are listed with what became of them, and found by the beginning of their id", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const one = harness.bolt("one");
  const bound = inviteFor(east, one);
  harness.bolt("two").execute(joinRequest(invite(east), east));
  east.execute(revoke(invite(east)));
  invite(east, null, 60_000);
  invite(east);
  harness.setClocks(60_000);
  harness.gossip();
  const states = (bolt: HarnessBolt): string[] => {
    const answer = bolt.execute({ type: "invite-list" });
    return answer.type === "invites" ? answer.invites.map(({ mode, state }) => `${mode} ${state}`) : [codeOf(answer)];
  };
  const before = ["bearer spent", "key-bound open", "bearer spent", "bearer revoked", "bearer expired"];
  expect(states(east)).toEqual([...before, "bearer open"]);
  expect(states(west)).toEqual([...before, "bearer open"]);
  east.restart();
  expect(states(east)).toEqual([...before, "bearer void"]);
  expect(east.execute({ type: "invite-show", invite: bound.bundle.mint.slice(0, 12) })).toMatchObject({
    invites: [{ id: bound.bundle.mint, minterName: "east", boundTo: { key: one.id } }],
  });
  for (const text of ["zz", ""])
    expect(codeOf(east.execute({ type: "invite-show", invite: text }))).toBe("INVITE_UNKNOWN");
});

test("1,024 open invites are too many, until a fork of the log has made them void: TOO_MANY_INVITES", () => {
  const [east] = spanner(new Harness(), "east", "west");
  const branch = (length: number, expiresMs: number): SignedRow[] => {
    const body = { kind: "mint", tokenKey: keyOf("token"), expiresMs, bound: null } as const;
    const rows = [east.forge(body)];
    for (const { message } of rows) {
      const { seq, rank, id } = message;
      if (rows.length < length)
        rows.push(east.forge(body, east.id, { seq: seq + 1, rank: rank + 1, prev: id, seen: id }));
    }
    return rows;
  };
  const open = branch(1_024, Number.MAX_SAFE_INTEGER);
  const expired = branch(1_025, 1);
  east.receiveRows(open);
  expect(codeOf(east.execute({ ...order, dryRun: true }))).toBe("TOO_MANY_INVITES");
  east.receiveRows(expired);
  expect(east.status().openInvites).toBe(0);
  expect(codeOf(east.execute({ ...order, dryRun: true }))).toBe("invited");
});

test("only the minter revokes, and only what is unspent: NOT_THE_MINTER, TOKEN_SPENT", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const ticket = invite(east);
  harness.gossip();
  expect(codeOf(west.execute(revoke(ticket)))).toBe("NOT_THE_MINTER");
  harness.bolt("one").execute(joinRequest(ticket, east));
  expect(codeOf(east.execute(revoke(ticket)))).toBe("TOKEN_SPENT");
});

test("a revocation whose bolt learns of the invite's use while it waits says that the invite is spent", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const one = harness.bolt("one");
  const ticket = inviteFor(east, one);
  harness.gossip();
  east.crash();
  one.execute(joinRequest(ticket, west));
  east.boot();
  harness.responders.set(west.id, () => undefined);
  const revoking = east.ask(revoke(ticket));
  harness.run(100);
  east.receiveRows(west.rows());
  harness.run(30_000);
  expect(revoking.answer).toMatchObject({ type: "revoked", invite: { state: "spent", admitted: one.id } });
});

test("AD-4 a revoke that comes after the join that spends the token is refused when its turn comes", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const ticket = invite(east);
  const joining = harness.bolt("one").ask(joinRequest(ticket, east));
  harness.until(({ type }) => type === "request").perform();
  const revoking = east.ask(revoke(ticket));
  harness.settle();
  expect([joining, revoking].map(({ answer }) => codeOf(answer))).toEqual(["joined", "TOKEN_SPENT"]);
});

test("the refusal to revoke does not send the operator to a minter that is gone", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const tickets = [invite(west), inviteFor(west, harness.bolt("one"))];
  west.execute({ type: "leave", successor: null, dryRun: false });
  harness.gossip(west, east);
  const [bearer, bound] = tickets.map((ticket) => JSON.stringify(east.execute(revoke(ticket))));
  expect(bearer).toMatch(/NOT_THE_MINTER.*nobody can revoke/u);
  expect(bound).toMatch(/NOT_THE_MINTER.*nobody can revoke.*spanner bolt remove/u);
});
