/**
 * Themes for what a fleet is like before anything happens to it: one machine is sick, or a bolt has just been taken
 * over. Rules that read the state of other machines, or the records of a dead bolt, go wrong only in such a fleet.
 */
import { at, momentText, type EventGroup } from "../event-group.ts";
import { periodOf, type Period, type Theme } from "../theme.ts";

/** The machine fails in one resource from before the period until its end. */
export function sickness({ random, endMs }: Period, envoys: string, resources: readonly string[]): EventGroup {
  return [at(36_000, { fault: "resource-fails", envoys, resource: random.pick(resources), until: momentText(endMs) })];
}

export const sickTheme: Theme = (context) => {
  const machine = context.random.pick([...context.actors.envoys.keys()]);
  return { groups: [sickness(periodOf(context), machine, ["file /etc/scenario"])], events: [] };
};

/**
 * A bolt dies at `diesMs`, and `heir` takes over: as its standby, or by declaring it dead once it is stale. The bolt starts
 * again at once or at the end of the period, and is returned only after that.
 */
export function takeover(
  { random, endMs }: Period,
  { bolt, heir, diesMs, staleMs }: { bolt: string; heir: string; diesMs: number; staleMs: number | null },
): EventGroup {
  const takenMs = diesMs + (staleMs ?? 3_000) + 5_000;
  const backMs = random.percent(40) ? takenMs + 5_000 : Math.max(takenMs + 5_000, endMs);
  const returnMs = Math.max(backMs, endMs) + 25_000;
  return [
    at(diesMs, { fault: "crash", bolt, until: momentText(backMs) }),
    at(takenMs, staleMs === null ? { do: "promote", on: heir } : { do: "takeover", on: heir, bolt }),
    at(returnMs, { do: "return", on: heir, bolt }),
    at(returnMs + 2_000, { do: "rebalance", on: heir }),
  ];
}

export const failedOverTheme: Theme = (context) => {
  const { actors, random, world, nowMs, faultsEndMs } = context;
  const isPair = world.shape === "pair";
  const dead = isPair ? actors.servers[0] : random.pickAny(actors.others(actors.anchor));
  if (dead === undefined || dead.busyUntilMs > 0 || world.isLarge) return { events: [] };
  dead.busyUntilMs = faultsEndMs;
  const who = { bolt: dead.name, heir: actors.anchor.name, diesMs: nowMs - 15_000 };
  return { groups: [takeover(periodOf(context), { ...who, staleMs: isPair ? null : world.staleMs })], events: [] };
};
