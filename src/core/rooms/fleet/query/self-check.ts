/** The self-check of the query room: each replica against its proof, and what it believes to be on disk. */
import { mapOver, readingsOf, type AwaitedBy, type SelfCheck } from "../../self-check.ts";
import type { AgentTable } from "../../../fleet-model/agent-table.ts";
import type { QueryContinuations, QueryRoom, QueryState } from "./state.ts";

export function checkQuery(room: QueryRoom, awaited: AwaitedBy<QueryContinuations>): SelfCheck<QueryState> {
  const { replicas, lastFleets, queries, failureScans, pull, tablePull } = room;
  // The replica of its own fleet, during a recovery, begins with the restored rows.
  const authors = [...replicas.keys()].filter((author) => author !== room.beforeRestore?.message.author);
  return {
    derived: {
      "roots of replicas": [
        mapOver(authors, (author) => replicas.get(author)?.history.tree.root()),
        mapOver(authors, (author) => replicas.get(author)?.proof.message.fleet.root),
      ],
      isStoring: [lastFleets.isStoring, awaited("replicas").length > 0],
    },
    written: (atStart) => ({
      replicas: [
        new Map([...lastFleets.stored].map(([author, { proof, chunks }]) => [author, [proof, chunks.size]])),
        new Map(atStart.lastFleets.saved.map(({ proof, chunks }) => [proof.message.author, [proof, chunks.length]])),
      ],
      ...readingsOf(lastFleets, atStart.lastFleets, {
        "inherited fleets": ({ inherited }) => mapOver(inherited.keys(), (bolt) => inherited.get(bolt)?.pages),
      }),
      facts: [factsIn(room.storedFacts), factsIn(atStart.agentTables.storedFacts)],
    }),
    underWay: { queries, failureScans, refreshing: room.refreshing.waiting, pull, tablePull },
  };
}

function factsIn(tables: ReadonlyMap<string, AgentTable>): Map<string, unknown> {
  const facts = new Map<string, unknown>();
  for (const [author, { byKey }] of tables)
    for (const entry of byKey) if (entry.facts !== undefined) facts.set(`${author} ${entry.key}`, entry.facts);
  return facts;
}
