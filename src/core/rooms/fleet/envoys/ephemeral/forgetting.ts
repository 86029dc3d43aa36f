/**
 * Deletes the records of ephemeral machines (EP-103). That loses no machine: one that comes back shows its receipt, as it
 * would after a restore of this bolt (PL-6). Each bolt decides for its own records. Others learn of it by its fleet.
 *
 *   on record --neither heard nor changed for `envoys.forget_after`--.
 *             --it signs off-----------------------------------------+--unless it is needed--> being deleted --> forgotten
 *             --it gives way to a newcomer (giving-way.ts)-----------+                         |
 *             --a ban names it-----------------------------------------------------------------^
 */
import type { CheckIn } from "../../../../fleet-model/agent.ts";
import { comparePlacements } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord, isEnrolling } from "../../../../fleet-model/record.ts";
import { required } from "../../../../kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { after, micros, ofMs, type Micros } from "../../../../kernel/time.ts";
import { isEphemeral, tokenPatternOf } from "../../../../pattern/ephemeral.ts";
import { usualForgetAfter } from "../../../../protocol/ephemeral.ts";
import type { CallId, World } from "../../../context.ts";
import { goneBolts } from "../../../spanner/gone-bolts.ts";
import { whyNoWrites } from "../../../storage.ts";
import { forgetRow } from "../moves/departures.ts";
import { mustWait } from "../records/record-writer.ts";
import { forgetLeft } from "../runs/fetching.ts";
import { countEnvoys } from "../runs/hours.ts";
import type { EnvoysContext, EnvoysRoom, EnvoysContinuation } from "../state.ts";
import { rememberFailed } from "../runs/failed-and-gone.ts";
import { lastNameWrites, pruneNames } from "../runs/last-names.ts";
import { followLosses, onReturn } from "./vanished.ts";
import { lastSignOf, hasSignedOff, isOfflineEphemeral, longestSilent, mayBeWatchedElsewhere } from "./silence.ts";
import type { Write } from "../../../../protocol/durable.ts";
import type { FleetWorld } from "../../world.ts";

type Forgotten = Extract<EnvoysContinuation, { type: "forgotten" }>;

/** The records that are deleted in one commit. */
const pageMax = 1_000;
const sweepEveryMax = ofMs(30_000);

/** Called for each record at a start, whenever one is stored, and when its machine repeats its enrollment. */
export function followEphemeral(room: EnvoysRoom, record: EnvoyRecord, world: World): void {
  const { ephemeral, ledger } = room;
  const { envoy, hostname, state } = record;
  const pattern = tokenPatternOf(hostname);
  const before = ephemeral.machines.get(envoy);
  ephemeral.machines.delete(envoy);
  ephemeral.banned.delete(envoy);
  if (pattern === null || state.type === "removed" || !isEphemeral(record)) return;
  const isHeard = state.type === "held";
  if (isHeard) onReturn(ephemeral, pattern, envoy);
  ephemeral.machines.set(envoy, {
    pattern,
    changedAt: world.now,
    silentSince: state.type === "moved" || ledger.isPromised(envoy) ? (before?.silentSince ?? null) : null,
    hasAsked: state.type === "moved" && before?.hasAsked === true,
    hasVanished: !isHeard && before?.hasVanished === true,
    isSignOffStored: before?.isSignOffStored === true || hasSignedOff(room, envoy),
  });
  if (ledger.log.isBanned(record)) ephemeral.banned.add(envoy);
  ephemeral.sweepAt ??= nextSweep(world);
}

/** Called when the roster has changed. */
export function followTakeovers({ ephemeral }: EnvoysRoom, { roster, now }: World): void {
  const fenced = [...roster.view().fenced.keys()].join();
  if (fenced !== ephemeral.fenced) ephemeral.takeoverAt = now;
  ephemeral.fenced = fenced;
}

/** Called when the log has a new ban. */
export function findBanned({ ephemeral, ledger }: EnvoysRoom, { now }: World): void {
  for (const envoy of ephemeral.machines.keys())
    if (ledger.log.isBanned(recordOf({ ledger }, envoy))) ephemeral.banned.add(envoy);
  if (ephemeral.sweepAt !== null) ephemeral.sweepAt = now;
}

function recordOf({ ledger }: Pick<EnvoysRoom, "ledger">, envoy: EnvoyId): EnvoyRecord {
  return required(ledger.get(envoy), "an ephemeral machine has no record").record;
}

function nextSweep({ now, config: { forgetAfterUs = usualForgetAfter, checkinUs } }: World): Micros {
  return after(now, micros(Math.min(Math.ceil(forgetAfterUs / 10), checkinUs, sweepEveryMax)));
}

/** Whether this check-in is a sign-off for this bolt to take. An agent that belongs elsewhere is sent there as usual. */
export function isSignOff({ ledger, writing }: EnvoysRoom, envoy: EnvoyId, request: CheckIn, { self }: World): boolean {
  const { hostname, held } = request;
  const record = ledger.get(envoy)?.record;
  if (held.owner !== self || writing.has(envoy) || !isEphemeral(record ?? { envoy, hostname })) return false;
  return record === undefined || comparePlacements(held, placementOf(record)) >= 0;
}

/** The answer does not wait for the disk, since the machine is shutting down. The next sweep follows at once. */
export function signOff(room: EnvoysRoom, call: CallId, envoy: EnvoyId, ctx: EnvoysContext): void {
  const machine = room.ephemeral.machines.get(envoy);
  ctx.respond(call, { type: "left" });
  if (machine === undefined) return;
  onReturn(room.ephemeral, machine.pattern, envoy);
  if (room.served.get(envoy) !== undefined) room.served.onSignedOff(envoy, ctx.world.now);
  else room.absent.heard.set(envoy, { seenMs: Math.round(ctx.world.wallMs), isOffline: true, hasSignedOff: true });
  ctx.emit({ type: "signed-off", envoy });
  room.ephemeral.sweepAt = micros(Math.min(room.ephemeral.sweepAt ?? Infinity, ctx.world.now + restOf(room)));
}

/** A sweep looks at every machine, so in a large fleet several sign-offs share one. */
function restOf({ ephemeral }: EnvoysRoom): number {
  return 20 * ephemeral.machines.size;
}

export function sweep(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { ephemeral } = room;
  const { world } = ctx;
  if (ephemeral.sweepAt === null || ephemeral.sweepAt > world.now) return;
  followLosses(room, world);
  ephemeral.offline = longestSilent(room, world);
  ephemeral.sweepAt = ephemeral.machines.size + ephemeral.losses.size === 0 ? null : nextSweep(world);
  const due = canForget(world) ? dueEnvoys(room, world) : [];
  if (due.length === pageMax) ephemeral.sweepAt = after(world.now, micros(restOf(room)));
  if (due.length > 0) forget(room, due, ctx);
  followSignOffs(room, ctx);
}

/**
 * Stores the sign-offs that a sweep could not write, before a newcomer takes one of their places. Otherwise a crash would
 * leave more machines on record than a bound allows.
 */
export function storeOwedSignOffs(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { machines, offline, signedOff } = room.ephemeral;
  const isOwed = (envoy: EnvoyId): boolean =>
    room.served.get(envoy)?.hasSignedOff === true && machines.get(envoy)?.isSignOffStored === false;
  if (signedOff > 0 && [...offline].some(isOwed)) followSignOffs(room, ctx);
}

/** Counts the machines that have signed off and are kept. Their presence is stored now, and not with the next batch. */
function followSignOffs(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { ephemeral, served, writing, pushes } = room;
  const { now, wallMs } = ctx.world;
  const before = ephemeral.signedOff;
  const canWrite = whyNoWrites(ctx.world) === null;
  const writes: Write[] = [];
  ephemeral.signedOff = 0;
  for (const [envoy, machine] of ephemeral.machines) {
    const isCounted = !ephemeral.deleting.has(envoy) && (served.get(envoy) ?? served.absent().get(envoy)) !== undefined;
    const hasLeft = isCounted ? hasSignedOff(room, envoy) : undefined;
    if (hasLeft === true) ephemeral.signedOff++;
    if (hasLeft === undefined || hasLeft === machine.isSignOffStored || !canWrite) continue;
    const presence = served.presenceOf(envoy, now, wallMs);
    if (presence === undefined || writing.has(envoy) || pushes.storing.has(envoy) || writes.length === pageMax)
      continue;
    machine.isSignOffStored = hasLeft;
    writes.push({ type: "presence", envoy, presence });
  }
  if (writes.length > 0) ctx.store(writes, [], null);
  if (ephemeral.signedOff !== before) ctx.emit({ type: "seats" });
}

export function canForget(world: World): boolean {
  return whyNoWrites(world) === null;
}

export function forget(
  room: EnvoysRoom,
  envoys: readonly EnvoyId[],
  ctx: EnvoysContext,
  forNewcomer?: Forgotten["forNewcomer"],
): void {
  for (const envoy of envoys) {
    room.writing.add(recordOf(room, envoy));
    room.ephemeral.deleting.add(envoy);
  }
  const writes = envoys.map((envoy) => ({ type: "forget", envoy }) as const);
  const records = envoys.map((envoy) => recordOf(room, envoy));
  const traces = [...lastNameWrites(room, records), ...rememberFailed(room, records, ctx.world)];
  ctx.store([...writes, ...traces], [], { type: "forgotten", envoys, ...(forNewcomer && { forNewcomer }) });
}

function dueEnvoys(room: EnvoysRoom, world: FleetWorld): EnvoyId[] {
  const { machines, banned } = room.ephemeral;
  const { forgetAfterUs = usualForgetAfter } = world.config;
  const due: EnvoyId[] = [];
  for (const [envoy, machine] of machines) {
    if (!banned.has(envoy)) {
      if (room.served.get(envoy)?.isOffline === false) continue;
      const record = recordOf(room, envoy);
      const hasLeft = hasSignedOff(room, envoy) && !mayBeWatchedElsewhere(room, envoy, world);
      const isOver = hasLeft || world.now - lastSignOf(room, envoy, machine) >= forgetAfterUs;
      if (!(isOver || hasEnrolledElsewhere(room, record, world)) || isNeeded(room, record, world)) continue;
    }
    if (!isBusy(room, envoy) && due.push(envoy) === pageMax) break;
  }
  return due;
}

/**
 * A machine that misses the answer to its enrollment asks again, and a substitute may enroll it then (EP-102). The
 * enrollment that it never takes up would count a second time, and might outrank the one that it uses.
 */
function hasEnrolledElsewhere(room: EnvoysRoom, record: EnvoyRecord, world: World): boolean {
  if (!isEnrolling(record.state) || !isOfflineEphemeral(room, record.envoy, world)) return false;
  return [...world.links].some((bolt) => room.reportedBy(bolt)?.get(record) !== undefined);
}

/** Whether there is a reason not to forget an offline machine now. */
export function isKept(room: EnvoysRoom, envoy: EnvoyId, world: World): boolean {
  return isBusy(room, envoy) || isNeeded(room, recordOf(room, envoy), world);
}

/**
 * A rollout needs the machines that its version may have harmed. And while the fleet of a gone or fenced bolt lists a
 * machine, only the record here says that it has found another bolt. A fenced one asks for that when it is back.
 */
function isNeeded({ reportedBy, deliveries }: EnvoysRoom, record: EnvoyRecord, world: World): boolean {
  if (deliveries.needs(record.envoy)) {
    cover("an ephemeral machine was kept for a rollout");
    return true;
  }
  const isListedBy = (bolt: BoltId): boolean => bolt !== world.self && reportedBy(bolt)?.get(record) !== undefined;
  return record.state.type === "held" && [...goneBolts(world), ...world.roster.view().fenced.keys()].some(isListedBy);
}

/** Whether work is under way whose end would write of the envoy again. */
function isBusy(room: EnvoysRoom, envoy: EnvoyId): boolean {
  const { offers, runs, pushes, removals } = room;
  const works = [offers, runs.storing, runs.wanted, runs.fetches, pushes.storing, removals.overruled];
  return mustWait(room, envoy) || works.some((work) => work.has(envoy));
}

export function endDeleting({ writing, ephemeral }: EnvoysRoom, envoys: readonly EnvoyId[]): void {
  for (const envoy of envoys) {
    writing.remove(envoy);
    ephemeral.deleting.delete(envoy);
  }
}

/** Called when the records are off the disk. */
export function onForgotten(room: EnvoysRoom, { envoys, forNewcomer }: Forgotten, ctx: EnvoysContext): void {
  const { ephemeral, runs, pair } = room;
  const byEnvoy = [
    ephemeral.machines,
    ephemeral.banned,
    ephemeral.offline,
    runs.failures,
    runs.askedAgain,
    runs.asked,
    pair.informed,
    room.runPace,
    room.factsPace,
    room.duplicates,
    room.unconfirmed,
    room.moves.refused,
    room.removals.overruled,
    room.handed.machines,
    room.absent.heard,
    room.absent.awaited,
    ...pair.asking.values(),
  ];
  endDeleting(room, envoys);
  for (const envoy of envoys) {
    const record = recordOf(room, envoy);
    if (record.state.type !== "moved") logForgotten(room, record, forNewcomer !== undefined, ctx);
    forgetRow(room, envoy);
    room.ledger.forget(record);
    room.served.forget(record);
    room.ownFleet.markDirty(envoy);
    forgetLeft(runs, envoy, ctx.world);
    for (const kept of byEnvoy) kept.delete(envoy);
  }
  countEnvoys(room, ctx.world);
  pruneNames(room, ctx);
  ctx.emit({ type: "forgotten", envoys });
  if (forNewcomer === undefined || forNewcomer.call === null) return;
  // The peer counts the freed seat until it has this bolt's next heartbeat.
  ctx.emit({ type: "moved" });
  ctx.emit({ type: "seats" });
  ctx.respond(forNewcomer.call, { type: "accepted" });
}

/** The log is the only trace of the machine from now on, beside its runs. */
function logForgotten(room: EnvoysRoom, { envoy, hostname }: EnvoyRecord, gaveWay: boolean, ctx: EnvoysContext): void {
  const { ephemeral, served } = room;
  const silence = gaveWay ? "was not heard, and gave way to a new machine" : "was not heard";
  const why = ephemeral.banned.has(envoy) ? "is banned" : hasSignedOff(room, envoy) ? "has left" : silence;
  const addresses = served.get(envoy)?.facts?.addresses ?? "";
  const detail = `${hostname} (${envoy})${addresses === "" ? "" : ` at ${addresses}`} ${why}`;
  ctx.note({ what: "envoy-forgotten", detail });
}
