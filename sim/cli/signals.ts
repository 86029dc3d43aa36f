/** Lets long commands end in an orderly way on Ctrl-C and SIGTERM. */

const signals = ["SIGINT", "SIGTERM"] as const;

/** The first signal aborts the result, which asks for an orderly end. The next signal kills the process. */
export function watchSignals(): AbortSignal {
  const stop = new AbortController();
  const end = (signal: NodeJS.Signals): void => {
    stop.abort(signal);
    process.stderr.write("Ending after the runs that are under way; Ctrl-C again ends at once.\n");
    for (const one of signals) process.off(one, end);
  };
  for (const one of signals) process.on(one, end);
  return stop.signal;
}

/** If a signal has asked for the end, the process dies of it now, as its parent expects. */
export function dieOfSignal(stop: AbortSignal): void {
  if (stop.aborted) process.kill(process.pid, stop.reason as NodeJS.Signals);
}
