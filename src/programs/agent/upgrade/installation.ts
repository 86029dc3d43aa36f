/**
 * The agent's own files on a machine where the bootstrap script (a bolt's /bootstrap) has installed it. Each version
 * lies in PREFIX/releases/SHA256, and the link PREFIX/current leads to the one in use. An upgrade unpacks a new release
 * beside the others, and then switches the link.
 */
import { execFile } from "node:child_process";
import { existsSync, readdirSync, realpathSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { mkdir, open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { syncFolder } from "../../../adapters/os/files.ts";
import type { Hindrance } from "../../../core/fleet-model/upgrade.ts";

/** The path of an installed agent. Its groups are the prefix, the release's digest, and the program within it. */
const place = /^(.*)\/releases\/([0-9a-f]{64})\/(vigo|app\/src\/agent\/main\.js)$/u;
const stepMs = 120_000;

/** A program and its first arguments. */
export type CommandLine = readonly [string, ...string[]];

export class Installation {
  /** The kind of archive that fits this installation. */
  readonly kind: string;
  readonly #prefix: string;
  /** The digest of the release that this process runs from. */
  readonly #own: string;
  readonly #entry: string;

  private constructor(prefix: string, own: string, entry: string) {
    this.#prefix = prefix;
    this.#own = own;
    this.#entry = entry;
    this.kind = entry === "vigo" ? `linux-${process.arch}` : "script";
  }

  /**
   * The installation of this process, or why it cannot be upgraded this way. Call it before the link can have changed.
   */
  static find(script: string = process.argv[1] ?? ""): Installation | Hindrance {
    if (process.execPath === "/usr/bin/vigo") return "package";
    const found = place.exec(process.execPath) ?? place.exec(existsSync(script) ? realpathSync(script) : "");
    if (found === null) return "other-install";
    const [, prefix = "", own = "", entry = ""] = found;
    return new Installation(prefix, own, entry);
  }

  /** The command line that starts the release with this digest, or by default the current one. */
  command(digest?: string): CommandLine {
    const file = join(digest === undefined ? join(this.#prefix, "current") : this.#release(digest), this.#entry);
    return this.kind === "script" ? [process.execPath, file] : [file];
  }

  /**
   * Unpacks a release and returns the version that it prints. Its folder is named by the digest only once it is
   * complete on disk.
   */
  async unpack(digest: string, archive: Uint8Array): Promise<string> {
    const work = this.#release(".upgrade");
    const file = join(work, "agent.tgz");
    const folder = join(work, "release");
    try {
      rmSync(work, { recursive: true, force: true });
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeFile(file, archive);
      await outputOf(["tar", "-xzof", file, "-C", folder]);
      for (const name of ["", ...readdirSync(folder, { recursive: true, encoding: "utf8" })]) {
        await using opened = await open(join(folder, name));
        if ((await opened.stat()).isDirectory()) await opened.chmod(0o755);
        await opened.sync();
      }
      this.discard(digest);
      if (!existsSync(this.#release(digest))) renameSync(folder, this.#release(digest));
      syncFolder(this.#release(""));
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
    return (await outputOf([...this.command(digest), "--version"])).trim();
  }

  /** Switches the link in one rename. The running release is kept for a rollback; older ones are removed. */
  switchTo(digest: string): void {
    if (!existsSync(join(this.#release(digest), this.#entry)))
      throw new Error("the new agent was deleted during its trial, as by the bootstrap line; upgrade again");
    const link = join(this.#prefix, "current");
    const others = readdirSync(this.#release("")).filter((name) => /^[0-9a-f]{64}$/u.test(name) && name !== digest);
    for (const name of others) this.discard(name);
    rmSync(`${link}.new`, { force: true });
    symlinkSync(`releases/${digest}`, `${link}.new`);
    renameSync(`${link}.new`, link);
    syncFolder(this.#prefix);
  }

  /**
   * Removes a release unless it runs or is current. It is renamed first, because /bootstrap trusts any folder with that
   * name.
   */
  discard(digest: string): void {
    const folder = this.#release(digest);
    const gone = this.#release(".discarded");
    if (digest === this.#own || !existsSync(folder) || realpathSync(join(this.#prefix, "current")) === folder) return;
    rmSync(gone, { recursive: true, force: true });
    renameSync(folder, gone);
    rmSync(gone, { recursive: true });
  }

  #release(name: string): string {
    return join(this.#prefix, "releases", name);
  }
}

/** The output of a program. Rejects with the most informative line of its error output. */
export async function outputOf([program, ...args]: CommandLine): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { timeout: stepMs, killSignal: "SIGKILL" })).stdout;
  } catch (cause) {
    const { stderr = "", code, signal } = cause as { stderr?: string; code?: string | number; signal?: string };
    const line = /^\w*Error.*/mu.exec(stderr)?.[0] ?? /.+/u.exec(stderr)?.[0] ?? code ?? signal;
    throw new Error(`${program === "tar" ? "unpacking" : "starting the program"} failed: ${line}`, { cause });
  }
}
