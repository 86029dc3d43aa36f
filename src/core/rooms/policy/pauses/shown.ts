/**
 * Follows what machines say of their holds. An agent shows its holds at each check-in: that confirms an ordered one, and
 * is all that bolts learn of one that was given on the machine. Each bolt stores the first of them, since a held machine
 * may be off when it restarts, and tells all others.
 */
import { levelOfAgent } from "../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import { holdLevel } from "../../../fleet-model/pauses.ts";
import type { CheckInDetails } from "../../../fleet-model/rollout.ts";
import { append } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { after, earliest, ofMs } from "../../../kernel/time.ts";
import { shownHoldsMax, type ShownHold } from "../../../protocol/pauses.ts";
import { byClock, fromMessage, isInForce } from "../../../roster/pause-rows.ts";
import type { World } from "../../context.ts";
import { whyGone } from "../../spanner/gone-bolts.ts";
import { standingOf } from "./standing.ts";
import { listWrites, type PausesContext, type PausesRoom, type PausesState } from "./state.ts";

const timeout = ofMs(5_000);
/** Changes within this time are told together. It is as much longer for every fifty bolts. */
const gatherMs = 200;
/** An end that differs by no more than this from the known one is the same, seen through a slower answer. */
const slackMs = 20_000;

export function noteShown(
  state: PausesState,
  { envoy, hostname }: FleetKey,
  { holds = [], software }: CheckInDetails,
  ctx: PausesContext,
): void {
  const { world } = ctx;
  const isTooOld = levelOfAgent(software) < holdLevel;
  const pauses = isTooOld
    ? (standingOf(state, world).holds.get(envoy) ?? []).slice(-1).map((hold) => byClock(hold, 0, 0))
    : holds.map((hold) => fromMessage(hold, world.wallMs));
  const before = state.shown.get(envoy) ?? [];
  const shown = pauses.map((pause): ShownHold => ({ ...pause, envoy, hostname, isTooOld }));
  if (before.length === shown.length && shown.every((hold, at) => isSame(hold, before[at]))) return;
  if (shown.length === 0) state.shown.delete(envoy);
  else state.shown.set(envoy, shown);
  // Nothing else records a machine's own hold, and the machine may be switched off at once, so that does not wait.
  if (state.shown.size <= shownHoldsMax && shown.some(isOwn)) storeIfNew(state, firstShown(state), ctx);
  tellSoon(state, world);
}

function isOwn({ kind }: ShownHold): boolean {
  return kind === "own-hold";
}

/** Rows tell of the ordered holds, so those of the machines themselves come first. */
function firstShown({ shown }: PausesState): ShownHold[] {
  return [...shown.values()]
    .flat()
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
    .slice(0, shownHoldsMax);
}

function storeIfNew(state: PausesState, holds: readonly ShownHold[], ctx: PausesContext): void {
  const writes = listWrites("shown-holds", state.stored, holds);
  if (writes.length === 0 || ctx.world.storeFailed !== null) return;
  state.stored = holds;
  ctx.store(writes, [], null);
}

function isSame(a: ShownHold, b: ShownHold | undefined): boolean {
  const isNear = Math.abs((a.untilMs ?? 0) - (b?.untilMs ?? 0)) <= slackMs;
  return a.id === b?.id && a.hostname === b.hostname && a.isTooOld === b.isTooOld && isNear;
}

export function tellSoon(state: PausesState, { now, links }: World): void {
  const soon = after(now, ofMs(gatherMs * (1 + Math.floor(links.size / 50))));
  state.tellAt = earliest(state.tellAt ?? undefined, soon) ?? soon;
}

/** Forgets the holds that are over, or whose machines have left, and stores and tells the others if that is news. */
export function tellIfNew({ state, machines }: PausesRoom, ctx: PausesContext): void {
  const { world } = ctx;
  for (const [envoy, holds] of state.shown)
    if (machines.get(envoy) === undefined || !holds.some((hold) => isInForce(hold, world.wallMs)))
      state.shown.delete(envoy);
  state.tellAt = state.shown.size === 0 ? null : after(world.now, world.config.checkinUs);
  const told = firstShown(state);
  storeIfNew(state, told, ctx);
  if (listWrites("shown-holds", state.told, told).length === 0) return;
  state.told = told;
  for (const bolt of [...world.links].sort()) tell(state, bolt, ctx);
}

export function tell({ told }: PausesState, bolt: BoltId, ctx: PausesContext): void {
  const holds = told.map((hold) => ({ ...hold, ...byClock(hold, ctx.world.wallMs, 0) }));
  ctx.call({ bolt }, { type: "shown-holds", holds }, timeout, null);
}

export function takeShown(state: PausesState, from: BoltId, holds: readonly ShownHold[], { wallMs }: World): void {
  const timed = holds.map((hold) => ({ ...hold, ...fromMessage(hold, wallMs) }));
  if (timed.length === 0) state.shownElsewhere.delete(from);
  else state.shownElsewhere.set(from, timed);
}

/** The holds in force that machines have shown, by their keys. Of a machine that is here, other bolts know no better. */
export function shownHolds({ state, machines }: PausesRoom, world: World): ReadonlyMap<EnvoyId, readonly ShownHold[]> {
  const isHere = ({ envoy }: ShownHold): boolean => machines.get(envoy) !== undefined;
  // A silent bolt comes last, because it may have told of a machine that has left it under another hostname since.
  const told = [...state.shownElsewhere].sort(([a], [b]) => Number(world.links.has(b)) - Number(world.links.has(a)));
  const others = told.flatMap(([bolt, holds]) => (whyGone(bolt, world) === null ? holds : []));
  const all = [...[...state.shown.values()].flat().filter(isHere), ...others.filter((hold) => !isHere(hold))];
  const byEnvoy = new Map<EnvoyId, ShownHold[]>();
  for (const hold of all) if (isInForce(hold, world.wallMs)) append(byEnvoy, hold.envoy, hold);
  return byEnvoy;
}
