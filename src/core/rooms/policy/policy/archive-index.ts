/**
 * The index of the archive (archive.ts): which policies it has, and which source files each of them names. Most files
 * stay the same from one policy to the next, so a file is listed once for each run of policies that name it:
 *
 *   policies   A B C D
 *   [x, 0, 4]  x x x x
 *   [y, 1, 3]    y y
 */
import type { SignatureReport } from "../../../protocol/policy.ts";

/** These names are on disk. */
export interface ArchivedPolicy {
  readonly tree: string;
  /** What the history said of it when it was archived. */
  readonly signatures?: SignatureReport;
  readonly refusedFor?: string;
}

/** The policies from the position `from` up to, but without, `to` name the file with this digest. */
type FileRun = readonly [digest: string, from: number, to: number];

/** These names are on disk. */
export interface ArchiveIndex {
  /** In the order in which they were archived. */
  readonly policies: readonly ArchivedPolicy[];
  readonly files: readonly FileRun[];
}

export const emptyIndex: ArchiveIndex = { policies: [], files: [] };

/** The index is in memory, and is written whole with each version. So many runs take 1.5 MiB. */
export const fileRunsMax = 20_000;

/** Adds a policy with the digests of its files. The oldest policies make way if the index would be too large. */
export function withPolicy(index: ArchiveIndex, policy: ArchivedPolicy, digests: readonly string[]): ArchiveIndex {
  const at = index.policies.length;
  const unlisted = new Set(digests);
  const files = index.files.map(([digest, from, to]): FileRun => {
    return [digest, from, to === at && unlisted.delete(digest) ? at + 1 : to];
  });
  for (const digest of unlisted) files.push([digest, at, at + 1]);
  const ends = files.map(([, , to]) => to).sort((a, b) => b - a);
  const first = Math.min(ends[fileRunsMax] ?? 0, at);
  return filtered({ policies: [...index.policies, policy], files }, (_, position) => position >= first);
}

/** The index with only the policies that stay, and their files. It is the same object if all stay. */
export function filtered(index: ArchiveIndex, stays: (policy: ArchivedPolicy, at: number) => boolean): ArchiveIndex {
  if (index.policies.every(stays)) return index;
  const policies: ArchivedPolicy[] = [];
  const positions = index.policies.map((one, at) => (stays(one, at) ? policies.push(one) - 1 : policies.length));
  const moved = (at: number): number => positions[at] ?? policies.length;
  const files = index.files.map(([digest, from, to]): FileRun => [digest, moved(from), moved(to)]);
  return { policies, files: files.filter(([, from, to]) => from < to) };
}

/** The digests of all that the archive needs in the file store: its policies and their files. */
export function archivedDigests({ policies, files }: ArchiveIndex): readonly string[] {
  return [...policies.map(({ tree }) => tree), ...files.map(([digest]) => digest)];
}

/** The digests of the policies whose files are all among the `held` ones. */
export function completeTrees({ policies, files }: ArchiveIndex, held: ReadonlySet<string>): ReadonlySet<string> {
  const isComplete = policies.map(() => true);
  for (const [digest, from, to] of files) if (!held.has(digest)) isComplete.fill(false, from, to);
  return new Set(policies.filter((_, at) => isComplete[at]).map(({ tree }) => tree));
}
