/** An orderly end of long commands on Ctrl-C and SIGTERM. */

/** The signal that asked for an end; null before it. */
export interface StopRequest {
  signal: NodeJS.Signals | null;
}

/** The first signal requests an orderly end; the next one kills the process. */
export function watchSignals(): StopRequest {
  const stop: StopRequest = { signal: null };
  const signals = ["SIGINT", "SIGTERM"] as const;
  const end = (signal: NodeJS.Signals): void => {
    stop.signal = signal;
    process.stderr.write("Ending after the runs that are under way; Ctrl-C again ends at once.\n");
    for (const one of signals) process.off(one, end);
  };
  for (const one of signals) process.on(one, end);
  return stop;
}
