/** Opens the scenario files of a command, and prepares those that `fuzz` and `shrink` derive other scenarios from. */
import { basename, relative, resolve } from "node:path";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import type { WrittenFile } from "../campaign/play-around.ts";
import type { Content } from "../fuzz/written/trial.ts";
import { contentOfFile } from "../host/file-content.ts";
import { openScenarios, warningsOf, withOverrides, type ScenarioFile } from "../host/files.ts";
import { fittingFiles } from "../host/heap.ts";
import { refuse } from "../host/failures.ts";

const slugMax = 50;

/** `overrides` are those of `--set`. Null if a file is wrong or too large; that has been said then, and the exit code is 2. */
export function openFiles(paths: readonly string[], overrides: readonly string[] = []): readonly ScenarioFile[] | null {
  const { files: written, problems } = openScenarios(paths);
  const found: ScenarioFile[] = [];
  for (const one of written) {
    const changed = withOverrides(one, overrides);
    if ("code" in changed) {
      refuse({ ...changed, ...(written.length > 1 && { value: one.file }) });
      return null;
    }
    found.push(changed);
  }
  for (const warning of found.flatMap(warningsOf)) process.stderr.write(`${warning}\n`);
  for (const problem of problems) process.stderr.write(`${problemText(problem)}\n`);
  const files = fittingFiles(found, paths);
  if (problems.length === 0 && files !== null) return files;
  process.exitCode = 2;
  return null;
}

/** The `stacks_in` with which a file in `folder` finds the folders that this scenario publishes; null if it needs none. */
export function stacksSeenFrom(folder: string, { stacks_in: place }: Content): string | null {
  return place === undefined ? null : relative(resolve(folder), place) || ".";
}

/** Prepares files for threads. Their failures go into the folder `out`, under names that differ from file to file. */
export function writtenFiles(out: string): (opened: ScenarioFile) => WrittenFile {
  const taken = new Set<string>();
  return (opened) => {
    const words = basename(opened.file, ".yaml")
      .toLowerCase()
      .match(/[a-z0-9]+/gu) ?? ["scenario"];
    const stem = words.join("-").slice(0, slugMax);
    let slug = stem;
    for (let number = 2; taken.has(slug); number++) slug = `${stem}-no${number}`;
    taken.add(slug);
    const content = contentOfFile(opened);
    return { file: opened.file, content, slug, savedStacks: stacksSeenFrom(out, content) };
  };
}
