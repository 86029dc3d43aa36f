/**
 * Calls over lines that have a bandwidth: the deadline that arriving bytes prolong, and the connection of a client, such
 * as an agent or a server that joins.
 */
import { prolonged } from "../../src/core/kernel/transfer.ts";
import type { Loop } from "../loop/loop.ts";
import { events } from "./kinds.ts";
import type { Cargo, Flow, Lines, Parcel } from "./lines.ts";

interface Network {
  readonly loop: Loop;
  readonly lines: Lines;
}

/** Bytes move in pieces of any size. They count from so many on, or the rounding of the rule to whole ms would add up. */
const countedBytes = 100;

/** The moment at which the end `caller` gives up a call to the end `callee`. */
export class Deadline {
  readonly #network: Network;
  readonly #ends: readonly [caller: number, callee: number];
  readonly #longestUs: number;
  #lastUs: number;
  #onLate: (() => void) | null;
  #untilUs = 0;
  #uncountedBytes = 0;

  /** No bytes prolong it beyond `longestUs` from now. */
  constructor(network: Network, ends: readonly [number, number], onLate: () => void, longestUs = Infinity) {
    this.#network = network;
    this.#ends = ends;
    this.#onLate = onLate;
    this.#longestUs = longestUs;
    this.#lastUs = network.loop.nowUs + longestUs;
  }

  /** Sets it to this time from now. */
  allow(timeoutUs: number): void {
    this.#untilUs = this.#network.loop.nowUs + timeoutUs;
    this.#check();
  }

  onBytes(bytes: number): void {
    this.#uncountedBytes += bytes;
    if (this.#uncountedBytes < countedBytes) return;
    const untilMs = prolonged(this.#untilUs / 1_000, this.#uncountedBytes, this.#network.loop.nowUs / 1_000);
    this.#untilUs = Math.round(1_000 * untilMs);
    this.#uncountedBytes = 0;
  }

  /** Counts the longest time from now on. */
  renew(): void {
    this.#lastUs = this.#network.loop.nowUs + this.#longestUs;
  }

  cancel(): void {
    this.#onLate = null;
  }

  #check(): void {
    const { loop, lines } = this.#network;
    const onLate = this.#onLate;
    if (onLate === null) return;
    lines.advance();
    const lateUs = Math.min(this.#untilUs, this.#lastUs);
    if (loop.nowUs < lateUs) return loop.schedule(lateUs, events.timeout, ...this.#ends, () => this.#check());
    this.#onLate = null;
    onLate();
  }
}

/** One request and its reply. No reply arrives after its end. */
export interface LineCall {
  readonly deadline: Deadline;
  /** `delayUs` is the delay of the link, to which the line adds. */
  ask(bytes: number, delayUs: number, arrive: () => void): void;
  answer(bytes: number, delayUs: number, arrive: () => void, cargo?: Cargo): void;
  /** Cancels what has not been sent yet. */
  end(): void;
}

type Direction = 0 | 1;

/** Messages arrive in order in each direction, so a small one waits behind a large one. */
export class ClientConnection {
  readonly #network: Network;
  /** The kind of the events in which its messages arrive. */
  readonly #kind: number;
  /** To the server, and back. */
  readonly #flows: readonly [Flow, Flow];
  readonly #lastArrivalUs: [number, number] = [0, 0];
  /** The open calls, each with what to do when it fails. */
  readonly #calls = new Map<LineCall, () => void>();

  /** Every byte from the server prolongs the open calls. */
  constructor(network: Network, kind: number, client: number, server: number) {
    const onBytes = (bytes: number): void => {
      for (const { deadline } of this.#calls.keys()) deadline.onBytes(bytes);
    };
    this.#network = network;
    this.#kind = kind;
    this.#flows = [network.lines.open(client, server), network.lines.open(server, client, onBytes)];
  }

  /** `onFailure` is called when the deadline passes or the connection is reset, unless the call has ended. */
  call(timeoutUs: number, onFailure: () => void): LineCall {
    const sent: (readonly [Direction, Parcel])[] = [];
    const send = (direction: Direction, bytes: number, delayUs: number, arrive: () => void, cargo?: Cargo): void => {
      if (this.#calls.has(call)) sent.push([direction, this.#send(direction, bytes, delayUs, arrive, cargo)]);
    };
    const fail = (): void => {
      call.end();
      onFailure();
    };
    const call: LineCall = {
      deadline: new Deadline(this.#network, [this.#flows[0].from, this.#flows[0].to], fail),
      ask: (bytes, delayUs, arrive) => send(0, bytes, delayUs, arrive),
      answer: (bytes, delayUs, arrive, cargo) =>
        send(1, bytes, delayUs, () => this.#calls.has(call) && arrive(), cargo),
      end: () => {
        this.#calls.delete(call);
        call.deadline.cancel();
        for (const [direction, parcel] of sent.splice(0)) this.#network.lines.drop(this.#flows[direction], parcel);
      },
    };
    // Bytes that came before the call must not prolong it.
    this.#network.lines.advance();
    this.#calls.set(call, fail);
    call.deadline.allow(timeoutUs);
    return call;
  }

  /** Sends a short message from the server that is no reply. */
  push(delayUs: number, arrive: () => void): void {
    this.#send(1, 0, delayUs, arrive);
  }

  /** Stops sending, because the process at one end is gone. Open calls then wait for their deadlines. */
  fallSilent(): void {
    for (const flow of this.#flows) this.#network.lines.drop(flow);
  }

  /** Fails the open calls. */
  reset(): void {
    for (const fail of Array.from(this.#calls.values())) fail();
  }

  #send(direction: Direction, bytes: number, delayUs: number, arrive: () => void, cargo?: Cargo): Parcel {
    const { loop, lines } = this.#network;
    const flow = this.#flows[direction];
    const onSent = (queuedUs: number): void => {
      const atUs = Math.max(this.#lastArrivalUs[direction], loop.nowUs + queuedUs + delayUs);
      this.#lastArrivalUs[direction] = atUs;
      loop.schedule(atUs, this.#kind, flow.to, flow.from, arrive);
    };
    const parcel = { bytes, cargo, onSent };
    lines.send(flow, parcel);
    return parcel;
  }
}
