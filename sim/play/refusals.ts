/**
 * Lists the refusals of a run, and whether an expectation asks for each. `--strict` fails on unexpected ones, because a
 * run in which nothing worked proves nothing.
 */
import { endOf } from "../scenario/bounds.ts";
import type { Expectation } from "../scenario/expectation-forms.ts";
import { stateOf, statesIn } from "../scenario/expectations.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { everyBoltName } from "../scenario/load.ts";
import type { RefusedOrder, ScenarioRun } from "./scenario-run.ts";
import { unknownCheck } from "../scenario/state-words.ts";

export interface RunRefusal {
  readonly atUs: number;
  readonly bolt: string;
  readonly text: string;
  readonly isExpected: boolean;
}

interface RefusingRun extends Pick<ScenarioRun, "scenario" | "refusedOrders"> {
  readonly envoys: ReadonlyMap<string, { readonly saved: object | null; readonly refusal: string | null }>;
}

/** The refused orders in the order of time, then the agents whose enrollment was refused. */
export function refusalsOf(run: RefusingRun, endUs: number): readonly RunRefusal[] {
  const { expect } = run.scenario;
  const refusals: RunRefusal[] = [];
  const seen = new Set<string>();
  for (const refused of run.refusedOrders) {
    const { atUs, bolt, order, code, step } = refused;
    const kind = JSON.stringify([bolt, order, code, step]);
    // A join is retried many times, and its refusals would crowd out the others.
    if (order === "join" && seen.has(kind)) continue;
    seen.add(kind);
    refusals.push({ atUs, bolt, text: `${order}: ${code}`, isExpected: expect.some((one) => asksFor(one, refused)) });
  }
  const wanted = expect.filter((one) => !("never" in one)).map(stateOf);
  for (const [hostname, { saved, refusal }] of run.envoys) {
    if (saved !== null || refusal === null) continue;
    const isExpected = wanted.some(
      (state) => "envoy" in state && "refused" in state && state.envoy === hostname && state.refused.includes(refusal),
    );
    refusals.push({ atUs: endUs, bolt: "", text: `enrollment of ${hostname}: ${refusal}`, isExpected });
  }
  return refusals;
}

/** The violations that `--strict` adds to a run. */
export function strictViolations(scenario: Scenario, refusals: readonly RunRefusal[]): string[] {
  const bolts = everyBoltName(scenario);
  const counts = {
    "refusals that no expectation asks for": refusals.filter(({ isExpected }) => !isExpected).length,
    "expectations after the end of the run": scenario.expect.filter((one) => "at" in one && one.at > endOf(scenario))
      .length,
    "expectations of checks that do not exist": statesIn(scenario.expect).filter(
      (state) => unknownCheck(state, bolts) !== null,
    ).length,
  };
  return Object.entries(counts).flatMap(([what, count]) => (count === 0 ? [] : `${what}: ${count}`));
}

/** Whether an expectation asks for this refusal: by the id of its step, or, for a join, by the server that joins. */
function asksFor(expectation: Expectation, { bolt, order, code, step }: RefusedOrder): boolean {
  const state = stateOf(expectation);
  const isWanted = !("never" in expectation);
  if ("answer" in state) return isWanted && state.answer === step && state.is.includes(code);
  if (order !== "join" || !("bolt" in state) || state.bolt !== bolt) return false;
  // Both `joined: false` and `never: {joined: true}` ask for a refused join.
  if ("joined" in state) return state.joined !== isWanted;
  return "refused" in state && isWanted && state.refused.includes(code);
}
