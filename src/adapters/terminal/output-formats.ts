/**
 * The output formats of a listing: table, wide, json, jsonl, yaml, name. No format passes control characters on to the
 * terminal (CN-3): they are escaped in text, and \u escapes in JSON and YAML.
 */
import Table from "cli-table3";
import { Document, isScalar, visit } from "yaml";
import { assertNever } from "../../core/kernel/assert.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { escapeUnsafe, sanitizeForTerminal, isPrintable } from "../../core/kernel/text.ts";
import type { Paint } from "./colors.ts";
import type { Column, HeadingLine, Listing } from "./listing.ts";
import { withMomentTexts } from "./moments.ts";

/** Each format with its help text. */
export const formatTexts = {
  table: "columns for people",
  wide: "all columns",
  json: "everything, indented",
  jsonl: "a line of JSON for each row",
  yaml: "everything, as YAML",
  name: "names alone",
} as const;
export type OutputFormat = keyof typeof formatTexts;
export const outputFormats = Object.keys(formatTexts) as readonly OutputFormat[];

export interface ListingOptions {
  readonly format: OutputFormat;
  readonly headers: boolean;
  readonly paint: Paint;
  /** The time that ages are counted from; without it, tables show dates. */
  readonly nowMs?: number;
}

/** The text of a listing; it ends with a new line, unless there is nothing to show. */
export function listingText<Row>(listing: Listing<Row>, options: ListingOptions): string {
  switch (options.format) {
    case "table":
    case "wide":
      return tableText(listing, options);
    case "json":
      return jsonText(listing.json(listing.rows));
    case "jsonl":
      return listing.rows.map(jsonLine).join("");
    case "yaml":
      return yamlText(listing.json(listing.rows));
    case "name":
      return listing.rows.map((row) => `${sanitizeForTerminal(listing.nameOf(row))}\n`).join("");
    default:
      return assertNever(options.format);
  }
}

/** A value as indented JSON. */
export function jsonText(value: unknown): string {
  const lines = (JSON.stringify(withMomentTexts(value), null, 2) ?? "null").split("\n");
  return `${lines.map(escapeUnsafe).join("\n")}\n`;
}

/** A value as JSON on one line. */
export function jsonLine(value: unknown): string {
  return `${escapeUnsafe(JSON.stringify(withMomentTexts(value)) ?? "null")}\n`;
}

/** A value as YAML. Text with control characters gets double quotes, where escapes work. */
export function yamlText(value: unknown): string {
  const document = new Document(withMomentTexts(value), { aliasDuplicateObjects: false });
  visit(document, (_key, node) => {
    if (isScalar(node) && typeof node.value === "string" && !isPrintable(node.value)) node.type = "QUOTE_DOUBLE";
  });
  const text = document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Number.MAX_SAFE_INTEGER });
  return text.split("\n").map(escapeUnsafe).join("\n");
}

function tableText<Row>(listing: Listing<Row>, options: ListingOptions): string {
  const { format, headers, paint } = options;
  const columns = listing.columns.filter(({ wide }) => wide !== true || format === "wide");
  const head = headers ? [columns.map(({ name }) => paint("heading", name))] : [];
  const body = listing.rows.map((row) => columns.map((column) => cell(column, row, options)));
  const grid = body.length === 0 ? "" : gridText([...head, ...body]);
  if (!headers) return grid;
  const heading = (format === "wide" ? listing.wideHeading : undefined) ?? listing.heading ?? [];
  const parts = [linesText(heading, paint), grid, linesText(listing.footing ?? [], paint)];
  return parts.filter((part) => part !== "").join("\n");
}

function linesText(lines: readonly HeadingLine[], paint: Paint): string {
  const width = Math.max(0, ...lines.map(([label]) => label.length + 1));
  const lineText = ([label, text]: HeadingLine): string =>
    `${paint("heading", (label && `${label}:`).padEnd(width))} ${text === "" ? "-" : sanitizeForTerminal(text)}\n`;
  return lines.map(lineText).join("");
}

function cell<Row>(column: Column<Row>, row: Row, { format, headers, paint, nowMs }: ListingOptions): string {
  const isBrief = format === "table" && headers && nowMs !== undefined;
  const text = (isBrief ? column.brief?.(row, nowMs) : undefined) ?? column.of(row);
  const shown = (text === "" ? "-" : sanitizeForTerminal(text, 400)).padEnd(column.width ?? 0);
  const tone = column.tone?.(row);
  return tone === undefined ? shown : paint(tone, shown);
}

/** The number of columns that a text takes on a terminal. cli-table3 knows colors and wide characters. */
function widthOf(text: string): number {
  if (/^[ -~]*$/u.test(text)) return text.length;
  const table = new Table({ style: { "padding-left": 0, "padding-right": 0, head: [], border: [] } });
  table.push([`|${text}`]);
  // The bar keeps the cell from being empty, and the borders take two more columns.
  return table.width - 3;
}

/** Pads the cells itself, because the layout of cli-table3 takes quadratic time in the number of rows. */
function gridText(rows: readonly (readonly string[])[]): string {
  const measured = rows.map((row) => row.map((text) => ({ text, width: widthOf(text) })));
  const widths: number[] = [];
  for (const row of measured)
    for (const [at, { width }] of row.entries()) widths[at] = Math.max(widths[at] ?? 1, width);
  const lines = measured.map((row) =>
    row.map(({ text, width }, at) => text + " ".repeat((widths[at] ?? width) - width)).join("  "),
  );
  return `${lines.map((line) => line.trimEnd()).join("\n")}\n`;
}

/** What a refused command prints on stderr with `-o json`. */
export interface ErrorJson {
  readonly error: {
    readonly code: string;
    readonly message: string;
    readonly value: string | null;
    readonly next: string | null;
    readonly retryAfterS?: number | undefined;
    readonly details?: readonly string[] | undefined;
  };
}

export function refusalJson({ code, message, value, next, retryAfterS, details }: Refusal): string {
  // The fields that are undefined here are left out of the JSON text.
  return jsonText({
    error: { code, message, value: value ?? null, next: next ?? null, retryAfterS, details },
  } satisfies ErrorJson);
}
