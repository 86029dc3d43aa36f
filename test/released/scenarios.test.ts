/** The scenarios of the last release in today's simulator, apart from those that ship today, which other tests play. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openScenarios, shippedFolder } from "../../sim/host/files.ts";
import { runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest } from "../support/timeouts.ts";
import { git, lastRelease } from "./releases.ts";

/** These run releases before the last one, or expect what a bolt did only for their sake. */
const leftOut = [
  "releases/",
  "found/membership/a-bolt-with-an-old-number-takes-the-rest.yaml",
  "roster/hidden-admission-after-a-restart.yaml",
  "roster/new-key-cuts-off-a-leave.yaml",
  "policy/rivals-until-the-next-publish.yaml",
  "standby/promoted-while-behind.yaml",
  // These publish in waves at a bolt that is cut off, which now takes `despite`.
  "found/rollouts/a-bolt-restarts-while-it-waits-for-one-that-has-come-back-to-a-rollout.yaml",
  "found/rollouts/a-bolt-restarts-while-one-that-has-come-back-to-a-rollout-is-cut-off.yaml",
  "found/rollouts/a-bolt-that-has-come-back-to-a-rollout-",
  "found/rollouts/a-machine-that-took-a-version-back-gets-the-fix-first.yaml",
  // These hit a moment that has moved, because bolts now ask each other about a publish, and about the uses of a token.
  "found/policy/rollback-ends-a-run-that-waits-for-a-file.yaml",
  "found/standby/a-machine-is-sent-to-the-standby-after-a-rename-that-nobody-heard-of.yaml",
  // These need a row to come in a datagram, ahead of the stream.
  "found/membership/a-leaver-whose-admission-was-undone.yaml",
  "limits/a-cut-names-a-pin.yaml",
  // This gives its order through a bolt that has been removed, which now refuses it.
  "found/fleet/a-cut-brings-back-bolts-that-agents-have-forgotten.yaml",
  // These expect a moving machine to be left out or listed wrongly, or a restored bolt to forget its hand-over.
  "fleet/left-before-all-arrived.yaml",
  "fleet/source-lost-after-moved.yaml",
  "found/restores/a-machine-that-is-restored-on-its-way-is-counted-by-its-first-bolt.yaml",
  "limits/a-clone-begins-a-drain-and-is-shut-down.yaml",
];

test("RL-7 the scenarios of the last release still pass", longTest, async () => {
  const cwd = tempFolder();
  git("archive", "--output", join(cwd, "all.tar"), lastRelease(), "scenarios");
  execFileSync("tar", ["-xf", "all.tar"], { cwd });
  const files = new Map(scenariosIn(join(cwd, "scenarios")));
  expect(files.size).toBeGreaterThan(0);
  for (const [content] of scenariosIn(shippedFolder())) files.delete(content);
  if (files.size === 0) return;
  // One process plays them all, since it takes longer to warm up than to play one.
  const { code, out, err } = await runProgram(
    "vigosim",
    ["run", "--set", "allow_refusals=true", ...files.values()],
    "",
    longTest,
  );
  expect(code, out + err).toBe(0);
  expect(out.match(/^pass /gmu)).toHaveLength(files.size);
});

/** The content of a scenario is what loads of it, in any spelling, and the policies in stacks/ if it may use one. */
function scenariosIn(folder: string): (readonly [content: string, path: string])[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(folder, name)).isFile())
    .sort();
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const policies = names.filter((name) => !name.endsWith(".yaml")).map((name) => name + read(name));
  return names
    .filter((name) => name.endsWith(".yaml") && !leftOut.some((start) => name.startsWith(start)))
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
        allow_refusals: undefined,
      });
      const mayUseStacks = name.startsWith("stacks/") || played.includes("stacks/");
      return [mayUseStacks ? played + policies.join("") : played, path];
    });
}
