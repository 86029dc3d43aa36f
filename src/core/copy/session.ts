/**
 * A standby's end of the conversation that follows a primary's greeting (conversation.ts). Parts come in any order and
 * perhaps twice, but each message is carried out once, in the order of the numbers (SB-41). That matters for a seed:
 * evidence records have no key, and a replayed commit must follow the page that it changes.
 *
 *   arriving --whole, and all earlier ones are answered--> taken --> answered --the primary has the reply--> forgotten
 *
 * A session lives in memory only. It outlasts a break of the stream, and ends with the next greeting.
 */
import { partsMax } from "../kernel/transfer.ts";
import type { CopyPart } from "../wire/frame.ts";
import { aheadBytesMax, Arriving, messageBytesMax, noPart, partBytes, partsOf } from "./parts.ts";

type Answer = (part: CopyPart) => void;

interface Message {
  /** Null once it was taken. */
  request: Arriving | null;
  reply: readonly CopyPart[] | null;
  /** The calls that wait for the first part of the reply. */
  readonly waiting: Answer[];
}

export class Session {
  readonly id: number;
  readonly #messages = new Map<number, Message>();
  /** The numbers of the last message that was taken, and of the last whose reply the primary has. */
  #taken = 0;
  #done = 0;
  /** The reply by which a message was refused. The later ones build on that message, so they get the same. */
  #refusal: readonly CopyPart[] | null = null;

  constructor(id: number) {
    this.id = id;
  }

  /** An answer without the session's id tells the primary to greet again. */
  onPart(part: CopyPart, answer: Answer): void {
    const { number = 0, done = 0 } = part;
    if (number === 0) return answer(this.#resume());
    while (this.#done < Math.min(done, this.#taken)) this.#forget(++this.#done);
    if (number <= this.#done) return answer(this.#own(noPart));
    const message = this.#messages.get(number) ?? this.#begin(number, part.total);
    if (message === undefined || (part.total > 0 && message.request?.add(part) === false)) return answer(noPart);
    const reply = message.reply ?? this.#refusal;
    if (reply !== null) answer(this.#own(reply[part.total === 0 ? part.from / partBytes : 0] ?? noPart));
    else if (message.request?.isWhole() === false) answer(this.#own(noPart));
    else message.waiting.push(answer);
  }

  /** The next message, if it is whole. `onReply` must follow before another is taken. */
  take(): Uint8Array | undefined {
    const message = this.#messages.get(this.#taken + 1);
    if (this.#refusal !== null || message?.request?.isWhole() !== true) return undefined;
    const bytes = message.request.joined();
    message.request = null;
    this.#taken++;
    return bytes;
  }

  onReply(bytes: Uint8Array, isRefusal: boolean): void {
    const reply = partsOf(bytes);
    if (isRefusal) this.#refusal = reply;
    for (const [number, message] of this.#messages) {
      if (number < this.#taken || (number > this.#taken && !isRefusal)) continue;
      [message.request, message.reply] = [null, reply];
      for (const answer of message.waiting.splice(0)) answer(this.#own(reply[0] ?? noPart));
    }
  }

  /** Ends the waiting calls, which the primary has given up. */
  dismiss(): void {
    for (const { waiting } of this.#messages.values()) for (const answer of waiting.splice(0)) answer(noPart);
  }

  /** Says up to which message all are whole here, and in `from`, how much of the next one is here. */
  #resume(): CopyPart {
    this.dismiss();
    let done = this.#taken;
    while (this.#messages.get(done + 1)?.request?.isWhole() === true) done++;
    return { ...this.#own(noPart), done, from: this.#messages.get(done + 1)?.request?.missingFrom() ?? 0 };
  }

  /** Undefined for a message that is further ahead than a primary may be, which bounds the memory of a session. */
  #begin(number: number, total: number): Message | undefined {
    let bytes = total;
    for (const { request } of this.#messages.values()) bytes += request?.total ?? 0;
    if (total === 0 || number > this.#done + partsMax || bytes > aheadBytesMax + messageBytesMax) return undefined;
    const message = { request: new Arriving(total), reply: null, waiting: [] };
    this.#messages.set(number, message);
    return message;
  }

  #forget(number: number): void {
    for (const answer of this.#messages.get(number)?.waiting ?? []) answer(noPart);
    this.#messages.delete(number);
  }

  #own(part: CopyPart): CopyPart {
    return { ...part, session: this.id };
  }
}
