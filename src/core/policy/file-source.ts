/**
 * Lists and bounds the files in stacks/files that a policy uses. A policy names each file by its digest and size, and
 * the bytes are sent separately.
 */
import type { Policy } from "./policy.ts";
import { resourceLimits } from "./resource-limits.ts";
import type { FileSource, Resource } from "./resource.ts";
import { filesFolder, isSourcePath } from "./kinds/files.ts";

export const fileLimits = {
  /** Size of one file. */
  bytes: resourceLimits.sourceBytes,
  /** Size of the files of one policy, and of those that a bolt keeps for all versions together. */
  totalBytes: 268_435_456,
  /** Size of a part in a message, which stays under 64 KiB with its frame. */
  partBytes: 61_440,
} as const;

export const digestBytes = 32;

/** The length of the part that begins at this byte. */
export function partLength({ size }: Pick<FileSource, "size">, from: number): number {
  return Math.min(fileLimits.partBytes, size - from);
}

/** The number of parts of a file. An empty one has one. */
export function partCount({ size }: Pick<FileSource, "size">): number {
  return Math.max(1, Math.ceil(size / fileLimits.partBytes));
}

export function sourcesIn(resources: readonly Resource[]): FileSource[] {
  return resources.flatMap((resource) => ("source" in resource ? (resource.source ?? []) : []));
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
