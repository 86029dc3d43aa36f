/**
 * The bounded queues in which the work of agents waits at a bolt's port (TR-21), in vigosrv and in the simulator alike.
 * It is done in slices, with everything else of the process in between. Work that does not fit is refused by the caller
 * at once, which costs far less than doing it, so an overload ends when the callers stay away.
 */
import type { AgentReply } from "../fleet-model/agent.ts";

export interface WorkQueueLimits {
  readonly waitingMax: number;
  /** Length of one slice, ms. A slice does at least one piece of work. */
  readonly sliceMs: number;
  /**
   * Until it has done so many pieces, a slice may last as long as it has waited for its turn. On a slow bolt, handshakes
   * would otherwise leave requests so little time that they time out, and each timeout brings another handshake.
   */
  readonly fairPieces?: number;
}

export const workQueueLimits: WorkQueueLimits = { waitingMax: 2_048, sliceMs: 5, fairPieces: 16 };
/** Parts of files have a queue of their own, of which one is started in each turn, so that they delay no check-in (FI-7). */
export const fileQueueLimits: WorkQueueLimits = { waitingMax: 320, sliceMs: 0 };
/**
 * A part is "open" from its request until the kernel has taken the reply, of which the process holds about two copies.
 * Only a caller's first open part may use all of the room, so those that ask for many at once push nobody out.
 */
export const partLimits = { openMax: 512, extra: { waitingMax: 64, openMax: 192, retryMs: 250 } } as const;

/** Whether a request for a part may join the queue. `own`: the open parts of its caller, among all that are `open`. */
export function admitsPart(own: number, open: number, waiting: number): boolean {
  const { openMax, extra } = partLimits;
  return own === 0 ? open < openMax : open < extra.openMax && waiting < extra.waitingMax;
}
/**
 * The connections that wait to be accepted, one in each turn. In vigosrv this queue is the kernel's, which ignores
 * further ones; their callers' kernels ask again.
 */
export const backlogLimits: WorkQueueLimits = { waitingMax: 511, sliceMs: 0 };

/** The least wait after a refusal for lack of room. */
const busyMs = 5_000;

/** The wait after a refusal for lack of room. Up to as much again is added, to spread the agents' return. */
export function busyWaitMs(drawBelow: (bound: number) => number): number {
  return busyMs + drawBelow(busyMs);
}

export function busyReply(retryMs: number): AgentReply {
  const message = "The machine's bolt is overloaded.";
  return { type: "wait", retryMs, refusal: { code: "BUSY", message, retryAfterS: Math.ceil(retryMs / 1_000) } };
}

/** The thread that does the work. */
export interface WorkThread {
  /** A clock that goes on while work is done. */
  nowMs(): number;
  /** Runs the action in a later turn, after all else that is ready. */
  soon(action: () => void): void;
}

export class WorkQueue {
  readonly #thread: WorkThread;
  readonly #limits: WorkQueueLimits;
  readonly #waiting: (() => void)[] = [];
  /** The index of the next work in `#waiting`, during a slice. */
  #at = 0;
  #isDue = false;

  constructor(thread: WorkThread, limits: WorkQueueLimits) {
    this.#thread = thread;
    this.#limits = limits;
  }

  get waiting(): number {
    return this.#waiting.length - this.#at;
  }

  /** Queues the work. False when the queue is full; then the work will not be done. */
  take(work: () => void): boolean {
    if (this.waiting >= this.#limits.waitingMax) return false;
    this.#waiting.push(work);
    this.#plan();
    return true;
  }

  #plan(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    const plannedMs = this.#thread.nowMs();
    this.#thread.soon(() => this.#slice(plannedMs));
  }

  #slice(plannedMs: number): void {
    this.#isDue = false;
    const { sliceMs, fairPieces = 0 } = this.#limits;
    const startMs = this.#thread.nowMs();
    const fairMs = Math.max(sliceMs, startMs - plannedMs);
    while (this.#at < this.#waiting.length) {
      this.#waiting[this.#at++]?.();
      if (this.#thread.nowMs() >= startMs + (this.#at < fairPieces ? fairMs : sliceMs)) break;
    }
    // Finished work is removed after each slice, because under steady load the queue never runs empty.
    this.#waiting.splice(0, this.#at);
    this.#at = 0;
    if (this.waiting > 0) this.#plan();
  }
}
