/**
 * What the manual tells an operator to do about all that a run has left standing. The end of the run is judged before
 * this, so no repair hides a fault. Servers and machines that are off stay off.
 */
import { checksOf } from "../../world/doctor.ts";
import { epochMs } from "../../world/clock.ts";
import type { SimProcess } from "../../world/process.ts";
import { enrolledAs } from "../../promises/repaired/spanner.ts";
import type { Exercise } from "./exercise.ts";

export function repairAll(exercise: Exercise): void {
  const { members, scene } = exercise.spanner;
  for (const server of members) setClock(exercise, server);
  mendMachines(exercise);
  for (const server of members) withdrawClaims(exercise, server);
  exercise.play({ do: "repair", activate: true });
  for (const server of members) followChecks(exercise, server);
  exercise.await(() => {
    const digests = new Set(members.map((one) => one.status()?.digest));
    return digests.size === 1 ? null : "the rosters do not become equal";
  });
  scene.world.calm.declareRepaired();
}

function setClock(exercise: Exercise, server: SimProcess): void {
  const bolt = server.name;
  const behindMs = epochMs + Math.floor(exercise.spanner.scene.world.loop.nowUs / 1_000) - server.wallMs();
  if (Math.abs(behindMs) < 1_000) return;
  exercise.play({ fault: "clock-drift", bolt, ppm: 0 });
  exercise.play({ fault: "clock-jump", bolt, by: `${behindMs}ms` });
}

function mendMachines(exercise: Exercise): void {
  const { world, history } = exercise.spanner.scene;
  for (const event of history.events)
    if ("fault" in event && event.fault === "resource-fails")
      for (const { machine } of world.envoys) machine.repairResource(event.resource);
  if (world.envoys.some(({ holdFiles }) => holdFiles.own !== null)) exercise.play({ do: "vigo-release", envoys: "*" });
}

/** A bolt whose patterns overlap those of another gets some of its own. */
function withdrawClaims(exercise: Exercise, server: SimProcess): void {
  const isContested = server.status()?.contested.some(({ loser }) => loser === server.id) === true;
  if (isContested || warningsOf(server).some((check) => check === "patterns" || check === `patterns of ${server.config.name}`))
    exercise.play({ do: "claim", bolt: server.name, patterns: [`only.${server.name}.test`] });
}

function followChecks(exercise: Exercise, server: SimProcess): void {
  const { name: on } = server;
  const warns = (check: RegExp): boolean => warningsOf(server).some((one) => check.test(one));
  if ((server.license()?.nodes ?? 0) < 1_000_000 || warns(/^licen/u)) exercise.order({ do: "install-license", bolt: on, alone: true });
  if (warns(/^freeze$/u)) exercise.play({ do: "unfreeze", on });
  if (warns(/^hold$/u))
    for (const envoy of exercise.spanner.scene.world.envoys) exercise.play({ do: "release", on, envoy: enrolledAs(envoy) });
  if (warns(/^journal of /u)) exercise.ask(server, { type: "journal-verify", bolt: null, sinceMs: server.wallMs() });
}

function warningsOf(server: SimProcess): string[] {
  return checksOf(server).flatMap(({ check, result }) => (result === "ok" ? [] : check));
}
