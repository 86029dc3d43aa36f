/**
 * Makes a failing scenario smaller, and keeps the cause of its failure.
 *
 * The same sentence is not enough for that: an expectation is also unmet once the steps are gone that should have made it
 * true. So a smaller scenario has to pass three tests.
 *
 * 1. It has the same violation, apart from names and numbers, and no new unmet expectation.
 * 2. No order fails in it that has worked, or was repeated with success, in the whole scenario.
 * 3. It loses the violation together with the *trigger*: the few faults, or the one step, without which the whole
 *    scenario loses it. An expectation that is unmet whatever is taken away has no trigger. Then the run has to find the
 *    same state in its place, and the steps stay that name what it is about.
 */
import { parseDuration } from "../../../src/adapters/yaml/units.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { endOf, endOfFault, healedAt } from "../../scenario/bounds.ts";
import { stateOf } from "../../scenario/expectations.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { boltNames } from "../../scenario/load.ts";
import { failureKeyOf } from "../shrink.ts";
import { disastersAmong } from "../tiers.ts";
import { withoutServer } from "./fewer-servers.ts";
import { endTrial, type Outcome } from "./outcome.ts";
import { loadScript, timeText, type Content, type Ending, type Player, type Script } from "./trial.ts";

type Violation = Ending<unknown>["violations"][number];

export interface Shrinking<Result> {
  readonly player: Player<Result>;
  /** Whether shrinking is to end with what it has. */
  readonly isStopped: () => boolean;
  readonly onSmaller?: (script: Script) => void;
  /** Equal for violations of one cause; `failureKeyOf` unless given. */
  readonly keyOf?: (violation: Violation) => string | null;
}

/** The run of the smallest scenario found. */
export function shrinkScenario<Result>(failed: Outcome<Result>, how: Shrinking<Result>): Outcome<Result> {
  const shrinker = new Shrinker(failed, how);
  shrinker.dropExpectations();
  shrinker.dropLateSteps();
  shrinker.findTrigger();
  for (let before = null; before !== shrinker.kept;) {
    before = shrinker.kept;
    shrinker.dropExercise();
    shrinker.dropSteps();
    shrinker.dropServers();
    shrinker.dropSettings();
    shrinker.dropMachines();
  }
  shrinker.shortenSettle();
  return shrinker.kept;
}

/**
 * Drops only the exercise, the repairs and the servers that a failure does not need. That is for random scenarios, whose
 * other steps are shrunk in the groups that keep them within the fault model.
 */
export function dropBystanders<Result>(failed: Outcome<Result>, how: Shrinking<Result>): Outcome<Result> {
  const shrinker = new Shrinker(failed, how);
  shrinker.dropExercise();
  shrinker.dropServers();
  shrinker.dropSteps((event) => "do" in event && event.do === "repair");
  shrinker.shortenSettle();
  return shrinker.kept;
}

/** Finds a step again after others have gone, and after servers have left its lists. */
function markOf(event: ScenarioEvent): string {
  return `${event.at} ${"do" in event ? event.do : event.fault}`;
}

/** Removes runs of items, ever shorter ones, as long as `isEnough` accepts the rest. Returns what is left. */
function thinOut<Item>(items: readonly Item[], isEnough: (rest: Item[]) => boolean): readonly Item[] {
  let kept = items;
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    // Later steps depend on earlier ones, and so have to go first.
    for (let end = kept.length; end > 0; end -= size) {
      const rest = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (isEnough(rest)) kept = rest;
    }
  }
  return kept;
}

class Shrinker<Result> {
  kept: Outcome<Result>;
  readonly #whole: Outcome<Result>;
  readonly #how: Shrinking<Result>;
  readonly #target: Violation;
  /** The marks of the trigger's steps; null while none is known. */
  #trigger: ReadonlySet<string> | null = null;
  readonly #rejected = new Set<string>();

  constructor(failed: Outcome<Result>, how: Shrinking<Result>) {
    this.kept = this.#whole = failed;
    this.#how = how;
    this.#target = required(failed.violations[0], "a failed run has no violation");
  }

  dropExpectations(): void {
    const { content } = this.kept.script;
    const { expect = [], ...bare } = content;
    if (!this.#try(bare)) thinOut(expect, (rest) => this.#try({ ...content, expect: rest }));
  }

  dropLateSteps(): void {
    this.#try(this.#without(this.kept.script, (event) => event.at > this.#target.atUs));
  }

  findTrigger(): void {
    const { script } = this.kept;
    const triggers = (marks: readonly string[]): boolean =>
      marks.length > 0 && this.#passesWithout(script, new Set(marks));
    const events = script.scenario.steps.toSorted((a, b) => b.at - a.at);
    const faults = events.filter((event) => "fault" in event).map(markOf);
    // An oracle objects to any scenario, so it needs no order as a witness that the set-up is still there.
    const orders = this.#target.oracle === "expect" ? events.filter((event) => "do" in event).map(markOf) : [];
    if (triggers(faults)) this.#trigger = new Set(thinOut(faults, triggers));
    else {
      const single = [...faults, ...orders].find((mark) => triggers([mark]));
      if (single !== undefined) this.#trigger = new Set([single]);
    }
  }

  dropExercise(): void {
    const { exercise, ...content } = this.kept.script.content;
    if (exercise !== undefined && !this.#try(content))
      thinOut(exercise, (rest) => this.#try({ ...content, exercise: rest }));
  }

  dropSteps(isMeant: (event: ScenarioEvent) => boolean = () => true): void {
    const { script } = this.kept;
    const free = script.scenario.steps.filter((event, place) => isMeant(event) && !this.#isNeeded(event, place));
    thinOut(
      free.toSorted((a, b) => a.at - b.at),
      (rest) => this.#try(this.#without(script, (event) => free.includes(event) && !rest.includes(event))),
    );
  }

  dropServers(): void {
    for (const server of boltNames(this.kept.script.scenario).toReversed())
      this.#try(withoutServer(this.kept.script, server));
  }

  /** The intervals stay, since the times of the steps were chosen for them. */
  dropSettings(): void {
    for (const field of ["network", "agents", "bytes", "heap"] as const) {
      const { [field]: value, ...rest } = this.kept.script.content;
      if (value !== undefined) this.#try(rest);
    }
    for (const server of Object.keys(this.kept.script.content.bolts.each ?? {})) {
      const { content } = this.kept.script;
      const { each: { [server]: _, ...each } = {}, ...bolts } = content.bolts;
      this.#try({ ...content, bolts: Object.keys(each).length === 0 ? bolts : { ...bolts, each } });
    }
  }

  dropMachines(): void {
    for (const [place, step] of this.kept.script.content.steps.entries()) {
      if (!("do" in step) || !("envoys" in step) || typeof step.envoys !== "number" || step.envoys <= 1) continue;
      const { content } = this.kept.script;
      // This kind of step counts its machines.
      const fewer = (envoys: number): Content => ({
        ...content,
        steps: content.steps.with(place, { ...step, envoys } as typeof step),
      });
      if (!this.#try(fewer(1))) this.#try(fewer(Math.ceil(step.envoys / 2)));
    }
  }

  /** Takes back the time that `#try` has added. An expectation keeps it, since it may be unmet only for lack of time. */
  shortenSettle(): void {
    const { settle } = this.#whole.script.scenario;
    const { content, scenario } = this.kept.script;
    if (this.#target.oracle !== "expect" && scenario.settle > settle)
      this.#keep(loadScript({ ...content, settle: timeText(settle) }));
  }

  /** Whether the failure would have another cause without this step, even if it looked the same. */
  #isNeeded(event: ScenarioEvent, place: number): boolean {
    const { script, ordering, violations } = this.kept;
    if (event.at > (violations.find((one) => this.#isSame(one)) ?? this.#target).atUs) return false;
    // Without a repair that had something to do, the scenario would fail even after the bug is mended.
    if ("do" in event && event.do === "repair") return ordering.has(place) || disastersAmong(script.scenario.steps) > 0;
    if (this.#target.oracle !== "expect") return false;
    const countsFromHeal = script.scenario.expect.some((one) => "within" in one);
    if ("fault" in event)
      return countsFromHeal && this.#trigger === null && endOfFault(event) === healedAt(script.scenario);
    if (this.#trigger !== null) return false;
    const servers = boltNames(script.scenario);
    const subjects = script.scenario.expect.flatMap((one): unknown[] => Object.values(stateOf(one)).flat());
    // Any order may be given at a server or point to it, so only one that acts on it counts as naming it.
    const names = (field: string, value: unknown): boolean =>
      typeof value === "string" && subjects.includes(value) && (!servers.includes(value) || field.startsWith("bolt"));
    return Object.entries(event).some(([field, value]) => [value].flat().some((one) => names(field, one)));
  }

  #without({ content, scenario }: Script, isGone: (event: ScenarioEvent) => boolean): Content {
    return {
      ...content,
      steps: content.steps.filter((_, place) => !isGone(required(scenario.steps[place], "a step is lost"))),
    };
  }

  #try(content: Content): boolean {
    return this.#keep(this.#lasting(content));
  }

  /** Loads a scenario. If it would end before the moment of the violation or of an expectation, it gets more time. */
  #lasting(content: Content): Script | null {
    const bare = this.#how.isStopped() ? null : loadScript({ ...content, expect: [] });
    if (bare === null) return null;
    const expectedUs = (content.expect ?? []).map(
      (one) => parseDuration(("at" in one ? one.at : "from" in one ? one.from : "") ?? "") ?? 0,
    );
    const endUs = Math.max(Math.min(this.#target.atUs, endOf(this.#whole.script.scenario)), ...expectedUs);
    const lackUs = endUs - endOf(bare.scenario);
    return loadScript(lackUs > 0 ? { ...content, settle: timeText(bare.scenario.settle + lackUs) } : content);
  }

  #keep(script: Script | null): boolean {
    if (script === null || this.#how.isStopped()) return false;
    const text = JSON.stringify(script.content);
    if (this.#rejected.has(text) || text === JSON.stringify(this.kept.script.content)) return false;
    const trigger = this.#trigger;
    const canKeepCause = trigger === null || script.scenario.steps.some((event) => trigger.has(markOf(event)));
    const outcome = canKeepCause ? this.#play(script) : null;
    const isKept =
      outcome !== null && this.#failsAlike(outcome) && (trigger === null || this.#passesWithout(script, trigger));
    if (isKept) this.kept = outcome;
    else this.#rejected.add(text);
    if (isKept) this.#how.onSmaller?.(script);
    return isKept;
  }

  #play(script: Script): Outcome<Result> | null {
    try {
      return endTrial(script, this.#how.player(script));
    } catch {
      // Shrinking may remove what another step, or an oracle of the library's user, counts on.
      return null;
    }
  }

  #failsAlike({ violations, failedOrders }: Outcome<Result>): boolean {
    const isExact = this.#target.oracle === "expect" && this.#trigger === null;
    const known = new Set(this.#whole.violations.map((one) => this.#keyOf(one)));
    return (
      violations.some((one) => (isExact ? one.text === this.#target.text : this.#isSame(one))) &&
      violations.every((one) => one.oracle !== "expect" || known.has(this.#keyOf(one))) &&
      [...failedOrders].every((order) => this.#whole.failedOrders.has(order))
    );
  }

  #passesWithout(script: Script, marks: ReadonlySet<string>): boolean {
    const control = this.#lasting(this.#without(script, (event) => marks.has(markOf(event))));
    return control !== null && this.#play(control)?.violations.some((one) => this.#isSame(one)) === false;
  }

  #isSame(violation: Violation): boolean {
    return this.#keyOf(violation) === this.#keyOf(this.#target);
  }

  #keyOf(violation: Violation): string | null {
    return this.#how.keyOf?.(violation) ?? failureKeyOf([violation]);
  }
}
