/** Draws and judges the histories of a seed of the topic `convergence`, and shrinks the first one that fails. */
import { z } from "zod";
import { Bug } from "../../../src/core/kernel/assert.ts";
import type { Violation } from "../../invariants/violation.ts";
import { ScenarioRandom } from "../scenario-random.ts";
import { failureKeyOf } from "../shrink.ts";
import {
  deeds,
  emphases,
  grow,
  historyBolts,
  historyStepSchema,
  lies,
  peacefulStart,
  pickMax,
  type HistoryStep,
} from "./history.ts";
import { brokenLaw } from "./merge-laws.ts";

/** These take about half as long as the seed's scenario. */
const historiesPerSeed = 100;

export const historyFileSchema = z.strictObject({ seed: z.int().min(0), history: z.array(historyStepSchema).max(200) });

export type Breach = Pick<Violation, "oracle" | "text">;

export interface TriedHistories {
  readonly count: number;
  readonly failure: (Breach & { readonly history: readonly HistoryStep[] }) | null;
}

export function tryHistories(seed: number): TriedHistories {
  const random = new ScenarioRandom(seed);
  for (let count = 1; count <= historiesPerSeed; count++) {
    const history = drawHistory(random);
    const breach = judgeHistory(history);
    if (breach !== null) return { count, failure: shrunk(history, breach) };
  }
  return { count: historiesPerSeed, failure: null };
}

/** Null if all laws hold. */
export function judgeHistory(history: readonly HistoryStep[]): Breach | null {
  try {
    const finding = brokenLaw(grow(history));
    return finding === undefined ? null : { oracle: finding[0], text: finding[1] };
  } catch (caught) {
    return { oracle: caught instanceof Bug ? "bug" : "exception", text: String(caught) };
  }
}

export function drawHistory(random: ScenarioRandom): HistoryStep[] {
  const emphasis = random.pick(emphases);
  const steps = Array.from({ length: random.between(5, 50) }, () => ({
    by: random.pick(historyBolts),
    do: random.pick(random.percent(50) ? emphasis : deeds),
    bolt: random.pick(historyBolts),
    pick: random.between(0, pickMax),
    lie: lies[random.between(0, lies.length - 1)],
  }));
  return random.percent(90) ? [...peacefulStart, ...steps] : steps;
}

/** Takes out steps and lies until the failure needs every one that is left. */
function shrunk(history: readonly HistoryStep[], breach: Breach): TriedHistories["failure"] {
  const shorter = history.map((_, at) => history.toSpliced(at, 1)).reverse();
  const plainer = history.flatMap(({ lie, ...honest }, at) => (lie === undefined ? [] : [history.with(at, honest)]));
  for (const smaller of [...shorter, ...plainer]) {
    const again = judgeHistory(smaller);
    if (again !== null && failureKeyOf([again]) === failureKeyOf([breach])) return shrunk(smaller, again);
  }
  return { ...breach, history };
}
