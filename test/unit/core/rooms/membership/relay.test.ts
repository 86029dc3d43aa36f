/** Carrying a proof to the minter. */
import { expect, test } from "vitest";
import type { BenchBolt } from "../../../../support/bench-bolt.ts";
import { Bench } from "../../../../support/bench.ts";
import {
  codeOf,
  invite,
  joinRequest,
  keysAdmittedBy,
  loseMessage,
  proofOf,
  spanner,
  type Invite,
} from "../../../../support/bench-membership.ts";

/** Two members that both know of an open invite of `east`, and a server that wants in. */
function pair(ttlMs?: number): { bench: Bench; east: BenchBolt; west: BenchBolt; one: BenchBolt; ticket: Invite } {
  const bench = new Bench();
  const [east, west] = spanner(bench, "east", "west");
  const ticket = invite(east, null, ttlMs);
  bench.gossip();
  return { bench, east, west, one: bench.bolt("one"), ticket };
}

test("AD-7 T2 a bundle shown to another member is forwarded to the minter", () => {
  const { east, west, one, ticket } = pair();
  expect(one.execute(joinRequest(ticket, west))).toMatchObject({ type: "joined", sponsor: east.id });
  expect(keysAdmittedBy(ticket.bundle.mint, west.rows())).toEqual([one.id]);
});

test("the relay stores the rows before it passes them on", () => {
  const { bench, west, one, ticket } = pair();
  const box = one.ask(joinRequest(ticket, west));
  bench.until((next) => next.type === "reply" && next.call.caller === west).perform();
  const sync = bench.until((next) => next.type === "sync" && next.bolt === west);
  bench.settle();
  expect(box.answer).toBeNull();
  sync.perform();
  bench.settle();
  expect(codeOf(box.answer)).toBe("joined");
});

test("AD-7 T2 minter unreachable: TOKEN_UNVERIFIABLE, nothing spent, and where to mint instead", () => {
  const { bench, east, west, one, ticket } = pair();
  bench.cut(west, east);
  const answer = one.execute(joinRequest(ticket, west));
  expect(codeOf(answer)).toBe("TOKEN_UNVERIFIABLE");
  expect(JSON.stringify(answer)).toContain("vigocli --server https://west:8443 spanner bolt invite");
  expect(keysAdmittedBy(ticket.bundle.mint, east.rows())).toEqual([]);
});

test("AD-7 an invite the member has not heard of: TOKEN_UNVERIFIABLE, until it has", () => {
  const { bench, east, west, one } = pair();
  const ticket = invite(east);
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_UNVERIFIABLE");
  expect(west.count("redeem")).toBe(0);
  bench.gossip();
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("joined");
});

test("AD-7 an answer lost between minter and relay: TOKEN_UNCERTAIN, until the minter's own word", () => {
  const { bench, east, west, one, ticket } = pair();
  const first = one.ask(joinRequest(ticket, west));
  loseMessage(bench, "reply", "redeem");
  expect(codeOf(first.answer)).toBe("TOKEN_UNCERTAIN");
  bench.cut(west, east);
  expect(codeOf(one.execute(joinRequest(ticket, west)))).toBe("TOKEN_UNCERTAIN");
  bench.cuts.clear();
  expect(one.execute(joinRequest(ticket, west))).toMatchObject({ type: "joined", sponsor: east.id });
  for (const bolt of [west, one]) expect(bolt.machine.image().rooms.membership.uncertain.size).toBe(0);
});

test("AD-3 any member holding the ADMIT of that key for that token answers with it, without the minter", () => {
  const { bench, east, west, one, ticket } = pair();
  const box = one.ask(joinRequest(ticket, east));
  bench.until((next) => next.type === "reply");
  one.restart();
  expect(box.answer).toBeNull();
  bench.gossip();
  east.crash();
  expect(one.execute(joinRequest(ticket, west))).toMatchObject({ type: "joined", sponsor: east.id });
});

test("the minter's refusal comes through the relay as it is", () => {
  const { bench, west, one, ticket } = pair(60_000);
  bench.setClocks(100_000);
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
  const { bench, west, one, ticket } = pair();
  one.execute(joinRequest(ticket, west));
  expect(west.machine.image().rooms.membership.attempts.get(one.source)).toBeLessThanOrEqual(bench.now);
});
