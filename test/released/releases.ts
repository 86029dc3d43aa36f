/**
 * The releases: a folder beside this file for each, named after its commit, and their programs. Those of 0.1-alpha are
 * in an archive. All others are built from the history when a test first needs them.
 */
import { execFileSync } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dirname, "..", "..");

/** The file of each program. */
export type Programs = Readonly<Record<"vigosrv" | "vigocli" | "vigo" | "vigolicense", string>>;

/** 0.1-alpha. */
export const firstRelease = "91571c5";

export const releases: readonly string[] = readdirSync(import.meta.dirname).filter((name) =>
  /^[0-9a-f]{7}$/u.test(name),
);

/** The path of something that is kept of a release. */
export function fileOf(commit: string, name: string): string {
  return join(import.meta.dirname, commit, name);
}

export function unpack(commit: string, archive: string, folder: string): void {
  execFileSync("tar", ["-xzf", fileOf(commit, archive), "-C", folder]);
}

/** Throws in a clone without the history. */
export function git(...words: readonly string[]): string {
  return execFileSync("git", words, { cwd: root, encoding: "utf8", stdio: "pipe" });
}

/** Test files run side by side, so one builds a release while the others wait for its lock. */
export function checkoutOf(commit: string): string {
  const folder = join(root, ".build", "released", commit);
  mkdirSync(dirname(folder), { recursive: true });
  const lock = openSync(`${folder}.lock`, "w");
  try {
    // The lock belongs to the open file, so it outlasts `flock` and ends when the file is closed.
    execFileSync("flock", ["3"], { stdio: ["ignore", "ignore", "pipe", lock] });
    if (!existsSync(join(folder, ".build", ".stamp"))) build(commit, folder);
  } finally {
    closeSync(lock);
  }
  return folder;
}

/** Builds a release by its own scripts with its own packages, which are fetched only where today's differ. */
function build(commit: string, folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const run = (program: string, ...args: string[]): Buffer =>
    execFileSync(program, args, { cwd: folder, stdio: "pipe" });
  git("archive", "--output", join(folder, "sources.tar"), commit);
  run("tar", "-xf", "sources.tar");
  run("cp", "-alH", join(root, "node_modules"), "node_modules");
  dropUnusedTools(folder);
  // Its types were checked when it was released.
  const base = join(folder, "tsconfig.base.json");
  writeFileSync(base, readFileSync(base, "utf8").replace('"compilerOptions": {', '$& "noCheck": true,'));
  // Releases before 0.3.0 know no targets, and build everything.
  run(process.execPath, ".ci/ready.mjs", "vigosrv", "vigosim", "scripts");
}

/** Its build needs neither its formatter nor its browser driver, so their versions are no reason to install anew. */
function dropUnusedTools(folder: string): void {
  for (const file of ["package.json", "package-lock.json"].map((name) => join(folder, name))) {
    const isUnused = (key: string): boolean => /^(?:node_modules\/)?(?:prettier|playwright-core)$/u.test(key);
    const kept: unknown = JSON.parse(readFileSync(file, "utf8"), (key, value: unknown) =>
      isUnused(key) ? undefined : value,
    );
    writeFileSync(file, JSON.stringify(kept, null, 2));
  }
}

export function programsOf(commit: string): Programs & { readonly vigosim: string } {
  const built = join(checkoutOf(commit), ".build", "run");
  const main = (name: string): string => join(built, "src", "programs", name, "main.js");
  const vigosim = join(built, "sim", "main.js");
  return {
    vigosrv: main("server"),
    vigocli: main("cli"),
    vigo: main("agent"),
    vigolicense: main("vigolicense"),
    vigosim,
  };
}
