/**
 * The machine's own guard. A machine that a version has cut off hears of no rollback, so during a rollout the agent
 * keeps what the version replaces, and takes the version back by itself. It goes on holding that version and showing it
 * to bolts; only its runs are of the earlier catalog.
 *
 *   new --run--> applied --a bolt answers on a new connection--> proven --the rollout is over--> no guard
 *   new, applied, proven --no bolt answers for long--> undoing --run--> trying --a bolt answers--> refusing
 *                                                                         '--none does--> new, with a longer wait
 *                        --a `health` resource fails in the first run, or in two in a row--> refusing --a push--> new
 *   any --the version is withdrawn--> aborted --run--> no guard
 *
 * A late guard, which comes after the waves, ignores `health` resources.
 *
 * Silence counts only once the time is up and the agent has then asked every bolt that it knows, one after the other.
 * Its own bolt alone may be down, and the first answer of another would then blame the version.
 */
import type { GuardTerms } from "../fleet-model/agent.ts";
import { dependsOnText, runLimits, type AppliedRun, type ResourceOutcome } from "../fleet-model/run.ts";
import { cover } from "../kernel/coverage.ts";
import { codedLine } from "../kernel/refusal.ts";
import { toMs, type Micros } from "../kernel/time.ts";
import { encodeCatalog } from "../policy/codec.ts";
import { catalogFingerprint, type Catalog } from "../policy/live.ts";
import type { GuardOrder, GuardPhase, HeldPolicy, SavedGuard } from "./machine.ts";
import { guardGoesOn } from "../policy/plan.ts";

/** The most time for contact to return once a version is taken back. */
const trialMsMax = 60_000;
/** The pause between two contacts during a trial. With a longer one, the end of an outage would often fall into it. */
const trialPauseMs = 2_000;
/** Each trial that brings no contact makes the wait for the next so many times longer. */
const waitFactor = 4;
/** The `health` resources that are remembered as having failed before. */
export const sickMax = 100;

const watchedPhases: ReadonlySet<GuardPhase> = new Set(["new", "applied", "proven"]);

/** What an agent knows when its bolt gives it another catalog. */
export interface CatalogChange {
  readonly held: HeldPolicy | null;
  readonly next: HeldPolicy;
  readonly terms: GuardTerms | undefined;
  readonly withdrawn: readonly number[];
  readonly lastRun: AppliedRun | null;
  /** Whether authors are on, and whether they have signed the held catalog. */
  readonly hasAuthors: boolean;
  readonly isHeldSigned: boolean;
}

/** The guard for the next catalog. One guard spans the versions of a rollout, since none of them has been proven. */
export function guardAfter(guard: Guard | null, change: CatalogChange): Guard | null {
  const { held, next, terms, withdrawn, hasAuthors } = change;
  const fingerprint = next.catalog?.fingerprint ?? "";
  const old = guard?.saved;
  const isGuarded = terms !== undefined && next.catalog !== null;
  const isWithdrawn = old?.phase === "aborted" || withdrawn.includes(held?.version ?? -1);
  if (old !== undefined && (old.before.catalog.fingerprint === fingerprint || (isWithdrawn && !isGuarded)))
    return new Guard({ ...old, fingerprint, phase: "aborted" }, false);
  if (!isGuarded) return null;
  const { silenceMs, isLate = false } = terms;
  const fresh = { fingerprint, phase: "new", silenceMs, isLate, unheardMs: 0, trials: 0, why: "" } as const;
  const hasBase = old !== undefined && watchedPhases.has(old.phase) && old.fingerprint === terms.base;
  if (old !== undefined && !hasBase) return new Guard({ ...old, ...fresh }, false);
  const catalog = (hasAuthors && !change.isHeldSigned ? null : held?.catalog) ?? emptyCatalog();
  const before = { version: held?.version ?? 0, catalog };
  const sickBefore = (change.lastRun === null ? [] : sickIn(change.lastRun)).slice(0, sickMax).map(({ id }) => id);
  return new Guard({ ...fresh, before, since: next.version, sickBefore, isSigned: hasAuthors }, false);
}

export class Guard {
  saved: SavedGuard;
  /** Whether the connection was opened after the last change. One that is older may pass a firewall that is closed. */
  #isConnectionNew = true;
  /** The last request without an answer, since the last answer or change of phase. */
  #failedAt: Micros | null = null;
  /** Nothing has happened since this was read from the disk. */
  #isResumed: boolean;

  constructor(saved: SavedGuard, isResumed: boolean) {
    this.saved = saved;
    this.#isResumed = isResumed;
  }

  /** The policy that runs apply, given the one that the agent holds. */
  target(held: HeldPolicy): HeldPolicy {
    const { phase, before } = this.saved;
    if (phase === "aborted") return held.catalog === null ? { version: held.version, catalog: emptyCatalog() } : held;
    return watchedPhases.has(phase) ? held : before;
  }

  order(held: HeldPolicy): GuardOrder {
    const { phase, before, since } = this.saved;
    const key = `${since} ${before.catalog.fingerprint}`;
    if (watchedPhases.has(phase)) return { type: "keep", key, before: before.catalog };
    return { type: "undo", key, isOwnCatalog: this.target(held) !== held };
  }

  /** What is left of an unsigned guard once authors are on: a refusal stands, with nothing to apply in its place. */
  underAuthors(): Guard | null {
    if (this.refusal() === null) return null;
    const before = { ...this.saved.before, catalog: emptyCatalog() };
    return new Guard({ ...this.saved, before, isSigned: true }, false);
  }

  /** Why the held version is refused; null if it is not. */
  refusal(): string | null {
    return this.saved.phase === "refusing" ? this.saved.why : null;
  }

  /** Whether the next run takes the version back on trial. It must not wait for a bolt. */
  isTrialDue(): boolean {
    return this.saved.phase === "undoing";
  }

  wantsNewConnection(): boolean {
    return !this.#isConnectionNew;
  }

  onNewConnection(): void {
    this.#isConnectionNew = true;
  }

  /** A bolt has answered, whatever it said. `isUndoing`: the run that takes the version back has begun. */
  onHeard(held: HeldPolicy, isUndoing: boolean): void {
    const { phase, unheardMs, trials } = this.saved;
    if (phase === "trying" || (phase === "undoing" && isUndoing)) {
      cover("a machine took back the version that had cut it off");
      this.#refuse(held, "it reached no bolt until it had done so");
    } else if (phase === "undoing") this.#enter("new");
    else if (phase === "applied" && this.#isConnectionNew) this.#enter("proven", { trials: 0 });
    else if (unheardMs > 0 || trials > 0) this.#enter(phase, { trials: 0 });
    this.#failedAt = null;
    this.#isResumed = false;
  }

  /** Parts of files end a silence, but prove nothing: their connection may be older than a change of the run. */
  onDownloading(): void {
    const { phase, unheardMs } = this.saved;
    if (phase === "undoing") this.#enter("new");
    else if (watchedPhases.has(phase) && unheardMs > 0) this.#enter(phase);
    else if (watchedPhases.has(phase)) this.#failedAt = null;
  }

  /** A request had no answer. `pauseMs` is how long the agent counts as cut off before its start. */
  onUnheard(now: Micros, pauseMs: number): void {
    if (this.#msLeft() === Infinity) return;
    const passedMs = this.#failedAt === null ? (this.#isResumed ? pauseMs : 0) : toMs(now) - toMs(this.#failedAt);
    this.#failedAt = now;
    if (passedMs > 0) this.saved = { ...this.saved, unheardMs: this.saved.unheardMs + Math.round(passedMs) };
  }

  /** Whether the agent has to ask all bolts in a row, since its own has not answered. */
  wantsAllAsked(): boolean {
    return this.saved.phase === "trying" || this.isTrialDue() || this.#msLeft() <= 0;
  }

  /** The agent has asked all bolts, and none has answered. */
  onNoneAnswered(): void {
    if (this.#msLeft() > 0) return;
    if (this.saved.phase !== "trying") return this.#enter("undoing");
    cover("a machine took a version again that had not cut it off");
    this.#enter("new", { trials: this.saved.trials + 1 });
  }

  /** The longest pause before the next contact. */
  pauseMsMax(): number {
    if (this.#failedAt === null) return Infinity;
    return this.saved.phase === "trying" ? trialPauseMs : Math.max(this.#msLeft(), trialPauseMs);
  }

  /** How much longer the machine may be without an answer in this phase. */
  #msLeft(): number {
    const { phase, silenceMs, trials, unheardMs } = this.saved;
    if (phase === "trying") return Math.min(silenceMs, trialMsMax) - unheardMs;
    let waitMs = silenceMs;
    for (let trial = 0; trial < trials; trial++) waitMs *= waitFactor;
    return watchedPhases.has(phase) ? waitMs - unheardMs : Infinity;
  }

  /** The bolt names a longer wait once the machine has completed its bake. One that lacks the rollout knows no better. */
  onTerms({ silenceMs, base }: GuardTerms): void {
    const isGuess = base === guardGoesOn.base && silenceMs === guardGoesOn.silenceMs;
    if (!isGuess && silenceMs !== this.saved.silenceMs) this.saved = { ...this.saved, silenceMs };
  }

  /** A run of the target has ended, after the run `previous`. Returns it with a word on what the guard did by it. */
  onApplied(held: HeldPolicy, run: AppliedRun, previous: AppliedRun | null): AppliedRun {
    const { phase, sickBefore, trials, isLate } = this.saved;
    if (phase === "undoing") {
      this.#enter("trying");
      this.#isConnectionNew = false;
      return withRemark(run, `version ${held.version} is taken back on trial, since no bolt answers`);
    }
    if (!watchedPhases.has(phase)) return run;
    const sick = isLate ? undefined : newlySickIn(run, sickBefore);
    // After a good first run, one failure is more likely the restart of something that the machine depends on.
    if (
      sick !== undefined &&
      (phase === "new" || (previous !== null && newlySickIn(previous, sickBefore) !== undefined))
    ) {
      cover("a machine took back the version that had made it unhealthy");
      this.#refuse(held, `its resource "${sick.id}" failed (${sick.detail.split("\n")[0]})`);
    } else if (phase === "new" || run.counts.changed > 0) {
      // The time without contact goes on, or a resource that changes in every run would keep the guard from acting.
      this.saved = { ...this.saved, phase: "applied" };
      this.#isConnectionNew = false;
    }
    if (phase !== "new" || trials === 0) return run;
    return withRemark(run, `version ${held.version} is taken again, since no bolt answered without it either`);
  }

  /** An operator or the bolt wants the refused version tried again. */
  retry(): void {
    this.#enter("new", { trials: 0 });
  }

  #refuse({ version }: HeldPolicy, why: string): void {
    const next = this.saved.isLate
      ? "publish a fix. To retry this version, use vigocli force-push"
      : "publish a fix, or run `vigocli rollout abort`. To retry this version, use vigocli rollout resume or vigocli force-push";
    const cause = `This machine reverted version ${version}, because ${why.slice(0, runLimits.errorBytes / 4)}`;
    this.#enter("refusing", { why: codedLine("POLICY_TAKEN_BACK", `${cause}. Next: ${next}`) });
  }

  #enter(phase: GuardPhase, more: Partial<SavedGuard> = {}): void {
    this.saved = { ...this.saved, phase, unheardMs: 0, ...more };
    this.#failedAt = null;
    this.#isResumed = false;
  }
}

/** The `health` resources that failed in a run, or could not be asked because of another failure. */
function sickIn({ outcomes, counts }: AppliedRun): AppliedRun["outcomes"] {
  if (counts.failed === 0) return [];
  return outcomes.filter(
    ({ id, result, detail }) => id.startsWith("health ") && (result === "failed" || detail.startsWith(dependsOnText)),
  );
}

function newlySickIn(run: AppliedRun, sickBefore: readonly string[]): ResourceOutcome | undefined {
  return sickIn(run).find(({ id }) => !sickBefore.includes(id));
}

function withRemark(run: AppliedRun, detail: string): AppliedRun {
  const remark = { id: "policy", result: "changed", detail } as const;
  const counts = { ...run.counts, changed: Math.min(runLimits.resources, run.counts.changed + 1) };
  return { ...run, counts, outcomes: [remark, ...run.outcomes].slice(0, runLimits.outcomes) };
}

function emptyCatalog(): Catalog {
  const bytes = encodeCatalog([]);
  return { bytes, fingerprint: catalogFingerprint(bytes) };
}
