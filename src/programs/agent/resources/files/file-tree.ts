/**
 * Resolves paths of resources. It walks a path folder by folder from the root and opens each by name in the one before
 * it, so that nobody can lead the agent elsewhere by changing the tree meanwhile (RS-7, T42).
 *
 * Links on the way are followed as if the root were `/`: an absolute target begins at the root again and `..` ends
 * there. A link that other users can replace leads only to their own files (RS-9). The last name of a path is never
 * followed here.
 */
import {
  chownSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  opendirSync,
  openSync,
  readlinkSync,
  realpathSync,
  statSync,
  type Stats,
} from "node:fs";
import { join, relative, resolve } from "node:path";
import { syncFolder } from "../../../../adapters/os/files.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import { Refused, storageRefusal, systemCode } from "../../../../adapters/os/refused.ts";
import { entryId, stateEntries } from "./state-entries.ts";
import { isExposed, isInScope, linkScopeOf, type LinkScope } from "./link-scope.ts";

/** Reaching an entry through its open folder works only where the system shows open files as paths. */
const descriptors = "/proc/self/fd";
const hasDescriptors = existsSync(descriptors);
/** O_PATH of Linux, which node:fs lacks: opens a folder that may be traversed but not listed. */
const pathOnly = process.platform === "linux" ? 0o10000000 : 0;
export const linksMax = 40;

/** The location of an entry in an existing folder; the entry itself may be missing. */
export interface EntryLocation {
  /** From the root, as shown to operators. */
  readonly path: string;
  readonly name: string;
  /** Folders between the root and the entry's folder, links resolved. */
  readonly depth: number;
  /** The path by which system calls reach a name in this folder; valid until `within` returns. */
  readonly systemPath: (name: string) => string;
  /** Syncs the folder's entries to the disk. */
  readonly sync: () => void;
  /** Whether users other than root and the agent can move another entry of root here. */
  readonly isExposed: () => boolean;
  /** The status that the entry had a moment ago; set only while the run changes nothing. */
  readonly seen?: Stats | undefined;
  /** In a dry run: what earlier resources would have left here, and by name in this folder. */
  readonly planned?: PlannedEntry | undefined;
  readonly plannedInside?: () => ReadonlyMap<string, PlannedEntry>;
}

/** An entry that counts instead of the one on the disk. */
export interface PlannedEntry {
  /** Null: there is none. */
  readonly status: Stats | null;
  /** The content of a file where it is known, or the target of a link. */
  readonly bytes: Buffer | null;
  /** Nothing that lies below this path on the disk counts. */
  readonly hidesDisk: boolean;
}

/** A path leads through a folder that does not exist. */
export class MissingFolder extends Refused {
  /** The first folder that is missing, links resolved; null: something else is in the way. */
  readonly folder: string | null;

  constructor(why: keyof typeof missingFolderTexts, path: string) {
    super({ code: why === "missing" ? "NO_FOLDER" : "PATH_BAD", message: missingFolderTexts[why], value: path });
    this.folder = why === "missing" ? path : null;
  }
}

const missingFolderTexts = {
  missing: "This folder does not exist, and no resource made it; add a directory resource for it.",
  blocked: "A part of the path is not a folder; move it away, or name another path.",
  ring: "Links in the path form a loop; remove one of them.",
} as const;

interface OpenFolder {
  readonly systemPath: string;
  readonly descriptor: number | null;
}

/** The result of a walk: every folder from the root down to `path`, each still open. */
interface Way {
  readonly path: string;
  readonly folders: readonly OpenFolder[];
  /** Whether it leads through the agent's own state. */
  readonly isOwn: boolean;
}

/** The next name to open, or the end of a link's target with its scope to check. */
type WalkStep = string | { readonly scope: LinkScope };

export class FileTree {
  /** Null: the whole machine. */
  readonly root: string | null;
  /** The real path of the root on this machine. */
  readonly #top: string;
  /** The ids (`entryId`) of the entries that make up the agent's own state, which no resource may touch. */
  readonly #stateEntries: ReadonlySet<string>;
  #isHolding = false;
  /** Between `hold` and `release`: the last walk, kept open for the next path in the same folder. */
  #held: Way | null = null;

  private constructor(root: string | null, top: string, stateFolders: readonly string[]) {
    this.root = root;
    this.#top = top;
    this.#stateEntries = new Set(stateFolders.flatMap((folder) => [...stateEntries(resolve(folder))]));
  }

  /**
   * `stateFolder`: the agent's own state, which no path may reach (RS-20). Throws `Refused` (ROOT_BAD) when the root is
   * not a usable folder.
   */
  static open(root: string | null, stateFolder: string | null, otherState: string | null = null): FileTree {
    const stateFolders = [stateFolder, otherState].filter((folder) => folder !== null);
    if (root === null) return new FileTree(null, "/", stateFolders);
    try {
      const top = realpathSync(root);
      if (statSync(top).isDirectory() && top !== "/") return new FileTree(top, top, stateFolders);
    } catch (caught) {
      if (systemCode(caught) === undefined) throw caught;
    }
    const message = "The root is not a usable folder; create it, or name another.";
    throw new Refused({ code: "ROOT_BAD", message, value: root, next: `mkdir -p ${quoted(root)}` });
  }

  /** The path without empty parts and dots. Throws `Refused` (PATH_BAD) unless it is absolute and has no `..`. */
  shown(path: string): string {
    return isPlain(path) ? path : `/${namesOf(path).join("/")}`;
  }

  /**
   * Keeps the last folder open until `release`, so that its other entries need no walk. Only for checks, not changes.
   */
  hold(): void {
    this.#isHolding = true;
  }

  release(): void {
    this.#isHolding = false;
    this.#keep(null);
  }

  /** Calls `use` with the location of the path. Throws `MissingFolder`, `Refused`, and errors of system calls. */
  within<T>(path: string, use: (location: EntryLocation) => T): T {
    const shown = this.shown(path);
    const slash = shown.lastIndexOf("/");
    const name = shown.slice(slash + 1);
    if (name === "") throw badPath(path, "The root itself cannot be a resource.");
    return this.#walk(path, shown.slice(0, slash + 1), ({ folders, isOwn }) => {
      const at = (other: string): string => `${currentFolder(folders).systemPath}/${other}`;
      const sync = (): void => syncFolder(`${currentFolder(folders).systemPath}/.`);
      if (isOwn) throw ownPath(path);
      const seen = this.#stateEntries.size === 0 ? undefined : lstatSync(at(name), { throwIfNoEntry: false });
      if (seen !== undefined && this.#stateEntries.has(entryId(seen))) throw ownPath(path);
      const isOthers = (): boolean => folders.some((folder) => isExposed(statusOf(folder)));
      return use({
        path: shown,
        name,
        depth: folders.length - 1,
        systemPath: at,
        sync,
        isExposed: isOthers,
        seen: this.#isHolding ? seen : undefined,
      });
    });
  }

  /**
   * Calls `start` with the folder at the path, links followed, as the working folder of a process. It stays open until
   * `start` returns, so nobody can replace it before the process has started. Throws as `within` does.
   */
  inFolder<T>(path: string, start: (folder: string) => T): T {
    return this.#walk(path, path, ({ folders }) => start(`${currentFolder(folders).systemPath}/.`));
  }

  /** The status of the folder at the path, links followed. Throws as `within` does. */
  folderStatus(path: string): Stats {
    return this.#walk(path, path, ({ folders }) => statusOf(currentFolder(folders)));
  }

  /** The path of a folder without links. Throws as `within` does. */
  requireFolder(path: string): string {
    return this.#walk(path, path, ({ folders }) => this.#realPath(currentFolder(folders), "."));
  }

  /**
   * The entries of a folder whose names `wants` accepts, without the agent's own state. A name that is no UTF-8 cannot
   * be reached, and has null for its status. Throws as `within` does.
   */
  list(path: string, wants: (name: string) => boolean): Map<string, Stats | null> {
    return this.#walk(path, path, ({ folders, isOwn }) => {
      if (isOwn) throw ownPath(path);
      const { systemPath } = currentFolder(folders);
      const entries = new Map<string, Stats | null>();
      const folder = opendirSync(`${systemPath}/.`);
      try {
        for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) {
          const { name } = entry;
          if (!wants(name)) continue;
          const status = lstatSync(`${systemPath}/${name}`, { throwIfNoEntry: false });
          if (status === undefined ? name.includes("\ufffd") : !this.#stateEntries.has(entryId(status)))
            entries.set(name, status ?? null);
        }
      } finally {
        folder.closeSync();
      }
      return entries;
    });
  }

  /** Opens the way to `folder`, or reuses the held one, and calls `use` with it. `path` is only for error messages. */
  #walk<T>(path: string, folder: string, use: (way: Way) => T): T {
    if (this.#held?.path !== folder) this.#keep(null);
    const way = this.#held ?? this.#open(path, folder);
    // `use` may walk to another path, which must not close the folders that are open here.
    this.#held = null;
    try {
      return use(way);
    } finally {
      if (this.#isHolding) this.#keep(way);
      else closeAll(way.folders);
    }
  }

  #open(path: string, end: string): Way {
    const folders = [openRoot(this.#top)];
    try {
      this.#goDown(path, namesOf(end), folders);
      const isOwn = folders.some((folder) => this.#stateEntries.has(entryId(statusOf(folder))));
      return { path: end, folders, isOwn };
    } catch (caught) {
      closeAll(folders);
      throw caught;
    }
  }

  #keep(way: Way | null): void {
    if (this.#held !== null) closeAll(this.#held.folders);
    this.#held = way;
  }

  /** The path of a name in an open folder, from the root and without links, as shown to operators. */
  #realPath({ systemPath }: OpenFolder, name: string): string {
    const folder = realpathSync.native(`${systemPath}/.`);
    return join("/", relative(this.#top, folder), name);
  }

  /**
   * Opens `names` one below the other, and appends each to `folders`. A link is replaced by the names of its target,
   * followed by a step that checks whether the link was allowed to lead to the folder reached.
   */
  #goDown(path: string, names: readonly string[], folders: OpenFolder[]): void {
    const steps: WalkStep[] = [...names].reverse();
    let links = 0;
    for (let step = steps.pop(); step !== undefined; step = steps.pop()) {
      if (typeof step === "object") requireInScope(path, step.scope, statusOf(currentFolder(folders)));
      else if (step === "..") goUp(folders, 1);
      else {
        const opened = tryOpen(path, currentFolder(folders), step);
        if (opened === "missing") throw new MissingFolder("missing", this.#realPath(currentFolder(folders), step));
        if (opened !== "link") {
          folders.push(opened);
          continue;
        }
        if (++links > linksMax) throw new MissingFolder("ring", path);
        const { target, reach } = readLink(currentFolder(folders), step);
        steps.push({ scope: reach });
        if (target.startsWith("/")) goUp(folders, 0);
        steps.push(...target.split("/").filter(isName).reverse());
      }
    }
  }
}

/** A path to the open file, whatever its name is by now; null where the system has none. */
export function openedPath(descriptor: number): string | null {
  return hasDescriptors ? `${descriptors}/${descriptor}/.` : null;
}

/** Sets the owner of a link, and of nothing that another user has moved into its place; only where the system can. */
export function setLinkOwner(systemPath: string, { uid, gid }: Pick<Stats, "uid" | "gid">): void {
  if (!hasDescriptors) return;
  const descriptor = openSync(systemPath, pathOnly | constants.O_NOFOLLOW);
  try {
    if (fstatSync(descriptor).isSymbolicLink()) chownSync(`${descriptors}/${descriptor}`, uid, gid);
  } finally {
    closeSync(descriptor);
  }
}

/** Absolute, and without anything that `namesOf` drops or refuses. */
function isPlain(path: string): boolean {
  return path.startsWith("/") && !/\/\.{0,2}(?:\/|$)/u.test(path) && !path.includes("\0");
}

function namesOf(path: string): string[] {
  if (!path.startsWith("/") || path.includes("\0")) throw badPath(path, "A path begins with / and holds no zero byte.");
  const names = path.split("/").filter(isName);
  if (names.includes("..")) throw badPath(path, "A path of a resource holds no `..`.");
  return names;
}

function isName(part: string): boolean {
  return part !== "" && part !== ".";
}

function currentFolder(folders: readonly OpenFolder[]): OpenFolder {
  const last = folders.at(-1);
  if (last === undefined) throw new Error("a walk has no open folder");
  return last;
}

/** Goes up one folder, or to the root if `levels` is 0; never above the root. */
function goUp(folders: OpenFolder[], levels: 0 | 1): void {
  const rest = levels === 0 ? 1 : Math.max(1, folders.length - 1);
  closeAll(folders.splice(rest));
}

function closeAll(folders: readonly OpenFolder[]): void {
  for (const { descriptor } of folders) if (descriptor !== null) closeSync(descriptor);
}

function openRoot(top: string): OpenFolder {
  if (!hasDescriptors) return { systemPath: top === "/" ? "" : top, descriptor: null };
  const descriptor = openSync(top, pathOnly | constants.O_DIRECTORY);
  return { systemPath: `${descriptors}/${descriptor}`, descriptor };
}

/** The folder of that name, unless there is none. */
function tryOpen(path: string, parent: OpenFolder, name: string): OpenFolder | "link" | "missing" {
  const at = `${parent.systemPath}/${name}`;
  try {
    if (parent.descriptor === null) return openByPath(at);
    const descriptor = openSync(at, pathOnly | constants.O_DIRECTORY | constants.O_NOFOLLOW);
    return { systemPath: `${descriptors}/${descriptor}`, descriptor };
  } catch (caught) {
    const code = systemCode(caught);
    if (code === "ENOENT") return "missing";
    if (code !== "ENOTDIR" && code !== "ELOOP") throw code === undefined ? caught : storageRefusal(path, caught);
    if (lstatSync(at).isSymbolicLink()) return "link";
    throw new MissingFolder("blocked", path);
  }
}

function openByPath(at: string): OpenFolder | "link" {
  const status = lstatSync(at);
  if (status.isSymbolicLink()) return "link";
  // If it is not a folder, the next system call through it fails.
  return { systemPath: at, descriptor: null };
}

function statusOf({ systemPath: at, descriptor }: OpenFolder): Stats {
  return descriptor === null ? statSync(at === "" ? "/" : at) : fstatSync(descriptor);
}

/** The target of a link, and where it may lead. The owner is read twice, in case the link is replaced meanwhile. */
function readLink(folder: OpenFolder, name: string): { readonly target: string; readonly reach: LinkScope } {
  const at = `${folder.systemPath}/${name}`;
  const owner = lstatSync(at).uid;
  const target = readlinkSync(at);
  return { target, reach: linkScopeOf(statusOf(folder), [owner, lstatSync(at).uid]) };
}

/** Throws `Refused` (PATH_UNSAFE) unless a link may lead to this folder. */
export function requireInScope(path: string, reach: LinkScope, folder: Stats): void {
  if (isInScope(reach, folder)) return;
  const message = "Other users can replace a link in this path, and it leads outside their files; name the real path.";
  throw new Refused({ code: "PATH_UNSAFE", message, value: path, next: `namei -l ${quoted(path)}` });
}

function ownPath(path: string): Refused {
  const message = "The agent keeps its own state there, which no policy may change.";
  return new Refused({ code: "PATH_OWN", message, value: path });
}

function badPath(path: string, message: string): Refused {
  return new Refused({ code: "PATH_BAD", message, value: path });
}
