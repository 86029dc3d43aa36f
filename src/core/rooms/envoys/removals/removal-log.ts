/**
 * The pages of the removal log that this bolt holds, as a set that only grows. A longer version of a page replaces the
 * shorter one. Two pages of which neither begins with the other are both kept, so no writer can take an entry back, and
 * a writer that was restored from a backup cannot fork anything (PL-103).
 *
 * The log may have millions of entries. They stay in the bytes of their pages, and are decoded when they are looked up.
 * The index is a hash table of their positions in one typed array.
 */
import {
  entryAt,
  entryEnd,
  headerOf,
  pageHeaderBytes,
  subjectAt,
  subjectOffset,
  writerOf,
  type Removal,
  type RemovalEntry,
  type RemovalPage,
  type TokenUse,
} from "../../../fleet-model/removal-page.ts";
import { compareHeights, comparePlacements } from "../../../fleet-model/placement.ts";
import { required } from "../../../kernel/assert.ts";
import { compareText, sorted } from "../../../kernel/collections.ts";
import { sha256Hex } from "../../../kernel/digest.ts";
import type { BoltId, EnvoyId, RowId } from "../../../kernel/id.ts";
import { removalLimits, type BucketDigest } from "../../../protocol/removals.ts";

export interface KnownRemoval extends Removal {
  readonly isUndone: boolean;
}

interface HeldPage {
  readonly page: RemovalPage;
  readonly id: string;
  readonly genesis: RowId;
}

/** The pages of one bucket, as slots by id. `digest` is null until it is needed. */
interface Bucket {
  readonly slots: Map<string, number>;
  digest: string | null;
}

/** A position in the index is `slot * slotSpan + offset`, and has 32 bits. No entry is at offset 0, so 0 means free. */
const slotSpan = 2 ** 14;
const slotsMax = 2 ** 18;
/** The size of a usual entry, from which the size of the index is guessed at a start. */
const usualEntryBytes = 70;
const none: readonly never[] = [];

export class RemovalLog {
  readonly #pages = new Map<number, HeldPage>();
  readonly #buckets = new Map<number, Bucket>();
  #digest: string | null = null;
  #index: Uint32Array = new Uint32Array(0);
  #entries = 0;

  constructor(pages: ReadonlyMap<number, RemovalPage> = new Map()) {
    let bytes = 0;
    for (const { payload } of pages.values()) bytes += payload.length;
    if (bytes > 0) this.#index = new Uint32Array(2 ** Math.ceil(Math.log2((2 * bytes) / usualEntryBytes)));
    for (const [slot, page] of pages) this.put(slot, page);
  }

  isEmpty(): boolean {
    return this.#pages.size === 0;
  }

  /** Whether a page can have this slot. */
  static hasSlot(slot: number): boolean {
    return slot < slotsMax;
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
    const relatives = this.#positions(wordAt(payload, pageHeaderBytes))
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
    const id = sha256Hex(payload, 32);
    this.#pages.set(slot, { page, id, genesis: headerOf(payload).genesis });
    this.#changedBucket(id).slots.set(id, slot);
    const from = before?.page.payload.length ?? pageHeaderBytes;
    for (let at = from; at < payload.length; at = entryEnd(payload, at)) {
      if (4 * ++this.#entries > 3 * this.#index.length) this.#grow();
      this.#insert(wordAt(payload, at), slot * slotSpan + at);
    }
    return from;
  }

  /** Replaces pages by others that need not resemble them. */
  replace(pages: ReadonlyMap<number, RemovalPage>): void {
    const all = new Map([...this.pages(), ...pages]);
    this.#pages.clear();
    this.#buckets.clear();
    this.#index.fill(0);
    this.#entries = 0;
    for (const [slot, page] of all) this.put(slot, page);
  }

  /** The removals of an envoy, the highest first. */
  removalsOf(envoy: EnvoyId): readonly KnownRemoval[] {
    const entries = this.#about(envoy, null);
    if (entries.length === 0) return none;
    const isUndone = ({ last }: Removal): boolean =>
      entries.some((entry) => entry.type === "undoing" && compareHeights(entry, last) === 0);
    return entries
      .flatMap((entry) => (entry.type === "removal" ? [{ ...entry, isUndone: isUndone(entry) }] : []))
      .sort((a, b) => comparePlacements(b.last, a.last) || Number(b.isFinal) - Number(a.isFinal));
  }

  isRevoked(token: string): boolean {
    return this.#about(token, null).some(({ type }) => type === "revocation");
  }

  /** The uses of a token that this bolt has logged. */
  usesOf(token: string, bolt: BoltId): readonly TokenUse[] {
    return this.#about(token, bolt).filter((entry) => entry.type === "use");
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
  #about(subject: string, writer: BoltId | null): readonly RemovalEntry[] {
    if (this.#entries === 0) return none;
    return this.#positions(Number.parseInt(subject.slice(0, 8), 16)).flatMap((position) => {
      const { payload } = this.page(slotOf(position));
      const at = position % slotSpan;
      if (subjectAt(payload, at) !== subject || (writer !== null && writerOf(payload) !== writer)) return [];
      return entryAt(payload, at) ?? [];
    });
  }

  /** The positions of the entries whose subjects begin with these 32 bits, in rising order. */
  #positions(word: number): number[] {
    const found: number[] = [];
    const mask = this.#index.length - 1;
    for (let cell = word & mask; ; cell = (cell + 1) & mask) {
      const position = this.#index[cell] ?? 0;
      if (position === 0) return found.sort((a, b) => a - b);
      if (this.#wordOf(position) === word) found.push(position);
    }
  }

  #insert(word: number, position: number): void {
    const mask = this.#index.length - 1;
    let cell = word & mask;
    while (this.#index[cell] !== 0) cell = (cell + 1) & mask;
    this.#index[cell] = position;
  }

  #grow(): void {
    const before = this.#index;
    this.#index = new Uint32Array(Math.max(16, 2 * before.length));
    for (const position of before) if (position !== 0) this.#insert(this.#wordOf(position), position);
  }

  #wordOf(position: number): number {
    return wordAt(this.page(slotOf(position)).payload, position % slotSpan);
  }

  /** The bucket of this id, whose digest is about to change. */
  #changedBucket(id: string): Bucket {
    const bucket = this.#buckets.get(bucketOf(id)) ?? { slots: new Map(), digest: null };
    this.#buckets.set(bucketOf(id), bucket);
    bucket.digest = null;
    this.#digest = null;
    return bucket;
  }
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
