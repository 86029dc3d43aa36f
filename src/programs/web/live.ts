/**
 * Answers that are kept up to date: the server sends their changes through feed.ts. While it cannot, they are polled
 * every few seconds, and ever more rarely while the server cannot be reached. A hidden page asks nothing. The last
 * answer stays, with its age.
 */
import { signal, type ReadonlySignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { RefusedByServer, askBy } from "./ask.ts";
import { Feed, type Followed } from "./feed.ts";

export interface Live<Value> {
  /** Null before the first answer. Asking begins when it is first read. */
  readonly value: ReadonlySignal<Value | null>;
  /** When the last answer came, by the clock `now`. */
  readonly atMs: ReadonlySignal<number>;
  /** Why there is no newer one; null while answers come. */
  readonly trouble: ReadonlySignal<Trouble | null>;
  /** Asks now. */
  readonly again: () => void;
  /** Stops asking, once nothing shows the answer. */
  readonly leave: () => void;
}

export interface Trouble {
  /** Null: the server could not be reached. */
  readonly refusal: RefusedByServer | null;
  readonly sinceMs: number;
  readonly retryAtMs: number;
}

const everyMs = 5_000;
const longestWaitMs = 30_000;
const drawingMs = 200;

/** Ticks once a second, for ages: milliseconds since the page was opened. */
export const now = signal(performance.now());
setInterval(() => (now.value = performance.now()), 1_000);

const feed = new Feed();

/** With a pause of its own it is asked that often, and not followed. */
export function live<Value>(question: () => Promise<Value>, pauseMs: number | null = null): Live<Value> {
  return new Asked(question, pauseMs);
}

/** A live answer for as long as a part of the page shows it. It asks anew when `key` changes. */
export function useLive<Value>(question: () => Promise<Value>, key: string): Live<Value> {
  const answer = useMemo(() => live(question), [key]);
  useEffect(() => answer.leave, [answer]);
  return answer;
}

const looked = new Set<Live<unknown>>();

/** Refreshes every live answer, as is needed after an order. */
export function askAllAgain(): void {
  looked.forEach((one) => one.again());
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

class Asked<Value> implements Live<Value> {
  readonly #value = signal<Value | null>(null);
  readonly atMs = signal(0);
  readonly trouble = signal<Trouble | null>(null);
  readonly #question: () => Promise<Value>;
  readonly #pauseMs: number | null;
  readonly #followed = new Map<string, Followed>();
  #state: "new" | "asked" | "left" = "new";
  #isAskedEarly = false;
  #timer = 0;
  #failures = 0;
  /** Counts the answers that were waited for; later ones take the place of earlier ones. */
  #latest = 0;
  #unwatch = (): void => undefined;

  constructor(question: () => Promise<Value>, pauseMs: number | null) {
    this.#question = question;
    this.#pauseMs = pauseMs;
  }

  get value(): ReadonlySignal<Value | null> {
    if (this.#state === "new") this.#begin();
    return this.#value;
  }

  readonly again = (): void => {
    if (this.#isPolled()) void this.#poll();
    this.#followed.forEach((one) => one.hurry());
  };

  readonly leave = (): void => {
    this.#state = "left";
    looked.delete(this);
    this.#latest++;
    clearTimeout(this.#timer);
    this.#unwatch();
    document.removeEventListener("visibilitychange", this.#onVisible);
    this.#followed.forEach((one) => one.leave());
    this.#followed.clear();
  };

  readonly #onVisible = (): void => void (document.hidden || this.again());

  #begin(): void {
    this.#state = "asked";
    looked.add(this);
    if (this.#pauseMs === null) this.#unwatch = feed.watch(() => this.#ask());
    document.addEventListener("visibilitychange", this.#onVisible);
    feed.open();
    this.#ask();
  }

  #ask(): void {
    clearTimeout(this.#timer);
    this.#followed.clear();
    if (this.#isPolled()) void this.#poll();
    else if (feed.state === "opening") void this.#askEarly();
    else if (!this.#isAskedEarly) this.#follow();
  }

  /** The first answer does not wait for the socket, and is drawn before the server is asked the same there. */
  async #askEarly(): Promise<void> {
    this.#isAskedEarly = true;
    await Promise.race([this.#poll().then(() => pause(drawingMs)), pause(everyMs)]);
    this.#isAskedEarly = false;
    if (this.#state !== "left" && feed.state === "open") this.#follow();
  }

  #isPolled(): boolean {
    return this.#pauseMs !== null || feed.state === "closed";
  }

  async #poll(): Promise<void> {
    clearTimeout(this.#timer);
    if (document.hidden && this.#value.value !== null) return;
    const waitMs = await this.#take(this.#question(), () => performance.now());
    clearTimeout(this.#timer);
    if (this.#state !== "left" && this.#isPolled()) this.#timer = window.setTimeout(() => void this.#poll(), waitMs);
  }

  #follow(): void {
    const asked = new Set<string>();
    const answerOf = (address: string): ReturnType<Followed["answer"]> => {
      const one = this.#followed.get(address) ?? feed.follow(address, () => this.#follow());
      this.#followed.set(address, one);
      asked.add(address);
      return one.answer();
    };
    const oldestMs = (): number => Math.min(...[...this.#followed.values()].map((one) => one.atMs()));
    void this.#take(askBy(answerOf, this.#question), oldestMs);
    // A question that names a time asks at another address later; a page may follow only a few.
    for (const [address, one] of this.#followed) {
      if (asked.has(address)) continue;
      this.#followed.delete(address);
      one.leave();
    }
  }

  /** Shows the answer when it comes, or why there is none; resolves with the time to wait before asking again. */
  async #take(coming: Promise<Value>, whenMs: () => number): Promise<number> {
    const mine = ++this.#latest;
    try {
      const answer = await coming;
      // Until there is any answer, the first to come is taken, asked for either way.
      if (mine !== this.#latest && this.#value.value !== null) return everyMs;
      [this.#value.value, this.atMs.value, this.trouble.value, this.#failures] = [answer, whenMs(), null, 0];
      return this.#pauseMs ?? everyMs;
    } catch (caught) {
      if (mine !== this.#latest) return everyMs;
      const waitMs = this.#followed.size > 0 ? everyMs : Math.min(longestWaitMs, 1_000 * 2 ** this.#failures++);
      const refusal = caught instanceof RefusedByServer ? caught : null;
      const sinceMs = this.trouble.value?.sinceMs ?? performance.now();
      this.trouble.value = { refusal, sinceMs, retryAtMs: performance.now() + waitMs };
      return waitMs;
    }
  }
}
