/**
 * The queue of events, ordered by time and then by sequence. Events of the current second are in a heap. Later ones
 * wait unsorted in a list for each second, so that many distant events do not slow down the next ones. Heap and lists
 * hold only the number of an event's slot, which is its place in the arrays of fields and payloads.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { secondUs } from "../../src/core/kernel/time.ts";
import { Heap, widened } from "./heap.ts";

/** The fields of a slot beside the payload: kind, bolt, peer, parent. */
const fieldsPerSlot = 4;

/** `pop` writes the event into the fields of the queue itself, where it stays until the next pop. */
export class EventQueue {
  /** Fields of the event popped last. */
  timeUs = 0;
  sequence = 0;
  kind = 0;
  bolt = 0;
  peer = 0;
  parent = 0;
  payload: unknown = undefined;

  #size = 0;
  readonly #near = new Heap();
  /** The heap holds the events before this moment. */
  #horizonUs = 0;
  /** The later events by their second, as a flat list of (time, sequence, slot). */
  readonly #later = new Map<number, number[]>();
  /** The keys of `#later`, to find the earliest. */
  readonly #seconds = new Heap();

  #capacity = 1024;
  #fields = new Int32Array(this.#capacity * fieldsPerSlot);
  readonly #payloads: unknown[] = new Array<unknown>(this.#capacity).fill(undefined);
  /** A stack of the slots that are not in use. It has `#freeCount` entries. */
  #free = new Int32Array(this.#capacity);
  #freeCount = this.#capacity;

  constructor() {
    for (let slot = 0; slot < this.#capacity; slot++) this.#free[slot] = this.#capacity - 1 - slot;
  }

  /** The number of events in the queue. */
  size(): number {
    return this.#size;
  }

  /** Time of the next event, or Infinity. */
  nextUs(): number {
    if (this.#size === 0) return Infinity;
    if (this.#near.size() === 0) this.#beginSecond();
    return this.#near.firstTime();
  }

  push(
    timeUs: number,
    sequence: number,
    kind: number,
    bolt: number,
    peer: number,
    parent: number,
    payload: unknown,
  ): void {
    if (this.#size === this.#capacity) this.#grow();
    this.#size++;
    const slot = this.#free[--this.#freeCount] as number;
    const at = slot * fieldsPerSlot;
    this.#fields[at] = kind;
    this.#fields[at + 1] = bolt;
    this.#fields[at + 2] = peer;
    this.#fields[at + 3] = parent;
    this.#payloads[slot] = payload;
    if (timeUs < this.#horizonUs) this.#near.push(timeUs, sequence, slot);
    else this.#defer(timeUs, sequence, slot);
  }

  /** Moves the earliest event into the fields; false when there is none. */
  pop(): boolean {
    if (this.#size === 0) return false;
    if (this.#near.size() === 0) this.#beginSecond();
    this.#size--;
    this.timeUs = this.#near.firstTime();
    this.sequence = this.#near.firstSequence();
    const slot = this.#near.pop();
    const at = slot * fieldsPerSlot;
    this.kind = this.#fields[at] as number;
    this.bolt = this.#fields[at + 1] as number;
    this.peer = this.#fields[at + 2] as number;
    this.parent = this.#fields[at + 3] as number;
    this.payload = this.#payloads[slot];
    this.#payloads[slot] = undefined;
    this.#free[this.#freeCount++] = slot;
    return true;
  }

  #defer(timeUs: number, sequence: number, slot: number): void {
    const second = Math.floor(timeUs / secondUs);
    const waiting = this.#later.get(second);
    if (waiting !== undefined) return void waiting.push(timeUs, sequence, slot);
    this.#later.set(second, [timeUs, sequence, slot]);
    this.#seconds.push(second, 0, 0);
  }

  /** Moves the events of the next second into the heap. */
  #beginSecond(): void {
    const second = this.#seconds.firstTime();
    this.#seconds.pop();
    const events = required(this.#later.get(second), "a listed second has no events");
    this.#later.delete(second);
    this.#horizonUs = (second + 1) * secondUs;
    for (let at = 0; at < events.length; at += 3) {
      this.#near.push(events[at] as number, events[at + 1] as number, events[at + 2] as number);
    }
  }

  #grow(): void {
    const old = this.#capacity;
    this.#capacity = old * 2;
    this.#fields = widened(this.#fields, new Int32Array(this.#capacity * fieldsPerSlot));
    this.#free = widened(this.#free, new Int32Array(this.#capacity));
    for (let slot = this.#capacity - 1; slot >= old; slot--) this.#free[this.#freeCount++] = slot;
    this.#payloads.length = this.#capacity;
  }
}
