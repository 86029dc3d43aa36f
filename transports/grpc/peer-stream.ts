/**
 * A stream between two bolts after its hello, the same at both ends (TR-7 to TR-9). It carries calls with ids and
 * timeouts in both directions, and one-way messages. It limits strangers, whose keys are not on the roster.
 *
 *   open --either side ends, silence, something that is no message--> ended: every call under way ends with it
 */
import { create } from "@bufbuild/protobuf";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { ofMs, toMs, type Micros } from "../../src/core/kernel/time.ts";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import { frameBytesMax } from "../../src/core/wire/frame.ts";
import { isPresenting } from "../../src/core/wire/frames.ts";
import type { Refusal } from "../../src/core/wire/gen/parts_pb.ts";
import {
  CarriedSchema,
  PeerMessageSchema,
  type Carried,
  type PeerMessage,
} from "../../src/core/wire/gen/spanner_pb.ts";
import { servedCallsMax } from "../../src/core/wire/stream-refusals.ts";
import { Calls, failSoon } from "./calls.ts";
import { Outbox, type OutboxLimits } from "./outbox.ts";
import type { Pipe, Reader } from "./pipe.ts";
import { hangs } from "../../src/core/driver/redial.ts";
import { keepalive } from "./service.ts";

export interface StreamEvents {
  onMessage(peer: BoltId, frame: Uint8Array): void;
  onRequest(peer: BoltId, frame: Uint8Array, timeout: Micros, answer: (reply: Uint8Array) => void): void;
  /** Called when the peer ends the stream with a refusal. Returns the reason, for people. */
  onRefused(stream: PeerStream, refusal: Refusal): string;
  onEnded(stream: PeerStream, why: string): void;
}

export interface StreamIdentity {
  readonly peer: BoltId;
  /** The peer's process, hex. */
  readonly process: string;
  readonly dialledByUs: boolean;
}

export interface StreamOptions {
  readonly identity: StreamIdentity;
  readonly isStranger: boolean;
  readonly pipe: Pipe;
  readonly events: StreamEvents;
  /** The encoded refusals for a call that a stranger may not make, and for too many calls at once. */
  readonly strangerReply: Uint8Array;
  readonly busyReply: Uint8Array;
  readonly outbox: OutboxLimits;
  /** The stream ends when the peer has been silent this long. */
  readonly silenceMs: number;
  nowMs(): number;
}

/** Our calls that may be under way on one stream. */
const askedMax = 1_024;
/** Bytes that a stranger may send in all. */
const strangerBytesMax = 32 * 1_024 * 1_024;
const timeoutMsMax = 300_000;
/** Bytes of a message beside its frame, at most. */
const headBytes = 32;

export class PeerStream implements Reader {
  readonly identity: StreamIdentity;
  /** A stranger may only present its admission. */
  isStranger: boolean;
  readonly #options: StreamOptions;
  readonly #outbox: Outbox;
  readonly #calls = new Calls();
  #sentMs: number;
  #receivedMs: number;
  #strangerBytes = 0;
  #isEnded = false;

  /** Reads the pipe from now on. */
  constructor(options: StreamOptions) {
    this.identity = options.identity;
    this.isStranger = options.isStranger;
    this.#options = options;
    this.#outbox = new Outbox((message, written) => options.pipe.write(message, written), options.outbox);
    this.#sentMs = this.#receivedMs = options.nowMs();
    options.pipe.attach(this);
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** No call is open and no message waits. */
  get isIdle(): boolean {
    return this.#calls.askedCount === 0 && this.#calls.servedCount === 0 && this.#outbox.isEmpty;
  }

  /** One-way messages dropped because the peer, or the way to it, is too slow. */
  get dropped(): number {
    return this.#outbox.dropped;
  }

  tell(frame: Uint8Array): void {
    this.#post("notification", { call: 0n, isReply: false, patienceMs: 0, frame });
  }

  call(frame: Uint8Array, timeout: Micros, done: (outcome: CarrierOutcome) => void): void {
    const id = this.#calls.nextId();
    const timeoutMs = clampTimeout(toMs(timeout));
    const isFull = this.#calls.askedCount >= askedMax;
    if (isFull || !this.#post("call", { call: id, isReply: false, patienceMs: timeoutMs, frame }))
      return failSoon(done);
    this.#calls.ask(id, timeoutMs, done, () => {
      const wasSent = !this.#outbox.withdraw(id);
      this.#calls.settle(id, { ok: false, why: "late", perhapsDone: wasSent });
    });
  }

  /** Expires calls, sends a keepalive when one is due, and detects silence. Call it a few times within `silenceMs`. */
  tend(): void {
    const { silenceMs } = this.#options;
    const nowMs = this.#options.nowMs();
    this.#calls.expire(nowMs);
    if (nowMs - this.#receivedMs >= silenceMs) return this.#end(hangs.stream, () => this.#options.pipe.cut());
    if (nowMs - this.#sentMs < silenceMs / 3) return;
    this.#sentMs = nowMs;
    this.#options.pipe.write(keepalive());
  }

  /** Restarts the silence timer after this process was stalled, because the peer's messages may still be unread. */
  forgiveSilence(): void {
    this.#receivedMs = this.#options.nowMs();
  }

  /** Ends the stream after the messages that the connection already has, and then `last`. */
  end(why: string, last?: PeerMessage): void {
    this.#end(why, () => {
      if (last !== undefined) this.#options.pipe.write(last);
      this.#options.pipe.end();
    });
  }

  onMessage(message: PeerMessage): void {
    if (this.#isEnded) return;
    this.#receivedMs = this.#options.nowMs();
    if (message.message.case === "refused")
      return this.end(this.#options.events.onRefused(this, message.message.value));
    const carried = message.message.case === "carried" ? message.message.value : undefined;
    if (carried === undefined)
      return this.#failProtocol(`the peer sent ${message.message.case ?? "something"} unasked`);
    const { call, isReply, frame } = carried;
    if (frame.length > frameBytesMax) return this.#failProtocol("the peer sent a frame that is too large");
    if (isReply) return this.#calls.settle(call, { ok: true, reply: { bytes: frame } });
    if (this.isStranger && !this.#allows(frame)) return this.#failProtocol("a stranger sent too much");
    // Call id 0 marks a one-way message.
    if (call !== 0n) return this.#serve(carried);
    if (!this.isStranger) this.#options.events.onMessage(this.identity.peer, frame);
  }

  onEnded(why: string): void {
    this.#end(why, () => undefined);
  }

  /** Adds the frame to the bytes that a stranger has sent. False when they exceed its limit. */
  #allows(frame: Uint8Array): boolean {
    this.#strangerBytes += frame.length + headBytes;
    return this.#strangerBytes <= strangerBytesMax;
  }

  #serve({ call, frame, patienceMs: callerTimeoutMs }: Carried): void {
    // A call counts until the connection has its reply, which bounds the replies in the outbox.
    const underWay = this.#calls.servedCount + this.#outbox.repliesWaiting;
    if (underWay >= servedCallsMax) return this.#refuse(call, this.#options.busyReply);
    if (this.isStranger && !isPresenting(frame)) return this.#refuse(call, this.#options.strangerReply);
    const timeout = clampTimeout(callerTimeoutMs);
    if (!this.#calls.serve(call, this.#options.nowMs() + timeout))
      return this.#failProtocol("two calls have one number");
    this.#options.events.onRequest(this.identity.peer, frame, ofMs(timeout), (reply) => {
      if (this.#calls.answer(call)) this.#reply(call, reply);
    });
  }

  /**
   * Answers a call with a refusal. Nothing limits how many calls are refused, so the refusal is queued like a one-way
   * message, which the outbox may drop when a peer floods us.
   */
  #refuse(call: bigint, frame: Uint8Array): void {
    this.#post("notification", { call, isReply: true, patienceMs: 0, frame });
  }

  #reply(call: bigint, frame: Uint8Array): void {
    this.#post("reply", { call, isReply: true, patienceMs: 0, frame });
  }

  #failProtocol(why: string): void {
    this.#end(why, () => this.#options.pipe.cut());
  }

  #end(why: string, close: () => void): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    close();
    this.#calls.settleAll("unreachable", this.#outbox.unsent());
    this.#options.events.onEnded(this, why);
  }

  /** False when the message will not be sent. */
  #post(
    type: "notification" | "call" | "reply",
    carried: Pick<Carried, "call" | "isReply" | "patienceMs" | "frame">,
  ): boolean {
    if (this.#isEnded || carried.frame.length > frameBytesMax) return false;
    this.#sentMs = this.#options.nowMs();
    const message = create(PeerMessageSchema, { message: { case: "carried", value: create(CarriedSchema, carried) } });
    return this.#outbox.post(type, carried.call, message, carried.frame.length + headBytes);
  }
}

function clampTimeout(ms: number): number {
  return Math.min(timeoutMsMax, Math.max(1, Math.ceil(ms)));
}
