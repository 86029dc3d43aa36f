/** Counts the ephemeral machines of a rollout by their roles, at all bolts together. Nothing here changes state. */
import { firstTexts } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import {
  rolesReportLimits,
  type RoleCounts,
  type RolesOutcome,
  type RolesReport,
} from "../../../protocol/rollout-roles.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { isReporting, otherBolts } from "./gate.ts";
import type { Scene } from "./rollout.ts";
import type { Roles, RolloutsState } from "./state.ts";
import { failureOf, isTriedBoot, refusalOf, type Watch } from "./watch-state.ts";
import { failsAnew, isBaking, isInRole } from "./watch.ts";

const namedMax = 10;
const nobody: RoleCounts = { baked: 0, baking: 0, lost: 0, vanished: 0, boots: 0, booted: 0 };
const countNames = Object.keys(nobody) as readonly (keyof RoleCounts)[];

/** The watches of ephemeral machines that have the candidate. */
export function ephemeralWatches({ room, rollout }: Scene): readonly Watch[] {
  return [...room.state.watches.values()].filter((watch) => isInRole(watch, rollout));
}

/** A machine that has moved is not gone, and is asked for at the other bolts (tally.ts). */
export function isGone({ envoy, phase }: Watch, { room: { machines } }: Scene): boolean {
  return phase.is === "lost" || (machines.get(envoy)?.isOffline ?? machines.isRemoved(envoy));
}

/** Whether the machine has run the candidate, and nothing but its absence speaks against that. */
export function runsWell(watch: Watch, scene: Scene): boolean {
  const { envoy, phase, past, restarts } = watch;
  const machine = scene.room.machines.get(envoy);
  const hasFault = phase.is === "failed" || failureOf(watch) !== null || refusalOf(watch) !== null;
  if (hasFault || past.isInDoubt || !past.hasRunWell) return false;
  // A cloud ends a machine whose service keeps dying before a second restart can show that.
  if (restarts > 0 && !past.hasBaked) return false;
  return machine === undefined || !failsAnew(machine, watch, scene);
}

/** Whether the machine will have baked before long, unless something happens to it. */
export function isAboutToBake(watch: Watch, scene: Scene): boolean {
  const isOnline = scene.room.machines.get(watch.envoy)?.isOffline === false;
  return isOnline && !watch.past.hasBaked && isBaking(watch, scene) && runsWell(watch, scene);
}

export function countsOf(roles: Roles, role: string | null): RoleCounts {
  return roles.get(role ?? "") ?? nobody;
}

export function addTo(roles: Roles, role: string | null, more: Partial<RoleCounts>): void {
  const counts = roles.get(role ?? "") ?? { ...nobody };
  for (const name of countNames) counts[name] += more[name] ?? 0;
  roles.set(role ?? "", counts);
}

/** A machine that has baked and then signed off, as in an evening's scale-in, says nothing against the version. */
export function isLoss({ phase, past }: Watch): boolean {
  return phase.is === "lost" && !(past.hasLeftWell && past.hasBaked);
}

function countOwn(scene: Scene, watches: readonly Watch[]): Roles {
  const roles: Roles = new Map();
  for (const watch of watches) {
    const { role, phase, past, firstBoot } = watch;
    addTo(roles, role, {
      baked: Number(past.hasBaked),
      baking: Number(isAboutToBake(watch, scene)),
      lost: Number(isLoss(watch)),
      vanished: Number(isLoss(watch) && !past.hasLeftWell),
      boots: Number(isTriedBoot(watch) && phase.is !== "lost"),
      booted: Number(isTriedBoot(watch) && firstBoot === "passed" && (past.hasBaked || isAboutToBake(watch, scene))),
    });
  }
  return roles;
}

/** These machines, and those that other bolts have told of. Nobody would hear the bakes of a bolt end that is cut off. */
export function countRoles(scene: Scene, watches: readonly Watch[]): Roles {
  const roles = countOwn(scene, watches);
  for (const [bolt, report] of reportsOfOthers(scene))
    for (const counts of report.roles)
      addTo(roles, counts.role, isReporting(scene, bolt) ? counts : { ...counts, baking: 0 });
  return roles;
}

function reportsOfOthers(scene: Scene): readonly (readonly [BoltId, RolesReport])[] {
  const all = [...scene.room.state.rolesReports].filter(([, { of }]) => of === scene.rollout.key);
  const heeded = new Set(all.length === 0 ? [] : otherBolts(scene));
  return all.filter(([bolt]) => heeded.has(bolt));
}

export function substitutesElsewhere(scene: Scene): RolesReport["substitutes"] {
  return reportsOfOthers(scene).flatMap(([, { substitutes }]) => substitutes);
}

/** Null for a bolt without ephemeral machines in the rollout. */
export function rolesReportOf(
  scene: Scene,
  watches: readonly Watch[],
  pausedFor: readonly Hostname[],
): RolesReport | null {
  if (watches.length === 0 && pausedFor.length === 0) return null;
  const roles = Array.from(countOwn(scene, watches), ([role, counts]) => ({ role, ...counts }));
  const substitutes = watches.flatMap(({ hostname: substitute, standsFor: lost }) =>
    lost === null ? [] : { lost, substitute },
  );
  return {
    of: scene.rollout.key,
    roles: roles.sort((a, b) => b.lost - a.lost || a.booted - b.booted).slice(0, rolesReportLimits.roles),
    substitutes: substitutes.slice(0, rolesReportLimits.substitutes),
    went: watches.filter((watch) => isGone(watch, scene)).length,
    pausing: pausedFor.length,
    pausedFor: firstTexts(pausedFor, rolesReportLimits.pausedFor),
  };
}

/** The reports for whose losses no further machine gets the candidate. A bolt that is cut off holds its wave anyway. */
export function pausingReports(scene: Scene): readonly RolesReport[] {
  const others = reportsOfOthers(scene).flatMap(([bolt, report]) => (isReporting(scene, bolt) ? report : []));
  return [scene.room.state.roles.report ?? [], others].flat().filter(({ pausing }) => pausing > 0);
}

export function rolesOutcome({ progress, roles, rolesReports }: RolloutsState): RolesOutcome {
  const reports = [roles.report ?? [], ...rolesReports.values()].flat().filter(({ of }) => of === progress?.of);
  const byName = new Map(reports.flatMap((one) => one.substitutes).map((one) => [one.substitute, one]));
  const substitutes = [...byName.values()].slice(0, namedMax);
  const went = reports.reduce((sum, one) => sum + one.went, 0);
  const all: Roles = new Map();
  for (const counts of reports.flatMap((one) => one.roles)) addTo(all, counts.role, counts);
  const untried = [...all].flatMap(([role, { booted }]) => (booted === 0 ? role : []));
  return {
    ...(substitutes.length > 0 && { substitutes }),
    ...(went > 0 && { went }),
    ...(untried.length > 0 && { withoutFirstBoot: firstTexts(untried, namedMax) }),
  };
}
