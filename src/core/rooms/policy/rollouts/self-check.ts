/** The self-check of the rollouts room: its caches, its pages, and each watch by itself and against the disk. */
import { fieldsOf, mapOver, readingsOf, type AwaitedBy, type Pairs, type SelfCheck } from "../../self-check.ts";
import type { PolicyWorld } from "../world.ts";
import { silencedIn } from "./acts.ts";
import { openWaves } from "./gate.ts";
import { sceneOf } from "./rollout.ts";
import type { RolloutsContinuations, RolloutsRoom, RolloutsState } from "./state.ts";
import { storedPart } from "./stored-watch.ts";
import { contradictionIn } from "./watch-state.ts";

export function checkRollouts(
  room: RolloutsRoom,
  awaited: AwaitedBy<RolloutsContinuations>,
  world: PolicyWorld,
): SelfCheck<RolloutsState> {
  const { state } = room;
  const { watches, pages, dirtyPages, isActing, parked } = state;
  return {
    derived: {
      ...caches(room, world),
      pages: [
        new Map(pages.flatMap((envoys, page) => envoys.map((envoy) => [envoy, page]))),
        mapOver(watches.keys(), (envoy) => watches.get(envoy)?.page),
      ],
      contradictions: [[...watches.values()].flatMap((watch) => contradictionIn(watch) ?? []), []],
      isSaving: [state.isSaving, awaited("saved").length > 0],
    },
    stored: (atStart) => fieldsOf(state, atStart, "standaloneActs"),
    written: (atStart) =>
      readingsOf(state, atStart, {
        progress: ({ progress }) => (state.isProgressDirty ? null : progress),
        watches: (of) =>
          new Map(
            [...of.watches].flatMap(([envoy, one]) => (dirtyPages.has(one.page) ? [] : [[envoy, storedPart(one)]])),
          ),
      }),
    underWay: { isActing, parked },
  };
}

/** Both sides are copies, so that no cache of the room is filled. */
function caches(room: RolloutsRoom, world: PolicyWorld): Pairs {
  const kept = sceneOf({ ...room, derived: { ...room.derived } }, world);
  const fresh = sceneOf({ ...room, derived: { orders: null, silenced: null, open: null } }, world);
  if (kept === null || fresh === null) return {};
  return readingsOf(kept, fresh, {
    orders: ({ orders }) => orders,
    silenced: silencedIn,
    "open waves": (scene) => room.derived.open !== null && openWaves(scene),
  });
}
