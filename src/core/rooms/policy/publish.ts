/**
 * Publishing of a policy, and rollback to an old one. Bytes and row are written in one transaction before the answer
 * with the new version (PO-10). A standalone server writes no row.
 *
 *   validated --uses something new--> all bolts are asked who reads it (left-behind.ts) --> as below
 *             --may take something out--> they are asked for their machines (census.ts) --> as below
 *             --names files--> they are copied from stacks/ to the file store (FI-3) --> as below
 *             --dry run--> answered with the changes, and what a machine finds (dry-run-jobs.ts)
 *             --else--> (membership writes the row) --on disk--> answered with the version     --failed--> refused
 */
import { Malformed } from "../../kernel/bytes.ts";
import type { BoltId, RowId } from "../../kernel/id.ts";
import type { Outcome, Refusal } from "../../kernel/refusal.ts";
import { done, refused } from "../../kernel/refusal.ts";
import { policyLevel } from "../../policy/codec.ts";
import { policyDifference } from "../../policy/difference.ts";
import { mayLeave } from "../../policy/leaving.ts";
import type { PolicyImage } from "../../policy/live.ts";
import { policyDigest } from "../../policy/live.ts";
import type { Policy } from "../../policy/policy.ts";
import { policyLimits } from "../../policy/policy.ts";
import type { AdminAnswer } from "../../protocol/admin.ts";
import type { LoadPage, SavedState, Write } from "../../protocol/durable.ts";
import type { PolicyRequest, Published, VersionReport } from "../../protocol/policy.ts";
import { nameOf } from "../../roster/names.ts";
import { isStandalone } from "../../roster/view.ts";
import type { CallId, World } from "../context.ts";
import { whyNoWrites } from "../storage.ts";
import { leavingReport, startCensus } from "./census.ts";
import { orderDryRun } from "./dry-run-jobs.ts";
import type { PolicyVersion } from "./history.ts";
import { acceptedOf, historyOf, keptPolicies, nextVersion } from "./history.ts";
import { validPolicy } from "./policy-cache.ts";
import * as refusals from "./refusals.ts";
import { askReaders, leftBehind } from "./left-behind.ts";
import type { PendingReaders, PolicyContext, PolicyContinuation, PolicyRoom, PublishRequest } from "./state.ts";
import { publishingLimits } from "./state.ts";
import { displacedBy, isAwaitingFiles, missingFiles } from "./kept-files.ts";
import { filesOf } from "../../policy/file-source.ts";
import type { FileOutcome } from "../../protocol/files.ts";
import { required } from "../../kernel/assert.ts";

/** Maximum number of versions in an answer. */
const historyMax = 200;

/**
 * Validates a policy and publishes it; a dry run only answers with the changes. `readers`: what bolts and agents read,
 * once a policy that uses something new has waited for that. `hasFiles`: its files were stored in this very step. They
 * are not kept for a publish that has to ask bolts again because the live policy has changed, so it stores them anew.
 */
export function publish(
  room: PolicyRoom,
  call: CallId,
  request: PublishRequest,
  ctx: PolicyContext,
  readers: PendingReaders | null = null,
  hasFiles = false,
): void {
  const { bytes, comment, dryRun } = request;
  const { world } = ctx;
  const tree = policyDigest(bytes);
  const validated = validate(room, tree, bytes, world);
  if (!validated.ok) return refuse(call, validated.refusal, ctx);
  const history = historyOf(world, room.standaloneHistory);
  const live = world.policy;
  const isCounted = live !== null && (request.census !== undefined || mayLeave(live.policy, validated.value));
  const census = isCounted ? (request.census ?? startCensus(room, call, request, ctx)) : undefined;
  if (census === null) return;
  const newest = acceptedOf(world, history).at(-1);
  const isLive = live?.digest === tree && newest?.tree === tree;
  const isSeen = (one: string): boolean =>
    one === live?.digest || (room.held.has(one) && !isAwaitingFiles(room.files, one));
  const unseen = newest === undefined || isSeen(newest.tree) ? null : newest.version;
  const level = policyLevel(validated.value);
  const known = readers ?? (isLive || level === 1 ? undefined : askReaders(room, call, request, level, ctx));
  if (known === null) return;
  const behind = known === undefined ? null : leftBehind(known, validated.value);
  if (behind !== null && behind.bolts.length > 0 && !request.leaveBehind) {
    return refuse(call, refusals.boltsBehind(behind.bolts), ctx);
  }
  const files = filesOf(validated.value);
  // Also for the live policy: that brings back a file that the store has lost.
  if (files.length > 0 && !dryRun && !hasFiles) {
    room.files.named.set(tree, files);
    room.files.importing.set(call, { tree, request, readers: known ?? null });
    return ctx.file({ type: "import", files }, { type: "file", step: "imported", call });
  }
  const displaced = displacedBy(room, acceptedOf(world, history), files);
  const difference = {
    ...policyDifference(live?.policy ?? null, validated.value),
    ...(live === null || census === undefined ? {} : leavingReport(census, live, validated.value, world)),
  };
  if (isLive || dryRun) {
    const version = isLive ? live.version : nextVersion(history);
    const row = isLive ? live.row : null;
    const answer: Published = {
      type: "published",
      version,
      row,
      tree,
      ...difference,
      unseen,
      ...(behind === null ? {} : { behind }),
      ...displacedField(displaced),
      isNew: !isLive,
      dryRun,
    };
    if (request.on === undefined) return ctx.respond(call, answer);
    return orderDryRun(room.dryRuns, call, { on: request.on, policy: validated.value, answer }, ctx);
  }
  room.publishing.set(call, { tree, length: bytes.length, difference, unseen, behind, displaced });
  if (isStandaloneServer(world)) return publishStandalone(room, call, tree, request, ctx);
  const above = nextVersion(history) - 1;
  ctx.offer({ type: "publish", call, tree, bytes, comment, above });
}

/** Goes on with a publish whose files are on disk, or refuses it. */
export function onImported(room: PolicyRoom, call: CallId, outcome: FileOutcome, ctx: PolicyContext): void {
  const { files } = room;
  const { tree, request, readers } = required(files.importing.get(call), "files were stored for no publish");
  files.importing.delete(call);
  files.wantedFor = null;
  if (outcome.type === "failed") return refuse(call, refusals.sourcesNotStored(outcome.why), ctx);
  if (outcome.type === "missing") return refuse(call, refusals.sourceChanged(outcome.path ?? ""), ctx);
  for (const { digest, path } of files.named.get(tree) ?? []) {
    files.held.add(digest);
    if (files.unavailable.delete(digest)) ctx.note({ what: "file-fetched", detail: path });
  }
  publish(room, call, request, ctx, readers, true);
}

function displacedField(displaced: readonly number[]): { readonly displaced?: readonly number[] } {
  return displaced.length === 0 ? {} : { displaced };
}

function validate(room: PolicyRoom, tree: string, bytes: Uint8Array, world: World): Outcome<Policy> {
  if (world.phase !== "member" && world.phase !== "standalone") return refused(refusals.notAMember(world.phase));
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refused(noWrites);
  // A standalone server has its history in one setting, so it publishes one policy at a time.
  const limit = isStandaloneServer(world) ? 1 : publishingLimits.publishing;
  const underWay = room.censuses.size + room.readers.size + room.files.importing.size + room.publishing.size;
  if (underWay >= limit) return refused(refusals.publishingBusy);
  const policy = room.cache.read(tree, bytes);
  return policy instanceof Malformed ? refused(refusals.policyInvalid(policy.message)) : done(policy);
}

/** Whether this server writes no POLICY rows: in standalone mode its roster has only the GENESIS. */
function isStandaloneServer({ phase, roster }: World): boolean {
  return phase === "standalone" || isStandalone(roster.view());
}

function publishStandalone(
  room: PolicyRoom,
  call: CallId,
  tree: string,
  { bytes, comment }: PublishRequest,
  ctx: PolicyContext,
): void {
  const number = nextVersion(room.standaloneHistory);
  const version: PolicyVersion = { row: null, author: null, version: number, tree, comment, wallMs: ctx.world.wallMs };
  const history = [...room.standaloneHistory, version].slice(-keptPolicies);
  const writes = [{ type: "policy", digest: tree, bytes }, historyWrite(history)] as const;
  ctx.store(writes, [], { type: "standalone", call, version });
}

/** The setting with the history of a standalone server. */
export const historySetting = "policy-history";

/** A version in that setting: written out, because these names are on disk. */
export type SavedVersion = {
  readonly row: RowId | null;
  readonly author: BoltId | null;
  readonly version: number;
  readonly tree: string;
  readonly comment: string;
  readonly wallMs: number;
};

/** The write of that setting. */
export function historyWrite(standaloneHistory: readonly SavedVersion[]): Extract<Write, { type: "setting" }> {
  return { type: "setting", name: historySetting, value: JSON.stringify(standaloneHistory) };
}

/** Answers after the policy of this call was stored. */
export function onPublished(
  room: PolicyRoom,
  call: CallId,
  version: Pick<PolicyVersion, "row" | "version">,
  ctx: PolicyContext,
): void {
  const pending = room.publishing.get(call);
  if (pending === undefined) return;
  const { tree, length, difference, unseen, behind } = pending;
  room.publishing.delete(call);
  room.held.set(tree, length);
  const told = { ...version, tree, ...difference, unseen, ...(behind === null ? {} : { behind }) };
  ctx.respond(call, { type: "published", ...told, ...displacedField(pending.displaced), isNew: true, dryRun: false });
}

/** Refuses after the policy of this call was not stored. */
export function onPublishFailed(room: PolicyRoom, call: CallId, refusal: Refusal, ctx: PolicyContext): void {
  room.publishing.delete(call);
  refuse(call, refusal, ctx);
}

/** Finds a version by its number or the beginning of its row. */
export function findVersion(history: readonly PolicyVersion[], text: string): Outcome<PolicyVersion> {
  const wanted = text.toLowerCase().replace(/^v/u, "");
  const byNumber = history.filter(({ version }) => String(version) === wanted);
  const found = byNumber.length > 0 ? byNumber : history.filter(({ row }) => isBeginning(wanted, row));
  const [first] = found;
  if (first === undefined) return refused(refusals.versionUnknown(text));
  const trees = new Set(found.map(({ tree }) => tree));
  if (trees.size === 1) return done(first);
  return refused(
    refusals.versionAmbiguous(
      text,
      found.flatMap(({ row }) => row ?? []),
    ),
  );
}

function isBeginning(text: string, row: PolicyVersion["row"]): boolean {
  return text.length >= 6 && row !== null && row.startsWith(text);
}

/** Rolls back: loads the bytes of an old version and publishes them as a new one. */
export function rollBack(
  room: PolicyRoom,
  call: CallId,
  request: Extract<PolicyRequest, { type: "config-rollback" }>,
  ctx: PolicyContext,
): void {
  const history = historyOf(ctx.world, room.standaloneHistory);
  const found = findVersion(history, request.version);
  if (!found.ok) return refuse(call, found.refusal, ctx);
  const version = found.value;
  if (acceptedOf(ctx.world, history).at(-1)?.tree === version.tree) {
    return refuse(call, refusals.versionIsLive(version.version), ctx);
  }
  if (!room.held.has(version.tree)) return refuse(call, refusals.versionGone(version.version), ctx);
  const [lacking] = missingFiles(room.files, version.tree);
  if (lacking !== undefined) return refuse(call, refusals.versionLacksFile(version.version, lacking.path), ctx);
  const comment = request.comment === "" ? `back to version ${version.version}` : request.comment;
  const query = { type: "policy", digest: version.tree, from: 0, limit: policyLimits.bytes } as const;
  const { dryRun, leaveBehind = false } = request;
  ctx.load(query, { type: "rollback", call, version, comment, dryRun, leaveBehind, on: request.on });
}

export function onRollbackLoaded(
  room: PolicyRoom,
  page: LoadPage,
  request: Extract<PolicyContinuation, { type: "rollback" }>,
  ctx: PolicyContext,
): void {
  const bytes = page.type === "policy" ? page.bytes : null;
  if (bytes === null) return refuse(request.call, refusals.versionGone(request.version.version), ctx);
  const { call, comment, dryRun, leaveBehind } = request;
  publish(room, call, { bytes, comment, dryRun, leaveBehind, on: request.on }, ctx);
}

/** Answers with the newest known versions, the oldest of them first. */
export function historyAnswer(room: PolicyRoom, world: World): Extract<AdminAnswer, { type: "policy-history" }> {
  const history = historyOf(world, room.standaloneHistory);
  const versions = versionReports(room, world, history.slice(-historyMax));
  return { type: "policy-history", versions, older: Math.max(0, history.length - historyMax) };
}

/** These versions of the history, with what this bolt knows of each. */
export function versionReports(room: PolicyRoom, world: World, versions: readonly PolicyVersion[]): VersionReport[] {
  const history = historyOf(world, room.standaloneHistory);
  const live = acceptedOf(world, history).findLast(({ tree }) => !room.unservable.has(tree));
  return versions.map((version) => ({
    ...version,
    authorName: version.author === null ? null : nameOf(world, version.author),
    isLive: version === live,
    isHeld: room.held.has(version.tree) && missingFiles(room.files, version.tree).length === 0,
    ...(version === live ? lackOf(room, version) : {}),
    refusedFor: room.unservable.get(version.tree) ?? null,
  }));
}

function lackOf({ files }: PolicyRoom, { tree }: PolicyVersion): Pick<VersionReport, "lacks"> {
  const missing = missingFiles(files, tree);
  const first = missing.find(({ digest }) => files.unavailable.has(digest)) ?? missing[0];
  if (first === undefined) return {};
  return { lacks: { files: missing.length, first: first.path, why: files.unavailable.get(first.digest) ?? null } };
}

export function refuse(call: CallId, refusal: Refusal, ctx: PolicyContext): void {
  ctx.respond(call, { type: "refused", refusal, row: null });
}

/** The history of a standalone server from its settings; oldest first. */
export function savedHistory(settings: ReadonlyMap<string, string>): readonly PolicyVersion[] {
  const text = settings.get(historySetting);
  // Only this room writes it, into a checksummed record.
  return text === undefined ? [] : (JSON.parse(text) as readonly SavedVersion[]);
}

/**
 * The newest accepted policy on disk, which is served from the start (PO-11). Without one of the spanner, this is the
 * policy that the bolt served before it joined.
 */
export function policyAtStart(
  world: World,
  { policies, settings }: Pick<SavedState, "policies" | "settings">,
): PolicyImage | null {
  const held = new Map(policies.map(({ digest, bytes }) => [digest, bytes]));
  const standaloneHistory = savedHistory(settings);
  const history = acceptedOf(world, historyOf(world, standaloneHistory));
  for (const { tree, version, row } of [...standaloneHistory, ...history].reverse()) {
    const bytes = held.get(tree);
    if (bytes !== undefined && !(validPolicy(bytes) instanceof Malformed)) return { version, digest: tree, row, bytes };
  }
  return null;
}
