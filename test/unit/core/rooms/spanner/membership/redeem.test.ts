/** Redeeming: one token admits one key, whatever fails. */
import { expect, test } from "vitest";
import type { JoinClaim, PeerReply } from "../../../../../../src/core/protocol/peer.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import {
  codeOf,
  found,
  founderWithInvite,
  invite,
  inviteFor,
  joinRequest,
  keysAdmittedBy,
  proofOf,
  reload,
  spanner,
  type Invite,
} from "../../../../../support/harness-membership.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

/** The answer of a bolt to a joiner's proof at its join port. */
function show(
  to: HarnessBolt,
  ticket: Invite,
  joiner: HarnessBolt,
  over: Partial<JoinClaim> = {},
  page = 0,
): PeerReply {
  const proof = proofOf(ticket, joiner, over);
  return to.askAsPeer({ type: "anonymous", source: "203.0.113.9" }, { type: "join", proof, page, version: 2 });
}

test.each([0, 1])("RL-4 a joiner of the protocol version %i is too old, and spends no invite", (version) => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const request = { type: "join", proof: proofOf(ticket, one), page: 0, version } as const;
  expect(codeOf(east.askAsPeer({ type: "anonymous", source: "one" }, request))).toBe("BOLT_TOO_OLD");
  expect(show(east, ticket, harness.bolt("two")).type).toBe("admitted");
});

test("AD-2 T3 two joiners race with one bundle: one row, the loser gets TOKEN_SPENT", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const two = harness.bolt("two");
  const first = one.ask(joinRequest(ticket, east));
  const second = two.ask(joinRequest(ticket, east));
  harness.settle();
  expect([first, second].map(({ answer }) => codeOf(answer))).toEqual(["joined", "TOKEN_SPENT"]);
  expect(keysAdmittedBy(ticket.bundle.mint, east.rows())).toEqual([one.id]);
});

test("AD-2 T1 a bundle used a second time: TOKEN_SPENT tells when, not by whom; the admin sees the key", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  one.execute(joinRequest(ticket, east));
  const answer = harness.bolt("two").execute(joinRequest(ticket, east));
  expect(codeOf(answer)).toBe("TOKEN_SPENT");
  expect(JSON.stringify(answer)).toContain("2027-01-15T08:00:00Z");
  expect(JSON.stringify(answer)).not.toContain(one.id);
  const shown = east.execute({ type: "invite-show", invite: ticket.bundle.mint.slice(0, 10) });
  expect(shown).toMatchObject({ invites: [{ state: "spent", admitted: one.id }] });
});

test("AD-3 T3 the winner whose reply was lost asks again and gets the same row, also after expiry", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const first = show(east, ticket, one);
  harness.setClocks(86_400_000);
  const second = show(east, ticket, one);
  expect(first).toMatchObject({ type: "admitted", page: 0 });
  expect(second).toEqual(first);
  expect(east.rows()).toHaveLength(3);
});

test("AD-3 T4 after a restart of the minter a key already admitted still gets its row", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const first = show(east, ticket, one);
  east.restart();
  harness.settle();
  expect(show(east, ticket, one)).toEqual(first);
});

test("AD-6 T4 a restart of the minter voids its open bearer invites: TOKEN_VOID, nothing spent", () => {
  const { harness, east, ticket } = founderWithInvite();
  east.restart();
  harness.settle();
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, east)))).toBe("TOKEN_VOID");
  expect(east.execute({ type: "invite-list" })).toMatchObject({ invites: [{ state: "void" }] });
  expect(keysAdmittedBy(ticket.bundle.mint, east.rows())).toEqual([]);
});

test("AD-6 a jump to a new incarnation voids the invites of the running process, as other bolts show them", () => {
  const { harness, east, ticket } = founderWithInvite();
  const before = east.incarnation;
  east.receiveBeacon(east.beacon({ incarnation: before + 5_000, number: 1 }));
  expect(east.incarnation).toBeGreaterThan(before + 5_000);
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, east)))).toBe("TOKEN_VOID");
});

test("AD-5 T6 expired: TOKEN_EXPIRED states both times, judged by the bolt that admits", () => {
  const { harness, east, ticket } = founderWithInvite(60_000);
  harness.setClocks(61_000);
  const answer = harness.bolt("one").execute(joinRequest(ticket, east));
  expect(codeOf(answer)).toBe("TOKEN_EXPIRED");
  expect(JSON.stringify(answer)).toContain("2027-01-15T08:01:00Z");
  expect(JSON.stringify(answer)).toContain("2027-01-15T08:01:01Z");
});

test("AD-5 revoked before it was used: TOKEN_REVOKED", () => {
  const { harness, east, ticket } = founderWithInvite();
  expect(codeOf(east.execute({ type: "invite-revoke", invite: ticket.bundle.mint, dryRun: false }))).toBe("revoked");
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, east)))).toBe("TOKEN_REVOKED");
});

test("AD-5 T7 overlapping patterns are refused before the token is spent, naming both and a hostname", () => {
  const { harness, east, ticket } = founderWithInvite();
  const greedy = harness.bolt("greedy", { patterns: ["web*.example.com"] });
  const answer = greedy.execute(joinRequest(ticket, east));
  expect(codeOf(answer)).toBe("PATTERN_OVERLAP");
  expect(JSON.stringify(answer)).toMatch(/web\*\.example\.com.*\*\.east\.example\.com/);
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, east)))).toBe("joined");
});

test("the name of a member is refused before the token is spent", () => {
  const { harness, east, ticket } = founderWithInvite();
  expect(codeOf(harness.bolt("copy", { name: "east" }).execute(joinRequest(ticket, east)))).toBe("NAME_TAKEN");
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, east)))).toBe("joined");
});

test("AD-5 PATTERN_OVERLAP against a bolt admitted but never heard names it and prints the remove line", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const lost = harness.bolt("lost", { patterns: ["*.west.example"] });
  show(east, invite(east), lost);
  const next = harness.bolt("next", { patterns: ["*.west.example"] });
  const answer = next.execute(joinRequest(invite(east), east));
  expect(codeOf(answer)).toBe("PATTERN_OVERLAP");
  expect(JSON.stringify(answer)).toContain(`vigocli spanner bolt remove ${lost.id}`);
});

test("AD-5 T7 a proof for another spanner: WRONG_SPANNER", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const west = found(harness, "west");
  expect(codeOf(show(west, invite(east), harness.bolt("one")))).toBe("WRONG_SPANNER");
  expect(codeOf(show(harness.bolt("nobody"), invite(east), harness.bolt("two")))).toBe("WRONG_SPANNER");
});

test("AD-5 T5 a proof by another token key than the invite's: BUNDLE_CORRUPT", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  expect(codeOf(show(east, invite(east), harness.bolt("one"), { tokenKey: keyOf("guess") }))).toBe("BUNDLE_CORRUPT");
});

test("AD-5 T10 the recovery key is never admitted: KEY_REJECTED", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  expect(codeOf(show(east, invite(east), harness.bolt("one"), { key: keyOf("recovery") }))).toBe("KEY_REJECTED");
});

test("AD-5 a key that is a member by another invite: ALREADY_MEMBER with its row, nothing spent", () => {
  const harness = new Harness();
  const [east, one] = spanner(harness, "east", "one");
  const ticket = invite(east);
  expect(show(east, ticket, one)).toMatchObject({
    refusal: { code: "ALREADY_MEMBER" },
    row: { message: { body: { key: one.id } } },
  });
  expect(codeOf(harness.bolt("two").execute(joinRequest(ticket, east)))).toBe("joined");
});

test("AD-5 a key that left or was removed stays out: ALREADY_MEMBER, REMOVED with the row", () => {
  const harness = new Harness();
  const [east, one, two] = spanner(harness, "east", "one", "two");
  one.execute({ type: "leave", successor: null, dryRun: false });
  east.execute({ type: "remove", bolt: "two", cut: null, recovery: null, dryRun: false });
  harness.gossip();
  const ticket = invite(east);
  expect(codeOf(show(east, ticket, one))).toBe("ALREADY_MEMBER");
  expect(show(east, ticket, two)).toMatchObject({
    refusal: { code: "REMOVED" },
    row: { message: { body: { kind: "remove", target: two.id } } },
  });
});

test("AD-5 a claim that no row could hold: CLAIM_INVALID", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  expect(codeOf(show(east, ticket, one, { name: "No Name" }))).toBe("CLAIM_INVALID");
  expect(codeOf(show(east, ticket, one, { patterns: ["[z-a].example"] }))).toBe("CLAIM_INVALID");
  expect(codeOf(show(east, ticket, one, { patterns: Array.from({ length: 65 }, (_, n) => `h${n}.example`) }))).toBe(
    "CLAIM_INVALID",
  );
  expect(codeOf(show(east, ticket, one))).toBe("admitted");
});

test("AD-5 a full disk spends nothing: STORAGE_READONLY before anything is acknowledged", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const one = harness.bolt("one");
  const two = harness.bolt("two");
  const bearer = invite(east);
  const bound = inviteFor(east, one);
  east.breakDisk("full");
  for (const joiner of [one, two]) expect(codeOf(show(east, bearer, joiner))).toBe("STORAGE_READONLY");
  expect(codeOf(show(east, bound, one))).toBe("STORAGE_READONLY");
  expect(east.execute({ type: "invite-list" })).toMatchObject({ invites: [{ state: "open" }, { state: "open" }] });
  east.disk.fault = "none";
  east.restart();
  expect(codeOf(show(east, bound, one))).toBe("admitted");
});

test("AD-2 a failed fsync binds the token to its key: others and the key itself are told TOKEN_UNCERTAIN", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const two = harness.bolt("two");
  east.breakDisk("fsync");
  for (const joiner of [one, two, one]) expect(codeOf(show(east, ticket, joiner))).toBe("TOKEN_UNCERTAIN");
  east.disk.fault = "none";
  east.restart();
  expect(codeOf(show(east, ticket, one))).toBe("admitted");
  expect(codeOf(show(east, ticket, two))).toBe("TOKEN_SPENT");
});

test("AD-4 two joiners with overlapping patterns: the second is judged when its turn comes", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const first = invite(east);
  const second = invite(east);
  const one = harness.bolt("one", { patterns: ["*.west.example"] });
  const two = harness.bolt("two", { patterns: ["a.west.example"] });
  const answers = [one.ask(joinRequest(first, east)), two.ask(joinRequest(second, east))];
  harness.settle();
  expect(answers.map(({ answer }) => codeOf(answer))).toEqual(["joined", "PATTERN_OVERLAP"]);
  expect(keysAdmittedBy(second.bundle.mint, east.rows())).toEqual([]);
  expect(east.roster.view().alarms).toEqual([]);
});

test("AD-2 a racer whose rival is refused gets its chance", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const first = invite(east);
  const second = invite(east);
  const one = harness.bolt("one", { patterns: ["*.west.example"] });
  const two = harness.bolt("two", { patterns: ["a.west.example"] });
  const three = harness.bolt("three");
  // `two` holds the second token while it waits for the log writer behind `one`, and is then refused.
  const answers = [
    one.ask(joinRequest(first, east)),
    two.ask(joinRequest(second, east)),
    three.ask(joinRequest(second, east)),
  ];
  harness.settle();
  expect(answers.map(({ answer }) => codeOf(answer))).toEqual(["joined", "PATTERN_OVERLAP", "joined"]);
});

test("AD-101 a key-bound invite is redeemed by any member, also after a restart of both", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const one = harness.bolt("one");
  const ticket = inviteFor(east, one);
  harness.gossip();
  east.crash();
  west.restart();
  harness.settle();
  const answer = one.execute(joinRequest(ticket, west));
  expect(answer).toMatchObject({ type: "joined", sponsor: west.id });
});

test("AD-101 a key-bound invite serves its key, name and patterns alone", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const one = harness.bolt("one");
  const ticket = inviteFor(east, one);
  expect(codeOf(show(east, ticket, harness.bolt("thief")))).toBe("KEY_REJECTED");
  expect(codeOf(show(east, ticket, one, { name: "other" }))).toBe("INVITE_MISMATCH");
  expect(codeOf(show(east, ticket, one, { patterns: [] }))).toBe("INVITE_MISMATCH");
  expect(codeOf(show(east, ticket, one))).toBe("admitted");
});

test("AD-6 a bearer invite of a bolt that left is void", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const ticket = invite(west);
  west.execute({ type: "leave", successor: null, dryRun: false });
  harness.gossip();
  expect(codeOf(show(east, ticket, harness.bolt("one")))).toBe("TOKEN_VOID");
  expect(codeOf(show(west, ticket, harness.bolt("two")))).toBe("NOT_A_MEMBER");
});

test("a long ancestry comes in pages that every holder cuts alike", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  for (let at = 0; at < 40; at++) {
    east.execute(reload(Array.from({ length: 60 }, (_, n) => `p${at}-${n}.${"x".repeat(60)}.example`)));
  }
  const ticket = invite(east);
  const one = harness.bolt("one");
  expect(codeOf(one.execute(joinRequest(ticket, east)))).toBe("joined");
  const pagesOf = (bolt: HarnessBolt): PeerReply[] => {
    const first = show(bolt, ticket, one);
    const count = first.type === "admitted" ? first.pages : 0;
    return Array.from({ length: count }, (_, page) => show(bolt, ticket, one, {}, page));
  };
  const cut = pagesOf(east);
  expect(cut.length).toBeGreaterThan(2);
  for (const page of cut) {
    const rows = page.type === "admitted" ? page.rows : [];
    expect(rows.reduce((sum, row) => sum + row.bytes.length + 64, 0)).toBeLessThan(64 * 1024);
  }
  expect(pagesOf(one)).toEqual(cut);
});

test("AD-12 T5 attempts of one source are limited; those that end in an admission are not counted", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  for (let at = 0; at < 30; at++) expect(codeOf(show(east, ticket, one))).toBe("admitted");
  const two = harness.bolt("two");
  const codes = Array.from({ length: 21 }, () => codeOf(show(east, ticket, two)));
  expect(codes.filter((code) => code === "TOKEN_SPENT")).toHaveLength(20);
  expect(show(east, ticket, two)).toMatchObject({ refusal: { code: "RATE_LIMITED", retryAfterS: 3 } });
  harness.run(3_000);
  expect(codeOf(show(east, ticket, two))).toBe("TOKEN_SPENT");
  expect(codeOf(show(east, ticket, two))).toBe("RATE_LIMITED");
});

test("AD-12 T5 the memory of sources is bounded", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const proof = proofOf(ticket, one, { tokenKey: keyOf("guess") });
  for (let at = 0; at < 5_000; at++) {
    east.serve(
      { type: "anonymous", source: `host ${at}` },
      { type: "join", proof, page: 0, version: 2 },
      () => undefined,
    );
  }
  expect(east.machine.image().rooms.membership.attempts.size).toBe(4_096);
});
