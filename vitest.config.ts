/**
 * How tests run: in threads that share their modules, because a process per file costs ten times the wall time.
 * Tests that start real processes form projects of their own and run after the fast ones. The time limits only end
 * what hangs; a test that is long by nature names its own.
 */
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer } from "vitest/node";
import type { TestSpecification } from "vitest/node";
import { patienceMs } from "./test/support/patience.ts";

const shared = {
  pool: "threads" as const,
  isolate: false,
  testTimeout: patienceMs + 60_000,
  hookTimeout: patienceMs + 60_000,
  expect: { poll: { timeout: patienceMs } },
  setupFiles: [fileURLToPath(new URL("./test/support/property-seeds.ts", import.meta.url))],
};
const inProcess = { ...shared, maxWorkers: 2, sequence: { groupOrder: 0 } };
/** There are more workers than cores, since each waits half of its time for what its processes do. */
const withProcesses = { ...shared, globalSetup: [".ci/ready-to-test.mjs"], maxWorkers: 3, sequence: { groupOrder: 1 } };
/** These projects share their workers when they run together, so that one computes while another waits. */
const slow = { ...withProcesses, maxWorkers: 4, sequence: { groupOrder: 2 }, testTimeout: patienceMs + 240_000 };

/** Those with real apt, systemd or useradd, which wait for long. */
const machines = [
  "test/machines/**/*.test.ts",
  "test/unit/programs/agent/{package-sources,package-removal,service-systemd,system-files,users}.test.ts",
];
/** Those for which the six minutes of `npm test` have no room. */
const long = [
  "test/e2e/{bad-*,completion,fuzz,new-identity,npm-start,placement,ready}.test.ts",
  "test/e2e/{vigosim,vigosim-{jobs,campaign,mutants}}.test.ts",
];
/**
 * These begin first, in this order. They are long, and would run alone at the end. Those that mostly wait stand beside
 * the twelve scenarios on real servers, and keep the browsers, which need the processor, away from them.
 */
const longest = [
  "machines/two-worlds",
  "agent/service-systemd",
  "agent/package-sources",
  "machines/power-cut",
  "machines/pair",
  "machines/copy",
  "e2e/vigosim",
  "machines/testbed",
  "browser/orders",
  "machines/packages",
  "released/released",
  "machines/failover",
  "browser/pages",
  "e2e/fuzz",
  "released/neighbors",
];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number =>
      longest.toReversed().findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
    return (await super.sort(files)).toSorted((a, b) => rankOf(b) - rankOf(a));
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      { test: { ...inProcess, name: "tidy", include: ["test/tidy/*.test.ts"] } },
      {
        test: {
          ...inProcess,
          name: "fast",
          include: ["test/**/*.test.ts"],
          exclude: ["test/{tidy,e2e,browser,bare,released}/**", ...machines],
        },
      },
      { test: { ...withProcesses, name: "e2e", include: ["test/e2e/**/*.test.ts"], exclude: long } },
      { test: { ...slow, name: "long", include: long } },
      { test: { ...slow, name: "machines", include: machines } },
      { test: { ...slow, name: "browser", include: ["test/browser/**/*.test.ts"] } },
      { test: { ...slow, name: "released", include: ["test/released/**/*.test.ts"] } },
      {
        test: {
          ...shared,
          name: "bare",
          include: ["test/bare/*.test.ts"],
          // They build the packages and install whole machines.
          testTimeout: 1_800_000,
          hookTimeout: 1_800_000,
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
