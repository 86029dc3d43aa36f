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

/** One subscription: its REST address, and the answer with all changes applied, which was true at `atMs`. */
interface Held {
  readonly address: string;
  readonly onNews: () => void;
  /** Null before the first answer. */
  value: Json;
  atMs: number;
}

/** The server sends something every five seconds, so a socket that is silent for this long is taken for dead. */
const silenceMs = 20_000;
const openingMs = 5_000;
/** A page gets its first answers over HTTP. The handshake of its socket waits so long, because it would delay them. */
const firstAnswersMs = 200;
const longestWaitMs = 30_000;

export class Feed {
  /** By the number under which the page and the server know each subscription. */
  readonly #held = new Map<number, Held>();
  readonly #watchers = new Set<() => void>();
  #state: "opening" | "open" | "closed" = "closed";
  #socket: WebSocket | null = null;
  #isNew = true;
  #isSigningIn = false;
  #nextId = 1;
  #failures = 0;
  #retryTimer = 0;
  #silenceTimer = 0;

  constructor() {
    document.addEventListener("visibilitychange", () => {
      if (document.hidden) this.#end();
      else if (this.#watchers.size > 0) this.open();
    });
  }

  /** While the socket is `opening`, callers can wait for it; while it is `closed`, they have to use HTTP. */
  get state(): "opening" | "open" | "closed" {
    return this.#state;
  }

  /** Calls `watcher` each time the socket opens or closes, until the returned function is called. */
  watch(watcher: () => void): () => void {
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }

  /** Opens the socket without waiting for a pending retry. Does nothing if it is open or opening. */
  open(): void {
    if (this.#state !== "closed") return;
    clearTimeout(this.#retryTimer);
    this.#state = "opening";
    if (this.#isNew) this.#retryTimer = window.setTimeout(() => this.#connect(), firstAnswersMs);
    else this.#connect();
    this.#isNew = false;
  }

  /**
   * Runs a sign-in of a page that has a session. That ends the old session before the new cookie arrives, and a handshake
   * in between would be refused. So one that is under way ends first, and no other begins meanwhile.
   */
  async duringSignIn(signIn: () => Promise<void>): Promise<void> {
    this.#isSigningIn = true;
    try {
      const socket = this.#socket;
      if (socket?.readyState === WebSocket.CONNECTING)
        await new Promise((resolve) => ["open", "close"].forEach((type) => socket.addEventListener(type, resolve)));
      await signIn();
    } finally {
      this.#isSigningIn = false;
    }
  }

  #connect(): void {
    if (this.#isSigningIn) {
      this.#retryTimer = window.setTimeout(() => this.#connect(), firstAnswersMs);
      return;
    }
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

  /**
   * Subscribes to a REST address. Call it only while the socket is open; all subscriptions end when the socket closes.
   * `onNews` is called for each new answer, and also when the server confirms the old one.
   */
  follow(address: string, onNews: () => void): Followed {
    const id = this.#nextId++;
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

  /** Handles a message of the server: a whole answer, a change, or `checked`, which confirms the answers held here. */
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

  /** Notes that the stored answer was still true at `atMs`, advances the ages in it, and tells its subscriber. */
  #renew(id: number, atMs: number): void {
    const held = this.#held.get(id);
    if (held === undefined || held.value === null) return;
    held.value = aged(held.value, atMs - held.atMs);
    held.atMs = atMs;
    held.onNews();
  }

  /** Gives the socket up when it stays silent for so long. */
  #listen(waitMs: number): void {
    clearTimeout(this.#silenceTimer);
    this.#silenceTimer = window.setTimeout(() => this.#lose(), waitMs);
  }

  /** Closes a socket that has failed, and tries again after a pause that doubles with each failure. */
  #lose(): void {
    this.#end();
    if (document.hidden) return;
    const waitMs = Math.min(longestWaitMs, 1_000 * 2 ** this.#failures++);
    this.#retryTimer = window.setTimeout(() => this.open(), waitMs);
  }

  #end(): void {
    const socket = this.#socket;
    this.#socket = null;
    clearTimeout(this.#silenceTimer);
    clearTimeout(this.#retryTimer);
    this.#held.clear();
    if (this.#state !== "closed") this.#tell("closed");
    socket?.close();
  }

  #tell(state: "open" | "closed"): void {
    this.#state = state;
    this.#watchers.forEach((watcher) => watcher());
  }
}
