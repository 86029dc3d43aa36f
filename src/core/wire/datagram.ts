/**
 * Datagrams of the group: a beacon or a hint of addresses, at most 1,200 bytes. Cheap checks come first; the MAC is
 * keyed from the genesis hash, so it keeps strangers' noise from costing signatures but proves nothing (T15).
 *
 *   magic 4 | kind 1 | spanner tag 4 | genesis tag 4 | mac 8 | signature 64 | payload
 */
import { concat, decodeWhole, decoding, equalBytes, Malformed, Reader, Writer } from "../kernel/bytes.ts";
import { hmacSha256, inDomain, sha256 } from "../kernel/digest.ts";
import { toHex } from "../kernel/hex.ts";
import { boltIdOf, idBytes, rowIdOf, type BoltId, type RowId } from "../kernel/id.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import { rowLimits } from "../roster/row.ts";
import { writeTexts } from "../roster/row-body.ts";
import { hintedAddressesMax, type AddressHint } from "../protocol/peer.ts";
import type { Beacon, Counters, SignedBeacon } from "../protocol/fleet.ts";
import { asVerified, type Signer, type Verifier } from "./signatures.ts";
import type { SignedBytes } from "./rows.ts";

/** The largest datagram sent or read. */
export const datagramBytesMax = 1_200;
const magic = Uint8Array.of(0x56, 0x47, 0x53, 0x31);
const headBytes = 4 + 1 + 4 + 4 + 8 + 64;
const beaconVersion = 1;
export const beaconDomain = "vigo.beacon.1";
const beaconPrefix = inDomain(beaconDomain, new Uint8Array(0));
const hintPrefix = inDomain("vigo.hint.1", new Uint8Array(0));

/** The tags and the MAC key of one spanner, for the cheap checks. */
export interface DatagramKeys {
  readonly genesis: RowId;
  readonly spannerTag: Uint8Array;
  readonly genesisTag: Uint8Array;
  readonly macKey: Uint8Array;
}

/** The tag of a genesis, hex; it distinguishes spanners of the same name. */
export function genesisTagOf(genesis: RowId): string {
  return toHex(genesisTag(genesis));
}

function genesisTag(genesis: RowId): Uint8Array {
  return sha256(inDomain("vigo.genesis.1", idBytes(genesis))).slice(0, 4);
}

export function datagramKeys(genesis: RowId, spannerId: string): DatagramKeys {
  const genesisBytes = idBytes(genesis);
  return {
    genesis,
    spannerTag: sha256(inDomain("vigo.spanner.1", encodeUtf8(spannerId))).slice(0, 4),
    genesisTag: genesisTag(genesis),
    macKey: sha256(inDomain("vigo.mac.1", genesisBytes)),
  };
}

/** The code of each kind. 2 and 3 are reserved: they were those of rows and profiles. */
const codes = { beacon: 1, hint: 4 } as const;
export type DatagramKind = keyof typeof codes;

/** A datagram whose length, magic and tags are right. Its MAC and signature are not checked yet. */
export interface Framed extends SignedBytes {
  readonly kind: DatagramKind;
  readonly mac: Uint8Array;
}

/** Why a datagram is dropped without an answer; each reason has a counter. */
export type DropReason =
  | "oversize"
  | "truncated"
  | "magic"
  | "foreign"
  | "foreign-spanner"
  | "unknown-author"
  | "replayed"
  | "rate"
  | "mac"
  | "malformed"
  | "signature"
  | "put-off";

export function frameDatagram(kind: DatagramKind, signed: SignedBytes, keys: DatagramKeys): Uint8Array {
  const kindByte = Uint8Array.of(codes[kind]);
  const mac = macOf(kindByte, signed, keys);
  return concat(magic, kindByte, keys.spannerTag, keys.genesisTag, mac, signed.signature, signed.payload);
}

/** Length, magic and tags: the checks that cost nothing. */
export function unframeDatagram(bytes: Uint8Array, keys: DatagramKeys): Framed | DropReason {
  if (bytes.length > datagramBytesMax) return "oversize";
  if (bytes.length <= headBytes) return "truncated";
  if (!equalBytes(bytes.subarray(0, 4), magic)) return "magic";
  if (!equalBytes(bytes.subarray(5, 9), keys.spannerTag)) return "foreign";
  if (!equalBytes(bytes.subarray(9, 13), keys.genesisTag)) return "foreign-spanner";
  const kind = bytes[4] === codes.beacon ? "beacon" : bytes[4] === codes.hint ? "hint" : undefined;
  if (kind === undefined) return "malformed";
  return {
    kind,
    mac: bytes.slice(13, 21),
    signature: bytes.slice(21, headBytes),
    payload: bytes.slice(headBytes),
  };
}

/** The genesis tag in a datagram of another spanner, as hex, to show to operators. */
export function foreignTag(bytes: Uint8Array): string {
  return toHex(bytes.subarray(9, 13));
}

export function isMacRight(framed: Framed, keys: DatagramKeys): boolean {
  const kindByte = Uint8Array.of(codes[framed.kind]);
  return equalBytes(framed.mac, macOf(kindByte, framed, keys));
}

/** Author, incarnation and number of a beacon or hint, before anything is proved. */
export interface Stamp {
  readonly author: BoltId;
  readonly incarnation: number;
  readonly number: number;
}

export function readStamp(payload: Uint8Array): Stamp | Malformed {
  return decoding(() => decodeStamp(new Reader(payload)));
}

function decodeStamp(reader: Reader): Stamp {
  if (reader.byte() !== beaconVersion) throw new Malformed("a beacon of another version");
  return { author: boltIdOf(reader.fixed(32)), incarnation: reader.varint(), number: reader.varint() };
}

function macOf(kindByte: Uint8Array, signed: SignedBytes, keys: DatagramKeys): Uint8Array {
  return hmacSha256(keys.macKey, concat(kindByte, signed.signature, signed.payload)).slice(0, 8);
}

function writeStamp({ author, incarnation, number }: Stamp): Writer {
  return new Writer().byte(beaconVersion).hex(author).varint(incarnation).varint(number);
}

export function encodeBeacon(beacon: Beacon): Uint8Array {
  const writer = writeStamp(beacon)
    .varint(beacon.intervalMs)
    .varint(beacon.wallMs)
    .hex(beacon.digest)
    .byte(beacon.head === null ? 0 : 1);
  if (beacon.head !== null) writer.hex(beacon.head);
  writer.varint(beacon.rank);
  for (const name of counterNames) writer.varint(beacon.counters[name]);
  writer.varint(beacon.fleet.version).hex(beacon.fleet.root);
  return writer.byte(beacon.stopping ? 1 : 0).finish();
}

const counterNames: readonly (keyof Counters)[] = [
  "envoys",
  "converged",
  "degraded",
  "failed",
  "noData",
  "changed",
  "diverged",
  "offline",
];

function decodeBeacon(payload: Uint8Array, genesis: RowId): Beacon | Malformed {
  return decoding(() => {
    const reader = new Reader(payload);
    const stamp = decodeStamp(reader);
    const intervalMs = reader.varint();
    const wallMs = reader.varint();
    const digest = toHex(reader.fixed(16));
    const head = reader.flag() ? rowIdOf(reader.fixed(32)) : null;
    const rank = reader.varint();
    const counters = Object.fromEntries(counterNames.map((name) => [name, reader.varint()])) as unknown as Counters;
    const fleet = { version: reader.varint(), root: toHex(reader.fixed(16)) };
    const stopping = reader.flag();
    reader.end();
    return { genesis, ...stamp, intervalMs, wallMs, digest, head, rank, counters, fleet, stopping };
  });
}

/** The signed bytes of a beacon or hint; they include the genesis, which does not travel. */
function signedPart(prefix: Uint8Array, genesis: RowId, payload: Uint8Array): Writer {
  return new Writer().fixed(prefix).hex(genesis).fixed(payload);
}

function isSignedBy(author: BoltId, part: Writer, signature: Uint8Array, verifier: Verifier): boolean {
  const key = idBytes(author);
  return signature.length === 64 && verifier.acceptsKey(key) && verifier.verify(key, part.finish(), signature);
}

export function signBeacon(beacon: Beacon, signer: Signer): SignedBeacon {
  const payload = encodeBeacon(beacon);
  const signature = signedPart(beaconPrefix, beacon.genesis, payload).lend((bytes) => signer.sign(bytes));
  return asVerified(beacon, signer.id, payload, signature);
}

export function checkBeacon(signed: SignedBytes, genesis: RowId, verifier: Verifier): SignedBeacon | Malformed {
  const beacon = decodeBeacon(signed.payload, genesis);
  if (beacon instanceof Malformed) return beacon;
  const holds = isSignedBy(
    beacon.author,
    signedPart(beaconPrefix, genesis, signed.payload),
    signed.signature,
    verifier,
  );
  if (!holds) return new Malformed("beacon signature does not hold");
  return asVerified(beacon, beacon.author, signed.payload, signed.signature);
}

/** Reads a beacon from a recording or our own disk, without checking its signature again. */
export function trustBeacon(signed: SignedBytes, genesis: RowId): SignedBeacon | Malformed {
  const beacon = decodeBeacon(signed.payload, genesis);
  return beacon instanceof Malformed ? beacon : asVerified(beacon, beacon.author, signed.payload, signed.signature);
}

export function signHint(hint: AddressHint, signer: Signer): SignedBytes {
  const writer = writeStamp(hint);
  writeTexts(writer, hint.addresses);
  const payload = writer.finish();
  return { payload, signature: signedPart(hintPrefix, hint.genesis, payload).lend((bytes) => signer.sign(bytes)) };
}

export function checkHint(signed: SignedBytes, genesis: RowId, verifier: Verifier): AddressHint | Malformed {
  const hint = decodeWhole(signed.payload, (reader) => ({
    genesis,
    ...decodeStamp(reader),
    addresses: reader.list(hintedAddressesMax, (from) => from.text(rowLimits.addressBytes)),
  }));
  if (hint instanceof Malformed) return hint;
  const holds = isSignedBy(hint.author, signedPart(hintPrefix, genesis, signed.payload), signed.signature, verifier);
  return holds ? hint : new Malformed("hint signature does not hold");
}

/** Payload and signature of a genuine message, for passing on unchanged. */
export function signedBytesOf(message: { readonly bytes: Uint8Array; readonly signature: Uint8Array }): SignedBytes {
  return { payload: message.bytes, signature: message.signature };
}
