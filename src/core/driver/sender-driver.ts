/**
 * The primary's end of replication. The sender (the pure logic in `copy/sender.ts`) decides what to load and send to
 * the standby; this driver performs its actions and the calls of their conversation, and answers `vigocli peer check` and `peer reseed`.
 */
import { Conversation, type Call } from "../copy/conversation.ts";
import { copyPaused, notReady } from "../copy/refusals.ts";
import { firstCursor, newSender, type Sender, type SenderAction, type SenderView } from "../copy/sender-state.ts";
import { backOff, greet, nextAction, onFailure, onLoaded, onReply, onResumed } from "../copy/sender.ts";
import { assertNever } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { BoltId } from "../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../kernel/refusal.ts";
import { between, earliest, micros, toMs, type Micros } from "../kernel/time.ts";
import { stallTime } from "../kernel/transfer.ts";
import type { CopyAnswer, CopyRequest, LogQuery, Position, ScanQuery, SendingStatus } from "../protocol/copy.ts";
import type { LoadPage } from "../protocol/durable.ts";
import { decodeCopyMessage, encodeCopyMessage, type CopyMessage } from "../wire/copy-messages.ts";
import type { CopyPart, Frame } from "../wire/frame.ts";
import { decodeFrame, sealFrame } from "../wire/frames.ts";
import { packet } from "./codec.ts";
import type { CopyingStore } from "./copying-store.ts";
import type { CopyContext } from "./keeper-driver.ts";
import type { CarrierOutcome } from "./ports.ts";

/** Commits up to this size take less than `stallTime` at the least rate, and delay a heartbeat little. */
const smallCommitBytes = 16_384;
/** Pages that one request of `peer check` compares. */
const checkPages = 24;

export class SenderDriver {
  readonly state: Sender = newSender();
  readonly standby: BoltId;
  isLinked = false;
  /** When `goOn` has to be called again even if no outcome arrives. */
  dueAt: Micros | undefined;
  readonly #ctx: CopyContext;
  readonly #store: CopyingStore;
  readonly #view: () => SenderView;
  /** It is replaced whenever the sender starts over, so that earlier outcomes are ignored. */
  #conversation = new Conversation<CopyMessage>();
  /** Rises whenever the calls under way are given up, which a break does too. */
  #attempt = 0;
  /** An action on this server's disk is under way, and the next one waits for its outcome. */
  #isBusy = false;
  /** The standby has been asked to resume. */
  #isResuming = false;
  /** When the standby last went from answering to silent. */
  #unlinkedAt: Micros | undefined;
  /** The first commit that is not acknowledged, as last seen in memory. */
  #oldest: Position | undefined;
  #onChecked: ((outcome: Outcome<CopyAnswer>) => void) | null = null;

  constructor(standby: BoltId, ctx: CopyContext, store: CopyingStore, view: () => SenderView) {
    this.standby = standby;
    this.#ctx = ctx;
    this.#store = store;
    this.#view = view;
  }

  onLink(isUp: boolean): void {
    this.#noteSilence();
    this.isLinked = isUp;
    this.state.failures = 0;
    if (!this.#isFinishing()) this.#onBreak();
  }

  /**
   * Performs the sender's actions until one has to be waited for. In place of an action it may give a time to wait for.
   */
  goOn(): void {
    this.dueAt = undefined;
    this.#endCheck();
    const from = (this.state.acknowledged?.number ?? 0) + 1;
    if (this.#oldest?.number !== from) this.#oldest = this.#store.recent({ from, to: from })?.[0]?.position;
    while (this.isLinked || this.#isFinishing()) {
      const view = this.#view();
      const conversation = this.#conversation;
      const call = this.state.isInterrupted || this.#isFinishing() ? undefined : conversation.nextCall(toMs(view.now));
      if (call !== undefined) {
        this.#send(call);
        continue;
      }
      if (this.#isBusy || this.#isResuming) return;
      const action = nextAction(this.state, view, {
        open: conversation.open(),
        hasRoom: conversation.hasRoom(toMs(view.now)),
      });
      if (action === null || typeof action === "number") return void (this.dueAt = action ?? undefined);
      this.#perform(action);
    }
  }

  status(): Pick<SendingStatus, "standby" | "isLinked" | "state" | "problem" | "acknowledged" | "behindSince"> {
    const { acknowledged, problem, isHeard } = this.state;
    const isBehind = acknowledged !== null && acknowledged.number !== this.#store.head?.number;
    // The copy is behind since the oldest write that it lacks, or since the standby fell silent.
    const writtenAt = isBehind ? this.#store.times.madeAt(this.#oldest ?? acknowledged) : undefined;
    const since = earliest(writtenAt, isHeard || acknowledged === null ? undefined : this.#unlinkedAt);
    return {
      standby: this.standby,
      isLinked: this.isLinked,
      state: this.stateName(),
      problem,
      acknowledged: acknowledged?.number ?? null,
      behindSince: since ?? null,
    };
  }

  stateName(): SendingStatus["state"] {
    const { phase, problem, isInterrupted } = this.state;
    if (phase.type === "restoring" && !isInterrupted) return phase.type;
    if (problem !== null) return "stopped";
    if (isInterrupted) return "unknown";
    if (phase.type === "following") return phase.type;
    return phase.type === "scanning" || phase.type === "replaying" ? "seeding" : "unknown";
  }

  onRequest(request: CopyRequest, answer: (outcome: Outcome<CopyAnswer>) => void): void {
    const { state } = this;
    if (request.type === "peer-check") {
      if (state.check !== null) return answer(refused(notReady("another check is under way")));
      state.check = { cursor: request.from ?? firstCursor, pagesLeft: checkPages, page: null, asked: [], tables: [] };
      this.#onChecked = answer;
      return;
    }
    if (!state.isHeard || state.phase.type === "restoring") return answer(refused(this.#whyNotReady()));
    const { dryRun } = request;
    if (!dryRun) {
      state.reseed = "ordered";
      state.problem = null;
      state.finishing = null;
      this.#beginAnew();
    }
    answer(done({ type: "peer-reseeding", position: this.#store.head?.number ?? 0, replaces: state.copyAt, dryRun }));
  }

  #whyNotReady(): Refusal {
    const { problem, isHeard, phase } = this.state;
    if (problem !== null && this.isLinked) return problem;
    if (!isHeard) return notReady("the standby does not answer");
    return notReady(
      phase.type === "restoring" ? "this server is restoring its database from it" : "it is being seeded",
    );
  }

  /** Answers the pending `peer check` if it has compared its pages, or cannot go on. */
  #endCheck(): void {
    const { check, phase, acknowledged, isInterrupted } = this.state;
    if (check === null) return;
    const hasMore = check.pagesLeft > 0 || check.page !== null || check.asked.length > 0;
    if (hasMore && phase.type === "following" && !isInterrupted) return;
    this.state.check = null;
    if (hasMore) return this.#onChecked?.(refused(this.#whyNotReady()));
    const position = acknowledged?.number ?? 0;
    this.#onChecked?.(done({ type: "peer-checked", position, tables: check.tables, next: check.cursor }));
  }

  /** Once a restore is about to restart the bolt, it must finish: the bolt has to start with the restored database. */
  #isFinishing(): boolean {
    return this.state.queue.at(-1)?.type === "restart";
  }

  /** Gives up the calls under way. The conversation is kept if a greeting would have much to send again. */
  #onBreak(): void {
    const { phase, check } = this.state;
    const isLong = phase.type === "following" ? this.#conversation.hasLargeMessage() : phase.type !== "comparing";
    if (this.#conversation.session === undefined || !isLong || check !== null) return this.#beginAnew();
    this.#giveUpCalls();
    [this.state.isInterrupted, this.state.retryAt] = [true, micros(0)];
  }

  /** Starts the conversation with the standby from its greeting. */
  #beginAnew(): void {
    greet(this.state);
    this.#abandon();
    this.#endCheck();
  }

  #abandon(): void {
    this.#giveUpCalls();
    this.#conversation = new Conversation();
    this.#isBusy = false;
  }

  #giveUpCalls(): void {
    this.#attempt++;
    this.#isResuming = false;
  }

  /** Runs a step of the sender, and abandons all that is under way if the step has failed. */
  #step(step: () => void): void {
    const { failures } = this.state;
    step();
    if (this.state.failures > failures) this.#abandon();
  }

  /** Marks the driver as busy, and returns the callback for the outcome of the action that is starting. */
  #then<T>(handle: (outcome: T) => void): (outcome: T) => void {
    const conversation = this.#conversation;
    this.#isBusy = true;
    return (outcome) => {
      if (conversation !== this.#conversation) return;
      this.#isBusy = false;
      this.#step(() => handle(outcome));
      this.#ctx.onChange();
    };
  }

  #perform(action: SenderAction): void {
    const { copies, self } = this.#ctx;
    const conversation = this.#conversation;
    switch (action.type) {
      case "ask": {
        const { message } = action;
        return conversation.add(
          message,
          encodeCopyMessage(message),
          message.type === "read-on" ? conversation.replyBytes : 0,
        );
      }
      case "resume":
        this.#isResuming = true;
        return this.#call(conversation.resumption(), true, (answer) => {
          this.#isResuming = false;
          if (conversation.resume(answer)) onResumed(this.state, this.#view());
          else this.#beginAnew();
        });
      case "load":
        return this.#load(action.query);
      case "pair":
        // A primary whose disk has failed skips this write, so that it can still send what it has.
        if (this.#store.failure !== null && this.#store.head !== null) return;
        return this.#store.pair(this.#then((failure) => this.#onOwnDisk(failure)));
      case "restore":
        return copies.perform(
          self,
          action.operation,
          this.#then((outcome) => this.#onOwnDisk(outcome.type === "failed" ? outcome.why : null)),
        );
      case "restart":
        this.#isBusy = true;
        this.state.queue.push(action);
        return copies.restart();
      default:
        return assertNever(action);
    }
  }

  #onOwnDisk(failure: string | null): void {
    if (failure !== null) onFailure(this.state, copyPaused("primary", failure), this.#ctx.ports.clock.now());
  }

  #load(query: LogQuery | ScanQuery): void {
    const entries = query.type === "log" ? this.#store.recent(query) : null;
    if (entries !== null)
      return this.#step(() => onLoaded(this.state, query, { type: "log", entries }, micros(0), this.#view()));
    const { store, clock } = this.#ctx.ports;
    const began = clock.now();
    const loaded = (page: LoadPage): void => {
      // After a failed fsync it is unknown which commits the tables contain.
      if (query.type === "scan" && this.#store.failure === "fsync") return this.#onOwnDisk("fsync");
      onLoaded(this.state, query, page, between(began, clock.now()), this.#view());
    };
    store.load(query, this.#then(loaded));
  }

  #send(call: Call<CopyMessage>): void {
    const { ports, verifier } = this.#ctx;
    const conversation = this.#conversation;
    // As part of a transfer, a small commit could wait on the bulk connection behind a file, and stall all writes.
    const isSmallCommit = call.exchange.tag.type === "append" && call.part.total <= smallCommitBytes;
    this.#call(call.part, !isSmallCommit || conversation.open().length > 1, (answer) => {
      if (!conversation.onAnswer(call, answer, toMs(ports.clock.now()))) {
        this.#noteSilence();
        return this.#step(() => onFailure(this.state, null, ports.clock.now()));
      }
      for (let next = conversation.takeReply(); next !== undefined; next = this.#conversation.takeReply()) {
        const { tag, bytes } = next;
        this.#step(() => onReply(this.state, tag, decodeCopyMessage(bytes, verifier), this.#view()));
      }
    });
  }

  #call(part: CopyPart, isTransfer: boolean, onAnswer: (answer: CopyPart) => void): void {
    const { ports, verifier } = this.#ctx;
    const attempt = this.#attempt;
    const onOutcome = (outcome: CarrierOutcome): void => {
      // SB-5: an answer counts only on the stream on which it was asked for.
      if (attempt !== this.#attempt) return;
      if (this.#isFinishing()) return;
      const reply = outcome.ok ? outcome.reply : null;
      const frame = reply === null ? null : "message" in reply ? reply.message : decodeFrame(reply.bytes, verifier);
      if (frame === null || frame instanceof Malformed) this.#onSilence();
      else if (frame.type === "copy") onAnswer(frame);
      else this.#onOtherFrame(frame);
      this.#ctx.onChange();
    };
    ports.net.call(this.standby, packet<Frame>(part, sealFrame), stallTime, onOutcome, isTransfer);
  }

  /**
   * Handles an answer that is no replication message. A lasting refusal goes to the sender; anything else counts as no
   * answer.
   */
  #onOtherFrame(frame: Frame): void {
    const refusal = frame.type === "reply" && frame.reply.type === "refused" ? frame.reply.refusal : null;
    if (refusal === null || refusal.retryAfterS !== undefined) return this.#onSilence();
    this.#step(() => onFailure(this.state, refusal, this.#ctx.ports.clock.now()));
  }

  #onSilence(): void {
    this.#noteSilence();
    this.#onBreak();
    backOff(this.state, this.#ctx.ports.clock.now());
  }

  #noteSilence(): void {
    if (this.state.isHeard) this.#unlinkedAt = this.#ctx.ports.clock.now();
    this.state.isHeard = false;
  }
}
