/**
 * A checksum at the end of a message on a stream. TLS guards the bytes between two processes; the seal guards them from
 * the encoder to the decoder, through queues and buffers in which bad memory can flip a bit. Without it such a bit is
 * believed wherever no signature covers it, as in a catalog or in the report of a run.
 *
 *   the message | tag of field 2047 | 12 | 8 bytes that mark a seal | FNV-1a of all before, 4 bytes
 *
 * The seal is an ordinary field that decoders skip, so earlier releases read sealed messages, and theirs are read
 * unchecked. A flip in the marker only takes the seal off a message that is whole. It is no defense against forgery.
 */
import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { concat, Malformed } from "../kernel/bytes.ts";

/** The message is not as its sender encoded it, so sending it again can help. */
export class Damaged extends Malformed {
  constructor() {
    super("it has arrived damaged, as by bad memory at one end");
  }
}

/** No text in UTF-8 has these bytes. */
const marker = [0xff, 0x73, 0xc0, 0x65, 0xfe, 0x61, 0xc1, 0x6c];
const checksumBytes = 4;
const emptySeal = Uint8Array.of(0xfa, 0x7f, marker.length + checksumBytes, ...marker, 0, 0, 0, 0);

/** The message with a seal as its last field; unchanged if it would then have more than `bytesMax` bytes. */
export function sealed(message: Uint8Array, bytesMax: number): Uint8Array {
  return message.length + emptySeal.length > bytesMax ? message : withChecksum(concat(message, emptySeal));
}

/** The same for a message that has to remain a single field: the seal becomes the last field inside of that one. */
export function sealedInside(message: Uint8Array, bytesMax: number): Uint8Array {
  const reader = new BinaryReader(message);
  const [field] = reader.tag();
  const bytes = new BinaryWriter()
    .tag(field, WireType.LengthDelimited)
    .bytes(concat(reader.bytes(), emptySeal))
    .finish();
  return bytes.length > bytesMax ? message : withChecksum(bytes);
}

/** Whether the bytes end with a seal that does not fit them. */
export function isDamaged(bytes: Uint8Array): boolean {
  const end = bytes.length - checksumBytes;
  if (!marker.every((byte, at) => bytes[end - marker.length + at] === byte)) return false;
  const checksum = checksumOf(bytes, end);
  for (let at = 0; at < checksumBytes; at++) if (bytes[end + at] !== ((checksum >>> (8 * at)) & 0xff)) return true;
  return false;
}

function withChecksum(bytes: Uint8Array): Uint8Array {
  const end = bytes.length - checksumBytes;
  const checksum = checksumOf(bytes, end);
  for (let at = 0; at < checksumBytes; at++) bytes[end + at] = checksum >>> (8 * at);
  return bytes;
}

/** FNV-1a with 32 bits. Each step is invertible, so a change of one byte always changes the result. */
function checksumOf(bytes: Uint8Array, end: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < end; at++) hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x01000193);
  return hash;
}
