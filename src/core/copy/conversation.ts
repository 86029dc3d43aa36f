/**
 * The messages that a primary has sent to its standby since its greeting, and that still await their replies. This
 * decides which parts (parts.ts) go out when, and gives the replies in the order of their messages.
 *
 * The greeting goes one part at a time, and the standby answers it with a session (session.ts). From then on enough
 * parts are under way to keep the line full (TR-111), and after a break the conversation can go on where it was (SB-41).
 */
import { newWindow, noteBytes, notePart, partsMax, windowSize } from "../kernel/transfer.ts";
import type { CopyPart } from "../wire/frame.ts";
import { aheadBytesMax, Arriving, noPart, partBytes, partsOf } from "./parts.ts";

/** A message and its reply. */
interface Exchange<Tag> {
  readonly number: number;
  readonly tag: Tag;
  /** Its size and the expected size of its reply. */
  readonly bytes: number;
  readonly replyBytes: number;
  /** The calls still to be made: parts of the message, and later requests for the parts of its reply. */
  due: CopyPart[];
  reply: Arriving | null;
}

export interface Call<Tag> {
  readonly part: CopyPart;
  readonly exchange: Exchange<Tag>;
  /** What it is expected to move, in both directions. */
  readonly bytes: number;
  readonly askedMs: number;
}

export class Conversation<Tag> {
  /** Undefined until the standby has opened one. */
  session: number | undefined;
  /** The size of the latest reply. */
  replyBytes = 0;
  readonly #exchanges: Exchange<Tag>[] = [];
  readonly #calls = new Set<Call<Tag>>();
  /** The number of the last message whose reply was taken. The greeting has the number 0. */
  #done = -1;
  #offered: number | undefined;
  /** The standby's disk bounds the calls in a second, and the line their bytes, so each has its window. */
  #windows = { calls: newWindow(), bytes: newWindow() };

  /** The messages that await their replies, the oldest first. */
  open(): Tag[] {
    return this.#exchanges.map(({ tag }) => tag);
  }

  hasLargeMessage(): boolean {
    return this.#exchanges.some(({ bytes }) => bytes > partBytes);
  }

  /** Whether a further message would go out at once. */
  hasRoom(nowMs: number): boolean {
    const exchanges = this.#exchanges;
    if (this.session === undefined) return exchanges.length === 0;
    if (exchanges.length >= partsMax || sumOf(exchanges) >= aheadBytesMax) return false;
    return exchanges.every(({ due }) => due.length === 0) && this.#mayCall(nowMs);
  }

  add(tag: Tag, message: Uint8Array, replyBytes = 0): void {
    const number = this.#done + this.#exchanges.length + 1;
    const bytes = message.length + replyBytes;
    this.#exchanges.push({ number, tag, bytes, replyBytes, due: partsOf(message), reply: null });
  }

  /** The next call to make now, if any. */
  nextCall(nowMs: number): Call<Tag> | undefined {
    const exchange = this.#exchanges.find(({ due }) => due.length > 0);
    const bare = this.#mayCall(nowMs) ? exchange?.due.shift() : undefined;
    if (exchange === undefined || bare === undefined) return undefined;
    const { session } = this;
    const part = session === undefined ? bare : { ...bare, session, number: exchange.number, done: this.#done };
    const expected = Math.min(partBytes, (exchange.reply?.total ?? exchange.replyBytes + bare.from) - bare.from);
    const call = { part, exchange, bytes: bare.bytes.length + expected, askedMs: nowMs };
    this.#calls.add(call);
    return call;
  }

  #mayCall(nowMs: number): boolean {
    if (this.session === undefined) return this.#calls.size === 0;
    const { calls, bytes } = this.#windows;
    if (this.#calls.size >= windowSize(calls, nowMs, partsMax)) return false;
    return sumOf([...this.#calls]) < windowSize(bytes, nowMs, partsMax) * partBytes;
  }

  /** Returns false if the standby has not answered as this conversation requires, so that it cannot go on. */
  onAnswer(call: Call<Tag>, answer: CopyPart, nowMs: number): boolean {
    const { exchange, part, askedMs } = call;
    this.#calls.delete(call);
    if (this.session === undefined) this.#offered = answer.session;
    else if (answer.session !== this.session) return false;
    notePart(this.#windows.calls, askedMs, nowMs);
    noteBytes(this.#windows.bytes, part.bytes.length + answer.bytes.length, partBytes, askedMs, nowMs);
    if (answer.total > 0 && !takePart(exchange, answer)) return false;
    const isGoingOn = exchange.due.length > 0 || [...this.#calls].some((other) => other.exchange === exchange);
    return isGoingOn || exchange.reply?.isWhole() === true;
  }

  /** The reply to the oldest message, if it is whole. */
  takeReply(): { readonly tag: Tag; readonly bytes: Uint8Array } | undefined {
    const [oldest] = this.#exchanges;
    if (oldest?.reply?.isWhole() !== true) return undefined;
    this.#exchanges.shift();
    [this.#done, this.replyBytes] = [oldest.number, oldest.reply.total];
    this.session ??= this.#offered;
    return { tag: oldest.tag, bytes: oldest.reply.joined() };
  }

  /** The call that asks the standby whether it still has the session. */
  resumption(): CopyPart {
    return { ...noPart, session: this.session, number: 0 };
  }

  /**
   * Takes the answer to `resumption`, and returns whether the conversation goes on. The calls that were under way at the
   * break are then made again, without the bytes that the standby says it has.
   */
  resume({ session, done: wholeUpTo = 0, from }: CopyPart): boolean {
    if (session === undefined || session !== this.session) return false;
    for (const { exchange, part } of [...this.#calls].reverse())
      if (exchange.reply === null || (part.from > 0 && part.total === 0)) exchange.due.unshift(part);
    for (const exchange of this.#exchanges) {
      if (exchange.reply !== null) continue;
      if (exchange.number <= wholeUpTo) exchange.due = [noPart];
      else if (exchange.number === wholeUpTo + 1) exchange.due = exchange.due.filter((part) => part.from >= from);
    }
    this.#calls.clear();
    this.#windows = { calls: newWindow(), bytes: newWindow() };
    return true;
  }
}

/** The first part of a reply tells which others there are to ask for. */
function takePart<Tag>(exchange: Exchange<Tag>, part: CopyPart): boolean {
  if (exchange.reply !== null) return exchange.reply.add(part);
  exchange.reply = new Arriving(part.total);
  if (part.from !== 0 || !exchange.reply.add(part)) return false;
  exchange.due = [];
  for (let from = partBytes; from < part.total; from += partBytes) exchange.due.push({ ...noPart, from });
  return true;
}

function sumOf(all: readonly { readonly bytes: number }[]): number {
  return all.reduce((sum, { bytes }) => sum + bytes, 0);
}
