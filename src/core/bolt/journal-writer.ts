/**
 * Writes the journal of a bolt, its audit log of operators' orders and of events (JO-1 to JO-5). All commits and
 * answers pass through here, so no room can forget an entry.
 *
 * An order's entry is written in the same commit that carries the order out. A room marks that commit by naming the
 * order's call in the field `forCall` of its continuation. If there is no such commit, or the order fails after it, a
 * separate entry is written, and the answer waits for that.
 */
import { encodeEnrollmentToken } from "../fleet-model/statement.ts";
import { clonePlain, extended } from "../kernel/collections.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { errorOf } from "../kernel/errors/catalog.ts";
import { cover } from "../kernel/coverage.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Deadline } from "../kernel/time.ts";
import { settingNames, textSetting } from "../kernel/stored-settings.ts";
import { roleRefusal } from "../protocol/access.ts";
import type { Draft, Write } from "../protocol/durable.ts";
import { chainEntry } from "../protocol/journal-chain.ts";
import {
  emptyHead,
  journalLimits,
  type EntryDraft,
  type JournalHead,
  type JournalRecord,
  type JournalOrder,
} from "../protocol/journal.ts";
import { whyStandbyAwaited } from "../rooms/storage.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import { relayedOrderOf, roleFor } from "../protocol/relayed-orders.ts";
import { noteTexts, unwrittenNotes, type CallId, type Note, type World } from "../rooms/context.ts";
import { pauseDetail } from "../roster/pause-rows.ts";
import { encodeRow, rowIdOfPayload } from "../roster/row-codec.ts";
import { admitEntry, freshPace, takeCounts, type JournalPace } from "./journal-pace.ts";
import type { Effect, Input, Ticket } from "./machine.ts";
import type { Outbox, PendingOperations, PendingTicket } from "./pending.ts";

type Response = Extract<Effect, { type: "respond" }>;

export interface JournalWriterImage {
  /** `head` is the newest entry, and `stored` the newest one that has reached the disk. */
  head: JournalHead;
  stored: JournalHead;
  /**
   * The orders that are not answered yet. `isWritten` means that a commit already carries the order's entry, and
   * `isUncertain` that it was relayed to a bolt that may have got it and gave no answer.
   */
  readonly orders: Map<CallId, { readonly order: JournalOrder; isWritten: boolean; isUncertain?: true }>;
  /**
   * Entries on their way to disk. `response` is sent once the entry is stored. `isAlone` means that the commit contains
   * nothing else.
   */
  readonly storing: Map<
    Ticket,
    { readonly record: JournalRecord; readonly response: Response | null; readonly isAlone: boolean }
  >;
  readonly pace: JournalPace;
}

const storingMax = 8_192;

/** The settings for a start whose journal goes on behind this number. The entries up to it show as a gap. */
export function withJournalAt(settings: ReadonlyMap<string, string>, seq: number): ReadonlyMap<string, string> {
  return new Map(settings).set(settingNames.journalHead, `${seq} ${JournalWriter.initial(settings).head.hash}`);
}

export class JournalWriter {
  readonly #state: JournalWriterImage;
  readonly #world: World;
  readonly #pending: PendingOperations;
  readonly #outbox: Outbox;

  constructor(image: JournalWriterImage, world: World, pending: PendingOperations, outbox: Outbox) {
    this.#state = clonePlain(image);
    this.#world = world;
    this.#pending = pending;
    this.#outbox = outbox;
  }

  static initial(settings: ReadonlyMap<string, string>): JournalWriterImage {
    const saved = textSetting(settings, settingNames.journalHead, /^\d+ [0-9a-f]{64}\b/u);
    const [seq = "0", hash = emptyHead.hash] = saved?.split(" ") ?? [];
    const head = { seq: Number(seq), hash };
    return { head, stored: head, orders: new Map(), storing: new Map(), pace: freshPace() };
  }

  /** The newest entry on disk. */
  head(): JournalHead {
    return this.#state.stored;
  }

  /**
   * Remembers the request if it is an order. Returns a refusal if a peer relays an order whose actor lacks the role.
   */
  begin({ call, from, request }: Extract<Input, { type: "request" }>): Refusal | null {
    const { orders } = this.#state;
    if (from.type === "admin" && from.order !== undefined) orders.set(call, { order: from.order, isWritten: false });
    if (from.type !== "bolt" || !("peer" in request)) return null;
    const relayed = relayedOrderOf(request.peer);
    if (relayed === null) return null;
    const actor = request.peer.actor ?? null;
    const refusal = actor === null ? null : roleRefusal(actor.role, roleFor(relayed));
    const order = { verb: relayed.verb, input: relayed.input, actor, via: from.bolt };
    if (!relayed.isDryRun || refusal !== null) orders.set(call, { order, isWritten: false });
    return refusal;
  }

  /** If the request relays an order to a peer, adds the actor who gave that order in `call`. */
  withActor(request: PeerRequest, call: CallId | null = null): PeerRequest {
    const actor = call === null ? null : (this.#state.orders.get(call)?.order.actor ?? null);
    return actor === null || relayedOrderOf(request) === null ? request : extended(request, { actor });
  }

  /** Notes that the call which relayed this order has got no reply, and may have arrived. */
  onUnanswered(call: CallId | null = null): void {
    const open = call === null ? undefined : this.#state.orders.get(call);
    if (open?.order.input.every(([name]) => name !== "dryRun") === true) open.isUncertain = true;
  }

  /** Requests a commit. The first commit that carries out an order also writes that order's entry. */
  commit(waiting: PendingTicket, writes: readonly Write[], drafts: readonly Draft[]): void {
    const ticket = this.#pending.ticket(waiting);
    const call = waiting.operation?.continuation.forCall ?? null;
    const open = call === null ? undefined : this.#state.orders.get(call);
    if (open === undefined || open.isWritten) return this.#outbox.effect({ type: "store", ticket, writes, drafts });
    open.isWritten = true;
    const detail = waiting.operation?.continuation.entryDetail;
    const effect = detail === undefined ? effectOf(writes, drafts) : { detail };
    const record = this.#append(extended(open.order, { kind: "order", result: "done", ...effect }));
    this.#state.storing.set(ticket, { record, response: null, isAlone: false });
    this.#outbox.effect({ type: "store", ticket, writes: [...writes, ...writesOf(record, this.head())], drafts });
  }

  /** Answers a call. The answer to an order is sent only after its entry is on disk. */
  respond(given: Response): void {
    const { orders } = this.#state;
    const open = orders.size === 0 ? undefined : orders.get(given.call);
    if (open === undefined) return this.#outbox.effect(given);
    orders.delete(given.call);
    const response = open.isUncertain === true ? asUncertain(given) : given;
    const outcome = outcomeOf(response.answer);
    if (open.isWritten && outcome.result === "done") return this.#outbox.effect(response);
    const again = open.isWritten && { detail: "the same order as before, which not all bolts have confirmed" };
    this.record(extended(open.order, { kind: "order", ...again, ...outcome }), response);
  }

  /** Logs an event, and writes an entry for it unless its kind is in `unwrittenNotes`. */
  note(note: Note): void {
    this.#outbox.effect({ type: "note", note });
    const { what, about = null, detail = "" } = note;
    if (!unwrittenNotes.has(what)) this.record({ kind: "event", verb: noteTexts[what], about, detail }, null);
  }

  /** Writes an entry in its own commit, unless it is over the rate limit, and then sends the response. */
  record(draft: EntryDraft, response: Response | null): void {
    const { pace, storing } = this.#state;
    if (admitEntry(pace, draft, this.#world.now, storing.size >= storingMax)) this.#store(draft, response);
    else if (response !== null) this.#outbox.effect(response);
  }

  isStoring(ticket: Ticket): boolean {
    return this.#state.storing.has(ticket);
  }

  /**
   * Sends the responses that wait only for their journal entry, such as refusals, once it is on this disk. This is
   * called while commits are held up by an absent standby, which must not delay such responses (SB-6).
   */
  releaseResponses(): void {
    const { storing } = this.#state;
    for (const [ticket, entry] of storing) {
      if (entry.response === null) continue;
      storing.set(ticket, { ...entry, response: null });
      this.#outbox.effect({ ...entry.response, afterCommits: { ifFailed: notJournaled(entry.record) } });
    }
  }

  /** Handles the outcome of a commit that may have carried an entry. */
  settle(ticket: Ticket, isStored: boolean): void {
    const entry = this.#state.storing.get(ticket);
    if (entry === undefined) return;
    this.#state.storing.delete(ticket);
    const { record, response, isAlone } = entry;
    if (!isStored) return isAlone ? this.#logInstead(record, response) : undefined;
    this.#state.stored = { seq: record.seq, hash: record.hash };
    this.#outbox.event({ type: "journaled" });
    if (response !== null) this.#outbox.effect(response);
  }

  deadline(): Deadline | undefined {
    const at = this.#state.pace.countsAt;
    return at === null ? undefined : { at, why: "count skipped entries" };
  }

  /** Writes how many entries were skipped, if any were. */
  writeCounts(): void {
    const counts = takeCounts(this.#state.pace);
    if (counts !== null) this.#store(counts, null);
  }

  image(): JournalWriterImage {
    return clonePlain(this.#state);
  }

  #append(draft: EntryDraft): JournalRecord {
    const record = chainEntry(this.#state.head, draft, this.#world.wallMs);
    this.#state.head = { seq: record.seq, hash: record.hash };
    return record;
  }

  #store(draft: EntryDraft, response: Response | null): void {
    const record = this.#append(draft);
    if (this.#world.storeFailed !== null) return this.#logInstead(record, response);
    const ticket = this.#pending.ticket({ type: "store", operation: null, resetsRoster: false });
    this.#state.storing.set(ticket, { record, response, isAlone: true });
    this.#outbox.effect({ type: "store", ticket, writes: writesOf(record, this.head()), drafts: [] });
    if (response !== null && whyStandbyAwaited(this.#world) !== null) this.releaseResponses();
  }

  /**
   * Logs the entry and sends the response anyway: a failed disk must not keep an operator from revoking a token, or
   * from draining another bolt.
   */
  #logInstead(record: JournalRecord, response: Response | null): void {
    if (response === null) return;
    cover("an order was answered without its entry");
    this.#outbox.effect({ type: "note", note: notJournaled(record) });
    this.#outbox.effect(response);
  }
}

function notJournaled({ text }: JournalRecord): Note {
  return { what: "not-journaled", detail: text };
}

/** A refusal says that nothing was changed, unless its code is one of "check first". */
function asUncertain(response: Response): Response {
  const { answer } = response;
  if (answer.type !== "refused" || errorOf(answer.refusal.code).retry === "check first") return response;
  cover("a relayed order got no answer");
  const message = "The order was passed on to another bolt, which gave no answer. It may have been carried out.";
  const next = "vigocli spanner status; check whether it was, before you give it again";
  return { ...response, answer: { ...answer, refusal: { code: "NO_ANSWER", message, next } } };
}

/** Old entries are dropped by the head that readers see, which stays behind while commits wait for a standby. */
function writesOf(record: JournalRecord, stored: JournalHead): readonly Write[] {
  return [
    { type: "journal", record, forgetUpTo: stored.seq - journalLimits.kept },
    { type: "setting", name: settingNames.journalHead, value: `${record.seq} ${record.hash}` },
  ];
}

/** Describes what a commit creates, using the ids that other commands show. */
function effectOf(writes: readonly Write[], drafts: readonly Draft[]): { row?: string; detail?: string } {
  // Rows that announce a POLICY row come before it.
  const draft = drafts.findLast(({ type }) => type === "row") ?? drafts[0];
  if (draft?.type === "row") {
    const { header, body } = draft.draft;
    const row = rowIdOfPayload(encodeRow(header, body));
    if (body.kind === "pause") return { row, detail: pauseDetail(body) };
    const back = drafts.map((one) =>
      one.type === "row" && one.draft.body.kind === "rollback" ? `back to version ${one.draft.body.to}, ` : "",
    );
    return body.kind === "policy"
      ? { row, detail: `version ${body.version}, ${back.join("")}tree ${body.tree}` }
      : { row };
  }
  if (draft?.type === "enrollment-token") return { detail: `token ${sha256Hex(encodeEnrollmentToken(draft.token))}` };
  const last = draft ?? writes.findLast(({ type }) => type !== "setting");
  if (last?.type === "envoy" || last?.type === "assignment") return { detail: last.record.hostname };
  if (last?.type === "policy") return { detail: `tree ${last.digest}` };
  if (last?.type !== "row") return {};
  const { id, body } = last.row.message;
  return body.kind === "remove" ? { row: id, detail: `bolt ${body.target}` } : { row: id };
}

function outcomeOf(answer: Response["answer"]): { result: string; row?: string | null; detail?: string } {
  if (answer.type === "refused") return { result: answer.refusal.code, detail: answer.refusal.message };
  const isPartial =
    "unconfirmed" in answer ||
    ("missing" in answer && answer.missing.length > 0) ||
    ("complete" in answer && !answer.complete);
  const row = "row" in answer && typeof answer.row === "string" ? answer.row : null;
  const result = isPartial ? "partial" : "done";
  // Only the operator's answer has `missing`. A name that one peer does not know may be another's envoy.
  const unknown = answer.type === "pushed" && "missing" in answer ? answer.report.unknown : [];
  return unknown.length === 0 ? { result, row } : { result, row, detail: `not found: ${unknown.join(", ")}` };
}
