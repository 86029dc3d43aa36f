/**
 * What fuzzing and shrinking need of a written scenario and of its runs. Both change the scenario as plain data and play
 * it again, so whatever they find is a file that `vigosim run` replays. The command and the library each bring a `Player`.
 */
import type { z } from "zod";
import { durationText } from "../../../src/adapters/yaml/units.ts";
import { micros } from "../../../src/core/kernel/time.ts";
import type { Violation } from "../../invariants/violation.ts";
import type { ScenarioRun } from "../../play/scenario-run.ts";
import { withIds } from "../../play/step-requests.ts";
import type { Scenario, scenarioSchema } from "../../scenario/grammar.ts";
import { withOneBoltEach } from "../../scenario/bolt-lists.ts";
import { loadScenarioContent } from "../../scenario/load.ts";

/** A scenario as it is written. Its words may have either spelling, so ask `Script.scenario` what a step is. */
export type Content = z.input<typeof scenarioSchema>;
export type WrittenStep = Content["steps"][number];

/** A valid scenario in both of its forms. Their steps and expectations have the same order. */
export interface Script {
  readonly content: Content;
  /** As the simulator plays it. Every step has an id, so that its answer is kept. */
  readonly scenario: Scenario;
}

/** A run that has ended, with the `result` that its player makes of it. */
export interface Ending<Result> {
  /** The one to keep while shrinking comes first. */
  readonly violations: readonly Pick<Violation, "oracle" | "text" | "atUs">[];
  readonly result: Result;
}

/** A run that has begun. */
export interface Trial<Result> {
  /** Null if it could not begin. */
  run(): ScenarioRun | null;
  /** Plays until that moment. False if the run has failed by then, and only `finish` is left to do. */
  advance(untilUs: number): boolean;
  finish(): Ending<Result>;
}

export type Player<Result> = (script: Script) => Trial<Result>;

/** Null if the scenario is invalid, as when a step was removed that another refers to. */
export function loadScript(content: Content): Script | null {
  const loaded = loadScenarioContent(content, "scenario.yaml");
  return loaded.ok ? { content: stepByStep(content), scenario: withIds(loaded.scenario) } : null;
}

/** The content with one step for each that is played. A fault may be written once for several bolts. */
export function stepByStep(valid: unknown): Content {
  // Only lists of bolts are resolved, and the library's type adds only the second spelling of some words.
  return withOneBoltEach(valid).content as Content;
}

export function timeText(us: number): string {
  return durationText(micros(us));
}

/** The scenario without what says why its author wrote it, which is not true of one that was derived from it. */
export function withoutPurpose({ about: _, rules: __, catches: ___, ...content }: Content): Content {
  return content;
}
