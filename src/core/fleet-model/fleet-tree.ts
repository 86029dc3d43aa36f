/**
 * The list of one bolt's envoys, in a form that bolts can compare and copy piece by piece. The rows are sorted by
 * hostname and cut into chunks of at most 64. Each chunk has a digest, and the root is a hash over all digests. A tree
 * is immutable; a changed one shares all equal chunks, so old versions cost little memory (FT-2).
 *
 * Chunk boundaries depend on the rows alone, so equal fleets have equal roots whatever their history. The rows are
 * first cut into "segments": a new one begins at each envoy whose public key ends in the byte 00, 01 or 02. Each
 * segment is then cut into chunks of 64 rows. So a change affects only the chunks of its own segment.
 *
 * The "place" of a row is its index among all rows.
 */
import { required } from "../kernel/assert.ts";
import { Writer } from "../kernel/bytes.ts";
import { shortDigest } from "../kernel/digest.ts";
import { countLeading, memoized, sorted } from "../kernel/collections.ts";
import type { EnvoyId } from "../kernel/id.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { compareKeys, isMoved, isServedRow, type FleetKey, type FleetRow } from "./fleet-row.ts";
import { compareHeights } from "./placement.ts";

export const chunkRowsMax = 64;

/** The change of one row. `before` is null for a new row, `after` for a removed one. */
export interface RowChange {
  readonly before: FleetRow | null;
  readonly after: FleetRow | null;
}

/** Some or all rows of a chunk. */
export interface ChunkPart {
  readonly chunk: Chunk;
  readonly rows: readonly FleetRow[];
}

const chunkDomain = encodeUtf8("vigo.fleet-chunk.1\0");
const rootDomain = encodeUtf8("vigo.fleet-root.1\0");

/** Shared by the many chunks without rows of some kind. */
const none: readonly FleetRow[] = [];
const orNone = (rows: readonly FleetRow[]): readonly FleetRow[] => (rows.length === 0 ? none : rows);

/** One or more ordered rows; immutable. */
export class Chunk {
  readonly rows: readonly FleetRow[];
  #digest: string | null = null;
  #moved: readonly FleetRow[] | null = null;
  #takenOut: readonly FleetRow[] | null = null;
  #hostnames: string | null = null;

  constructor(rows: readonly FleetRow[]) {
    this.rows = rows;
  }

  /** 32 hex digits; computed on first use. */
  digest(): string {
    this.#digest ??= chunkDigest(this.rows);
    return this.#digest;
  }

  /** Rows of envoys that have been at another bolt; computed on first use. */
  moved(): readonly FleetRow[] {
    return (this.#moved ??= orNone(this.rows.filter(isMoved)));
  }

  /** Rows of envoys that were taken out, which have a higher placement than the envoy's last; computed on first use. */
  takenOut(): readonly FleetRow[] {
    return (this.#takenOut ??= orNone(this.moved().filter((row) => !isServedRow(row))));
  }

  /** Whether any hostname contains `part`. All are joined on first use, because one text is faster to search. */
  hasInHostname(part: string): boolean {
    this.#hostnames ??= this.rows.map(({ hostname }) => hostname).join(" ");
    return this.#hostnames.includes(part);
  }

  first(): FleetRow {
    return required(this.rows[0], "a chunk without rows");
  }
}

/** Digest of a chunk with these rows. */
export function chunkDigest(rows: readonly FleetRow[]): string {
  const writer = new Writer().fixed(chunkDomain);
  for (const { digest } of rows) writer.hex(digest);
  return shortDigest(writer);
}

/** The root, 32 hex digits, of a fleet with `size` rows in chunks of these digests. */
export function rootOf(size: number, digests: readonly string[]): string {
  const writer = new Writer().fixed(rootDomain).varint(size);
  for (const digest of digests) writer.hex(digest);
  return shortDigest(writer);
}

/** A fleet finds its rows by hostname, and an envoy may have been renamed since. The first call reads all rows. */
export const servedRowsOf = memoized(
  (fleet: FleetTree): ReadonlyMap<EnvoyId, FleetRow> =>
    new Map([...fleet.rows()].filter(isServedRow).map((row) => [row.envoy, row])),
);

/**
 * The same for the rows of envoys that have moved, which every renamed one has. The last fleet of a dead bolt may have an
 * envoy under two hostnames, and then the higher row counts.
 */
export const movedRowsOf = memoized((fleet: FleetTree): ReadonlyMap<EnvoyId, FleetRow> => {
  const rows = new Map<EnvoyId, FleetRow>();
  for (const row of fleet.chunks.flatMap((chunk) => chunk.moved()))
    if (compareHeights(row, rows.get(row.envoy) ?? row) >= 0) rows.set(row.envoy, row);
  return rows;
});

export class FleetTree {
  static readonly empty: FleetTree = new FleetTree([]);

  readonly chunks: readonly Chunk[];
  readonly size: number;
  #root: string | null = null;
  /** Places at which the chunks begin; computed on first use. */
  #starts: readonly number[] | null = null;

  private constructor(chunks: readonly Chunk[]) {
    this.chunks = chunks;
    let size = 0;
    for (const { rows } of chunks) size += rows.length;
    this.size = size;
  }

  /** The tree of rows in any order; of two with the same key the later counts. */
  static of(rows: Iterable<FleetRow>): FleetTree {
    const builder = new Builder();
    let last: FleetRow | null = null;
    for (const row of sorted(rows, compareKeys)) {
      if (last !== null && compareKeys(last, row) !== 0) builder.push(last);
      last = row;
    }
    if (last !== null) builder.push(last);
    return new FleetTree(builder.finish());
  }

  /** The tree of received chunks; null when their boundaries are wrong. */
  static ofChunks(chunks: readonly Chunk[]): FleetTree | null {
    let before: Chunk | null = null;
    for (const chunk of chunks) {
      if (!follows(chunk, before)) return null;
      before = chunk;
    }
    return new FleetTree([...chunks]);
  }

  /** 32 hex digits; computed on first use. */
  root(): string {
    this.#root ??= rootOf(this.size, this.digests());
    return this.#root;
  }

  /** The digests of all chunks in order. */
  digests(): readonly string[] {
    return this.chunks.map((chunk) => chunk.digest());
  }

  get(key: FleetKey): FleetRow | undefined {
    const { rows } = this.chunks[this.chunkOf(key)] ?? { rows: [] };
    return rows.find((row) => row.envoy === key.envoy && row.hostname === key.hostname);
  }

  /** The rows with this hostname. */
  *named(hostname: Hostname): Generator<FleetRow, void, undefined> {
    // No key is empty, so this one comes before all of that hostname.
    for (const row of this.after({ hostname, envoy: "" as FleetRow["envoy"] })) {
      if (row.hostname !== hostname) return;
      yield row;
    }
  }

  /** The place of the row with this key; -1 without one. */
  placeOf(key: FleetKey): number {
    const chunk = this.chunkOf(key);
    const within = this.chunks[chunk]?.rows.findIndex((row) => compareKeys(row, key) === 0) ?? -1;
    return within < 0 ? -1 : required(this.#chunkStarts()[chunk], "a chunk without a start") + within;
  }

  rowAt(place: number): FleetRow | undefined {
    const starts = this.#chunkStarts();
    const chunk = countLeading(starts, (start) => start <= place) - 1;
    return this.chunks[chunk]?.rows[place - (starts[chunk] ?? 0)];
  }

  /** Rows after that key, or from the beginning, in order. */
  *after(key: FleetKey | null): Generator<FleetRow, void, undefined> {
    const start = key === null ? 0 : Math.max(0, this.chunkOf(key));
    for (let at = start; at < this.chunks.length; at++) {
      for (const row of this.chunks[at]?.rows ?? []) {
        if (key === null || at > start || compareKeys(row, key) > 0) yield row;
      }
    }
  }

  /** Chunk by chunk the rows after that key, or backwards those before it; without a key all of them. */
  *chunksFrom(key: FleetKey | null, isBackwards: boolean): Generator<ChunkPart, void, undefined> {
    const { chunks } = this;
    const step = isBackwards ? -1 : 1;
    const first = key !== null ? Math.max(0, this.chunkOf(key)) : isBackwards ? chunks.length - 1 : 0;
    for (let at = first, chunk = chunks[at]; chunk !== undefined; chunk = chunks[(at += step)]) {
      const all = isBackwards ? chunk.rows.toReversed() : chunk.rows;
      yield { chunk, rows: key === null || at !== first ? all : all.filter((row) => step * compareKeys(row, key) > 0) };
    }
  }

  rows(): Generator<FleetRow, void, undefined> {
    return this.after(null);
  }

  /**
   * The tree with these changes, at most one for each key. Segments with a change are rebuilt, and all others are
   * shared. `next` is the first change not yet applied, and `at` the first chunk not yet taken over.
   */
  with(changes: Iterable<RowChange>): FleetTree {
    const ordered = sorted(changes, (a, b) => compareKeys(keyOf(a), keyOf(b)));
    if (ordered.length === 0) return this;
    const builder = new Builder();
    let next = 0;
    let at = 0;
    while (next < ordered.length) {
      const from = this.#segmentStart(this.chunkOf(keyOf(required(ordered[next], "no change is left"))));
      const to = this.#segmentEnd(from);
      builder.keep(this.chunks.slice(at, from));
      const bound = this.chunks[to]?.first();
      const end = bound === undefined ? ordered.length : endBefore(ordered, next, bound);
      const rows = rowsOf(this.chunks.slice(from, to));
      for (const row of merged(rows, ordered.slice(next, end))) builder.push(row);
      [next, at] = [end, to];
    }
    builder.keep(this.chunks.slice(at));
    return new FleetTree(builder.finish());
  }

  /** The changes that lead from an earlier tree to this one. Rows are compared as objects, and shared chunks not at all. */
  changesSince(earlier: FleetTree): RowChange[] {
    const changes: RowChange[] = [];
    const old = new Cursor(earlier.chunks);
    const now = new Cursor(this.chunks);
    while (old.rows !== undefined || now.rows !== undefined) {
      const before = old.rows?.[old.at] ?? null;
      const after = now.rows?.[now.at] ?? null;
      const order = before === after ? 0 : before === null ? 1 : after === null ? -1 : compareKeys(before, after);
      if (before !== after) changes.push({ before: order <= 0 ? before : null, after: order >= 0 ? after : null });
      const rows = before === after && old.rows === now.rows ? chunkRowsMax : 1;
      if (order <= 0) old.skip(rows);
      if (order >= 0) now.skip(rows);
    }
    return changes;
  }

  #chunkStarts(): readonly number[] {
    if (this.#starts !== null) return this.#starts;
    const starts: number[] = [];
    let at = 0;
    for (const { rows } of this.chunks) {
      starts.push(at);
      at += rows.length;
    }
    this.#starts = starts;
    return starts;
  }

  /** The last chunk that begins at or before this key; -1 when none does. */
  chunkOf(key: FleetKey): number {
    return countLeading(this.chunks, (chunk) => compareKeys(chunk.first(), key) <= 0) - 1;
  }

  /** The first chunk of the segment that this chunk is in. */
  #segmentStart(chunk: number): number {
    let at = Math.max(0, chunk);
    while (at > 0 && !beginsSegment(required(this.chunks[at], "no chunk at this place").first())) at--;
    return at;
  }

  /** The first chunk of the next segment. */
  #segmentEnd(first: number): number {
    let at = first + 1;
    for (let chunk = this.chunks[at]; chunk !== undefined && !beginsSegment(chunk.first()); chunk = this.chunks[at])
      at++;
    return Math.min(at, this.chunks.length);
  }
}

/** A position among the rows of some chunks. `rows` are those of its chunk, and undefined at the end. */
class Cursor {
  rows: readonly FleetRow[] | undefined;
  at = 0;
  readonly #chunks: readonly Chunk[];
  #chunk = 0;

  constructor(chunks: readonly Chunk[]) {
    this.#chunks = chunks;
    this.rows = chunks[0]?.rows;
  }

  /** Goes no further than to the beginning of the next chunk. */
  skip(rows: number): void {
    this.at += rows;
    if (this.at < (this.rows?.length ?? 0)) return;
    this.rows = this.#chunks[++this.#chunk]?.rows;
    this.at = 0;
  }
}

function rowsOf(chunks: readonly Chunk[]): FleetRow[] {
  const rows: FleetRow[] = [];
  for (const chunk of chunks) rows.push(...chunk.rows);
  return rows;
}

/** Whether a segment begins with this row: for three keys in 256, so that segments have 85 rows on average. */
function beginsSegment({ envoy }: FleetKey): boolean {
  // The key has 64 hex digits. This tests that the last two are "00", "01" or "02".
  return envoy.charCodeAt(62) === 0x30 && envoy.charCodeAt(63) <= 0x32;
}

/** Whether a chunk may follow `before`: its rows are in order, and it begins at a boundary. */
function follows({ rows }: Chunk, before: Chunk | null): boolean {
  let last = before?.rows.at(-1);
  for (const [place, row] of rows.entries()) {
    if (last !== undefined && compareKeys(last, row) >= 0) return false;
    const mayBegin = before === null || beginsSegment(row) || before.rows.length === chunkRowsMax;
    if (place === 0 ? !mayBegin : beginsSegment(row)) return false;
    last = row;
  }
  return rows.length > 0 && rows.length <= chunkRowsMax;
}

function keyOf({ before, after }: RowChange): FleetKey {
  return required(after ?? before, "a change without a row");
}

/** The end of the changes, from `next` on, with keys before the bound. */
function endBefore(ordered: readonly RowChange[], next: number, bound: FleetKey): number {
  let end = next;
  for (let one = ordered[end]; one !== undefined && compareKeys(keyOf(one), bound) < 0; one = ordered[end]) end++;
  return end;
}

function* merged(rows: readonly FleetRow[], changes: readonly RowChange[]): Generator<FleetRow, void, undefined> {
  let at = 0;
  for (const change of changes) {
    const key = keyOf(change);
    for (let row = rows[at]; row !== undefined && compareKeys(row, key) < 0; row = rows[at]) {
      yield row;
      at++;
    }
    const row = rows[at];
    if (row !== undefined && compareKeys(row, key) === 0) at++;
    if (change.after !== null) yield change.after;
  }
  for (; at < rows.length; at++) yield required(rows[at], "no row is left");
}

/** Builds the chunks of a tree in order. A segment stays open until the next one begins. */
class Builder {
  readonly #chunks: Chunk[] = [];
  /** The first chunk of the last finished segment. */
  #segment = 0;
  #open: FleetRow[] | null = null;

  push(row: FleetRow): void {
    if (beginsSegment(row)) {
      this.#seal();
      this.#open = [row];
      return;
    }
    // The row begins no segment. If none is open, the last finished segment is reopened to take it.
    this.#open ??= rowsOf(this.#chunks.splice(this.#segment));
    this.#open.push(row);
  }

  /** Adds whole segments of another tree. */
  keep(chunks: readonly Chunk[]): void {
    if (chunks.length === 0) return;
    this.#seal();
    for (const chunk of chunks) {
      if (beginsSegment(chunk.first())) this.#segment = this.#chunks.length;
      this.#chunks.push(chunk);
    }
  }

  finish(): readonly Chunk[] {
    this.#seal();
    return this.#chunks;
  }

  #seal(): void {
    const open = this.#open;
    this.#open = null;
    if (open === null || open.length === 0) return;
    this.#segment = this.#chunks.length;
    for (let at = 0; at < open.length; at += chunkRowsMax) {
      this.#chunks.push(new Chunk(open.slice(at, at + chunkRowsMax)));
    }
  }
}
