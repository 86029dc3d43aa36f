/**
 * How tests run: in threads that share their modules, because a process per file costs ten times the wall time.
 * Tests that start real processes form a project of their own and run after everything else. No test fails for being
 * slow: the time limits only end what hangs.
 */
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer } from "vitest/node";
import type { TestSpecification } from "vitest/node";
import { patienceMs } from "./test/support/patience.ts";

const shared = {
  ...{ pool: "threads", isolate: false, maxWorkers: 2 },
  ...{ testTimeout: 1_800_000, hookTimeout: 1_800_000, expect: { poll: { timeout: patienceMs } } },
} as const;
/** Those with real apt, systemd or useradd, which wait for long. */
const machines = [
  "test/machines/**/*.test.ts",
  "test/unit/programs/agent/{package-sources,package-removal,service-systemd,system-files,users}.test.ts",
];
const setupFiles = [fileURLToPath(new URL("./test/support/property-seeds.ts", import.meta.url))];
const withProcesses = {
  ...shared,
  setupFiles,
  globalSetup: [".ci/ready-to-test.mjs"],
  // More than there are cores: each waits half of its time for what its processes do.
  maxWorkers: 3,
  sequence: { groupOrder: 1 },
};
/** Those for which the ten minutes of `npm test` have no room. */
const long = [
  "test/e2e/{bad-*,completion,fuzz,new-identity,npm-start,placement,ready}.test.ts",
  "test/e2e/{vigosim,vigosim-{jobs,campaign,mutants}}.test.ts",
];

/** A fresh clone begins with the largest files, which would leave the longest test to run alone at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLongest = ({ moduleId }: TestSpecification): number => Number(moduleId.endsWith("/two-worlds.test.ts"));
    return (await super.sort(files)).toSorted((a, b) => isLongest(b) - isLongest(a));
  }
}

export default defineConfig({
  test: {
    ...shared,
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          ...shared,
          setupFiles,
          name: "fast",
          include: ["test/**/*.test.ts"],
          exclude: ["test/e2e/**", "test/browser/**", "test/bare/**", "test/released/**", ...machines],
          sequence: { groupOrder: 0 },
        },
      },
      { test: { ...withProcesses, name: "e2e", include: ["test/e2e/**/*.test.ts"], exclude: long } },
      { test: { ...withProcesses, name: "long", include: long } },
      { test: { ...shared, setupFiles, name: "machines", include: machines, sequence: { groupOrder: 2 } } },
      {
        test: { ...shared, name: "bare", include: ["test/bare/*.test.ts"], maxWorkers: 1, sequence: { groupOrder: 4 } },
      },
      {
        test: {
          ...shared,
          name: "browser",
          globalSetup: [".ci/ready-to-test.mjs"],
          include: ["test/browser/**/*.test.ts"],
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...shared,
          name: "released",
          globalSetup: [".ci/ready-to-test.mjs"],
          include: ["test/released/**/*.test.ts"],
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
