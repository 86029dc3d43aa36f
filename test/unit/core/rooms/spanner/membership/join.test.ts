/** The joiner: whom it asks, what it believes. */
import { expect, test } from "vitest";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { RowId } from "../../../../../../src/core/kernel/id.ts";
import type { SignedRow } from "../../../../../../src/core/roster/row.ts";
import type { HarnessBolt, HarnessCall } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import {
  codeOf,
  found,
  founderWithInvite,
  invite,
  inviteFor,
  joinRequest,
  leaveTo,
  proofOf,
  spanner,
} from "../../../../../support/harness-membership.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

const thief = "https://thief.example";
const genesisOf = (bolt: HarnessBolt): SignedRow => required(bolt.rows()[0], "no genesis");

test("a joiner becomes a member, registers its profile and can invite", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const one = harness.bolt("one", { tlsPin: "1".repeat(64) });
  const box = one.ask(joinRequest(invite(east), east));
  expect(one.phase).toBe("joining");
  harness.settle();
  expect(box.answer).toMatchObject({ type: "joined", bolt: one.id, sponsor: east.id });
  expect(one.phase).toBe("member");
  expect(one.roster.profile(one.id)?.message.tlsPin).toBe("1".repeat(64));
  expect(harness.bolt("two").execute(joinRequest(invite(one), one))).toMatchObject({ type: "joined", sponsor: one.id });
});

test("TR-111 the pages after the first are asked for several at once, and may come in any order", () => {
  const { harness, east } = founderWithInvite();
  const tickets = Array.from({ length: 8 }, () => invite(east));
  const ticket = required(tickets.at(-1), "no invite");
  const one = harness.bolt("one");
  const whole = east.askAsPeer(
    { type: "anonymous", source: "one" },
    { type: "join", proof: proofOf(ticket, one), page: 0, version: 2 },
  );
  if (whole.type !== "admitted") throw new Error(codeOf(whole));
  const asked: HarnessCall[] = [];
  harness.responders.set(thief, (call) => void asked.push(call));
  const box = one.ask({ ...joinRequest(ticket), from: [thief] });
  const order: number[] = [];
  for (harness.settle(); asked.length > 0; harness.settle()) {
    const { request, end } = required(asked.pop(), "no call");
    const page = "page" in request ? Number(request.page) : NaN;
    order.push(page);
    end({ ok: true, reply: { ...whole, rows: whole.rows.slice(page, page + 1), page, pages: whole.rows.length } });
  }
  expect(order.slice(0, 2)).toEqual([0, 2]);
  expect(order.toSorted((a, b) => a - b)).toEqual([...whole.rows.keys()]);
  expect(box.answer).toMatchObject({ type: "joined", sponsor: east.id });
});

test("without --from the bundle's own addresses are asked", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  expect(codeOf(harness.bolt("one").execute(joinRequest(invite(east))))).toBe("joined");
});

test("the same join asked again is answered with the same admission", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  const first = one.execute(joinRequest(ticket, east));
  expect(one.execute(joinRequest(ticket, east))).toEqual(first);
});

test("GR-4 a member joins nothing else: ALREADY_MEMBER, unless it is alone in its spanner", () => {
  const harness = new Harness();
  const [east, other] = spanner(harness, "east", "other");
  const west = found(harness, "west");
  const own = west.roster.view().genesis;
  expect(codeOf(other.execute(joinRequest(invite(west), west)))).toBe("ALREADY_MEMBER");
  expect(codeOf(west.execute(joinRequest(invite(west), west)))).toBe("ALREADY_MEMBER");
  expect(codeOf(west.execute(joinRequest(invite(east), east)))).toBe("joined");
  expect(west.roster.view().members.map(({ name }) => name)).toEqual(["east", "other", "west"]);
  expect(west.roster.view().genesis).not.toBe(own);
  west.restart();
  expect(west.phase).toBe("member");
  expect(west.rows().every(({ message }) => message.genesis !== own && message.id !== own)).toBe(true);
});

test("GR-4 a bolt that somebody joined while it asked stays where it is", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const west = found(harness, "west");
  const third = harness.bolt("third");
  const ticket = invite(west);
  const boxes = [west.ask(joinRequest(invite(east), east)), third.ask(joinRequest(ticket, west))];
  harness.settle();
  expect(boxes.filter(({ answer }) => codeOf(answer) === "joined")).toHaveLength(1);
  expect(third.roster.view().genesis === null || west.roster.view().byId.has(third.id)).toBe(true);
});

test("AD-11 T7 a bundle for another spanner_id is refused before anyone is asked: WRONG_SPANNER", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const one = harness.bolt("one", { spannerId: "other" });
  expect(codeOf(one.execute(joinRequest(invite(east), east)))).toBe("WRONG_SPANNER");
  expect(one.sent).toEqual([]);
});

test("AD-1 a dry run of join asks nobody", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const one = harness.bolt("one");
  const answer = one.execute({ ...joinRequest(invite(east), east), dryRun: true });
  expect(answer).toMatchObject({ type: "joined", admit: null, dryRun: true });
  expect(one.phase).toBe("unadmitted");
  expect(one.sent).toEqual([]);
});

test("AD-11 T8 the minter's pin is checked where --from is the minter: PIN_MISMATCH, nothing sent", () => {
  const { harness, east, ticket } = founderWithInvite();
  // The address of east leads to another server now.
  harness.bolts.delete(east.id);
  harness.bolt("thief", { addresses: east.config.addresses, tlsPin: "1".repeat(64) });
  const answer = harness.bolt("one").execute(joinRequest(ticket));
  expect(codeOf(answer)).toBe("PIN_MISMATCH");
  expect(JSON.stringify(answer)).toContain("https://east:8443");
});

test("AD-11 T8 the pin applies only where --from is the minter", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  west.config = { ...west.config, tlsPin: "1".repeat(64) };
  const ticket = invite(east);
  harness.gossip();
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, west)))).toBe("joined");
});

test("AD-11 T8 who mixes another spanner's GENESIS into a true answer is not believed", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const foreign = genesisOf(found(harness, "other"));
  const ticket = invite(east);
  const one = harness.bolt("one");
  harness.responders.set(thief, ({ request, end }) => {
    east.serve({ type: "anonymous", source: "thief" }, request, (reply) =>
      end({ ok: true, reply: reply.type === "admitted" ? { ...reply, rows: [...reply.rows, foreign] } : reply }),
    );
  });
  expect(codeOf(one.execute({ ...joinRequest(ticket), from: [thief] }))).toBe("TOKEN_UNCERTAIN");
  expect(one.rows()).toEqual([]);
  expect(codeOf(one.execute(joinRequest(ticket, east)))).toBe("joined");
});

test("AD-11 T8 a member impersonated at --from is not believed, whatever rows it shows", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const ticket = invite(east);
  harness.gossip();
  const one = harness.bolt("one");
  const { mint, tokenKey } = ticket.bundle;
  const said = { name: "one", patterns: [], addresses: { grpc: [], api: [] } };
  const proofs = { keyProof: new Uint8Array(64), tokenProof: new Uint8Array(64) };
  const admitBy = (bolt: HarnessBolt, key = one.id): SignedRow =>
    bolt.forge({ kind: "admit", mint, tokenKey, key, ...said, ...proofs });
  const other = found(harness, "other");
  const codeFor = (admit: RowId, rows: readonly SignedRow[]): string => {
    const reply = { type: "admitted", admit, rows, page: 0, pages: 1 } as const;
    harness.responders.set(thief, ({ end }) => end({ ok: true, reply }));
    return codeOf(one.execute({ ...joinRequest(ticket), from: [thief] }));
  };
  expect(codeFor(keyOf("nothing") as string as RowId, [])).toBe("WRONG_SPANNER");
  expect(codeFor(genesisOf(other).message.id, other.rows())).toBe("WRONG_SPANNER");
  for (const row of [admitBy(west), admitBy(east), admitBy(east, keyOf("else"))]) {
    expect(codeFor(row.message.id, [...east.rows(), row])).toBe("TOKEN_UNCERTAIN");
  }
  expect(codeFor(genesisOf(east).message.id, east.rows())).toBe("TOKEN_UNCERTAIN");
  expect(one.phase).toBe("unadmitted");
  expect(one.rows()).toEqual([]);
});

test("AD-11 T8 an honest member after an impostor still brings the joiner in", () => {
  const harness = new Harness();
  const ticket = invite(found(harness, "east"));
  harness.responders.set(thief, ({ end }) => end({ ok: true, reply: { type: "accepted" } }));
  const from = [thief, ...ticket.bundle.addresses];
  expect(codeOf(harness.bolt("one").execute({ ...joinRequest(ticket), from }))).toBe("joined");
});

test("AD-6 T4 the minter itself, by its pin, knows the invite no more: TOKEN_VOID; others may yet hear of it", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const backup = east.disk.image();
  const ticket = invite(east);
  east.crash();
  east.disk.restore(backup);
  east.boot();
  const one = harness.bolt("one");
  expect(codeOf(one.execute(joinRequest(ticket)))).toBe("TOKEN_VOID");
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_UNVERIFIABLE");
  expect(codeOf(one.execute(joinRequest(invite(east))))).toBe("joined");
});

test("nobody answers: TOKEN_UNVERIFIABLE; an answer lost: TOKEN_UNCERTAIN until it is settled", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const order = joinRequest(invite(east), east);
  const one = harness.bolt("one");
  harness.cut(one, east);
  expect(codeOf(one.execute(order))).toBe("TOKEN_UNVERIFIABLE");
  harness.responders.set("https://east:8443", ({ end }) => end({ ok: false, why: "late", perhapsDone: true }));
  expect(codeOf(one.execute(order))).toBe("TOKEN_UNCERTAIN");
  harness.responders.clear();
  expect(codeOf(one.execute(order))).toBe("TOKEN_UNCERTAIN");
  harness.cuts.clear();
  expect(codeOf(one.execute(order))).toBe("joined");
});

test("the joiner's own disk fails after it was admitted: the same key joins once it is mended", () => {
  const { harness, east, ticket } = founderWithInvite();
  const one = harness.bolt("one");
  one.breakDisk("full");
  expect(codeOf(one.execute(joinRequest(ticket, east)))).toBe("STORAGE_UNCERTAIN");
  expect(one.phase).toBe("unadmitted");
  one.disk.fault = "none";
  one.restart();
  expect(codeOf(one.execute(joinRequest(ticket, east)))).toBe("joined");
});

test("no address at all: NO_ADDRESS", () => {
  const harness = new Harness();
  const east = found(harness, "east", { addresses: { grpc: [], api: [] } });
  expect(codeOf(harness.bolt("one").execute(joinRequest(invite(east))))).toBe("NO_ADDRESS");
});

test("a bolt whose admission stopped counting is orphaned and returns with a key-bound invite", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const one = harness.bolt("one");
  one.execute(joinRequest(invite(west), west));
  expect(one.phase).toBe("member");
  const cut = [required(west.roster.view().byId.get(west.id), "no member").admittedBy];
  expect(codeOf(east.execute({ type: "remove", bolt: "west", cut, recovery: null, dryRun: false }))).toBe("removed");
  harness.gossip();
  expect(west.phase).toBe("removed");
  expect(one.phase).toBe("orphaned");
  expect(codeOf(west.execute(joinRequest(invite(east), east)))).toBe("REMOVED");
  expect(one.execute(joinRequest(inviteFor(east, one), east))).toMatchObject({ type: "joined", sponsor: east.id });
  expect(one.phase).toBe("member");
});

test("AD-11 a successor shows any invite of the spanner and is given the LEAVE that names it", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const heir = harness.bolt("heir");
  leaveTo(west, heir);
  harness.gossip();
  const ticket = invite(east);
  expect(heir.execute(joinRequest(ticket, east))).toMatchObject({ type: "joined", sponsor: west.id });
  expect(heir.phase).toBe("member");
  expect(east.execute({ type: "invite-show", invite: ticket.bundle.mint })).toMatchObject({
    invites: [{ state: "open" }],
  });
});

test("the second answer that does not come in time names the MTU", () => {
  const harness = new Harness();
  const order = { ...joinRequest(invite(found(harness, "east"))), from: [thief] };
  const one = harness.bolt("one");
  harness.responders.set(thief, ({ end }) => end({ ok: false, why: "late", perhapsDone: true }));
  expect(JSON.stringify(one.execute(order))).not.toContain("MTU");
  expect(JSON.stringify(one.execute(order))).toMatch(/TOKEN_UNCERTAIN.*MTU/u);
});
