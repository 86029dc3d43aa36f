/**
 * Fetches the files that a bolt wants and lacks, straight to disk: from the author of their version, otherwise from any
 * linked bolt. Parts are asked for in the order of the queue, as many as the line takes, also across files. A file that
 * no bolt has does not delay the others. What is on disk stays there until the file is whole or unwanted (FI-11).
 *
 *   queued --> parts asked, and written in order --last one, right digest--> held
 *                | no answer, not held: the next bolt, from the bytes on disk
 *                | wrong digest: from the first part
 *                v no bolt left, or the disk fails
 *              unavailable, unless a line that was delivering has just broken, or the bolt has just started
 *              and lacks a link; another round after a pause, or when a link comes up
 */
import { cover } from "../../../kernel/coverage.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { after, earliest, ofMs, toMs } from "../../../kernel/time.ts";
import { newWindow, noteBytes, partsMax, stallTime, windowSize } from "../../../kernel/transfer.ts";
import { fileLimits, partCount, partLength } from "../../../policy/file-source.ts";
import type { FileOutcome } from "../../../protocol/files.ts";
import type { CallFailure, CallOutcome, World } from "../../context.ts";
import { isPatient } from "./file-progress.ts";
import { retryTime, sources } from "./fetch.ts";
import type { PolicyVersion } from "./history.ts";
import { beginRound } from "./kept-files.ts";
import type { AskedPart, FileFetch, FileLine, FilesState, PolicyContext, WrittenPart } from "./state.ts";

const { partBytes } = fileLimits;
/** The most parts that are asked for or in memory. A disk that is slower than the line holds the fetch back here. */
export const unwrittenPartsMax = 2 * partsMax;
/** The pause between rounds while a broken line is waited for. */
const breakPause = ofMs(2_000);
/** The refusals of a bolt that is overloaded, stopping or starting. They say nothing about its copy. */
const notNow: ReadonlySet<string> = new Set(["BUSY", "STANDBY_AWAITED"]);

/** Drops the fetches that are no longer needed, and goes on with this round. */
export function fetchFiles(files: FilesState, accepted: readonly PolicyVersion[], ctx: PolicyContext): void {
  for (const fetch of files.fetches.values()) if (!isNeeded(files, fetch.file.digest)) drop(files, fetch, ctx);
  for (let digest = askAhead(files, ctx); digest !== null; digest = askAhead(files, ctx)) {
    const wanted = files.held.has(digest) ? undefined : files.wanted.get(digest);
    if (wanted === undefined) {
      files.queue.delete(digest);
      continue;
    }
    const fetch = files.fetches.get(digest) ?? newFetch(files, wanted.file);
    turnTo(files, fetch, sources(wanted.tree, accepted, ctx), ctx);
  }
  if (files.queue.size > 0) return;
  for (const [bolt, { calls }] of files.lines) if (calls === 0) files.lines.delete(bolt);
  if (files.retryAt === null) stopAwaitingLinks(files);
  if (files.unavailable.size === 0) files.rounds = 0;
  else files.retryAt ??= retryTime(files.rounds++, ctx);
}

/** Asks for as many parts as there is room for. Returns the next file if that has no bolt to ask yet, or else null. */
export function askAhead(files: FilesState, ctx: PolicyContext): string | null {
  let room = unwrittenPartsMax - files.writes;
  for (const { calls } of files.lines.values()) room -= calls;
  for (const { early } of files.fetches.values()) room -= early.size;
  for (const digest of files.queue) {
    const fetch = files.fetches.get(digest);
    const bolt = fetch?.bolts[0];
    if (fetch === undefined || bolt === undefined) return digest;
    while (fetch.asked < partCount(fetch.file)) {
      if (room-- <= 0 || !askForPart(files, fetch, bolt, ctx)) return null;
    }
  }
  return null;
}

/** Returns false if the line to that bolt is full. The window counts bytes, so many small files fit it at once. */
function askForPart(files: FilesState, fetch: FileFetch, bolt: BoltId, ctx: PolicyContext): boolean {
  const line = files.lines.get(bolt) ?? newLine(files, bolt);
  const askedMs = toMs(ctx.world.now);
  const { file, attempt } = fetch;
  const { digest } = file;
  const from = fetch.asked * partBytes;
  const length = partLength(file, from);
  if (line.calls >= partsMax || line.askedBytes + length > partBytes * windowSize(line.window, askedMs, partsMax))
    return false;
  line.calls++;
  line.askedBytes += length;
  const asked = { bolt, line: line.number, digest, attempt, part: fetch.asked++, length, askedMs };
  ctx.transfer(bolt, { type: "file-part", digest, from }, { type: "file-part", ...asked });
  return true;
}

function newLine(files: FilesState, bolt: BoltId): FileLine {
  const line = { number: ++files.numbers, window: newWindow(), calls: 0, askedBytes: 0, partAt: null };
  files.lines.set(bolt, line);
  return line;
}

function newFetch(files: FilesState, file: FileFetch["file"]): FileFetch {
  const fetch: FileFetch = {
    file,
    number: ++files.numbers,
    attempt: 0,
    bolts: [],
    givers: new Set(),
    asked: 0,
    written: 0,
    early: new Map(),
  };
  files.fetches.set(file.digest, fetch);
  return fetch;
}

/** Returns whether the fetch simply goes on, so that nothing has changed about what can be served. */
export function onFilePart(files: FilesState, asked: AskedPart, outcome: CallOutcome, ctx: PolicyContext): boolean {
  const line = files.lines.get(asked.bolt);
  if (line?.number !== asked.line) return true;
  if (!outcome.ok || (outcome.reply.type === "refused" && notNow.has(outcome.reply.refusal.code))) {
    onBreak(files, asked.bolt, line, outcome.ok ? "unreachable" : outcome.why, ctx);
    return false;
  }
  line.calls--;
  line.askedBytes -= asked.length;
  const fetch = files.fetches.get(asked.digest);
  if (fetch?.attempt !== asked.attempt) return false;
  const { reply } = outcome;
  if (reply.type !== "file-part" || reply.bytes.length !== asked.length) {
    turnTo(files, fetch, fetch.bolts.slice(1), ctx);
    return false;
  }
  line.partAt = ctx.world.now;
  noteBytes(line.window, asked.length, partBytes, asked.askedMs, toMs(ctx.world.now));
  files.fetchedBytes += asked.length;
  fetch.givers.add(asked.bolt);
  fetch.early.set(asked.part, reply.bytes);
  writeInOrder(files, fetch, ctx);
  return true;
}

function writeInOrder(files: FilesState, fetch: FileFetch, ctx: PolicyContext): void {
  const { file, number, early } = fetch;
  for (let bytes = early.get(fetch.written); bytes !== undefined; bytes = early.get(fetch.written)) {
    const from = fetch.written * partBytes;
    early.delete(fetch.written++);
    files.writes++;
    const isLast = fetch.written === partCount(file);
    ctx.file({ type: "write", file, from, bytes }, { type: "file", step: "written", file, number, isLast });
  }
}

/** A call has failed. That ends all calls to its bolt, whose replies are ignored from now on. */
function onBreak(
  files: FilesState,
  bolt: BoltId,
  { partAt }: FileLine,
  why: CallFailure["why"],
  ctx: PolicyContext,
): void {
  files.lines.delete(bolt);
  files.silent.add(bolt);
  if (partAt !== null) {
    cover("the fetch of a file broke off after a part");
    // A call that is late has already waited for its bytes.
    files.patience = { cause: "break", until: after(why === "late" ? partAt : ctx.world.now, stallTime) };
  } else if (why === "unreachable" && files.rounds === 0 && !isPatient(files, ctx.world)) {
    // The first part may have been on its way. Such a line is waited for only once.
    files.patience = { cause: "break", until: after(ctx.world.now, stallTime) };
  }
  for (const fetch of files.fetches.values()) {
    if (fetch.bolts[0] === bolt && fetch.written < partCount(fetch.file)) turnTo(files, fetch, fetch.bolts, ctx);
  }
}

/** At a start no link is up yet, which says nothing about the copies of the other members. */
export function awaitLinks(files: FilesState, world: World): void {
  if (lacksLink(world)) files.patience = { cause: "start", until: after(world.now, stallTime) };
}

function stopAwaitingLinks(files: FilesState): void {
  if (files.patience?.cause === "start") files.patience = null;
}

function lacksLink({ roster, self, links }: World): boolean {
  return roster.view().members.some(({ id }) => id !== self && !links.has(id));
}

/** A stream has opened, so files that wait for the next round are asked for at once. Returns whether there are any. */
export function resumeFetches(files: FilesState, world: World): boolean {
  const isInterrupted =
    isPatient(files, world) ||
    files.unavailable.size > 0 ||
    [...files.fetches.values()].some(({ bolts }) => bolts.length === 0);
  if (!lacksLink(world)) stopAwaitingLinks(files);
  if (!isInterrupted) return false;
  // A bolt that has just started may fail the first request, so the pauses between rounds begin anew too.
  files.rounds = 0;
  beginRound(files);
  return true;
}

/** Returns what `onFilePart` does. */
export function onPartWritten(files: FilesState, part: WrittenPart, outcome: FileOutcome, ctx: PolicyContext): boolean {
  const { digest, path } = part.file;
  const fetch = files.fetches.get(digest);
  files.writes--;
  if (outcome.type === "done" && !part.isLast) return true;
  if (outcome.type === "done") {
    if (fetch?.number === part.number) files.fetches.delete(digest);
    files.queue.delete(digest);
    files.held.add(digest);
    files.unavailable.delete(digest);
    // Its version may have gone while the last part was written.
    if (!files.wanted.has(digest)) files.wantedFor = null;
    ctx.note({ what: "file-fetched", detail: path });
  } else if (fetch?.number === part.number) {
    drop(files, fetch, ctx);
    // If several bolts have given parts, any of them may be at fault, so the last one is asked for the whole.
    const bolts = fetch.givers.size > 1 ? fetch.bolts : fetch.bolts.slice(1);
    if (outcome.type === "failed") giveUp(files, part.file, `its disk does not take it (${outcome.why})`, ctx);
    else turnTo(files, newFetch(files, part.file), bolts, ctx);
  }
  return false;
}

/** Goes on from the bytes on disk at the first of these bolts that still answers, or else leaves this round. */
function turnTo(files: FilesState, fetch: FileFetch, bolts: readonly BoltId[], ctx: PolicyContext): void {
  fetch.bolts = bolts.filter((bolt) => !files.silent.has(bolt));
  fetch.attempt = ++files.numbers;
  fetch.asked = fetch.written;
  fetch.early.clear();
  if (fetch.bolts.length > 0) return;
  if (fetch.written === 0) files.fetches.delete(fetch.file.digest);
  if (!isPatient(files, ctx.world)) return giveUp(files, fetch.file, "no bolt that it reaches has a sound copy", ctx);
  files.queue.delete(fetch.file.digest);
  const breakEnds = files.patience?.cause === "break" ? files.patience.until : undefined;
  files.retryAt ??= earliest(after(ctx.world.now, breakPause), breakEnds) ?? null;
}

function giveUp(files: FilesState, { digest, path }: FileFetch["file"], why: string, ctx: PolicyContext): void {
  files.queue.delete(digest);
  if (!isNeeded(files, digest)) return;
  if (files.unavailable.get(digest) !== why) ctx.note({ what: "file-unavailable", detail: `${path}: ${why}` });
  files.unavailable.set(digest, why);
}

function drop(files: FilesState, { file: { digest }, written }: FileFetch, ctx: PolicyContext): void {
  files.fetches.delete(digest);
  if (written > 0) ctx.file({ type: "discard", digest }, { type: "file", step: "removed" });
}

function isNeeded({ wanted, held }: FilesState, digest: string): boolean {
  return wanted.has(digest) && !held.has(digest);
}
