/**
 * Plays a scenario for a user of the library, event by event. Between two events it asks that user's oracles and
 * conditions, which only look, and calls the actions of those conditions that hold, which may also play on.
 */
import { z } from "zod";
import { invariant } from "../../src/core/kernel/assert.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { span } from "../scenario/fields.ts";
import { successOf } from "../scenario/steps.ts";
import { libraryAnswer } from "../scenario/spellings.ts";
import { Course } from "./course.ts";
import type { Scenario } from "./gen/schemas.ts";
import { anyFunction, argument, synchronous, wrongCall } from "./misuse.ts";
import { OwnOracles } from "./own-oracles.ts";
import { resultOf } from "./result.ts";
import { scriptOf } from "./script.ts";
import type { Options, Result, Simulation, World } from "./surface.ts";
import { worldOf } from "./views.ts";

type Condition = (world: World) => boolean;

export const optionsSchema = z.strictObject({
  seed: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER).optional(),
  bytes: z.boolean().optional(),
  realCrypto: z.boolean().default(false),
  strict: z.boolean().default(false),
  failOnLimitations: z.boolean().default(false),
  setup: anyFunction.optional(),
});

const time = span();
const untimed = z.looseObject({
  at: z.never({ error: "What is injected happens now; play until its moment first." }).optional(),
});
/** How long `order` waits for an answer. */
const answerWithinUs = 60_000_000;

export function startSimulation(scenario: Scenario, options: Options = {}): Simulation {
  return beginSimulation(scenario, options).simulation;
}

/** Also returns the course, which users do not see. */
export function beginSimulation(scenario: unknown, options: Options): { simulation: Simulation; course: Course } {
  const { seed, bytes, realCrypto, strict, failOnLimitations } = argument("options", optionsSchema, options);
  const given = scriptOf(scenario);
  const chosen = { seed: seed ?? given.scenario.seed, ...(bytes !== undefined && { bytes }) };
  const isAsGiven = chosen.seed === given.content.seed && bytes === undefined;
  const course = new Course(isAsGiven ? given : scriptOf({ ...given.content, ...chosen }), {
    seed: chosen.seed,
    inBytes: false,
    realCrypto,
    isStrict: strict,
    failsOnLimitations: failOnLimitations,
    countsCheckIns: true,
    keepRecords: 0,
  });
  const simulation = simulationOf(new Stepper(course));
  synchronous("The function setup", options.setup?.(simulation));
  return { simulation, course };
}

/** Checks the arguments, and hides all that is not promised. */
function simulationOf(stepper: Stepper): Simulation {
  const { course, world, oracles } = stepper;
  const runTo = (untilUs: number): void => {
    while (stepper.step(untilUs));
  };
  const runUntil = (isReached: () => boolean, untilUs?: number): boolean => {
    while (!isReached()) if (!stepper.step(untilUs ?? course.endUs)) return isReached();
    return true;
  };
  const acts: Omit<Simulation, keyof World> = {
    step() {
      stepper.requireFree("step");
      return stepper.step(course.endUs);
    },
    runFor(duration) {
      stepper.requireFree("runFor");
      runTo(course.nowUs + argument("duration", time, duration));
    },
    runUntil(goal, within) {
      stepper.requireFree("runUntil");
      const limitUs = within === undefined ? undefined : course.nowUs + argument("within", time, within);
      if (typeof goal === "function") return runUntil(() => stepper.holds(goal), limitUs);
      if (!["string", "number", "undefined"].includes(typeof goal))
        throw wrongCall(
          "The goal is neither a moment nor a function.",
          "for a state, pass (world) => world.holds(state)",
        );
      const goalUs = argument("goal", time, goal);
      runTo(Math.min(goalUs, limitUs ?? goalUs));
      return course.nowUs >= goalUs;
    },
    inject(event, lasting) {
      stepper.requireFree("inject");
      course.add(argument("event", untimed, event), argument("lasting", span("1us").optional(), lasting));
    },
    order(step) {
      stepper.requireFree("order");
      const given = argument("step", untimed, step);
      if ("fault" in given) throw wrongCall("A fault is no order.", "pass it to inject");
      const added = course.add(given, undefined);
      invariant("do" in added, "what is no fault is a step");
      const answer = (): string | null => libraryAnswer(course.playing.run.answers.get(added.id ?? ""));
      // A step may ask several times, and its last answer counts.
      const isDone = (): boolean =>
        course.playing.run.pending().length === 0 && (answer() !== null || successOf(added) === "");
      runUntil(isDone, course.nowUs + answerWithinUs);
      return answer();
    },
    when(condition, action) {
      stepper.requireFree("when");
      argument("condition", anyFunction, condition);
      argument("action", anyFunction, action);
      stepper.when(condition, action);
    },
    oracle(name, check, every = "1s") {
      stepper.requireFree("oracle");
      oracles.add(name, check, every, course.nowUs);
    },
    finish: () => stepper.finish(),
  };
  return {
    ...world,
    ...acts,
    get nowMs() {
      return world.nowMs;
    },
  };
}

interface Trigger {
  readonly condition: Condition;
  readonly action: () => void;
  /** Whether the action of another trigger has added it. */
  readonly isFollowUp: boolean;
}

class Stepper {
  readonly course: Course;
  readonly world: World;
  readonly oracles: OwnOracles;
  readonly #triggers = new Set<Trigger>();
  /** The number of actions that are under way. An action may play on, and so cause another. */
  #acting = 0;
  /** Whether an oracle or a condition is being asked. */
  #isLooking = false;
  #result: Result | null = null;

  constructor(course: Course) {
    this.course = course;
    this.world = worldOf(course);
    this.oracles = new OwnOracles(this.world);
  }

  /** Throws unless the run may be changed now. */
  requireFree(call: string): void {
    if (this.#result !== null) throw wrongCall(`${call} was called after finish.`, "start the scenario again");
    if (this.#isLooking)
      throw wrongCall(
        `${call} was called by an oracle or a condition, which only look.`,
        "call it in an action of when",
      );
  }

  /** Plays one event. When none is left until that moment, the time goes there and the result is false. */
  step(untilUs: number): boolean {
    const { course, oracles } = this;
    // An action may have played beyond that moment, or have finished the run.
    while (course.nowUs <= untilUs && this.#result === null) {
      const stopUs = Math.min(untilUs, Math.max(course.nowUs, oracles.dueUs()));
      if (course.playing.step(stopUs)) {
        this.#afterEvent();
        return true;
      }
      course.playing.advance(stopUs);
      this.#look(() => oracles.ask("clock", stopUs));
      if (stopUs === untilUs) break;
    }
    return false;
  }

  when(condition: Condition, action: () => void): void {
    this.#triggers.add({ condition, action, isFollowUp: this.#acting > 0 });
  }

  holds(condition: Condition): boolean {
    const returned: unknown = this.#look(() => synchronous("A condition", condition(this.world)));
    if (Array.isArray(returned))
      throw wrongCall("A condition returned a list, which is true even when empty.", "use some, or compare its length");
    return Boolean(returned);
  }

  finish(): Result {
    const { course, oracles } = this;
    if (this.#result === null) this.requireFree("finish");
    // Each injected event may move the end.
    while (this.step(course.endUs));
    if (this.#result !== null) return this.#result;
    this.#look(() => oracles.ask("end", course.nowUs));
    const verdict = course.finish();
    const own = { violations: oracles.violations.list(), warnings: this.#unfired() };
    this.#result = resultOf(course.script, course.options, verdict, own);
    return this.#result;
  }

  /** A warning for each condition that never came about. One that an action has added may wait for a repetition. */
  #unfired(): string[] {
    return [...this.#triggers]
      .filter(({ isFollowUp }) => !isFollowUp)
      .map(({ condition }) => String(condition).replaceAll(/\s+/gu, " "))
      .map((code) => `This condition of when never came about: ${sanitizeForTerminal(code, 200)}`);
  }

  #afterEvent(): void {
    this.#look(() => this.oracles.ask("event", this.course.nowUs));
    // One that an action adds waits for the next event, and one that an action has fired is gone.
    for (const trigger of Array.from(this.#triggers)) {
      if (this.#result !== null || !this.#triggers.has(trigger) || !this.holds(trigger.condition)) continue;
      this.#triggers.delete(trigger);
      this.#acting++;
      try {
        synchronous("An action", trigger.action());
      } finally {
        this.#acting--;
      }
    }
  }

  #look<Seen>(look: () => Seen): Seen {
    this.#isLooking = true;
    try {
      return look();
    } finally {
      this.#isLooking = false;
    }
  }
}
