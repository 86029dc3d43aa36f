/** The order of a list of envoys, which is the same in bolts and in vigocli. */
import { reachabilities, type FleetKey, type FleetRow } from "../fleet-model/fleet-row.ts";
import { drifts, statuses } from "../fleet-model/run-codec.ts";
import { compareText } from "../kernel/collections.ts";
import type { EnvoyPosition, EnvoySort } from "./envoys.ts";

type Sorted = Pick<FleetRow, "status" | "drift" | "reachability" | "policyVersion" | "lastRunMs">;

/** The number that rows are sorted by before their hostnames. */
export function sortValueOf(row: Sorted, sort: EnvoySort): number {
  switch (sort) {
    case "hostname":
      return 0;
    case "status":
      return statuses.indexOf(row.status);
    case "drift":
      return drifts.indexOf(row.drift);
    case "reachability":
      return reachabilities.indexOf(row.reachability);
    case "policy":
      return row.policyVersion;
    case "last-run":
      return row.lastRunMs;
  }
}

export function positionOf(row: Sorted & FleetKey, sort: EnvoySort): EnvoyPosition {
  return { value: sortValueOf(row, sort), hostname: row.hostname, envoy: row.envoy };
}

export function comparePositions(a: EnvoyPosition, b: EnvoyPosition, descending: boolean): number {
  const order = a.value - b.value || compareText(a.hostname, b.hostname) || compareText(a.envoy, b.envoy);
  return descending ? -order : order;
}
