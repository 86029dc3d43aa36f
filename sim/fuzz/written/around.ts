/**
 * Plays a written scenario with random faults near its steps.
 *
 * A fault may spoil an order on which the rest of the scenario depends, and the run would then fail although the product
 * is right. So the operator gives such an order again once the added faults are over, and all later steps, faults and
 * expectations wait for that. The repetition is written into the scenario as a plain step, which is played anew: the
 * same seed gives the same past.
 */
import { parseDuration } from "../../../src/adapters/yaml/units.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { ScenarioRun } from "../../play/scenario-run.ts";
import { endOf } from "../../scenario/bounds.ts";
import { stateOf } from "../../scenario/expectations.ts";
import type { Scenario, ScenarioEvent } from "../../scenario/grammar.ts";
import { isCode } from "../../scenario/state-words.ts";
import { settleMs } from "../generated-scenario.ts";
import { disastersAmong } from "../tiers.ts";
import { drawFaults } from "./added-faults.ts";
import { failedOrders, requestsByStep, retryOf, type FailedOrder } from "../../play/failed-orders.ts";
import { withEarlierFault } from "./earlier-fault.ts";
import { endTrial, type Outcome } from "./outcome.ts";
import {
  loadScript,
  timeText,
  withoutPurpose,
  type Content,
  type Player,
  type Script,
  type Trial,
  type WrittenStep,
} from "./trial.ts";

/** How long after the added faults the first, second and third repetition of an order come. */
const pausesUs = [5_000_000, 30_000_000, 90_000_000];
/** How long after the last step or fault the operator still looks at his orders. */
const watchesUs = 90_000_000;
const looksEveryUs = 1_000_000;

/** A step or fault of the scenario that is played. */
interface Entry {
  readonly step: WrittenStep;
  /** Its place in the written scenario; null for an added fault. */
  readonly origin: number | null;
  /** Why the earlier attempts at this order have failed. */
  readonly failures: readonly string[];
  readonly isRepeated?: true;
}

interface Draft {
  readonly entries: readonly Entry[];
  readonly expect: NonNullable<Content["expect"]>;
}

export interface Surrounded<Result> extends Outcome<Result> {
  readonly addedFaults: number;
  readonly repeatedOrders: number;
}

export class Surroundings {
  readonly #written: Script;
  readonly #draw: typeof drawFaults;
  /** The places of the written steps that are never repeated; found when the first order fails. */
  #leftAlone: ReadonlySet<number> | null = null;

  constructor(written: Script, draw = drawFaults) {
    this.#written = written;
    this.#draw = draw;
  }

  /** The scenario with the faults of this seed, before any order is repeated. */
  withFaults(seed: number): Script {
    return this.#begin(seed).script;
  }

  play<Result>(seed: number, player: Player<Result>): Surrounded<Result> {
    let { draft, script } = this.#begin(seed);
    for (;;) {
      const trial = player(script);
      const next = this.#withRepetitions(draft, script, trial, player);
      // A scenario that has grown beyond a limit is judged as it is.
      const nextScript = next === null ? null : this.#scriptOf(next, seed);
      if (next === null || nextScript === null) {
        const addedFaults = draft.entries.filter(({ origin }) => origin === null).length;
        const repeatedOrders = draft.entries.filter(({ failures }) => failures.length > 0).length;
        return { ...endTrial(script, trial), addedFaults, repeatedOrders };
      }
      [draft, script] = [next, nextScript];
    }
  }

  #begin(seed: number): { draft: Draft; script: Script } {
    const { content, scenario } = this.#written;
    const own = withEarlierFault(this.#written, seed).map((step, origin): Entry => ({ step, origin, failures: [] }));
    const added = this.#draw(scenario, seed).map((step): Entry => ({ step, origin: null, failures: [] }));
    const expect = keptExpectations(content);
    // A scenario that is at a limit of its size has no room for more.
    for (const entries of [[...own, ...added], own]) {
      const draft = { entries: inOrder(entries), expect };
      const script = this.#scriptOf(draft, seed);
      if (script !== null) return { draft, script };
    }
    throw new Error(`The scenario ${scenario.name} is no longer valid; a folder that it publishes may have changed.`);
  }

  #scriptOf({ entries, expect }: Draft, seed: number): Script | null {
    const { content, scenario } = this.#written;
    const added = entries.filter(({ origin }) => origin === null).map(({ step }) => endUsOf(step));
    const lastUs = Math.max(0, ...entries.map(({ step }) => endUsOf(step)));
    const { tier1, checkin } = scenario.bolts;
    const intervals = { ...content.bolts, tier1: timeText(tier1), checkin: timeText(checkin) };
    const settleUs = Math.max(scenario.settle, Math.max(0, ...added) + 1_000 * settleMs(intervals) - lastUs);
    return loadScript({
      ...withoutPurpose(content),
      seed,
      steps: entries.map(({ step }) => step),
      expect,
      allow_refusals: true,
      settle: timeText(settleUs),
      // An added fault may keep one disaster from being repaired before the next.
      ...(disastersAmong(scenario.steps) > 1 && { pile_up: true }),
    });
  }

  /** Plays until orders have failed that are to be given again. Null if none has. */
  #withRepetitions(draft: Draft, script: Script, trial: Trial<unknown>, player: Player<unknown>): Draft | null {
    const { entries } = draft;
    const faults = entries.filter(({ origin }) => origin === null).map(({ step }) => step);
    const moved = entries.filter(
      ({ origin, step }) => origin !== null && "fault" in step && step.at !== this.#written.content.steps[origin]?.at,
    );
    const firstUs = Math.min(...[...faults, ...moved.map(({ step }) => step)].map(({ at }) => usOf(at)));
    for (const [nowUs, run] of looks(script.scenario, trial, firstUs)) {
      const calmUs = Math.max(nowUs, ...faults.filter(({ at }) => usOf(at) <= nowUs).map(endUsOf));
      const failed = [...failedOrders(run, script.scenario.steps)].flatMap(([place, order]) => {
        const entry = required(entries[place], "a step has no entry");
        // An order comes back with a server that an added fault keeps down.
        const mayReturn = order.why === "lost" && calmUs > nowUs;
        return !mayReturn && this.#isRepeated(entry, order.why, player) ? [{ entry, order }] : [];
      });
      if (failed.length > 0) return repeating(draft, failed, nowUs, calmUs);
    }
    return null;
  }

  #isRepeated({ origin, failures, isRepeated }: Entry, why: string, player: Player<unknown>): boolean {
    if (origin === null || isRepeated === true || failures.length === pausesUs.length) return false;
    // An order whose fate was unknown, and whose repetition is refused for good, has been carried out.
    const before = failures.at(-1);
    const isForGood = retryOf(why) === "no" && why !== "STORAGE_READONLY";
    if ((before === "unanswered" || retryOf(before) === "check first") && isForGood) return false;
    const { scenario } = this.#written;
    const step = required(scenario.steps[origin], "an entry has no step");
    if (disastersAmong([step]) > 0 || isRefusalExpected(step, why, scenario)) return false;
    this.#leftAlone ??= stepsLeftAlone(this.#written, player);
    return !this.#leftAlone.has(origin);
  }
}

/** The expectations that judge a run with added faults. */
export function keptExpectations({ expect = [] }: Content): Draft["expect"] {
  return expect.filter((one) => "despite_faults" in one && one.despite_faults === true);
}

/** Plays a trial piece by piece. It pauses each second after a step, and just before each step. */
function* looks(scenario: Scenario, trial: Trial<unknown>, fromUs: number): Generator<[number, ScenarioRun]> {
  const lastUs = endOf(scenario) - scenario.settle;
  const moments = new Set<number>();
  for (const event of scenario.steps) {
    moments.add(event.at - 1);
    const endUs = "until" in event && typeof event.until === "number" ? event.until : event.at;
    for (const beginUs of [event.at, endUs])
      for (let us = looksEveryUs; us <= watchesUs; us += looksEveryUs)
        moments.add(looksEveryUs * Math.floor((beginUs + us) / looksEveryUs));
  }
  const untilUs = lastUs + Math.min(watchesUs, scenario.settle);
  for (const nowUs of [...moments].filter((us) => us >= fromUs && us <= untilUs).sort((a, b) => a - b)) {
    const run = trial.advance(nowUs) ? trial.run() : null;
    if (run === null) return;
    yield [nowUs, run];
  }
}

/** The steps that only ask, and those that come to nothing in the scenario as it is written. */
function stepsLeftAlone(written: Script, player: Player<unknown>): Set<number> {
  const script = required(loadScript({ ...written.content, expect: [] }), "a scenario is invalid without expectations");
  const { steps } = script.scenario;
  const trial = player(script);
  const places = new Set<number>();
  for (const [, run] of looks(script.scenario, trial, 0))
    for (const place of failedOrders(run, steps).keys()) places.add(place);
  const run = trial.run();
  for (const [place, requests] of run === null ? [] : requestsByStep(run, steps))
    if (!requests.some(({ isOrder }) => isOrder)) places.add(place);
  return places;
}

/** Whether an expectation allows this refusal of the step, or wants it refused in any case. */
function isRefusalExpected(step: ScenarioEvent, why: string, { expect }: Scenario): boolean {
  if (!("do" in step)) return false;
  return expect.some((expectation) => {
    const state = stateOf(expectation);
    if ("never" in expectation) return false;
    if ("answer" in state) return state.answer === step.id && (state.is.includes(why) || state.is.every(isCode));
    return step.do === "join" && "refused" in state && "bolt" in state && state.bolt === step.bolt
      ? state.refused.includes(why)
      : false;
  });
}

/** Adds the repetitions, as far apart as their orders were, and puts off all that has not happened by `nowUs`. */
function repeating(
  { entries, expect }: Draft,
  failed: readonly { readonly entry: Entry; readonly order: FailedOrder }[],
  nowUs: number,
  calmUs: number,
): Draft {
  const waiting = entries.filter(({ step, failures }) => failures.length > 0 && usOf(step.at) > nowUs);
  const pauseUs = Math.max(...failed.map(({ entry }) => pausesUs[entry.failures.length] ?? 0));
  const resumeUs = Math.max(calmUs, ...waiting.map(({ step }) => usOf(step.at))) + pauseUs;
  // Whole seconds keep the times of the file easy to read.
  const byUs = 1e6 * Math.ceil((resumeUs - Math.min(...failed.map(({ entry }) => usOf(entry.step.at)))) / 1e6);
  const repetitions = failed.map(({ entry, order }): Entry => {
    // The change has only fields that this kind of step has.
    const step = { ...putOff(entry.step, -1, byUs), ...order.change } as WrittenStep;
    return { step, origin: entry.origin, failures: [...entry.failures, order.why] };
  });
  const others = entries.map((entry): Entry => {
    if (failed.some((one) => one.entry === entry)) return { ...entry, isRepeated: true };
    const stays = waiting.includes(entry) || (entry.origin === null && usOf(entry.step.at) <= nowUs);
    return stays ? entry : { ...entry, step: putOff(entry.step, nowUs, byUs) };
  });
  return { entries: inOrder([...others, ...repetitions]), expect: expect.map((one) => putOff(one, nowUs, byUs)) };
}

/** A step, fault or expectation whose moments after `nowUs` come later. */
function putOff<Timed extends object>(timed: Timed, nowUs: number, byUs: number): Timed {
  const isEvent = "do" in timed || "fault" in timed;
  const later = Object.entries(timed).flatMap(([field, value]): [string, string][] => {
    const isMoment = field === "at" || field === "until" || (field === "from" && !isEvent);
    const us = isMoment && typeof value === "string" ? usOf(value) : -Infinity;
    return us > nowUs ? [[field, timeText(us + byUs)]] : [];
  });
  return { ...timed, ...Object.fromEntries(later) };
}

function inOrder(entries: readonly Entry[]): Entry[] {
  return entries.toSorted((a, b) => usOf(a.step.at) - usOf(b.step.at));
}

function usOf(moment: string): number {
  return required(parseDuration(moment), "a valid scenario has a wrong time");
}

function endUsOf(step: WrittenStep): number {
  return usOf(("until" in step ? step.until : undefined) ?? step.at);
}
