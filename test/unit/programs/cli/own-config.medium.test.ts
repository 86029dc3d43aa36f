/** Whose server.yaml counts, and whose token goes where: what others wrote must not lead to what is not theirs. */
import { chmodSync, chownSync, linkSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run, statusAnswer } from "../../../support/cli-world.ts";
import { serverFolder } from "../../../support/server-folder.ts";
import { emptyGroup } from "../../../support/empty-group.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
if (!isRoot) process.stderr.write("\n*** SKIPPED: not root, files of other users were NOT tested ***\n\n");

const bob = 1234;
const team = 2345;
/** A user with a group of its own, on every machine. */
const daemon = 1;

type At = (name: string) => string;
interface Case {
  readonly what: string;
  readonly result: "asked" | "CONFIG_UNSAFE";
  /** On the command line; @ is the folder that holds both. */
  readonly options?: string;
  /** VIGO_CONFIG_FILE */
  readonly variable?: string;
  readonly change?: (at: At) => void;
}

const token = "data/secrets/admin.token";
const all = ["own", "own/server.yaml", "own/data", "own/data/tls/cert", `own/${token}`];

function give(at: At, names: readonly string[], user: number): void {
  for (const name of names) chownSync(at(name), user, user);
}

function chmodGroup(at: At, name: string, mode: number): void {
  chownSync(at(name), 0, team);
  chmodSync(at(name), mode);
}

/** The file of own/ leads to the other server's token, and with `cert` to a certificate of its own. */
function mislead(at: At, cert = "own/data/tls/cert"): void {
  give(at, all, bob);
  writeFileSync(at("own/server.yaml"), `server: {data_dir: ${at("real/data")}, tls: {cert_file: ${at(cert)}}}\n`);
}

function replaceToken(at: At, lay: (from: string, to: string) => void): void {
  give(at, all, bob);
  rmSync(at(`own/${token}`));
  lay(at(`real/${token}`), at(`own/${token}`));
}

const cases: readonly Case[] = [
  { what: "root's file", result: "asked" },
  { what: "bob's file, which leads to bob's token", result: "asked", change: (at) => give(at, all, bob) },
  { what: "bob's file, which leads to root's token", result: "CONFIG_UNSAFE", change: mislead },
  { what: "root's file in bob's folder", result: "CONFIG_UNSAFE", change: (at) => give(at, ["own"], bob) },
  { what: "a file for all to write", result: "CONFIG_UNSAFE", change: (at) => chmodSync(at("own/server.yaml"), 0o666) },
  { what: "a team's file", result: "CONFIG_UNSAFE", change: (at) => chmodGroup(at, "own/server.yaml", 0o664) },
  { what: "a file in a team's folder", result: "CONFIG_UNSAFE", change: (at) => chmodGroup(at, "own", 0o775) },
  {
    what: "a file in a folder of a group without members",
    result: "asked",
    change: (at) => {
      chownSync(at("own"), 0, emptyGroup());
      chmodSync(at("own"), 0o2775);
    },
  },
  { what: "a file in a folder for all", result: "CONFIG_UNSAFE", change: (at) => chmodSync(at("own"), 0o777) },
  { what: "a file in a sticky folder for all", result: "asked", change: (at) => chmodSync(at("own"), 0o1777) },
  {
    what: "a file that its user's own group can write",
    result: "asked",
    change: (at) => {
      give(at, all, daemon);
      for (const name of ["own", "own/server.yaml"]) chmodSync(at(name), 0o775);
    },
  },
  {
    what: "a link of root's to bob's file",
    result: "CONFIG_UNSAFE",
    change: (at) => {
      renameSync(at("own/server.yaml"), at("bobs.yaml"));
      give(at, ["bobs.yaml"], bob);
      symlinkSync("../bobs.yaml", at("own/server.yaml"));
    },
  },
  {
    what: "bob's folder with a link to root's token",
    result: "CONFIG_UNSAFE",
    change: (at) => replaceToken(at, symlinkSync),
  },
  {
    what: "bob's folder with root's token under a second name",
    result: "CONFIG_UNSAFE",
    change: (at) => replaceToken(at, linkSync),
  },
  {
    what: "bob's file by name, to root's token by bob's certificate",
    result: "CONFIG_UNSAFE",
    options: "--config @/own/server.yaml",
    change: mislead,
  },
  {
    what: "bob's file by name, to root's token by its server's certificate",
    result: "asked",
    options: "--config @/own/server.yaml",
    change: (at) => mislead(at, "real/data/tls/cert"),
  },
  {
    what: "a team's file by name",
    result: "asked",
    variable: "@/own/server.yaml",
    change: (at) => chmodGroup(at, "own/server.yaml", 0o664),
  },
  {
    what: "bob's data directory by name, with a link to root's token",
    result: "CONFIG_UNSAFE",
    options: "--data-dir @/own/data",
    change: (at) => replaceToken(at, symlinkSync),
  },
];

test.skipIf(!isRoot).each(cases)("CL-18 $what: $result", async ({ result, options = "", variable, change }) => {
  const parent = tempFolder();
  for (const name of ["own", "real"]) {
    renameSync((await serverFolder()).folder, join(parent, name));
    chmodSync(join(parent, name), 0o755);
  }
  change?.((name) => join(parent, name));
  const environment = variable === undefined ? {} : { VIGO_CONFIG_FILE: variable.replace("@", parent) };
  const host = { workingFolder: join(parent, "own"), environment };
  const { err, targets } = await run(`spanner status ${options.replace("@", parent)}`, () => statusAnswer(), host);
  expect([err.split(":")[0], targets.length]).toEqual(result === "asked" ? ["", 1] : [result, 0]);
});

test.skipIf(!isRoot)("CL-18 what is said names who can write there, and how to use the file all the same", async () => {
  const { folder } = await serverFolder();
  chownSync(folder, bob, bob);
  const host = { workingFolder: folder };
  const { code, err } = await run("spanner status", undefined, host);
  expect(code).toBe(4);
  expect(err).toContain(`ls -ld ${folder}). If you trust them, add --config ${folder}/server.yaml`);
  // Its text can be judged, whoever wrote it.
  const validations = await run("config validate", undefined, host);
  expect({ code: validations.code, out: validations.out }).toEqual({
    code: 0,
    out: expect.stringContaining("is used only when --config names it") as unknown,
  });
});
