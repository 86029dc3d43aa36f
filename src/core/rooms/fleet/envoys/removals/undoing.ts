/**
 * Undoes the removals of envoys that were ordered at a removed bolt after a cut, because a thief may have ordered them
 * (PL-105). The log only grows, so each is undone by an entry that names it, and enforcement.ts lets the machine in again
 * at its next check-in. Revocations of tokens are never undone.
 *
 * An entry says itself where it was ordered, so a thief can name another bolt or none. But an honest bolt writes such
 * entries too, for the orders of others. They are undone only if the operator gives the time of the theft.
 */
import { compareKeys } from "../../../../fleet-model/fleet-row.ts";
import { comparePlacements } from "../../../../fleet-model/placement.ts";
import { entriesOf, writerOf, type Removal, type Undoing } from "../../../../fleet-model/removal-page.ts";
import type { BoltId, EnvoyId, RowId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { done, refused, type Outcome } from "../../../../kernel/refusal.ts";
import { removalLimits, type UndoRemovals, type UndoneRemoval } from "../../../../protocol/removals.ts";
import { findBolt } from "../../../../roster/names.ts";
import type { Member } from "../../../../roster/view.ts";
import type { CallId, World } from "../../../context.ts";
import { whyNoWrites } from "../../../storage.ts";
import { conflictOf } from "../check-in/unconfirmed.ts";
import { lastKnown } from "../records/lookup.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";
import { removalsInForce } from "./enforcement.ts";
import { announce } from "./log-writer.ts";
import { heightKey } from "./removal-log.ts";

/** The removals that are meant. `hasAllSigned`: also those that the bolt has signed as orders of others, or of nobody. */
interface Choice {
  readonly bolt: BoltId;
  readonly isAfterCut: (removal: Removal) => boolean;
  readonly hasAllSigned: boolean;
}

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
  const choice = { bolt: target.id, isAfterCut, hasAllSigned: sinceMs !== null };
  const byEnvoy = [...envoysOf(room, choice)].map((envoy) => standingRemovals(room, envoy, choice, world));
  const undone = byEnvoy
    .flatMap((removals) => removals.slice(0, 1))
    .map(({ envoy, hostname }): UndoneRemoval => {
      return { envoy, hostname, isNameTaken: conflictOf(room, { envoy, hostname }, world) !== null };
    });
  undone.sort((a, b) => Number(b.isNameTaken) - Number(a.isNameTaken) || compareKeys(a, b));
  const envoys = undone.slice(0, removalLimits.listed);
  const answer = { type: "removals-undone", count: undone.length, envoys, dryRun } as const;
  const taken = new Set(undone.flatMap(({ envoy, isNameTaken }) => (isNameTaken ? [envoy] : [])));
  const entries = byEnvoy
    .flat()
    .flatMap(({ envoy, last: { fence, generation } }): Undoing[] =>
      taken.has(envoy) ? [] : [{ type: "undoing", envoy, fence, generation }],
    );
  if (dryRun || entries.length === 0) return ctx.respond(call, answer);
  cover("a cut undid removals of machines");
  announce(room, entries, { call, answer, isOnlyLogged: true }, ctx);
}

/** The rank of the cut's newest row. A bolt that held that row, or a later one, had at least this rank. */
function rankOfCut(target: Member, { cut, dryRun }: UndoRemovals, { roster }: World): Outcome<number> {
  if (target.standing.status !== "removed" && !dryRun) {
    const message = `Bolt ${target.name} has not been removed, so its orders cannot be undone.`;
    return refused({ code: "CUT_INVALID", message, next: `vigocli spanner bolt remove ${target.name} --cut ROW` });
  }
  const isOfTarget = (id: RowId): boolean => id === target.admittedBy || roster.get(id)?.message.origin === target.id;
  if (cut.length > 0 && cut.every(isOfTarget))
    return done(Math.max(...cut.map((id) => roster.get(id)?.message.rank ?? 0)));
  const message = `A cut must name rows in the log of ${target.name}.`;
  return refused({ code: "CUT_INVALID", message, next: `vigocli spanner bolt show ${target.id.slice(0, 12)}` });
}

/** The envoys that may have a chosen removal. */
function envoysOf({ ledger }: EnvoysRoom, { bolt, isAfterCut }: Choice): Set<EnvoyId> {
  const envoys = new Set<EnvoyId>();
  for (const { payload } of ledger.log.pages().values()) {
    const isOwn = writerOf(payload) === bolt;
    for (const entry of entriesOf(payload))
      if (entry.type === "removal" && (isOwn || entry.by === bolt) && isAfterCut(entry)) envoys.add(entry.envoy);
  }
  return envoys;
}

/**
 * The chosen removals that keep an envoy out, one for each height and the highest first. There are none if another
 * removal is higher, or if the machine has enrolled again.
 */
function standingRemovals({ ledger }: EnvoysRoom, envoy: EnvoyId, choice: Choice, world: FleetWorld): Removal[] {
  const { bolt, isAfterCut, hasAllSigned } = choice;
  const standing = removalsInForce(ledger, envoy, world);
  const signedByOthers = new Set(standing.flatMap(({ writer, last }) => (writer === bolt ? [] : [heightKey(last)])));
  const chosen = new Map<string, Removal>();
  for (const one of standing) {
    const height = heightKey(one.last);
    if (isAfterCut(one) && (one.by === bolt || (hasAllSigned && !signedByOthers.has(height)))) chosen.set(height, one);
  }
  // Two orders at the same moment have one height, and an undoing would end both.
  for (const { by, writer, last } of standing)
    if (by === writer && by !== bolt && world.roster.view().byId.get(by)?.standing.status !== "removed")
      chosen.delete(heightKey(last));
  const [highest] = standing;
  if (highest === undefined || !chosen.has(heightKey(highest.last))) return [];
  const key = world.machines.rowOf(envoy)?.row ?? highest;
  // The row that announces a removal, and a tombstone made from it, are a little above the removal itself.
  const isBack = lastKnown(ledger, key, world).some(({ state, placement }) =>
    state === "removed" ? placement.fence > highest.last.fence : comparePlacements(placement, highest.last) > 0,
  );
  return isBack ? [] : [...chosen.values()];
}
