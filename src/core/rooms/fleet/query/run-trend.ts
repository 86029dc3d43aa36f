/**
 * Answers whether failure is rising. Each bolt counts its own envoys and runs by the hour, so an answer costs a few
 * kilobytes a bolt, however large the fleet is. The hours of all bolts are added up into the steps of a day or a week.
 */
import {
  hourMs,
  noRunCounts,
  trendSpans,
  withRunsOf,
  type RunCountsOfHour,
  type RunHour,
  type TrendSpan,
  type TrendStep,
} from "../../../protocol/runs.ts";
import type { EnvoySource } from "../../../protocol/envoys.ts";
import { wallText } from "../../../kernel/time.ts";
import type { CallId, World } from "../../context.ts";
import { whyMissing, type MemberReply } from "../../gather.ts";
import { sourcesOf } from "./envoy-answers.ts";
import { missingSource } from "./missing-runs.ts";
import { liveSource } from "./runs.ts";
import type { QueryContext, QueryRoom, PendingTrend } from "./state.ts";

/** The most publishes in an answer: the newest. */
const publishesMax = 200;

export function askTrend(room: QueryRoom, call: CallId, span: TrendSpan, ctx: QueryContext): void {
  const { steps, hours } = trendSpans[span];
  const from = Math.max(0, (Math.floor(ctx.world.wallMs / hourMs / hours) - steps + 1) * hours);
  const own = { type: "run-hours", ...room.ownRuns.hoursFrom(from) } as const;
  ctx.gather(call, { kind: "failures", request: { type: "run-hours", from }, own }, { type: "trend", span, from });
}

export function answerTrend(
  call: CallId,
  { span, from }: PendingTrend,
  replies: readonly MemberReply[],
  ctx: QueryContext,
): void {
  const { world } = ctx;
  const { steps: count, hours: length } = trendSpans[span];
  const fromMs = from * hourMs;
  const all = replies.flatMap(({ reply }) => (reply?.type === "run-hours" ? [reply.hours] : []));
  const steps = Array.from({ length: count }, (_, at): TrendStep => {
    const first = from + at * length;
    // The last step also takes the hours of a bolt whose clock is ahead.
    const end = at === count - 1 ? Infinity : first + length;
    const counts = all.flatMap((hours) => hours.filter(({ hour }) => hour >= first && hour < end));
    const { runs, failedRuns, newFailures } = counts.reduce<RunCountsOfHour>(withRunsOf, noRunCounts);
    const { envoys, failing } = numbersBefore(end, all);
    return { startedMs: first * hourMs, envoys, failing, newFailures, runs, failedRuns };
  });
  const publishes = world.roster
    .view()
    .policies.filter(({ wallMs }) => wallMs >= fromMs)
    .slice(-publishesMax)
    .map(({ version, wallMs }) => ({ version, atMs: wallMs }));
  const sources = [...replies.map((one) => sourceOf(one, fromMs, world)), ...departedSince(fromMs, replies, world)];
  const bolts = sourcesOf(
    sources.map((source) => ({ source })),
    world,
  );
  const complete = bolts.every(({ why }) => why === null);
  const failingBefore = numbersBefore(from, all).failing;
  ctx.respond(call, {
    type: "run-trend",
    span,
    stepMs: length * hourMs,
    steps,
    failingBefore,
    publishes,
    complete,
    bolts,
  });
}

/** The envoys of all bolts when this hour began. */
function numbersBefore(end: number, all: readonly (readonly RunHour[])[]): Pick<RunHour, "envoys" | "failing"> {
  const sum = { envoys: 0, failing: 0 };
  for (const hours of all) {
    const last = hours.findLast(({ hour }) => hour < end);
    sum.envoys += last?.envoys ?? 0;
    sum.failing += last?.failing ?? 0;
  }
  return sum;
}

function sourceOf(one: MemberReply, fromMs: number, world: World): EnvoySource {
  const { bolt, reply } = one;
  if (reply?.type !== "run-hours") {
    return missingSource(bolt, whyMissing(one), world);
  }
  const sinceMs = reply.countedSinceMs ?? 0;
  return { ...liveSource(bolt, world), why: sinceMs > fromMs ? `it counts only since ${wallText(sinceMs)}` : null };
}

/** A bolt takes its counts along when it goes. */
function departedSince(fromMs: number, replies: readonly MemberReply[], world: World): EnvoySource[] {
  return world.roster.view().admitted.flatMap(({ id, standing }) => {
    if (!("row" in standing) || replies.some(({ bolt }) => bolt === id)) return [];
    const atMs = world.roster.get(standing.row)?.message.wallMs ?? 0;
    const how = standing.status === "left" ? "left" : "was removed";
    return atMs < fromMs ? [] : [missingSource(id, `it ${how} at ${wallText(atMs)}`, world)];
  });
}
