/** Makes the local server reload its files, and waits for the result. */
import { Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { refusalIn, type Session } from "../session.ts";
import { askStatus } from "../members/status.ts";

const lookEveryMs = 100;
const waitMs = 20_000;
const seeLog = "The server has not reported the result. Check its log.";

/**
 * Sends SIGHUP and returns a sentence about the result. Throws `Refused` (RELOAD_REFUSED). A server that is older or
 * still starting reports the result only in its log.
 */
export async function reloadServer(session: Session, pid: number): Promise<string> {
  const { host } = session;
  // The status counts the server's reloads, so a changed count shows that the signal has been handled.
  const before = await reloadsOf(session);
  process.kill(pid, "SIGHUP");
  if (before === undefined) return seeLog;
  const untilMs = performance.now() + waitMs;
  while (performance.now() < untilMs && (await host.pause(lookEveryMs))) {
    const { count, refusal } = (await reloadsOf(session)) ?? before;
    if (count === before.count) continue;
    if (refusal !== null) {
      const message = `The server changed nothing, because of ${refusal.code}: ${refusal.message}`;
      throw new Refused({ ...refusal, code: "RELOAD_REFUSED", message });
    }
    const { id, nodes, stage, why } = (await session.ask("licence", {})).licence;
    const inForce = `${id === null ? "The free tier" : `License ${id}`} is in force: ${countText(nodes, "node")}.`;
    return stage === "within" ? inForce : `${inForce} ${why}`;
  }
  return seeLog;
}

async function reloadsOf(session: Session): Promise<StatusJson["reloads"]> {
  const status = await askStatus(session).catch(refusalIn);
  return "code" in status ? undefined : status.reloads;
}
