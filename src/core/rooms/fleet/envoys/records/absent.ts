/**
 * Keeps in sight the envoys that are on record here and not served: those that have only enrolled, and those in a
 * hand-over (QU-120). When each was last heard is stored with its record. An enrolled envoy that stays away for as long
 * as makes a served one offline gets a row in this bolt's fleet, from which all lists, filters and counts follow.
 */
import { rowWithHealth } from "../../../../fleet-model/fleet-row.ts";
import { isEnrolling, isUnderway, placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { noHealth } from "../../../../fleet-model/run.ts";
import { required } from "../../../../kernel/assert.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { after, micros, ofMs, toMs, type Micros } from "../../../../kernel/time.ts";
import type { SavedState, Write } from "../../../../protocol/durable.ts";
import type { LastHeard } from "../../../../protocol/moving.ts";
import type { World } from "../../../context.ts";
import { arrivalOf, type HandedState } from "../moves/handed.ts";
import { isRemembered, type Ledger, type LedgerEntry } from "./ledger.ts";
import type { OwnFleet } from "./own-fleet.ts";
import { silentCadences, type ServedEnvoys } from "./presence.ts";

export interface AbsentState {
  readonly heard: Map<EnvoyId, LastHeard>;
  /** The enrolled envoys without a row, and when each gets one. */
  readonly awaited: Map<EnvoyId, Micros>;
  dueAt: Micros | null;
}

interface Room {
  readonly absent: AbsentState;
  readonly ledger: Ledger;
  readonly served: ServedEnvoys;
  readonly ownFleet: OwnFleet;
  readonly handed: HandedState;
}

/** The least time between two passes over the awaited envoys. */
const gap = ofMs(1_000);
const neverHeard: LastHeard = { seenMs: 0, isOffline: false };

export function savedAbsent(
  { envoys, presence }: Pick<SavedState, "envoys" | "presence">,
  handed: HandedState,
): AbsentState {
  const absent: AbsentState = { heard: new Map(), awaited: new Map(), dueAt: null };
  const entries = envoys.filter((entry) => isHeardKnown(entry, handed));
  const keys = new Set(entries.map(({ record }) => record.envoy));
  for (const { record } of entries) if (isAwaited(record, handed)) absent.awaited.set(record.envoy, ofMs(0));
  for (const { envoy, presence: stored } of presence)
    if (keys.has(envoy) && stored.seenMs > 0) absent.heard.set(envoy, heardIn(stored));
  return absent;
}

/** Sets the timers at a start. An envoy that had a row before has it again at once. */
export function startAbsent(room: Room, world: World): void {
  const { absent } = room;
  for (const envoy of absent.awaited.keys()) {
    const silentMs = world.wallMs - (absent.heard.get(envoy)?.seenMs ?? 0);
    absent.awaited.set(envoy, silentMs > toMs(silenceOf(world)) ? world.now : after(world.now, silenceOf(world)));
  }
  absent.dueAt = world.now;
  listOverdue(room, world);
}

/** An envoy that is merely offered by another bolt was heard there last, unless it has come back without having arrived. */
function isHeardKnown(entry: LedgerEntry, handed: HandedState): boolean {
  const { envoy, state } = entry.record;
  if (handed.machines.has(envoy) || isUnderway(state)) return true;
  if (state.type !== "granted" || isRemembered(entry)) return false;
  return isEnrolling(state) || state.base?.owner === state.placement.owner;
}

function isAwaited({ envoy, state }: EnvoyRecord, handed: HandedState): boolean {
  return isEnrolling(state) && !handed.machines.has(envoy);
}

/** When the envoy was last heard, if this record enrolls it or hands it over; otherwise null. */
function heardBefore(room: Room, record: EnvoyRecord, { now, wallMs }: World): LastHeard | null {
  const { envoy, state } = record;
  if (isEnrolling(state)) return { seenMs: Math.round(wallMs), isOffline: false };
  const before = room.ledger.get(envoy)?.record.state;
  if (!isUnderway(state) || before?.type === "moved") return null;
  const heard = heardIn(room.served.presenceOf(envoy, now, wallMs) ?? room.absent.heard.get(envoy) ?? neverHeard);
  const isOverdue = before !== undefined && isEnrolling(before) && room.served.absent().has(envoy);
  return isOverdue ? { ...heard, isOffline: true } : heard;
}

function heardIn({ seenMs, isOffline, hasSignedOff = false }: LastHeard): LastHeard {
  return { seenMs: Math.round(seenMs), isOffline, ...(hasSignedOff && { hasSignedOff }) };
}

/** What to store together with this record. It also replaces the time of an earlier stay at this bolt. */
export function lastHeardWrites(room: Room, record: EnvoyRecord, world: World): Write[] {
  const { envoy, state } = record;
  const heard = heardBefore(room, record, world);
  const isPushed = state.type === "moved" && state.agent === "pushed";
  return heard === null ? [] : [{ type: "presence", envoy, presence: { ...heard, cadenceMs: 0, isPushed } }];
}

/** Follows a record that has been stored. Called before it enters the ledger. */
export function noteAbsent(room: Room, entry: LedgerEntry, world: World): void {
  const { absent, served } = room;
  const { record } = entry;
  const { envoy } = record;
  const isKnown = isHeardKnown(entry, room.handed);
  const heard = isKnown ? heardBefore(room, record, world) : neverHeard;
  if (heard?.seenMs === 0) absent.heard.delete(envoy);
  else if (heard !== null) absent.heard.set(envoy, heard);
  if (isKnown && isAwaited(record, room.handed) && !served.absent().has(envoy)) {
    const dueAt = after(world.now, silenceOf(world));
    absent.awaited.set(envoy, dueAt);
    absent.dueAt = micros(Math.min(absent.dueAt ?? dueAt, dueAt));
  } else if (absent.awaited.delete(envoy) && absent.awaited.size === 0) absent.dueAt = null;
  countAbsent(room, record);
}

/** Counts an envoy that is not served: one on its way from here or to here, or an enrolled one unless it is still awaited. */
export function countAbsent(room: Room, record: EnvoyRecord): void {
  const { envoy, state } = record;
  const isOverdue = isEnrolling(state) && !room.absent.awaited.has(envoy);
  const health = arrivalOf(room, envoy)?.health ?? (isOverdue ? noHealth : undefined);
  const row = health && rowWithHealth({ ...record, ...placementOf(record) }, health, true);
  room.served.setAbsent(envoy, row ?? room.handed.unlisted.get(envoy));
}

/** Gives a row to each enrolled envoy whose time is up. Returns whether there may have been one. */
export function listOverdue(room: Room, { now }: World): boolean {
  const { absent, ledger, ownFleet } = room;
  if (absent.dueAt === null || absent.dueAt > now) return false;
  let next = Infinity;
  for (const [envoy, dueAt] of absent.awaited) {
    if (dueAt > now) next = Math.min(next, dueAt);
    else {
      absent.awaited.delete(envoy);
      countAbsent(room, required(ledger.get(envoy), "an awaited envoy has no record").record);
      ownFleet.markDirty(envoy);
    }
  }
  absent.dueAt = next === Infinity ? null : micros(Math.max(next, now + gap));
  return true;
}

/** The silence after which a machine is offline. */
export function silenceOf({ config }: World): Micros {
  return micros(Math.ceil(silentCadences * config.checkinUs));
}
