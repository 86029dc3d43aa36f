/** The moment of a recorded run that a page shows, which stands still or moves at a chosen speed. */
import { batch, signal } from "@preact/signals";
import type { History } from "../history.ts";

/** How often texts follow a moment that moves. Nobody could read them at the rate of frames. */
const textEveryMs = 500;
/** A hidden tab gets no frames, and goes on where it was. */
const frameMaxMs = 250;

export class Clock {
  readonly atUs = signal(0);
  /** The moment for panels and the address. It lags behind `atUs` only while playing. */
  readonly textUs = signal(0);
  readonly isPlaying = signal(false);
  /** Simulated seconds in a second. */
  readonly speed = signal(3);
  #span: Pick<History, "fromUs" | "untilUs"> = { fromUs: 0, untilUs: 0 };
  #knownUs = Infinity;
  #frame = 0;

  /** Keeps the moment within this run from now on. While the run is under way, the clock waits at `knownUs`. */
  limitTo({ fromUs, untilUs }: History, atUs = this.atUs.peek(), knownUs = Infinity): void {
    this.#knownUs = knownUs;
    this.#span = { fromUs, untilUs };
    this.#move(atUs, true);
  }

  /** Goes to a moment, and stays there. */
  seek(atUs: number): void {
    cancelAnimationFrame(this.#frame);
    this.isPlaying.value = false;
    this.#move(atUs, true);
  }

  pause(): void {
    this.seek(this.atUs.peek());
  }

  /** At the end of the run, it begins again. */
  play(): void {
    this.seek(this.atUs.peek() < this.#span.untilUs ? this.atUs.peek() : 0);
    this.isPlaying.value = true;
    let lastMs = performance.now();
    const onFrame = (nowMs: number): void => {
      const passedMs = Math.max(0, Math.min(frameMaxMs, nowMs - lastMs));
      const isTextDue = Math.floor(nowMs / textEveryMs) > Math.floor(lastMs / textEveryMs);
      lastMs = nowMs;
      this.#move(this.atUs.peek() + passedMs * 1_000 * this.speed.peek(), isTextDue);
      if (this.atUs.peek() < this.#span.untilUs) this.#frame = requestAnimationFrame(onFrame);
      else this.pause();
    };
    this.#frame = requestAnimationFrame(onFrame);
  }

  #move(atUs: number, withTexts: boolean): void {
    batch(() => {
      this.atUs.value = Math.round(Math.min(this.#span.untilUs, this.#knownUs, Math.max(this.#span.fromUs, atUs)));
      if (withTexts) this.textUs.value = this.atUs.peek();
    });
  }
}
