/** Tells how the fetch of files stands (fetch-files.ts), for agents and operators. Nothing here changes state. */
import { fileLimits } from "../../../policy/file-source.ts";
import type { World } from "../../context.ts";
import type { FilesState } from "./state.ts";

/** Whether a line is still waited for: one that has broken while it was delivering, or is not up yet after a start. */
export function isPatient({ patience }: FilesState, { now }: World): boolean {
  return patience !== null && now < patience.until;
}

/**
 * Why a file that is not here cannot be had; null while it may still come. One that an earlier round has left
 * unavailable may come again once parts arrive, also if they are of a file ahead of it in the queue.
 */
export function whyUnavailable(files: FilesState, digest: string, world: World): string | null {
  const isDelivering = files.queue.has(digest) && [...files.lines.values()].some(({ partAt }) => partAt !== null);
  return isDelivering || isPatient(files, world) ? null : (files.unavailable.get(digest) ?? null);
}

/** How much of the files of a policy is here, with the parts of those that are on their way. */
export function fileProgress(files: FilesState, tree: string): { heldBytes: number; totalBytes: number } {
  const progress = { heldBytes: 0, totalBytes: 0 };
  for (const [digest, size] of new Map(files.named.get(tree)?.map((file) => [file.digest, file.size]))) {
    const written = files.held.has(digest) ? Infinity : (files.fetches.get(digest)?.written ?? 0);
    progress.heldBytes += Math.min(size, written * fileLimits.partBytes);
    progress.totalBytes += size;
  }
  return progress;
}
