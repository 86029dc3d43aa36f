/** Files of stacks/files as a policy names them: by digest and size. Their bytes travel apart from it (FI-1, FI-2). */
import { Malformed } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import type { Codec } from "./fields.ts";
import type { Policy } from "./policy.ts";
import { resourceLimits, type FileSource, type Resource } from "./resource.ts";

/** The folder of stacks/ that they lie in. */
export const filesFolder = "files";

export const fileLimits = {
  /** Size of one file. */
  bytes: 16_777_216,
  /** Size of the files of one policy, and of those that a bolt keeps for all versions together. */
  totalBytes: 268_435_456,
  /** Size of a part in a message, which stays under 64 KiB with its frame. */
  partBytes: 61_440,
} as const;

export const digestBytes = 32;

export const fileSource: Codec<FileSource> = {
  write: (to, { path, digest, size }) => to.text(path).fixed(fromHex(digest)).varint(size),
  read: (from) => {
    const path = from.text(resourceLimits.textBytes);
    const digest = toHex(from.fixed(digestBytes));
    const size = from.varint();
    if (size > fileLimits.bytes) throw new Malformed("a source that is too large");
    return { path, digest, size };
  },
};

/** The length of the part that begins at this byte. */
export function partLength({ size }: FileSource, from: number): number {
  return Math.min(fileLimits.partBytes, size - from);
}

/** Whether the path leads below files/ and nowhere else. */
export function isSourcePath(path: string): boolean {
  const [first, ...names] = path.split("/");
  return first === filesFolder && names.length > 0 && names.every((name) => !/^\.{0,2}$|\p{Cc}/u.test(name));
}

export function sourcesIn(resources: readonly Resource[]): FileSource[] {
  return resources.flatMap((resource) => (resource.kind === "file" ? (resource.source ?? []) : []));
}

/** The files of a policy, each path once. */
export function filesOf({ crates }: Pick<Policy, "crates">): readonly FileSource[] {
  const all = crates.flatMap(({ resources }) => sourcesIn(resources));
  return [...new Map(all.map((file) => [file.path, file])).values()];
}

/** The reason why a policy with these files must not be served; null without one. */
export function filesFault({ crates }: Pick<Policy, "crates">): string | null {
  const digests = new Map<string, string>();
  const sizes = new Map<string, number>();
  let total = 0;
  for (const { path, digest, size } of crates.flatMap(({ resources }) => sourcesIn(resources))) {
    if (!isSourcePath(path) || path.includes("{{")) return `${path} is no path below ${filesFolder}/`;
    if ((digests.get(path) ?? digest) !== digest || (sizes.get(digest) ?? size) !== size)
      return `${path} is named with two contents`;
    if (!digests.has(path)) total += size;
    digests.set(path, digest);
    sizes.set(digest, size);
  }
  return total > fileLimits.totalBytes ? `its files have ${total} bytes, of ${fileLimits.totalBytes}` : null;
}
