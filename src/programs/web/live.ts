/**
 * Keeps the data on a page up to date. A component wraps its REST query, the "question", in `live` or `useLive`, and
 * reads the newest answer from a signal. Normally the server sends changes over a WebSocket (feed.ts). Without that
 * socket the question is polled over HTTP every few seconds, and ever more rarely while the server cannot be reached. A
 * hidden page asks nothing. After a failure the last answer stays, with its age, unless its subject is gone.
 */
import { signal, type ReadonlySignal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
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

/** The usual pause between polls. After failures it starts at a second, and doubles up to `longestWaitMs`. */
const everyMs = 5_000;
const longestWaitMs = 30_000;
/** The time that the page gets to draw its first answer; see `#askEarly`. */
const drawingMs = 200;

/** Ticks once a second, for ages: milliseconds since the page was opened. */
export const now = signal(performance.now());
setInterval(() => (now.value = performance.now()), 1_000);

export const feed = new Feed();

/** A live answer to `question`. With `pauseMs` it is always polled, at that interval, and never uses the socket. */
export function live<Value>(question: () => Promise<Value>, pauseMs: number | null = null): Live<Value> {
  return new Asked(question, pauseMs);
}

/** A live answer for as long as a part of the page shows it. It asks anew when `key` changes. */
export function useLive<Value>(
  question: () => Promise<Value>,
  key: string,
  pauseMs: number | null = null,
): Live<Value> {
  const answer = useMemo(() => live(question, pauseMs), [key]);
  // Asking begins while rendering, so it has to end also for a part that goes before it was ever drawn.
  useLayoutEffect(() => answer.leave, [answer]);
  return answer;
}

/** All live answers that are in use on this page. */
const inUse = new Set<Live<unknown>>();

/** Refreshes every live answer, as is needed after an order. */
export function askAllAgain(): void {
  inUse.forEach((one) => one.again());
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
  /** By address, the subscriptions on the socket: one for each `ask` that the question makes. */
  readonly #followed = new Map<string, Followed>();
  #state: "new" | "asked" | "left" = "new";
  /** True while `#askEarly` is under way. */
  #isAskedEarly = false;
  #timer = 0;
  #failures = 0;
  /** The number of the latest attempt to get an answer, by which `#take` ignores an earlier attempt that ends late. */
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
    inUse.delete(this);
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
    inUse.add(this);
    if (this.#pauseMs === null) this.#unwatch = feed.watch(() => this.#ask());
    document.addEventListener("visibilitychange", this.#onVisible);
    feed.open();
    this.#ask();
  }

  /** Chooses between polling and the socket. It runs at the start, and whenever the socket opens or closes. */
  #ask(): void {
    clearTimeout(this.#timer);
    this.#followed.clear();
    if (this.#isPolled()) void this.#poll();
    else if (feed.state === "opening") void this.#askEarly();
    else if (!this.#isAskedEarly) this.#follow();
  }

  /**
   * While the socket is still opening, fetches an answer over HTTP so that the page need not wait. It subscribes only
   * after that answer has had time to be drawn, or after `everyMs` if none comes.
   */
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

  /**
   * Runs the question with its `ask` calls answered from the socket instead of HTTP. The first call for an address
   * subscribes to it, and all news of that address runs this method again.
   */
  #follow(): void {
    const asked = new Set<string>();
    const answerOf = (address: string): ReturnType<Followed["answer"]> => {
      const one = this.#followed.getOrInsertComputed(address, () => feed.follow(address, () => this.#follow()));
      asked.add(address);
      return one.answer();
    };
    const oldestMs = (): number => Math.min(...[...this.#followed.values()].map((one) => one.atMs()));
    void this.#take(askBy(answerOf, this.#question), oldestMs);
    // The address of a question may change, as when it contains "since an hour ago". Subscriptions that this run did
    // not use are ended, because the server allows a page only a few.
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
      // An overtaken answer is dropped, unless the page has nothing to show yet.
      if (mine !== this.#latest && this.#value.value !== null) return everyMs;
      [this.#value.value, this.atMs.value, this.trouble.value, this.#failures] = [answer, whenMs(), null, 0];
      return this.#pauseMs ?? everyMs;
    } catch (caught) {
      if (mine !== this.#latest) return everyMs;
      const waitMs = this.#followed.size > 0 ? everyMs : Math.min(longestWaitMs, 1_000 * 2 ** this.#failures++);
      const refusal = caught instanceof RefusedByServer ? caught : null;
      const sinceMs = this.trouble.value?.sinceMs ?? performance.now();
      this.trouble.value = { refusal, sinceMs, retryAtMs: performance.now() + waitMs };
      if (refusal?.code.endsWith("_UNKNOWN") === true) this.#value.value = null;
      if (refusal?.isFinal === true) this.leave();
      return waitMs;
    }
  }
}
