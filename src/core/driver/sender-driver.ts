/**
 * The primary's end of replication. The sender (the pure logic in `copy/sender.ts`) decides what to load and send to
 * the standby; this driver performs its actions one at a time, and answers `vigocli peer check` and `peer reseed`.
 */
import { joinPart, noPart, partsOf } from "../copy/parts.ts";
import { copyPaused, notReady } from "../copy/refusals.ts";
import { firstCursor, newSender, type Sender, type SenderAction, type SenderView } from "../copy/sender-state.ts";
import { greet, nextAction, onFailure, onLoaded, onReply } from "../copy/sender.ts";
import { assertNever } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { BoltId } from "../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../kernel/refusal.ts";
import { between, earliest, micros, ofMs, type Micros } from "../kernel/time.ts";
import { isTooOld } from "../kernel/too-old.ts";
import type { CopyAnswer, CopyRequest, LogQuery, Position, ScanQuery, SendingStatus } from "../protocol/copy.ts";
import type { LoadPage } from "../protocol/durable.ts";
import { decodeCopyMessage, encodeCopyMessage, type CopyMessage } from "../wire/copy-messages.ts";
import type { Frame } from "../wire/frame.ts";
import { decodeFrame, sealFrame } from "../wire/frames.ts";
import { packet } from "./codec.ts";
import type { CopyingStore } from "./copying-store.ts";
import type { CopyContext } from "./keeper-driver.ts";

const callTimeout = ofMs(30_000);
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
  /** Rises whenever the conversation with the standby starts over, so that earlier outcomes are ignored. */
  #session = 0;
  /** An action is under way, and the next one waits for its outcome. */
  #isBusy = false;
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
    if (this.state.isHeard) this.#unlinkedAt = this.#ctx.ports.clock.now();
    this.isLinked = isUp;
    this.state.isHeard = false;
    this.state.failures = 0;
    // Once a restore is about to restart the bolt, it must finish: the bolt has to start with the restored database.
    if (this.state.queue.at(-1)?.type !== "restart") this.#beginAnew();
  }

  /**
   * Performs the sender's actions until one has to be waited for. In place of an action it may give a time to wait for.
   */
  goOn(): void {
    this.dueAt = undefined;
    this.#endCheck();
    const from = (this.state.acknowledged?.number ?? 0) + 1;
    if (this.#oldest?.number !== from) this.#oldest = this.#store.recent({ from, to: from })?.[0]?.position;
    while (!this.#isBusy && (this.isLinked || this.state.queue.length > 0)) {
      const action = nextAction(this.state, this.#view());
      if (typeof action === "number") {
        this.dueAt = action;
        return;
      }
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
    const { phase, problem } = this.state;
    if (phase.type === "restoring") return phase.type;
    if (problem !== null) return "stopped";
    if (phase.type === "following") return phase.type;
    return phase.type === "scanning" || phase.type === "replaying" ? "seeding" : "unknown";
  }

  onRequest(request: CopyRequest, answer: (outcome: Outcome<CopyAnswer>) => void): void {
    const { state } = this;
    if (request.type === "peer-check") {
      if (state.check !== null) return answer(refused(notReady("another check is under way")));
      state.check = { cursor: request.from ?? firstCursor, pagesLeft: checkPages, page: null, tables: [] };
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
    const { check, phase, acknowledged } = this.state;
    if (check === null || (check.pagesLeft > 0 && phase.type === "following")) return;
    this.state.check = null;
    if (check.pagesLeft > 0) return this.#onChecked?.(refused(this.#whyNotReady()));
    const position = acknowledged?.number ?? 0;
    this.#onChecked?.(done({ type: "peer-checked", position, tables: check.tables, next: check.cursor }));
  }

  /** Abandons the action under way, and starts the conversation with the standby from its greeting. */
  #beginAnew(): void {
    this.#session++;
    this.#isBusy = false;
    greet(this.state);
    this.#endCheck();
  }

  /** Marks the driver as busy, and returns the callback for the outcome of the action that is starting. */
  #then<T>(handle: (outcome: T) => void): (outcome: T) => void {
    const session = this.#session;
    this.#isBusy = true;
    return (outcome) => {
      // SB-5: an answer counts only on the stream on which it was asked for.
      if (session !== this.#session) return;
      this.#isBusy = false;
      handle(outcome);
      this.#ctx.onChange();
    };
  }

  #perform(action: SenderAction): void {
    const { copies, self } = this.#ctx;
    switch (action.type) {
      case "ask":
        return this.#ask(action.message, partsOf(encodeCopyMessage(action.message)), []);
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
    if (entries !== null) return onLoaded(this.state, query, { type: "log", entries }, micros(0), this.#view());
    const { store, clock } = this.#ctx.ports;
    const began = clock.now();
    const loaded = (page: LoadPage): void => {
      // After a failed fsync it is unknown which commits the tables contain.
      if (query.type === "scan" && this.#store.failure === "fsync") return this.#onOwnDisk("fsync");
      onLoaded(this.state, query, page, between(began, clock.now()), this.#view());
    };
    store.load(query, this.#then(loaded));
  }

  /** Sends the remaining `parts` of a message, one in each call, and then collects the reply's parts in `arrived`. */
  #ask(asked: CopyMessage, parts: Frame[], arrived: Uint8Array[]): void {
    const { ports, verifier } = this.#ctx;
    const onFrame = (frame: Frame | Malformed | null): void => {
      if (frame === null || frame instanceof Malformed) return this.#onSilence();
      if (frame.type !== "copy") return this.#onOtherFrame(asked, frame);
      if (parts.length > 0) return this.#ask(asked, parts, arrived);
      const bytes = joinPart(arrived, frame);
      if (bytes === null) return this.#ask(asked, parts, arrived);
      if (bytes instanceof Malformed || bytes.length === 0) return this.#onSilence();
      onReply(this.state, asked, decodeCopyMessage(bytes, verifier), this.#view());
    };
    const then = this.#then(onFrame);
    ports.net.call(this.standby, packet(parts.shift() ?? noPart, sealFrame), callTimeout, (outcome) => {
      if (!outcome.ok) return then(null);
      then("message" in outcome.reply ? outcome.reply.message : decodeFrame(outcome.reply.bytes, verifier));
    });
  }

  /**
   * Handles an answer that is no replication message. A lasting refusal goes to the sender; anything else counts as no
   * answer. REQUEST_INVALID means that the standby runs a release without replication.
   */
  #onOtherFrame(asked: CopyMessage, frame: Frame): void {
    const reply = frame.type === "reply" && frame.reply.type === "refused" ? frame.reply : null;
    if (reply === null || reply.refusal.retryAfterS !== undefined) return this.#onSilence();
    const isOlder = isTooOld({ refusal: reply.refusal });
    onReply(this.state, asked, isOlder ? new Malformed("the standby knows no copies") : reply, this.#view());
  }

  #onSilence(): void {
    const { clock } = this.#ctx.ports;
    if (this.state.isHeard) this.#unlinkedAt = clock.now();
    onFailure(this.state, null, clock.now());
  }
}
