/**
 * Compares the folder of an archive with its record.
 *
 *   an entry is missing, or has another type, size or time  -> lost: the archive is unpacked again
 *   it has another mode, owner, group or target             -> repaired in place; lost where that is not safe
 *
 * What the policy itself does to an entry is no drift. Most resources declare that (archive-claims.ts). Commands and
 * services do not, so the attributes that they are seen to change are struck from the record.
 */
import type { Stats } from "node:fs";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { foldersAbove } from "../../../../core/policy/subject.ts";
import type { ResourceContext } from "../context.ts";
import { modeBits } from "../files/attributes.ts";
import {
  requireSafeFileRights,
  requireSafeFolderRights,
  setFileRights,
  setFolderRights,
  statusOfKind,
  writeLink,
} from "../files/entry.ts";
import type { EntryLocation } from "../files/file-tree.ts";
import { requireSettableRights, rightsDifferences } from "../files/ownership.ts";
import { entryId } from "../files/state-entries.ts";
import { claimsFinder, type Claims } from "./archive-claims.ts";
import { inside, mountsIn, statusAt } from "./archive-folder.ts";
import {
  attributeNames,
  deviationsIn,
  isPrivate,
  loadRecord,
  recordName,
  replaceRecord,
  type ArchiveRecord,
  type Deviation,
  type Unpacked,
} from "./archive-record.ts";
import { unlessRefused } from "../../../../adapters/os/refused.ts";

export interface Repair {
  readonly summary: string;
  /** Rights notify nothing: a program that sets them while it runs would be restarted in every run. */
  readonly isQuiet: boolean;
  readonly apply: () => void | Promise<void>;
}

export interface Drift {
  /** The paths that only unpacking brings back. */
  readonly lost: readonly string[];
  readonly repairs: readonly Repair[];
}

export function driftOf(top: string, record: ArchiveRecord, ctx: ResourceContext): Drift {
  const found = inFolder(top, ctx, (folder) => deviationsIn(folder, record));
  if (found.length === 0) return { lost: [], repairs: [] };
  const claimsOf = claimsFinder(top, ctx);
  const all = found.map((one) => ({ ...one, path: `${top}/${one.entry.path}`, claims: claimsOf(one.entry) }));
  const broken = all.filter(({ status }) => status === null);
  const lost = broken.filter(({ claims }) => !claims.isManaged && !claims.isRemoved).map(({ path }) => path);
  // What shows behind a mount, or behind a link in the place of a folder, is not the archive's.
  const covered = new Set([...broken.map(({ path }) => path), ...ctx.tree.within(top, mountsIn)]);
  const needs = all.flatMap(({ entry, status, attributes, path, claims }) => {
    if (status === null || [...foldersAbove(path), path].some((one) => one !== top && covered.has(one))) return [];
    if (claims.isRemoved || (claims.isManaged && entry.type !== "directory")) return [{ path, status, need: null }];
    const need = entry.type === "symlink" ? linkNeed(entry, attributes.target) : rightsNeed(entry, status, claims);
    return [{ path, status, need }];
  });
  // A file with several names has one mode, which the policy may set by any of them.
  const accepted = new Set(needs.filter(({ need }) => need === null).map(({ status }) => entryId(status)));
  const repairs: Repair[] = [];
  for (const { path, status, need } of needs) {
    if (need === null || accepted.has(entryId(status))) continue;
    if (record.isOpen === true || unlessRefused(() => ctx.tree.within(path, need.requireSafe)) === null)
      lost.push(path);
    else
      repairs.push({
        summary: escapeUnsafe(`${path}: ${need.summary}`),
        isQuiet: !status.isSymbolicLink(),
        apply: () => ctx.tree.within(path, need.apply),
      });
  }
  return { lost, repairs };
}

interface Need {
  readonly summary: string;
  /** Throws `Refused` if `apply` would. */
  readonly requireSafe: (at: EntryLocation) => void;
  readonly apply: (at: EntryLocation) => void;
}

function linkNeed({ target = "", uid, gid }: Unpacked, current: string | undefined): Need | null {
  if (current === undefined) return null;
  const requireSafe = (at: EntryLocation): void => void statusOfKind(at, "symlink");
  const apply = (at: EntryLocation): void => {
    requireSafe(at);
    writeLink(at, target, { uid: uid ?? -1, gid: gid ?? -1 });
  };
  return { summary: `target ${current} -> ${target}`, requireSafe, apply };
}

function rightsNeed(entry: Unpacked, status: Stats, { modeFrom, owner, group }: Claims): Need | null {
  const current = status.mode & modeBits;
  const wanted = modeFrom(entry.mode ?? current);
  const rights = {
    // A mode that the other resources correct is left to them.
    mode: modeFrom(current) === wanted ? current : wanted,
    uid: (owner === null ? entry.uid : null) ?? status.uid,
    gid: (group === null ? entry.gid : null) ?? status.gid,
  };
  const summary = rightsDifferences(rights, status).join("; ");
  if (summary === "") return null;
  const requireSafe = (at: EntryLocation): void => {
    requireSettableRights(at.path, rights, status);
    if (status.isDirectory()) requireSafeFolderRights(at, rights);
    else requireSafeFileRights(at, status, rights);
  };
  const setRights = status.isDirectory() ? setFolderRights : setFileRights;
  return { summary, requireSafe, apply: (at) => setRights(at, rights, status) };
}

/** Makes the change of a command or service, and strikes the attributes that it changes from the records of archives. */
export async function yieldingTo(change: () => void | Promise<void>, ctx: ResourceContext): Promise<void> {
  const tops = ctx.catalog.flatMap((one) => (one.kind === "archive" && one.ensure === "present" ? [one.path] : []));
  // The archive itself reports a folder that cannot be read, and a full disk must not fail a command that has worked.
  const surveys = tops.flatMap((top) => unlessRefused(() => survey(top, ctx)) ?? []);
  try {
    await change();
  } finally {
    for (const before of surveys) unlessRefused(() => strikeChanges(before, ctx));
  }
}

interface Survey {
  readonly top: string;
  readonly record: ArchiveRecord;
  readonly recordId: string;
  readonly deviations: ReadonlyMap<Unpacked, Deviation>;
}

/** Null for a folder without a record that can be trusted. */
function survey(top: string, ctx: ResourceContext): Survey | null {
  return inFolder(top, ctx, (folder) => {
    const status = recordStatus(folder);
    const record = loadRecord(folder);
    if (status === undefined || record === null || record.isOpen === true) return null;
    return { top, record, recordId: entryId(status), deviations: deviationsByEntry(folder, record) };
  });
}

/** Also writes the record anew if the change has reached that, as `chown -R` does. */
function strikeChanges({ top, record, recordId, deviations }: Survey, ctx: ResourceContext): void {
  const status = inFolder(top, ctx, recordStatus);
  if (status === undefined || entryId(status) !== recordId) return;
  const after = inFolder(top, ctx, (folder) => deviationsByEntry(folder, record));
  const entries = record.entries.map((entry) => {
    const was = deviations.get(entry)?.attributes;
    const is = after.get(entry)?.attributes;
    const changed = attributeNames.filter((name) => is?.[name] !== undefined && is[name] !== was?.[name]);
    return changed.length === 0 ? entry : { ...entry, ...Object.fromEntries(changed.map((name) => [name, undefined])) };
  });
  if (!isPrivate(status) || entries.some((entry, at) => entry !== record.entries[at]))
    replaceRecord(top, { ...record, entries }, ctx.tree);
}

/** Looks only at entries that have an attribute to strike, and so at none of a record of release 0.2.0. */
function deviationsByEntry(folder: string, record: ArchiveRecord): ReadonlyMap<Unpacked, Deviation> {
  const entries = record.entries.filter((entry) => attributeNames.some((name) => name in entry));
  return new Map(deviationsIn(folder, { ...record, entries }).map((one) => [one.entry, one]));
}

function recordStatus(folder: string): Stats | undefined {
  return statusAt(`${folder}/${recordName}`);
}

function inFolder<T>(top: string, { tree }: ResourceContext, use: (folder: string) => T): T {
  return tree.within(top, (location) => inside(location.systemPath(location.name), use));
}
