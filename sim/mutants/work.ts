/** The kinds of work that are counted in a run with planted bugs, and how much of each means that it hangs. */

export interface Work {
  /** The turns of one loop of the product, from entering it to leaving it. */
  turns: number;
  /** The same for a loop of the simulator, which may follow what the product has built. */
  simulatorTurns: number;
  /** The turns of all loops of the product. This ends a run early whose endless events are costly. */
  allTurns: number;
  /** The events within one millisecond of simulated time. */
  burst: number;
  events: number;
  /** How often bugs have made a difference. This bounds a recursion without any loop. */
  strikes: number;
}

/** Every run may do this much. */
export const usualLimits: Readonly<Work> = {
  turns: 200_000,
  simulatorTurns: 5_000_000,
  allTurns: 10_000_000,
  burst: 50_000,
  events: 500_000,
  strikes: 100_000_000,
};

/** A run may also do this many times what its seed needs without any bug. */
const allowance = 10;

export function workOf(amountOf: (kind: keyof Work) => number): Work {
  return {
    turns: amountOf("turns"),
    simulatorTurns: amountOf("simulatorTurns"),
    allTurns: amountOf("allTurns"),
    burst: amountOf("burst"),
    events: amountOf("events"),
    strikes: amountOf("strikes"),
  };
}

export function limitsFor(withoutBugs: Work): Work {
  return workOf((kind) => Math.max(usualLimits[kind], allowance * withoutBugs[kind]));
}

export function hangText(kind: keyof Work, limit: number, place: string): string {
  if (kind === "burst") return `Simulated time stands still: one millisecond has more than ${limit} events.`;
  if (kind === "events") return `The run has not ended after ${limit} events.`;
  if (kind === "allTurns") return `The run has not ended after ${limit} turns of loops.`;
  if (kind === "strikes") return `The run has not ended after passing the bug ${limit} times.`;
  return `The loop at ${place} has not ended after ${limit} turns.`;
}
