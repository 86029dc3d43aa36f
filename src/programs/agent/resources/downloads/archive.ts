/**
 * The `archive` resource: a folder with the content of an archive. A check reads only the folder's record and the status
 * of what that lists, so neither a quiet run nor a dry run fetches anything.
 *
 *   fetch to a file without a name -> compare the checksum -> unpack beside the folder -> sync -> swap (archive-folder.ts)
 */
import { randomUUID } from "node:crypto";
import {
  chmodSync,
  chownSync,
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  unlinkSync,
  type Stats,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeAll } from "../../../../adapters/os/files.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { escapeUnsafe, quoted } from "../../../../core/kernel/text.ts";
import { isRightsOnly, type ArchiveResource } from "../../../../core/policy/resource.ts";
import { pathOf } from "../../../../core/policy/subject.ts";
import { requireSuccess } from "../commands/program-result.ts";
import { checkPath, ok, type CheckResult, type ResourceContext } from "../context.ts";
import { checkDirectory } from "../files/directory.ts";
import { statusOfKind, type Rights } from "../files/entry.ts";
import type { EntryLocation } from "../files/file-tree.ts";
import { requireSettableRights, rightsFor, wantedRights, type WantedRights } from "../files/ownership.ts";
import { makeParents, missingParents, parentRights } from "../files/parent-folders.ts";
import { Unforeseeable } from "../resource-refusal.ts";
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
import { isIntact, loadRecord, recordName, saveRecord, type ArchiveRecord } from "./archive-record.ts";
import { Deadline, fetchUrl, shownUrl } from "./fetch-url.ts";
import { unpack } from "./unpacking.ts";

interface Found {
  readonly status: Stats | null;
  readonly record: ArchiveRecord | null;
  readonly isEmpty: boolean;
}

const nothing: Found = { status: null, record: null, isEmpty: true };

export async function checkArchive(resource: ArchiveResource, ctx: ResourceContext): Promise<CheckResult> {
  const { path, ensure } = resource;
  if (checkPath(ctx, path, "absent", isCutOff)) return resuming(resource, ctx);
  const found = checkPath(ctx, path, "absent", lookAt);
  if (ensure === "absent") return found.record === null ? ok : removal(resource, ctx);
  requireOwnFolder(path, found);
  const wanted = await wantedRights(resource, ctx);
  const reason = reasonToUnpack(resource, wanted, found, ctx);
  if (reason === null) {
    const { mode, owner, group, dependsOn, notify } = resource;
    return checkDirectory({ kind: "directory", path, ensure, mode, owner, group, dependsOn, notify }, ctx);
  }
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
    apply: async () => void (count = await install(resource, { wanted, rights, parents }, ctx)),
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
    const record = loadRecord(folder);
    if (record !== null && statusAt(`${folder}/${recordName}`)?.uid !== process.geteuid?.())
      throw givenAway(location.path);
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

function requireOwnFolder(path: string, { record, isEmpty }: Found): void {
  if (record !== null || isEmpty) return;
  const message =
    "The folder has content that no archive of the policy has brought; give the archive a folder of its own, and " +
    "link to what is needed here.";
  throw new Refused({ code: "FOLDER_NOT_EMPTY", message, value: path, next: `ls -A ${quoted(path)}` });
}

function identityOf({ sha256 = "", strip }: ArchiveResource, { uid, gid }: WantedRights): string {
  return [sha256.toLowerCase(), strip, uid, gid].join(" ");
}

/** The words before "unpacked" in the summary; null if the folder is as wanted. */
function reasonToUnpack(
  resource: ArchiveResource,
  wanted: WantedRights,
  { record }: Found,
  ctx: ResourceContext,
): string | null {
  if (record === null) return "";
  if (record.wanted !== identityOf(resource, wanted)) return "replaced, ";
  const changed = ctx.tree.within(resource.path, (location) =>
    inside(location.systemPath(location.name), (folder) => record.entries.filter((one) => !isIntact(folder, one))),
  );
  if (changed.length === 0) return null;
  // What another resource manages is that one's, or the two would undo each other.
  const top = pathOf(resource);
  const others = new Set(ctx.catalog.filter((one) => !isRightsOnly(one)).map(pathOf));
  const [first, ...more] = changed.map(({ path }) => `${top}/${path}`).filter((path) => !others.has(path));
  if (first === undefined) return null;
  return `${first}${more.length === 0 ? " was" : ` and ${more.length} more were`} changed or missing; `;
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
}

/** Returns the number of files. */
async function install(resource: ArchiveResource, placing: Placing, ctx: ResourceContext): Promise<number> {
  const deadline = new Deadline(resource.timeoutS, ctx.downloads.cancel, ctx.withdrawn);
  const temporary = join(ctx.downloads.folder ?? tmpdir(), `download-${randomUUID()}`);
  const download = openSync(temporary, "wx+", 0o600);
  try {
    unlinkSync(temporary);
    await fetchUrl(resource, { bytesMax: archiveLimits.downloadBytes, deadline }, (chunk) => writeAll(download, chunk));
    makeParents(placing.parents, ctx);
    return await replaceFolder(resource, { ...placing, download, deadline }, ctx);
  } finally {
    closeSync(download);
  }
}

async function replaceFolder(
  resource: ArchiveResource,
  { wanted, rights, download, deadline }: Placing & { readonly download: number; readonly deadline: Deadline },
  ctx: ResourceContext,
): Promise<number> {
  const { path, strip, timeoutS } = resource;
  const work = ctx.tree.within(path, openWork);
  try {
    const folder = `${work.path}/new`;
    mkdirSync(folder, 0o700);
    const entries = await unpack(membersOf(download, deadline.signal), folder, { ...wanted, strip, deadline });
    saveRecord(folder, { wanted: identityOf(resource, wanted), entries });
    chownSync(folder, rights.uid ?? -1, rights.gid ?? -1);
    chmodSync(folder, rights.mode);
    // One sync of the file system takes far less than one for each file.
    const synced = await ctx.run(["sync", "-f", realpathSync.native(folder)], { timeoutS });
    requireSuccess(synced, "STORAGE_FAILED", "The unpacked files could not be written to the disk", path);
    ctx.tree.within(path, (location) => {
      requireOwnFolder(path, lookAt(location));
      swap(location, work);
    });
    return entries.filter(({ type }) => type === "file").length;
  } finally {
    closeSync(work.descriptor);
    ctx.tree.within(path, settle);
  }
}
