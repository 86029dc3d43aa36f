/** Makes the local server reload its files, and waits for the result. */
import { Refused } from "../../../adapters/os/refused.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { refusalIn, type Session } from "../session.ts";
import { askStatus } from "../members/status.ts";

const lookEveryMs = 100;
const waitMs = 20_000;
export const unreported = "The server has not reported the result. Check its log.";

/**
 * Sends SIGHUP and returns whether success was reported. Throws `Refused` (RELOAD_REFUSED). A server that is
 * still starting reports the result only in its log.
 */
export async function reloadServer(session: Session, pid: number): Promise<boolean> {
  const { host } = session;
  // The status counts the server's reloads, so a changed count shows that the signal has been handled.
  const before = await reloadsOf(session);
  process.kill(pid, "SIGHUP");
  if (before === undefined) return false;
  const untilMs = performance.now() + waitMs;
  while (performance.now() < untilMs && (await host.pause(lookEveryMs))) {
    const { count, refusal } = (await reloadsOf(session)) ?? before;
    if (count === before.count) continue;
    if (refusal !== null) {
      const message = `The server changed nothing, because of ${refusal.code}: ${refusal.message}`;
      throw new Refused({ ...refusal, code: "RELOAD_REFUSED", message });
    }
    return true;
  }
  return false;
}

async function reloadsOf(session: Session): Promise<StatusJson["reloads"]> {
  const status = await askStatus(session).catch(refusalIn);
  return "code" in status ? undefined : status.reloads;
}

/** The process of the server. Throws `Refused` (NO_LOCAL_SERVER). */
export function requireServer(dataDir: string): number {
  const pid = runningServer(dataDir);
  if (pid !== null) return pid;
  const next = "start vigosrv, which loads its licenses and settings at startup";
  throw new Refused({
    code: "NO_LOCAL_SERVER",
    message: "No server runs on this data directory.",
    value: dataDir,
    next,
  });
}
