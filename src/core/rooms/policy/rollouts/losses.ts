/**
 * Decides whether an ephemeral machine that is gone speaks against the version that it was given (WV-128).
 *
 * A cloud ends machines all day, but it also ends those that a version has broken. The difference shows in the other
 * machines of the same role (the same token pattern): under a good version most of them finish their bake. So a role
 * has an allowance of losses, which grows with its finished bakes.
 */
import { cover } from "../../../kernel/coverage.ts";
import { budgets } from "../../../policy/plan.ts";
import type { RoleCounts } from "../../../protocol/rollout-roles.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { silencedIn } from "./acts.ts";
import { excuseKnownFailures, isTrialBoot } from "./first-boots.ts";
import { addTo, countRoles, countsOf, ephemeralWatches, isGone, rolesReportOf, runsWell } from "./roles.ts";
import type { Scene } from "./rollout.ts";
import { noRoles, type Roles } from "./state.ts";
import { findSubstitutes, isUnprovedCanary, lacksSubstitute, reviewSubstitutes } from "./substitutes.ts";
import { hasLasted, hasSilenceBudget } from "./suspects.ts";
import { becomeAway, becomeFailed, becomeLost, liftTrouble } from "./transitions.ts";
import { awaySince, isTriedBoot, type Watch } from "./watch-state.ts";
import { failsAnew, isExcused, isExempt, wasHurtEarlier } from "./watch.ts";

/**
 * Under a plan with budgets, each machine that is gone gets a verdict, unless it is held, exempt, excused or was removed
 * after its bake. The first line that fits counts:
 *
 *   the machine that is gone                                       verdict
 *   was at the first boot that tests its role                      pending while it may be rebooting, then unexcused
 *   was failing, or an earlier version hurt it                     usual; unexcused if its role has no finished bake
 *   stood in for a canary that has not proved the version          unexcused
 *   is its role's second lost first boot, and none has passed      unexcused
 *   is within the allowance, and needs no substitute or has one    lost
 *   is within the allowance, and lacks a substitute                pending while one may be booting, then usual
 *   would be within it if the bakes under way were finished        pending
 *   has only just gone, without a sign-off, and has a budget       suspect
 *   is any other                                                   unexcused
 */
type Verdict =
  /** It is excused, and counts no more. */
  | "lost"
  /** It counts nowhere yet, and the rollout pauses until more is known. */
  | "pending"
  /** The rollout pauses, and the machine counts against the budget for silence. */
  | "suspect"
  /** It counts as silent at once, with no budget. */
  | "unexcused"
  /** It is judged like a permanent machine that is offline. */
  | "usual";

/** What the verdicts of one round share. */
interface Round {
  readonly watches: readonly Watch[];
  /** The counts by role. Pending machines count as lost here, so that they use up the allowance. */
  readonly totals: Roles;
  /** The roles that were searched for a substitute in vain. A group that is scaled to zero would be searched for each machine. */
  readonly withoutSubstitute: Set<string | null>;
}

/** The key under which all roles are counted together. */
const allRoles = "*";

/** Begins each round. The tally leaves out the machines that are lost or pending. */
export function judgeRoles(scene: Scene): void {
  const { state } = scene.room;
  const watches = ephemeralWatches(scene);
  excuseKnownFailures(scene, watches);
  reviewSubstitutes(scene, watches);
  state.roles = { ...noRoles(), counts: countRoles(scene, watches) };
  const pausedFor = scene.rollout.hasBudgets ? [...judgeGone(scene, watches), ...findSubstitutes(scene, watches)] : [];
  state.roles.report = rolesReportOf(scene, watches, pausedFor);
}

/** Returns the machines for which the rollout pauses. */
function judgeGone(scene: Scene, watches: readonly Watch[]): readonly Hostname[] {
  const {
    room: { state },
    world,
  } = scene;
  const pauses = world.pauses();
  const totals: Roles = new Map();
  for (const [role, counts] of state.roles.counts) for (const key of [role, allRoles]) addTo(totals, key, counts);
  const round: Round = { watches, totals, withoutSubstitute: new Set() };
  return watches.flatMap((watch) => {
    const { envoy, hostname, role, phase, past } = watch;
    const isJudged = phase.is !== "lost" && phase.is !== "failed" && !isExempt(watch) && !isExcused(watch, scene);
    const isRetired = past.hasBaked && scene.room.machines.isRemoved(envoy);
    if (!isJudged || !isGone(watch, scene) || isRetired || pauses.isHeld(envoy)) return [];
    becomeAway(state, watch, world.now);
    const verdict = isTrialBoot(watch, scene) ? judgeTrialBoot(scene, watch) : verdictOn(scene, watch, round);
    if (verdict === "unexcused") state.roles.unexcused.add(envoy);
    if (verdict !== "lost" && verdict !== "pending") return verdict === "suspect" ? hostname : [];
    for (const key of [role, allRoles]) addTo(totals, key, { lost: 1, vanished: Number(!past.hasLeftWell) });
    if (verdict === "lost") {
      cover("the loss of an ephemeral machine was excused");
      becomeLost(state, watch);
      return [];
    }
    if (watch.phase.is === "silent") liftTrouble(state, watch);
    state.roles.pending.add(envoy);
    return hostname;
  });
}

/** Whether it has been away too briefly to count. One that a halt names never has, although a restart resets the time. */
function hasJustGone(watch: Watch, scene: Scene): boolean {
  return !hasLasted(awaySince(watch), scene) && !silencedIn(scene).has(watch.envoy);
}

/** A run may succeed on a new machine that does not work. The bakes of older machines say nothing about that. */
function isSecondLostBoot(watch: Watch, watches: readonly Watch[], totals: Roles): boolean {
  if (!isTriedBoot(watch) || countsOf(totals, watch.role).booted > 0) return false;
  return watches.some((one) => one.role === watch.role && isTriedBoot(one) && one.phase.is === "lost");
}

/** A first boot may include a reboot. If the machine stays away, the cloud's health check has probably ended it. */
function judgeTrialBoot(scene: Scene, watch: Watch): Verdict {
  const { state, machines } = scene.room;
  if (hasJustGone(watch, scene)) return "pending";
  const machine = machines.get(watch.envoy);
  if (machine !== undefined && failsAnew(machine, watch, scene)) becomeFailed(state, watch, "failed", "");
  return "unexcused";
}

function verdictOn(scene: Scene, watch: Watch, { watches, totals, withoutSubstitute }: Round): Verdict {
  // A failure is never excused as a loss. Where it is all that a role has shown, no budget takes it either.
  if (!runsWell(watch, scene) || wasHurtEarlier(watch, scene.rollout))
    return countsOf(totals, watch.role).baked === 0 ? "unexcused" : "usual";
  if (watch.standsFor !== null && isUnprovedCanary(scene, watch.standsFor)) return "unexcused";
  if (isSecondLostBoot(watch, watches, totals)) return "unexcused";
  const isRecent = hasJustGone(watch, scene);
  if (isWithinAllowance(watch, totals, ({ baked }) => baked)) {
    if (!withoutSubstitute.has(watch.role) && !lacksSubstitute(scene, watch, watches)) return "lost";
    if (countsOf(totals, watch.role).baked === 0) withoutSubstitute.add(watch.role);
    // Its replacement may be booting. If none comes, nothing says that the version was not the cause.
    return isRecent ? "pending" : "usual";
  }
  // In a large group, several machines go before the first bakes can have ended.
  if (isWithinAllowance(watch, totals, ({ baked, baking }) => baked + baking)) return "pending";
  const mayBeRebooting = isRecent && !watch.past.hasLeftWell && hasSilenceBudget(watch, scene);
  return mayBeRebooting ? "suspect" : "unexcused";
}

/**
 * Whether the role may lose one more machine: the first is free, and each further one needs `bakesPerLoss` bakes. A
 * machine that vanishes without a sign-off looks like a broken one, so it needs more. Those are counted across all
 * roles as well, or a version could power off one machine in each of many small groups.
 */
function isWithinAllowance({ role, past }: Watch, totals: Roles, bakesOf: (counts: RoleCounts) => number): boolean {
  const own = countsOf(totals, role);
  const { signedOff, vanished } = budgets.bakesPerLoss;
  if (own.lost * signedOff > bakesOf(own)) return false;
  return past.hasLeftWell || [own, countsOf(totals, allRoles)].every((one) => one.vanished * vanished <= bakesOf(one));
}
