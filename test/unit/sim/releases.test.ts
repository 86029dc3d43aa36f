/** Mixed releases, as far as they need no git history: what a scenario may say, and what is excused. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { whyUnavailable } from "../../../sim/releases/bundle.ts";
import { findExcuse, type Circumstances } from "../../../sim/releases/earlier-excuse.ts";
import { knownFaults } from "../../../sim/releases/known-faults.ts";
import { requestOfThen } from "../../../sim/releases/orders.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { listRequest } from "../../../sim/scenario/steps/operator.ts";
import { allEnvoys } from "../../../src/core/protocol/envoys.ts";
import { tempFolder } from "../../support/temp-folder.ts";

const mixed = "bolts: {count: 2, release: ab8d57b0}";

test.each([
  ["bolts: {count: 2, release: 91571c5}", "do: found, on: b1", "ab8d57b0"],
  ["bolts: {count: 2}", "do: upgrade, bolts: b1", "Nothing runs an earlier release"],
  [mixed, "do: downgrade", "needs bolts or envoys"],
  [mixed, "do: upgrade, bolt: b1", "give bolts"],
  [mixed, "do: upgrade, on: b1, bolts: b2", "give only bolts"],
  [mixed, "do: downgrade, bolts: b3", "no bolt of this name"],
  [`${mixed}\nagents: {each: {db*: {release: current}}}`, "do: found, on: b1", "matches this pattern"],
])("%j with {%s} is refused", (settings, step, why) => {
  const loaded = loadScenario(`name: x\n${settings}\nsteps: [{at: 1s, ${step}}]`, "x.yaml");
  expect(loaded.ok ? "" : JSON.stringify(loaded.problems)).toContain(why);
});

test("without a checkout, or without its history, the refusal says what to do", () => {
  const folder = tempFolder();
  expect(whyUnavailable(folder)?.next).toContain("clone the repository, run npm ci");
  for (const path of ["src/core", "node_modules/esbuild"]) mkdirSync(join(folder, path), { recursive: true });
  expect(whyUnavailable(folder)?.next).toContain("git fetch --unshallow");
});

test("a fault of the earlier release excuses only its own violation, of its own culprit, after its own cause", () => {
  const found = "I1 web1.example.com is served by nobody";
  const seen: Circumstances = { culprits: ["some bolt", "its owner"], happened: () => ["wipe", "wipe there"] };
  expect(findExcuse(knownFaults, found, seen)?.name).toContain("a lost disk loses machines");
  expect(findExcuse(knownFaults, "I1 web1.example.com is served by b1, b2", seen)).toBeNull();
  expect(findExcuse(knownFaults, found, { ...seen, culprits: ["some bolt"] })).toBeNull();
  expect(findExcuse(knownFaults, found, { ...seen, happened: () => ["wipe"] })).toBeNull();
});

test("a bolt of the earlier release is not given an option that it would overlook", () => {
  const count = { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null } as const;
  for (const known of [listRequest(null, "local"), { ...count, unserved: false }])
    expect(requestOfThen(known)).toBe(known);
  const filter = { ...allEnvoys, status: ["failed", "degraded"] } as const;
  for (const later of [
    { ...count, unserved: true },
    { ...count, filter },
    { ...count, filter: { ...allEnvoys, facts: "release=13" } },
    { ...count, by: ["release"] as const },
  ])
    expect(requestOfThen(later).type).not.toBe(count.type);
});
