/** What the readers of tar and zip tell of an archive, and the limits of one. */
import { Refused } from "../../../../adapters/os/refused.ts";

export const archiveLimits = {
  downloadBytes: 2_147_483_648,
  unpackedBytes: 8_589_934_592,
  entries: 200_000,
  /** One name with its folders, and the target of a link. */
  nameBytes: 2_048,
  /** All names together. */
  namesBytes: 33_554_432,
} as const;

/** Bytes of a file, or a hole in it, which reads as zeros and takes no room. */
export type Piece = Buffer | { readonly holeBytes: number };

/** One entry of an archive. Nothing in it is checked yet. */
export type Member = { readonly name: string; readonly mode: number; readonly modifiedS: number } & (
  | { readonly type: "directory" | "special" }
  | { readonly type: "symlink" | "hardlink"; readonly target: string }
  /** `content` gives exactly `size` bytes or throws, and is valid until the next member is asked for. */
  | { readonly type: "file"; readonly size: number; readonly content: AsyncIterable<Piece> }
);

export function badArchive(why: string): Refused {
  return new Refused({
    code: "ARCHIVE_BAD",
    message: `The archive cannot be unpacked, and nothing was changed: ${why}.`,
  });
}

export function pastLimit(why: string): Refused {
  const message = `The archive is not unpacked, and nothing was changed: ${why}.`;
  return new Refused({ code: "ARCHIVE_TOO_LARGE", message });
}
