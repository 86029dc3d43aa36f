/**
 * The page's one WebSocket, over which the server sends the changes of the answers that the page follows. A hidden page
 * has none. Without a socket, because there is no connection or a proxy blocks it, live.ts polls instead.
 */
import type { AnswerJson } from "../admin-api/verbs.ts";
import { aged, applyChange, type Change, type Json } from "../admin-api/web/changes.ts";

type News =
  | { readonly of: number; readonly ageMs: number; readonly answer: Json }
  | { readonly of: number; readonly ageMs: number; readonly change: Change }
  | { readonly checked: Readonly<Record<string, number>> };

/** An answer that is kept up to date. */
export interface Followed {
  /** The newest answer. Before the first one the promise never resolves; `onNews` says when to call again. */
  readonly answer: () => Promise<AnswerJson>;
  /** When the answer was last known to be true, by `performance.now`. */
  readonly atMs: () => number;
  /** Makes the server ask the question again. */
  readonly hurry: () => void;
  readonly leave: () => void;
}

interface Held {
  readonly address: string;
  readonly onNews: () => void;
  /** Null before the first answer. */
  value: Json;
  atMs: number;
}

/** The server sends something every five seconds. */
const silenceMs = 20_000;
const openingMs = 5_000;
const longestWaitMs = 30_000;

export class Feed {
  readonly #held = new Map<number, Held>();
  readonly #watchers = new Set<() => void>();
  #state: "opening" | "open" | "closed" = "closed";
  #socket: WebSocket | null = null;
  #next = 1;
  #failures = 0;
  #retry = 0;
  #silence = 0;

  constructor() {
    document.addEventListener("visibilitychange", () => {
      if (document.hidden) this.#end();
      else if (this.#watchers.size > 0) this.open();
    });
  }

  /** `opening`: wait; `closed`: ask another way. */
  get state(): "opening" | "open" | "closed" {
    return this.#state;
  }

  /** `watcher` is called each time it opens or closes, until the function that this returns is called. */
  watch(watcher: () => void): () => void {
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }

  /** Tries at once, unless it is open. */
  open(): void {
    if (this.#state !== "closed") return;
    clearTimeout(this.#retry);
    this.#state = "opening";
    const socket = new WebSocket(`wss://${location.host}/api/v1/web/live`);
    this.#socket = socket;
    this.#listen(openingMs);
    socket.addEventListener("open", () => {
      this.#failures = 0;
      this.#listen(silenceMs);
      this.#tell("open");
    });
    socket.addEventListener("message", ({ data }) => this.#take(JSON.parse(String(data)) as News));
    socket.addEventListener("close", () => this.#socket === socket && this.#lose());
  }

  /** Only while it is open; when it closes, nothing is followed any more. `onNews`: also when only time went on. */
  follow(address: string, onNews: () => void): Followed {
    const id = this.#next++;
    const held: Held = { address, onNews, value: null, atMs: 0 };
    this.#held.set(id, held);
    this.#send({ follow: id, address });
    return {
      answer: () => {
        return new Promise((resolve) => held.value !== null && resolve(held.value as unknown as AnswerJson));
      },
      atMs: () => held.atMs,
      hurry: () => this.#send({ hurry: id }),
      leave: () => this.#held.delete(id) && this.#send({ leave: id }),
    };
  }

  #send(message: object): void {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(message));
  }

  #take(news: News): void {
    this.#listen(silenceMs);
    const nowMs = performance.now();
    if ("checked" in news) {
      for (const [id, ageMs] of Object.entries(news.checked)) this.#renew(Number(id), nowMs - ageMs);
      if (document.hidden) this.#end();
      return;
    }
    const held = this.#held.get(news.of);
    if (held === undefined) return;
    const atMs = nowMs - news.ageMs;
    held.value = "answer" in news ? news.answer : applyChange(aged(held.value, atMs - held.atMs), news.change);
    held.atMs = atMs;
    this.#renew(news.of, nowMs);
  }

  /** Notes that the stored answer was still true at that time. */
  #renew(id: number, atMs: number): void {
    const held = this.#held.get(id);
    if (held === undefined || held.value === null) return;
    held.value = aged(held.value, atMs - held.atMs);
    held.atMs = atMs;
    held.onNews();
  }

  /** Gives the socket up when it stays silent for so long. */
  #listen(waitMs: number): void {
    clearTimeout(this.#silence);
    this.#silence = window.setTimeout(() => this.#lose(), waitMs);
  }

  #lose(): void {
    this.#end();
    if (document.hidden) return;
    const waitMs = Math.min(longestWaitMs, 1_000 * 2 ** this.#failures++);
    this.#retry = window.setTimeout(() => this.open(), waitMs);
  }

  #end(): void {
    const socket = this.#socket;
    this.#socket = null;
    clearTimeout(this.#silence);
    clearTimeout(this.#retry);
    this.#held.clear();
    if (this.#state !== "closed") this.#tell("closed");
    socket?.close();
  }

  #tell(state: "open" | "closed"): void {
    this.#state = state;
    this.#watchers.forEach((watcher) => watcher());
  }
}
