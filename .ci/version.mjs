/**
 * Names a build after its commit and writes that into the joined programs, so that every copy of them knows it. A new
 * commit of the same sources needs this alone, and no compiler (UP-1).
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The constant of src/core/kernel/software-version.ts, as the bundler writes it. */
const constant = /^(\s*(?:var )?softwareVersion\d* = )"[^"]*"/m;

/** `sources`: the paths in which a change makes it another build than that of the commit. */
export function stampVersion(root, sources) {
  const version = versionOf(root, sources);
  const run = join(root, ".build", "run");
  for (const name of readdirSync(run, { recursive: true }).filter((one) => /\.c?js$/.test(one))) {
    const path = join(run, name);
    const text = readFileSync(path, "latin1");
    const stamped = text.includes("softwareVersion") ? text.replace(constant, `$1"${version}"`) : text;
    if (stamped === text) continue;
    // Other processes may be loading it.
    writeFileSync(`${path}.new`, stamped, "latin1");
    renameSync(`${path}.new`, path);
  }
  writeFileSync(join(run, "VERSION"), `${version}\n`);
}

/** By the time of the commit, not by a count of commits, which a shallow clone does not have. */
function versionOf(root, sources) {
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const git = (...words) =>
    spawnSync("git", ["--no-optional-locks", ...words], { cwd: root, encoding: "utf8" }).stdout ?? "";
  const isClone = existsSync(join(root, ".git"));
  // `git archive` fills the second in.
  const told = isClone ? git("log", "-1", "--format=%ct %H") : "$Format:%ct %H$";
  const [, seconds, commit] = /^(\d+) ([0-9a-f]{8})/m.exec(told) ?? [];
  if (commit === undefined) return `${version}+0.unknown`;
  const time = new Date(seconds * 1000).toISOString().replace(/\D/g, "").slice(0, 14);
  const isChanged = isClone && git("status", "--porcelain", "--", ...sources) !== "";
  return `${version}+${time}.g${commit}${isChanged ? ".dirty" : ""}`;
}
