/**
 * What the runs of a campaign have reached: the kinds of steps, of successful answers and of faults, the coverage
 * points in rare branches of the core, and the known limitations. A campaign proves nothing about the rest, so it names
 * that.
 */
import type { Reach } from "../invariants/oracle.ts";
import { faultForms } from "../scenario/fault-forms.ts";
import { wordOf } from "../world/order-words.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { stepForms } from "../scenario/steps.ts";
import { countsOf, type Coverage } from "./coverage.ts";
import { pairsIn } from "./features.ts";
import { coveragePoints } from "./gen/coverage-points.ts";
import { limitations, type LimitationId } from "../invariants/limitations/all.ts";

export interface NeverReached {
  readonly steps: readonly string[];
  /** Requests that were sent, and refused every time. */
  readonly successes: readonly string[];
  readonly faults: readonly string[];
  readonly marks: readonly string[];
}

/** Each entry is a kind, a space and a name. */
export function reachedIn({ scenario, model, checker }: ScenarioRun, covered: ReadonlySet<string>): string[] {
  const { events, requests } = model.history;
  const succeeded = requests.filter(({ answer }) => answer !== null && answer.type !== "refused");
  return [
    ...new Set([
      ...events.map((event) => ("do" in event ? `step ${event.do}` : `fault ${event.fault}`)),
      ...requests.map(({ request }) => `request ${wordOf(request.type)}`),
      ...succeeded.map(({ request }) => `success ${wordOf(request.type)}`),
      ...pairsIn(scenario),
      ...Array.from(covered, (name) => `mark ${name}`),
      ...Array.from(checker.excused, excuseEntry),
      ...checker.reaches().map(({ harms, harmed, of }) => `reach ${harms} ${harmed} ${of}`),
    ]),
  ];
}

export function excuseEntry(id: LimitationId): string {
  return `excuse ${limitations[id].title}`;
}

export function neverReached(reached: Coverage): NeverReached {
  const missing = (kind: string, names: readonly string[]): string[] =>
    names.filter((name) => !(`${kind} ${name}` in reached));
  return {
    steps: missing(
      "step",
      stepForms.map(({ shape }) => shape.do.value),
    ),
    successes: missing("success", Object.keys(countsOf("request", reached))),
    faults: missing(
      "fault",
      faultForms.map(({ shape }) => shape.fault.value),
    ),
    marks: missing("mark", coveragePoints),
  };
}

/** The known limitations by title, which is how the files of shards have them. */
export function excusesIn(reached: Coverage): Coverage {
  return countsOf("excuse", reached);
}

/** The same by id. A title from another release that has no id here stands for itself. */
export function limitationsIn(reached: Coverage): Coverage {
  const ids = new Map<string, string>(Object.entries(limitations).map(([id, { title }]) => [title, id]));
  return Object.fromEntries(
    Object.entries(excusesIn(reached)).map(([title, seeds]) => [ids.get(title) ?? title, seeds]),
  );
}

/** Of the bad versions that harm all their machines, and of those that harm some, the one that harmed most. */
export function worstReaches(reached: Coverage): Reach[] {
  return (["all", "some"] as const).flatMap((harms) => {
    const all = Object.keys(countsOf(`reach ${harms}`, reached)).map((name): Reach => {
      const [harmed = 0, of = 0] = name.split(" ").map(Number);
      return { harms, harmed, of };
    });
    return all.toSorted((a, b) => b.harmed - a.harmed || a.of - b.of).slice(0, 1);
  });
}
