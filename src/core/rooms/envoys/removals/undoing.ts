/**
 * Undoes the removals of envoys that were ordered at a removed bolt after a cut, because a thief may have ordered them
 * (PL-105). The log only grows, so each is undone by an entry that names it, and enforcement.ts lets the machine in again
 * at its next check-in. Revocations of tokens are never undone.
 */
import { compareKeys } from "../../../fleet-model/fleet-row.ts";
import { comparePlacements, isSamePlacement } from "../../../fleet-model/placement.ts";
import { placementOf } from "../../../fleet-model/record.ts";
import { entriesOf, type Removal, type Undoing } from "../../../fleet-model/removal-page.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { mark } from "../../../kernel/mark.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import { removalLimits, type UndoRemovals, type UndoneRemoval } from "../../../protocol/removals.ts";
import { findBolt } from "../../../roster/names.ts";
import type { Member } from "../../../roster/view.ts";
import type { CallId, World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import { conflictOf } from "../check-in/unconfirmed.ts";
import { lastKnown } from "../records/lookup.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { announce } from "./log-writer.ts";

export function undoRemovals(room: EnvoysRoom, call: CallId, request: UndoRemovals, ctx: EnvoysContext): void {
  const { world } = ctx;
  const { dryRun, sinceMs } = request;
  const found = findBolt(world.roster.view(), request.bolt);
  if (!found.ok) return ctx.refuse(call, found.refusal);
  const target = found.value;
  const rank = rankOfCut(target, request, world);
  if (!rank.ok) return ctx.refuse(call, rank.refusal);
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return ctx.refuse(call, noWrites);
  const isAfterCut = (one: Removal): boolean =>
    sinceMs === null ? one.rank >= rank.value : one.wallS >= Math.floor(sinceMs / 1_000);
  const removals = standingRemovals(room, target.id, isAfterCut, world);
  const undone = removals.map(({ envoy, hostname }): UndoneRemoval => {
    return { envoy, hostname, isNameTaken: conflictOf(room, { envoy, hostname }, world) !== null };
  });
  undone.sort((a, b) => Number(b.isNameTaken) - Number(a.isNameTaken) || compareKeys(a, b));
  const envoys = undone.slice(0, removalLimits.listed);
  const answer = { type: "removals-undone", count: undone.length, envoys, dryRun } as const;
  const taken = new Set(undone.flatMap(({ envoy, isNameTaken }) => (isNameTaken ? [envoy] : [])));
  const entries = removals.flatMap(({ envoy, last: { fence, generation } }): Undoing[] =>
    taken.has(envoy) ? [] : [{ type: "undoing", envoy, fence, generation }],
  );
  if (dryRun || entries.length === 0) return ctx.respond(call, answer);
  mark("a cut undid removals of machines");
  announce(room, entries, { call, answer }, ctx);
}

/** The rank of the cut's newest row. A bolt that held that row, or a later one, had at least this rank. */
function rankOfCut(target: Member, { cut, dryRun }: UndoRemovals, { roster }: World): Outcome<number> {
  if (target.standing.status !== "removed" && !dryRun) {
    const message = `${target.name} is not removed, so what was ordered there stands.`;
    return refused({ code: "CUT_INVALID", message, next: `vigocli spanner bolt remove ${target.name} --cut ROW` });
  }
  const isOfTarget = (id: RowId): boolean => id === target.admittedBy || roster.get(id)?.message.origin === target.id;
  if (cut.length > 0 && cut.every(isOfTarget))
    return done(Math.max(...cut.map((id) => roster.get(id)?.message.rank ?? 0)));
  const message = `A cut names rows in the log of ${target.name}.`;
  return refused({ code: "CUT_INVALID", message, next: `vigocli spanner bolt show ${target.id.slice(0, 12)}` });
}

/**
 * The chosen removals that were ordered at this bolt and still keep a machine out, one for each machine. A machine that
 * was also removed at another bolt, as high or higher, stays out.
 */
function standingRemovals(
  { ledger }: EnvoysRoom,
  by: BoltId,
  isChosen: (removal: Removal) => boolean,
  world: World,
): Removal[] {
  const found = new Map<string, Removal>();
  for (const { payload } of ledger.log.pages().values()) {
    for (const entry of entriesOf(payload)) {
      if (entry.type !== "removal" || entry.by !== by || !isChosen(entry)) continue;
      const [highest] = ledger.log.removalsOf(entry.envoy);
      if (highest === undefined || highest.isUndone || !isSamePlacement(highest.last, entry.last)) continue;
      const record = ledger.get(entry.envoy)?.record;
      const placements = lastKnown(ledger, entry, world).map(({ placement }) => placement);
      if (record !== undefined) placements.push(placementOf(record));
      if (placements.every((placement) => comparePlacements(placement, entry.last) <= 0)) found.set(entry.envoy, entry);
    }
  }
  return [...found.values()];
}
