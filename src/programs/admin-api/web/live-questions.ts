/**
 * Keeps the data on open browser pages up to date. A page shows the answers to REST queries, such as GET
 * /spanner/status, which are called questions here. While any page follows a question, the server polls it and hands
 * each answer to all its followers (web-live.ts sends it on), so a hundred pages cost no more queries than one.
 *
 * Polling must not slow the server down. The pauses are chosen so that all questions together take about a 25th of its
 * time at most: the more work a question is, the more rarely it is asked, between once a second and once a minute.
 */
import { performance, type EventLoopUtilization } from "node:perf_hooks";
import type { AnswerJson } from "../verbs.ts";
import { changeBetween, type Json } from "./changes.ts";

/** One answer to a question. It caches its JSON and its differences from earlier answers, as many pages need them. */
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

  /** The difference from an earlier answer, as JSON. It is the text `null` when only the ages in it have grown. */
  changeSince(earlier: LiveAnswer): string {
    return this.#changes.getOrInsertComputed(earlier, () =>
      JSON.stringify(changeBetween(earlier.value, this.value, this.atMs - earlier.atMs)),
    );
  }
}

/** Gets the newest answer each time the question was asked, also when it is the same. */
export type Follower = (answer: LiveAnswer) => void;

interface Followed {
  readonly followers: Set<Follower>;
  answer: LiveAnswer | null;
  /** When the last answer came, by `performance.now`. */
  askedMs: number;
  /** Starts the next poll. Null before the first poll and while one is under way. */
  timer: NodeJS.Timeout | null;
}

/** The shortest pause between two polls of one question. */
const soonestMs = 1_000;
/** After a poll that took long, the pause is `pausePerDuration` times as long, but for that reason at most this. */
const pauseMaxMs = 5_000;
const pausePerDuration = 20;
/** The longest pause, however much work a question is. */
const latestMs = 60_000;
/** New questions are first asked one after another; each waits at most this long for the answer to the one before. */
const turnMs = 200;
const shareOfTime = 1 / 25;

export class LiveQuestions {
  readonly #ask: (address: string) => Promise<AnswerJson>;
  /** By the address of each question, which ends in its path and query. */
  readonly #questions = new Map<string, Followed>();
  /** The addresses of new questions that have not been asked yet. */
  readonly #waiting = new Set<string>();
  /** Set while a new question has its turn; ends that turn after `turnMs`. */
  #turn: NodeJS.Timeout | null = null;
  /** The event loop's counters of busy and idle time, as they stood when a poll last ended. */
  #loopAtLastPoll = performance.eventLoopUtilization();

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

  /** Brings the next poll forward to now, or to one second after the last answer if that is later. */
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

  /**
   * Gives the next new question its turn. A page that scrolls through a list follows and leaves many questions in quick
   * succession; most of them are left while they still wait here, and so are never asked.
   */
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

  /** Polls one question: asks it, hands the answer to all followers, and schedules the next poll. */
  async #round(address: string, question: Followed): Promise<void> {
    question.timer = null;
    const begun = performance.eventLoopUtilization();
    // How busy the process was between the last poll and this one, from 0 to 1. That load is not this poll's cost.
    const betweenPolls = performance.eventLoopUtilization(begun, this.#loopAtLastPoll);
    const usualLoad = betweenPolls.active / Math.max(1, betweenPolls.active + betweenPolls.idle);
    const fromMs = performance.now();
    const value = (await this.#ask(address)) as Json;
    question.askedMs = performance.now();
    const answer = new LiveAnswer(value, question.askedMs);
    // If only ages differ, the older answer is kept. The comparison tolerates small differences, and they would never
    // add up to a change if each answer were compared with the one just before.
    if (question.answer === null || answer.changeSince(question.answer) !== "null") question.answer = answer;
    for (const follower of question.followers) follower(question.answer);
    // A follower may have left while it was called.
    if (question.followers.size === 0) return;
    const costMs = this.#costSince(begun, usualLoad);
    const slownessPauseMs = Math.min(pauseMaxMs, pausePerDuration * (question.askedMs - fromMs));
    // The share of time is divided equally among all questions, hence their number as a factor.
    const pauseMs = Math.max(soonestMs, slownessPauseMs, (costMs * this.#questions.size) / shareOfTime);
    this.#later(address, question, Math.min(latestMs, pauseMs));
  }

  #later(address: string, question: Followed, pauseMs: number): void {
    question.timer = setTimeout(() => void this.#round(address, question), Math.max(0, pauseMs));
  }

  /**
   * Estimates the work of a poll, in ms: the time that the process was busy since `begun`, less its usual load. The
   * whole event loop is measured, so that a query which scans the fleet in many separate steps is counted in full.
   */
  #costSince(begun: EventLoopUtilization, usualLoad: number): number {
    this.#loopAtLastPoll = performance.eventLoopUtilization();
    const { active, idle } = performance.eventLoopUtilization(this.#loopAtLastPoll, begun);
    return Math.max(0, active - usualLoad * (active + idle));
  }
}
