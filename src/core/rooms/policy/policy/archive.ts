/**
 * The archive has the policies that `policy.keep` asks for beyond those in the database (PO-130). They lie in the file
 * store, beside their source files, because a start reads and checks the whole database. Only operators read them: an
 * archived policy is not "held", so it is neither served nor given to agents, and none is fetched for the archive.
 *
 *   too old for the database --> loaded --> in the file store --> in the index --> deleted from the database
 *
 * A crash on the way leaves the policy in the database, and it begins anew. The index counts only as far as its policies
 * are in the file store. Stored by 0.3.0: an index whose files that release has deleted.
 */
import { memoized } from "../../../kernel/collections.ts";
import {
  isNumber,
  isText,
  listForm,
  optionalForm,
  recordForm,
  textForm,
  tupleForm,
} from "../../../kernel/json-form.ts";
import { jsonSetting, settingNames } from "../../../kernel/stored-settings.ts";
import { policyLimits } from "../../../policy/policy.ts";
import type { FileOutcome } from "../../../protocol/files.ts";
import { keepLimits, keepOf } from "../../../protocol/kept-versions.ts";
import { emptyIndex, filtered, withPolicy, type ArchivedPolicy, type ArchiveIndex } from "./archive-index.ts";
import { signatureReport } from "./authors.ts";
import type { PolicyVersion } from "./history.ts";
import type { ArchiveState, PolicyContext, PolicyRoom } from "./state.ts";

const signaturesForm = recordForm<NonNullable<ArchivedPolicy["signatures"]>>({
  state: textForm(),
  by: listForm(isText),
  missing: isNumber,
});
const policyForm = recordForm<ArchivedPolicy>({
  tree: isText,
  signatures: optionalForm(signaturesForm),
  refusedFor: optionalForm(isText),
});
const fileForm = tupleForm<ArchiveIndex["files"][number]>([isText, isNumber, isNumber]);
const indexForm = recordForm<ArchiveIndex>({ policies: listForm(policyForm), files: listForm(fileForm) });

export function savedArchive(settings: ReadonlyMap<string, string>): ArchiveState {
  // An empty index in the place of a wrong one would have all archived files deleted.
  const index = jsonSetting(settings, settingNames.policyArchive, indexForm) ?? emptyIndex;
  return { index, moving: null, failedWith: null };
}

const byTree = memoized(({ policies }: ArchiveIndex) => new Map(policies.map((one) => [one.tree, one])));

/** The entry of a policy that is in the archive, and not in the database. */
export function archived({ archive, held }: PolicyRoom, tree: string): ArchivedPolicy | undefined {
  return held.has(tree) ? undefined : byTree(archive.index).get(tree);
}

/** Whether this archived policy was a proposal or invalid, so that it was never live here. */
export function wasNeverServed(room: PolicyRoom, tree: string): boolean {
  const one = archived(room, tree);
  return one?.refusedFor !== undefined || (one?.signatures?.missing ?? 0) > 0;
}

/**
 * Drops from the archive what is too old or lost, and archives the next of the `unused` policies of the database.
 *
 * @returns those of them that may be deleted from the database now
 */
export function archiveUnused(
  room: PolicyRoom,
  unused: readonly string[],
  accepted: readonly PolicyVersion[],
  ctx: PolicyContext,
): readonly string[] {
  const { archive, files } = room;
  const keep = keepOf(ctx.world.config);
  const wanted = new Set(keep > keepLimits.usual ? accepted.slice(-keep).map(({ tree }) => tree) : []);
  const index = filtered(archive.index, ({ tree }) => wanted.has(tree) && files.held.has(tree));
  if (index !== archive.index) saveArchive(room, index, ctx);
  const due = unused.filter((tree) => wanted.has(tree) && !byTree(index).has(tree));
  const [tree] = due;
  if (tree !== undefined && archive.moving === null && archive.failedWith !== servedTree(ctx)) {
    archive.moving = tree;
    ctx.load({ type: "policy", digest: tree, from: 0, limit: policyLimits.bytes }, { type: "archive", tree });
  }
  return unused.filter((one) => one !== archive.moving && !due.includes(one));
}

export function onLoadedForArchive(room: PolicyRoom, tree: string, bytes: Uint8Array | null, ctx: PolicyContext): void {
  if (bytes === null) onArchived(room, tree, { type: "missing" }, ctx);
  else ctx.file({ type: "put", digest: tree, bytes }, { type: "file", step: "archived", tree });
}

/** A policy that could not be archived stays in the database, and is tried again when another version is served. */
export function onArchived(room: PolicyRoom, tree: string, outcome: FileOutcome, ctx: PolicyContext): void {
  const { archive, files } = room;
  archive.moving = null;
  archive.failedWith = outcome.type === "done" ? null : servedTree(ctx);
  if (outcome.type !== "done")
    return ctx.note({ what: "policy-not-archived", detail: outcome.type === "failed" ? outcome.why : "unreadable" });
  files.held.add(tree);
  const digests = (files.named.get(tree) ?? []).map(({ digest }) => digest);
  saveArchive(room, withPolicy(archive.index, entryOf(room, tree), digests), ctx);
}

function entryOf({ authors, unservable }: PolicyRoom, tree: string): ArchivedPolicy {
  const refusedFor = unservable.get(tree);
  if (refusedFor !== undefined) return { tree, refusedFor };
  const signatures = authors.versions.has(tree) ? signatureReport(authors, tree) : undefined;
  if (signatures === undefined) return { tree };
  return { tree, signatures: signatures.missing > 0 ? { ...signatures, state: "closed" } : signatures };
}

function servedTree({ world }: PolicyContext): string {
  return world.policy?.digest ?? "";
}

function saveArchive({ archive, files }: PolicyRoom, index: ArchiveIndex, ctx: PolicyContext): void {
  archive.index = index;
  files.wantedFor = null;
  if (ctx.world.storeFailed === null)
    ctx.store([{ type: "setting", name: settingNames.policyArchive, value: JSON.stringify(index) }], [], null);
}
