/**
 * The simulation's event loop: takes the earliest event, hashes it into the trace, and passes it to the world. There
 * are no ticks, so idle time costs nothing. Events scheduled while another is handled have it as their causal parent.
 */
import type { Probe } from "./probe.ts";
import { EventQueue } from "./queue.ts";
import { Trace } from "./trace.ts";

/** Handles one event with its scheduled payload. */
export type EventHandler = (kind: number, bolt: number, peer: number, payload: unknown) => void;

/** Far more events than the largest world has at one moment. */
const momentEventsMax = 5_000_000;

export class Loop {
  /** Simulated time in µs. */
  nowUs = 0;
  probe: Probe | null = null;
  readonly trace: Trace;
  readonly #queue = new EventQueue();
  readonly #handle: EventHandler;
  #sequence = 0;
  #current = 0;
  #isHandling = false;
  /** The number of the event that was scheduled last when the time last moved on. */
  #sequenceAtMoment = 0;
  /** The index of the current event's record in the trace. */
  #record = 0;

  constructor(handle: EventHandler, keepRecords: number) {
    this.#handle = handle;
    this.trace = new Trace(keepRecords);
  }

  /** Schedules an event; a time in the past means now. The trace records its kind, bolt and peer, but no payload. */
  schedule(timeUs: number, kind: number, bolt: number, peer: number, payload: unknown): void {
    const at = timeUs < this.nowUs ? this.nowUs : timeUs;
    this.#queue.push(at, ++this.#sequence, kind, bolt, peer, this.#current, payload);
  }

  /** Adds an effect inside the current event to the trace. */
  traceEffect(kind: number, bolt: number, peer: number, operand: number): void {
    this.trace.add(this.nowUs, this.#current, this.#current, kind, bolt, peer, operand, 0);
  }

  /** Names in the trace the message that the current event delivers. */
  traceArrival(message: string): void {
    if (this.#isHandling) this.trace.nameMessage(message, this.#record);
  }

  /**
   * Handles the next event; false when none is left or the next lies after `untilUs`. Throws when the events of one
   * moment never end, which on a real machine is a program that spins.
   */
  next(untilUs: number): boolean {
    const queue = this.#queue;
    if (queue.nextUs() > untilUs || !queue.pop()) return false;
    if (queue.timeUs > this.nowUs) this.#sequenceAtMoment = this.#sequence;
    else if (queue.sequence - this.#sequenceAtMoment > momentEventsMax)
      throw new Error("The simulated time stands still: something is due again and again at one moment.");
    this.nowUs = queue.timeUs;
    this.#current = queue.sequence;
    this.#record = this.trace.count();
    this.trace.add(queue.timeUs, queue.sequence, queue.parent, queue.kind, queue.bolt, queue.peer, 0, 0);
    this.#isHandling = true;
    this.probe?.beforeEvent(queue);
    this.#handle(queue.kind, queue.bolt, queue.peer, queue.payload);
    this.probe?.afterEvent();
    this.#isHandling = false;
    return true;
  }

  /** Handles all events up to `untilUs`, and then sets the time to it. */
  run(untilUs: number): void {
    while (this.next(untilUs));
    this.nowUs = untilUs;
  }

  /** The number of the event being handled; 0 between two events. */
  event(): number {
    return this.#isHandling ? this.#current : 0;
  }

  /** The number of the event that scheduled the one being handled; 0 between two events. */
  parent(): number {
    return this.#isHandling ? this.#queue.parent : 0;
  }

  /** The number of the event that was scheduled last. */
  lastScheduled(): number {
    return this.#sequence;
  }
}
