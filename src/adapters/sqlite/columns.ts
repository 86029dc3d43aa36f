/**
 * The checksum that each record carries (ST-8), and reading columns back as what they must be. The checksum is the
 * first half of SHA-256 over the table's name and all columns, each with its length before it.
 */
import { createHash } from "node:crypto";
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
      expected.some((value) => value instanceof Uint8Array && Buffer.compare(value, stored) === 0);
    if (!isThere(this.bytes("checksum")) || (derived !== undefined && !isThere(derived))) throw this.#damaged();
  }

  #damaged(): DamagedRecord {
    const [first] = Object.values(this.#found);
    const key = first instanceof Uint8Array ? Buffer.from(first).toString("hex") : String(first);
    return new DamagedRecord(`a record of ${this.#table} is not as it was written: ${key}`);
  }
}

export function withChecksum(table: string, columns: readonly Value[]): readonly Value[] {
  const hash = createHash("sha256").update(table);
  for (const column of columns) {
    const bytes = typeof column === "number" ? String(column) : column;
    const length = typeof bytes === "string" ? Buffer.byteLength(bytes) : bytes.length;
    hash.update(`|${length}|`).update(bytes);
  }
  return [...columns, new Uint8Array(hash.digest().subarray(0, 16))];
}
