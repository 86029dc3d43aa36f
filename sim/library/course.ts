/**
 * A run whose scenario grows while it is played.
 *
 * The world and the judges are prepared from the steps and faults of a scenario, so one cannot simply be added later.
 * It is added to the scenario instead, which is played anew up to there; the same seed gives the same past. An order
 * that repeats an earlier one finds all prepared and goes into the running world, so that a loop of orders is not
 * quadratic. A fault never does, since some reach into the past, such as the lost tail of a disk. The verdict always
 * comes from a plain run of the final scenario, as `vigosim run` would give it.
 */
import { isDeepStrictEqual } from "node:util";
import { required } from "../../src/core/kernel/assert.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { tooLarge } from "../host/heap.ts";
import { whyUnavailable } from "../releases/bundle.ts";
import { endOf } from "../scenario/bounds.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import { beginPlay, type Playing, type PlayOptions, type Verdict } from "../play/play.ts";
import { isWaiting } from "../play/waiting-steps.ts";
import { mixesReleases } from "../scenario/releases.ts";
import { simError, wrongCall } from "./misuse.ts";
import { scriptOf, type Script } from "./script.ts";
import { timeText } from "../fuzz/written/trial.ts";

/** The most steps and faults that are added to one run. Each checks the whole scenario again. */
const addedMax = 1_000;

/** The fields in which a step may differ from the one that it repeats. Nothing is prepared from their values. */
const freeFields: ReadonlySet<string> = new Set(["at", "id", "says", "envoy", "envoys", "hostname"]);

export class Course {
  script: Script;
  playing: Playing;
  /** The end of the scenario as it is by now. */
  endUs = 0;
  readonly options: PlayOptions;
  #added = 0;
  /** Whether the running world has got a step that its scenario lacks. */
  #isPatched = false;
  /** The time at the end. The audit of the promises lets the world's own time run on. */
  #finishedUs: number | null = null;

  constructor(script: Script, options: PlayOptions) {
    requirePlayable(script);
    this.script = script;
    this.options = options;
    this.playing = this.#begin();
  }

  get isFinished(): boolean {
    return this.#finishedUs !== null;
  }

  get nowUs(): number {
    return this.#finishedUs ?? this.playing.run.world.loop.nowUs;
  }

  /** Plays a step or fault, written without `at`, as the first event of the next microsecond. */
  add(event: object, lastingUs: number | undefined): ScenarioEvent {
    if (this.#added === addedMax) {
      const next = "write them into the scenario, or look for a fault that triggers itself without end";
      throw wrongCall(`At most ${addedMax} steps and faults can be injected into one run.`, next);
    }
    const { content, scenario } = this.script;
    const atUs = this.nowUs + 1;
    const until = lastingUs === undefined ? {} : { until: timeText(atUs + lastingUs) };
    const steps = [...content.steps, { at: timeText(atUs), ...event, ...until }];
    // The caller sees the answer to an order, and what is added may spoil a written step.
    this.#follow(scriptOf({ ...content, steps, allow_refusals: true }, `steps[${content.steps.length}]`));
    this.#added++;
    const added = required(this.script.scenario.steps.at(-1), "a step was added, and there is none");
    const shape = shapeOf(added);
    const isRepeated =
      "do" in added &&
      !this.script.scenario.steps.some(isWaiting) &&
      scenario.steps.some((one) => shapeOf(one) === shape);
    // Steps of one moment go in the order of the scenario, which the running world could not keep.
    if (isRepeated && !scenario.steps.some(({ at }) => at === atUs)) {
      this.playing.insert(added);
      this.#isPatched = true;
    } else this.playing = this.#begin();
    this.playing.advance(atUs);
    return added;
  }

  /** Call it at the end of the scenario, or later; `settle` is then made as long as was played. */
  finish(): Verdict {
    const { nowUs, script } = this;
    const beyondUs = nowUs - this.endUs;
    if (beyondUs > 0)
      this.#follow(scriptOf({ ...script.content, settle: timeText(script.scenario.settle + beyondUs) }));
    if (beyondUs > 0 || this.#isPatched) this.playing = this.#begin();
    this.#finishedUs = nowUs;
    return this.playing.finish();
  }

  /** Throws before it changes anything, if the scenario cannot be played or would get another past. */
  #follow(script: Script): void {
    requirePlayable(script);
    for (const [name, folder] of this.script.scenario.folders ?? []) {
      if (isDeepStrictEqual(folder, script.scenario.folders?.get(name))) continue;
      const message = `The folder ${sanitizeForTerminal(name, 300)} has changed since the run began to use it.`;
      throw wrongCall(message, "give each version a folder of its own");
    }
    this.script = script;
    this.endUs = endOf(script.scenario);
  }

  #begin(): Playing {
    this.#isPatched = false;
    const playing = beginPlay(this.script.scenario, this.options);
    // A step that has waited for a state moves the end.
    this.endUs = endOf(playing.run.scenario);
    return playing;
  }
}

function requirePlayable({ scenario }: Script): void {
  const refusal = tooLarge(scenario, "before your command") ?? (mixesReleases(scenario) ? whyUnavailable() : null);
  if (refusal !== null) throw simError(refusal);
}

/** Equal for an event and its repetition. */
function shapeOf(event: ScenarioEvent): string {
  return JSON.stringify(
    Object.entries(event).map(([field, value]) => (freeFields.has(field) ? field : [field, value])),
  );
}
