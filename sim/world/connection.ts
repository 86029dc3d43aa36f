/**
 * One stream between two machines: messages arrive in the order sent or not at all. Lost segments delay them, and they
 * wait while the link is cut. Each end learns by itself that the stream is gone.
 *
 *   open --silent for too long, process dead, closed by an end--> gone     (each end: up --notices--> down)
 *
 * Over a line with a bandwidth, messages take time and wait for each other. Bytes that come then prolong the calls of
 * transfers, whose large frames take a bulk connection beside the stream (TR-111 to TR-113).
 */
import type { BoltId } from "../../src/core/kernel/id.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { micros, type Micros } from "../../src/core/kernel/time.ts";
import { packet as packetOf, type Packet, type Received } from "../../src/core/driver/codec.ts";
import { frameBytesMax, type Frame } from "../../src/core/wire/frame.ts";
import { encodeFrame } from "../../src/core/wire/frames.ts";
import { busyRefusal, servedCallsMax, servedTransfersMax } from "../../src/core/wire/stream-refusals.ts";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import { BulkRoute } from "../../src/core/driver/bulk-route.ts";
import { patienceMs, silenceTimes } from "../../src/core/driver/silence.ts";
import { msAtLeastRate } from "../../src/core/kernel/transfer.ts";
import type { Loop } from "../loop/loop.ts";
import { randomStreams, type SimRandom } from "./sim-random.ts";
import type { Endpoint } from "./endpoint.ts";
import { events } from "./kinds.ts";
import { Deadline } from "./line-calls.ts";
import type { Cargo, Flow, Lines, Parcel } from "./lines.ts";
import { boltsMax, type LinkConditions } from "./link-conditions.ts";
import type { Carried, Traffic } from "./traffic.ts";

/** The time without a byte after which a stream nearby counts as dead, µs. */
export const silenceUs = 1_000 * silenceTimes.silence;
/** No transfer lasts longer once those before it are answered, however its bytes come, µs. */
const longestCallUs = 300_000_000;
/** The round trips that it takes to open the bulk connection. */
const bulkRoundTrips = 2.5;
/** The first pause before a retransmission, µs; doubles each time. */
export const retransmitUs = 200_000;
export const retransmitsMax = 5;
/** The longest time by which retransmissions delay a message, µs. */
export const retransmittedUsMax = retransmitUs * (2 ** retransmitsMax - 1);
/** The most messages that wait for a cut link. Further ones are dropped. */
const blockedMax = 4_096;
const busyReply = packetOf(busyRefusal, encodeFrame);

/** The network under all connections. */
export interface NetworkContext {
  readonly loop: Loop;
  readonly random: SimRandom;
  readonly conditions: LinkConditions;
  readonly lines: Lines;
  readonly inBytes: boolean;
  readonly traffic: Traffic;
}

type Message = Sent &
  (
    | { readonly type: "say"; readonly packet: Packet<Frame> }
    | ({ readonly type: "request"; readonly packet: Packet<Frame>; readonly timeout: Micros } & OfCall)
    | ({ readonly type: "reply"; readonly packet: Carried<Frame>; readonly cargo?: Cargo | undefined } & OfCall)
  );

interface Sent {
  /** Its size as the traffic counts it, set when it is sent. */
  countedBytes: number;
}

interface OfCall {
  readonly id: number;
  readonly isTransfer: boolean;
}

/** The way to one end over a line with a bandwidth. */
interface Way {
  readonly stream: Flow;
  readonly bulk: Flow;
  readonly route: BulkRoute;
  /** The arrival of the last message on the bulk connection, µs. */
  lastBulkArrivalUs: number;
}

/** One end of a connection. */
export interface End {
  readonly endpoint: Endpoint;
  /** The epoch of the process that opened this end. A restarted process has another, and gets nothing from here. */
  readonly epoch: number;
  /** Whether its process considers the stream open. */
  isUp: boolean;
  /** Whether its process knows of the stream. A stream from a stranger, a bolt that is no peer, is not announced. */
  isAnnounced: boolean;
  /** The arrival of the last message sent to this end, µs. */
  lastArrivalUs: number;
  /** Messages to this end that wait until the link is no longer cut. */
  readonly blocked: Message[];
  /** The calls that its process has not answered yet: by id, the time at which the caller gives up, µs. */
  readonly served: Map<number, number>;
  readonly servedTransfers: Map<number, number>;
}

interface OpenCall {
  readonly side: 0 | 1;
  readonly done: (outcome: CarrierOutcome) => void;
  /** Only a transfer over a line with a bandwidth has this. */
  readonly transfer?: { readonly deadline: Deadline; readonly requestBytes: number };
}

/** A message on its way, as the payload of a loop event. */
export interface Delivery {
  readonly connection: Connection;
  readonly side: 0 | 1;
  readonly message: Message;
}

export class Connection {
  readonly ends: readonly [End, End];
  readonly openedUs: number;
  isOpen = true;
  /** The start of the current cut in any direction, µs; null without one. */
  cutSinceUs: number | null = null;
  readonly #network: NetworkContext;
  readonly #calls = new Map<number, OpenCall>();
  #nextCall = 1;
  /** The callback that `close` was given. It is called for each end when that end notices. */
  #noticed: ((side: 0 | 1) => void) | null = null;
  /** The ways to both ends; null on an infinitely wide link. */
  readonly #ways: readonly [Way, Way] | null;
  #bulk: "unused" | "open" | { readonly waiting: (() => void)[] } = "unused";

  constructor(network: NetworkContext, dialler: Endpoint, acceptor: Endpoint) {
    this.#network = network;
    this.openedUs = network.loop.nowUs;
    this.ends = [endOf(dialler), endOf(acceptor)];
    this.#ways = network.lines.isNarrow(dialler.index, acceptor.index) ? [this.#wayTo(0), this.#wayTo(1)] : null;
  }

  /** The time without a byte after which an end gives the stream up, µs. */
  patienceUs(): number {
    const roundTripUs = this.#network.conditions.roundTripUs(this.ends[0].endpoint.index, this.ends[1].endpoint.index);
    return 1_000 * patienceMs(silenceTimes, roundTripUs / 1_000);
  }

  sideOf(index: number): 0 | 1 {
    return this.ends[0].endpoint.index === index ? 0 : 1;
  }

  peerOf(index: number): Endpoint {
    return this.ends[this.sideOf(index) === 0 ? 1 : 0].endpoint;
  }

  /** Whether the frame is small enough to be sent. A frame that is passed by reference has no size, and always is. */
  carries(packet: Pick<Packet<Frame>, "bytes">): boolean {
    return !this.#network.inBytes || packet.bytes().length <= frameBytesMax;
  }

  send(from: number, packet: Packet<Frame>): void {
    if (this.carries(packet)) this.#send(this.sideOf(from), { type: "say", packet, countedBytes: 0 });
  }

  /** Sends a request from the machine with the index `from`. `done` gets the reply, a timeout or the stream's end. */
  call(
    from: number,
    packet: Packet<Frame>,
    timeout: Micros,
    done: (outcome: CarrierOutcome) => void,
    isTransfer: boolean,
  ): void {
    const side = this.sideOf(from);
    const id = this.#nextCall++;
    const { loop } = this.#network;
    const to = this.peerOf(from).index;
    const onLate = (): void => this.#endCall(id, { ok: false, why: "late", perhapsDone: true });
    this.#send(side, { type: "request", id, isTransfer, packet, timeout, countedBytes: 0 });
    if (!isTransfer || this.#ways === null) {
      this.#calls.set(id, { side, done });
      return loop.schedule(loop.nowUs + timeout, events.timeout, from, to, onLate);
    }
    const requestBytes = packet.bytes().length;
    const deadline = new Deadline(this.#network, [from, to], onLate, longestCallUs);
    deadline.allow(timeout + 1_000 * msAtLeastRate(requestBytes));
    this.#calls.set(id, { side, done, transfer: { deadline, requestBytes } });
  }

  /**
   * Delivers a message when its event is due. `refuse` gives the reply to a forbidden request of a stranger; null
   * allows it.
   */
  deliver(side: 0 | 1, message: Message, refuse: (frame: Received<Frame>) => Packet<Frame> | null): void {
    const end = this.ends[side];
    if (!this.isOpen || !end.isUp || end.epoch !== end.endpoint.epoch()) return;
    const from = this.ends[side === 0 ? 1 : 0].endpoint.id;
    this.#network.traffic.onFrameReceived(end.endpoint.index, message.countedBytes);
    switch (message.type) {
      case "say":
        if (end.isAnnounced) end.endpoint.run((driver) => driver.onMessage(from, this.#arrival(message.packet)));
        return;
      case "request":
        return this.#deliverRequest(side, from, message, refuse);
      case "reply":
        this.#noteAnswered(side, message.id);
        return this.#endCall(message.id, { ok: true, reply: message.packet });
    }
  }

  /** Follows a change of the link conditions. */
  onConditions(): void {
    const isCut = this.#isCut(0) || this.#isCut(1) || this.ends.some(({ endpoint }) => endpoint.isPaused());
    this.cutSinceUs = isCut ? (this.cutSinceUs ?? this.#network.loop.nowUs) : null;
    for (const side of [0, 1] as const) {
      if (this.#isCut(side)) continue;
      for (const message of this.ends[side].blocked.splice(0)) this.#carry(side, message, retransmitUs);
    }
  }

  /** Ends the stream. The end `by` notices at once, the other one later; open calls of an end fail when it notices. */
  close(by: 0 | 1 | null, noticed: (side: 0 | 1) => void): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#noticed = noticed;
    this.fallSilent();
    const { loop, conditions, random } = this.#network;
    for (const side of [0, 1] as const) {
      const { endpoint } = this.ends[side];
      const other = this.peerOf(endpoint.index).index;
      const link = conditions.link(other, endpoint.index);
      const onWayUs =
        link.minUs + random.below(randomStreams.delay, other * boltsMax + endpoint.index, link.spanUs + 1);
      const delayUs = by === null || by === side ? 0 : link.cutsStreams ? this.patienceUs() : onWayUs;
      loop.schedule(loop.nowUs + delayUs, events.stream, endpoint.index, other, () => this.#notice(side));
    }
  }

  /** Drops what waits for the line. */
  fallSilent(): void {
    for (const flow of this.#ways?.flatMap(({ stream, bulk }) => [stream, bulk]) ?? []) this.#network.lines.drop(flow);
  }

  /** Makes one end notice at once that the stream is closed, unless it has already. */
  noticeNow(index: number): void {
    const { loop } = this.#network;
    loop.schedule(loop.nowUs, events.stream, index, this.peerOf(index).index, () => this.#notice(this.sideOf(index)));
  }

  #notice(side: 0 | 1): void {
    if (!this.ends[side].isUp) return;
    // A call that follows a failed one must fail at once too, as on a real stream.
    this.ends[side].isUp = false;
    this.#endCallsOf(side);
    this.#noticed?.(side);
  }

  #deliverRequest(
    side: 0 | 1,
    from: BoltId,
    message: Extract<Message, { type: "request" }>,
    refuse: (frame: Received<Frame>) => Packet<Frame> | null,
  ): void {
    const arrival = this.#arrival(message.packet);
    const { id } = message;
    const end = this.ends[side];
    const { endpoint } = end;
    const { isTransfer } = message;
    const served = isTransfer ? end.servedTransfers : end.served;
    const isBusy = this.#isFull(served, isTransfer ? servedTransfersMax : servedCallsMax);
    const refusal = isBusy ? busyReply : end.isAnnounced ? null : refuse(arrival);
    if (refusal !== null) return this.#send(side, { type: "reply", id, isTransfer, packet: refusal, countedBytes: 0 });
    served.set(message.id, this.#network.loop.nowUs + message.timeout);
    endpoint.run((driver) => {
      driver.onRequest({ type: "bolt", bolt: from }, arrival, message.timeout, (reply) => {
        endpoint.beforeAnswer();
        served.delete(message.id);
        if (!this.carries(reply)) return;
        this.#send(side, {
          type: "reply",
          id,
          isTransfer,
          cargo: this.#ways === null ? undefined : cargoAskedFor(message.packet.message),
          packet: this.#network.inBytes ? { bytes: reply.bytes() } : reply,
          countedBytes: 0,
        });
      });
    });
  }

  /** Whether an end has too many unanswered calls to take another. Forgets those whose callers have given up. */
  #isFull(served: End["served"], most: number): boolean {
    if (served.size < most) return false;
    for (const [id, untilUs] of served) if (untilUs < this.#network.loop.nowUs) served.delete(id);
    return served.size >= most;
  }

  #arrival(packet: Packet<Frame>): Received<Frame> {
    return this.#network.inBytes ? { bytes: packet.bytes() } : packet;
  }

  #send(from: 0 | 1, message: Message): void {
    const to = from === 0 ? 1 : 0;
    this.#network.loop.probe?.network?.onFrame(this.ends[from].endpoint.index, this.ends[to].endpoint.index, message);
    if (!this.isOpen) return;
    message.countedBytes = this.#network.traffic.onFrameSent(this.ends[from].endpoint.index, message.packet);
    const { blocked } = this.ends[to];
    if (!this.#isCut(to) && blocked.length === 0) return this.#carry(to, message, 0);
    this.#network.conditions.strike(this.ends[from].endpoint.index, this.ends[to].endpoint.index, "cut");
    if (blocked.length < blockedMax) blocked.push(message);
  }

  /**
   * Schedules the arrival of a message. Each loss adds the wait for a retransmission, and no message arrives before an
   * earlier one.
   */
  #carry(to: 0 | 1, message: Message, extraUs: number): void {
    const { loop, conditions, random } = this.#network;
    const end = this.ends[to];
    const from = this.peerOf(end.endpoint.index).index;
    const pair = from * boltsMax + end.endpoint.index;
    const link = conditions.link(from, end.endpoint.index);
    conditions.strike(from, end.endpoint.index, "delay");
    let delayUs = extraUs + link.minUs + (link.spanUs > 0 ? random.below(randomStreams.delay, pair, link.spanUs) : 0);
    for (let again = 0; again < retransmitsMax; again++) {
      if (!random.chance(randomStreams.loss, pair, link.streamLossPerMillion)) break;
      conditions.strike(from, end.endpoint.index, "loss");
      delayUs += retransmitUs * 2 ** again;
    }
    const delivery: Delivery = { connection: this, side: to, message };
    if (this.#ways !== null) return this.#sendOnLine(this.#ways[to], delivery, delayUs);
    end.lastArrivalUs = Math.max(end.lastArrivalUs, loop.nowUs + delayUs);
    loop.schedule(end.lastArrivalUs, events.frame, end.endpoint.index, from, delivery);
  }

  #wayTo(side: 0 | 1): Way {
    const { index } = this.ends[side].endpoint;
    const open = (): Flow =>
      this.#network.lines.open(this.peerOf(index).index, index, (bytes) => this.#prolong(side, bytes));
    return { stream: open(), bulk: open(), route: new BulkRoute(), lastBulkArrivalUs: 0 };
  }

  #sendOnLine(way: Way, delivery: Delivery, delayUs: number): void {
    const { loop, lines } = this.#network;
    const { side, message } = delivery;
    const end = this.ends[side];
    const { from, to } = way.stream;
    const bytes = sizeOf(message);
    const isBulk = message.type !== "say" && message.isTransfer && way.route.isBulk(bytes, loop.nowUs / 1_000);
    const parcel: Parcel = {
      bytes,
      cargo: message.type === "reply" ? message.cargo : undefined,
      onSent: (queuedUs) => {
        const atUs = Math.max(isBulk ? way.lastBulkArrivalUs : end.lastArrivalUs, loop.nowUs + queuedUs + delayUs);
        if (isBulk) way.lastBulkArrivalUs = atUs;
        else end.lastArrivalUs = atUs;
        loop.schedule(atUs, events.frame, to, from, delivery);
      },
    };
    if (isBulk) this.#onceBulkIsOpen(() => lines.send(way.bulk, parcel));
    else lines.send(way.stream, parcel);
  }

  #onceBulkIsOpen(send: () => void): void {
    if (this.#bulk === "open") return send();
    if (this.#bulk !== "unused") return void this.#bulk.waiting.push(send);
    const { loop, conditions } = this.#network;
    const a = this.ends[0].endpoint.index;
    const b = this.ends[1].endpoint.index;
    const waiting = [send];
    this.#bulk = { waiting };
    loop.schedule(loop.nowUs + Math.round(bulkRoundTrips * conditions.roundTripUs(a, b)), events.stream, a, b, () => {
      this.#bulk = "open";
      if (this.isOpen) for (const one of waiting) one();
    });
  }

  /** The caller cannot see the request of a transfer leave, so that counts as progress only with its reply. */
  #noteAnswered(side: 0 | 1, id: number): void {
    const transfer = this.#calls.get(id)?.transfer;
    if (transfer === undefined) return;
    this.#prolong(side, transfer.requestBytes);
    for (const [later, call] of this.#calls) if (later > id && call.side === side) call.transfer?.deadline.renew();
  }

  /** Prolongs the open transfers of an end by bytes that have come to it. */
  #prolong(side: 0 | 1, bytes: number): void {
    if (bytes === 0) return;
    for (const call of this.#calls.values()) if (call.side === side) call.transfer?.deadline.onBytes(bytes);
  }

  /** Whether the link to this end is cut. */
  #isCut(to: 0 | 1): boolean {
    const { index } = this.ends[to].endpoint;
    return this.#network.conditions.link(this.peerOf(index).index, index).cutsStreams;
  }

  #endCall(id: number, outcome: CarrierOutcome): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    call.transfer?.deadline.cancel();
    const end = required(this.ends[call.side], "a call has no caller");
    if (end.epoch === end.endpoint.epoch()) end.endpoint.run(() => call.done(outcome));
  }

  #endCallsOf(side: 0 | 1): void {
    for (const [id, call] of Array.from(this.#calls)) {
      if (call.side === side) this.#endCall(id, { ok: false, why: "unreachable", perhapsDone: true });
    }
  }
}

function endOf(endpoint: Endpoint): End {
  return {
    endpoint,
    epoch: endpoint.epoch(),
    isUp: true,
    isAnnounced: false,
    lastArrivalUs: 0,
    blocked: [],
    served: new Map(),
    servedTransfers: new Map(),
  };
}

/** Timeout of connection attempts, µs. */
export const connectTimeoutUs: Micros = micros(3_000_000);

function cargoAskedFor(frame: Frame): Cargo | undefined {
  return frame.type === "request" && frame.request.type === "file-part" ? { file: frame.request.digest } : undefined;
}

function sizeOf({ type, packet }: Message): number {
  if (type !== "reply") return packet.bytes().length;
  return "message" in packet ? 0 : packet.bytes.length;
}
