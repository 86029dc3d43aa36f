/** Plays random scenarios with the oracles and faults of the library's user, and shrinks the first failure. */
import { z } from "zod";
import { contentText } from "../scenario/content-text.ts";
import { fileContent, generateScenario, type GeneratedScenario } from "../fuzz/generated-scenario.ts";
import { allTopics } from "../fuzz/topics.ts";
import { failureKeyOf, shrinking } from "../fuzz/shrink.ts";
import { errorCode } from "../host/failures.ts";
import type { Scenario } from "./gen/schemas.ts";
import { argument } from "./misuse.ts";
import { isBuiltIn } from "./own-oracles.ts";
import { optionsSchema, startSimulation } from "./simulation.ts";
import type { FuzzOptions, FuzzResult, Options, Result, Violation } from "./surface.ts";

export const topicSchema = z.enum(allTopics).default("all");

const seedSchema = optionsSchema.shape.seed.unwrap();
const fuzzSchema = optionsSchema.omit({ seed: true, strict: true }).extend({
  about: topicSchema,
  seeds: z
    .tuple([seedSchema, seedSchema], { error: "This must be a list of the first and the last seed, such as [1, 100]." })
    .refine(([first, last]) => first <= last, "The first seed must not be above the last.")
    .default([1, 20]),
});

export function fuzzSeeds(given: FuzzOptions = {}): FuzzResult {
  const { about, seeds } = argument("options", fuzzSchema, given);
  const { about: _, seeds: __, ...options } = given;
  const [first, last] = seeds;
  for (let seed = first; seed <= last; seed++) {
    const generated = generateScenario(about, seed);
    const failure = namingSeed(generated, () => failureOf(generated, options));
    if (failure === null) continue;
    const summary = `${failure.result.summary}\nThe scenario, shrunk:\n${contentText(failure.result.scenario)}`;
    return { ok: false, played: seed - first + 1, summary, failure };
  }
  const summary = `pass  seeds ${first} to ${last} of the topic ${about}`;
  return { ok: true, played: last - first + 1, summary, failure: null };
}

/** A generated scenario as users write one. */
export function contentOf(generated: GeneratedScenario): Scenario {
  // The generators write the input of the schema from which this type is made.
  return fileContent(generated) as Scenario;
}

function failureOf(generated: GeneratedScenario, options: Options): FuzzResult["failure"] {
  const scenario = contentOf(generated);
  const result = startSimulation(scenario, options).finish();
  // The user has come for what the own oracles find, so that must survive the shrinking.
  const violation = result.violations.find(({ oracle }) => !isBuiltIn(oracle)) ?? result.violations[0];
  if (violation === undefined) return null;
  let failure = { seed: generated.seed, scenario, result };
  const attempts = shrinking(generated);
  for (let attempt = attempts.next(); attempt.done !== true;) {
    const smaller = contentOf(attempt.value);
    const tried = tryPlaying(smaller, options);
    const isSame = tried?.violations.some((one) => keyOf(one) === keyOf(violation)) === true;
    if (isSame) failure = { ...failure, scenario: smaller, result: tried };
    attempt = attempts.next(isSame);
  }
  return failure;
}

/** Equal for violations of one cause. */
function keyOf(violation: Violation): string | null {
  return isBuiltIn(violation.oracle) ? failureKeyOf([violation]) : violation.oracle;
}

/** Null after an exception: shrinking may remove what another step, `setup` or an oracle counts on. */
function tryPlaying(smaller: Scenario, options: Options): Result | null {
  try {
    return startSimulation(smaller, options).finish();
  } catch {
    return null;
  }
}

/** An exception keeps its code, and says which seed has it again. */
function namingSeed<Value>({ about, seed }: GeneratedScenario, play: () => Value): Value {
  try {
    return play();
  } catch (cause) {
    const message = `${cause instanceof Error ? cause.message : String(cause)}\nIn seed ${seed} of the topic ${about}.`;
    const code = errorCode(cause);
    throw Object.assign(new Error(message, { cause }), code === "" ? {} : { code });
  }
}
