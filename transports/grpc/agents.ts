/**
 * Serves agents on the bolt's gRPC port. An agent is identified by the key in its TLS certificate (TR-19). Its requests
 * wait in a queue (TR-21); when the queue is full, or too many enrollments from one address have failed, the agent is
 * told when to try again. Only the kind of a message is decoded here; `onRequest` gets the bytes.
 *
 *   unary call or stream --key? kind? room? attempts left?--> queue --> onRequest --> answer
 */
import { Metadata, status, type ServerDuplexStream, type ServerUnaryCall, type sendUnaryData } from "@grpc/grpc-js";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import { rateLimitWait, takeFromLimit, type RateLimit, type RateLimits } from "../../src/core/kernel/rate-limit.ts";
import { agentFrameOf, encodeAgentReply, encodePush } from "../../src/core/wire/agent-frames.ts";
import { agentServiceDefinition, replacedHeader, staysHeader, type AgentMethod } from "./agent-service.ts";
import type { GrpcPort } from "./port.ts";
import { ReplacedStreams, plainAddress, sourceOf } from "./replaced-streams.ts";
import {
  admitsPart,
  busyReply,
  busyWaitMs,
  fileQueueLimits,
  partLimits,
  WorkQueue,
  workQueueLimits,
  type WorkThread,
} from "../../src/core/driver/work-queue.ts";
import { LostStreams, tickMs } from "./lost-streams.ts";
import { proofBytes, proofHeader } from "./bolt-proof.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";

export interface AgentsOptions {
  /** Signs with the bolt's key, to prove to agents which bolt they have reached. */
  readonly self: Signer;
  /** Whether signatures under the key can be trusted at all. This is costly, so it is asked only at enrollment. */
  acceptsKey(key: EnvoyId): boolean;
  /** Serves an agent's encoded request. `answer` must be called once, with the reply and its type. */
  onRequest(
    envoy: EnvoyId,
    bytes: Uint8Array,
    answer: (reply: Uint8Array, says: AgentReply["type"]) => void,
    enrollsFrom?: string,
  ): void;
  /** A newer stream of this agent ended an older one: the agent was cut off, or two machines have its key. */
  onReplaced?(envoy: EnvoyId, older: string, newer: string): void;
  /** Two machines have this agent's key, at these addresses. */
  onDuplicate?(envoy: EnvoyId, addresses: readonly string[]): void;
  /** An agent that normally stays connected has lost its stream and has no other. */
  onVanished?(envoy: EnvoyId): void;
  readonly times?: Partial<AgentTimes>;
  /** The queue in which requests wait; by default a new one. */
  readonly turns?: WorkQueue;
}

/** All in ms. */
export interface AgentTimes {
  /** From the opening of a stream to its first request. */
  readonly firstMessage: number;
}

export type AgentRefusal = "no-key" | "bad-key" | "malformed" | "busy" | "attempts" | "replaced";

export interface AgentsStats {
  readonly streams: number;
  readonly waiting: number;
  readonly refused: ReadonlyMap<AgentRefusal, number>;
}

const timesDefault: AgentTimes = { firstMessage: 10_000 };
const methods: Record<AgentMethod, AgentRequest["type"]> = {
  Enrol: "enroll",
  CheckIn: "check-in",
  ReportRun: "report",
  DryRun: "dry-run",
  Upgrade: "upgrade",
  GetFilePart: "file-part",
};
/** The thread of this process, for its queues. */
export const eventLoop: WorkThread = { nowMs: () => performance.now(), soon: (action) => void setImmediate(action) };
/** The limit on failed enrollments from one source address; `every` is in ms (T5). */
const attemptLimits: RateLimit = { burst: 20, every: 6_000, namesMax: 4_096 };

type Unary = ServerUnaryCall<Buffer, Buffer>;
type Failure = NonNullable<Parameters<sendUnaryData<Buffer>>[0]>;

export class Agents {
  readonly #options: AgentsOptions;
  readonly #port: GrpcPort;
  readonly #times: AgentTimes;
  readonly #queue: WorkQueue;
  readonly #fileQueue = new WorkQueue(eventLoop, fileQueueLimits);
  readonly #attempts: RateLimits = new Map();
  readonly #streams = new Map<EnvoyId, AgentStream>();
  readonly #refused = new Map<AgentRefusal, number>();
  readonly #replaced = new ReplacedStreams();
  readonly #lost = new LostStreams(performance.now());
  readonly #ticker = setInterval(() => this.#lost.onTick(performance.now()), tickMs).unref();
  #openParts = 0;
  #isClosed = false;

  constructor(port: GrpcPort, options: AgentsOptions) {
    this.#options = options;
    this.#port = port;
    this.#times = { ...timesDefault, ...options.times };
    this.#queue = options.turns ?? new WorkQueue(eventLoop, workQueueLimits);
    const unary =
      (method: AgentMethod) =>
      (call: Unary, done: sendUnaryData<Buffer>): void =>
        this.#onCall(method, call, done);
    port.addService(agentServiceDefinition, {
      Enrol: unary("Enrol"),
      CheckIn: unary("CheckIn"),
      ReportRun: unary("ReportRun"),
      GetFilePart: unary("GetFilePart"),
      DryRun: unary("DryRun"),
      Upgrade: unary("Upgrade"),
      Prove: (call: Unary, done: sendUnaryData<Buffer>) => {
        this.#prove(call, call.getPeer());
        done(null, Buffer.alloc(0));
      },
      Stream: (call: ServerDuplexStream<Buffer, Buffer>) => this.#onStream(call),
    });
  }

  /** Sends a push on the agent's open stream. `done` is called once, never before this returns. */
  push(envoy: EnvoyId, timeoutMs: number, done: Pushed, dryRun?: number): void {
    const stream = this.#streams.get(envoy);
    if (stream === undefined) setImmediate(() => done(false));
    else stream.push(timeoutMs, done, dryRun);
  }

  stats(): AgentsStats {
    return { streams: this.#streams.size, waiting: this.#queue.waiting, refused: this.#refused };
  }

  /** Ends all streams, and leaves the port open. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#ticker);
    for (const stream of Array.from(this.#streams.values())) stream.end(status.UNAVAILABLE, "this bolt stops");
  }

  /** Checks a unary call, and queues it for `onRequest`. */
  #onCall(method: AgentMethod, call: Unary, done: sendUnaryData<Buffer>): void {
    const remote = call.getPeer();
    this.#port.connections.heard(remote, performance.now());
    const envoy = this.#callerAt(remote);
    if (envoy === null) return done(noKey);
    const frame = agentFrameOf(call.request);
    if (frame?.type !== methods[method]) {
      this.#count("malformed");
      return done({ code: status.INVALID_ARGUMENT, details: `this is no message for ${method}` });
    }
    // Only enrollments are limited by source address; `source` is null for all other calls.
    const source = method === "Enrol" ? sourceOf(remote) : null;
    const waitMs = source === null ? 0 : rateLimitWait(this.#attempts, source, attemptLimits, performance.now());
    if (waitMs > 0) return done(this.#refuseForNow("attempts", "too many attempts failed from there", waitMs));
    if (source !== null && !this.#options.acceptsKey(envoy)) {
      this.#count("bad-key");
      takeFromLimit(this.#attempts, source, attemptLimits, performance.now());
      return done({ code: status.UNAUTHENTICATED, details: "no signature under this key may be believed" });
    }
    const noRoom = method === "GetFilePart" ? this.#whyNoPart(remote) : null;
    if (noRoom !== null) return done(noRoom);
    const closePart = method === "GetFilePart" ? this.#openPart(call, remote) : null;
    const bytes = new Uint8Array(call.request);
    const hasRoom = (method === "GetFilePart" ? this.#fileQueue : this.#queue).take(() => {
      if (call.cancelled || this.#isClosed) return;
      const answer = (reply: Uint8Array, says: AgentReply["type"]): void => {
        if (source !== null && says === "refused")
          takeFromLimit(this.#attempts, source, attemptLimits, performance.now());
        // A stranger that leaves its refusal unread must take no room.
        if (says !== "file-part") closePart?.();
        // Only enrolled machines get these, which may be large.
        if (says === "file-part" || says === "dry-run")
          this.#port.connections.sending(remote, reply.length, performance.now());
        done(null, Buffer.from(reply.buffer, reply.byteOffset, reply.byteLength));
      };
      this.#options.onRequest(envoy, bytes, answer, source === null ? undefined : plainAddress(remote));
    });
    if (hasRoom) return;
    closePart?.();
    done(this.#refuseForNow("busy", "too much is asked at once", busyWait()));
  }

  #whyNoPart(remote: string): Failure | null {
    const own = this.#port.connections.countParts(remote, 0);
    if (admitsPart(own, this.#openParts, this.#fileQueue.waiting)) return null;
    // A caller that still has a part under way only learns the size of its share, which is no overload.
    if (own > 0) return retryLater("too many parts are asked for at once", partLimits.extra.retryMs);
    return this.#refuseForNow("busy", "too much is asked at once", busyWait());
  }

  /** Counts a part as open until its call is over, or the returned function is called. */
  #openPart(call: Unary, remote: string): () => void {
    let isOpen = false;
    const setOpen = (is: boolean): void => {
      if (is === isOpen) return;
      isOpen = is;
      this.#openParts += is ? 1 : -1;
      this.#port.connections.countParts(remote, is ? 1 : -1);
    };
    setOpen(!call.cancelled);
    // grpc-js emits this whenever the stream of the call closes, also after the reply.
    call.once("cancelled", () => setOpen(false));
    return () => setOpen(false);
  }

  /** Accepts an agent's long-lived stream. It replaces any older stream with the same key. */
  #onStream(call: ServerDuplexStream<Buffer, Buffer>): void {
    const remote = call.getPeer();
    const envoy = this.#callerAt(remote);
    if (call.metadata.get(proofHeader).length > 0) this.#prove(call, remote);
    if (envoy === null || this.#isClosed) {
      call.on("error", () => undefined);
      call.emit("error", envoy === null ? noKey : { code: status.UNAVAILABLE, details: "this bolt stops" });
      return;
    }
    const { connections } = this.#port;
    const release = connections.hold(remote);
    const stays = call.metadata.get(staysHeader)[0]?.toString();
    const openedMs = performance.now();
    let unvouch: (() => void) | null = null;
    const stream: AgentStream = new AgentStream({
      call,
      ask: (bytes, answer) =>
        this.#onStreamRequest(envoy, bytes, (reply, says) => {
          // When the port is full, it evicts connections that nobody has vouched for. Anybody can make a key, so we
          // vouch only once a check-in on the agent's current stream was served (`same` or `policy`).
          const isKnown = unvouch === null && (says === "same" || says === "policy");
          if (isKnown && this.#streams.get(envoy) === stream) unvouch = connections.vouchFor(remote);
          answer(reply);
        }),
      onEnded: (ended) => {
        release();
        unvouch?.();
        connections.heard(remote, performance.now());
        if (this.#streams.get(envoy) !== ended) return;
        this.#streams.delete(envoy);
        if (!this.#isClosed && this.#lost.counts(stays, openedMs, performance.now())) this.#options.onVanished?.(envoy);
      },
      firstMessageMs: this.#times.firstMessage,
    });
    const older = this.#streams.get(envoy);
    this.#streams.set(envoy, stream);
    // If two machines share the key, they keep replacing each other's stream; `both` then has their addresses.
    const both = this.#replaced.onStream(envoy, older?.remote, remote, call.metadata.get(replacedHeader).length > 0);
    if (both !== undefined) this.#options.onDuplicate?.(envoy, both.map(plainAddress));
    if (older === undefined) return;
    this.#count("replaced");
    this.#options.onReplaced?.(envoy, plainAddress(older.remote), plainAddress(remote));
    older.end(status.ABORTED, "another stream of this agent stays");
  }

  /** Proves the bolt's key to an agent or a peer, once per connection: signs bytes of the TLS session, sent as a header. */
  #prove(call: Pick<Unary, "sendMetadata">, remote: string): void {
    const { self } = this.#options;
    const socket = this.#port.connections.takeUnproven(remote);
    const bytes = socket === undefined ? null : proofBytes(socket);
    if (bytes === null) return;
    const metadata = new Metadata();
    metadata.set(proofHeader, Buffer.from(self.sign(bytes)).toString("base64"));
    call.sendMetadata(metadata);
  }

  #onStreamRequest(envoy: EnvoyId, bytes: Uint8Array, answer: Parameters<AgentsOptions["onRequest"]>[2]): void {
    const hasRoom = this.#queue.take(() => {
      if (!this.#isClosed) this.#options.onRequest(envoy, bytes, answer);
    });
    if (hasRoom) return;
    this.#count("busy");
    answer(encodeAgentReply(busyReply(busyWait())), "wait");
  }

  /** Null, and counted, when the connection shows no key of an agent. */
  #callerAt(remote: string): EnvoyId | null {
    const envoy = this.#port.envoyAt(remote);
    if (envoy === null) this.#count("no-key");
    return envoy;
  }

  #refuseForNow(reason: AgentRefusal, details: string, waitMs: number): Failure {
    this.#count(reason);
    return retryLater(details, waitMs);
  }

  #count(reason: AgentRefusal): void {
    this.#refused.set(reason, (this.#refused.get(reason) ?? 0) + 1);
  }
}

const noKey = { code: status.UNAUTHENTICATED, details: "an agent shows a TLS certificate with its Ed25519 key" };

function retryLater(details: string, waitMs: number): Failure {
  const metadata = new Metadata();
  metadata.set("grpc-retry-pushback-ms", String(Math.ceil(waitMs)));
  return { code: status.RESOURCE_EXHAUSTED, details, metadata };
}

function busyWait(): number {
  return busyWaitMs((bound) => Math.floor(Math.random() * bound));
}

/*
 * An agent's open stream, seen from its bolt: requests up, replies down in the same order, pushes down between them.
 *
 *   open --silent at first, too much at once, something that is no message, another stream of this agent--> ended
 *
 * A request waits for the reply to the one before it, so a stream never has more than one under way.
 */

/** Called at the end of a push, with whether the agent has acknowledged it. */
export type Pushed = (isDelivered: boolean) => void;

export interface AgentStreamOptions {
  readonly call: ServerDuplexStream<Buffer, Buffer>;
  /** Serves a request, at once or later; `answer` is called once. */
  ask(bytes: Uint8Array, answer: (reply: Uint8Array) => void): void;
  onEnded(stream: AgentStream): void;
  readonly firstMessageMs: number;
}

/** Requests that an agent may send before the reply to the first. */
const aheadMax = 4;
/** Pushes that may be under way to one agent. */
const pushesMax = 16;

export class AgentStream {
  /** HOST:PORT. */
  readonly remote: string;
  readonly #options: AgentStreamOptions;
  /** Requests that have arrived and wait for the reply to an earlier one. */
  readonly #ahead: Buffer[] = [];
  readonly #pushes = new Map<number, { readonly done: Pushed; readonly timer: NodeJS.Timeout }>();
  #isAsking = false;
  #isEnded = false;
  #nextPush = 1;
  #firstTimer: NodeJS.Timeout | null;

  constructor(options: AgentStreamOptions) {
    this.remote = options.call.getPeer();
    this.#options = options;
    this.#firstTimer = setTimeout(
      () => this.end(status.DEADLINE_EXCEEDED, "nothing was asked"),
      options.firstMessageMs,
    ).unref();
    const { call } = options;
    call.on("data", (bytes: Buffer) => this.#onMessage(bytes));
    call.on("error", () => this.#over());
    call.on("cancelled", () => this.#over());
    call.on("close", () => this.#over());
    call.on("end", () => {
      call.end();
      this.#over();
    });
  }

  /** Calls `done` when the agent has acknowledged the push, or when the timeout is over. */
  push(timeoutMs: number, done: Pushed, dryRun?: number): void {
    if (this.#isEnded || this.#pushes.size >= pushesMax) return void setImmediate(() => done(false));
    const number = this.#nextPush++;
    const timer = setTimeout(() => this.#settle(number, false), timeoutMs).unref();
    this.#pushes.set(number, { done, timer });
    this.#options.call.write(Buffer.from(encodePush(number, dryRun)));
  }

  end(code: status, details: string): void {
    if (this.#isEnded) return;
    this.#options.call.emit("error", { code, details });
    this.#over();
  }

  #onMessage(bytes: Buffer): void {
    if (this.#isEnded) return;
    if (this.#firstTimer !== null) clearTimeout(this.#firstTimer);
    this.#firstTimer = null;
    const frame = agentFrameOf(bytes);
    if (
      frame === undefined ||
      frame.type === "other" ||
      frame.type === "enroll" ||
      frame.type === "dry-run" ||
      frame.type === "upgrade" ||
      frame.type === "file-part"
    ) {
      return this.end(status.INVALID_ARGUMENT, "a stream carries check-ins, reports and answers to pushes");
    }
    if (frame.type === "push") return this.#settle(frame.number, true);
    if (this.#ahead.length >= aheadMax) return this.end(status.RESOURCE_EXHAUSTED, "too many questions at once");
    this.#ahead.push(bytes);
    if (!this.#isAsking) this.#askNext();
  }

  #askNext(): void {
    const next = this.#ahead.shift();
    this.#isAsking = next !== undefined && !this.#isEnded;
    if (next === undefined || this.#isEnded) return;
    // The bytes are copied, because a part that is kept would otherwise retain a whole slab of Buffers.
    this.#options.ask(new Uint8Array(next), (reply) => {
      if (this.#isEnded) return;
      const bytes = Buffer.from(reply.buffer, reply.byteOffset, reply.byteLength);
      // The next request waits until the connection has taken this: a catalog is large, and the agent may not read.
      this.#options.call.write(bytes, () => this.#askNext());
    });
  }

  #settle(number: number, isDelivered: boolean): void {
    const push = this.#pushes.get(number);
    if (push === undefined) return;
    this.#pushes.delete(number);
    clearTimeout(push.timer);
    push.done(isDelivered);
  }

  #over(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    if (this.#firstTimer !== null) clearTimeout(this.#firstTimer);
    this.#ahead.length = 0;
    for (const number of Array.from(this.#pushes.keys())) this.#settle(number, false);
    this.#options.onEnded(this);
  }
}
