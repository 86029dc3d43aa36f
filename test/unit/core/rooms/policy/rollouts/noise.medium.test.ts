/** What tells everyday noise from a bad version. Reverts need real agents, and are in retries.test.ts. */
import { expect, test } from "vitest";
import type { Tolerance } from "../../../../../../src/core/policy/plan.ts";
import { hostOf } from "../../../../../support/harness-agents.ts";
import { planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const west = ["m1", "m2", "m3", "m4", "m5"];
const east = ["m6", "m7", "m8", "m9", "m10"];
const strict: Tolerance = { unit: "machines", amount: 0 };

/** The machine a goes first, then ten at two bolts, and then z, whose bake never ends. */
function published(tolerate?: Tolerance): RolloutHarness {
  const fleet = new RolloutHarness({ west: ["a", ...west], east: [...east, "z"] });
  const plan = planOf("a", "m");
  const waves = plan.waves.map((wave, at) => (at === 2 ? { ...wave, bakeMs: 86_400_000 } : wave));
  fleet.publish("west", "new", { ...plan, waves, ...(tolerate && { tolerate }) });
  return fleet;
}

function passUntilGiven(fleet: RolloutHarness, name: string): RolloutHarness {
  for (let left = 40; left > 0 && !fleet.holding("new").includes(name); left--) fleet.pass(1);
  expect(fleet.holding("new")).toContain(name);
  return fleet;
}

function baked(tolerate?: Tolerance): RolloutHarness {
  return passUntilGiven(published(tolerate), "z");
}

function fail(fleet: RolloutHarness, runs: number, ...names: string[]): void {
  for (const name of names) fleet.machine(name).does = () => "fails";
  fleet.pass(runs);
  for (const name of names) fleet.machine(name).does = () => "well";
  fleet.pass(1);
}

function switchOff(fleet: RolloutHarness, ...names: string[]): void {
  for (const name of names) fleet.machine(name).isOn = false;
}

function remove(fleet: RolloutHarness, name: string): void {
  const answer = fleet
    .machine(name)
    .bolt.execute({ type: "take-out", envoy: hostOf(name), kind: "remove", dryRun: false });
  expect(answer.type).not.toBe("refused");
}

/** `running`, or why east shows a pause or a halt. */
function stateOf(fleet: RolloutHarness): string {
  const { halts, pause, state } = fleet.status("east");
  if (halts[0] !== undefined) return `halted: ${halts[0].why}`;
  return pause === undefined ? state : `paused: ${pause.why}`;
}

test.each([
  { runs: 2, state: "running" },
  { runs: 3, state: "halted: failed" },
  { runs: 1, tolerate: strict, state: "halted: failed" },
])("WV-121 after $runs failed runs with the tolerance $tolerate, a rollout is $state", ({ runs, tolerate, state }) => {
  const fleet = baked(tolerate);
  fail(fleet, runs, "m1");
  fleet.pass(6);
  expect(stateOf(fleet)).toBe(state);
});

test("WV-121 the third failure of a machine halts with its cause, also after its bolt has restarted", () => {
  const fleet = baked();
  fail(fleet, 1, "m1");
  fail(fleet, 1, "m1");
  expect(stateOf(fleet)).toBe("running");
  fleet.bolt("west").crash(0);
  fleet.bolt("west").boot();
  fail(fleet, 1, "m1");
  expect(fleet.status("west").halts).toMatchObject([{ hostnames: [hostOf("m1")], detail: "service web: it is down" }]);
});

test("WV-121 failures at two bolts pause the rollout, until the machines have recovered", () => {
  const fleet = passUntilGiven(passUntilGiven(published(), "m1"), "m6");
  fail(fleet, 1, "m1", "m6");
  const given = fleet.holding("new");
  fleet.pass(2);
  expect(fleet.status("east").pause).toEqual({ why: "failed", machines: 2, hostnames: [hostOf("m6")] });
  expect(fleet.holding("new")).toEqual(given);
  passUntilGiven(fleet, "z");
});

test("suspicion ends long before a bake of a day does", () => {
  const fleet = baked();
  fail(fleet, 1, "z");
  fleet.pass(5);
  fail(fleet, 1, "m1");
  expect(stateOf(fleet)).toBe("running");
});

test("WV-121 a second silent machine pauses, then halts, and the halt ends once the budget takes the rest", () => {
  const fleet = baked();
  switchOff(fleet, "m1");
  fleet.pass(10);
  expect(stateOf(fleet)).toBe("running");
  switchOff(fleet, "m6");
  fleet.pass(4);
  expect(stateOf(fleet)).toBe("paused: silent");
  fleet.pass(8);
  expect(fleet.status("east").halts).toMatchObject([{ why: "silent", hostnames: [hostOf("m6")] }]);
  fleet.machine("m1").isOn = true;
  fleet.pass(4);
  expect(stateOf(fleet)).toBe("running");
});

test.each([
  { off: ["m1", "m2"], state: "running" },
  { off: ["m1", "m6"], state: "running" },
  { off: ["m1", "m2", "m6"], state: "halted: silent" },
])("a tolerance of one comes on top of the budget: with $off off, a rollout is $state", ({ off, state }) => {
  const fleet = baked({ unit: "machines", amount: 1, hasBudgets: true });
  switchOff(fleet, ...off);
  fleet.pass(12);
  expect(stateOf(fleet)).toBe(state);
});

test("machines that a resume has excused use up no budget at any bolt", () => {
  const fleet = baked();
  fail(fleet, 5, "m1", "m2", "m3");
  fleet.bolt("west").execute({ type: "rollout-resume", dryRun: false });
  fail(fleet, 1, "m6");
  expect(stateOf(fleet)).toBe("running");
});

test.each([
  { name: "a", does: "fails", intervals: 0, state: "halted: failed" },
  { name: "z", does: "fails", intervals: 0, state: "halted: failed" },
  { name: "m1", does: "fails", intervals: 0, state: "running" },
  { name: "a", does: "dies", intervals: 3, state: "halted: silent" },
  { name: "z", does: "dies", intervals: 3, state: "halted: silent" },
  { name: "m1", does: "dies", intervals: 10, state: "running" },
] as const)("WV-122 if $name $does in its first run, a rollout is $state", ({ name, does, intervals, state }) => {
  const fleet = published();
  fleet.machine(name).does = (says) => (says === "new" ? does : "well");
  passUntilGiven(fleet, name).pass(intervals);
  expect(stateOf(fleet)).toBe(state);
});

// Only the bolt that saw the bake knows of it, so a machine that has moved counts as not baked until it has baked at
// its new bolt.
test("the removal of a machine that had completed its bake ends its halt", () => {
  const fleet = baked(strict);
  switchOff(fleet, "m1");
  fleet.pass(4);
  expect(stateOf(fleet)).toBe("halted: silent");
  remove(fleet, "m1");
  fleet.pass(2);
  expect(stateOf(fleet)).toBe("running");
});

test("the second wave keeps its budget when the only machine of the first is retired", () => {
  const fleet = passUntilGiven(published(), "m1");
  switchOff(fleet, "a", "m1");
  remove(fleet, "a");
  fleet.pass(5);
  expect(stateOf(fleet)).toBe("running");
});

test("machines that are removed as soon as they have the version halt it", () => {
  const fleet = published();
  for (const name of ["m1", "m2"]) {
    switchOff(passUntilGiven(fleet, name), name);
    remove(fleet, name);
  }
  fleet.pass(6);
  expect(stateOf(fleet)).toBe("halted: silent");
});

test.each([
  { does: "well", state: "finished" },
  { does: "fails", state: "halted: failed" },
  { does: "restarts", state: "halted: restarting" },
  { does: "dies", state: "halted: silent" },
] as const)("WV-108 a machine with an old failure is judged by the rest: $does, $state", ({ does, state }) => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  Object.assign(fleet.machine("a"), {
    broken: "command cleanup",
    does: (says: string) => (says === "new" ? does : "well"),
  });
  fleet.pass(2);
  fleet.publish("west", "new", planOf("a"));
  fleet.pass(14);
  expect(stateOf(fleet)).toBe(state);
  expect(JSON.stringify(fleet.status("west").halts)).not.toContain("cleanup");
});

test("WV-125 later versions reach no other bolt's machine until the hurt one is healthy", () => {
  const fleet = new RolloutHarness({ west: ["a1"], east: ["a2", "b"] });
  fleet.machine("a1").does = (says) => (says.startsWith("bad") ? "fails" : "well");
  fleet.publish("east", "bad", planOf("a1"));
  fleet.pass(2);
  for (const says of ["bad and more", "bad and still more"]) {
    fleet.publish("east", says, planOf("a2"));
    fleet.pass(3);
    expect(fleet.holding(says)).toEqual(["a1"]);
  }
  fleet.publish("east", "new", planOf("a2"));
  fleet.pass(3);
  expect(stateOf(fleet)).toBe("paused: hurt");
  expect(fleet.holding("new")).toEqual(["a1"]);
  passUntilGiven(fleet, "b");
});

test("WV-125 a fix does not wait for a machine that the version before has powered off", () => {
  const fleet = new RolloutHarness({ west: ["a1"], east: ["a2", "b"] });
  fleet.machine("a1").does = (says) => (says === "bad" ? "dies" : "well");
  fleet.publish("east", "bad", planOf("a1"));
  fleet.pass(5);
  fleet.publish("east", "new", planOf("a"));
  passUntilGiven(fleet, "b");
});

test("WV-126 a newcomer goes with the last wave, and its failure halts", () => {
  const { violations } = playLines([
    "name: newcomer",
    "bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}",
    "settle: 2m",
    "steps:",
    '  - {at: 1s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
    "  - {at: 2s, do: publish, on: b1, says: old}",
    "  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.*, new*]}, rest]},",
    "     harm: {does: fails, envoys: new*}}",
    "  - {at: 35s, do: enroll, on: b1, hostname: new1.b1.example.com}",
    "expect:",
    "  - {at: 60s, expect: {version: new, exactly: 1}}",
    "  - {finally: {on: b1, rollout: halted, wave: 2}}",
  ]);
  expect(violations).toEqual([]);
});
