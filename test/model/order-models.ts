/** Models of what has to happen before what in a pair with `sync: one`. A state is the set of events so far. */
import type { Model } from "./explore.ts";

type Has = (event: string) => boolean;
type Events = Model<readonly string[]>;

/** Each event happens at most once, while `enabled` allows it. `isOver`: none is left that could. */
function eventModel(
  enabled: (has: Has) => Readonly<Record<string, boolean>>,
  violation: (has: Has, isOver: boolean) => string | null,
): Events {
  const next = (past: readonly string[]): string[] =>
    Object.entries(enabled((event) => past.includes(event))).flatMap(([event, may]) =>
      may && !past.includes(event) ? [event] : [],
    );
  return {
    initial: [],
    steps: (past) => next(past).map((event) => [event, [...past, event].sort()]),
    violation: (past) => violation((event) => past.includes(event), next(past).length === 0),
  };
}

/** `isKept`: writes wait only from the standby's first answer on. */
export function pairingModel(isKept: boolean): Events {
  return eventModel(
    (has) => ({
      "admission written": true,
      "admission acknowledged": has("admission written") && (has("seeded") || (isKept && !has("standby answers"))),
      "standby answers": has("admission acknowledged"),
      seeded: has("standby answers"),
    }),
    (has, isOver) => (isOver && !has("seeded") ? "the pair never forms" : null),
  );
}

/** A publish is a row, which the copy and gossip both bring, and files, which only a fetch brings. */
export function publishModel({ readsRows = true, awaitsFiles = true }): Events {
  const hasRow = (has: Has): boolean => has("row gossiped") || has("row read from the copy");
  return eventModel(
    (has) => {
      const isStored = has("row copied") && !has("primary lost");
      return {
        "row copied": !has("primary lost"),
        "row gossiped": isStored,
        "files fetched": isStored && hasRow(has),
        "row acknowledged": isStored,
        "files acknowledged": isStored && (has("files fetched") || !awaitsFiles),
        "primary lost": true,
        "row read from the copy": readsRows && has("row copied") && has("primary lost"),
        promoted: has("primary lost") && (!readsRows || !has("row copied") || hasRow(has)),
      };
    },
    (has) => {
      if (!has("promoted")) return null;
      if (has("row acknowledged") && !hasRow(has)) return "an acknowledged row is lost";
      return has("files acknowledged") && !has("files fetched") ? "acknowledged files are lost" : null;
    },
  );
}

/** `isKept`: there is one standby, not two of which either may acknowledge. */
export function standbysModel(isKept: boolean): Events {
  return eventModel(
    (has) => ({
      "A copies": true,
      "B copies": !isKept,
      acknowledged: has("A copies") || has("B copies"),
      "A is promoted": has("acknowledged"),
    }),
    (has) => (has("A is promoted") && !has("A copies") ? "an acknowledged write is lost" : null),
  );
}

/** Two new machines ask for one hostname: A at the primary, B at the standby. `isLost`: the link never comes back. */
export function newcomersModel(isLost: boolean): Events {
  return eventModel(
    (has) => ({
      "link breaks": true,
      "link is back": has("link breaks") && !isLost,
      promoted: has("link breaks") && !has("link is back"),
      "A is copied": !has("link breaks") || has("link is back"),
      "A is let in": has("A is copied"),
      "B is let in": has("promoted") && !has("A is copied"),
    }),
    (has) => (has("A is let in") && has("B is let in") ? "two machines have one hostname" : null),
  );
}
