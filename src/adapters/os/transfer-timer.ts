/** Ends a transfer over a socket by the rule of `core/kernel/transfer.ts`. */
import { prolonged, prolongedByWriting } from "../../core/kernel/transfer.ts";

/** Linux's largest send buffer. A tunnel may hold more, but passes it on in smaller steps. */
const bufferedBytes = 4 * 1_048_576;

export class TransferTimer {
  readonly #onStalled: () => void;
  #untilMs: number;
  #timer: NodeJS.Timeout;
  #looks: NodeJS.Timeout | undefined;

  /** `onStalled` is called at most once: after `firstMs`, or as much later as bytes have bought. */
  constructor(firstMs: number, onStalled: () => void) {
    this.#onStalled = onStalled;
    this.#untilMs = performance.now() + firstMs;
    this.#timer = this.#wait();
  }

  onBytes(count: number): void {
    this.#untilMs = prolonged(this.#untilMs, count, performance.now());
  }

  /** Counts bytes that a socket has taken, and that may still wait in buffers. */
  onWritten(count: number): void {
    const untilMs = prolongedByWriting(this.#untilMs, count, performance.now(), bufferedBytes);
    this.#untilMs = Math.max(this.#untilMs, untilMs);
  }

  /** Allows at least so long from now, as for the answer to a request that has just been sent. */
  allow(ms: number): void {
    this.#untilMs = Math.max(this.#untilMs, performance.now() + ms);
  }

  /** Allows `ms` more whenever the other side says that it is still at work. It is asked three times in that time. */
  follow(isAtWork: () => Promise<boolean>, ms: number): void {
    const onAnswer = (is: boolean): void => (is ? this.allow(ms) : undefined);
    this.#looks = setInterval(() => void isAtWork().then(onAnswer, () => undefined), ms / 3).unref();
  }

  stop(): void {
    clearInterval(this.#looks);
    clearTimeout(this.#timer);
  }

  #wait(): NodeJS.Timeout {
    const untilMs = this.#untilMs;
    const onDue = (): void => (this.#untilMs === untilMs ? this.#onStalled() : void (this.#timer = this.#wait()));
    return setTimeout(onDue, Math.ceil(untilMs - performance.now())).unref();
  }
}

/** A socket reports only whole writes, so a writer sees its progress only if it writes in pieces. */
const pieceBytes = 16_384;

export function* piecesOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
}
