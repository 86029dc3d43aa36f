/**
 * Reads a checkout that lacks secrets/. A missing secret gets a stand-in: a made-up value in a file of secrets/ that
 * exists only in memory. The author names those secrets, or else they are inferred from the names without a value:
 *
 *   close to a known name, or used where no secret may stand --> stays a problem
 *   any other                                                --> gets a stand-in, and a warning with its place
 */
import { sha256Hex } from "../../core/kernel/digest.ts";
import { closestWord } from "../../core/kernel/text.ts";
import type { SourceFile } from "../../core/policy/policy.ts";
import { secretsFolder, sharedFolderOf, variablesFolder } from "../../core/policy/validity.ts";
import type { Problem } from "../yaml/problem.ts";
import { sharedAdvice } from "./values.ts";
import type { StacksReadResult } from "./stacks.ts";

export interface StandIn {
  readonly name: string;
  /** It has the place of the first use. */
  readonly warning: Problem;
}

export type WithStandIns = StacksReadResult & { readonly standIns: readonly StandIn[] };

/**
 * The made-up value of a secret. It does not contain the name, because every piece of a secret is hidden in messages.
 */
function standInValue(name: string): string {
  return `STANDIN${sha256Hex(name, 16)}`;
}

/**
 * Reads the files, with stand-ins for the missing secrets. If some are `named`, only those get one. Otherwise the names
 * are inferred, but only in a folder without secrets/.
 */
export function readWithStandIns(
  files: readonly SourceFile[],
  read: (files: readonly SourceFile[]) => StacksReadResult,
  named: readonly string[],
): WithStandIns {
  const mayInfer = named.length === 0 && !files.some(({ path }) => sharedFolderOf(path) === secretsFolder);
  const uses = new Map<string, Problem>();
  const shared = sharedNames(files);
  const rejected = new Set<string>();
  // A reading lists only so many problems, and one hides another. Each name is added and rejected at most once.
  for (;;) {
    const text = [...uses.keys()].map((name) => `"${name}": ${standInValue(name)}\n`).join("");
    const result = read(text === "" ? files : [...files, { path: `${secretsFolder}/vigo-stand-ins.vgo`, text }]);
    const problems = result.ok || result.tolerated !== undefined ? [] : result.problems;
    const misused = [...uses].filter(([name, use]) => mayInfer && problems.some((one) => isAbout(one, name, use)));
    for (const [name] of misused) if (uses.delete(name)) rejected.add(name);
    const before = uses.size;
    for (const problem of problems) {
      const name = missingName(problem);
      if (name === undefined || uses.has(name) || rejected.has(name)) continue;
      const meant = closestWord(name, shared) ?? problem.suggestion;
      const isTypo = meant !== undefined && !uses.has(meant);
      if (mayInfer ? !isTypo : named.includes(name)) uses.set(name, problem);
    }
    if (misused.length === 0 && uses.size === before) return { ...result, standIns: standInsOf(uses, mayInfer) };
  }
}

/** The variable that this problem finds without a value. */
export function missingName({ message, value = "" }: Problem): string | undefined {
  return message.includes(sharedAdvice)
    ? /^"(?:\{\{ )?([a-z][a-z0-9_.]{0,62})(?: \}\})?"$/u.exec(value)?.[1]
    : undefined;
}

function isAbout(problem: Problem, name: string, use: Problem): boolean {
  if (missingName(problem) !== undefined) return false;
  const { file, line, path, value = "", message } = problem;
  const isNamed =
    path.endsWith(`.${name}`) || message.includes(`secret ${name} `) || value.split(/[^\w.]+/u).includes(name);
  return isNamed || (file === use.file && line === use.line);
}

function standInsOf(uses: ReadonlyMap<string, Problem>, isInferred: boolean): StandIn[] {
  return [...uses].map(([name, { code, file, line, column }]) => {
    const others = [...uses.keys()].filter((other) => other !== name);
    const near = closestWord(name, others);
    const warning =
      near === undefined ? "If it is no secret, correct the name or give it a value." : `Is it a typo for ${near}?`;
    const message = isInferred
      ? `${name} has no value, so it is taken for a missing secret and gets a stand-in. ${warning}`
      : `The secret ${name} gets a stand-in.`;
    return { name, warning: { code, file, line, column, path: "", message } };
  });
}

/** The names in variables/. A problem does not suggest them, since a crate is given only those that it spells rightly. */
function sharedNames(files: readonly SourceFile[]): readonly string[] {
  const shared = files.filter(({ path }) => sharedFolderOf(path) === variablesFolder);
  return shared.flatMap(({ text }) => text.match(/(?<=^["']?)[a-z][a-z0-9_.]*(?=["']?\s*:)/gmu) ?? []);
}
