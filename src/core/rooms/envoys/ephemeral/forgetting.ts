/**
 * Deletes the records of ephemeral machines (EP-103). That loses no machine: one that comes back shows its receipt, as it
 * would after a restore of this bolt (PL-6). Each bolt decides for its own records, and tells nobody but by its fleet.
 *
 *   on record --neither heard nor changed for `envoys.forget_after`--.
 *             --it signs off-----------------------------------------+--unless it is needed--> being deleted --> forgotten
 *             --a ban names it-----------------------------------------------------------------^
 */
import type { CheckIn } from "../../../fleet-model/agent.ts";
import { comparePlacements } from "../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import { required } from "../../../kernel/assert.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { after, micros, ofMs, type Micros } from "../../../kernel/time.ts";
import { isEphemeral, tokenPatternOf } from "../../../pattern/ephemeral.ts";
import { usualForgetAfter } from "../../../protocol/ephemeral.ts";
import type { CallId, World } from "../../context.ts";
import { goneBolts } from "../../gone-bolts.ts";
import { whyNoWrites } from "../../storage.ts";
import { noteForgotten } from "../moves/move-notices.ts";
import { mustWait } from "../records/record-writer.ts";
import { forgetLeft } from "../runs/fetching.ts";
import { countEnvoys } from "../runs/hours.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { oldStandby } from "./old-bolts.ts";
import { followLosses, lastSignOf, onReturn } from "./vanished.ts";
import { rememberFailed } from "../runs/failed-and-gone.ts";
import { lastNameWrites, pruneNames } from "../runs/last-names.ts";

/** The records that are deleted in one commit. */
const pageMax = 1_000;
const sweepEveryMax = ofMs(30_000);

/** Called for each record at a start, and whenever one is stored. */
export function followEphemeral({ ephemeral, ledger }: EnvoysRoom, record: EnvoyRecord, world: World): void {
  const { envoy, hostname, state } = record;
  const pattern = tokenPatternOf(hostname);
  const { absence = null } = ephemeral.machines.get(envoy) ?? {};
  ephemeral.machines.delete(envoy);
  ephemeral.banned.delete(envoy);
  if (pattern === null || state.type === "removed" || !isEphemeral(record)) return;
  const isHeard = state.type === "held";
  if (isHeard) onReturn(ephemeral, pattern, envoy);
  ephemeral.machines.set(envoy, { pattern, changedAt: world.now, absence: isHeard ? null : absence });
  if (ledger.log.isBanned(record)) ephemeral.banned.add(envoy);
  ephemeral.sweepAt ??= nextSweep(world);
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

/** The answer does not wait for the disk, since the machine is shutting down. After a crash its time simply runs out. */
export function signOff(room: EnvoysRoom, call: CallId, envoy: EnvoyId, ctx: EnvoysContext): void {
  const machine = room.ephemeral.machines.get(envoy);
  ctx.respond(call, { type: "left" });
  if (machine === undefined) return;
  machine.absence = "left";
  onReturn(room.ephemeral, machine.pattern, envoy);
  room.served.onSignedOff(envoy, ctx.world.now);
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
  ephemeral.sweepAt = ephemeral.machines.size + ephemeral.losses.size === 0 ? null : nextSweep(world);
  if (whyNoWrites(world) === null && oldStandby(world) === null) deleteDue(room, ctx);
  const before = ephemeral.signedOff;
  ephemeral.signedOff = 0;
  for (const [envoy, { absence }] of ephemeral.machines)
    if (absence === "left" && room.served.get(envoy) !== undefined && !ephemeral.deleting.has(envoy))
      ephemeral.signedOff++;
  if (ephemeral.signedOff !== before) ctx.emit({ type: "seats" });
}

function deleteDue(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { ephemeral } = room;
  const { world } = ctx;
  const envoys = dueEnvoys(room, world);
  if (envoys.length === 0) return;
  if (envoys.length === pageMax) ephemeral.sweepAt = after(world.now, micros(restOf(room)));
  for (const envoy of envoys) {
    room.writing.add(recordOf(room, envoy));
    ephemeral.deleting.add(envoy);
  }
  const writes = envoys.map((envoy) => ({ type: "forget", envoy }) as const);
  const records = envoys.map((envoy) => recordOf(room, envoy));
  const traces = [...lastNameWrites(room, records), ...rememberFailed(room, records, ctx.world)];
  ctx.store([...writes, ...traces], [], { type: "forgotten", envoys });
}

function dueEnvoys(room: EnvoysRoom, world: World): EnvoyId[] {
  const { machines, banned } = room.ephemeral;
  const { forgetAfterUs = usualForgetAfter } = world.config;
  const due: EnvoyId[] = [];
  for (const [envoy, machine] of machines) {
    if (!banned.has(envoy)) {
      if (room.served.get(envoy)?.isOffline === false) continue;
      const isOver = machine.absence === "left" || world.now - lastSignOf(room, envoy, machine) >= forgetAfterUs;
      if (!isOver || isNeeded(room, recordOf(room, envoy), world)) continue;
    }
    if (!isBusy(room, envoy) && due.push(envoy) === pageMax) break;
  }
  return due;
}

/**
 * A rollout needs the machines that its version may have harmed. And while the last fleet of a gone bolt lists a machine,
 * only the record here says that it has found another bolt.
 */
function isNeeded({ claimedBy }: EnvoysRoom, record: EnvoyRecord, world: World): boolean {
  if (world.isSuspect(record.envoy)) {
    cover("an ephemeral machine was kept for a rollout");
    return true;
  }
  return record.state.type === "held" && goneBolts(world).some((bolt) => claimedBy(bolt)?.get(record) !== undefined);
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
export function onForgotten(room: EnvoysRoom, envoys: readonly EnvoyId[], ctx: EnvoysContext): void {
  const { ephemeral, runs, pair } = room;
  const byEnvoy = [
    ephemeral.machines,
    ephemeral.banned,
    runs.failures,
    runs.askedAgain,
    runs.asked,
    pair.informed,
    room.runPace,
    room.factsPace,
    room.ahead,
    room.duplicates,
    room.moves.refused,
    room.removals.overruled,
    room.absent.heard,
    room.absent.awaited,
    ...pair.asking.values(),
  ];
  endDeleting(room, envoys);
  for (const envoy of envoys) {
    const record = recordOf(room, envoy);
    if (record.state.type !== "moved") logForgotten(room, record, ctx);
    noteForgotten(room, record, ctx.world);
    room.ledger.forget(record);
    room.served.forget(record);
    room.ownFleet.markDirty(envoy);
    forgetLeft(runs, envoy, ctx.world);
    for (const kept of byEnvoy) kept.delete(envoy);
  }
  countEnvoys(room, ctx.world);
  pruneNames(room, ctx);
  ctx.emit({ type: "forgotten", envoys });
}

/** The log is the only trace of the machine from now on, beside its runs. */
function logForgotten({ ephemeral, served }: EnvoysRoom, { envoy, hostname }: EnvoyRecord, ctx: EnvoysContext): void {
  const hasLeft = ephemeral.machines.get(envoy)?.absence === "left";
  const why = ephemeral.banned.has(envoy) ? "is banned" : hasLeft ? "has left" : "was not heard";
  const addresses = served.get(envoy)?.facts?.addresses ?? "";
  const detail = `${hostname} (${envoy})${addresses === "" ? "" : ` at ${addresses}`} ${why}`;
  ctx.note({ what: "envoy-forgotten", detail });
}
