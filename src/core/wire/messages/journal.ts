/** The messages by which bolts read and witness each other's journals, and the actor of a relayed order. */
import { roles, type Actor, type Role } from "../../protocol/access.ts";
import { isMoment } from "../../protocol/journal-chain.ts";
import { searchLimits } from "../../protocol/journal-search.ts";
import {
  journalLimits,
  type JournalBreak,
  type JournalHead,
  type JournalQuery,
  type JournalRecord,
  type Testimony,
  type JournalReplica,
} from "../../protocol/journal.ts";
import { replicasMax } from "../../protocol/kept-journals.ts";
import { codec, named, type Codec, type MessageCodec } from "../codec.ts";
import {
  absentIfEmpty,
  checked,
  clamped,
  flag,
  hex,
  list,
  nullable,
  oneOf,
  same,
  text,
  uint32,
  uint64,
} from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { boltId } from "./parts.ts";
import type { Reply, Request } from "./peer-parts.ts";

/** A role of a later release is read as the weakest one, which allows no order. */
const role: Codec<Role, string> = {
  pack: same,
  unpack: (packed) => roles.find((known) => known === packed) ?? "metrics",
};

export const actor: Codec<Actor, wire.Actor> = codec(wire.ActorSchema, {
  name: text(256),
  role,
  address: text(256),
  credential: text(256),
});

/** A moment, or the number of an entry: no journal has more entries than there are milliseconds. */
const momentOrSeq = checked(uint64, isMoment, "a number beyond any journal");

export const head: MessageCodec<JournalHead, wire.JournalHead> = codec(wire.JournalHeadSchema, {
  seq: momentOrSeq,
  hash: hex(32),
});

const bound = nullable(clamped(uint64, 0, Number.MAX_SAFE_INTEGER));

export const query: MessageCodec<Request<"journal">, wire.JournalQuery> = codec(wire.JournalQuerySchema, {
  isForward: flag,
  after: bound,
  sinceMs: bound,
  beforeMs: bound,
  containing: list(text(1_024), 8),
  anyOf: absentIfEmpty(list(text(1_024), searchLimits.pieces), []),
  limit: clamped(uint32, 0, journalLimits.page),
});

const record: Codec<JournalRecord, wire.JournalRecord> = codec(wire.JournalRecordSchema, {
  "...": named("id", head),
  wallMs: momentOrSeq,
  text: text(journalLimits.text),
});

export const page: Codec<Reply<"journal">, wire.JournalPage> = codec(wire.JournalPageSchema, {
  records: list(record, journalLimits.page),
  more: flag,
  head,
});

const journalBreak: Codec<JournalBreak, wire.JournalBreak> = codec(wire.JournalBreakSchema, {
  fault: oneOf(wire.JournalFault),
  seq: momentOrSeq,
  wallMs: momentOrSeq,
});

const testimony: Codec<Testimony, wire.Testimony> = codec(wire.TestimonySchema, {
  bolt: boltId,
  head,
  broken: nullable(journalBreak),
});

const replica: Codec<JournalReplica, wire.Shelf> = codec(wire.ShelfSchema, {
  id: uint32,
  bolt: boltId,
  from: momentOrSeq,
  head,
  asOfMs: momentOrSeq,
  sharedUpTo: nullable(momentOrSeq),
  isCompared: flag,
});

const typedQuery: MessageCodec<JournalQuery, wire.JournalQuery> = {
  pack: query.pack,
  unpack: (packed, context) => ({ type: "journal", ...query.unpack(packed, context) }),
};

export const keptEntries: Codec<Request<"kept-entries">, wire.KeptEntries> = codec(wire.KeptEntriesSchema, {
  shelf: uint32,
  query: typedQuery,
});

export const keepJournal: Codec<Request<"keep-journal">, wire.KeepJournal> = codec(wire.KeepJournalSchema, {
  bolt: boltId,
  shelf: nullable(uint32),
  seq: momentOrSeq,
  asOfMs: momentOrSeq,
});

export const testimonies: Codec<Reply<"testimonies">, wire.Testimonies> = codec(wire.TestimoniesSchema, {
  testimonies: list(testimony, journalLimits.witnessed),
  shelves: list(replica, replicasMax),
});

export const endSignIns: Codec<Request<"end-sign-ins">, wire.EndSignIns> = codec(wire.EndSignInsSchema, {
  person: text(64),
  dryRun: flag,
});
