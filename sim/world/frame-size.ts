/**
 * The length of an encoded frame, found without writing its bytes, which would take several times as long. It follows
 * the encoding of Protocol Buffers for the kinds of fields that frames have.
 */
import { ScalarType, type DescField, type DescMessage } from "@bufbuild/protobuf";
import { FeatureSet_FieldPresence } from "@bufbuild/protobuf/wkt";
import { Bug } from "../../src/core/kernel/assert.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Packet } from "../../src/core/driver/codec.ts";
import { frameBytesMax, type Frame } from "../../src/core/wire/frame.ts";
import { packFrame } from "../../src/core/wire/frames.ts";
import { FrameSchema } from "../../src/core/wire/gen/spanner_pb.ts";
import { sealed } from "../../src/core/wire/seal.ts";

type Packed = Readonly<Record<string, unknown>>;

const sealBytes = sealed(new Uint8Array(0), frameBytesMax).length;

/** Equal to `packet.bytes().length`. */
export function frameSize(packet: Packet<Frame>): number {
  const frame = packet.message;
  // These may have no seal, and so may a frame that is nearly too large.
  const isRefusal = frame.type === "reply" && frame.reply.type === "refused";
  if (isRefusal || (frame.type === "request" && frame.request.type === "present-ancestry"))
    return packet.bytes().length;
  const size = messageSize(FrameSchema, packFrame(frame)) + sealBytes;
  return size > frameBytesMax ? packet.bytes().length : size;
}

function messageSize(schema: DescMessage, message: Packed): number {
  let size = 0;
  for (const member of schema.members) {
    const value = message[member.localName];
    if (value === undefined) continue;
    if (member.kind === "oneof") {
      const chosen = value as { readonly case?: string; readonly value?: unknown };
      const field = chosen.case === undefined ? undefined : schema.field[chosen.case];
      if (field !== undefined) size += tagSize(field) + valueSize(field, chosen.value);
    } else if (member.fieldKind === "list") {
      const items = value as readonly unknown[];
      let all = 0;
      for (const item of items) all += valueSize(member, item);
      if (items.length > 0)
        size += member.packed ? tagSize(member) + delimited(all) : items.length * tagSize(member) + all;
    } else if (
      member.fieldKind === "message" ||
      member.presence !== FeatureSet_FieldPresence.IMPLICIT ||
      !isZero(value)
    )
      size += tagSize(member) + valueSize(member, value);
  }
  return size;
}

function valueSize(field: DescField, value: unknown): number {
  if (field.fieldKind === "map") throw new Bug(`the size of the map ${field.name} is not known`);
  if (field.message !== undefined) return delimited(messageSize(field.message, value as Packed));
  switch (field.scalar) {
    case ScalarType.BYTES:
      return delimited((value as Uint8Array).length);
    case ScalarType.STRING:
      return delimited(
        /^[ -~]*$/u.test(value as string) ? (value as string).length : encodeUtf8(value as string).length,
      );
    case ScalarType.BOOL:
    case ScalarType.UINT32:
    case ScalarType.UINT64:
    case undefined:
      // A field that is neither a message nor a scalar is an enum.
      return varintSize(Number(value));
    default:
      throw new Bug(`the size of the field ${field.name} is not known`);
  }
}

function isZero(value: unknown): boolean {
  return value instanceof Uint8Array
    ? value.length === 0
    : value === 0 || value === 0n || value === "" || value === false;
}

function tagSize({ number }: DescField): number {
  return varintSize(8 * number);
}

function delimited(length: number): number {
  return varintSize(length) + length;
}

function varintSize(value: number): number {
  let size = 1;
  for (let limit = 128; value >= limit; limit *= 128) size++;
  return size;
}
