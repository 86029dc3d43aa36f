/** Pairs on a bench: who names whom, routing, promotion, and where agents are sent. */
import { expect, test } from "vitest";
import type { AgentReply, CheckIn } from "../../../../../src/core/fleet-model/agent.ts";
import { firstPlacement } from "../../../../../src/core/fleet-model/placement.ts";
import { required } from "../../../../../src/core/kernel/assert.ts";
import { toMs } from "../../../../../src/core/kernel/time.ts";
import { noPeers, type PeerSettings } from "../../../../../src/core/protocol/pair.ts";
import type { BoltConfig } from "../../../../../src/core/rooms/context.ts";
import { ownerElsewhere } from "../../../../../src/core/rooms/envoys/refusals.ts";
import { signAdoptionRequest } from "../../../../../src/core/wire/statements.ts";
import * as agents from "../../../../support/agent-bench.ts";
import { checkIn, checkInOf, hostOf } from "../../../../support/bench-agents.ts";
import type { BenchBolt } from "../../../../support/bench-bolt.ts";
import { codeOf, invite, joinRequest, reload } from "../../../../support/bench-membership.ts";
import { Bench } from "../../../../support/bench.ts";
import { keyOf, signerOf } from "../../../../support/toy-signatures.ts";

const promote = { type: "promote", bolt: null, withoutCopy: true, dryRun: false } as const;
const naming = (standby: string): { peers: PeerSettings } => ({ peers: { ...noPeers, standby } });
const standingBy = (...standbyOf: string[]): { peers: PeerSettings } => ({ peers: { ...noPeers, standbyOf } });

function three(first: Partial<BoltConfig> = {}): { bench: Bench; a: BenchBolt; b: BenchBolt; c: BenchBolt } {
  const bench = new Bench("a", "b", "c");
  const a = bench.bolt("a", { ...naming("b"), ...first });
  const b = bench.bolt("b", standingBy("a"));
  const c = bench.bolt("c");
  meet(bench);
  return { bench, a, b, c };
}

function meet(bench: Bench): void {
  bench.settle();
  bench.link();
  bench.run(40_000);
}

function cutOff(bench: Bench, bolt: BenchBolt): void {
  for (const other of bench.bolts.values()) if (other !== bolt && other.isUp()) bench.setLink(bolt, other, false);
  bolt.crash();
}

function ownerOf(at: BenchBolt, name: string): string | undefined {
  return at.roster.routing().route(hostOf(name))?.owner.name;
}

function plead(at: BenchBolt, request: CheckIn): AgentReply {
  const taken = required(request.receipt, "no receipt").message;
  const adoptionRequest = signAdoptionRequest({ ...taken, adopter: at.id }, signerOf(keyOf("web")));
  return at.askAsAgent(taken.envoy, { ...request, adoptionRequest });
}

test("SB-13 a pair stands while both name each other, follows reloads, and a restart writes nothing", () => {
  const { bench, a, b, c } = three();
  expect([...c.roster.view().standbys]).toEqual([[a.id, b.id]]);
  const rows = a.roster.size();
  a.restart();
  meet(bench);
  expect(a.roster.size()).toBe(rows);
  a.execute(reload(["a-*"], naming("c")));
  bench.run(40_000);
  expect([c.roster.view().standbys.size, a.status().pair?.standby?.state]).toEqual([0, "one-sided"]);
  const wary = three({ policyAccept: ["c"] }).a;
  expect([wary.roster.view().standbys.size, wary.status().pair?.standby?.state]).toEqual([0, "not-accepted"]);
  expect([a, wary].map(({ machine }) => machine.copyPlan().standby)).toEqual([c.id, null]);
});

test("SB-14 SB-30 the standby alone is promoted, once no stream is open, and has the hostnames meanwhile", () => {
  const { bench, a, b, c } = three();
  c.execute({ type: "pin", hostname: hostOf("pinned"), to: "a", dryRun: false });
  expect([a, b, c].map((bolt) => codeOf(bolt.execute(promote)))).toEqual(["NOT_STANDBY", "NOT_DEAD", "NOT_STANDBY"]);
  bench.setLink(a, b, false);
  expect(JSON.stringify(b.execute(promote))).toContain("c is still connected to it");
  cutOff(bench, a);
  for (const isOpening of [true, false]) {
    b.machine.step({ type: "copy", status: { sending: null, kept: [], isOpening } }, bench.now);
    expect(codeOf(b.execute({ ...promote, withoutCopy: false }))).toBe(isOpening ? "BUSY" : "COPY_NONE");
  }
  expect(b.execute({ ...promote, dryRun: true })).toMatchObject({ type: "promoted", row: null });
  expect(b.execute(promote)).toEqual(b.execute(promote));
  bench.run(5_000);
  expect([ownerOf(c, "a-web"), ownerOf(c, "pinned")]).toEqual(["b", "b"]);
  a.boot();
  meet(bench);
  a.execute({ type: "return", bolt: "a", dryRun: false });
  expect([ownerOf(a, "a-web"), ownerOf(a, "pinned")]).toEqual(["a", "a"]);
});

test("SB-15 a third bolt has an agent come back soon, then sends it to the standby, and adopts it last", () => {
  const { bench, a, b, c } = three();
  const request = checkInOf(a, "web");
  cutOff(bench, a);
  expect(plead(c, request)).toMatchObject({ type: "wait", retryMs: 10_000 });
  b.execute(promote);
  bench.run(5_000);
  const placedAt = ({ id }: BenchBolt): object => ({ assignment: { message: { placement: { fence: 1, owner: id } } } });
  expect(plead(c, request)).toMatchObject(placedAt(b));
  cutOff(bench, b);
  bench.run(200_000);
  c.execute({ type: "takeover", bolt: "b", dryRun: false });
  expect(plead(c, request)).toMatchObject(placedAt(c));
});

test("a promoted standby counts the machines that have come, before its primary is stale", () => {
  const { bench, a, b } = three();
  const request = checkInOf(a, "web");
  for (const name of ["web", "db"]) checkIn(a, name);
  bench.run(120_000);
  cutOff(bench, a);
  b.execute(promote);
  const placed = plead(b, request);
  checkIn(b, "web", {
    held: required(placed.type === "placed" ? placed : null, "no place").assignment.message.placement,
  });
  bench.run(2_000);
  expect(b.status().bolts.find(({ id }) => id === a.id)?.marks).not.toContain("stale");
  expect(b.execute({ type: "status" })).toMatchObject({ status: { adopted: { [a.id]: 1 } } });
});

test("whichever bolt is the standby comes first, also for an agent with the list of another", () => {
  const { bench, a, c } = three();
  c.execute(reload(["c-*"], standingBy("a")));
  for (const name of ["c", "b"]) {
    a.execute(reload(["a-*"], naming(name)));
    bench.run(40_000);
    expect(a.status().pair?.informed).toBe(0);
    expect(checkIn(a, "web", { fallback: 1_000, hasForeignList: true })).toMatchObject({
      hasStandby: true,
      fallback: { message: { endpoints: [{ bolt: a.id }, { bolt: keyOf(name) }, {}] } },
    });
    expect(a.status().pair?.informed).toBe(1);
  }
});

test("an agent that loses a bolt with a standby asks that one at the first failure, each time", () => {
  const bench = new agents.AgentBench({ saved: agents.savedAt(firstPlacement(agents.east)) });
  for (let round = 0; round < 2; round++) {
    bench.next();
    bench.answer({ ...agents.same, nextMs: 300_000, hasStandby: true });
    bench.agent.onDisconnected();
    bench.next();
    bench.end(agents.lost);
    expect(bench.sent.at(-1)?.adoption?.adopter).toBe(agents.west);
    bench.end(agents.lost);
  }
});

test("EV-4 an agent that began in a hurry waits as long as the standby says, and goes back to its bolt", () => {
  const saved = agents.savedAt(firstPlacement(agents.east));
  const bench = new agents.AgentBench({ saved, isOnce: true });
  const wait = { type: "wait", retryMs: 10_000, refusal: ownerElsewhere("east") } as const;
  bench.next();
  bench.answer({ ...agents.same, nextMs: 300_000, hasStandby: true });
  bench.agent.onDisconnected();
  for (let round = 0; round < 3; round++) {
    const sent = bench.sent.length;
    const since = bench.clock;
    expect(bench.next().door.bolt).toBe(agents.east);
    if (round > 0) expect(toMs(bench.clock) - toMs(since)).toBeLessThanOrEqual(11_001);
    bench.end(agents.lost);
    bench.answer(wait);
    expect(bench.sent.length).toBe(sent + 2);
  }
});

test("a standalone pair has two seats and one count of machines, and a fenced server gives its seat up", () => {
  const bench = new Bench();
  const alone = { mode: "standalone", multicast: false } as const;
  const a = bench.bolt("a", { ...alone, ...naming("b") });
  const b = bench.bolt("b", { ...alone, ...standingBy("a") });
  const c = bench.bolt("c", { ...alone, ...naming("b") });
  bench.settle();
  a.execute({ type: "init", dryRun: false });
  const first = joinRequest(invite(a));
  const second = joinRequest(invite(a));
  expect(codeOf(c.execute(first))).toBe("PEER_UNEXPECTED");
  expect([b.execute(first).type, codeOf(c.execute(second))]).toEqual(["joined", "PAIR_FULL"]);
  bench.link(a, b);
  checkIn(a, "web");
  bench.run(40_000);
  expect([ownerOf(b, "any"), b.status().phase, b.status().licence.counted]).toEqual(["a", "standalone", 1]);
  cutOff(bench, a);
  b.execute(promote);
  b.execute(reload([], standingBy("c")));
  expect([c.execute(joinRequest(invite(b))).type, ownerOf(b, "any")]).toEqual(["joined", "b"]);
  // The replacement claims the hostnames even while its writes wait for the first copy.
  const sending = {
    standby: b.id,
    isLinked: true,
    problem: null,
    isSynchronous: true,
    asynchronousSinceMs: null,
    position: 1,
    acknowledged: null,
    behindSince: bench.now,
    waitingWrites: 1,
    stalledSinceMs: 1,
  };
  c.machine.step({ type: "copy", status: { sending: { ...sending, state: "seeding" }, kept: [] } }, bench.now);
  a.boot();
  meet(bench);
  bench.run(100_000);
  expect([ownerOf(b, "any"), codeOf(a.execute({ type: "return", bolt: "a", dryRun: false }))]).toEqual([
    "c",
    "PAIR_FULL",
  ]);
});
