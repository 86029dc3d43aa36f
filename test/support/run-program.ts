/** The compiled programs run once, as their users run them; and what every refusal they print must look like. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect } from "vitest";
import { runCli } from "../../src/programs/cli/program.ts";
import { processHost, type CliHost } from "../../src/programs/cli/host.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { expectPublished } from "./verb-schemas.ts";

const built = join(import.meta.dirname, "..", "..", ".build", "run");
/** The compiled file of each program. */
export const programs = {
  vigosrv: join(built, "src", "programs", "server", "main.js"),
  vigocli: join(built, "src", "programs", "cli", "main.js"),
  vigo: join(built, "src", "programs", "agent", "main.js"),
  vigosim: join(built, "sim", "main.js"),
  vigolicense: join(built, "src", "programs", "vigolicense", "main.js"),
} as const;

/** The exit code and output of a program. */
export interface Ended {
  /** The exit code; -1 when a signal ended it, also because it hung. */
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs it to its end; `input` goes to its stdin. A program that computes for minutes is given `longTest`. */
export function runProgram(
  name: keyof typeof programs,
  args: readonly string[],
  input = "",
  { timeout } = { timeout: waitTimeoutMs },
): Promise<Ended> {
  return runCommand(process.execPath, [programs[name], ...args], input, timeout);
}

/** As `runProgram`, for any command. */
export function runCommand(file: string, args: readonly string[], input = "", timeout = waitTimeoutMs): Promise<Ended> {
  const options = { timeout, maxBuffer: 64 * 1_024 * 1_024 };
  return new Promise((resolve) => {
    const child = execFile(file, args, options, (_error, out, err) => {
      resolve({ code: child.exitCode ?? -1, out, err });
    });
    // A program that refuses at once reads nothing.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(input);
  });
}

/** vigocli as a process, for this server, found as it is on the server's host. */
export async function vigocli(server: TrialServer, args: readonly string[], input = ""): Promise<Ended> {
  const ended = await runProgram("vigocli", ["--config", server.configFile, ...args], input);
  expectPublished(args, ended);
  return ended;
}

/**
 * The same without a process of its own: all of vigocli but its main file, in a tenth of the time.
 */
export async function cli(server: TrialServer, args: readonly string[], input = ""): Promise<Ended> {
  const ended = await cliHere(["--config", server.configFile, ...args], input);
  expectPublished(args, ended);
  return ended;
}

/** A command line of vigocli, run in this process. */
export async function cliHere(args: readonly string[], input = "", changes: Partial<CliHost> = {}): Promise<Ended> {
  let out = "";
  let err = "";
  const code = await runCli(args, {
    ...processHost,
    outIsTerminal: false,
    canConfirm: false,
    input: Readable.from([Buffer.from(input)]),
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    ...changes,
  });
  return { code, out, err };
}

/** One line: an upper-case code, a sentence, the value if there is one, what to do next; and no control character. */
export function expectRefused(ended: Ended, code: string, exit?: number): void {
  expect(ended.out).toBe("");
  expectRefusalLine(ended.err, code);
  if (exit === undefined) expect([0, -1]).not.toContain(ended.code);
  else expect(ended.code).toBe(exit);
}

/** As `expectRefused`, for what a server wrote before it ended. */
export function expectRefusalLine(text: string, code: string): void {
  expect(text).toMatch(new RegExp(`^${code}: [A-Z0-9].*[.!?] .*(Next: |Try again in )\\S.*\\n$`, "u"));
  // eslint-disable-next-line no-control-regex -- looking for them is the point
  expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202a-\u202e]/u);
}
