/** Whether a server is ready for requests, for /readyz. */
import type { StoreFailure } from "../../core/protocol/durable.ts";
import type { StatusReport } from "../../core/protocol/status.ts";
import type { Log } from "../../adapters/os/log.ts";
import type { Driver } from "../../core/driver/driver.ts";
import type { DiskCheckInputs } from "../../adapters/checks/disk-checks.ts";
import { isHung } from "../../adapters/checks/disk-readings.ts";
import { ageText } from "../../adapters/wording/amount-text.ts";

export interface Readiness {
  readonly ready: boolean;
  readonly why: string;
}

/**
 * `failure` is the failure of the disk; null while it takes writes. Damage and lost writes are for the checks to show:
 * such a server can still serve.
 */
export function readinessOf(
  failure: StoreFailure | null,
  { mode, rows, lostDatabase }: Pick<StatusReport, "mode" | "rows" | "lostDatabase">,
  { commitWaitMs = 0, disk }: DiskCheckInputs = {},
): Readiness {
  const fault = disk?.own.fault ?? null;
  if (fault !== null) return { ready: false, why: `the database takes no writes: ${fault}` };
  if (isHung(commitWaitMs))
    return { ready: false, why: `the disk hangs: a write has waited for ${ageText(commitWaitMs)}` };
  if (failure !== null)
    return { ready: false, why: `the disk failed: ${failure}; once it takes writes again, the server goes on` };
  if (lostDatabase !== undefined) return { ready: false, why: lostDatabase.message };
  // A standalone server is the only member of a spanner of its own, which its first start founds.
  if (mode === "standalone" && rows === 0) return { ready: false, why: "first start is not finished" };
  return { ready: true, why: "serving" };
}

const lookEveryMs = 50;

/** Calls back once the bolt has started; until then the log says what it waits for (SB-7). Returns its timer. */
export function whenStarted(driver: Driver, log: Log, onStarted: () => void): NodeJS.Timeout | undefined {
  if (driver.isStarted()) return void onStarted();
  let logged = "";
  const timer = setInterval(() => {
    const why = driver.replication?.whyNotStarted() ?? null;
    if (why === null) {
      clearInterval(timer);
      return onStarted();
    }
    if (why.message === logged) return;
    logged = why.message;
    log.info(why.message, { code: why.code, next: why.next });
  }, lookEveryMs);
  return timer;
}
