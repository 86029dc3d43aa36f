/** Reads a policy from its folder. */
import { parse } from "node:path";
import { StacksFiles } from "./files.ts";
import { findFiles } from "./sources.ts";
import { readStacks, type StacksReadResult } from "./stacks.ts";
import { readWithStandIns, type WithStandIns } from "./stand-ins.ts";
import type { SourceFile } from "../../core/policy/policy.ts";

/** The policy in the folder, or every problem. `shownAs`: the folder's name in problems. */
export function readStacksFolder(folder: string, shownAs: string = folder): StacksReadResult {
  return readFound(folder, shownAs, (files) => readStacks(files, shownAs, new StacksFiles(folder)));
}

/**
 * The same with stand-ins for missing secrets, so not for a publish. `ownLine` replaces files before they are read, to
 * give one machine a line of its own.
 */
export function readCheckout(
  folder: string,
  shownAs: string,
  named: readonly string[],
  ownLine?: (files: readonly SourceFile[]) => readonly SourceFile[],
): WithStandIns {
  const compile = (files: readonly SourceFile[]): StacksReadResult =>
    readStacks(files, shownAs, new StacksFiles(folder), ownLine !== undefined);
  return {
    standIns: [],
    ...readFound(folder, shownAs, (files) => readWithStandIns(ownLine?.(files) ?? files, compile, named)),
  };
}

/** Whatever else `compile` returns is kept in the result. */
function readFound(
  folder: string,
  shownAs: string,
  compile: (files: readonly SourceFile[]) => StacksReadResult,
): StacksReadResult {
  const found = findFiles(folder, shownAs);
  if (found.problems.length > 0) return { ok: false, problems: found.problems };
  const read = compile(found.files);
  if (read.ok) return { ...read, warnings: [...found.warnings, ...read.warnings] };
  // A skipped file may be the reason why a crate of its name is missing.
  const reasons = found.warnings.filter(({ file }) =>
    read.problems.some(({ value }) => value === `"${parse(file).name}"`),
  );
  return { ...read, problems: [...read.problems, ...reasons] };
}
