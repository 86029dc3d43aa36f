/** Reads a policy from its folder. */
import { StacksFiles } from "./stacks-files.ts";
import { findFiles } from "./stacks-sources.ts";
import { readStacks, type StacksReadResult } from "./stacks.ts";

/** The policy in the folder, or every problem. `shownAs`: the folder's name in problems. */
export function readStacksFolder(folder: string, shownAs: string = folder): StacksReadResult {
  const found = findFiles(folder, shownAs);
  if (found.problems.length > 0) return { ok: false, problems: found.problems };
  const read = readStacks(found.files, shownAs, new StacksFiles(folder));
  return read.ok ? { ...read, warnings: [...found.warnings, ...read.warnings] } : read;
}
