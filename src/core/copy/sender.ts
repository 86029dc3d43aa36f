/**
 * A standby keeps a copy of its primary's database. This file is the primary's end: it sends each commit from its
 * replication log, or a seed if the log is not enough. A seed is a full transfer: a scan of all tables, then a replay
 * of the commits made meanwhile. A position identifies a commit.
 *
 * The sender is a state machine: `nextAction` says what to do, and the outcome moves it on.
 *
 *   greeting --> comparing --the copy is behind or equal--> following --the log has a gap--.
 *      |             |--it is ahead, and the bolt has not started--> restoring --> restart  |
 *      |             '--it has other writes--> COPY_DIVERGED                                |
 *      '--no copy, or `peer reseed`--> scanning --> replaying --> following     scanning <--'
 *
 * Every failure leads back to greeting. So does a break, unless a seed, a restore or a large commit is under way. That is
 * only interrupted, and goes on if the standby still has the session (SB-41).
 */
import { assertNever, required } from "../kernel/assert.ts";
import { concat, Malformed } from "../kernel/bytes.ts";
import { cover } from "../kernel/coverage.ts";
import { sha256Hex } from "../kernel/digest.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { after, micros, ofMs, type Micros } from "../kernel/time.ts";
import type { LogEntry, LogQuery, Position, ScanQuery } from "../protocol/copy.ts";
import type { LoadPage, LoadQuery, ScanPage } from "../protocol/durable.ts";
import type { CopyHead, CopyMessage } from "../wire/copy-messages.ts";
import { decodeWrites, encodeWrites } from "../wire/writes.ts";
import { leadsTo, parseHistory, positionWrite } from "./history.ts";
import { copyDiverged, copyNewer, copyPaused, outOfStep, seedOverrun } from "./refusals.ts";
import {
  cursorAfter,
  firstCursor,
  readAt,
  scanAt,
  type Sender,
  type SenderAction,
  type SenderLine,
  type SenderPhase,
  type SenderView,
} from "./sender-state.ts";

const heartbeatEvery = ofMs(10_000);
/** Commits that nobody waits for are collected for this long and sent together. */
const batchFor = ofMs(50);
/** After each page but a table's last, a scan rests this many times as long as the page took to load. */
const restFactor = 15;
const restMax = ofMs(250);

type Page = Extract<CopyMessage, { type: "page" }>;

/** What the sender does next depends on the replies to these. */
const awaitedTypes: ReadonlySet<CopyMessage["type"]> = new Set(["hello", "begin-seed", "finish-seed", "read"]);

/** Returns the next action, or the time at which to ask again, or null to wait for a reply. */
export function nextAction(sender: Sender, view: SenderView, line: SenderLine): SenderAction | Micros | null {
  if (view.now < sender.retryAt) return sender.retryAt;
  if (sender.isInterrupted) return { type: "resume" };
  if (line.open.some(({ type }) => awaitedTypes.has(type))) return null;
  if (!line.hasRoom && (sender.queue[0]?.type ?? "ask") === "ask") return null;
  const queued = sender.queue.shift();
  if (queued !== undefined) return queued;
  if (view.now < sender.restUntil && !view.isAwaited && sender.check === null) return sender.restUntil;
  const { phase } = sender;
  switch (phase.type) {
    case "greeting":
      return ask({ type: "hello" });
    case "comparing":
      return loadLog(phase.copy.position.number, phase.copy.position);
    case "scanning":
      return { type: "load", query: scanAt(phase.cursor, view, "seed") };
    case "replaying":
      // SB-9: the pages were read at different moments, so the seed is consistent only once the replay reaches `end`.
      if (phase.at.number < phase.end.number) return loadLog(phase.at.number + 1, phase.end);
      // Remember the seed's position: if the reply is lost, the next greeting shows by it that the seed was finished.
      // That proves nothing if the old copy has the same position, so then nothing is remembered.
      sender.finishing = phase.at.digest === sender.acknowledged?.digest ? null : phase.at.digest;
      return ask({ type: "finish-seed", position: phase.at, keepsPrevious: sender.reseed === "ordered" });
    case "following":
      return follow(sender, phase, view, line);
    case "restoring":
      // Only the standby knows where a page ends, so it keeps the cursor. Policies are too large to ask for many at once.
      if (phase.cursor.after !== "" && phase.cursor.table !== "policies") return ask({ type: "read-on" });
      return ask({ type: "read", at: phase.at, query: readAt(phase.cursor, view) });
    default:
      return assertNever(phase);
  }
}

/**
 * The next action while the copy follows: send the commits that it lacks, or else an empty `append` as a heartbeat.
 * During `peer check` it first reads a page here, brings the copy up to the position of that page, and then asks the
 * standby for the same page, to compare the two.
 */
function follow(
  sender: Sender,
  { sent, hasBacklog }: Extract<SenderPhase, { type: "following" }>,
  view: SenderView,
  { open }: SenderLine,
): SenderAction | Micros | null {
  const { check } = sender;
  if (check?.page === null && check.cursor !== null && check.pagesLeft > 0)
    return { type: "load", query: scanAt(check.cursor, view, "check") };
  const page = check?.page ?? null;
  const goal = page?.at ?? view.head ?? sent;
  // Commits that do not fill a page wait for the last reply, so that the standby syncs them together.
  if (open.length > 0 && page === null && !hasBacklog) return null;
  if (sent.number < goal.number) return loadLog(sent.number + 1, goal);
  if (check !== null && page !== null) {
    check.asked.push(page);
    check.page = null;
    return ask({ type: "read-digest", at: sent, query: page.query });
  }
  return view.now < sender.heartbeatAt ? sender.heartbeatAt : ask({ type: "append", after: sent, entries: [] });
}

function ask(message: CopyMessage): SenderAction {
  return { type: "ask", message };
}

function loadLog(from: number, to: Position): SenderAction {
  return { type: "load", query: { type: "log", from, to: to.number } };
}

/** Starts over with a greeting at once. */
export function greet(sender: Sender): void {
  [sender.phase, sender.queue, sender.isInterrupted] = [{ type: "greeting" }, [], false];
  sender.retryAt = sender.restUntil = sender.heartbeatAt = micros(0);
}

/** The standby still has the session. A seed that the log no longer reaches is given up before more of it is sent. */
export function onResumed(sender: Sender, { head }: SenderView): void {
  cover("a copy went on where it was interrupted");
  [sender.isInterrupted, sender.isHeard] = [false, true];
  const base = sender.phase.type === "scanning" ? sender.phase.base : null;
  if (base === null || base.number === head?.number) return;
  sender.queue.push({ type: "load", query: { type: "log", from: base.number + 1, to: base.number + 1 } });
}

/** Starts over after a backoff. A null `problem` means that the standby gave no answer. */
export function onFailure(sender: Sender, problem: Refusal | null, now: Micros): void {
  greet(sender);
  sender.problem = problem ?? sender.problem;
  sender.isHeard &&= problem !== null;
  backOff(sender, now);
}

/** Waits 250 ms, doubling up to 4 s. */
export function backOff(sender: Sender, now: Micros): void {
  sender.retryAt = after(now, ofMs(250 << Math.min(4, sender.failures++)));
}

/** Handles the standby's reply to the message `asked`. */
export function onReply(sender: Sender, asked: CopyMessage, reply: CopyMessage | Malformed, view: SenderView): void {
  if (reply instanceof Malformed) return onFailure(sender, copyNewer(reply.message), view.now);
  if (reply.type === "refused") {
    if (reply.refusal.code === outOfStep.code) sender.reseed ??= "out-of-step";
    return onFailure(sender, reply.refusal, view.now);
  }
  const isRead = asked.type === "read" || asked.type === "read-on";
  if (asked.type === "hello" && reply.type === "head") return onHead(sender, reply.copy);
  if (isRead && reply.type === "page") return onPage(sender, reply, view);
  if (asked.type === "read-digest" && reply.type === "digest") return onCompared(sender, reply.digest);
  if (reply.type !== "synced" || asked.type === "hello" || asked.type === "read" || asked.type === "read-digest")
    return onFailure(sender, null, view.now);
  if (asked.type === "append") onAcknowledged(sender, asked.entries.at(-1)?.position ?? asked.after, view);
  else if (asked.type === "finish-seed") {
    sender.phase = { type: "following", sent: asked.position, hasBacklog: false };
    onAcknowledged(sender, asked.position, view);
  } else if (!isRead && sender.problem?.code !== "COPY_NEWER")
    sender.problem = sender.overruns > 1 ? seedOverrun : null;
}

/** The standby has confirmed that its copy is at this position, so all earlier problems are over. */
function onAcknowledged(sender: Sender, position: Position, { now, head }: SenderView): void {
  [sender.acknowledged, sender.copyAt] = [position, position.number];
  [sender.problem, sender.reseed, sender.failures] = [null, null, 0];
  [sender.finishing, sender.overruns] = [null, 0];
  sender.heartbeatAt = after(now, heartbeatEvery);
  if (position.number === head?.number) sender.restUntil = after(now, batchFor);
}

/** Handles the answer to the greeting: the position of the standby's copy, or null if it has none and needs a seed. */
function onHead(sender: Sender, copy: CopyHead | null): void {
  sender.copyAt = copy?.position.number ?? null;
  if (copy !== null) return void (sender.phase = { type: "comparing", copy });
  [sender.acknowledged, sender.isHeard, sender.isCopyAhead] = [null, true, false];
  beginSeed(sender);
}

/**
 * Decides what to do with the copy that the standby reported: follow on from it, seed it anew, restore this database
 * from it, or stop. `logged` is the entry in this server's log that has the number of the copy's position, if any.
 */
function compare(sender: Sender, copy: CopyHead, logged: Position | undefined, view: SenderView): void {
  const isBehind = view.head !== null && leadsTo(copy.position, view.head, view.history, logged);
  [sender.acknowledged, sender.isHeard, sender.isCopyAhead] = [isBehind ? copy.position : null, true, false];
  // SB-10: the seed was finished, and only the reply was lost. After `peer reseed` the standby keeps its old copy as
  // `.previous`, which a second seed would overwrite.
  if (copy.position.digest === sender.finishing) {
    cover("a seed was finished and its reply lost");
    sender.reseed = null;
  }
  if (sender.reseed === "ordered" || (isBehind && sender.reseed !== null)) return beginSeed(sender);
  if (isBehind) {
    [sender.phase, sender.queue] = [{ type: "following", sent: copy.position, hasBacklog: false }, [{ type: "pair" }]];
    return;
  }
  // SB-7: a server that starts takes back what its own disk lacks.
  if (mayTakeBack(copy, view)) {
    cover("a primary took its database back from the copy");
    sender.isCopyAhead = true;
    sender.phase = { type: "restoring", at: copy.position, cursor: firstCursor };
    return void sender.queue.push({ type: "restore", operation: { type: "begin-seed" } });
  }
  // SB-10: only an operator may discard writes that exist only in the copy.
  cover("a copy had writes that its primary lacks");
  onFailure(sender, copyDiverged(copy.position), view.now);
}

/**
 * Whether a starting primary may restore its database from the copy. A database without a position is empty or older
 * than the pair, so it may be replaced unless it was in use after the copy's last write.
 */
function mayTakeBack({ position, history }: CopyHead, { starting, head }: SenderView): boolean {
  if (starting === null) return false;
  return head === null ? starting.seenMs <= position.wallMs : leadsTo(head, position, parseHistory(history));
}

function beginSeed(sender: Sender): void {
  sender.phase = { type: "scanning", cursor: firstCursor, base: null };
  sender.queue = [{ type: "pair" }, ask({ type: "begin-seed" })];
}

/**
 * Handles a page read from this server's log or tables. Loads and commits complete in order, so the page shows the
 * database at `view.head`. The scan does not rest once a seed has failed for being slower than the writes.
 */
export function onLoaded(sender: Sender, query: LoadQuery, page: LoadPage, took: Micros, view: SenderView): void {
  if (page.type === "log" && query.type === "log") return onEntries(sender, query, page.entries, view);
  if (page.type !== "scan" || query.type !== "scan")
    return onFailure(sender, copyPaused("primary", "its database cannot be read"), view.now);
  onScanned(sender, query, page, required(view.head, "a scan began before the first commit"));
  if (page.next !== null && sender.overruns === 0)
    sender.restUntil = after(view.now, micros(Math.min(restMax, restFactor * took)));
}

/** Handles commits read from the log: compares the copy with them, or sends them as part of a seed or to append. */
function onEntries(sender: Sender, { from, to }: LogQuery, entries: readonly LogEntry[], view: SenderView): void {
  const { phase } = sender;
  const last = entries.at(-1)?.position;
  if (phase.type === "comparing") return compare(sender, phase.copy, last, view);
  const hasGap = entries.some(({ position, bytes }, at) => position.number !== from + at || bytes.length === 0);
  // SB-8: only a seed can bring commits that the log has dropped.
  if (last === undefined || hasGap) {
    cover("the replication log had dropped what a copy needs");
    if (phase.type !== "following") sender.overruns++;
    return beginSeed(sender);
  }
  if (phase.type === "replaying") {
    sender.phase = { ...phase, at: last };
    sender.queue.push(ask({ type: "seed", bytes: concat(...entries.map(({ bytes }) => bytes)) }));
  } else if (phase.type === "following") {
    sender.phase = { ...phase, sent: last, hasBacklog: last.number < to };
    sender.queue.push(ask({ type: "append", after: phase.sent, entries }));
  }
}

/** Handles a page of a table: sends it as part of a seed, or keeps it for the comparison of `peer check`. */
function onScanned(sender: Sender, query: ScanQuery, page: ScanPage, head: Position): void {
  const { writes, next, limit = query.limit } = page;
  const { phase, check } = sender;
  const bytes = encodeWrites(writes);
  if (phase.type === "scanning") {
    // The replay starts at the position at which the first page was read. That page holds all evidence records. They
    // have no key, so a replay from an earlier position would store them twice.
    const base = phase.base ?? head;
    const cursor = cursorAfter(query, next);
    sender.phase = cursor === null ? { type: "replaying", at: base, end: head } : { type: "scanning", cursor, base };
    if (bytes.length > 0) sender.queue.push(ask({ type: "seed", bytes }));
  } else if (check !== null) {
    if (limit < query.limit) cover("a page of a check ended at its size");
    const records = writes.reduce((sum, write) => sum + (write.type === "encoded" ? write.count : 1), 0);
    // The standby's page has to end at the same record.
    const { table, after, heldSinceMs } = query;
    const same = { type: "scan", table, after, heldSinceMs, limit } as const;
    check.page = { at: head, query: same, digest: sha256Hex(bytes), records };
    check.cursor = cursorAfter(query, next);
    check.pagesLeft = check.cursor === null ? 0 : check.pagesLeft - 1;
  }
}

/** Handles a page of the standby's copy: writes it to the database being restored, or compares it for `peer check`. */
function onPage(sender: Sender, theirs: Page, view: SenderView): void {
  const { phase } = sender;
  if (phase.type === "restoring") {
    const writes = decodeWrites(theirs.bytes, view.verifier);
    if (writes instanceof Malformed) return onFailure(sender, copyNewer(writes.message), view.now);
    sender.queue.push({ type: "restore", operation: { type: "commit", to: "seed", writes } });
    const cursor = cursorAfter(phase.cursor, theirs.next);
    if (cursor !== null) return void (sender.phase = { ...phase, cursor });
    const operation = { type: "finish-seed", writes: [positionWrite(phase.at)], keepsPrevious: false } as const;
    sender.queue.push({ type: "restore", operation }, { type: "restart" });
  } else onCompared(sender, sha256Hex(theirs.bytes));
}

/** Handles the digest that the standby's copy has for the oldest page that `peer check` has asked for. */
function onCompared({ check }: Sender, digest: string): void {
  const page = check?.asked.shift();
  if (page !== undefined)
    check?.tables.push({ table: page.query.table, records: page.records, isEqual: page.digest === digest });
}
