/**
 * How tests run: in threads that share their modules, because a process per file costs ten times the wall time.
 * Tests that start real processes form projects of their own and run after the fast ones. The time limits only end
 * what hangs; a test that is long by nature names its own.
 */
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig, type Plugin } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { tuneEngine } from "./sim/cli/engine-flags.ts";
import { patienceMs } from "./test/support/patience.ts";

// Most tests play scenarios, and the flags hold for every thread.
tuneEngine();

const top = fileURLToPath(new URL(".", import.meta.url));
const shared = {
  pool: "threads" as const,
  isolate: false,
  testTimeout: patienceMs + 60_000,
  hookTimeout: patienceMs + 60_000,
  server: { deps: { external: [/\/\.build\/(src|sim|transports)\//u] } },
  expect: { poll: { timeout: patienceMs } },
  globalSetup: [".ci/ready-to-test.mjs"],
  setupFiles: [fileURLToPath(new URL("./test/support/property-seeds.ts", import.meta.url))],
};
/** There are more workers than cores, since tests also wait for sockets, disks and processes. */
const inProcess = { ...shared, maxWorkers: 3, sequence: { groupOrder: 0 } };
const withProcesses = { ...inProcess, sequence: { groupOrder: 1 } };
/** These projects share their workers when they run together, so that one computes while another waits. */
const slow = { ...withProcesses, maxWorkers: 4, sequence: { groupOrder: 2 }, testTimeout: patienceMs + 480_000 };

/** Those with real apt, systemd or useradd, which wait for long. */
const machines = [
  "test/machines/**/*.test.ts",
  "test/unit/programs/agent/{package-batches,package-sources,package-removal,service-systemd,system-files,users}.test.ts",
];
/** Those for which the six minutes of `npm test` have no room. */
const long = [
  "test/e2e/{bad-*,completion,fuzz,new-identity,npm-start,placement,ready}.test.ts",
  "test/e2e/{growing,namespaces,own-service,rollout,server-refusals,vigolicense}.test.ts",
  "test/e2e/{vigosim,vigosim-{jobs,campaign,mutants,replay}}.test.ts",
];
/** The longest tests of the testbed itself, for which the time of `.ci/run` has no room. */
const testbed = ["test/e2e/planted-bugs.test.ts", "test/machines/{testbed,two-worlds}.test.ts"];
/** These begin first, in this order. They are long, and would run alone at the end. */
const longest = [
  "machines/packages",
  "e2e/vigosim",
  "agent/service-systemd",
  "agent/package-sources",
  "machines/power-cut",
  "machines/pair",
  "machines/copy",
  "e2e/vigosim-mutants",
  "browser/orders",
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

/**
 * Gives tests the product as compiled modules. Node loads these directly, which is several times as quick as through
 * vitest, and saves an eighth of the time of simulations. A run that watches for edits reads the sources instead.
 */
function compiledProduct(): Plugin {
  let isWatching = false;
  return {
    name: "compiled-product",
    enforce: "pre",
    configureVitest: ({ vitest }) => void (isWatching = vitest.config.watch),
    resolveId(id, importer) {
      if (isWatching || importer === undefined || !id.startsWith(".")) return null;
      const path = relative(top, resolve(dirname(importer), id));
      return /^(src|sim|transports)\/.*\.ts$/u.test(path) ? join(top, ".build", path.replace(/ts$/u, "js")) : null;
    },
  };
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          ...inProcess,
          maxWorkers: 2,
          sequence: { groupOrder: 4 },
          name: "tidy",
          include: ["test/tidy/*.test.ts"],
        },
      },
      {
        test: {
          ...inProcess,
          name: "fast",
          include: ["test/**/*.test.ts"],
          exclude: ["test/{tidy,e2e,browser,bare,released,monitoring,rollout}/**", ...machines],
        },
      },
      { test: { ...withProcesses, name: "e2e", include: ["test/e2e/**/*.test.ts"], exclude: [...long, ...testbed] } },
      { test: { ...slow, name: "long", include: long } },
      { test: { ...slow, name: "machines", include: machines, exclude: testbed } },
      { test: { ...slow, name: "testbed", include: testbed } },
      { test: { ...slow, name: "browser", include: ["test/browser/**/*.test.ts"] } },
      { test: { ...slow, name: "monitoring", include: ["test/monitoring/*.test.ts"] } },
      { test: { ...slow, name: "rollout", include: ["test/rollout/*.test.ts"] } },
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
    ].map((project) => ({ ...project, plugins: [compiledProduct()] })),
  },
});
