/** The table of fault kind by protocol phase: in how many runs the two met (CP-5). */
import { endOfFault } from "../scenario/bounds.ts";
import { faultForms, type Fault } from "../scenario/fault-forms.ts";
import type { Scenario } from "../scenario/grammar.ts";
import type { Moment, Phase } from "./phases.ts";

/** Runs by cell; a cell that no run met is left out. */
export type Coverage = Record<string, number>;

/** These only prepare or end other faults. */
const harmless: ReadonlySet<string> = new Set(["keep-image", "agent-keep-image", "capture", "heal"]);
export const faultKinds = faultForms.map(({ shape }) => shape.fault.value).filter((kind) => !harmless.has(kind));

/** A request is at work for about so long: a few writes, and a call or two. */
const atWorkUs = 20_000;

export function cellOf(kind: string, phase: Phase): string {
  return `${kind}/${phase}`;
}

/** The cells that a run has met, by its faults and its moments. */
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

/** A fault of agents strikes nothing before the first is started. */
export function canStrike(fault: object, atUs: number, steps: Scenario["steps"]): boolean {
  return !("envoys" in fault) || steps.some((step) => "do" in step && step.do === "enrol" && step.at <= atUs);
}

/** Null for a fault that any bolt may feel. */
function boltsOf(fault: Fault): readonly string[] | null {
  if ("bolt" in fault) return [fault.bolt];
  if ("bolts" in fault) return fault.bolts;
  if ("groups" in fault) return fault.groups.flat();
  if (fault.fault === "noise") return fault.to;
  return "from" in fault && fault.from !== undefined && fault.to !== undefined ? [...fault.from, ...fault.to] : null;
}
