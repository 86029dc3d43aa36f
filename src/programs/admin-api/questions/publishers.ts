/**
 * Finds the person who published a version or halted its rollout, for the field `by`. Both name only their bolt. The
 * journal of that bolt has the order, and other bolts keep its entries when it is gone.
 */
import { setTimeout } from "node:timers/promises";
import { journalLimits, type EntryReport } from "../../../core/protocol/journal.ts";
import { inTurns } from "../access/makers.ts";
import type { AskBolt } from "../server-parts.ts";
import type { ListedVersionJson } from "../verbs/policy.ts";

/** A halt is sought like a version without a row and a tree. */
type Version = Pick<ListedVersionJson, "row" | "author" | "version" | "tree" | "wallMs"> & { readonly isHalt?: true };

/** A search that finds nothing is repeated after a pause, which doubles from the first of these to the second. */
const pausesMs = { first: 2_000, longest: 300_000 } as const;
/** An answer waits so long for the names. The history is in memory, and must not wait for a disk that hangs. */
const namesWaitMs = 5_000;
const pagesMax = 20;
/** An order is journaled with its version. This allows for a clock that was set in between. */
const journaledWithinMs = 86_400_000;
const rememberedMax = 10_000;

/** Caches the names, because pages ask for the history every second and each search reads a whole journal. */
export class Publishers {
  readonly #ask: AskBolt;
  readonly #known = new Map<string, { readonly by: string | null; readonly pauseMs: number; readonly atMs: number }>();
  readonly #waitMs: number;
  /** While a search is under way: resolves when it ends, or has been waited for long enough. */
  #searching: Promise<void> | null = null;

  constructor(ask: AskBolt, waitMs: number = namesWaitMs) {
    this.#ask = ask;
    this.#waitMs = waitMs;
  }

  /** The versions with `by`, which is null where no journal that can be read says it. */
  async addTo<One extends Version>(versions: readonly One[]): Promise<(One & { by: string | null })[]> {
    // One search at a time; it may find these versions too.
    if (this.#searching !== null) await this.#searching;
    if (this.#known.size > rememberedMax) this.#known.clear();
    const due = versions.filter((one) => {
      const known = this.#known.get(idOf(one));
      return known === undefined || (known.by === null && performance.now() >= known.atMs + known.pauseMs);
    });
    if (due.length > 0 && this.#searching === null) {
      const search = this.#searchAll(due).finally(() => (this.#searching = null));
      await (this.#searching = Promise.race([search, setTimeout(this.#waitMs, undefined, { ref: false })]));
    }
    return versions.map((one) => ({ ...one, by: this.#known.get(idOf(one))?.by ?? null }));
  }

  async halterOf({ bolt, wallMs }: { readonly bolt: string; readonly wallMs: number }): Promise<string | null> {
    const [halt] = await this.addTo([{ row: null, author: bolt, version: 0, tree: "", wallMs, isHalt: true }]);
    return halt?.by ?? null;
  }

  async #searchAll(versions: readonly Version[]): Promise<void> {
    const of = (bolt: string | null): Version[] => versions.filter(({ author }) => author === bolt);
    await inTurns([...new Set(versions.map(({ author }) => author))], (bolt) => this.#search(bolt, of(bolt)));
  }

  /** Reads the orders of one bolt backwards from the newest of these versions, until it has those of all. */
  async #search(bolt: string | null, versions: readonly Version[]): Promise<void> {
    const filter = {
      bolt,
      kind: "order",
      verb: versions[0]?.isHalt ? "rollout-halt" : "policy",
      result: "done",
      actor: null,
      sinceMs: null,
      beforeMs: Math.floor(Math.max(...versions.map(({ wallMs }) => wallMs))) + journaledWithinMs,
    } as const;
    // The detail of an order ends with the digest of its policy.
    const byTree = new Map(versions.map(({ tree }): [string, EntryReport[]] => [tree, []]));
    const orderOf = (version: Version): EntryReport | undefined =>
      byTree.get(version.tree)?.find((one) => isOrderOf(version, one));
    let cursor: string | null = null;
    for (let pages = 0; pages < pagesMax; pages++) {
      const page = await this.#ask("journal", {
        type: "journal-list",
        ...filter,
        isForward: false,
        limit: journalLimits.page,
        cursor,
      });
      if (page.type !== "journal-entries") break;
      for (const entry of page.entries) byTree.get(entry.detail.split(" ").at(-1) ?? "")?.push(entry);
      cursor = page.next;
      if (cursor === null || versions.every((one) => orderOf(one) !== undefined)) break;
    }
    for (const version of versions) {
      const last = this.#known.get(idOf(version))?.pauseMs;
      const pauseMs = last === undefined ? pausesMs.first : Math.min(2 * last, pausesMs.longest);
      this.#known.set(idOf(version), { by: orderOf(version)?.actor?.name ?? null, pauseMs, atMs: performance.now() });
    }
  }
}

function idOf({ row, version, wallMs }: Version): string {
  return row ?? `${version} ${wallMs}`;
}

/**
 * A publish of the live policy again names its row too, but has no detail. A standalone server writes no row, and when
 * it founds a spanner or gets a standby, its last version becomes the first row without another order.
 */
function isOrderOf({ row, wallMs, isHalt }: Version, entry: EntryReport): boolean {
  if (isHalt) return entry.wallMs === Math.floor(wallMs);
  return entry.row === null
    ? entry.wallMs <= wallMs && (row !== null || entry.wallMs === Math.floor(wallMs))
    : entry.row === row;
}
