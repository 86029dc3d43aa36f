/**
 * Runs the tests of the store and `npm start -- --once` on the oldest and a recent release of each line of Node that
 * `engines` in package.json promises. SQLite comes with Node, so both differ from release to release.
 *
 *   node .ci/node-versions.mjs                  all of them but the one that runs this, which the other tests try
 *   node .ci/node-versions.mjs 22.13.0 ...      these
 *
 * The releases are pinned, so that a commit that passed goes on passing. To move a pin, try the new release as an
 * argument first. Releases are kept in .build/node.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { locked, ready, root } from "./ready.mjs";
import { outcomeOf, runSteps } from "./steps.mjs";

/** Lines of odd numbers end before the next one begins, and are promised to nobody. */
const pinned = ["20.19.0", "20.20.2", "22.13.0", "22.24.0", "24.0.0", "24.24.0", "26.0.0", "26.15.1"];
/** Holds the binary of one release for this machine, and runs nothing when it is installed. */
const packageName = `node-${process.platform}-${process.arch}`;
const folder = join(root, ".build", "node");
const storeTests = ["run", "--project=fast", "test/unit/adapters/store", "test/contract/store"];

await ready();
const named = process.argv.slice(2);
const versions = named.length > 0 ? named : pinned.filter((version) => version !== process.versions.node);
await locked(() => fetchAll(versions));
await runSteps(
  "node",
  versions.map((version) => ({ name: version, run: () => tryOn(version) })),
);

function fetchAll(wanted) {
  mkdirSync(folder, { recursive: true });
  const old = named.length > 0 ? [] : readdirSync(folder).filter((name) => !wanted.includes(name));
  for (const name of old) rmSync(join(folder, name), { recursive: true });
  for (const version of wanted) if (!isWhole(version)) fetch(version);
}

/** A release gets its name when it is whole, so an interrupted fetch leaves none; npm has compared its hash. */
function fetch(version) {
  const aside = join(folder, "being-fetched");
  rmSync(aside, { recursive: true, force: true });
  rmSync(join(folder, version), { recursive: true, force: true });
  process.stdout.write(`node: fetching ${version}\n`);
  npm([
    "install",
    "--prefix",
    aside,
    "--no-save",
    "--ignore-scripts",
    "--no-audit",
    "--no-fund",
    `${packageName}@${version}`,
  ]);
  renameSync(join(aside, "node_modules", packageName, "bin"), join(folder, version));
  rmSync(aside, { recursive: true });
  if (!isWhole(version)) throw new Error(`${packageName}@${version} holds another release, or none for this machine`);
}

function isWhole(version) {
  return spawnSync(join(folder, version, "node"), ["--version"], { encoding: "utf8" }).stdout?.trim() === `v${version}`;
}

function npm(args) {
  const done = spawnSync("npm", args, { cwd: root, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
  if (done.status !== 0) throw new Error(`npm ${args.join(" ")} failed; what it said is above`);
  return done.stdout;
}

/** Everything that is started finds this release first. */
async function tryOn(version) {
  const environment = { PATH: `${join(folder, version)}${delimiter}${process.env.PATH}` };
  const vitest = join(root, "node_modules", "vitest", "vitest.mjs");
  const tested = await outcomeOf(join(folder, version, "node"), [vitest, ...storeTests], environment);
  if (tested.code !== 0) return tested;
  return outcomeOf("npm", ["start", "--silent", "--", "--once"], environment);
}
