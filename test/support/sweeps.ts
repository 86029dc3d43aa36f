/** Plays small sweeps with the built vigosim, from command lines as people type them. */
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempFolder } from "./temp-folder.ts";

const program = join(import.meta.dirname, "../../.build/run/sim/main.js");

/** With a loss of 100% its write does not arrive, and its expectation fails. */
export const sweptScenario = `name: "</script><img src=x>"
bolts: {count: 2}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 20s, fault: loss, share: 5%}
  - {at: 21s, do: publish, on: b1, says: x}
expect: [{at: 80s, expect: {that: one policy everywhere}}]
settle: 1m
`;

/** A folder that has the scenario as `my scenario.yaml`. */
export function sweepFolder(scenario = sweptScenario): string {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "my scenario.yaml"), scenario);
  return cwd;
}

export function typed(cwd: string, line: string, env: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
  const here = line.replace("vigosim", `"${process.execPath}" "${program}"`);
  return spawnSync("/bin/sh", ["-c", here], { cwd, env, encoding: "utf8" });
}
