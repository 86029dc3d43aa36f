/** What all steps of making a release share: the facts of the build, and helpers for tools, files and archives. */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { Refused } from "../adapters/os/refused.ts";

export interface Build {
  readonly checkout: string;
  /** The folder of the built programs. */
  readonly run: string;
  readonly version: string;
  /** The time of the commit. All files get it, so that one commit gives the same bytes. */
  readonly time: Date;
  /** Downloads, kept for later builds. */
  readonly cache: string;
  readonly work: string;
  readonly out: string;
  /** Compress as little as possible. */
  readonly quick: boolean;
  /** Of the Debian packages, as `Name <address>`. */
  readonly maintainer: string;
}

/** Processors as Debian and images name them. */
export const architectures = { x64: "amd64", arm64: "arm64" } as const;

/** The folder of each program's main.js, below `Build.run`. */
export const programFolders = {
  vigo: "src/programs/agent",
  vigocli: "src/programs/cli",
  vigolicense: "src/programs/vigolicense",
  vigosim: "sim",
  vigosrv: "src/programs/server",
} as const;
export type Program = keyof typeof programFolders;

export function buildFailed(message: string, next: string): Refused {
  return new Refused({ code: "BUILD_FAILED", message, next });
}

/** Runs a tool and returns its output. Throws `Refused` BUILD_FAILED with the beginning of its error output. */
export function runTool([program = "", ...words]: readonly string[], cwd?: string, next?: string): string {
  const { status, stdout, stderr, error } = spawnSync(program, words, { cwd, encoding: "utf8", maxBuffer: 2 ** 26 });
  if (status === 0) return stdout;
  const said = error?.message ?? stderr.replace(/\s+/gu, " ").trim().slice(0, 400);
  throw buildFailed(`${program} failed: ${said}`, next ?? "mend what it names, then npm run release");
}

export function put(path: string, content: string | Uint8Array, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  chmodSync(path, mode);
}

/** The text of a file in src/packaging. */
export function sourceText({ checkout }: Build, path: string): string {
  return readFileSync(join(checkout, "src", "packaging", path), "utf8");
}

/** Fills a folder unless it exists, and returns its path. The folder gets its name only when it is complete. */
export function cached(path: string, fill: (folder: string) => void): string {
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  using temporary = mkdtempDisposableSync(`${path}.new-`);
  const aside = temporary.path;
  fill(aside);
  // Tests start a fetched Node as other users too.
  chmodSync(aside, 0o755);
  if (!existsSync(path)) renameSync(aside, path);
  return path;
}

/** Runs tar in a folder, with nothing of this machine or this moment in the archive. */
export function runTar({ time }: Build, folder: string, words: readonly string[], owner = 0): void {
  const same = ["--sort=name", `--mtime=${time.toISOString()}`, "--numeric-owner", "--mode=go-w"];
  runTool(["tar", ...same, `--owner=${owner}`, `--group=${owner}`, ...words], folder);
}
