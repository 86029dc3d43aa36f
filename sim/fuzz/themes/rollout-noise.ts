/**
 * What happens to machines while a version is on its way. Each kind lasts about as long as a budget allows, so that some
 * rollouts go on, some pause and some halt.
 */
import { at, momentText, type EventGroup, type EventInput } from "../event-group.ts";
import type { ScenarioRandom } from "../scenario-random.ts";

/** A rollout, as far as its noise depends on it. */
export interface Underway {
  readonly random: ScenarioRandom;
  readonly checkinMs: number;
  /** Its publish, and the moment by which all faults have to be over. */
  readonly beginMs: number;
  readonly endMs: number;
  readonly machines: readonly string[];
}

const failing = { fault: "resource-fails", resource: "package nginx" } as const;

type Trouble = Extract<EventInput, { fault: "resource-fails" | "agent-crash" }>;

/** `from` and `lasts` are in check-in intervals. */
function spell({ checkinMs, beginMs, endMs }: Underway, trouble: Trouble, from: number, lasts: number): EventGroup {
  const atMs = beginMs + Math.round(from * checkinMs);
  const untilMs = Math.min(endMs, atMs + Math.round(lasts * checkinMs));
  return untilMs > atMs ? [at(atMs, { ...trouble, until: momentText(untilMs) })] : [];
}

/** Most noise begins in the second wave, which is the first that may have budgets. */
function someStart({ random }: Underway): number {
  return random.percent(60) ? random.between(5, 8) : random.between(1, 12);
}

function someMachines({ random, machines }: Underway): string[] {
  return [...new Set(Array.from({ length: random.between(1, 4) }, () => random.pick(machines)))];
}

/** A few machines fail together, as when something that they share is down. */
export function sharedFailure(underway: Underway): EventGroup {
  const { random } = underway;
  const from = someStart(underway);
  const lasts = random.pick([1.1, 1.1, 1.1, 4]);
  return someMachines(underway).flatMap((envoys) => spell(underway, { ...failing, envoys }, from, lasts));
}

/** A few machines are off together, as when their rack is. */
export function sharedOutage(underway: Underway): EventGroup {
  const { random } = underway;
  const from = someStart(underway);
  const lasts = random.pick([5, 10, 15]);
  return someMachines(underway).flatMap((envoys) => spell(underway, { fault: "agent-crash", envoys }, from, lasts));
}

/** One machine or all fail again and again, and run well in between. */
export function flapping(underway: Underway): EventGroup {
  const { random, machines } = underway;
  const trouble = { ...failing, envoys: random.pick(["*", random.pick(machines)]) };
  const from = random.pick([1, someStart(underway)]);
  const turns = Array.from({ length: random.between(2, 6) }, (_, turn) => from + 2.5 * turn);
  return turns.flatMap((turn) => spell(underway, trouble, turn, 1.1));
}
