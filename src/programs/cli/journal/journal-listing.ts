/** Entries of journals and the verdicts on them, as tables and as CSV. */
import { formerText } from "../../../adapters/wording/unserved-text.ts";
import type { Answer } from "../session.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { csvRow } from "../../../adapters/wording/csv-text.ts";
import { matchText, readableInput, withNames } from "../../../adapters/wording/entry-text.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { EntryJson, VerdictJson } from "../../admin-api/verbs/journal.ts";

/** The options that choose entries. */
export interface FilterOptions {
  readonly bolt?: string;
  readonly about?: string;
  readonly envoy?: string;
  readonly kind?: EntryJson["kind"];
  readonly verb?: string;
  readonly actor?: string;
  readonly result?: string;
  readonly since?: string;
  readonly before?: string;
}

function inputText(input: readonly (readonly [name: string, value: string])[]): string {
  const word = (text: string): string => (/[\s"]/u.test(text) ? JSON.stringify(text) : text);
  return input.map(([name, value]) => `${name}=${word(value)}`).join(" ");
}

function detailText(entry: EntryJson): string {
  const parts = [
    entry.superseded ? "superseded" : "",
    entry.aboutName ?? "",
    inputText(readableInput(entry.input)),
    entry.detail,
    matchText(entry.matchedBy),
  ].filter((part) => part !== "");
  return withNames(parts.join(": "), entry.names);
}

/** Leaves out the outcome of an order if that only repeats what the order was given. */
function briefDetailText(entry: EntryJson): string {
  return detailText(Object.values(entry.input).includes(entry.detail) ? { ...entry, detail: "" } : entry);
}

function whoText({ kind, actor, viaName }: EntryJson): string {
  if (kind === "event") return "";
  return `${actor?.name ?? "?"}${viaName === null ? "" : ` via ${viaName}`}`;
}

/** `isBrief`: role and address only with `-o wide`. `hasAges`: ages in place of times. */
export function entryColumns(isBrief: boolean, hasAges: boolean): readonly Column<EntryJson>[] {
  return [
    hasAges
      ? ageColumn("TIME", ({ wallMs }) => wallMs)
      : { name: "TIME", of: ({ wallMs }) => wallText(wallMs), sortKey: ({ wallMs }) => wallMs },
    { name: "BOLT", of: ({ boltName }) => boltName },
    { name: "ENTRY", wide: true, of: ({ seq }) => String(seq), sortKey: ({ seq }) => seq },
    { name: "WHO", of: whoText },
    { name: "ROLE", wide: isBrief, of: ({ actor }) => actor?.role ?? "" },
    { name: "FROM", wide: isBrief, of: ({ actor }) => actor?.address ?? "" },
    { name: "CREDENTIAL", wide: true, of: ({ actor }) => actor?.credential ?? "" },
    { name: "VERB", of: ({ verb }) => verb },
    { name: "RESULT", of: ({ result }) => result ?? "" },
    { name: "ROW", wide: true, of: ({ row }) => (row === null ? "" : shortId(row)) },
    { name: "DETAIL", of: detailText, brief: briefDetailText },
  ];
}

/** The least widths of columns under --watch, so that later entries usually fit. */
const usualWidths: Readonly<Record<string, number>> = { WHO: 12, VERB: 18, RESULT: 9 };

/** Widens the columns of a table that is printed in parts. Returns the same array if these entries fit already. */
export function widened(
  columns: readonly Column<EntryJson>[],
  entries: readonly EntryJson[],
  isWide: boolean,
): readonly Column<EntryJson>[] {
  const fitting = columns.map((column) => {
    const { name, of, wide, width = usualWidths[name] ?? name.length } = column;
    if (column === columns.at(-1) || (wide === true && !isWide)) return column;
    const needed = Math.max(width, ...entries.map((entry) => of(entry).length));
    return needed === column.width ? column : { ...column, width: needed };
  });
  return fitting.every((column, at) => column === columns[at]) ? columns : fitting;
}

const faultTexts: Readonly<Record<VerdictJson["breaks"][number]["fault"], (seq: number) => string>> = {
  shortened: (seq) => `shortened: it had reached entry ${seq}`,
  rewritten: (seq) => `rewritten at or before entry ${seq}`,
  gap: (seq) => `entries are missing from ${seq} on`,
  damaged: (seq) => `entry ${seq} was changed`,
};

function remarkOf({ state, why, breaks, witnesses, entries }: VerdictJson): string {
  if (state === "missing") return `no answer: ${why ?? ""}`;
  if (state === "intact") return witnesses.length === 0 && entries > 0 ? "not witnessed by another bolt" : "";
  const texts = breaks.map(({ fault, seq, wallMs, witness }) => {
    return `${faultTexts[fault](seq)} (${witness === null ? "" : `according to ${witness}, `}${wallText(wallMs)})`;
  });
  return texts.join("; ");
}

/** `copies` tells which bolts are out, since a replacement may have the same name. */
export function verdictColumns(copies: Answer<"audit-verify">["copies"] = []): readonly Column<VerdictJson>[] {
  const former = new Set(copies.flatMap(({ bolt, standing }) => (standing === "member" ? [] : bolt)));
  const brief = ({ bolt, name }: VerdictJson): string => (former.has(bolt) ? formerText(name) : name);
  return [{ name: "BOLT", of: ({ name }) => name, brief }, ...chainColumns];
}

const chainColumns: readonly Column<VerdictJson>[] = [
  { name: "JOURNAL", of: ({ state }) => state },
  {
    name: "ENTRIES",
    of: ({ entries, why }) => (why === null ? String(entries) : "?"),
    sortKey: ({ entries }) => entries,
  },
  { name: "HEAD", of: ({ head }) => (head === null ? "" : `${head.seq} ${shortId(head.hash)}`) },
  { name: "WITNESSES", of: ({ witnesses }) => witnesses.map(({ name, seq }) => `${name} to ${seq}`).join(", ") },
  { name: "REMARK", of: remarkOf },
];

const csvFields: Readonly<Record<string, (entry: EntryJson) => string | null | undefined>> = {
  time: ({ time }) => time,
  bolt: ({ boltName }) => boltName,
  seq: ({ seq }) => String(seq),
  kind: ({ kind }) => kind,
  actor: ({ actor }) => actor?.name,
  role: ({ actor }) => actor?.role,
  address: ({ actor }) => actor?.address,
  credential: ({ actor }) => actor?.credential,
  via: ({ viaName }) => viaName,
  verb: ({ verb }) => verb,
  input: ({ input }) => inputText(Object.entries(input)),
  result: ({ result }) => result,
  row: ({ row }) => row,
  about: ({ aboutName }) => aboutName,
  // A further column would break programs that load a fixed number of them.
  detail: ({ detail, superseded }) => (superseded === true ? `(superseded) ${detail}`.trimEnd() : detail),
  hash: ({ hash }) => hash,
};

export const csvHeader = `${Object.keys(csvFields).join(",")}\r\n`;

export function csvLine(entry: EntryJson): string {
  return csvRow(Object.values(csvFields).map((of) => of(entry) ?? ""));
}
