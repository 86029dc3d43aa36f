/**
 * Finds the entries that the cursor of `--watch` passes over. A cursor holds an entry number for each bolt, and a bolt
 * that was restored uses numbers a second time. So a bolt that may have been stopped is read once by time.
 */
import type { EntryJson } from "../../admin-api/verbs/journal.ts";
import type { Answer } from "../session.ts";

type Page = Answer<"events">;

/** Reads a page of one bolt's entries from a moment on, the oldest first. */
export type ReadSince = (bolt: string, sinceMs: number, cursor: string | null) => Promise<Page>;

/** A watch that had no answer for so long was suspended, and may have missed that a bolt was away. */
const suspendedMs = 15_000;

export class CatchingUp {
  readonly #read: ReadSince;
  readonly #nowMs: () => number;
  /** An entry up to this time is no news. */
  readonly #beginMs: number;
  /** By bolt, the time of the newest entry that was handed out. */
  readonly #newestMs = new Map<string, number>();
  /** The hashes of the entries that were read by time, and that the cursor may still bring. */
  readonly #ahead = new Set<string>();
  /** The bolts that have answered every time since they were last read in full. */
  #steady: ReadonlySet<string>;
  #answeredMs: number;

  constructor(first: Page, beginMs: number, read: ReadSince, nowMs: () => number) {
    this.#read = read;
    this.#nowMs = nowMs;
    this.#beginMs = beginMs;
    this.#steady = new Set(liveIn(first));
    this.#answeredMs = nowMs();
    this.#note(first.entries);
  }

  /** Any bolt may be restored while the asked server does not answer. */
  onFailure(): void {
    this.#steady = new Set();
  }

  /** The page with the entries that its cursor has passed over, and without those that were handed out before. */
  async complete(page: Page): Promise<Page> {
    if (this.#nowMs() - this.#answeredMs > suspendedMs) this.onFailure();
    const steady = new Set(liveIn(page));
    const found: EntryJson[] = [];
    for (const bolt of liveIn(page).filter((one) => !this.#steady.has(one))) {
      const entries = await this.#sinceNewest(bolt);
      if (entries === null) steady.delete(bolt);
      for (const entry of entries ?? []) found.push(entry);
    }
    const listed = page.entries.filter(({ hash }) => !this.#ahead.delete(hash));
    const hashes = new Set(listed.map(({ hash }) => hash));
    const missed = found.filter(({ hash }) => !hashes.has(hash));
    for (const { hash } of missed) this.#ahead.add(hash);
    const entries = missed.length === 0 ? listed : [...listed, ...missed].sort(byTime);
    this.#note(entries);
    this.#steady = steady;
    this.#answeredMs = this.#nowMs();
    return { ...page, entries };
  }

  /** Null if the bolt is away again. */
  async #sinceNewest(bolt: string): Promise<EntryJson[] | null> {
    const sinceMs = Math.max(this.#beginMs, this.#newestMs.get(bolt) ?? 0) + 1;
    const entries: EntryJson[] = [];
    let cursor: string | null = null;
    do {
      const page: Page = await this.#read(bolt, sinceMs, cursor);
      if (!liveIn(page).includes(bolt)) return null;
      entries.push(...page.entries.filter((one) => one.bolt === bolt && one.superseded !== true));
      cursor = page.next;
    } while (cursor !== null);
    return entries;
  }

  #note(entries: readonly EntryJson[]): void {
    for (const { bolt, wallMs, superseded } of entries)
      if (superseded !== true) this.#newestMs.set(bolt, Math.max(wallMs, this.#newestMs.get(bolt) ?? 0));
  }
}

/** The bolts that have answered themselves. */
export function liveIn({ bolts }: Page): string[] {
  return bolts.flatMap(({ bolt, source }) => (source === "live" ? [bolt] : []));
}

function byTime(a: EntryJson, b: EntryJson): number {
  return a.wallMs - b.wallMs || a.seq - b.seq;
}
