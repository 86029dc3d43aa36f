/**
 * Tracks for a report when each fault of a run was really in force, and which faults affect a link or a machine now.
 * Each fault gets one lane of the diagram.
 */
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { LoopEvent } from "../loop/probe.ts";
import { eventText } from "../scenario/event-text.ts";
import { lastingKinds, type Fault } from "../scenario/fault-forms.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { holdsOn, type LinkRule } from "../world/link-conditions.ts";
import type { FaultLane, LinkFault } from "./history.ts";

interface Tracked {
  readonly fault: Fault;
  readonly lane: FaultLane;
  /** The epoch of its bolt's process when the fault began. */
  readonly epoch: number;
  /** Whether the fault has ever had rules on links. If so, it is in force exactly while it has some. */
  hasRules: boolean;
  isOn: boolean;
}

export const cutsStreams = (effect: LinkRule["effect"]): boolean =>
  effect.type === "cut" && effect.carries !== "multicast";

export class FaultLanes {
  readonly lanes: FaultLane[] = [];
  readonly links: LinkFault[] = [];
  /** The entries of `links` that have not ended. */
  readonly #open = new Map<LinkRule, LinkFault>();
  readonly #run: ScenarioRun;
  readonly #tracked: Tracked[] = [];
  /** The fault that each event belongs to. That includes the actions that a fault has scheduled. */
  readonly #byEvent = new Map<number, Tracked>();
  /** The link rules that are in force, each with the fault that added it. */
  #rules = new Map<LinkRule, Tracked | undefined>();

  constructor(run: ScenarioRun) {
    this.#run = run;
  }

  begin(fault: Fault): void {
    const event = this.#run.world.loop.event();
    const step = this.#run.scenario.steps.indexOf(fault);
    const lane: FaultLane = {
      text: sanitizeForTerminal(eventText(fault), 300),
      event,
      step,
      spans: [[fault.at, null]],
    };
    const epoch = "bolt" in fault ? this.#run.bolt(fault.bolt).epoch() : 0;
    const tracked = { fault, lane, epoch, hasRules: false, isOn: true };
    this.lanes.push(lane);
    this.#tracked.push(tracked);
    this.#byEvent.set(event, tracked);
  }

  /**
   * Updates the lanes after a scheduled action of the scenario. Link rules that are new since the last action are
   * ascribed to the fault that this action belongs to. Returns a sentence about that fault, or null if there is none.
   */
  afterAction({ sequence, parent, timeUs }: LoopEvent): string | null {
    const owner = this.#byEvent.get(sequence) ?? this.#byEvent.get(parent);
    if (owner !== undefined) this.#byEvent.set(sequence, owner);
    this.#rules = new Map(this.#run.world.conditions.rules().map((rule) => [rule, this.#rules.get(rule) ?? owner]));
    this.#updateLinks(timeUs);
    const ruling = new Set(this.#rules.values());
    for (const tracked of this.#tracked) {
      tracked.hasRules ||= ruling.has(tracked);
      const isOn = tracked.hasRules ? ruling.has(tracked) : tracked.isOn && this.#lasts(tracked, timeUs);
      const last = tracked.lane.spans.at(-1);
      if (isOn && !tracked.isOn) tracked.lane.spans.push([timeUs, null]);
      if (!isOn && tracked.isOn && last !== undefined) last[1] = timeUs;
      tracked.isOn = isOn;
    }
    return owner === undefined ? null : `fault ${owner.isOn ? "goes on" : "ends"}: ${owner.lane.text}`;
  }

  /** The faults with such an effect on a link, in words; empty without any. */
  onLink(from: number, to: number, isMeant: (effect: LinkRule["effect"]) => boolean): string {
    const rules = [...this.#rules].filter(([rule]) => isMeant(rule.effect) && holdsOn(rule, from, to));
    return faultsText(rules.flatMap(([, tracked]) => tracked ?? []));
  }

  /** Why no stream between two bolts can work; null if one can. A stream needs both directions and a running peer. */
  obstacle(from: number, to: number): string | null {
    const cut = this.onLink(from, to, cutsStreams) || this.onLink(to, from, cutsStreams);
    return cut === "" ? this.whyNotRunning(to) : `the link was cut by ${cut}`;
  }

  /** `b2 was down by the fault ...`; null while it runs. */
  whyNotRunning(bolt: number): string | null {
    const process = this.#run.world.processes[bolt];
    if (process === undefined || (process.isUp() && !process.isPaused())) return null;
    const own = this.#tracked.filter(({ fault, isOn }) => isOn && "bolt" in fault && fault.bolt === process.name);
    const faults = faultsText(own.filter(({ fault }) => /^(?:crash|power-cut|stop|pause)/u.test(fault.fault)));
    return `${process.name} was ${process.isUp() ? "paused" : "down"}${faults === "" ? "" : ` by ${faults}`}`;
  }

  #updateLinks(nowUs: number): void {
    for (const [rule, link] of this.#open) {
      if (this.#rules.has(rule)) continue;
      link.untilUs = nowUs;
      this.#open.delete(rule);
    }
    for (const [rule, tracked] of this.#rules) {
      if (tracked === undefined || this.#open.has(rule)) continue;
      const link: LinkFault = {
        lane: this.lanes.indexOf(tracked.lane),
        from: rule.from && [...rule.from],
        to: rule.to && [...rule.to],
        isCut: rule.effect.type === "cut" && rule.effect.carries === "all",
        fromUs: nowUs,
        untilUs: null,
      };
      this.#open.set(rule, link);
      this.links.push(link);
    }
  }

  /** Whether a fault without rules is still in force. `heal` and `start` end some faults before their time. */
  #lasts({ fault, epoch }: Tracked, nowUs: number): boolean {
    if (!lastingKinds.has(fault.fault) || ("until" in fault && (fault.until ?? Infinity) <= nowUs)) return false;
    switch (fault.fault) {
      case "crash":
      case "power-cut":
      case "stop":
        return !this.#run.bolt(fault.bolt).isUp() || this.#run.bolt(fault.bolt).epoch() === epoch;
      case "pause":
        return this.#run.bolt(fault.bolt).isPaused();
      case "disk-full":
      case "disk-read-only":
      case "disk-fsync":
        return this.#run.bolt(fault.bolt).disk.fault !== "none";
      default:
        return true;
    }
  }
}

function faultsText(faults: readonly Tracked[]): string {
  return [...new Set(faults)].map(({ lane }) => `the fault "${lane.text}"`).join(" and ");
}
