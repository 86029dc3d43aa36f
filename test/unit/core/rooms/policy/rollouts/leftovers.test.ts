/** The watches that outlast their rollout. */
import { expect, test } from "vitest";
import type { OwnMachines } from "../../../../../../src/core/fleet-model/rollout.ts";
import type { EnvoyId } from "../../../../../../src/core/kernel/id.ts";
import { Rollouts } from "../../../../../../src/core/rooms/policy/rollouts/rollouts.ts";
import type { RolloutsContext } from "../../../../../../src/core/rooms/policy/rollouts/state.ts";

const here = "a".repeat(64) as EnvoyId;
const forgotten = "b".repeat(64) as EnvoyId;
const watch = { hostname: "web1", given: "f2", shown: "f1", before: "well", isHealthy: false, past: {} };
const progress = { of: "c".repeat(64), passed: 0, witnessed: [], passedMs: [], isHalted: false };

test.each([
  { rollout: "has ended", more: { hasLeftovers: true }, kept: [here] },
  { rollout: "is under way", more: {}, kept: [here, forgotten] },
])("EP-103 a start keeps a watch without a record only during a rollout: it $rollout", ({ more, kept }) => {
  const settings = new Map([
    ["rollout-watches:0", JSON.stringify([here, forgotten].map((envoy) => ({ ...watch, envoy })))],
    ["rollout", JSON.stringify({ ...progress, ...more })],
  ]);
  const machines = { get: (envoy: EnvoyId) => (envoy === here ? {} : undefined) } as OwnMachines;
  const room = new Rollouts(Rollouts.initial(settings), machines, () => null, { recent: () => [] });
  room.handlers({ world: { now: 0 } } as RolloutsContext).start?.();
  expect([here, forgotten].filter((envoy) => room.isWatched(envoy))).toEqual(kept);
});
