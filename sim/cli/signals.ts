/** Ends every command that plays runs in the same way on Ctrl-C, SIGTERM and SIGHUP: in order, and never with 0. */
import { constants } from "node:os";

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
type Signal = (typeof signals)[number];

let received: Signal | null = null;

/**
 * The first signal aborts the result, which asks for an orderly end: the process dies of that signal once it has nothing
 * left to do or to write. After it, Ctrl-C ends it at once. Other signals do not: `timeout` sends its own twice, to the
 * process and to its group.
 */
export function watchSignals(): AbortSignal {
  const stop = new AbortController();
  const onSignal = (signal: Signal): void => {
    if (received !== null && signal === "SIGINT") process.exit();
    if (received !== null) return;
    received = signal;
    process.once("exit", () => dieOf(signal));
    stop.abort(signal);
    // After SIGHUP the terminal is gone, and a failed write would end the process before it has cleaned up.
    if (signal !== "SIGHUP") process.stderr.write("Stopping in order; Ctrl-C again ends at once.\n");
  };
  for (const signal of signals) process.on(signal, onSignal);
  return stop.signal;
}

/** The signal that has stopped the command, or null. */
export function stoppedBy(): string | null {
  return received;
}

/** A shell ends its loop only if the command died of the signal. Process 1 cannot, and gets the exit code instead. */
function dieOf(signal: Signal): void {
  process.exitCode = 128 + constants.signals[signal];
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}
