/**
 * Notices when many machines of one token go offline together without signing off. Forgetting takes their alerts away,
 * so a group that a firewall or a bad image has wiped out would otherwise look healthy an hour later.
 *
 * The alarm ends when enough of them are back, after an hour if others have replaced them, and else after a day.
 */
import type { EnvoyId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { ofMs } from "../../../../kernel/time.ts";
import { usualForgetAfter, type EphemeralReport } from "../../../../protocol/ephemeral.ts";
import type { World } from "../../../context.ts";
import type { FleetWorld } from "../../world.ts";
import { silentCadences } from "../records/presence.ts";
import type { EnvoysRoom } from "../state.ts";
import type { EphemeralState, Losses } from "./ephemeral-state.ts";
import { append } from "../../../../kernel/collections.ts";
import { lastSignOf, hasSignedOff } from "./silence.ts";

const vanishedMin = 5;
const alarmLasts = { replaced: ofMs(3_600_000), atMost: ofMs(86_400_000) } as const;

export function onReturn({ losses }: EphemeralState, pattern: string, envoy: EnvoyId): void {
  const lost = losses.get(pattern);
  lost?.recent.delete(envoy);
  lost?.alarm?.envoys.delete(envoy);
}

/** Called at each sweep, before anything is forgotten. */
export function followLosses(room: EnvoysRoom, world: FleetWorld): void {
  const { served } = room;
  const { losses } = room.ephemeral;
  const { now, config } = world;
  // Machines that die at one moment are found to be offline over some intervals.
  const together = Math.max(config.forgetAfterUs ?? usualForgetAfter, 2 * silentCadences * config.checkinUs);
  const { online, lastSigns } = findAbsent(room, world);
  for (const [pattern, lost] of losses) {
    const others = online.get(pattern) ?? [];
    for (const [envoy, at] of lost.recent) if (now - at > together) lost.recent.delete(envoy);
    // One that was handed over meanwhile comes back at another bolt.
    for (const envoy of lost.alarm?.envoys ?? [])
      if (served.get(envoy) === undefined && world.machines.rowOf(envoy)?.row.reachability === "online")
        onReturn(room.ephemeral, pattern, envoy);
    const lastSign = lastSigns.get(pattern);
    if (lastSign !== undefined) raiseIfMany(lost, others.filter((since) => since <= lastSign).length, world);
    if (hasEnded(lost, others.length, world)) lost.alarm = null;
    if ((lost.alarm === null && lost.recent.size === 0) || room.ledger.log.hasBan(pattern)) losses.delete(pattern);
  }
}

interface Attendance {
  /** For each token, since when each of its online machines has been here. */
  readonly online: Map<string, number[]>;
  /** For each token that has lost machines since the last sweep, until when one of them may have lived. */
  readonly lastSigns: Map<string, number>;
}

function findAbsent(room: EnvoysRoom, { now, config }: World): Attendance {
  const { ephemeral, served } = room;
  const found: Attendance = { online: new Map(), lastSigns: new Map() };
  for (const [envoy, machine] of ephemeral.machines) {
    const { pattern, hasVanished, changedAt } = machine;
    const isOffline = served.get(envoy)?.isOffline;
    if (isOffline === false) {
      if (hasVanished) onReturn(ephemeral, pattern, envoy);
      machine.hasVanished = false;
      append(found.online, pattern, changedAt);
    } else if (isOffline === true && !hasVanished && !hasSignedOff(room, envoy) && !ephemeral.banned.has(envoy)) {
      machine.hasVanished = true;
      ephemeral.losses.getOrInsertComputed(pattern, () => ({ recent: new Map(), alarm: null })).recent.set(envoy, now);
      const livedUntil = lastSignOf(room, envoy, machine) + config.checkinUs;
      found.lastSigns.set(pattern, Math.max(livedUntil, found.lastSigns.get(pattern) ?? 0));
    }
  }
  return found;
}

/** The machines that an autoscaler has started in their place are no `survivors`. */
function raiseIfMany(lost: Losses, survivors: number, { now }: World): void {
  const of = lost.recent.size + survivors;
  if (!isMany(lost.recent.size, of)) return;
  cover("half of a token's machines vanished");
  lost.alarm = { envoys: new Set(lost.recent.keys()), of, since: now };
}

function isMany(vanished: number, of: number): boolean {
  return vanished >= vanishedMin && 2 * vanished >= of;
}

function hasEnded({ alarm }: Losses, online: number, { now }: World): boolean {
  if (alarm === null || !isMany(alarm.envoys.size, alarm.of)) return true;
  return now - alarm.since >= (2 * online > alarm.of ? alarmLasts.replaced : alarmLasts.atMost);
}

/** Null on a bolt without ephemeral machines. */
export function ephemeralReport({ ephemeral: { machines, losses } }: EnvoysRoom): EphemeralReport | null {
  if (machines.size + losses.size === 0) return null;
  const vanished = [...losses].flatMap(([pattern, { alarm }]) =>
    alarm === null ? [] : [{ pattern, vanished: alarm.envoys.size, of: alarm.of }],
  );
  return { vanished };
}
