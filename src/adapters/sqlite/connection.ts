/** The part of node:sqlite that the store uses. Rows are `unknown`, so that each reader checks its columns. */

/** A column value. Integers stay below 2^53, so they need no bigints. */
export type Value = string | number | Uint8Array;

export interface Statement {
  run(...values: readonly Value[]): unknown;
  all(...values: readonly Value[]): readonly unknown[];
  iterate(...values: readonly Value[]): Iterable<unknown>;
}

/** One open database; every call waits for the disk. Failures are errors with SQLite's number in `errcode`. */
export interface Connection {
  exec(sql: string): void;
  prepare(sql: string): Statement;
  close(): void;
}
