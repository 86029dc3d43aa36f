/** Tells operators of a rollout, from the rows and reports that this bolt holds. Nothing here changes state. */
import type { StagedVersion, Version, VersionFor } from "../../../fleet-model/rollout.ts";
import { isFailing } from "../../../fleet-model/run.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { secondUs, toMs } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { bakeOf, toleratedIn, type Plan } from "../../../policy/plan.ts";
import type { Progress } from "../../../protocol/rollout-reports.ts";
import type {
  CanaryState,
  HaltReport,
  PlannedWave,
  RolloutBrief,
  RolloutStatus,
  WaveCounts,
  WaveStatus,
} from "../../../protocol/rollouts.ts";
import { nameOf, ownName } from "../../../roster/names.ts";
import { shortKey } from "../../../roster/rollout-rows.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { keyOf, ordersOf, type RecordedHalt } from "../rollout-acts.ts";
import { whyNoWrites } from "../../storage.ts";
import { firstTexts } from "../../../kernel/collections.ts";
import { splitComment } from "../../../protocol/version-comment.ts";
import type { ListedFleet } from "../../../protocol/machines.ts";
import { isFetching } from "./downloading.ts";
import { expectedEndOf } from "./expected-end.ts";
import {
  awaitedBolts,
  heededBolts,
  isBack,
  isReporting,
  overBudget,
  passedByBolt,
  passedWaves,
  progressOf,
  progressOfAll,
  suspectCount,
  unseenCanaries,
  wavesOverTolerance,
} from "./gate.ts";
import { hurtInFleet } from "./hurt.ts";
import { pausingReports, rolesOutcome } from "./roles.ts";
import { isVacant } from "../../who-counts.ts";
import type { Scene } from "./rollout.ts";
import type { RolloutsState } from "./state.ts";

const haltsNamed = 20;
const namedMax = 10;
/** A bolt has so long to hear of a candidate, to fetch it and to report of it. */
const firstReport = { heartbeats: 2, moreUs: 10 * secondUs } as const;

export function briefOf(scene: Scene): RolloutBrief {
  const { rollout, orders, world } = scene;
  const unfit = canariesOf(scene).filter(({ state }) => state === "unfit");
  const holding = holdingBolts(scene);
  // A bolt that was declared dead may live on, and hold the rollout like any other.
  const current = [...new Set([...heededBolts(scene), ...holding.filter((bolt) => isReporting(scene, bolt))])];
  const overdue = current.flatMap((bolt) => progressOf(scene, bolt)?.overdue ?? []);
  const others = holding.filter((bolt) => bolt !== world.self);
  const { state } = scene.room;
  const blocked = holding.filter((bolt) =>
    bolt === world.self
      ? isBlocked(state, world)
      : takesPart(scene, bolt) && state.reports.get(bolt)?.isBlocked === true,
  );
  const fetching = holding.filter((bolt) =>
    bolt === world.self ? isFetching(state, world) : world.links.has(bolt) && state.fetching.has(bolt),
  );
  const ignoring = others.filter((bolt) => takesPart(scene, bolt) && progressOf(scene, bolt)?.ignoresOrder === true);
  const baseLack = world.baseLack();
  const disputing = world.keptRivals().bolts.filter((bolt) => holding.includes(bolt));
  return {
    version: rollout.version.version,
    base: rollout.baseVersion === 0 ? null : rollout.baseVersion,
    ...(baseLack !== null && { lacksBase: true }),
    ...(baseLack?.isFetching === true && { isFetchingBase: true }),
    state: orders.halts.length > 0 ? "halted" : "running",
    wave: presentWave(scene) + 1,
    waveCount: rollout.lastWave + 1,
    startedMs: rollout.version.wallMs,
    halts: orders.halts.slice(0, haltsNamed).map((halt) => haltReport(halt, world)),
    heldBy: namesOf(
      others.filter((bolt) => !takesPart(scene, bolt) && !fetching.includes(bolt)),
      world,
    ).slice(0, namedMax),
    ...(world.isCutOff() && { isCutOff: true }),
    unfitCanaries: unfit.map(({ hostname }) => hostname),
    ...holdingFreezes(scene, current),
    ...(disputing.length > 0 && { disputedOn: namesOf(disputing, world).slice(0, namedMax) }),
    ...(ignoring.length > 0 && { ignoredOn: namesOf(ignoring, world).slice(0, namedMax) }),
    ...(blocked.length > 0 && { blockedOn: namesOf(blocked, world).slice(0, namedMax) }),
    ...(fetching.length > 0 &&
      !isJustBegun(state, world) && { fetchingOn: namesOf(fetching, world).slice(0, namedMax) }),
    ...(overdue.length > 0 && { overdue: overdue.toSorted().slice(0, namedMax) }),
    ...pauseIn(scene),
  };
}

function pauseIn(scene: Scene): Pick<RolloutBrief, "pause"> {
  const why = overBudget(scene) ?? "hurt";
  const machines = why === "hurt" ? hurtInFleet(scene) : suspectCount(scene, why);
  if (scene.orders.halts.length > 0) return {};
  if (machines === 0) return pauseForLosses(scene);
  return { pause: { why, machines, hostnames: firstTexts(scene.room.state.ownSuspects[why], namedMax) } };
}

function pauseForLosses(scene: Scene): Pick<RolloutBrief, "pause"> {
  const reports = pausingReports(scene);
  const machines = reports.reduce((sum, { pausing }) => sum + pausing, 0);
  const hostnames = firstTexts(
    reports.flatMap(({ pausedFor }) => pausedFor),
    namedMax,
  );
  return machines === 0 ? {} : { pause: { why: "silent", machines, hostnames, isForLosses: true } };
}

/**
 * A freeze that has ended here lasts at a bolt whose clock is behind, or that does not accept the order to end it. Reports
 * do not say which freeze holds a bolt, so that bolt is named whichever freezes are in force here.
 */
function holdingFreezes(scene: Scene, bolts: readonly BoltId[]): Pick<RolloutBrief, "frozenBy" | "frozenOn"> {
  const { rollout, world } = scene;
  const frozen = bolts.filter((bolt) => progressOf(scene, bolt)?.isFrozen === true);
  if (frozen.length === 0) return {};
  const freezes = world.pauses().freezes();
  const frozenBy = freezes.map(({ id }) => id).filter((id) => !rollout.leavesOut(id));
  const others = frozen.filter((bolt) => bolt !== world.self && takesPart(scene, bolt));
  return {
    ...(frozenBy.length > 0 && { frozenBy }),
    ...(others.length > 0 && { frozenOn: namesOf(others, world).slice(0, namedMax) }),
  };
}

/** Whether further reports of the candidate can be expected from another bolt. */
function takesPart(scene: Scene, bolt: BoltId): boolean {
  const { room, world } = scene;
  if (progressOf(scene, bolt) !== undefined) return isReporting(scene, bolt);
  return world.links.has(bolt) && isJustBegun(room.state, world);
}

/** Whether the first reports of other bolts may still be on their way to this process. */
export function isJustBegun({ followedAt }: RolloutsState, { now, config }: World): boolean {
  return now - (followedAt ?? now) <= firstReport.heartbeats * config.tier1Us + firstReport.moreUs;
}

/** Whether this bolt can neither judge machines nor report, or keeps machines waiting for a file that it cannot get. */
export function isBlocked(state: RolloutsState, world: PolicyWorld): boolean {
  if (world.rollout === null) return false;
  if (whyNoWrites(world) !== null) return true;
  return state.waiters.size > 0 && world.lacksFile() && !world.isFetchingFiles() && !isJustBegun(state, world);
}

/** The first wave that has not passed, or the last one. A bolt that has restarted remembers what it saw pass. */
export function presentWave(scene: Scene): number {
  const seen = scene.room.state.progress?.passedMs.length ?? 0;
  // Each bolt may have closed a wave before it learned that the troubles of all are too many. The halt outlasts them.
  const halted = scene.orders.halts.map(({ act }) => act.wave);
  const passed = Math.min(passedWaves(scene), ...wavesOverTolerance(scene), ...halted);
  return Math.min(Math.max(passed, seen), scene.rollout.lastWave);
}

export function statusOf(scene: Scene): RolloutStatus {
  const { room, rollout, orders, world } = scene;
  const { version, plan } = rollout;
  const present = presentWave(scene);
  const reports = progressOfAll(scene, heededBolts(scene));
  const counts = summed(reports, plan.waves.length);
  const stateOf = (wave: number): WaveStatus["state"] => {
    if (orders.halts.some(({ act }) => act.wave === wave) || (wave === present && orders.halts.length > 0))
      return "halted";
    if (wave === present) return "running";
    return wave < present ? "passed" : "not begun";
  };
  const away = world.roster.view().members.flatMap(({ id }) => (rollout.isWithout(id, orders) ? id : []));
  const returned = away.filter((bolt) => isBack(scene, bolt));
  const takenBack = takenBackBy(scene);
  const baseRow = world.rollout?.staged.base?.row ?? null;
  const status: RolloutStatus = {
    ...briefOf(scene),
    ...identityOf(version, world),
    ...(baseRow !== null && { baseRow }),
    waves: wavesOf(plan, version, counts, stateOf, room.state.progress?.passedMs ?? [], world),
    canaries: canariesOf(scene),
    waitingFor: namesOf(holdingBolts(scene), world),
    leftOut: namesOf(
      away.filter((bolt) => !returned.includes(bolt) && !isVacant(bolt, world)),
      world,
    ),
    ...(returned.length > 0 && { returned: namesOf(returned, world) }),
    keeping: reports.reduce((sum, { keeping }) => sum + keeping, 0),
    ...(takenBack.length > 0 && { takenBack }),
    ...rolesOutcome(room.state),
  };
  const expectedEndMs = expectedEndOf(status, reports, scene);
  return expectedEndMs === null ? status : { ...status, expectedEndMs };
}

/**
 * The named machines of halts whose last run is of the base again. Such a run has the refusal as a failure, which tells
 * it from the run before the rollout in a fleet that is out of date. An agent that is too old has never had the version.
 */
function takenBackBy({ rollout, orders, world }: Scene): readonly Hostname[] {
  const fleets = world.machines.fleets().flatMap(({ tree }) => tree ?? []);
  const halts = orders.halts.slice(0, haltsNamed).filter(({ act }) => !act.detail.includes("POLICY_TOO_NEW"));
  const named = halts.flatMap(({ act }) => act.machines.slice(0, namedMax).map(({ hostname }) => hostname));
  return [...new Set(named)].filter((hostname) => {
    const rows = fleets.flatMap((fleet) => [...fleet.named(hostname)]);
    return rows.length > 0 && rows.every((row) => isFailing(row.status) && rollout.isOfBase(hostname, row));
  });
}

/** The candidate for a machine that it does not change, or that has run it by its bolt's fleet. Else the base. */
export function versionFor({ rollout }: Scene, hostname: Hostname, fleets: readonly ListedFleet[]): VersionFor {
  const { candidate, base, version } = rollout;
  const wanted = rollout.wanted(hostname);
  const hasRun = fleets.some(({ tree }) =>
    [...(tree?.named(hostname) ?? [])].some(({ fingerprint }) => fingerprint === wanted),
  );
  if (!hasRun && rollout.isLoading) return { policy: null, isLoading: true };
  if (hasRun || wanted === (base?.fingerprintFor(hostname) ?? "")) return { policy: candidate };
  return { policy: base, waitsFor: { version: version.version, wave: rollout.waveOf(hostname) + 1 } };
}

/** The newest rollout among these versions, when none is under way. */
export function endedStatus(
  { progress }: RolloutsState,
  versions: readonly Version[],
  world: PolicyWorld,
): RolloutStatus | null {
  const at = versions.findLastIndex(({ stage }) => stage !== undefined);
  const found = versions[at];
  if (found?.stage === undefined) return null;
  const version = { ...found, stage: found.stage };
  const { stage } = version;
  const { isFinished, halts } = ordersOf(version, world);
  const next = versions[at + 1];
  // It is live, and this bolt is still fetching it.
  if (!isFinished && next === undefined) return null;
  const own = progress?.of === keyOf(version) ? progress : null;
  const plan = next === undefined && world.policy?.digest === version.tree ? world.policy.policy.plan : undefined;
  const waveCount = stage.sizes.length;
  const ended = next?.rollback === undefined ? "superseded" : "aborted";
  return {
    version: version.version,
    base: stage.base?.version ?? null,
    state: isFinished ? "finished" : ended,
    wave: isFinished ? waveCount : Math.min((own?.passedMs.length ?? 0) + 1, waveCount),
    waveCount,
    startedMs: version.wallMs,
    halts: halts.slice(0, haltsNamed).map((halt) => haltReport(halt, world)),
    heldBy: [],
    unfitCanaries: [],
    ...identityOf(version, world),
    waves:
      plan === undefined ? [] : wavesOf(plan, version, own?.final ?? [], () => "passed", own?.passedMs ?? [], world),
    canaries: [],
    waitingFor: [],
    leftOut: [],
    keeping: 0,
    ...own?.finalRoles,
  };
}

function identityOf(
  { row, comment, author }: Version,
  world: World,
): Pick<RolloutStatus, "row" | "comment" | "commit" | "bolt" | "checkinMs"> {
  return {
    row,
    ...splitComment(comment),
    bolt: author === null ? ownName(world) : nameOf(world, author),
    checkinMs: toMs(world.config.checkinUs),
  };
}

/** The counts of several bolts together, for each of `length` waves. */
export function summed(reports: readonly Progress[], length: number): readonly WaveCounts[] {
  return Array.from({ length }, (_, wave) => {
    const sum = (name: keyof WaveCounts): number =>
      reports.reduce((all, { waves }) => all + (waves[wave]?.[name] ?? 0), 0);
    return {
      given: sum("given"),
      applied: sum("applied"),
      healthy: sum("healthy"),
      failed: sum("failed"),
      silent: sum("silent"),
      off: sum("off"),
      failingBefore: sum("failingBefore"),
      ...(sum("paused") > 0 && { paused: sum("paused") }),
    };
  });
}

const nobody: WaveCounts = { given: 0, applied: 0, healthy: 0, failed: 0, silent: 0, off: 0, failingBefore: 0 };

function wavesOf(
  plan: Plan,
  { stage }: StagedVersion,
  counts: readonly WaveCounts[],
  stateOf: (wave: number) => WaveStatus["state"],
  passedMs: readonly number[],
  { config }: World,
): readonly WaveStatus[] {
  return plan.waves.map(({ machines: selects }, wave) => {
    const machines = stage.sizes[wave] ?? 0;
    const bakeMs = bakeOf(plan, wave, toMs(config.checkinUs));
    const planned: PlannedWave = { selects, bakeMs, machines, tolerated: toleratedIn(plan, wave, machines) };
    return { ...planned, ...(counts[wave] ?? nobody), state: stateOf(wave), passedMs: passedMs[wave] ?? null };
  });
}

/** The bolts that have not passed the present wave, or whose report of troubles keeps all waves closed without a halt. */
function holdingBolts(scene: Scene): readonly BoltId[] {
  const wave = presentWave(scene);
  const behind = [...passedByBolt(scene)].flatMap(([bolt, passed]) => (passed <= wave ? bolt : []));
  const over = scene.orders.halts.length > 0 ? [] : wavesOverTolerance(scene);
  const isTroubled = (bolt: BoltId): boolean =>
    over.some((one) => (progressOf(scene, bolt)?.waves[one]?.troubled ?? 0) > 0);
  // A machine that has moved keeps its former bolt from passing while the new one says that it bakes.
  const asked = new Set(behind.flatMap((bolt) => progressOf(scene, bolt)?.asked.map(shortKey) ?? []));
  const isAsked = (bolt: BoltId): boolean => progressOf(scene, bolt)?.baking.some((key) => asked.has(key)) === true;
  return [...new Set([...behind, ...heededBolts(scene).filter((bolt) => isTroubled(bolt) || isAsked(bolt))])];
}

/** A canary that no bolt has is unfit, once all bolts that could have it have reported. A substitute takes its entry. */
function canariesOf(scene: Scene): readonly { readonly hostname: Hostname; readonly state: CanaryState }[] {
  const { rollout, orders } = scene;
  const heeded = new Set(heededBolts(scene));
  const unseen = new Set(unseenCanaries(scene));
  const isComplete = awaitedBolts(scene).every((bolt) => !heeded.has(bolt) || progressOf(scene, bolt) !== undefined);
  const said = new Map<number, CanaryState>();
  for (const bolt of heeded)
    for (const { at, state } of progressOf(scene, bolt)?.canaries ?? [])
      if (!said.has(at) || state !== "unfit") said.set(at, state);
  const { substitutes = [] } = rolesOutcome(scene.room.state);
  return rollout.version.stage.canaries.map((place, at) => {
    const hostname = substitutes.find(({ lost }) => lost === place)?.substitute ?? place;
    if (orders.excusedNames.has(hostname)) return { hostname, state: "excused" };
    if (!unseen.has(place) && said.get(at) !== "troubled") return { hostname, state: "healthy" };
    return { hostname, state: said.get(at) ?? (isComplete ? "unfit" : "waiting") };
  });
}

function haltReport({ author, wallMs, act }: RecordedHalt, world: World): HaltReport {
  const { why, wave, machines, detail } = act;
  const hostnames = machines.slice(0, namedMax).map(({ hostname }) => hostname);
  const bolt = author === null ? ownName(world) : nameOf(world, author);
  return { why, bolt, wallMs, wave: wave + 1, hostnames, machines: machines.length, detail };
}

function namesOf(bolts: readonly BoltId[], world: World): readonly string[] {
  return bolts.map((bolt) => nameOf(world, bolt)).toSorted();
}
