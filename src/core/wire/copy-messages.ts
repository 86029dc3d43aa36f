/** The requests of a primary to its standby, and the replies, as bytes and back. They travel in parts (`CopyPart`). */
import { create, toBinary } from "@bufbuild/protobuf";
import { Malformed } from "../kernel/bytes.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { copiedTables, scanRecordsMax, type LogEntry, type Position, type ScanQuery } from "../protocol/copy.ts";
import { isMoment } from "../protocol/journal-chain.ts";
import { codec, decode, inline, named, only, union, type Body, type Codec, type MessageCodec } from "./codec.ts";
import { anyBytes, anyText, checked, countUpTo, flag, hex, list, uint64 } from "./fields.ts";
import * as wire from "./gen/spanner_pb.ts";
import { empty, refusal } from "./messages/parts.ts";
import type { Verifier } from "./signatures.ts";

/** The state of a complete copy. `history` is the value of the setting of that name in the copy. */
export interface CopyHead {
  readonly position: Position;
  readonly history: string;
}

export type CopyMessage =
  /** The reply is `head`. */
  | { readonly type: "hello" }
  | { readonly type: "head"; readonly copy: CopyHead | null }
  /** The commits that follow a position. An empty list says that the copy is up to date. */
  | { readonly type: "append"; readonly after: Position; readonly entries: readonly Omit<LogEntry, "offset">[] }
  | { readonly type: "begin-seed" }
  | { readonly type: "seed"; readonly bytes: Uint8Array }
  | { readonly type: "finish-seed"; readonly position: Position; readonly keepsPrevious: boolean }
  /** Scans the copy, which must be at that position; the reply is `page`. */
  | { readonly type: "read"; readonly at: Position; readonly query: ScanQuery }
  /** Reads the page after the last one that was read. The reply is `page`, or `synced` after the end of that table. */
  | { readonly type: "read-on" }
  /** Like `read`, but the reply is `digest`: the SHA-256 of the page's bytes. */
  | { readonly type: "read-digest"; readonly at: Position; readonly query: ScanQuery }
  | { readonly type: "digest"; readonly digest: string }
  | { readonly type: "page"; readonly bytes: Uint8Array; readonly next: string | null }
  /** The standby has written what it was sent to its disk. */
  | { readonly type: "synced" }
  | { readonly type: "refused"; readonly refusal: Refusal };

const position: MessageCodec<Position, wire.CopyPosition> = codec(wire.CopyPositionSchema, {
  number: countUpTo(2 ** 52 - 1),
  digest: checked(anyText, (digest) => /^[0-9a-f]{32}$/u.test(digest), "not a position"),
  timeline: checked(anyText, (timeline) => /^[0-9a-f]{16}$/u.test(timeline), "not a position"),
  wallMs: checked(uint64, isMoment, "not a position"),
});

const head: Codec<CopyHead, wire.CopyHead> = codec(wire.CopyHeadSchema, { position, history: anyText });

/** A head without a position says that there is no copy. */
const headOrNone: Codec<CopyHead | null, wire.CopyHead> = {
  pack: (copy) => (copy === null ? create(wire.CopyHeadSchema) : head.pack(copy)),
  unpack: (packed, context) => (packed.position === undefined ? null : head.unpack(packed, context)),
};

const entry: Codec<Omit<LogEntry, "offset">, wire.CopyEntry> = codec(wire.CopyEntrySchema, {
  position,
  bytes: anyBytes,
});

const append: Codec<Body<CopyMessage, "append">, wire.CopyAppend> = codec(wire.CopyAppendSchema, {
  after: position,
  entries: list(entry, Infinity),
});

const finishSeed: Codec<Body<CopyMessage, "finish-seed">, wire.CopyFinish> = codec(wire.CopyFinishSchema, {
  position,
  keepsPrevious: flag,
});

const scan: Codec<ScanQuery, Pick<wire.CopyRead, "table" | "after" | "limit" | "heldSinceMs">> = {
  pack: ({ table, after, limit, heldSinceMs }) => ({ table, after, limit, heldSinceMs: BigInt(heldSinceMs) }),
  unpack: ({ table: name, after, limit, heldSinceMs }) => {
    const table = copiedTables.find((known) => known === name);
    if (table === undefined || limit < 1 || limit > scanRecordsMax) throw new Malformed("an unknown table or limit");
    return { type: "scan", table, after, limit, heldSinceMs: Number(heldSinceMs) };
  },
};

const read: Codec<Body<CopyMessage, "read">, wire.CopyRead> = codec(wire.CopyReadSchema, {
  at: position,
  query: inline(scan),
});

const cursor: Codec<string | null, string> = { pack: (next) => next ?? "", unpack: (packed) => packed || null };

const page: Codec<Body<CopyMessage, "page">, wire.CopyPage> = codec(wire.CopyPageSchema, {
  bytes: anyBytes,
  next: cursor,
});

const messages: Codec<CopyMessage, wire.CopyMessage["message"]> = union("a message", {
  hello: empty,
  head: only("copy", headOrNone),
  append,
  "begin-seed": named("beginSeed", empty),
  seed: only("bytes", anyBytes),
  "finish-seed": named("finishSeed", finishSeed),
  read,
  "read-on": named("readOn", empty),
  "read-digest": named("readDigest", read),
  digest: only("digest", hex(32)),
  page,
  synced: empty,
  refused: only("refusal", refusal),
});

export function encodeCopyMessage(message: CopyMessage): Uint8Array {
  return toBinary(wire.CopyMessageSchema, create(wire.CopyMessageSchema, { message: messages.pack(message) }));
}

/** Never throws. */
export function decodeCopyMessage(bytes: Uint8Array, verifier: Verifier): CopyMessage | Malformed {
  return decode(wire.CopyMessageSchema, bytes, "a message about a copy", ({ message }) =>
    messages.unpack(message, { verifier }),
  );
}
