/** The check-in request of an agent. Nearly always it is the same as the last one, and then that object is reused. */
import { extended } from "../kernel/collections.ts";
import { ownSoftware, type CheckIn } from "../fleet-model/agent.ts";
import type { BoltEndpoint } from "../fleet-model/statement.ts";
import type { SavedEnrollment } from "./machine.ts";
import type { Work } from "./work.ts";
import { hasForeignList } from "./assignments.ts";

/** A check-in with its owner that can be sent again as it is, while endpoint and disk stay the same. */
export interface UsualCheckIn {
  readonly type: "send";
  readonly endpoint: BoltEndpoint;
  readonly request: CheckIn;
  readonly adoptionRequest: null;
}

/** `push`: the number of the push in the last reply. */
export function makeCheckIn(saved: SavedEnrollment, work: Work, push: number, withReceipt: boolean): CheckIn {
  const { receipt, assignment, fallback } = saved;
  const { hostname, placement } = receipt.message;
  const request: CheckIn = {
    type: "check-in",
    hostname,
    held: placement,
    receipt: withReceipt ? receipt : null,
    assignment: withReceipt ? assignment : null,
    adoptionRequest: null,
    fingerprint: work.fingerprint(),
    mark: work.stamp(),
    reported: work.lastReported(),
    fallback: fallback?.message.rank ?? 0,
    push,
    software: ownSoftware,
  };
  const guarded = work.isTakenBack() ? extended(request, { isTakenBack: true } as const) : request;
  const told = work.owesReport() ? extended(guarded, { owesReport: true } as const) : guarded;
  const download = work.download();
  const busy = download === undefined ? told : extended(told, { download });
  const whole = work.isLeaving ? extended(busy, { isLeaving: true } as const) : busy;
  return hasForeignList(saved) ? extended(whole, { hasForeignList: true }) : whole;
}

/** Whether a new check-in would be the same, given that the disk holds the same. */
export function isUnchanged(request: CheckIn, work: Work, push: number): boolean {
  const hasSamePolicy = request.fingerprint === work.fingerprint() && request.mark === work.stamp();
  if ((request.isTakenBack === true) !== work.isTakenBack()) return false;
  if ((request.owesReport === true) !== work.owesReport()) return false;
  return (
    hasSamePolicy &&
    request.download === work.download() &&
    request.push === push &&
    request.reported === work.lastReported()
  );
}
