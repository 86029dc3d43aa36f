/**
 * Names a build after its commit and writes that into the joined programs, so that every copy of them knows it. A new
 * commit of the same sources needs this alone, and no compiler.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The constant of src/core/kernel/software-version.ts, as the bundler writes it. */
const constant = /^(\s*(?:var )?softwareVersion\d* = )"[^"]*"/m;

/** An uncommitted change below one of the paths `sources` marks the version as dirty. */
export function stampVersion(root: string, sources: readonly string[]): void {
  const version = versionOf(root, sources);
  const run = join(root, ".build", "run");
  for (const name of readdirSync(run, { recursive: true, encoding: "utf8" }).filter((one) => /\.c?js$/.test(one))) {
    const path = join(run, name);
    const text = readFileSync(path, "latin1");
    const stamped = text.includes("softwareVersion") ? text.replace(constant, `$1"${version}"`) : text;
    if (stamped === text) continue;
    // The file is replaced by a rename, because other processes may be loading it.
    writeFileSync(`${path}.new`, stamped, "latin1");
    renameSync(`${path}.new`, path);
  }
  writeFileSync(join(run, "VERSION"), `${version}\n`);
}

/** Versions are ordered by the time of the commit, because a shallow clone cannot count commits. */
function versionOf(root: string, sources: readonly string[]): string {
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { version: string };
  const git = (...words: string[]): string =>
    spawnSync("git", ["--no-optional-locks", ...words], { cwd: root, encoding: "utf8" }).stdout ?? "";
  const isClone = existsSync(join(root, ".git"));
  // Outside of a clone, `git archive` has filled the placeholder in.
  const head = isClone ? git("log", "-1", "--format=%ct %H") : "$Format:%ct %H$";
  const [, seconds, commit] = /^(\d+) ([0-9a-f]{8})/m.exec(head) ?? [];
  if (commit === undefined) return `${version}+0.unknown`;
  const time = new Date(Number(seconds) * 1000).toISOString().replace(/\D/g, "").slice(0, 14);
  const isChanged = isClone && git("status", "--porcelain", "--", ...sources) !== "";
  return `${version}+${time}.g${commit}${isChanged ? ".dirty" : ""}`;
}
