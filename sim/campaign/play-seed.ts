/**
 * Plays the random scenario of one seed, for `vigosim fuzz` and `vigosim campaign`. A campaign keeps a coverage table
 * of which faults have met which phases of the protocols. If the run passes, it may be played again with one more
 * fault, aimed at a gap in that table. A failure whose cause is not known yet is shrunk: events are taken out of the
 * scenario for as long as it still fails in the same way. A seed of `convergence` first tries its histories.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { listenToCoverage } from "../../src/core/kernel/coverage.ts";
import { reportOf, type RunReport } from "../report/verdict-text.ts";
import {
  fileContent,
  generateScenario,
  loadGenerated,
  loadShrunk,
  scenarioText,
  tierOf,
  type GeneratedScenario,
} from "../fuzz/generated-scenario.ts";
import type { Topic } from "../fuzz/topics.ts";
import { tryHistories, type Breach } from "../fuzz/convergence/histories.ts";
import { failureKeyOf, shrink } from "../fuzz/shrink.ts";
import { originOf } from "../releases/origin.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { contentText } from "../scenario/content-text.ts";
import { beginPlay } from "../play/play.ts";
import { endTrial } from "../fuzz/written/outcome.ts";
import { dropBystanders } from "../fuzz/written/shrinker.ts";
import { loadScript, type Content } from "../fuzz/written/trial.ts";
import { bareReport, exceptionReport, playerOf } from "./player.ts";
import { aim } from "./aim.ts";
import { findCause, kindsOf, type Cause } from "./causes.ts";
import { countsOfRun } from "./counts.ts";
import { addCoverage, cellsMet, type Coverage } from "./coverage.ts";
import { phaseOf, phaseOfCopy, type Moment } from "./phases.ts";
import { isDivergence } from "../invariants/agreement.ts";
import { excuseEntry, reachedIn } from "./reach.ts";
import { oracleText } from "../invariants/violation.ts";

export interface SeedOrder {
  readonly topic: Topic;
  readonly seed: number;
  readonly inBytes: boolean;
  readonly realCrypto?: boolean;
  /** The coverage so far, by which a fault is aimed in a second run. Null when there is to be no second run. */
  readonly aimBy: Coverage | null;
  /** Failures of these causes are not shrunk again. */
  readonly known: readonly Cause[];
}

export interface SeedResult {
  /** `around` stands for random faults around a written scenario. */
  readonly topic: Topic | "around";
  /** The sums that counts.ts names. */
  readonly counts: Coverage;
  /** The cells of the coverage table that the runs have met. */
  readonly cells: readonly string[];
  /** The coverage points, steps, faults and known limitations that the runs have reached. */
  readonly reached: readonly string[];
  readonly wasAimed: boolean;
  readonly failure: Cause | null;
  /** The last run of the whole scenario. */
  readonly report: RunReport;
  /** The run of the scenario in `failure`, if that was shrunk for this seed. */
  readonly shrunk: RunReport | null;
}

/** The clock and the stop signal of the thread that plays. Neither changes how a scenario is played. */
export interface SeedHost {
  nowMs(): number;
  /** Whether shrinking is to end with what it has. */
  isStopped(): boolean;
}

interface Played {
  readonly counts: Coverage;
  readonly moments: readonly Moment[];
  readonly reached: readonly string[];
  readonly report: RunReport;
}

/** Shrinking ends after so long with what it has. Otherwise its seed would count as hung, and hide the violation. */
export const shrinkMs = 240_000;

const timelessHost: SeedHost = { nowMs: () => 0, isStopped: () => false };

export async function playSeed(order: SeedOrder, host = timelessHost): Promise<SeedResult> {
  const { topic, seed } = order;
  const histories = topic === "convergence" ? tryHistories(seed) : { count: 0, failure: null };
  const result = histories.failure === null ? await playScenario(order, host) : failedHistory(order, histories.failure);
  const ended = {
    "ended runs": 1,
    "ended apart": Number(result.report.violations.some(isDivergence)),
    "ended severed": Number(result.reached.includes(excuseEntry("sides-removed-each-other"))),
  };
  return { ...result, counts: { ...result.counts, histories: histories.count, ...(topic === "convergence" && ended) } };
}

async function playScenario(order: SeedOrder, host: SeedHost): Promise<SeedResult> {
  const generated = generateScenario(order.topic, order.seed);
  const scenario = loadGenerated(generated);
  const { moments, reached, counts, report } = playOnce(scenario, order, host);
  addCoverage(counts, [[`tier ${tierOf(generated)}`, 1]]);
  const met = { topic: order.topic, cells: cellsMet(scenario, moments), counts };
  const aimed = order.aimBy === null || !report.ok ? null : aim(generated, scenario, moments, order.aimBy);
  if (aimed === null) return { ...met, reached, wasAimed: false, ...(await judge(generated, report, order, host)) };
  const again = loadGenerated(aimed);
  const second = playOnce(again, order, host);
  met.cells.push(...cellsMet(again, second.moments));
  addCoverage(counts, [...Object.entries(second.counts), [`tier ${tierOf(aimed)}`, 1]]);
  const both = [...new Set([...reached, ...second.reached])];
  return { ...met, reached: both, wasAimed: true, ...(await judge(aimed, second.report, order, host)) };
}

const unplayed = { cells: [], reached: [], counts: {}, wasAimed: false, shrunk: null } as const;

function failedHistory({ topic, seed }: SeedOrder, breach: Breach & { readonly history: unknown }): SeedResult {
  const failure: Cause = {
    key: `history ${failureKeyOf([breach])}`,
    needs: [],
    message: `${breach.oracle}: ${breach.text}`,
    file: `history-${seed}.yaml`,
    scenario: contentText({ seed, history: breach.history }, "Replay it with: vigosim fuzz --history FILE"),
    is_history: true,
    ...onceIn({ about: topic, seed }),
  };
  return { ...unplayed, topic, failure, report: historyReport(seed, breach) };
}

export function historyReport(seed: number, breach: Breach | null): RunReport {
  return bareReport({ name: `history ${seed}` }, seed, breach?.oracle ?? "", breach?.text ?? "");
}

/** The result of a seed whose thread hung or ran out of memory. Such a scenario cannot be shrunk. */
export function lostSeed({ topic, seed }: SeedOrder, why: string): SeedResult {
  const generated = generateScenario(topic, seed);
  const failure = newCause({ key: `lost: ${why}`, message: why }, generated);
  return { ...unplayed, topic, failure, report: bareReport(loadGenerated(generated), seed, "lost", why) };
}

/** Plays a scenario, and collects the moments at which a bolt was in some phase of a protocol. */
function playOnce(scenario: Scenario, { seed, inBytes, realCrypto = false }: SeedOrder, host: SeedHost): Played {
  const moments: Moment[] = [];
  const covered = new Set<string>();
  listenToCoverage((point) => covered.add(point));
  const startedMs = host.nowMs();
  try {
    const playing = beginPlay(scenario, {
      seed,
      inBytes,
      realCrypto,
      // A broken bolt may write for ever, and its run would then count as hung and hide the violation.
      failsFast: true,
      keepRecords: 0,
      skipsByteCounts: true,
      onRequest: (bolt, request, atUs) => {
        const phase = phaseOf(request);
        if (phase !== undefined) moments.push({ phase, bolt, atUs });
      },
      onCopy: (pair, operation, atUs) => {
        const phase = phaseOfCopy(operation);
        if (phase !== undefined) for (const bolt of pair) moments.push({ phase, bolt, atUs });
      },
    });
    const verdict = playing.finish();
    const report = reportOf("", verdict, host.nowMs() - startedMs);
    return { moments, reached: reachedIn(verdict.run, covered), counts: countsOfRun(playing.run), report };
  } catch (caught) {
    // An exception is a finding like any other: a shard that ended here could never be resumed.
    return {
      moments,
      reached: [],
      counts: { scenarios: 1 },
      report: exceptionReport(scenario, seed, caught),
    };
  }
}

/** Finds the cause of a failed run among the known ones, or else shrinks its scenario to a new cause. */
async function judge(
  generated: GeneratedScenario,
  report: RunReport,
  order: SeedOrder,
  host: SeedHost,
): Promise<Pick<SeedResult, "failure" | "report" | "shrunk">> {
  const key = failureKeyOf(report.violations);
  if (key === null) return { failure: null, report, shrunk: null };
  const known = findCause(order.known, key, kindsOf(generated));
  if (known !== undefined) return { failure: { ...known, ...onceIn(generated) }, report, shrunk: null };
  let shrunk = report;
  const untilMs = host.nowMs() + shrinkMs;
  const isStopped = (): boolean => host.isStopped() || host.nowMs() > untilMs;
  const small = await shrink(generated, (smaller) => {
    const scenario = isStopped() ? null : loadShrunk(smaller);
    const tried = scenario === null ? null : playOnce(scenario, order, host).report;
    if (tried !== null && failureKeyOf(tried.violations) === key) shrunk = tried;
    return Promise.resolve(shrunk === tried);
  });
  const script = isStopped() ? null : loadScript(fileContent(small));
  const mode = { bytes: order.inBytes, realCrypto: order.realCrypto === true, failFast: true };
  const player = playerOf(mode, () => host.nowMs());
  const bare = script === null ? null : dropBystanders(endTrial(script, player(script)), { player, isStopped });
  shrunk = bare?.result ?? shrunk;
  const { oracle, text } = required(shrunk.violations[0], "a failed run has no violation");
  const failsAlike = (other: Scenario): boolean => failureKeyOf(playOnce(other, order, host).report.violations) === key;
  const isMixed = order.topic === "releases" && !host.isStopped();
  const origin = isMixed ? originOf(loadGenerated(small), failsAlike) : undefined;
  const cause = newCause({ key, message: `${oracleText(oracle)}: ${text}` }, small, origin, bare?.script.content);
  return { failure: host.isStopped() ? { ...cause, is_partly_shrunk: true } : cause, report, shrunk };
}

function newCause(
  failure: Pick<Cause, "key" | "message">,
  generated: GeneratedScenario,
  remark?: string,
  content?: Content,
): Cause {
  const file = `fuzz-${generated.about}-${generated.seed}.yaml`;
  return {
    ...failure,
    needs: kindsOf(generated),
    file,
    scenario: scenarioText(generated, remark, content),
    ...onceIn(generated),
  };
}

/** The counts of a cause that has been seen in this one run. */
function onceIn(run: Pick<GeneratedScenario, "about" | "seed" | "isAimed">): Pick<Cause, "count" | "seeds" | "runs"> {
  const { about, seed, isAimed } = run;
  return { count: 1, seeds: [seed], runs: [{ topic: about, seed, aimed: isAimed === true }] };
}
