/** The quick repeats of a machine's first run. */
import { expect, test } from "vitest";
import type { AgentBoot } from "../../../../src/core/agent/machine.ts";
import type { Served } from "../../../../src/core/fleet-model/agent.ts";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";
import { toMs } from "../../../../src/core/kernel/time.ts";
import { AgentHarness, bolt, counts, east, savedAt } from "../../../support/agent-harness.ts";

/** A new machine whose runs fail, at a bolt with the default interval. */
function failingAgent(told: Pick<Served, "guard" | "checked"> = {}, boot: Partial<AgentBoot> = {}): AgentHarness {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), isOnce: true, ...boot });
  harness.outcome = counts(0, 1);
  harness.respond = (request) => {
    const reply = bolt("1")(request);
    return "nextMs" in reply ? { ...reply, ...told, nextMs: 300_000 } : reply;
  };
  return harness;
}

/** The seconds at which runs have begun, after so many more have passed. */
function runsAfter(harness: AgentHarness, seconds: number): number[] {
  harness.pass(1_000 * seconds);
  return harness.begunAt.map((at) => toMs(at) / 1_000);
}

test("AG-24 a failed first run is repeated four times, reported once, and puts off no regular run", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const harness = failingAgent({}, { seed });
    expect(runsAfter(harness, 260)).toEqual([0, 5, 15, 35, 75]);
    expect(runsAfter(harness, 80)).toHaveLength(6);
    expect(harness.reports()).toEqual([1]);
  }
});

test("AG-24 a success ends the repeats for good, and is reported at once", () => {
  const harness = failingAgent();
  harness.pass(6_000);
  harness.outcome = counts(1);
  expect(runsAfter(harness, 200)).toEqual([0, 5, 15]);
  expect(harness.reports()).toEqual([1, 2]);
  harness.outcome = counts(0, 1);
  expect(runsAfter(harness, 300)).toHaveLength(4);
  harness.restart();
  expect(runsAfter(harness, 200)).toHaveLength(5);
});

test("AG-24 neither a version in a rollout nor a single run is repeated", () => {
  expect(runsAfter(failingAgent({ guard: { silenceMs: 600_000, base: "" } }), 200)).toEqual([0]);
  expect(runsAfter(failingAgent({}, { isSingleRun: true }), 200)).toEqual([0]);
});

test("AU-20 the repeats of a signed policy are 30 seconds apart", () => {
  expect(runsAfter(failingAgent({ checked: { refused: null, wasSigned: true } }), 200)).toEqual([0, 30, 60, 90, 130]);
});
