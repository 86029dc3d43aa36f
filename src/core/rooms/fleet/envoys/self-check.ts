/** The self-check of the envoys room. Most of its indexes and counts are compared with those of a room built anew. */
import { isEphemeral, tokenSubjectOf } from "../../../pattern/ephemeral.ts";
import type { World } from "../../context.ts";
import { mapOver, readingsOf, sumOf, without, type AwaitedBy, type Pairs, type SelfCheck } from "../../self-check.ts";
import { imageOf, roomOf } from "./image.ts";
import { rowOf } from "./records/lookup.ts";
import type { EnvoysContinuations, EnvoysRoom, EnvoysState } from "./state.ts";

export function checkEnvoys(
  room: EnvoysRoom,
  awaited: AwaitedBy<EnvoysContinuations>,
  world: World,
): SelfCheck<EnvoysState> {
  const { ledger, ownFleet, runs, ephemeral, pushes } = room;
  const image = imageOf(room, null);
  const records = image.entries.map(({ record }) => record);
  const present = records.filter(({ state }) => state.type !== "removed");
  const rows = new Map(image.ownFleet.history?.rows.map((row) => [row.envoy, row]));
  // Whether a removed envoy has a row depends on the links at the moment when it was noted.
  const read = [...new Set([...rows.keys(), ...present.map(({ envoy }) => envoy)])].filter(
    (envoy) => !ownFleet.unread().has(envoy) && ledger.get(envoy)?.record.state.type !== "removed",
  );
  return {
    derived: {
      ...indexes(room, image),
      served: [new Set(image.served.envoys.map(({ envoy }) => envoy)), new Set(ledger.heldEnvoys())],
      "rows of the fleet": [
        mapOver(read, (envoy) => rows.get(envoy)),
        mapOver(read, (envoy) => rowOf(room, envoy, world) ?? undefined),
      ],
      "rows by envoy": [mapOver(rows.keys(), (envoy) => ownFleet.lastRowOf(envoy)), rows],
      "ephemeral machines": [
        new Set(ephemeral.machines.keys()),
        new Set(present.filter(isEphemeral).map(({ envoy }) => envoy)),
      ],
      failingSoon: [runs.failingSoon, sumOf(runs.storing.values(), ({ change }) => change)],
      "runs being stored": [runs.storing.size, awaited("run").length],
      offers: [
        room.offers,
        new Map([
          ...awaited("offer").map(({ offered, target }) => [offered.envoy, target] as const),
          ...awaited("relayed-rename").map(({ rename, owner }) => [rename.envoy, owner] as const),
        ]),
      ],
      arrivalChecks: [
        room.arrivalChecks,
        new Set(awaited("arrivals").flatMap(({ target, order }) => (order ? [] : target))),
      ],
      rebalanceRequests: [room.moves.rebalanceRequests, awaited("rebalance").length],
    },
    stored: (atStart) =>
      readingsOf(image, atStart, {
        records: ({ entries }) => new Map(entries.map((entry) => [entry.record.envoy, entry])),
        // An envoy that is served anew has no health until it reports, whatever an earlier stay has left on disk.
        health: ({ served }) =>
          new Map(
            served.envoys.flatMap(({ envoy, health }) =>
              room.served.get(envoy)?.health.lastNumber === 0 ? [] : [[envoy, health]],
            ),
          ),
        drain: ({ moves }) => moves.drain,
      }),
    written: (atStart) => written(image, atStart),
    underWay: {
      writing: image.writing,
      deleting: ephemeral.deleting,
      isSigning: room.fallback.isSigning,
      "fetches of runs": runs.fetches,
      "jobs of pushes": pushes.jobs,
      "pushes being stored": pushes.storing,
      "a read of a copy": [...room.pair.walks.values()].some(({ isLoading }) => isLoading),
    },
  };
}

function indexes(room: EnvoysRoom, image: EnvoysState): Pairs {
  // The tree of the fleet is costly to build, and is compared by its rows.
  const rebuilt = roomOf(
    { ...image, ownFleet: { ...image.ownFleet, history: null } },
    room.reportedBy,
    room.deliveries,
  );
  const records = [...image.entries.map(({ record }) => record), ...image.writing];
  const formerNames = image.entries.flatMap(({ assignment }) => assignment?.message.hostname ?? []);
  const names = new Set([...records.map(({ hostname }) => hostname), ...formerNames]);
  const tokens = new Set(
    records.flatMap((record) => [record.token, tokenSubjectOf(record)]).filter((id) => id !== null),
  );
  return readingsOf(room, rebuilt, {
    "held envoys": ({ ledger }) => [...ledger.heldEnvoys()],
    "expected envoys": ({ ledger }) => [...ledger.expectedEnvoys()],
    "envoys under way": ({ ledger }) => [...ledger.underwayEnvoys()],
    "holders of hostnames": ({ ledger }) => mapOver(names, (name) => ledger.holdersOf(name)),
    "hostnames being stored": ({ writing }) => mapOver(names, (name) => writing.holderOf(name)),
    "uses of tokens": ({ ledger, writing }) => mapOver(tokens, (id) => ledger.usesOf(id) + writing.usesOf(id)),
    seats: ({ ledger, writing }) => ({ present: ledger.present(), enrolling: writing.enrolling() }),
    "digest of removals": ({ ledger }) => ledger.log.digest(),
    counters: ({ served }) => served.counters(),
    "absent envoys": ({ served }) => served.absent(),
    "offline envoys": ({ served }) => new Set(served.lastOffline(Infinity)),
    "old agents": ({ served }) => served.old.page(Infinity, 0),
    "next silence": ({ served }) => served.dueAt(),
    receipts: ({ ledger, served }) =>
      mapOver(ledger.heldEnvoys(), (envoy) => [served.get(envoy)?.hostname, served.get(envoy)?.placement]),
  });
}

function written(image: EnvoysState, atStart: EnvoysState): Pairs {
  const dirty = new Set(image.served.dirty);
  return readingsOf(image, atStart, {
    presence: ({ served }) =>
      new Map(
        served.envoys.flatMap(({ envoy, isOffline, isPushed, hasSignedOff }) =>
          dirty.has(envoy) ? [] : [[envoy, { isOffline, isPushed, hasSignedOff }]],
        ),
      ),
    "hand-overs": ({ handed }) =>
      new Map([...handed.machines].map(([envoy, { to, from, health }]) => [envoy, { to, from, health }])),
    removals: ({ removalPages }) => removalPages,
    // The time of a note rises without a write.
    "tokens of others": ({ tokenNotes }) => without("asOfMs", tokenNotes.byId),
    failures: ({ runs }) => runs.failures,
    "runs left behind": ({ runs }) => new Map([...runs.left].map(([bolt, { envoys }]) => [bolt, envoys])),
    hours: ({ runs }) => (image.runs.hourDueAt === null ? runs.hours : null),
    failedAndGone: ({ runs }) => runs.failedAndGone,
    rebalance: ({ moves }) => moves.rebalance,
    // A rank that an agent has shown is stored with the next list, which only a member signs.
    fallback: ({ fallback: { rank, key } }) =>
      image.fallback.key === "" && image.fallback.rank > 0 ? null : [rank, key],
    tokens: ({ tokens }) => tokens,
  });
}
