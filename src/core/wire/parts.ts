/** Parts that several messages share, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { Malformed, readOrThrow } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { boltIdOf, idBytes, rowIdOf, type BoltId, type RowId } from "../kernel/id.ts";
import type { SignedProfile } from "../roster/profile.ts";
import { rowLimits, type Addresses, type SignedRow } from "../roster/row.ts";
import type { AuthorHeads, AuthorRange } from "../roster/vector.ts";
import type { SignedBeacon } from "../protocol/fleet.ts";
import { checkBeacon } from "./datagram.ts";
import { AuthorHeadsSchema, SealedBeaconSchema, SealedSchema, SpanSchema } from "./gen/spanner_pb.ts";
import type * as wire from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import { checkProfile, checkRow } from "./rows.ts";
import type { Signing } from "../policy/signing.ts";
import { decodeSigning, encodeSigning } from "../policy/codec.ts";

/** Items a list in a message may have; a message within 64 KiB has fewer of anything that says something. */
export const listMax = 4_096;

export function packSigned(message: { readonly bytes: Uint8Array; readonly signature: Uint8Array }): wire.Sealed {
  return create(SealedSchema, { payload: message.bytes, signature: message.signature });
}

export function packBeacon(beacon: SignedBeacon): wire.SealedBeacon {
  return create(SealedBeaconSchema, { genesis: idBytes(beacon.message.genesis), sealed: packSigned(beacon) });
}

export function packHeads({ author, heads }: AuthorHeads): wire.AuthorHeads {
  return create(AuthorHeadsSchema, { author: idBytes(author), heads: heads.map(idBytes) });
}

export function packSpan({ after, upTo }: AuthorRange): wire.Span {
  return create(SpanSchema, {
    ...(after === null ? {} : { after: idBytes(after) }),
    ...(upTo === null ? {} : { upTo: idBytes(upTo) }),
  });
}

/** A part that must be there. */
export function requiredPart<T>(part: T | undefined, what: string): T {
  if (part === undefined) throw new Malformed(`${what} is missing`);
  return part;
}

/** A list of at most so many items, each unpacked. */
export function listOf<T, U>(items: readonly T[], unpack: (item: T) => U, most: number = listMax): U[] {
  if (items.length > most) throw new Malformed(`a list of ${items.length} items`);
  return items.map(unpack);
}

/** The value of a code. */
export function oneOf<T>(values: readonly T[], code: number): T {
  const value = values[code];
  if (value === undefined) throw new Malformed("a code that stands for nothing");
  return value;
}

export function unpackBoltId(bytes: Uint8Array): BoltId {
  if (bytes.length !== 32) throw new Malformed(`a key of ${bytes.length} bytes`);
  return boltIdOf(bytes);
}

export function unpackRowId(bytes: Uint8Array): RowId {
  if (bytes.length !== 32) throw new Malformed(`a row id of ${bytes.length} bytes`);
  return rowIdOf(bytes);
}

/** Hex of exactly so many bytes. */
export function hexOf(bytes: Uint8Array, lengthBytes: number): string {
  if (bytes.length !== lengthBytes) throw new Malformed(`${bytes.length} bytes where ${lengthBytes} belong`);
  return toHex(bytes);
}

export function bytesOf(hex: string): Uint8Array {
  return fromHex(hex);
}

/** A signature: 64 bytes. */
export function unpackSignature(bytes: Uint8Array): Uint8Array {
  if (bytes.length !== 64) throw new Malformed(`a signature of ${bytes.length} bytes`);
  return bytes;
}

/** A number of milliseconds that fits a time. */
export function unpackDurationMs(value: bigint): number {
  if (value > 1_000_000_000_000n) throw new Malformed("held for longer than anything exists");
  return Number(value);
}

/** Text of at most so many characters. */
export function boundedText(value: string, most: number): string {
  if (value.length > most) throw new Malformed(`a text of ${value.length} characters`);
  return value;
}

export function unpackRow(signed: wire.Sealed, verifier: Verifier): SignedRow {
  if (signed.payload.length > rowLimits.rowBytes) throw new Malformed(`a row of ${signed.payload.length} bytes`);
  return readOrThrow(checkRow(signed, verifier));
}

export function unpackRows(signed: readonly wire.Sealed[], verifier: Verifier): SignedRow[] {
  return listOf(signed, (item) => unpackRow(item, verifier));
}

export function unpackProfiles(signed: readonly wire.Sealed[], verifier: Verifier): SignedProfile[] {
  return listOf(signed, (item) => readOrThrow(checkProfile(item, verifier)));
}

export function unpackBeacon(message: wire.SealedBeacon, verifier: Verifier): SignedBeacon {
  const signed = requiredPart(message.sealed, "a beacon's content");
  return readOrThrow(checkBeacon(signed, unpackRowId(message.genesis), verifier));
}

export function unpackHeads(message: wire.AuthorHeads): AuthorHeads {
  return { author: unpackBoltId(message.author), heads: listOf(message.heads, unpackRowId) };
}

export function unpackSpan(message: wire.Span | undefined): AuthorRange {
  const { after, upTo } = requiredPart(message, "a span");
  return {
    after: after === undefined ? null : unpackBoltId(after),
    upTo: upTo === undefined ? null : unpackBoltId(upTo),
  };
}

export function unpackAddresses(grpc: readonly string[], api: readonly string[]): Addresses {
  const address = (value: string): string => boundedText(value, rowLimits.addressBytes);
  return { grpc: listOf(grpc, address, rowLimits.addresses), api: listOf(api, address, rowLimits.addresses) };
}

export function packSigning(signing: Signing | undefined): { readonly signing: Uint8Array } | null {
  return signing === undefined ? null : { signing: encodeSigning(signing) };
}

export function unpackSigning(bytes: Uint8Array): { readonly signing: Signing } | null {
  return bytes.length === 0 ? null : { signing: readOrThrow(decodeSigning(bytes)) };
}
