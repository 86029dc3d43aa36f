/**
 * Writes the members of an archive into a new folder that nobody else can reach. Nothing is written through a link, since
 * an entry may lie only in folders that were made here. Where links lead is judged at the end, when all are known.
 * What `except` names is removed only then too, because a hard link that stays may have its content there.
 */
import {
  chmodSync,
  closeSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  ftruncateSync,
  futimesSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  rmdirSync,
  symlinkSync,
  unlinkSync,
} from "node:fs";
import { setImmediate } from "node:timers/promises";
import { writeAll } from "../../../../adapters/os/files.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { modeBits } from "../files/attributes.ts";
import type { Rights } from "../files/entry.ts";
import { linksMax } from "../files/file-tree.ts";
import { coverage } from "../files/path-search.ts";
import { archiveLimits, badArchive, pastLimit, type Member } from "./archive-member.ts";
import { recordName, type ArchiveRecord, type Unpacked } from "./archive-record.ts";
import type { Deadline } from "./fetch-url.ts";

/** No entry runs as its owner, and nobody but its owner may write to it. */
const allowedBits = 0o755;
/** The rest of the agent gets its turn after this long. */
const sliceMs = 20;
/** Python writes these anew unless their source has its time to the second, which many archives do not keep. */
const cacheName = /(?:^|\/)__pycache__\/[^/]+\.pyc$/u;

export interface UnpackOptions extends Pick<Rights, "uid" | "gid"> {
  readonly strip: number;
  /** Patterns of paths from the folder on. */
  readonly except: readonly string[];
  readonly allowOutsideLinks: boolean;
  readonly deadline: Deadline;
}

type Written = Omit<ArchiveRecord, "wanted">;

/** Returns what it has written. Throws `Refused`: ARCHIVE_BAD, ARCHIVE_TOO_LARGE, ARCHIVE_UNSAFE. */
export async function unpack(members: AsyncIterable<Member>, folder: string, options: UnpackOptions): Promise<Written> {
  const unpacking = new Unpacking(folder, options);
  try {
    for await (const member of members) await unpacking.add(member);
  } catch (caught) {
    requireTime(options.deadline);
    throw systemCode(caught)?.startsWith("Z_") === true ? badArchive("its packed data is damaged") : caught;
  }
  return unpacking.finish();
}

class Unpacking {
  readonly #folder: string;
  readonly #options: UnpackOptions;
  readonly #made = new Map<string, Unpacked>();
  readonly #isExcepted: (path: string) => boolean;
  readonly #used = { entries: 0, unpackedBytes: 0, namesBytes: 0 };
  #sliceEnd = 0;

  constructor(folder: string, options: UnpackOptions) {
    this.#folder = folder;
    this.#options = options;
    this.#isExcepted = coverage(options.except);
  }

  async add(member: Member): Promise<void> {
    await this.#pause();
    this.#use("entries", 1, "entries");
    const path = this.#pathOf(member.name);
    if (member.type === "special" && this.#isExcepted(path)) return;
    if (member.type === "special") throw unsafe(member.name, "is a device, a pipe or of an unknown type");
    if (member.type === "file") this.#use("unpackedBytes", member.size, "bytes");
    if (path === "") return;
    // A file that tar was given twice is stored the second time as a hard link to itself.
    if (member.type === "hardlink" && this.#made.has(path) && this.#pathOf(member.target) === path) return;
    this.#makeRoom(path, member);
    const at = `${this.#folder}/${path}`;
    if (member.type === "directory") {
      if (!this.#made.has(path)) this.#makeFolder(path);
      chmodSync(at, (member.mode & allowedBits) | 0o700);
    } else if (member.type === "symlink") {
      requireText(member.target);
      symlinkSync(member.target, at);
      this.#own(at);
      this.#note({ path, type: "symlink", target: member.target });
    } else if (member.type === "hardlink") {
      const original = this.#made.get(this.#pathOf(member.target));
      if (original?.type !== "file") throw unsafe(member.name, "is a hard link to what is no file of the archive");
      linkSync(`${this.#folder}/${original.path}`, at);
      this.#note({ ...original, path });
    } else if (member.type === "file") {
      await this.#write(at, member);
      this.#note({ path, type: "file", size: member.size, modifiedS: Math.floor(lstatSync(at).mtimeMs / 1_000) });
    }
  }

  async finish(): Promise<Written> {
    const { strip } = this.#options;
    if (this.#made.size === 0)
      throw badArchive(strip === 0 ? "it is empty" : `\`strip: ${strip}\` leaves nothing of it`);
    await this.#removeExcepted();
    const entries: Unpacked[] = [];
    let hasOutsideLinks = false;
    for (const entry of this.#made.values()) {
      await this.#pause();
      entries.push(this.#recorded(entry));
      if (entry.type !== "symlink" || this.#staysInside(entry.path)) continue;
      hasOutsideLinks = true;
      if (!this.#options.allowOutsideLinks)
        throw unsafe(entry.path, "is a link that leads out of the folder; `allow_outside_links: true` allows that");
    }
    return { entries, hasOutsideLinks };
  }

  async #removeExcepted(): Promise<void> {
    // Each folder was made before its content.
    for (const { path, type } of [...this.#made.values()].reverse()) {
      await this.#pause();
      if (!this.#isExcepted(path)) continue;
      if (type === "directory") rmdirSync(`${this.#folder}/${path}`);
      else unlinkSync(`${this.#folder}/${path}`);
      this.#made.delete(path);
    }
    if (this.#made.size === 0) throw badArchive("`except` leaves nothing of it");
  }

  /** Attributes are read back, since not every file system keeps what it is given. */
  #recorded(entry: Unpacked): Unpacked {
    const { mode, uid, gid } = lstatSync(`${this.#folder}/${entry.path}`);
    return {
      ...entry,
      ...(entry.type === "file" && cacheName.test(entry.path) && { isCache: true }),
      ...(entry.type !== "symlink" && { mode: mode & modeBits }),
      ...(this.#options.uid !== null && { uid }),
      ...(this.#options.gid !== null && { gid }),
    };
  }

  /** The name below the folder; empty if `strip` takes all of it. A leading dot counts as a folder, as it does for tar. */
  #pathOf(name: string): string {
    requireText(name);
    const parts = name.split("/").filter((part) => part !== "");
    if (name.startsWith("/") || parts.includes("..")) throw unsafe(name, "leads out of the folder");
    const path = parts.slice(this.#options.strip).filter((part) => part !== ".");
    if (path[0] === recordName) throw unsafe(name, "has the name of vigo's own record");
    return path.join("/");
  }

  /** Makes the folders above a member. Of two files with one name the later counts. */
  #makeRoom(path: string, { name, type }: Member): void {
    for (let end = path.indexOf("/"); end > 0; end = path.indexOf("/", end + 1)) {
      const above = this.#made.get(path.slice(0, end));
      if (above === undefined) {
        this.#use("entries", 1, "entries");
        this.#makeFolder(path.slice(0, end));
      } else if (above.type !== "directory") throw unsafe(name, "lies behind a link or in a file");
    }
    const earlier = this.#made.get(path);
    if (earlier === undefined) return;
    if ((earlier.type === "directory") !== (type === "directory")) throw unsafe(name, "is both a folder and a file");
    if (type === "directory") return;
    unlinkSync(`${this.#folder}/${path}`);
    this.#made.delete(path);
  }

  #makeFolder(path: string): void {
    const at = `${this.#folder}/${path}`;
    mkdirSync(at);
    this.#own(at);
    chmodSync(at, allowedBits);
    this.#note({ path, type: "directory" });
  }

  async #write(at: string, { content, mode, modifiedS }: Member & { type: "file" }): Promise<void> {
    // Appending puts each piece behind the hole before it.
    const descriptor = openSync(at, "ax", 0o600);
    try {
      for await (const piece of content) {
        if ("holeBytes" in piece) ftruncateSync(descriptor, fstatSync(descriptor).size + piece.holeBytes);
        else writeAll(descriptor, piece);
        await this.#pause();
      }
      fchownSync(descriptor, this.#options.uid ?? -1, this.#options.gid ?? -1);
      fchmodSync(descriptor, mode & allowedBits);
      if (modifiedS >= 0 && modifiedS < 2 ** 33) futimesSync(descriptor, Math.floor(modifiedS), Math.floor(modifiedS));
    } finally {
      closeSync(descriptor);
    }
  }

  #own(at: string): void {
    lchownSync(at, this.#options.uid ?? -1, this.#options.gid ?? -1);
  }

  #note(entry: Unpacked): void {
    this.#use("namesBytes", Buffer.byteLength(entry.path + (entry.target ?? "")), "bytes of names");
    this.#made.set(entry.path, entry);
  }

  /** Follows a link as the system would, also through other links. */
  #staysInside(link: string): boolean {
    const reached = link.split("/");
    const steps = reached.splice(-1);
    let followed = 0;
    for (let step = steps.pop(); step !== undefined; step = steps.pop()) {
      if (step === "" || step === ".") continue;
      if (step === "..") {
        if (reached.pop() === undefined) return false;
        continue;
      }
      const target = this.#made.get([...reached, step].join("/"))?.target;
      if (target === undefined) reached.push(step);
      else if (target.startsWith("/")) return false;
      else if (++followed > linksMax) throw unsafe(link, "is a link that forms a loop");
      else steps.push(...target.split("/").reverse());
    }
    return true;
  }

  #use(what: "entries" | "unpackedBytes" | "namesBytes", amount: number, noun: string): void {
    if ((this.#used[what] += amount) > archiveLimits[what])
      throw pastLimit(`it holds more than ${archiveLimits[what]} ${noun}`);
  }

  async #pause(): Promise<void> {
    if (performance.now() < this.#sliceEnd) return;
    await setImmediate();
    requireTime(this.#options.deadline);
    this.#sliceEnd = performance.now() + sliceMs;
  }
}

function requireTime(deadline: Deadline): void {
  if (deadline.hasPassed()) throw pastLimit(`it takes longer than ${deadline.seconds} s; raise its \`timeout\``);
}

function requireText(name: string): void {
  if (name === "" || name.includes("\0") || name.includes("\ufffd"))
    throw badArchive("a name in it is not valid UTF-8");
  if (Buffer.byteLength(name) > archiveLimits.nameBytes)
    throw pastLimit(`a name in it has more than ${archiveLimits.nameBytes} bytes`);
}

function unsafe(name: string, why: string): Refused {
  const message = `The archive is not unpacked, and nothing was changed: an entry of it ${why}.`;
  return new Refused({ code: "ARCHIVE_UNSAFE", message, value: name.slice(0, 200) });
}
