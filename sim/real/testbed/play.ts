/**
 * Plays one scenario on real processes, from their installation to the verdict. The scenario was simulated before. That
 * run, the rehearsal, tells when to check, at which moments no request should be open, and what final state to expect.
 */
import { playStep, successOf } from "../../scenario/steps.ts";
import type { RealNetwork } from "../../report/verdict-text.ts";
import { endOf, healedAt } from "../../scenario/bounds.ts";
import type { LogEntry } from "../../play/event-log.ts";
import { eventText } from "../../scenario/event-text.ts";
import { Expectations, periodOf } from "../../scenario/expectations.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import type { Verdict } from "../../play/play.ts";
import { refusalsOf, strictViolations } from "../../play/refusals.ts";
import { SimRandom, randomStreams } from "../../world/sim-random.ts";
import { planDamage } from "./damage.ts";
import { performFault } from "./faults.ts";
import { differences, factsOf } from "./final-state.ts";
import type { Figures } from "../../figures/figures.ts";
import { Meter } from "./meter.ts";
import { RealObserver, needsEveryLook } from "./observe.ts";
import { RealRun } from "./real-run.ts";
import { stepIds, type Rehearsal } from "./rehearsal.ts";
import { Schedule } from "./schedule.ts";
import { Site } from "./site.ts";
import { realOperator } from "./real-operator.ts";
import { namerBy } from "../../world/names.ts";
import { progressEveryMs } from "../../cli/progress.ts";

export interface RealPlay {
  readonly scenario: Scenario;
  readonly rehearsal: Rehearsal;
  readonly on: RealNetwork;
  readonly seed: number;
  readonly isStrict: boolean;
  readonly graceMs: number;
  /** An empty folder for the data and logs of all machines. */
  readonly folder: string;
  readonly signal: AbortSignal;
  /** Called with the scenario's time, at the beginning and then at intervals. */
  readonly onProgress?: (atUs: number) => void;
}

export interface RealVerdict extends Omit<Verdict, "checkpoints" | "records" | "run"> {
  readonly figures: Figures;
  readonly logEntries: readonly LogEntry[];
}

/** The longest that the scenario's time stands still for programs that start or have not answered. */
const workMs = 120_000;
/** A run ends early once it has had its expected final state at so many checks in a row. */
const quietChecks = 3;
const lookAgainMs = 250;

/** Plays the scenario, and leaves no process behind. Rejects when `signal` aborts. */
export async function playReal(play: RealPlay): Promise<RealVerdict> {
  const { scenario, on, seed, folder } = play;
  const ended = new AbortController();
  const site = await Site.open(scenario, on, seed);
  const run = new RealRun(scenario, folder, site, new Schedule(AbortSignal.any([play.signal, ended.signal])));
  play.onProgress?.(0);
  const progress = setInterval(() => play.onProgress?.(run.schedule.nowUs), progressEveryMs);
  const meter = new Meter(run);
  try {
    await run.open();
    await run.schedule.finishWork(workMs);
    const referee = new Referee(run, play, meter);
    await referee.watch();
    return verdictOf(
      run,
      play,
      namerBy(() => referee.names),
      meter.figures(run.schedule.nowUs >= endOf(scenario)),
    );
  } finally {
    clearInterval(progress);
    meter.stop();
    ended.abort();
    await run.close();
    await site.close();
  }
}

/** Drives the schedule of a run, and judges it. */
class Referee {
  /** The names of all bolts that a server has listed, by their keys. */
  readonly names = new Map<string, string>();
  readonly #run: RealRun;
  readonly #play: RealPlay;
  readonly #meter: Meter;
  readonly #observer: RealObserver;
  readonly #expectations: Expectations;

  constructor(run: RealRun, play: RealPlay, meter: Meter) {
    this.#meter = meter;
    this.#run = run;
    this.#play = play;
    this.#observer = new RealObserver(run);
    this.#expectations = new Expectations(
      run.scenario.expect,
      this.#observer,
      (text) => run.fail("expect", "", text),
      true,
    );
  }

  /**
   * Plays the steps, and polls the servers at the moments at which the rehearsal checked. After the last step the run
   * ends as soon as it has settled. If it never does, what differs from the rehearsal is reported.
   */
  async watch(): Promise<void> {
    const { scenario, schedule } = this.#run;
    await this.#look();
    this.#plan();
    const moments = scenario.expect.flatMap((one) =>
      "at" in one ? one.at : (periodOf(one).until ?? periodOf(one).from ?? []),
    );
    const busyUntilUs = Math.max(endOf(scenario) - scenario.settle, ...moments);
    const isWatched = needsEveryLook(scenario);
    let quiet = 0;
    for (const { atUs, isIdle } of this.#play.rehearsal.checks) {
      await schedule.advance(atUs - 1);
      if (isIdle) await schedule.finishWork(workMs);
      // A server deletes its reserve of disk space when the disk is full, so the disk has to be filled again.
      for (const { disk } of this.#run.servers.values()) if (disk?.isFull === true) disk.fill();
      if (atUs <= busyUntilUs && !isWatched) continue;
      await this.#look(atUs);
      quiet = atUs > busyUntilUs && this.#isSettled() && !this.#meter.isAwaiting() ? quiet + 1 : 0;
      if (quiet === quietChecks) return this.#expectations.finish();
    }
    await schedule.advance(endOf(scenario));
    await this.#waitFor(() => this.#isSettled());
    this.#expectations.finish();
    for (const text of this.#differences()) this.#run.fail("differs", "", text);
    for (const [bolt, query] of this.#observer.unanswered()) this.#run.fail("bug", bolt, `does not answer ${query}`);
  }

  /** Schedules the steps, the faults, and the expectations that have a deadline. */
  #plan(): void {
    const run = this.#run;
    const { scenario, schedule } = run;
    const random = new SimRandom(this.#play.seed);
    planDamage(run);
    for (const event of scenario.steps) {
      schedule.at(event.at, async () => {
        if (this.#play.rehearsal.idleBefore.has(event)) await schedule.finishWork(workMs);
        await this.#meter.beforeEvent("fault" in event);
        run.log("do" in event ? "step" : "fault", "", eventText(event));
        if ("do" in event) return playStep(event, realOperator(run, successOf(event)));
        return performFault(run, event, (bound) => random.below(randomStreams.crash, 0xffff, bound));
      });
    }
    for (const { atUs, isMet, judge } of this.#expectations.deadlines(healedAt(scenario)))
      schedule.at(atUs, () => this.#waitFor(isMet).then(judge));
  }

  async #look(atUs = this.#run.schedule.nowUs): Promise<void> {
    await this.#observer.look();
    for (const { id, name } of this.#observer.bolts().flatMap((bolt) => bolt.status()?.bolts ?? []))
      this.names.set(id, name);
    this.#expectations.check(atUs);
  }

  /** Polls the servers until the condition holds, or the grace period is over. */
  async #waitFor(holds: () => boolean): Promise<void> {
    const endMs = performance.now() + this.#play.graceMs;
    for (await this.#look(); !holds() && performance.now() < endMs; await this.#look())
      await this.#run.schedule.pause(lookAgainMs);
  }

  #isSettled(): boolean {
    const open = [this.#observer.pending(), this.#observer.unanswered(), this.#differences()];
    return open.every(({ length }) => length === 0) && this.#expectations.areMet();
  }

  #differences(): string[] {
    return differences(this.#play.rehearsal.finalState, factsOf(this.#observer, stepIds(this.#run.scenario)));
  }
}

function verdictOf(
  run: RealRun,
  { seed, isStrict }: RealPlay,
  named: (text: string) => string,
  figures: Figures,
): RealVerdict {
  const { scenario, schedule } = run;
  const refusals = refusalsOf(run, schedule.nowUs);
  if (isStrict) for (const text of strictViolations(refusals)) run.fail("strict", "", text);
  const violations = run.violations.list().map((one) => ({ ...one, text: named(one.text) }));
  const logEntries = run.eventLog.entries().map((one) => ({ ...one, text: named(one.text) }));
  return {
    scenario: scenario.name,
    seed,
    ok: violations.length === 0,
    violations,
    refusals,
    figures,
    logEntries,
    events: logEntries.length,
    simulatedMs: Math.round(schedule.nowUs / 1_000),
    fingerprint: "",
  };
}
