/**
 * With `sync: one`, an operator is told of success only once the standby has the change too. The source files of a
 * policy are not in the standby's copy of the database; the standby fetches them like any bolt. So this file delays the
 * answer to a publish until the standby has them all (SB-39).
 *
 * To test that, the standby is asked for the first part of each file in turn, and asked again after a pause if it
 * cannot give it. When the time is up, the operator gets STANDBY_AWAITED.
 */
import { cover } from "../../kernel/coverage.ts";
import { required } from "../../kernel/assert.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import { after, ofMs, sooner, type Deadline } from "../../kernel/time.ts";
import type { Published } from "../../protocol/policy.ts";
import type { CallId, CallOutcome } from "../context.ts";
import type { AwaitedFiles, FilesState, PolicyContext } from "./state.ts";

const askTimeout = ofMs(5_000);
const pause = ofMs(200);
/** How long the standby is waited for. `most` is below the time for which vigocli waits for a publish. */
const timeoutMs = { least: 10_000, perFile: 100, perMebibyte: 1_000, most: 150_000 } as const;

export function answerPublished(files: FilesState, call: CallId, answer: Published, ctx: PolicyContext): void {
  const left = answer.dryRun ? [] : [...(files.named.get(answer.tree) ?? [])];
  const { least, perFile, perMebibyte, most } = timeoutMs;
  const ms = left.reduce<number>((sum, { size }) => sum + perFile + (perMebibyte * size) / 1_048_576, least);
  const until = after(ctx.world.now, ofMs(Math.ceil(Math.min(most, ms))));
  askStandby(files, call, { answer, left, until, retryAt: null }, ctx);
}

function askStandby(files: FilesState, call: CallId, awaited: AwaitedFiles, ctx: PolicyContext): void {
  const file = awaited.left.at(-1);
  const sending = ctx.world.copy?.sending;
  files.awaited.delete(call);
  if (file === undefined || sending?.isSynchronous !== true) return ctx.respond(call, awaited.answer);
  if (sending.standby === null || ctx.world.now >= awaited.until) {
    cover("a standby did not get the files of a publish in time");
    return ctx.refuse(call, fileNotAtStandby(awaited.answer.version, file.path));
  }
  files.awaited.set(call, { ...awaited, retryAt: null });
  const request = { type: "file-part", digest: file.digest, from: 0 } as const;
  ctx.call({ bolt: sending.standby }, request, askTimeout, { type: "standby-file", call });
}

export function onStandbyReply(files: FilesState, call: CallId, outcome: CallOutcome, ctx: PolicyContext): void {
  const awaited = required(files.awaited.get(call), "the standby was asked for no publish");
  if (!outcome.ok || outcome.reply.type !== "file-part") return void (awaited.retryAt = after(ctx.world.now, pause));
  awaited.left.pop();
  askStandby(files, call, awaited, ctx);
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

function fileNotAtStandby(version: number, path: string): Refusal {
  return {
    code: "STANDBY_AWAITED",
    message: `Version ${version} is published, but the standby lacks a file of it, which would be lost with this disk.`,
    value: path,
    next: "vigocli doctor on the standby; publishing the same files again waits for it once more",
  };
}
