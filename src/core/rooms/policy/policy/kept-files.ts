/**
 * Decides which of the files that policies name a bolt keeps: those of its newest versions, as far back as they fit the
 * limit together, and those of the versions that it serves or is publishing. The files of archived versions stay
 * too, but are not fetched. All others are deleted.
 */
import { Malformed } from "../../../kernel/bytes.ts";
import { cover } from "../../../kernel/coverage.ts";
import { mayBeEnvelope } from "../../../policy/envelope.ts";
import { fileLimits, filesOf } from "../../../policy/file-source.ts";
import type { FileSource } from "../../../policy/resource.ts";
import type { SavedState } from "../../../protocol/durable.ts";
import { treesInUse } from "./base.ts";
import { savedIndex } from "./file-index.ts";
import { keptPolicies, treesToHold, type PolicyVersion } from "./history.ts";
import { PolicyCache } from "./policy-cache.ts";
import type { FilesState, PolicyContext, PolicyRoom } from "./state.ts";
import { archivedDigests } from "./archive-index.ts";

/** The state at a start; `held`: the digests in the file store. */
export function initialFiles(
  { policies, settings }: Pick<SavedState, "policies" | "settings">,
  held: readonly string[],
): FilesState {
  const index = savedIndex(settings);
  const files: FilesState = {
    indexed: [...index.keys()],
    named: new Map(),
    held: new Set(held),
    importing: new Map(),
    wanted: new Map(),
    wantedFor: null,
    fetches: new Map(),
    lines: new Map(),
    numbers: 0,
    fetchedBytes: 0,
    patience: null,
    queue: new Set(),
    silent: new Set(),
    unavailable: new Map(),
    retryAt: null,
    rounds: 0,
    reads: 0,
    writes: 0,
  };
  for (const { digest, bytes } of policies) {
    const named = index.get(digest);
    if (named === undefined) learnFiles({ files, cache: new PolicyCache() }, digest, bytes);
    else if (named.length > 0) files.named.set(digest, named);
  }
  return files;
}

/** Notes which files a policy names. */
export function learnFiles(room: Pick<PolicyRoom, "files" | "cache">, tree: string, bytes: Uint8Array): void {
  if (!mayBeEnvelope(bytes)) return;
  const { named } = room.files;
  const policy = room.cache.read(tree, bytes);
  if (policy instanceof Malformed) return void named.set(tree, null);
  const files = filesOf(policy);
  if (files.length > 0) named.set(tree, files);
}

/** The files of a policy that are not here. */
export function missingFiles({ named, held }: FilesState, tree: string): readonly FileSource[] {
  return (named.get(tree) ?? []).filter(({ digest }) => !held.has(digest));
}

/** Whether this policy lacks a file that is wanted, and whose fetch has not failed yet. */
export function isAwaitingFiles(files: FilesState, tree: string): boolean {
  return missingFiles(files, tree).some(({ digest }) => files.wanted.has(digest) && !files.unavailable.has(digest));
}

/** Computes the wanted files anew when the versions have changed, and deletes all others. */
export function keepFiles(room: PolicyRoom, accepted: readonly PolicyVersion[], ctx: PolicyContext): void {
  const { files } = room;
  // After a failed write it is not known which versions are on disk.
  if ((files.named.size === 0 && files.held.size === 0) || ctx.world.storeFailed !== null) return;
  const publishing = [...files.importing.values(), ...room.publishing.values()].map(({ tree }) => tree);
  const served = [ctx.world.policy?.digest ?? "", ...treesInUse(room, ctx.world)];
  const newest = accepted.at(-1)?.tree;
  const trees = [...new Set([...treesToHold(accepted), ...room.held.keys()])].filter((tree) => room.held.has(tree));
  // The wanted files depend only on these policies, so nothing is computed while they stay the same.
  const key = [newest, ...trees, "/", ...served, ...publishing].join();
  if (key === files.wantedFor) return;
  files.wantedFor = key;
  for (const tree of files.named.keys()) {
    if (!room.held.has(tree) && !room.storing.has(tree) && !publishing.includes(tree)) files.named.delete(tree);
  }
  const lists = trees.map((tree) => files.named.get(tree) ?? []);
  files.wanted = new Map();
  const fitting = trees.slice(0, fittingCount(lists));
  // Machines wait for the files of the newest version and of those in use. The others are needed only for a rollback.
  for (const tree of [...fitting.slice(0, 1), ...treesInUse(room, ctx.world), ...fitting, ...served]) {
    for (const file of files.named.get(tree) ?? []) {
      if (!files.wanted.has(file.digest)) files.wanted.set(file.digest, { file, tree });
    }
  }
  for (const digest of files.unavailable.keys()) if (!files.wanted.has(digest)) files.unavailable.delete(digest);
  beginRound(files);
  // The newest policy may name any of the files, so none is deleted while it is on its way, or this build cannot read it.
  // Its bolt may already have confirmed the publish because this one had them (BO-101).
  const isAwaited = newest !== undefined && !room.held.has(newest);
  if (!isAwaited && files.named.get(trees[0] ?? "") !== null) removeUnwanted(room, publishing, ctx);
}

/**
 * Every wanted file that is not here is asked for once more, the most urgent first. So a fetch that is under way for a
 * version that is only kept yields to them.
 */
export function beginRound(files: FilesState): void {
  files.queue = new Set([...files.wanted.keys()].filter((digest) => !files.held.has(digest)));
  files.silent.clear();
  files.retryAt = null;
}

/** A file that the disk has lost or damaged is fetched anew. */
export function onFileLost(files: FilesState, digest: string, ctx: PolicyContext): void {
  if (!files.held.delete(digest)) return;
  cover("a stored file was gone when it was read");
  files.queue = new Set([digest, ...files.queue]);
  ctx.note({ what: "file-damaged", detail: files.wanted.get(digest)?.file.path ?? digest });
}

function removeUnwanted({ files, archive }: PolicyRoom, publishing: readonly string[], ctx: PolicyContext): void {
  const moving = archive.moving === null ? [] : [archive.moving];
  const pinned = digestsOf([...publishing, ...moving].map((tree) => files.named.get(tree) ?? []));
  for (const digest of archivedDigests(archive.index)) pinned.add(digest);
  for (const tree of moving) pinned.add(tree);
  const digests = [...files.held].filter((digest) => !files.wanted.has(digest) && !pinned.has(digest));
  for (const digest of digests) files.held.delete(digest);
  if (digests.length > 0) ctx.file({ type: "remove", digests }, { type: "file", step: "removed" });
}

/** The versions that could no longer be rolled back to, because the `added` files would take the room of theirs. */
export function displacedBy(
  { files, archive }: PolicyRoom,
  accepted: readonly PolicyVersion[],
  added: readonly FileSource[],
): readonly number[] {
  const versions = accepted.slice(1 - keptPolicies);
  const lists = [added, ...treesToHold(versions).map((tree) => files.named.get(tree) ?? [])];
  const kept = digestsOf(lists.slice(0, fittingCount(lists)));
  for (const digest of archivedDigests(archive.index)) kept.add(digest);
  const loses = (tree: string): boolean => (files.named.get(tree) ?? []).some(({ digest }) => !kept.has(digest));
  return versions
    .filter(({ tree }) => missingFiles(files, tree).length === 0 && loses(tree))
    .map(({ version }) => version);
}

function digestsOf(lists: readonly (readonly FileSource[])[]): Set<string> {
  return new Set(lists.flat().map(({ digest }) => digest));
}

/** How many of the first lists fit the limit together; equal files count once. */
function fittingCount(lists: readonly (readonly FileSource[])[]): number {
  const counted = new Set<string>();
  let total = 0;
  for (const [at, list] of lists.entries()) {
    for (const { digest, size } of list) {
      if (!counted.has(digest)) total += size;
      counted.add(digest);
    }
    if (total > fileLimits.totalBytes) return at;
  }
  return lists.length;
}
