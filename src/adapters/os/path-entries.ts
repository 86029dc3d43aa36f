/** All entries that lead to a path: each folder and link on the way, and the entry itself. */
import { lstatSync, readlinkSync, type Stats } from "node:fs";

const linksMax = 40;

export interface PathEntry {
  readonly path: string;
  readonly status: Stats;
}

export interface PathEntries {
  /** In order from below the root, links before their targets; only existing ones. */
  readonly entries: readonly PathEntry[];
  /** Whether there is something at the path; then it is the last entry. */
  readonly isWhole: boolean;
}

/** The entries of an absolute path. Throws the errors of system calls. */
export function entriesOfPath(path: string): PathEntries {
  const entries: PathEntry[] = [];
  const left = namesOf(path);
  let at = "";
  let links = 0;
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    if (name === "..") {
      at = at.slice(0, Math.max(0, at.lastIndexOf("/")));
      continue;
    }
    const next = `${at}/${name}`;
    const status = lstatSync(next, { throwIfNoEntry: false });
    if (status === undefined || links > linksMax) return { entries, isWhole: false };
    entries.push({ path: next, status });
    if (!status.isSymbolicLink()) {
      at = next;
      continue;
    }
    links++;
    const target = readlinkSync(next);
    if (target.startsWith("/")) at = "";
    left.push(...namesOf(target));
  }
  return { entries, isWhole: true };
}

/** The names in a path in reverse order, so that `pop` gives the next one. */
function namesOf(path: string): string[] {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  return names.reverse();
}
