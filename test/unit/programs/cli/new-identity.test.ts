/** What `spanner identity --new` refuses before it looks into a roster, and what it does without one. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";
import { identityPath, openIdentity } from "../../../../src/adapters/crypto/identity.ts";
import { lockDataDir } from "../../../../src/adapters/os/lockfile.ts";
import { openMasterKey } from "../../../../src/adapters/os/secrets.ts";
import { run, runAt, type Run } from "../../../support/cli-world.ts";
import { serverFolder } from "../../../support/server-folder.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

interface Here {
  readonly folder: string;
  readonly dataDir: string;
  /** Of the identity as it is now. */
  readonly key: () => string;
  readonly type: (line: string) => Promise<Run>;
}

/** A stopped server in spanner mode with a key and no roster. */
async function stopped(): Promise<Here> {
  const { folder } = await serverFolder();
  const yaml = "server: {data_dir: data, hostname: east-1.example.com}\nspanner: {mode: spanner, spanner_id: prod}\n";
  writeFileSync(join(folder, "server.yaml"), yaml);
  const dataDir = join(folder, "data");
  const key = (): string => toHex(openIdentity(dataDir, openMasterKey(dataDir).bytes, createEd25519()).key.publicKey);
  key();
  return { folder, dataDir, key, type: (line) => run(line, undefined, { workingFolder: folder }) };
}

test("a key that was never admitted is refused; with --lost it is replaced, and the old one kept", async () => {
  const { dataDir, key, type } = await stopped();
  const old = key();
  const refused = await type("spanner identity --new --yes");
  expect({ code: refused.code, out: refused.out, asked: refused.asked }).toEqual({ code: 4, out: "", asked: [] });
  expect(refused.err).toMatch(
    /^KEY_STILL_GOOD: .* it is unadmitted\. .*Next: run `vigocli spanner bolt join`.* with --lost/u,
  );
  expect((await type("spanner identity --new --lost")).err).toContain("CONFIRMATION_NEEDED");
  expect((await type("spanner identity --new --lost --dry-run")).code).toBe(0);
  expect(key()).toBe(old);
  const file = readFileSync(identityPath(dataDir));
  const done = await type("spanner identity --new --lost --yes -o json");
  expect(JSON.parse(done.out)).toMatchObject({
    key: key(),
    oldKey: old,
    phase: "unadmitted",
    keptIn: join(dataDir, "retired", "1"),
    dryRun: false,
    would: null,
  });
  expect(key()).not.toBe(old);
  expect(done.err).toContain(`--for ${key()}`);
  expect(readFileSync(join(dataDir, "retired/1/bolt/identity.wrapped"))).toEqual(file);
  lockDataDir(dataDir).release();
});

test.each([
  ["--lost", "secrets/.master.key secrets/admin.token tls/key"],
  ["--lost --keep tls admin-token", "secrets/.master.key"],
  ["--stolen --keep ca", "secrets/.master.key secrets/admin.token tls/key"],
  ["--stolen", "secrets/.master.key secrets/admin.token tls/key tls/ca_key"],
  ["--stolen --dry-run", ""],
])("%s replaces: %s", async (options, expected) => {
  const { dataDir, type } = await stopped();
  const files = ["secrets/.master.key", "secrets/admin.token", "tls/key", "tls/ca_key"];
  const read = (file: string): string => readFileSync(join(dataDir, file), "hex");
  const before = new Map(files.map((file) => [file, read(file)]));
  expect((await type(`spanner identity --new --yes ${options}`)).code).toBe(0);
  const replaced = files.filter((file) => read(file) !== before.get(file));
  expect(replaced.join(" ")).toBe(expected);
  for (const file of replaced) expect(read(`retired/1/${file}`)).toBe(before.get(file));
});

test("a certificate of the operator's stays, with a word about it", async () => {
  const { dataDir, type } = await stopped();
  rmSync(join(dataDir, "tls/ca_key"));
  expect((await type("spanner identity --new --stolen --yes")).err).toContain("was not created by Vigo and is kept");
  expect(existsSync(join(dataDir, "retired/1/tls"))).toBe(false);
});

test("a damaged key is replaced with --lost alone", async () => {
  const { dataDir, key, type } = await stopped();
  for (const path of [identityPath(dataDir), `${identityPath(dataDir)}.previous`]) writeFileSync(path, "spoilt");
  const refused = await type("spanner identity --new --yes");
  expect(refused.code).toBe(4);
  expect(refused.err.includes("remove this bolt from the spanner, then")).toBe(true);
  const { out } = await type("spanner identity --new --lost --yes");
  expect(out).toMatch(new RegExp(`^new key: ${key()}\nold key: -\nphase: +unreadable: `, "u"));
});

test("what an earlier run began is finished, whatever the key was", async () => {
  const { dataDir, key, type } = await stopped();
  const old = key();
  writeFileSync(join(dataDir, "retiring"), "7\n");
  expect((await type("spanner identity --new --yes")).out).toContain(join(dataDir, "retired", "7"));
  expect(key()).not.toBe(old);
  expect(existsSync(join(dataDir, "retiring"))).toBe(false);
});

test("it is refused while a server runs, elsewhere, in standalone mode, and where none ever ran", async () => {
  const { folder, dataDir, type } = await stopped();
  const lock = lockDataDir(dataDir);
  const busy = await type("spanner identity --new --lost --yes");
  lock.release();
  expect(busy.code).toBe(6);
  expect(busy.err.includes("DATA_DIR_BUSY")).toBe(true);
  expect(busy.err.includes("Next: stop vigosrv, then")).toBe(true);
  const far = await runAt("spanner identity --new --yes", undefined, { workingFolder: folder });
  expect(far.code).toBe(2);
  expect(far.err.includes("run on that server's host")).toBe(true);
  writeFileSync(join(folder, "server.yaml"), "server: {data_dir: data, hostname: east-1.example.com}\n");
  expect((await type("spanner identity --new --yes")).err).toContain("NOT_IN_SPANNER_MODE");
  const yaml = "server: {data_dir: nowhere, hostname: a.example.com}\nspanner: {mode: spanner, spanner_id: prod}\n";
  const empty = tempFolder();
  writeFileSync(join(empty, "server.yaml"), yaml);
  const never = await run("spanner identity --new --yes", undefined, { workingFolder: empty });
  expect(never.code).toBe(1);
  expect(never.err.includes("NO_LOCAL_SERVER")).toBe(true);
  expect(existsSync(join(empty, "nowhere"))).toBe(false);
});

test("the options of --new without it are bad usage", async () => {
  for (const option of ["--lost", "--dry-run", "--yes"]) {
    const { code, err, asked } = await runAt(`spanner identity ${option}`);
    expect(code).toBe(2);
    expect(asked).toEqual([]);
    expect(err.includes("can only be used with --new")).toBe(true);
  }
});

test("the advice repeats the command with all its options", async () => {
  const { folder, dataDir, type } = await stopped();
  const lock = lockDataDir(dataDir);
  const { err } = await type("spanner identity --new --stolen --keep ca tls --dry-run --config server.yaml");
  lock.release();
  expect(err).toContain(`identity --new --stolen --dry-run --keep ca tls --config ${join(folder, "server.yaml")}`);
});
