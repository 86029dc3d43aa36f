/**
 * Takes the runs that agents report. A run is accepted only from an agent that this bolt serves. It is stored together
 * with the envoy's health before it is acknowledged, and counts once however often it is reported (CV-4, T30).
 *
 *   reported --known number--> acknowledged        reported --new--> being stored --stored--> counted, acknowledged
 */
import type { AgentRequest } from "../../../../fleet-model/agent.ts";
import { healthAfter, isFailing, isNewestRun } from "../../../../fleet-model/run.ts";
import { isTraced, type RunFailures } from "../../../../fleet-model/run-series.ts";
import { required } from "../../../../kernel/assert.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { rateLimitWait, takeFromLimit } from "../../../../kernel/rate-limit.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { toMs } from "../../../../kernel/time.ts";
import type { StoreFailure } from "../../../../protocol/durable.ts";
import { noRunCounts } from "../../../../protocol/runs.ts";
import { limitOf } from "../../../../protocol/tiny-limits.ts";
import type { CallId } from "../../../context.ts";
import { failedWrite, whyNoWrites } from "../../../storage.ts";
import * as refusals from "../refusals.ts";
import { continueFetches, forgetLeft, want } from "../runs/fetching.ts";
import { countRun } from "../runs/hours.ts";
import { failuresAfter, keepFailures, seriesWrites } from "../runs/series.ts";
import { envoysLimits, type EnvoysContext, type EnvoysContinuations, type EnvoysRoom } from "../state.ts";
import { isServed } from "./decision.ts";
import { waitReply } from "./replies.ts";
import { pruneNames } from "../runs/last-names.ts";
import { assertionsOn, withCrateNamed } from "../../../../fleet-model/failed-assertion.ts";
import { repeatPausesMs } from "../../../../fleet-model/quick-repeats.ts";

type Report = Extract<AgentRequest, { type: "report" }>;

/**
 * An agent may report 40 runs at once, twice the length of its queue. After that it may report one every ten seconds
 * (`every` is in µs), or every half check-in interval if that is shorter (KE-15).
 */
const runPace = { burst: 40, every: 10_000_000, namesMax: 4_096 };
const tooManyRuns: Refusal = { code: "RATE_LIMITED", message: "This agent reports more runs than one machine makes." };

export function takeReport(room: EnvoysRoom, call: CallId, envoy: EnvoyId, report: Report, ctx: EnvoysContext): void {
  const served = room.served.get(envoy);
  if (!isServed(served, report, ctx.world)) {
    return ctx.respond(call, { type: "refused", refusal: refusals.notServedHere(report.hostname) });
  }
  const run = runOf(report, ctx);
  const isKnown = run.number < served.health.lastNumber || isNewestRun(served.health, run);
  if (isKnown) return ctx.respond(call, { type: "noted", last: served.health.lastNumber });
  // An agent that was restored has given the number to another run. It takes higher ones when it hears of a higher.
  if (run.number === served.health.lastNumber) return ctx.respond(call, { type: "noted", last: run.number + 1 });
  const noWrites = whyNoWrites(ctx.world);
  if (noWrites !== null) return ctx.respond(call, waitReply(noWrites, (noWrites.retryAfterS ?? 30) * 1_000));
  const { runs } = room;
  const isBusy = runs.storing.has(envoy) || room.writing.has(envoy);
  if (isBusy || runs.storing.size >= limitOf(ctx.world.config, "reports", envoysLimits.reporting))
    return ctx.respond(call, waitReply(refusals.busy, 1_000));
  const pace = { ...runPace, every: Math.min(runPace.every, ctx.world.config.checkinUs / 2) };
  const waitUs = rateLimitWait(room.runPace, envoy, pace, ctx.world.now);
  if (waitUs > 0) return ctx.respond(call, waitReply(tooManyRuns, Math.ceil(waitUs / 1_000)));
  takeFromLimit(room.runPace, envoy, pace, ctx.world.now);
  const health = healthAfter(served.health, run);
  const { wallMs, config } = ctx.world;
  // Old runs expire by the earlier of the bolt's and the agent's clock: one that jumps ahead must delete nothing (T28).
  const forgetMs = Math.max(0, Math.min(wallMs, run.startedMs) - Math.floor(toMs(config.retentionUs)));
  const write = { type: "run", envoy, run, health, heldMs: wallMs, forgetMs } as const;
  const failures = failuresAfter(runs, envoy, served.health, run);
  const failedRuns = Number(isFailing(health.status));
  const change = failedRuns - Number(isFailing(served.health.status));
  runs.storing.set(envoy, { failures, change });
  runs.failingSoon += change;
  // A run that this bolt has asked for was counted where it was first reported.
  const isRepeat = runs.askedAgain.get(envoy) === run.number;
  runs.askedAgain.delete(envoy);
  const counts = isRepeat ? noRunCounts : { runs: 1, failedRuns, newFailures: Math.max(0, change) };
  const beside = [
    ...seriesWrites(runs, envoy, failures),
    ...countRun(room, counts, ctx.world),
    ...(run.number === 1 ? forgetLeft(runs, envoy, ctx.world) : []),
  ];
  // Rollouts compare a first boot with those that came before them.
  const isWanted = ctx.world.rollout !== null || run.number <= 1 + repeatPausesMs.length;
  ctx.store([write, ...beside], [], { type: "run", call, envoy, health, ...(isWanted && { run }) });
}

/** The run as it is stored. Only a bolt knows which crate has stopped it. */
function runOf({ run, hostname }: Report, { world }: EnvoysContext): Report["run"] {
  if (run.error?.startsWith("ASSERTION_FAILED") !== true) return run;
  const live = [world.policy, world.rollout?.base].find((one) => one?.fingerprintFor(hostname) === run.fingerprint);
  return live ? { ...run, error: withCrateNamed(run.error, assertionsOn(live, hostname)) } : run;
}

/** Ends the storing of a run, and returns its failures. */
function endStoring({ runs }: EnvoysRoom, envoy: EnvoyId): RunFailures {
  const { failures, change } = required(runs.storing.get(envoy), "a run was stored that nobody reported");
  runs.storing.delete(envoy);
  runs.failingSoon -= change;
  return failures;
}

export function onRunStored(
  room: EnvoysRoom,
  { call, envoy, health, run }: Extract<EnvoysContinuations["store"], { type: "run" }>,
  ctx: EnvoysContext,
): void {
  const failures = endStoring(room, envoy);
  const before = room.served.get(envoy)?.health;
  const isAfterGap = before?.lastNumber !== failures.number - 1;
  if (run !== undefined && before !== undefined) ctx.emit({ type: "reported", envoy, run, before });
  keepFailures(room.runs, envoy, failures);
  room.served.setHealth(envoy, health);
  pruneNames(room, ctx);
  if (isAfterGap && !isTraced(failures)) {
    want(room.runs, envoy, []);
    continueFetches(room, ctx);
  }
  ctx.respond(call, { type: "noted", last: health.lastNumber });
}

export function onRunFailed(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  why: StoreFailure,
  ctx: EnvoysContext,
): void {
  endStoring(room, envoy);
  ctx.respond(call, waitReply(failedWrite(why), 30_000));
}
