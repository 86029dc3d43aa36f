/** The scenarios of the last release in today's simulator, apart from those that ship today, which other tests play. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { openScenarios, shippedFolder } from "../../sim/host/files.ts";
import { runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest } from "../support/timeouts.ts";
import { claimsSomething } from "../support/shipped-scenarios.ts";
import { git } from "./releases.ts";

const leftOut = [
  // This expects a drain to wait for machines that are off and know another bolt. The changelog says that it does not.
  "found/fleet/a-bolt-is-not-called-drained-too-early.yaml",
  // These expect the answer to a publish before it has waited for the rows of a slow standby.
  "standby/publish-just-before-the-loss.yaml",
  "found/standby/a-standby-keeps-a-file-that-the-next-version-names.yaml",
  // This expects machines to give up their version for its rival.
  "damage/one-bit-in-memory.yaml",
  // This expects a halt after an outage of the only server. The changelog says that the canary gets a retry.
  "limits/an-outage-ends-during-a-trial.yaml",
  // These run releases before the last one, or expect what a bolt did only for their sake.
  "releases/",
  "found/membership/a-bolt-with-an-old-number-is-warned-of.yaml",
  "roster/hidden-admission-after-a-restart.yaml",
  "roster/new-key-cuts-off-a-leave.yaml",
];

test("RL-7 the scenarios of the last release still pass", longTest, async () => {
  const cwd = tempFolder();
  git("archive", "--output", join(cwd, "all.tar"), lastReleaseCommit, "scenarios");
  execFileSync("tar", ["-xf", "all.tar"], { cwd });
  const files = new Map(scenariosIn(join(cwd, "scenarios")));
  expect(files.size).toBeGreaterThan(0);
  for (const [content] of scenariosIn(shippedFolder())) files.delete(content);
  if (files.size === 0) return;
  // One process plays them all, since it takes longer to warm up than to play one.
  const { code, out, err } = await runProgram("vigosim", ["run", ...files.values()], "", longTest);
  expect(code, out + err).toBe(0);
  expect(out.match(/^pass /gmu)).toHaveLength(files.size);
});

/**
 * The content of a scenario is what loads of it, in any spelling, and the policies in stacks/ if it may use one. A
 * regression that claims nothing of its own is left out.
 */
function scenariosIn(folder: string): (readonly [content: string, path: string])[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(folder, name)).isFile())
    .sort();
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const policies = names.filter((name) => !name.endsWith(".yaml")).map((name) => name + read(name));
  return names
    .filter((name) => name.endsWith(".yaml") && !leftOut.some((start) => name.startsWith(start)))
    .filter((name) => !name.startsWith("found/") || claimsSomething(read(name)))
    .map((name) => {
      const path = join(folder, name);
      const opened = openScenarios([path]);
      const [loaded] = opened.files;
      if (loaded === undefined) throw new Error(`${name} does not load: ${JSON.stringify(opened)}`);
      const played = JSON.stringify({
        ...loaded.scenario,
        about: null,
        catches: null,
        rules: null,
      });
      const mayUseStacks = name.startsWith("stacks/") || played.includes("stacks/");
      return [mayUseStacks ? played + policies.join("") : played, path];
    });
}
