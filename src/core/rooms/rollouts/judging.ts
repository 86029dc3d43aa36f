/**
 * Judges the machines that have the candidate, by their check-ins and runs. Only good news counts.
 *
 *   given --its run is reported--> baking --heard healthy twice after the bake--> healthy
 *   baking, healthy --a run had to start a service--> baking from the start --another had to--> restarting
 *   any --a run fails--> failed        any --it refuses the version--> taken back
 *   any --offline--> silent --heard--> baking, for two more check-ins
 */
import { servedRelease } from "../../authors/served-release.ts";
import type { CheckInDetails, Machine, Offer } from "../../fleet-model/rollout.ts";
import { healthAfter, isFailing, statusOfRun, type Health, type Run } from "../../fleet-model/run.ts";
import type { EnvoyId } from "../../kernel/id.ts";
import { mark } from "../../kernel/mark.ts";
import { signedPause } from "../../policy/signing.ts";
import { secondUs } from "../../kernel/time.ts";
import type { Trouble } from "../../roster/rollout-rows.ts";
import { whyNoWrites } from "../storage.ts";
import { addWatch, touch } from "./disk.ts";
import { wavesOverTolerance } from "./gate.ts";
import { conditionBy, hasLastRun } from "./offer.ts";
import type { Rollout, Scene } from "./rollout.ts";
import type { Watch } from "./state.ts";

/** So many later runs that have to start a service are a trouble. One alone may follow a reboot. */
const restartsMax = 2;
/** Within so many check-in intervals, a machine has sent the reports that it owes, or is offline. */
const doubtedCheckins = 3;
/** The characters of a failure that a halt quotes. */
const detailMax = 600;

/** A machine is overdue after so many check-in intervals, and no sooner than a run with packages may take. */
const overdueAfter = { checkins: 4, leastUs: 300 * secondUs } as const;

/** The wave in which a watched machine is judged: by its catalog, whichever unfinished version brought it (WV-107). */
export function waveOfWatch(rollout: Rollout, { hostname, given, shown }: Watch): number | null {
  const wanted = rollout.wanted(hostname);
  return rollout.changes(hostname) && (given === wanted || shown === wanted) ? rollout.waveOf(hostname) : null;
}

/** Whether a watched machine keeps its wave from passing. A troubled one is counted against the tolerance instead. */
export function isBaking(watch: Watch, { orders }: Scene): boolean {
  return !watch.isHealthy && watch.trouble === null && watch.before !== "failing" && !orders.excused.has(watch.envoy);
}

/** Whether a watched machine is judged, and has no trouble or one that the plan tolerates. */
export function letsWavePass(watch: Watch, scene: Scene): boolean {
  return watch.trouble === null ? !isBaking(watch, scene) : !wavesOverTolerance(scene).includes(watch.wave ?? 0);
}

/** Whether the good news of a machine is late: its run of the candidate does not end, or its reports do not arrive. */
export function isOverdue({ awaitedSince, appliedAt, wave }: Watch, { rollout, world }: Scene): boolean {
  if (awaitedSince === null) return false;
  const dueUs = Math.max(awaitedSince, appliedAt === null ? 0 : appliedAt + rollout.bakeUs(wave ?? 0, world));
  return world.now - dueUs > Math.max(overdueAfter.checkins * world.config.checkinUs, overdueAfter.leastUs);
}

/** Notes what a machine has shown at a check-in, and what it is given. Returns its watch if that is of the candidate. */
export function onCheckIn(scene: Scene, machine: Machine, details: CheckInDetails, offer: Offer): Watch | null {
  const { room, rollout } = scene;
  const { envoy, hostname } = machine;
  const shown = details.fingerprint;
  const given = offer.policy?.fingerprintFor(hostname) ?? shown;
  const isJudged = rollout.changes(hostname) && [given, shown].includes(rollout.wanted(hostname));
  const { before } = offer;
  const known = room.state.watches.get(envoy);
  // A held machine makes no run, so it can speak neither for the version nor against it. But the answer that gives it the
  // candidate also ends its hold, and waits until its watch is on disk.
  if (known === undefined && offer.step !== "record" && (!isJudged || details.holds !== undefined)) return null;
  const watch = known ?? addWatch(room.state, { envoy, hostname, given, shown, before, isHealthy: false });
  const isSame =
    watch.given === given && watch.shown === shown && watch.before === before && watch.hostname === hostname;
  if (!isSame) touch(room.state, watch);
  if (watch.given !== given) beginAnew(watch, given);
  watch.hostname = hostname;
  watch.shown = shown;
  watch.before = before;
  watch.wave = waveOfWatch(rollout, watch);
  watch.missedSince = null;
  if (watch.trouble === "silent") {
    // It may be heard only because somebody has undone the version under the hold.
    if (isHeld(scene, envoy, details)) blame(scene, watch, shown);
    else watch.trouble = null;
  }
  if (watch.wave === null) return null;
  judgeByRecord(scene, watch, machine);
  // Its report may have gone to another bolt, or have named an earlier candidate with the same catalog.
  if (details.isTakenBack && shown === rollout.wanted(hostname)) setTrouble(scene, watch, "taken-back");
  const isWell =
    shown === rollout.wanted(hostname) && hasLastRun(machine, details) && !isFailing(machine.health.status);
  if (isWell && watch.trouble === null && !mayOweReport(scene, watch, machine, details))
    onHeardWell(scene, watch, watch.wave);
  return watch;
}

/**
 * An agent of ab8d57b0 shows no mark, and does not say that it owes reports. It may if it has missed the answer to its last
 * one. A restored or cloned agent looks the same for good, so the doubt ends once the reports would have come.
 */
function mayOweReport({ world }: Scene, { bakedAt }: Watch, { health }: Machine, details: CheckInDetails): boolean {
  if (details.owesReport === true) return true;
  const isBehind = details.mark === undefined && details.reported < health.lastNumber;
  return isBehind && bakedAt !== null && world.now - bakedAt < doubtedCheckins * world.config.checkinUs;
}

/** Whether a machine that checks in has a hold, or is about to be told of one. */
export function isHeld({ world }: Scene, envoy: EnvoyId, { holds }: CheckInDetails): boolean {
  return holds !== undefined || world.pauses().isHeld(envoy);
}

/** Whether a machine that has failed has since run the same catalog well. A run says nothing about silence. */
export function hasRecovered({ trouble, given }: Watch, machine: Machine | undefined): boolean {
  return trouble !== "silent" && machine?.health.fingerprint === given && !isFailing(machine.health.status);
}

function blame({ room }: Scene, watch: Watch, fingerprint: string): void {
  if (watch.harmedBy !== fingerprint) touch(room.state, watch);
  watch.harmedBy = fingerprint;
}

export function beginAnew(watch: Watch, given: string): void {
  Object.assign(watch, { given, isSaved: false, isHealthy: false, appliedAt: null, bakedAt: null });
  Object.assign(watch, { awaitedSince: null, restarts: 0, trouble: null, detail: "", pushedAt: null });
}

function onHeardWell(scene: Scene, watch: Watch, wave: number): void {
  const { room, rollout, world } = scene;
  if (watch.isHealthy || watch.appliedAt === null || world.now < watch.appliedAt + rollout.bakeUs(wave, world)) return;
  watch.bakedAt ??= world.now;
  if (world.now < healthyFrom(scene, watch, wave)) return;
  watch.isHealthy = true;
  delete watch.harmedBy;
  delete watch.isPassedOver;
  touch(room.state, watch);
}

/**
 * From when a check-in makes a machine healthy. An agent runs after its check-in, and reports a run only if it differs.
 * So the first check-in after the bake proves nothing yet: the run that follows it has to pass without a report. An agent
 * that is out of step with its check-ins runs 1.25 intervals after its last run at the latest, and with authors a pause
 * may put that run off.
 */
export function healthyFrom({ rollout, world }: Scene, { appliedAt, bakedAt }: Watch, wave: number): number {
  if (appliedAt === null || bakedAt === null) return Infinity;
  const { checkinUs } = world.config;
  // A version that turns authors off may take over a bake that began under them.
  const pauseUs = [rollout.candidate, rollout.base].some((one) => servedRelease(one)?.isOn) ? signedPause : 0;
  return Math.max(bakedAt + pauseUs + checkinUs / 2, appliedAt + rollout.bakeUs(wave, world) + 1.5 * checkinUs);
}

/** Judges by what the bolt has on record, which also holds after its restart and for a catalog of an earlier candidate. */
export function judgeByRecord(scene: Scene, watch: Watch, { health, isOffline }: Machine): void {
  const hasRun = health.fingerprint === scene.rollout.wanted(watch.hostname);
  if (hasRun) watch.appliedAt ??= scene.world.now;
  // A bolt that cannot write refuses runs, so it proves nothing that none was reported.
  if (whyNoWrites(scene.world) !== null) watch.bakedAt = null;
  if (hasRun && isFailing(health.status)) setTrouble(scene, watch, "failed");
  else if (isOffline) setTrouble(scene, watch, "silent");
}

/** A machine that was failing before has no troubles: it cannot speak against the version. */
export function setTrouble({ room }: Scene, watch: Watch, trouble: Trouble, detail = ""): void {
  if (watch.isHealthy) touch(room.state, watch);
  watch.isHealthy = false;
  watch.bakedAt = null;
  if (watch.before === "failing" || (watch.trouble !== null && watch.trouble !== "silent")) return;
  watch.trouble = trouble;
  watch.detail = quotable(detail);
  if (trouble !== "silent") touch(room.state, watch);
}

/** A text as a halt has room for it. A long one loses its middle, since the cause of a failure tends to come last. */
export function quotable(text: string): string {
  const characters = Array.from(text);
  if (characters.length <= detailMax) return text;
  return `${characters.slice(0, detailMax / 3).join("")} ... ${characters.slice((-2 * detailMax) / 3).join("")}`;
}

/** Judges a run. `before` is the machine's health without it. */
export function onRun(scene: Scene, envoy: EnvoyId, run: Run, before: Health): void {
  const { room, rollout, world } = scene;
  const watch = room.state.watches.get(envoy);
  if (watch === undefined || watch.wave === null) return;
  if (run.refusedPolicy === rollout.version.version) return setTrouble(scene, watch, "taken-back", failureIn(run));
  if (run.fingerprint !== rollout.wanted(watch.hostname)) {
    if (run.fingerprint === watch.given) {
      // It had the candidate's catalog from an earlier version, and has now left it.
      watch.shown = run.fingerprint;
      watch.wave = null;
      return touch(room.state, watch);
    }
    if (watch.appliedAt !== null || run.refusedPolicy !== undefined || !rollout.isOfBase(watch.hostname, run)) return;
    mark("a run of the base was reported after the candidate was given");
    watch.before = conditionBy(healthAfter(before, run));
    return touch(room.state, watch);
  }
  watch.appliedAt ??= world.now;
  if (isFailing(statusOfRun(run))) return setTrouble(scene, watch, "failed", failureIn(run));
  const started = run.outcomes.find(({ id, result }) => result === "changed" && id.startsWith("service "));
  if (started === undefined || before.fingerprint !== run.fingerprint || watch.before !== "well") return;
  if (++watch.restarts >= restartsMax) {
    blame(scene, watch, run.fingerprint);
    return setTrouble(scene, watch, "restarting", `${started.id}: ${started.detail}`);
  }
  Object.assign(watch, { isHealthy: false, appliedAt: world.now, bakedAt: null });
  touch(room.state, watch);
}

function failureIn({ error, outcomes }: Run): string {
  const failure = outcomes.find(({ result }) => result === "failed");
  return error ?? (failure === undefined ? "" : `${failure.id}: ${inOneLine(failure.detail)}`);
}

/** A first line may end with a command to run, which the program's output must not seem to continue. */
function inOneLine(detail: string): string {
  return detail.replace(/^(.*; next: .*)\n/u, "$1; output: ").replaceAll("\n", " ");
}
