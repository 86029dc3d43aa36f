/**
 * The wait of one command: it asks once a second, and goes on asking while the server is away. --timeout bounds all of it.
 * Progress goes to stderr, a line for each change.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { refusalText } from "../../../adapters/terminal/refusal-text.ts";
import { errorOf } from "../../../core/kernel/errors/catalog.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { everyMs, isServerAway, isTemporary } from "../actions.ts";
import type { Published } from "../policy/publish-output.ts";
import { refusalIn, type Session } from "../session.ts";
import { StallTimer } from "./stall-timer.ts";

export interface Progress {
  readonly progress: string;
  /** The halt that is being sat out. It is the outcome if the time runs out. */
  readonly halt?: Refusal;
  readonly isUnpublished?: boolean;
}

export type Look<Result> = { readonly result: Result } | Progress;

export class Wait {
  readonly session: Session;
  readonly stallTimer: StallTimer;
  readonly #untilMs: number;
  #hasRestaged = false;

  constructor(session: Session) {
    this.session = session;
    this.stallTimer = new StallTimer(session.host.nowMs);
    this.#untilMs = session.hasTimeout ? session.host.nowMs() + session.timeoutMs : Infinity;
  }

  /** Throws `Refused` after --timeout and at Ctrl-C. `next` is then the command that shows how it goes on. */
  async until<Result>(next: string, look: () => Promise<Look<Result>>): Promise<Result> {
    const { host, paint } = this.session;
    let last: Progress | null = null;
    let lastCode = "";
    for (let isFirst = true; ; isFirst = false) {
      const now = await look().catch((caught: unknown) => this.#passing(caught, isFirst));
      if ("result" in now) return now.result;
      if ("progress" in now) {
        if (now.progress !== last?.progress) this.#say(now.progress);
        last = now;
      } else if (now.code !== lastCode) host.err(refusalText(now, paint));
      lastCode = "code" in now ? now.code : "";
      if (host.nowMs() >= this.#untilMs) throw new Refused(last?.halt ?? cutShort("exceeded --timeout", last, next));
      if (!(await host.pause(everyMs))) throw new Refused(cutShort("was interrupted", last, next));
    }
  }

  /** Has other canaries chosen, once, if one stays off. Returns the new version, or null if the wait goes on as before. */
  async restageIfDue(rollout: RolloutJson, restage: () => Promise<Published | null>): Promise<Published | null> {
    if (this.#hasRestaged || !this.stallTimer.hasLostCanary()) return null;
    const lost = `The canary ${rollout.unfitCanaries.join(", ")} went off before it got version ${rollout.version}`;
    const outcome = await restage().catch((caught: unknown) => {
      if (isServerAway(caught) || refusalIn(caught).code === "BUSY") throw caught;
      return refusalIn(caught);
    });
    // The canary has just come back.
    if (outcome === null || ("isNew" in outcome && !outcome.isNew)) return null;
    this.#hasRestaged = true;
    if ("code" in outcome) {
      this.#say(`${lost}, and cannot be replaced. ${outcome.message}`);
      return null;
    }
    this.#say(`${lost}, so the same policy is published as version ${outcome.version} with other canaries.`);
    for (const change of outcome.rollout?.unwitnessed ?? []) this.#say(`No canary is left for ${change}.`);
    return outcome;
  }

  /** The refusal, if a later look may succeed. Anything else is thrown again. */
  #passing(caught: unknown, isFirst: boolean): Refusal {
    const refusal = refusalIn(caught);
    if (isServerAway(caught)) this.stallTimer.forget();
    else if (errorOf(refusal.code).retry !== "later" && (isFirst || !isTemporary(refusal.code))) throw caught;
    return refusal;
  }

  #say(text: string): void {
    if (this.session.isTable) this.session.note(text);
  }
}

function cutShort(how: string, last: Progress | null, next: string): Refusal {
  const state = last?.isUnpublished === true ? "the commit is not published" : "the version stays published";
  const message =
    last === null ? `The wait ${how} before the server answered.` : `The wait ${how}; ${state}. ${last.progress}`;
  return { code: "TIMEOUT", message, next };
}
