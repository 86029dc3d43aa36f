/** Turns a bolt's notes (the events that it reports) and wrong tokens into counters and rate-limited log lines. */
import { monotonicUs } from "../../adapters/os/clock.ts";
import { LogRateLimit } from "../../adapters/os/log-rate-limit.ts";
import type { Log } from "../../adapters/os/log.ts";
import { toMs } from "../../core/kernel/time.ts";
import { noteTexts, type Note } from "../../core/rooms/context.ts";
import type { Metrics } from "./metrics.ts";
import type { ServerContext } from "./server-context.ts";

interface NoteLogOptions {
  readonly ctx: Pick<ServerContext, "database">;
  readonly log: Log;
  readonly metrics: Metrics;
}

const signsOfTheft = new Set<Note["what"]>([
  "recovery-used",
  "recovery-replaced",
  "envoy-unconfirmed",
  "envoy-of-former-bolt",
  "move-refused",
]);

export class NoteLog {
  readonly #options: NoteLogOptions;
  readonly #logRate = new LogRateLimit();

  constructor(options: NoteLogOptions) {
    this.#options = options;
  }

  wrongToken(source: string): void {
    const what = "wrong-token";
    this.#options.metrics.noted(what);
    const { isWritten, suppressed } = this.#logRate.take(what, toMs(monotonicUs()));
    if (isWritten)
      this.#options.log.warn("a wrong admin token, or code of a link", {
        source,
        ...(suppressed === 0 ? {} : { notWritten: suppressed }),
      });
  }

  note({ what, about, detail }: Note): void {
    const { log, metrics, ctx } = this.#options;
    metrics.noted(noteTexts[what]);
    // Journal entries have a rate limit of their own, and this line is the only trace of one that was not stored.
    if (what === "not-journaled") return log.warn(noteTexts[what], { entry: detail });
    // These lines are the only trace of an ephemeral machine.
    if (what === "ephemeral-enrolled" || what === "envoy-forgotten") return log.info(noteTexts[what], { detail });
    const { isWritten, suppressed } = this.#logRate.take(what, toMs(monotonicUs()));
    if (!isWritten) return;
    const fields = {
      ...(about === undefined ? {} : { about }),
      ...(detail === undefined ? {} : { detail }),
      ...(suppressed === 0 ? {} : { notWritten: suppressed }),
    };
    if (what === "store-failed")
      log.error("the disk takes no more writes", { ...fields, why: ctx.database.stats().why });
    else if (what === "policy-refused") log.warn("what was published cannot be served", fields);
    else if (what === "enrollment-refused") log.warn("an enrollment was refused", fields);
    else if (what === "copy-stopped") log.warn("the copying of a database has stopped", fields);
    else if (what === "file-unavailable") log.warn("a file of the policy cannot be fetched", fields);
    else if (what === "policy-not-archived")
      log.warn("an old version cannot be moved to db/files; it stays in the database", fields);
    else if (what === "file-damaged") log.warn("a stored file is lost or damaged; it is fetched anew", fields);
    else if (what === "message-damaged")
      log.warn("a message has arrived damaged; test the memory at both ends", fields);
    else if (what === "far-behind") log.warn("this bolt has missed many rows of the member list", fields);
    else if (what === "journal-broken") log.warn("the journal of another bolt was shortened or rewritten", fields);
    else log[signsOfTheft.has(what) ? "warn" : "info"](noteTexts[what], fields);
  }
}
