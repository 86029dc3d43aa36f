/** Which run is the newest of a machine whose clock was set back. */
import { expect, test } from "vitest";
import { checkIn, hostOf, reportOf } from "../../../../support/bench-agents.ts";
import { BenchApi } from "../../../../support/bench-api.ts";
import { Bench } from "../../../../support/bench.ts";
import { runOf } from "../../../../support/sim-runs.ts";
import { envoyOf } from "../../../../support/toy-signatures.ts";

test("without a number, the run that was reported last is shown, at any bolt", async () => {
  const bench = new Bench("east", "west");
  const east = bench.bolt("east");
  const west = bench.bolt("west");
  bench.link();
  bench.run(1_000);
  checkIn(west, "db1");
  for (const run of [runOf(1), runOf(2, { startedMs: runOf(1).startedMs - 60_000 })])
    west.askAsAgent(envoyOf("db1"), reportOf(west, "db1", run));
  bench.run(1_000);
  for (const bolt of [east, west]) {
    const shown = async (number: number | null): Promise<number> =>
      (await new BenchApi(bench, bolt).ask("run-show", { envoy: hostOf("db1"), number })).run.number;
    expect([await shown(null), await shown(1)]).toEqual([2, 1]);
  }
});
