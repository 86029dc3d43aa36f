/**
 * Keeps the policy states of all envoys ready (QU-111), and counts them for the status. After a publish a bolt has to
 * look up every hostname, and needs the fingerprints of their catalogs. A small spanner does that at once. A large one
 * takes many steps, between which check-ins are answered, and until the last of them every state is `unknown`.
 */
import { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { isServedRow, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { PolicyStates, wantedBy } from "../../../fleet-model/policy-state.ts";
import { extended } from "../../../kernel/collections.ts";
import type { MachineCounts } from "../../../protocol/status.ts";
import { nameOf } from "../../../roster/names.ts";
import type { FleetWorld } from "../world.ts";
import { queueCatalogs, workOutCatalogs } from "./needed-catalogs.ts";
import { policyNotWorkedOut } from "./refusals.ts";
import { queryLimits, type QueryContext, type QueryRoom } from "./state.ts";
import type { Listing } from "./machines/listing.ts";

/** What a row takes of the budget of a step. */
const rowCost = 4;
/** The status names so many machines without a policy. */
const namedMax = 3;

export function policyStatesOf({ preparing }: QueryRoom, { policy, rollout }: FleetWorld): PolicyStates {
  if (policy === null) return PolicyStates.unpublished;
  return preparing === null ? wantedBy(policy, rollout).states : PolicyStates.unknown;
}

/** Called at the start, and for each new policy. */
export function startPreparing(room: QueryRoom, world: FleetWorld): void {
  room.preparing = { chunks: 0 };
  room.neededCatalogs = { seen: new Set(), queued: [] };
  continuePreparing(room, world);
}

/** Does the work of one step. If a pass over all fleets finds new catalogs, they are worked out for a further pass. */
export function continuePreparing(room: QueryRoom, world: FleetWorld): void {
  const { preparing, neededCatalogs: needed } = room;
  room.preparing = null;
  if (preparing === null || world.policy === null) return;
  const wanted = wantedBy(world.policy, world.rollout);
  const chunks = world.machines.fleets().flatMap(({ tree }) => tree?.chunks ?? []);
  let done = preparing.chunks;
  let left = queryLimits.budget;
  while (left > 0) {
    const chunk = chunks[done];
    if (chunk === undefined) {
      if (needed.queued.length === 0) return;
      left = workOutCatalogs(needed, wanted, left);
      if (needed.queued.length === 0) done = 0;
    } else {
      queueCatalogs(needed, wanted, chunk.rows);
      if (needed.queued.length === 0) wanted.states.ofChunk(chunk);
      left -= rowCost * chunk.rows.length;
      done++;
    }
  }
  room.preparing = { chunks: done };
}

/** Refuses the queries by policy state that were under way when the preparing began, since they would miss rows. */
export function refuseWhilePreparing({ preparing, queries }: QueryRoom, ctx: QueryContext): void {
  if (preparing === null) return;
  for (const [number, { caller, request }] of queries) {
    if (request.type === "envoy") continue;
    const { filter } = request.type === "counts" ? request : request.query;
    if (filter.policyState === null) continue;
    queries.delete(number);
    ctx.refuse(caller.call, policyNotWorkedOut);
  }
}

type Counted = Omit<MachineCounts, "uncounted">;

/** Counts machines for the status, which is read far more often than fleets change. It holds no state of the bolt. */
export class MachineCounter {
  #last: { readonly from: readonly unknown[]; readonly counted: Counted } | null = null;

  /** Undefined without a policy, and while its states are unknown. */
  count({ bolts }: Listing, { preparing }: QueryRoom, world: FleetWorld): MachineCounts | undefined {
    const { self, policy, rollout, roster } = world;
    if (self === null || policy === null || preparing !== null) return undefined;
    const uncounted = roster.view().members.flatMap(({ id }) => (bolts.has(id) ? [] : nameOf(world, id)));
    const own = bolts.get(self)?.tree ?? FleetTree.empty;
    const trees = Array.from(bolts.values(), ({ tree }) => tree);
    const from = [policy, rollout, own, ...trees];
    if (this.#last?.from.length !== from.length || this.#last.from.some((one, at) => one !== from[at]))
      this.#last = { from, counted: countMachines(trees, own, wantedBy(policy, rollout).states) };
    return extended(this.#last.counted, { uncounted });
  }
}

function countMachines(trees: readonly FleetTree[], ownTree: FleetTree, states: PolicyStates): Counted {
  const sums = { applied: 0, pending: 0, "no-policy": 0, waiting: 0 };
  const hostnames: string[] = [];
  for (const tree of trees) {
    const counts = states.ofTree(tree);
    for (const state of ["applied", "pending", "no-policy", "waiting"] as const) sums[state] += counts[state];
    if (counts["no-policy"] > 0) hostnames.push(...firstUnmatched(tree, states).map(({ hostname }) => hostname));
  }
  const { applied, pending, "no-policy": noPolicy, waiting } = sums;
  const own = states.ofTree(ownTree);
  return {
    total: applied + pending + noPolicy + waiting,
    applied,
    pending,
    noPolicy,
    ...(waiting === 0 ? {} : { waiting }),
    noPolicyHostnames: hostnames.sort().slice(0, namedMax),
    here: { pending: own.pending, noPolicy: own["no-policy"] },
  };
}

function firstUnmatched({ chunks }: FleetTree, states: PolicyStates): readonly FleetRow[] {
  const found: FleetRow[] = [];
  for (const chunk of chunks) {
    if (found.length >= namedMax) break;
    if (states.ofChunk(chunk).groups.some(({ policyState }) => policyState === "no-policy"))
      found.push(...chunk.rows.filter((row) => isServedRow(row) && states.ofRow(row) === "no-policy"));
  }
  return found.slice(0, namedMax);
}
