/**
 * An agent's work: the policy it holds, whether it is being applied, and the queue of runs to report. Nothing here
 * needs a bolt: a machine without any connection is kept as its last policy says (EV-6).
 *
 *   idle --begin--> applying --applied--> idle        policy or push meanwhile: once more afterwards
 *            applying --its version is withdrawn--> told to end before its next resource
 *            applying --it waits for a file, and a newer catalog is due--> gives way, unreported unless it has failed
 *   a policy that it cannot read --> it goes on with the one it holds, and every run says so (SK-5)
 *   its first run fails --> first-run.ts has it repeated soon
 *   a version in a rollout --> guard.ts may have runs apply the catalog before it
 *   held --its bolt has answered--> idle              after each start
 *        --no answer in time--> idle                  unless the start follows an unfinished run (EV-15)
 */
import { codedLine } from "../kernel/refusal.ts";
import { cover } from "../kernel/coverage.ts";
import { extended } from "../kernel/collections.ts";
import { after, micros, ofMs, toMs, type Micros } from "../kernel/time.ts";
import { Malformed } from "../kernel/bytes.ts";
import {
  isFailing,
  refusalId,
  runLimits,
  statusOfRun,
  withFailure,
  type AppliedRun,
  type AwaitedFile,
  type Run,
  type RunDownload,
  type RunTrigger,
} from "../fleet-model/run.ts";
import { decodeCatalog } from "../policy/codec.ts";
import { signedPause } from "../policy/signing.ts";
import type { AgentBoot, AgentEffect, HeldPolicy, RefusedPolicy, SavedWork } from "./machine.ts";
import { firstRunAfter, firstRunAtStart, type FirstRun } from "./first-run.ts";
import { Guard, guardAfter } from "./guard.ts";
import { untilAnswered } from "./start.ts";
import type { VersionStamp, Served } from "../fleet-model/agent.ts";

type PolicyReply = Extract<Served, { type: "policy" }>;

/** Length of the queue of runs to report; the oldest are dropped (EV-8). */
export const queueMax = 20;

/** A run that still downloads so long after its first wait for a file is shown to the bolt, by one more check-in. */
const shownAfter = ofMs(5_000);

/** What is known of a run since it has first waited for a file. */
interface Waiting {
  /** Undefined between two files. */
  download: RunDownload | undefined;
  /** Null once it has been shown. */
  showAt: Micros | null;
}

/** Shared by all agents with nothing to report. */
const noRuns: readonly Run[] = [];
const noEffects: readonly AgentEffect[] = [];

export class Work {
  /** The end of the machine's holds, or of the wait for an answer that follows them (pauses.ts). */
  pausedUntil: Micros = micros(0);
  hasHold = false;
  /** The machine signs off, so no run begins, and the guard learns nothing from a network that is going down. */
  readonly isLeaving: boolean;
  #policy: HeldPolicy | null;
  #stamp: VersionStamp;
  /** The policy of its bolt, when this agent cannot read it. */
  #refused: RefusedPolicy | null = null;
  #guard: Guard | null = null;
  /** What was saved, if a crash came between the writes of a policy and of its guard; until an answer or a run. */
  #torn: SavedWork | null = null;
  #queue: readonly Run[];
  /** The run reported last. */
  #last: Run | null;
  /** The policy of the run under way. */
  #applying: HeldPolicy | null = null;
  /** Whether that run takes a version back. */
  #isUndoing = false;
  #waiting: Waiting | null = null;
  #isStopping = false;
  /** How that run was told to end early. */
  #ending: "end-run" | "give-way" | null = null;
  /** The trigger of the next run, which begins as soon as none is under way. */
  #trigger: RunTrigger | null = null;
  /** Begin and end of the last run; null before the first. */
  #begunAt: Micros | null = null;
  #endedAt: Micros | null = null;
  /** Null once no quick repeat can follow. */
  #firstRun: FirstRun | null;
  /** If the last run was a quick repeat, the begin of the run that it repeated. Repeats put off no regular run. */
  #repeatedAt: Micros | null = null;
  /**
   * Whether the queue was renumbered in this contact (see `onNoted`). That happens once a contact at most, or a bolt
   * could make the agent report for ever.
   */
  #renumbered = false;
  /** How many runs in a row before this start never finished, because the agent's process ended during them. */
  #unfinished: number;
  /** After a start, runs are held back until this moment, or `untilAnswered`. An answer of the bolt sets it to 0. */
  #heldUntilMs: number;
  readonly #isOnce: boolean;
  #hasAuthors: boolean;

  constructor(
    boot: Pick<AgentBoot, "work" | "unfinished" | "isOnce" | "isSingleRun" | "hasAuthors" | "isLeaving">,
    heldUntilMs: number,
  ) {
    const { work: saved, unfinished, isOnce, hasAuthors } = boot;
    this.isLeaving = boot.isLeaving === true;
    this.#isOnce = isOnce;
    this.#hasAuthors = hasAuthors === true;
    this.#unfinished = unfinished;
    this.#firstRun = firstRunAtStart(boot);
    this.#heldUntilMs = heldUntilMs;
    this.#policy = saved?.policy ?? null;
    this.#stamp = saved?.mark ?? "";
    this.#queue = saved?.queue ?? noRuns;
    this.#last = saved?.last ?? null;
    // A crash, or an agent of an earlier release, may have saved another policy without its guard.
    if (saved?.guard?.fingerprint === this.fingerprint()) this.#guard = new Guard(saved.guard, true);
    else if (saved?.guard !== undefined || saved?.replaced !== undefined) this.#torn = saved;
    this.#dropUnsignedGuard();
  }

  saved(): SavedWork {
    const work = { policy: this.#policy, queue: this.#queue, last: this.#last };
    const stamped = this.#stamp === "" ? work : extended(work, { mark: this.#stamp });
    return this.#guard === null ? stamped : extended(stamped, { guard: this.#guard.saved });
  }

  isApplying(): boolean {
    return this.#applying !== null;
  }

  /** The fingerprint of the catalog; empty without one. */
  fingerprint(): string {
    return this.#policy?.catalog?.fingerprint ?? "";
  }

  /** The stamp of the version that it was last given; empty without one. */
  stamp(): VersionStamp {
    return this.#stamp;
  }

  /** Whether the guard refuses the catalog. */
  isTakenBack(): boolean {
    return this.#takenBack() !== null;
  }

  /** Whether a bolt that judges the machine for a rollout lacks one of its runs. */
  owesReport(): boolean {
    return this.#guard !== null && this.#queue.length > 0;
  }

  /** The number of the run reported last. */
  lastReported(): number {
    return this.#last?.number ?? 0;
  }

  /**
   * Takes the owner's reply to a check-in. `checked` is present while policies are signed, and says whether the agent
   * has refused the signatures. A run of a version that a rollback has withdrawn is told to end.
   */
  onServed(reply: Served): readonly AgentEffect[] {
    if (this.#torn === null) return this.#takeReply(reply);
    const { guard } = this.#torn;
    const mended = this.#guardReplaced(reply);
    const effects = this.#takeReply(reply);
    // The guard was saved and its policy was not, which the bolt has now given again.
    const isAhead = guard?.fingerprint === this.fingerprint() && (guard.phase === "new" || guard.phase === "aborted");
    if (!isAhead || this.#hasAuthors) return [...mended, ...effects];
    this.#guard = new Guard(guard, false);
    return [...effects.filter(({ type }) => type !== "save-work"), this.#keep()];
  }

  /** A signed policy is saved before its guard. After a crash between the two, the guard follows it now. */
  #guardReplaced(reply?: Served): readonly AgentEffect[] {
    const { guard, replaced: held } = this.#torn ?? {};
    this.#torn = null;
    if (held === undefined || this.#policy === null) return noEffects;
    const isOfHeld = guard?.isSigned === true && guard.fingerprint === held?.catalog?.fingerprint;
    this.#guard = guardAfter(isOfHeld ? new Guard(guard, true) : null, {
      held,
      next: this.#policy,
      terms: reply?.guard,
      withdrawn: (reply?.type === "policy" ? reply.withdrawn : undefined) ?? [],
      lastRun: this.#queue.at(-1) ?? this.#last,
      hasAuthors: true,
      // Nothing on the disk vouches for it any more.
      isHeldSigned: false,
    });
    return this.#guard === null ? noEffects : [this.#keep()];
  }

  #takeReply(reply: Served): readonly AgentEffect[] {
    const { checked } = reply;
    this.#hasAuthors = checked !== undefined;
    this.#dropUnsignedGuard();
    if (checked !== undefined && checked.refused !== null) return this.#refuse(checked.refused);
    if (reply.type === "same") return this.#onSameCatalog(reply);
    const effects = this.onPolicy({ version: reply.version, catalog: reply.catalog }, reply.mark, reply);
    return this.#isRunning(reply.withdrawn ?? []) ? [...effects, this.#end("end-run")] : effects;
  }

  /** A later version may give a machine the same catalog, and only another stamp. */
  #onSameCatalog(reply: Served): readonly AgentEffect[] {
    const { mark: stamp = this.#stamp } = reply;
    const hasGuardChanged = this.#guard !== null && this.#guardSameCatalog(this.#guard, reply);
    if (stamp === this.#stamp && !hasGuardChanged) return this.onSame();
    this.#stamp = stamp;
    return [...this.onSame(), this.#keep()];
  }

  /**
   * Ends the guard once the rollout is over, and has a refused version tried again after a push that can know of the
   * refusal. Returns whether the guard has changed. A frozen or held machine would not have heard of an abort, and tries nothing.
   */
  #guardSameCatalog(guard: Guard, reply: Served): boolean {
    const isPushed = reply.push > 0 && !this.hasHold && (reply.pauses?.pauses.length ?? 0) === 0;
    const { saved } = guard;
    if (reply.guard !== undefined) guard.onTerms(reply.guard);
    if (guard.saved.phase === "proven" && reply.guard === undefined) this.#guard = null;
    else if (guard.refusal() !== null && isPushed && this.#last?.refusedPolicy !== undefined) guard.retry();
    return this.#guard?.saved !== saved;
  }

  /** Authors have vouched for nothing that was kept before they were on. */
  #dropUnsignedGuard(): void {
    if (this.#hasAuthors && this.#guard?.saved.isSigned === false) this.#guard = this.#guard.underAuthors();
  }

  /** Tells the guard whether a request was answered. */
  onOutcome(isAnswered: boolean, now: Micros, interval: Micros): readonly AgentEffect[] {
    const guard = this.#guard;
    if (guard === null || this.#policy === null || this.isLeaving) return noEffects;
    // Whoever works on a held machine may take its network down.
    if (!isAnswered && now < this.pausedUntil) return noEffects;
    const { saved } = guard;
    const target = this.#target();
    if (isAnswered) guard.onHeard(this.#policy, this.#isUndoing);
    else guard.onUnheard(now, this.#isOnce ? toMs(interval) : 0);
    if (this.#target() !== target) this.#runAtOnce();
    return guard.saved === saved ? noEffects : [this.#keep()];
  }

  /** Tells the guard that a bolt has answered a download, which may have left no room on the line for check-ins. */
  onDownloading(): readonly AgentEffect[] {
    const guard = this.#guard;
    if (guard === null || this.#isUndoing) return noEffects;
    const { saved } = guard;
    guard.onDownloading();
    return guard.saved === saved ? noEffects : [this.#keep()];
  }

  /** The file that the run under way waits for. */
  download(): RunDownload | undefined {
    return this.#waiting?.download;
  }

  onAwaiting(file: AwaitedFile | null, now: Micros): readonly AgentEffect[] {
    if (this.#applying === null) return noEffects;
    const policyVersion = this.#applying.version;
    const download =
      file === null ? undefined : { ...file, name: file.name.slice(0, runLimits.idBytes), policyVersion };
    this.#waiting = {
      download,
      showAt: this.#waiting === null ? after(now, shownAfter) : this.#waiting.showAt,
    };
    return this.giveWayIfDue(now);
  }

  /** True once in a run, when it has downloaded for a while. */
  wantsDownloadShown(now: Micros): boolean {
    const waiting = this.#ending === null ? this.#waiting : null;
    if (waiting?.download === undefined || now < (waiting.showAt ?? Infinity)) return false;
    waiting.showAt = null;
    return true;
  }

  /** A download that a stop cuts off says nothing against its version, and so must not be reported as a failure. */
  onStopping(now: Micros): readonly AgentEffect[] {
    this.#isStopping = true;
    return this.giveWayIfDue(now);
  }

  /** Ends a run that waits for a file, if the agent stops or another catalog would be applied at once (FI-14). */
  giveWayIfDue(now: Micros): readonly AgentEffect[] {
    if (this.#waiting?.download === undefined || this.#ending !== null || this.#isUndoing) return noEffects;
    const next = now < this.pausedUntil ? null : (this.#target()?.catalog ?? null);
    const isOutdated = next !== null && next.fingerprint !== this.#applying?.catalog?.fingerprint;
    if (!isOutdated && !this.#isStopping) return noEffects;
    cover("a run that waited for a file gave way");
    return [this.#end("give-way")];
  }

  #end(type: "end-run" | "give-way"): AgentEffect {
    this.#ending ??= type;
    return { type };
  }

  /** Whether the guard wants all bolts asked in a row. */
  wantsAllAsked(): boolean {
    return this.#guard?.wantsAllAsked() === true && !this.isLeaving;
  }

  /** Tells the guard that all bolts were asked in vain. */
  onNoneAnswered(): readonly AgentEffect[] {
    const guard = this.#guard;
    if (guard === null || this.#policy === null) return noEffects;
    const { saved } = guard;
    guard.onNoneAnswered();
    if (guard.isTrialDue() && this.#heldUntilMs === untilAnswered) this.#heldUntilMs = 0;
    if (guard.saved === saved) return noEffects;
    this.#runAtOnce();
    const what = guard.isTrialDue()
      ? "no bolt answers, so the version is taken back on trial"
      : "the version was not why no bolt answered, so it is taken again";
    const note = { type: "note", what, detail: `version ${this.#policy.version}` } as const;
    // A run may hang for want of the network.
    return [this.#keep(), note, ...(guard.isTrialDue() && this.isApplying() ? [this.#end("end-run")] : [])];
  }

  /** Whether the guard has to know if the machine can still open a connection. */
  wantsNewConnection(): boolean {
    return this.#guard?.wantsNewConnection() === true;
  }

  /** The longest pause before the next contact that the guard allows. */
  pauseMsMax(): number {
    return this.#guard?.pauseMsMax() ?? Infinity;
  }

  /** The policy that the next run applies. */
  #target(): HeldPolicy | null {
    return this.#guard === null || this.#policy === null ? this.#policy : this.#guard.target(this.#policy);
  }

  /** No pause keeps a new catalog waiting. */
  #runAtOnce(): void {
    this.#begunAt = null;
    if ((this.#target()?.catalog ?? null) !== null) this.requestRun("policy");
  }

  /** Whether the run under way is of one of these versions, and another catalog has taken its place. */
  #isRunning(versions: readonly number[]): boolean {
    const run = this.#applying;
    return run !== null && versions.includes(run.version) && run.catalog?.fingerprint !== this.fingerprint();
  }

  /** Saves a new policy, and applies it at once. One that cannot be read never replaces one that can. */
  onPolicy(policy: HeldPolicy, stamp: VersionStamp = "", reply?: PolicyReply): readonly AgentEffect[] {
    const held = this.#policy;
    if (held !== null && held.catalog !== null && policy.catalog !== null) {
      const read = decodeCatalog(policy.catalog.bytes);
      if (read instanceof Malformed) return this.#refuse(refusalOf(policy.version, held.version, read.message));
    }
    this.#stamp = stamp;
    const isNew = policy.catalog?.fingerprint !== held?.catalog?.fingerprint;
    if (isNew && (this.#guard !== null || reply?.guard !== undefined))
      this.#guard = guardAfter(this.#guard, {
        held,
        next: policy,
        terms: reply?.guard,
        withdrawn: reply?.withdrawn ?? [],
        lastRun: this.#queue.at(-1) ?? this.#last,
        hasAuthors: this.#hasAuthors,
        isHeldSigned: reply?.checked?.wasSigned === true,
      });
    this.#policy = policy;
    if (isNew) this.#runAtOnce();
    return [...this.onSame(), this.#keep()];
  }

  /** The agent can take what its bolt serves, so an earlier refusal is withdrawn, unless it is that of the guard. */
  onSame(): readonly AgentEffect[] {
    const takenBack = this.#takenBack();
    if (takenBack !== null) return this.#refuse(takenBack);
    if (this.#refused === null) return noEffects;
    this.#refused = null;
    return [{ type: "policy-refused", refused: null }];
  }

  /** Keeps the old policy, and requests a run that reports the refusal. */
  #refuse(refused: RefusedPolicy): readonly AgentEffect[] {
    if (this.#refused?.version === refused.version && this.#refused.why === refused.why) return noEffects;
    this.#refused = refused;
    this.requestRun("policy");
    return [{ type: "policy-refused", refused }];
  }

  #takenBack(): RefusedPolicy | null {
    const why = this.#guard?.refusal() ?? null;
    return why === null || this.#policy === null ? null : { version: this.#policy.version, why };
  }

  /** Requests a run. The trigger `push` is not replaced by another one. */
  requestRun(trigger: RunTrigger): void {
    if (this.#trigger !== "push") this.#trigger = trigger;
  }

  /**
   * Lets runs begin after a start, because the bolt has answered and so had its chance to replace the policy. If the
   * agent's process ended during two or more runs in a row, the next run waits as if one had just ended.
   */
  onAnswer(now: Micros): void {
    const wasHeld = this.#heldUntilMs === untilAnswered;
    if (wasHeld && this.#unfinished > 1 && !this.#isOnce) this.#begunAt = this.#endedAt = now;
    this.#heldUntilMs = 0;
  }

  /**
   * With `--once` there is no further contact, so the saved policy is applied even without an answer. The exception is
   * a policy whose last run never finished, since that run may have ended the agent's process.
   */
  onContactEnded(): void {
    if (this.#isOnce && this.#heldUntilMs !== untilAnswered) this.#heldUntilMs = 0;
  }

  /** The moment of the next run, 0 if at once; undefined while one is under way or there is nothing to apply. */
  dueAt(interval: Micros): Micros | undefined {
    const due = this.#dueWithoutHolds(interval, this.#firstRun?.repeatAt ?? Infinity);
    return due !== undefined && due < this.pausedUntil ? this.pausedUntil : due;
  }

  #dueWithoutHolds(interval: Micros, repeatUs: number): Micros | undefined {
    if (this.#applying !== null || (this.#target()?.catalog ?? null) === null) return undefined;
    if (this.#heldUntilMs === untilAnswered || this.isLeaving) return undefined;
    if (this.#heldUntilMs !== 0) return ofMs(this.#heldUntilMs);
    if (this.#begunAt === null || this.#endedAt === null) return 0 as Micros;
    const earliest = this.#hasAuthors ? after(this.#begunAt, signedPause) : (0 as Micros);
    if (this.#trigger !== null) return earliest;
    // There is a pause after a long run, too.
    const rested = after(this.#endedAt, Math.floor((interval * 2) / 3) as Micros);
    const due = after(this.#repeatedAt ?? this.#begunAt, interval);
    return Math.max(Math.min(Math.max(due, rested), repeatUs), earliest) as Micros;
  }

  applyIfDue(now: Micros, interval: Micros): AgentEffect[] {
    const due = this.dueAt(interval);
    if (due === undefined || due > now || this.#policy === null) return [];
    if (this.#torn !== null) return [...this.#guardReplaced(), ...this.applyIfDue(now, interval)];
    const target = this.#target() ?? this.#policy;
    const { catalog, version } = target;
    if (catalog === null) return [];
    const isRepeat = this.#firstRun !== null && now < (this.#dueWithoutHolds(interval, Infinity) ?? 0);
    this.#repeatedAt = isRepeat ? (this.#repeatedAt ?? this.#begunAt) : null;
    const trigger = this.#trigger ?? "interval";
    this.#trigger = null;
    this.#heldUntilMs = 0;
    this.#applying = target;
    this.#begunAt = now;
    const guard = this.#guard?.order(this.#policy);
    this.#isUndoing = guard?.type === "undo";
    const apply = { type: "apply", catalog, version, trigger, unfinished: this.#unfinished + 1 } as const;
    return [guard === undefined ? apply : extended(apply, { guard })];
  }

  /** A run has ended: it is queued when its result is news to the bolt. */
  onApplied(result: AppliedRun, now: Micros): AgentEffect[] {
    const hasGivenWay = this.#ending === "give-way";
    const refused = this.#refused ?? this.#takenBack();
    const guarded = this.#guard?.saved;
    const judged = this.#guard === null || hasGivenWay ? result : this.#guardRun(this.#guard, result);
    const applied = refused === null ? judged : withRefusal(judged, refused);
    this.#applying = this.#waiting = this.#ending = null;
    this.#isUndoing = false;
    this.#unfinished = 0;
    this.#endedAt = now;
    // Whoever has pushed this run waits for the one that takes its place.
    if (hasGivenWay && result.trigger === "push") this.requestRun("push");
    if (hasGivenWay && !isFailing(statusOfRun(result))) return [];
    this.#firstRun &&= firstRunAfter(this.#firstRun, result, guarded !== undefined, now);
    const isNews = isWorthReporting(applied, this.#queue.at(-1) ?? this.#last);
    if (isNews) this.#queue = [...this.#queue, extended(applied, { number: this.#highest() + 1 })].slice(-queueMax);
    if (!isNews && this.#guard?.saved === guarded) return [];
    const takenBack = refused === null ? this.#takenBack() : null;
    if (takenBack === null) return [this.#keep()];
    this.#runAtOnce();
    return [this.#keep(), ...this.#refuse(takenBack)];
  }

  /** Shows the guard a run, unless it has wanted another one since that began. */
  #guardRun(guard: Guard, run: AppliedRun): AppliedRun {
    const held = this.#policy;
    if (held === null || guard.target(held).catalog?.fingerprint !== run.fingerprint) return run;
    if (this.#isUndoing !== (guard.order(held).type === "undo")) return run;
    if (guard.saved.phase === "aborted") this.#guard = null;
    return guard.onApplied(held, run, this.#queue.at(-1) ?? this.#last);
  }

  /** The next run to report. */
  nextReport(): Run | undefined {
    return this.#queue[0];
  }

  /** A contact begins, on a new connection if the guard wanted one. */
  onContact(): void {
    this.#renumbered = false;
    this.#guard?.onNewConnection();
  }

  /** The bolt does not know the run reported last; it is reported again unless there is a newer one. */
  resendLast(): void {
    if (this.#queue.length === 0 && this.#last !== null) this.#queue = [this.#last];
  }

  /**
   * Takes the bolt's acknowledgement of a report. `highest` is the highest run number that the bolt has for this agent.
   * If it is above the reported number, as after the agent's disk was restored, the queue is renumbered above it and
   * reported again. Otherwise the reported run leaves the queue.
   */
  onNoted(highest: number): AgentEffect[] {
    const [first, ...others] = this.#queue;
    if (first === undefined) return [];
    if (highest > first.number && !this.#renumbered) {
      this.#renumbered = true;
      this.#queue = this.#queue.map((run, at) => ({ ...run, number: highest + 1 + at }));
      return [this.#keep()];
    }
    // The acknowledged run was the oldest of a full queue, and has been dropped meanwhile.
    if (highest < first.number) return [];
    this.#last = first;
    this.#queue = others.length === 0 ? noRuns : others;
    return [this.#keep()];
  }

  #highest(): number {
    return Math.max(this.#queue.at(-1)?.number ?? 0, this.#last?.number ?? 0);
  }

  #keep(): AgentEffect {
    return { type: "save-work", work: this.saved() };
  }
}

function refusalOf(version: number, held: number, reason: string): RefusedPolicy {
  const cause = `This vigo cannot read version ${version} of its policy (${reason})`;
  return { version, why: codedLine("POLICY_TOO_NEW", `${cause} and goes on with version ${held}; upgrade it.`) };
}

function withRefusal(applied: AppliedRun, { why, version }: RefusedPolicy): AppliedRun {
  return { ...withFailure(applied, refusalId, why), refusedPolicy: version };
}

/** A run is reported if it is the first, if it or the run before changed something, or if its result differs. */
function isWorthReporting(applied: AppliedRun, before: Run | null): boolean {
  if (before === null || applied.counts.changed > 0 || before.counts.changed > 0) return true;
  // The operator behind a push wants to know why it fails now.
  return (applied.trigger === "push" && applied.counts.failed > 0) || !isSameResult(applied, before);
}

function isSameResult(a: AppliedRun, b: AppliedRun): boolean {
  if (a.fingerprint !== b.fingerprint || a.error !== b.error || a.refusedPolicy !== b.refusedPolicy) return false;
  if (a.counts.failed !== b.counts.failed || a.counts.skipped !== b.counts.skipped) return false;
  if (a.outcomes.length !== b.outcomes.length) return false;
  return a.outcomes.every(({ id, result }, at) => id === b.outcomes[at]?.id && result === b.outcomes[at].result);
}
