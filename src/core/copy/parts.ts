/**
 * Splits the messages between a primary and its standby into parts that fit a frame, and joins them again. Each part is
 * one call. The part that completes a request is answered with the first part of the reply, and every other with a part
 * without bytes. A call without bytes asks for a further part of the reply.
 *
 * A greeting goes one part at a time. The other messages are numbered
 * within a session, and many of their parts are under way at once, in any order (conversation.ts, session.ts).
 */
import { concat, Malformed } from "../kernel/bytes.ts";
import { partsMax } from "../kernel/transfer.ts";
import type { CopyPart } from "../wire/frame.ts";

export const partBytes = 61_440;
/** A commit can hold a policy of 16 MiB. */
export const messageBytesMax = 64 * 1_048_576;
/** A primary begins no further message while those that await their replies have this size together. */
export const aheadBytesMax: number = partsMax * partBytes;

export const noPart: CopyPart = { type: "copy", from: 0, total: 0, bytes: new Uint8Array(0) };

export function partsOf(message: Uint8Array): CopyPart[] {
  const parts: CopyPart[] = [];
  for (let from = 0; from < message.length; from += partBytes)
    parts.push({ type: "copy", from, total: message.length, bytes: message.subarray(from, from + partBytes) });
  return parts;
}

/** Adds the next part to those that have arrived. Returns the message once it is whole, and null until then. */
export function joinPart(arrived: Uint8Array[], part: CopyPart): Uint8Array | Malformed | null {
  if (part.from === 0) arrived.length = 0;
  if (part.from !== arrived.length * partBytes || !isWellCut(part))
    return new Malformed("a part that continues no message");
  arrived.push(part.bytes);
  return part.from + part.bytes.length < part.total ? null : concat(...arrived.splice(0));
}

function isWellCut({ from, total, bytes }: CopyPart): boolean {
  const isInside = from % partBytes === 0 && from < total && total <= messageBytesMax;
  return isInside && bytes.length === Math.min(partBytes, total - from);
}

/** A message whose parts arrive in any order, and perhaps twice. */
export class Arriving {
  readonly total: number;
  readonly #parts = new Map<number, Uint8Array>();

  constructor(total: number) {
    this.total = total;
  }

  /** False for a part that cannot belong to this message. */
  add(part: CopyPart): boolean {
    const fits = part.total === this.total && isWellCut(part);
    if (fits) this.#parts.set(part.from, part.bytes);
    return fits;
  }

  isWhole(): boolean {
    return this.#parts.size * partBytes >= this.total;
  }

  /** Where the first missing part begins. */
  missingFrom(): number {
    let from = 0;
    while (this.#parts.has(from)) from += partBytes;
    return from;
  }

  joined(): Uint8Array {
    return concat(...[...this.#parts].sort(([a], [b]) => a - b).map(([, bytes]) => bytes));
  }
}
