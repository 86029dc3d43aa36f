/**
 * Lists the refusals of a run, and whether an expectation asks for each. `--strict` fails on unexpected ones, because a
 * run in which nothing worked proves nothing.
 */
import type { Expectation } from "../scenario/expectation-forms.ts";
import { stateOf } from "../scenario/expectations.ts";
import type { Scenario } from "../scenario/grammar.ts";
import type { RefusedOrder, ScenarioRun } from "./scenario-run.ts";

export interface RunRefusal {
  readonly atUs: number;
  readonly bolt: string;
  readonly text: string;
  readonly isExpected: boolean;
}

interface Enrolling {
  readonly saved: object | null;
  readonly refusal: string | null;
}

interface RefusingRun extends Pick<ScenarioRun, "scenario" | "refusedOrders"> {
  readonly envoys: ReadonlyMap<string, Enrolling>;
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
  for (const { hostname, machine, isExpected } of refusedMachines(run))
    refusals.push({ atUs: endUs, bolt: "", text: `enrollment of ${hostname}: ${machine.refusal}`, isExpected });
  return refusals;
}

/** The agents whose enrollment was refused, and has not succeeded since. */
export function refusedMachines<Machine extends Enrolling>(run: {
  readonly scenario: Scenario;
  readonly envoys: ReadonlyMap<string, Machine>;
}): { readonly hostname: string; readonly machine: Machine; readonly isExpected: boolean }[] {
  const wanted = run.scenario.expect.filter((one) => !("never" in one)).map(stateOf);
  const refused = [];
  for (const [hostname, machine] of run.envoys) {
    const { saved, refusal } = machine;
    if (saved !== null || refusal === null) continue;
    const isExpected = wanted.some(
      (state) => "envoy" in state && "refused" in state && state.envoy === hostname && state.refused.includes(refusal),
    );
    refused.push({ hostname, machine, isExpected });
  }
  return refused;
}

/** The violations that `--strict` adds to a run. */
export function strictViolations(refusals: readonly RunRefusal[]): string[] {
  const count = refusals.filter(({ isExpected }) => !isExpected).length;
  return count === 0 ? [] : [`refusals that no expectation asks for: ${count}`];
}

/** Whether an expectation asks for this refusal: by the id of its step, or, for a join, by the server that joins. */
export function asksFor(expectation: Expectation, { bolt, order, code, step }: Omit<RefusedOrder, "atUs">): boolean {
  const state = stateOf(expectation);
  const isWanted = !("never" in expectation);
  if ("answer" in state) return isWanted && state.answer === step && state.is.includes(code);
  if (order !== "join" || !("bolt" in state) || state.bolt !== bolt) return false;
  // Both `joined: false` and `never: {joined: true}` ask for a refused join.
  if ("joined" in state) return state.joined !== isWanted;
  return "refused" in state && isWanted && state.refused.includes(code);
}
