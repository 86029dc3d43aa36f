/** Accepts a REMOVE row that remove.ts drafted and the operator signed elsewhere with the recovery key (KE-11). */
import type { Refusal } from "../../../kernel/refusal.ts";
import type { RecoveryRequest } from "../../../protocol/recovery.ts";
import { rowError } from "../../../roster/row-validation.ts";
import type { Remove, Row, SignedRow } from "../../../roster/row.ts";
import type { CallId, World } from "../../context.ts";
import { removeRefusal } from "./remove.ts";
import type { MembershipContext } from "./state.ts";
import { confirmRemoval } from "./declare-dead.ts";

export function onSignedRemoval(
  call: CallId,
  { row, dryRun }: Extract<RecoveryRequest, { type: "remove-signed" }>,
  ctx: MembershipContext,
): void {
  const refusal = whyNot(row.message, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (dryRun) return answerSignedRemoval(call, row, true, ctx);
  ctx.addRows([row], [], { type: "signed-removal", forCall: call, call, row }, ctx.world.self);
}

function whyNot(row: Row, world: World): Refusal | null {
  const { body, origin } = row;
  const target = body.kind === "remove" ? world.roster.view().byId.get(body.target) : undefined;
  if (body.kind === "remove" && target !== undefined && rowError(row, world.roster.index) === null)
    return removeRefusal(target, body.cut, { publicKey: origin, seed: null }, world);
  const message = "This removal does not fit this bolt's member list.";
  return { code: "REQUEST_INVALID", message, next: "vigocli spanner bolt remove B --recovery-key-file FILE" };
}

export function answerSignedRemoval(call: CallId, row: SignedRow, dryRun: boolean, ctx: MembershipContext): void {
  const { id, origin: by, body } = row.message;
  const { target, cut } = body as Remove;
  const waiting = ctx.world.machines.leftBy(target);
  if (dryRun) return ctx.respond(call, { type: "removed", target, row: null, by, cut, notAsked: [], waiting, dryRun });
  ctx.note({ what: "removed", about: target, detail: id });
  confirmRemoval(call, row, [], ctx);
}
