/**
 * Puts the removal log into effect (PL-19). A record that a removal ends becomes a tombstone, so that the bolt stops
 * serving, counting and listing the envoy. A bolt without a record writes none, and looks the agent up when it asks.
 *
 * A removal is "lifted" if a cut has undone it, or if it is of an earlier spanner and the machine has been let into this
 * one. Tombstones of it may be at any bolt, so the machine gets a placement above it, as after an enrollment.
 */
import type { CheckIn } from "../../../../fleet-model/agent.ts";
import { isServedRow } from "../../../../fleet-model/fleet-row.ts";
import { compareHeights, comparePlacements, type Placement } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { EnvoyId, RowId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import type { EnvoyLocation } from "../../../../protocol/peer.ts";
import { isLost } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import type { Ledger } from "../records/ledger.ts";
import {
  arrivedState,
  readmittedRecord,
  removedRecord,
  type PresentedPlacement,
} from "../records/placement-transitions.ts";
import { isFull, mustWait, writeRecords } from "../records/record-writer.ts";
import { envoysLimits, type EnvoysContext, type EnvoysRoom } from "../state.ts";
import type { KnownRemoval } from "./removal-log.ts";

/** The highest removal of an envoy, if it ends a placement. `isLifted`: so are all that end that placement. */
interface Verdict {
  readonly removal: KnownRemoval;
  readonly isLifted: boolean;
}

/** Whether a cut has undone a removal. An undoing ends with the removal of its writer, who may have been a thief. */
export function isUndone({ undoneBy }: KnownRemoval, { roster }: World): boolean {
  return undoneBy.some((bolt) => roster.view().byId.get(bolt)?.standing.status !== "removed");
}

/** The removals of an envoy in this spanner that no cut has undone. */
export function removalsInForce({ log }: Ledger, envoy: EnvoyId, world: World): KnownRemoval[] {
  return log.removalsOf(envoy).filter((one) => !one.isFormer && !isUndone(one, world));
}

/**
 * Null when no removal ends the placement. `givenIn` is the spanner in which the placement was given; without it, a
 * removal of an earlier spanner cannot be judged.
 */
function verdictOn(
  removals: readonly KnownRemoval[],
  placement: Placement,
  givenIn: RowId | null,
  world: World,
): Verdict | null {
  const ending = removals.filter(
    ({ last, isFormer }) => comparePlacements(placement, last) <= 0 && (!isFormer || givenIn !== null),
  );
  const [removal] = ending;
  if (removal === undefined) return null;
  const isOfThisSpanner = givenIn === world.roster.view().genesis;
  // A server that was restored to the time before its join may have given the placement itself, before the removal.
  const isEnrolledApart = ({ isFormer, last }: KnownRemoval): boolean =>
    isFormer && isOfThisSpanner && placement.owner !== last.owner;
  return { removal, isLifted: ending.every((one) => isUndone(one, world) || isEnrolledApart(one)) };
}

/** The record that the log demands in place of this one; null when it stands. */
function overrulingRecord({ log }: Ledger, record: EnvoyRecord, world: World): EnvoyRecord | null {
  const { state, envoy, hostname } = record;
  if (state.type === "removed" || world.self === null) return null;
  const givenIn = state.type === "held" ? state.receipt.message.genesis : null;
  const verdict = verdictOn(log.removalsOf(envoy), placementOf(record), givenIn, world);
  if (verdict === null) return null;
  const { last, kind } = verdict.removal;
  if (!verdict.isLifted) return removedRecord(record, { envoy, hostname, last, kind });
  return state.type === "held" ? readmittedRecord(record, last, world.self) : null;
}

/** Notes whether the log overrules the record of this envoy; `enforce` then rewrites it. */
export function checkRecord({ ledger, removals }: EnvoysRoom, envoy: EnvoyId, world: World): void {
  const record = ledger.log.isEmpty() ? undefined : ledger.get(envoy)?.record;
  if (record !== undefined && overrulingRecord(ledger, record, world) !== null) removals.overruled.add(envoy);
  else removals.overruled.delete(envoy);
}

/** The removal of a bolt ends its undoings. Records that are not served were left as they were while those counted. */
export function checkUnservedRecords(room: EnvoysRoom, ctx: EnvoysContext): void {
  if (room.ledger.log.isEmpty()) return;
  for (const { record } of room.ledger.entries())
    if (record.state.type === "granted" || record.state.type === "moved") checkRecord(room, record.envoy, ctx.world);
  enforce(room, ctx);
}

/** Rewrites the overruled records that can be written now. It is called again whenever records have been stored. */
export function enforce(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { ledger, writing, removals } = room;
  if (removals.overruled.size === 0 || ctx.world.storeFailed !== null) return;
  const records: EnvoyRecord[] = [];
  for (const envoy of removals.overruled) {
    if (writing.size() + records.length >= envoysLimits.writing) break;
    const record = writing.has(envoy) ? undefined : ledger.get(envoy)?.record;
    if (record === undefined) continue;
    const next = overrulingRecord(ledger, record, ctx.world);
    if (next === null) removals.overruled.delete(envoy);
    else records.push(next);
    if (next !== null && record.state.type === "held") cover("a bolt served a machine that the log has as removed");
  }
  writeRecords(room, records, ctx);
}

/**
 * Writes tombstones for removed envoys that the last known fleet of a dead bolt still lists. Only a tombstone gives
 * the row that takes such an envoy out of the lists, and the bolt that wrote the first one may be gone.
 */
export function checkDeadFleets(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { ledger } = room;
  const { world } = ctx;
  if (ledger.log.isEmpty() || world.storeFailed !== null || isFull(room)) return;
  const view = world.roster.view();
  const records = new Map<EnvoyId, EnvoyRecord>();
  for (const { id: owner } of view.admitted) {
    if (owner === world.self || !isLost(view, owner)) continue;
    for (const row of room.reportedBy(owner)?.rows() ?? []) {
      const { envoy, hostname, fence, generation } = row;
      if (!isServedRow(row) || ledger.get(envoy) !== undefined || mustWait(room, envoy)) continue;
      const verdict = verdictOn(ledger.log.removalsOf(envoy), { fence, generation, owner }, null, world);
      if (verdict?.isLifted === false) records.set(envoy, removedRecord(undefined, { ...verdict.removal, hostname }));
    }
  }
  writeRecords(room, [...records.values()], ctx);
}

/** The rows of another bolt's fleet, in which the envoys that the log has as removed are marked so. */
export function withRemovals({ log }: Ledger, found: readonly EnvoyLocation[], world: World): readonly EnvoyLocation[] {
  if (found.length === 0 || log.isEmpty()) return found;
  return found.map((one) => {
    const verdict = one.state === "held" ? verdictOn(log.removalsOf(one.envoy), one.placement, null, world) : null;
    return verdict?.isLifted === false ? { ...one, state: "removed", placement: verdict.removal.last } : one;
  });
}

/**
 * The record by which a check-in is decided: the one in the ledger, as the log corrects it. With `isLifted` it is a
 * tombstone whose removal is lifted, and the agent may be let in above it.
 */
export function recordForCheckIn(
  ledger: Ledger,
  { envoy, hostname, held, assignment }: PresentedPlacement & CheckIn,
  world: World,
): { readonly record: EnvoyRecord | undefined; readonly isLifted: boolean } {
  const record = ledger.get(envoy)?.record;
  const removals = ledger.log.removalsOf(envoy);
  const [highest] = removals;
  // A tombstone that was taken back from a row of the fleet does not know the last owner.
  const compare = record?.state.type === "removed" ? compareHeights : comparePlacements;
  if (highest === undefined || (record !== undefined && compare(placementOf(record), highest.last) > 0))
    return { record, isLifted: false };
  const verdict = verdictOn(removals, held, assignment?.message.genesis ?? null, world);
  if (verdict !== null) {
    const { last, kind } = verdict.removal;
    return { record: removedRecord(record, { envoy, hostname, last, kind }), isLifted: verdict.isLifted };
  }
  // Only an enrollment gets above a final removal, so this bolt has forgotten one, or the agent brings one from another.
  const hasEnrolled = record?.state.type === "removed" && highest.isFinal && comparePlacements(held, highest.last) > 0;
  return { record: hasEnrolled ? { ...record, state: arrivedState(highest.last) } : record, isLifted: false };
}
