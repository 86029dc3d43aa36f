/** Bounds the machines that have given up their places and stay on record for a rollout (EP-106). */
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";

export function mostKeptOffline({ machines }: Scene, server: SimProcess): number {
  const status = server.status();
  if (status?.rollout === undefined) return 0;
  const offline = status.bolts.find(({ id }) => id === server.id)?.counters.offline ?? 0;
  return Math.min(offline, machines.ephemeral.length);
}
