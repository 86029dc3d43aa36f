/**
 * Types for a bolt's journal, its hash-chained log of operators' orders and of events: entries, their stored form, and
 * the requests of operators and peers. A witness is a bolt that follows another's journal to detect tampering.
 */
import type { BoltId } from "../kernel/id.ts";
import type { Actor } from "./access.ts";
import type { EnvoySource } from "./envoys.ts";
import type { EnvoyMatch, SoughtEnvoy } from "./journal-search.ts";
import type { EndSignIns, SignInsEnded } from "./sign-ins.ts";

export const journalLimits = {
  /** Entries that a bolt keeps; each further one deletes the oldest. */
  kept: 100_000,
  /** Entries and bytes of a page. */
  page: 200,
  pageBytes: 57_344,
  /** Entries of an answer, which merges a page of each journal. */
  answer: 1_000,
  /** Characters of an entry's text. Even at three bytes a character, an entry fits into a page. */
  text: 16_384,
  /** Journals that one bolt is a witness of. */
  witnessed: 256,
} as const;

/** Names and values, without secrets. */
export type OrderInput = readonly (readonly [name: string, value: string])[];

export interface JournalOrder {
  /** The name of its REST verb, or `sign-in`, `sign-out`, `authenticate`, `reload`. */
  readonly verb: string;
  /** Null for an unauthenticated caller, or when the bolt that relayed the order did not name the actor. */
  readonly actor: Actor | null;
  readonly input: OrderInput;
  /** The bolt that relayed it. */
  readonly via?: string | null;
}

/** An entry before it has its place in a journal. */
export type EntryDraft =
  /** `result`: `done`, `partial` when bolts did not answer, or the code of a refusal. */
  | (JournalOrder & {
      readonly kind: "order";
      readonly result: string;
      readonly row?: string | null;
      readonly detail?: string;
    })
  | { readonly kind: "event"; readonly verb: string; readonly about?: string | null; readonly detail: string };

/** The JSON of an entry. These names are on disk and under its hash. */
export interface JournalEntry {
  /** From 1, without gaps. */
  readonly seq: number;
  readonly wallMs: number;
  /** An `order` comes from an operator; an `event` is something that the bolt noticed by itself. */
  readonly kind: "order" | "event";
  readonly verb: string;
  readonly actor: Actor | null;
  readonly via: string | null;
  readonly input: OrderInput;
  readonly result: string | null;
  readonly row: string | null;
  /** The bolt that an event is about. */
  readonly about: string | null;
  readonly detail: string;
  /** The hash of the entry before it. */
  readonly previous: string;
}

export interface JournalHead {
  readonly seq: number;
  readonly hash: string;
}

export const emptyHead: JournalHead = { seq: 0, hash: "0".repeat(64) };

/** An entry as it is stored and sent: `hash` is the SHA-256 of `text`, its JSON. */
export interface JournalRecord extends JournalHead {
  readonly wallMs: number;
  readonly text: string;
}

export interface JournalQuery {
  readonly type: "journal";
  /** Whether the oldest entries come first; otherwise the newest do. */
  readonly isForward: boolean;
  /** Only entries beyond this number, in that direction. */
  readonly after: number | null;
  /** `sinceMs` is inclusive, and `beforeMs` exclusive. */
  readonly sinceMs: number | null;
  readonly beforeMs: number | null;
  /** Pieces that the text has to contain. */
  readonly containing: readonly string[];
  /** Pieces in lower case, one of which the text has to contain, in any case. */
  readonly anyOf?: readonly string[] | undefined;
  readonly limit: number;
}

/** A query of a store: of the bolt's own journal, of one of its replicas, or of the copy of another bolt's database. */
export interface StoredJournalQuery extends JournalQuery {
  /** Here and on the wire, the field for a replica is named `shelf`. */
  readonly shelf?: ReplicaRange;
  readonly copyOf?: BoltId;
}

export interface JournalPage {
  readonly type: "journal";
  readonly records: readonly JournalRecord[];
  readonly more: boolean;
}

type JournalFault = "shortened" | "rewritten" | "gap" | "damaged";

/** `wallMs`: when a witness noticed it, or the time of the next entry that is sound. */
export interface JournalBreak {
  readonly fault: JournalFault;
  readonly seq: number;
  readonly wallMs: number;
}

/** What a bolt knows of another's journal: how far it has followed the chain, and the last break that it saw. */
export interface Testimony {
  readonly bolt: BoltId;
  readonly head: JournalHead;
  readonly broken: JournalBreak | null;
}

/** The entries that a bolt keeps of another's journal. */
export interface JournalReplica {
  /** No other replica of this keeper has had it. Its remainder by `replicasMax` is its place. */
  readonly id: number;
  readonly bolt: BoltId;
  /** The number of its oldest entry. */
  readonly from: number;
  readonly head: JournalHead;
  /** When the journal was last known to end at `head`. */
  readonly asOfMs: number;
  /**
   * Null while the replica follows the journal. After a restore or a rewrite it is superseded by a new replica, and
   * this is the last entry that is known to be on both.
   */
  readonly sharedUpTo: number | null;
  /** Whether the comparison with the new replica has ended. */
  readonly isCompared: boolean;
}

/** The part of a replica that a store needs to read it. */
export interface ReplicaRange {
  readonly id: number;
  readonly from: number;
  readonly to: number;
}

/** What an answer has in place of a journal that its bolt did not give, or beside one that has lost entries. */
export interface JournalCopy {
  readonly bolt: BoltId;
  readonly name: string;
  readonly standing: "member" | "left" | "removed" | "orphaned";
  /** The entries that were read, and the name of the bolt that keeps them; null if no bolt that answered has any. */
  readonly kept: { readonly by: string; readonly from: number; readonly to: number; readonly asOfMs: number } | null;
  /** Whether these are entries that the journal once had, and has lost by a restore or a rewrite. */
  readonly isSuperseded: boolean;
  /** The entries that are known to exist, and were not read. `to` is null if nobody knows how many there are. */
  readonly missing: readonly { readonly from: number; readonly to: number | null }[];
}

/**
 * Asks a bolt to keep a journal up to the entry `seq`: the caller's own, or the one in this replica of the caller. The
 * reply is `accepted` once the entries are on disk.
 */
export interface KeepJournal {
  readonly type: "keep-journal";
  readonly bolt: BoltId;
  readonly shelf: number | null;
  readonly seq: number;
  readonly asOfMs: number;
}

export type JournalPeerRequest =
  | JournalQuery
  | KeepJournal
  | EndSignIns
  /** Reads a replica of the called bolt. */
  | { readonly type: "kept-entries"; readonly shelf: number; readonly query: JournalQuery }
  /** Tells a witness the head of the caller's journal; the reply is `accepted`. */
  | { readonly type: "journal-head"; readonly head: JournalHead }
  | { readonly type: "testimonies" };

export type JournalPeerReply =
  | (JournalPage & { readonly head: JournalHead })
  | {
      readonly type: "testimonies";
      readonly testimonies: readonly Testimony[];
      readonly shelves: readonly JournalReplica[];
    };

export interface JournalListRequest extends Pick<JournalQuery, "isForward" | "sinceMs" | "beforeMs" | "limit"> {
  readonly type: "journal-list";
  readonly bolt: string | null;
  readonly kind: JournalEntry["kind"] | null;
  readonly actor: string | null;
  readonly verb: string | null;
  readonly result: string | null;
  readonly cursor: string | null;
  /** Only entries about this machine, or about this bolt. A page may then be short although more follow. */
  readonly envoy?: SoughtEnvoy | undefined;
  readonly about?: string | undefined;
}

export type JournalRequest =
  | JournalListRequest
  | EndSignIns
  | { readonly type: "journal-verify"; readonly bolt: string | null; readonly sinceMs: number | null }
  /** An entry about something that the host did or saw by itself; answered when it is on disk. */
  | { readonly type: "journal-record"; readonly draft: EntryDraft };

export interface EntryReport extends JournalEntry {
  readonly bolt: BoltId;
  readonly boltName: string;
  readonly viaName: string | null;
  readonly aboutName: string | null;
  /** Set if a keeper has it, and the journal has lost it by a restore or a rewrite. Its number may have been reused. */
  readonly superseded?: true;
  /** The bolts whose keys stand in its input or detail; absent without any. */
  readonly names?: readonly { readonly key: string; readonly name: string }[];
  /** Set in a search for a machine. */
  readonly matchedBy?: EnvoyMatch;
  readonly hash: string;
  readonly text: string;
}

export interface JournalVerdict {
  readonly bolt: BoltId;
  readonly name: string;
  /** `missing` means that it stopped answering, for the reason `why`. */
  readonly state: "intact" | "broken" | "missing";
  readonly why: string | null;
  /** The number of entries that were read. */
  readonly entries: number;
  readonly head: JournalHead | null;
  /** The witnesses whose recorded head is part of this chain. */
  readonly witnesses: readonly { readonly name: string; readonly seq: number }[];
  /** `witness` is the bolt that reports the break; null when the chain itself shows it. */
  readonly breaks: readonly (JournalBreak & { readonly witness: string | null })[];
}

export type JournalAnswer =
  | SignInsEnded
  | {
      readonly type: "journal-entries";
      readonly entries: readonly EntryReport[];
      /** The cursor of the next page; null after the last. */
      readonly next: string | null;
      /** The cursor for reading forward what comes after this answer. */
      readonly follow: string;
      /** Whether all members answered, apart from those that keep no journal, and dead ones of which a copy was read. */
      readonly complete: boolean;
      readonly bolts: readonly EnvoySource[];
      /** The names of the bolts whose release keeps no journal. */
      readonly withoutJournal: readonly string[];
      /** Every former bolt, and every member of which a keeper gave entries. */
      readonly copies: readonly JournalCopy[];
    }
  | {
      readonly type: "journal-verified";
      readonly intact: boolean;
      readonly complete: boolean;
      readonly journals: readonly JournalVerdict[];
      readonly copies: readonly JournalCopy[];
    }
  | { readonly type: "journal-recorded" };
