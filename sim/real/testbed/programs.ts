/** The processes of one real run: vigosrv, vigo and vigocli, each in the namespaces of its machine. */
import { spawn, type ChildProcess } from "node:child_process";
import { appendFileSync, readFileSync, readdirSync } from "node:fs";
import { createInterface } from "node:readline";
import { programFile } from "../../../src/programs/trial/program-file.ts";

export type CommandLine = readonly [file: string, args: readonly string[]];
/** Makes a command line that runs the given one on some machine. */
export type Enter = (line: CommandLine) => CommandLine;

export interface Launch {
  readonly program: Parameters<typeof programFile>[0];
  readonly args: readonly string[];
  readonly enter: Enter;
  /** The file that gets everything the program writes to stderr. */
  readonly logFile: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly onLog?: (line: LogLine) => void;
}

/** A line of a JSON log. */
export interface LogLine {
  readonly level?: string;
  readonly msg?: string;
  readonly code?: string;
  readonly detail?: string;
}

export interface Ended {
  /** The exit code, the signal, or why it did not start. */
  readonly status: number | string;
  readonly out: string;
  /** The last part of what it wrote to stderr. */
  readonly err: string;
}

export interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
}

const preload = new URL("./preload.js", import.meta.url);
const errCharactersMax = 20_000;
/** The longest wait for a process to obey SIGSTOP, which on a busy machine it does late. */
const stopMs = 5_000;

export class Programs {
  readonly #running = new Set<Running>();
  #isClosed = false;

  start({ program, args, enter, logFile, environment, onLog }: Launch): Running {
    const [file, all] = enter([process.execPath, ["--import", preload.href, programFile(program), ...args]]);
    const child = spawn(file, all, {
      env: { ...ownEnvironment(), ...environment },
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    let out = "";
    let err = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => (out += text));
    if (child.stderr !== null) {
      createInterface(child.stderr).on("line", (line) => {
        err = `${err}${line}\n`.slice(-errCharactersMax);
        appendFileSync(logFile, `${line}\n`);
        onLog?.(jsonIn<LogLine>(line) ?? {});
      });
    }
    const ended = new Promise<Ended>((resolve) => {
      child.on("error", (error) => child.pid === undefined && resolve({ status: error.message, out, err }));
      child.once("close", (code, signal) => resolve({ status: code ?? signal ?? 0, out, err }));
    });
    const running = { child, ended };
    this.#running.add(running);
    void ended.then(() => this.#running.delete(running));
    if (this.#isClosed) child.kill("SIGKILL");
    return running;
  }

  /** Kills all processes, also those that are started later. */
  async close(): Promise<void> {
    this.#isClosed = true;
    while (this.#running.size > 0) await Promise.all([...this.#running].map(kill));
  }
}

export async function kill({ child, ended }: Running): Promise<void> {
  child.kill("SIGKILL");
  await ended;
}

/**
 * Suspends a process, waits until it stands still, and returns the function that resumes it. A guard process resumes it
 * when the testbed ends, which a suspended process would not notice.
 */
export function pause({ child, ended }: Running): () => void {
  const guard = spawn("/bin/sh", ["-c", 'read -r _; kill -CONT "$0"', String(child.pid)], { detached: true });
  if (child.kill("SIGSTOP")) awaitStandstill(child);
  void ended.then(() => guard.kill());
  return () => {
    guard.kill();
    child.kill("SIGCONT");
  };
}

/** Lets `action` read or change the files of a process, which cannot touch them meanwhile. */
export function whileSuspended(running: Running | null, action: () => void): void {
  const resume = running && pause(running);
  try {
    action();
  } finally {
    resume?.();
  }
}

/** Blocks for at least a moment, which has to be enough on a system without /proc. */
function awaitStandstill({ pid }: ChildProcess): void {
  const endMs = performance.now() + stopMs;
  const never = new Int32Array(new SharedArrayBuffer(4));
  do Atomics.wait(never, 0, 0, 10);
  while (hasRunningThread(`/proc/${pid}/task`) && performance.now() < endMs);
}

function hasRunningThread(tasks: string): boolean {
  try {
    return readdirSync(tasks).some((id) => /^State:\s+[RSD]/mu.test(readFileSync(`${tasks}/${id}/status`, "utf8")));
  } catch {
    // The process has ended.
    return false;
  }
}

/** Parses JSON; null for any other text. */
export function jsonIn<Value>(text: string): Value | null {
  try {
    return JSON.parse(text) as Value | null;
  } catch {
    return null;
  }
}

/**
 * The environment of the testbed, without the variables that would point a program at the user's own servers (RW-8).
 */
function ownEnvironment(): NodeJS.ProcessEnv {
  const isForeign = (name: string): boolean => name.startsWith("VIGO_") || name === "NOTIFY_SOCKET";
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !isForeign(name)));
}
