/**
 * Questions that pages follow: each is asked once for all who follow it, again and again while somebody does. All of
 * them together cost at most a 25th of the server's time: the more one costs, the more rarely it is asked.
 */
import { performance, type EventLoopUtilization } from "node:perf_hooks";
import type { AnswerJson } from "../verbs.ts";
import { changeBetween, type Json } from "./changes.ts";

/** One answer, with what changed since those before it. */
export class LiveAnswer {
  readonly value: Json;
  readonly atMs: number;
  readonly #changes = new WeakMap<LiveAnswer, string>();
  #text: string | null = null;

  constructor(value: Json, atMs: number) {
    this.value = value;
    this.atMs = atMs;
  }

  /** As JSON, written once for all readers. */
  text(): string {
    return (this.#text ??= JSON.stringify(this.value));
  }

  /** The change from an earlier answer as JSON; `null` as text when only time went on. */
  changeSince(earlier: LiveAnswer): string {
    const known = this.#changes.get(earlier);
    if (known !== undefined) return known;
    const text = JSON.stringify(changeBetween(earlier.value, this.value, this.atMs - earlier.atMs));
    this.#changes.set(earlier, text);
    return text;
  }
}

/** Gets the newest answer each time the question was asked, also when it is the same. */
export type Follower = (answer: LiveAnswer) => void;

interface Followed {
  readonly followers: Set<Follower>;
  answer: LiveAnswer | null;
  askedMs: number;
  /** Null while the question is being asked. */
  timer: NodeJS.Timeout | null;
}

const soonestMs = 1_000;
/** A slow question is repeated after 20 times its duration, but slowness alone delays it no longer than this. */
const patienceMs = 5_000;
const latestMs = 60_000;
/** New questions take turns; one waits no longer than this for the answer to the one before. */
const turnMs = 200;
const shareOfTime = 1 / 25;

export class LiveQuestions {
  readonly #ask: (address: string) => Promise<AnswerJson>;
  readonly #questions = new Map<string, Followed>();
  /** The addresses of new questions that have not been asked yet. */
  readonly #waiting = new Set<string>();
  #turn: NodeJS.Timeout | null = null;
  #rested = performance.eventLoopUtilization();

  /** `ask` answers as the REST route of this address would, and never rejects. */
  constructor(ask: (address: string) => Promise<AnswerJson>) {
    this.#ask = ask;
  }

  /** Calls the follower as soon as there is a fresh answer, and with each later one until `leave`. */
  follow(address: string, follower: Follower): void {
    const known = this.#questions.get(address);
    if (known !== undefined) {
      known.followers.add(follower);
      const isFresh = performance.now() - known.askedMs < 2 * soonestMs;
      return known.answer !== null && isFresh ? follower(known.answer) : this.hurry(address);
    }
    const question: Followed = { followers: new Set([follower]), answer: null, askedMs: -soonestMs, timer: null };
    this.#questions.set(address, question);
    this.#waiting.add(address);
    this.#next();
  }

  leave(address: string, follower: Follower): void {
    const question = this.#questions.get(address);
    if (question?.followers.delete(follower) !== true || question.followers.size > 0) return;
    this.#questions.delete(address);
    this.#waiting.delete(address);
    if (question.timer !== null) clearTimeout(question.timer);
  }

  /** Asks without further delay, though not twice in a second. */
  hurry(address: string): void {
    const question = this.#questions.get(address);
    if (question === undefined || question.timer === null) return;
    clearTimeout(question.timer);
    this.#later(address, question, question.askedMs + soonestMs - performance.now());
  }

  /** How long ago it was answered, ms. */
  ageMs(address: string): number {
    return Math.round(performance.now() - (this.#questions.get(address)?.askedMs ?? 0));
  }

  /** Asks new questions in turn: a page that scrolls leaves most of them again before theirs comes. */
  #next(): void {
    const [address] = this.#waiting;
    const question = address === undefined ? undefined : this.#questions.get(address);
    if (this.#turn !== null || address === undefined || question === undefined) return;
    this.#waiting.delete(address);
    const end = (): void => {
      if (this.#turn !== turn) return;
      clearTimeout(turn);
      this.#turn = null;
      this.#next();
    };
    const turn = setTimeout(end, turnMs);
    this.#turn = turn;
    void this.#round(address, question).then(end);
  }

  async #round(address: string, question: Followed): Promise<void> {
    question.timer = null;
    const begun = performance.eventLoopUtilization();
    const before = performance.eventLoopUtilization(begun, this.#rested);
    const usual = before.active / Math.max(1, before.active + before.idle);
    const fromMs = performance.now();
    const value = (await this.#ask(address)) as Json;
    question.askedMs = performance.now();
    const answer = new LiveAnswer(value, question.askedMs);
    // The older answer stays when only time has passed, so that small steps add up to a change.
    if (question.answer === null || answer.changeSince(question.answer) !== "null") question.answer = answer;
    for (const follower of question.followers) follower(question.answer);
    // A follower may have left while it was called.
    if (question.followers.size === 0) return;
    const costMs = this.#costSince(begun, usual);
    const waitedMs = Math.min(patienceMs, 20 * (question.askedMs - fromMs));
    const pauseMs = Math.max(soonestMs, waitedMs, (costMs * this.#questions.size) / shareOfTime);
    this.#later(address, question, Math.min(latestMs, pauseMs));
  }

  #later(address: string, question: Followed, pauseMs: number): void {
    question.timer = setTimeout(() => void this.#round(address, question), Math.max(0, pauseMs));
  }

  /** Time that the process was busy since then, beyond what it usually is. A scan in many steps counts whole. */
  #costSince(begun: EventLoopUtilization, usual: number): number {
    this.#rested = performance.eventLoopUtilization();
    const { active, idle } = performance.eventLoopUtilization(this.#rested, begun);
    return Math.max(0, active - usual * (active + idle));
  }
}
