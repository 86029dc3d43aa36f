/** The addresses of the bolts, as an agent gets them with its fallback list. */
import { expect, test } from "vitest";
import type { SimEnvoy } from "../../../../../../../sim/world/envoy.ts";
import { playLines } from "../../../../../../support/play-lines.ts";

const addressesAt = ({ saved }: SimEnvoy): string[] =>
  saved?.fallback?.message.endpoints.flatMap(({ addresses }) => addresses).sort() ?? [];

const often = [20, 25, 30, 35, 40, 45].map((second) => `{at: ${second}s, fault: move, bolts: b3}`);

test.each([
  ["another bolt has moved", []],
  ["its own bolt has restarted since", ["{at: 305s, fault: restart, bolt: b1}"]],
  [
    "its own bolt was restored from a backup with an older list",
    ["{at: 15s, do: backup, bolt: b1, as: old}", ...often, "{at: 150s, do: restore, bolt: b1, backup: old}"],
  ],
  [
    "it holds the list of a former bolt, with a higher rank",
    [
      "{at: 10s, do: enroll, on: b2, hostname: web.b2.example.com}",
      ...often,
      "{at: 150s, do: reassign, on: b2, envoy: web.b2.example.com, from: b2, to: b1}",
    ],
  ],
])("EV-120 an agent has the present addresses after one check-in: %s", (_, steps) => {
  const seen = new Map<SimEnvoy, string[]>();
  const isOwn = steps.every((step) => !step.includes("enroll"));
  const { run, violations } = playLines(
    [
      "name: addresses",
      "bolts: {count: 3, tier1: 5s, checkin: 100s}",
      "settle: 130s",
      "steps:",
      ...[
        "{at: 0s, do: found, on: b1}",
        "{at: 1s, do: admit, bolts: [b2, b3], by: b1}",
        ...(isOwn ? ["{at: 10s, do: enroll, on: b1, hostname: web.b1.example.com}"] : []),
        "{at: 300s, fault: move, bolts: b3}",
        ...steps,
      ].map((step) => `  - ${step}`),
    ],
    {
      onCheck: (atUs, { world }) => {
        for (const envoy of world.envoys) {
          const servedMs = envoy.servedMs ?? 0;
          if (servedMs > 301_000 && atUs > 1_000 * servedMs + 100_000 && !seen.has(envoy))
            seen.set(envoy, addressesAt(envoy));
        }
      },
    },
  );
  expect(violations).toEqual([]);
  expect([...seen.values()]).toEqual([run.world.processes.flatMap(({ config }) => config.addresses.grpc).sort()]);
});
