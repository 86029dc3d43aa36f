/**
 * Checks the whole state of each bolt at the end: it waits for nothing that it has not asked for (I24), and no list or
 * map exceeds its bound (I9). Both need an image, which is an expensive copy.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import { report, type Finding, type Oracle, type Stage } from "./oracle.ts";

/** The most entries of any list or map in a bolt's state, except rows and envoys, which have bounds of their own. */
const entriesMax = 65_536;
const envoysMax = 200_000;

export function finalState(stage: Stage): Oracle {
  return {
    atEnd() {
      for (const server of stage.world.processes) {
        const bolt = server.bolt();
        if (bolt === null) continue;
        const image = bolt.image();
        // A bolt whose disk has failed rightly waits for it.
        const isWorking = server.outline()?.storeFailed === null;
        if (stage.judges("I24 a bolt has a working disk", isWorking))
          report(stage, server, strandedFindings(bolt, image));
        report(stage, server, stateFindings(image));
      }
    },
  };
}

/** Finds work that a room takes to be under way, although the bolt awaits no answer and no write that could end it. */
export function strandedFindings(bolt: Bolt, { rooms }: ReturnType<Bolt["image"]>): Finding[] {
  if (Object.values(bolt.load()).some((count) => count > 0)) return [];
  const { membership, gossip, envoys, policy, rollouts, pauses, query, journal, restore, newcomers } = rooms;
  const underWay = {
    membership: {
      "a write of its own rows": [membership.logWriter.writing, membership.isWritingProfile],
      "an admission": [membership.admissions],
    },
    gossip: { "an exchange of rosters": [gossip.exchanges.running] },
    envoys: {
      "a write of a machine's record": [envoys.writing, envoys.ephemeral.deleting],
      "a hand-over": [envoys.offers, envoys.arrivalChecks],
      "the signing of a fallback list": [envoys.fallback.isSigning],
      "a write or a fetch of runs": [envoys.runs.storing, envoys.runs.fetches],
      "a push": [envoys.pushes.jobs, envoys.pushes.storing],
      "a read of a standby's copy": Array.from(envoys.pair.walks.values(), ({ isLoading }) => isLoading),
    },
    policy: {
      "a publish": [policy.publishing, policy.censuses, policy.withdrawnChecks, policy.isWritingUnasked],
      "a fetch or a write of a policy": [policy.fetch, policy.storing, policy.files.queue],
      "a read of a policy": [policy.loading, policy.computing, policy.readers],
      "a read of an earlier version": [policy.isLoadingBase, policy.frozen.isLoading],
    },
    rollouts: { "a step of a rollout": [rollouts.isSaving, rollouts.isActing, rollouts.parked] },
    pauses: { "a freeze or a hold": [pauses.orders, pauses.questions, pauses.isCarrying] },
    query: {
      "a question": [query.queries, query.failureScans, query.refreshing.waiting],
      "a fetch of a peer's machines": [query.pull, query.agentTables.tablePull, query.lastFleets.isStoring],
    },
    restore: { "a request that waits for a restore": [restore.held] },
    newcomers: { "a question to its peers": [newcomers.asking] },
    journal: { "a fetch of a journal": [journal.following] },
  };
  return Object.entries(underWay).flatMap(([room, work]) =>
    Object.entries<readonly unknown[]>(work).flatMap(([what, parts]): Finding[] =>
      parts.some(isSet) ? [["I24", `has ${what} under way that nothing will end (the room ${room})`]] : [],
    ),
  );
}

function isSet(value: unknown): boolean {
  if (value instanceof Map || value instanceof Set) return value.size > 0;
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

/** Finds oversized lists, maps and sets in the rooms' state. */
export function stateFindings({ pending: desk, rooms }: ReturnType<Bolt["image"]>): Finding[] {
  const { entries: envoys, ...fleet } = rooms.envoys;
  const found: Finding[] = envoys.length > envoysMax ? [["I9", `${envoys.length} envoys on record`]] : [];
  for (const [room, state] of Object.entries({ desk, ...rooms, fleet })) {
    addOversized(state, [room], found);
  }
  return found;
}

function addOversized(value: object, path: unknown[], found: Finding[]): void {
  let size = 0;
  const visit = (child: unknown, name: unknown): void => {
    size++;
    if (!mayGrow(child)) return;
    path.push(name);
    addOversized(child, path, found);
    path.pop();
  };
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) {
    value.forEach(visit);
    if (size > entriesMax) found.push(["I9", `${path.map(String).join(".")} has ${size} entries`]);
  } else for (const name of Object.keys(value)) visit((value as Record<string, unknown>)[name], name);
}

/** Frozen values, such as the rows of fleets, cannot grow; there may be millions of them. */
function mayGrow(value: unknown): value is object {
  return typeof value === "object" && value !== null && !(value instanceof Uint8Array) && !Object.isFrozen(value);
}
