/**
 * Bundles that are not good, given to real servers: each is refused by its code and spends and changes nothing. All of
 * it happens to one founder and one server that wants to join, which the last test lets in at last.
 */
import { expect, onTestFinished, test } from "vitest";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { decodeBundle, encodeBundle, type OpenBundle } from "../../src/core/wire/bundle.ts";
import { newSigner } from "../support/peer-ends.ts";
import { cli, expectRefused, programs, vigocli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet, sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west", "north"], multicast: "off" }, async (order) => {
  const fleet = await TrialFleet.prepare(order);
  await fleet.start("east", "west");
  expectAnswer(await fleet.server("east").ask("init", {}), "founded");
  return fleet;
});

/** A spanner of one server, for this test. */
async function another(name: string, spannerId: string): Promise<TrialServer> {
  const fleet = await TrialFleet.founded({ names: [name], multicast: "off", spannerId });
  onTestFinished(() => fleet.end());
  return fleet.server(name);
}

async function invite(server: TrialServer, ttl = "1h"): Promise<string> {
  return expectAnswer(await server.ask("invite", { ttl }), "invited").code ?? "";
}

const joining = ["spanner", "bolt", "join", "--code-file", "-"];

/** As the operator types it on the joining server. */
function joinWith(server: TrialServer, code: string, ...args: string[]): ReturnType<typeof cli> {
  return cli(server, [...joining, ...args], code);
}

/** A bundle with something else in it and a checksum that fits, as only an attacker makes one. */
function changed(code: string, change: Partial<OpenBundle["bundle"]>): string {
  const read = decodeBundle(code);
  if (!read.ok) throw new Error("the bundle was good");
  return encodeBundle({ ...read.value, bundle: { ...read.value.bundle, ...change } });
}

/** Nothing happened on either side: the one is alone, the other is nowhere, and the invite is as it was. */
async function expectUntouched(east: TrialServer, west: TrialServer, invites: readonly string[]): Promise<void> {
  const founder = expectAnswer(await east.ask("status", {}), "status").status;
  expect(founder.bolts.map(({ name }) => name)).toEqual(["east"]);
  const joiner = expectAnswer(await west.ask("status", {}), "status").status;
  expect({ phase: joiner.phase, rows: joiner.rows }).toEqual({ phase: "unadmitted", rows: 0 });
  const listed = expectAnswer(await east.ask("invite-list", {}), "invites").invites;
  expect(listed.map(({ state }) => state).sort()).toEqual([...invites].sort());
}

test("AD-5 T6 an expired bundle tells both times, also when its minter's clock was set back", async () => {
  const east = server("east");
  const west = server("west");
  const { key } = expectAnswer(await west.ask("identity", {}), "identity");
  const bound = { key: key ?? "", name: "west", patterns: ["*.west.example.com"] };
  const code = expectAnswer(await east.ask("invite", { ttl: "1m", bound }), "invited").code ?? "";
  await east.end();
  await restart(east, 120_000);
  const expired = await joinWith(west, code);
  expectRefused(expired, "TOKEN_EXPIRED", 4);
  expect(expired.err.match(/\d{4}-\d\d-\d\dT[\d:]+Z/gu)).toHaveLength(2);
  await east.end();
  await restart(east);
  expectRefused(await joinWith(west, code), "TOKEN_EXPIRED", 4);
  await expectUntouched(east, west, ["expired"]);
});

test("AD-6 T4 a bearer bundle does not survive its minter's restart or restoring: TOKEN_VOID", async () => {
  const east = server("east");
  const west = server("west");
  const before = await invite(east);
  await east.end();
  const backup = join(tempFolder(), "data");
  cpSync(east.dataDir, backup, { recursive: true });
  await restart(east);
  expectRefused(await joinWith(west, before), "TOKEN_VOID", 4);
  const later = await invite(east);
  await east.end("SIGKILL");
  rmSync(east.dataDir, { recursive: true });
  cpSync(backup, east.dataDir, { recursive: true });
  await restart(east);
  for (const code of [before, later]) expectRefused(await joinWith(west, code), "TOKEN_VOID", 4);
  await expectUntouched(east, west, ["expired", "void"]);
});

test("AD-5 T5 a closed port is named, and text that is no whole bundle is BUNDLE_CORRUPT", async () => {
  const east = server("east");
  const west = server("west");
  const code = await invite(east);
  const mailed = code.replace(/.{75}/gu, "$&=\r\n");
  const closed = await joinWith(west, mailed, "--from", "127.0.0.1:1");
  expect(closed.err).toMatch(/Cannot reach https:\/\/127.0.0.1:1 \(connection refused.*still valid/u);
  const middle = Math.floor(code.length / 2);
  const other = code[middle] === "A" ? "B" : "A";
  const corrupt = {
    truncated: code.slice(0, -7),
    beheaded: code.slice(5),
    mistyped: code.slice(0, middle) + other + code.slice(middle + 1),
    twice: code + code.slice(6),
    garbage: "please let me in",
    version: code.replace("vigo1-", "vigo9-"),
    steering: `\u001b[2J\u0007\u009b31m${code.slice(1)}`,
    reversed: `${code.slice(0, 20)}\u202e${code.slice(21)}`,
    empty: "",
    random: Buffer.from(Uint8Array.from({ length: 500 }, (_, at) => ((at * 97 + 13) % 255) + 1)).toString("latin1"),
    long: "vigo1-".padEnd(12_000, "A"),
  };
  for (const text of Object.values(corrupt)) expectRefused(await joinWith(west, text), "BUNDLE_CORRUPT", 2);
  expectRefused(await joinWith(west, `${code.slice(0, 20)}\0${code.slice(20)}`), "TEXT_INVALID", 2);
  expectRefused(await joinWith(west, "x".repeat(100_000)), "INPUT_TOO_LARGE", 2);
  await expectUntouched(east, west, ["expired", "open", "void"]);
});

test("AD-5 T7 T8 a bundle of another spanner, another founding or with a wrong pin spends nothing", async () => {
  const east = server("east");
  const west = server("west");
  const [far, twin] = await Promise.all([another("far", "elsewhere"), another("twin", "trial")]);
  const code = await invite(east);
  const wrong = await joinWith(west, await invite(far));
  expectRefused(wrong, "WRONG_SPANNER", 4);
  expect(wrong.err).toContain("elsewhere");
  // Of the same name: the twin does not know this founding.
  expectRefused(await joinWith(west, code, "--from", twin.url), "WRONG_SPANNER", 4);
  expectRefused(await joinWith(west, changed(code, { pin: "0".repeat(64) })), "PIN_MISMATCH", 4);
  // Someone else's server at the minter's address: its certificate is looked at before anything is sent.
  expectRefused(await joinWith(west, changed(code, { addresses: [far.url] })), "PIN_MISMATCH", 4);
  await expectUntouched(east, west, ["expired", "open", "open", "void"]);
});

test("TR-12 T9 a join asks no address that may not be asked, and nothing that nobody listens at", async () => {
  const east = server("east");
  const west = server("west");
  const code = await invite(east);
  const urls = ["http://127.0.0.1:1", "file:///etc/passwd", "https://u:p@127.0.0.1:1", "https://[fe80::1]"];
  for (const url of urls) {
    expectRefused(await joinWith(west, code, "--from", url), "ADDRESS_REFUSED", 2);
  }
  expectRefused(await joinWith(west, code, "--from", "https://127.0.0.1:1"), "TOKEN_UNVERIFIABLE", 1);
  await expectUntouched(east, west, ["expired", "open", "open", "open", "void"]);
});

test("AD-5 T1 a revoked bundle, one for a key that is another's, a good one, and that one again", async () => {
  const east = server("east");
  const west = server("west");
  const revoked = expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await east.ask("invite-revoke", { invite: revoked.invite?.id ?? "" }), "revoked");
  expectRefused(await joinWith(west, revoked.code ?? ""), "TOKEN_REVOKED", 4);
  const stranger = { key: newSigner().id, name: "west", patterns: ["*.west.example.com"] };
  const bound = expectAnswer(await east.ask("invite", { bound: stranger }), "invited");
  expectRefused(await joinWith(west, bound.code ?? ""), "KEY_REJECTED", 4);
  const code = await invite(east);
  // What mail does to a text does no harm.
  const wrapped = `\r\n  ${code.slice(0, 60)}\r\n  ${code.slice(60)}\n`;
  expect((await vigocli(west, joining, wrapped)).code).toBe(0);
  const north = server("north");
  north.start();
  await north.ready();
  const spent = await joinWith(north, code);
  expectRefused(spent, "TOKEN_SPENT", 6);
  expect(spent.err).toMatch(/was used at \d{4}-/u);
  expect(expectAnswer(await north.ask("status", {}), "status").status.phase).toBe("unadmitted");
});

/** Starts it again, with a wall clock that is ahead by so much. */
async function restart(server: TrialServer, aheadMs = 0): Promise<void> {
  const wrapper = join(tempFolder(), "vigosrv.mjs");
  const clock = `const now = Date.now; Date.now = () => now() + ${aheadMs};`;
  writeFileSync(wrapper, `${clock}\nawait import("${pathToFileURL(programs.vigosrv).href}");\n`);
  server.start([], wrapper);
  await server.ready();
}
