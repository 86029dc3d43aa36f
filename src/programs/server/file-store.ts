/**
 * Keeps the files that policies deliver to machines (the `source` of a file resource), each as `db/files/DIGEST`. They
 * are imported from stacks/ or from an author's upload at a publish, or arrive in parts from another bolt. Large files
 * are streamed, so that they neither block the server's loop nor lie in memory as a whole. Archived policies lie here too.
 *
 * A new file is written under a hidden name. Only if its digest matches is it synced and renamed; then the folder is
 * synced.
 */
import { createHash } from "node:crypto";
import { createReadStream, existsSync, readdirSync, rmSync } from "node:fs";
import { open, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readWithDigest } from "../../adapters/compiler/pull.ts";
import { hasRoomFor, makeFolder, secretFileMode, secretFolderMode } from "../../adapters/os/files.ts";
import { NotPlain, openPlainFile } from "../../adapters/os/plain-file.ts";
import { Refused, storageRefusal, systemCode } from "../../adapters/os/refused.ts";
import { AgentFiles } from "./agent-files.ts";
import type { AgentFile } from "../admin-api/bootstrap/agent-files.ts";
import type { FilePort } from "../../core/driver/ports.ts";
import { assertNever } from "../../core/kernel/assert.ts";
import { fileLimits } from "../../core/policy/file-source.ts";
import type { FileSource } from "../../core/policy/resource.ts";
import type { FileOperation, FileOutcome } from "../../core/protocol/files.ts";
import { stacksFolder } from "./stacks.ts";

/** The disk space that stored files must leave free for the database. */
export const spareBytes = 8_388_608;
/** A file that is asked for from its start is hashed again after this time, also when it looks untouched. */
const soundForMs = 60_000;
const digestForm = /^[0-9a-f]{64}$/u;
const arriving = ".arriving";
const importing = ".importing";

const done: FileOutcome = { type: "done" };
const missing: FileOutcome = { type: "missing" };
const full: FileOutcome = { type: "failed", why: "full" };

export function fileStoreFolder(dataDir: string): string {
  return join(dataDir, "db", "files");
}

/** Where files that authors have sent wait for their publish, each under its digest. */
export function uploadsFolder(dataDir: string): string {
  return join(dataDir, "db", "uploads");
}

/** Where snapshots of database and files lie while their backups are sent. */
export function snapshotFolder(dataDir: string): string {
  return join(dataDir, "db", ".backup");
}

export class FileStore implements FilePort {
  /** The digests of the files that were there when the store was opened. */
  readonly saved: readonly string[];
  readonly agents: AgentFiles;
  readonly #folder: string;
  readonly #stacks: string;
  readonly #uploads: string;
  /** The files that matched their digest, with their `stampAt` and the time of that check. */
  readonly #sound = new Map<string, { readonly stamp: string; readonly atMs: number }>();
  #last: Promise<unknown> = Promise.resolve();

  /** Removes what a crash left half written. The folder is made with its first file. Throws `Refused` of storage. */
  constructor(dataDir: string) {
    this.agents = new AgentFiles(dataDir);
    this.#folder = fileStoreFolder(dataDir);
    this.#stacks = join(dataDir, stacksFolder);
    this.#uploads = uploadsFolder(dataDir);
    try {
      for (const left of [this.#uploads, snapshotFolder(dataDir)])
        if (existsSync(left)) rmSync(left, { recursive: true });
      const names = existsSync(this.#folder) ? readdirSync(this.#folder).sort() : [];
      for (const name of names) if (name === importing || name.startsWith(arriving)) rmSync(this.#path(name));
      this.saved = names.filter((name) => digestForm.test(name));
    } catch (caught) {
      throw storageRefusal(this.#folder, caught);
    }
  }

  perform(operation: FileOperation, onDone: (outcome: FileOutcome) => void): void {
    void this.#perform(operation).catch(failureOf).then(onDone);
  }

  /** Resolves when all changes that were asked for have ended. */
  async settled(): Promise<void> {
    await this.#last;
  }

  #perform(operation: FileOperation): Promise<FileOutcome> {
    switch (operation.type) {
      case "import":
        return this.#inTurn(() => this.#import(operation.files));
      case "write":
        return this.#inTurn(() => this.#write(operation));
      case "discard":
        return this.#inTurn(() => this.#remove([arrivingName(operation)]));
      case "read":
        return this.#read(operation);
      case "verify":
        return this.#inTurn(() => this.#verifyAll(operation.digests));
      case "read-source":
        return this.#inTurn(() => Promise.resolve(this.#readSource(operation.file)));
      case "put":
        return this.#inTurn(() => this.#put(operation));
      case "read-whole":
        return this.#inTurn(() => this.#readWhole(operation.digest));
      case "find-program":
      case "read-program":
        return this.agents.list().then((files) => performOnPrograms(files, operation));
      case "remove":
        return this.#inTurn(() => this.#remove(operation.digests));
      default:
        return assertNever(operation);
    }
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** Stores all of the files or none. */
  async #import(files: readonly FileSource[]): Promise<FileOutcome> {
    const added: string[] = [];
    try {
      for (const file of files) {
        if (await this.#verify(file.digest, soundForMs)) continue;
        if (!this.#makeRoom(file)) return full;
        const isStored = (await this.#copy(file)) && (await this.#seal(importing, file));
        if (!isStored) return { type: "missing", path: file.path };
        added.push(file.digest);
      }
      await syncPath(this.#folder);
      added.length = 0;
      return done;
    } finally {
      await this.#remove([importing, ...added]);
    }
  }

  /**
   * Copies a source to the hidden name; false when the source is gone. It reads one byte beyond the expected size, so
   * that a file that has grown gets another digest.
   */
  async #copy({ path, digest, size }: FileSource): Promise<boolean> {
    const sent = join(this.#uploads, digest);
    if (existsSync(sent)) return rename(sent, this.#path(importing)).then(() => true);
    let fd: number;
    try {
      fd = openPlainFile(this.#stacks, path);
    } catch (caught) {
      if (caught instanceof NotPlain || isAbsent(caught)) return false;
      throw caught;
    }
    const bytes = createReadStream("", { fd, start: 0, end: size, highWaterMark: chunkBytes });
    await writeFile(this.#path(importing), bytes, { mode: secretFileMode }).finally(() => bytes.destroy());
    return true;
  }

  /** Appends one part of a file that arrives from another bolt; `from` is its offset. The last part completes it. */
  async #write({ file, from, bytes }: Extract<FileOperation, { type: "write" }>): Promise<FileOutcome> {
    const name = arrivingName(file);
    let isArriving = false;
    try {
      if (from === 0 && !this.#makeRoom(file)) return full;
      await writeFile(this.#path(name), bytes, { mode: secretFileMode, flag: from === 0 ? "w" : "a" });
      isArriving = from + bytes.length < file.size;
      if (isArriving) return done;
      if (!(await this.#seal(name, file))) return missing;
      await syncPath(this.#folder);
      return done;
    } finally {
      if (!isArriving) await this.#remove([name]);
    }
  }

  async #put({ digest, bytes }: Extract<FileOperation, { type: "put" }>): Promise<FileOutcome> {
    try {
      if (!this.#makeRoom({ size: bytes.length })) return full;
      await writeFile(this.#path(importing), bytes, { mode: secretFileMode });
      if (!(await this.#seal(importing, { digest }))) return missing;
      await syncPath(this.#folder);
      return done;
    } finally {
      await this.#remove([importing]);
    }
  }

  async #readWhole(digest: string): Promise<FileOutcome> {
    if (!(await this.#verify(digest, 0))) return missing;
    return { type: "done", bytes: new Uint8Array(await readFile(this.#path(digest))) };
  }

  #makeRoom({ size }: Pick<FileSource, "size">): boolean {
    makeFolder(this.#folder, secretFolderMode);
    return hasRoomFor(this.#folder, size + spareBytes);
  }

  /** Gives the hidden file `name` its final name. False if its digest is wrong. */
  async #seal(name: string, { digest }: Pick<FileSource, "digest">): Promise<boolean> {
    if ((await digestAt(this.#path(name))) !== digest) return false;
    await syncPath(this.#path(name));
    await rename(this.#path(name), this.#path(digest));
    return true;
  }

  async #read({ digest, from }: Extract<FileOperation, { type: "read" }>): Promise<FileOutcome> {
    const ageMs = from === 0 ? soundForMs : Infinity;
    const isKnown = this.#isKnownSound(digest, await stampAt(this.#path(digest)), ageMs);
    // The check waits behind the writes, so that a file is never reported missing after it was reported stored.
    if (!isKnown && !(await this.#inTurn(() => this.#verify(digest, ageMs)))) return missing;
    await using file = await open(this.#path(digest), "r");
    const { buffer, bytesRead } = await file.read(new Uint8Array(fileLimits.partBytes), { position: from });
    return { type: "done", bytes: buffer.subarray(0, bytesRead) };
  }

  async #verifyAll(digests: readonly string[]): Promise<FileOutcome> {
    const lost: string[] = [];
    for (const digest of digests) if (!(await this.#verify(digest, soundForMs))) lost.push(digest);
    return { type: "done", lost };
  }

  #readSource({ path, digest }: FileSource): FileOutcome {
    const bytes =
      readWithDigest(this.#folder, digest, digest) ??
      readWithDigest(this.#uploads, digest, digest) ??
      readWithDigest(this.#stacks, path, digest);
    return bytes === null ? missing : { type: "done", bytes: new Uint8Array(bytes) };
  }

  #isKnownSound(digest: string, stamp: string | null, ageMs: number): boolean {
    const known = this.#sound.get(digest);
    return known?.stamp === stamp && performance.now() - known.atMs < ageMs;
  }

  /** Whether the file is there and has its digest; a damaged one is removed. */
  async #verify(digest: string, ageMs: number): Promise<boolean> {
    const stamp = await stampAt(this.#path(digest));
    if (stamp === null) return false;
    if (this.#isKnownSound(digest, stamp, ageMs)) return true;
    const isSound = (await digestAt(this.#path(digest))) === digest;
    if (isSound) this.#sound.set(digest, { stamp, atMs: performance.now() });
    else await this.#remove([digest]);
    return isSound;
  }

  /** The removal is not synced: a file that a crash brings back is removed again at the start. */
  async #remove(names: readonly string[]): Promise<FileOutcome> {
    for (const name of names) {
      this.#sound.delete(name);
      await rm(this.#path(name), { force: true });
    }
    return done;
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }
}

function arrivingName({ digest }: Pick<FileSource, "digest">): string {
  return `${arriving}-${digest}`;
}

/** A chunk of this size is hashed in about a millisecond. */
const chunkBytes = 262_144;

export async function digestAt(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(path, { highWaterMark: chunkBytes })) hash.update(chunk as Buffer);
  return hash.digest("hex");
}

/** Changes when the file is written to or replaced; null without a file. */
async function stampAt(path: string): Promise<string | null> {
  try {
    const { ino, size, ctimeMs } = await stat(path);
    return `${ino} ${size} ${ctimeMs}`;
  } catch (caught) {
    if (isAbsent(caught)) return null;
    throw caught;
  }
}

/** Calls fsync on a file or a folder. */
export async function syncPath(path: string): Promise<void> {
  await using opened = await open(path, "r");
  await opened.sync();
}

/** Gives a bolt the agents that /bootstrap serves, for upgrades over the agents' own connections. */
async function performOnPrograms(
  files: readonly AgentFile[],
  operation: Extract<FileOperation, { type: "find-program" | "read-program" }>,
): Promise<FileOutcome> {
  if (operation.type === "find-program") {
    const file = files.find(({ kind }) => kind === operation.kind);
    return file ? { type: "done", program: { digest: file.sha256, size: file.size } } : { type: "missing" };
  }
  const file = files.find(({ sha256, size }) => sha256 === operation.digest && operation.from < size);
  return file ? { type: "done", bytes: await file.read(operation.from, fileLimits.partBytes) } : { type: "missing" };
}

function isAbsent(caught: unknown): boolean {
  return systemCode(caught) === "ENOENT" || systemCode(caught) === "ENOTDIR";
}

function failureOf(caught: unknown): FileOutcome {
  const code = systemCode(caught instanceof Refused ? caught.cause : caught);
  if (code === undefined) throw caught;
  if (code === "ENOSPC" || code === "EDQUOT") return full;
  return { type: "failed", why: code === "EROFS" ? "read-only" : code };
}
