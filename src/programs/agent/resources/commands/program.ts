/**
 * Runs a program for a resource, with a fixed environment and limits on output and time (RS-14). Two kinds are left
 * running when the agent ends (RS-27): one that changes packages, since killing it would leave them half installed, and
 * one that has run `systemctl stop` or `restart` on the agent, since it and the agent would wait for each other.
 *
 * A program that changes the machine outlives this process where it has to (RS-27):
 *
 *   runs --ends by itself---------------------------> exit, signal
 *    |---timeout------------------------------------> killed with its group: timed-out
 *    |---run canceled-------------------------------> killed with its group: canceled
 *    |---run canceled while it changes packages-----> goes on by itself: detached
 *    '---shutdown of the agent, which it waits for--> goes on by itself: awaits-agent
 */
import { spawn, type ChildProcess } from "node:child_process";
import { systemCode } from "../../../../adapters/os/refused.ts";
import { ownUnit } from "../services/own-unit.ts";
import { changesPackages, waitsForStop } from "./process-tree.ts";

/** Only the end of the output is kept, where errors are. */
const outputBytesDefault = 16_384;
/** The time between SIGTERM and SIGKILL. */
const graceMs = 2_000;
/** Background processes may hold the output open after the program itself has ended. */
const drainMs = 200;
/** Without background processes the output ends by itself, on a busy machine a little later. */
const outputEndMs = 5_000;
/** During a shutdown, the time between two checks whether the program is waiting for the agent to stop. */
const pollMs = 250;
/**
 * At first only a `systemctl` that stops the agent's own unit is taken as waiting for the agent. This long after the
 * shutdown began, one that stops any unit is taken so, because stopping that unit may stop the agent's as well.
 */
const otherUnitsMs = 5_000;

export interface ProgramOptions {
  readonly timeoutS: number;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** How much of the end of the output is kept; 16 KiB by default. */
  readonly outputBytesMax?: number;
  /** The program changes the machine, so it may have to outlive the agent. */
  readonly isChange?: boolean;
  /** Keep only standard error. Do not combine with `isChange`, which merges both output streams. */
  readonly isErrorsOnly?: boolean;
}

/** The end of what a program wrote, and the number of lines before that, if there are any. */
interface Written {
  readonly output: string;
  readonly linesLost?: number;
}

export type ProgramResult =
  | ({ readonly type: "exit"; readonly code: number } & Written)
  | ({ readonly type: "signal"; readonly signal: string } & Written)
  /** Killed after its timeout, or because the run was canceled. */
  | ({ readonly type: "timed-out" | "canceled" } & Written)
  /** Left running: it is changing packages (`detached`), or waits for the agent to stop (`awaits-agent`). */
  | { readonly type: "detached" | "awaits-agent"; readonly output: string }
  /** Missing program, missing right, or no memory. */
  | { readonly type: "not-started"; readonly why: string };

export type RunProgram = (args: readonly [string, ...string[]], options: ProgramOptions) => Promise<ProgramResult>;

/** The whole environment of the programs that the agent starts, unless one needs more. */
export const plainEnvironment = {
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  LANG: "C.UTF-8",
  LC_ALL: "C.UTF-8",
};

/**
 * `cancel` aborts when the run is canceled, which kills the program. `shutdown` aborts when the agent is asked to end;
 * the program may then still finish, unless it is itself waiting for the agent to stop.
 */
export function createProgramRunner(cancel: AbortSignal | null, shutdown: AbortSignal | null = null): RunProgram {
  return ([file, ...args], { timeoutS, cwd, env, isChange = false, ...kept }) =>
    new Promise((resolve) => {
      if (cancel?.aborted === true) return void resolve({ type: "canceled", output: "" });
      const relay = isChange ? startRelay() : null;
      const sink = relay?.stdin ?? "pipe";
      let child: ChildProcess;
      try {
        child = spawn(file, args, {
          detached: true,
          stdio: ["ignore", sink, sink],
          env: { ...plainEnvironment, ...env },
          ...(cwd === undefined ? {} : { cwd }),
        });
      } catch (caught) {
        return void resolve({ type: "not-started", why: systemCode(caught) ?? String(caught) });
      } finally {
        // The relay ends once all writers have closed its input.
        relay?.stdin?.destroy();
      }
      watch(child, outputOf(relay ?? child, kept), { timeoutS, isChange, cancel, shutdown }, resolve);
    });
}

/**
 * Starts a `cat` between the program and the agent; null if that fails. A program that outlives the agent would die of
 * a broken pipe at its next output. With the relay only the first `cat` dies, and a second discards the rest.
 */
function startRelay(): ChildProcess | null {
  const script = "cat; exec cat >/dev/null";
  const options = { detached: true, cwd: "/", env: plainEnvironment } as const;
  const relay = spawn("/bin/sh", ["-c", script], { ...options, stdio: ["pipe", "pipe", "ignore"] });
  relay.once("error", () => undefined);
  return relay.pid === undefined ? null : relay;
}

interface Bounds {
  readonly timeoutS: number;
  readonly isChange: boolean;
  readonly cancel: AbortSignal | null;
  readonly shutdown: AbortSignal | null;
}

/** Waits for the program, and calls `resolve` once with one of the endings shown at the top of this file. */
function watch(
  child: ChildProcess,
  programOutput: ProgramOutput,
  { timeoutS, isChange, shutdown, cancel }: Bounds,
  resolve: (result: ProgramResult) => void,
): void {
  let endReason: "timed-out" | "canceled" | null = null;
  let isSettled = false;
  let killTimer: NodeJS.Timeout | undefined;
  let pollTimer: NodeJS.Timeout | undefined;
  const end = (why: "timed-out" | "canceled"): void => {
    if (endReason !== null) return;
    endReason = why;
    signalGroup(child, "SIGTERM");
    killTimer = setTimeout(() => signalGroup(child, "SIGKILL"), graceMs);
  };
  const timeoutTimer = setTimeout(() => end("timed-out"), timeoutS * 1_000);
  const settle = (result: ProgramResult): void => {
    if (isSettled) return;
    isSettled = true;
    for (const timer of [timeoutTimer, killTimer, pollTimer]) clearTimeout(timer);
    cancel?.removeEventListener("abort", onCancel);
    shutdown?.removeEventListener("abort", onShutdown);
    programOutput.close();
    // Children that ignored SIGTERM must not outlive the program.
    if (endReason !== null) signalGroup(child, "SIGKILL");
    resolve(result);
  };
  const detach = (why: "detached" | "awaits-agent"): void => {
    child.unref();
    settle({ type: why, output: programOutput.written().output });
  };
  const onCancel = (): void => {
    if (isChange && endReason === null && changesPackages(child)) detach("detached");
    else end("canceled");
  };
  // The shutdown may come from this very program (`systemctl restart vigo`), which then cannot end before the agent.
  const onShutdown = (): void => {
    let polls = 0;
    const poll = (): void => {
      const unit = polls++ * pollMs < otherUnitsMs ? ownUnit() : "any";
      if (endReason === null && unit !== null && waitsForStop(child, unit)) detach("awaits-agent");
    };
    pollTimer = setInterval(poll, pollMs);
    poll();
  };
  cancel?.addEventListener("abort", onCancel, { once: true });
  if (isChange && shutdown?.aborted === true) onShutdown();
  else if (isChange) shutdown?.addEventListener("abort", onShutdown, { once: true });
  child.once("error", (error) => settle({ type: "not-started", why: systemCode(error) ?? error.message }));
  child.once("exit", (code, signal) => {
    if (isSettled) return;
    // Its result stands, even if the time is up or the run is canceled while the rest of its output arrives.
    clearTimeout(timeoutTimer);
    cancel?.removeEventListener("abort", onCancel);
    const report = (): void => {
      clearTimeout(outputTimer);
      const written = programOutput.written();
      if (endReason !== null) settle({ type: endReason, ...written });
      else if (code !== null) settle({ type: "exit", code, ...written });
      else settle({ type: "signal", signal: signal ?? "unknown", ...written });
    };
    // Signal 0 only tests whether background processes of the group are still alive.
    const outputTimer = setTimeout(report, signalGroup(child, 0) ? drainMs : outputEndMs);
    void programOutput.ended.then(report);
  });
}

interface ProgramOutput {
  readonly written: () => Written;
  /** Resolves when all writers have closed the output. */
  readonly ended: Promise<void>;
  /** Stops reading, also from background processes. */
  readonly close: () => void;
}

/** Keeps the end of both streams, in the order of arrival. */
function outputOf(
  source: ChildProcess,
  {
    outputBytesMax = outputBytesDefault,
    isErrorsOnly = false,
  }: Pick<ProgramOptions, "outputBytesMax" | "isErrorsOnly">,
): ProgramOutput {
  let tail = Buffer.alloc(0);
  let linesLost = 0;
  const append = (chunk: Buffer): void => {
    const all = Buffer.concat([tail, chunk]);
    tail = all.subarray(-outputBytesMax);
    const lost = all.subarray(0, all.length - tail.length);
    for (let at = lost.indexOf(0x0a); at >= 0; at = lost.indexOf(0x0a, at + 1)) linesLost++;
  };
  if (isErrorsOnly) source.stdout?.resume();
  else source.stdout?.on("data", append);
  source.stderr?.on("data", append);
  return {
    written: () => ({ output: tail.toString("utf8"), ...(linesLost > 0 && { linesLost }) }),
    ended: new Promise((resolve) => void source.once("close", () => resolve())),
    close: () => {
      source.stdout?.destroy();
      source.stderr?.destroy();
      source.unref();
    },
  };
}

/**
 * False when the group is gone or may not be signaled. The program leads a process group of its own, whose number is
 * its process id.
 */
function signalGroup(child: ChildProcess, signal: NodeJS.Signals | 0): boolean {
  if (child.pid === undefined) return false;
  try {
    return process.kill(-child.pid, signal);
  } catch (caught) {
    // The group is gone, or its remaining processes run as another user.
    if (!["ESRCH", "EPERM"].includes(systemCode(caught) ?? "")) throw caught;
    return false;
  }
}
