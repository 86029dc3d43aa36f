/** The rules of rollouts, one story each. Seeded scenarios try them together, under faults. */
import { expect, test } from "vitest";
import { firstPlacement } from "../../../../../../src/core/fleet-model/placement.ts";
import { refusalId, unsavedId } from "../../../../../../src/core/fleet-model/run.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { PublishOptions } from "../../../../../../src/core/protocol/policy.ts";
import { policyContaining, policySaying } from "../../../../../../sim/scenario/publish.ts";
import { checkIn, hostOf } from "../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../support/harness.ts";
import { oneCanary, planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";

const dryRun = false;

/** The machines a, b and c go in this order. */
const inOrder = planOf("a", "b");

function failsOn(text: string): (says: string) => "fails" | "well" {
  return (says) => (says === text ? "fails" : "well");
}

/** West has published "bad", which has failed on a. */
function halted(configs: ConstructorParameters<typeof RolloutHarness>[1] = {}): RolloutHarness {
  const fleet = new RolloutHarness({ west: ["a", "b"], east: ["c"] }, configs);
  fleet.machine("a").does = failsOn("bad");
  fleet.publish("west", "bad", inOrder);
  fleet.pass(1);
  return fleet;
}

test("a good version goes wave by wave, and a machine that waits is neither pending nor told of it", () => {
  const fleet = new RolloutHarness({ west: ["a", "c"], east: ["b"] });
  fleet.publish("west", "new", inOrder);
  fleet.pass(3);
  expect(fleet.holding("new")).toEqual(["a"]);
  expect(fleet.bolt("east").status().machines).toMatchObject({ applied: 1, pending: 0, waiting: 2 });
  const machine = { hostname: hostOf("c"), envoy: null, state: "enrolled" } as const;
  const explained = fleet.bolt("east").execute({ type: "config-explain", machine });
  expect(explained).toMatchObject({ version: 1, waitsFor: { version: 2, wave: 3 } });
  fleet.pass(5);
  expect(fleet.holding("new")).toEqual(["a", "b"]);
  fleet.pass(10);
  expect(fleet.status("east")).toMatchObject({
    state: "finished",
    waves: [{ healthy: 1 }, { healthy: 1 }, { healthy: 1 }],
  });
  expect(
    fleet
      .bolt("west")
      .rows()
      .filter(({ message }) => message.body.kind === "rollout"),
  ).toHaveLength(1);
});

test("a failure in the last moment of the bake, which only the next run shows, keeps the next wave closed", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.publish("west", "new", inOrder);
  fleet.pass(2);
  fleet.machine("a").does = failsOn("new");
  fleet.pass(6);
  expect(fleet.holding("new")).toEqual(["a"]);
  expect(fleet.status("west").halts).toMatchObject([{ why: "failed", detail: "service web: it is down" }]);
});

test("a machine whose report of a failure is lost does not pass, though its check-ins arrive", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.publish("west", "new", planOf("a"));
  fleet.pass(2);
  Object.assign(fleet.machine("a"), { does: () => "fails", losesReports: true });
  fleet.pass(10);
  expect(fleet.holding("new")).toEqual(["a"]);
});

test("an agent of 0.1.0 that may owe a report passes later, and does pass", () => {
  const [usual, doubted] = [false, true].map((missesAnswers) => {
    const fleet = new RolloutHarness({ west: ["a", "b"] });
    Object.assign(fleet.machine("a"), { isOld: true, missesAnswers });
    fleet.publish("west", "new", planOf("a"));
    let intervals = 0;
    for (; intervals < 20 && fleet.holding("new").length < 2; intervals++) fleet.pass(1);
    return intervals;
  });
  expect([usual, doubted]).toEqual([5, 6]);
});

test("a bolt that can store no runs takes no machine for healthy", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.publish("west", "new", inOrder);
  fleet.pass(1);
  fleet.bolt("west").breakDisk("read-only");
  fleet.machine("a").does = failsOn("new");
  fleet.pass(6);
  expect(fleet.status("west").waves[0]).toMatchObject({ healthy: 0, state: "running" });
});

test("a version that cuts machines off reaches a tenth of its wave", () => {
  const fleet = new RolloutHarness({ west: Array.from({ length: 20 }, (_, at) => `a${at}`) });
  for (const machine of fleet.machines) machine.does = (says) => (says === "bad" ? "dies" : "well");
  fleet.publish("west", "bad", inOrder);
  fleet.pass(8);
  expect(fleet.holding("bad")).toHaveLength(2);
  expect(fleet.status("west").state).toBe("halted");
});

// A report names at most `reportLimits.troubledKeys` troubled machines, and one beyond those may count twice if it has
// moved.
test("troubles are tolerated over all bolts together, and a service that is started again and again is one", () => {
  const fleet = new RolloutHarness({ west: ["a1", "b"], east: ["a2"] });
  fleet.machine("a1").does = failsOn("new");
  fleet.publish("west", "new", { ...inOrder, tolerate: { unit: "machines", amount: 1 } });
  fleet.pass(2);
  expect(fleet.status("west").state).toBe("running");
  fleet.machine("a2").does = () => "restarts";
  fleet.pass(6);
  expect(fleet.status("west").halts.map(({ why }) => why)).toEqual(["restarting", "failed"]);
  expect(fleet.holding("old")).toEqual(["b"]);
});

test("WV-101 the base outlives twenty candidates and a restart, and a new machine gets it", () => {
  const fleet = halted();
  for (let at = 0; at < 21; at++) fleet.publish("west", `try ${at}`, inOrder);
  fleet.bolt("west").restart();
  fleet.harness.link();
  const late = fleet.add("d", "west");
  fleet.pass(2);
  expect(late.says).toBe("old");
  expect(fleet.status("west")).toMatchObject({ version: 23, base: 1 });
});

test.each([false, true])(
  "WV-102 a machine keeps an earlier candidate until its wave; with an old agent: %s",
  (isOld) => {
    const fleet = new RolloutHarness({ west: ["a", "b"] });
    fleet.machine("a").isOld = isOld;
    fleet.publish("west", "first", inOrder);
    fleet.pass(1);
    fleet.publish("west", "second", planOf("b"));
    fleet.pass(3);
    expect(fleet.machines.map(({ says }) => says)).toEqual(["first", "second"]);
  },
);

test("a machine that had the candidate's catalog from an earlier version, and leaves it, waits for its wave", () => {
  const fleet = new RolloutHarness({ west: ["a", "b", "c"] });
  fleet.publish("west", "base", null);
  for (const name of ["a", "c"]) fleet.machine(name).contact();
  fleet.publish("west", "old", inOrder);
  fleet.harness.run(1_000);
  fleet.machine("b").contact();
  fleet.harness.run(5_000);
  expect(fleet.status("west")).toMatchObject({ keeping: 3, waves: { 1: { given: 0, applied: 0 } } });
});

test("WV-103 a bolt's report of one version opens no wave of the next", () => {
  const fleet = new RolloutHarness({ west: ["b"], east: ["a"] });
  fleet.publish("west", "first", planOf("a", "c", "d"));
  fleet.pass(6);
  fleet.publish("west", "second", inOrder);
  fleet.connect("east", false);
  fleet.pass(6);
  expect(fleet.holding("second")).toEqual([]);
});

test("WV-104 a canary that is switched off holds the rollout, and the same publish then chooses another", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"], east: ["c"] });
  fleet.publish("west", "new", planOf(oneCanary));
  const [canary] = fleet.status("west").canaries;
  required(
    fleet.machines.find(({ name }) => hostOf(name) === canary?.hostname),
    "no canary",
  ).isOn = false;
  expect(fleet.publish("west", "new", planOf(oneCanary))).toMatchObject({ isNew: false });
  fleet.pass(8);
  expect(fleet.holding("new")).toEqual([]);
  expect(fleet.status("east").unfitCanaries).toEqual([canary?.hostname]);
  expect(fleet.publish("west", "new", planOf(oneCanary))).toMatchObject({ isNew: true });
  fleet.pass(8);
  expect(fleet.holding("new")).toHaveLength(2);
});

test("WV-105 a silent bolt holds a wave in which it has no machine, until it is skipped", () => {
  const fleet = new RolloutHarness({ west: ["a", "b", "c"], east: [] });
  fleet.publish("west", "new", inOrder);
  fleet.connect("east", false);
  fleet.pass(12);
  expect(fleet.holding("old")).toContain("c");
  expect(fleet.status("west").heldBy).toEqual(["east"]);
  fleet.bolt("west").execute({ type: "rollout-skip", bolt: "east", dryRun });
  fleet.pass(12);
  expect(fleet.status("west").state).toBe("finished");
});

// While a machine moves, both of its bolts may count it, so a wave can show more applied or failed machines than it
// has.
test("the counts of a finished rollout leave out the last report of a skipped bolt, whose machine has moved", () => {
  const fleet = new RolloutHarness({ west: ["b"], east: ["a"] });
  fleet.publish("west", "new", planOf("a"));
  fleet.pass(1);
  fleet.move("a", "west");
  fleet.connect("east", false);
  fleet.bolt("west").execute({ type: "rollout-skip", bolt: "east", dryRun });
  fleet.pass(16);
  expect(fleet.status("west")).toMatchObject({ state: "finished", waves: [{ machines: 1, given: 1 }, { given: 1 }] });
});

test.each([
  ["a", []],
  ["c", ["b"]],
])("WV-106 a fenced bolt whose machine %s is missing is passed over only before that one's wave", (name, reached) => {
  const fleet = new RolloutHarness({ west: ["b"], east: [name] });
  fleet.publish("west", "new", planOf("a", "d", "b"));
  fleet.bolt("east").crash();
  fleet.connect("east", false);
  const west = fleet.bolt("west");
  west.receiveRows([west.forge({ kind: "takeover", target: fleet.bolt("east").id })]);
  fleet.pass(10);
  expect(fleet.holding("new")).toEqual(reached);
  expect(fleet.status("west").state).toBe("running");
});

test("WV-107 a catalog that has failed halts the next candidate too, and a fix goes to its machine first", () => {
  const fleet = halted();
  fleet.publish("west", "bad", planOf("c"));
  fleet.pass(1);
  expect(fleet.status("east")).toMatchObject({ version: 3, halts: [{ hostnames: [hostOf("a")] }] });
  expect(fleet.publish("west", "fix", planOf(oneCanary))).toMatchObject({
    rollout: { canaries: [{ hostname: hostOf("a") }] },
  });
  fleet.pass(12);
  expect(fleet.holding("fix")).toHaveLength(3);
});

test("WV-108 a machine that was failing before halts nothing, also at its next bolt", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.machine("a").does = () => "fails";
  fleet.pass(1);
  fleet.publish("west", "new", inOrder);
  fleet.pass(1);
  fleet.move("a", "east");
  fleet.pass(8);
  expect(fleet.status("east")).toMatchObject({ state: "finished", halts: [] });
});

/** The disk of a is full, and version "new" begins with it. */
function withFullDisk(does: ReturnType<typeof failsOn>, plan = inOrder, names = ["a", "b"]): RolloutHarness {
  const fleet = new RolloutHarness({ west: names });
  Object.assign(fleet.machine("a"), { broken: unsavedId, does });
  fleet.pass(1);
  fleet.publish("west", "new", plan);
  return fleet;
}

test("WV-108 a machine whose disk was full halts nothing, and the result names it", () => {
  const fleet = withFullDisk(failsOn("new"));
  fleet.pass(12);
  expect(fleet.status("west")).toMatchObject({ state: "finished", halts: [] });
  expect(fleet.status("west").missing?.first).toEqual([{ hostname: hostOf("a"), why: "failing" }]);
  const reverting = withFullDisk(failsOn("new"));
  const machine = reverting.machine("a");
  const base = machine.fingerprint;
  reverting.pass(1);
  machine.takeBack(base, 1);
  machine.broken = refusalId;
  reverting.pass(12);
  expect(reverting.status("west").missing?.first).toEqual([{ hostname: hostOf("a"), why: "refuses" }]);
});

test("WV-108 a canary whose disk was full passes if the version works there, and else holds the rollout", () => {
  const works = withFullDisk(() => "well", planOf(oneCanary), ["a"]);
  works.pass(2);
  expect(works.status("west").unfitCanaries).toEqual([]);
  works.pass(10);
  expect(works.status("west").state).toBe("finished");
  const fails = withFullDisk(failsOn("new"), planOf(oneCanary), ["a"]);
  fails.pass(12);
  expect(fails.status("west")).toMatchObject({ state: "running", halts: [], unfitCanaries: [hostOf("a")] });
});

test("WV-108 a machine that fails on a version which its bolt has lost was failing before", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.connect("east", false);
  fleet.machine("b").does = (says) => (says === "old" ? "well" : "fails");
  fleet.publish("east", "lost", null);
  fleet.pass(1);
  fleet.bolt("east").crash();
  const west = fleet.bolt("west");
  west.receiveRows([west.forge({ kind: "takeover", target: fleet.bolt("east").id })]);
  Object.assign(fleet.machine("b"), { bolt: west, held: firstPlacement(west.id) });
  fleet.pass(2);
  fleet.publish("west", "new", inOrder);
  fleet.pass(10);
  expect(fleet.status("west").state).toBe("finished");
  expect(fleet.holding("new")).toEqual(["a", "b"]);
});

test("WV-109 a latecomer and the machines of a bolt that was left out go with the last wave", () => {
  const fleet = new RolloutHarness({ west: ["a1", "b"], east: ["a2"] });
  fleet.connect("east", false);
  expect(fleet.publish("west", "new", inOrder)).toMatchObject({ rollout: { leftOut: ["east"] } });
  fleet.connect("east", true);
  fleet.pass(6);
  fleet.add("a3", "west");
  fleet.pass(3);
  expect(fleet.holding("new")).toEqual(["a1", "b"]);
  fleet.pass(4);
  expect(fleet.holding("new")).toHaveLength(4);
});

test("a bolt that has come back is no longer called left out", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.connect("east", false);
  fleet.publish("west", "new", inOrder, { despite: ["BOLT_CUT_OFF"] });
  expect(fleet.status("west").leftOut).toEqual(["east"]);
  fleet.connect("east", true);
  fleet.pass(2);
  for (const at of ["west", "east"]) expect(fleet.status(at)).toMatchObject({ leftOut: [], returned: ["east"] });
});

test("a bolt that still has a freeze is named, although another freeze is in force everywhere", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"], north: [] }, { east: { policyAccept: ["west"] } });
  const freeze = { type: "freeze", by: "anna", reason: "sale", forMs: null, dryRun } as const;
  fleet.publish("west", "new", inOrder);
  fleet.bolt("west").ask({ ...freeze, pattern: hostOf("b") });
  fleet.pass(1);
  fleet.bolt("north").ask({ type: "unfreeze", which: null, all: false, dryRun });
  fleet.pass(10);
  expect(fleet.status("west")).toMatchObject({ wave: 2, frozenOn: ["east"] });
  fleet.bolt("west").ask({ ...freeze, pattern: "other*" });
  fleet.pass(1);
  expect(fleet.status("west")).toMatchObject({ frozenBy: [expect.any(String)], frozenOn: ["east"] });
});

test("WV-110 a resume excuses the machines of its halts, and no others", () => {
  const fleet = halted();
  fleet.machine("b").does = failsOn("bad");
  fleet.bolt("east").execute({ type: "rollout-resume", dryRun });
  fleet.pass(3);
  expect(fleet.status("east").halts).toMatchObject([{ hostnames: [hostOf("b")] }]);
});

test("WV-111 a halt that a cut-off bolt has written undoes the finish", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: [] });
  fleet.publish("west", "new", planOf());
  fleet.pass(1);
  fleet.connect("east", false);
  fleet.bolt("east").execute({ type: "rollout-halt", reason: "wait", dryRun });
  fleet.pass(6);
  expect(fleet.status("west").state).toBe("finished");
  fleet.connect("east", true);
  const late = fleet.add("b", "west");
  fleet.harness.gossip();
  fleet.pass(3);
  expect({ state: fleet.status("west").state, says: late.says }).toEqual({ state: "halted", says: "old" });
});

test("WV-112 a resume by a bolt that is not accepted does not count, and such a bolt's publish does not wait", () => {
  const fleet = halted({ west: { policyAccept: [] } });
  fleet.bolt("east").execute({ type: "rollout-resume", dryRun });
  fleet.pass(1);
  expect(fleet.status("west").state).toBe("halted");
  expect(fleet.publish("east", "own", inOrder)).toMatchObject({ rollout: { leftOut: ["west"] } });
});

// The base is served without a guard, even to a machine that refused that version in an earlier rollout.
test("WV-113 an abort, and a rollback to a finished version, reach all machines at once", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.publish("west", "good", inOrder);
  fleet.pass(12);
  fleet.publish("west", "bad", inOrder);
  fleet.pass(1);
  expect(fleet.bolt("west").execute({ type: "rollout-abort", comment: "", dryRun })).toMatchObject({
    rollback: { to: 2 },
  });
  fleet.pass(1);
  expect(fleet.holding("good")).toEqual(["a", "b"]);
  expect(fleet.status("west").state).toBe("aborted");
  fleet.publish("west", "other", null);
  fleet.bolt("west").execute({ type: "config-rollback", version: "2", comment: "", dryRun });
  expect(fleet.bolt("west").status().rollout).toBeUndefined();
});

test("WV-114 a bolt that crashes right after giving a version still misses the machine that it has cut off", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.machine("a").does = (says) => (says === "bad" ? "dies" : "well");
  fleet.publish("west", "bad", inOrder);
  fleet.harness.run(1_000);
  fleet.machine("a").contact();
  fleet.bolt("west").crash(0);
  fleet.bolt("west").boot();
  fleet.pass(8);
  expect(fleet.holding("bad")).toEqual(["a"]);
  expect(fleet.status("west").halts).toMatchObject([{ why: "silent" }]);
});

test.each([
  [true, "finished"],
  [false, "halted"],
])("WV-115 a machine that is handed over while it bakes holds its wave; it arrives: %s", (arrives, state) => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.publish("west", "new", inOrder);
  fleet.pass(1);
  fleet.move("a", "east");
  fleet.machine("a").isOn = arrives;
  fleet.pass(3);
  expect(fleet.holding("new")).toEqual(["a"]);
  fleet.pass(12);
  expect(fleet.status("east").state).toBe(state);
});

test("WV-116 a halt for silence ends when the machine is back and healthy", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.publish("west", "new", inOrder);
  fleet.pass(1);
  fleet.machine("a").isOn = false;
  fleet.pass(4);
  expect(fleet.status("east").state).toBe("halted");
  fleet.machine("a").isOn = true;
  fleet.pass(10);
  expect(fleet.status("east").state).toBe("finished");
});

test("WV-120 a tolerated machine that is back holds its wave until it is healthy", () => {
  const fleet = new RolloutHarness({ west: ["a1", "b"], east: ["a2"] });
  fleet.publish("west", "new", { ...planOf("a"), bakeMs: 120_000, tolerate: { unit: "machines", amount: 1 } });
  fleet.pass(1);
  fleet.machine("a1").isOn = false;
  fleet.pass(4);
  fleet.machine("a1").isOn = true;
  fleet.machine("a2").isOn = false;
  fleet.pass(5);
  expect(fleet.status("east")).toMatchObject({ state: "running", wave: 1, waitingFor: ["west"] });
  fleet.pass(8);
  expect(fleet.holding("old")).toEqual([]);
});

test("a halt keeps the end of a long text, and a standalone server keeps it across a restart", () => {
  const harness = new Harness();
  const alone = harness.bolt("alone", { mode: "standalone" });
  harness.settle();
  const policy = encodePolicy({ ...policySaying("new"), plan: inOrder });
  alone.execute({ type: "config-publish", policy: policyContaining("old"), comment: "", dryRun });
  checkIn(alone, "a");
  alone.execute({ type: "config-publish", policy, comment: "", dryRun });
  alone.execute({ type: "rollout-halt", reason: `${"\u{1f600}".repeat(2_000)} the cause`, dryRun });
  alone.restart();
  harness.settle();
  expect(alone.status().rollout?.halts[0]?.detail).toMatch(/ \.\.\. .* the cause$/u);
  expect(checkIn(alone, "a")).toMatchObject({ type: "policy", version: 1 });
});

/** The sample policy with the text of web machines, and an unrelated one. */
function publishBeside(
  fleet: RolloutHarness,
  web: string,
  options: Partial<PublishOptions> = {},
  plan = inOrder,
): string {
  const { crates, ...rest } = policySaying(web);
  const policy = { ...rest, crates: [...crates, { name: "other", variables: [], resources: [] }], plan };
  const request = { policy: encodePolicy(policy), comment: "", dryRun, stacks: "checked", ...options } as const;
  const answer = fleet.bolt("west").execute({ type: "config-publish", ...request });
  return answer.type === "refused" ? `${answer.refusal.code} ${answer.refusal.details?.join()}` : answer.type;
}

const undecided = "ROLLOUT_UNDECIDED still in stacks/: crate scenario: file /etc/scenario";

// A bolt that has not received the halt, as in a network partition, accepts such a publish, and the new version is not
// halted.
test("WV-118 no unrelated publish gets a change past an operator's halt, and a correction or force does", () => {
  for (const [web, options] of [
    ["fixed", {}],
    ["new", { stacks: "forced" }],
  ] as const) {
    const fleet = new RolloutHarness({ west: ["a", "b"], east: ["c"] });
    fleet.publish("west", "new", inOrder);
    fleet.pass(1);
    fleet.bolt("east").execute({ type: "rollout-halt", reason: "slow", dryRun });
    fleet.pass(1);
    expect(publishBeside(fleet, "new")).toBe(undecided);
    const again = fleet.publish("west", "new", inOrder, { stacks: "checked", staging: "now" });
    expect(again).toMatchObject({ refusal: { code: "ROLLOUT_UNDECIDED" } });
    expect(publishBeside(fleet, web, options)).toBe("published");
  }
});

test("WV-118 after a machine's halt the change may go in waves again, and not to all at once", () => {
  const fleet = halted();
  expect(publishBeside(fleet, "bad", { staging: "now" })).toBe(undecided);
  expect(publishBeside(fleet, "bad")).toBe("published");
});

test("WV-118 after a halt for silence the change may not even go in waves, since its machine would count as off", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.machine("a").does = (says) => (says === "bad" ? "dies" : "well");
  fleet.publish("west", "bad", inOrder);
  fleet.pass(8);
  expect(publishBeside(fleet, "bad")).toEqual(undecided);
  expect(publishBeside(fleet, "fixed")).toBe("published");
});

test("WV-119 a machine whose run never ends is named at every bolt, and a hold goes on without it", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"], east: ["c"] });
  fleet.machine("a").losesReports = true;
  fleet.publish("west", "new", inOrder);
  fleet.pass(25);
  expect(fleet.status("east").overdue).toBeUndefined();
  fleet.pass(8);
  expect(fleet.status("east")).toMatchObject({ state: "running", wave: 1, overdue: [hostOf("a")] });
  fleet
    .bolt("west")
    .execute({ type: "hold", envoy: hostOf("a"), by: "ann", reason: "hangs", forMs: 3_600_000, dryRun });
  fleet.pass(2);
  expect(fleet.status("east").overdue).toBeUndefined();
  expect(fleet.holding("new")).toEqual(["a", "b"]);
});
