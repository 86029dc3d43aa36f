/**
 * Plays random scenarios, or random faults around a written one, with the oracles and faults of the library's user, and
 * shrinks the first failure.
 */
import { explainHint } from "../report/caveats.ts";
import { z } from "zod";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { contentText } from "../scenario/content-text.ts";
import { fileContent, generateScenario, type GeneratedScenario } from "../fuzz/generated-scenario.ts";
import { allTopics } from "../fuzz/topics.ts";
import { shrinking } from "../fuzz/shrink.ts";
import { Surroundings } from "../fuzz/written/around.ts";
import { endTrial } from "../fuzz/written/outcome.ts";
import { dropBystanders, shrinkScenario } from "../fuzz/written/shrinker.ts";
import { errorCode } from "../host/failures.ts";
import type { Scenario } from "./gen/schemas.ts";
import { argument, wrongCall } from "./misuse.ts";
import { keyOf, ownFirst, scenarioOf, shrinkingWith, writtenScript } from "./shrinking.ts";
import { optionsSchema, startSimulation } from "./simulation.ts";
import type { FuzzOptions, FuzzResult, Options, Result } from "./surface.ts";

export const topicSchema = z.enum(allTopics).default("all");

const seedSchema = optionsSchema.shape.seed.unwrap();
const fuzzSchema = optionsSchema.omit({ seed: true, strict: true }).extend({
  about: topicSchema,
  around: z.unknown().optional(),
  seeds: z
    .tuple([seedSchema, seedSchema], { error: "This must be a list of the first and the last seed, such as [1, 100]." })
    .refine(([first, last]) => first <= last, "The first seed must not be above the last.")
    .default([1, 20]),
});

/** Notes what a seed has let pass. Its result stands for no failure. */
type OnPass = (result: Result) => null;

export function fuzzSeeds(given: FuzzOptions = {}): FuzzResult {
  const { about, seeds } = argument("options", fuzzSchema, given);
  const { about: _, seeds: __, around, ...options } = given;
  if (around !== undefined && given.about !== undefined)
    throw wrongCall("The option about is for random scenarios, and does not go with around.", "leave out one of them");
  const surroundings = around === undefined ? null : new Surroundings(writtenScript(around));
  const subject = around === undefined ? `of the topic ${about}` : "around the scenario";
  const [first, last] = seeds;
  const met = new Map<string, { id: string; headline: string; seeds: number[] }>();
  for (let seed = first; seed <= last; seed++) {
    const onPass: OnPass = ({ limitations }) => {
      for (const { id, headline } of limitations)
        met.set(id, { id, headline, seeds: [...(met.get(id)?.seeds ?? []), seed] });
      return null;
    };
    const failure = namingSeed(`In seed ${seed} ${subject}.`, () =>
      surroundings === null
        ? failureOf(generateScenario(about, seed), options, onPass)
        : failureAround(surroundings, seed, options, onPass),
    );
    if (failure === null) continue;
    const summary = `${failure.result.summary}\nThe scenario, shrunk:\n${contentText(failure.result.scenario)}`;
    return { ok: false, played: seed - first + 1, summary, failure, limitations: [...met.values()] };
  }
  const limitations = [...met.values()];
  const notes = limitations.map(
    (one) =>
      `      ${countText(one.seeds.length, "seed")} relied on the known limitation ${one.id}: ${one.headline} ${explainHint(one.id)}`,
  );
  const summary = [`pass  seeds ${first} to ${last} ${subject}`, ...notes].join("\n");
  return { ok: true, played: last - first + 1, summary, failure: null, limitations };
}

/** A generated scenario as users write one. */
export function contentOf(generated: GeneratedScenario): Scenario {
  // The generators write the input of the schema from which this type is made.
  return fileContent(generated) as Scenario;
}

function failureOf(generated: GeneratedScenario, options: Options, onPass: OnPass): FuzzResult["failure"] {
  const scenario = contentOf(generated);
  const result = startSimulation(scenario, options).finish();
  const [violation] = ownFirst(result.violations);
  if (violation === undefined) return onPass(result);
  let small = scenario;
  const attempts = shrinking(generated);
  for (let attempt = attempts.next(); attempt.done !== true;) {
    const smaller = contentOf(attempt.value);
    const tried = tryPlaying(smaller, options);
    const isSame = tried?.violations.some((one) => keyOf(one) === keyOf(violation)) === true;
    if (isSame) small = smaller;
    attempt = attempts.next(isSame);
  }
  const how = shrinkingWith(options);
  const script = writtenScript(small);
  const outcome = endTrial(script, how.player(script));
  const violations = outcome.violations.filter((one) => keyOf(one) === keyOf(violation));
  // An oracle of the user that remembers something outside of `setup` may not object a second time.
  if (violations.length === 0) return { seed: generated.seed, scenario, result };
  const bare = dropBystanders({ ...outcome, violations: [...violations, ...outcome.violations] }, how);
  return { seed: generated.seed, scenario: scenarioOf(bare), result: bare.result };
}

function failureAround(
  surroundings: Surroundings,
  seed: number,
  options: Options,
  onPass: OnPass,
): FuzzResult["failure"] {
  const how = shrinkingWith(options);
  const played = surroundings.play(seed, how.player);
  if (played.result.ok) return onPass(played.result);
  const small = shrinkScenario(played, how);
  return { seed, scenario: scenarioOf(small), result: small.result };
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
function namingSeed<Value>(where: string, play: () => Value): Value {
  try {
    return play();
  } catch (cause) {
    const message = `${cause instanceof Error ? cause.message : String(cause)}\n${where}`;
    const code = errorCode(cause);
    throw Object.assign(new Error(message, { cause }), code === "" ? {} : { code });
  }
}
