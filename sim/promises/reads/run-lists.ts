/**
 * Checks runs (P4): lists and single runs have each acknowledged run once and as it was, also after its machine has
 * moved.
 */
import { isSamePlacement } from "../../../src/core/fleet-model/placement.ts";
import type { AppliedRun, Run } from "../../../src/core/fleet-model/run.ts";
import { compareText } from "../../../src/core/kernel/collections.ts";
import type { EnvoySource } from "../../../src/core/protocol/envoys.ts";
import type { RunQuery, RunReport } from "../../../src/core/protocol/runs.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { startUsOf, statusBy, takeOutsOf, type Evidence } from "./fleet-truth.ts";
import type { Acknowledged, KeyHistory } from "../machines/key-history.ts";
import { cameAlong, judgeGaps, runsOfEnvoy, withoutLosses } from "./moved-runs.ts";
import { lastOf, readingsOf, spanOf, walksOf, type Reading, type ReadingOf, type Walk } from "./readings.ts";
import { heirAmong } from "./removed-machines.ts";
import { judgeSources, type Sourced } from "./sources.ts";
import type { Span } from "../../world/calm.ts";

const anyRun = { status: null, sinceMs: null, beforeMs: null };

type Choice = Pick<RunQuery, "envoy" | "number" | "status" | "sinceMs" | "beforeMs">;
type Position = Pick<RunReport, "startedMs" | "envoy" | "number">;

function compare(a: Position, b: Position): number {
  return b.startedMs - a.startedMs || compareText(b.envoy, a.envoy) || b.number - a.number;
}

function fits(
  { number, status, sinceMs, beforeMs }: Choice,
  run: Pick<Run, "number" | "startedMs" | "counts" | "error">,
): boolean {
  const isInTime = run.startedMs >= (sinceMs ?? 0) && run.startedMs < (beforeMs ?? Infinity);
  return isInTime && (number ?? run.number) === run.number && (status ?? statusBy(run)) === statusBy(run);
}

export function judgeRunReadings(evidence: Evidence, readings: readonly Reading[]): void {
  const pages = readingsOf(readings, "runs", "runs");
  for (const page of pages) {
    judgeRunSources(evidence, page, page.request.query.envoy, page.answer.gaps !== undefined);
    judgeGaps(evidence, page);
  }
  for (const walk of walksOf(pages, ({ answer }) => answer.next)) judgeWalk(evidence, walk);
  for (const reading of readingsOf(readings, "run-show", "run")) {
    const { run } = reading.answer;
    const choice = { ...anyRun, ...reading.request };
    judgeRunSources(evidence, reading, choice.envoy);
    judgeReport(evidence, [reading], choice, run, true);
    if (dueRuns(evidence, choice, [reading]).some((due) => compare(due, run) < 0))
      evidence.scene.fail("P4", reading.server, "shows another run than the newest that was asked for");
  }
  for (const reading of readingsOf(readings, "run-show", "refused")) judgeNotFound(evidence, reading);
}

/** A bolt that calls a run unknown has read the runs of all. One that lacks answers has still read its own. */
function judgeNotFound(evidence: Evidence, reading: ReadingOf<"run-show", "refused">): void {
  const { scene, calm } = evidence;
  const { server, request, answer } = reading;
  const { code } = answer.refusal;
  if (code !== "RUN_UNKNOWN" && code !== "ANSWERS_MISSING") return;
  const canReadOwn = code === "RUN_UNKNOWN" || calm.wasLeftAlone(server.name, reading);
  if (!scene.judges("P4 a bolt that finds no run could read its own", canReadOwn)) return;
  const isCopyEnough = mayHaveDeadBolt(evidence, reading) && !(reading.areAllThere && calm.holds(reading, "members"));
  const bolts = reading.members.map((bolt): EnvoySource => {
    const live = { bolt, name: "", source: "live", ageMs: 0, version: null, why: null } as const;
    if (code === "ANSWERS_MISSING") return bolt === server.id ? live : { ...live, source: "missing", ageMs: null };
    const isCopy = isCopyEnough && typeof scene.world.byId(bolt)?.config.peers?.standby === "string";
    return isCopy ? { ...live, source: "cache", ageMs: Infinity } : live;
  });
  if (dueRuns(evidence, { ...anyRun, ...request }, [{ ...reading, answer: { complete: true, bolts } }]).length > 0)
    scene.fail("P4", server, `answers ${code} for a run that a bolt which it has read has acknowledged`);
}

function judgeWalk(evidence: Evidence, walk: Walk<ReadingOf<"runs", "runs">>): void {
  const { server, request } = walk[0];
  const fail = (text: string): void => evidence.scene.fail("P4", server, `a list of runs ${text}`);
  const runs = walk.flatMap(({ answer }) => answer.runs);
  if (walk.some(({ answer }) => answer.runs.length > Math.max(1, request.query.limit)))
    fail("has a page beyond its limit");
  if (runs.some((run, at) => at > 0 && compare(runs[at - 1] ?? run, run) >= 0)) fail("is out of order");
  for (const run of runs) judgeReport(evidence, walk, request.query, run, false);
  const nameOf = ({ envoy, startedMs }: Position): string => `${envoy} ${startedMs}`;
  const listed = Map.groupBy(runs, nameOf);
  for (const [run, ...others] of listed.values()) {
    const machine = run && others.length > 0 ? evidence.scene.machines.known.get(run.envoy) : undefined;
    const made = machine?.made.filter(({ startedMs }) => startedMs === run?.startedMs).length ?? Infinity;
    if (made > others.length || !evidence.scene.machines.hasAllRuns()) continue;
    const numbers = new Set([run, ...others].map((one) => one?.number));
    const isRepeated =
      numbers.size > others.length &&
      machine !== undefined &&
      evidence.scene.struck.excuses("agent image", [machine.agent]);
    const concerned = machine === undefined ? [] : [machine.agent];
    if (evidence.scene.judges("P4 no old image has reported a run again", !isRepeated, "run-reported-again", concerned))
      fail(`has a run of ${machine?.agent.hostname} twice`);
  }
  const last = lastOf(walk).answer.next === null ? null : runs.at(-1);
  const lacking = dueRuns(evidence, request.query, walk).find(
    (due) => !listed.has(nameOf(due)) && (last === null || (last !== undefined && compare(due, last) <= 0)),
  );
  if (lacking !== undefined)
    fail(`lacks run ${lacking.number} of ${evidence.scene.machines.known.get(lacking.envoy)?.agent.hostname}`);
}

/** Whether the text names this machine in all these answers; undefined if the bolts may take it either way. */
function isNamed(
  evidence: Evidence,
  text: string | null,
  machine: KeyHistory,
  answers: Walk<Sourced>,
): boolean | undefined {
  if (text === null || (text.length >= 10 && machine.agent.id.startsWith(text))) return true;
  if (!machine.hostnames.has(text.toLowerCase())) return false;
  const holders = [...evidence.scene.machines.known.values()].filter(({ hostnames }) => hostnames.has(text));
  const [named, ...others] = holders.length > 1 ? answers.map((one) => heirAmong(evidence, holders, one)) : holders;
  return named?.hostnames.size === 1 && others.every((one) => one === named) ? named === machine : undefined;
}

/** The acknowledged runs that these answers have to know of. */
function dueRuns(evidence: Evidence, choice: Choice, answers: Walk<Sourced>): Position[] {
  const span = spanOf(answers);
  const due: Position[] = [];
  for (const [envoy, machine] of evidence.scene.machines.known) {
    if (isNamed(evidence, choice.envoy, machine, answers) !== true) continue;
    if (!evidence.scene.judges("P4 one machine has a key", !machine.isShared)) continue;
    // Only its key finds the runs of a removed machine.
    if (choice.envoy !== null && choice.envoy !== envoy && takeOutsOf(evidence, machine, span).length > 0) continue;
    const highest = Math.max(0, ...machine.acknowledged.slice(-runsOfEnvoy).map(({ run }) => run.number));
    for (const taken of machine.acknowledged) {
      const { run } = taken;
      if (taken.atUs >= span.fromUs || !fits(choice, run) || run.number <= highest - runsOfEnvoy + 1) continue;
      const leftUs = 0.85 * taken.server.config.retentionUs - (span.toUs - startUsOf(machine, run));
      const isRead = (one: Sourced): boolean =>
        cameAlong(evidence, machine, taken, one) || hasSource(evidence, taken, one);
      if (leftUs <= 0 || !answers.every(isRead)) continue;
      if (
        evidence.scene.judges(
          "P4 no old image has reported a run again",
          !wasReplaced(evidence, machine, taken),
          "run-reported-again",
          [machine.agent],
        ) &&
        evidence.scene.judges("P4 a run has not rotted", !hasRotted(evidence, envoy, run), "damaged-run-left-out", [
          machine.agent,
        ]) &&
        evidence.scene.judges(
          "P4 no clock makes a run look older",
          !mayLookOlder(evidence, taken, leftUs, span),
          "run-expires-early",
          [machine.agent],
        )
      )
        due.push({ envoy, startedMs: run.startedMs, number: run.number });
    }
  }
  return due;
}

function hasRotted({ scene }: Evidence, envoy: string, { startedMs }: Run): boolean {
  const rotten = scene.world.processes.flatMap(({ disk }) => disk.rottenRuns);
  return rotten.some((one) => one.envoy === envoy && one.run.startedMs === startedMs);
}

function wasReplaced(
  { scene }: Evidence,
  { agent, acknowledged }: KeyHistory,
  { run, server, placement }: Acknowledged,
): boolean {
  const isRival = (other: Acknowledged): boolean =>
    other.server === server && other.run.number === run.number && other.run.startedMs !== run.startedMs;
  return (
    scene.struck.excuses("agent image", [agent]) &&
    acknowledged.some(
      (one) =>
        isRival(one) && (!isSamePlacement(one.placement, placement) || agent.departures.forgottenUs(server.id) >= 0),
    )
  );
}

/**
 * Whether clocks may have added this much to the age of a run. Its bolt counts from its own time at the report to the
 * time of a later report, of any machine, and takes for that the earlier of its clock and the machine's.
 */
function mayLookOlder({ scene }: Evidence, { server, atUs }: Acknowledged, byUs: number, { toUs }: Span): boolean {
  const jumps = scene.history.events.flatMap((one) =>
    "fault" in one && one.fault === "clock-jump" && one.bolt === server.name && one.at <= toUs ? one : [],
  );
  const offsetUs = scene.scenario.bolts.each[server.name]?.clock ?? 0;
  const behindUs = Math.max(0, -jumps.reduce<number>((sum, { at, by }) => (at <= atUs ? sum + by : sum), offsetUs));
  // A bolt's time need not follow its clock back.
  const aheadUs = jumps.reduce((sum, { by }) => sum + Math.max(0, by), Math.max(0, offsetUs));
  if (behindUs + aheadUs < byUs) return false;
  const mayHaveReported = ({ id }: SimEnvoy): boolean =>
    scene.machines.known.get(id)?.sessions.some((session) => session.server === server && session.fromUs <= toUs) ??
    true;
  return scene.world.envoys.some((one) => behindUs + 1_000 * one.aheadMs >= byUs && mayHaveReported(one));
}

/** Whether the standby's copy of this primary has never been replaced by less. */
function isCopyKept({ scene: { history, struck, world } }: Evidence, primary: SimProcess): boolean {
  const wasReseeded = history.requests.some(({ request }) => request.type === "peer-reseed");
  return (
    !wasReseeded &&
    !struck.excuses(
      "copy",
      world.processes.filter((one) => one !== primary),
    ) &&
    history.rewinds.every(({ server }) => server === primary)
  );
}

function mayHaveDeadBolt({ scene }: Evidence, { toUs }: Span): boolean {
  return scene.history.requests.some(
    ({ request, sentUs }) => sentUs <= toUs && /^(?:takeover|promote|remove|leave)$/u.test(request.type),
  );
}

/** A copy is enough for a bolt that was declared dead, and for no other. A promoted standby reads its own. */
export function judgeRunSources(evidence: Evidence, reading: Sourced, envoy: string | null, hasGaps = false): void {
  const { scene, calm } = evidence;
  const { server, answer, fromUs, toUs, members, silent } = reading;
  judgeSources(evidence, "P4", withoutLosses(evidence, reading, hasGaps));
  const orders = scene.history.requests.filter(({ sentUs }) => sentUs <= toUs);
  if (answer.complete && !mayHaveDeadBolt(evidence, reading) && answer.bolts.some(({ source }) => source === "cache"))
    scene.fail(
      "P4",
      server,
      "calls runs complete that come from the copy of a bolt that may have more",
      "completeness",
    );
  // A copy is not searched for the beginning of a key.
  if (/^[0-9a-f]{10,63}$/u.test(envoy ?? "")) return;
  const isPromoted = orders.some(({ to, request, answer: given, answeredUs }) => {
    const isWithCopy = request.type === "promote" && !request.dryRun && !request.withoutCopy;
    return (
      isWithCopy &&
      to === server &&
      given?.type === "promoted" &&
      calm.wasLeftAlone(server.name, { fromUs: answeredUs ?? 0, toUs }) &&
      (answeredUs ?? 0) < fromUs
    );
  });
  for (const { bolt, source } of isPromoted ? answer.bolts : []) {
    const primary = scene.world.byId(bolt);
    if (source !== "missing" || primary?.config.peers?.standby !== server.name || !members.includes(bolt)) continue;
    if (silent.includes(bolt) && isCopyKept(evidence, primary) && scene.history.rewinds.length <= 1)
      scene.fail("P4", server, "has taken over, and does not read the runs in its copy");
  }
}

/** Whether the answer claims to have read a disk, or a copy, that has this run. */
function hasSource(evidence: Evidence, taken: Acknowledged, { answer, request, fromUs, toUs }: Sourced): boolean {
  const { scene } = evidence;
  const { server, atUs, isSynced } = taken;
  const source = answer.bolts.find(({ bolt }) => bolt === server.id);
  if (source?.source === "missing" || scene.world.hasTwin(server.id)) return false;
  const isLost = source === undefined || [fromUs, toUs].some((one) => scene.history.hasForgotten(server, atUs, one));
  const isUntold = isLost && (request.bolt ?? null) === null;
  scene.judges("P4 no runs were lost with a bolt", !isUntold, "runs-lost-with-bolt", [server]);
  if (isLost) return false;
  if (source.source === "live") return true;
  if (!isCopyKept(evidence, server)) return false;
  const marginUs = fromUs - 1_000 * (source.ageMs ?? 0) - 5_000_000 - atUs;
  if (isSynced || marginUs > clockSpreadUs(evidence, toUs)) return true;
  scene.judges("P4 no other clock has aged a run", marginUs <= 0, "run-aged-by-other-clock", [server]);
  return false;
}

/** The most by which the wall clocks of two servers have differed. */
function clockSpreadUs({ scene: { world, struck } }: Evidence, toUs: number): number {
  if (struck.excuses("clock", world.processes, { fromUs: 0, toUs })) return Infinity;
  const spreadAt = (atUs: number): number => {
    const times = world.processes.map(({ clock }) => clock.wallMs(atUs));
    return Math.max(...times) - Math.min(...times);
  };
  return 1_000 * Math.max(spreadAt(0), spreadAt(world.loop.nowUs));
}

function judgeReport(
  evidence: Evidence,
  answers: Walk<Sourced>,
  choice: Choice,
  report: RunReport,
  hasOutcomes: boolean,
): void {
  const { scene } = evidence;
  const machine = scene.machines.known.get(report.envoy);
  const [{ server }] = answers;
  const fail = (text: string): void => scene.fail("P4", server, `shows a run of ${machine?.agent.hostname} ${text}`);
  if (!fits(choice, report) || (machine && isNamed(evidence, choice.envoy, machine, answers) === false))
    fail("that was not asked for");
  if (report.status !== statusBy(report)) fail("with a status that its counts do not have");
  if (machine === undefined || !scene.machines.hasAllRuns()) return;
  const wasForgotten = machine.agent.departures.forgottenUs(report.bolt) >= 0;
  if (report.hostname === null && wasForgotten) fail("without its name");
  if (report.hostname !== null && !machine.hostnames.has(report.hostname)) fail("under another hostname");
  if (!machine.made.some((run) => isSameRun(run, report, hasOutcomes, machine.agent.machine.hasUndone)))
    fail("otherwise than it was");
  // The target of a hand-over fetches the runs of a machine also if that never arrives.
  if (!machine.sessions.some((session) => session.server.id === report.bolt) && !machine.offeredTo.has(report.bolt))
    fail("at a bolt that never served it");
}

/** An agent that refuses a policy adds a failure of its own to what the machine did, and its guard a change. */
function isSameRun(run: AppliedRun, report: RunReport, hasOutcomes: boolean, mayRemark: boolean): boolean {
  if (run.startedMs !== report.startedMs) return false;
  const added = report.refusedPolicy === undefined || run.refusedPolicy !== undefined ? 0 : 1;
  const remarks = mayRemark && report.counts.changed === run.counts.changed + 1 ? 1 : 0;
  const textOf = (one: AppliedRun, more: number, said: number): string => {
    const { ok, changed, failed, skipped } = one.counts;
    const outcomes = hasOutcomes
      ? one.outcomes.slice(more + said).map(({ id, result, detail }) => [id, result, detail])
      : [];
    const facts = [one.tookMs, one.trigger, one.fingerprint, one.policyVersion, one.error];
    return JSON.stringify([facts, ok, changed - said, failed - more, skipped, outcomes]);
  };
  return textOf(run, 0, 0) === textOf(report, added, remarks);
}
