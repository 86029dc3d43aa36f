/**
 * The source's part after a hand-over. It asks the target which machines it lists and which have arrived, and sends the
 * last state of the others along. A machine leaves this bolt's fleet only when the other bolts can have its new row, so
 * that no list lacks it. While both rows exist, the higher placement counts (ranking.ts).
 *
 *   unlisted --the target lists it--> leaving --announced to all bolts--> a second later: in the target's fleet alone
 *       ^-----------------------------the target has lost it with its disk---------------------------------'
 */
import { fleetRow, rowWithHealth } from "../../../../fleet-model/fleet-row.ts";
import { compareHeights } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { noHealth } from "../../../../fleet-model/run.ts";
import { append } from "../../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { after, micros, ofMs, type Micros } from "../../../../kernel/time.ts";
import type { HandedOverEnvoy } from "../../../../protocol/moving.ts";
import type { CallOutcome, World } from "../../../context.ts";
import { hasPush, remember } from "../push/push.ts";
import { countAbsent } from "../records/absent.ts";
import { arrivedState } from "../records/placement-transitions.ts";
import { writeRecords } from "../records/record-writer.ts";
import { countEnvoys } from "../runs/hours.ts";
import { envoysLimits, type EnvoysContext, type EnvoysContinuation, type EnvoysRoom } from "../state.ts";
import { isOfRecord } from "./handed.ts";
import { departureBy } from "./last-state.ts";
import { isOffline } from "./offline.ts";

type Question = Extract<EnvoysContinuation, { type: "arrivals" }>;

/** A connected agent arrives sooner, so its target stores nothing for the way. */
const firstPause = ofMs(200);
/** The time between two announcements, in which the other bolts refresh their copies. */
const announceGap = ofMs(1_000);
/** A machine that no bolt has listed or heard for so long after its hand-over is offline. */
const unheardAfter = ofMs(5_000);
/** An operator's answer waits so long for the target to list the machine. */
const orderTimeout = ofMs(3_000);
/** The bytes of a question, and more than one envoy takes in it without its texts. */
const questionBytes = 56_000;
const envoyBytes = { bare: 100, withState: 220 };

/** Follows a record that has been stored. Called before it enters the ledger. */
export function followHanded(room: EnvoysRoom, record: EnvoyRecord, ctx: EnvoysContext): void {
  const { handed, ledger, served } = room;
  const { envoy, state } = record;
  const { now, self } = ctx.world;
  const before = ledger.get(envoy)?.record;
  const departure = departureBy(room, record, ctx.world);
  const earlier = handed.machines.get(envoy);
  if (departure !== null && before !== undefined) {
    const wasOffline = served.get(envoy)?.isOffline ?? true;
    handed.machines.set(envoy, departure);
    handed.unlisted.set(envoy, rowWithHealth({ ...before, ...placementOf(before) }, departure.health, wasOffline));
    handed.untold.add(envoy);
    askSoon(room, now);
  } else if (earlier !== undefined && !isOfRecord(earlier, record)) {
    handed.machines.delete(envoy);
    if (state.type === "moved" || state.type === "granted") release(room, envoy, earlier.to.owner, now);
    // An agent reports its last run a moment after it has arrived.
    else if (self !== null) announce(room, self, after(now, firstPause));
  }
  if (state.type === "held" || state.type === "removed") forgetRow(room, envoy);
}

export function forgetRow({ handed }: EnvoysRoom, envoy: EnvoyId): void {
  for (const kept of [handed.unlisted, handed.untold, handed.leaving]) kept.delete(envoy);
}

/** Takes up the hand-overs on disk, except for the machines that a copy of another fleet has. */
export function resumeDepartures(room: EnvoysRoom, ctx: EnvoysContext): void {
  if (room.handed.resumeAt === null) return;
  room.handed.resumeAt = null;
  const lacking = [...room.ledger.underwayEnvoys()].filter(({ envoy, to }) => {
    const row = ctx.world.machines.rowOf(envoy)?.row;
    return row === undefined || compareHeights(row, to) < 0;
  });
  changeRows(room, ctx, () => lacking.forEach(({ envoy }) => takeBack(room, envoy)));
  askSoon(room, ctx.world.now);
}

/** Lists a machine here again, one step below its placement at the target. */
function takeBack(room: EnvoysRoom, envoy: EnvoyId): void {
  const record = room.ledger.get(envoy)?.record;
  const departure = room.handed.machines.get(envoy);
  if (record === undefined || departure?.from !== null || room.handed.unlisted.has(envoy)) return;
  const { fence, generation } = departure.to;
  const row = rowWithHealth({ ...record, fence, generation: Math.max(0, generation - 1) }, departure.health, true);
  room.handed.machines.set(envoy, { ...departure, areRunsFetched: false });
  room.handed.leaving.delete(envoy);
  room.handed.unlisted.set(envoy, row);
  room.handed.untold.add(envoy);
  recount(room, record);
}

/** Stops counting a machine that `bolt` lists. */
function release(room: EnvoysRoom, envoy: EnvoyId, bolt: BoltId, now: Micros): void {
  const row = room.handed.unlisted.get(envoy);
  const record = room.ledger.get(envoy)?.record;
  if (row === undefined || record === undefined) return;
  forgetRow(room, envoy);
  room.handed.leaving.set(envoy, { row, isAnnounced: false });
  remember(room.pushes.gone, envoy, bolt, now);
  announce(room, bolt, now);
  recount(room, record);
}

/** Follows a change of a row that no record has caused. */
export function recount(room: EnvoysRoom, record: EnvoyRecord): void {
  countAbsent(room, record);
  room.ownFleet.markDirty(record.envoy);
}

/** Makes changes of rows, and tells the other rooms once if the counters have changed. */
export function changeRows(room: EnvoysRoom, ctx: EnvoysContext, change: () => void): void {
  const before = room.served.counters();
  change();
  if (room.served.counters() === before) return;
  countEnvoys(room, ctx.world);
  ctx.emit({ type: "seats" });
  ctx.emit({ type: "moved" });
}

function announce({ handed }: EnvoysRoom, bolt: BoltId, at: Micros): void {
  handed.changed.add(bolt);
  handed.announceAt ??= micros(Math.max(at, handed.quietUntil));
}

/** Drops the rows of the last announcement, and has all bolts refresh their copies of the fleets that have changed. */
export function continueAnnouncing(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { handed } = room;
  const { now, self, links, roster } = ctx.world;
  if (handed.announceAt === null || handed.announceAt > now) return;
  for (const [envoy, { row, isAnnounced }] of handed.leaving) {
    if (isAnnounced) handed.leaving.delete(envoy);
    else handed.leaving.set(envoy, { row, isAnnounced: true });
    room.ownFleet.markDirty(envoy);
  }
  const bolts = [...new Set([...handed.changed, ...(self === null ? [] : [self])])];
  handed.changed.clear();
  handed.quietUntil = after(now, announceGap);
  handed.announceAt = handed.leaving.size === 0 ? null : handed.quietUntil;
  ctx.emit({ type: "fleets-changed", bolts });
  ctx.emit({ type: "seats" });
  ctx.emit({ type: "moved" });
  for (const { id } of roster.view().members)
    if (links.has(id)) ctx.call({ bolt: id }, { type: "fleets-changed", bolts }, unheardAfter, null);
}

/** Has the targets asked after a short pause, and then at ever longer ones. */
export function askSoon({ handed, ledger }: EnvoysRoom, now: Micros): void {
  if (handed.untold.size + ledger.underway() === 0) return;
  handed.pause = firstPause;
  handed.askAt = micros(Math.min(handed.askAt ?? Infinity, now + firstPause));
}

/**
 * Asks each target about a page of its machines, at least once an interval. If a target cannot be reached, its agents may
 * have gone to other bolts, so a random linked bolt is asked instead.
 */
export function askTargets(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { handed, ledger } = room;
  const { now, links, config, roster } = ctx.world;
  if (handed.askAt === null || handed.askAt > now) return;
  const targets = ledger.targets();
  handed.askAt = targets.length === 0 ? null : after(now, handed.pause);
  handed.pause = micros(Math.min(2 * handed.pause, config.tier1Us));
  changeRows(room, ctx, () => markUnheard(room, now));
  const urgent = urgentByTarget(room, ctx.world);
  const others = roster.view().members.flatMap(({ id }) => (links.has(id) ? [id] : []));
  for (const target of targets) {
    const bolt = links.has(target) ? target : ctx.random.pick(others);
    if (bolt === undefined || room.arrivalChecks.has(target)) continue;
    // The page begins at a random place, or machines that never arrive could fill every page.
    const page = ledger.underwayTo(target, envoysLimits.arrivals, (count) => ctx.random.below(count));
    const first = urgent.get(target) ?? [];
    const named = new Set(first.map(({ envoy }) => envoy));
    const envoys = [...first, ...page.filter(({ envoy }) => !named.has(envoy))];
    room.arrivalChecks.add(target);
    ask(room, envoys.slice(0, envoysLimits.arrivals), { bolt, target }, ctx);
  }
}

/**
 * The machines that a target was not told of, and then the offline ones for whose runs a drain waits. Those get at most
 * half of a question, since a target may never report them.
 */
function urgentByTarget(room: EnvoysRoom, world: World): Map<BoltId, HandedOverEnvoy[]> {
  const { untold, machines } = room.handed;
  const urgent = new Map<BoltId, HandedOverEnvoy[]>();
  for (const envoy of untold) {
    const to = machines.get(envoy)?.to;
    if (to !== undefined) append(urgent, to.owner, { envoy, to });
  }
  if (room.moves.drain === null) return urgent;
  for (const [envoy, { to, from, areRunsFetched = false }] of machines) {
    const isFull = 2 * (urgent.get(to.owner)?.length ?? 0) >= envoysLimits.arrivals;
    if (isFull || areRunsFetched || from !== null || untold.has(envoy)) continue;
    if (isOffline(room, envoy, world)) append(urgent, to.owner, { envoy, to });
  }
  return urgent;
}

function markUnheard(room: EnvoysRoom, now: Micros): void {
  const { unlisted, machines } = room.handed;
  for (const [envoy, row] of unlisted) {
    const record = room.ledger.get(envoy)?.record;
    const isLate = now - (machines.get(envoy)?.at ?? 0) >= unheardAfter;
    if (row.reachability === "offline" || !isLate || record === undefined) continue;
    unlisted.set(envoy, fleetRow({ ...row, reachability: "offline" }));
    recount(room, record);
  }
}

/** Has the target list a machine that an operator has moved, so that the next command finds it there. */
export function askForOrder(room: EnvoysRoom, order: NonNullable<Question["order"]>, ctx: EnvoysContext): void {
  const to = placementOf(order.record);
  ask(room, [{ envoy: order.record.envoy, to }], { bolt: to.owner, target: to.owner, order }, ctx);
}

/** Asks `bolt` about as many of the envoys as fit a message. */
function ask(
  room: EnvoysRoom,
  wanted: readonly HandedOverEnvoy[],
  question: Omit<Question, "type" | "envoys">,
  ctx: EnvoysContext,
): void {
  const { bolt, target, order } = question;
  const envoys: HandedOverEnvoy[] = [];
  let bytes = 0;
  for (const { envoy, to } of wanted) {
    const handed = bolt === target && room.handed.unlisted.has(envoy) ? room.handed.machines.get(envoy) : undefined;
    const { health = noHealth, sinceMs = 0, agent, facts } = handed ?? {};
    bytes += handed === undefined ? envoyBytes.bare : envoyBytes.withState + JSON.stringify([agent, facts]).length;
    if (bytes > questionBytes) break;
    const isPushed = hasPush(room, envoy) || undefined;
    const last = handed && { health, heard: room.absent.heard.get(envoy), agent, facts, sinceMs, isPushed };
    envoys.push({ envoy, to, ...(last && { last }) });
  }
  const timeout = order === undefined ? ctx.world.config.tier1Us : orderTimeout;
  const asked = { ...question, type: "arrivals", forCall: order?.caller.call ?? null, envoys } as const;
  ctx.call({ bolt }, { type: "arrived", envoys }, timeout, asked);
}

export function onAsked(room: EnvoysRoom, question: Question, outcome: CallOutcome, ctx: EnvoysContext): void {
  const { handed } = room;
  const { bolt, target } = question;
  if (question.order === undefined) room.arrivalChecks.delete(target);
  if (!outcome.ok || outcome.reply.type !== "arrived") return;
  const arrived = new Set(outcome.reply.envoys);
  const listed = new Set(outcome.reply.listed);
  // For 0.7.0, which names none: a drain then waits until the machines arrive.
  const fetched = new Set(outcome.reply.fetched);
  let hasNewRuns = false;
  const untoldBefore = handed.untold.size;
  const ended: EnvoyRecord[] = [];
  for (const { envoy, to, last } of question.envoys) {
    const record = room.ledger.get(envoy)?.record;
    if (record === undefined || !isOfRecord({ to, from: null, sinceMs: 0 }, record)) continue;
    if (last !== undefined) handed.untold.delete(envoy);
    const isListed = arrived.has(envoy) || listed.has(envoy);
    const isLost = !isListed && bolt === target && last === undefined && !handed.unlisted.has(envoy);
    // A target that has forgotten an ephemeral machine will never say that it has arrived.
    const hasEnded = arrived.has(envoy) || (isLost && room.ephemeral.machines.has(envoy));
    if (isListed) release(room, envoy, bolt, ctx.world.now);
    const departure = handed.machines.get(envoy);
    if (fetched.has(envoy) && departure !== undefined && departure.areRunsFetched !== true) {
      handed.machines.set(envoy, { ...departure, areRunsFetched: true });
      hasNewRuns = room.moves.drain !== null;
    }
    if (hasEnded && !room.writing.has(envoy)) ended.push({ ...record, state: arrivedState(to) });
    else if (isLost && !hasEnded) takeBack(room, envoy);
  }
  if (ctx.world.storeFailed === null) writeRecords(room, ended, ctx);
  const isTelling = handed.untold.size > 0 && handed.untold.size !== untoldBefore;
  if (ended.length > 0 || isTelling || hasNewRuns) askSoon(room, ctx.world.now);
  if (hasNewRuns) ctx.emit({ type: "seats" });
  if (2 * ended.length >= envoysLimits.arrivals) handed.askAt = after(ctx.world.now, ofMs(20));
}
