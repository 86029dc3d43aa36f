/**
 * Recovery after a restore: a bolt with an older disk learns from its peers that it had another fleet. Agents are told
 * to come back until it has that fleet again, but no longer than its peers would take to call it stale (T55, PL-21).
 * Otherwise it might give a hostname to another key, or serve an envoy that has left.
 *
 *   serving --peers report another fleet--> remembering --its rows are here, or the time is over--> serving
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { EnvoyRecord } from "../../../fleet-model/record.ts";
import { after, micros } from "../../../kernel/time.ts";
import type { World } from "../../context.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { removedRecord } from "./placement-transitions.ts";
import { reconcileOnce, restartReconciliation } from "./reconciliation.ts";

/** Intervals after which a silent bolt is stale, unless server.yaml sets a time. */
const staleIntervals = 3;

export function beginRemembering(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  // Members are asked in any case, because peers may replace the old rows with those of this process before they come.
  reconcileOnce(room, ctx);
  const { staleAfterUs, tier1Us } = world.config;
  room.reconciliation.rememberUntil = after(world.now, staleAfterUs ?? micros(staleIntervals * tier1Us));
}

export function isRemembering({ reconciliation }: EnvoysRoom, { now }: World): boolean {
  return reconciliation.rememberUntil !== null && now < reconciliation.rememberUntil;
}

/**
 * Takes back the fleet that peers remember. An unknown envoy is granted the placement it holds, so that its hostname is
 * taken and its receipt is believed. Others may have left since, so members are asked which envoys they took over.
 */
export function rememberFleet(room: EnvoysRoom, rows: readonly FleetRow[], ctx: EnvoysContext): void {
  const { self, now, storeFailed } = ctx.world;
  restartReconciliation(room.reconciliation, now, now);
  const records = self === null ? [] : rows.flatMap((row) => recoveredRecord(room, row, self));
  if (records.length === 0 || storeFailed !== null) return void (room.reconciliation.rememberUntil = null);
  for (const record of records) room.writing.add(record);
  const writes = records.map((record) => ({ type: "envoy", record, assignment: null }) as const);
  ctx.store(writes, [], { type: "arrived", records });
  // Writes complete in order, so these are done before any that an agent could cause now.
  room.reconciliation.rememberUntil = null;
}

/** Has the rows of removed envoys made anew, because the last fleet of a dead bolt would bring them back (PL-19). */
export function tellRemoved({ ledger, ownFleet }: EnvoysRoom): void {
  for (const { record } of ledger.entries()) if (record.state.type === "removed") ownFleet.markDirty(record.envoy);
}

function recoveredRecord(room: EnvoysRoom, row: FleetRow, owner: NonNullable<World["self"]>): EnvoyRecord[] {
  const { envoy, hostname, fence, generation, placedBy } = row;
  if (room.ledger.get(envoy) !== undefined || room.writing.has(envoy)) return [];
  const placement = { fence, generation, owner };
  if (placedBy === "nobody") return [removedRecord(undefined, { envoy, hostname, last: placement, kind: "remove" })];
  if (room.ledger.holderOf(hostname) !== undefined) return [];
  const state = { type: "granted", how: "enrolled", placement, base: null } as const;
  return [{ envoy, hostname, placedBy, token: null, state }];
}
