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
import { invariant } from "../../kernel/assert.ts";
import { cover } from "../../kernel/coverage.ts";
import type { Micros } from "../../kernel/time.ts";
import { budgets } from "../../policy/plan.ts";
import type { Trouble } from "../../roster/rollout-rows.ts";
import { remember, touch } from "./disk.ts";
import type { Scene } from "./rollout.ts";
import type { Suspicion, Watch } from "./state.ts";
import { isExcused, isExempt, wasHurtEarlier } from "./watch.ts";

/** The characters of a failure that a halt quotes. */
const detailMax = 600;

/** The budget that a machine counts against; null if it is not suspect. */
export function suspicionAbout(watch: Watch, scene: Scene): Suspicion | null {
  if (!scene.rollout.hasBudgets || watch.trouble !== null || isExcused(watch, scene)) return null;
  if (watch.silentSince !== null) return "silent";
  // Nothing would tell that an exempt machine has recovered.
  const { isInDoubt: isSuspect = false, isRefusing = false } = watch.past;
  return isSuspect && (isRefusing || !isExempt(watch)) ? "failed" : null;
}

export function hasLasted(since: Micros | null, { world }: Scene): boolean {
  return since !== null && world.now - since > budgets.lastingCheckins * world.config.checkinUs;
}

/** Checks tend to fail while a machine shuts down. So a failure lasts only if the machine has gone on checking in. */
export function hasFailureLasted({ failingSince, heardAt }: Watch, scene: Scene): boolean {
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
  setUnwell(scene, watch);
  if (isExempt(watch)) return;
  beginSpell(scene, watch, detail);
  const { hasRunWell = false, spells = 0 } = watch.past;
  const isAtOnce = !scene.rollout.hasBudgets || (!hasRunWell && isEarly(watch, scene));
  if (isAtOnce || spells >= budgets.spells || hasFailureLasted(watch, scene)) setTrouble(scene, watch, "failed");
}

function beginSpell({ room, world }: Scene, watch: Watch, detail: string): void {
  watch.failingSince ??= world.now;
  if (watch.past.isFailing === true) return;
  remember(room.state, watch, { isFailing: true, isInDoubt: true, spells: (watch.past.spells ?? 0) + 1 });
  if (!hasFailed(watch)) watch.detail = quotable(detail);
}

/** The machine's last run of the candidate has no new failure. After one that had, its bake begins anew. */
export function onRunningWell({ room, world }: Scene, watch: Watch): void {
  if (watch.past.isFailing === true) {
    cover("a failure of a machine passed during a rollout");
    watch.appliedAt = world.now;
  }
  watch.failingSince = null;
  remember(room.state, watch, { hasRunWell: true, isFailing: false });
}

/** The machine says that it does not run the candidate. That counts also if it was failing before. */
export function onRefusing(scene: Scene, watch: Watch, detail = ""): void {
  const { room, rollout } = scene;
  const { isRefusing = false, hasReached = false, hasBaked = false, retry } = watch.past;
  if (!isRefusing) {
    const isBakingCanary = rollout.isCanary(watch.hostname) && !hasBaked;
    const mayRetry = rollout.hasBudgets && hasReached && retry === undefined && !isBakingCanary && !hasFailed(watch);
    setUnwell(scene, watch);
    beginSpell(scene, watch, detail);
    watch.isRetryPushed = false;
    remember(room.state, watch, { isRefusing: true, hasBaked: false, retry: mayRetry ? "granted" : "spent" });
  }
  if (watch.past.retry === "spent") setTrouble(scene, watch, "taken-back", detail);
}

export function hasSilenceBudget(watch: Watch, scene: Scene): boolean {
  // A sign-off proves that the version has not cut the machine off. Once a wave has passed, one is no reason to halt.
  if (watch.past.hasLeftWell === true && !isFirstWave(scene, turnOfWatch(watch, scene)))
    return scene.rollout.hasBudgets;
  return scene.rollout.hasBudgets && (watch.past.hasBaked === true || !isEarly(watch, scene));
}

export function onSilent(scene: Scene, watch: Watch): void {
  setUnwell(scene, watch);
  if (isExempt(watch) && watch.past.isRefusing !== true) return;
  watch.silentSince ??= scene.world.now;
  watch.failingSince = null;
  if (!hasSilenceBudget(watch, scene)) setTrouble(scene, watch, "silent");
}

export function endSilence(watch: Watch): void {
  watch.silentSince = null;
  if (watch.trouble === "silent") watch.trouble = null;
}

function setUnwell({ room }: Scene, watch: Watch): void {
  if (watch.isHealthy) touch(room.state, watch);
  watch.isHealthy = false;
  watch.bakedAt = null;
}

/**
 * The first trouble stays, unless it is silence. Without a detail, that of the failure which raised the suspicion
 * stays.
 */
export function setTrouble(scene: Scene, watch: Watch, trouble: Trouble, detail = ""): void {
  setUnwell(scene, watch);
  if (hasFailed(watch)) return;
  watch.trouble = trouble;
  if (detail !== "") watch.detail = quotable(detail);
  if (trouble !== "silent") touch(scene.room.state, watch);
}

function hasFailed({ trouble }: Watch): boolean {
  return trouble !== null && trouble !== "silent";
}

/** A text as a halt has room for it. A long one loses its middle, since the cause of a failure tends to come last. */
export function quotable(text: string): string {
  const characters = Array.from(text);
  if (characters.length <= detailMax) return text;
  return `${characters.slice(0, detailMax / 3).join("")} ... ${characters.slice((-2 * detailMax) / 3).join("")}`;
}
