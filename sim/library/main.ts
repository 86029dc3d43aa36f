/** The functions of `vigo-spanner/sim`, the simulator as a library (docs/reference/library.md). Importing it does nothing. */
import "./require-node.ts";
import type * as FastCheck from "fast-check";
import { contentText } from "../scenario/content-text.ts";
import { scenarioArbitrary } from "./arbitrary.ts";
import { fuzzSeeds } from "./fuzzing.ts";
import type { Scenario, Topic } from "./gen/schemas.ts";
import { changedLibrary } from "./planted-bug.ts";
import { readContent, scriptOf } from "./script.ts";
import { shrinkFailure } from "./shrinking.ts";
import { startSimulation } from "./simulation.ts";
import type { Edit, FuzzOptions, FuzzResult, Options, Result, ShrinkResult, Simulation } from "./surface.ts";

/** Reads and checks a scenario file. A scenario is plain data, so one can also be written or changed in code. */
export function loadScenario(file: string): Scenario {
  return readContent(file);
}

/** The scenario as the text of a file for `vigosim run`. */
export function scenarioText(scenario: Scenario): string {
  return contentText(scriptOf(scenario).content);
}

/** Plays a scenario to its end. A violation is in the result, and is not thrown. */
export function play(scenario: Scenario, options?: Options): Result {
  return startSimulation(scenario, options).finish();
}

/** Starts a scenario, to be played piece by piece. The steps at `0s` have begun. */
export function start(scenario: Scenario, options?: Options): Simulation {
  return startSimulation(scenario, options);
}

/** Plays random scenarios, or random faults around one, until a run fails, and shrinks that one while it fails in the same way. */
export function fuzz(options?: FuzzOptions): FuzzResult {
  return fuzzSeeds(options);
}

/** Makes a failing scenario smaller, and keeps the cause of its failure, as `vigosim shrink` does. */
export function shrink(scenario: Scenario, options?: Options): ShrinkResult {
  return shrinkFailure(scenario, options);
}

/** The random scenarios of `fuzz` as an arbitrary that shrinks. `fc` is one's own fast-check, of version 3 or later. */
export function scenarios(
  fc: Pick<typeof FastCheck, "Arbitrary" | "Value">,
  options?: { readonly about?: Topic },
): FastCheck.Arbitrary<Scenario> {
  return scenarioArbitrary(fc, options);
}

/** A copy of the library whose code is changed in memory, to see whether an oracle notices. */
export function plantBug(...edits: readonly [Edit, ...Edit[]]): Promise<{
  readonly play: typeof play;
  readonly start: typeof start;
  readonly fuzz: typeof fuzz;
  readonly shrink: typeof shrink;
}> {
  return changedLibrary(edits, { play, start, fuzz, shrink });
}
