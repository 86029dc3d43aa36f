/** Plays and shrinks written scenarios with the oracles and faults of the library's user. */
import { endTrial, type Outcome } from "../fuzz/written/outcome.ts";
import { failureKeyOf } from "../fuzz/shrink.ts";
import { shrinkScenario, type Shrinking } from "../fuzz/written/shrinker.ts";
import { stepByStep, timeText, withoutPurpose, type Player, type Script } from "../fuzz/written/trial.ts";
import { oracleNames } from "../invariants/violation.ts";
import type { Scenario } from "./gen/schemas.ts";
import { argument } from "./misuse.ts";
import { isBuiltIn } from "./own-oracles.ts";
import { scriptOf } from "./script.ts";
import { beginSimulation, optionsSchema } from "./simulation.ts";
import type { Options, Result, ShrinkResult, Violation } from "./surface.ts";

export function shrinkFailure(scenario: Scenario, given: Options = {}): ShrinkResult {
  const { seed } = argument("options", optionsSchema, given);
  const { seed: _, ...options } = given;
  const { content, scenario: loaded } = writtenScript(scenario);
  const how = shrinkingWith(options);
  const script = writtenScript({ ...withoutPurpose(content), seed: seed ?? loaded.seed });
  const whole = endTrial(script, how.player(script));
  const small = whole.result.ok ? whole : shrinkScenario(whole, how);
  return { scenario: scenarioOf(small), result: small.result };
}

/** Throws SCENARIO_INVALID. */
export function writtenScript(given: unknown): Script {
  const { content, scenario } = scriptOf(given);
  return { content: stepByStep(content), scenario };
}

export function shrinkingWith(options: Options): Shrinking<Result> {
  return { player: playerWith(options), isStopped: () => false, keyOf };
}

/** The scenario of a run without what `setup` has injected, so that it can be played with the same options again. */
export function scenarioOf({ script }: Outcome<Result>): Scenario {
  return scriptOf(script.content).content;
}

/** Equal for violations of one cause. */
export function keyOf(violation: Pick<Violation, "oracle" | "text">): string | null {
  const { oracle } = violation;
  return isBuiltIn(oracle) || oracleNames.has(oracle) || oracle === "limitation" ? failureKeyOf([violation]) : oracle;
}

/** The user has come for what the own oracles find, so that comes first, and survives the shrinking. */
export function ownFirst(violations: readonly Violation[]): Violation[] {
  return violations.toSorted((a, b) => Number(isBuiltIn(a.oracle)) - Number(isBuiltIn(b.oracle)));
}

function playerWith(options: Options): Player<Result> {
  return ({ content }) => {
    const { simulation, course } = beginSimulation(content, options);
    return {
      run: () => course.playing.run,
      advance(untilUs) {
        if (course.isFinished) return false;
        simulation.runUntil(timeText(untilUs));
        return true;
      },
      finish() {
        const result = simulation.finish();
        const violations = ownFirst(result.violations).map((one) => ({ ...one, atUs: Math.round(1_000 * one.atMs) }));
        return { violations, result };
      },
    };
  };
}
