/**
 * Random scenarios as an arbitrary of fast-check. It is built from the classes of the user's own fast-check, so the
 * package contains none, and it shrinks by the same groups of steps as `vigosim fuzz`.
 */
import type * as FastCheck from "fast-check";
import { z } from "zod";
import { generateScenario, type GeneratedScenario } from "../fuzz/generated-scenario.ts";
import { shrinking } from "../fuzz/shrink.ts";
import { loadScenarioContent } from "../scenario/load.ts";
import { contentOf, topicSchema } from "./fuzzing.ts";
import type { Scenario } from "./gen/schemas.ts";
import { anyFunction, argument, wrongCall } from "./misuse.ts";

/** How a scenario came about: from `whole`, by these answers to whether each smaller one fails. */
interface Descent {
  readonly whole: GeneratedScenario;
  readonly answers: readonly boolean[];
}

const classes = z.looseObject({ Arbitrary: anyFunction, Value: anyFunction });
const seedMax = 0x7fffffff;

export function scenarioArbitrary(
  fc: Pick<typeof FastCheck, "Arbitrary" | "Value">,
  options: unknown = {},
): FastCheck.Arbitrary<Scenario> {
  if (!classes.safeParse(fc).success)
    throw wrongCall(
      "The first argument is not fast-check.",
      'import * as fc from "fast-check", and call scenarios(fc)',
    );
  const { about } = argument("options", z.strictObject({ about: topicSchema }), options);

  /** fast-check goes on from the first that fails, so each stands for the answer that all before it have passed. */
  function* smallerThan({ whole, answers: before }: Descent): Generator<FastCheck.Value<Scenario>> {
    const attempts = shrinking(whole);
    const answers = [...before];
    let attempt = answers.reduce((_, answer) => attempts.next(answer), attempts.next());
    for (; attempt.done !== true; attempt = attempts.next(false)) {
      const content = contentOf(attempt.value);
      // Shrinking may remove a step that another refers to.
      if (loadScenarioContent(content, "").ok) yield new fc.Value(content, { whole, answers: [...answers, true] });
      answers.push(false);
    }
  }

  class Scenarios extends fc.Arbitrary<Scenario> {
    generate(random: FastCheck.Random): FastCheck.Value<Scenario> {
      const whole = generateScenario(about, random.nextInt(1, seedMax));
      return new fc.Value(contentOf(whole), { whole, answers: [] });
    }

    canShrinkWithoutContext(_value: unknown): _value is Scenario {
      return false;
    }

    shrink(_value: Scenario, context: unknown): IteratorObject<FastCheck.Value<Scenario>> {
      // fast-check hands back what came with the value.
      const smaller = context === undefined ? [].values() : smallerThan(context as Descent);
      // Before version 5, fast-check wants its own class around an iterator.
      const { Stream } = fc as { readonly Stream?: new (values: typeof smaller) => typeof smaller };
      return Stream === undefined ? smaller : new Stream(smaller);
    }
  }
  return new Scenarios();
}
