/** Which run is the newest of a machine whose clock was set back. */
import { expect, test } from "vitest";
import { checkIn, hostOf, reportOf } from "../../../../support/harness-agents.ts";
import { HarnessApi } from "../../../../support/harness-api.ts";
import { Harness } from "../../../../support/harness.ts";
import { runOf } from "../../../../support/sim-runs.ts";
import { envoyOf } from "../../../../support/toy-signatures.ts";

test("without a number, the run that was reported last is shown, at any bolt", async () => {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link();
  harness.run(1_000);
  checkIn(west, "db1");
  for (const run of [runOf(1), runOf(2, { startedMs: runOf(1).startedMs - 60_000 })])
    west.askAsAgent(envoyOf("db1"), reportOf(west, "db1", run));
  harness.run(1_000);
  for (const bolt of [east, west]) {
    const shown = async (number: number | null): Promise<number> =>
      (await new HarnessApi(harness, bolt).ask("run-show", { envoy: hostOf("db1"), number })).run.number;
    expect(await shown(null)).toBe(2);
    expect(await shown(1)).toBe(1);
  }
});
