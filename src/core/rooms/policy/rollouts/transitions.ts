/**
 * The changes of a watch's phase (watch-state.ts) and of its faults, each with the case that requires it. Other files
 * decide when one is due. Each asserts where it starts, unless a check-in, a run or another version can cause it anywhere.
 */
import { Bug, invariant, required } from "../../../kernel/assert.ts";
import type { Micros } from "../../../kernel/time.ts";
import { roleOf } from "../../../pattern/ephemeral.ts";
import { learnBase, remember, touch, type Changing, type Pages } from "./marks.ts";
import {
  awaySince,
  failureOf,
  newAttempt,
  noFaults,
  refusalOf,
  troubleOf,
  type Baseline,
  type Failed,
  type Faults,
  type Retry,
  type Watch,
  type WatchPhase,
} from "./watch-state.ts";

/** The phases that can have faults. */
const unproved = ["baking", "away", "silent", "failed"] as const;

/** Asserts that a transition starts in one of these phases. */
function from<Is extends WatchPhase["is"]>({ phase }: Watch, ...some: readonly Is[]): Extract<WatchPhase, { is: Is }> {
  if (!some.some((is) => is === phase.is)) throw new Bug(`a watch is ${phase.is}, and has to be ${some.join(" or ")}`);
  return phase as Extract<WatchPhase, { is: Is }>;
}

function faultsOf(watch: Watch): Faults {
  return { failure: failureOf(watch), refusal: refusalOf(watch) };
}

function setFaults(pages: Pages, watch: Changing, faults: Partial<Faults>): void {
  const before = from(watch, ...unproved);
  const after = (watch.phase = { ...before, ...faults });
  if ((before.failure === null) !== (after.failure === null) || before.refusal?.retry !== after.refusal?.retry)
    touch(pages, watch);
}

/** A failure that goes on keeps its times. */
function failingAt(now: Micros, watch: Watch): Partial<Faults> {
  const { since = null, heardAt = null } = failureOf(watch) ?? {};
  return { failure: { since: since ?? now, heardAt } };
}

function refusing(watch: Watch): NonNullable<Faults["refusal"]> {
  return required(refusalOf(watch), "a machine is to try again what it has not refused");
}

// Catalogs.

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
  if (watch.phase.is === "lost") revive(pages, watch);
  const failure = failureOf(watch);
  if (failure !== null) setFaults(pages, watch, { failure: { ...failure, heardAt: now } });
  watch.hostname = hostname;
  watch.shown = shown;
  watch.missedSince = null;
  watch.unheardOn = null;
  remember(pages, watch, "hasLeftWell", false);
}

/** A fix gives the machine another catalog. The failures of the last one must not count against it, nor its bake for it. */
export function beginAttempt(pages: Pages, watch: Changing, given: string, shown: string): void {
  Object.assign(watch, newAttempt, { given, shown, isSaved: false });
  touch(pages, watch);
}

// The bake.

/** The machine checks in after its bake. Its next run has yet to pass, since an agent runs after its check-in. */
export function becomeProving(watch: Changing, now: Micros): void {
  const { failure, refusal } = from(watch, "baking");
  invariant(failure === null && refusal === null, "a machine is through its bake, and fails");
  watch.phase = { is: "proving", bakedAt: now, pushedAt: null };
}

/** That run has passed too. Whatever an earlier version did to the machine is over. */
export function becomeHealthy(pages: Pages, watch: Changing): void {
  from(watch, "proving");
  watch.phase = { is: "healthy" };
  watch.harmedBy = null;
  watch.hurtBy = null;
  watch.isPassedOver = false;
  remember(pages, watch, "hasBaked", true);
  touch(pages, watch);
}

/** Any bad news takes a machine's health away, even if it was failing before and halts nothing. */
export function loseHealth(pages: Pages, watch: Changing): void {
  if (watch.phase.is === "healthy") touch(pages, watch);
  if (watch.phase.is === "healthy" || watch.phase.is === "proving") watch.phase = newAttempt.phase;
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
  const { past, phase } = watch;
  const isFirst = failureOf(watch) === null;
  if (phase.is === "lost") revive(pages, watch);
  loseHealth(pages, watch);
  setFaults(pages, watch, failingAt(now, watch));
  if (!isFirst) return;
  watch.past = { ...past, isInDoubt: true, spells: past.spells + 1 };
  if (phase.is !== "failed") watch.detail = detail;
}

/** A run has no new failure. After one that had, the bake begins anew, or a version that fails every other run would pass. */
export function passRun(pages: Pages, watch: Changing, now: Micros): void {
  if (failureOf(watch) !== null) {
    watch.appliedAt = now;
    setFaults(pages, watch, { failure: null });
  }
  if (watch.firstBoot === "begun") watch.firstBoot = "passed";
  remember(pages, watch, "hasRunWell", true);
}

/** The failure counts against the tolerance. The first verdict stays: a revert after a failure is not the cause. */
export function becomeFailed(pages: Pages, watch: Changing, how: Failed, detail: string): void {
  if (watch.phase.is === "failed") return;
  watch.phase = { is: "failed", how, awaySince: awaySince(watch), ...faultsOf(watch) };
  if (watch.firstBoot === "begun" && how === "failed") watch.firstBoot = "failed";
  if (detail !== "") watch.detail = detail;
  touch(pages, watch);
}

/** A trouble stops counting: the budget has room for the silence again, or another version judges the machine anew. */
export function liftTrouble(pages: Pages, watch: Changing): void {
  if (from(watch, "silent", "failed").is === "failed") touch(pages, watch);
  const since = awaySince(watch);
  watch.phase = since === null ? { is: "baking", ...faultsOf(watch) } : { is: "away", since, ...faultsOf(watch) };
}

/** The wave is closed over a tolerated machine. If that bakes again, others must not use up its tolerance (WV-120). */
export function passOver(pages: Pages, watch: Changing): void {
  from(watch, "silent", "failed");
  watch.isPassedOver = true;
  touch(pages, watch);
}

// Refusals.

/** The machine's guard has reverted the version. Its bake is void, since it no longer runs what it baked. */
export function beginRefusal(pages: Pages, watch: Changing, retry: Retry, now: Micros, detail: string): void {
  invariant(refusalOf(watch) === null, "a machine begins to refuse what it refuses already");
  failRun(pages, watch, now, detail);
  setFaults(pages, watch, { refusal: { retry, isPushed: false } });
  watch.past = { ...watch.past, hasRefused: true, hasBaked: false };
}

/** The machine waits for its retry. If it fails on the base too, the version may have done harm that has no undo. */
export function awaitRetry(pages: Pages, watch: Changing, isFailing: boolean, now: Micros): void {
  refusing(watch);
  setFaults(pages, watch, isFailing ? failingAt(now, watch) : { failure: null });
}

/** The bolt asks for the retry. Only a refusal that answers this push is a second one. */
export function pushRetry(pages: Pages, watch: Changing): void {
  setFaults(pages, watch, { refusal: { ...refusing(watch), isPushed: true } });
}

/** The machine has refused the push too, or has kept failing on the base (WV-123). */
export function spendRetry(pages: Pages, watch: Changing): void {
  setFaults(pages, watch, { refusal: { ...refusing(watch), retry: "spent" } });
}

/** A resume names a refusing machine. To excuse it would finish a version that is not on it, so it starts over (WV-124). */
export function orderRetry(pages: Pages, watch: Changing, resumes: number): void {
  refusing(watch);
  if (troubleOf(watch) !== null) liftTrouble(pages, watch);
  setFaults(pages, watch, { failure: null, refusal: { retry: "ordered", isPushed: false } });
  watch.past = { ...newAttempt.past, hasRefused: true };
  watch.resumesUsed = resumes;
  watch.restarts = 0;
  watch.detail = "";
  touch(pages, watch);
}

/** The machine runs the candidate again, and has to bake it from the start. */
export function endRefusal(pages: Pages, watch: Changing, now: Micros): void {
  refusing(watch);
  setFaults(pages, watch, noFaults);
  watch.appliedAt = now;
}

// Silence.

/** The machine is offline. Checks tend to fail while a machine shuts down, so such a failure does not age meanwhile. */
export function becomeAway(pages: Pages, watch: Changing, now: Micros): void {
  loseHealth(pages, watch);
  const phase = from(watch, ...unproved);
  const since = awaySince(watch) ?? now;
  const faults = { failure: phase.failure && { since: null, heardAt: null }, refusal: phase.refusal };
  if (phase.is === "failed") watch.phase = { ...phase, ...faults, awaySince: since };
  else watch.phase = { is: phase.is === "silent" ? "silent" : "away", since, ...faults };
}

/** No budget takes the absence, as for a canary that the version may have cut off. A leftover is read back as baking. */
export function becomeSilent(watch: Changing): void {
  from(watch, "away", "baking");
  watch.phase = { is: "silent", since: awaySince(watch), ...faultsOf(watch) };
}

/** The machine is heard again, here or at the bolt to which it has moved. It has to give its proof anew. */
export function comeBack(watch: Changing): void {
  const { phase } = watch;
  if (phase.is === "failed") watch.phase = { ...phase, awaySince: null };
  else if (phase.is === "away" || phase.is === "silent") watch.phase = { is: "baking", ...faultsOf(watch) };
  watch.missedSince = null;
}

/** The machine has left this bolt, and no other says that it has arrived. Returns since when. */
export function miss(watch: Changing, now: Micros): Micros {
  from(watch, ...unproved, "proving");
  return (watch.missedSince ??= now);
}

// Ephemeral machines.

/** The machine signs off while it runs well, which proves that the version has not cut it off. */
export function leaveWell(pages: Pages, watch: Changing): void {
  invariant(troubleOf(watch) === null && failureOf(watch) === null, "a machine that fails has left well");
  remember(pages, watch, "hasLeftWell", true);
}

/** The cloud has ended a machine that ran well. To wait for it would block every later merge. */
export function becomeLost(pages: Pages, watch: Changing): void {
  invariant(watch.phase.is !== "failed" && failureOf(watch) === null, "a failure is excused as a loss");
  watch.phase = { is: "lost" };
  touch(pages, watch);
}

/** A lost machine was only rebooting, or has got no substitute after all. It is judged anew, and its role gets the excuse back. */
export function revive(pages: Pages, watch: Changing): void {
  from(watch, "lost");
  watch.phase = newAttempt.phase;
  touch(pages, watch);
}

/** A new machine gets the candidate in place of the base. */
export function beginFirstBoot(pages: Pages, watch: Changing): void {
  invariant(watch.firstBoot === null && !watch.past.hasRunWell, "a machine has a second first boot");
  watch.firstBoot = "begun";
  touch(pages, watch);
}

/** A first run has failed, perhaps because it was ahead of the user data. Its repeats will not report the same text again. */
export function awaitRepeat(watch: Changing, detail: string): void {
  invariant(watch.firstBoot === "begun" && failureOf(watch) === null, "a failure that counts awaits its repeat");
  watch.detail = detail;
}

/** A first boot fails in resources that fail on the base too, so it says nothing about the version (`isTriedBoot`). */
export function inheritFailures(pages: Pages, watch: Changing, baseline: Baseline): void {
  invariant(watch.firstBoot === "begun" && failureOf(watch) !== null, "a first boot is excused that has not failed");
  learnBase(pages, watch, "failing", baseline);
  setFaults(pages, watch, { failure: null });
  watch.past = { ...watch.past, isInDoubt: false, spells: 0, hasRunWell: true };
  watch.firstBoot = "passed";
}
