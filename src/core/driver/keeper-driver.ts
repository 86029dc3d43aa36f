/**
 * The standby's end of replication, for one primary. It joins the parts of each incoming message, lets the keeper (the
 * pure logic in `copy/keeper.ts`) decide what to do, and performs one disk operation at a time.
 */
import { newKeeper, onCopyMessage, onCopyOutcome, type Keeper, type Reading } from "../copy/keeper.ts";
import { joinPart, noPart, partsOf } from "../copy/parts.ts";
import { Session } from "../copy/session.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { BoltId } from "../kernel/id.ts";
import type { CopyOperation } from "../protocol/durable.ts";
import { decodeCopyMessage, encodeCopyMessage, type CopyMessage } from "../wire/copy-messages.ts";
import type { CopyPart } from "../wire/frame.ts";
import type { Verifier } from "../wire/signatures.ts";
import type { CopiesPort, NetPort, Ports } from "./ports.ts";

/** The dependencies that the primary's and the standby's drivers share. */
export interface CopyContext {
  readonly self: BoltId;
  readonly ports: Pick<Ports, "clock" | "store" | "randomBytes" | "stopped" | "note"> & {
    readonly net: Pick<NetPort, "call">;
  };
  readonly copies: CopiesPort;
  readonly verifier: Verifier;
  /** To be called after each outcome. */
  onChange(): void;
}

interface Waiting {
  readonly message: CopyMessage | Malformed;
  readonly onReply: (reply: CopyMessage) => void;
}

export class KeeperDriver {
  readonly state: Keeper = newKeeper();
  readonly #primary: BoltId;
  readonly #ctx: CopyContext;
  readonly #arrived: Uint8Array[] = [];
  #replyParts: CopyPart[] = [];
  /** The session that the last greeting has opened. */
  #session: Session | null = null;
  /** The message being handled. One without a session replaces it, because the primary has then given up on the old. */
  #waiting: Waiting | null = null;
  #isBusy = false;

  constructor(primary: BoltId, ctx: CopyContext) {
    this.#primary = primary;
    this.#ctx = ctx;
    this.#perform({ type: "open" }, () => undefined);
  }

  onPart(part: CopyPart, answer: (part: CopyPart) => void): void {
    if (part.session === undefined) this.#onLonePart(part, answer);
    else if (part.session === this.#session?.id) this.#session.onPart(part, answer);
    else answer(noPart);
    this.#goOn();
  }

  /** Closes the copy, which stays on disk. */
  close(): void {
    this.#session?.dismiss();
    [this.#session, this.#waiting] = [null, null];
    this.#ctx.copies.perform(this.#primary, { type: "close" }, () => undefined);
  }

  /** Takes a part of a greeting, whose reply opens a session. */
  #onLonePart(part: CopyPart, answer: (part: CopyPart) => void): void {
    // An empty part asks for the next part of the reply.
    if (part.total === 0) return answer(this.#replyParts.shift() ?? noPart);
    const bytes = joinPart(this.#arrived, part);
    if (bytes === null || bytes instanceof Malformed) return answer(noPart);
    // Parts of an earlier session may still be on their way, even to an earlier keeper, so the clock gives the id.
    const session = Math.max(this.#ctx.ports.clock.now(), (this.#session?.id ?? 0) + 1);
    this.#session?.dismiss();
    this.#session = new Session(session);
    const onReply = (reply: CopyMessage): void => {
      this.#replyParts = partsOf(encodeCopyMessage(reply)).map((one) => ({ ...one, session }));
      answer(this.#replyParts.shift() ?? noPart);
    };
    this.#waiting = { message: decodeCopyMessage(bytes, this.#ctx.verifier), onReply };
  }

  #nextOfSession(): Waiting | null {
    const session = this.#session;
    const bytes = session?.take();
    if (bytes === undefined) return null;
    const onReply = (reply: CopyMessage): void => session?.onReply(encodeCopyMessage(reply), reply.type === "refused");
    return { message: decodeCopyMessage(bytes, this.#ctx.verifier), onReply };
  }

  #goOn(): void {
    while (!this.#isBusy && (this.#waiting ??= this.#nextOfSession()) !== null) this.#handle(this.#waiting);
  }

  #handle(waiting: Waiting): void {
    const reply = (message: CopyMessage): void => {
      if (this.#waiting !== waiting) return;
      this.#waiting = null;
      waiting.onReply(message);
    };
    if (!this.state.isOpen)
      return this.#perform({ type: "open" }, (why) => (this.state.isOpen ? undefined : reply(why)));
    const action = onCopyMessage(this.state, waiting.message, this.#ctx.verifier, this.#time());
    if ("reply" in action) return reply(action.reply);
    // SB-5: the reply waits for the disk.
    this.#perform(action.operation, reply);
  }

  #time(): Reading {
    const { clock } = this.#ctx.ports;
    return { now: clock.now(), wallMs: clock.wallMs() };
  }

  #perform(operation: CopyOperation, then: (reply: CopyMessage) => void): void {
    this.#isBusy = true;
    this.#ctx.copies.perform(this.#primary, operation, (outcome) => {
      this.#isBusy = false;
      then(onCopyOutcome(this.state, operation, outcome, this.#time()));
      this.#goOn();
      this.#ctx.onChange();
    });
  }
}
