/** The compiled vigosim, started at the top of the checkout with chosen options of Node. */
import { execFile } from "node:child_process";
import { join } from "node:path";

export const root = join(import.meta.dirname, "..", "..");
const program = join(root, ".build", "run", "sim", "main.js");

interface Ended {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Run {
  readonly file: string;
  readonly scenario: string;
  readonly seed: number;
  readonly ok: boolean;
  readonly warnings: readonly string[];
  readonly violations: readonly { readonly oracle: string; readonly text: string }[];
  readonly events: number;
  readonly simulated_ms: number;
  readonly wall_ms: number;
  readonly fingerprint: string;
}

export function vigosim(
  args: readonly string[],
  node: readonly string[] = [],
  env: Record<string, string> = {},
): Promise<Ended> {
  return new Promise((resolve) => {
    const options = { cwd: root, env: { ...process.env, ...env }, maxBuffer: 64 * 1_024 * 1_024 };
    const child = execFile(process.execPath, [...node, program, ...args], options, (_error, stdout, stderr) => {
      resolve({ code: child.exitCode ?? -1, stdout, stderr });
    });
  });
}

export function runsOf({ stdout }: Ended): readonly Run[] {
  return (JSON.parse(stdout) as { readonly runs: readonly Run[] }).runs;
}
