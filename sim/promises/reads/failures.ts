/** Checks failures (P4): which resources fail on which machines, since when, and how their number has changed. */
import type { AppliedRun, Run } from "../../../src/core/fleet-model/run.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { FailingSince } from "../../../src/core/protocol/runs.ts";
import { boundsOf, standingIn, viewOf } from "./envoy-lists.ts";
import { startUsOf, statusBy, type Evidence, type Whereabouts } from "./fleet-truth.ts";
import { boltsOf, type KeyHistory } from "../machines/key-history.ts";
import { withoutLosses } from "./moved-runs.ts";
import { readingsOf, walksOf, type Reading, type ReadingOf, type Walk } from "./readings.ts";
import { judgeRunSources } from "./run-lists.ts";
import { judgeSources, type Sourced } from "./sources.ts";
import type { Span } from "../../world/calm.ts";

type Resource = string | null;
type Fail = (text: string) => void;

export function judgeFailureReadings(evidence: Evidence, readings: readonly Reading[]): void {
  for (const reading of readingsOf(readings, "run-failures", "run-failures")) judgeFailures(evidence, reading);
  const pages = readingsOf(readings, "run-failing", "run-failing");
  for (const page of pages) judgeRunSources(evidence, sourcesOf(page), null);
  for (const walk of walksOf(pages, ({ answer }) => answer.next)) judgeFailing(evidence, walk);
  for (const reading of readingsOf(readings, "run-trend", "run-trend")) judgeTrend(evidence, reading);
}

function failedIn({ error, outcomes }: Run): Resource[] {
  return [...(error === null ? [] : [null]), ...outcomes.flatMap(({ id, result }) => (result === "failed" ? id : []))];
}

/** The page without its rows, which are not those of a list of envoys. */
function sourcesOf(page: ReadingOf<"run-failing", "run-failing">): Sourced {
  return { ...page, answer: { complete: page.answer.complete, bolts: page.answer.bolts } };
}

function isAllLive({ answer }: Sourced): boolean {
  return answer.complete && answer.bolts.every(({ source }) => source === "live");
}

function fails({ status }: Whereabouts): boolean | undefined {
  return status && (status === "failed" || status === "degraded");
}

/** The failures of fewer machines than this fit into one answer. */
const fewFailing = 20;

function judgeFailures(evidence: Evidence, reading: ReadingOf<"run-failures", "run-failures">): void {
  const { failures, failing, more } = reading.answer;
  const fail: Fail = (text) => evidence.scene.fail("P4", reading.server, `runs failures ${text}`);
  judgeRunSources(evidence, reading, null);
  if (failures.some(({ envoys }, at) => envoys > (failures[at - 1]?.envoys ?? Infinity))) fail("is out of order");
  if ((failures[0]?.envoys ?? 0) > failing) fail("counts more than fail");
  if (!more && failing > 0 && failures.length === 0) fail("names no resource, and says that none is left out");
  if (!evidence.scene.judges("P4 all bolts tell their failures", isAllLive(reading))) return;
  const bounds = boundsOf(evidence, viewOf(evidence, [reading]));
  const all = bounds(fails);
  if (failing < all.least || failing > all.most)
    fail(`says that ${failing} envoys fail, and ${all.least} to ${all.most} do`);
  const areFew = all.least === all.most && all.most < fewFailing;
  if (
    areFew &&
    evidence.scene.judges("P4 a few failures were read in calm", evidence.calm.holds(reading, "members")) &&
    more
  )
    fail("leaves out some of a few");
  const machines = [...evidence.scene.machines.known.values()];
  const taken = machines.flatMap(({ acknowledged }) => acknowledged);
  for (const resource of new Set([
    ...taken.flatMap(({ run }) => failedIn(run)),
    ...failures.map((one) => one.resource),
  ])) {
    const { least, most } = bounds(({ run }) =>
      run === undefined ? undefined : run !== null && failedIn(run).includes(resource),
    );
    const count = failures.find((one) => one.resource === resource)?.envoys ?? 0;
    if (count > most || (count < least && !more))
      fail(`has ${count} envoys for a resource that fails on ${least} to ${most}`);
  }
  for (const failure of failures) {
    const { resource, example, envoys, sinceMs } = failure;
    const series = seriesOf(evidence, example, resource);
    if (series === null) continue;
    judgeReason(evidence, series, failure, reading, fail);
    if (envoys === 1) judgeSince(evidence, series, failure, reading, fail);
    const isEarlier = (one: Series | null): boolean =>
      one !== null && (one.runs[0]?.startedMs ?? Infinity) < sinceMs && mustKnowStart(evidence, one, reading);
    const earlier = bounds(({ machine, run }) =>
      run ? isEarlier(seriesOf(evidence, { envoy: machine.agent.id, number: run.number }, resource)) : false,
    );
    if (isEarlier(series) || (!more && earlier.least > 0)) fail("dates a failure later than it began");
  }
}

/** The acknowledged runs in a row in which a resource failed, the oldest first, up to the one that an answer names. */
interface Series {
  readonly machine: KeyHistory;
  readonly newest: Run;
  readonly runs: readonly Run[];
  /** Whether the run before them was acknowledged too, or there was none. */
  readonly isWhole: boolean;
}

/** Null if that run is not known, or a restored agent may have given its number to two. */
function seriesOf({ scene }: Evidence, of: { envoy: EnvoyId; number: number }, resource: Resource): Series | null {
  const machine = scene.machines.known.get(of.envoy);
  const byNumber = new Map(machine?.acknowledged.map(({ run }) => [run.number, run]));
  const newest = byNumber.get(of.number);
  if (machine === undefined || newest === undefined || scene.struck.excuses("agent image", [machine.agent]))
    return null;
  const runs: Run[] = [];
  let run: Run | undefined = newest;
  for (; run !== undefined && failedIn(run).includes(resource); run = byNumber.get(run.number - 1)) runs.unshift(run);
  return { machine, newest, runs, isWhole: run !== undefined || runs[0]?.number === 1 };
}

function judgeReason(
  { scene }: Evidence,
  { machine, newest }: Series,
  { resource, detail }: { readonly resource: Resource; readonly detail: string },
  { toUs }: Span,
  fail: Fail,
): void {
  const outcome = newest.outcomes.find(({ id, result }) => id === resource && result === "failed");
  const said = resource === null ? newest.error : outcome?.detail;
  if (said === detail) return;
  const retentionUs = Math.min(...scene.world.processes.map(({ config }) => config.retentionUs));
  const mayHaveExpired =
    toUs - startUsOf(machine, newest) > 0.85 * retentionUs ||
    scene.struck.excuses("clock", boltsOf(machine), { fromUs: 0, toUs });
  // The reason of a failure expires with its run.
  const isLeftOut = detail === "" && typeof said === "string";
  if (!isLeftOut || scene.judges("P4 the run with a missing reason has not expired", !mayHaveExpired))
    fail("gives an example that was otherwise");
}

/** Whether the bolt that has the machine must know where its series began: it has seen all, or was handed all. */
function mustKnowStart({ scene, calm }: Evidence, { machine, isWhole }: Series, { fromUs, toUs }: Span): boolean {
  const { sessions, enrolledUs } = machine;
  const [first] = sessions;
  const mayBeForgotten = scene.history.hasRewoundSince(
    machine.knownUs,
    sessions.map(({ server }) => server),
  );
  if (
    !isWhole ||
    first === undefined ||
    mayBeForgotten ||
    scene.struck.excuses("twin", boltsOf(machine), { fromUs: 0, toUs })
  )
    return false;
  if (sessions.length === 1) return true;
  const isSettled = (sessions.at(-1)?.fromUs ?? 0) < fromUs - 20_000_000 && enrolledUs <= first.fromUs;
  const wasParted = scene.history.requests.some(({ request }) => /^(?:remove|leave)$/u.test(request.type));
  return isSettled && !wasParted && calm.latencyUs < 500_000 && calm.isClear({ fromUs: first.toUs, toUs }, "servers");
}

function judgeSince(evidence: Evidence, series: Series, since: FailingSince, span: Span, fail: Fail): void {
  const { runs, isWhole } = series;
  const at = runs.findIndex((run) => run.startedMs === since.sinceMs && run.policyVersion === since.sinceVersion);
  if (at < 0 && isWhole) fail("dates a failure by a run that is not of its series");
  else if (at > 0 && since.isSinceExact) fail("dates a failure later than it began");
  else if (!since.isSinceExact && mustKnowStart(evidence, series, span)) fail("does not know when a failure began");
}

function judgeFailing(evidence: Evidence, walk: Walk<ReadingOf<"run-failing", "run-failing">>): void {
  const [first] = walk;
  const { resource, since, limit } = first.request;
  const { publish, total } = first.answer;
  const fail: Fail = (text) => evidence.scene.fail("P4", first.server, `runs failing ${text}`);
  const rows = walk.flatMap(({ answer }) => answer.envoys);
  const names = rows.map(({ hostname, envoy }) => `${hostname} ${envoy}`);
  if (names.some((name, at) => at > 0 && name <= (names[at - 1] ?? "")) || first.answer.envoys.length > limit)
    fail("is out of order, or has a page beyond its limit");
  const fromMs = since === "publish" ? (publish?.atMs ?? 0) : (since ?? 0);
  const isRecent = (startedMs: number, version: number): boolean =>
    startedMs >= fromMs || version >= (publish?.version ?? Infinity);
  if (rows.some((row) => (resource ?? row.resource) !== row.resource || !isRecent(row.sinceMs, row.sinceVersion)))
    fail("has a failure that was not asked for");
  if (!evidence.scene.judges("P4 all bolts tell their failures", walk.map(sourcesOf).every(isAllLive))) return;
  const view = viewOf(evidence, [sourcesOf(first), ...walk.slice(1).map(sourcesOf)]);
  for (const row of rows) {
    const series = seriesOf(evidence, row, row.resource);
    if (series === null) continue;
    judgeReason(evidence, series, row, view, fail);
    judgeSince(evidence, series, row, view, fail);
    const standing = standingIn(evidence, series.machine, view);
    if (standing?.session.server.id === row.bolt && (standing.run?.number ?? row.number) !== row.number)
      fail("shows another run than the newest");
  }
  const fits = ({ machine, run }: Whereabouts): boolean | undefined => {
    if (run === undefined || run === null) return run === null ? false : undefined;
    const verdicts = failedIn(run).map((id) => {
      if ((resource ?? id) !== id) return false;
      const series = seriesOf(evidence, { envoy: machine.agent.id, number: run.number }, id);
      const start = series !== null && mustKnowStart(evidence, series, view) ? series.runs[0] : undefined;
      return since === null || (start && isRecent(start.startedMs, start.policyVersion));
    });
    return verdicts.includes(true) || (verdicts.includes(undefined) ? undefined : false);
  };
  const { least, most } = boundsOf(evidence, view)(fits);
  const isWhole = walk.every(({ answer }) => !answer.more);
  const listed = walk.at(-1)?.answer.next === null ? rows.length : total;
  if (Math.max(total, listed) > most || (isWhole && Math.min(total, listed) < least))
    fail(`has ${listed} of ${total} envoys, and ${least} to ${most} fail so`);
}

/** Whether an agent may report this run. */
function isNews(run: AppliedRun, before: AppliedRun | undefined): boolean {
  const resultOf = ({ fingerprint, counts, error }: AppliedRun): string => JSON.stringify([fingerprint, counts, error]);
  return (
    before === undefined || run.trigger !== "interval" || run.counts.changed > 0 || resultOf(run) !== resultOf(before)
  );
}

/** The last step has the machines that fail now, and all steps together have each reported run once. */
function judgeTrend(evidence: Evidence, reading: ReadingOf<"run-trend", "run-trend">): void {
  const { scene, calm } = evidence;
  const { server, answer, fromUs, toUs } = reading;
  const fail: Fail = (text) => scene.fail("P4", server, `runs trend ${text}`);
  judgeSources(evidence, "P4", withoutLosses(evidence, reading, false));
  if (!scene.judges("P4 all bolts tell their trends", isAllLive(reading))) return;
  const { least, most } = boundsOf(evidence, viewOf(evidence, [reading]))(fails);
  const failing = answer.steps.at(-1)?.failing ?? 0;
  if (failing < least || failing > most) fail(`says that ${failing} envoys fail, and ${least} to ${most} do`);
  const isInSpan = toUs < (answer.steps.length - 1) * answer.stepMs * 1_000;
  const read = answer.bolts.map(({ bolt }) => ({ id: bolt }));
  const isKept = (["clock", "twin", "agent image"] as const).every(
    (doubt) => !scene.struck.excuses(doubt, [server, ...read, ...scene.world.envoys], { fromUs: 0, toUs }),
  );
  if (!scene.judges("P4 a trend covers all runs", isInSpan && isKept && scene.machines.hasAllMachines())) return;
  const isRead = (id: string): boolean => answer.bolts.some(({ bolt }) => bolt === id);
  for (const field of ["runs", "failedRuns"] as const) {
    const bounds = { least: 0, most: 0 };
    for (const machine of scene.machines.known.values()) {
      const { acknowledged, delivered, made } = machine;
      const counts = (run: Pick<Run, "error" | "counts">): boolean => field === "runs" || statusBy(run) !== "converged";
      const firsts = acknowledged.filter(
        ({ run }, at) => counts(run) && acknowledged.findIndex((one) => one.run.number === run.number) === at,
      );
      bounds.least += firsts.filter(
        ({ server: by, atUs }) => atUs < fromUs && isRead(by.id) && !scene.history.hasRewoundSince(atUs, [by]),
      ).length;
      // A run whose acknowledgement was lost is counted, and again if it is then reported to another bolt.
      const unheard = made.filter((run) => counts(run) && firsts.every((one) => one.run.startedMs !== run.startedMs));
      const begun = firsts.filter(({ run }) => startUsOf(machine, run) <= toUs);
      const isInFlight = unheard.some(
        (run) => startUsOf(machine, run) > fromUs - 10_000_000 && isNews(run, made[made.indexOf(run) - 1]),
      );
      bounds.most += calm.had(/^(?!resource-fails)/u, { fromUs: 0, toUs })
        ? [...delivered.values()].filter(counts).length
        : begun.length + Number(isInFlight);
    }
    const sum = answer.steps.reduce((total, step) => total + step[field], 0);
    if (sum < bounds.least || sum > bounds.most) fail(`counts ${sum} ${field} of ${bounds.least} to ${bounds.most}`);
  }
}
