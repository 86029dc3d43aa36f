/**
 * With `sync: one`, an operator is told of success only once the standby has the change too. The source files of a
 * policy are not in the standby's copy of the database; the standby fetches them like any bolt. So the primary delays the
 * answer to a publish until the standby has checked them all on its disk (SB-39). Both ends are in this file.
 *
 *   ask about all files --none is lacking--> published
 *      ^        | some are
 *      |        v
 *      '--- ask about the last few, again after each pause --the standby's fetches stall--> STANDBY_AWAITED
 *
 * The wait is a transfer (TR-111). Its progress is what the standby fetches from this bolt, or reports to have fetched.
 */
import { cover } from "../../kernel/coverage.ts";
import { required } from "../../kernel/assert.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import { after, ofMs, sooner, toMs, type Deadline } from "../../kernel/time.ts";
import { prolonged, transferLimits } from "../../kernel/transfer.ts";
import { fileLimits } from "../../policy/file-source.ts";
import type { FileSource } from "../../policy/resource.ts";
import type { FileOutcome } from "../../protocol/files.ts";
import { checkedFilesMax, type CheckedFiles } from "../../protocol/peer.ts";
import type { Published } from "../../protocol/policy.ts";
import type { CallId, CallOutcome } from "../context.ts";
import { onFileLost } from "./kept-files.ts";
import type { AwaitedFiles, FilesCheck, FilesState, PolicyContext } from "./state.ts";

const pause = ofMs(200);
/** The most requests that one publish has under way. */
const requestsMax = 16;
/** A request with so many digests is too small to wait behind the files on the bulk connection. */
const polledMax = 24;

export function answerPublished(files: FilesState, call: CallId, answer: Published, ctx: PolicyContext): void {
  const named = answer.dryRun ? [] : (files.named.get(answer.tree) ?? []);
  const awaited: AwaitedFiles = {
    answer,
    left: new Map(named.map((file) => [file.digest, file])),
    requests: 0,
    setback: null,
    fetches: new Map(),
    untilMs: toMs(ctx.world.now) + transferLimits.stallMs,
    retryAt: null,
  };
  askStandby(files, call, awaited, ctx);
}

/** Begins a round of requests, or answers the operator. */
function askStandby(files: FilesState, call: CallId, awaited: AwaitedFiles, ctx: PolicyContext): void {
  const { answer, left, setback } = awaited;
  const sending = ctx.world.copy?.sending;
  files.awaited.delete(call);
  if (left.size === 0 || sending?.isSynchronous !== true) return ctx.respond(call, answer);
  if (sending.standby === null || (setback !== null && toMs(ctx.world.now) >= awaited.untilMs)) {
    cover("a standby did not get the files of a publish in time");
    return ctx.refuse(call, notAtStandby(awaited));
  }
  files.awaited.set(call, awaited);
  // The standby fetches files in the order of the policy, so the last ones tell when it is worth asking about all.
  const asked = [...left.values()].slice(setback === null ? 0 : -polledMax);
  for (const batch of batchesOf(asked).slice(0, requestsMax)) {
    const digests = batch.map(({ digest }) => digest);
    awaited.requests++;
    ctx.transfer(sending.standby, { type: "check-files", digests }, { type: "standby-files", call, digests });
  }
  [awaited.setback, awaited.retryAt] = [null, null];
}

function batchesOf(files: readonly FileSource[]): FileSource[][] {
  const batches: FileSource[][] = [];
  for (let at = 0; at < files.length; at += checkedFilesMax) batches.push(files.slice(at, at + checkedFilesMax));
  return batches;
}

export function onStandbyReply(files: FilesState, check: FilesCheck, outcome: CallOutcome, ctx: PolicyContext): void {
  const awaited = required(files.awaited.get(check.call), "the standby was asked for no publish");
  const reply = outcome.ok ? outcome.reply : null;
  if (reply?.type === "checked-files") onChecked(awaited, check.digests, reply, ctx);
  else awaited.setback ??= { type: "unanswered", code: reply?.type === "refused" ? reply.refusal.code : null };
  if (--awaited.requests > 0) return;
  if (awaited.setback === null) askStandby(files, check.call, awaited, ctx);
  else awaited.retryAt = after(ctx.world.now, pause);
}

function onChecked(awaited: AwaitedFiles, digests: readonly string[], reply: CheckedFiles, ctx: PolicyContext): void {
  const held = new Set(reply.held);
  for (const [at, digest] of digests.entries()) if (held.has(at)) confirm(awaited, digest, ctx);
  for (const { digest, bytes } of reply.fetching) advance(awaited, `reported ${digest}`, bytes, ctx);
  const digest = digests.find((_, at) => !held.has(at));
  if (digest !== undefined) awaited.setback = { type: "lacking", digest, why: reply.why };
}

/** A file counts as a whole part, since even the smallest takes a round trip. */
function confirm(awaited: AwaitedFiles, digest: string, { world }: PolicyContext): void {
  awaited.left.delete(digest);
  awaited.untilMs = prolonged(awaited.untilMs, fileLimits.partBytes, toMs(world.now));
}

/** Called when a member asks this bolt for the part of a file or a policy that begins at the byte `from`. */
export function onPartAsked(files: FilesState, by: BoltId, digest: string, from: number, ctx: PolicyContext): void {
  if (by !== ctx.world.copy?.sending?.standby) return;
  for (const awaited of files.awaited.values()) advance(awaited, `asked ${digest}`, from + fileLimits.partBytes, ctx);
}

/** A fetch may go back once, as after a break. One that fails and starts over for ever must not hold the publish. */
function advance(awaited: AwaitedFiles, key: string, bytes: number, { world }: PolicyContext): void {
  const before = awaited.fetches.get(key) ?? { bytes: 0, hasGoneBack: false };
  if (bytes <= before.bytes && before.hasGoneBack) return;
  awaited.fetches.set(key, { bytes, hasGoneBack: before.hasGoneBack || bytes < before.bytes });
  if (bytes > before.bytes) awaited.untilMs = prolonged(awaited.untilMs, bytes - before.bytes, toMs(world.now));
}

export function onStandbyDue(files: FilesState, ctx: PolicyContext): void {
  const due = [...files.awaited].filter(([, { retryAt }]) => retryAt !== null && retryAt <= ctx.world.now);
  for (const [call, awaited] of due) askStandby(files, call, awaited, ctx);
}

export function standbyDeadline({ awaited }: FilesState): Deadline | undefined {
  if (awaited.size === 0) return undefined;
  let soonest: Deadline | undefined;
  for (const { retryAt } of awaited.values())
    if (retryAt !== null) soonest = sooner(soonest, { at: retryAt, why: "ask the standby for a file" });
  return soonest;
}

function notAtStandby({ answer, left, setback }: AwaitedFiles): Refusal {
  const code = "STANDBY_AWAITED";
  const published = `Version ${answer.version} is published, but the standby`;
  const again = "publishing the same files again waits for it once more";
  if (setback?.type !== "lacking") {
    const how = (setback?.code ?? null) === null ? "does not answer" : `answers ${setback?.code}`;
    const message = `${published} ${how}, so it may lack files that would be lost with this disk.`;
    return { code, message, next: `vigocli peer status; ${again}` };
  }
  const why = setback.why === "" ? "its fetch makes no progress" : setback.why;
  return {
    code,
    message: `${published} lacks a file of it, which would be lost with this disk: ${why}.`,
    value: required(left.get(setback.digest), "the standby lacks a file that it has").path,
    next: `vigocli doctor on the standby; ${again}`,
  };
}

/** At the standby: has the disk verify those of the files that it should hold. */
export function checkFiles(files: FilesState, check: FilesCheck, ctx: PolicyContext): void {
  const digests = check.digests.filter((digest) => files.held.has(digest));
  ctx.file({ type: "verify", digests }, { type: "file", step: "verified", check, verified: digests });
}

/** Answers the primary. Returns whether the disk has lost or damaged a file, which is then fetched anew. */
export function onVerified(
  files: FilesState,
  { check, verified }: { readonly check: FilesCheck; readonly verified: readonly string[] },
  outcome: FileOutcome,
  ctx: PolicyContext,
): boolean {
  const lost = outcome.type === "done" ? (outcome.lost ?? []) : [];
  for (const digest of lost) onFileLost(files, digest, ctx);
  const sound = new Set(outcome.type === "done" ? verified.filter((digest) => files.held.has(digest)) : []);
  const held = check.digests.flatMap((digest, at) => (sound.has(digest) ? [at] : []));
  const lacking = check.digests.find((digest) => !sound.has(digest)) ?? "";
  const why = outcome.type === "failed" ? `its disk does not give it (${outcome.why})` : files.unavailable.get(lacking);
  const begun = [...files.fetches.values()].filter(({ bolts, written }) => bolts.length > 0 && written > 0);
  const fetching = begun
    .slice(-polledMax)
    .map(({ file, written }) => ({ digest: file.digest, bytes: written * fileLimits.partBytes }));
  ctx.respond(check.call, { type: "checked-files", held, fetching, why: why ?? "" });
  return lost.length > 0;
}
