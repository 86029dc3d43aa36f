/** Says whether an ephemeral machine is offline, since when, and whether it has signed off, also while it is being moved. */
import type { EnvoyId } from "../../../../kernel/id.ts";
import { ofMs } from "../../../../kernel/time.ts";
import type { World } from "../../../context.ts";
import { silentCadences } from "../records/presence.ts";
import type { EnvoysRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";
import type { EphemeralMachine } from "./ephemeral-state.ts";

/** A sign-off is part of the machine's presence, and is stored with it. The next check-in ends it. */
export function hasSignedOff({ served, absent }: EnvoysRoom, envoy: EnvoyId): boolean {
  return (served.get(envoy) ?? absent.heard.get(envoy))?.hasSignedOff === true;
}

/** False for any machine that is not ephemeral. One that is not served is offline if it was before, or is overdue. */
export function isOfflineEphemeral(room: EnvoysRoom, envoy: EnvoyId, { now, config }: World): boolean {
  const { ephemeral, served, absent } = room;
  const machine = ephemeral.machines.get(envoy);
  if (machine === undefined || machine.hasAsked) return false;
  const isOffline = served.get(envoy)?.isOffline;
  if (isOffline !== undefined) return isOffline;
  if (absent.heard.get(envoy)?.isOffline === true) return true;
  return now - Math.max(machine.changedAt, served.listensSince()) >= silentCadences * config.checkinUs;
}

/** Called for a check-in that is not served. */
export function noteAsked({ ephemeral, ledger, handed }: EnvoysRoom, envoy: EnvoyId, { now }: World): void {
  const departure = handed.machines.get(envoy);
  if (departure?.from === null) handed.machines.set(envoy, { ...departure, askedAt: now });
  const machine = ephemeral.machines.get(envoy);
  if (machine !== undefined && ledger.get(envoy)?.record.state.type === "moved")
    ephemeral.machines.set(envoy, { ...machine, changedAt: now, silentSince: null, hasAsked: true });
}

/** The offline machines, the longest silent first. */
export function longestSilent(room: EnvoysRoom, world: FleetWorld): Set<EnvoyId> {
  const offline: { readonly envoy: EnvoyId; readonly since: number; readonly seenMs: number }[] = [];
  for (const [envoy, machine] of room.ephemeral.machines) {
    if (!isOfflineEphemeral(room, envoy, world)) continue;
    followMove(room, envoy, machine, world);
    // All that have been silent since before this bolt's start have the same last sign.
    const seenMs = room.served.presenceOf(envoy, world.now, world.wallMs)?.seenMs ?? 0;
    offline.push({ envoy, since: lastSignOf(room, envoy, machine), seenMs });
  }
  return new Set(offline.sort((a, b) => a.since - b.since || a.seenMs - b.seenMs).map(({ envoy }) => envoy));
}

/** When the machine was last heard, or was put on record. A time in which this bolt could hear nobody does not count. */
export function lastSignOf({ served }: EnvoysRoom, envoy: EnvoyId, machine: EphemeralMachine): number {
  return Math.max(machine.silentSince ?? machine.changedAt, served.heardAt(envoy));
}

/**
 * Carries the silence of a moving machine over from before its move. Both times are by the clock of the
 * source, so clocks that differ do no harm.
 */
function followMove(room: EnvoysRoom, envoy: EnvoyId, machine: EphemeralMachine, world: FleetWorld): void {
  const { at = 0, sinceMs = 0 } = room.handed.machines.get(envoy) ?? {};
  const seenMs = room.absent.heard.get(envoy)?.seenMs ?? 0;
  if (sinceMs === 0 || seenMs === 0 || machine.silentSince !== null || mayBeWatchedElsewhere(room, envoy, world))
    return;
  machine.silentSince = at - ofMs(Math.max(0, sinceMs - seenMs));
}

/** Only the source of a move knows whether a rollout needs the machine. */
export function mayBeWatchedElsewhere({ ledger }: EnvoysRoom, envoy: EnvoyId, { rollout }: FleetWorld): boolean {
  return rollout !== null && ledger.isPromised(envoy);
}
