/**
 * Plays a scenario in the simulator before its real run, to learn at which moments the real run has to wait for its
 * programs, and in which state it has to end.
 */
import type { Scenario, ScenarioEvent } from "../../scenario/grammar.ts";
import { observe } from "../../play/observe.ts";
import { play } from "../../play/play.ts";
import type { ScenarioRun } from "../../play/scenario-run.ts";
import { commonFacts, factsOf, type FinalState } from "./final-state.ts";

export interface Rehearsal {
  /**
   * The moments at which expectations are checked. `isIdle` says that every order and every enrollment had been
   * answered by then.
   */
  readonly checks: readonly { readonly atUs: number; readonly isIdle: boolean }[];
  /** The steps and faults before which the run was idle in that sense. */
  readonly idleBefore: ReadonlySet<ScenarioEvent>;
  readonly finalState: FinalState;
}

/**
 * The number of seeds that are played: enough that a fact which depends on chance nearly always differs between two.
 */
const seeds = 12;

export function rehearse(scenario: Scenario, seed: number): Rehearsal {
  const checks: { atUs: number; isIdle: boolean }[] = [];
  const onCheck = (atUs: number, run: ScenarioRun): void => void checks.push({ atUs, isIdle: isIdle(run) });
  const idleBefore = new Set<ScenarioEvent>();
  const onEvent = (event: ScenarioEvent, run: ScenarioRun): void => void (isIdle(run) && idleBefore.add(event));
  const ends = Array.from({ length: seeds }, (_, at) => {
    const options = { seed: seed + at, inBytes: false, realCrypto: false, keepRecords: 0 };
    const { run } = play(scenario, at === 0 ? { ...options, onCheck, onEvent } : options);
    return factsOf(observe(run), stepIds(scenario));
  });
  return { checks, idleBefore, finalState: commonFacts(ends) };
}

export function stepIds({ steps }: Scenario): string[] {
  return steps.flatMap((step) => ("do" in step ? (step.id ?? []) : []));
}

function isIdle(run: ScenarioRun): boolean {
  const waits = [...run.envoys.values()].some(
    (envoy) => envoy.isUp() && envoy.saved === null && envoy.refusal === null,
  );
  return !run.hasUnanswered() && !waits;
}
