/** Which bolts are missed while they are off, and what one that nobody waited for may do. */
import { expect, test } from "vitest";
import type { AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { playLines } from "../../../support/play-lines.ts";
import { askSim, listOf, threeBolts } from "../../../support/sim-fleet.ts";

const freeze = { type: "freeze", pattern: "*", forMs: null, by: "ann", reason: "x", dryRun: false } as const;

function played(...steps: string[]) {
  return playLines([
    ...threeBolts.slice(0, 5),
    "  - {at: 10s, do: publish, on: b1, says: one}",
    '  - {at: 20s, do: enroll, on: [b1, b3], envoys: 2, hostname: "web{n}.{name}.example.com"}',
    ...steps.map((step) => `  - {${step}}`),
    "settle: 30s",
  ]);
}

const drained = ["at: 40s, do: drain, on: b1, bolt: b3"];
const off = "at: 60s, fault: stop, bolt: b3";

test.each([
  { how: "has machines", steps: [off], lacks: ["b3"], isComplete: false },
  { how: "is drained", steps: [...drained, off], lacks: [], isComplete: true },
  {
    how: "was stopped halfway through its drain",
    steps: ["at: 58500ms, do: drain, on: b1, bolt: b3, rate: 1", off],
    lacks: ["b3"],
    isComplete: false,
  },
  {
    how: "is dead, and a machine of it is off",
    steps: ["at: 50s, fault: agent-crash, envoys: web1.b3.*", off, "at: 90s, do: takeover, on: b1, bolt: b3"],
    lacks: [],
    isComplete: false,
  },
  {
    how: "is dead, and its machines are adopted",
    steps: [off, "at: 90s, do: takeover, on: b1, bolt: b3", "at: 3m, do: read-envoys, on: b1"],
    lacks: [],
    isComplete: true,
  },
])("BO-102 an order and a list while a bolt is off that $how", ({ steps, lacks, isComplete }) => {
  const verdict = played(...steps);
  const answer = askSim(verdict, "b1", freeze);
  expect("unconfirmed" in answer ? answer.unconfirmed.map(({ name }) => name) : []).toEqual(lacks);
  expect(listOf(verdict, "b1").complete).toBe(isComplete);
});

test("questions about machines do without a vacant bolt, and those about its disk do not", () => {
  const verdict = played("at: 30s, do: make-token, on: b3, as: t, hostnames: '*.b3.example.com'", ...drained, off);
  const ask = (request: AdminRequest) => askSim(verdict, "b2", request);
  expect(ask({ type: "config-status" })).toMatchObject({ complete: true, vacant: ["b3"] });
  expect(ask({ type: "where", envoy: "nobody.example.com" })).toMatchObject({ where: { missing: [] } });
  const tokens: unknown = expect.arrayContaining([expect.objectContaining({ pattern: "*.b3.example.com" })]);
  expect(ask({ type: "token-list" })).toMatchObject({ missing: [], tokens });
  expect(ask({ type: "run-trend", span: "day" })).toMatchObject({ complete: false });
});
