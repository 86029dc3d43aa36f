/** Moments in output: as ages in tables, and in RFC 3339 beside the milliseconds in JSON. */
import { wallText } from "../../core/kernel/time.ts";
import { ageText } from "../wording/amount-text.ts";
import type { Column } from "./listing.ts";

/** A moment up to this far ahead is shown as past, because clocks differ. */
const slackMs = 5_000;

/** `3 min ago`, `in 5 h`. */
function distanceText(ms: number, nowMs: number): string {
  return ms > nowMs + slackMs ? `in ${ageText(ms - nowMs)}` : `${ageText(nowMs - ms)} ago`;
}

/** `2026-03-01T12:00:00Z (3 min ago)`. */
export function momentText(ms: number, nowMs: number): string {
  return `${wallText(ms)} (${distanceText(ms, nowMs)})`;
}

/** A column of when something ends: `in 5 h`, `3 min ago`. Null: never. */
export function endColumn<Row>(name: string, msOf: (row: Row) => number | null): Column<Row> {
  return momentColumn(name, msOf, distanceText, "never");
}

/** A column of when something happened: `3 min`. Null: never. */
export function ageColumn<Row>(name: string, msOf: (row: Row) => number | null, none?: string): Column<Row> {
  return momentColumn(name, msOf, (ms, nowMs) => distanceText(ms, nowMs).replace(/ ago$/u, ""), none);
}

function momentColumn<Row>(
  name: string,
  msOf: (row: Row) => number | null,
  brief: typeof distanceText,
  none = "-",
): Column<Row> {
  const cell = (row: Row, text: (ms: number) => string): string => {
    const ms = msOf(row);
    return ms === null ? none : text(ms);
  };
  return {
    name,
    of: (row) => cell(row, wallText),
    brief: (row, nowMs) => cell(row, (ms) => brief(ms, nowMs)),
    sortKey: msOf,
  };
}

/** Matches the last word before `Ms` in a field that is a point in time, but not in a duration such as `tookMs`. */
const momentWord = /^(?:.+ed|at|since|until|expires|ends?|seen|heard|held|made|run|use|in|wall|now|clock|time)$/iu;
/** RFC 3339 has years of four digits. */
const latestMs = Date.UTC(10_000, 0) - 1;

/** `startedAt` for `startedMs`; undefined for a field that holds no moment. */
export function textFieldOf(field: string): string | undefined {
  if (!field.endsWith("Ms")) return undefined;
  const stem = field.slice(0, -2);
  const word = stem.split(/(?=[A-Z])/u).at(-1) ?? "";
  if (!momentWord.test(word)) return undefined;
  return word.toLowerCase() === "at" ? stem : `${stem}At`;
}

/**
 * A copy of a JSON value in which each point in time, such as `startedMs`, is followed by its date as text,
 * `startedAt`. The text is null where the milliseconds are null or 0.
 */
export function withMomentTexts(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(withMomentTexts);
  const fields: [string, unknown][] = [];
  for (const [field, inner] of Object.entries(value) as [string, unknown][]) {
    fields.push([field, withMomentTexts(inner)]);
    if (inner !== null && typeof inner !== "number") continue;
    const beside = textFieldOf(field);
    if (beside === undefined || beside in value) continue;
    fields.push([beside, inner !== null && inner > 0 && inner <= latestMs ? new Date(inner).toISOString() : null]);
  }
  return Object.fromEntries(fields);
}
