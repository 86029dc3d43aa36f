/** Runs the steps of a check, two at a time. Each gets one line, and the output of a failed one follows its line. */
import { spawn } from "node:child_process";

export interface Outcome {
  readonly code: number;
  /** Standard output and standard error, as they came. */
  readonly output: string;
}

export interface Step {
  readonly name: string;
  readonly run: () => Promise<Outcome>;
}

export const vitest = "node_modules/vitest/vitest.mjs";

/** Runs all steps, and makes the process end with 1 when one of them failed. */
export async function runSteps(title: string, steps: readonly Step[]): Promise<void> {
  const waiting = [...steps];
  const failed: string[] = [];
  const work = async (): Promise<void> => {
    for (let step = waiting.shift(); step !== undefined; step = waiting.shift()) {
      const startedMs = Date.now();
      const { code, output } = await step.run();
      const took = `${((Date.now() - startedMs) / 1000).toFixed(1)} s`;
      process.stdout.write(`${title}: ${step.name} ${code === 0 ? "holds" : "FAILED"} (${took})\n`);
      if (code === 0) continue;
      process.stdout.write(output);
      failed.push(step.name);
    }
  };
  await Promise.all([work(), work()]);
  process.stdout.write(`${title}: ${failed.length === 0 ? "all good" : `failed: ${failed.join(", ")}`}\n`);
  if (failed.length > 0) process.exitCode = 1;
}

/** Runs a command to its end. One that cannot be started has failed. */
export function outcomeOf(
  command: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<Outcome> {
  return new Promise((done) => {
    const plain = process.stdout.isTTY ? {} : { NO_COLOR: "1", FORCE_COLOR: undefined };
    const env = { ...process.env, ...plain, ...environment };
    const child = spawn(command, args, { env, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (output += text));
    child.on("error", (error) => done({ code: 1, output: `${output}${error.message}\n` }));
    child.on("close", (code) => done({ code: code ?? 1, output }));
  });
}
