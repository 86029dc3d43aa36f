/**
 * Reads the files of stacks/ from disk: plain files in fixed places, no links, with limits on number and size (T42,
 * T47). Nothing here parses YAML, so `isUnchanged` does not pay for loading the parser and the schemas.
 */
import { existsSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { filesOf } from "../../core/policy/file-source.ts";
import { policyLimits, type Policy, type SourceFile } from "../../core/policy/policy.ts";
import type { FileSource } from "../../core/policy/resource.ts";
import { cratesFolder, linesPath, policyFolders } from "../../core/policy/validity.ts";
import { createProblem, type Problem } from "../yaml/problem.ts";
import { isPolicyPath, isVgoName, misnamedFile, misplacedFolder, notPlain, type NearMiss } from "./layout.ts";
import { readWithDigest } from "./pull.ts";
import { decodeText, faultText } from "../input/text.ts";
import { filesFolder } from "../../core/policy/kinds/files.ts";

/** The advice for a policy that is too large as a whole. */
export const smallerPolicy =
  "Let one pattern stand for machines that are alike, and put large contents into files/, named with `source`.";

/** Identifies all that a policy was made from: its .vgo files by one digest, and the files that those name. */
export interface StacksPrint {
  readonly sources: string;
  readonly files: readonly FileSource[];
}

export function printOf(policy: Policy): StacksPrint {
  return { sources: digestOf(policy.sources), files: filesOf(policy) };
}

/** Whether the folder still gives the policy of this print. That takes a fraction of the time of reading it. */
export function isUnchanged(folder: string, { sources, files }: StacksPrint): boolean {
  const found = findFiles(folder, folder);
  if (found.problems.length + found.warnings.length > 0 || digestOf(found.files) !== sources) return false;
  return files.every(({ path, digest }) => readWithDigest(folder, path, digest) !== null);
}

function digestOf(sources: readonly SourceFile[]): string {
  return sha256Hex(JSON.stringify(sources.map(({ path, text }) => `${path} ${sha256Hex(text)}`).sort()));
}

interface FoundFiles {
  readonly files: SourceFile[];
  readonly problems: Problem[];
  readonly warnings: Problem[];
}

export function findFiles(folder: string, shownAs: string): FoundFiles {
  const found: FoundFiles = { files: [], problems: [], warnings: [] };
  const problemOf = (path: string, message: string, line = 1): Problem =>
    createProblem("CONFIG_INVALID", join(shownAs, path), { line, column: 1 }, [], { message });
  const addProblem = (path: string, message: string, line?: number): void =>
    void found.problems.push(problemOf(path, message, line));
  let left: number = policyLimits.bytes;
  const take = (path: string): void => {
    if (found.files.length >= policyLimits.sources)
      return addProblem(path, `More than ${policyLimits.sources} files are not read; join small ones.`);
    const read = readSource(join(folder, path), left);
    if ("trouble" in read) return addProblem(path, read.trouble, read.line);
    left -= read.size;
    found.files.push({ path, text: read.text });
  };
  const pointOut = (path: string, miss: NearMiss | null): void => {
    if (miss !== null) (miss.refuses ? found.problems : found.warnings).push(problemOf(path, miss.message));
  };
  const walk = (inner: string): void => {
    const entries = entriesOf(join(folder, inner), addProblem);
    const names = entries.map(({ name }) => name);
    for (const entry of entries) {
      const path = inner === "" ? entry.name : `${inner}/${entry.name}`;
      // A file in there is read only when a resource names it as its `source`.
      if (entry.isDirectory() && path === filesFolder) continue;
      if (!isPolicyPath(path)) pointOut(path, nearMissAt(folder, path, names));
      else if (entry.isFile()) take(path);
      else if (entry.isDirectory() && policyFolders.includes(path)) walk(path);
      else pointOut(path, notPlain(path));
      if (found.problems.length > 20) return;
    }
  };
  walk("");
  return found;
}

function nearMissAt(folder: string, path: string, beside: readonly string[]): NearMiss | null {
  const place = join(folder, path);
  // With the slash, only a folder or a link to one is found.
  if (!existsSync(`${place}/`)) return misnamedFile(path, beside);
  // A folder at the top may be as large as node_modules, so its subfolders are not searched.
  return misplacedFolder(path, beside, () => hasVgoFiles(place, path.includes("/") ? 3 : 0));
}

function hasVgoFiles(folder: string, depth: number): boolean {
  return entriesOf(folder, () => undefined).some((entry) =>
    entry.isDirectory() ? depth > 0 && hasVgoFiles(join(folder, entry.name), depth - 1) : isVgoName(entry.name),
  );
}

interface Entry {
  readonly name: string;
  readonly isFile: () => boolean;
  readonly isDirectory: () => boolean;
}

function entriesOf(folder: string, addProblem: (path: string, message: string) => void): readonly Entry[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch (caught) {
    addProblem("", troubleOf(caught));
    return [];
  }
}

type Reading = { readonly text: string; readonly size: number } | { readonly trouble: string; readonly line?: number };

function readSource(path: string, limitBytes: number): Reading {
  try {
    const { size } = lstatSync(path);
    if (size > limitBytes)
      return { trouble: `The files together have more than ${policyLimits.bytes} bytes. ${smallerPolicy}` };
    const text = decodeText(readFileSync(path));
    return typeof text === "string" ? { text, size } : { trouble: faultText(text), line: text.line };
  } catch (caught) {
    return { trouble: troubleOf(caught) };
  }
}

/** The error as a sentence for the editors of these files, who may not be the user that reads them. */
function troubleOf(caught: unknown): string {
  const { code } = caught as NodeJS.ErrnoException;
  switch (code) {
    case "ENOENT":
      return `There is no such folder or file; stacks/ holds ${linesPath} and ${cratesFolder}/.`;
    case "ENOTDIR":
      return `This is no folder; stacks/ holds ${linesPath} and ${cratesFolder}/.`;
    case "EACCES":
    case "EPERM":
      return "The user of vigosrv may not read it; give the files to that user.";
    default:
      return `It cannot be read: ${code ?? String(caught)}.`;
  }
}
