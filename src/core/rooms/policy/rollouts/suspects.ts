/**
 * Decides what a failure, a silence or a revert of one machine means. Under a strict plan it is a "trouble" at once, which
 * counts against the tolerance. Under a plan with budgets the machine is usually suspect first, and counts against a
 * budget.
 *
 *   a run fails --> suspect --it runs well for a few check-ins--> no suspicion
 *                            --the failure lasts, or is its third--> failed
 *   it reverts  --> suspect --well on the base, and pushed (retries.ts)--> baking --it reverts again--> taken back
 *   it is offline --> suspect --too many are, for too long (silence.ts)--> silent
 *
 * An early machine gets no such grace for its first run, or for silence before the end of its bake (WV-122): too few
 * machines have the version for a budget to tell a bad one from noise.
 */
import { invariant } from "../../../kernel/assert.ts";
import { cover } from "../../../kernel/coverage.ts";
import { secondUs, type Micros } from "../../../kernel/time.ts";
import { budgets } from "../../../policy/plan.ts";
import { quickRepeatsUs } from "../../../fleet-model/quick-repeats.ts";
import type { Scene } from "./rollout.ts";
import type { Suspicion } from "./state.ts";
import {
  awaitRepeat,
  becomeAway,
  becomeFailed,
  becomeSilent,
  beginRefusal,
  failRun,
  loseHealth,
  passRun,
} from "./transitions.ts";
import { failureOf, isAway, refusalOf, troubleOf, type Watch } from "./watch-state.ts";
import { hadFullDisk, isExcused, isExempt, wasHurtEarlier } from "./watch.ts";

/** The characters of a failure that a halt quotes. */
const detailMax = 600;
/** After a bolt's outage, its agents find it within one interval. The rest is for the run that reports a refusal. */
const foundWithin = { checkins: 2, moreUs: 60 * secondUs } as const;

/** The budget that a machine counts against; null if it is not suspect. */
export function suspicionAbout(watch: Watch, scene: Scene): Suspicion | null {
  if (!scene.rollout.hasBudgets || troubleOf(watch) !== null || isExcused(watch, scene)) return null;
  if (isAway(watch)) return "silent";
  // Nothing would tell that an exempt machine has recovered.
  return watch.past.isInDoubt && (refusalOf(watch) !== null || !isExempt(watch)) ? "failed" : null;
}

export function hasLasted(since: Micros | null, { world }: Scene): boolean {
  return since !== null && world.now - since > budgets.lastingCheckins * world.config.checkinUs;
}

/** Checks tend to fail while a machine shuts down. So a failure lasts only if the machine has gone on checking in. */
export function hasFailureLasted(watch: Watch, scene: Scene): boolean {
  const { since: failingSince = null, heardAt } = failureOf(watch) ?? {};
  const heardUs = (heardAt ?? 0) - (failingSince ?? Infinity);
  return hasLasted(failingSince, scene) && heardUs > (budgets.lastingCheckins - 1) * scene.world.config.checkinUs;
}

function turnOfWatch({ wave, isNewcomer }: Watch, { rollout }: Scene): number {
  invariant(wave !== null, "a machine is judged that lacks the candidate");
  return isNewcomer ? rollout.lastWave : wave;
}

function isEarly(watch: Watch, scene: Scene): boolean {
  const { rollout } = scene;
  const wave = turnOfWatch(watch, scene);
  return (
    isFirstWave(scene, wave) ||
    (rollout.version.stage.sizes[wave] ?? 0) < budgets.smallWave ||
    wasHurtEarlier(watch, rollout)
  );
}

/** Waves whose machines were all off have tried nothing. */
function isFirstWave({ room }: Scene, wave: number): boolean {
  const { passed = 0, firstTried = wave } = room.state.progress ?? {};
  return wave <= Math.min(passed, firstTried);
}

/** The machine's last run of the candidate has a new failure. Agents do not report it again, so each round calls this too. */
export function onFailing(scene: Scene, watch: Watch, detail = ""): void {
  const { state } = scene.room;
  if (isExempt(watch)) return loseHealth(state, watch);
  const isBooting = watch.firstBoot === "begun";
  const cause = isBooting && detail === "" ? watch.detail : quotable(detail);
  if (isBooting && isRepeating(watch, scene)) return awaitRepeat(watch, cause);
  failRun(state, watch, scene.world.now, cause);
  const { hasRunWell, spells } = watch.past;
  const isAtOnce = !scene.rollout.hasBudgets || (!hasRunWell && !isBooting && isEarly(watch, scene));
  if (isAtOnce || spells >= budgets.spells || hasFailureLasted(watch, scene)) becomeFailed(state, watch, "failed", "");
}

function isRepeating(watch: Watch, { world: { now, config } }: Scene): boolean {
  return failureOf(watch) === null && now - (watch.appliedAt ?? now) < quickRepeatsUs(config.checkinUs);
}

/** The machine's last run of the candidate has no new failure. */
export function onRunningWell({ room, world }: Scene, watch: Watch): void {
  if (failureOf(watch) !== null) cover("a failure of a machine passed during a rollout");
  passRun(room.state, watch, world.now);
}

/**
 * Whether this bolt's own outage may have made the machine revert (WV-140). An agent that has lost contact goes back on trial, and
 * blames the version if a bolt answers just then. One whose last run has failed has a reason of its own.
 */
export function mayBlameOutage({ room, world }: Scene, watch: Watch): boolean {
  const since = room.machines.listensSince();
  const isJustBack = world.now - since < foundWithin.checkins * world.config.checkinUs + foundWithin.moreUs;
  return isJustBack && (watch.givenAt ?? -Infinity) < since && failureOf(watch) === null;
}

/** The machine says that it does not run the candidate. That counts also if it was failing before, but for a full disk. */
export function onRefusing(scene: Scene, watch: Watch, detail = ""): void {
  const { room, rollout, world } = scene;
  const { hasReached, hasBaked, hasRefused } = watch.past;
  if (hadFullDisk(watch)) return loseHealth(room.state, watch);
  if (refusalOf(watch) === null) {
    const isBakingCanary = rollout.isCanary(watch.standsFor ?? watch.hostname) && !hasBaked;
    const isDoubtful = mayBlameOutage(scene, watch) || (rollout.hasBudgets && hasReached && !isBakingCanary);
    const mayRetry = isDoubtful && !hasRefused && watch.phase.is !== "failed";
    beginRefusal(room.state, watch, mayRetry ? "granted" : "spent", world.now, quotable(detail));
  }
  if (refusalOf(watch)?.retry === "spent") becomeFailed(room.state, watch, "taken-back", quotable(detail));
}

export function hasSilenceBudget(watch: Watch, scene: Scene): boolean {
  if (scene.room.state.roles.unexcused.has(watch.envoy)) return false;
  if (isMovedSubstitute(watch, scene)) return false;
  // A sign-off proves that the version has not cut the machine off. Once a wave has passed, one is no reason to halt.
  if (watch.past.hasLeftWell && !isFirstWave(scene, turnOfWatch(watch, scene))) return scene.rollout.hasBudgets;
  return scene.rollout.hasBudgets && (watch.past.hasBaked || !isEarly(watch, scene));
}

/** The rollout pauses until a substitute has baked, and one that has moved is never lost here. Only a halt ends that wait. */
function isMovedSubstitute({ envoy, standsFor, past }: Watch, { room: { machines } }: Scene): boolean {
  return standsFor !== null && !past.hasBaked && machines.get(envoy) === undefined && !machines.isRemoved(envoy);
}

export function onSilent(scene: Scene, watch: Watch): void {
  const { room, world } = scene;
  if (isExempt(watch) && refusalOf(watch) === null) return loseHealth(room.state, watch);
  becomeAway(room.state, watch, world.now);
  if (watch.phase.is === "away" && !hasSilenceBudget(watch, scene)) becomeSilent(watch);
}

/** A text as a halt has room for it. A long one loses its middle, since the cause of a failure tends to come last. */
export function quotable(text: string): string {
  const characters = Array.from(text);
  if (characters.length <= detailMax) return text;
  return `${characters.slice(0, detailMax / 3).join("")} ... ${characters.slice((-2 * detailMax) / 3).join("")}`;
}
