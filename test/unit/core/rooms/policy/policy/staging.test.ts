/** Which canaries a publish takes among failing machines, and what it does and says after a halt. */
import { expect, test } from "vitest";
import { policySaying } from "../../../../../../sim/scenario/publish.ts";
import { previewLines } from "../../../../../../src/adapters/status/rollout-text.ts";
import type { FleetRow } from "../../../../../../src/core/fleet-model/fleet-row.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import type { Overriding } from "../../../../../../src/core/protocol/overrides.ts";
import type { RolloutPreview } from "../../../../../../src/core/protocol/rollouts.ts";
import { canaryRank, noEarlierRollouts } from "../../../../../../src/core/rooms/policy/policy/canary-ranks.ts";
import { hostOf } from "../../../../../support/harness-agents.ts";
import { oneCanary, planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";

const plan = planOf(oneCanary, "a", "b");

function previewIn(answer: AdminAnswer): RolloutPreview {
  return required(answer.type === "published" ? answer.rollout : null, JSON.stringify(answer));
}

function textOf(answer: AdminAnswer): string {
  return previewLines(previewIn(answer))
    .map((line) => line.join(": "))
    .join("\n");
}

test("WV-108 a machine with an old failure is the canary only if no healthy one can be", () => {
  const fleet = new RolloutHarness({ west: ["b"], east: ["a"] });
  fleet.machine("a").does = () => "fails";
  fleet.pass(2);
  expect(textOf(fleet.publish("west", "new", plan, { dryRun: true }))).toContain(`canary: ${hostOf("b")}`);
  fleet.machine("b").does = () => "fails";
  fleet.pass(2);
  expect(textOf(fleet.publish("west", "new", plan))).toMatch(/canary: a\..*plan: has budgets.*\nfailing: /su);
  fleet.pass(20);
  expect(fleet.status("west").state).toBe("finished");
  const strict = { ...plan, tolerate: { unit: "machines", amount: 0 } } as const;
  expect(textOf(fleet.publish("west", "newer", strict))).toContain("plan: strict");
});

test("a canary that fails on the candidate is taken first, and a machine that its bolt cannot judge never", () => {
  const row = { hostname: hostOf("a"), status: "degraded", policyVersion: 2 } as FleetRow;
  const canaries = new Set([row.hostname]);
  const earlier = { ...noEarlierRollouts, baseVersion: 1, canaries };
  expect(canaryRank(row, 3, earlier)).toBe(0);
  expect(canaryRank(row, 3, { ...earlier, unfit: canaries })).toBeNull();
  expect(canaryRank({ ...row, status: "failed", policyVersion: 1 }, 3, earlier)).toBeNull();
});

/** Version 2 has failed on b, at the other bolt. */
function halted(): RolloutHarness {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  fleet.machine("b").does = (says) => (says === "bad" ? "fails" : "well");
  fleet.publish("west", "bad", planOf("b"));
  fleet.pass(2);
  return fleet;
}

/** Publishes this text with an unrelated crate. */
function merge(fleet: RolloutHarness, says: string, overriding: Overriding = {}): AdminAnswer {
  const { crates, ...rest } = policySaying(says);
  const policy = encodePolicy({ ...rest, crates: [...crates, { name: "other", variables: [], resources: [] }], plan });
  return fleet
    .bolt("west")
    .execute({ type: "config-publish", policy, comment: "", dryRun: false, stacks: "checked", ...overriding });
}

test("WV-125 the machine of a halt is the canary of every successor, and the publish says so", () => {
  const fleet = halted();
  fleet.publish("west", "a fix", planOf("a"));
  expect(textOf(merge(fleet, "another fix"))).toMatch(/halted: version 2;.*\nfirst: b\..*\ncanary: b\./su);
});

test("a halt that was resumed is not mentioned", () => {
  const fleet = halted();
  fleet.bolt("west").execute({ type: "rollout-resume", dryRun: false });
  expect(previewIn(merge(fleet, "fixed")).afterHalt).toBeUndefined();
});

test("WV-118 a halted change may go in waves again if its machine can try it, also at another bolt", () => {
  expect(merge(halted(), "bad").type).toBe("published");
});

const order = { by: "ann", reason: "repair", forMs: 3_600_000, dryRun: false } as const;

test.each<[string, (fleet: RolloutHarness) => unknown]>([
  ["offline", (fleet) => (fleet.machine("b").isOn = false)],
  ["held", (fleet) => fleet.bolt("east").execute({ type: "hold", envoy: hostOf("b"), ...order })],
  ["frozen", (fleet) => fleet.bolt("east").execute({ type: "freeze", pattern: "b*", ...order })],
  [
    "removed",
    (fleet) => fleet.bolt("east").execute({ type: "take-out", kind: "remove", envoy: hostOf("b"), dryRun: false }),
  ],
  ["at a bolt that is out of reach", (fleet) => fleet.connect("east", false)],
])("WV-118 a halted change is refused while its machine is %s, and a fix is not", (_, takeAway) => {
  const fleet = halted();
  takeAway(fleet);
  fleet.pass(5);
  expect(merge(fleet, "bad")).toMatchObject({ refusal: { code: "ROLLOUT_UNDECIDED" } });
  expect(previewIn(merge(fleet, "fixed", { despite: ["BOLT_CUT_OFF"] })).afterHalt).toEqual({
    version: 2,
    machines: 0,
    hostnames: [],
  });
});

test.each(["fails", "dies"] as const)(
  "WV-118 a revert may keep another role's change in waves, after the machine that %s has gone",
  (how) => {
    const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
    const publish = (ofB: string, more: object = {}): AdminAnswer => {
      const own = policySaying(ofB);
      const others = policySaying("good").crates.map((crate) => ({ ...crate, name: "other" }));
      const lines = [{ match: "a*", crates: ["other"], variables: [] }, ...own.lines];
      const policy = encodePolicy({ ...own, lines, crates: [...own.crates, ...others], plan: planOf("b", "a") });
      const request = { policy, comment: "", dryRun: false, stacks: "checked", ...more } as const;
      return fleet.bolt("west").execute({ type: "config-publish", ...request });
    };
    const refused = { refusal: { code: "ROLLOUT_UNDECIDED" } };
    fleet.machine("b").does = (says) => (says === "bad" ? how : "well");
    publish("bad");
    fleet.pass(2);
    fleet.machine("b").isOn = false;
    fleet.pass(8);
    expect(publish("fixed", { staging: "now" })).toMatchObject(refused);
    expect(publish("fixed", { dryRun: true })).toMatchObject({ preview: { elsewhere: null } });
    fleet.bolt("west").execute({ type: "rollout-halt", reason: "wait", dryRun: false });
    expect(publish("fixed")).toMatchObject(refused);
  },
);
