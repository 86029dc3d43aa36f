/** Identifies the agent's state directory on disk, so that no policy can change it (RS-20). */
import type { Stats } from "node:fs";
import { entriesOfPath } from "../../../../adapters/os/path-entries.ts";

/** Identifies an entry of a disk, whatever path leads there. */
export function entryId({ dev, ino }: Pick<Stats, "dev" | "ino">): string {
  return `${dev}:${ino}`;
}

/** The folder at this absolute path, and each link in the path; only those that exist. */
export function stateEntries(folder: string): ReadonlySet<string> {
  const { entries, isWhole } = entriesOfPath(folder);
  const own = entries.filter(({ status }, at) => status.isSymbolicLink() || (isWhole && at === entries.length - 1));
  return new Set(own.map(({ status }) => entryId(status)));
}
