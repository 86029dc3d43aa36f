/** Reads a policy from its folder. */
import { StacksFiles } from "./stacks-files.ts";
import { findFiles } from "./stacks-sources.ts";
import { readStacks, type StacksReadResult } from "./stacks.ts";

/** The policy in the folder, or every problem. `shownAs`: the folder's name in problems. */
export function readStacksFolder(folder: string, shownAs: string = folder): StacksReadResult {
  const found = findFiles(folder, shownAs);
  return found.problems.length > 0
    ? { ok: false, problems: found.problems }
    : readStacks(found.files, shownAs, new StacksFiles(folder));
}
