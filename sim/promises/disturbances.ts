/** Enters the faults and orders of a scenario into the world's record of disturbances. */
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import { traitsOf, type Fault } from "../scenario/fault-forms.ts";
import type { Calm } from "../world/calm.ts";
import { orderIn } from "../world/orders.ts";

export function noteFault(calm: Calm, fault: Fault): void {
  const { scope, lasts, repeats = false } = traitsOf(fault.fault);
  if (scope === null) return;
  const what = { cause: fault.fault, scope, repeats, server: "bolt" in fault ? fault.bolt : undefined };
  calm.disturb(what, ("until" in fault ? fault.until : undefined) ?? (lasts === undefined ? 0 : Infinity));
  if (scope === "outage") calm.disturb({ ...what, scope: "server" });
  if (fault.fault === "heal") calm.end(({ cause }) => traitsOf(cause).lasts === "until heal");
}

const ofMembers = /^(?:init|join|leave|remove|remove-signed|takeover|promote|return|reconfigure)$/u;
const ofMoves = /^(?:reassign|drain|rebalance|take-out|envoy-ban|leave|remove|remove-signed|takeover|promote|return)$/u;

/** Call it when a request is sent, and when it is answered. Questions and dry runs disturb nothing. */
export function noteRequest(calm: Calm, request: AdminRequest): void {
  if (orderIn(request)?.dryRun !== false) return;
  calm.disturb({ cause: "order", scope: ofMembers.test(request.type) ? "member" : "other" });
  if (ofMoves.test(request.type)) calm.disturb({ cause: "order", scope: "move" });
}
