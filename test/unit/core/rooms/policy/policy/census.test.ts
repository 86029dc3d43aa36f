/** On how many machines of the spanner something leaves the policy. */
import { expect, test } from "vitest";
import { policySaying } from "../../../../../../sim/scenario/publish.ts";
import type { Policy } from "../../../../../../src/core/policy/policy.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { Resource } from "../../../../../../src/core/policy/resource.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { checkIn } from "../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../support/harness.ts";
import { planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

test("machines of other bolts count at once, a silent bolt is named, and old agents keep their jobs", () => {
  const harness = new Harness("b", "c", "d");
  harness.responders.set(keyOf("d"), ({ end }) => end({ ok: false, why: "unreachable", perhapsDone: false }));
  const b = harness.bolt("b");
  const c = harness.bolt("c");
  harness.link();
  const publish = (resources: readonly Resource[], dryRun = false): unknown => {
    const lines = [{ match: "*", crates: ["one"], variables: [] }];
    const policy = encodePolicy({ lines, crates: [{ name: "one", variables: [], resources }], sources: [] });
    return b.execute({ type: "config-publish", policy, comment: "", dryRun });
  };
  expect(publish([a("file"), a("cron")])).not.toHaveProperty("leaving");
  const of = (level: number): object => ({ software: { version: null, level } });
  checkIn(b, "own", of(3));
  checkIn(b, "own-old", of(2));
  checkIn(c, "other-old", of(2));
  for (let at = 0; at < 510; at++) checkIn(c, `other${at}`, of(3));
  const resources = [
    { resource: "file /file", machines: 513 },
    { resource: "cron job", machines: 2 },
  ];
  const leaving = { stays: { resources }, jobs: { count: 1, machines: 511 }, uncounted: ["d"] };
  for (const dryRun of [true, false]) expect(publish([], dryRun)).toMatchObject({ dryRun, leaving });
});

test("an abort names only what the canary's guard cannot revert, and a plain publish does not count on the guard", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  const west = fleet.bolt("west");
  const publish = (policy: Policy, dryRun: boolean): unknown =>
    west.execute({ type: "config-publish", policy: encodePolicy(policy), comment: "", dryRun });
  const crates = [{ name: "one", variables: [], resources: [a("file"), a("cron"), a("package")] }];
  publish({ lines: [{ match: "*", crates: ["one"], variables: [] }], crates, sources: [], plan: planOf("a") }, false);
  fleet.pass(1);
  expect(publish(policySaying("old"), true)).toMatchObject({
    leaving: { stays: { count: 2, machines: 1 }, jobs: { count: 1 } },
  });
  expect(west.execute({ type: "rollout-abort", comment: "", dryRun: false })).toMatchObject({
    leaving: { stays: { resources: [{ resource: "package package", machines: 1 }] }, jobs: { count: 0 } },
  });
});
