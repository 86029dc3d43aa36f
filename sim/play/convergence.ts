/**
 * Measures how the rosters of bolts that can reach each other diverge, and how long after the end of a fault they agree
 * again. Other faults may go on meanwhile. It looks after each change and schedules nothing, so its times are exact.
 */
import type { Sample } from "../figures/figures.ts";
import type { Reach, Side } from "../figures/reach.ts";
import { spreadsWithinUs } from "../invariants/spreading.ts";
import { endOfFault } from "../scenario/bounds.ts";
import { isEverydayFault, lastingKinds, traitsOf, type Fault } from "../scenario/fault-forms.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import { isLinkFault } from "../scenario/link-faults.ts";
import { overlaps, type Span } from "../world/calm.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";

/** Without `until`, these are over at once. */
const restartsAtOnce: ReadonlySet<Fault["fault"]> = new Set(["lose-disk", "disk-lose-tail", "copy-lose-tail"]);

/** The end of a divergence that outlasted a fault. */
interface Recovery {
  readonly healedUs: number;
  readonly afterUs: number;
  /** The operator's steps in that time. They may have prolonged the divergence, or ended it. */
  readonly steps: number;
}

/** The slowest recovery of a run, as JSON has it. */
export interface Convergence {
  readonly healed_at_ms: number;
  /** Null if the rosters, which a fault had kept apart, were equal again before it ended. */
  readonly after_ms: number | null;
  readonly steps_meanwhile: number;
  /** The number of heals at which the rosters differed. */
  readonly heals: number;
}

export class ConvergenceWatch {
  /** How often members that can reach each other went from equal rosters to different ones. */
  divergences = 0;
  readonly recoveries: Recovery[] = [];
  readonly #world: SimWorld;
  readonly #reach: Reach;
  readonly #events: readonly ScenarioEvent[];
  /** Since when a process runs without its bolt: a primary first asks its standby. That time counts. */
  readonly #startingUs = new Map<SimProcess, number>();
  /** The present divergence, and two bolts that show it. */
  #open: { readonly sinceUs: number; readonly pair: readonly SimProcess[] } | null = null;
  /** The last divergence that ended without agreement. It goes on if its bolt only restarts. */
  #parted: Span | null = null;
  /** The last heal before which a long divergence had ended already. */
  #needlessHealUs: number | null = null;

  /** `events` are the steps and faults so far, a list that grows with the run. */
  constructor(world: SimWorld, reach: Reach, events: readonly ScenarioEvent[]) {
    this.#world = world;
    this.#reach = reach;
    this.#events = events;
    reach.listeners.push(() => this.#onChange());
    const { onStep } = world;
    world.onStep = (touched) => {
      onStep?.(touched);
      for (const process of touched) {
        if (!process.isUp() || !isDown(process)) this.#startingUs.delete(process);
        else if (!this.#startingUs.has(process)) this.#startingUs.set(process, world.loop.nowUs);
      }
    };
  }

  /** Undefined if no fault kept the rosters apart, or if they still differ. */
  result(): Convergence | undefined {
    if (this.#open !== null) return undefined;
    const heals = this.recoveries.length;
    const [slowest] = this.recoveries.toSorted((a, b) => b.afterUs - a.afterUs);
    if (slowest !== undefined) {
      const { healedUs, afterUs, steps } = slowest;
      return { healed_at_ms: healedUs / 1_000, after_ms: afterUs / 1_000, steps_meanwhile: steps, heals };
    }
    if (this.#needlessHealUs === null) return undefined;
    return { healed_at_ms: this.#needlessHealUs / 1_000, after_ms: null, steps_meanwhile: 0, heals };
  }

  /** All recoveries, and the one that is still awaited. */
  heals(): Sample[] {
    const what = "equal rosters";
    const ended = this.recoveries.map(({ healedUs, afterUs }) => ({ what, atUs: healedUs, afterUs }));
    const open = this.#open;
    const atUs =
      open && lastEnd(this.#faultsIn({ fromUs: open.sinceUs, toUs: this.#world.loop.nowUs }), this.#world.loop.nowUs);
    if (open === null || atUs === null) return ended;
    return [
      ...ended,
      { what: `${what} on ${open.pair.map(({ name }) => name).join(" and ")}`, atUs, afterUs: Infinity },
    ];
  }

  #onChange(): void {
    const open = this.#open;
    const { nowUs } = this.#world.loop;
    const shownUs = (process: SimProcess): number => this.#startingUs.get(process) ?? nowUs;
    const pair = differingPair(this.#reach.sides());
    const sinceUs = open?.sinceUs ?? (this.#parted?.toUs === nowUs ? this.#parted.fromUs : undefined);
    this.#open = pair === null ? null : { sinceUs: sinceUs ?? Math.min(...pair.map(shownUs)), pair };
    if (sinceUs === undefined && pair !== null) this.divergences++;
    if (open === null || pair !== null) return;
    const apart = { fromUs: open.sinceUs, toUs: nowUs };
    if (this.#areParted(open.pair)) this.#parted = apart;
    else this.#onAgreed(apart);
  }

  /** Nothing has converged if a bolt that differed has died, or is cut off again. */
  #areParted(pair: readonly SimProcess[]): boolean {
    const sides = pair.filter((process) => !this.#reach.isOut(process)).map((process) => this.#reach.sideOf(process));
    return sides.some((side) => side === undefined || side !== sides[0]);
  }

  #onAgreed(apart: Span): void {
    const faults = this.#faultsIn(apart);
    const healedUs = lastEnd(faults, apart.toUs);
    if (healedUs !== null) {
      const steps = this.#events.filter((event) => "do" in event && event.do !== "start" && event.at >= healedUs);
      this.recoveries.push({ healedUs, afterUs: apart.toUs - healedUs, steps: steps.length });
    } else if (apart.toUs - apart.fromUs > spreadsWithinUs)
      this.#needlessHealUs = lastEnd(faults, Infinity) ?? this.#needlessHealUs;
  }

  #faultsIn(apart: Span): Span[] {
    return faultSpans(this.#events).filter((fault) => overlaps(fault, apart));
  }
}

/** The end of the last of these faults that is over at that moment; null if none is. */
function lastEnd(faults: readonly Span[], byUs: number): number | null {
  const ends = faults.flatMap(({ toUs }) => (toUs <= byUs ? toUs : []));
  return ends.length === 0 ? null : Math.max(...ends);
}

function isDown(process: SimProcess): boolean {
  return process.bolt() === null;
}

/** When faults of servers and links were in effect. Of one that lasts without `until`, only what ends it counts. */
function faultSpans(events: readonly ScenarioEvent[]): Span[] {
  const off = new Set<string>();
  return events.flatMap((event, index) => {
    if ("do" in event) {
      const revived = event.do === "start" ? event.bolts.filter((name) => off.delete(name)) : [];
      return revived.length === 0 ? [] : { fromUs: event.at, toUs: event.at };
    }
    if (!concernsServers(event)) return [];
    if ("bolt" in event && endOfFault(event) === event.at) off.add(event.bolt);
    const untilUs = endOfFault(event);
    if (untilUs === event.at && lastingKinds.has(event.fault) && !restartsAtOnce.has(event.fault)) return [];
    const end = events.find((later, at) => at > index && later.at < untilUs && endsEarly(later, event));
    return { fromUs: event.at, toUs: end?.at ?? untilUs };
  });
}

/** Whether this `start` or `heal` ends the fault before its `until`. */
function endsEarly(event: ScenarioEvent, fault: Fault): boolean {
  if ("do" in event) {
    const isOff = fault.fault === "crash" || fault.fault === "power-cut" || fault.fault === "stop";
    return isOff && event.do === "start" && event.bolts.includes(fault.bolt);
  }
  const { repeats, lasts } = traitsOf(fault.fault);
  return event.fault === "heal" && repeats !== true && (isLinkFault(fault) || lasts !== "for good");
}

function concernsServers(fault: Fault): boolean {
  if (fault.fault === "keep-image" || fault.fault === "capture") return false;
  return traitsOf(fault.fault).scope !== "machine" && !isEverydayFault(fault) && !("envoys" in fault);
}

/** Two bolts of one side that disagree. */
function differingPair(sides: readonly Side[]): SimProcess[] | null {
  for (const side of sides) {
    const [first] = side;
    const digest = first?.bolt()?.roster.digest();
    const other = side.find((process) => process.bolt()?.roster.digest() !== digest);
    if (first !== undefined && other !== undefined) return [first, other];
  }
  return null;
}
