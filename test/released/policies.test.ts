/**
 * The policies that releases shipped and showed in their manuals give the same bytes today as in the last release, which
 * was held to the one before it in the same way. A crate that names no edition gets `edition: 1` first, as the changelog says.
 */
import { execFileSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { readStacksFolder } from "../../src/adapters/compiler/folder.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy, encodePolicy, policyLevel } from "../../src/core/policy/codec.ts";
import { onlyNamesEditions } from "../../src/core/policy/edition-change.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { checkoutOf, fileOf, firstRelease, git, releases, unpack } from "./releases.ts";
import { readOrThrow } from "../../src/core/kernel/bytes.ts";
import { policyFault } from "../../src/core/policy/validity.ts";
import { apply } from "../../src/programs/agent/apply.ts";
import { envoyValues } from "../../src/core/policy/fill.ts";
import { sampleFacts } from "../../src/core/policy/facts.ts";
import { refreshesInMemory } from "../support/apply-catalog.ts";
import { served } from "../support/stacks-texts.ts";

const today = {
  readStacksFolder,
  policyLevel,
  LivePolicy,
  decodePolicy,
  encodePolicy,
  decodeCatalog,
  policyFault,
  apply,
};

const built = join(checkoutOf(lastReleaseCommit), ".build/src");
const load = (path: string): object => createRequire(import.meta.url)(join(built, path)) as object;
const released = {
  ...load("adapters/compiler/folder.js"),
  ...load("core/policy/codec.js"),
  ...load("core/policy/live.js"),
  ...load("core/policy/validity.js"),
  ...load("programs/agent/apply.js"),
} as typeof today;

/** 0.2.0 is the last release whose crates are all of edition 1. */
const commits = ["b6c7d85", lastReleaseCommit];

function sourcesOf(commit: string): string {
  const cwd = tempFolder();
  git("archive", "--output", join(cwd, "all.tar"), commit, "docs/examples", "scenarios/stacks");
  execFileSync("tar", ["-xf", "all.tar"], { cwd });
  return cwd;
}

const hostnames = ["web1", "db1", "build1"].map((name) => `${name}.example.com` as Hostname);
const adminKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB admin";

function readBy(build: typeof today, folder: string): object {
  const read = build.readStacksFolder(folder);
  if (!read.ok) return read;
  expect(servedBy(released, read.bytes), folder).toEqual(servedBy(today, read.bytes));
  return servedBy(build, read.bytes);
}

/** Takes the upgrade step. The folder then is the version that the last release made of it before the step. */
function expectKeptByEdition(folder: string): void {
  const before = released.readStacksFolder(folder);
  const files = globSync(join(folder, "configcrates/*.vgo"));
  const unnamed = files.filter((file) => !/^edition:/mu.test(readFileSync(file, "utf8")));
  for (const file of unnamed) writeFileSync(file, `edition: 1\n${readFileSync(file, "utf8")}`);
  const then = readBy(released, folder);
  expect(then, folder).toHaveProperty("digest");
  expect(readBy(today, folder), folder).toEqual(then);
  const [stored, own] = [before, readStacksFolder(folder)].map((read) =>
    read.ok ? readOrThrow(decodePolicy(read.bytes)) : expect.fail(JSON.stringify(read.problems)),
  ) as [Policy, Policy];
  expect(onlyNamesEditions(own, stored), folder).toBe(unnamed.length > 0);
}

function servedBy(build: typeof today, bytes: Uint8Array): object {
  const policy = readOrThrow(build.decodePolicy(bytes));
  expect([build.policyFault(policy), sha256Hex(build.encodePolicy(policy))]).toEqual([null, sha256Hex(bytes)]);
  const live = new build.LivePolicy(policy, 1, "");
  const catalogs = hostnames.map((hostname) => [live.fingerprintFor(hostname), live.levelFor(hostname)]);
  return { digest: sha256Hex(bytes), level: build.policyLevel(policy), catalogs };
}

test("SK-110 the last release makes the same catalogs of strict crates, and its agent follows their mark", async () => {
  const live = served({
    "envoys.vgo": '- {match: "web*", crates: [a, b], variables: {names: [y, z]}}\n- {match: "*", crates: [b, a]}',
    "configcrates/a.vgo": 'resources: [{command: a, run: "true", unless: no-probe disk}]',
    "configcrates/b.vgo":
      'variables: {names: [x]}\nresources: [{file: "/{{ item }}", content: "{{ envoy.address }}", each: "{{ names }}"}]',
  });
  expect(live.policy.crates.map(({ isStrict }) => isStrict)).toEqual([true, true]);
  expect(servedBy(released, live.bytes())).toEqual(servedBy(today, live.bytes()));
  const { bytes = new Uint8Array() } = live.catalogFor("web1" as Hostname) ?? {};
  const values = envoyValues("web1", { ...sampleFacts, address: "unknown" });
  const countsBy = async (build: typeof today): Promise<object> => {
    const alone = { stateFolder: null, dryRun: false, shutdown: null, cancel: null, defer: () => undefined };
    const options = { ...alone, root: tempFolder(), values, refreshes: refreshesInMemory() };
    return (await build.apply(readOrThrow(build.decodeCatalog(bytes)), options)).counts;
  };
  for (const build of [released, today])
    expect(await countsBy(build)).toEqual({ ok: 0, changed: 0, failed: 3, skipped: 0 });
});

test.each(commits)("SK-2 the policies of %s keep their bytes, levels and catalogs", (commit) => {
  const checkout = sourcesOf(commit);
  const examples = join(checkout, "docs/examples");
  const envoys = join(examples, "envoys.vgo");
  writeFileSync(envoys, readFileSync(envoys, "utf8").replace(/# admin_key: .*/u, `admin_key: ${adminKey}`));
  writeFileSync(join(examples, "rollout.vgo"), "waves: [{canaries: 1}, rest]\ntolerate: 0\n");
  const stacks = join(checkout, "scenarios/stacks");
  const others = readdirSync(stacks).filter((name) => !name.endsWith(".yaml"));
  for (const folder of [examples, ...others.map((name) => join(stacks, name))]) expectKeptByEdition(folder);
});

test.each(releases)("SK-2 so do the folders that %s stored", (commit) => {
  const store = tempFolder();
  unpack(commit, "store.tar.gz", store);
  if (commit === firstRelease) cpSync(fileOf(commit, "stacks"), join(store, "own/stacks"), { recursive: true });
  const folders = globSync(join(store, "**/stacks/configcrates/base.vgo")).map((file) => join(file, "../.."));
  expect(folders).not.toEqual([]);
  for (const folder of folders) expectKeptByEdition(folder);
});

test.each(commits)("SK-2 so does each resource in the reference of %s", (commit) => {
  const page = git("show", `${commit}:docs/reference/resources.md`);
  const blocks = page.match(/(?<=^```yaml\n).*?(?=^```)/gmsu) ?? [];
  expect(blocks.length).toBeGreaterThan(15);
  const folder = tempFolder();
  mkdirSync(join(folder, "configcrates"));
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*", crates: [a]}\n');
  for (const block of blocks) {
    // The examples refer to resources and files that they do not show.
    const alone = block
      .replaceAll(/^ *(?:edition|resources|notify|depends_on):.*\n/gmu, "")
      .replaceAll("source:", "content:");
    writeFileSync(join(folder, "configcrates/a.vgo"), `resources:\n${alone}`);
    expectKeptByEdition(folder);
  }
});

test("RL-3 a plan without tolerate that 0.2.0 stored stays strict, and a new one has budgets", () => {
  const stored = Buffer.from(
    "000123287468697320706f6c696379206e656564732061206e65776572207669676f73727629000002056c6576656c013504626f64795701012a000000020a656e766f79732e76676f0f2d207b6d617463683a20222a227d0a0b726f6c6c6f75742e76676f1d77617665733a205b7b63616e61726965733a20317d2c20726573745d0a0200010003000000000000",
    "hex",
  );
  expect(decodePolicy(stored)).toHaveProperty("plan.tolerate", { unit: "machines", amount: 0 });
  const folder = tempFolder();
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*"}\n');
  writeFileSync(join(folder, "rollout.vgo"), "waves: [{canaries: 1}, rest]\n");
  const read = readStacksFolder(folder);
  expect(read.ok && decodePolicy(read.bytes)).toHaveProperty("plan.tolerate.hasBudgets", true);
});
