/**
 * Asks the system's resolver for the addresses of names. It keeps no answer, and sets no time limit: the resolver has its
 * own, and a shorter one would throw away the answer of the second name server without freeing the thread that waits.
 *
 * Node has two threads for look-ups, and cannot take one back. So look-ups wait here, where they can be given up:
 * - All who want the same name at once share one look-up.
 * - Names whose last look-up hung and failed share one of the threads.
 * - Any other name that finds no thread is also asked for in a process of its own.
 */
import { execFile } from "node:child_process";
import { lookup } from "node:dns";
import { isIP } from "node:net";

export interface Resolver {
  /** Takes one of the threads until it settles. */
  inThread(name: string): Promise<readonly string[]>;
  /** Takes no thread. It gives no address if it fails, and does not say why. */
  inProcess(name: string, cancel: AbortSignal): Promise<readonly string[]>;
}

interface Lookup {
  readonly name: string;
  readonly waiters: Set<(outcome: readonly string[] | Error) => void>;
  /** Null while it waits for a thread. */
  thread: "ordinary" | "for dead names" | null;
  /** Ends its process, or its wait for one. */
  stopProcess?: () => void;
}

const threads = 2;
const processesMax = 16;
const deadNamesMax = 4_096;

export class NameLookups {
  readonly #resolver: Resolver;
  readonly #slowMs: number;
  /** In the order in which they were asked for. */
  readonly #open = new Map<string, Lookup>();
  readonly #dead = new Set<string>();
  #processes = 0;

  /** A look-up, or the wait for a thread, counts as slow after `slowMs`. */
  constructor(resolver: Resolver, slowMs: number) {
    this.#resolver = resolver;
    this.#slowMs = slowMs;
  }

  /** The addresses in the system's order. Rejects with the system's error, or with the reason of `cancel`. */
  addressesOf(name: string, cancel: AbortSignal): Promise<readonly string[]> {
    if (cancel.aborted) return Promise.reject(cancel.reason as Error);
    if (isIP(name) !== 0) return Promise.resolve([name]);
    const shared = this.#open.getOrInsertComputed(name, () => ({ name, waiters: new Set(), thread: null }));
    return new Promise((resolve, reject) => {
      const settle = (outcome: readonly string[] | Error): void => {
        cancel.removeEventListener("abort", giveUp);
        shared.waiters.delete(settle);
        if (shared.waiters.size === 0 && shared.thread === null) this.#close(shared);
        if (outcome instanceof Error) reject(outcome);
        else resolve(outcome);
      };
      const giveUp = (): void => settle(cancel.reason as Error);
      cancel.addEventListener("abort", giveUp);
      shared.waiters.add(settle);
      this.#fillThreads();
      if (shared.thread === null && !this.#dead.has(name) && !shared.stopProcess) this.#askProcessSoon(shared);
    });
  }

  #fillThreads(): void {
    const all = [...this.#open.values()];
    const running = all.filter(({ thread }) => thread !== null);
    if (running.length >= threads) return;
    const takesDead = running.every(({ thread }) => thread === "ordinary");
    const next = all.find(({ name, thread }) => thread === null && (takesDead || !this.#dead.has(name)));
    if (next === undefined) return;
    next.thread = this.#dead.has(next.name) ? "for dead names" : "ordinary";
    void this.#askThread(next);
    this.#fillThreads();
  }

  async #askThread(asked: Lookup): Promise<void> {
    const beganMs = performance.now();
    const outcome = await this.#resolver.inThread(asked.name).catch((error: Error) => error);
    if (this.#dead.size >= deadNamesMax) this.#dead.clear();
    if (outcome instanceof Error && performance.now() - beganMs >= this.#slowMs) this.#dead.add(asked.name);
    else this.#dead.delete(asked.name);
    this.#close(asked);
    for (const settle of asked.waiters) settle(outcome);
    this.#fillThreads();
  }

  #askProcessSoon(asked: Lookup): void {
    const timer = setTimeout(() => {
      if (asked.thread !== null) return;
      if (this.#processes >= processesMax) this.#askProcessSoon(asked);
      else void this.#askProcess(asked);
    }, this.#slowMs);
    asked.stopProcess = () => clearTimeout(timer);
  }

  /** Only addresses end the wait. The cause of a failure is left to the thread. */
  async #askProcess(asked: Lookup): Promise<void> {
    const cancel = new AbortController();
    asked.stopProcess = () => cancel.abort();
    this.#processes++;
    const addresses = await this.#resolver.inProcess(asked.name, cancel.signal).catch(() => []);
    this.#processes--;
    if (addresses.length > 0) for (const settle of asked.waiters) settle(addresses);
  }

  #close({ name, stopProcess }: Lookup): void {
    this.#open.delete(name);
    stopProcess?.();
  }
}

/** `getent` asks the same resolver as Node does. Where it is missing, names wait for a thread. */
export const systemResolver: Resolver = {
  inThread: (name) =>
    new Promise((resolve, reject) => {
      lookup(name, { all: true }, (error, found) =>
        error === null ? resolve(found.map(({ address }) => address)) : reject(error),
      );
    }),
  inProcess: (name, signal) =>
    new Promise((resolve) => {
      execFile("/usr/bin/getent", ["ahosts", "--", name], { signal }, (error, lines) => {
        const firstWords = error === null ? lines.split("\n").map((line) => line.split(" ")[0] ?? "") : [];
        resolve([...new Set(firstWords)].filter((word) => isIP(word) !== 0));
      });
    }),
};

/** The threads belong to the process, so all its look-ups go through here. */
export const nameLookups = new NameLookups(systemResolver, 250);
