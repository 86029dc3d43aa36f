/**
 * Fetches the files that a bolt wants and lacks, one part at a time and straight to disk: from the author of their
 * version, otherwise from any linked bolt. A file that no bolt has does not delay the others.
 *
 *   next of the round --> part asked --> part written --last one, right digest--> held
 *                            | no answer, not held, wrong bytes: the next bolt, from the first part
 *                            v none left, or the disk fails: unavailable; another round after a pause
 */
import { cover } from "../../kernel/coverage.ts";
import { required } from "../../kernel/assert.ts";
import { ofMs } from "../../kernel/time.ts";
import { partLength } from "../../policy/file-source.ts";
import type { FileOutcome } from "../../protocol/files.ts";
import type { CallOutcome } from "../context.ts";
import { retryTime, sources } from "./fetch.ts";
import type { PolicyVersion } from "./history.ts";
import type { FileFetch, FilesState, PolicyContext } from "./state.ts";

const partTimeout = ofMs(10_000);

/** Starts the next fetch of this round unless one is under way. */
export function fetchFiles(files: FilesState, accepted: readonly PolicyVersion[], ctx: PolicyContext): void {
  while (files.fetch === null) {
    const digest = files.queue.pop();
    if (digest === undefined) {
      if (files.unavailable.size === 0) files.rounds = 0;
      else files.retryAt ??= retryTime(files.rounds++, ctx);
      return;
    }
    const wanted = files.wanted.get(digest);
    if (wanted === undefined || files.held.has(digest)) continue;
    const bolts = sources(wanted.tree, accepted, ctx).filter((bolt) => !files.silent.has(bolt));
    requestPart(files, { file: wanted.file, bolts, from: 0 }, ctx);
  }
}

function requestPart(files: FilesState, fetch: FileFetch, ctx: PolicyContext): void {
  const [bolt] = fetch.bolts;
  if (bolt === undefined) return giveUp(files, fetch, "no bolt that it reaches has a sound copy", ctx);
  files.fetch = fetch;
  const request = { type: "file-part", digest: fetch.file.digest, from: fetch.from } as const;
  ctx.call({ bolt }, request, partTimeout, { type: "file-part" });
}

export function onFilePart(files: FilesState, outcome: CallOutcome, ctx: PolicyContext): void {
  const fetch = required(files.fetch, "a part of a file came that nobody asked for");
  const { file, from, bolts } = fetch;
  const isNeeded = files.wanted.has(file.digest) && !files.held.has(file.digest);
  const bytes = outcome.ok && outcome.reply.type === "file-part" ? outcome.reply.bytes : null;
  if (isNeeded && bytes?.length === partLength(file, from)) {
    return ctx.file({ type: "write", file, from, bytes }, { type: "file", step: "written" });
  }
  if (from > 0) {
    cover("the fetch of a file broke off after a part");
    ctx.file({ type: "discard" }, { type: "file", step: "removed" });
  }
  if (!outcome.ok && bolts[0] !== undefined) files.silent.add(bolts[0]);
  if (isNeeded) askNextBolt(files, fetch, ctx);
  else files.fetch = null;
}

export function onPartWritten(files: FilesState, outcome: FileOutcome, ctx: PolicyContext): void {
  const fetch = required(files.fetch, "a part of a file was written that nobody fetched");
  if (outcome.type === "failed") return giveUp(files, fetch, `its disk does not take it (${outcome.why})`, ctx);
  if (outcome.type === "missing") return askNextBolt(files, fetch, ctx);
  const { file } = fetch;
  const from = fetch.from + partLength(file, fetch.from);
  if (from < file.size) return requestPart(files, { ...fetch, from }, ctx);
  files.fetch = null;
  files.held.add(file.digest);
  files.unavailable.delete(file.digest);
  // Its version may have gone while the last part was written.
  if (!files.wanted.has(file.digest)) files.wantedFor = null;
  ctx.note({ what: "file-fetched", detail: file.path });
}

function askNextBolt(files: FilesState, { file, bolts }: FileFetch, ctx: PolicyContext): void {
  requestPart(files, { file, bolts: bolts.slice(1), from: 0 }, ctx);
}

function giveUp(files: FilesState, { file }: FileFetch, why: string, ctx: PolicyContext): void {
  const { digest, path } = file;
  files.fetch = null;
  if (!files.wanted.has(digest) || files.held.has(digest)) return;
  if (files.unavailable.get(digest) !== why) ctx.note({ what: "file-unavailable", detail: `${path}: ${why}` });
  files.unavailable.set(digest, why);
}
