/** Carrying a proof to the minter. */
import { expect, test } from "vitest";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import {
  codeOf,
  invite,
  joinRequest,
  keysAdmittedBy,
  loseMessage,
  proofOf,
  spanner,
  type Invite,
} from "../../../../../support/harness-membership.ts";

/** Two members that both know of an open invite of `east`, and a server that wants in. */
function pair(ttlMs?: number): {
  harness: Harness;
  east: HarnessBolt;
  west: HarnessBolt;
  one: HarnessBolt;
  ticket: Invite;
} {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const ticket = invite(east, null, ttlMs);
  harness.gossip();
  return { harness, east, west, one: harness.bolt("one"), ticket };
}

test("AD-7 T2 a bundle shown to another member is forwarded to the minter", () => {
  const { east, west, one, ticket } = pair();
  expect(one.execute(joinRequest(ticket, west))).toMatchObject({ type: "joined", sponsor: east.id });
  expect(keysAdmittedBy(ticket.bundle.mint, west.rows())).toEqual([one.id]);
});

test("the relay stores the rows before it passes them on", () => {
  const { harness, west, one, ticket } = pair();
  const box = one.ask(joinRequest(ticket, west));
  harness.until((next) => next.type === "reply" && next.call.caller === west).perform();
  const sync = harness.until((next) => next.type === "sync" && next.bolt === west);
  harness.settle();
  expect(box.answer).toBeNull();
  sync.perform();
  harness.settle();
  expect(codeOf(box.answer)).toBe("joined");
});

test("AD-7 T2 minter unreachable: TOKEN_UNVERIFIABLE, nothing spent, and where to mint instead", () => {
  const { harness, east, west, one, ticket } = pair();
  harness.cut(west, east);
  const answer = one.execute(joinRequest(ticket, west));
  expect(codeOf(answer)).toBe("TOKEN_UNVERIFIABLE");
  expect(JSON.stringify(answer)).toContain("vigocli --server https://west:8443 spanner bolt invite");
  expect(keysAdmittedBy(ticket.bundle.mint, east.rows())).toEqual([]);
});

test("AD-7 an invite the member has not heard of: TOKEN_UNVERIFIABLE, until it has", () => {
  const { harness, east, west, one } = pair();
  const ticket = invite(east);
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_UNVERIFIABLE");
  expect(west.count("redeem")).toBe(0);
  harness.gossip();
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("joined");
});

test("AD-7 an answer lost between minter and relay: TOKEN_UNCERTAIN, until the minter's own word", () => {
  const { harness, east, west, one, ticket } = pair();
  const first = one.ask(joinRequest(ticket, west));
  loseMessage(harness, "reply", "redeem");
  expect(codeOf(first.answer)).toBe("TOKEN_UNCERTAIN");
  harness.cut(west, east);
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_UNCERTAIN");
  harness.cuts.clear();
  expect(one.execute(joinRequest(ticket, west))).toMatchObject({ type: "joined", sponsor: east.id });
  for (const bolt of [west, one]) expect(bolt.machine.image().rooms.membership.uncertain.size).toBe(0);
});

test("AD-3 any member holding the ADMIT of that key for that token answers with it, without the minter", () => {
  const { harness, east, west, one, ticket } = pair();
  const box = one.ask(joinRequest(ticket, east));
  harness.until((next) => next.type === "reply");
  one.restart();
  expect(box.answer).toBeNull();
  harness.gossip();
  east.crash();
  expect(one.execute(joinRequest(ticket, west))).toMatchObject({ type: "joined", sponsor: east.id });
});

test("the minter's refusal comes through the relay as it is", () => {
  const { harness, west, one, ticket } = pair(60_000);
  harness.setClocks(100_000);
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_EXPIRED");
});

test("a bolt that is asked by a relay does not relay again", () => {
  const { east, west, one, ticket } = pair();
  const request = { type: "redeem", proof: proofOf(ticket, one), page: 0 } as const;
  expect(codeOf(west.askAsPeer({ type: "bolt", bolt: east.id }, request))).toBe("TOKEN_UNVERIFIABLE");
  expect(west.count("redeem")).toBe(0);
});

test("AD-7 a relay whose disk fails passes nothing on: TOKEN_UNCERTAIN", () => {
  const { east, west, one, ticket } = pair();
  west.breakDisk("full");
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_UNCERTAIN");
  expect(codeOf(one.execute(joinRequest(ticket, east)))).toBe("joined");
});

test("AD-12 T5 a relayed attempt that ends in an admission is not counted either", () => {
  const { harness, west, one, ticket } = pair();
  one.execute(joinRequest(ticket, west));
  expect(west.machine.image().rooms.membership.attempts.get(one.source)).toBeLessThanOrEqual(harness.now);
});
