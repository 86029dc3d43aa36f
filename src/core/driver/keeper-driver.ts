/**
 * The standby's end of replication, for one primary. It joins the parts of each incoming message, lets the keeper (the
 * pure logic in `copy/keeper.ts`) decide what to do, and performs one disk operation at a time.
 */
import { newKeeper, onCopyMessage, onCopyOutcome, type Keeper, type Reading } from "../copy/keeper.ts";
import { joinPart, noPart, partsOf } from "../copy/parts.ts";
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

export class KeeperDriver {
  readonly state: Keeper = newKeeper();
  readonly #primary: BoltId;
  readonly #ctx: CopyContext;
  readonly #arrived: Uint8Array[] = [];
  #replyParts: CopyPart[] = [];
  /**
   * The message being handled. A new one replaces it: a primary asks one thing at a time, so it has given up on the
   * old.
   */
  #waiting: { readonly message: CopyMessage | Malformed; readonly answer: (part: CopyPart) => void } | null = null;
  #isBusy = false;

  constructor(primary: BoltId, ctx: CopyContext) {
    this.#primary = primary;
    this.#ctx = ctx;
    this.#perform({ type: "open" }, () => undefined);
  }

  onPart(part: CopyPart, answer: (part: CopyPart) => void): void {
    // An empty part asks for the next part of the reply.
    if (part.total === 0) return answer(this.#replyParts.shift() ?? noPart);
    const bytes = joinPart(this.#arrived, part);
    if (bytes === null || bytes instanceof Malformed) return answer(noPart);
    this.#waiting = { message: decodeCopyMessage(bytes, this.#ctx.verifier), answer };
    this.#goOn();
  }

  /** Closes the copy, which stays on disk. */
  close(): void {
    this.#waiting = null;
    this.#ctx.copies.perform(this.#primary, { type: "close" }, () => undefined);
  }

  #goOn(): void {
    const waiting = this.#waiting;
    if (this.#isBusy || waiting === null) return;
    const reply = (message: CopyMessage): void => {
      if (this.#waiting !== waiting) return;
      this.#waiting = null;
      this.#replyParts = partsOf(encodeCopyMessage(message));
      waiting.answer(this.#replyParts.shift() ?? noPart);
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
