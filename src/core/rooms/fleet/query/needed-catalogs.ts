/**
 * The policy state of a row needs the fingerprint of a catalog, which takes milliseconds. A policy may have far more
 * catalogs than machines, so a bolt works out only those that its rows need, and only a few in each step.
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import { wantedBy, type Wanted } from "../../../fleet-model/policy-state.ts";
import type { FleetWorld } from "../world.ts";
import { queryLimits, type NeededCatalogs, type QueryRoom } from "./state.ts";

/** What a resource of a catalog takes of the budget of a step. */
const resourceCost = 10;

/** Queues those catalogs of the rows that no earlier row has needed. */
export function queueCatalogs({ seen, queued }: NeededCatalogs, wanted: Wanted, rows: Iterable<FleetRow>): void {
  for (const row of rows) {
    if (seen.size === wanted.catalogs.length) return;
    for (const place of wanted.placesFor(row)) {
      if (!seen.has(place)) queued.push(place);
      seen.add(place);
    }
  }
}

/** Works out queued catalogs, and returns what is left of the budget. */
export function workOutCatalogs({ queued }: NeededCatalogs, { catalogs }: Wanted, budget: number): number {
  let left = budget;
  while (left > 0) {
    const place = queued.pop();
    if (place === undefined) break;
    const catalog = catalogs[place];
    catalog?.fingerprint();
    left -= resourceCost * (1 + (catalog?.resources() ?? 0));
  }
  return left;
}

/** Called for rows that arrive from other bolts. If their catalogs take more than a step, the preparing begins anew. */
export function prepareForRows(room: QueryRoom, rows: Iterable<FleetRow>, { policy, rollout }: FleetWorld): void {
  if (policy === null) return;
  const wanted = wantedBy(policy, rollout);
  queueCatalogs(room.neededCatalogs, wanted, rows);
  if (room.preparing !== null) return;
  workOutCatalogs(room.neededCatalogs, wanted, queryLimits.budget);
  if (room.neededCatalogs.queued.length > 0) room.preparing = { chunks: 0 };
}
