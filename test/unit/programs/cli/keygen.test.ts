/** `spanner keygen`, and founding a spanner with the public half of its recovery key. */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeRecoveryKey } from "../../../../src/programs/cli/members/recovery-key.ts";
import { genesis, run, runAt, statusAnswer, west, type Answers } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

/** The files in the order in which they are written. */
const names = ["authority.key", "authority.pub", "recovery.key", "recovery.pub"];

async function madeKeys() {
  const workingFolder = tempFolder();
  const at = (name: string): string => join(workingFolder, "keys", name);
  const read = (name: string): string => readFileSync(at(name), "utf8").trim();
  const keygen = () => run("spanner keygen --out keys -o json", undefined, { workingFolder });
  return { at, read, keygen, first: await keygen() };
}

test("the keys are private, and are not printed", async () => {
  const { at, read, first } = await madeKeys();
  expect(JSON.parse(first.out)).toMatchObject({ written: names, recoveryPublicKey: read("recovery.pub") });
  for (const name of ["authority.key", "recovery.key"]) {
    expect(statSync(at(name)).mode & 0o777).toBe(0o600);
    expect(first.out + first.err).not.toContain(read(name).slice(-64));
  }
});

test.each([1, 2, 3, 4])("after %i files, a second run keeps them and writes only the rest", async (count) => {
  const { at, read, keygen } = await madeKeys();
  const before = names.slice(0, count).map(read);
  for (const name of names.slice(count)) rmSync(at(name));
  expect(JSON.parse((await keygen()).out)).toMatchObject({ written: names.slice(count) });
  expect(names.slice(0, count).map(read)).toEqual(before);
});

test.each(["authority.key", "recovery.key"])("a damaged or missing %s is not replaced", async (name) => {
  const { at, read, keygen } = await madeKeys();
  writeFileSync(at(name), "");
  expect((await keygen()).err).toMatch(/AUTHORITY_CORRUPT|RECOVERY_KEY_INVALID/u);
  expect(read(name)).toBe("");
  rmSync(at(name));
  expect((await keygen()).err).toMatch(/FILE_MISSING.*put the key back/su);
  expect(readdirSync(at("."))).not.toContain(name);
});

test.each(["authority.pub", "recovery.pub"])("a %s with CRLF is accepted, and a foreign one is not", async (name) => {
  const { at, read, keygen } = await madeKeys();
  writeFileSync(at(name), `${read(name)}\n`.replaceAll("\n", "\r\n"));
  expect((await keygen()).code).toBe(0);
  writeFileSync(at(name), (await madeKeys()).read(name));
  expect((await keygen()).err).toContain("not the public half");
});

const founding: Answers = (verb) =>
  verb === "init"
    ? { answer: "founded", genesis, recoveryKey: west, recoverySeed: null, dryRun: false }
    : statusAnswer();

test("init sends the public half of that recovery key", async () => {
  const { read } = await madeKeys();
  const { code, asked } = await runAt(`spanner init --recovery-public-key ${read("recovery.pub")}`, founding);
  expect(code).toBe(0);
  expect(asked[0]?.input).toEqual({ dryRun: false, recoveryKey: makeRecoveryKey(read("recovery.key")).id });
});

test("init refuses the secret half without showing it, a file name, and a file to write the key to", async () => {
  const { read } = await madeKeys();
  for (const wrong of [read("recovery.key"), "recovery.pub", `${read("recovery.pub")} --recovery-out r.key`]) {
    const refused = await runAt(`spanner init --recovery-public-key ${wrong}`, founding);
    expect(refused).toMatchObject({ code: 2, asked: [] });
    expect(refused.err).not.toContain(read("recovery.key"));
  }
});
