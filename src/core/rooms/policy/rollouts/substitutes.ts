/**
 * Finds a substitute for a lost machine that was the only test of a change: a canary, or one of a role in which none has
 * baked (WV-127). The substitute is of the same role, takes the lost machine's wave, and all others wait for its bake.
 */
import type { RolloutMachine } from "../../../fleet-model/rollout.ts";
import { isFailing } from "../../../fleet-model/run.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { rolesReportLimits } from "../../../protocol/rollout-roles.ts";
import { countsOf, isAboutToBake, isGone, isLoss, substitutesElsewhere } from "./roles.ts";
import type { Scene } from "./rollout.ts";
import { standIn } from "./marks.ts";
import { revive } from "./transitions.ts";
import type { Watch } from "./watch-state.ts";
import { baselineFrom, isBaking, isExempt } from "./watch.ts";

type Lost = Pick<Watch, "hostname" | "role">;

export function isUnprovedCanary({ room, rollout, orders }: Scene, hostname: Hostname): boolean {
  const { witnessed = [], passedMs = [] } = room.state.progress ?? {};
  const isOver = passedMs.length > 0 || orders.excusedNames.has(hostname);
  return rollout.isCanary(hostname) && !isOver && !witnessed.includes(hostname);
}

/** While the canaries of a successor bake, one of the same role answers for an earlier loss. */
function needsSubstitute(scene: Scene, { hostname, role }: Lost, watches: readonly Watch[]): boolean {
  if (substitutesElsewhere(scene).some(({ lost }) => lost === hostname)) return false;
  if (isUnprovedCanary(scene, hostname)) return true;
  // A successor may find a loss in a wave that it has yet to open.
  if (scene.rollout.waveOf(hostname) > (scene.room.state.progress?.passedMs.length ?? 0)) return false;
  const isTrying = (one: Watch): boolean =>
    one.role === role && isUnprovedCanary(scene, one.hostname) && !isGone(one, scene);
  return countsOf(scene.room.state.roles.counts, role).baked === 0 && !watches.some(isTrying);
}

/** A substitute keeps its place when it is moved here. And a canary is not excused if the one meant for it was dead too. */
export function reviewSubstitutes(scene: Scene, watches: readonly Watch[]): void {
  const moved = new Map(substitutesElsewhere(scene).map(({ lost, substitute }) => [substitute, lost]));
  for (const watch of watches) {
    const { hostname, phase, past, standsFor } = watch;
    const lost = standsFor === null ? moved.get(hostname) : undefined;
    if (lost !== undefined) appoint(scene, watch, lost);
    const isLostCanary = phase.is === "lost" && !past.hasBaked && isUnprovedCanary(scene, hostname);
    if (isLostCanary && lacksSubstitute(scene, watch, watches)) revive(scene.room.state, watch);
  }
}

/** Whether a machine needs a substitute, and its role has none to offer, as in a group of one. */
export function lacksSubstitute(scene: Scene, lost: Watch, watches: readonly Watch[]): boolean {
  if (!needsSubstitute(scene, lost, watches) || watches.some(({ standsFor }) => standsFor === lost.hostname))
    return false;
  return (bakingFor(scene, lost, watches) ?? waitingFor(scene, lost)) === undefined;
}

/** A machine that has the version already costs no further victim. Another canary has its own place to fill. */
function bakingFor(scene: Scene, lost: Lost, watches: readonly Watch[]): Watch | undefined {
  return watches.find((one) => one.standsFor === null && isAlike(scene, one, lost) && isAboutToBake(one, scene));
}

function waitingFor(scene: Scene, lost: Lost): EnvoyId | undefined {
  for (const [envoy, { role }] of scene.room.state.waiters) {
    const machine = role === lost.role ? scene.room.machines.get(envoy) : undefined;
    if (machine !== undefined && isFit(scene, machine, lost)) return envoy;
  }
  return undefined;
}

function isAlike({ rollout }: Scene, { hostname, role }: Lost, lost: Lost): boolean {
  return (
    role === lost.role && !rollout.isCanary(hostname) && rollout.wanted(hostname) === rollout.wanted(lost.hostname)
  );
}

/** A replacement is fit once it has run the base. One that is exempt there could not be judged. */
function isFit(scene: Scene, machine: RolloutMachine, lost: Lost): boolean {
  const { envoy, hostname, isOffline, health } = machine;
  const waiter = scene.room.state.waiters.get(envoy);
  if (isOffline || waiter === undefined || !isAlike(scene, waiter, lost)) return false;
  // After a restart of the bolt a dead machine may seem online, which must not end a halt.
  if (scene.orders.halts.length > 0 && waiter.isHeard !== true) return false;
  const baseline = baselineFrom(scene.room.machines.failedResources(envoy), health);
  const isUnknown = isFailing(health.status) && isExempt({ before: "failing", baseline });
  const owesRun = health.lastNumber === 0 && (scene.rollout.base?.fingerprintFor(hostname) ?? "") !== "";
  return !isUnknown && !owesRun && !scene.world.pauses().isPaused(machine);
}

/** Notes the vacancies, and returns the lost machines whose substitutes have yet to bake. */
export function findSubstitutes(scene: Scene, watches: readonly Watch[]): readonly Hostname[] {
  const { state } = scene.room;
  const lost = watches.filter(isLoss);
  const needy = [...lost, ...untouchedCanaries(scene)].filter((one) => needsSubstitute(scene, one, watches));
  return needy.flatMap(({ hostname, role }) => {
    const present = watches.find(({ standsFor }) => standsFor === hostname);
    if (present !== undefined) return isBaking(present, scene) ? hostname : [];
    const baking = bakingFor(scene, { hostname, role }, watches);
    const asked = baking === undefined ? waitingFor(scene, { hostname, role }) : undefined;
    if (baking !== undefined) appoint(scene, baking, hostname);
    if (asked !== undefined) state.roles.vacancies.push({ hostname, role, asked });
    return (baking ?? asked) === undefined ? [] : hostname;
  });
}

/** The canaries that went before they got the version, as when one was killed just before the publish. They are no loss. */
function untouchedCanaries(scene: Scene): readonly Lost[] {
  const { state, machines } = scene.room;
  const found: Lost[] = [];
  for (const [envoy, { hostname, role }] of state.progress?.passedMs.length === 0 ? state.waiters : []) {
    if (role === null || !isUnprovedCanary(scene, hostname) || state.watches.has(envoy)) continue;
    if (machines.get(envoy)?.isOffline === true) found.push({ hostname, role });
  }
  return found;
}

/** The lost machine whose place this one would take. Whoever checks in first does, since the one that was asked may be dead. */
export function vacancyFor(scene: Scene, machine: RolloutMachine): Hostname | undefined {
  return scene.room.state.roles.vacancies.find((lost) => isFit(scene, machine, lost))?.hostname;
}

/** The status names the substitute at once, and not only after the next round. */
export function appoint({ room: { state }, rollout }: Scene, watch: Watch, lost: Hostname): void {
  cover("a lost machine got a substitute");
  standIn(state, watch, lost, rollout.waveOf(lost));
  state.roles.vacancies = state.roles.vacancies.filter(({ hostname }) => hostname !== lost);
  const { report } = state.roles;
  if (report !== null && report.substitutes.length < rolesReportLimits.substitutes)
    state.roles.report = { ...report, substitutes: [...report.substitutes, { lost, substitute: watch.hostname }] };
}
