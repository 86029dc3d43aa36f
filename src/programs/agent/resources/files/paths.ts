/**
 * The `paths` resource: the mode and owner of all that a pattern matches, or the removal of such files. Each entry is
 * changed as a `file` or `directory` would change it, with the same care for folders that others can write in. An entry
 * that is refused keeps no other from being changed, and fails the resource once nothing else is left to do.
 */
import type { Stats } from "node:fs";
import { basename, dirname, join } from "node:path/posix";
import { setImmediate as turn } from "node:timers/promises";
import { Refused, systemCode, unlessRefused } from "../../../../adapters/os/refused.ts";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { append, memoized } from "../../../../core/kernel/collections.ts";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import { isSweeping, modeChange, sweepingText } from "../../../../core/policy/kinds/paths.ts";
import { hasAllNames } from "../../../../core/policy/kinds/value.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import { fieldOf, type PathsResource, type Resource } from "../../../../core/policy/resource.ts";
import { pathOf } from "../../../../core/policy/subject.ts";
import { checkPath, ok, type CheckResult, type EntryChange, type ResourceContext } from "../context.ts";
import { bookkeepingOf } from "../downloads/archive-folder.ts";
import { keepsSysctlOrder } from "../kernel/sysctl-order.ts";
import { refusalOf } from "../resource-refusal.ts";
import { modeBits } from "./attributes.ts";
import {
  readEntry,
  removeEntry,
  requireSafeFileRights,
  requireSafeFolderRights,
  setFileRights,
  setFolderRights,
  setIdBits,
  statusOf,
  type Rights,
} from "./entry.ts";
import { rightsOf } from "./file-rights.ts";
import type { EntryLocation } from "./file-tree.ts";
import { isOpen } from "./link-scope.ts";
import { changedMode } from "./mode-change.ts";
import { requireSettableRights, rightsDifferences, rightsFor, wantedRights } from "./ownership.ts";
import { matcher, realFolder, rebased, search, startOf } from "./path-search.ts";

/** The most entries that one run changes for one pattern; the next run goes on. */
const changesMax = 50_000;
const shownMax = 20;
const changesPerTurn = 100;

/** What an entry needs; null if it is as wanted. */
type Need = (path: string, status: Stats) => Rights | "removal" | null;

export async function checkPaths(resource: PathsResource, ctx: ResourceContext): Promise<CheckResult> {
  requireSound(resource);
  const needOf = await withLaterPatterns(resource, ctx);
  const namedAs = namedFinder(ctx);
  const changes: { readonly left: EntryChange; readonly told: string }[] = [];
  const objections = new Objections();
  let waiting = 0;
  const onMatch = (path: string, status: Stats | null): void => {
    if (status === null) return objections.add(unreadable(path));
    const need = needOf(path, status);
    if (need === null || isBookkeeping(path, ctx)) return;
    if (changes.length === changesMax) return void waiting++;
    objections.attempt(path, () => {
      const left = ctx.tree.within(path, (at) => planned(at, status, need, namedAs(path) !== undefined, ctx));
      changes.push({ left, told: need === "removal" ? "removed" : rightsDifferences(need, status).join("; ") });
    });
  };
  const onFailure = (folder: string, caught: unknown): void => objections.add(new Refused(refusalOf(folder, caught)));
  await search(ctx.tree, { pattern: resource.name, except: resource.except ?? [], onMatch, onFailure });
  if (changes.length === 0) return objections.throwFirst() ?? ok;
  const lines = changes.slice(0, shownMax).map(({ left, told }) => escapeUnsafe(`${left.path}: ${told}`));
  const andMore = (shown: number): string[] =>
    changes.length > shown ? [`and ${countText(changes.length - shown, "more path")}`] : [];
  const later = waiting === 0 ? [] : [`${waiting} more wait for the next run`];
  const apply = async (): Promise<void> => {
    const failures = new Objections();
    for (const [at, { left }] of changes.entries()) {
      if (at % changesPerTurn === 0) await turn();
      failures.attempt(left.path, () =>
        checkPath(ctx, left.path, "absent", (entry) => entry && mend(entry, needOf, ctx)),
      );
    }
    failures.throwFirst();
  };
  return {
    type: "differs",
    summary: [lines[0], ...andMore(1), ...later, ...objections.told()].join("; "),
    preview: changes.length === 1 ? "" : [...lines.slice(1), ...andMore(shownMax)].join("\n"),
    leaves: changes.map(({ left }) => left),
    apply,
  };
}

/** An archive trusts its record and work folder only while they are the agent's alone. A user's namesake is not spared. */
function isBookkeeping(path: string, { tree }: ResourceContext): boolean {
  const own = bookkeepingOf(path);
  return own !== null && unlessRefused(() => tree.within(own, statusOf))?.uid === process.geteuid?.();
}

/** Variables that were filled in after the publish may have made the fields invalid. */
function requireSound(resource: PathsResource): void {
  const { name, mode, except = [] } = resource;
  const partial = [name, ...except].find((pattern) => !hasAllNames.accepts(pattern));
  if (partial !== undefined)
    throw new Refused({ code: "PATH_BAD", message: `On this machine ${hasAllNames.message}`, value: partial });
  if (isSweeping(resource)) throw new Refused({ code: "PATH_BAD", message: sweepingText, value: name });
  if (mode === undefined || modeChange.test(mode)) return;
  throw new Refused({ code: "MODE_BAD", message: "A mode is octal, as 0644, or a change, as go-w.", value: mode });
}

/** The resources that name one path each, by the last name of that path. */
const namedIn = memoized((catalog: readonly Resource[]): ReadonlyMap<string, readonly Resource[]> => {
  const named = new Map<string, Resource[]>();
  for (const one of catalog) append(named, basename(pathOf(one) ?? ""), one);
  return named;
});

/** Finds the resources that name an entry, also through a link: /bin/su is /usr/bin/su. */
export function namedFinder({ tree, catalog }: ResourceContext): (path: string) => readonly Resource[] | undefined {
  const realOf = (path: string): string => join(realFolder(tree, dirname(path)), basename(path));
  const byRealPath = memoized((namesakes: readonly Resource[]) => {
    const named = new Map<string, Resource[]>();
    for (const one of namesakes) append(named, realOf(pathOf(one) ?? ""), one);
    return named;
  });
  return (path) => {
    const namesakes = namedIn(catalog).get(basename(path));
    return namesakes && byRealPath(namesakes).get(realOf(path));
  };
}

interface Pattern {
  readonly resource: PathsResource;
  /** The path by which the pattern finds an entry of the folder; null if it does not. */
  readonly match: (path: string, isFolder: boolean) => string | null;
}

/** The sound `paths` among these resources that may reach into the folder `start`, also by another name of it. */
export function patternsInto(start: string, resources: readonly Resource[], { tree }: ResourceContext): Pattern[] {
  const real = realFolder(tree, start);
  return resources.flatMap((resource) => {
    if (resource.kind !== "paths" || unlessRefused(() => requireSound(resource)) === null) return [];
    const otherStart = startOf(resource.name);
    const otherReal = realFolder(tree, otherStart);
    if (!real.startsWith(otherReal) && !otherReal.startsWith(real)) return [];
    const matches = matcher(tree, resource.name, resource.except ?? []);
    const match: Pattern["match"] = (path, isFolder) => {
      const theirs = rebased(rebased(path, start, real) ?? path, otherReal, otherStart);
      if (theirs === null || !matches(theirs, isFolder)) return null;
      // A pattern that starts at a link reaches what is in the folder, but not the folder itself.
      const isLink = theirs === otherStart && unlessRefused(() => tree.within(theirs, statusOf))?.isSymbolicLink();
      return isLink === true ? null : theirs;
    };
    return [{ resource, match }];
  });
}

/**
 * An entry that needs a change gets at once what later patterns would make of it. So two patterns do not undo each other
 * in every run, and what the later one closes is never open in between.
 */
async function withLaterPatterns(resource: PathsResource, ctx: ResourceContext): Promise<Need> {
  const own = await needsOf(resource, ctx);
  const later: Need[] = [];
  const following = ctx.catalog.slice(ctx.catalog.indexOf(resource) + 1);
  for (const { resource: other, match } of patternsInto(startOf(resource.name), following, ctx)) {
    if (other.ensure === "absent") continue;
    try {
      const needOf = await needsOf(other, ctx);
      later.push((path, status) => {
        const theirs = match(path, status.isDirectory());
        return theirs === null ? null : needOf(theirs, status);
      });
    } catch (caught) {
      // That resource tells its own failure.
      if (!(caught instanceof Refused)) throw caught;
    }
  }
  return (path, status) => {
    let rights = own(path, status);
    if (rights === null || rights === "removal") return rights;
    for (const needOf of later) {
      const mode: number = (status.mode & ~modeBits) | rights.mode;
      const next = needOf(path, Object.assign(Object.create(status) as Stats, rights, { mode }));
      if (next !== null && next !== "removal") rights = next;
    }
    return hasRights(status, rights) ? null : rights;
  };
}

function hasRights(status: Stats, { mode, uid, gid }: Rights): boolean {
  return mode === (status.mode & modeBits) && uid === status.uid && gid === status.gid;
}

/** What a resource says of one path comes before what a pattern says, so the two never undo each other. */
async function needsOf(resource: PathsResource, ctx: ResourceContext): Promise<Need> {
  const { only, mode, owner = null, group = null, ensure } = resource;
  const { uid, gid } = await wantedRights({ mode: null, owner, group }, ctx);
  const namedAs = namedFinder(ctx);
  return (path, status) => {
    const own = namedAs(path);
    const isFolder = status.isDirectory();
    if (ensure === "absent")
      return (status.isFile() || status.isSymbolicLink()) && own === undefined && !keepsSysctlOrder(path)
        ? "removal"
        : null;
    if (isFolder ? only === "files" : only === "directories" || !status.isFile()) return null;
    // The files of cron jobs and kernel settings have fixed rights.
    const isFree = (field: string): boolean =>
      own?.every((one) => "path" in one && (fieldOf(one, field) ?? null) === null) ?? true;
    const owners = { mode: null, uid: isFree("owner") ? uid : null, gid: isFree("group") ? gid : null };
    const given = isFolder ? rightsFor(owners, status, 0) : rightsOf(owners, status);
    const rights =
      mode !== undefined && isFree("mode") ? { ...given, mode: changedMode(given.mode, mode, isFolder) } : given;
    return hasRights(status, rights) ? null : rights;
  };
}

/** The entry as the change leaves it. Throws `Refused` if the change would be refused. */
function planned(
  at: EntryLocation,
  status: Stats,
  rights: Rights | "removal",
  isNamed: boolean,
  ctx: ResourceContext,
): EntryChange {
  const { path } = at;
  if (rights === "removal") return { kind: "absent", path };
  requireSettableRights(path, rights, status);
  if (status.isDirectory()) {
    requireSafeFolderRights(at, rights);
    return { kind: "directory", path, rights };
  }
  requireSafeLinks(at, status, rights, ctx);
  requireSafeFileRights(at, status, rights);
  // A dry run needs the content only where another resource looks at it.
  const isRead = at.planned === undefined && isNamed && status.size <= resourceLimits.sourceBytes;
  return { kind: "file", path, rights, bytes: isRead ? readEntry(at, status.size).bytes : (at.planned?.bytes ?? null) };
}

/**
 * A file with several names may lie outside of the pattern too, and a user may have linked it here before its folder
 * was closed. So it only loses what no file needs to be read or run, and only where no user can add a name now.
 */
function requireSafeLinks(at: EntryLocation, status: Stats, rights: Rights, { tree }: ResourceContext): void {
  if (status.nlink <= 1) return;
  const onlyLoses = hasRights(status, { ...rights, mode: rights.mode | (status.mode & (setIdBits | 0o022)) });
  if (onlyLoses && !at.isExposed() && !isOpen(tree.folderStatus(dirname(at.path)))) return;
  const message =
    "This file has another hard link, which may lie outside of the pattern; give `except`, or change it by hand.";
  throw new Refused({ code: "PATH_UNSAFE", message, value: at.path, next: `ls -li ${quoted(at.path)}` });
}

/** The entry is looked at anew, since another may have taken its place after the check. */
function mend(at: EntryLocation, needOf: Need, ctx: ResourceContext): void {
  const status = statusOf(at);
  const need = status && needOf(at.path, status);
  if (status === null || need === null) return;
  if (need === "removal") return removeEntry(at, "file");
  if (status.isDirectory()) return setFolderRights(at, need, status);
  requireSafeLinks(at, status, need, ctx);
  setFileRights(at, need, status);
}

function unreadable(path: string): Refused {
  const message = "This name is not in UTF-8, so the agent cannot reach it; rename it, or give `except`.";
  return new Refused({ code: "PATH_REFUSED", message, value: path });
}

/** The entries that were refused: the first, and their number. */
class Objections {
  #first: Refused | undefined;
  #count = 0;

  add(refused: Refused): void {
    this.#first ??= refused;
    this.#count++;
  }

  /** An entry that has gone meanwhile needs nothing any more. */
  attempt(path: string, work: () => unknown): void {
    try {
      work();
    } catch (caught) {
      if (systemCode(caught) !== "ENOENT") this.add(new Refused(refusalOf(path, caught)));
    }
  }

  told(): string[] {
    const { code, value } = this.#first?.refusal ?? {};
    return code === undefined
      ? []
      : [escapeUnsafe(`${countText(this.#count, "path")} refused, first ${value} (${code})`)];
  }

  throwFirst(): undefined {
    if (this.#first !== undefined) throw this.#first;
    return undefined;
  }
}
