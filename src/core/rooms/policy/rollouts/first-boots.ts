/**
 * Tries whether the candidate can set a machine up (WV-129). Running machines cannot show that: they still have the folder
 * that the base made, and that the candidate has dropped.
 *
 *   a role has baked --a new machine's wave is open--> begun --a run has no new failure--> passed, and others may begin
 *                                                      begun --it fails as the base does--> untried, and another may begin
 *                                                      begun --a failure outlasts the quick repeats--> suspect --> failed
 *
 * Only ephemeral machines are tried, since they come from one image. A permanent one often enrolls with a past of its own.
 */
import { quickRepeatsUs } from "../../../fleet-model/quick-repeats.ts";
import type { RolloutMachine } from "../../../fleet-model/rollout.ts";
import { failedIn } from "../../../fleet-model/run-series.ts";
import type { Run } from "../../../fleet-model/run.ts";
import { cover } from "../../../kernel/coverage.ts";
import { roleOf } from "../../../pattern/ephemeral.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { isLeftOut, openWaves } from "./gate.ts";
import { addTo, countsOf } from "./roles.ts";
import type { Scene } from "./rollout.ts";
import type { FailedBoot, RolloutsState } from "./state.ts";
import { beginFirstBoot, inheritFailures } from "./transitions.ts";
import { failureOf, type Watch } from "./watch-state.ts";
import { areOldFailures, baselineFrom, isExcused } from "./watch.ts";

const failedBootsMax = 256;

/** Whether a machine that has never run anything is to start on the candidate. */
export function mayBootOnCandidate(scene: Scene, machine: RolloutMachine): boolean {
  const { room, rollout, world } = scene;
  const { hostname } = machine;
  const { baked, boots, booted } = countsOf(room.state.roles.counts, roleOf(machine));
  if (baked === 0 || (booted === 0 && boots > 0) || !scene.rollout.hasBudgets) return false;
  // Once this bolt has closed the last wave, a steady stream of new machines must not put the finish off.
  if ((room.state.progress?.passed ?? 0) > rollout.lastWave || world.pauses().isPaused(machine)) return false;
  const hasWayBack = (rollout.base?.fingerprintFor(hostname) ?? "") !== "";
  return hasWayBack && openWaves(scene) > (isLeftOut(scene) ? rollout.lastWave : rollout.waveOf(hostname));
}

/** The count rises at once, since the next machine of a scale-out checks in before the next round. */
export function onFirstBoot({ room: { state } }: Scene, watch: Watch): void {
  cover("a new machine started on the candidate");
  beginFirstBoot(state, watch);
  addTo(state.roles.counts, watch.role, { boots: 1 });
}

/** Whether this is the first boot by which a role is judged. Like a canary, it has neither budget nor tolerance. */
export function isTrialBoot({ firstBoot, role }: Watch, { room }: Scene): boolean {
  return firstBoot !== null && firstBoot !== "passed" && countsOf(room.state.roles.counts, role).booted === 0;
}

export function holdsFinish(watch: Watch, scene: Scene): boolean {
  if (watch.firstBoot === null || isExcused(watch, scene)) return false;
  const isOpen = watch.firstBoot === "begun" || (failureOf(watch) !== null && !watch.past.hasBaked);
  return isTrialBoot(watch, scene) || (isOpen && watch.phase.is === "baking");
}

/** Excuses first boots whose failures the base has too. Otherwise such a base would halt every version, and its own fix. */
export function excuseKnownFailures(scene: Scene, watches: readonly Watch[]): void {
  const { state, machines } = scene.room;
  const byRole = new Map<string | null, ReadonlySet<string>>();
  for (const watch of watches) {
    const machine = watch.firstBoot === "begun" && failureOf(watch) !== null ? machines.get(watch.envoy) : undefined;
    const baseline = machine === undefined ? null : baselineFrom(machines.failedResources(watch.envoy), machine.health);
    if (baseline === null) continue;
    const known = byRole.getOrInsertComputed(watch.role, () => failingOnBase(scene, watch, watches));
    if (!baseline.failed.every((id) => known.has(id))) continue;
    cover("a first boot failed as it does on the base");
    inheritFailures(state, watch, baseline);
  }
}

/**
 * What the role's last first boot on the base has failed in. A bolt forgets that when it restarts, so it is also what
 * most older machines fail in now, and did on the base. One machine with a full disk says nothing about the base.
 */
function failingOnBase(
  { room, rollout, world }: Scene,
  { role, hostname }: Watch,
  watches: readonly Watch[],
): ReadonlySet<string> {
  const { state, machines } = room;
  const base = rollout.base?.fingerprintFor(hostname);
  const boots = state.failedBoots.filter(
    (one) => one.role === role && one.fingerprint === base && !mayRepeat(one, world),
  );
  const older = [...watches, ...Array.from(state.waiters, ([envoy, waiter]) => ({ ...waiter, envoy }))].filter(
    (one) => one.role === role && one.isNewcomer !== true && machines.get(one.envoy)?.isOffline === false,
  );
  const sharers = new Map<string, number>();
  for (const one of older) {
    const isOnBase = machines.get(one.envoy)?.health.fingerprint === base;
    for (const id of machines.failedResources(one.envoy) ?? [])
      if (isOnBase || ("baseline" in one && areOldFailures([id], one))) sharers.set(id, (sharers.get(id) ?? 0) + 1);
  }
  const shared = [...sharers].flatMap(([id, count]) => (2 * count > older.length ? id : []));
  return new Set([...boots.flatMap(({ failed }) => failed), ...shared]);
}

/** The repeats take some time themselves. */
function mayRepeat({ at }: FailedBoot, { now, config }: World): boolean {
  return now - at < quickRepeatsUs(config.checkinUs) + config.checkinUs / 2;
}

/** Remembers, also between rollouts, in what a role's first boot fails on a catalog. What a quick repeat mends is forgotten. */
export function noteEarlyRun(state: RolloutsState, machine: RolloutMachine, run: Run, world: PolicyWorld): void {
  const { envoy, hostname } = machine;
  const { fingerprint } = run;
  const own = state.failedBoots.find((one) => one.envoy === envoy && mayRepeat(one, world));
  const role = own?.role ?? (run.number === 1 ? roleOf(machine) : null);
  if (role === null) return;
  const failed = (own?.fingerprint ?? fingerprint) === fingerprint ? [...failedIn(run).keys()] : [];
  const known = own ?? state.failedBoots.find((one) => one.role === role && one.fingerprint === fingerprint);
  if (known !== own && failed.length > 0) return;
  const served = [world.policy, world.rollout?.base].map((one) => one?.fingerprintFor(hostname));
  const kept = state.failedBoots.filter(
    (one) => one !== known && (one.role !== role || served.includes(one.fingerprint)),
  );
  const added = failed.length === 0 ? [] : [{ envoy, role, fingerprint, failed, at: own?.at ?? world.now }];
  state.failedBoots = [...kept, ...added].slice(-failedBootsMax);
}
