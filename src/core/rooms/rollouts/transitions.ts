/**
 * All changes of a watch (watch-state.ts), each with the case that requires it. Other files decide when one is due. Those
 * that take `pages` may change what is stored, and mark the watch's page for the next write.
 */
import type { Condition } from "../../fleet-model/rollout.ts";
import { invariant } from "../../kernel/assert.ts";
import type { RowId } from "../../kernel/id.ts";
import type { Micros } from "../../kernel/time.ts";
import {
  awaySince,
  isHealthy,
  newAttempt,
  troubleOf,
  type Baseline,
  type Failed,
  type Past,
  type Retry,
  type Standing,
  type Watch,
} from "./watch-state.ts";
import { roleOf } from "../../pattern/ephemeral.ts";
import type { Hostname } from "../../pattern/hostname.ts";

type Changing = { -readonly [Name in keyof Watch]: Watch[Name] };

interface Pages {
  readonly dirtyPages: Set<number>;
}

const baking: Standing = { is: "baking" };

export function touch({ dirtyPages }: Pages, { page }: Watch): void {
  dirtyPages.add(page);
}

function remember<Name extends keyof Past>(pages: Pages, watch: Changing, name: Name, value: Past[Name]): void {
  if (watch.past[name] === value) return;
  watch.past = { ...watch.past, [name]: value };
  touch(pages, watch);
}

function setFailure(pages: Pages, watch: Changing, failure: Watch["failure"]): void {
  if ((watch.failure === null) !== (failure === null)) touch(pages, watch);
  watch.failure = failure;
}

/** A lost machine was only rebooting, or has got no substitute after all. It is judged anew, and its role gets the excuse back. */
export function revive(pages: Pages, watch: Changing): void {
  if (watch.standing.is !== "lost") return;
  watch.standing = baking;
  touch(pages, watch);
}

// Catalogs and versions.

/** The machine checks in. It may have been renamed, and may be back although it had signed off. */
export function checkIn(
  pages: Pages,
  watch: Changing,
  seen: Pick<Watch, "hostname" | "given" | "shown">,
  now: Micros,
): void {
  const { hostname, given, shown } = seen;
  if (watch.given !== given) beginAttempt(pages, watch, given, shown);
  if (watch.shown !== shown || watch.hostname !== hostname) touch(pages, watch);
  if (given !== shown) watch.givenAt = now;
  if (watch.hostname !== hostname) watch.role = roleOf({ envoy: watch.envoy, hostname });
  revive(pages, watch);
  watch.hostname = hostname;
  watch.shown = shown;
  watch.heardAt = now;
  watch.missedSince = null;
  watch.unheardOn = null;
  remember(pages, watch, "hasLeftWell", false);
}

/** A fix gives the machine another catalog. The failures of the last one must not count against it, nor its bake for it. */
export function beginAttempt(pages: Pages, watch: Changing, given: string, shown: string): void {
  Object.assign(watch, newAttempt, { given, shown, isSaved: false });
  touch(pages, watch);
}

/** The write has ended that the machine's check-in waits for (WV-114). */
export function markSaved(watch: Changing): void {
  watch.isSaved = true;
}

/** The wave follows from the catalog and the candidate, and either has changed. */
export function putInWave(watch: Changing, wave: number | null): void {
  watch.wave = wave;
}

/** The machine had the candidate's catalog from an earlier version, and has now run the one that it was given since. */
export function leaveCatalog(pages: Pages, watch: Changing): void {
  watch.shown = watch.given;
  watch.wave = null;
  touch(pages, watch);
}

/** The bolt learns how the machine did on the base. A full disk there must not count against the candidate (WV-108). */
export function learnBase(pages: Pages, watch: Changing, before: Condition, baseline: Baseline | null): void {
  if (watch.before !== before || watch.baseline !== baseline) touch(pages, watch);
  watch.before = before;
  watch.baseline = before === "failing" ? baseline : null;
}

/** A machine that has enrolled during the rollout gets the candidate. A wave that waited for each would never pass. */
export function markNewcomer(watch: Changing): void {
  watch.isNewcomer = true;
}

/** Another candidate replaces the last one. It has its own resumes and canaries, and to it no present machine is new. */
export function followSuccessor(pages: Pages, watch: Changing): void {
  if (troubleOf(watch) !== null || watch.resumesUsed > 0 || watch.isNewcomer || watch.standsFor !== null)
    touch(pages, watch);
  watch.resumesUsed = 0;
  watch.isNewcomer = false;
  watch.standsFor = null;
}

// The bake.

/** The first run of the catalog is known, from its report or, after a restart of the bolt, from the record. */
export function beginBake(watch: Changing, now: Micros): void {
  watch.appliedAt ??= now;
}

/** The machine has reached a bolt on the catalog, so a later revert may be due to an outage and earns a retry. */
export function markReached(pages: Pages, watch: Changing): void {
  remember(pages, watch, "hasReached", true);
}

/** The machine checks in after its bake. Its next run has yet to pass, since an agent runs after its check-in. */
export function becomeProving(watch: Changing, now: Micros): void {
  if (watch.standing.is === "baking") watch.standing = { is: "proving", bakedAt: now };
}

/** The bolt cannot write, and refuses runs. So it proves nothing that no failure was reported. */
export function voidProof(watch: Changing): void {
  if (watch.standing.is === "proving") watch.standing = baking;
}

/** That run has passed too. Whatever an earlier version did to the machine is over. */
export function becomeHealthy(pages: Pages, watch: Changing): void {
  invariant(watch.standing.is === "proving", "a machine becomes healthy without its proof");
  watch.standing = { is: "healthy" };
  watch.harmedBy = null;
  watch.hurtBy = null;
  watch.isPassedOver = false;
  remember(pages, watch, "hasBaked", true);
  touch(pages, watch);
}

/** Any bad news takes a machine's health away, even if it was failing before and halts nothing. */
export function loseHealth(pages: Pages, watch: Changing): void {
  if (isHealthy(watch)) touch(pages, watch);
  if (isHealthy(watch) || watch.standing.is === "proving") watch.standing = baking;
}

/** A later run had to start a service. A reboot explains one such run, and only a whole new bake can show a second. */
export function countRestart(pages: Pages, watch: Changing, now: Micros): void {
  loseHealth(pages, watch);
  watch.restarts++;
  watch.appliedAt = now;
  touch(pages, watch);
}

// Failures.

/** A run has a new failure. Failed runs in a row are one spell, and a halt quotes the first of them. */
export function failRun(pages: Pages, watch: Changing, now: Micros, detail: string): void {
  const { failure, past, standing } = watch;
  revive(pages, watch);
  loseHealth(pages, watch);
  setFailure(pages, watch, { since: failure?.since ?? now });
  if (failure !== null) return;
  watch.past = { ...past, isInDoubt: true, spells: past.spells + 1 };
  if (standing.is !== "failed") watch.detail = detail;
}

/** A run has no new failure. After one that had, the bake begins anew, or a version that fails every other run would pass. */
export function passRun(pages: Pages, watch: Changing, now: Micros): void {
  if (watch.failure !== null) watch.appliedAt = now;
  setFailure(pages, watch, null);
  if (watch.firstBoot === "begun") watch.firstBoot = "passed";
  remember(pages, watch, "hasRunWell", true);
}

/** The machine has run well for a while. If doubt lasted as long as a bake of hours, noise would always be over its budget. */
export function endDoubt(pages: Pages, watch: Changing): void {
  remember(pages, watch, "isInDoubt", false);
}

/** The failure counts against the tolerance. The first verdict stays: a revert after a failure is not the cause. */
export function becomeFailed(pages: Pages, watch: Changing, how: Failed, detail: string): void {
  if (watch.standing.is === "failed") return;
  watch.standing = { is: "failed", how, awaySince: awaySince(watch) };
  if (watch.firstBoot === "begun" && how === "failed") watch.firstBoot = "failed";
  if (detail !== "") watch.detail = detail;
  touch(pages, watch);
}

/** A trouble stops counting: the budget has room for the silence again, or another version judges the machine anew. */
export function liftTrouble(pages: Pages, watch: Changing): void {
  if (troubleOf(watch) === null) return;
  if (watch.standing.is === "failed") touch(pages, watch);
  const since = awaySince(watch);
  watch.standing = since === null ? baking : { is: "away", since };
}

// Refusals.

/** The machine's guard has reverted the version. Its bake is void, since it no longer runs what it baked. */
export function beginRefusal(pages: Pages, watch: Changing, retry: Retry, now: Micros, detail: string): void {
  failRun(pages, watch, now, detail);
  watch.refusal = { retry, isPushed: false };
  watch.past = { ...watch.past, hasRefused: true, hasBaked: false };
  touch(pages, watch);
}

/** The machine waits for its retry. If it fails on the base too, the version may have done harm that has no undo. */
export function awaitRetry(pages: Pages, watch: Changing, isFailing: boolean, now: Micros): void {
  setFailure(pages, watch, isFailing ? { since: watch.failure?.since ?? now } : null);
}

/** The bolt asks for the retry. Only a refusal that answers this push is a second one. */
export function pushRetry(watch: Changing): void {
  invariant(watch.refusal !== null, "a machine is to try again what it has not refused");
  watch.refusal = { ...watch.refusal, isPushed: true };
}

/** The machine has refused the push too, or has kept failing on the base (WV-123). */
export function spendRetry(pages: Pages, watch: Changing): void {
  if (watch.refusal === null || watch.refusal.retry === "spent") return;
  watch.refusal = { ...watch.refusal, retry: "spent" };
  touch(pages, watch);
}

/** A resume names a refusing machine. To excuse it would finish a version that is not on it, so it starts over (WV-124). */
export function orderRetry(pages: Pages, watch: Changing, resumes: number): void {
  liftTrouble(pages, watch);
  watch.refusal = { retry: "ordered", isPushed: false };
  watch.failure = null;
  watch.past = { ...newAttempt.past, hasRefused: true };
  watch.resumesUsed = resumes;
  watch.restarts = 0;
  watch.detail = "";
  touch(pages, watch);
}

/** The machine runs the candidate again, and has to bake it from the start. */
export function endRefusal(pages: Pages, watch: Changing, now: Micros): void {
  if (watch.refusal === null) return;
  watch.refusal = null;
  watch.failure = null;
  watch.appliedAt = now;
  touch(pages, watch);
}

// Silence.

/** The machine is offline. Checks tend to fail while a machine shuts down, so such a failure does not age meanwhile. */
export function becomeAway(pages: Pages, watch: Changing, now: Micros): void {
  loseHealth(pages, watch);
  const { standing } = watch;
  const since = awaySince(watch) ?? now;
  if (standing.is === "failed") watch.standing = { ...standing, awaySince: since };
  else watch.standing = { is: standing.is === "silent" ? "silent" : "away", since };
  watch.failure &&= { since: null };
}

/** No budget takes the absence, as for a canary that the version may have cut off. A failure outranks that. */
export function becomeSilent(watch: Changing): void {
  if (watch.standing.is !== "failed") watch.standing = { is: "silent", since: awaySince(watch) };
}

/** The machine is heard again, here or at the bolt to which it has moved. It has to give its proof anew. */
export function comeBack(watch: Changing): void {
  const { standing } = watch;
  if (standing.is === "failed") watch.standing = { ...standing, awaySince: null };
  else if (standing.is === "away" || standing.is === "silent") watch.standing = baking;
  watch.missedSince = null;
}

/** The machine has left this bolt, and no other says that it has arrived. Returns since when. */
export function miss(watch: Changing, now: Micros): Micros {
  return (watch.missedSince ??= now);
}

// Ephemeral machines.

/** The machine signs off while it runs well, which proves that the version has not cut it off. */
export function leaveWell(pages: Pages, watch: Changing): void {
  remember(pages, watch, "hasLeftWell", true);
}

/** The cloud has ended a machine that ran well. To wait for it would block every later merge. */
export function becomeLost(pages: Pages, watch: Changing): void {
  invariant(watch.standing.is !== "failed" && watch.failure === null, "a failure is excused as a loss");
  watch.standing = { is: "lost" };
  touch(pages, watch);
}

/** The machine takes the place of a lost canary. It is awaited like that one, even if it is its replacement. */
export function standIn(pages: Pages, watch: Changing, lost: Hostname, wave: number): void {
  watch.standsFor = lost;
  watch.wave = wave;
  watch.isNewcomer = false;
  touch(pages, watch);
}

/** A new machine gets the candidate in place of the base. */
export function beginFirstBoot(pages: Pages, watch: Changing): void {
  watch.firstBoot = "begun";
  touch(pages, watch);
}

/** A first run has failed, perhaps because it was ahead of the user data. Its repeats will not report the same text again. */
export function awaitRepeat(watch: Changing, detail: string): void {
  watch.detail = detail;
}

/** A first boot fails in resources that fail on the base too, so it says nothing about the version (`isTriedBoot`). */
export function inheritFailures(pages: Pages, watch: Changing, baseline: Baseline): void {
  learnBase(pages, watch, "failing", baseline);
  watch.failure = null;
  watch.past = { ...watch.past, isInDoubt: false, spells: 0, hasRunWell: true };
  watch.firstBoot = "passed";
}

// What rounds note.

/** The machine halts a candidate, so it gets the next one first (WV-125). */
export function markHurt(pages: Pages, watch: Changing, candidate: RowId): void {
  if (watch.hurtBy === null) touch(pages, watch);
  watch.hurtBy ??= candidate;
}

/** A catalog has harmed the machine although no run failed, as when a service keeps dying. It needs the fix all the same. */
export function markHarmed(pages: Pages, watch: Changing, fingerprint: string): void {
  if (watch.harmedBy !== fingerprint) touch(pages, watch);
  watch.harmedBy = fingerprint;
}

/** A second merge has come before anybody could miss a machine that the first may have cut off. */
export function markUnheard(watch: Changing, replaced: RowId): void {
  watch.unheardOn = replaced;
}

/** The wave is closed over a tolerated machine. If that bakes again, others must not use up its tolerance (WV-120). */
export function passOver(pages: Pages, watch: Changing): void {
  watch.isPassedOver = true;
  touch(pages, watch);
}

/** A machine whose run hangs would hold its wave unnoticed, so the status names one that is awaited for long (WV-119). */
export function markAwaited(watch: Changing, isAwaited: boolean, now: Micros): void {
  watch.awaitedSince = isAwaited ? (watch.awaitedSince ?? now) : null;
}

/** Its download makes progress, so the time in which its run has to end begins again. */
export function markAwaitedAnew(watch: Changing, now: Micros): void {
  if (watch.awaitedSince !== null) watch.awaitedSince = now;
}

/** The bolt asks a watched or waiting machine to check in. It does so once in an interval at most. */
export function markPushed(machine: Pick<Changing, "pushedAt">, now: Micros): void {
  machine.pushedAt = now;
}
