/**
 * An index that narrows down which of many patterns can match a hostname. Each pattern is filed under one literal piece
 * that all its matches contain: its prefix, its suffix, or up to four characters from between its wildcards, whichever
 * the fewest patterns share. A lookup scans the hostname once from each end, and once for middle pieces. Pieces are
 * kept as hashes; a collision costs an extra comparison but never changes the result.
 */
import { onlyCharacter, placeOf } from "./alphabet.ts";
import type { Pattern } from "./glob.ts";
import type { Hostname } from "./hostname.ts";

const pieceMax = 4;

/** Keeps the keys of buckets small integers. */
const keyBits = 0x3fffffff;

/** Buckets of one kind of piece, and a bitmap that says quickly that a key has none. */
class Buckets {
  readonly #buckets = new Map<number, number[]>();
  readonly #present: Uint8Array;
  readonly #mask: number;

  /** Sized for about `count` keys. */
  constructor(count: number) {
    let size = 64;
    while (size < count * 8) size *= 2;
    this.#present = new Uint8Array(size);
    this.#mask = size - 1;
  }

  add(key: number, index: number): void {
    const bucket = this.#buckets.get(key);
    if (bucket === undefined) this.#buckets.set(key, [index]);
    else bucket.push(index);
    this.#present[this.#slot(key)] = 1;
  }

  get(key: number): readonly number[] | undefined {
    return this.#present[this.#slot(key)] === 1 ? this.#buckets.get(key) : undefined;
  }

  isEmpty(): boolean {
    return this.#buckets.size === 0;
  }

  #slot(key: number): number {
    return (key ^ (key >>> 15)) & this.#mask;
  }
}

/** A literal piece of a pattern, by which it can be indexed. */
interface Piece {
  readonly kind: "suffix" | "prefix" | "middle";
  readonly key: number;
}

/** An index over patterns, by their position in the list given. */
export class LiteralIndex {
  readonly #suffixes: Buckets;
  readonly #prefixes: Buckets;
  readonly #middles: Buckets;
  /** Patterns without any literal character. Every hostname has to be matched against them. */
  readonly #bare: number[] = [];

  constructor(patterns: readonly Pattern[]) {
    this.#suffixes = new Buckets(patterns.length);
    this.#prefixes = new Buckets(patterns.length);
    this.#middles = new Buckets(patterns.length);
    const pieces = patterns.map(piecesOf);
    const shared = countPieces(pieces);
    for (const [index, options] of pieces.entries()) {
      const rarest = rarestOf(options, shared);
      if (rarest === undefined) this.#bare.push(index);
      else this.#bucketsOf(rarest.kind).add(rarest.key, index);
    }
  }

  /**
   * Calls `take` with each bucket (ascending positions of patterns) that may contain a match for the hostname. A bucket
   * may come twice; together they contain every pattern that matches.
   */
  eachBucket(hostname: Hostname, take: (positions: readonly number[]) => void): void {
    if (this.#bare.length > 0) take(this.#bare);
    // Most tables have only suffixes, so the scans for empty kinds are skipped.
    if (!this.#suffixes.isEmpty()) this.#eachSuffix(hostname, take);
    if (!this.#prefixes.isEmpty()) this.#eachPrefix(hostname, take);
    if (!this.#middles.isEmpty()) this.#eachMiddle(hostname, take);
  }

  #eachSuffix(hostname: Hostname, take: (positions: readonly number[]) => void): void {
    let suffix = 0;
    for (let at = hostname.length - 1; at >= 0; at--) {
      suffix = extendHash(suffix, placeOf(hostname.charCodeAt(at)));
      offer(this.#suffixes.get(suffix), take);
    }
  }

  #eachPrefix(hostname: Hostname, take: (positions: readonly number[]) => void): void {
    let prefix = 0;
    for (let at = 0; at < hostname.length; at++) {
      prefix = extendHash(prefix, placeOf(hostname.charCodeAt(at)));
      offer(this.#prefixes.get(prefix), take);
    }
  }

  #eachMiddle(hostname: Hostname, take: (positions: readonly number[]) => void): void {
    let middle = 0;
    for (let at = 0; at < hostname.length; at++) {
      middle = appendToPiece(middle, placeOf(hostname.charCodeAt(at)));
      for (let length = 1; length <= pieceMax && length <= at + 1; length++) {
        offer(this.#middles.get(lastOfPiece(middle, length)), take);
      }
    }
  }

  #bucketsOf(kind: Piece["kind"]): Buckets {
    return kind === "suffix" ? this.#suffixes : kind === "prefix" ? this.#prefixes : this.#middles;
  }
}

function offer(bucket: readonly number[] | undefined, take: (positions: readonly number[]) => void): void {
  if (bucket !== undefined) take(bucket);
}

/** The hash of a text one character longer. */
function extendHash(hash: number, place: number): number {
  return (Math.imul(hash ^ (place + 1), 0x01000193) + 0x9e3779b9) & keyBits;
}

/** Packs the last four characters into six bits each. No character is zero, so pieces of different lengths differ. */
function appendToPiece(piece: number, place: number): number {
  return ((piece << 6) | (place + 1)) & 0xffffff;
}

function lastOfPiece(piece: number, length: number): number {
  return piece & ((1 << (6 * length)) - 1);
}

/** Everything a pattern could be filed under, in order of preference. */
function piecesOf(pattern: Pattern): Piece[] {
  const pieces: Piece[] = [];
  if (pattern.suffix !== "") pieces.push({ kind: "suffix", key: hashOf([...pattern.suffix].reverse()) });
  if (pattern.prefix !== "") pieces.push({ kind: "prefix", key: hashOf([...pattern.prefix]) });
  let piece = 0;
  let length = 0;
  const endRun = (): void => {
    if (length > 0 && length < pieceMax) pieces.push({ kind: "middle", key: piece });
    piece = 0;
    length = 0;
  };
  for (const step of pattern.steps.slice(pattern.prefix.length, pattern.steps.length - pattern.suffix.length)) {
    const character = onlyCharacter(step);
    if (character === undefined) {
      endRun();
      continue;
    }
    piece = appendToPiece(piece, placeOf(character.charCodeAt(0)));
    length++;
    if (length >= pieceMax) pieces.push({ kind: "middle", key: piece });
  }
  endRun();
  return pieces;
}

function hashOf(characters: readonly string[]): number {
  return characters.reduce((hash, character) => extendHash(hash, placeOf(character.charCodeAt(0))), 0);
}

type Shared = Readonly<Record<Piece["kind"], ReadonlyMap<number, number>>>;

/** How many patterns could be filed under each piece. */
function countPieces(pieces: readonly (readonly Piece[])[]): Shared {
  const shared = {
    suffix: new Map<number, number>(),
    prefix: new Map<number, number>(),
    middle: new Map<number, number>(),
  };
  for (const options of pieces) {
    for (const { kind, key } of options) shared[kind].set(key, (shared[kind].get(key) ?? 0) + 1);
  }
  return shared;
}

function rarestOf(options: readonly Piece[], shared: Shared): Piece | undefined {
  let rarest: Piece | undefined;
  let fewest = Number.POSITIVE_INFINITY;
  for (const piece of options) {
    const count = shared[piece.kind].get(piece.key) ?? 0;
    if (count >= fewest) continue;
    rarest = piece;
    fewest = count;
  }
  return rarest;
}
