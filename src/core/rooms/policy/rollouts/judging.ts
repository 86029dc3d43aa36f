/** Judges the machines that have the candidate, by their check-ins and runs. Silence never counts as health. */
import { servedRelease } from "../../../authors/served-release.ts";
import type { CheckInDetails, RolloutMachine, Offer } from "../../../fleet-model/rollout.ts";
import { refusalId, healthAfter, isFailing, statusOfRun, type Health, type Run } from "../../../fleet-model/run.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { signedPause } from "../../../policy/signing.ts";
import { secondUs, toMs } from "../../../kernel/time.ts";
import { failedIn } from "../../../fleet-model/run-series.ts";
import { whyNoWrites } from "../../storage.ts";
import { addWatch, dropWatch } from "./disk.ts";
import { wavesOverTolerance } from "./gate.ts";
import { conditionBy, hasLastRun, hasRunBase } from "./offer.ts";
import { judgeRefusing } from "./retries.ts";
import type { Scene } from "./rollout.ts";
import { mayBlameOutage, onFailing, onRefusing, onRunningWell, onSilent, quotable } from "./suspects.ts";
import {
  beginBake,
  endDoubt,
  followSuccessor,
  learnBase,
  leaveCatalog,
  markHarmed,
  markReached,
  putInWave,
  touch,
} from "./marks.ts";
import {
  becomeFailed,
  becomeHealthy,
  becomeProving,
  checkIn,
  comeBack,
  countRestart,
  endRefusal,
  liftTrouble,
  loseHealth,
  spendRetry,
} from "./transitions.ts";
import { isHealthy, refusalOf, troubleOf, type Watch } from "./watch-state.ts";
import { areOldFailures, baselineFrom, failsAnew, isBaking, isExempt, isInRole, waveOfWatch } from "./watch.ts";

/** So many later runs that have to start a service are a trouble. One alone may follow a reboot. */
const restartsMax = 2;
/** Within so many check-in intervals, a machine has sent the reports that it owes, or is offline. */
const unconfirmedCheckins = 3;

/** The check-in intervals from the end of a bake until a machine counts as healthy. */
export const proofCheckins = 1.5;
/**
 * A machine is no longer suspect after so many check-in intervals without a failure: the shortest bake, and its proof.
 */
const recoveryCheckins = 2 + proofCheckins;

/** A machine is overdue after so many check-in intervals, and no sooner than a run with packages may take. */
const overdueAfter = { checkins: 4, leastUs: 300 * secondUs } as const;

/** Whether a watched machine is judged, and has no trouble or one that the plan tolerates. */
export function letsWavePass(watch: Watch, scene: Scene): boolean {
  return troubleOf(watch) === null ? !isBaking(watch, scene) : !wavesOverTolerance(scene).includes(watch.wave ?? 0);
}

/** Whether a machine is late to prove healthy: its run of the candidate does not end, or its reports do not arrive. */
export function isOverdue({ awaitedSince, appliedAt, wave }: Watch, { rollout, world }: Scene): boolean {
  if (awaitedSince === null) return false;
  const dueUs = Math.max(awaitedSince, appliedAt === null ? 0 : appliedAt + rollout.bakeUs(wave ?? 0, world));
  return world.now - dueUs > Math.max(overdueAfter.checkins * world.config.checkinUs, overdueAfter.leastUs);
}

/** Notes what a machine has shown at a check-in, and what it is given. Returns its watch if that is of the candidate. */
export function onCheckIn(scene: Scene, machine: RolloutMachine, details: CheckInDetails, offer: Offer): Watch | null {
  const { room, rollout } = scene;
  const { envoy, hostname } = machine;
  const shown = details.fingerprint;
  const known = room.state.watches.get(envoy);
  const given = known?.firstBoot === "failed" ? known.given : (offer.policy?.fingerprintFor(hostname) ?? shown);
  const isJudged = rollout.changes(hostname) && [given, shown].includes(rollout.wanted(hostname));
  const { before } = offer;
  // A held machine makes no run, so it can speak neither for the version nor against it. But the answer that gives it the
  // candidate also ends its hold, and waits until its watch is on disk.
  if (known === undefined && offer.step !== "record" && (!isJudged || details.holds !== undefined)) return null;
  const watch = known ?? addWatch(room.state, { envoy, hostname, given, shown, before, isHealthy: false });
  const isNew = known?.given !== given || known.before !== before;
  const showsBase =
    isNew && before === "failing" && details.isTakenBack === undefined && hasRunBase(scene, machine, details);
  const baseline = showsBase ? baselineFrom(room.machines.failedResources(envoy), machine.health) : watch.baseline;
  learnBase(room.state, watch, before, baseline);
  checkIn(room.state, watch, { hostname, given, shown }, scene.world.now);
  putInWave(watch, waveOfWatch(rollout, watch));
  // It may be heard only because somebody has undone the version under the hold.
  if (watch.phase.is === "silent" && isHeld(scene, envoy, details)) markHarmed(room.state, watch, shown);
  else comeBack(watch);
  if (watch.wave === null) return null;
  judgeByRecord(scene, watch, machine);
  if (shown === rollout.wanted(hostname)) judgeByCheckIn(scene, watch, machine, details);
  return watch;
}

/** Judges a machine that shows the catalog of the candidate. */
function judgeByCheckIn(scene: Scene, watch: Watch, machine: RolloutMachine, details: CheckInDetails): void {
  if (details.isTakenBack) {
    // Its report may have gone to another bolt, or have named an earlier candidate with the same catalog. But runs that
    // are on their way have to come first: one from before the revert would pass for the retry.
    const mayRetry = scene.rollout.hasBudgets || mayBlameOutage(scene, watch);
    if (details.owesReport === undefined || !mayRetry) onRefusing(scene, watch);
    return;
  }
  if (!hasLastRun(machine, details) || mayOweReport(scene, watch, machine, details)) return;
  if (refusalOf(watch) !== null) endRefusal(scene.room.state, watch, scene.world.now);
  markReached(scene.room.state, watch);
  if (troubleOf(watch) === null && !failsAnew(machine, watch, scene)) onHeardWell(scene, watch, watch.wave ?? 0);
}

/**
 * Whether the machine may have a run that it has not reported, which has to be guessed for an agent of ab8d57b0. That
 * release shows no stamp, and does not say that it owes reports. It may owe some if it has missed the answer to its
 * last one. A restored or cloned agent looks the same for good, so the suspicion ends once the reports would have come.
 */
function mayOweReport(
  { world }: Scene,
  { phase }: Watch,
  { health }: RolloutMachine,
  details: CheckInDetails,
): boolean {
  if (details.owesReport === true) return true;
  const isBehind = details.mark === undefined && details.reported < health.lastNumber;
  return isBehind && phase.is === "proving" && world.now - phase.bakedAt < unconfirmedCheckins * world.config.checkinUs;
}

/** Whether a machine that checks in has a hold, or is about to be told of one. */
export function isHeld({ world }: Scene, envoy: EnvoyId, { holds }: CheckInDetails): boolean {
  return holds !== undefined || world.pauses().isHeld(envoy);
}

/** Takes a watch over from the candidate before. What still holds of a failure is found again, but it may have passed. */
export function carryOver(scene: Scene, watch: Watch): void {
  const { room, world } = scene;
  // A loss on the same catalog still counts, or each unrelated merge would let a role lose one more.
  const isOver = watch.phase.is === "lost" ? !isInRole(watch, scene.rollout) : room.machines.isRemoved(watch.envoy);
  if (isOver || watch.firstBoot === "failed") return dropWatch(room.state, watch);
  followSuccessor(room.state, watch);
  putInWave(watch, waveOfWatch(scene.rollout, watch));
  const trouble = troubleOf(watch);
  if (trouble === null || trouble === "restarting") return;
  // The silence of a machine that has another catalog halts nothing, and counts if it is next heard under a hold.
  if (trouble === "silent" && watch.wave === null) return;
  // A held machine makes no run that would show its trouble again.
  if (world.pauses().isHeld(watch.envoy) && !hasRecovered(watch, scene)) return;
  liftTrouble(room.state, watch);
}

/** Whether a machine that has failed has since run the same catalog well. A run says nothing about silence. */
function hasRecovered(watch: Watch, scene: Scene): boolean {
  const machine = scene.room.machines.get(watch.envoy);
  return (
    watch.phase.is !== "silent" && machine?.health.fingerprint === watch.given && !failsAnew(machine, watch, scene)
  );
}

function onHeardWell(scene: Scene, watch: Watch, wave: number): void {
  const { room, rollout, world } = scene;
  if (isHealthy(watch) || watch.appliedAt === null) return;
  if (world.now - watch.appliedAt >= recoveryCheckins * world.config.checkinUs) endDoubt(room.state, watch);
  if (world.now < watch.appliedAt + rollout.bakeUs(wave, world)) return;
  if (watch.phase.is === "baking") becomeProving(watch, world.now);
  if (world.now < healthyFrom(scene, watch, wave)) return;
  becomeHealthy(room.state, watch);
}

/**
 * From when a check-in makes a machine healthy. An agent runs after its check-in, and reports a run only if it differs.
 * So the first check-in after the bake proves nothing yet: the run that follows it has to pass without a report. An agent
 * that is out of step with its check-ins runs 1.25 intervals after its last run at the latest, and with authors a pause
 * may put that run off.
 */
export function healthyFrom({ rollout, world }: Scene, { appliedAt, phase }: Watch, wave: number): number {
  if (appliedAt === null || phase.is !== "proving") return Infinity;
  const { checkinUs } = world.config;
  // A version that turns authors off may take over a bake that began under them.
  const pauseUs = [rollout.candidate, rollout.base].some((one) => servedRelease(one)?.isOn) ? signedPause : 0;
  return Math.max(
    phase.bakedAt + pauseUs + checkinUs / 2,
    appliedAt + rollout.bakeUs(wave, world) + proofCheckins * checkinUs,
  );
}

/** Judges by what the bolt has on record, which also holds after its restart and for a catalog of an earlier candidate. */
export function judgeByRecord(scene: Scene, watch: Watch, machine: RolloutMachine): void {
  const hasRun = machine.health.fingerprint === scene.rollout.wanted(watch.hostname);
  if (hasRun) beginBake(watch, scene.world.now);
  // A bolt that cannot write refuses runs. So it proves nothing that no failure was reported.
  if (watch.phase.is === "proving" && whyNoWrites(scene.world) !== null) loseHealth(scene.room.state, watch);
  if (refusalOf(watch) !== null) judgeRefusing(scene, watch, machine);
  else if (hasRun && failsAnew(machine, watch, scene)) onFailingRecord(scene, watch);
  else if (hasRun && !isHealthy(watch)) onRunningWell(scene, watch);
  if (machine.isOffline) onSilent(scene, watch);
}

/** A machine that runs the candidate and refuses some other version is at odds with its bolts. That is no everyday noise. */
function onFailingRecord(scene: Scene, watch: Watch): void {
  onFailing(scene, watch);
  const isRefusing = scene.room.machines.failedResources(watch.envoy)?.includes(refusalId) === true;
  if (isRefusing && !isExempt(watch)) becomeFailed(scene.room.state, watch, "failed", "");
}

/** Judges a run. `before` is the machine's health without it. */
export function onRun(scene: Scene, envoy: EnvoyId, run: Run, before: Health): void {
  const { room, rollout } = scene;
  const watch = room.state.watches.get(envoy);
  if (watch === undefined || watch.wave === null) return;
  const isRefusedAgain =
    refusalOf(watch)?.isPushed === true && run.trigger === "push" && run.refusedPolicy !== undefined;
  if (isRefusedAgain) spendRetry(room.state, watch);
  if (run.refusedPolicy === rollout.version.version) return onRefusing(scene, watch, failureIn(run));
  if (run.fingerprint === rollout.wanted(watch.hostname)) return onRunOfCandidate(scene, watch, run, before);
  if (run.fingerprint === watch.given) return leaveCatalog(room.state, watch);
  const hasRun = watch.appliedAt !== null || watch.past.hasReached;
  if (hasRun || run.refusedPolicy !== undefined || !rollout.isOfBase(watch.hostname, run)) return;
  cover("a run of the base was reported after the candidate was given");
  const health = healthAfter(before, run);
  learnBase(room.state, watch, conditionBy(health), baselineFrom([...failedIn(run).keys()], health));
  touch(room.state, watch);
}

function onRunOfCandidate(scene: Scene, watch: Watch, run: Run, before: Health): void {
  const { room, rollout, world } = scene;
  if (run.refusedPolicy === undefined && refusalOf(watch) !== null) endRefusal(room.state, watch, world.now);
  beginBake(watch, world.now);
  // A machine that the run has cut off reports it too, but only after its guard has waited and reverted.
  if (watch.givenAt !== null && toMs(world.now) - toMs(watch.givenAt) < rollout.guardMs) markReached(room.state, watch);
  const isOld = watch.baseline !== null && areOldFailures([...failedIn(run).keys()], watch);
  if (isFailing(statusOfRun(run)) && !isOld) return onFailing(scene, watch, failureIn(run, watch.baseline?.failed));
  const isFirst = before.fingerprint !== run.fingerprint || watch.firstBoot === "begun";
  onRunningWell(scene, watch);
  const started = run.outcomes.find(({ id, result }) => result === "changed" && id.startsWith("service "));
  const wasSteady = watch.before === "well" || (watch.baseline?.isDrifting === false && !isExempt(watch));
  if (started === undefined || isFirst || !wasSteady) return;
  if (watch.restarts + 1 < restartsMax) return countRestart(room.state, watch, world.now);
  markHarmed(room.state, watch, run.fingerprint);
  becomeFailed(room.state, watch, "restarting", quotable(`${started.id}: ${started.detail}`));
}

function failureIn({ error, outcomes }: Run, old: readonly string[] = []): string {
  const failure = outcomes.find(({ id, result }) => result === "failed" && !old.includes(id));
  return error ?? (failure === undefined ? "" : `${failure.id}: ${inOneLine(failure.detail)}`);
}

/** A first line may end with a command to run, which the program's output must not seem to continue. */
function inOneLine(detail: string): string {
  return detail.replace(/^(.*; next: .*)\n/u, "$1; output: ").replaceAll("\n", " ");
}
