/** What a primary asks its standby, and the replies, as protobuf and back. They travel in parts (`CopyPart`). */
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { assertNever } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { copiedTables, scanRecordsMax, type LogEntry, type Position, type ScanQuery } from "../protocol/copy.ts";
import { isMoment } from "../protocol/journal-chain.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { CopyMessageSchema, CopyPositionSchema } from "./gen/spanner_pb.ts";
import { packRefusal, unpackRefusal } from "./replies.ts";
import type { Verifier } from "./signatures.ts";

/** A whole copy. `history`: the setting of that name in it. */
export interface CopyHead {
  readonly position: Position;
  readonly history: string;
}

export type CopyMessage =
  /** The reply is `head`. */
  | { readonly type: "hello" }
  | { readonly type: "head"; readonly copy: CopyHead | null }
  /** The commits that follow a position; without any it says that the copy lacks nothing. */
  | { readonly type: "append"; readonly after: Position; readonly entries: readonly Omit<LogEntry, "offset">[] }
  | { readonly type: "begin-seed" }
  | { readonly type: "seed"; readonly bytes: Uint8Array }
  | { readonly type: "finish-seed"; readonly position: Position; readonly keepsPrevious: boolean }
  /** Scans the copy, which must be at that position; the reply is `page`. */
  | { readonly type: "read"; readonly at: Position; readonly query: ScanQuery }
  | { readonly type: "page"; readonly bytes: Uint8Array; readonly next: string | null }
  /** It is on the standby's disk. */
  | { readonly type: "synced" }
  | { readonly type: "refused"; readonly refusal: Refusal };

export function encodeCopyMessage(message: CopyMessage): Uint8Array {
  return toBinary(CopyMessageSchema, create(CopyMessageSchema, { message: packed(message) }));
}

/** Never throws. */
export function decodeCopyMessage(bytes: Uint8Array, verifier: Verifier): CopyMessage | Malformed {
  try {
    return unpacked(fromBinary(CopyMessageSchema, bytes).message, verifier);
  } catch (error) {
    return error instanceof Malformed ? error : new Malformed("not a message about a copy");
  }
}

function packed(message: CopyMessage): NonNullable<MessageInitShape<typeof CopyMessageSchema>["message"]> {
  switch (message.type) {
    case "hello":
    case "synced":
      return { case: message.type, value: {} };
    case "head": {
      const { copy } = message;
      return { case: "head", value: copy === null ? {} : { ...copy, position: packPosition(copy.position) } };
    }
    case "append": {
      const entries = message.entries.map(({ position, bytes }) => ({ position: packPosition(position), bytes }));
      return { case: "append", value: { after: packPosition(message.after), entries } };
    }
    case "begin-seed":
      return { case: "beginSeed", value: {} };
    case "seed":
      return { case: "seed", value: message.bytes };
    case "finish-seed":
      return { case: "finishSeed", value: { ...message, position: packPosition(message.position) } };
    case "read": {
      const { at, query } = message;
      return { case: "read", value: { ...query, at: packPosition(at), heldSinceMs: BigInt(query.heldSinceMs) } };
    }
    case "page":
      return { case: "page", value: { bytes: message.bytes, next: message.next ?? "" } };
    case "refused":
      return { case: "refused", value: packRefusal(message.refusal, null) };
    default:
      return assertNever(message);
  }
}

function unpacked(message: wire.CopyMessage["message"], verifier: Verifier): CopyMessage {
  switch (message.case) {
    case "hello":
    case "synced":
      return { type: message.case };
    case "head": {
      const { position, history } = message.value;
      return { type: "head", copy: position === undefined ? null : { position: unpackPosition(position), history } };
    }
    case "append": {
      const entries = message.value.entries.map(({ position, bytes }) => ({
        position: unpackPosition(position),
        bytes,
      }));
      return { type: "append", after: unpackPosition(message.value.after), entries };
    }
    case "beginSeed":
      return { type: "begin-seed" };
    case "seed":
      return { type: "seed", bytes: message.value };
    case "finishSeed": {
      const { position, keepsPrevious } = message.value;
      return { type: "finish-seed", position: unpackPosition(position), keepsPrevious };
    }
    case "read":
      return { type: "read", at: unpackPosition(message.value.at), query: unpackScan(message.value) };
    case "page":
      return { type: "page", bytes: message.value.bytes, next: message.value.next === "" ? null : message.value.next };
    case "refused":
      return { type: "refused", refusal: unpackRefusal(message.value, verifier).refusal };
    case undefined:
      throw new Malformed("a message of an unknown kind");
    default:
      return assertNever(message);
  }
}

function packPosition({ number, digest, timeline, wallMs }: Position): wire.CopyPosition {
  return create(CopyPositionSchema, { number: BigInt(number), digest, timeline, wallMs: BigInt(wallMs) });
}

function unpackPosition(position: wire.CopyPosition | undefined): Position {
  const number = Number(position?.number);
  const wallMs = Number(position?.wallMs);
  const { digest = "", timeline = "" } = position ?? {};
  const isWellFormed =
    number < 2 ** 52 && isMoment(wallMs) && /^[0-9a-f]{32} [0-9a-f]{16}$/u.test(`${digest} ${timeline}`);
  if (!isWellFormed) throw new Malformed("not a position");
  return { number, digest, timeline, wallMs };
}

function unpackScan({ table: name, after, limit, heldSinceMs }: wire.CopyRead): ScanQuery {
  const table = copiedTables.find((known) => known === name);
  if (table === undefined || limit < 1 || limit > scanRecordsMax) throw new Malformed("an unknown table or limit");
  return { type: "scan", table, after, limit, heldSinceMs: Number(heldSinceMs) };
}
