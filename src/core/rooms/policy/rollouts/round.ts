/**
 * A round is the regular work of a bolt in a rollout. It counts the machines, closes the wave if none of them is due or
 * baking, sets the pace, tells the other bolts, and writes a halt, a lapse or the finish. One is made every few seconds,
 * and soon after anything that may change its outcome.
 */
import { required } from "../../../kernel/assert.ts";
import { firstTexts } from "../../../kernel/collections.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { micros, ofMs, secondUs, type Micros } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { reportLimits, type Progress } from "../../../protocol/rollout-reports.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import { shortKey } from "../../../roster/rollout-rows.ts";
import type { World } from "../../context.ts";
import { whyGone } from "../../spanner/gone-bolts.ts";
import { actIfDue } from "./acts.ts";
import { lastBakeOf } from "./expected-end.ts";
import { allBolts, awaitedBolts, openWaves, passedByBolt, passedWaves, progressOfAll } from "./gate.ts";
import { followAwayBolts } from "./heirs.ts";
import { noteHurt, waitsForHurt } from "./hurt.ts";
import { healthyFrom } from "./judging.ts";
import { judgeRoles } from "./losses.ts";
import { lowestMissing } from "./missing.ts";
import { canGive } from "./offer.ts";
import { askForReports, tellIfNew } from "./reports.ts";
import { pushRetries } from "./retries.ts";
import { pausingReports } from "./roles.ts";
import type { Scene } from "./rollout.ts";
import { applySilenceBudget, silentWithinBudget } from "./silence.ts";
import type { RolloutsContext, RolloutsState, SavedProgress } from "./state.ts";
import { answersFor, namesOfTroubled, tallyOf, type Tally } from "./tally.ts";
import { markPushed } from "./marks.ts";
import { passOver } from "./transitions.ts";
import type { Watch } from "./watch-state.ts";
import { roleOf } from "../../../pattern/ephemeral.ts";

/** The machines that are sorted into waves in one step, for each of which two catalogs may have to be made. */
const sortedMax = 200;
const pushesMax = 500;
const pushTimeout = ofMs(2_000);
/** A round takes about a microsecond for each machine. This pause for each keeps rounds to a small part of the time. */
const restUs = 10;
const restMinUs = 50_000;

/**
 * Brings `roundAt` forward, but no nearer to `lastRoundAt` than `restOf(state)`. The cost of a round grows with
 * `watches` and `waiters`, so one for every event would leave no time for check-ins.
 */
export function roundSoon(state: RolloutsState, { now }: World): void {
  const at = Math.max(now, (state.lastRoundAt ?? 0) + restOf(state));
  if (state.roundAt === null || at < state.roundAt) state.roundAt = micros(at);
}

function restOf({ watches, waiters }: RolloutsState): number {
  return Math.max(restMinUs, restUs * (watches.size + waiters.size));
}

export function makeRound(scene: Scene, ctx: RolloutsContext): void {
  const { room, rollout, world } = scene;
  const { state } = room;
  if (rollout.isLoading) return;
  if (!sortSome(scene)) {
    state.roundAt = micros(world.now + 1);
    return;
  }
  state.lastRoundAt = world.now;
  const usual = Math.min(world.config.checkinUs / 10, 10 * secondUs);
  state.roundAt = micros(Math.ceil(world.now + Math.max(usual, restOf(state))));
  const progress = required(state.progress, "a rollout is followed without its progress");
  followAwayBolts(scene);
  noteReturns(scene, progress);
  judgeRoles(scene);
  let tally = countMachines(scene, progress);
  if (applySilenceBudget(scene, tally)) tally = countMachines(scene, progress);
  noteHurt(scene, tally.troubled, tally.suspects.failed);
  while (mayClose(scene, progress.passed, tally)) {
    for (const watch of tally.troubled) if (watch.wave === progress.passed) passOver(state, watch);
    progress.passed++;
    state.isProgressDirty = true;
    setOwn(scene, progress, tally);
  }
  pushMachines(scene, setPace(scene, progress, tally), tally, ctx);
  noteNews(scene, progress, ctx);
  actIfDue(scene, tally.troubled, [...tally.retired, ...silentWithinBudget(scene, tally)], ctx);
  pushRetries(scene, tally.baking, ctx);
  tellIfNew(scene);
  askForReports(scene, ctx);
}

function countMachines(scene: Scene, progress: SavedProgress): Tally {
  const { state } = scene.room;
  const tally = tallyOf(scene);
  const { suspects, hurt, resumed } = tally;
  const names = (watches: readonly Watch[]): Hostname[] => watches.map(({ hostname }) => hostname);
  state.ownSuspects = { failed: names(suspects.failed), silent: names(suspects.silent), hurt: names(hurt), resumed };
  state.lastBakeFrom = lastBakeOf(tally.baking, scene.world.now);
  noteHealthyCanaries(state, progress, tally);
  setOwn(scene, progress, tally);
  noteFirstTried(scene, progress);
  return tally;
}

/** That stays true when the machines of the wave are retired. */
function noteFirstTried(scene: Scene, progress: SavedProgress): void {
  for (const { waves } of progressOfAll(scene, allBolts(scene))) {
    const wave = waves.findIndex(({ given }) => given > 0);
    if (wave < 0 || wave >= (progress.firstTried ?? Infinity)) continue;
    progress.firstTried = wave;
    scene.room.state.isProgressDirty = true;
  }
}

/** Returns whether all served machines are in their waves. */
function sortSome(scene: Scene): boolean {
  const { state, machines } = scene.room;
  for (const envoy of state.unsorted.splice(-limitOf(scene.world.config, "envoy-page", sortedMax))) {
    const machine = machines.get(envoy);
    if (machine !== undefined && (state.watches.get(envoy)?.wave ?? null) === null)
      addWaiter(scene, envoy, machine.hostname);
  }
  return state.unsorted.length === 0;
}

export function addWaiter({ room, rollout }: Scene, envoy: EnvoyId, hostname: Hostname): void {
  const { waiters } = room.state;
  if (waiters.get(envoy)?.hostname === hostname) return;
  if (rollout.changes(hostname))
    waiters.set(envoy, {
      hostname,
      role: roleOf({ envoy, hostname }),
      wave: rollout.waveOf(hostname),
      pushedAt: null,
      deferredAt: null,
    });
  else waiters.delete(envoy);
}

/** A canary that was found healthy still counts as such after it leaves this bolt. */
function noteHealthyCanaries(state: RolloutsState, { witnessed }: SavedProgress, { canaries }: Tally): void {
  for (const [hostname, canary] of canaries) {
    if (canary !== "healthy" || witnessed.includes(hostname)) continue;
    witnessed.push(hostname);
    state.isProgressDirty = true;
  }
  for (const hostname of witnessed) if (canaries.get(hostname) !== "troubled") canaries.set(hostname, "healthy");
}

/** Reports are not stored, and a bolt that has come back may be out of reach when this one starts again. */
function noteReturns(scene: Scene, progress: SavedProgress): void {
  const { room, rollout, orders, world } = scene;
  const { returned = [] } = progress;
  const added = awaitedBolts(scene).filter(
    (bolt) => bolt !== world.self && rollout.isWithout(bolt, orders) && !returned.includes(bolt),
  );
  if (added.length === 0) return;
  progress.returned = [...returned, ...added];
  room.state.isProgressDirty = true;
}

function lowestWave(watches: readonly Watch[]): number {
  return watches.reduce((lowest, { wave }) => Math.min(lowest, wave ?? lowest), Infinity);
}

function isPausing({ room }: Scene): boolean {
  return (room.state.roles.report?.pausing ?? 0) > 0;
}

function mayClose(scene: Scene, wave: number, tally: Tally): boolean {
  return (
    tally.due[wave]?.length === 0 &&
    !tally.frozen.has(wave) &&
    !tally.disputed.has(wave) &&
    tally.hurt.length === 0 &&
    !isPausing(scene) &&
    lowestWave(tally.baking) > wave &&
    openWaves(scene) > wave
  );
}

/**
 * The closed waves that this bolt stands by. A tolerated machine that bakes again no longer counts against the tolerance,
 * so other bolts could use that up a second time. It holds its wave instead, unless that has passed at all bolts (WV-120).
 * And a machine that has reverted holds the last wave until it has baked again, or is tolerated (WV-124). So do a
 * first boot and a loss that is not excused yet.
 */
function standingWaves(scene: Scene, { passed, passedMs }: SavedProgress, { baking, isBooting }: Tally): number {
  const back = baking.filter(({ isPassedOver, wave }) => isPassedOver && (wave ?? 0) >= passedMs.length);
  const isRetrying = baking.some(({ past }) => past.hasRefused);
  const holdsLast = isRetrying || isBooting || isPausing(scene);
  return Math.min(passed, lowestWave(back), holdsLast ? scene.rollout.lastWave : Infinity);
}

function setOwn(scene: Scene, progress: SavedProgress, tally: Tally): void {
  const { room, rollout, world } = scene;
  const { of, passed } = progress;
  const gone = awaitedBolts(scene).filter((bolt) => whyGone(bolt, world) !== null);
  const missing = gone.map((bolt) => lowestMissing(scene, bolt));
  const own: Progress = {
    of,
    passed: standingWaves(scene, progress, tally),
    gone: gone.map(shortKey),
    settled: gone.length === 0 ? 0 : Math.min(passed, lowestWave(tally.baking), ...missing),
    waves: tally.waves,
    ...namesOfTroubled(scene, tally),
    keeping: tally.keeping,
    // A canary keeps its turn even if it was off when this bolt closed the wave.
    ...(Math.min(...tally.frozen) <= passed && { isFrozen: true }),
    ...(ignoresOrder(scene, passed) && { ignoresOrder: true }),
    canaries: rollout.version.stage.canaries.flatMap((hostname, at) => {
      const state = tally.canaries.get(hostname);
      return state === undefined ? [] : { at, state };
    }),
    overdue: firstTexts(tally.overdue, reportLimits.overdue),
    asked: tally.asked,
    ...answersFor(scene, tally),
  };
  room.state.own = own;
  room.derived.open = null;
}

/** Whether this bolt stands still for a halt or a bolt that the others have been told to pass over. */
function ignoresOrder(scene: Scene, passed: number): boolean {
  const { endsHalt, skips } = scene.orders.ignored;
  return (
    endsHalt || skips.some((bolt) => bolt !== scene.world.self && (passedByBolt(scene).get(bolt) ?? passed) < passed)
  );
}

/**
 * Sets how many machines may be given the candidate until the next round, and returns those that are to be asked to check
 * in for it. A wave is spread over one bake, so that a late failure leaves the rest untouched. And at most a tenth of it
 * has been given the candidate without having run it, so that a version which cuts machines off stops there.
 */
function setPace(scene: Scene, { passed }: SavedProgress, tally: Tally): readonly EnvoyId[] {
  const { due, newcomers, unapplied, frozen, hurt } = tally;
  const { room, rollout, world } = scene;
  const { state } = room;
  const wave = Math.min(passed, rollout.lastWave);
  const open = canGive(world) ? openWaves(scene) : 0;
  if (open > 0 && waitsForHurt(scene)) {
    state.ramp = null;
    return hurt.map(({ envoy }) => envoy);
  }
  if (open > 0 && pausingReports(scene).length > 0) {
    state.ramp = null;
    return state.roles.vacancies.map(({ asked }) => asked);
  }
  const hasCanaries = rollout.plan.waves[0]?.machines.type === "canaries";
  const canaries = hasCanaries && open > 0 ? (due[0] ?? []) : [];
  // The time of a freeze does not count for the pace.
  const isFrozen = frozen.has(wave) && due[wave]?.length === 0;
  if (open <= wave || (hasCanaries && wave === 0) || isFrozen) {
    state.ramp = null;
    return canaries;
  }
  const ramp = state.ramp?.wave === wave ? state.ramp : { wave, from: world.now, given: 0, allowance: 0 };
  const waiting = [...(due[wave] ?? []), ...(wave === rollout.lastWave ? newcomers : [])];
  const size = waiting.length + ramp.given;
  const byTime = 1 + Math.floor((size * (world.now - ramp.from)) / rollout.bakeUs(wave, world)) - ramp.given;
  const byRuns = Math.max(1, Math.ceil(size / 10)) - unapplied;
  ramp.allowance = Math.max(0, Math.min(byTime, byRuns));
  state.ramp = ramp;
  const unpushed = waiting.filter((envoy) => mayPush(state.waiters.get(envoy), world));
  return [...canaries, ...unpushed.slice(0, ramp.allowance)];
}

function mayPush(one: { readonly pushedAt: Micros | null } | undefined, { now, config }: World): boolean {
  return one !== undefined && (one.pushedAt === null || now - one.pushedAt >= config.checkinUs);
}

/** Asks machines to check in whose turn has come, or whose next check-in would make them healthy. */
function pushMachines(scene: Scene, due: readonly EnvoyId[], { baking }: Tally, ctx: RolloutsContext): void {
  const { room, world } = scene;
  const baked = baking.filter((watch) => world.now >= healthyFrom(scene, watch, watch.wave ?? 0));
  const all = [
    ...due.map((envoy) => ({ envoy, one: room.state.waiters.get(envoy) })),
    ...baked.map(({ envoy, phase }) => ({ envoy, one: phase.is === "proving" ? phase : undefined })),
  ];
  for (const { envoy, one } of all.filter((each) => mayPush(each.one, world)).slice(0, pushesMax)) {
    if (one !== undefined) markPushed(one, world.now);
    ctx.push(envoy, pushTimeout, null);
  }
}

function noteNews(scene: Scene, progress: SavedProgress, ctx: RolloutsContext): void {
  const { room, rollout, orders, world } = scene;
  const version = `version ${rollout.version.version}`;
  const halt = orders.halts[0]?.act;
  if (progress.isHalted !== (halt !== undefined)) {
    progress.isHalted = halt !== undefined;
    room.state.isProgressDirty = true;
    const how = orders.halts[0]?.cause === "restore" ? "after a restore" : "by an order";
    const cause = halt?.machines[0] === undefined ? how : `${halt.machines[0].hostname}: ${halt.why}`;
    if (halt === undefined) ctx.note({ what: "rollout-resumed", detail: version });
    else ctx.note({ what: "rollout-halted", detail: `${version} in wave ${halt.wave + 1}, ${cause}` });
  }
  while (progress.passedMs.length < (openWaves(scene) === 0 ? 0 : passedWaves(scene))) {
    const wave = progress.passedMs.push(Math.floor(world.wallMs));
    room.state.isProgressDirty = true;
    ctx.note({ what: "rollout-wave", detail: `${version} has passed wave ${wave} of ${rollout.lastWave + 1}` });
  }
}
