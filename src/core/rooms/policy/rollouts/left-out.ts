/**
 * Names the machines that a finished rollout has left out. Only a machine's own bolt knows whether it was given the
 * version, and whether its failure is new. So each bolt stores a short list at the finish, and a bolt that is asked for
 * the status fetches the lists of the others once.
 */
import { refusalId } from "../../../fleet-model/run.ts";
import { append, firstTexts } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId, RowId } from "../../../kernel/id.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import {
  missingNamed,
  missingReasons,
  type MissingMachines,
  type MissingReason,
  type RolloutStatus,
} from "../../../protocol/rollouts.ts";
import { nameOf } from "../../../roster/names.ts";
import { isLost } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import type { MemberReply } from "../../gather.ts";
import { whyGone } from "../../spanner/gone-bolts.ts";
import { allBolts } from "./gate.ts";
import type { RolloutsRoom, RolloutsState } from "./state.ts";
import { failureOf, isAway, refusalOf, troubleOf, type Watch } from "./watch-state.ts";
import { failsAnew, hadFullDisk } from "./watch.ts";

type Named = MissingMachines["first"][number];

/** This bolt's list; null if it has not followed that rollout. Another bolt may ask before the finish has arrived here. */
export function missingHere(room: RolloutsRoom, of: RowId, world: PolicyWorld): MissingMachines | null {
  const { progress, own } = room.state;
  if (progress?.of !== of) return null;
  return own === null ? (progress.missing ?? null) : listMissing(room, world);
}

/**
 * Goes through all machines of the rollout that this bolt follows. One that is declared dead cannot tell which of them
 * lack the version, since others may have served them meanwhile. It names only the harm that it has seen, and without
 * any it has no list.
 */
export function listMissing(room: RolloutsRoom, world: PolicyWorld): MissingMachines | null {
  const { state, machines } = room;
  const pauses = world.pauses();
  const isOutdated = world.self !== null && isLost(world.roster.view(), world.self);
  const all = new Map<EnvoyId, Named>();
  for (const envoy of isOutdated ? [] : [...state.waiters.keys(), ...state.oldAgents]) {
    const machine = machines.get(envoy);
    if (machine === undefined) continue;
    let why: MissingReason = machine.isOffline ? "off" : "pending";
    if (state.oldAgents.has(envoy)) why = "too old";
    else if (pauses.isPaused(machine)) why = pauses.freezesOf(machine.hostname).length > 0 ? "frozen" : "held";
    all.set(envoy, { hostname: machine.hostname, why });
  }
  for (const watch of state.watches.values()) {
    const why = watch.wave === null ? null : whyUnwell(watch, room);
    if (why !== null && !(isOutdated && why === "pending")) all.set(watch.envoy, { hostname: watch.hostname, why });
  }
  return isOutdated && all.size === 0 ? null : { machines: all.size, first: firstOf(all.values()) };
}

function whyUnwell(watch: Watch, room: RolloutsRoom): MissingReason | null {
  const { machines } = room;
  const { envoy, past, appliedAt } = watch;
  const machine = machines.get(envoy);
  if (watch.phase.is === "lost" && past.hasLeftWell) return null;
  // One that has left was retired, or is on the list of its new bolt, unless it has vanished during its bake.
  if (machine === undefined) return isAway(watch) && !past.hasBaked ? "silent" : null;
  if (refusalOf(watch) !== null) return "refuses";
  if (machine.isOffline || isAway(watch)) return "silent";
  if (failureOf(watch) !== null || troubleOf(watch) === "restarting") return "failing";
  if (hadFullDisk(watch) && failsAnew(machine, watch, { room }))
    return machines.failedResources(envoy)?.includes(refusalId) === true ? "refuses" : "failing";
  return appliedAt === null ? "pending" : null;
}

function firstOf(all: Iterable<Named>): readonly Named[] {
  const names = new Map<MissingReason, Hostname[]>();
  for (const { hostname, why } of all) append(names, why, hostname);
  return missingReasons.flatMap((why) =>
    firstTexts(names.get(why) ?? [], missingNamed).map((hostname) => ({ hostname, why })),
  );
}

/** The linked bolts whose lists are not here. The status is polled, so one that gave none is left alone for a heartbeat. */
export function boltsToAsk({ missingLists }: RolloutsState, { roster, links, now, config }: World): readonly BoltId[] {
  return roster.view().members.flatMap(({ id }) => {
    const held = missingLists.get(id);
    const isDue = held === undefined || (held.missing === null && now - held.at >= config.tier1Us);
    return isDue && links.has(id) ? id : [];
  });
}

export function takeLists({ missingLists }: RolloutsState, replies: readonly MemberReply[], { now }: World): void {
  for (const { bolt, reply } of replies) {
    const missing = reply?.type === "rollout-missing" ? reply.list : null;
    missingLists.set(bolt, { at: now, missing: missing ?? missingLists.get(bolt)?.missing ?? null });
  }
}

/** The lists of all bolts together. */
export function missingInFleet(
  room: RolloutsRoom,
  of: RowId,
  world: PolicyWorld,
): Pick<RolloutStatus, "missing" | "unlistedOn"> {
  const listOf = (bolt: BoltId): MissingMachines | null =>
    bolt === world.self ? missingHere(room, of, world) : (room.state.missingLists.get(bolt)?.missing ?? null);
  const bolts = allBolts({ world });
  const lists = bolts.flatMap((bolt) => listOf(bolt) ?? []);
  const machines = lists.reduce((sum, list) => sum + list.machines, 0);
  const unlisted = bolts.filter((bolt) => listOf(bolt) === null && mayHaveMachines(bolt, world));
  return {
    ...(machines > 0 && { missing: { machines, first: firstOf(lists.flatMap(({ first }) => first)) } }),
    ...(unlisted.length > 0 && { unlistedOn: unlisted.map((bolt) => nameOf(world, bolt)).toSorted() }),
  };
}

function mayHaveMachines(bolt: BoltId, world: PolicyWorld): boolean {
  return whyGone(bolt, world) === null ? world.machines.at(bolt)?.size !== 0 : world.machines.unservedAt(bolt) !== null;
}
