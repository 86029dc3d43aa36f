/** An agent as /bootstrap installs it: each version in PREFIX/releases/SHA256, and the link PREFIX/current to one. */
import { execFile } from "node:child_process";
import { existsSync, readdirSync, realpathSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { mkdir, open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { syncFolder } from "../../../adapters/os/files.ts";

const place = /^(.*)\/releases\/([0-9a-f]{64})\/(vigo|app\/src\/agent\/main\.js)$/u;
const stepMs = 120_000;

/** A program and its first arguments. */
export type CommandLine = readonly [string, ...string[]];

export class Installation {
  /** Of the archives that fit it. */
  readonly kind: string;
  readonly #prefix: string;
  readonly #own: string;
  readonly #entry: string;

  private constructor(prefix: string, own: string, entry: string) {
    this.#prefix = prefix;
    this.#own = own;
    this.#entry = entry;
    this.kind = entry === "vigo" ? `linux-${process.arch}` : "script";
  }

  /** That of this process, asked before the link can have changed; else why it is not upgraded this way. */
  static find(script: string = process.argv[1] ?? ""): Installation | string {
    if (process.execPath === "/usr/bin/vigo") return "it is a Debian package; upgrade it with apt";
    const found = place.exec(process.execPath) ?? place.exec(existsSync(script) ? realpathSync(script) : "");
    if (found === null) return "it was not installed by the bootstrap line; upgrade it as it was installed";
    const [, prefix = "", own = "", entry = ""] = found;
    return new Installation(prefix, own, entry);
  }

  /** Starts the release with this digest, or the current one. */
  command(digest?: string): CommandLine {
    const file = join(digest === undefined ? join(this.#prefix, "current") : this.#release(digest), this.#entry);
    return this.kind === "script" ? [process.execPath, file] : [file];
  }

  /** A folder has its digest for a name only when it is whole and on disk. Returns the version that it tells. */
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
        const opened = await open(join(folder, name));
        try {
          if ((await opened.stat()).isDirectory()) await opened.chmod(0o755);
          await opened.sync();
        } finally {
          await opened.close();
        }
      }
      this.discard(digest);
      if (!existsSync(this.#release(digest))) renameSync(folder, this.#release(digest));
      syncFolder(this.#release(""));
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
    return (await outputOf([...this.command(digest), "--version"])).trim();
  }

  /** In one rename. The release that runs now stays for the way back; older ones go. */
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

  /** Never what runs or would be started. Renamed first, since /bootstrap takes a folder that is there for whole. */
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

/** Rejects with the line of its complaint that says most. */
export async function outputOf([program, ...args]: CommandLine): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { timeout: stepMs, killSignal: "SIGKILL" })).stdout;
  } catch (cause) {
    const { stderr = "", code, signal } = cause as { stderr?: string; code?: string | number; signal?: string };
    const line = /^\w*Error.*/mu.exec(stderr)?.[0] ?? /.+/u.exec(stderr)?.[0] ?? code ?? signal;
    throw new Error(`${program === "tar" ? "unpacking" : "starting the program"} failed: ${line}`, { cause });
  }
}
