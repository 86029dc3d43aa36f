/** Plays the scenarios of releases with today's simulator, apart from those that another test plays. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { longTest } from "../support/timeouts.ts";
import { runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { git } from "./releases.ts";

/** These expect a wrong result that they no longer get. Each ships today under its name, with another plan or seed. */
const corrected = [
  // A failure that passes halts a plan without `tolerate`.
  "found/a-machine-has-recovered-before-its-hold.yaml",
  // A resume finishes a version that an online machine refuses.
  "found/authors-are-turned-on-while-a-machine-refuses-a-version.yaml",
  // A false warning that needs a race between a bolt and its clone. Links return sooner, so this seed misses the race.
  "limits/a-clone-begins-a-drain-and-is-shut-down.yaml",
];

/** Each scenario is played once, and not at all if it ships today or is one of the releases `playedElsewhere`. */
export async function expectScenariosPass(
  commits: readonly string[],
  playedElsewhere: readonly string[] = [],
): Promise<void> {
  const files = new Map(commits.map(unpack).flatMap(scenariosIn));
  const today = join(import.meta.dirname, "..", "..", "scenarios");
  expect(files.size).toBeGreaterThan(0);
  for (const [content] of [today, ...playedElsewhere.map(unpack)].flatMap(scenariosIn)) files.delete(content);
  if (files.size === 0) return;
  // One process plays them all, since it takes longer to warm up than to play one.
  const { code, out, err } = await runProgram("vigosim", ["run", ...files.values()], "", longTest);
  expect(code, out + err).toBe(0);
  expect(out.match(/^pass /gmu)).toHaveLength(files.size);
}

function unpack(commit: string): string {
  const cwd = tempFolder();
  git("archive", `--prefix=${commit}/`, "--output", join(cwd, "all.tar"), `${commit}:scenarios`);
  execFileSync("tar", ["-xf", "all.tar"], { cwd });
  return join(cwd, commit);
}

/** The content of a scenario is its text without `about` and `catches`, and the policies in stacks/ if it may use one. */
function scenariosIn(folder: string): (readonly [content: string, path: string])[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(folder, name)).isFile())
    .sort();
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const policies = names.filter((name) => !name.endsWith(".yaml")).map((name) => name + read(name));
  return names
    .filter((name) => name.endsWith(".yaml") && !corrected.includes(name))
    .map((name) => {
      const text = read(name).replace(/^(?:about|catches): .*\n(?: .*\n)*/gmu, "");
      return [
        name.startsWith("stacks/") || text.includes("stacks/") ? text + policies.join("") : text,
        join(folder, name),
      ];
    });
}
