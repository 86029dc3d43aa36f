/**
 * A few real bolts in one process, each with its driver and a simulated disk. Their effects wait in `pending` until a
 * test performs them in order (`settle`), or picks, loses, repeats or crashes them. Time passes in `run` only: there
 * deadlines and timeouts fire.
 */
import { required } from "../../src/core/kernel/assert.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { after, micros, ofMs, toMs, type Micros } from "../../src/core/kernel/time.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { PeerNotification } from "../../src/core/protocol/peer.ts";
import type { BoltConfig, CallOutcome } from "../../src/core/rooms/context.ts";
import { HarnessBolt, type HarnessCall, type HarnessContext, type PendingEvent } from "./harness-bolt.ts";
import { RosterScript } from "./roster-builder.ts";
import { keyOf } from "./toy-signatures.ts";

type Due = Pick<PendingEvent, "at" | "perform">;

const late = { ok: false, why: "late", perhapsDone: true } as const;
const unreachable = { ok: false, why: "unreachable", perhapsDone: false } as const;

export class Harness implements HarnessContext {
  /** The rows that all bolts begin with; none unless the harness was made with names. */
  readonly script: RosterScript = new RosterScript();
  readonly bolts: Map<BoltId, HarnessBolt> = new Map();
  pending: PendingEvent[] = [];
  now: Micros = micros(5_000_000);
  /** The delay of each message and each sync. */
  wayUs = 0;
  /** Whether a message arrives, by the group or by a stream; calls are blocked by `cut`. */
  carries: (from: HarnessBolt, to: HarnessBolt, say: PeerNotification, way: "group" | "stream") => boolean = () => true;
  /** Handlers of the test for calls to these URLs and bolts. */
  readonly responders: Map<string, (call: HarnessCall) => void> = new Map();
  readonly cuts: Set<string> = new Set();
  readonly #open = new Set<HarnessCall>();
  readonly #startedAt: Micros = this.now;
  #wallStartMs = 1_800_000_000_000;

  /** Names make a spanner that the first bolt founded and the others joined. None of them runs yet. */
  constructor(...names: readonly string[]) {
    const [founder, ...others] = names;
    if (founder === undefined) return;
    this.script.found(founder);
    for (const name of others) this.script.join(founder, name);
  }

  get wallMs(): number {
    return this.#wallStartMs + Math.floor(toMs(micros(this.now - this.#startedAt)));
  }

  /** Starts a bolt on a disk that holds these rows. */
  bolt(name: string, config: Partial<BoltConfig> = {}, rows: readonly SignedRow[] = this.script.rows): HarnessBolt {
    const bolt = new HarnessBolt(this, name, config);
    bolt.write(rows.map((row) => ({ type: "row", row }) as const));
    this.bolts.set(bolt.id, bolt);
    bolt.boot();
    return bolt;
  }

  boot(names: readonly string[], config: Partial<BoltConfig> = {}): HarnessBolt[] {
    return names.map((name) => this.bolt(name, config));
  }

  byName(name: string): HarnessBolt {
    return required(this.bolts.get(keyOf(name)), `no bolt is called ${name}`);
  }

  /** Opens a stream between each two of these, or of all that run. */
  link(...among: readonly HarnessBolt[]): void {
    const bolts = among.length > 0 ? among : [...this.bolts.values()].filter((bolt) => bolt.isUp());
    for (const [at, one] of bolts.entries()) for (const other of bolts.slice(at + 1)) this.setLink(one, other, true);
  }

  setLink(one: HarnessBolt, other: HarnessBolt, up: boolean): void {
    one.linked(other.id, up);
    other.linked(one.id, up);
  }

  /** Calls of the one do not reach the other. */
  cut(from: HarnessBolt, to: HarnessBolt): void {
    this.cuts.add(`${from.name}>${to.name}`);
  }

  /** Exchanges all durable rows and profiles between these bolts, or between all. */
  gossip(...among: readonly HarnessBolt[]): void {
    const bolts = among.length > 0 ? among : [...this.bolts.values()];
    const disks = bolts.map((bolt) => bolt.disk.image().saved());
    const rows = [...new Set(disks.flatMap((saved) => saved.rows))];
    const profiles = [...new Set(disks.flatMap((saved) => saved.profiles))];
    for (const bolt of bolts) bolt.receiveRows(rows, profiles);
  }

  /** Moves all wall clocks, and marks them as trusted. */
  setClocks(aheadMs: number): void {
    this.#wallStartMs += aheadMs;
    for (const bolt of this.bolts.values()) bolt.trustClock();
  }

  /** Performs all pending events; no time passes except the delays of messages. */
  settle(): void {
    this.#play(null);
  }

  /** Lets so many milliseconds pass. */
  run(ms: number): void {
    const until = after(this.now, ofMs(ms));
    this.#play(until);
    this.now = until;
  }

  /** Performs one event out of order. */
  perform(happening: PendingEvent): void {
    const at = this.pending.indexOf(happening);
    if (at >= 0) this.pending.splice(at, 1);
    happening.perform();
  }

  /** Performs pending events up to the first that fits, which is removed and returned. */
  until(fits: (happening: PendingEvent) => boolean): PendingEvent {
    for (let next = this.pending.shift(); next !== undefined; next = this.pending.shift()) {
      if (fits(next)) return next;
      next.perform();
    }
    throw new Error("what the test waits for does not come");
  }

  /** Sends a call on its way. */
  call(call: HarnessCall): void {
    const once = { ...call, end: (outcome: CallOutcome) => this.#open.delete(once) && call.end(outcome) };
    this.#open.add(once);
    this.pending.push({ type: "request", call: once, at: this.soon(), perform: () => this.#deliver(once) });
  }

  /** The arrival of a message that is sent now. */
  soon(): Micros {
    return micros(this.now + this.wayUs);
  }

  #deliver(call: HarnessCall): void {
    const { to, caller, request } = call;
    const answer = this.responders.get("url" in to ? to.url : to.bolt);
    if (answer !== undefined) return answer(call);
    const target = "url" in to ? this.#behind(to.url) : caller.links.has(to.bolt) ? this.bolts.get(to.bolt) : undefined;
    if (target?.isUp() !== true || this.cuts.has(`${caller.name}>${target.name}`)) return call.end(unreachable);
    if ("url" in to && to.pin !== null && to.pin !== target.config.tlsPin) {
      return call.end({ ok: false, why: "wrong-identity", perhapsDone: false });
    }
    const from =
      "url" in to
        ? ({ type: "anonymous", source: caller.source } as const)
        : ({ type: "bolt", bolt: caller.id } as const);
    target.serve(from, request, (reply) => {
      const perform = (): void => call.end({ ok: true, reply });
      this.pending.push({ type: "reply", call, reply, at: this.soon(), perform });
    });
  }

  #behind(url: string): HarnessBolt | undefined {
    return [...this.bolts.values()].find(({ config }) => config.addresses.api.includes(url));
  }

  #play(until: Micros | null): void {
    for (let steps = 0; ; steps++) {
      if (steps > 2_000_000) throw new Error("the harness does not come to rest");
      const next = this.#next(until);
      if (next === undefined) return;
      this.now = micros(Math.max(this.now, next.at));
      this.perform(next as PendingEvent);
    }
  }

  /** The next pending event, timeout or deadline. */
  #next(until: Micros | null): Due | undefined {
    let soonest: Due | undefined;
    const look = (next: Due, latest: number): void => {
      if (next.at <= latest && (soonest === undefined || next.at < soonest.at)) soonest = next;
    };
    for (const happening of this.pending) look(happening, until ?? Infinity);
    for (const call of this.#open) look({ at: call.endsAt, perform: () => call.end(late) }, until ?? this.now);
    for (const bolt of this.bolts.values()) {
      if (bolt.wakeAt !== undefined) look({ at: bolt.wakeAt, perform: () => bolt.wake() }, until ?? this.now);
    }
    return soonest;
  }
}
