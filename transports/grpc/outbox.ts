/**
 * The queue of messages to send on one stream, bounded in messages and bytes (TR-8). The connection is given only so
 * much at a time, so that what waits can still be dropped or taken back: one-way messages are dropped first, the oldest
 * first.
 *
 *   posted --room on the connection--> handed over --taken--> gone
 *      '--dropped, withdrawn, stream ended--> never sent
 */
import type { PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";

export interface OutboxLimits {
  /** The most bytes that were passed to the connection and that it has not yet written. */
  readonly handedBytesMax: number;
  readonly waitingBytesMax: number;
  readonly waitingMax: number;
}

export const outboxLimits: OutboxLimits = {
  handedBytesMax: 262_144,
  waitingBytesMax: 4 * 1_048_576,
  waitingMax: 1_024,
};

/** A reply is always queued. Replies are bounded because the stream accepts no calls while many of them wait. */
export type MessageType = "notification" | "call" | "reply";

interface Post {
  readonly type: MessageType;
  readonly call: bigint;
  readonly message: PeerMessage;
  readonly bytes: number;
}

export class Outbox {
  readonly #write: (message: PeerMessage, written: () => void) => void;
  readonly #limits: OutboxLimits;
  readonly #waiting: Post[] = [];
  #waitingBytes = 0;
  #handedBytes = 0;
  #dropped = 0;
  #repliesWaiting = 0;

  constructor(write: (message: PeerMessage, written: () => void) => void, limits: OutboxLimits) {
    this.#write = write;
    this.#limits = limits;
  }

  /** One-way messages that were dropped for want of room. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Replies that the connection has no room for yet. */
  get repliesWaiting(): number {
    return this.#repliesWaiting;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0 && this.#handedBytes === 0;
  }

  /** Sends or queues a message. False when there is no room; then nothing of it will be sent. */
  post(type: MessageType, call: bigint, message: PeerMessage, bytes: number): boolean {
    if (this.#waiting.length === 0 && this.#hasRoom(bytes)) {
      this.#hand({ type, call, message, bytes });
      return true;
    }
    if (type !== "reply" && !this.#makeRoom(bytes)) {
      if (type === "notification") this.#dropped++;
      return false;
    }
    this.#waiting.push({ type, call, message, bytes });
    this.#waitingBytes += bytes;
    if (type === "reply") this.#repliesWaiting++;
    return true;
  }

  /** Takes a call back; false when it was handed over already. */
  withdraw(call: bigint): boolean {
    const at = this.#waiting.findIndex((post) => post.type === "call" && post.call === call);
    if (at < 0) return false;
    this.#remove(at);
    return true;
  }

  /** Calls that were never handed over. */
  unsent(): ReadonlySet<bigint> {
    return new Set(this.#waiting.filter(({ type }) => type === "call").map(({ call }) => call));
  }

  #hasRoom(bytes: number): boolean {
    return this.#handedBytes === 0 || this.#handedBytes + bytes <= this.#limits.handedBytesMax;
  }

  #isFull(bytes: number): boolean {
    const { waitingMax, waitingBytesMax } = this.#limits;
    return this.#waiting.length >= waitingMax || this.#waitingBytes + bytes > waitingBytesMax;
  }

  /** Drops one-way messages, the oldest first, until so many more bytes fit. */
  #makeRoom(bytes: number): boolean {
    while (this.#isFull(bytes)) {
      const at = this.#waiting.findIndex(({ type }) => type === "notification");
      if (at < 0) return false;
      this.#remove(at);
      this.#dropped++;
    }
    return true;
  }

  #remove(at: number): void {
    const [post] = this.#waiting.splice(at, 1);
    this.#waitingBytes -= post?.bytes ?? 0;
    if (post?.type === "reply") this.#repliesWaiting--;
  }

  #hand(post: Post): void {
    this.#handedBytes += post.bytes;
    this.#write(post.message, () => {
      this.#handedBytes -= post.bytes;
      this.#handMore();
    });
  }

  #handMore(): void {
    for (let next = this.#waiting[0]; next !== undefined && this.#hasRoom(next.bytes); next = this.#waiting[0]) {
      this.#remove(0);
      this.#hand(next);
    }
  }
}
