/** Journals as REST and `-o json` give them. Written out, because these names are in users' scripts. */
import type { SourceJson } from "../../adapters/terminal/envoy-listing.ts";
import type { Role } from "../../core/protocol/access.ts";
import type { AdminAnswer } from "../../core/protocol/admin.ts";
import type { EntryReport, JournalAnswer } from "../../core/protocol/journal.ts";
import { sourceJson } from "./report-json.ts";

export type EntryJson = {
  /** The beginning of the bolt's key, and `seq`. */
  readonly id: string;
  readonly bolt: string;
  readonly boltName: string;
  readonly seq: number;
  readonly wallMs: number;
  /** RFC 3339. */
  readonly time: string;
  readonly kind: "order" | "event";
  readonly verb: string;
  readonly actor: {
    readonly name: string;
    readonly role: Role;
    readonly address: string;
    readonly credential: string;
  } | null;
  /** The bolt that relayed the order. */
  readonly via: string | null;
  readonly viaName: string | null;
  readonly input: Readonly<Record<string, string>>;
  /** `done`, `partial`, or the code of a refusal; null of an event. */
  readonly result: string | null;
  readonly row: string | null;
  /** The bolt that an event is about. */
  readonly about: string | null;
  readonly aboutName: string | null;
  readonly detail: string;
  readonly previous: string;
  /** SHA-256 of `text`, the entry as it is stored. */
  readonly hash: string;
  readonly text: string;
};

export type VerdictJson = {
  readonly bolt: string;
  readonly name: string;
  readonly state: "intact" | "broken" | "none" | "missing";
  readonly why: string | null;
  readonly entries: number;
  readonly head: { readonly seq: number; readonly hash: string } | null;
  readonly witnesses: readonly { readonly name: string; readonly seq: number }[];
  readonly breaks: readonly {
    readonly fault: "shortened" | "rewritten" | "gap" | "damaged";
    readonly seq: number;
    readonly wallMs: number;
    readonly witness: string | null;
  }[];
};

export type EntriesJson = {
  readonly answer: "journal";
  readonly entries: readonly EntryJson[];
  readonly next: string | null;
  readonly follow: string;
  readonly complete: boolean;
  readonly bolts: readonly SourceJson[];
  readonly withoutJournal: readonly string[];
};

export type VerdictsJson = {
  readonly answer: "journal-verified";
  readonly intact: boolean;
  readonly complete: boolean;
  readonly journals: readonly VerdictJson[];
};

export type JournalJson = EntriesJson | VerdictsJson | { readonly answer: "journal-recorded" };

export function isJournalAnswer(answer: AdminAnswer): answer is JournalAnswer {
  return answer.type.startsWith("journal-");
}

export function journalJson(answer: JournalAnswer): JournalJson {
  if (answer.type === "journal-recorded") return { answer: "journal-recorded" };
  const { complete } = answer;
  if (answer.type === "journal-verified") {
    return { answer: "journal-verified", intact: answer.intact, complete, journals: answer.journals };
  }
  const { entries, next, follow, bolts, withoutJournal } = answer;
  return {
    answer: "journal",
    entries: entries.map(entryJson),
    next,
    follow,
    complete,
    bolts: bolts.map(sourceJson),
    withoutJournal,
  };
}

function entryJson(entry: EntryReport): EntryJson {
  const { bolt, seq, wallMs, input } = entry;
  return {
    id: `${bolt.slice(0, 12)}:${seq}`,
    time: new Date(wallMs).toISOString(),
    ...entry,
    input: Object.fromEntries(input),
  };
}
