/** How `vigosim bench` chooses and runs its parts. No figure is judged. */
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { expect, test } from "vitest";
import { programs } from "../support/run-program.ts";

function bench(args: string): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [programs.vigosim, "bench", ...args.split(" ")], { encoding: "utf8" });
}

test("a part that fails says so, the parts before and after it print, and the exit code is 1", () => {
  const { status, stdout, stderr } = bench(
    "loop power-cut store --size runs=1 --size agents=200001 --size commits=10 -o json",
  );
  expect(stderr).toMatch(/^BENCH_FAILED: The part power-cut failed: it takes at most 200000 agents\. Next: .*\n$/u);
  const figure = { value: expect.any(Number) as number, unit: expect.any(String) as string };
  expect(JSON.parse(stdout)).toMatchObject({ loop_events_per_s: figure, store_10k_mb: figure });
  expect(status).toBe(1);
});

test("a spanner of real bolts links up and is measured", () => {
  const { status, stdout } = bench("admission --size bolts=3 --size rows=2");
  expect({ status, stdout }).toEqual({
    status: 0,
    stdout: expect.stringMatching(/^admission_to_3_ms_p50 .* ms\nadmission_to_3_ms_p99 /u) as unknown,
  });
});

test("parts that take long or need more than the package run only when they are named", () => {
  const { parts } = JSON.parse(bench("--list -o json").stdout) as { parts: { name: string; only_named: unknown }[] };
  const usual = parts.filter((part) => part.only_named === null).map(({ name }) => name);
  expect(usual.join(" ")).toBe("loop roster worlds answers admission agents soak");
});

test.each([
  ["loop --size bolts=3", "BAD_USAGE"],
  ["loop --size runs=0", "BAD_USAGE"],
])("bench %s is refused before anything is measured", (args, code) => {
  const { status, stdout, stderr } = bench(args);
  expect(status).toBe(2);
  expect(stdout).toBe("");
  expect(stderr.split(":")[0]).toEqual(code);
});
