/** The hash chain of a journal: appends an entry, reads one back, and checks it against the entry before it (JO-6). */
import { sha256Hex } from "../kernel/digest.ts";
import { roles, type Actor } from "./access.ts";
import {
  journalLimits,
  type EntryDraft,
  type JournalBreak,
  type JournalEntry,
  type JournalHead,
  type JournalQuery,
  type JournalRecord,
} from "./journal.ts";

/** The maximum lengths, in characters of JSON, of a name, of the detail, and of all input values together. */
const widths = { name: 128, detail: 1_024, input: 8_192 } as const;
const inputsMax = 16;
/** The end of the year 9999. */
const wallMaxMs = 253_402_300_799_999;

/** The record that follows `head`. Texts that are too long are shortened. */
export function chainEntry(head: JournalHead, draft: EntryDraft, wallMs: number): JournalRecord {
  const order = draft.kind === "order" ? draft : null;
  const input = order?.input.slice(0, inputsMax) ?? [];
  const entry: JournalEntry = {
    seq: head.seq + 1,
    wallMs: Math.floor(wallMs),
    kind: draft.kind,
    verb: cut(draft.verb),
    actor: order === null || order.actor === null ? null : boundedActor(order.actor),
    via: order?.via ?? null,
    input: input.map(([name, value]) => [cut(name), cut(value, widths.input / input.length)]),
    result: order?.result ?? null,
    row: order?.row ?? null,
    about: draft.kind === "event" ? (draft.about ?? null) : null,
    detail: cut(draft.detail ?? "", widths.detail),
    previous: head.hash,
  };
  const text = JSON.stringify(entry);
  return { seq: entry.seq, wallMs: entry.wallMs, text, hash: sha256Hex(text) };
}

function boundedActor({ name, role, address, credential }: Actor): Actor {
  return { name: cut(name), role, address: cut(address), credential: cut(credential) };
}

/** Shortens a text whose JSON is longer than `width`, and appends its original length. */
function cut(text: string, width: number = widths.name): string {
  // An escape has at most six characters.
  if (6 * text.length <= width) return text;
  let kept = text.slice(0, width);
  while (JSON.stringify(kept).length - 2 > width) kept = kept.slice(0, kept.length / 2);
  return kept === text ? text : `${kept}... (${text.length} characters)`;
}

/** Parses a record; null when it is not as it was written. It comes from a disk or a peer, and may contain anything. */
export function entryOf({ seq, wallMs, text, hash }: JournalRecord): JournalEntry | null {
  if (sha256Hex(text) !== hash || !isMoment(wallMs)) return null;
  const found = fieldsOf(parsed(text));
  const { kind, verb, actor, via, input, result, row, about, detail, previous } = found;
  if (found["seq"] !== seq || found["wallMs"] !== wallMs || (kind !== "order" && kind !== "event")) return null;
  if (!isText(verb) || !isText(detail) || !isText(previous) || !isInput(input) || !isActor(actor)) return null;
  if (!isTextOrNull(via) || !isTextOrNull(result) || !isTextOrNull(row) || !isTextOrNull(about)) return null;
  return { seq, wallMs, kind, verb, actor, via, input, result, row, about, detail, previous };
}

/** Whether the time lies between 1970 and the end of the year 9999. */
export function isMoment(wallMs: number): boolean {
  return wallMs >= 0 && wallMs <= wallMaxMs;
}

/** Why the record does not follow `before`; null when it does. A null hash means that the earlier entry is not kept. */
export function faultAfter(
  before: { readonly seq: number; readonly hash: string | null },
  record: JournalRecord,
): Omit<JournalBreak, "wallMs"> | null {
  if (record.seq !== before.seq + 1) return { fault: "gap", seq: before.seq + 1 };
  const entry = entryOf(record);
  if (entry === null) return { fault: "damaged", seq: record.seq };
  return before.hash === null || entry.previous === before.hash ? null : { fault: "rewritten", seq: before.seq };
}

/** The query for the entries that follow this one. */
export function entriesAfter(after: number): JournalQuery {
  return {
    type: "journal",
    isForward: true,
    after,
    sinceMs: null,
    beforeMs: null,
    containing: [],
    limit: journalLimits.page,
  };
}

/**
 * A field as it appears in an entry's JSON, for searching the text. No value can imitate it, because JSON escapes
 * quotes.
 */
export function fieldText(field: "kind" | "verb" | "result" | "name", value: string): string {
  return `"${field}":${JSON.stringify(value)}`;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

function isText(value: unknown): value is string {
  return typeof value === "string";
}

function isTextOrNull(value: unknown): value is string | null {
  return value === null || isText(value);
}

function isInput(value: unknown): value is JournalEntry["input"] {
  return Array.isArray(value) && value.every((pair) => Array.isArray(pair) && pair.length === 2 && pair.every(isText));
}

function isActor(value: unknown): value is Actor | null {
  if (value === null) return true;
  const { name, role, address, credential, ...others } = fieldsOf(value);
  const isRole = roles.some((one) => one === role);
  return isRole && [name, address, credential].every(isText) && Object.keys(others).length === 0;
}
