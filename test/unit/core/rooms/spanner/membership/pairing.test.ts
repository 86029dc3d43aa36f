/** Pairs on a harness: who names whom, routing, promotion, and where agents are sent. */
import { expect, test } from "vitest";
import type { AgentReply, CheckIn } from "../../../../../../src/core/fleet-model/agent.ts";
import { firstPlacement } from "../../../../../../src/core/fleet-model/placement.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { toMs } from "../../../../../../src/core/kernel/time.ts";
import { noPeers, type PeerSettings } from "../../../../../../src/core/protocol/pair.ts";
import type { BoltConfig } from "../../../../../../src/core/rooms/context.ts";
import { ownerElsewhere } from "../../../../../../src/core/rooms/fleet/envoys/refusals.ts";
import { signAdoptionRequest } from "../../../../../../src/core/wire/statements.ts";
import * as agents from "../../../../../support/agent-harness.ts";
import { checkIn, checkInOf, hostOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { codeOf, invite, joinRequest, reload } from "../../../../../support/harness-membership.ts";
import { Harness } from "../../../../../support/harness.ts";
import { keyOf, signerOf } from "../../../../../support/toy-signatures.ts";

const promote = { type: "promote", bolt: null, withoutCopy: true, dryRun: false } as const;
const naming = (standby: string): { peers: PeerSettings } => ({ peers: { ...noPeers, standby } });
const standingBy = (...standbyOf: string[]): { peers: PeerSettings } => ({ peers: { ...noPeers, standbyOf } });

function three(first: Partial<BoltConfig> = {}): { harness: Harness; a: HarnessBolt; b: HarnessBolt; c: HarnessBolt } {
  const harness = new Harness("a", "b", "c");
  const a = harness.bolt("a", { ...naming("b"), ...first });
  const b = harness.bolt("b", standingBy("a"));
  const c = harness.bolt("c");
  meet(harness);
  return { harness, a, b, c };
}

function meet(harness: Harness): void {
  harness.settle();
  harness.link();
  harness.run(40_000);
}

function cutOff(harness: Harness, bolt: HarnessBolt): void {
  for (const other of harness.bolts.values()) if (other !== bolt && other.isUp()) harness.setLink(bolt, other, false);
  bolt.crash();
}

function ownerOf(at: HarnessBolt, name: string): string | undefined {
  return at.roster.routing().route(hostOf(name))?.owner.name;
}

function plead(at: HarnessBolt, request: CheckIn): AgentReply {
  const taken = required(request.receipt, "no receipt").message;
  const adoptionRequest = signAdoptionRequest({ ...taken, adopter: at.id }, signerOf(keyOf("web")));
  return at.askAsAgent(taken.envoy, { ...request, adoptionRequest });
}

test("SB-13 a pair stands while both name each other, follows reloads, and a restart writes nothing", () => {
  const { harness, a, b, c } = three();
  expect([...c.roster.view().standbys]).toEqual([[a.id, b.id]]);
  const rows = a.roster.size();
  a.restart();
  meet(harness);
  expect(a.roster.size()).toBe(rows);
  a.execute(reload(["a-*"], naming("c")));
  harness.run(40_000);
  expect({ standbys: c.roster.view().standbys.size, state: a.status().pair?.standby?.state }).toEqual({
    standbys: 0,
    state: "one-sided",
  });
  const wary = three({ policyAccept: ["c"] }).a;
  expect({ standbys: wary.roster.view().standbys.size, state: wary.status().pair?.standby?.state }).toEqual({
    standbys: 0,
    state: "not-accepted",
  });
  expect([a, wary].map(({ machine }) => machine.copyPlan().standby)).toEqual([c.id, null]);
});

test("SB-14 SB-30 the standby alone is promoted, once no stream is open, and has the hostnames meanwhile", () => {
  const { harness, a, b, c } = three();
  c.execute({ type: "pin", hostname: hostOf("pinned"), to: "a", dryRun: false });
  expect([a, b, c].map((bolt) => codeOf(bolt.execute(promote)))).toEqual(["NOT_STANDBY", "NOT_DEAD", "NOT_STANDBY"]);
  harness.setLink(a, b, false);
  expect(JSON.stringify(b.execute(promote))).toContain("c is still connected to it");
  cutOff(harness, a);
  for (const isOpening of [true, false]) {
    b.machine.step({ type: "copy", status: { sending: null, kept: [], isOpening } }, harness.now);
    expect(codeOf(b.execute({ ...promote, withoutCopy: false }))).toBe(isOpening ? "BUSY" : "COPY_NONE");
  }
  expect(b.execute({ ...promote, dryRun: true })).toMatchObject({ type: "promoted", row: null });
  expect(b.execute(promote)).toEqual(b.execute(promote));
  harness.run(5_000);
  expect(ownerOf(c, "a-web")).toBe("b");
  expect(ownerOf(c, "pinned")).toBe("b");
  a.boot();
  meet(harness);
  a.execute({ type: "return", bolt: "a", dryRun: false });
  expect(ownerOf(a, "a-web")).toBe("a");
  expect(ownerOf(a, "pinned")).toBe("a");
});

test("SB-15 a third bolt has an agent come back soon, then sends it to the standby, and adopts it last", () => {
  const { harness, a, b, c } = three();
  const request = checkInOf(a, "web");
  cutOff(harness, a);
  expect(plead(c, request)).toMatchObject({ type: "wait", retryMs: 10_000 });
  b.execute(promote);
  harness.run(5_000);
  const placedAt = ({ id }: HarnessBolt): object => ({
    assignment: { message: { placement: { fence: 1, owner: id } } },
  });
  expect(plead(c, request)).toMatchObject(placedAt(b));
  cutOff(harness, b);
  harness.run(200_000);
  c.execute({ type: "takeover", bolt: "b", dryRun: false });
  expect(plead(c, request)).toMatchObject(placedAt(c));
});

test("a promoted standby counts the machines that have come, before its primary is stale", () => {
  const { harness, a, b } = three();
  const request = checkInOf(a, "web");
  for (const name of ["web", "db"]) checkIn(a, name);
  harness.run(120_000);
  cutOff(harness, a);
  b.execute(promote);
  const placed = plead(b, request);
  checkIn(b, "web", {
    held: required(placed.type === "placed" ? placed : null, "no place").assignment.message.placement,
  });
  harness.run(2_000);
  expect(b.status().bolts.find(({ id }) => id === a.id)?.marks).not.toContain("stale");
  expect(b.execute({ type: "status" })).toMatchObject({ status: { adopted: { [a.id]: 1 } } });
});

test("whichever bolt is the standby comes first, also for an agent with the list of another", () => {
  const { harness, a, c } = three();
  c.execute(reload(["c-*"], standingBy("a")));
  for (const name of ["c", "b"]) {
    a.execute(reload(["a-*"], naming(name)));
    harness.run(40_000);
    expect(a.status().pair?.informed).toBe(0);
    expect(checkIn(a, "web", { fallback: 1_000, hasForeignList: true })).toMatchObject({
      hasStandby: true,
      fallback: { message: { endpoints: [{ bolt: a.id }, { bolt: keyOf(name) }, {}] } },
    });
    expect(a.status().pair?.informed).toBe(1);
  }
});

test("an agent that loses a bolt with a standby asks that one at the first failure, each time", () => {
  const harness = new agents.AgentHarness({ saved: agents.savedAt(firstPlacement(agents.east)) });
  for (let round = 0; round < 2; round++) {
    harness.next();
    harness.answer({ ...agents.same, nextMs: 300_000, hasStandby: true });
    harness.agent.onDisconnected();
    harness.next();
    harness.end(agents.lost);
    expect(harness.sent.at(-1)?.adoption?.adopter).toBe(agents.west);
    harness.end(agents.lost);
  }
});

test("EV-4 an agent that began in a hurry waits as long as the standby says, and goes back to its bolt", () => {
  const saved = agents.savedAt(firstPlacement(agents.east));
  const harness = new agents.AgentHarness({ saved, isOnce: true });
  const wait = { type: "wait", retryMs: 10_000, refusal: ownerElsewhere("east") } as const;
  harness.next();
  harness.answer({ ...agents.same, nextMs: 300_000, hasStandby: true });
  harness.agent.onDisconnected();
  for (let round = 0; round < 3; round++) {
    const sent = harness.sent.length;
    const since = harness.clock;
    expect(harness.next().door.bolt).toBe(agents.east);
    if (round > 0) expect(toMs(harness.clock) - toMs(since)).toBeLessThanOrEqual(11_001);
    harness.end(agents.lost);
    harness.answer(wait);
    expect(harness.sent.length).toBe(sent + 2);
  }
});

test("a standalone pair has two seats and one count of machines, and a fenced server gives its seat up", () => {
  const harness = new Harness();
  const alone = { mode: "standalone", multicast: false } as const;
  const a = harness.bolt("a", { ...alone, ...naming("b") });
  const b = harness.bolt("b", { ...alone, ...standingBy("a") });
  const c = harness.bolt("c", { ...alone, ...naming("b") });
  harness.settle();
  a.execute({ type: "init", dryRun: false });
  const first = joinRequest(invite(a));
  const second = joinRequest(invite(a));
  expect(codeOf(c.execute(first))).toBe("PEER_UNEXPECTED");
  expect(b.execute(first).type).toBe("joined");
  expect(codeOf(c.execute(second))).toBe("PAIR_FULL");
  harness.link(a, b);
  checkIn(a, "web");
  harness.run(40_000);
  expect(ownerOf(b, "any")).toBe("a");
  expect(b.status().phase).toBe("standalone");
  expect(b.status().licence.counted).toBe(1);
  cutOff(harness, a);
  b.execute(promote);
  b.execute(reload([], standingBy("c")));
  expect(c.execute(joinRequest(invite(b))).type).toBe("joined");
  expect(ownerOf(b, "any")).toBe("b");
  // The replacement claims the hostnames even while its writes wait for the first copy.
  const sending = {
    standby: b.id,
    isLinked: true,
    problem: null,
    isSynchronous: true,
    asynchronousSinceMs: null,
    position: 1,
    acknowledged: null,
    behindSince: harness.now,
    waitingWrites: 1,
    stalledSinceMs: 1,
  };
  c.machine.step({ type: "copy", status: { sending: { ...sending, state: "seeding" }, kept: [] } }, harness.now);
  a.boot();
  meet(harness);
  harness.run(100_000);
  expect(ownerOf(b, "any")).toBe("c");
  expect(codeOf(a.execute({ type: "return", bolt: "a", dryRun: false }))).toBe("PAIR_FULL");
});
