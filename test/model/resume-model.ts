/**
 * A model of a seed that goes on after a break. A seed is the word `ab`, sent as one numbered message for each letter,
 * and a last one that finishes it. Its pages cannot be repeated or exchanged: evidence has no key, and a replay must
 * follow its scan. Each seed has its own capital or small letters, since each reads the database at another moment.
 * Messages and replies are lost at a break, and else arrive late, twice and in any order.
 */
import type { Model, Step } from "./explore.ts";

export type ResumeRule =
  | "each message once"
  | "the order of the numbers"
  | "a new id for each session"
  | "asking before resuming"
  | "the end of a session at a refusal"
  | "sending again what is not answered"
  | "resuming";

interface State {
  /** How often each may still happen. */
  readonly breaks: number;
  readonly reseeds: number;
  readonly restarts: number;
  readonly failures: number;
  /** The primary: its session or 0, the seed that it sends, and the messages that it has sent and has replies to. */
  readonly session: number;
  readonly word: string;
  readonly sent: number;
  readonly answered: number;
  readonly isInterrupted: boolean;
  /** The standby: its session or 0, the last message that it has carried out, and what it has stored. */
  readonly kept: number;
  readonly taken: number;
  readonly seed: string;
  readonly copy: string;
  readonly sessions: number;
  /** `1 2 b` is message 2 of session 1. A reply lies on the line as its number. */
  readonly line: readonly string[];
}

const words = ["ab", "AB"];
const finish = ".";

export class ResumeModel implements Model<State> {
  readonly initial: State;
  readonly #without: ResumeRule | undefined;

  constructor(without?: ResumeRule) {
    this.#without = without;
    const primary = { session: 0, word: "", sent: 0, answered: 0, isInterrupted: false };
    const standby = { kept: 0, taken: 0, seed: "", copy: "", sessions: 0 };
    this.initial = { breaks: 2, reseeds: 1, restarts: 1, failures: 1, ...primary, ...standby, line: [] };
  }

  violation(s: State): string | null {
    if (s.copy !== "" && !words.includes(s.copy)) return "a copy is no whole seed";
    const isUndisturbed = s.reseeds + s.restarts + s.failures === 3;
    if (isUndisturbed && s.sessions > 1) return "a break makes a seed start over";
    const isIdle = s.session !== 0 && !s.isInterrupted && s.sent === 3 && s.line.length === 0;
    return isIdle && s.answered < 3 ? "a seed waits for ever" : null;
  }

  *steps(s: State): Iterable<Step<State>> {
    yield* this.#primary(s);
    for (const message of s.line) yield* message.includes(" ") ? this.#standby(s, message) : this.#hear(s, message);
    if (s.breaks > 0) yield ["the stream breaks", { ...this.#broken(s), breaks: s.breaks - 1 }];
    if (s.restarts > 0) {
      const restarted = { ...this.#broken(s), restarts: s.restarts - 1 };
      yield ["the standby restarts", { ...restarted, kept: 0, taken: 0, seed: "" }];
      yield ["the primary restarts", greeting(restarted)];
    }
    // This stands for an overrun log too. The stream lives on, with what is on it.
    if (s.reseeds > 0 && s.session !== 0) yield ["a new seed is ordered", greeting({ ...s, reseeds: s.reseeds - 1 })];
  }

  *#primary(s: State): Iterable<Step<State>> {
    if (s.session === 0) {
      const session = this.#without === "a new id for each session" ? 1 : s.sessions + 1;
      const begun = { session, word: words[s.sessions % 2] ?? "", sent: 0, answered: 0 };
      yield ["the primary greets", { ...s, ...begun, kept: session, taken: 0, seed: "", sessions: s.sessions + 1 }];
    } else if (s.isInterrupted) {
      const sent = this.#without === "sending again what is not answered" ? s.sent : s.answered;
      const resumed = { ...s, sent, isInterrupted: false };
      if (s.kept === s.session) yield ["the seed is resumed", resumed];
      else if (this.#without !== "asking before resuming") yield ["the session is gone", greeting(s)];
      else yield ["the seed goes on in a new session", { ...resumed, kept: s.session, taken: s.answered }];
    } else if (s.sent < 3) {
      const message = `${s.session} ${s.sent + 1} ${(s.word + finish).charAt(s.sent)}`;
      yield [`the primary sends ${message}`, put({ ...s, sent: s.sent + 1 }, message)];
    }
  }

  /** A message stays on the line, so that it can come again. */
  *#standby(s: State, message: string): Iterable<Step<State>> {
    const [session, number, page = ""] = message.split(" ");
    const at = Number(number);
    const isCurrent = Number(session) === s.session;
    const answer = (to: State): State => (isCurrent ? put(to, `${at}`) : to);
    if (Number(session) !== s.kept) return;
    if (at <= s.taken && (this.#without !== "each message once" || s.seed.length > 2)) {
      yield [`the standby answers ${message} again`, answer(s)];
      return;
    }
    if (at > s.taken + 1 && this.#without !== "the order of the numbers") return;
    const taken = { ...s, taken: Math.max(at, s.taken) };
    const done = page === finish ? { copy: s.seed } : { seed: s.seed + page };
    yield [`the standby carries out ${message}`, answer({ ...taken, ...done })];
    if (s.failures === 0) return;
    const kept = this.#without === "the end of a session at a refusal" ? s.kept : 0;
    const failed = { ...taken, kept, failures: s.failures - 1 };
    yield [`the standby refuses ${message}`, isCurrent ? greeting(failed) : failed];
  }

  *#hear(s: State, reply: string): Iterable<Step<State>> {
    if (Number(reply) === s.answered + 1) yield [`the primary hears ${reply}`, { ...s, answered: s.answered + 1 }];
  }

  #broken(s: State): State {
    if (this.#without === "resuming" && s.answered < 3) return greeting({ ...s, line: [] });
    return { ...s, line: [], isInterrupted: s.session !== 0 };
  }
}

/** Replies belong to their calls, so those of the old session no longer count. */
function greeting(s: State): State {
  const line = s.line.filter((message) => message.includes(" "));
  return { ...s, session: 0, word: "", sent: 0, answered: 0, isInterrupted: false, line };
}

function put(s: State, message: string): State {
  return s.line.includes(message) ? s : { ...s, line: [...s.line, message].sort() };
}
