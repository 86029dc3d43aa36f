/**
 * Pushes: envoys are to check in and apply their policy now. A push is stored first, then the agent is told over its
 * open stream, and each of its check-ins is answered with the push until it has arrived (CV-13). A job takes its
 * envoys page by page, so that no step takes long.
 *
 *   left --page--> being stored --stored--> sent --acknowledged, or not--> counted      all counted: answered
 *
 * A job has no time limit: each page ends within the time that an agent has to acknowledge.
 *
 * A request for one bolt is carried out there. One for envoys by name or pattern goes to all members, because only the
 * bolt that serves an envoy knows that; the operator is answered when all have replied.
 */
import { boltGone } from "../../../../fleet-model/agent.ts";
import { type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { assertNever } from "../../../../kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { Refusal, RefusalCode } from "../../../../kernel/refusal.ts";
import { ofMs, toMs, type Micros } from "../../../../kernel/time.ts";
import { matches, parsePattern } from "../../../../pattern/glob.ts";
import type { AdminRequest } from "../../../../protocol/admin.ts";
import type { StoreFailure } from "../../../../protocol/durable.ts";
import {
  mergePushReports,
  emptyPushReport,
  pushLimits,
  type PushSelection,
  type PushReport,
  type PushResult,
  type PushedEnvoy,
} from "../../../../protocol/push.ts";
import { limitOf } from "../../../../protocol/tiny-limits.ts";
import { findBolt, nameOf } from "../../../../roster/names.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { CallId } from "../../../context.ts";
import type { MemberReply } from "../../../gather.ts";
import { failedLaterWrite, failedWrite, whyNoWrites } from "../../../storage.ts";
import { findEnvoy } from "../records/ledger.ts";
import { isFormerName } from "../../former-names.ts";
import { lastKnown } from "../records/lookup.ts";
import * as refusals from "../refusals.ts";
import {
  refuse,
  type EnvoysRoom,
  type EnvoysContinuation,
  type EnvoysContext,
  type PushCaller,
  type PushJob,
  type PushOptions,
  type OperatorCaller,
} from "../state.ts";
import type { FleetWorld } from "../../world.ts";

type StoredPage = Extract<EnvoysContinuation, { type: "push-stored" }>;

/** Time for an agent to acknowledge. */
export const pushTimeout: Micros = ofMs(5_000);
/** Envoys checked in one step, and under way at once. */
const pageMax = 500;

/** Starts a push of envoys that this bolt lists. */
export function push(room: EnvoysRoom, caller: PushCaller, { choice, dryRun }: PushOptions, ctx: EnvoysContext): void {
  const noWrites = whyNoWrites(ctx.world);
  if (noWrites !== null) return refusePush(caller, noWrites, ctx);
  if (room.pushes.jobs.size >= pushLimits.jobs) return refusePush(caller, refusals.busy, ctx);
  const { left, unknown } = chosenBy(room, choice);
  const job: PushJob = {
    caller,
    dryRun,
    pattern: choice.type === "pattern" ? choice.pattern : null,
    left,
    underway: 0,
    counts: { delivered: 0, queued: 0, unreachable: 0 },
    envoys: [],
    unknown,
  };
  const number = room.pushes.next++;
  room.pushes.jobs.set(number, job);
  storeNextPage(room, number, job, ctx);
}

/** Goes on with all jobs that have a page to store. */
export function continuePushes(room: EnvoysRoom, ctx: EnvoysContext): void {
  for (const [number, job] of room.pushes.jobs) if (isReady(job)) storeNextPage(room, number, job, ctx);
}

/** Whether any job has a page to store. */
export function isPushDue({ pushes }: EnvoysRoom): boolean {
  if (pushes.jobs.size === 0) return false;
  for (const job of pushes.jobs.values()) if (isReady(job)) return true;
  return false;
}

/** Sends the pushes of a page that is on disk. */
export function onPushStored(room: EnvoysRoom, number: number, envoys: readonly EnvoyId[], ctx: EnvoysContext): void {
  const job = room.pushes.jobs.get(number);
  const { now } = ctx.world;
  for (const envoy of envoys) {
    room.pushes.storing.delete(envoy);
    room.served.setPushed(envoy, true, now);
    if (job !== undefined) ctx.push(envoy, pushTimeout, { type: "pushed", job: number, envoy });
  }
}

/** Pushes machines for a rollout. Nothing waits for the disk, since the rollouts room asks again after a restart. */
export function pushForRetry(room: EnvoysRoom, envoys: readonly EnvoyId[], ctx: EnvoysContext): void {
  for (const envoy of envoys) {
    room.served.setPushed(envoy, true, ctx.world.now);
    ctx.push(envoy, pushTimeout, null);
  }
}

export function onPushNotStored(
  room: EnvoysRoom,
  { job: number, envoys }: StoredPage,
  why: StoreFailure,
  ctx: EnvoysContext,
): void {
  for (const envoy of envoys) room.pushes.storing.delete(envoy);
  const job = room.pushes.jobs.get(number);
  room.pushes.jobs.delete(number);
  if (job === undefined) return;
  const isOnlyPage = job.underway === envoys.length && Object.values(job.counts).every((count) => count === 0);
  refusePush(job.caller, isOnlyPage ? failedWrite(why) : failedLaterWrite(why), ctx);
}

/** Counts a push that the agent has acknowledged, or has not. */
export function onPushTried(
  room: EnvoysRoom,
  number: number,
  envoy: EnvoyId,
  isDelivered: boolean,
  ctx: EnvoysContext,
): void {
  const job = room.pushes.jobs.get(number);
  if (job === undefined) return;
  count(room, job, envoy, isDelivered);
  answerIfDone(room, number, job, ctx);
}

/** Stores the next page of a job. */
function storeNextPage(room: EnvoysRoom, number: number, job: PushJob, ctx: EnvoysContext): void {
  const page = job.left.splice(-limitOf(ctx.world.config, "envoy-page", pageMax)).reverse();
  const envoys = page.filter((envoy) => isChosen(room, job, envoy) && !room.ephemeral.deleting.has(envoy));
  job.underway += envoys.length;
  if (job.dryRun) for (const envoy of envoys) count(room, job, envoy, false);
  if (envoys.length === 0 || job.dryRun) return answerIfDone(room, number, job, ctx);
  const { now, wallMs } = ctx.world;
  const writes = envoys.map((envoy) => {
    const absent = { seenMs: 0, cadenceMs: 0, isOffline: true, isPushed: false, ...room.absent.heard.get(envoy) };
    const presence = room.served.presenceOf(envoy, now, wallMs) ?? absent;
    return { type: "presence", envoy, presence: { ...presence, isPushed: true } } as const;
  });
  for (const envoy of envoys) room.pushes.storing.add(envoy);
  ctx.store(writes, [], { type: "push-stored", forCall: job.caller.call, job: number, envoys });
}

/** Whether a push waits for this envoy, or is being stored. */
export function hasPush({ served, pushes }: EnvoysRoom, envoy: EnvoyId): boolean {
  return served.isPushed(envoy) || pushes.storing.has(envoy);
}

function answerIfDone(room: EnvoysRoom, number: number, job: PushJob, ctx: EnvoysContext): void {
  if (job.left.length > 0 || job.underway > 0) return;
  room.pushes.jobs.delete(number);
  const { caller, counts, envoys, unknown, dryRun } = job;
  answerPush(caller, { counts, envoys, unknown }, dryRun, ctx);
}

/** The candidates of a job in reverse order, for the last one is taken first. */
function chosenBy(room: EnvoysRoom, choice: PushSelection): { readonly left: EnvoyId[]; readonly unknown: string[] } {
  if (choice.type !== "names")
    return { left: [...room.ledger.heldEnvoys(), ...[...room.served.absent().keys()].sort()].reverse(), unknown: [] };
  const left = new Set<EnvoyId>();
  const unknown: string[] = [];
  for (const name of choice.names) {
    const found = findEnvoy(room.ledger, name);
    if (found.ok && isListed(room, found.value)) left.add(found.value.envoy);
    else unknown.push(name);
  }
  return { left: [...left].reverse(), unknown };
}

function isListed({ served }: EnvoysRoom, { envoy, state }: EnvoyRecord): boolean {
  return state.type === "held" || served.absent().has(envoy);
}

function isReady({ left, underway }: PushJob): boolean {
  return left.length > 0 && underway < pageMax;
}

function isChosen(room: EnvoysRoom, { pattern }: PushJob, envoy: EnvoyId): boolean {
  const record = room.ledger.get(envoy)?.record;
  if (record === undefined || !isListed(room, record)) return false;
  if (pattern === null) return true;
  const parsed = parsePattern(pattern);
  return parsed.ok && matches(parsed.value, record.hostname);
}

/** Counts an envoy by result: without an acknowledgement it is queued, or unreachable when it is offline. */
function count(room: EnvoysRoom, job: PushJob, envoy: EnvoyId, isDelivered: boolean): void {
  const isOffline = room.served.get(envoy)?.isOffline ?? room.served.absent().get(envoy)?.reachability === "offline";
  const result: PushResult = isDelivered ? "delivered" : isOffline ? "unreachable" : "queued";
  job.underway--;
  const hostname = room.ledger.get(envoy)?.record.hostname;
  // An ephemeral machine that was forgotten meanwhile will never run for this push.
  if (hostname === undefined) return;
  job.counts[result]++;
  if (job.envoys.length < pushLimits.listed) job.envoys.push({ envoy, hostname, result });
}

/** Carries out an operator's request, here or at the bolts it is for. */
export function requestPush(
  room: EnvoysRoom,
  call: CallId,
  { bolt, choice, dryRun }: Extract<AdminRequest, { type: "push" }>,
  ctx: EnvoysContext,
): void {
  const caller: OperatorCaller = { type: "admin", call };
  const wrong = whyInvalid(choice);
  if (wrong !== null) return refuse(caller, wrong, ctx);
  const { roster, self, machines } = ctx.world;
  const view = roster.view();
  const found = bolt === null ? null : findBolt(view, bolt);
  if (found?.ok === false) return refuse(caller, found.refusal, ctx);
  const options: PushOptions = { choice, dryRun };
  if (found?.value.id === self) return push(room, caller, options, ctx);
  const bolts = found === null ? view.members.map(({ id }) => id) : [found.value.id];
  const most = choice.type === "names" || dryRun ? 0 : Math.max(...bolts.map((one) => machines.at(one)?.size ?? 0));
  const moreMs = Math.floor(most / pageMax) * toMs(pushTimeout);
  const question = { kind: "push", bolts, request: { type: "push", ...options }, moreMs } as const;
  const isStarted = ctx.gather(call, question, { type: "push", dryRun });
  if (isStarted && found === null) push(room, { type: "relay", call }, options, ctx);
}

function whyInvalid(choice: PushSelection): Refusal | null {
  if (choice.type === "pattern") {
    const parsed = parsePattern(choice.pattern);
    return parsed.ok ? null : parsed.refusal;
  }
  const isRight = choice.type === "all" || (choice.names.length > 0 && choice.names.length <= pushLimits.names);
  if (isRight) return null;
  return { code: "COUNT_INVALID", message: `Between 1 and ${pushLimits.names} envoys are named.` };
}

/** Answers the caller of a job that is done. */
export function answerPush(caller: PushCaller, report: PushReport, dryRun: boolean, ctx: EnvoysContext): void {
  switch (caller.type) {
    case "peer":
      return ctx.respond(caller.call, { type: "pushed", report });
    case "admin":
      return ctx.respond(caller.call, { type: "pushed", report, missing: [], dryRun });
    case "relay":
      return ctx.addReply(caller.call, { type: "pushed", report });
    default:
      return assertNever(caller.type);
  }
}

function refusePush({ type, call }: PushCaller, refusal: Refusal, ctx: EnvoysContext): void {
  if (type === "relay") ctx.addReply(call, { type: "refused", refusal, row: null });
  else ctx.refuse(call, refusal);
}

/** Answers the operator with the reports of all bolts, and for each that gave none with the reason. */
export function answerPushed(
  room: EnvoysRoom,
  call: CallId,
  dryRun: boolean,
  replies: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const [first = emptyPushReport, ...others] = replies.flatMap(({ reply }) =>
    reply?.type === "pushed" ? [reply.report] : [],
  );
  const missing = replies.flatMap(({ bolt, reply }) => {
    if (reply?.type === "pushed") return [];
    const name = nameOf(ctx.world, bolt);
    return [{ bolt, name, why: (reply?.type === "refused" ? reply.refusal : refusals.boltUnavailable(name)).code }];
  });
  const merged = others.reduce(mergePushReports, first);
  const unasked = [...missing, ...formerOwners(merged.unknown, ctx.world)];
  ctx.respond(call, {
    type: "pushed",
    report: withUnreached(merged, unasked, room, ctx.world),
    missing: unasked,
    dryRun,
  });
}

/** The former members at which some of these envoys were left unserved. */
function formerOwners(names: readonly string[], world: FleetWorld): { bolt: BoltId; name: string; why: RefusalCode }[] {
  const left = names.flatMap((name) => world.machines.unservedNamed(name)).filter(({ state }) => state === "held");
  const bolts = [...new Set(left.map(({ placement }) => placement.owner))];
  const former = bolts.filter((bolt) => hasDeparted(world.roster.view(), bolt));
  return former.map((bolt) => ({ bolt, name: nameOf(world, bolt), why: boltGone }));
}

/**
 * A name that no answering bolt serves is reported as unknown. If that envoy was last known at a bolt that gave no
 * report, this counts it as unreachable instead.
 */
function withUnreached(
  report: PushReport,
  missing: readonly { readonly bolt: BoltId }[],
  room: EnvoysRoom,
  world: FleetWorld,
): PushReport {
  const silent = new Set(missing.map(({ bolt }) => bolt));
  const unreached: PushedEnvoy[] = [];
  const unknown = report.unknown.filter((name) => {
    const [location] = missing
      .flatMap(({ bolt }) => world.locationsFrom(bolt, name))
      .filter(({ envoy, hostname, placement }) => !isFormerName(name, { envoy, hostname, ...placement }, world));
    if (location === undefined) return true;
    // Another bolt may have a later record.
    const [last = { ...location, holder: location.placement.owner }] = lastKnown(room.ledger, location, world);
    if (last === undefined || last.state === "removed" || !silent.has(last.holder)) return true;
    unreached.push({ envoy: last.envoy, hostname: last.hostname, result: "unreachable" });
    return false;
  });
  const { counts, envoys } = report;
  const unreachable = counts.unreachable + unreached.length;
  return { counts: { ...counts, unreachable }, envoys: [...envoys, ...unreached], unknown };
}
