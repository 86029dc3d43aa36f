/**
 * Writes the acts of this bolt: as ROLLOUT rows, or on a standalone server into a setting. Beside those that operators
 * order, a bolt halts for its own machines or after a restore, lets a halt for silence lapse, and finishes the rollout.
 */
import type { RecordedAct } from "../../../fleet-model/rollout.ts";
import type { EnvoyId, RowId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { secondUs } from "../../../kernel/time.ts";
import { rolloutRowLimits, type Act, type HaltedMachine } from "../../../roster/rollout-rows.ts";
import type { CallId, World } from "../../context.ts";
import { madeUpId, ordersIn, unrepeatedLapse } from "../rollout-acts.ts";
import { whyNoWrites } from "../../storage.ts";
import { keepOf } from "../../../protocol/kept-versions.ts";
import { firstBootDetail, restoreDetail, signedOffDetail } from "../../../protocol/halt-cause.ts";
import { actsWrite } from "./disk.ts";
import { isTrialBoot } from "./first-boots.ts";
import { awaitedBolts, heededBolts, isReporting, openWaves, progressOf, wavesOverTolerance } from "./gate.ts";
import type { Scene } from "./rollout.ts";
import type { RolloutsContext } from "./state.ts";
import { isJustBegun, presentWave } from "./status.ts";
import { troubleOf, type Watch } from "./watch-state.ts";

/** A standalone server keeps the outcomes of as many versions as its history has, and so many machines of each halted one. */
const keptMachines = 32;
/** The bytes of a machine in a halt, beside its hostname. */
const machineBytes = 34;

export function writeAct({ room, rollout, world }: Scene, act: Act, call: CallId | null, ctx: RolloutsContext): void {
  const of = rollout.key;
  if (rollout.version.row !== null)
    return ctx.emit({ type: "append", call, body: { kind: "rollout", of, act }, isUrgent: true });
  const { state } = room;
  const all = state.writtenActs.length > 0 ? state.writtenActs : state.standaloneActs;
  const own = all.filter((one) => one.of === of);
  const earlier = [...new Set(all.map((one) => one.of))].filter((key) => key !== of).slice(-keepOf(world.config));
  const added: RecordedAct = {
    id: madeUpId(`${of} ${own.length}`),
    of,
    author: null,
    wallMs: Math.floor(world.wallMs),
    act,
  };
  const acts = [...earlier.flatMap((key) => outcomeIn(all, key, world)), ...own, added];
  state.writtenActs = acts;
  ctx.store([actsWrite(acts)], [], { type: "act", forCall: call, call, acts });
}

/** The one act that says how the rollout of an earlier version ended: a halt for all that stood, or else its finish. */
function outcomeIn(all: readonly RecordedAct[], version: RowId, world: World): readonly RecordedAct[] {
  const acts = all.filter(({ of }) => of === version);
  const { halts } = ordersIn(acts, world);
  const [first] = halts;
  if (first === undefined) return acts.filter(({ act }) => act.type === "finish").slice(0, 1);
  const machines = halts.flatMap(({ act }) => act.machines).slice(0, keptMachines);
  return [{ ...first, act: { ...first.act, machines, detail: "" } }];
}

/** The machines of the halts for silence that stand. */
export function silencedIn({ room, orders }: Scene): ReadonlySet<EnvoyId> {
  return (room.derived.silenced ??= new Set(
    orders.halts.flatMap(({ act }) => (act.why === "silent" ? act.machines.map(({ envoy }) => envoy) : [])),
  ));
}

/**
 * Writes the next act that this bolt owes, if any. `troubled` are its machines with a trouble that is not excused, and
 * `relieved` those whose silence no longer counts.
 */
export function actIfDue(
  scene: Scene,
  troubled: readonly Watch[],
  relieved: readonly Watch[],
  ctx: RolloutsContext,
): void {
  const { state, machines } = scene.room;
  for (const envoy of state.recovered)
    if (!silencedIn(scene).has(envoy) || machines.get(envoy)?.isOffline !== false) state.recovered.delete(envoy);
  if (state.isActing || whyNoWrites(scene.world) !== null) return;
  const act = haltForRestore(scene, ctx) ?? haltFor(scene, troubled) ?? lapseOf(scene, relieved) ?? finishOf(scene);
  if (act === null) return;
  state.isActing = true;
  state.actedAt = scene.world.now;
  writeAct(scene, act, null, ctx);
}

/** Rows are kept for good, so those that change nothing at once wait for more machines to name, longer among many bolts. */
function hasRested({ room, world }: Scene): boolean {
  const restUs = (world.config.checkinUs / 10) * Math.ceil(world.roster.view().members.length / 50);
  return room.state.actedAt === null || world.now - room.state.actedAt >= restUs;
}

/** The halt that a restored bolt owes (BK-103). Once that stands, the restore room is told. */
function haltForRestore(scene: Scene, ctx: RolloutsContext): Act | null {
  const { rollout, orders, world } = scene;
  if (!world.restore.owesHalt(rollout.key)) return null;
  if (!orders.halts.some(({ author, cause }) => cause === "restore" && (author ?? world.self) === world.self))
    return { type: "halt", why: "order", wave: presentWave(scene), machines: [], detail: restoreDetail };
  cover("a restored bolt halted a rollout");
  ctx.emit({ type: "restore-halted", rollout: rollout.key });
  return null;
}

/** A halt that names the troubled machines of a wave over its tolerance, which no halt names yet. */
function haltFor(scene: Scene, troubled: readonly Watch[]): Act | null {
  if (troubled.length === 0) return null;
  const over = wavesOverTolerance(scene);
  const { halts } = scene.orders;
  const named = new Set(halts.flatMap(({ act }) => act.machines.map(({ envoy }) => `${act.why} ${envoy}`)));
  const unnamed = troubled.filter(
    (watch) =>
      (over.includes(watch.wave ?? -1) || isTrialBoot(watch, scene)) &&
      !named.has(`${troubleOf(watch)} ${watch.envoy}`),
  );
  const [first] = unnamed;
  const why = first === undefined ? null : troubleOf(first);
  if (first === undefined || why === null) return null;
  const alike = unnamed.filter(
    (watch) => watch.wave === first.wave && troubleOf(watch) === why && causeOf(watch) === causeOf(first),
  );
  const machines = firstThatFit(alike);
  if (halts.length > 0 && machines.length === alike.length && !hasRested(scene)) return null;
  return {
    type: "halt",
    why,
    wave: first.wave ?? 0,
    machines,
    detail: causeOf(first) + (why === "silent" ? "" : first.detail),
  };
}

/** What the detail of a halt says before it quotes the machine. */
function causeOf({ phase, past, firstBoot }: Watch): string {
  if (firstBoot === "failed") return firstBootDetail;
  return phase.is === "silent" && past.hasLeftWell ? signedOffDetail : "";
}

function firstThatFit(watches: readonly Watch[]): readonly HaltedMachine[] {
  const machines: HaltedMachine[] = [];
  let bytes = 0;
  for (const { envoy, hostname } of watches) {
    bytes += machineBytes + hostname.length;
    if (bytes > rolloutRowLimits.namesBytes) break;
    machines.push({ envoy, hostname });
  }
  return machines;
}

/** WV-116: a halt for silence ends when its machines are heard healthy, at whichever bolt, or no longer count. */
function lapseOf(scene: Scene, relieved: readonly Watch[]): Act | null {
  const ended = new Set([...scene.room.state.recovered, ...relieved.map(({ envoy }) => envoy)]);
  for (const { id, act, author } of scene.orders.halts) {
    // Two bolts may judge a moved machine differently. The one that still counts it would halt again after each lapse.
    const isOfPeer = author !== null && author !== scene.world.self && isReporting(scene, author);
    const isUpheld = isOfPeer && (progressOf(scene, author)?.waves[act.wave]?.troubled ?? 0) > 0;
    const over = isUpheld ? scene.room.state.recovered : ended;
    const envoys = act.machines.map(({ envoy }) => envoy).filter((envoy) => over.has(envoy));
    if (act.why !== "silent" || envoys.length === 0) continue;
    cover("a machine of a halt for silence was heard healthy");
    if (envoys.length === act.machines.length || hasRested(scene)) return { type: "lapse", halt: id, envoys };
  }
  const isIgnored = awaitedBolts(scene).some((bolt) => progressOf(scene, bolt)?.ignoresOrder === true);
  return isIgnored && hasRested(scene) ? unrepeatedLapse(scene.rollout.version, scene.world) : null;
}

/** All bolts see the last wave pass at once. Each waits a second for every bolt with a lower key, so that one writes. */
function finishOf(scene: Scene): Act | null {
  const { room, rollout, world } = scene;
  const { state } = room;
  const hasPassed = openWaves(scene) > rollout.lastWave + 1;
  state.passedAllAt = hasPassed ? (state.passedAllAt ?? world.now) : null;
  if (state.passedAllAt === null) return null;
  // A bolt that was left out may have come back while this one was down.
  if (isJustBegun(state, world) && heededBolts(scene).some((bolt) => progressOf(scene, bolt) === undefined))
    return null;
  const place = awaitedBolts(scene).filter((bolt) => world.links.has(bolt) && bolt < (world.self ?? "")).length;
  return world.now - state.passedAllAt >= place * secondUs ? { type: "finish" } : null;
}
