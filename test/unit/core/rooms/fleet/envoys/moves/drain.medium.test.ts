/** Drains between simulated bolts. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import type { AgentReply } from "../../../../../../../src/core/fleet-model/agent.ts";
import { firstPlacement, handedTo } from "../../../../../../../src/core/fleet-model/placement.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../../src/core/protocol/admin.ts";
import type { MoveReport } from "../../../../../../../src/core/protocol/moves.ts";
import { servedCallsMax } from "../../../../../../../src/core/wire/stream-refusals.ts";
import { checkIn, checkInOf, hostOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { advance, askSim } from "../../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { envoyOf, keyOf } from "../../../../../../support/toy-signatures.ts";

const four = [
  "name: four",
  "bolts: {count: 4, tier1: 5s, checkin: 5s, each: {b4: {patterns: ['web*.b1.example.com']}}}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b2, envoys: 30, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b2, envoys: 30, hostname: "db{n}.b1.example.com"}',
];
const drain = (more = ""): string => `  - {at: 60s, do: drain, on: b2, bolt: b1, id: drain${more}}`;

function served(verdict: Verdict, bolt: string): number {
  const { envoys, processes } = verdict.run.world;
  return envoys.filter((envoy) => servingBolts(envoy, processes).some(({ name }) => name === bolt)).length;
}

/** Orders the drain at another bolt, and waits for the answer. */
function report(verdict: Verdict, on = "b3"): MoveReport {
  const { world } = verdict.run;
  const answers: AdminAnswer[] = [];
  const request = { type: "drain", bolt: "b1", to: null, request: { type: "status" } } as const;
  world.ask(verdict.run.bolt(on), request, (answer) => answers.push(answer));
  world.run(world.loop.nowUs + 1_000_000);
  const [answer] = answers;
  if (answer?.type !== "drain") throw new Error(JSON.stringify(answer));
  return answer.report;
}

test("everyone is handed over, spread over the others, and the drain ends when all have arrived", () => {
  const verdict = playLines([...four, drain(), "settle: 120s"]);
  expect(verdict.violations).toEqual([]);
  expect(served(verdict, "b1")).toBe(0);
  expect(served(verdict, "b2") + served(verdict, "b3")).toBe(60);
  expect(served(verdict, "b2")).toBeGreaterThan(15);
  expect(served(verdict, "b3")).toBeGreaterThan(15);
  expect(report(verdict)).toMatchObject({ state: "drained", left: 0, underway: 0, stragglers: [] });
  const seen = verdict.run
    .bolt("b3")
    .status()
    ?.bolts.find(({ name }) => name === "b1");
  expect(seen?.marks).toContain("draining");
});

test("to one bolt when the order says so, and the plan says it before", () => {
  const verdict = playLines([...four, "settle: 30s"]);
  const { world } = verdict.run;
  const b3 = verdict.run.bolt("b3");
  const plans: AdminAnswer[] = [];
  const request = { type: "start", to: null, perS: 50, dryRun: true } as const;
  world.ask(b3, { type: "drain", bolt: "b1", to: "b3", request }, (answer) => plans.push(answer));
  world.run(world.loop.nowUs + 1_000_000);
  expect(plans).toMatchObject([
    { type: "drain", report: { state: "draining", left: 60, plan: [{ to: b3.id, reason: "ordered", envoys: 60 }] } },
  ]);
  expect(report(verdict)).toMatchObject({ state: "active", left: 60 });
  const carried = playLines([...four, drain(", to: b3"), "settle: 120s"]);
  expect(carried.violations).toEqual([]);
  expect(served(carried, "b3")).toBe(60);
});

test("envoys whose hostname another active bolt claims go there", () => {
  const joins = "  - {at: 50s, do: admit, bolts: [b4], by: b2}";
  const claim = "  - {at: 45s, do: claim, bolt: b1, patterns: ['db*.b1.example.com']}";
  const verdict = playLines([...four, claim, joins, drain(), "settle: 120s"]);
  expect(verdict.violations).toEqual([]);
  expect(served(verdict, "b4")).toBeGreaterThanOrEqual(30);
  expect(served(verdict, "b1")).toBe(0);
});

test("machines go in the order of their hostnames, so that one second of a drain changes few chunks of a fleet", () => {
  const pause = "  - {at: 62500ms, do: drain-order, on: b1, bolt: b1, order: pause}";
  const { world } = playLines([...four, drain(", to: b3, rate: 10"), pause, "settle: 30s"]).run;
  const fleet = world.envoys.toSorted((a, b) => (a.hostname < b.hostname ? -1 : 1));
  const bolts = fleet.flatMap((envoy) => servingBolts(envoy, world.processes).map(({ name }) => name));
  expect(bolts).toEqual(Array.from({ length: 60 }, (_, at) => (at < 20 ? "b3" : "b1")));
});

test("DR-1 wherever the drained bolt dies, its drain goes on and nobody is lost", () => {
  for (let number = 0; number < 60; number += 3) {
    const death = `  - {at: 60s, fault: crash-at-effect, bolt: b1, number: ${number}, until: 70s}`;
    const verdict = playLines([...four, death, drain(", rate: 10"), "settle: 120s"]);
    expect(verdict.violations, `death before effect ${number}`).toEqual([]);
    const isAcknowledged = verdict.run.answers.get("drain") === "drain";
    if (isAcknowledged) expect(served(verdict, "b1"), `death before effect ${number}`).toBe(0);
  }
});

test("DR-3 who cannot be handed over is served on and named, and goes when it can", () => {
  const cut = "  - {at: 70s, fault: crash, bolt: b3, until: 200s}";
  const stop = "  - {at: 71s, fault: crash, bolt: b2, until: 200s}";
  const story = [...four, "  - {at: 60s, do: drain, on: b1, bolt: b1, rate: 1}", cut, stop];
  const before = playLines([...story, "settle: 0s"].map((line) => line.replaceAll("until: 200s", "until: 120s")));
  expect(report(before, "b1")).toMatchObject({ state: "draining" });
  expect(report(before, "b1").stragglers.length).toBeGreaterThan(0);
  const after = playLines([...story, "settle: 200s"]);
  expect(after.violations).toEqual([]);
  expect(served(after, "b1")).toBe(0);
});

test("DR-3 machines that one bolt refuses hold up no others, and where nobody claims them they go elsewhere", () => {
  const verdict = playLines(
    [
      ...four,
      "  - {at: 45s, do: claim, bolt: b1, patterns: ['db*.b1.example.com']}",
      "  - {at: 50s, do: admit, bolts: [b4], by: b2}",
      "  - {at: 58s, fault: disk-full, bolt: b4, until: 2000s}",
      drain(", rate: 2"),
      "  - {at: 300s, do: verify, on: b2}",
      "settle: 0s",
    ],
    { skipsAudit: true },
  );
  expect(served(verdict, "b1")).toBe(30);
  expect(served(verdict, "b2") + served(verdict, "b3")).toBe(30);
  const { stragglers } = report(verdict);
  expect(stragglers).toHaveLength(30);
  expect(new Set(stragglers.map(({ hostname, why }) => `${hostname.slice(0, 3)} ${why}`))).toEqual(
    new Set(["web STORAGE_READONLY"]),
  );
});

test("who was handed over and does not come is named, until it counts as offline", () => {
  const hostname = "web1.b1.example.com";
  const dead = `  - {at: 59s, fault: agent-crash, envoys: ${hostname}}`;
  const verdict = playLines([...four, dead, drain(", rate: 100"), "settle: 6s"], { skipsAudit: true });
  const stragglers = [{ hostname, why: "NOT_ARRIVED" }];
  expect(report(verdict)).toMatchObject({ state: "draining", left: 0, underway: 1, stragglers });
  advance(verdict, 15);
  expect(report(verdict)).toMatchObject({ state: "drained", underway: 1, unawaited: 1, stragglers: [] });
});

test("a draining bolt takes no offers and no new hostnames", () => {
  const request = "  - {at: 90s, do: reassign, on: b2, envoy: db1.b2.example.com, from: b2, to: b1, id: back}";
  const own = '  - {at: 40s, do: enroll, on: b2, envoys: 1, hostname: "db{n}.b2.example.com"}';
  const late = '  - {at: 95s, do: enroll, on: b2, envoys: 1, hostname: "late{n}.b1.example.com"}';
  const verdict = playLines([...four, own, drain(), request, late, "settle: 60s"]);
  expect(verdict.run.answers.get("back")).toBe("TARGET_DRAINING");
  expect(served(verdict, "b1")).toBe(0);
});

test("paused and resumed at another bolt, at the rate ordered, and activated again", () => {
  const pause = "  - {at: 65s, do: drain-order, on: b3, bolt: b1, order: pause}";
  const paused = playLines([...four, drain(", rate: 2"), pause, "settle: 60s"]);
  expect(paused.violations).toEqual([]);
  const left = report(paused);
  expect(left.state).toBe("paused");
  expect(left.left).toBeGreaterThanOrEqual(48);
  expect(left.left).toBeLessThan(60);
  const resume = "  - {at: 90s, do: drain-order, on: b3, bolt: b1, order: resume}";
  const activate = "  - {at: 100s, do: drain-order, on: b3, bolt: b1, order: activate}";
  const active = playLines([...four, drain(", rate: 2"), pause, resume, activate, "settle: 120s"]);
  expect(active.violations).toEqual([]);
  const end = report(active);
  expect(end.state).toBe("active");
  expect(end.left).toBeLessThan(left.left);
  expect(end.left).toBeGreaterThan(0);
  const cancel = "  - {at: 100s, do: drain-order, on: b3, bolt: b1, order: cancel, id: cancel}";
  const late = cancel.replace("100s", "130s").replace("id: cancel", "id: late");
  const cancelled = playLines([...four, drain(", rate: 2"), pause, resume, cancel, late, "settle: 120s"]);
  expect(report(cancelled)).toMatchObject({ state: "active" });
  expect(cancelled.run.answers.get("cancel")).toBe("drain");
  expect(cancelled.run.answers.get("late")).toBe("NOT_DRAINING");
  const done = playLines([...four, drain(", rate: 50"), late.replace("130s", "200s"), "settle: 120s"]);
  expect(done.run.answers.get("late")).toBe("DRAIN_DONE");
});

test("DR-6 T37 drains that lead nowhere are refused, and nothing changes", () => {
  const verdict = playLines([
    ...four,
    "  - {at: 40s, fault: crash, bolt: b3, until: 300s}",
    "  - {at: 45s, do: drain, on: b2, bolt: b2}",
    drain(", to: b1").replace("id: drain", "id: itself"),
    drain(", to: b2").replace("id: drain", "id: drained"),
    drain(", to: b3").replace("id: drain", "id: down"),
    "  - {at: 61s, do: drain-order, on: b2, bolt: b1, order: pause, id: none}",
    "  - {at: 62s, fault: crash, bolt: b2, until: 300s}",
    "  - {at: 80s, do: drain, on: b1, bolt: b1, id: last}",
    "settle: 60s",
  ]);
  const { answers } = verdict.run;
  expect(answers.get("itself")).toBe("TARGET_IS_SOURCE");
  expect(answers.get("down")).toBe("TARGET_UNAVAILABLE");
  expect(answers.get("drained")).toBe("TARGET_DRAINING");
  expect(answers.get("none")).toBe("NOT_DRAINING");
  expect(answers.get("last")).toBe("LAST_BOLT");
  expect(report(verdict, "b1")).toMatchObject({ state: "active", left: 60 });
});

test("T52 how a drain stands is told though the disk takes no writes; nothing else is ordered then", () => {
  const bolt = new Harness("north").bolt("north");
  bolt.breakDisk("read-only");
  checkIn(bolt, "web");
  const answerTo = (type: "status" | "pause"): AdminAnswer => {
    const request = type === "status" ? { type } : { type, dryRun: false };
    return bolt.execute({ type: "drain", bolt: "north", to: null, request });
  };
  expect(answerTo("status")).toMatchObject({ type: "drain", report: { state: "active" } });
  expect(answerTo("pause")).toMatchObject({ type: "refused", refusal: { code: "STORAGE_READONLY" } });
});

test("a machine that was offered back is among those with which a drain began", () => {
  const harness = new Harness("north", "west");
  const [north] = harness.boot(["north", "west"]) as [HarnessBolt];
  const base = firstPlacement(north.id);
  const placement = handedTo(handedTo(base, keyOf("west")), north.id);
  const state = { type: "granted", how: "offered", placement, base } as const;
  const record = { envoy: envoyOf("off"), hostname: hostOf("off"), placedBy: "operator", token: null, state } as const;
  north.crash();
  north.write([{ type: "envoy", record, assignment: null }]);
  north.boot();
  harness.link();
  checkIn(north, "served");
  const request = { type: "start", to: null, perS: 1, dryRun: false } as const;
  expect(north.execute({ type: "drain", bolt: "north", to: null, request })).toMatchObject({
    report: { began: 2, left: 1, underway: 1 },
  });
});

test("a report on very many envoys is made in pieces, and agents are answered in between", () => {
  const harness = new Harness("north", "west");
  const [north] = harness.boot(["north", "west"]) as [HarnessBolt];
  harness.link();
  const drainBy = (request: Extract<AdminRequest, { type: "drain" }>["request"]): AdminRequest => {
    return { type: "drain", bolt: "north", to: null, request };
  };
  north.execute(drainBy({ type: "start", to: null, perS: 1, dryRun: false }));
  north.execute(drainBy({ type: "pause", dryRun: false }));
  for (let at = 0; at < 1_500; at++) checkIn(north, `web${at}`);
  const reports = [1, 2].map(() => north.ask(drainBy({ type: "status" })));
  expect(north.machine.deadline()).toEqual({ at: 0, why: "plan" });
  const replies: AgentReply[] = [];
  north.sendAsAgent(envoyOf("web7"), checkInOf(north, "web7"), (reply) => replies.push(reply));
  expect(replies).toMatchObject([{ type: "same" }]);
  expect(reports.map(({ answer }) => answer)).toEqual([null, null]);
  let steps = 0;
  for (; north.machine.deadline()?.why === "plan"; steps++) north.wake();
  expect(steps).toBe(3);
  for (const { answer } of reports) {
    expect(answer).toMatchObject({ type: "drain", report: { state: "paused", left: 1_500 } });
  }
});

test("a plan made in pieces counts everyone once", () => {
  const many = [
    ...four.slice(0, 5),
    '  - {at: 30s, do: enroll, on: b2, envoys: 1100, hostname: "web{n}.b1.example.com"}',
  ];
  const request = { type: "start", to: null, perS: 50, dryRun: true } as const;
  const answer = askSim(playLines([...many, "settle: 30s"]), "b2", {
    type: "drain",
    bolt: "b1",
    to: null,
    request,
  });
  if (answer.type !== "drain") throw new Error(answer.type);
  const { left, plan } = answer.report;
  expect(left).toBe(1_100);
  expect(plan.reduce((sum, { envoys }) => sum + envoys, 0)).toBe(1_100);
  expect(plan.length).toBe(2);
});

test("AD-13 a bolt leaves no envoys behind: it is drained first, or goes when it is the last one", () => {
  const leave = { type: "leave", successor: null, dryRun: false } as const;
  const left = ["  - {at: 200s, do: leave, bolt: b1}", "settle: 30s"];
  const serving = playLines([...four, "settle: 60s"]);
  expect(askSim(serving, "b1", leave)).toMatchObject({ refusal: { code: "ENVOYS_HERE" } });
  expect(askSim(serving, "b2", leave)).toMatchObject({ type: "left" });
  const drained = playLines([...four, drain(), ...left]);
  expect(drained.violations).toEqual([]);
  expect(drained.run.bolt("b1").bolt()?.image().rooms.membership.standing.phase).toBe("left");
  const alone = playLines([
    ...four.slice(0, 4),
    ...four.slice(5).map((line) => line.replace("on: b2", "on: b1")),
    "settle: 60s",
  ]);
  expect(askSim(alone, "b1", leave)).toMatchObject({ type: "left" });
});

test("a drain keeps a high rate, with fewer offers at once than a stream serves", () => {
  const harness = new Harness("north", "west");
  const [north] = harness.boot(["north", "west"]) as [HarnessBolt];
  harness.link();
  for (let at = 0; at < 200; at++) checkIn(north, `web${at}`);
  north.execute({
    type: "drain",
    bolt: "north",
    to: null,
    request: { type: "start", to: null, perS: 150, dryRun: false },
  });
  harness.run(1_900);
  const offers = north.sent.filter(({ type }) => type === "offer-envoy");
  const bursts = [...Map.groupBy(offers, ({ at }) => at).values()];
  expect(offers).toHaveLength(150);
  expect(Math.max(...bursts.map(({ length }) => length))).toBeLessThan(servedCallsMax);
});

test("a drain to several distant bolts keeps a high rate", () => {
  const verdict = playLines([
    "name: far",
    "bolts: {count: 5, checkin: 5m}",
    "network: {latency: 140ms..140ms}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}",
    '  - {at: 30s, do: enroll, on: b1, envoys: 300, hostname: "web{n}.b1.example.com"}',
    "settle: 30s",
  ]);
  const request = { type: "start", to: null, perS: 200, dryRun: false } as const;
  const { world } = verdict.run;
  world.ask(verdict.run.bolt("b1"), { type: "drain", bolt: "b1", to: null, request }, () => {});
  world.run(world.loop.nowUs + 3_200_000);
  expect(report(verdict, "b1").left).toBe(0);
});
