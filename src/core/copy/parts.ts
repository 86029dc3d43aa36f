/**
 * Splits the messages between a primary and its standby into parts that fit a frame, and joins them again. Each part is
 * one call. The last part of a request is answered with the first part of the reply; every other part is answered with
 * `noPart`, which asks for the next.
 */
import { concat, Malformed } from "../kernel/bytes.ts";
import type { CopyPart } from "../wire/frame.ts";

const partBytes = 61_440;
/** A commit can hold a policy of 16 MiB. */
const messageBytesMax = 64 * 1_048_576;

export const noPart: CopyPart = { type: "copy", from: 0, total: 0, bytes: new Uint8Array(0) };

export function partsOf(message: Uint8Array): CopyPart[] {
  const parts: CopyPart[] = [];
  for (let from = 0; from < message.length; from += partBytes)
    parts.push({ type: "copy", from, total: message.length, bytes: message.subarray(from, from + partBytes) });
  return parts;
}

/** Adds a part to those that have arrived. Returns the message once it is whole, and null until then. */
export function joinPart(arrived: Uint8Array[], { from, total, bytes }: CopyPart): Uint8Array | Malformed | null {
  if (from === 0) arrived.length = 0;
  const fits = from === arrived.length * partBytes && bytes.length === Math.min(partBytes, total - from);
  if (!fits || total > messageBytesMax) return new Malformed("a part that continues no message");
  arrived.push(bytes);
  return from + bytes.length < total ? null : concat(...arrived.splice(0));
}
