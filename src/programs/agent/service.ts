/**
 * The life of `vigo run` around its runs. While a token file waits, no policy is applied: the disk may be a copy, and its
 * policy that of another machine. After `vigo leave` the process rests, because its supervisor would restart one that ends.
 *
 *   enrolling --no token file is left--> running --a token file comes--> enrolling
 *                                        running --vigo leave--> resting --that has failed--> running
 *                                        running --the machine shuts down--> signing off, if it is ephemeral
 */
import { setTimeout as sleep } from "node:timers/promises";
import { exitCodes, type ExitCode } from "../../core/kernel/errors/exit-codes.ts";
import { enrollFromTokenFile } from "./first-boot.ts";
import { leaveAtShutdown } from "./leave.ts";
import { run, type RunOptions } from "./run.ts";
import { leavingFileName, tokenFileName } from "./state-dir.ts";
import { watchFiles } from "./watch-files.ts";

/** The unit gives the agent a little more than this to stop. */
const stopMs = 32_000;
const restMs = 500;

export async function serve(options: RunOptions): Promise<ExitCode> {
  const { state, log } = options;
  const stop = new AbortController();
  const stoppedAt = options.stopRequested.then(() => {
    stop.abort();
    return performance.now();
  });
  const isStopped = (): boolean => stop.signal.aborted;
  if (state.isLeaving() && state.lockHolder() === null) state.saveLeaving(false);
  for (;;) {
    await enrollFromTokenFile(options, stop.signal);
    if (isStopped()) return options.once ? exitCodes.timedOut : exitCodes.done;
    if (options.once) return run(options);
    if (!(await runUntilInterrupted(options))) break;
    if (state.isLeaving()) log.info("resting after vigo leave, until the agent is restarted");
    while (state.isLeaving() && !isStopped()) await sleep(restMs);
  }
  if (isStopped()) await leaveAtShutdown(options, (await stoppedAt) + stopMs - performance.now());
  return exitCodes.done;
}

/** Returns whether it has ended for a token file or for `vigo leave`. */
async function runUntilInterrupted(options: RunOptions): Promise<boolean> {
  const { state } = options;
  let isInterrupted = false;
  const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<void>();
  const endWatch = watchFiles(state.folder, [tokenFileName, leavingFileName], () => {
    isInterrupted ||= state.hasTokenFile() || state.isLeaving();
    if (isInterrupted) interrupt();
  });
  await run({ ...options, stopRequested: Promise.race([options.stopRequested, interrupted]) }).finally(endWatch);
  return isInterrupted;
}
