/** What the status says of a rollout: when it will end, and whom it has left out. */
import { expect, test } from "vitest";
import type { Plan } from "../../../../../../src/core/policy/plan.ts";
import type { Policy } from "../../../../../../src/core/policy/policy.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { policySaying } from "../../../../../../sim/scenario/publish.ts";
import { hostOf } from "../../../../../support/harness-agents.ts";
import { planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";

const tolerant: Plan = { ...planOf("a"), tolerate: { unit: "machines", amount: 5 } };
const order = { by: "anna", reason: "work", forMs: 3_600_000, dryRun: false } as const;

function finish(fleet: RolloutHarness): void {
  for (let left = 40; left > 0 && fleet.status("west").state !== "finished"; left--) fleet.pass(1);
  expect(fleet.status("west").state).toBe("finished");
}

function missingAt(fleet: RolloutHarness, bolt: string): readonly string[] | undefined {
  return fleet.status(bolt).missing?.first.map(({ hostname, why }) => `${hostname.split(".")[0]} ${why}`);
}

test("a finished rollout names the machines that any bolt has left out, but no old or later trouble", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"], east: ["c", "d", "e", "f", "g", "sick"] });
  fleet.machine("b").isOn = false;
  fleet.machine("c").does = (says) => (says === "new" ? "fails" : "well");
  fleet.machine("d").does = (says) => (says === "new" ? "dies" : "well");
  fleet.machine("sick").does = () => "fails";
  fleet.bolt("east").execute({ type: "hold", envoy: hostOf("e"), ...order });
  fleet.bolt("east").execute({ type: "freeze", pattern: "f.*", ...order });
  fleet.pass(4);
  const reverting = fleet.machine("g");
  const base = reverting.fingerprint;
  fleet.publish("west", "new", tolerant);
  for (let left = 30; left > 0 && reverting.says !== "new"; left--) fleet.pass(1);
  reverting.takeBack(base, 1);
  reverting.isOn = false;
  finish(fleet);
  const expected = ["g refuses", "c failing", "d silent", "e held", "f frozen", "b off"];
  expect(missingAt(fleet, "west")).toEqual(expected);
  fleet.machine("a").isOn = false;
  for (const name of ["west", "east"]) fleet.bolt(name).restart();
  fleet.harness.link();
  fleet.pass(5);
  expect(missingAt(fleet, "east")).toEqual(expected);
});

/** The rollout has finished without east, which has just heard of that. Its machine b has not checked in since. */
function finishedWithoutEast(): RolloutHarness {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.publish("west", "new", tolerant);
  fleet.pass(1);
  fleet.connect("east", false);
  fleet.bolt("west").execute({ type: "rollout-skip", bolt: "east", despite: ["BOLT_CUT_OFF"], dryRun: false });
  finish(fleet);
  fleet.connect("east", true);
  fleet.harness.run(6_000);
  expect(missingAt(fleet, "west")).toEqual(["b pending"]);
  return fleet;
}

test.each([
  { does: "well", missing: undefined, unlistedOn: ["east"] },
  { does: "fails", missing: ["b failing"], unlistedOn: undefined },
] as const)("a bolt that was declared dead names only the harm that it has seen: $does", ({ does, ...expected }) => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b", "frozen", "waiting"] });
  fleet.bolt("east").execute({ type: "freeze", pattern: "frozen.*", ...order });
  fleet.machine("b").does = (says) => (says === "new" ? does : "well");
  fleet.publish("west", "new", { ...tolerant, waves: planOf("b").waves });
  for (let left = 10; left > 0 && fleet.machine("b").says !== "new"; left--) fleet.pass(1);
  fleet.connect("east", false);
  const west = fleet.bolt("west");
  west.execute({ type: "rollout-skip", bolt: "east", despite: ["BOLT_CUT_OFF"], dryRun: false });
  west.receiveRows([west.forge({ kind: "takeover", target: fleet.bolt("east").id })]);
  finish(fleet);
  fleet.connect("east", true);
  fleet.harness.run(6_000);
  expect({ missing: missingAt(fleet, "west"), unlistedOn: fleet.status("west").unlistedOn }).toEqual(expected);
});

test("a machine that gets the version from its own bolt after the finish, and fails on it, stays in the result", () => {
  const fleet = finishedWithoutEast();
  fleet.machine("b").does = (says) => (says === "new" ? "fails" : "well");
  fleet.pass(3);
  expect(fleet.holding("new")).toEqual(["a", "b"]);
  expect([missingAt(fleet, "west"), missingAt(fleet, "east")]).toEqual([["b pending"], ["b pending"]]);
});

test("an agent that is too old is named, and a dead machine that the version does not change is not", () => {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b", "dead"] });
  fleet.machine("b").level = 1;
  fleet.machine("dead").isOn = false;
  fleet.publish("west", "base", null);
  fleet.pass(4);
  const base = policySaying("base");
  const health = { kind: "health", name: "site", run: "true", tries: 1, timeoutS: 30 } as const;
  const added = { name: "web", variables: [], resources: [{ ...health, dependsOn: [], notify: [] }] };
  const lines = ["a", "b"].map((name) => ({ match: hostOf(name), crates: ["web"], variables: [] }));
  const policy: Policy = {
    ...base,
    lines: [...lines, ...base.lines],
    crates: [...base.crates, added],
    plan: tolerant,
  };
  const request = { policy: encodePolicy(policy), comment: "", dryRun: false, leaveBehind: true };
  expect(fleet.bolt("west").execute({ type: "config-publish", ...request })).toMatchObject({ type: "published" });
  finish(fleet);
  expect(missingAt(fleet, "west")).toEqual(["b too old"]);
});

test("a bolt without a list is named, and polling asks it once a heartbeat until it gives one", () => {
  const off = Array.from({ length: 12 }, (_, at) => `off${at}`);
  const fleet = new RolloutHarness({ west: ["a"], east: off });
  for (const name of off) fleet.machine(name).isOn = false;
  const east = fleet.bolt("east");
  const serve = east.serve.bind(east);
  const refusal = { code: "REQUEST_INVALID", message: "unknown" } as const;
  let asked = 0;
  east.serve = (from, request, answer) =>
    request.type === "rollout-missing" && ++asked === 1
      ? answer({ type: "refused", refusal, row: null })
      : serve(from, request, answer);
  fleet.publish("west", "new", tolerant);
  finish(fleet);
  expect({ unlistedOn: fleet.status("west").unlistedOn, asked }).toEqual({ unlistedOn: ["east"], asked: 1 });
  for (let polls = 0; polls < 2; polls++) {
    fleet.pass(1);
    const { missing, unlistedOn } = fleet.status("west");
    expect({ machines: missing?.machines, first: missing?.first.length, unlistedOn, asked }).toEqual({
      machines: 12,
      first: 10,
      unlistedOn: undefined,
      asked: 2,
    });
  }
});

test("the expected end skips empty waves, is absent in a halt, and moves when a bake begins anew", () => {
  const fleet = new RolloutHarness({ west: ["a", "b", "c"] });
  fleet.publish("west", "new", { ...planOf("a", "nobody"), bakeMs: 100_000 });
  const { startedMs } = fleet.status("west");
  const seconds = (): number => ((fleet.status("west").expectedEndMs ?? NaN) - startedMs) / 1_000;
  // Two bakes with their proofs, and half a bake until the second machine of the last wave has its turn.
  expect(seconds()).toBeCloseTo(280, 0);
  fleet.pass(8);
  fleet.bolt("west").execute({ type: "rollout-halt", reason: "", dryRun: false });
  expect(seconds()).toBeNaN();
  fleet.bolt("west").execute({ type: "rollout-resume", dryRun: false });
  fleet.bolt("west").restart();
  fleet.pass(1);
  const expected = seconds();
  expect(expected).toBeCloseTo(360, -1);
  finish(fleet);
  const took = ((fleet.status("west").waves.at(-1)?.passedMs ?? 0) - startedMs) / 1_000;
  expect(Math.abs(took - expected)).toBeLessThan(30);
});
