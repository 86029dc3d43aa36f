/** The last look of a join: whether the other bolts can dial the server that has joined. */
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import type { ChangeWarning } from "../../../adapters/wording/preview-text.ts";
import { refusalIn, type Session } from "../session.ts";
import { pauseMs, triesMax } from "../brief-waits.ts";

/** Waits briefly for the first bolt that has tried. The join is done, so neither a refusal nor Ctrl-C fails it. */
export async function closedPortWarnings(session: Session): Promise<ChangeWarning[]> {
  for (let tries = 0; tries < triesMax; tries++) {
    const answer = await session.ask("status", {}).catch(refusalIn);
    if (!("status" in answer)) break;
    const { findings = [], self } = answer.status;
    const closed = findings.find(({ check, bolt }) => bolt === self && check.startsWith("port of "));
    if (closed !== undefined) return [{ about: "port", says: closed.says, next: closed.next, names: [] }];
    if (!isVerdictAwaited(answer.status) || !(await session.host.pause(pauseMs))) break;
  }
  return [];
}

function isVerdictAwaited({ bolts }: StatusJson): boolean {
  if (bolts.some(({ reachesThisBolt }) => reachesThisBolt !== undefined)) return false;
  return bolts.length > 1;
}
