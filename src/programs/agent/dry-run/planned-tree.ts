/**
 * The file tree for a dry run (DY-1). A dry run writes nothing, but each resource has to be checked against what the
 * earlier ones would have left. So their changes are kept in memory as "planned" entries, which hide those on the disk.
 * Paths are resolved through both, by the rules of file-tree.ts. A `place` is a path with its links resolved.
 */
import { accessSync, constants, lstatSync, readlinkSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Unforeseeable } from "../resources/resource-refusal.ts";
import type { EntryChange, Tree } from "../resources/context.ts";
import {
  MissingFolder,
  linksMax,
  requireInScope,
  type EntryLocation,
  type PlannedEntry,
} from "../resources/files/file-tree.ts";
import { isExposed, linkScopeOf, type LinkScope } from "../resources/files/link-scope.ts";
import { foldersAbove } from "../../../core/policy/subject.ts";
import { unlessRefused } from "../../../adapters/os/refused.ts";

interface Planned extends PlannedEntry {
  /** Why it may turn out otherwise; null: it is certain. */
  readonly caveat: string | null;
}

const typeBits = { file: constants.S_IFREG, directory: constants.S_IFDIR, symlink: constants.S_IFLNK } as const;
const setGroupId = 0o2000;
const nothing: Planned = { status: null, bytes: null, hidesDisk: true, caveat: null };

export class PlannedTree implements Tree {
  readonly root: string | null;
  readonly #disk: Tree;
  /** The planned entries, by their paths with links resolved. */
  readonly #entries = new Map<string, Planned>();
  /** The same by their folders and names. */
  readonly #byFolder = new Map<string, Map<string, Planned>>();
  /** All folders with a planned entry somewhere below. */
  readonly #above = new Set<string>();
  /** The status of paths on the disk, read once each. */
  readonly #statuses = new Map<string, Stats | null>();
  /** Counts the lookups that found a planned entry. If a walk leaves it unchanged, the walk met only the disk. */
  #met = 0;
  /** The first caveat of a planned entry that was looked up since `takeCaveat`. */
  #caveat: string | null = null;

  constructor(disk: Tree) {
    this.root = disk.root;
    this.#disk = disk;
  }

  shown(path: string): string {
    return this.#disk.shown(path);
  }

  /** Calls `use` with the location of the path, as `FileTree.within` does, but with planned entries laid over it. */
  within<T>(path: string, use: (location: EntryLocation) => T): T {
    const shown = this.shown(path);
    if (this.#entries.size === 0 || shown === "/") return this.#disk.within(path, use);
    const met = this.#met;
    const folder = this.#folderAt(dirname(shown), path);
    const name = basename(shown);
    const place = join(folder, name);
    const onDisk = met === this.#met ? path : place;
    const way = ["/", ...foldersAbove(place)];
    const over = {
      path: shown,
      planned: this.#plannedAt(place),
      plannedInside: (): ReadonlyMap<string, PlannedEntry> => this.#inside(place),
      isExposed: (): boolean => way.some((one) => isExposed(this.#folderStatus(one))),
    };
    if (!this.#isNew(folder)) return this.#disk.within(onDisk, (location) => use({ ...location, ...over }));
    const unreachable = (): never => {
      throw new Unforeseeable(`${folder} is not there before the run`);
    };
    return use({ ...over, name, depth: way.length - 1, systemPath: unreachable, sync: unreachable });
  }

  inFolder<T>(path: string, start: (folder: string) => T): T {
    const met = this.#met;
    const folder = this.requireFolder(path);
    if (this.#isNew(folder)) throw new Unforeseeable(`its guard begins in ${path}, which is not there before the run`);
    return this.#disk.inFolder(met === this.#met ? path : folder, start);
  }

  folderStatus(path: string): Stats {
    return this.#folderStatus(this.requireFolder(path));
  }

  list(path: string, wants: (name: string) => boolean): Map<string, Stats | null> {
    const folder = this.requireFolder(path);
    const entries = this.#isNew(folder) ? new Map<string, Stats | null>() : this.#disk.list(folder, wants);
    for (const [name, { status, caveat }] of this.#inside(folder)) {
      if (!wants(name)) continue;
      this.#caveat ??= caveat;
      if (status === null) entries.delete(name);
      else entries.set(name, status);
    }
    return entries;
  }

  /** The path of a folder without links. Throws as `within` does. */
  requireFolder(path: string): string {
    return this.#folderAt(this.shown(path), path);
  }

  /** Records a change. Throws the system's error if the folder is not writable. */
  plan(change: EntryChange, caveat: string | null): void {
    const folder = this.requireFolder(dirname(change.path));
    const place = join(folder, basename(change.path));
    const staysFolder = change.kind === "directory" && this.#statusAt(place)?.isDirectory() === true;
    if (caveat === null && !staysFolder && !this.#entries.has(folder)) accessSync(this.#real(folder), constants.W_OK);
    const bytes = "bytes" in change && change.bytes !== null ? Buffer.from(change.bytes) : null;
    const status = this.#statusAfter(change, this.#folderStatus(folder));
    // A search tells by these where another file system begins, and which folders are the same.
    const { dev, ino } = this.#statusAt(place) ?? { dev: this.#folderStatus(folder).dev, ino: -1 - this.#entries.size };
    if (status !== null) Object.assign(status, { dev, ino });
    const planned = { status, bytes, caveat, hidesDisk: !staysFolder || this.#isNew(place) };
    this.#entries.set(place, planned);
    this.#byFolder.getOrInsertComputed(folder, () => new Map()).set(basename(place), planned);
    for (const above of ["/", ...foldersAbove(place)]) this.#above.add(above);
  }

  /** The caveat about the entries that were met since the last call. */
  takeCaveat(): string | null {
    const caveat = this.#caveat;
    this.#caveat = null;
    return caveat;
  }

  /** The entry at a path; null when there is none, or no way to it. */
  statusOf(path: string): Stats | null {
    return unlessRefused(() => this.#statusAt(join(this.requireFolder(dirname(path)), basename(path))));
  }

  /** Whether anything is planned at this path, on the way to it, behind it if it is a link, or below it. */
  isChanged(path: string): boolean {
    const met = this.#met;
    const caveat = this.#caveat;
    const folder = unlessRefused(() => this.requireFolder(path));
    this.#caveat = caveat;
    return met !== this.#met || (folder !== null && this.#above.has(folder));
  }

  /** Whether the disk has a file there that not everybody may read. */
  isPrivate(path: string): boolean {
    const lacks = (place: string, bit: number): boolean => (lstatSync(this.#real(place)).mode & bit) === 0;
    const isClosed = (): boolean => {
      const place = join(this.requireFolder(dirname(path)), basename(path));
      return lacks(place, constants.S_IROTH) || foldersAbove(place).some((one) => lacks(one, constants.S_IXOTH));
    };
    return unlessRefused(isClosed) ?? false;
  }

  /** Resolves the links in the folder path `way`, planned or real. `path` is only for error messages. */
  #folderAt(way: string, path: string): string {
    const steps: (string | { readonly scope: LinkScope })[] = way.split("/").reverse();
    let folder = "/";
    let links = 0;
    for (let step = steps.pop(); step !== undefined; step = steps.pop()) {
      if (typeof step === "object") {
        requireInScope(path, step.scope, this.#folderStatus(folder));
        continue;
      }
      const next = join(folder, step);
      const status = this.#folderStatus(next);
      if (status.isDirectory()) {
        folder = next;
        continue;
      }
      if (!status.isSymbolicLink()) throw new MissingFolder("blocked", path);
      if (++links > linksMax) throw new MissingFolder("ring", path);
      const target = this.#entries.get(next)?.bytes?.toString() ?? readlinkSync(this.#real(next));
      const scope = linkScopeOf(this.#folderStatus(folder), [status.uid, status.uid]);
      steps.push({ scope }, ...target.split("/").reverse());
      if (target.startsWith("/")) folder = "/";
    }
    return folder;
  }

  #folderStatus(place: string): Stats {
    const status = this.#statusAt(place);
    if (status === null) throw new MissingFolder("missing", place);
    return status;
  }

  #statusAt(place: string): Stats | null {
    const planned = this.#plannedAt(place);
    if (planned !== undefined) return planned.status;
    if (!this.#statuses.has(place)) {
      this.#statuses.set(place, lstatSync(this.#real(place), { throwIfNoEntry: false }) ?? null);
    }
    return this.#statuses.get(place) ?? null;
  }

  /** The planned entry at a path; undefined if the disk's entry applies. */
  #plannedAt(place: string): Planned | undefined {
    const planned = this.#entries.get(place);
    if (planned === undefined) return this.#isNew(dirname(place)) ? nothing : undefined;
    this.#met++;
    this.#caveat ??= planned.caveat;
    return planned;
  }

  /** Whether the run would create or replace this folder, so that nothing below it on the disk applies. */
  #isNew(folder: string): boolean {
    return this.#entries.get(folder)?.hidesDisk === true;
  }

  #inside(folder: string): ReadonlyMap<string, Planned> {
    return this.#byFolder.get(folder) ?? new Map();
  }

  #real(place: string): string {
    return join(this.root ?? "/", place);
  }

  #statusAfter(change: EntryChange, folder: Stats): Stats | null {
    if (change.kind === "absent") return null;
    const { mode, uid, gid } = change.kind === "symlink" ? { mode: 0o777, uid: null, gid: null } : change.rights;
    // `Stats` has no public constructor, so a real one is overwritten. Its methods read these fields.
    return Object.assign(lstatSync(this.#real("/")), {
      mode: typeBits[change.kind] | mode,
      uid: uid ?? process.geteuid?.() ?? 0,
      gid: gid ?? ((folder.mode & setGroupId) === 0 ? (process.getegid?.() ?? 0) : folder.gid),
      nlink: 1,
      size: "bytes" in change ? (change.bytes?.length ?? 0) : 0,
    });
  }
}
