/**
 * Names a build after its commit and writes that into the joined programs, so that every copy of them knows it. A new
 * commit of the same sources needs this alone, and no compiler.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile, runDir } from "./part.ts";

/** The constant of src/core/kernel/software-version.ts, as the bundler writes it. */
const constant = /^(\s*(?:var )?softwareVersion\d* = )"[^"]*"/m;

/** Stamps the scripts among `files`. An uncommitted change below one of the paths `sources` marks the version as dirty. */
export function stampVersion(files: readonly string[], sources: readonly string[]): void {
  const version = versionOf(sources);
  for (const path of files.filter((file) => /\.c?js$/.test(file))) {
    const text = readFileSync(path, "latin1");
    const stamped = text.includes("softwareVersion") ? text.replace(constant, `$1"${version}"`) : text;
    if (stamped !== text) replaceFile(path, Buffer.from(stamped, "latin1"));
  }
  replaceFile(join(runDir, "VERSION"), `${version}\n`);
}

/** Versions are ordered by the time of the commit, because a shallow clone cannot count commits. */
function versionOf(sources: readonly string[]): string {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
  const git = (...words: string[]): string =>
    spawnSync("git", ["--no-optional-locks", ...words], { encoding: "utf8" }).stdout ?? "";
  const isClone = existsSync(".git");
  // Outside of a clone, `git archive` has filled the placeholder in.
  const head = isClone ? git("log", "-1", "--format=%ct %H") : "$Format:%ct %H$";
  const [, seconds, commit] = /^(\d+) ([0-9a-f]{8})/m.exec(head) ?? [];
  if (commit === undefined) return `${version}+0.unknown`;
  const time = new Date(Number(seconds) * 1000).toISOString().replace(/\D/g, "").slice(0, 14);
  const isChanged = isClone && git("status", "--porcelain", "--", ...sources) !== "";
  return `${version}+${time}.g${commit}${isChanged ? ".dirty" : ""}`;
}
