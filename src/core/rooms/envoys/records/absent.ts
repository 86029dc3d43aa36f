/**
 * Keeps in sight the envoys that are on record here and not served: those that have only enrolled, and those in a
 * hand-over (QU-120). When each was last heard is stored with its record. An enrolled envoy that stays away for as long
 * as makes a served one offline gets a row in this bolt's fleet, from which all lists, filters and counts follow.
 */
import { isEnrolling, type EnvoyRecord } from "../../../fleet-model/record.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { after, micros, ofMs, toMs, type Micros } from "../../../kernel/time.ts";
import type { SavedState, Write } from "../../../protocol/durable.ts";
import type { LastHeard } from "../../../protocol/moving.ts";
import type { World } from "../../context.ts";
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
  readonly moving: { readonly known: ReadonlyMap<EnvoyId, { readonly heard?: LastHeard | undefined }> };
}

/** The least time between two passes over the awaited envoys. */
const gap = ofMs(1_000);
const neverHeard: LastHeard = { seenMs: 0, isOffline: false };

export function savedAbsent({ envoys, presence }: Pick<SavedState, "envoys" | "presence">): AbsentState {
  const absent: AbsentState = { heard: new Map(), awaited: new Map(), dueAt: null };
  const entries = envoys.filter((entry) => wasLastHeardHere(entry.record) && !isRemembered(entry));
  const keys = new Set(entries.map(({ record }) => record.envoy));
  for (const { record } of entries) if (isEnrolling(record.state)) absent.awaited.set(record.envoy, ofMs(0));
  for (const { envoy, presence: stored } of presence)
    if (keys.has(envoy) && stored.seenMs > 0) absent.heard.set(envoy, heardIn(stored));
  return absent;
}

/** Sets the timers at a start. An envoy that had a row before has it again at once. */
export function startAbsent(room: Room, world: World): void {
  const { absent } = room;
  for (const envoy of absent.awaited.keys()) {
    const silentMs = world.wallMs - (absent.heard.get(envoy)?.seenMs ?? 0);
    absent.awaited.set(envoy, silentMs > toMs(timeoutOf(world)) ? world.now : after(world.now, timeoutOf(world)));
  }
  absent.dueAt = world.now;
  listOverdue(room, world);
}

/** An envoy that is offered by another bolt was heard there last, unless it has come back without having arrived. */
function wasLastHeardHere({ state }: EnvoyRecord): boolean {
  if (state.type === "moved") return state.agent !== "arrived";
  return state.type === "granted" && (isEnrolling(state) || state.base?.owner === state.placement.owner);
}

/** When the envoy was last heard, if this record enrolls it or hands it over; otherwise null. */
function heardBefore(room: Room, record: EnvoyRecord, { now, wallMs }: World): LastHeard | null {
  const { envoy, state } = record;
  if (isEnrolling(state)) return { seenMs: Math.round(wallMs), isOffline: false };
  const wasMoved = room.ledger.get(envoy)?.record.state.type === "moved";
  if (state.type !== "moved" || state.agent === "arrived" || wasMoved) return null;
  const known = room.absent.heard.get(envoy) ?? room.moving.known.get(envoy)?.heard;
  const heard = heardIn(room.served.presenceOf(envoy, now, wallMs) ?? known ?? neverHeard);
  return room.served.absent().has(envoy) ? { ...heard, isOffline: true } : heard;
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
  const isKnown = wasLastHeardHere(record) && !isRemembered(entry);
  const heard = isKnown ? heardBefore(room, record, world) : neverHeard;
  if (heard?.seenMs === 0) absent.heard.delete(envoy);
  else if (heard !== null) absent.heard.set(envoy, heard);
  if (isKnown && isEnrolling(record.state) && !served.absent().has(envoy)) {
    const dueAt = after(world.now, timeoutOf(world));
    absent.awaited.set(envoy, dueAt);
    absent.dueAt = micros(Math.min(absent.dueAt ?? dueAt, dueAt));
  } else if (absent.awaited.delete(envoy) && absent.awaited.size === 0) absent.dueAt = null;
  countAbsent(room, record);
}

/** Counts an enrolled envoy as offline unless it is still awaited. */
export function countAbsent({ absent, served }: Room, { envoy, state }: EnvoyRecord): void {
  served.setAbsent(envoy, isEnrolling(state) && !absent.awaited.has(envoy));
}

/** Gives a row to each enrolled envoy whose time is up. Returns whether there may have been one. */
export function listOverdue({ absent, served, ownFleet }: Room, { now }: World): boolean {
  if (absent.dueAt === null || absent.dueAt > now) return false;
  let next = Infinity;
  for (const [envoy, dueAt] of absent.awaited) {
    if (dueAt > now) next = Math.min(next, dueAt);
    else {
      absent.awaited.delete(envoy);
      served.setAbsent(envoy, true);
      ownFleet.markDirty(envoy);
    }
  }
  absent.dueAt = next === Infinity ? null : micros(Math.max(next, now + gap));
  return true;
}

function timeoutOf({ config }: World): Micros {
  return micros(Math.ceil(silentCadences * config.checkinUs));
}
