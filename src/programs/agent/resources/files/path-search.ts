/**
 * Finds the entries that a pattern matches. `*` stands for any part of one name, and `**` for any number of names, also
 * none. Links are followed only before the first wildcard, `**` stays on its file system, and a search is bounded.
 */
import type { Stats } from "node:fs";
import { basename, dirname, join } from "node:path/posix";
import { setImmediate as turn } from "node:timers/promises";
import { Refused, unlessRefused } from "../../../../adapters/os/refused.ts";
import { memoizedByText } from "../../../../core/kernel/collections.ts";
import type { Tree } from "../context.ts";
import { statusOf } from "./entry.ts";
import { MissingFolder } from "./file-tree.ts";
import { entryId } from "./state-entries.ts";

export const searchLimits = { names: 1_000_000, depth: 100 } as const;
/** The agent's timers and signals get their turn after so many names. */
const namesPerTurn = 5_000;
const foldersCachedMax = 1_000;

/** The ways in which a pattern can go on below a folder: each is the list of the names that are still to be matched. */
type Rests = readonly (readonly string[])[];

export interface Search {
  readonly pattern: string;
  /** Patterns of entries that are neither reported nor entered. */
  readonly except: readonly string[];
  /** Gets the content of a folder before the folder itself. The status is null for a name that is no UTF-8. */
  readonly onMatch: (path: string, status: Stats | null) => void;
  /** Gets a folder below the start that cannot be searched, with the error. The search goes on without it. */
  readonly onFailure: (folder: string, caught: unknown) => void;
}

/** The folder in which all matches lie, or which is itself the first. */
export function startOf(pattern: string): string {
  const star = pattern.indexOf("*");
  return pattern.slice(0, pattern.lastIndexOf("/", star < 0 ? undefined : star)) || "/";
}

/** The path of a folder without links; as it is written if there is no way to it. */
export function realFolder(tree: Tree, path: string): string {
  return unlessRefused(() => unlessMissing(() => tree.requireFolder(path))) ?? path;
}

/** A path in the folder `from`, as it is called where that folder has the name `to`; null if it lies elsewhere. */
export function rebased(path: string, from: string, to: string): string | null {
  if (from !== "/" && path !== from && !path.startsWith(`${from}/`)) return null;
  if (from === to) return path;
  return join(to, path.slice(from.length));
}

/** Throws `Refused` (PATHS_TOO_MANY), and as the tree does. A folder that is missing has no matches. */
export async function search(tree: Tree, { pattern, except, onMatch, onFailure }: Search): Promise<void> {
  const exceptions = new Exceptions(tree, except);
  let names = 0;
  let turnAt = namesPerTurn;
  const visit = async (folder: string, own: Stats, rests: Rests, spared: Rests, depth: number): Promise<void> => {
    if (depth > searchLimits.depth) throw tooMany(`lies more than ${searchLimits.depth} folders deep`, folder);
    const wants = (name: string): boolean => {
      if (++names > searchLimits.names)
        throw tooMany(`has more than ${searchLimits.names} entries, so nothing was changed`, pattern);
      return rests.some(([first]) => first !== undefined && fits(first, name));
    };
    const entries = unlessMissing(() => tree.list(folder, wants)) ?? new Map<string, Stats | null>();
    if (names >= turnAt) turnAt = await turn(names + namesPerTurn);
    for (const [name, status] of [...entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const sparedBelow = exceptions.after(spared, name, status);
      if (isMatched(sparedBelow)) continue;
      const isFolder = status?.isDirectory() === true;
      const isMounted = isFolder && status.dev !== own.dev;
      const below = after(isMounted ? rests.filter(([first]) => first !== "**") : rests, name);
      const path = `${folder === "/" ? "" : folder}/${name}`;
      if (isFolder && below.some(({ length }) => length > 0))
        await visit(path, status, below, sparedBelow, depth + 1).catch((caught: unknown) => {
          if (names > searchLimits.names) throw caught;
          onFailure(path, caught);
        });
      if (isMatched(below)) onMatch(path, status);
    }
  };
  const start = startOf(pattern);
  const rests = namesOf(start).reduce(after, closed([namesOf(pattern)]));
  const spared = exceptions.below(start);
  const own = isMatched(spared) ? null : unlessMissing(() => tree.folderStatus(start));
  if (own === null) return;
  await visit(start, own, rests, spared, 0);
  const itself = isMatched(rests) && start !== "/" ? tree.within(start, statusOf) : null;
  if (itself !== null) onMatch(start, itself);
}

/** Tells, without a search, whether one would report the entry at a path, if that were there. */
export function matcher(
  tree: Tree,
  pattern: string,
  except: readonly string[],
): (path: string, isFolder: boolean) => boolean {
  const exceptions = new Exceptions(tree, except);
  const rests = closed([namesOf(pattern)]);
  const deviceOf: (folder: string) => number = memoizedByText(
    foldersCachedMax,
    (folder) => folderAt(tree, folder)?.dev ?? (folder === "/" ? 0 : deviceOf(dirname(folder))),
  );
  const sparedIn = memoizedByText(foldersCachedMax, (folder) => exceptions.below(folder));
  const fixed = namesOf(pattern).indexOf("**");
  return (path, isFolder) => {
    const names = namesOf(path);
    if (!isMatched(names.reduce(after, rests))) return false;
    const folder = isFolder ? path : dirname(path);
    const spared = sparedIn(folder);
    if (isMatched(spared) || (!isFolder && isMatched(after(spared, basename(path))))) return false;
    if (fixed < 0 || fixed === names.length) return true;
    return deviceOf(`/${names.slice(0, fixed).join("/")}`) === deviceOf(folder);
  };
}

/** Tells by names alone whether one of the patterns matches a path, or a folder above it. */
export function coverage(patterns: readonly string[]): (path: string) => boolean {
  const rests = closed(patterns.map((pattern) => [...namesOf(pattern), "**"]));
  return (path) => isMatched(namesOf(path).reduce(after, rests));
}

/** An exception also holds where links give its folder another name: /bin/sudo spares /usr/bin/sudo. */
class Exceptions {
  readonly #tree: Tree;
  readonly #all: Rests;
  /** What follows the start of each exception, by the identity of that folder. */
  readonly #byFolder = new Map<string, Rests>();

  constructor(tree: Tree, patterns: readonly string[]) {
    this.#tree = tree;
    this.#all = closed(patterns.map(namesOf));
    for (const pattern of patterns) {
      const start = startOf(pattern);
      const status = folderAt(tree, start);
      if (status === null) continue;
      const id = entryId(status);
      this.#byFolder.set(id, [...(this.#byFolder.get(id) ?? []), namesOf(pattern.slice(start.length))]);
    }
  }

  /** The ways that are left below an entry, from those of its folder. */
  after(rests: Rests, name: string, status: Stats | null): Rests {
    const own = status?.isDirectory() === true ? this.#byFolder.get(entryId(status)) : undefined;
    return own === undefined ? after(rests, name) : closed([...after(rests, name), ...own]);
  }

  /** The ways that are left below a path. They are matched if it or a folder above it is spared. */
  below(path: string): Rests {
    let rests = this.#all;
    let folder = "";
    for (const name of rests.length === 0 ? [] : namesOf(path)) {
      folder += `/${name}`;
      if (!isMatched(rests)) rests = this.after(rests, name, folderAt(this.#tree, folder));
    }
    return rests;
  }
}

function folderAt(tree: Tree, path: string): Stats | null {
  return unlessRefused(() => unlessMissing(() => tree.folderStatus(path)));
}

function namesOf(path: string): readonly string[] {
  return path.split("/").filter((name) => name !== "");
}

function isMatched(rests: Rests): boolean {
  return rests.some(({ length }) => length === 0);
}

/** The ways that are left below the entry of this name. */
function after(rests: Rests, name: string): Rests {
  if (rests.length === 0) return rests;
  const fitting = rests.filter(([first]) => first !== undefined && fits(first, name));
  return closed(fitting.map((rest) => (rest[0] === "**" ? rest : rest.slice(1))));
}

/** Adds the ways in which `**` stands for no name. Each way is kept once, so their number stays below that of the names. */
function closed(rests: Rests): Rests {
  const all = new Map(rests.map((rest) => [rest.join("/"), rest]));
  // A loop over a map also visits what is added on the way.
  for (const rest of all.values()) if (rest[0] === "**") all.set(rest.slice(1).join("/"), rest.slice(1));
  return [...all.values()];
}

/** Takes the first place for each part between stars, which needs no backtracking. */
function fits(glob: string, name: string): boolean {
  if (!glob.includes("*")) return glob === name;
  const [first = "", ...parts] = glob.split("*");
  const last = parts.pop() ?? "";
  let at = first.length;
  for (const part of parts) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.startsWith(first) && name.endsWith(last) && at <= name.length - last.length;
}

function unlessMissing<T>(look: () => T): T | null {
  try {
    return look();
  } catch (caught) {
    if (caught instanceof MissingFolder) return null;
    throw caught;
  }
}

function tooMany(what: string, value: string): Refused {
  const message = `What this pattern leads through ${what}; narrow it, or give \`except\`.`;
  return new Refused({ code: "PATHS_TOO_MANY", message, value });
}
