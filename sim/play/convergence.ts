/**
 * Measures how the rosters of a run diverge, and how long after the end of its faults they agree again. It looks after
 * each event that has changed a roster and schedules nothing, so its times are exact and the run stays the same.
 */
import { hasDeparted } from "../../src/core/roster/view.ts";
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

/** The end of a divergence that lasted until no fault was left. */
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
  /** How often the running members went from equal rosters to different ones. */
  divergences = 0;
  readonly recoveries: Recovery[] = [];
  readonly #world: SimWorld;
  readonly #events: readonly ScenarioEvent[];
  readonly #digests: (string | undefined)[] = [];
  /** Since when a process runs without its bolt: a primary first asks its standby. That time counts. */
  readonly #startingUs = new Map<SimProcess, number>();
  /** The present divergence, and two bolts that show it. */
  #open: { readonly sinceUs: number; readonly pair: readonly SimProcess[] } | null = null;
  /** The last heal before which a long divergence had ended already. */
  #needlessHealUs: number | null = null;

  /** `events` are the steps and faults so far, a list that grows with the run. */
  constructor(world: SimWorld, events: readonly ScenarioEvent[]) {
    this.#world = world;
    this.#events = events;
    const { onStep } = world;
    world.onStep = (touched) => {
      onStep?.(touched);
      this.#afterEvent(touched);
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

  #afterEvent(touched: readonly SimProcess[]): void {
    const open = this.#open;
    const hasLostOne = open !== null && open.pair.some(isDown);
    let hasChanged = hasLostOne;
    for (const process of touched) hasChanged = this.#hasChanged(process) || hasChanged;
    if (!hasChanged) return;
    const { processes, loop } = this.#world;
    // A bolt that comes back with the roster that it had may differ from the others by then.
    for (const process of processes) if (isDown(process)) this.#digests[process.index] = undefined;
    const shownUs = (process: SimProcess): number => this.#startingUs.get(process) ?? loop.nowUs;
    const pair = differingPair(processes);
    this.#open = pair === null ? null : { sinceUs: open?.sinceUs ?? Math.min(...pair.map(shownUs)), pair };
    if (open === null && pair !== null) this.divergences++;
    // Nothing has converged if the bolt that differed has died.
    if (open !== null && pair === null && !hasLostOne) this.#onAgreed({ fromUs: open.sinceUs, toUs: loop.nowUs });
  }

  #hasChanged(process: SimProcess): boolean {
    const digest = process.bolt()?.roster.digest();
    if (digest === this.#digests[process.index]) return false;
    this.#digests[process.index] = digest;
    return true;
  }

  #onAgreed(apart: Span): void {
    const faults = faultSpans(this.#events).filter((fault) => overlaps(fault, apart));
    if (faults.length === 0) return;
    const healedUs = Math.max(...faults.map(({ toUs }) => toUs));
    if (healedUs <= apart.toUs) {
      const steps = this.#events.filter((event) => "do" in event && event.do !== "start" && event.at >= healedUs);
      this.recoveries.push({ healedUs, afterUs: apart.toUs - healedUs, steps: steps.length });
    } else if (apart.toUs - apart.fromUs > spreadsWithinUs) this.#needlessHealUs = healedUs;
  }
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

/** Two running members of one spanner that disagree. Nobody tells a bolt that is out, so it is not compared. */
function differingPair(processes: readonly SimProcess[]): SimProcess[] | null {
  const isOut = ({ id }: SimProcess): boolean =>
    processes.some((other) => {
      const view = other.bolt()?.roster.view();
      return view !== undefined && (hasDeparted(view, id) || view.orphans.has(id));
    });
  const firstOf = new Map<string | null, SimProcess>();
  for (const process of processes) {
    const roster = process.bolt()?.roster;
    if (roster === undefined) continue;
    const { genesis, byId } = roster.view();
    const first = firstOf.get(genesis);
    if (!byId.has(process.id) || first?.bolt()?.roster.digest() === roster.digest() || isOut(process)) continue;
    if (first !== undefined) return [first, process];
    firstOf.set(genesis, process);
  }
  return null;
}
