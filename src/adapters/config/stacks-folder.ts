/** Reads a policy from its folder. */
import { parse } from "node:path";
import { StacksFiles } from "./stacks-files.ts";
import { findFiles } from "./stacks-sources.ts";
import { readStacks, type StacksReadResult } from "./stacks.ts";

/** The policy in the folder, or every problem. `shownAs`: the folder's name in problems. */
export function readStacksFolder(folder: string, shownAs: string = folder): StacksReadResult {
  const found = findFiles(folder, shownAs);
  if (found.problems.length > 0) return { ok: false, problems: found.problems };
  const read = readStacks(found.files, shownAs, new StacksFiles(folder));
  if (read.ok) return { ...read, warnings: [...found.warnings, ...read.warnings] };
  // A skipped file may be the reason why a crate of its name is missing.
  const reasons = found.warnings.filter(({ file }) =>
    read.problems.some(({ value }) => value === `"${parse(file).name}"`),
  );
  return { ...read, problems: [...read.problems, ...reasons] };
}
