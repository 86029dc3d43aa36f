/**
 * The output of a command: plain rows, the columns of its table, a name for each row, and the JSON value of the whole.
 * Any listing can be printed in any format; sorting and filtering come first.
 */
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import { closestWord } from "../../core/kernel/text.ts";
import { compareText } from "../../core/kernel/collections.ts";
import { lacksPersonId } from "../../core/protocol/sign-ins.ts";
import type { Tone } from "./colors.ts";

export interface Column<Row> {
  /** Upper case, as the header shows it. */
  readonly name: string;
  readonly of: (row: Row) => string;
  /** Takes the place of `of` in the table for people, which is not wide and has headers. */
  readonly brief?: (row: Row, nowMs: number) => string;
  /** Shown with `-o wide` alone. */
  readonly wide?: boolean;
  /** Its least width in a table. */
  readonly width?: number;
  /** Sorts rows where the text would sort wrongly; null comes last. */
  readonly sortKey?: (row: Row) => number | null;
  readonly tone?: (row: Row) => Tone | undefined;
}

export type HeadingLine = readonly [label: string, text: string];

export interface Listing<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly nameOf: (row: Row) => string;
  /** The JSON value of the whole answer, with these rows in it. */
  readonly json: (rows: readonly Row[]) => unknown;
  /** The rows are sorted already. */
  readonly isSorted?: boolean;
  /** The rows have passed --filter already. */
  readonly isFiltered?: boolean;
  /** Decides whether a watched listing has changed; by default the JSON value without its ages. */
  readonly changeKey?: string;
  /** Lines above the table: [label, text]. */
  readonly heading?: readonly HeadingLine[];
  /** The heading for `-o wide`, where it has more lines. */
  readonly wideHeading?: readonly HeadingLine[];
  /** Lines below the table, about the answer itself: how many rows it has, and how old they are. */
  readonly footing?: readonly HeadingLine[];
  /** The note that takes the place of a table without rows. */
  readonly whenEmpty?: string;
}

export interface Selection {
  /** The name of a column; a leading minus reverses the order. */
  readonly sortBy?: string | undefined;
  /** `field=value`, all of which must hold. */
  readonly filters: readonly string[];
}

/** The listing filtered and sorted; `BAD_USAGE` for an unknown field. */
export function select<Row>(listing: Listing<Row>, { sortBy, filters }: Selection): Outcome<Listing<Row>> {
  const passes = rowFilter(listing.columns, listing.isFiltered === true ? [] : filters);
  if (!passes.ok) return passes;
  const rows = listing.rows.filter(passes.value);
  if (sortBy === undefined || listing.isSorted === true) return done({ ...listing, rows });
  const isFalling = sortBy.startsWith("-");
  const column = columnOf(listing.columns, isFalling ? sortBy.slice(1) : sortBy);
  if (!column.ok) return column;
  const sorted = rows.toSorted((a, b) => compareBy(column.value, a, b));
  return done({ ...listing, rows: isFalling ? sorted.reverse() : sorted });
}

/** The test of a row against all these filters; `BAD_USAGE` for an unknown field. */
export function rowFilter<Row>(
  columns: readonly Column<Row>[],
  filters: readonly string[],
): Outcome<(row: Row) => boolean> {
  const tests: ((row: Row) => boolean)[] = [];
  for (const filter of filters) {
    const at = filter.indexOf("=");
    if (at < 1) return usage("A filter is written field=value.", filter, "--filter name=east-1");
    const column = columnOf(columns, filter.slice(0, at));
    if (!column.ok) return column;
    const wanted = filter.slice(at + 1).toLowerCase();
    tests.push((row) => matches(column.value.of(row), wanted));
  }
  return done((row) => tests.every((test) => test(row)));
}

/** Whether the cell is the wanted text, or lists it: `stale, link down` matches `stale`. A person needs no id. */
function matches(text: string, wanted: string): boolean {
  const lower = text.toLowerCase();
  if (lacksPersonId(wanted) && lower.startsWith(`${wanted}:`)) return true;
  return lower === wanted || lower.split(", ").includes(wanted);
}

function compareBy<Row>({ of, sortKey }: Column<Row>, a: Row, b: Row): number {
  if (sortKey === undefined) return compareText(of(a), of(b));
  const left = sortKey(a);
  const right = sortKey(b);
  if (left === null || right === null) return Number(left === null) - Number(right === null);
  return left - right;
}

function columnOf<Row>(columns: readonly Column<Row>[], field: string): Outcome<Column<Row>> {
  const plain = (name: string): string => name.toLowerCase().replace(/[ _]/gu, "-");
  const isNamed = (name: string | undefined): boolean => name !== undefined && plain(name) === plain(field);
  const found = columns.find(({ name }) => isNamed(name));
  if (found !== undefined) return done(found);
  const names = columns.map(({ name }) => plain(name));
  const near = closestWord(plain(field), names);
  const hint = near === undefined ? "" : ` Did you mean ${near}?`;
  return usage(`There is no such field.${hint}`, field, `one of ${names.join(", ")}`);
}

function usage(message: string, value: string, next: string): ReturnType<typeof refused> {
  return refused({ code: "BAD_USAGE", message, value, next });
}
