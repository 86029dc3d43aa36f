/** Finds reverts by what they change, so that one made by hand counts, and one that was itself reverted does not. */
import type { Checkout, LoggedCommit } from "./checkout.ts";

interface FileChange {
  /** The names of the file's content before and after. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  /** Each begins with + or -. */
  readonly lines: ReadonlySet<string>;
}

/** A commit after `base` that `newest` has, and whose changes to the policy the checkout has all undone since. */
export function revertedCommit(checkout: Checkout, base: string, newest: string): LoggedCommit | undefined {
  const since = changesIn(checkout.patch(newest, checkout.commit));
  return checkout.log(base, newest).find(({ commit }) => {
    const own = [...changesIn(checkout.patch(checkout.parentOf(commit), commit))];
    return own.length > 0 && own.every(([file, change]) => undoes(since.get(file), change));
  });
}

function undoes(later: FileChange | undefined, { from, lines }: FileChange): boolean {
  if (later === undefined) return false;
  const opposite = (line: string): string => (line.startsWith("+") ? "-" : "+") + line.slice(1);
  return later.to === from || (lines.size > 0 && [...lines].every((line) => later.lines.has(opposite(line))));
}

/** By the line that names the file. A change of the mode alone is left out, since a policy does not have it. */
function changesIn(patch: string): ReadonlyMap<string, FileChange> {
  const changes = new Map<string, FileChange>();
  for (const part of `\n${patch}`.split("\ndiff --git ")) {
    const [head = "", ...hunks] = part.split("\n@@");
    const [, from, to] = /\nindex (\w+)\.\.(\w+)/u.exec(head) ?? [];
    const lines = new Set(hunks.flatMap((hunk) => hunk.split("\n").filter((line) => /^[+-]/u.test(line))));
    if (from !== undefined) changes.set(head.slice(0, head.indexOf("\n")), { from, to, lines });
  }
  return changes;
}
