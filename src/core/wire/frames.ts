/**
 * Frames as bytes and back (WI-5, WI-6). Decoding trusts nothing: it checks the size, then the schema, then every
 * bound, and signed parts become `Verified` only after their signatures were checked.
 */
import { toBinary } from "@bufbuild/protobuf";
import { Malformed } from "../kernel/bytes.ts";
import { codec, decode, named, only, union, type Body, type Codec } from "./codec.ts";
import { anyBytes, count, optional, uint32 } from "./fields.ts";
import { frameBytesMax, type Frame } from "./frame.ts";
import * as wire from "./gen/spanner_pb.ts";
import { notification, replies, request } from "./messages/peer.ts";
import type { Verifier } from "./signatures.ts";
import { Damaged, isDamaged, sealed } from "./seal.ts";

const reply: Codec<Body<Frame, "reply">, wire.Reply> = codec(wire.ReplySchema, { reply: replies });

const copyPart: Codec<Body<Frame, "copy">, wire.CopyPart> = codec(wire.CopyPartSchema, {
  from: uint32,
  total: uint32,
  bytes: anyBytes,
  session: optional(count),
  number: optional(count),
  done: optional(count),
});

const frames: Codec<Frame, wire.Frame["frame"]> = union("a frame", {
  notification: named("say", notification),
  request: only("request", request),
  reply,
  copy: copyPart,
});

/** The frame as a message of its schema. */
export function packFrame(frame: Frame): wire.Frame {
  return { $typeName: wire.FrameSchema.typeName, frame: frames.pack(frame) };
}

/**
 * The frame as bytes. A reply that does not fit a frame is refused instead, so that its caller does not wait.
 */
export function encodeFrame(frame: Frame): Uint8Array {
  const bytes = toBinary(wire.FrameSchema, packFrame(frame));
  if (frame.type !== "reply" || bytes.length <= frameBytesMax) return bytes;
  const message = `The answer has ${bytes.length} bytes, more than a message between bolts may have.`;
  const refusal = { code: "ANSWER_TOO_LARGE", message, next: "ask that bolt itself with vigocli" } as const;
  return encodeFrame({ type: "reply", reply: { type: "refused", refusal, row: null } });
}

/** The frame as it is sent. `isPresenting` allows no further field in a request that presents an admission. */
export function sealFrame(frame: Frame): Uint8Array {
  const bytes = encodeFrame(frame);
  return isPresenting(bytes) ? bytes : sealed(bytes, frameBytesMax);
}

/** The frame in any bytes, or why there is none. Never throws. */
export function decodeFrame(bytes: Uint8Array, verifier: Verifier): Frame | Malformed {
  if (bytes.length > frameBytesMax) return new Malformed(`a frame of ${bytes.length} bytes`);
  if (isDamaged(bytes)) return new Damaged();
  return decode(wire.FrameSchema, bytes, "a frame", ({ frame }) => frames.unpack(frame, { verifier }));
}

/** The tags of the fields `Frame.request` and `Request.present`. */
const requestTag = 0x12;
const presentTag = 0x4a;

/**
 * Whether these bytes are one `present` request and nothing else, without decoding them. It is the only request that a
 * stranger may send. No field may follow it, because the decoder would take that field instead.
 */
export function isPresenting(bytes: Uint8Array): boolean {
  const request = contentOfLastField(bytes, 0, requestTag);
  return request !== undefined && contentOfLastField(bytes, request, presentTag) !== undefined;
}

/** The position of the content of a field that begins here and reaches to the end; undefined when there is none. */
function contentOfLastField(bytes: Uint8Array, start: number, tag: number): number | undefined {
  if (bytes[start] !== tag) return undefined;
  let length = 0;
  for (let at = start + 1; at < start + 5; at++) {
    const byte = bytes[at];
    if (byte === undefined) return undefined;
    length += (byte & 0x7f) * 0x80 ** (at - start - 1);
    if (byte < 0x80) return at + 1 + length === bytes.length ? at + 1 : undefined;
  }
  return undefined;
}
