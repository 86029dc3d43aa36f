/**
 * Runs the tests of the store, `npm start -- --once` and some simulations on the oldest Node that `engines` in
 * package.json allows, and on the one that the packages carry. SQLite comes with Node, so the first two differ from
 * release to release. The simulations must not: they have to pass with the fingerprints that the running Node gives them.
 *
 *   npm run test:nodes                   these two, unless one runs this, and so the other tests
 *   npm run test:nodes -- 26.4.0 ...     the named releases, as before a pin is moved
 *
 * Releases are kept in .build/nodes.
 */
import { delimiter, dirname, join, resolve } from "node:path";
import { cached, runTool } from "../build.ts";
import { nodeVersion } from "../pinned.ts";
import { outcomeOf, runSteps, vitest, type Outcome } from "./steps.ts";

const pinned = ["26.0.0", nodeVersion];
/** Holds the binary of one release for this machine, and runs nothing when it is installed. */
const packageName = `node-${process.platform}-${process.arch}`;
const folder = resolve(".build", "nodes");
const storeTests = ["run", "--project=fast", "test/unit/adapters/store", "test/contract/store"];
const simulated = ["scenarios/admission", "scenarios/freezes", "scenarios/gossip/bridge.yaml"];

const named = process.argv.slice(2);
const versions = named.length > 0 ? named : pinned.filter((version) => version !== process.versions.node);
const expected = await playOn(dirname(process.execPath));
const steps = versions.map((version) => {
  const bin = fetchRelease(version);
  return { name: version, run: () => tryOn(bin) };
});
await runSteps("node", steps);

/** Returns the folder with the binary of this release. npm compares the hash of what it fetches. */
function fetchRelease(version: string): string {
  const prefix = cached(join(folder, version), (aside) => {
    process.stdout.write(`node: fetching ${version}\n`);
    const options = ["--prefix", aside, "--no-save", "--ignore-scripts", "--no-audit", "--no-fund"];
    runTool(["npm", "install", ...options, `${packageName}@${version}`], undefined, "try again");
  });
  const bin = join(prefix, "node_modules", packageName, "bin");
  const found = runTool([join(bin, "node"), "--version"], undefined, `remove ${prefix}, then try again`).trim();
  if (found !== `v${version}`) throw new Error(`${packageName}@${version} holds Node ${found}`);
  return bin;
}

/** Everything that is started finds the Node in `bin` first. */
async function tryOn(bin: string): Promise<Outcome> {
  const environment = { PATH: `${bin}${delimiter}${process.env["PATH"] ?? ""}` };
  const tested = await outcomeOf(join(bin, "node"), [vitest, ...storeTests], environment);
  if (tested.code !== 0) return tested;
  const started = await outcomeOf("npm", ["start", "--silent", "--", "--once"], environment);
  if (started.code !== 0) return started;
  if (expected.code !== 0) return expected;
  const played = await playOn(bin);
  if (played.code !== 0 || played.output === expected.output) return played;
  return { code: 1, output: `Node ${process.version} played:\n${expected.output}\nThis one played:\n${played.output}` };
}

/** If all runs pass, the output is their fingerprints. */
async function playOn(bin: string): Promise<Outcome> {
  const { code, output } = await outcomeOf(join(bin, "node"), [
    ".build/run/sim/main.js",
    "run",
    ...simulated,
    "-o",
    "jsonl",
  ]);
  const runs = output.split("\n").filter((line) => line.startsWith("{"));
  const lines = runs
    .map((line) => JSON.parse(line) as { file: string; fingerprint: string })
    .map(({ file, fingerprint }) => `${fingerprint} ${file}\n`);
  return { code, output: code === 0 ? lines.join("") : output };
}
