/**
 * Frames as bytes and back (WI-5, WI-6). Decoding trusts nothing: size first, then the schema, then every bound, and
 * signed parts become `Verified` only after their signatures were checked.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { assertNever, Bug } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { PeerNotification } from "../protocol/peer.ts";
import { frameBytesMax, type Frame } from "./frame.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { CopyPartSchema, FrameSchema, SaySchema } from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import { packBeacon, packSigned } from "./parts.ts";
import * as part from "./parts.ts";
import { packReply, unpackReply } from "./replies.ts";
import { packRequest, unpackRequest } from "./requests.ts";

/**
 * The frame as bytes. A reply that does not fit a frame is refused instead, so that its caller does not wait (WI-11).
 */
export function encodeFrame(frame: Frame): Uint8Array {
  const bytes = toBinary(FrameSchema, create(FrameSchema, { frame: packed(frame) }));
  if (frame.type !== "reply" || bytes.length <= frameBytesMax) return bytes;
  const message = `The answer has ${bytes.length} bytes, more than a message between bolts may have.`;
  const refusal = { code: "ANSWER_TOO_LARGE", message, next: "ask that bolt itself with vigocli" } as const;
  return encodeFrame({ type: "reply", reply: { type: "refused", refusal, row: null } });
}

type Notification = Extract<Frame, { type: "notification" }>;
type Packed = Exclude<ReturnType<typeof create<typeof FrameSchema>>["frame"], { case: undefined }>;

function packed(frame: Frame): Packed {
  switch (frame.type) {
    case "notification":
      return { case: "say", value: packNotification(frame.message, frame.heldMs) };
    case "request":
      return { case: "request", value: packRequest(frame.request) };
    case "reply":
      return { case: "reply", value: packReply(frame.reply) };
    case "copy":
      return { case: "copy", value: create(CopyPartSchema, frame) };
    default:
      return assertNever(frame);
  }
}

/** The frame of any bytes, or why they are none. Never throws. */
export function decodeFrame(bytes: Uint8Array, verifier: Verifier): Frame | Malformed {
  if (bytes.length > frameBytesMax) return new Malformed(`a frame of ${bytes.length} bytes`);
  try {
    return unpacked(bytes, verifier);
  } catch (error) {
    // The protobuf library throws errors of several kinds at bytes it cannot read; all of them mean this.
    return error instanceof Malformed ? error : new Malformed("not a frame");
  }
}

function unpacked(bytes: Uint8Array, verifier: Verifier): Frame {
  const { frame } = fromBinary(FrameSchema, bytes);
  switch (frame.case) {
    case "say":
      return { type: "notification", ...unpackNotification(frame.value, verifier) };
    case "request":
      return { type: "request", request: unpackRequest(frame.value, verifier) };
    case "reply":
      return { type: "reply", reply: unpackReply(frame.value, verifier) };
    case "copy":
      return { type: "copy", from: frame.value.from, total: frame.value.total, bytes: frame.value.bytes };
    case undefined:
      throw new Malformed("a frame of an unknown kind");
    default:
      return assertNever(frame);
  }
}

/** Fields of Frame and Request that hold a `present`, as the first bytes of such a frame show them. */
const requestTag = 0x12;
const presentTag = 0x4a;

/**
 * Whether these bytes are one `present` and nothing else, the only request allowed to a stranger; found out without
 * decoding (WI-9). A field behind it would take its place when decoded, so there may be none.
 */
export function isPresenting(bytes: Uint8Array): boolean {
  const request = fillingFrom(bytes, 0, requestTag);
  return request !== undefined && fillingFrom(bytes, request, presentTag) !== undefined;
}

/** The position of the content of a field that begins here and reaches to the end; undefined when there is none. */
function fillingFrom(bytes: Uint8Array, start: number, tag: number): number | undefined {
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

/** A one-way message; `heldMs` as in its frame. */
function packNotification(message: PeerNotification, heldMs: number): wire.Say {
  const diskFailed = message.type === "hearing" && message.isDiskFailed === true;
  return create(SaySchema, {
    diskFailed,
    heldMs: BigInt(Math.max(0, Math.round(heldMs))),
    say: packedNotification(message),
  });
}

function packedNotification(message: PeerNotification): Exclude<wire.Say["say"], { case: undefined }> {
  switch (message.type) {
    case "beacon":
      return { case: "beacon", value: packBeacon(message.beacon) };
    case "newest":
      return { case: "newest", value: packBeacon(message.beacon) };
    case "row":
      return { case: "row", value: packSigned(message.row) };
    case "hearing":
      return { case: "hearing", value: message.multicast };
    case "profile":
      throw new Bug("profiles go on streams by exchange");
    default:
      return assertNever(message);
  }
}

function unpackNotification({ say, heldMs, diskFailed }: wire.Say, verifier: Verifier): Omit<Notification, "type"> {
  const said = notificationOf(say, verifier);
  const message = said.type === "hearing" && diskFailed ? { ...said, isDiskFailed: diskFailed } : said;
  return { message, heldMs: part.unpackDurationMs(heldMs) };
}

function notificationOf(packed: wire.Say["say"], verifier: Verifier): PeerNotification {
  switch (packed.case) {
    case "beacon":
      return { type: "beacon", beacon: part.unpackBeacon(packed.value, verifier) };
    case "newest":
      return { type: "newest", beacon: part.unpackBeacon(packed.value, verifier) };
    case "row":
      return { type: "row", row: part.unpackRow(packed.value, verifier) };
    case "hearing":
      return { type: "hearing", multicast: packed.value };
    case undefined:
      throw new Malformed("a saying of an unknown kind");
    default:
      return assertNever(packed);
  }
}
