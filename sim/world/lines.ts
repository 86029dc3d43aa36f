/**
 * Carries bytes over the lines that have a bandwidth. A flow is one direction of one connection: it sends its messages
 * one after another, and all flows on a line share its rate fairly (max-min fairness, which TCP approaches). A message
 * that has been sent also waits in the queue that other flows have filled.
 *
 * Bytes move as a fluid, so there is one event for each message, and none while the lines are idle.
 */
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { Loop } from "../loop/loop.ts";
import { events, nobody } from "./kinds.ts";
import type { Line, LinkConditions } from "./link-conditions.ts";

/** What TCP, TLS and HTTP/2 add to a message. */
export const headerBytes = 100;
/** A line that holds no message up for longer than this only adds to the latency. Otherwise it is full. */
export const briefWaitUs = 150_000;

/** A part of a source file, on its way to a bolt or to the machine that is named. */
export interface Cargo {
  /** Its digest. */
  readonly file: string;
  readonly machine?: EnvoyId;
}

export interface Parcel {
  readonly bytes: number;
  readonly cargo?: Cargo | undefined;
  /** Called when its last byte is sent, with its wait in queues, µs. */
  readonly onSent: (queuedUs: number) => void;
}

/** One direction of a connection between two ends of a link. */
export class Flow {
  readonly from: number;
  readonly to: number;
  readonly lines: readonly Line[];
  /** Told of bytes that were sent, also of a message that is not whole yet. */
  readonly onBytes: (bytes: number) => void;
  readonly parcels: Parcel[] = [];
  /** What is left of the first parcel, and of all. */
  headBytes = 0;
  waitingBytes = 0;
  bytesPerUs = 0;
  /** The line that limits its rate; null while it is idle or its link is cut. */
  bottleneck: Line | null = null;

  constructor(from: number, to: number, lines: readonly Line[], onBytes: (bytes: number) => void) {
    this.from = from;
    this.to = to;
    this.lines = lines;
    this.onBytes = onBytes;
  }
}

export class Lines {
  /** Told how much of a part has crossed, when it is sent or dropped. */
  onCarried: ((flow: Flow, cargo: Cargo, bytes: number) => void) | null = null;
  /** Told when a line has held a message up for longer than `briefWaitUs`. */
  onFull: (() => void) | null = null;
  readonly #loop: Loop;
  readonly #conditions: LinkConditions;
  readonly #busy = new Set<Flow>();
  readonly #handedUs = new WeakMap<Parcel, number>();
  #advancedUs = 0;
  /** The moment of the next event; Infinity without one. */
  #armedUs = Infinity;

  constructor(loop: Loop, conditions: LinkConditions) {
    this.#loop = loop;
    this.#conditions = conditions;
  }

  /** Whether a line with a bandwidth lies between these ends. That never changes, and is so in both directions. */
  isNarrow(from: number, to: number): boolean {
    return this.#conditions.hasLines && this.#conditions.link(from, to).lines.length > 0;
  }

  open(from: number, to: number, onBytes: Flow["onBytes"] = () => undefined): Flow {
    return new Flow(from, to, this.#conditions.link(from, to).lines, onBytes);
  }

  send(flow: Flow, parcel: Parcel): void {
    this.advance();
    this.#handedUs.set(parcel, this.#loop.nowUs);
    flow.waitingBytes += parcel.bytes + headerBytes;
    if (flow.parcels.push(parcel) > 1) return;
    this.#begin(flow);
    this.#share();
  }

  /** Takes a parcel off its flow, or all of them. What was sent of it is lost. */
  drop(flow: Flow, parcel?: Parcel): void {
    const [head] = flow.parcels;
    if (head === undefined) return;
    this.advance();
    const kept = parcel === undefined ? [] : flow.parcels.filter((one) => one !== parcel);
    flow.parcels.splice(0, Infinity, ...kept);
    const sentBytes = kept[0] === head ? head.bytes + headerBytes - flow.headBytes : 0;
    flow.waitingBytes = kept.reduce((sum, { bytes }) => sum + bytes + headerBytes, -sentBytes);
    if (kept[0] === head) return;
    if (head.cargo !== undefined) this.onCarried?.(flow, head.cargo, Math.max(0, head.bytes - flow.headBytes));
    this.#begin(flow);
    this.#share();
  }

  /** Follows a change of the link conditions: a flow waits while its link is cut. */
  onConditions(): void {
    this.advance();
    this.#share();
  }

  /** Whether a line is holding a message up for longer than `briefWaitUs`. */
  isFull(): boolean {
    const isLate = (parcel: Parcel): boolean => this.#loop.nowUs - (this.#handedUs.get(parcel) ?? 0) > briefWaitUs;
    return [...this.#busy].some(({ parcels, bytesPerUs }) => bytesPerUs > 0 && parcels.some(isLate));
  }

  /** Tells all flows of the bytes that they have sent until now. */
  advance(): void {
    const passedUs = this.#loop.nowUs - this.#advancedUs;
    this.#advancedUs = this.#loop.nowUs;
    if (passedUs === 0) return;
    for (const flow of this.#busy) {
      const bytes = Math.min(flow.headBytes, flow.bytesPerUs * passedUs);
      flow.headBytes -= bytes;
      flow.waitingBytes -= bytes;
      if (bytes > 0) flow.onBytes(bytes);
    }
  }

  #begin(flow: Flow): void {
    const [head] = flow.parcels;
    if (head === undefined) {
      flow.waitingBytes = 0;
      flow.bottleneck = null;
      return void this.#busy.delete(flow);
    }
    flow.headBytes = head.bytes + headerBytes;
    this.#busy.add(flow);
  }

  /** The line with the smallest fair share limits its flows. What they leave of other lines is shared in the same way. */
  #share(): void {
    const loads = new Map<Line, { bytesPerUs: number; flows: number }>();
    let unsettled: Flow[] = [];
    for (const flow of this.#busy) {
      flow.bytesPerUs = 0;
      flow.bottleneck = null;
      if (this.#conditions.link(flow.from, flow.to).cutsStreams) continue;
      unsettled.push(flow);
      for (const line of flow.lines) {
        const load = loads.get(line);
        if (load === undefined) loads.set(line, { bytesPerUs: line.bytesPerS / 1_000_000, flows: 1 });
        else load.flows++;
      }
    }
    while (unsettled.length > 0) {
      const shares = [...loads].flatMap(([line, { bytesPerUs, flows }]) =>
        flows > 0 ? { line, bytesPerUs: bytesPerUs / flows } : [],
      );
      const least = shares.reduce((a, b) => (b.bytesPerUs < a.bytesPerUs ? b : a));
      for (const flow of unsettled.filter(({ lines }) => lines.includes(least.line))) {
        flow.bytesPerUs = least.bytesPerUs;
        flow.bottleneck = least.line;
        for (const load of flow.lines.flatMap((line) => loads.get(line) ?? [])) {
          load.bytesPerUs -= least.bytesPerUs;
          load.flows--;
        }
      }
      unsettled = unsettled.filter(({ bottleneck }) => bottleneck === null);
    }
    this.#arm();
  }

  #arm(): void {
    let nextUs = Infinity;
    for (const { headBytes, bytesPerUs } of this.#busy)
      if (bytesPerUs > 0) nextUs = Math.min(nextUs, this.#loop.nowUs + Math.ceil(headBytes / bytesPerUs));
    if (nextUs >= this.#armedUs) return;
    this.#armedUs = nextUs;
    this.#loop.schedule(nextUs, events.line, nobody, nobody, () => {
      if (this.#armedUs === nextUs) this.#onDue();
    });
  }

  #onDue(): void {
    this.#armedUs = Infinity;
    this.advance();
    // Sums of fractions leave a rest that is far below one byte.
    const done = [...this.#busy].filter(({ headBytes }) => headBytes < 0.001);
    const sent = done.flatMap((flow) => flow.parcels.splice(0, 1).map((parcel) => ({ flow, parcel })));
    for (const flow of done) this.#begin(flow);
    this.#share();
    for (const { flow, parcel } of sent) {
      const queuedUs = this.#queuedUs(flow);
      if (this.#loop.nowUs + queuedUs - (this.#handedUs.get(parcel) ?? 0) > briefWaitUs) this.onFull?.();
      if (parcel.cargo !== undefined) this.onCarried?.(flow, parcel.cargo, parcel.bytes);
      parcel.onSent(queuedUs);
    }
  }

  /** Each line's queue holds what the other flows that it limits have waiting, up to its size. */
  #queuedUs(own: Flow): number {
    let queuedUs = 0;
    for (const line of own.lines) {
      let bytes = 0;
      for (const flow of this.#busy) if (flow !== own && flow.bottleneck === line) bytes += flow.waitingBytes;
      queuedUs += Math.min(line.queueUs, Math.round((1_000_000 * bytes) / line.bytesPerS));
    }
    return queuedUs;
  }
}
