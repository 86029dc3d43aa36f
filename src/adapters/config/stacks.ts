/**
 * Reads stacks/: files in, a policy out, or every problem with file, line and column (CO-20 to CO-24).
 *
 *   configcrates/NAME.vgo, each by itself -> envoys.vgo -> each line with its crates -> one policy, bounded
 */
import { required } from "../../core/kernel/assert.ts";
import { closestWord } from "../../core/kernel/text.ts";
import { compareText } from "../../core/kernel/collections.ts";
import { encodePolicy } from "../../core/policy/codec.ts";
import type { Policy, PolicyLine, SourceFile } from "../../core/policy/policy.ts";
import { policyLimits } from "../../core/policy/policy.ts";
import { resourceId } from "../../core/policy/resource.ts";
import { crateName, cratesFolder, linesPath } from "../../core/policy/validity.ts";
import type { Problem } from "../yaml/problem.ts";
import { createProblem } from "../yaml/problem.ts";
import { readYaml } from "../yaml/read-yaml.ts";
import type { YamlFile } from "../yaml/read-yaml.ts";
import type { IsText } from "../yaml/yaml-source.ts";
import {
  loadCrate,
  excessProblems,
  lineKey,
  lineProblems,
  strayVariables,
  unusedCrateProblems,
} from "./stacks-check.ts";
import type { LoadedCrate } from "./stacks-check.ts";
import { crateOf, variablesOf } from "./stacks-crate.ts";
import { crateFile, envoysFile } from "./stacks-schema.ts";
import type { EnvoysFile } from "./stacks-schema.ts";
import { StacksFiles } from "./stacks-files.ts";
import { resolveTemplates } from "./stacks-templates.ts";

/** A policy as it is published. */
export interface StacksRead {
  readonly ok: true;
  readonly policy: Policy;
  readonly bytes: Uint8Array;
}
export type StacksReadResult = StacksRead | { readonly ok: false; readonly problems: readonly Problem[] };

const code = "CONFIG_INVALID";
const limits = { characters: 524_288, depth: 8, nodes: 50_000 };
/** Values of variables are always texts. */
const isText: IsText = (path) => path.slice(0, -1).includes("variables");
/** Problems reported at once. */
const problemsMax = 200;

/** `shownAs`: the folder's name in problems. Files that are neither envoys.vgo nor a crate are problems. */
export function readStacks(
  files: readonly SourceFile[],
  shownAs: string,
  stacksFiles: StacksFiles = new StacksFiles(null),
): StacksReadResult {
  const problems: Problem[] = [];
  const addProblem = (path: string, message: string): void =>
    void problems.push(createProblem(code, `${shownAs}/${path}`, { line: 1, column: 1 }, [], { message }));
  const sources = [...files].sort((a, b) => compareText(a.path, b.path));
  const crates = new Map<string, LoadedCrate>();
  const unread = new Set<string>();
  let envoys: YamlFile<EnvoysFile> | undefined;
  for (const { path, text } of sources) {
    const name = crateNameOf(path);
    if (path !== linesPath && name === undefined) {
      addProblem(path, `Only ${linesPath} and ${cratesFolder}/NAME.vgo belong here; NAME has a-z, 0-9, - and _.`);
      continue;
    }
    if (name === undefined) {
      const read = readYaml(text, { file: `${shownAs}/${path}`, schema: envoysFile, limits, isText });
      if (read.ok) envoys = read;
      else problems.push(...read.problems);
      continue;
    }
    const read = readYaml(text, { file: `${shownAs}/${path}`, schema: crateFile, limits, isText });
    if (read.ok)
      crates.set(name, loadCrate(stacksFiles.resolve(crateOf(name, read.value), read, problems), read.problemAt));
    else unread.add(name);
    if (!read.ok) problems.push(...read.problems);
  }
  if (!sources.some(({ path }) => path === linesPath))
    addProblem(linesPath, "This file is missing: it says which envoys get which crates.");
  const lines = envoys === undefined ? [] : linesOf(envoys.value);
  if (envoys !== undefined) problems.push(...resolveTemplates({ crates, unread }, lines, sources));
  if (envoys !== undefined) problems.push(...togetherProblems(envoys, lines, crates, unread));
  if (problems.length > 0) return { ok: false, problems: told(problems) };
  const policy: Policy = { lines, crates: [...crates.values()].map(({ crate }) => crate), sources };
  const bytes = encodePolicy(policy);
  if (bytes.length <= policyLimits.bytes) return { ok: true, policy, bytes };
  addProblem(
    linesPath,
    `All files together make a policy of ${bytes.length} bytes; at most ${policyLimits.bytes} are published.`,
  );
  return { ok: false, problems };
}

function crateNameOf(path: string): string | undefined {
  const name = /^configcrates\/([^/]*)\.vgo$/u.exec(path)?.[1];
  return name !== undefined && crateName.test(name) ? name : undefined;
}

function linesOf(envoys: EnvoysFile): readonly PolicyLine[] {
  return envoys.map(({ match, crates, variables }) => ({ match, crates, variables: variablesOf(variables) }));
}

/** Problems between lines and crates; unreadable crates are left out. */
function togetherProblems(
  envoys: YamlFile<EnvoysFile>,
  lines: readonly PolicyLine[],
  crates: ReadonlyMap<string, LoadedCrate>,
  unread: ReadonlySet<string>,
): Problem[] {
  const problems: Problem[] = [];
  const used = new Set<string>();
  const excess = excessProblems(lines, crates, envoys.problemAt);
  const judged = new Set<string>();
  for (const [at, line] of lines.entries()) {
    for (const name of line.crates) used.add(name);
    problems.push(...lineWordProblems(envoys, lines, at, crates, unread));
    // A policy that is too large is reported, and not assembled.
    if (excess.length > 0) continue;
    const reads = [...new Set(line.crates)].flatMap((name) => crates.get(name) ?? []);
    if (reads.length < line.crates.length) continue;
    problems.push(...strayVariables(line, reads, (path, complaint) => envoys.problemAt([at, ...path], complaint)));
    const key = lineKey(line, reads);
    if (!judged.has(key)) problems.push(...lineProblems(line, reads));
    judged.add(key);
  }
  if (excess.length > 0) return [...problems, ...excess];
  const ids = new Set([...crates.values()].flatMap(({ crate }) => crate.resources.map(resourceId)));
  for (const [name, read] of crates) if (!used.has(name)) problems.push(...unusedCrateProblems(read, ids));
  return problems;
}

/** Missing and duplicate crates, and lines that no hostname ever reaches. */
function lineWordProblems(
  { problemAt }: YamlFile<EnvoysFile>,
  lines: readonly PolicyLine[],
  at: number,
  crates: ReadonlyMap<string, LoadedCrate>,
  unread: ReadonlySet<string>,
): Problem[] {
  const line = required(lines[at], "a policy line is missing");
  const problems = line.crates.flatMap((name, place) => {
    const path = [at, "crates", place];
    if (line.crates.indexOf(name) < place)
      return [problemAt(path, { message: "This crate stands here twice.", value: name })];
    if (crates.has(name) || unread.has(name)) return [];
    const suggestion = closestWord(name, [...crates.keys(), ...unread]);
    const message = `There is no crate of this name: ${cratesFolder}/${name}.vgo is missing.`;
    return [problemAt(path, { message, value: name, ...(suggestion === undefined ? {} : { suggestion }) })];
  });
  const earlier = lines.slice(0, at).findIndex(({ match }) => match === line.match || match === "*");
  if (earlier < 0) return problems;
  const message = `No envoy ever gets this: line ${earlier + 1} of the list matches first.`;
  return [...problems, problemAt([at, "match"], { message, value: line.match })];
}

/** Each once, in the order of files and lines. */
function told(problems: readonly Problem[]): readonly Problem[] {
  const once = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
  const sorted = [...once.values()].sort(
    (a, b) => compareText(a.file, b.file) || a.line - b.line || a.column - b.column,
  );
  return sorted.slice(0, problemsMax);
}
