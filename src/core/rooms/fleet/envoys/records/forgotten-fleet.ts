/**
 * A bolt that was restored from an old backup lacks the records of some of its envoys. Its peers still have a copy of
 * its later fleet, and this file takes the envoys back from that copy.
 * Agents wait meanwhile (catch-up.ts). The envoys then count as offline until they check in (BK-104).
 */
import { type FleetRow, isServedRow } from "../../../../fleet-model/fleet-row.ts";
import type { EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { World } from "../../../context.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { removedRecord } from "./placement-transitions.ts";
import { reconcileOnce, restartReconciliation } from "./reconciliation.ts";
import { beginFleetWait, endFleetWait } from "../removals/catch-up.ts";
import { isEphemeral } from "../../../../pattern/ephemeral.ts";
import type { FleetWorld } from "../../world.ts";

export function beginRemembering(room: EnvoysRoom, ctx: EnvoysContext): void {
  // Members are asked which envoys they took over even if the old rows never come, because no peer that is reached
  // has a copy.
  reconcileOnce(room, ctx);
  beginFleetWait(room, ctx.world);
}

/**
 * Takes back the fleet that peers remember. An unknown envoy is granted the placement it holds, so that its hostname is
 * taken and its receipt is believed. Others may have left since, so members are asked which envoys they took over.
 */
export function rememberFleet(room: EnvoysRoom, rows: readonly FleetRow[], ctx: EnvoysContext): void {
  const { self, now, storeFailed } = ctx.world;
  restartReconciliation(room.reconciliation, now, now);
  const wanted = rows.filter((row) => !isLetGo(room, row, ctx.world));
  const records = self === null ? [] : wanted.flatMap((row) => recoveredRecord(room, row, self));
  if (records.length === 0 || storeFailed !== null) return endFleetWait(room);
  for (const record of records) room.writing.add(record);
  const writes = records.map((record) => ({ type: "envoy", record, assignment: null }) as const);
  ctx.store(writes, [], { type: "arrived", records, isRemembered: true });
  // Writes complete in order, so these are done before any that an agent could cause now.
  endFleetWait(room);
}

/**
 * A copy may also be from just before a crash, and have ephemeral machines that were forgotten since. One that has given
 * way would exceed the license beside its replacement. So no dead one is taken back, unless a rollout may need it.
 */
function isLetGo({ runs }: EnvoysRoom, row: FleetRow, { rollout }: FleetWorld): boolean {
  if (runs.failedAndGone.some(({ envoy }) => envoy === row.envoy)) return true;
  return row.reachability === "offline" && isServedRow(row) && rollout === null && isEphemeral(row);
}

/** Members are asked only about records on disk, so a round that began during the write has left these out. */
export function onFleetRemembered({ reconciliation }: EnvoysRoom, { now }: World): void {
  restartReconciliation(reconciliation, now, now);
}

/** Has the rows of removed envoys made anew, because the last fleet of a dead bolt would bring them back (PL-19). */
export function tellRemoved({ ledger, ownFleet }: EnvoysRoom): void {
  for (const { record } of ledger.entries()) if (record.state.type === "removed") ownFleet.markDirty(record.envoy);
}

function recoveredRecord(room: EnvoysRoom, row: FleetRow, owner: NonNullable<World["self"]>): EnvoyRecord[] {
  const { envoy, hostname, fence, generation, placedBy } = row;
  if (room.ledger.get(envoy) !== undefined || room.writing.has(envoy)) return [];
  const placement = { fence, generation, owner };
  if (placedBy === "nobody") {
    // Such a row announces that the envoy was removed, and is one generation above its tombstone.
    const last = { fence, generation: Math.max(0, generation - 1), owner };
    return [removedRecord(undefined, { envoy, hostname, last, kind: "remove" })];
  }
  const holder = room.ledger.holderOf(hostname);
  if (holder !== undefined && !room.removals.overruled.has(holder)) return [];
  const state = { type: "granted", how: "enrolled", placement, base: null } as const;
  return [{ envoy, hostname, placedBy, token: null, state }];
}
