/**
 * The `paths` resource: the mode and owner of all that a pattern matches, or the removal of such files. Each entry is
 * changed as a `file` or `directory` would change it, with the same care for folders that others can write in. An entry
 * that is refused keeps no other from being changed, and fails the resource once nothing else is left to do.
 */
import type { Stats } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { append, memoized } from "../../../../core/kernel/collections.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { isSweeping, modeChange, sweepingText } from "../../../../core/policy/kinds/paths.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import { fieldOf, type PathsResource, type Resource } from "../../../../core/policy/resource.ts";
import { pathOf } from "../../../../core/policy/subject.ts";
import { checkPath, ok, type CheckResult, type EntryChange, type ResourceContext } from "../context.ts";
import { refusalOf } from "../resource-refusal.ts";
import { modeBits } from "./attributes.ts";
import {
  readEntry,
  removeEntry,
  requireSafeFileRights,
  requireSafeFolderRights,
  setFileRights,
  setFolderRights,
  statusOf,
  type Rights,
} from "./entry.ts";
import { rightsOf } from "./file-rights.ts";
import type { EntryLocation } from "./file-tree.ts";
import { changedMode } from "./mode-change.ts";
import { requireSettableRights, rightsDifferences, rightsFor, wantedRights } from "./ownership.ts";
import { search } from "./path-search.ts";

/** The most entries that one run changes for one pattern; the next run goes on. */
const changesMax = 50_000;
const shownMax = 20;
const changesPerTurn = 100;

/** What an entry needs; null if it is as wanted. */
type Need = (path: string, status: Stats) => Rights | "removal" | null;

export async function checkPaths(resource: PathsResource, ctx: ResourceContext): Promise<CheckResult> {
  const pattern = ctx.tree.shown(resource.name);
  requireSound({ ...resource, name: pattern });
  const needOf = await needsOf(resource, ctx);
  const changes: { readonly left: EntryChange; readonly told: string }[] = [];
  const objections = new Objections();
  let waiting = 0;
  const onMatch = (path: string, status: Stats | null): void => {
    if (status === null) return objections.add(unreadable(path));
    const need = needOf(path, status);
    if (need === null) return;
    if (changes.length === changesMax) return void waiting++;
    objections.attempt(path, () => {
      const left = ctx.tree.within(path, (at) => planned(at, status, need, ctx));
      changes.push({ left, told: need === "removal" ? "removed" : rightsDifferences(need, status).join("; ") });
    });
  };
  await search(ctx.tree, { pattern, except: resource.except ?? [], onMatch });
  if (changes.length === 0) return objections.throwFirst() ?? ok;
  const lines = changes.slice(0, shownMax).map(({ left, told }) => escapeUnsafe(`${left.path}: ${told}`));
  const andMore = (shown: number): string[] =>
    changes.length > shown ? [`and ${countText(changes.length - shown, "more path")}`] : [];
  const later = waiting === 0 ? [] : [`${waiting} more wait for the next run`];
  const apply = async (): Promise<void> => {
    const failures = new Objections();
    for (const [at, { left }] of changes.entries()) {
      if (at % changesPerTurn === 0) await turn();
      failures.attempt(left.path, () => checkPath(ctx, left.path, "absent", (entry) => entry && mend(entry, needOf)));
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

/** Variables that were filled in after the publish may have made the fields invalid. */
function requireSound(resource: PathsResource): void {
  const { name, mode } = resource;
  if (isSweeping(resource)) throw new Refused({ code: "PATH_BAD", message: sweepingText, value: name });
  if (mode === undefined || modeChange.test(mode)) return;
  throw new Refused({ code: "MODE_BAD", message: "A mode is octal, as 0644, or a change, as go-w.", value: mode });
}

/** The resources that name one path each, by that path. */
const namedIn = memoized((catalog: readonly Resource[]): ReadonlyMap<string, readonly Resource[]> => {
  const named = new Map<string, Resource[]>();
  for (const one of catalog) append(named, pathOf(one) ?? "", one);
  return named;
});

/** What a resource says of one path comes before what a pattern says, so the two never undo each other. */
async function needsOf(resource: PathsResource, ctx: ResourceContext): Promise<Need> {
  const { only, mode, owner = null, group = null, ensure } = resource;
  const { uid, gid } = await wantedRights({ mode: null, owner, group }, ctx);
  const named = namedIn(ctx.catalog);
  return (path, status) => {
    const own = named.get(path);
    const isFolder = status.isDirectory();
    if (ensure === "absent")
      return (status.isFile() || status.isSymbolicLink()) && own === undefined ? "removal" : null;
    if (isFolder ? only === "files" : only === "directories" || !status.isFile()) return null;
    // The files of cron jobs and kernel settings have fixed rights.
    const isFree = (field: string): boolean =>
      own?.every((one) => "path" in one && (fieldOf(one, field) ?? null) === null) ?? true;
    const owners = { mode: null, uid: isFree("owner") ? uid : null, gid: isFree("group") ? gid : null };
    const given = isFolder ? rightsFor(owners, status, 0) : rightsOf(owners, status);
    const rights =
      mode !== undefined && isFree("mode") ? { ...given, mode: changedMode(given.mode, mode, isFolder) } : given;
    const isSame = rights.mode === (status.mode & modeBits) && rights.uid === status.uid && rights.gid === status.gid;
    return isSame ? null : rights;
  };
}

/** The entry as the change leaves it. Throws `Refused` if the change would be refused. */
function planned(at: EntryLocation, status: Stats, rights: Rights | "removal", ctx: ResourceContext): EntryChange {
  const { path } = at;
  if (rights === "removal") return { kind: "absent", path };
  requireSettableRights(path, rights, status);
  if (status.isDirectory()) {
    requireSafeFolderRights(at, rights);
    return { kind: "directory", path, rights };
  }
  requireSafeFileRights(at, status, rights);
  // A dry run needs the content only where another resource looks at it.
  const isRead =
    at.planned === undefined && namedIn(ctx.catalog).has(path) && status.size <= resourceLimits.sourceBytes;
  return { kind: "file", path, rights, bytes: isRead ? readEntry(at, status.size).bytes : (at.planned?.bytes ?? null) };
}

/** The entry is looked at anew, since another may have taken its place after the check. */
function mend(at: EntryLocation, needOf: Need): void {
  const status = statusOf(at);
  const need = status && needOf(at.path, status);
  if (need === "removal") removeEntry(at, "file");
  else if (need !== null) (status?.isDirectory() === true ? setFolderRights : setFileRights)(at, need);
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
