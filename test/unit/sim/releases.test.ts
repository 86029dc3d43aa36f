/** Mixed releases, as far as they need no git history: what a scenario may say, and what is judged. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { whyUnavailable } from "../../../sim/releases/bundle.ts";
import { isAboutSafety } from "../../../sim/releases/safety.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { tempFolder } from "../../support/temp-folder.ts";

const mixed = "bolts: {count: 2, release: 0.7.0}";

test.each([
  ["bolts: {count: 2, release: 0.6.0}", "do: found, on: b1", "check out the commit b28d9f25d"],
  [mixed, "do: downgrade, bolts: b1, release: 0.5.0", "check out the commit b28d9f25d"],
  ["agents: {release: 0.4.0}\nbolts: {count: 2}", "do: found, on: b1", "d5350c2a"],
  ["bolts: {count: 2}", "do: upgrade, bolts: b1", "Nothing runs an earlier release"],
  [mixed, "do: downgrade", "needs bolts or envoys"],
  [mixed, "do: downgrade, bolts: b1, release: current", "0.7.0 only"],
  [mixed, "do: upgrade, all: true, bolts: b1", "Leave out"],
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

test("safety is told from the rest by the oracle and the concern of a finding", () => {
  for (const oracle of ["I3", "R1", "expect", "storage", "a user's own"])
    expect(isAboutSafety(oracle, undefined)).toBe(true);
  expect(([undefined, "records", "safety"] as const).map((one) => isAboutSafety("P2", one))).toEqual([
    false,
    false,
    true,
  ]);
});
