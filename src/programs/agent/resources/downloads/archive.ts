/**
 * The `archive` resource: a folder with the content of an archive. A check reads only the folder's record and the status
 * of what that lists (archive-drift.ts), so neither a quiet run nor a dry run fetches anything.
 *
 *   fetch to a file without a name -> compare the checksum -> unpack beside the folder -> sync -> swap (archive-folder.ts)
 */
import { randomUUID } from "node:crypto";
import {
  chmodSync,
  chownSync,
  closeSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  unlinkSync,
  type Stats,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { writeAll } from "../../../../adapters/os/files.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import { belowFolder } from "../../../../core/policy/kinds/paths.ts";
import { hasAllNames } from "../../../../core/policy/kinds/value.ts";
import type { ArchiveResource } from "../../../../core/policy/resource.ts";
import { requireSuccess } from "../commands/program-result.ts";
import { checkPath, isInEffect, ok, type CheckResult, type ResourceContext } from "../context.ts";
import { modeBits } from "../files/attributes.ts";
import { checkDirectory } from "../files/directory.ts";
import { setIdBits, statusOfKind, type Rights } from "../files/entry.ts";
import type { EntryLocation } from "../files/file-tree.ts";
import { isExposed } from "../files/link-scope.ts";
import { requireSettableRights, rightsFor, wantedRights, type WantedRights } from "../files/ownership.ts";
import { makeParents, missingParents, parentRights } from "../files/parent-folders.ts";
import { Unforeseeable } from "../resource-refusal.ts";
import { believedPart, claimsFinder } from "./archive-claims.ts";
import { driftOf, type Repair } from "./archive-drift.ts";
import {
  inside,
  openWork,
  removeIfEmpty,
  removeOwn,
  requireNoMount,
  settle,
  statusAt,
  swap,
  workName,
} from "./archive-folder.ts";
import { membersOf } from "./archive-formats.ts";
import { archiveLimits } from "./archive-member.ts";
import {
  loadRecord,
  recordName,
  replaceRecord,
  saveRecord,
  type ArchiveRecord,
  type Unpacked,
} from "./archive-record.ts";
import { Deadline, fetchUrl, shownUrl } from "./fetch-url.ts";
import { unpack } from "./unpacking.ts";
import { requireRoom } from "../files/room.ts";
import type { Fetch } from "./fetches.ts";

interface Found {
  readonly status: Stats | null;
  readonly record: ArchiveRecord | null;
  /** The owner of the record, if that is not the agent. */
  readonly stranger?: number;
  readonly isEmpty: boolean;
}

const nothing: Found = { status: null, record: null, isEmpty: true };
/** The agent's timers and signals get their turn after so many changed entries. */
const entriesPerTurn = 100;

export async function checkArchive(resource: ArchiveResource, ctx: ResourceContext): Promise<CheckResult> {
  const { path } = resource;
  if (checkPath(ctx, path, "absent", isCutOff)) return resuming(resource, ctx);
  const found = checkPath(ctx, path, "absent", lookAt);
  if (found.record === null || found.stranger === undefined) return checkFolder(resource, found, ctx);
  const top = ctx.tree.shown(path);
  const record = await believedPart(top, found.record, found.stranger, ctx);
  if (record === null) throw givenAway(top);
  const rest = await checkFolder(resource, { status: found.status, record, isEmpty: false }, ctx);
  const apply = async (): Promise<void> => {
    replaceRecord(top, record, ctx.tree);
    if (rest.type === "differs") await rest.apply();
  };
  return { summary: `took back ${recordName}`, ...rest, type: "differs", isQuiet: isInEffect(rest), apply };
}

async function checkFolder(resource: ArchiveResource, found: Found, ctx: ResourceContext): Promise<CheckResult> {
  const { path, ensure } = resource;
  if (ensure === "absent") return found.record === null ? ok : removal(resource, ctx);
  requireOwnFolder(path, found);
  const wanted = await wantedRights(resource, ctx);
  const except = exceptionsOf(resource, ctx);
  const { record } = found;
  const isCurrent =
    record?.wanted === identityOf(resource, wanted, except) &&
    (record.hasOutsideLinks !== true || resource.allowOutsideLinks === true);
  const drift = isCurrent ? driftOf(ctx.tree.shown(path), record, ctx) : null;
  if (drift?.lost.length === 0) return repairing(resource, drift.repairs, ctx);
  const reason = record === null ? "" : reasonToUnpack(drift?.lost ?? []);
  if (found.status !== null) ctx.tree.within(path, requireNoMount);
  const parents = missingParents(path, ctx);
  const rights = rightsFor(wanted, found.status, 0o755);
  requireSettableRights(path, rights, found.status);
  const summary = escapeUnsafe(`${reason}unpacked from ${shownUrl(resource)}`);
  let count = 0;
  return {
    type: "differs",
    summary,
    finalSummary: () => `${summary}, ${countText(count, "file")}`,
    leaves: [...parents.map((one) => ({ path: one, rights: parentRights })), { path, rights }].map(
      (folder) => ({ kind: "directory", ...folder }) as const,
    ),
    apply: async () =>
      void (count = await install(resource, { wanted, rights, parents, except, former: found.status }, ctx)),
  };
}

function isCutOff(location: EntryLocation | null): boolean {
  if (location === null || location.planned?.hidesDisk === true) return false;
  return statusAt(location.systemPath(workName(location.name))) !== undefined;
}

/** Finishes what a crash has left, and then does whatever else is needed. */
function resuming(resource: ArchiveResource, ctx: ResourceContext): CheckResult {
  const parts = ["finished the work of a run that was cut off"];
  return {
    type: "differs",
    summary: parts.join(),
    finalSummary: () => parts.join("; "),
    get preview(): string {
      throw new Unforeseeable("a run was cut off while it unpacked the archive, and the next finishes that first");
    },
    apply: async () => {
      ctx.tree.within(resource.path, settle);
      const rest = await checkArchive(resource, ctx);
      if (rest.type === "ok") return;
      await rest.apply();
      parts.push(rest.finalSummary?.() ?? rest.summary);
    },
  };
}

function lookAt(location: EntryLocation | null): Found {
  const status = location && statusOfKind(location, "directory");
  if (location === null || status === null || location.planned?.hidesDisk === true) return { ...nothing, status };
  return inside(location.systemPath(location.name), (folder) => {
    const uid = statusAt(`${folder}/${recordName}`)?.uid;
    const record = loadRecord(folder, uid);
    if (record !== null && uid !== undefined && uid !== process.geteuid?.())
      return { status, record, stranger: uid, isEmpty: false };
    return { status, record, isEmpty: record === null && readdirSync(folder).length === 0 };
  });
}

/** Such a record lists nothing, so each unpacking would leave one more copy of every file beside the new one. */
function givenAway(path: string): Refused {
  const message =
    `The record ${recordName} in the folder belongs to another user, as after chown -R, so it is not trusted; give ` +
    "the archive an `owner` in the place of that command, and give the record back.";
  const next = `chown -h ${process.geteuid?.() ?? 0} ${quoted(`${path}/${recordName}`)}`;
  return new Refused({ code: "PATH_UNSAFE", message, value: path, next });
}

function requireOwnFolder(path: string, { record, stranger, isEmpty }: Found): void {
  if (stranger !== undefined) throw givenAway(path);
  if (record !== null || isEmpty) return;
  const message =
    "The folder has content that no archive of the policy has brought; give the archive a folder of its own, and " +
    "link to what is needed here.";
  throw new Refused({ code: "FOLDER_NOT_EMPTY", message, value: path, next: `ls -A ${quoted(path)}` });
}

/** The patterns of `except` from the folder on, sorted. Throws `Refused` (PATH_BAD) for one that variables have spoiled. */
function exceptionsOf({ path, except = [] }: ArchiveResource, { tree }: ResourceContext): readonly string[] {
  const patterns = except.map((written) => {
    const pattern = belowFolder(tree.shown(path), written);
    if (pattern !== null && hasAllNames.accepts(`/${pattern}/*`)) return pattern;
    const message =
      "On this machine a pattern of `except` names nothing below the folder; correct it, or its variables.";
    throw new Refused({ code: "PATH_BAD", message, value: written });
  });
  return [...new Set(patterns)].sort();
}

/** The text that identifies an unpacking. Without `except` it has to stay what release 0.2.0 writes and compares. */
function identityOf(
  { sha256 = "", strip }: ArchiveResource,
  { uid, gid }: WantedRights,
  except: readonly string[],
): string {
  return [sha256.toLowerCase(), strip, uid, gid, ...except.map((one) => JSON.stringify(one))].join(" ");
}

/** The words before "unpacked" in the summary, for a folder that has a record. */
function reasonToUnpack([first, ...more]: readonly string[]): string {
  if (first === undefined) return "replaced, ";
  return `${first}${more.length === 0 ? " was" : ` and ${more.length} more were`} changed or missing; `;
}

/** The result for a folder that needs no unpacking: its own rights, and the repairs of its entries. */
async function repairing(
  resource: ArchiveResource,
  repairs: readonly Repair[],
  ctx: ResourceContext,
): Promise<CheckResult> {
  const { path, ensure, mode, owner, group, dependsOn, notify } = resource;
  const folder = await checkDirectory({ kind: "directory", path, ensure, mode, owner, group, dependsOn, notify }, ctx);
  const [first, ...more] = repairs;
  if (first === undefined) return folder;
  const own = folder.type === "ok" ? [] : [folder];
  const andMore = more.length === 0 ? [] : [`and ${countText(more.length, "more path")}`];
  return {
    type: "differs",
    summary: [...own.map(({ summary }) => summary), first.summary, ...andMore].join("; "),
    isQuiet: own.length === 0 && repairs.every(({ isQuiet }) => isQuiet),
    leaves: own.flatMap(({ leaves = [] }) => leaves),
    apply: async () => {
      // Content comes before its folder, whose new owner would make the change of that content unsafe.
      for (const [at, { apply }] of [...own, ...repairs].reverse().entries()) {
        if (at % entriesPerTurn === 0) await turn();
        await apply();
      }
    },
  };
}

function removal({ path }: ArchiveResource, ctx: ResourceContext): CheckResult {
  ctx.tree.within(path, requireNoMount);
  let isGone = true;
  const summary = "removed what the archive brought";
  const apply = (): void =>
    ctx.tree.within(path, (location) => {
      inside(location.systemPath(location.name), removeOwn);
      isGone = removeIfEmpty(location.systemPath(location.name));
      location.sync();
    });
  const finalSummary = (): string => (isGone ? summary : `${summary}; the folder stays with what others put there`);
  return { type: "differs", summary, finalSummary, apply };
}

interface Placing {
  readonly wanted: WantedRights;
  /** Of the folder itself. */
  readonly rights: Rights;
  readonly parents: readonly string[];
  readonly except: readonly string[];
  /** The folder that is replaced. */
  readonly former: Stats | null;
}

/** Returns the number of files. */
async function install(resource: ArchiveResource, placing: Placing, ctx: ResourceContext): Promise<number> {
  const { download, deadline } = await ctx.downloads.fetches.wait(fetchOf(resource, ctx), ctx);
  try {
    makeParents(placing.parents, ctx);
    return await replaceFolder(resource, { ...placing, download, deadline }, ctx);
  } finally {
    closeSync(download);
  }
}

/** The archive is downloaded into a file without a name. Its deadline goes on for the unpacking. */
function fetchOf(
  resource: ArchiveResource,
  { downloads }: ResourceContext,
): Fetch<{ download: number; deadline: Deadline }> {
  const { url = "", sha256 = "" } = resource;
  const folder = downloads.folder ?? tmpdir();
  const onSize = (bytes: number): void => requireRoom(folder, bytes, folder);
  return {
    key: `archive ${sha256} ${url}`,
    sha256,
    begin: async (stop, onProgress) => {
      const deadline = new Deadline(resource.timeoutS, stop);
      const temporary = join(folder, `download-${randomUUID()}`);
      const download = openSync(temporary, "wx+", 0o600);
      try {
        unlinkSync(temporary);
        const options = { bytesMax: archiveLimits.downloadBytes, deadline, onProgress, onSize };
        await fetchUrl(resource, options, (chunk) => writeAll(download, chunk));
        return { download, deadline };
      } catch (caught) {
        closeSync(download);
        throw caught;
      }
    },
    free: ({ download }) => closeSync(download),
  };
}

async function replaceFolder(
  resource: ArchiveResource,
  {
    wanted,
    rights,
    except,
    former,
    download,
    deadline,
  }: Placing & { readonly download: number; readonly deadline: Deadline },
  ctx: ResourceContext,
): Promise<number> {
  const { path, strip, timeoutS, allowOutsideLinks = false } = resource;
  const work = ctx.tree.within(path, openWork);
  try {
    const folder = `${work.path}/new`;
    mkdirSync(folder, 0o700);
    const options = { ...wanted, strip, except, allowOutsideLinks, deadline };
    const written = await unpack(membersOf(download, deadline.signal), folder, options);
    saveRecord(folder, { wanted: identityOf(resource, wanted, except), ...written });
    if (former !== null && isExposed(former)) await giveClaimedRights(path, folder, written.entries, ctx);
    chownSync(folder, rights.uid ?? -1, rights.gid ?? -1);
    chmodSync(folder, rights.mode);
    // One sync of the file system takes far less than one for each file.
    const synced = await ctx.run(["sync", "-f", realpathSync.native(folder)], { timeoutS });
    requireSuccess(synced, "STORAGE_FAILED", "The unpacked files could not be written to the disk", path);
    ctx.tree.within(path, (location) => {
      requireOwnFolder(path, lookAt(location));
      swap(location, work);
    });
    return written.entries.filter(({ type }) => type === "file").length;
  } finally {
    closeSync(work.descriptor);
    ctx.tree.within(path, settle);
  }
}

/**
 * Gives new entries the rights that other resources want, while only the agent can reach them. In a folder that others
 * can write in, those resources would refuse to give away what is root's.
 */
async function giveClaimedRights(
  top: string,
  folder: string,
  entries: readonly Unpacked[],
  ctx: ResourceContext,
): Promise<void> {
  const claimsOf = claimsFinder(ctx.tree.shown(top), ctx);
  // Each search for an account that is missing would start a program.
  const accounts = new Map<string, Promise<WantedRights>>();
  for (const [index, entry] of entries.entries()) {
    if (index % entriesPerTurn === 0) await turn();
    if (entry.type === "symlink") continue;
    const at = `${folder}/${entry.path}`;
    const { owner, group, modeFrom } = claimsOf(entry);
    const key = [owner, group].join(":");
    const wanted = accounts.getOrInsertComputed(key, () => wantedRights({ mode: null, owner, group }, ctx));
    try {
      const { uid, gid } = await wanted;
      const status = lstatSync(at);
      const mode = modeFrom(status.mode & modeBits) & ~(entry.type === "file" ? setIdBits : 0);
      requireSettableRights(top, { mode, uid, gid }, status);
      chownSync(at, uid ?? -1, gid ?? -1);
      chmodSync(at, mode);
    } catch (caught) {
      // The other resource tells its own failure.
      if (!(caught instanceof Refused)) throw caught;
    }
  }
}
