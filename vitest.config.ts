/**
 * How tests run: in a few workers that share their modules, because a process per file costs ten times the wall time.
 * The time limits only end what hangs; a test that is long by nature names its own.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { chosenSizes, folderSizes, sizeOf } from "./src/packaging/ci/test-sizes.ts";
import { waitTimeoutMs } from "./test/support/timeouts.ts";

// Node parses these certificates at every start, which then takes five times as long. Only npm downloads with them.
const systemCertificates = "/etc/ssl/certs/ca-certificates.crt";
if (process.env["NODE_EXTRA_CA_CERTS"] === systemCertificates) {
  delete process.env["NODE_EXTRA_CA_CERTS"];
  process.env["npm_config_cafile"] ??= systemCertificates;
}

const top = import.meta.dirname;
// Workers, their threads and the programs that tests start strip and compile each file once.
process.env["NODE_COMPILE_CACHE"] ??= join(top, ".build/compiled");
const sizes = chosenSizes(process.env);
const isSmall = sizes.join() === "small";
const product = new RegExp(`^${RegExp.escape(top)}/(?:src|sim|transports)/`, "u");
const folders = Object.keys(folderSizes);
const otherSizes = readdirSync(join(top, "test"), { recursive: true, encoding: "utf8" })
  .map((name) => `test/${name}`)
  .filter((path) => path.endsWith(".test.ts") && !sizes.includes(sizeOf(path)));

type Options = NonNullable<TestProjectInlineConfiguration["test"]>;

const shared: Options = {
  // Each start of a program copies the page tables of its parent, and would hold up all threads of one process.
  pool: "forks",
  isolate: false,
  // Simulations make much short-lived garbage, which a larger young generation collects less often.
  execArgv: ["--max-semi-space-size=32"],
  // There are more workers than cores, since tests also wait for sockets, disks and processes.
  maxWorkers: isSmall ? 3 : 4,
  testTimeout: waitTimeoutMs + (isSmall ? 60_000 : 480_000),
  hookTimeout: waitTimeoutMs + 60_000,
  // Node loads the product itself, several times as fast as vitest does. Only vitest would see edits while it watches.
  server: { deps: { external: process.argv.includes("run") ? [product] : [] } },
  // A question to a real server costs a TLS handshake, which is too much to repeat every 50 ms, the default.
  expect: { poll: { timeout: waitTimeoutMs, interval: 250 } },
  globalSetup: [".ci/ready-to-test.mjs"],
  setupFiles: [
    new URL("./test/support/equal-bytes.ts", import.meta.url),
    new URL("./test/support/property-seeds.ts", import.meta.url),
    new URL("./test/support/tuned-engine.ts", import.meta.url),
  ].map((url) => fileURLToPath(url)),
};

const special: Readonly<Record<string, Options>> = {
  // All tests that start no built program.
  fast: {
    include: ["test/**/*.test.ts"],
    exclude: [`test/{tidy,${folders.join()}}/**`, ...otherSizes],
    expect: { poll: { timeout: waitTimeoutMs } },
  },
  // One worker parses each source once for all checkers. Interop would put a proxy before each use of the parser.
  tidy: { maxWorkers: 1, deps: { interopDefault: false }, sequence: { groupOrder: 1 } },
  // These two judge what happens within some seconds, so nothing computes beside them.
  monitoring: { sequence: { groupOrder: 2 } },
  rollout: { sequence: { groupOrder: 3 } },
  // They build the packages and install whole machines.
  bare: { maxWorkers: 1, sequence: { groupOrder: 4 }, testTimeout: 1_800_000, hookTimeout: 1_800_000 },
};

const projects = [...folders, "fast", "tidy"];

/** Projects with long tests begin first, so that short ones fill the workers at the end. */
class InProjectOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ project }: TestSpecification): number => projects.indexOf(project.name);
    // The agent's tests start thousands of programs, which is cheapest while their worker is still small.
    const turnOf = ({ moduleId }: TestSpecification): number => (moduleId.includes("/programs/agent/") ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b) || turnOf(a) - turnOf(b));
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: InProjectOrder },
    projects: projects.map((name) => ({
      test: { ...shared, name, include: [`test/${name}/**/*.test.ts`], exclude: otherSizes, ...special[name] },
    })),
  },
});
