/**
 * An operator can try an unpublished policy on one machine, to see what would change there. The bolt that the operator
 * asks keeps an "order", and sends the machine's catalog to the machine's owner page by page, unless it is the owner
 * itself. The owner keeps a "job": it pushes the agent, which fetches the catalog and reports what it found.
 *
 * The report goes back the same way. If the agent does not acknowledge the push or report in time, the operator gets a
 * refusal. The catalog is held in memory, and only while somebody waits for the answer.
 */
import { cover } from "../../../kernel/coverage.ts";
import {
  dryRunLevel,
  dryRunLimits,
  withLeftOut,
  type DryRunQuestion,
  type DryRunReport,
} from "../../../fleet-model/dry-run.ts";
import { concat } from "../../../kernel/bytes.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { after, ofMs, sooner, type Deadline } from "../../../kernel/time.ts";
import { stallTime } from "../../../kernel/transfer.ts";
import { LivePolicy } from "../../../policy/live.ts";
import type { Policy } from "../../../policy/policy.ts";
import { authorNeeded, type DryRunPage } from "../../../protocol/policy.ts";
import { nameOf } from "../../../roster/names.ts";
import { noAnswerText, type CallId, type CallOutcome } from "../../context.ts";
import { acceptedOf } from "./history.ts";
import * as refusals from "./refusals.ts";
import type { DryRunJob, DryRunOrder, DryRuns, PolicyContext } from "./state.ts";
import { servedRelease } from "../../../authors/served-release.ts";
import { parsePin } from "../../../authors/release.ts";
import { signedLevel } from "../../../policy/signing.ts";
import { factsOf, leftOutReport } from "./dry-run-left-out.ts";
import { assertionsOn, withCrateNamed } from "../../../fleet-model/failed-assertion.ts";
import type { PolicyWorld } from "../world.ts";

/** The time to acknowledge a push. Each bolt on the report's way back waits this much longer for it. */
const stepMs = 5_000;
/** Reading a large policy can keep a bolt busy until its peers drop their streams; those are soon back. */
const retry = { times: 2, pause: ofMs(2_000), within: ofMs(15_000) } as const;
const numbersMax = 2 ** 30;

/** Has the machine try its catalog of the policy; the operator then gets `answer` with the machine's report. */
export function orderDryRun(
  runs: DryRuns,
  call: CallId,
  { on, policy, answer, signing }: Pick<DryRunOrder, "on" | "answer" | "signing"> & { readonly policy: Policy },
  ctx: PolicyContext,
): void {
  if (runs.orders.size >= dryRunLimits.jobs) return refuse(call, refusals.dryRunsBusy, ctx);
  const unpublished = new LivePolicy(policy, 0, "");
  const catalog = unpublished.catalogFor(on.hostname)?.bytes ?? new Uint8Array(0);
  // The number is random, so that a late report for a job of another bolt, or of an earlier process, does not match.
  const job = 1 + ctx.random.below(numbersMax);
  const tries = { begunAt: ctx.world.now, retryAt: null, retries: 0 };
  const leftOut = leftOutReport(unpublished, on.hostname, factsOf(on.hostname, ctx.world));
  const assertions = assertionsOn(unpublished, on.hostname);
  const level = unpublished.levelFor(on.hostname);
  const order = {
    job,
    on,
    answer,
    signing,
    catalog,
    assertions,
    level,
    sent: 0,
    ...tries,
    ...(leftOut && { leftOut }),
  };
  runs.orders.set(call, order);
  if (on.bolt === ctx.world.self) takePage(runs, call, on.bolt, nextPage(order, catalog.length), ctx);
  else sendPage(call, order, ctx);
}

function nextPage(order: DryRunOrder, most: number): DryRunPage {
  const { job, on, level, catalog, signing, sent: from } = order;
  const bytes = catalog.slice(from, from + most);
  order.sent += bytes.length;
  return { job, envoy: on.envoy, hostname: on.hostname, level, length: catalog.length, from, bytes, signing };
}

function sendPage(call: CallId, order: DryRunOrder, ctx: PolicyContext): void {
  const { bolt } = order.on;
  const page = { type: "dry-run", ...nextPage(order, dryRunLimits.pageBytes) } as const;
  const continuation = { type: "dry-run-page", forCall: call, call } as const;
  if (order.sent < page.length) ctx.transfer(bolt, page, continuation);
  else ctx.call({ bolt }, page, ofMs(dryRunLimits.machineMs + 3 * stepMs), continuation);
}

/** Takes the owner's reply to a page. The reply to the last page is the machine's report. */
export function onPageReply(runs: DryRuns, call: CallId, outcome: CallOutcome, ctx: PolicyContext): void {
  const order = runs.orders.get(call);
  if (order === undefined) return;
  const { now } = ctx.world;
  const mayRetry = order.retries < retry.times && now < after(order.begunAt, retry.within);
  if (!outcome.ok && mayRetry) return void (order.retryAt = after(now, retry.pause));
  const reply = outcome.ok ? outcome.reply : null;
  if (reply?.type === "accepted" && order.sent < order.catalog.length) return sendPage(call, order, ctx);
  if (reply?.type === "dry-run") return answer(runs, call, done(reply.report), ctx);
  const owner = nameOf(ctx.world, order.on.bolt);
  const refusal =
    reply?.type === "refused" ? reply.refusal : refusals.ownerSilent(owner, noAnswerText(outcome), order.on.hostname);
  answer(runs, call, refused(refusal), ctx);
}

/** Takes a page of a catalog from a member, or all of it from this bolt itself. The last page starts the job. */
export function takePage(runs: DryRuns, call: CallId, asker: BoltId, page: DryRunPage, ctx: PolicyContext): void {
  const { world } = ctx;
  const { job: number, envoy, hostname, signing } = page;
  const before = runs.jobs.get(number);
  const why = whyNot(asker, page, world) ?? whyNoPlace(runs, asker, page);
  if (why !== null) return answer(runs, call, refused(why), ctx);
  const parts = [...(before?.parts ?? []), page.bytes];
  const received = page.from + page.bytes.length;
  const isWhole = received === page.length;
  const until = after(world.now, isWhole ? ofMs(2 * stepMs + dryRunLimits.machineMs) : stallTime);
  runs.jobs.set(number, { asker, envoy, hostname, parts, received, signing, until, call: isWhole ? call : null });
  if (!isWhole) return ctx.respond(call, { type: "accepted" });
  ctx.note({ what: "dry-run", about: asker, detail: `of a policy that is not published, on ${hostname}` });
  ctx.push(envoy, ofMs(stepMs), { type: "dry-run-push", job: number }, number);
}

function whyNot(asker: BoltId, { envoy, hostname, level, signing }: DryRunPage, world: PolicyWorld): Refusal | null {
  // A dry run executes guards, which are commands. So only a bolt whose policy is accepted here may order one.
  if (acceptedOf(world, [{ author: asker }]).length === 0) return refusals.notAccepted(world.config.name);
  const where = world.whereaboutsOf({ envoy, hostname });
  if (where.type !== "here") return where.refusal;
  if (where.software === undefined) return refusals.agentOff(hostname);
  const { software } = where;
  const release = servedRelease(world.policy);
  const least = release?.isOn === true ? signedLevel : dryRunLevel;
  if (software.level < Math.max(level, least)) return refusals.agentTooOld(hostname);
  if (release?.isOn !== true) return signing === undefined ? null : refusals.listBehind(hostname);
  if (signing === undefined) return authorNeeded;
  // The agent judges the signatures, so it must have a list to judge them by.
  return parsePin(software.authors ?? "")?.list === release.pin.list ? null : refusals.listBehind(hostname);
}

/** Why a page is not taken: there are too many jobs, the job number is in use, or the page is short or out of turn. */
function whyNoPlace({ jobs }: DryRuns, asker: BoltId, { job, from, bytes, length }: DryRunPage): Refusal | null {
  const before = jobs.get(job);
  const isOpen = before === undefined ? jobs.size < dryRunLimits.jobs : before.asker === asker && before.call === null;
  if (!isOpen) return refusals.dryRunsBusy;
  const isFull = bytes.length >= Math.min(dryRunLimits.pageBytes, length - from);
  return isFull && from === (before?.received ?? 0) ? null : refusals.dryRunOver;
}

export function onJobPushed(runs: DryRuns, number: number, isDelivered: boolean, ctx: PolicyContext): void {
  const job = runs.jobs.get(number);
  if (job !== undefined && !isDelivered) end(runs, number, job, refused(refusals.agentOff(job.hostname)), ctx);
}

/** An agent asks for the catalog of its job, or reports what it found. */
export function onJobQuestion(
  runs: DryRuns,
  call: CallId,
  envoy: EnvoyId,
  question: Exclude<DryRunQuestion, { type: "published" }>,
  ctx: PolicyContext,
): void {
  const job = runs.jobs.get(question.job);
  if (job?.envoy !== envoy || job.call === null) {
    return ctx.respond(call, { type: "refused", refusal: refusals.dryRunOver });
  }
  const { hostname, parts, received, signing } = job;
  if (question.type === "job") {
    const catalog = received === 0 ? null : concat(...parts);
    const signed = signing === undefined ? {} : { signing };
    return ctx.respond(call, { type: "dry-run", hostname, version: 0, isLive: false, catalog, ...signed });
  }
  const { report } = question;
  end(runs, question.job, job, report === null ? refused(refusals.agentBusy(hostname)) : done(report), ctx);
  ctx.respond(call, { type: "noted", last: 0 });
}

export function jobsDeadline({ jobs, orders }: DryRuns): Deadline | undefined {
  if (jobs.size === 0 && orders.size === 0) return undefined;
  let soonest: Deadline | undefined;
  for (const { until } of jobs.values()) soonest = sooner(soonest, { at: until, why: "end a dry run" });
  for (const { retryAt } of orders.values()) {
    if (retryAt !== null) soonest = sooner(soonest, { at: retryAt, why: "send a dry run anew" });
  }
  return soonest;
}

export function onJobsDue(runs: DryRuns, ctx: PolicyContext): void {
  for (const [call, order] of runs.orders) {
    if (order.retryAt === null || order.retryAt > ctx.world.now) continue;
    order.retryAt = null;
    cover("a dry run was sent to its bolt again");
    order.retries++;
    order.job++;
    order.sent = 0;
    sendPage(call, order, ctx);
  }
  for (const [number, job] of runs.jobs) {
    if (job.until <= ctx.world.now) end(runs, number, job, refused(refusals.agentSilent(job.hostname)), ctx);
  }
}

function end(runs: DryRuns, number: number, job: DryRunJob, result: Outcome<DryRunReport>, ctx: PolicyContext): void {
  runs.jobs.delete(number);
  if (job.call !== null) answer(runs, job.call, result, ctx);
}

/** Answers an operator of this bolt, or the bolt that relayed an operator's order. */
function answer({ orders }: DryRuns, call: CallId, result: Outcome<DryRunReport>, ctx: PolicyContext): void {
  const order = orders.get(call);
  orders.delete(call);
  if (!result.ok) return refuse(call, result.refusal, ctx);
  if (order === undefined) return ctx.respond(call, { type: "dry-run", report: result.value });
  const report = withLeftOut(result.value, order.leftOut);
  const { counts, outcomes } = report;
  const more = Math.max(0, counts.changed + counts.unknown + counts.failed + counts.skipped - outcomes.length);
  const error = report.error && withCrateNamed(report.error, order.assertions);
  const on = { ...order.on, isMatched: order.catalog.length > 0, ...report, error, more };
  ctx.respond(call, { ...order.answer, on });
}

function refuse(call: CallId, refusal: Refusal, ctx: PolicyContext): void {
  ctx.respond(call, { type: "refused", refusal, row: null });
}
