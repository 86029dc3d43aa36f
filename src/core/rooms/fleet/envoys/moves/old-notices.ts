/**
 * For 0.6.0, and the only use of its notices of moves. Such a source says by a notice that it has let a machine go, and
 * such a target shows the last run that a notice names. Neither passes on facts.
 */
import { isServedRow, rowWithHealth } from "../../../../fleet-model/fleet-row.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { ofMs } from "../../../../kernel/time.ts";
import { noticesMax, type HandedOverEnvoy, type MoveNotice } from "../../../../protocol/moving.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

const timeout = ofMs(5_000);

/** The machines that the sender of these notices has let go. */
export function handedIn(notices: readonly MoveNotice[], sender: BoltId): HandedOverEnvoy[] {
  return notices.flatMap(({ stage, row, from, to: owner, sinceMs, heard }) => {
    if (stage !== "moving" || from !== sender) return [];
    const { envoy, fence, generation, status, drift, policyVersion, fingerprint, lastRun, lastRunMs } = row;
    const health = { status, drift, changedInRow: 0, lastNumber: lastRun, lastRunMs, policyVersion, fingerprint };
    return { envoy, to: { fence, generation, owner }, last: { health, heard, sinceMs } };
  });
}

export function sendNotices(
  { ledger }: EnvoysRoom,
  target: BoltId,
  envoys: readonly HandedOverEnvoy[],
  ctx: EnvoysContext,
): void {
  const { self: from } = ctx.world;
  const notices = envoys.flatMap(({ envoy, to, last }): MoveNotice[] => {
    const record = ledger.get(envoy)?.record;
    if (from === null || record === undefined || last === undefined) return [];
    const row = rowWithHealth({ ...record, ...to }, last.health, true);
    return isServedRow(row)
      ? [{ stage: "moving", row, from, to: target, sinceMs: last.sinceMs, heard: last.heard }]
      : [];
  });
  for (let at = 0; at < notices.length; at += noticesMax)
    ctx.call({ bolt: target }, { type: "moving", notices: notices.slice(at, at + noticesMax) }, timeout, null);
}
