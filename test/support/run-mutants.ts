/** Runs `vigosim mutants` as a process. */
import { spawnSync } from "node:child_process";
import type { MutantReport } from "../../sim/cli/mutant-report.ts";
import { programs } from "./run-program.ts";

export function mutants(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [programs.vigosim, "mutants", ...args], { encoding: "utf8" });
}

export function reportsIn(stdout: string): readonly MutantReport[] {
  return (JSON.parse(stdout) as { mutants: MutantReport[] }).mutants;
}
