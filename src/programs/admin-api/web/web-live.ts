/**
 * The server's end of live updates for browser pages. Each page opens one WebSocket and names the GET addresses of the
 * REST API ("questions") that it wants to follow. It gets each answer whole once, and then only what changed (AM-19,
 * AM-102). The messages are JSON; the page picks a number for each question, here 1:
 *
 *   page   -> {"follow": 1, "address": "/spanner/status"}   {"leave": 1}   {"hurry": 1}: ask it again soon
 *   server -> {"of": 1, "ageMs": 0, "answer": ...}   {"of": 1, "ageMs": 0, "change": ...}
 *             {"checked": {"1": 820}}: the question was answered 820 ms ago, and what the page holds is still true
 */
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import { WebSocketServer, type WebSocket } from "ws";
import { z } from "zod";
import { errorOf } from "../../../core/kernel/errors/catalog.ts";
import { invariant } from "../../../core/kernel/assert.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { AnswerJson } from "../verbs.ts";
import type { Caller } from "../access/caller.ts";
import { refuseSocket } from "../http/http-errors.ts";
import { admitCaller, vouchFor } from "../http/https-app.ts";
import { LiveQuestions, type Follower, type LiveAnswer } from "./live-questions.ts";

export const liveLimits = {
  /** The most questions that one page may follow at once. */
  questions: 16,
  messageBytes: 8_192,
  /** While more than this waits to be sent to a page, it gets no further answer. */
  waitingBytes: 262_144,
  /** The rate of changes sent to each page. */
  bytesPerS: 10_000,
  /** How often each page is pinged and sent `checked`. */
  beatMs: 5_000,
} as const;

/** The reasons for closing a socket that browsers receive. */
const liveEnds = { sessionEnded: 4_401, misused: 1_008, stopping: 1_001 } as const;

export interface LiveOptions {
  /** The session that may open a socket by this request, or why it may not. */
  readonly admit: (request: IncomingMessage, address: string) => Caller | Refusal;
  /** Answers as the REST route of this address would, and never rejects. */
  readonly ask: (address: string, caller: Caller) => Promise<AnswerJson>;
  /** Sockets at once. */
  readonly socketsMax: number;
}

const id = z.number().int().min(0).max(1_000_000);
const message = z.union([
  z.strictObject({ follow: id, address: z.string().startsWith("/") }),
  z.strictObject({ leave: id }),
  z.strictObject({ hurry: id }),
]);

export interface LivePages {
  count(): number;
  /** Closes the sockets whose sessions have ended. */
  sweep(): void;
  /** Closes all sockets. */
  end(): void;
}

/** Serves the WebSocket upgrades of this server. */
export function addLive(server: Server, options: LiveOptions): LivePages {
  const pages = new Set<LivePage>();
  // A key stands for a role or credential, and an address. Any page that would have this key can lend its caller.
  const questions = new LiveQuestions((key) => {
    const address = key.slice(key.indexOf("/"));
    const page = [...pages].find(({ caller }) => questionKey(caller, address) === key);
    invariant(page !== undefined, "a question is asked that no page follows");
    return options.ask(address, page.caller);
  });
  const upgrades = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: liveLimits.messageBytes,
  });
  server.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) => {
    // A socket that breaks while it is refused must not end the server.
    socket.on("error", () => undefined);
    const address = admitCaller(request);
    if (address === null) return;
    const admitted = pages.size < options.socketsMax ? options.admit(request, address) : tooMany;
    if (!("actor" in admitted)) return refuseSocket(socket, errorOf(admitted.code).http, admitted);
    upgrades.handleUpgrade(request, socket, head, (opened) => {
      const page = new LivePage(opened, questions, admitted);
      vouchFor(socket);
      pages.add(page);
      opened.on("close", () => pages.delete(page));
    });
  });
  // The timer must not keep a process alive that could not listen.
  const beat = setInterval(() => pages.forEach((page) => page.beat()), liveLimits.beatMs).unref();
  const end = (): void => {
    clearInterval(beat);
    pages.forEach((page) => page.end(liveEnds.stopping));
  };
  const sweep = (): void => {
    for (const page of pages) if (!page.caller.isValid()) page.end(liveEnds.sessionEnded);
  };
  return { count: () => pages.size, sweep, end };
}

/**
 * The key under which pages share the polling of a question. Pages of one role get the same answer, except below
 * /auth/, where the answer may be about the caller (AC-2).
 */
function questionKey({ actor }: Caller, address: string): string {
  return `${address.startsWith("/auth/") ? actor.credential : actor.role}${address}`;
}

const tooMany: Refusal = { code: "BUSY", message: "Too many pages are open here.", retryAfterS: 30 };

interface FollowedQuestion {
  /** The address, prefixed with whom the answer is for; see `questionKey`. */
  readonly address: string;
  readonly follower: Follower;
  /** The answer that the page has. */
  sent: LiveAnswer | null;
  /** No change is sent before this moment, to keep the page below `bytesPerS`. */
  restUntilMs: number;
}

/** The WebSocket of one page, and the questions that it follows, by their numbers. */
class LivePage {
  readonly caller: Caller;
  readonly #socket: WebSocket;
  readonly #questions: LiveQuestions;
  readonly #followed = new Map<number, FollowedQuestion>();
  /** Whether the page has answered the last ping. */
  #isHeard = true;

  constructor(socket: WebSocket, questions: LiveQuestions, caller: Caller) {
    this.#socket = socket;
    this.#questions = questions;
    this.caller = caller;
    socket.on("message", (data: Buffer) => this.#take(data));
    socket.on("pong", () => (this.#isHeard = true));
    socket.on("error", () => socket.terminate());
    socket.on("close", () => this.#leaveAll());
  }

  /** Reports to the page how old its answers are, and closes the socket if the page ignored the previous beat. */
  beat(): void {
    if (!this.#isHeard) return this.#socket.terminate();
    if (!this.caller.isValid()) return this.end(liveEnds.sessionEnded);
    this.#isHeard = false;
    const current = [...this.#followed].filter(([, { sent }]) => sent !== null);
    const ages = current.map(([of, { address }]) => [of, this.#questions.ageMs(address)] as const);
    if (this.#socket.bufferedAmount === 0) this.#socket.send(JSON.stringify({ checked: Object.fromEntries(ages) }));
    this.#socket.ping();
  }

  end(code: number): void {
    this.#leaveAll();
    this.#socket.close(code);
  }

  #leaveAll(): void {
    for (const { address, follower } of this.#followed.values()) this.#questions.leave(address, follower);
    this.#followed.clear();
  }

  #take(data: Buffer): void {
    // Messages that were on their way when the socket was closed are ignored.
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    const said = readMessage(data);
    if (said === null) return this.end(liveEnds.misused);
    if ("follow" in said) return this.#follow(said.follow, questionKey(this.caller, said.address));
    const of = "leave" in said ? said.leave : said.hurry;
    const question = this.#followed.get(of);
    if (question === undefined) return;
    if ("hurry" in said) return this.#questions.hurry(question.address);
    this.#followed.delete(of);
    this.#questions.leave(question.address, question.follower);
  }

  #follow(of: number, address: string): void {
    if (this.#followed.has(of) || this.#followed.size >= liveLimits.questions) return this.end(liveEnds.misused);
    const follower = (answer: LiveAnswer): void => this.#tell(of, question, answer);
    const question: FollowedQuestion = { address, follower, sent: null, restUntilMs: 0 };
    this.#followed.set(of, question);
    this.#questions.follow(address, follower);
  }

  /**
   * Sends the page its first answer to a question, or the change since the answer it has. A page that reads slowly is
   * skipped; it loses nothing, since the next change is computed from what it was last sent.
   */
  #tell(of: number, question: FollowedQuestion, answer: LiveAnswer): void {
    if (!this.caller.isValid()) return this.end(liveEnds.sessionEnded);
    const { sent } = question;
    const nowMs = performance.now();
    const waitingBytes = this.#socket.bufferedAmount;
    // A first answer may queue behind some unsent bytes; a change is sent only when nothing is queued.
    const waitingBytesMax = sent === null ? liveLimits.waitingBytes : 0;
    if (sent === answer || waitingBytes > waitingBytesMax) return;
    if (nowMs < question.restUntilMs || (sent !== null && answer.changeSince(sent) === "null")) return;
    const news = sent === null ? `"answer":${answer.text()}` : `"change":${answer.changeSince(sent)}`;
    question.sent = answer;
    this.#socket.send(`{"of":${of},"ageMs":${Math.round(nowMs - answer.atMs)},${news}}`);
    if (sent === null) return;
    // Each question gets an equal share of `bytesPerS`, and pauses for as long as this change takes at that rate.
    question.restUntilMs = nowMs + (news.length * this.#followed.size * 1_000) / liveLimits.bytesPerS;
  }
}

function readMessage(data: Buffer): z.output<typeof message> | null {
  try {
    return message.parse(JSON.parse(data.toString("utf8")));
  } catch {
    return null;
  }
}
