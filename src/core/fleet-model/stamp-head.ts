/** The beginning of a stamp, which agents read too. The rest of it is for bolts alone (src/core/rooms/policy/stamps.ts). */
import { Malformed, type Reader, type Writer } from "../kernel/bytes.ts";
import { toHex } from "../kernel/hex.ts";

/** Bolts below this level neither give stamps nor read them. */
export const stampLevel = 5;
/** A stamp names a spanner or a bolt by so many bytes of its id. */
export const stampPrefixBytes = 6;

export interface StampHead {
  /** The beginning of the id of the spanner. */
  readonly genesis: string;
  readonly version: number;
  /** Whether the row of the version follows. A standalone server has none. */
  readonly hasRow: boolean;
  /** Bolts below `stampLevel` cannot read the version, and serve an older one in its place. */
  readonly needsStampLevel: boolean;
}

export function writeStampHead(writer: Writer, { genesis, version, hasRow, needsStampLevel }: StampHead): Writer {
  return writer
    .hex(genesis)
    .varint(version)
    .byte(Number(hasRow) + 2 * Number(needsStampLevel));
}

export function readStampHead(reader: Reader): StampHead {
  const genesis = toHex(reader.fixed(stampPrefixBytes));
  const version = reader.varint();
  const flags = reader.byte();
  if (flags > 3) throw new Malformed("a stamp with unknown flags");
  return { genesis, version, hasRow: flags % 2 === 1, needsStampLevel: flags >= 2 };
}
