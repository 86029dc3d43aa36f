/** Reads a downloaded archive by position, and finds a zip that has other bytes around it. */
import { readSync } from "node:fs";
import { archiveLimits, badArchive } from "./archive-member.ts";

export type Span = Readonly<Record<"start" | "end", number>>;

const pieceBytes = 262_144;
/** The records at the end of a zip, in their order. Only Zip64 has the middle two. */
const magicNumbers = {
  entry: "PK\u0001\u0002",
  end64: "PK\u0006\u0006",
  locator: "PK\u0006\u0007",
  end: "PK\u0005\u0006",
} as const;
const sizes = { end64: 56, locator: 20, end: 22, commentMax: 65_535 } as const;

/** Throws `Refused` (ARCHIVE_BAD) if the file ends before these bytes do. */
export function readAt(descriptor: number, position: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  if (position > archiveLimits.downloadBytes || readSync(descriptor, bytes, 0, length, position) < length)
    throw badArchive("it is cut off");
  return bytes;
}

/** The bytes of an open file between two positions. */
export function* piecesOf(descriptor: number, start: number, end: number): Generator<Buffer> {
  for (let at = start; at < end; at += pieceBytes) yield readAt(descriptor, at, Math.min(pieceBytes, end - at));
}

/**
 * Where the zip in a file lies; null if there is none. A script may stand before it and padding after it. The span
 * starts where the zip counts its positions from, which is before that script or after it, as the packer chose.
 */
export function zipSpan(descriptor: number, fileBytes: number): Span | null {
  const has = (magic: string, at: number): boolean =>
    at >= 0 && at + magic.length <= fileBytes && readAt(descriptor, at, magic.length).includes(magic);
  const tailAt = Math.max(0, fileBytes - sizes.commentMax - sizes.end);
  const tail = readAt(descriptor, tailAt, fileBytes - tailAt);
  const found = tail.length < sizes.end ? -1 : tail.lastIndexOf(magicNumbers.end, -sizes.end);
  if (found < 0) return null;
  const endAt = tailAt + found;
  const end = endAt + sizes.end + tail.readUInt16LE(found + 20);
  const spanBy = (magic: string, stated: number, actual: number): Span | null => {
    if (has(magic, stated)) return { start: 0, end };
    return actual > stated && has(magic, actual) ? { start: actual - stated, end } : null;
  };
  const locatorAt = endAt - sizes.locator;
  return has(magicNumbers.locator, locatorAt)
    ? spanBy(
        magicNumbers.end64,
        Number(readAt(descriptor, locatorAt + 8, 8).readBigUInt64LE()),
        locatorAt - sizes.end64,
      )
    : spanBy(magicNumbers.entry, tail.readUInt32LE(found + 16), endAt - tail.readUInt32LE(found + 12));
}
