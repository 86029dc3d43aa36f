/**
 * Waits for a failed disk to recover. Meanwhile nothing is written and the bolt goes on with the state in memory; the
 * restart afterwards drops everything that is not on the disk.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { recoveryEveryMs, recoveryRestMs } from "../../adapters/store/recovery-pace.ts";
import type { ServerContext } from "./server-context.ts";

/** True once the database failed and could be opened again; false when `stop` resolves first. */
export async function waitForRecovery(ctx: ServerContext, stop: Promise<void>, isRestart: boolean): Promise<boolean> {
  const polling = new AbortController();
  const stopped = stop.then(() => false);
  try {
    return await Promise.race([stopped, poll(ctx, isRestart ? recoveryRestMs : recoveryEveryMs, polling.signal)]);
  } finally {
    polling.abort();
  }
}

async function poll(ctx: ServerContext, firstMs: number, signal: AbortSignal): Promise<boolean> {
  const options = { signal };
  await sleep(firstMs, undefined, options);
  while (!(await ctx.hasRecovered())) await sleep(recoveryEveryMs, undefined, options);
  return true;
}
