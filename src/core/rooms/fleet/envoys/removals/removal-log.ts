/**
 * The pages of the removal log that this bolt holds, as a set that only grows. A longer version of a page replaces the
 * shorter one. Two pages of which neither begins with the other are both kept, so no writer can take an entry back, and
 * a writer that was restored from a backup cannot fork anything (PL-103).
 *
 * The log may have millions of entries. They stay in the bytes of their pages, and are decoded when they are looked up.
 * The index has their positions; see entry-index.ts.
 */
import {
  entryAt,
  entryEnd,
  headerOf,
  pageHeaderBytes,
  subjectAt,
  subjectOffset,
  type Removal,
  type RemovalEntry,
  type RemovalPage,
  type TokenUse,
} from "../../../../fleet-model/removal-page.ts";
import { comparePlacements, type Placement } from "../../../../fleet-model/placement.ts";
import { required } from "../../../../kernel/assert.ts";
import { compareText, sorted } from "../../../../kernel/collections.ts";
import { sha256Hex } from "../../../../kernel/digest.ts";
import type { BoltId, EnvoyId, RowId } from "../../../../kernel/id.ts";
import { removalLimits, type BucketDigest } from "../../../../protocol/removals.ts";
import { EntryIndex } from "./entry-index.ts";
import { isEphemeral, subjectOf, tokenPatternOf } from "../../../../pattern/ephemeral.ts";
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";

export interface KnownRemoval extends Removal {
  /** The bolt that has signed it. */
  readonly writer: BoltId;
  /** The bolts that have signed an undoing of it. */
  readonly undoneBy: readonly BoltId[];
}

interface HeldPage {
  readonly page: RemovalPage;
  readonly id: string;
  readonly genesis: RowId;
  readonly writer: BoltId;
}

interface SignedEntry {
  readonly entry: RemovalEntry;
  readonly writer: BoltId;
}

/** The pages of one bucket, as slots by id. `digest` is null until it is needed. */
interface Bucket {
  readonly slots: Map<string, number>;
  digest: string | null;
}

/** A position in the index is `slot * slotSpan + offset`, and has 32 bits. */
const slotSpan = 2 ** 14;
const slotsMax = 2 ** 18;
/** One writer gets a quarter of the slots, so that it cannot keep the others from logging. */
export const writerPagesMax: number = slotsMax / 4;
const none: readonly never[] = [];

export class RemovalLog {
  readonly #pages = new Map<number, HeldPage>();
  readonly #buckets = new Map<number, Bucket>();
  #digest: string | null = null;
  readonly #pageCounts = new Map<BoltId, number>();
  #index: EntryIndex;

  constructor(pages: ReadonlyMap<number, RemovalPage> = new Map()) {
    this.#index = indexFor(pages);
    for (const [slot, page] of pages) this.put(slot, page);
  }

  isEmpty(): boolean {
    return this.#pages.size === 0;
  }

  /** Whether a page of this writer can have this slot. */
  hasRoom(slot: number, writer: BoltId): boolean {
    return this.#pages.has(slot) || (slot < slotsMax && (this.#pageCounts.get(writer) ?? 0) < writerPagesMax);
  }

  /** All pages by slot, in the order of the slots. */
  pages(): Map<number, RemovalPage> {
    return new Map(sorted(this.#pages, ([a], [b]) => a - b).map(([slot, { page }]) => [slot, page]));
  }

  page(slot: number): RemovalPage {
    return required(this.#pages.get(slot), "no page has this slot").page;
  }

  /** The slots of the pages that were written in another spanner. */
  slotsOutside(genesis: RowId): number[] {
    return [...this.#pages].flatMap(([slot, held]) => (held.genesis === genesis ? [] : [slot])).sort((a, b) => a - b);
  }

  /** How a page relates to the set: it adds nothing, is new, or is a longer version of the page in this slot. */
  placeOf({ payload }: RemovalPage): "held" | "new" | number {
    const relatives = this.#index
      .find(wordAt(payload, pageHeaderBytes))
      .flatMap((position) => (position % slotSpan === pageHeaderBytes ? [slotOf(position)] : []))
      .filter((slot) => beginAlike(this.page(slot).payload, payload));
    if (relatives.some((slot) => this.page(slot).payload.length >= payload.length)) return "held";
    return relatives.length === 0 ? "new" : Math.min(...relatives);
  }

  /** Puts a page into a free slot, or in the place of a shorter version. Returns where its new entries begin. */
  put(slot: number, page: RemovalPage): number {
    const { payload } = page;
    const before = this.#pages.get(slot);
    if (before !== undefined) this.#changedBucket(before.id).slots.delete(before.id);
    const id = pageIdOf(page);
    const { genesis, writer } = headerOf(payload);
    if (before === undefined) this.#pageCounts.set(writer, (this.#pageCounts.get(writer) ?? 0) + 1);
    this.#pages.set(slot, { page, id, genesis, writer });
    this.#changedBucket(id).slots.set(id, slot);
    const from = before?.page.payload.length ?? pageHeaderBytes;
    for (let at = from; at < payload.length; at = entryEnd(payload, at))
      this.#index.add(wordAt(payload, at), slot * slotSpan + at);
    return from;
  }

  /** Replaces pages by others that need not resemble them. */
  replace(pages: ReadonlyMap<number, RemovalPage>): void {
    const all = new Map([...this.pages(), ...pages]);
    this.#pages.clear();
    this.#buckets.clear();
    this.#pageCounts.clear();
    this.#index = indexFor(all);
    for (const [slot, page] of all) this.put(slot, page);
  }

  /** The removals of an envoy, the highest first. */
  removalsOf(envoy: EnvoyId): readonly KnownRemoval[] {
    const entries = this.#about(envoy, null);
    if (entries.length === 0) return none;
    const undoers = new Map<string, BoltId[]>();
    for (const { entry, writer } of entries) {
      if (entry.type !== "undoing") continue;
      const others = undoers.get(heightKey(entry)) ?? none;
      if (!others.some((bolt) => bolt === writer)) undoers.set(heightKey(entry), [...others, writer]);
    }
    return entries
      .flatMap(({ entry, writer }) =>
        entry.type === "removal" ? [{ ...entry, writer, undoneBy: undoers.get(heightKey(entry.last)) ?? none }] : [],
      )
      .sort((a, b) => comparePlacements(b.last, a.last) || Number(b.isFinal) - Number(a.isFinal));
  }

  isRevoked(token: string): boolean {
    return this.#about(token, null).some(({ entry }) => entry.type === "revocation");
  }

  hasBan(nameOrPattern: string): boolean {
    return this.#about(subjectOf(nameOrPattern), null).some(({ entry }) => entry.type === "ban");
  }

  isBanned(key: FleetKey): boolean {
    const pattern = this.isEmpty() ? null : tokenPatternOf(key.hostname);
    return pattern !== null && (this.hasBan(pattern) || this.hasBan(key.hostname)) && isEphemeral(key);
  }

  /** The uses of a token that this bolt has logged. */
  usesOf(token: string, bolt: BoltId): readonly TokenUse[] {
    return this.#about(token, bolt).flatMap(({ entry }) => (entry.type === "use" ? [entry] : []));
  }

  /** The uses of a token that any bolt has logged. */
  allUsesOf(token: string): readonly (TokenUse & { readonly writer: BoltId })[] {
    return this.#about(token, null).flatMap(({ entry, writer }) =>
      entry.type === "use" ? [{ ...entry, writer }] : [],
    );
  }

  /** The digest of all pages. */
  digest(): string {
    this.#digest ??= sha256Hex(
      this.bucketDigests().reduce((all, { digest }) => all + digest, ""),
      32,
    );
    return this.#digest;
  }

  /** The digests of the buckets that have pages, in their order. */
  bucketDigests(): readonly BucketDigest[] {
    return sorted(this.#buckets, ([a], [b]) => a - b).flatMap(([bucket, held]) => {
      if (held.slots.size === 0) return [];
      held.digest ??= sha256Hex(this.idsIn(bucket).join(""), 32);
      return [{ bucket, digest: held.digest }];
    });
  }

  /** The ids of the pages in a bucket, in their order. */
  idsIn(bucket: number): readonly string[] {
    return sorted(this.#buckets.get(bucket)?.slots.keys() ?? [], compareText);
  }

  pageWithId(id: string): RemovalPage {
    return this.page(required(this.#buckets.get(bucketOf(id))?.slots.get(id), "no page has this id"));
  }

  /** The entries about a subject, of one writer or of all. Their order is that of their positions. */
  #about(subject: string, only: BoltId | null): readonly SignedEntry[] {
    if (this.isEmpty()) return none;
    return this.#index.find(Number.parseInt(subject.slice(0, 8), 16)).flatMap((position) => {
      const { page, writer } = required(this.#pages.get(slotOf(position)), "an entry is in no page");
      const at = position % slotSpan;
      if (subjectAt(page.payload, at) !== subject || (only !== null && writer !== only)) return [];
      const entry = entryAt(page.payload, at);
      return entry === null ? [] : [{ entry, writer }];
    });
  }

  /** The bucket of this id, whose digest is about to change. */
  #changedBucket(id: string): Bucket {
    const bucket = this.#buckets.getOrInsertComputed(bucketOf(id), () => ({ slots: new Map(), digest: null }));
    bucket.digest = null;
    this.#digest = null;
    return bucket;
  }
}

export function pageIdOf({ payload }: RemovalPage): string {
  return sha256Hex(payload, 32);
}

/** The fence and generation of a placement, as a key for maps. */
export function heightKey({ fence, generation }: Omit<Placement, "owner">): string {
  return `${fence} ${generation}`;
}

/** An empty index with room for the entries of these pages. */
function indexFor(pages: ReadonlyMap<number, RemovalPage>): EntryIndex {
  let entries = 0;
  for (const { payload } of pages.values())
    for (let at = pageHeaderBytes; at < payload.length; at = entryEnd(payload, at)) entries++;
  return new EntryIndex(entries);
}

function bucketOf(id: string): number {
  return Number.parseInt(id.slice(0, 2), 16) % removalLimits.buckets;
}

function slotOf(position: number): number {
  return Math.floor(position / slotSpan);
}

/** The first 32 bits of the subject of the entry at `at`. Subjects are keys and hashes, so these are spread evenly. */
function wordAt(payload: Uint8Array, at: number): number {
  let word = 0;
  for (let byte = 0; byte < 4; byte++) word = word * 256 + (payload[at + subjectOffset + byte] ?? 0);
  return word;
}

/** Whether the shorter bytes are the beginning of the longer ones. */
function beginAlike(a: Uint8Array, b: Uint8Array): boolean {
  for (let at = Math.min(a.length, b.length) - 1; at >= 0; at--) if (a[at] !== b[at]) return false;
  return true;
}
