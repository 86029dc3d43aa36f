/**
 * Gives the bolts of a scenario their processors, and watches their load: for expectations, for the oracle I22, and for
 * the figures of the run. A scenario in which work takes no time has no watch, and pays nothing for it.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { secondUs } from "../../src/core/kernel/time.ts";
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import { benchCosts, forEachCost } from "../world/costs.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import { endOf, momentsOfEvents } from "./bounds.ts";
import { placedStates, stateOf } from "./expectations.ts";
import type { Scenario } from "./grammar.ts";
import { isLoadState, type BoltLoad, type ObservedLoad } from "./load-forms.ts";

/** The load of a whole run, as `vigosim run -o json` prints it. */
export interface LoadFigures {
  /** The agents that run at the end, and those of them that wait for a bolt. */
  readonly agents: number;
  readonly agents_waiting: number;
  /** Since when none has waited, and how long after the last step or fault before it that was; null if some wait. */
  readonly all_served_at_ms: number | null;
  readonly all_served_after_ms: number | null;
  readonly bolts: readonly (BoltLoad & { readonly bolt: string; readonly busiest_minute: number })[];
}

/** What a bolt has done from the beginning until `atUs`. */
interface Totals {
  readonly atUs: number;
  readonly busyUs: number;
  readonly refusals: number;
  readonly timeouts: number;
}

const idle: BoltLoad = { busy: 0, refusals: 0, timeouts: 0 };
const minuteUs = 60 * secondUs;
/** It looks once a second, and less often in a run that would have more looks than this. */
const looksMax = 5_000;

/** Whether the settings give some bolt a processor. */
export function hasProcessors({ bolts }: Scenario): boolean {
  return bolts.costs !== undefined || [bolts, ...Object.values(bolts.each)].some(({ speed }) => speed !== undefined);
}

export function needsLoadWatch(scenario: Scenario): boolean {
  const { steps, expect } = scenario;
  return (
    hasProcessors(scenario) ||
    steps.some((event) => "fault" in event && event.fault === "slow") ||
    expect.some((expectation) => isLoadState(stateOf(expectation)))
  );
}

/** Finds expectations about load that could not fail. */
export function checkLoadStates(scenario: Scenario, complain: (path: Path, complaint: Complaint) => void): void {
  placedStates(scenario).forEach(({ state, path }) => {
    if (!("load_of" in state)) return;
    const { load_of: value, busy, refusals, timeouts } = state;
    const isSlowed = scenario.steps.some((one) => "fault" in one && one.fault === "slow" && one.bolt === value);
    if (speedOf(scenario, value) === undefined && !isSlowed)
      complain(path.slice(0, 2), { message: "The work of this bolt takes no time; set bolts.speed to 100%.", value });
    else if ((busy ?? refusals ?? timeouts) === undefined)
      complain(path.slice(0, 2), { message: "This expects nothing; add busy, refusals or timeouts.", value });
  });
}

/** The speed of a bolt's processor; undefined if it has none. */
function speedOf({ bolts }: Scenario, bolt: string): number | undefined {
  return bolts.each[bolt]?.speed ?? bolts.speed ?? (bolts.costs === undefined ? undefined : 1);
}

/** The load of a run as expectations see it. Without a watch, no bolt has any. */
export function observeLoad(world: SimWorld, watch: LoadWatch | undefined): ObservedLoad {
  return {
    agentsWaiting: () => waitingAgents(world).length,
    loadOf: (bolt, sinceUs) => watch?.loadOf(bolt, sinceUs) ?? idle,
  };
}

export class LoadWatch {
  readonly #scenario: Scenario;
  readonly #world: SimWorld;
  readonly #onSample: () => void;
  readonly #causesUs: readonly number[];
  /** The totals of each bolt with a processor, at each look since it has one. */
  readonly #totals = new Map<SimProcess, Totals[]>();
  #allServedUs: number | null = null;

  constructor(scenario: Scenario, world: SimWorld, onSample: () => void) {
    this.#scenario = scenario;
    this.#world = world;
    this.#onSample = onSample;
    this.#causesUs = momentsOfEvents(scenario);
    const endUs = endOf(scenario);
    this.#lookLater(secondUs * Math.max(1, Math.ceil(endUs / secondUs / looksMax)), endUs);
  }

  /** Gives a new machine its processor, if the settings say so. */
  onServer(server: SimProcess): void {
    const speed = speedOf(this.#scenario, server.name);
    if (speed !== undefined) this.#equip(server, speed);
  }

  /** Plays the fault `slow`. A bolt without a processor gets one, and keeps it. */
  slowDown(server: SimProcess, share: number, untilUs: number | undefined): void {
    if (server.processor === null) this.#equip(server, 1);
    server.processor?.slowDown(share);
    if (untilUs !== undefined) this.#world.at(untilUs, () => server.processor?.speedUp(share));
  }

  /** The load since the first look from that moment on. */
  loadOf(bolt: string, sinceUs: number): BoltLoad {
    const [server, totals] = [...this.#totals].find(([{ name }]) => name === bolt) ?? [];
    const before = totals?.find(({ atUs }) => atUs >= sinceUs);
    if (server === undefined || before === undefined) return idle;
    const now = this.#totalsOf(server);
    return {
      busy: (now.busyUs - before.busyUs) / Math.max(minuteUs, now.atUs - sinceUs),
      refusals: now.refusals - before.refusals,
      timeouts: now.timeouts - before.timeouts,
    };
  }

  figures(): LoadFigures {
    const { envoys, processes, loop } = this.#world;
    const waiting = waitingAgents(this.#world).length;
    const servedUs = waiting > 0 ? null : (this.#allServedUs ?? loop.nowUs);
    const causeUs = Math.max(0, ...this.#causesUs.filter((atUs) => atUs < (servedUs ?? 0)));
    return {
      agents: envoys.filter(needsService).length,
      agents_waiting: waiting,
      all_served_at_ms: servedUs === null ? null : servedUs / 1_000,
      all_served_after_ms: servedUs === null ? null : (servedUs - causeUs) / 1_000,
      bolts: processes.flatMap((server) => {
        const totals = this.#totals.get(server);
        if (totals === undefined) return [];
        const { atUs, busyUs, refusals, timeouts } = this.#totalsOf(server);
        const busy = rounded(busyUs / Math.max(minuteUs, atUs));
        return { bolt: server.name, busy, busiest_minute: rounded(busiestMinute(totals)), refusals, timeouts };
      }),
    };
  }

  #equip(server: SimProcess, speed: number): void {
    const given = this.#scenario.bolts.costs;
    const costs = forEachCost((cost) => given?.[cost] ?? benchCosts[cost].us);
    server.addProcessor(costs, speed);
    this.#totals.set(server, [this.#totalsOf(server)]);
  }

  #totalsOf({ processor, overload: { refusals, timeouts } }: SimProcess): Totals {
    return { atUs: this.#world.loop.nowUs, busyUs: processor?.busyUs() ?? 0, refusals, timeouts };
  }

  #lookLater(everyUs: number, endUs: number): void {
    const world = this.#world;
    const atUs = world.loop.nowUs + everyUs;
    if (atUs > endUs) return;
    world.at(atUs, () => {
      this.#allServedUs = waitingAgents(world).length > 0 ? null : (this.#allServedUs ?? atUs);
      for (const [server, totals] of this.#totals) totals.push(this.#totalsOf(server));
      this.#onSample();
      this.#lookLater(everyUs, endUs);
    });
  }
}

/** The agents that were not served at their last request, or have lost that connection since. */
function waitingAgents({ processes, envoys }: SimWorld): SimEnvoy[] {
  const running = new Set(processes.flatMap((one) => (one.isPaused() ? [] : (one.bolt() ?? []))));
  return envoys.filter((envoy) => {
    const { servedBy, isUnanswered, refusal } = envoy;
    return needsService(envoy) && (isUnanswered || refusal !== null || servedBy === null || !running.has(servedBy));
  });
}

function needsService(envoy: SimEnvoy): boolean {
  return envoy.isUp() && envoy.saved?.isRemoved !== true;
}

/** The largest share of work between two looks that are a minute apart, or as little more as they can be. */
function busiestMinute(totals: readonly Totals[]): number {
  let busiest = 0;
  let from = 0;
  for (const { atUs, busyUs } of totals) {
    while ((totals[from + 1]?.atUs ?? Infinity) <= atUs - minuteUs) from++;
    const before = required(totals[from], "a look has no beginning");
    busiest = Math.max(busiest, (busyUs - before.busyUs) / Math.max(minuteUs, atUs - before.atUs));
  }
  return busiest;
}

function rounded(share: number): number {
  return Math.round(share * 10_000) / 10_000;
}
