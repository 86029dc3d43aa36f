/** Counts in how many runs each kind of fault has met each phase of the protocol. Such a pair is a cell. */
import { endOfFault } from "../scenario/bounds.ts";
import { faultForms, type Fault } from "../scenario/fault-forms.ts";
import type { Scenario } from "../scenario/grammar.ts";
import type { Moment, Phase } from "./phases.ts";

/** The number of runs in each cell. A cell that no run has met is left out. */
export type Coverage = Record<string, number>;

/** These only prepare or end other faults. */
const harmless: ReadonlySet<string> = new Set(["keep-image", "agent-keep-image", "capture", "heal"]);
export const faultKinds = faultForms.map(({ shape }) => shape.fault.value).filter((kind) => !harmless.has(kind));

/** A bolt works on a request for about this long, which is a few writes and a call or two. */
const atWorkUs = 20_000;

export function cellOf(kind: string, phase: Phase): string {
  return `${kind}/${phase}`;
}

/** The cells in which a fault of the scenario struck a bolt while that bolt was in the phase. */
export function cellsMet({ steps }: Pick<Scenario, "steps">, moments: readonly Moment[]): string[] {
  const cells = new Set<string>();
  for (const event of steps) {
    if (!("fault" in event) || harmless.has(event.fault) || !canStrike(event, event.at, steps)) continue;
    const fromUs = event.at - atWorkUs;
    const toUs = endOfFault(event);
    const struck = boltsOf(event);
    for (const { phase, bolt, atUs } of moments) {
      if (atUs >= fromUs && atUs < toUs && struck?.includes(bolt) !== false) cells.add(cellOf(event.fault, phase));
    }
  }
  return [...cells];
}

export function addCoverage(to: Coverage, cells: Iterable<readonly [cell: string, runs: number]>): void {
  for (const [cell, runs] of cells) to[cell] = (to[cell] ?? 0) + runs;
}

/** The entries whose keys begin with this word, by the rest of their keys. */
export function countsOf(kind: string, reached: Coverage): Coverage {
  const entries = Object.entries(reached).filter(([key]) => key.startsWith(`${kind} `));
  return Object.fromEntries(entries.map(([key, count]) => [key.slice(kind.length + 1), count]));
}

/** A fault of agents strikes nothing before the first agent is started. */
export function canStrike(fault: object, atUs: number, steps: Scenario["steps"]): boolean {
  return !("envoys" in fault) || steps.some((step) => "do" in step && step.do === "enroll" && step.at <= atUs);
}

/** The bolts that a fault strikes, or null when it may affect any. */
function boltsOf(fault: Fault): readonly string[] | null {
  if ("bolt" in fault) return [fault.bolt];
  if ("bolts" in fault) return fault.bolts;
  if ("groups" in fault) return fault.groups.flat();
  if (fault.fault === "noise") return fault.to;
  return "from" in fault && fault.from !== undefined && fault.to !== undefined ? [...fault.from, ...fault.to] : null;
}
