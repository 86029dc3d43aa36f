/**
 * The folders of stacks that the steps of a scenario publish. They are read with the scenario, by the code with which a
 * server reads its stacks/, so a run needs no disk.
 */
import { readFileSync, statSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { readStacksFolder } from "../../src/adapters/compiler/folder.ts";
import type { Complaint, Path, Problem } from "../../src/adapters/yaml/problem.ts";
import { filesOf } from "../../src/core/policy/file-source.ts";
import type { Scenario } from "./grammar.ts";
import type { Folder } from "./publish.ts";

export interface ReadFolders {
  /** By the names that the steps give them. */
  readonly folders: Map<string, Folder>;
  /** The problems and warnings that `vigocli config validate` has for their files. */
  readonly problems: Problem[];
  readonly warnings: Problem[];
}

/** Each is held in memory with its files. */
const foldersMax = 100;

/** `file`: the scenario's file, beside which the folders lie unless it names another place. */
export function readFolders(
  { steps, stacks_in: place = "." }: Scenario,
  file: string,
  complain: (path: Path, complaint: Complaint) => void,
): ReadFolders {
  const all: ReadFolders = { folders: new Map(), problems: [], warnings: [] };
  const seen = new Set<string>();
  for (const [at, step] of steps.entries()) {
    if (!("do" in step) || step.do !== "publish" || step.stacks === undefined || seen.has(step.stacks)) continue;
    const path = seenFrom(seenFrom(dirname(file), place), step.stacks);
    const refuse = (message: string): void => complain(["steps", at, "stacks"], { message, value: step.stacks });
    if (seen.add(step.stacks).size > foldersMax) refuse(`A scenario publishes at most ${foldersMax} folders.`);
    else if (!isFolder(path)) refuse(`There is no folder ${path}; name it as seen from the scenario's file.`);
    else {
      const read = readFolder(path);
      if ("problems" in read) all.problems.push(...read.problems);
      else {
        all.folders.set(step.stacks, read.folder);
        all.warnings.push(...read.warnings);
      }
    }
  }
  return all;
}

export function readFolder(
  path: string,
): { readonly folder: Folder; readonly warnings: readonly Problem[] } | { readonly problems: readonly Problem[] } {
  const read = readStacksFolder(path);
  if (!read.ok) return read;
  const files = new Map(filesOf(read.policy).map((one) => [one.path, readFileSync(join(path, one.path))]));
  return { folder: { policy: read.policy, files }, warnings: read.warnings };
}

function seenFrom(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}
