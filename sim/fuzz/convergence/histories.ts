/** Draws and judges the histories of a seed of the topic `convergence`, and shrinks the first one that fails. */
import { z } from "zod";
import { Bug } from "../../../src/core/kernel/assert.ts";
import type { Violation } from "../../invariants/violation.ts";
import { ScenarioRandom } from "../scenario-random.ts";
import { failureKeyOf } from "../shrink.ts";
import { drawHistory } from "./draw-history.ts";
import { brokenExchange } from "./exchange-laws.ts";
import { History } from "./history.ts";
import { brokenLaw } from "./merge-laws.ts";
import { brokenForm } from "./row-laws.ts";
import { founding, rowsNamedBy, stepSchema, type Step } from "./steps.ts";

/** These take about half as long as the seed's scenario. */
const historiesPerSeed = 25;

const stepsSchema = z
  .array(stepSchema)
  .max(200)
  .superRefine((steps, context) => {
    const names = new Set([founding]);
    for (const [at, step] of steps.entries()) {
      const refuse = (message: string): void => context.addIssue({ code: "custom", path: [at], message });
      for (const name of rowsNamedBy(step))
        if (!names.has(name)) refuse(`No earlier step writes a row called ${name}. Give one that name with "as".`);
      const own = ("as" in step ? step.as : undefined) ?? `${step.do}-${at + 1}`;
      if (names.has(own)) refuse(`An earlier row is called ${own} too. Give this one another name with "as".`);
      if (!["tell", "meet", "profile"].includes(step.do)) names.add(own);
    }
  });

export const historyFileSchema = z.strictObject({ seed: z.int().min(0), history: stepsSchema });

export type Breach = Pick<Violation, "oracle" | "text">;

export interface TriedHistories {
  readonly count: number;
  readonly failure: (Breach & { readonly history: readonly Step[] }) | null;
}

export function tryHistories(seed: number, { shrinks = true } = {}): TriedHistories {
  const random = new ScenarioRandom(seed);
  for (let count = 1; count <= historiesPerSeed; count++) {
    const steps: Step[] = [];
    const breach = breachOf(() => drawHistory(random, steps));
    if (breach !== null) return { count, failure: shrinks ? shrunk(steps, breach) : { ...breach, history: steps } };
  }
  return { count: historiesPerSeed, failure: null };
}

export function grow(steps: readonly Step[]): History {
  const history = new History();
  for (const [at, step] of steps.entries()) history.take(step, at + 1);
  return history;
}

/** Null if all laws hold. */
export function judgeHistory(steps: readonly Step[]): Breach | null {
  return breachOf(() => grow(steps));
}

function breachOf(make: () => History): Breach | null {
  try {
    const history = make();
    const finding = brokenForm(history) ?? brokenLaw(history) ?? brokenExchange(history);
    return finding === undefined ? null : { oracle: finding[0], text: history.withNames(finding[1]) };
  } catch (caught) {
    return breachBy(caught);
  }
}

/** An exception of the roster's code is a finding like any other. */
export function breachBy(caught: unknown): Breach {
  return { oracle: caught instanceof Bug ? "bug" : "exception", text: String(caught) };
}

/** Takes out steps, and then choices, until the failure needs every one that is left. */
function shrunk(steps: readonly Step[], breach: Breach): TriedHistories["failure"] {
  let least = { ...breach, history: steps };
  const stillFails = (history: readonly Step[]): boolean => {
    const again = judgeHistory(history);
    if (again === null || failureKeyOf([again]) !== failureKeyOf([breach])) return false;
    least = { ...again, history };
    return true;
  };
  for (let at = steps.length - 1; at >= 0; at--) stillFails(least.history.toSpliced(at, 1));
  for (const [at, step] of least.history.entries())
    plainer(step).some((one) => stillFails(least.history.with(at, one)));
  return least.history === steps ? least : shrunk(least.history, least);
}

/** The step without one of its optional fields, without one item of a list, or by the founder, who needs no admission. */
function plainer(step: Step): Step[] {
  return Object.entries(step).flatMap(([field, value]: [string, unknown]) => {
    if (value === undefined || field === "as") return [];
    if (field === "by") return value === "a" ? [] : [{ ...step, by: "a" as const }];
    const values = Array.isArray(value) ? value.map((_, at): unknown => value.toSpliced(at, 1)) : [undefined];
    return values.flatMap((less) => stepSchema.safeParse({ ...step, [field]: less }).data ?? []);
  });
}
