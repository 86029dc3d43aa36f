/**
 * The checksum that each record carries (ST-8), and reading columns back as what they must be. The checksum is the
 * first half of SHA-256 over the table's name and all columns, each with its length before it.
 */
import { hash } from "node:crypto";
import { equalBytes } from "../../core/kernel/bytes.ts";
import type { Value } from "./connection.ts";

/** A record whose checksum or columns are wrong. */
export class DamagedRecord extends Error {
  override readonly name: string = "Damaged";
}

/** The columns of one result row. */
export class Columns {
  readonly #table: string;
  readonly #found: Readonly<Record<string, unknown>>;

  constructor(table: string, found: unknown) {
    this.#table = table;
    this.#found = found as Readonly<Record<string, unknown>>;
  }

  readonly bytes = (name: string): Uint8Array => {
    const value = this.#found[name];
    if (!(value instanceof Uint8Array)) throw this.#damaged();
    return value;
  };

  readonly whole = (name: string): number => {
    const value = this.#found[name];
    if (typeof value !== "number" || !Number.isSafeInteger(value)) throw this.#damaged();
    return value;
  };

  readonly text = (name: string): string => {
    const { buffer, byteOffset, length } = this.bytes(name);
    return length === 0 ? "" : Buffer.from(buffer, byteOffset, length).toString("utf8");
  };

  /**
   * Throws `DamagedRecord` unless the stored checksum is right. `expected` is what `withChecksum` gives for the values
   * that were read, so it must contain the stored checksum. `derived` is a stored column that is computed from others,
   * such as a hash; it must be in `expected` too.
   */
  check(expected: readonly Value[], derived?: Uint8Array): void {
    const isThere = (stored: Uint8Array): boolean =>
      expected.some((value) => value instanceof Uint8Array && equalBytes(value, stored));
    if (!isThere(this.bytes("checksum")) || (derived !== undefined && !isThere(derived))) throw this.#damaged();
  }

  #damaged(): DamagedRecord {
    const [first] = Object.values(this.#found);
    const key = first instanceof Uint8Array ? Buffer.from(first).toString("hex") : String(first);
    return new DamagedRecord(`a record of ${this.#table} is not as it was written: ${key}`);
  }
}

/** Holds what is hashed of a small record. One call of the hash takes a third of the time of feeding it each column. */
const scratch = Buffer.alloc(65_536);

export function withChecksum(table: string, columns: readonly Value[]): readonly Value[] {
  let most = table.length;
  for (const column of columns) most += 48 + (typeof column === "number" ? 0 : Buffer.byteLength(column));
  const bytes = most <= scratch.length ? scratch : Buffer.alloc(most);
  let end = putLatin1(table, bytes, 0);
  for (const column of columns) {
    const value = typeof column === "number" ? String(column) : column;
    const length = typeof column === "string" ? Buffer.byteLength(column) : value.length;
    end = putLatin1(`|${length}|`, bytes, end);
    if (typeof value !== "string") bytes.set(value, end);
    else if (typeof column === "number") putLatin1(value, bytes, end);
    else bytes.write(value, end);
    end += length;
  }
  const digest = hash("sha256", new Uint8Array(bytes.buffer, bytes.byteOffset, end), "latin1");
  const checksum = new Uint8Array(16);
  putLatin1(digest, checksum, 0);
  return [...columns, checksum];
}

/** Writes a byte for each character, as many as fit, and returns the end. For short text this beats `Buffer.write`. */
function putLatin1(text: string, bytes: Uint8Array, start: number): number {
  const end = Math.min(start + text.length, bytes.length);
  for (let at = start; at < end; at++) bytes[at] = text.charCodeAt(at - start);
  return end;
}
