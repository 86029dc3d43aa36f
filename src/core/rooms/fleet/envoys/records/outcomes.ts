/** The answers that are due once the record of an envoy is stored (PL-5), or could not be. */
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { assertNever } from "../../../../kernel/assert.ts";
import type { StoreFailure } from "../../../../protocol/durable.ts";
import { failedWrite } from "../../../storage.ts";
import { serve } from "../check-in/check-in.ts";
import { elsewhereReply, placedReply, waitReply } from "../check-in/replies.ts";
import { enrolledReply, refusedReply } from "../enrollment/enrollment.ts";
import { askForOrder } from "../moves/departures.ts";
import type { LedgerEntry } from "./ledger.ts";
import { pushTimeout } from "../push/push.ts";
import * as refusals from "../refusals.ts";
import { refuseHandOver, type EnvoysRoom, type EnvoysContext, type PendingAnswer } from "../state.ts";
import { answerTakeOut } from "./take-out.ts";
import { replyAdmitted } from "../check-in/unconfirmed.ts";

/** Answers the caller of a write whose record is on disk. */
export function answerStored(
  room: EnvoysRoom,
  answer: PendingAnswer,
  { record, assignment }: LedgerEntry,
  ctx: EnvoysContext,
): void {
  switch (answer.type) {
    case "serve":
      ctx.emit({ type: "arrived", envoy: record, placement: placementOf(record) });
      return serve(room, answer.call, record.envoy, answer.details, ctx);
    case "elsewhere":
      return ctx.respond(answer.call, elsewhereReply(room.reportedBy, placementOf(record), ctx.world));
    case "placed":
      if (assignment !== null) ctx.respond(answer.call, placedReply(room, record, assignment));
      return;
    case "enrolled":
    case "peer-enrolled":
      if (assignment !== null) ctx.respond(answer.call, enrolledReply(room, answer.type, assignment, ctx));
      return;
    case "took":
      return ctx.respond(answer.call, { type: "accepted" });
    case "admitted":
      return replyAdmitted(answer.caller, null, ctx);
    case "taken-out":
      return answerTakeOut(room, answer.caller, null, ctx);
    case "reassigned":
      // An agent with an open stream comes at once, and is told where to go.
      ctx.push(record.envoy, pushTimeout, null);
      if (answer.caller.type === "own") return;
      return askForOrder(room, { caller: answer.caller, record }, ctx);
    case "superseded": {
      const refusal = refusals.placementChanged(record.hostname, "The bolt that was asked");
      return refuseHandOver(room, answer.caller, record.envoy, refusal, ctx);
    }
    default:
      return assertNever(answer);
  }
}

/** Answers the caller of a record that was not stored. */
export function answerNotStored(
  room: EnvoysRoom,
  answer: PendingAnswer,
  { envoy }: EnvoyRecord,
  why: StoreFailure,
  ctx: EnvoysContext,
): void {
  const refusal = failedWrite(why);
  switch (answer.type) {
    case "serve":
    case "elsewhere":
    case "placed":
      return ctx.respond(answer.call, waitReply(refusal, 30_000));
    case "enrolled":
    case "peer-enrolled":
      return ctx.respond(answer.call, refusedReply(answer.type, refusal));
    case "took":
      return ctx.respond(answer.call, { type: "refused", refusal, row: null });
    case "admitted":
      return replyAdmitted(answer.caller, refusal, ctx);
    case "taken-out":
      return answerTakeOut(room, answer.caller, refusal, ctx);
    case "reassigned":
    case "superseded":
      return refuseHandOver(room, answer.caller, envoy, refusal, ctx);
    default:
      return assertNever(answer);
  }
}
