/** Tells an operator who waits for a drain or a rebalance that the wait is for machines which are offline. */
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { Session } from "../session.ts";

type Progress = { readonly left: number; readonly underway: number; readonly unawaited?: number };

/** Returns a function for each round of the wait. It speaks once, when all envoys have been handed over. */
export function offlineMoversNote(session: Session): (progress: Progress, status: StatusJson) => void {
  let isSaid = session.options.quiet;
  return ({ left, underway, unawaited = 0 }, { overdue }) => {
    if (isSaid || left > 0 || underway === unawaited || underway > (overdue?.envoys ?? 0)) return;
    isSaid = true;
    // The session holds its notes back during a wait.
    session.host.err(
      `Still waiting for ${countText(underway - unawaited, "offline envoy")} to check in; vigocli envoys expected has the names. ` +
        "The move goes on if you stop waiting. " +
        "To remove machines that are gone for good, begin with vigocli envoys remove --reachability offline --dry-run\n",
    );
  };
}
