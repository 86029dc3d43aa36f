/**
 * Every bolt keeps a copy of each other bolt's list of envoys (its fleet). This file writes those copies to the
 * database and reads them back. A copy has a "head", the signed beacon by which its `author` vouches for the list, and
 * "chunks", the pieces of the list, each under its digest. A write with a null head deletes the copy.
 */
import { decodeRows, encodeRows } from "../../core/fleet-model/fleet-row.ts";
import { chunkRowsMax } from "../../core/fleet-model/fleet-tree.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { fromHex } from "../../core/kernel/hex.ts";
import { idBytes, rowIdOf } from "../../core/kernel/id.ts";
import type { FleetCopyHead, FleetCopyWrite, SavedFleetCopy } from "../../core/protocol/fleet.ts";
import { trustBeacon } from "../../core/wire/datagram.ts";
import type { Connection, Statement, Value } from "./connection.ts";
import { Columns, DamagedRecord, withChecksum } from "./columns.ts";
import type { PlainFleetCopy, PlainFleetCopyWrite, PlainFleetHead } from "./messages.ts";
import { queries, type statements } from "./schema.ts";

export function plainFleetCopy({ type, author, head, added, dropped }: FleetCopyWrite): PlainFleetCopyWrite {
  return {
    type,
    author: idBytes(author),
    head: head === null ? null : plainHead(head),
    added: added.map(({ digest, rows }) => ({ digest: fromHex(digest), payload: encodeRows(rows) })),
    dropped: dropped.map((digest) => fromHex(digest)),
  };
}

function plainHead({ proof: { message, bytes, signature }, seenMs }: FleetCopyHead): PlainFleetHead {
  return { genesis: idBytes(message.genesis), seenMs, payload: bytes.slice(), signature: signature.slice() };
}

export function putFleetCopy(
  prepared: Readonly<Record<keyof typeof statements, Statement>>,
  { author, head, added, dropped }: PlainFleetCopyWrite,
): void {
  if (head === null) {
    prepared.dropFleetCopy.run(author);
    return void prepared.dropLooseChunks.run();
  }
  prepared.fleetCopy.run(...headColumns(author, head));
  for (const digest of dropped) prepared.dropFleetChunk.run(author, digest);
  for (const { digest, payload } of added)
    prepared.fleetChunk.run(...withChecksum("fleet_chunk", [author, digest, payload]));
}

function headColumns(author: Uint8Array, { genesis, seenMs, payload, signature }: PlainFleetHead): readonly Value[] {
  return withChecksum("fleet_copy", [author, genesis, seenMs, payload, signature]);
}

/** Throws `DamagedRecord`. */
export function readFleetCopies(connection: Connection): PlainFleetCopy[] {
  const heads = connection.prepare(queries.fleetCopies);
  const chunks = connection.prepare(queries.fleetChunks);
  return heads.all().map((found) => {
    const columns = new Columns("fleet_copy", found);
    const { bytes, whole } = columns;
    const signed = { payload: bytes("payload"), signature: bytes("signature") };
    const head = { genesis: bytes("genesis"), seenMs: whole("seen_ms"), ...signed };
    columns.check(headColumns(bytes("author"), head));
    return { ...head, chunks: chunks.all(bytes("author")).map(readChunk) };
  });
}

function readChunk(found: unknown): Uint8Array {
  const columns = new Columns("fleet_chunk", found);
  columns.check(withChecksum("fleet_chunk", ["author", "digest", "payload"].map(columns.bytes)));
  return columns.bytes("payload");
}

/** Throws `DamagedRecord`. */
export function savedFleetCopy(copy: PlainFleetCopy): SavedFleetCopy {
  return {
    proof: readable(trustBeacon(copy, rowIdOf(copy.genesis))),
    seenMs: copy.seenMs,
    chunks: copy.chunks.map((bytes) => readable(decodeRows(bytes, chunkRowsMax))),
  };
}

function readable<T>(read: T | Malformed): T {
  if (read instanceof Malformed) throw new DamagedRecord(`the copy of a fleet cannot be read: ${read.message}`);
  return read;
}
