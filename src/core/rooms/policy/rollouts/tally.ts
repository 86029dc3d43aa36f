/** Goes through this bolt's machines in a rollout: judges those that are watched, and counts all by their waves. */
import type { RolloutMachine } from "../../../fleet-model/rollout.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { reportLimits, type Progress, type ReportedWave } from "../../../protocol/rollout-reports.ts";
import type { CanaryState } from "../../../protocol/rollouts.ts";
import { shortKey } from "../../../roster/rollout-rows.ts";
import type { PausesView } from "../../../protocol/pauses.ts";
import { required } from "../../../kernel/assert.ts";
import { isAwayAndVacant } from "../../who-counts.ts";
import { dropWatch } from "./disk.ts";
import { holdsFinish } from "./first-boots.ts";
import { allBolts, heededBolts, isReporting, progressOf, toleranceOf, turnOf } from "./gate.ts";
import { hurtHere, inheritSilence } from "./hurt.ts";
import { isOverdue, judgeByRecord } from "./judging.ts";
import type { Scene } from "./rollout.ts";
import type { Suspicion, Waiter } from "./state.ts";
import { onSilent, suspicionAbout } from "./suspects.ts";
import { markAwaited } from "./marks.ts";
import { comeBack, miss } from "./transitions.ts";
import { failureOf, isAway, isHealthy, refusalOf, troubleOf, type Watch } from "./watch-state.ts";
import { failsAnew, isAwaited, isBaking, isExcused, isExempt, isInRole } from "./watch.ts";

/** A machine that has left this bolt is silent once no other has had it for so many check-in intervals. */
const missedMax = 4;

type Counts = { -readonly [Name in keyof ReportedWave]: ReportedWave[Name] };

export interface Tally {
  readonly waves: readonly Counts[];
  readonly canaries: Map<Hostname, CanaryState>;
  /** The watches that keep a wave from passing, and those with a trouble that is not excused. */
  readonly baking: Watch[];
  readonly troubled: Watch[];
  readonly suspects: Readonly<Record<Suspicion, Watch[]>>;
  /** The machines that go first, since an earlier candidate has hurt them. */
  hurt: readonly Watch[];
  /** Those removed after their bake, lost or pending. They count nowhere, and no halt for silence stands for them. */
  readonly retired: Watch[];
  /** Whether a first boot holds the finish. */
  isBooting: boolean;
  /** The number of machines whose first run of the candidate is expected, and of those that a resume has named. */
  unapplied: number;
  resumed: number;
  /** The baking machines whose run or report is late. */
  readonly overdue: Hostname[];
  /** For each wave, the online machines whose turn it is. */
  readonly due: readonly EnvoyId[][];
  /** The online newcomers, whose turn comes with the last wave. */
  readonly newcomers: EnvoyId[];
  /** The waves in which it is the turn of an online machine under a freeze that came after the publish. */
  readonly frozen: Set<number>;
  /** Those in which it is the turn of an online machine that keeps a rival of the candidate. */
  readonly disputed: Set<number>;
  /** The machines that have left this bolt, and that it still answers for. */
  readonly asked: EnvoyId[];
  /** The waiters, without those that ran the candidate before a hold. */
  keeping: number;
}

export function tallyOf(scene: Scene): Tally {
  const { room, rollout } = scene;
  const tally: Tally = {
    waves: rollout.plan.waves.map(noCounts),
    canaries: new Map(),
    baking: [],
    troubled: [],
    suspects: { failed: [], silent: [] },
    hurt: [],
    retired: [],
    isBooting: false,
    unapplied: 0,
    resumed: 0,
    newcomers: [],
    overdue: [],
    due: rollout.plan.waves.map(() => []),
    frozen: new Set(),
    disputed: new Set(),
    asked: [],
    keeping: 0,
  };
  const answers = answersOfOthers(scene);
  const pauses = scene.world.pauses();
  for (const watch of room.state.watches.values()) {
    if (watch.wave === null) inheritSilence(scene, watch);
    const { envoy, hostname, wave } = watch;
    if (wave === null) continue;
    if (watch.phase.is === "lost" || room.state.roles.pending.has(envoy)) {
      tally.retired.push(watch);
      continue;
    }
    // A hold hides no failure and no silence, since the version may be why somebody works on the machine.
    const isClean = troubleOf(watch) === null && !isAway(watch) && failureOf(watch) === null;
    if (isClean && pauses.isHeld(envoy)) {
      cover("a machine was held after it had got the candidate");
      // It is judged anew at its first check-in after the hold.
      dropWatch(room.state, watch);
      room.state.waiters.set(envoy, { hostname, role: watch.role, wave, pushedAt: null, deferredAt: null });
      continue;
    }
    const machine = room.machines.get(envoy);
    if (machine !== undefined) judgeByRecord(scene, watch, machine);
    else if (!followDeparted(scene, watch, answers, tally)) continue;
    countWatch(scene, watch, machine, tally);
  }
  for (const [envoy, waiter] of room.state.waiters) countWaiter(scene, envoy, waiter, pauses, tally);
  tally.hurt = hurtHere(scene);
  if (room.state.roles.report !== null) fillPlaces(scene, tally);
  return tally;
}

/** A report speaks of a canary by its place in the STAGE row. The place of a lost one has the state of its substitute. */
function fillPlaces(scene: Scene, { canaries, retired }: Tally): void {
  const { state, machines } = scene.room;
  const set = (place: Hostname, to: CanaryState): void => {
    if (scene.rollout.isCanary(place) && canaries.get(place) !== "healthy") canaries.set(place, to);
  };
  for (const { hostname } of state.roles.vacancies) set(hostname, "waiting");
  for (const watch of state.watches.values()) {
    if (watch.standsFor === null || watch.wave === null) continue;
    const isOver = isExcused(watch, scene) && refusalOf(watch) === null;
    set(watch.standsFor, isOver ? "excused" : canaryState(scene, watch, machines.get(watch.envoy)));
  }
  for (const { envoy, hostname, standsFor, past } of retired) {
    if (state.roles.pending.has(envoy)) set(hostname, "waiting");
    else if (past.hasBaked && past.hasLeftWell) set(standsFor ?? hostname, "healthy");
  }
}

function countWatch(scene: Scene, watch: Watch, machine: RolloutMachine | undefined, tally: Tally): void {
  const counts = required(tally.waves[watch.wave ?? -1], "a watch has a wave that the plan lacks");
  const isTroubled = troubleOf(watch) !== null && !isExcused(watch, scene);
  const suspicion = suspicionAbout(watch, scene);
  // A machine that has left, and that the report has no room to name, would be taken for an unknown one (missing.ts).
  if (machine !== undefined || isTroubled || suspicion !== null || tally.asked.at(-1) === watch.envoy)
    count(counts, watch, suspicion, isTroubled);
  if (isTroubled) tally.troubled.push(watch);
  if (suspicion !== null) tally.suspects[suspicion].push(watch);
  if (scene.orders.excused.has(watch.envoy)) tally.resumed++;
  if (watch.appliedAt === null && watch.firstBoot === null && !isAway(watch) && isBaking(watch, scene))
    tally.unapplied++;
  const holdsWave = isAwaited(watch, scene);
  if (holdsWave) tally.baking.push(watch);
  const isBooting = holdsFinish(watch, scene);
  tally.isBooting ||= isBooting;
  markAwaited(watch, (holdsWave || (isBooting && !isTroubled)) && machine !== undefined, scene.world.now);
  if (isOverdue(watch, scene)) tally.overdue.push(watch.hostname);
  if (scene.rollout.isCanary(watch.hostname)) tally.canaries.set(watch.hostname, canaryState(scene, watch, machine));
}

function countWaiter(scene: Scene, envoy: EnvoyId, waiter: Waiter, pauses: PausesView, tally: Tally): void {
  const { room, rollout } = scene;
  const { hostname, wave, isNewcomer = false } = waiter;
  const machine = room.machines.get(envoy);
  const counts = tally.waves[wave];
  if (machine === undefined || counts === undefined) return void room.state.waiters.delete(envoy);
  const { isOffline, health } = machine;
  const isPaused = pauses.isPaused({ envoy, hostname });
  const holdsWave = !isOffline && !isNewcomer && (!isPaused || isFrozenLater(scene, pauses, envoy, hostname));
  if (!isPaused || health.fingerprint !== rollout.wanted(hostname)) tally.keeping++;
  if (isOffline) counts.off++;
  else if (isPaused) counts.paused = (counts.paused ?? 0) + 1;
  else if (isNewcomer) tally.newcomers.push(envoy);
  else if (scene.world.keepsRival(envoy)) tally.disputed.add(turnOf(scene, hostname, wave));
  else tally.due[turnOf(scene, hostname, wave)]?.push(envoy);
  if (holdsWave && isPaused) tally.frozen.add(turnOf(scene, hostname, wave));
  if (rollout.isCanary(hostname)) tally.canaries.set(hostname, holdsWave ? "waiting" : "unfit");
}

/**
 * Like a bolt that falls silent, a freeze that comes after the publish holds the rollout: left out, its machines would get
 * the version all at once when it ends. The publisher was shown the earlier ones, and their machines are left out.
 */
function isFrozenLater({ rollout }: Scene, pauses: PausesView, envoy: EnvoyId, hostname: Hostname): boolean {
  const freezes = pauses.freezesOf(hostname);
  return freezes.length > 0 && !freezes.some(({ id }) => rollout.leavesOut(id)) && !pauses.isHeld(envoy);
}

function noCounts(): Counts {
  return { given: 0, applied: 0, healthy: 0, failed: 0, silent: 0, off: 0, failingBefore: 0, troubled: 0 };
}

function count(counts: Counts, watch: Watch, suspicion: Suspicion | null, isTroubled: boolean): void {
  const wrong = troubleOf(watch) ?? suspicion;
  counts.given++;
  if (watch.appliedAt !== null) counts.applied++;
  if (isHealthy(watch)) counts.healthy++;
  else if (wrong !== null) counts[wrong === "silent" ? "silent" : "failed"]++;
  else if (isExempt(watch)) counts.failingBefore++;
  if (isTroubled) counts.troubled++;
}

function canaryState(scene: Scene, watch: Watch, machine: RolloutMachine | undefined): CanaryState {
  if (isHealthy(watch)) return "healthy";
  if (troubleOf(watch) !== null) return "troubled";
  // A canary that has baked this catalog for an earlier candidate has a budget for silence, but cannot test this one.
  if (isAway(watch)) return "unfit";
  const isUnwell = machine?.isOffline !== false || (watch.appliedAt !== null && failsAnew(machine, watch, scene));
  return isExempt(watch) && isUnwell ? "unfit" : "baking";
}

interface Answers {
  readonly baking: ReadonlySet<string>;
  readonly judged: ReadonlySet<string>;
}

function answersOfOthers(scene: Scene): Answers {
  const others = allBolts(scene).filter((bolt) => bolt !== scene.world.self);
  const heeded = new Set(heededBolts(scene));
  // A bolt that was given up, and reports no more, would say for ever that a machine bakes.
  const current = others.filter((bolt) => heeded.has(bolt) || isReporting(scene, bolt));
  return {
    baking: new Set(current.flatMap((bolt) => progressOf(scene, bolt)?.baking ?? [])),
    judged: new Set(others.flatMap((bolt) => progressOf(scene, bolt)?.judged ?? [])),
  };
}

/**
 * The bolt that gave a machine the candidate answers for it until the next bolt has judged it, since that one may have
 * passed the wave already (WV-115). Returns whether this bolt still does.
 */
function followDeparted(scene: Scene, watch: Watch, answers: Answers, { asked, retired }: Tally): boolean {
  const { room, rollout, world } = scene;
  const { envoy } = watch;
  const isRemoved = room.machines.isRemoved(envoy);
  const isSettled = isHealthy(watch) || isExempt(watch) || isExcused(watch, scene);
  if (isRemoved && (watch.past.hasBaked || (isSettled && isInRole(watch, rollout)))) {
    retired.push(watch);
    return false;
  }
  if (isSettled || (isRemoved && !rollout.hasBudgets) || answers.judged.has(shortKey(envoy))) {
    dropWatch(room.state, watch);
    return false;
  }
  if (isRemoved) {
    // An autoscaler removes exactly the machines that a version has broken.
    onSilent(scene, watch);
    return true;
  }
  if (asked.length === reportLimits.asked) return true;
  cover("a machine left its bolt before it was judged");
  asked.push(envoy);
  if (answers.baking.has(shortKey(envoy))) comeBack(watch);
  else if (world.now - miss(watch, world.now) > missedMax * world.config.checkinUs) onSilent(scene, watch);
  return true;
}

/** The troubled machines that a report names. A wave that tolerates none needs no names, and a name that a resume has would not count. */
export function namesOfTroubled(scene: Scene, { troubled }: Tally): Pick<Progress, "troubledKeys"> {
  const troubledKeys = troubled
    .filter(({ envoy }) => !scene.orders.excused.has(envoy))
    .flatMap(({ wave, envoy }) => (wave !== null && toleranceOf(scene, wave) > 0 ? { wave, key: shortKey(envoy) } : []))
    .toSorted((a, b) => b.wave - a.wave)
    .slice(0, reportLimits.troubledKeys);
  return troubledKeys.length === 0 ? {} : { troubledKeys };
}

/** What this bolt answers for the machines that other bolts ask for, and for the hurt ones that they wait for. */
export function answersFor(scene: Scene, { hurt }: Tally): Pick<Progress, "baking" | "judged"> {
  const { room, world } = scene;
  const baking: string[] = [];
  const judged: string[] = [];
  for (const bolt of allBolts(scene)) {
    const isOff = isAwayAndVacant(bolt, world);
    for (const envoy of bolt === world.self ? [] : (progressOf(scene, bolt)?.asked ?? [])) {
      const machine = room.machines.get(envoy);
      const watch = room.state.watches.get(envoy);
      // A bolt that runs finds the silence of its machines by itself.
      const isHeir = isOff && (machine ?? watch) !== undefined;
      if (machine?.isOffline !== false && !isHeir) continue;
      const answers = watch !== undefined && watch.wave !== null && isAwaited(watch, scene) ? baking : judged;
      if (answers.length < reportLimits.answers) answers.push(shortKey(envoy));
    }
  }
  return { baking: [...hurt.map(({ envoy }) => shortKey(envoy)), ...baking].slice(0, reportLimits.answers), judged };
}
