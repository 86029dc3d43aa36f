/** Goes through this bolt's machines in a rollout: judges those that are watched, and counts all by their waves. */
import type { Machine } from "../../fleet-model/rollout.ts";
import { isFailing } from "../../fleet-model/run.ts";
import type { EnvoyId } from "../../kernel/id.ts";
import { mark } from "../../kernel/mark.ts";
import type { Hostname } from "../../pattern/hostname.ts";
import { reportLimits, type Progress, type ReportedWave } from "../../protocol/rollout-reports.ts";
import type { CanaryState } from "../../protocol/rollouts.ts";
import { shortKey } from "../../roster/rollout-rows.ts";
import { dropWatch } from "./disk.ts";
import { allBolts, heededBolts, isReporting, progressOf, toleranceOf, turnOf } from "./gate.ts";
import { isBaking, isOverdue, judgeByRecord, setTrouble } from "./judging.ts";
import type { Scene } from "./rollout.ts";
import type { Watch } from "./state.ts";
import type { PausesView } from "../../protocol/pauses.ts";

/** A machine that has left this bolt is silent once no other has had it for so many check-in intervals. */
const missedMax = 4;

type Counts = { -readonly [Name in keyof ReportedWave]: ReportedWave[Name] };

export interface Tally {
  readonly waves: readonly Counts[];
  readonly canaries: Map<Hostname, CanaryState>;
  /** The watches that keep a wave from passing, and those with a trouble that is not excused. */
  readonly baking: Watch[];
  readonly troubled: Watch[];
  /** The baking machines whose good news is late. */
  readonly overdue: Hostname[];
  /** For each wave, the online machines whose turn it is. */
  readonly due: readonly EnvoyId[][];
  /** The waves in which it is the turn of an online machine under a freeze that came after the publish. */
  readonly frozen: Set<number>;
  /** The machines that have left this bolt, and that it still answers for. */
  readonly asked: EnvoyId[];
  /** The waiters, without those that ran the candidate before a hold. */
  keeping: number;
}

export function tallyOf(scene: Scene): Tally {
  const { room, rollout, orders } = scene;
  const tally: Tally = {
    waves: rollout.plan.waves.map(noCounts),
    canaries: new Map(),
    baking: [],
    troubled: [],
    overdue: [],
    due: rollout.plan.waves.map(() => []),
    frozen: new Set(),
    asked: [],
    keeping: 0,
  };
  const answers = answersOfOthers(scene);
  const pauses = scene.world.pauses();
  for (const watch of room.state.watches.values()) {
    const counts = watch.wave === null ? undefined : tally.waves[watch.wave];
    if (counts === undefined) continue;
    if (watch.trouble === null && pauses.isHeld(watch.envoy)) {
      mark("a machine was held after it had got the candidate");
      // It is judged anew at its first check-in after the hold.
      dropWatch(room.state, watch);
      room.state.waiters.set(watch.envoy, {
        hostname: watch.hostname,
        wave: watch.wave ?? 0,
        pushedAt: null,
        deferredAt: null,
      });
      continue;
    }
    const machine = room.machines.get(watch.envoy);
    if (machine !== undefined) judgeByRecord(scene, watch, machine);
    else if (!followDeparted(scene, watch, answers, tally.asked)) continue;
    const isTroubled = watch.trouble !== null && !orders.excused.has(watch.envoy);
    // A machine that has left, and that the report has no room to name, would be taken for an unknown one (missing.ts).
    if (machine !== undefined || isTroubled || tally.asked.at(-1) === watch.envoy) count(counts, watch, isTroubled);
    if (isTroubled) tally.troubled.push(watch);
    const isAwaited = isBaking(watch, scene);
    if (isAwaited) tally.baking.push(watch);
    watch.awaitedSince = isAwaited && machine !== undefined ? (watch.awaitedSince ?? scene.world.now) : null;
    if (isOverdue(watch, scene)) tally.overdue.push(watch.hostname);
    if (rollout.isCanary(watch.hostname)) tally.canaries.set(watch.hostname, canaryState(watch, machine));
  }
  for (const [envoy, { hostname, wave }] of room.state.waiters) {
    const isOffline = room.machines.get(envoy)?.isOffline;
    const counts = tally.waves[wave];
    if (isOffline === undefined || counts === undefined) {
      room.state.waiters.delete(envoy);
      continue;
    }
    const isPaused = pauses.isPaused({ envoy, hostname });
    const isAwaited = !isOffline && (!isPaused || isFrozenLater(scene, pauses, envoy, hostname));
    if (!isPaused || room.machines.get(envoy)?.health.fingerprint !== rollout.wanted(hostname)) tally.keeping++;
    if (isOffline) counts.off++;
    else if (isPaused) counts.paused = (counts.paused ?? 0) + 1;
    else tally.due[turnOf(scene, hostname, wave)]?.push(envoy);
    if (isAwaited && isPaused) tally.frozen.add(turnOf(scene, hostname, wave));
    if (rollout.isCanary(hostname)) tally.canaries.set(hostname, isAwaited ? "waiting" : "unfit");
  }
  return tally;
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

function count(counts: Counts, { appliedAt, isHealthy, trouble, before }: Watch, isTroubled: boolean): void {
  counts.given++;
  if (appliedAt !== null) counts.applied++;
  if (isHealthy) counts.healthy++;
  else if (before === "failing") counts.failingBefore++;
  if (trouble !== null) counts[trouble === "silent" ? "silent" : "failed"]++;
  if (isTroubled) counts.troubled++;
}

function canaryState({ isHealthy, trouble, before, appliedAt }: Watch, machine: Machine | undefined): CanaryState {
  if (isHealthy) return "healthy";
  if (trouble !== null) return "troubled";
  const isUnwell = machine?.isOffline !== false || (appliedAt !== null && isFailing(machine.health.status));
  return before === "failing" && isUnwell ? "unfit" : "baking";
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
function followDeparted(scene: Scene, watch: Watch, answers: Answers, asked: EnvoyId[]): boolean {
  const { room, orders, world } = scene;
  const { envoy } = watch;
  const isSettled = watch.isHealthy || watch.before === "failing" || orders.excused.has(envoy);
  if (isSettled || room.machines.isRemoved(envoy) || answers.judged.has(shortKey(envoy))) {
    dropWatch(room.state, watch);
    return false;
  }
  if (asked.length === reportLimits.asked) return true;
  mark("a machine left its bolt before it was judged");
  asked.push(envoy);
  if (answers.baking.has(shortKey(envoy))) {
    watch.missedSince = null;
    if (watch.trouble === "silent") watch.trouble = null;
  } else if (world.now - (watch.missedSince ??= world.now) > missedMax * world.config.checkinUs) {
    setTrouble(scene, watch, "silent");
  }
  return true;
}

/** The troubled machines that a report names. A wave that tolerates none needs no names. */
export function namesOfTroubled(scene: Scene, { troubled }: Tally): Pick<Progress, "troubledKeys"> {
  const troubledKeys = troubled
    .flatMap(({ wave, envoy }) => (wave !== null && toleranceOf(scene, wave) > 0 ? { wave, key: shortKey(envoy) } : []))
    .toSorted((a, b) => b.wave - a.wave)
    .slice(0, reportLimits.troubledKeys);
  return troubledKeys.length === 0 ? {} : { troubledKeys };
}

/** What this bolt answers for the machines that other bolts ask for. */
export function answersFor(scene: Scene): { readonly baking: readonly string[]; readonly judged: readonly string[] } {
  const { room, world } = scene;
  const asked = allBolts(scene).flatMap((bolt) => (bolt === world.self ? [] : (progressOf(scene, bolt)?.asked ?? [])));
  const baking: string[] = [];
  const judged: string[] = [];
  for (const envoy of asked) {
    if (room.machines.get(envoy)?.isOffline !== false) continue;
    const watch = room.state.watches.get(envoy);
    const answers = watch !== undefined && watch.wave !== null && isBaking(watch, scene) ? baking : judged;
    if (answers.length < reportLimits.answers) answers.push(shortKey(envoy));
  }
  return { baking, judged };
}
