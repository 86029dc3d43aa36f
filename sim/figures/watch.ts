/**
 * Measures the figures of a simulated run. It only reads, between the events of the run, and draws no random numbers, so
 * the fingerprint is the same with and without it.
 */
import type { Input } from "../../src/core/bolt/machine.ts";
import type { SimProcess } from "../world/process.ts";
import { leftOutOfTraffic } from "../world/traffic.ts";
import type { SimWorld } from "../world/world.ts";
import { Caveats } from "./caveats.ts";
import { delaysOf, type Delays, type Figures, type Sample, type TrafficFigures } from "./figures.ts";
import { DrainTimes, RolloutTimes } from "./long-orders.ts";
import { LostOrders } from "./lost-orders.ts";
import { OutageWatch } from "./outages.ts";
import type { Reach, ReachChange, Side } from "./reach.ts";
import { Silences, type PeerSeen } from "./silences.ts";
import { Spreads } from "./spreads.ts";
import type { DelayName } from "./table.ts";
import { Writes } from "./writes.ts";

export interface WatchedRun {
  readonly world: SimWorld;
  readonly reach: Reach;
  hasHadFault(): boolean;
  heals(): readonly Sample[];
}

export class FigureWatch {
  readonly lostOrders: LostOrders;
  readonly #rollouts = new RolloutTimes();
  readonly #drains = new DrainTimes();
  readonly #run: WatchedRun;
  readonly #writes = new Writes();
  readonly #spreads = new Spreads<SimProcess>();
  readonly #silences = new Silences<SimProcess>();
  readonly #outages: OutageWatch;
  readonly #caveats: Caveats;
  /** When the status of each bolt that has yet to mark another is worth the next look. */
  readonly #lookUs = new Map<SimProcess, number>();
  #final: Figures | null = null;

  constructor(run: WatchedRun) {
    const { world, reach } = run;
    this.#run = run;
    world.serviceWatch = this.#outages = new OutageWatch(world);
    this.#caveats = new Caveats(world);
    this.lostOrders = new LostOrders(world);
    reach.listeners.push((change) => this.#onReach(change));
    const { onStep } = world;
    world.onStep = (touched) => {
      onStep?.(touched);
      this.#drains.onStep(touched, world.loop.nowUs);
      if (this.#spreads.isAwaiting() || this.#lookUs.size > 0) for (const process of touched) this.#look(process);
    };
  }

  onInput(process: SimProcess, input: Input): void {
    if (input.type === "link" && this.#lookUs.has(process)) this.#lookUs.set(process, 0);
    if (input.type !== "stored" || input.signed.length === 0) return;
    const { world, reach } = this.#run;
    this.lostOrders.onStored(process, input.signed);
    this.#rollouts.onStored(input.signed, world.loop.nowUs);
    for (const signed of input.signed) {
      const write = this.#writes.of(signed, process);
      if (write?.what === "drain") this.#drains.begin(process, world.loop.nowUs);
      if (write?.what === "end of a drain") this.#drains.cancel(process);
      if (write === null || (write.isAdmission && !this.#run.hasHadFault())) continue;
      this.#spreads.onWrite(write.what, process, reach.sideOf(process) ?? [], world.loop.nowUs, (server) => {
        const bolt = server.bolt();
        return bolt !== null && write.isAt(bolt, server);
      });
    }
  }

  /** The figures up to now. The first call ends the measuring, so that an audit or an exercise is no part of it. */
  finish(): Figures {
    if (this.#final !== null) return this.#final;
    for (const watcher of this.#silences.watchers()) this.#readMarks(watcher);
    const outages = this.#outages.outages();
    const { harms, loop } = this.#run.world;
    const rollouts = this.#rollouts.samples();
    const drains = this.#drains.samples(loop.nowUs);
    const lost = this.lostOrders.list();
    this.#final = {
      write_spread: this.#delays("write_spread", this.#spreads.samples()),
      heal: this.#delays("heal", this.#run.heals()),
      link_down: this.#delays("link_down", this.#silences.samples("link down")),
      stale: this.#delays("stale", this.#silences.samples("stale")),
      ...(outages !== null && { unserved: { ...outages.sums, ...this.#delays("unserved", outages.samples) } }),
      traffic: trafficOf(this.#run.world),
      ...(rollouts.length > 0 && { rollout: this.#delays("rollout", rollouts) }),
      ...(drains.length > 0 && { drain: this.#delays("drain", drains) }),
      ...(outages !== null && { machines_moved: this.#outages.moved.size }),
      ...(harms.all.length > 0 && { machines_harmed: harms.reached }),
      ...(lost !== null && { lost_orders: lost }),
    };
    return this.#final;
  }

  #delays(name: DelayName, samples: readonly Sample[]): Delays {
    const caveat = this.#caveats.about(name, samples);
    return { ...delaysOf(samples), ...(caveat !== undefined && { caveat }) };
  }

  #look(process: SimProcess): void {
    const { nowUs } = this.#run.world.loop;
    this.#spreads.look(process, nowUs);
    if (nowUs > (this.#lookUs.get(process) ?? Infinity)) this.#readMarks(process);
  }

  #readMarks(watcher: SimProcess): void {
    if (watcher.bolt() === null) return;
    this.#lookUs.set(watcher, this.#silences.look(watcher, peersSeenBy(watcher), this.#run.world.loop.nowUs));
    if (!this.#silences.awaitsMarkOf(watcher)) this.#lookUs.delete(watcher);
  }

  #onReach({ before, isFault }: ReachChange): void {
    if (before === null || this.#final !== null) return;
    const { world, reach } = this.#run;
    const { nowUs } = world.loop;
    if (isFault) this.#caveats.onConditions();
    // The author of a departure is on no side any more, and still passes it on.
    this.#spreads.onReach(
      (holders, bolt) => reach.sideOf(bolt)?.some((one) => !isFault || holders.has(one)) === true,
      nowUs,
    );
    const isApart = (watcher: SimProcess, other: SimProcess): boolean => {
      const side = reach.sideOf(watcher);
      return side !== undefined && side !== reach.sideOf(other) && !reach.isOut(other);
    };
    for (const [watcher, dueUs] of this.#lookUs) if (nowUs > dueUs) this.#readMarks(watcher);
    this.#silences.keep(isApart);
    if (isFault) for (const [watcher, side] of before) this.#findSilent(watcher, side, isApart);
  }

  #findSilent(watcher: SimProcess, before: Side, isApart: (watcher: SimProcess, other: SimProcess) => boolean): void {
    const silent = before.filter((other) => isApart(watcher, other));
    if (silent.length === 0) return;
    this.#silences.onSilent(watcher, silent, peersSeenBy(watcher), this.#run.world.loop.nowUs);
    this.#readMarks(watcher);
  }
}

function peersSeenBy(process: SimProcess): readonly PeerSeen[] {
  return process.status()?.bolts ?? [];
}

function trafficOf({ traffic, processes, loop }: SimWorld): TrafficFigures {
  const bolts = processes.map(({ name, index }) => {
    const { sent, received } = traffic.of(index);
    const bytes = (count: number): number | null => (traffic.countsBytes ? count : null);
    return {
      bolt: name,
      messages_sent: sent.messages,
      messages_received: received.messages,
      bytes_sent: bytes(sent.bytes),
      bytes_received: bytes(received.bytes),
    };
  });
  return { over_ms: loop.nowUs / 1_000, bolts, leaves_out: leftOutOfTraffic };
}
