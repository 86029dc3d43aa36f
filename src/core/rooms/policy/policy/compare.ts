/**
 * `config diff`: compares a version with the last one that it knew, as a whole or for one machine. The answer has each
 * change by name, and its old and new text without secrets.
 *
 *   asked --> its bytes --> those of the version before it, if any --> the changed files, one by one --> answered
 */
import { required } from "../../../kernel/assert.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import { atOnce, followedBy, type Sliced } from "../../../kernel/slices.ts";
import { packed } from "../../../kernel/packed.ts";
import {
  fileText,
  maskedSides,
  previewBounds,
  rawTexts,
  shownTexts,
  type ChangedText,
} from "../../../policy/changed-texts.ts";
import { decodeInSlices } from "../../../policy/codec.ts";
import { changesMax } from "../../../policy/difference.ts";
import { filesOf } from "../../../policy/file-source.ts";
import { machineChanges } from "../../../policy/machine-changes.ts";
import { policyLimits, type Policy } from "../../../policy/policy.ts";
import { resourceLimits } from "../../../policy/resource-limits.ts";
import type { FileSource } from "../../../policy/resource.ts";
import { secrecyOf } from "../../../policy/secrecy.ts";
import type { FileOutcome } from "../../../protocol/files.ts";
import type { PolicyRequest } from "../../../protocol/policy.ts";
import type { CallId } from "../../context.ts";
import { acceptedOf, type PolicyVersion } from "./history.ts";
import { isLargeWithServed } from "./large.ts";
import { refuse } from "./publish.ts";
import { listedHistory } from "./past-versions.ts";
import * as refusals from "./refusals.ts";
import type { Comparison, Found, PolicyContext, PolicyRoom } from "./state.ts";
import { findVersion, versionReports } from "./versions.ts";
import { keepOf } from "../../../protocol/kept-versions.ts";
import { wasNeverServed } from "./archive.ts";
import { knowledgeAmong } from "../side-by-side.ts";
import { isWhole } from "./authors.ts";

/** The most bytes of source files that one answer shows. */
const filesBytesMax = 1_048_576;

export function compare(
  room: PolicyRoom,
  call: CallId,
  request: Extract<PolicyRequest, { type: "config-diff" }>,
  ctx: PolicyContext,
): void {
  const history = listedHistory(room, ctx.world);
  const found = findVersion(history, request.version);
  if (!found.ok) return refuse(call, found.refusal, ctx);
  const version = found.value;
  const earlier = new Set(history.slice(0, history.indexOf(version)));
  const served = acceptedOf(ctx.world, history).filter((one) => isWhole(room, one) && !wasNeverServed(room, one.tree));
  const knows = knowledgeAmong(history, ctx.world);
  const before = served.findLast((one) => earlier.has(one) && knows(version, one)) ?? null;
  // Stored by 0.3.0: a standalone history without its old versions. Its first one may have had a predecessor.
  const isCut = version.row === null && earlier.size === 0 && version.version > 1;
  if (isCut) return refuse(call, refusals.versionGone(version.version - 1, keepOf(ctx.world.config)), ctx);
  load({ call, version, before, machine: request.machine, policies: [], unread: null, read: [] }, version, ctx);
}

function load(comparison: Comparison, { tree: digest }: PolicyVersion, ctx: PolicyContext): void {
  ctx.load(
    { type: "policy", digest, from: 0, limit: policyLimits.bytes },
    { type: "compare", tree: digest, comparison },
  );
}

export function onComparedLoaded(
  room: PolicyRoom,
  bytes: Uint8Array | null,
  waiting: Comparison,
  ctx: PolicyContext,
): void {
  const { call, version, before, policies } = waiting;
  const isFirst = policies.length === 0;
  const loaded = isFirst ? version : (before ?? version);
  if (bytes === null) return refuse(call, refusals.versionGone(loaded.version, keepOf(ctx.world.config)), ctx);
  const comparison = { ...waiting, policies: [...policies, bytes] };
  if (isFirst && before !== null) load(comparison, before, ctx);
  else answerOrRead(room, comparison, ctx);
}

/** Takes the first of the unread files. One that cannot be read is shown by its size. */
export function onComparedFile(room: PolicyRoom, outcome: FileOutcome, waiting: Comparison, ctx: PolicyContext): void {
  const [file, ...unread] = waiting.unread ?? [];
  const bytes = outcome.type === "done" ? outcome.bytes : undefined;
  const read = file === undefined || bytes === undefined ? [] : [{ digest: file.digest, bytes }];
  const comparison = { ...waiting, unread, read: [...waiting.read, ...read] };
  if (!readsNext(comparison, ctx)) answerOrRead(room, comparison, ctx);
}

function readsNext(comparison: Comparison, ctx: PolicyContext): boolean {
  const file = comparison.unread?.[0];
  if (file !== undefined) ctx.file({ type: "read-source", file }, { type: "file", step: "diffed", comparison });
  return file !== undefined;
}

/** Runs again after files were read: a continuation holds only bytes, which recordings encrypt, and no secret text. */
function answerOrRead(room: PolicyRoom, comparison: Comparison, ctx: PolicyContext): void {
  const work = findChanges(comparison, ctx.world.policy?.policy ?? null);
  if (!isLargeWithServed(ctx.world, ...comparison.policies)) return onChangesFound(room, atOnce(work), comparison, ctx);
  ctx.compute(followedBy(packed(work), (found) => ({ type: "changes", comparison, found }) as const));
}

export function onChangesFound(room: PolicyRoom, found: Found, comparison: Comparison, ctx: PolicyContext): void {
  const { call, version, before } = comparison;
  if (!found.ok) return refuse(call, found.refusal, ctx);
  if ("unread" in found.value) return void readsNext({ ...comparison, ...found.value }, ctx);
  const [report] = versionReports(room, ctx.world, [version]);
  if (report === undefined) return;
  ctx.respond(call, { type: "policy-changes", version: report, before: before?.version ?? null, ...found.value });
}

function* findChanges(comparison: Comparison, live: Policy | null): Sliced<Found> {
  const { machine } = comparison;
  const read = yield* decoded(comparison);
  if (!read.ok) return read;
  const after = required(read.value[0], "a version is compared without its bytes");
  const old = read.value[1] ?? null;
  // What was an open value then may be a secret today.
  const secrecy = secrecyOf(live === null ? read.value : [...read.value, live]);
  yield;
  const own = machine && machineChanges(old, after, machine.hostname, secrecy);
  const all = own?.texts ?? (yield* rawTexts(old, after, secrecy));
  const texts = shownTexts(all, read.value, secrecy, previewBounds);
  const unread = comparison.unread === null ? filesToShow(texts, read.value) : [];
  if (unread.length > 0) return done({ unread });
  const bytesOf = new Map(comparison.read.map(({ digest, bytes }) => [digest, bytes]));
  const contentOf = (side: string): string => side && fileText(side, bytesOf.get(digestIn(side)) ?? null);
  return done({
    changes: texts.map(({ what, of, name, isDefault, edition }) => ({
      what,
      of,
      name,
      ...(isDefault === true && { isDefault }),
      ...(edition && { edition }),
    })),
    more: Math.max(0, all.length - changesMax),
    texts: texts.map((one) =>
      one.of === "file" ? { ...one, ...maskedSides(contentOf(one.before), contentOf(one.after), secrecy.mask) } : one,
    ),
    ...(machine && own && { machine: { ...machine, lineBefore: own.lineBefore, lineAfter: own.lineAfter } }),
  });
}

/** The version, and the one before it if there is one. */
function* decoded({ version, before, policies }: Comparison): Sliced<Outcome<readonly Policy[]>> {
  const read: Policy[] = [];
  for (const bytes of policies) {
    const policy = yield* decodeInSlices(bytes);
    const of = read.length === 0 ? version : (before ?? version);
    if (policy instanceof Malformed) return refused(refusals.versionUnreadable(of.version, policy.message));
    read.push(policy);
  }
  return done(read);
}

function digestIn(side: string): string {
  return side.split(" ")[0] ?? "";
}

/** The files whose lines may be shown. Both sides of a change are read, or neither. */
function filesToShow(texts: readonly ChangedText[], policies: readonly Policy[]): FileSource[] {
  const byDigest = new Map(policies.flatMap(filesOf).map((file) => [file.digest, file]));
  let left = filesBytesMax;
  return texts.flatMap(({ of, what, before, after, isPrivate }) => {
    if (of !== "file" || what === "removed" || isPrivate === true) return [];
    const files = [before, after].flatMap((side) => byDigest.get(digestIn(side)) ?? []);
    const size = files.reduce((sum, file) => sum + file.size, 0);
    if (size > left || files.some((file) => file.size > resourceLimits.contentBytes)) return [];
    left -= size;
    return files;
  });
}
