/** What was taken away after a backup, and what a restore of that backup makes of it. Real servers and agents. */
import { createHash } from "node:crypto";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadLastBackups } from "../../src/adapters/backup/last-backups.ts";
import { saveLosses } from "../../src/adapters/backup/losses.ts";
import { pinOf } from "../../src/adapters/crypto/pin.ts";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { exitCodes } from "../../src/core/kernel/errors/exit-codes.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { cli, runProgram, vigocli, type Ended } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { order, Pair, statusOf } from "../support/pair.ts";

/** Enrolls a new machine; `root` is its folder. */
async function enroll(hostname: string, token: string): Promise<Ended & { readonly root: string }> {
  const root = tempFolder();
  return { root, ...(await runProgram("vigo", ["enroll", "--token", token, "--hostname", hostname, "--root", root])) };
}

/** Asks again while the bolt says to wait: it may begin to take its fleet back after it has served somebody. */
async function checkIn({ root }: { readonly root: string }): Promise<string> {
  let said = "";
  const ask = async (): Promise<string> => {
    const { code, out, err } = await runProgram("vigo", ["run", "--once", "--root", root]);
    said = code === 0 ? "served" : out + err;
    return code === exitCodes.timedOut ? said : "";
  };
  await expect.poll(ask).not.toContain("REMEMBERING");
  return said;
}

/** Backs the server up, and returns the arguments that name the backup. */
async function createBackup(server: TrialServer): Promise<string[]> {
  const folder = tempFolder();
  const file = [join(folder, "night.backup"), "--passphrase-file", join(folder, "pass")];
  writeFileSync(join(folder, "pass"), "a passphrase of some length", { mode: 0o600 });
  expect((await vigocli(server, ["backup", "create", ...file])).code).toBe(0);
  return file;
}

/** Backs the server up, and returns what restores it and starts it again. */
async function backUp(server: TrialServer): Promise<() => Promise<string>> {
  const file = await createBackup(server);
  return async () => {
    await server.end();
    const { code, err } = await vigocli(server, ["backup", "restore", ...file, "--replace", "--yes"]);
    expect(code, err).toBe(0);
    server.start();
    await server.ready();
    return err;
  };
}

test("EN-2 EN-7 PL-104 a restored bolt reopens no token and serves no removed machine", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], interval: "5s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const leaked = await tokenOf(west, "*", 5);
  const single = await tokenOf(west, "*");
  const old = await enroll("web.west.example.com", await tokenOf(west, "*"));
  expect(await checkIn(old)).toBe("served");
  const restore = await backUp(west);
  expect((await cli(east, ["envoys", "token", "revoke", leaked, "--yes"])).code).toBe(0);
  expect((await cli(east, ["envoys", "replace", "web.west.example.com", "--yes"])).code).toBe(0);
  const successor = await enroll("web.west.example.com", single);
  expect(await checkIn(successor)).toBe("served");
  // Until east hears of the successor, its copy has one row too: that of the old machine.
  const [served] = expectAnswer(await west.ask("envoys", { source: "local" }), "envoys").envoys;
  await expect
    .poll(() => east.ask("envoys", { source: "local" }))
    .toMatchObject({ envoys: [{ envoy: served?.envoy }] });
  // The use of a token reaches east a moment later, but at the latest with the next order that west logs.
  expect((await cli(west, ["envoys", "token", "revoke", await tokenOf(west, "*"), "--yes"])).code).toBe(0);
  expect(await restore()).toContain("does not bring back machines removed or enrollment tokens revoked");
  await expect.poll(() => checkIn(successor)).toBe("served");
  expect(await checkIn(old)).toContain("ENVOY_REMOVED");
  expect((await enroll("thief.east.example.com", leaked)).err).toContain("revoked");
  expect((await enroll("second.west.example.com", single)).err).toContain("spent");
  expect(await west.ask("envoys", { source: "fanout" })).toMatchObject({ envoys: [{}] });
});

test("a restore over another member warns of the wrong host", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"] });
  onTestFinished(() => fleet.end());
  const file = await createBackup(fleet.server("east"));
  const saidAt = async (name: string): Promise<string> => {
    await fleet.server(name).end();
    return (await vigocli(fleet.server(name), ["backup", "restore", ...file, "--replace", "--dry-run"])).err;
  };
  expect(await saidAt("west")).toContain("a different key than this backup of east");
  expect(await saidAt("east")).not.toContain("a different key");
});

test("BK-101 BK-105 a restored standalone server warns, and takes no standby until the loss is accepted", async () => {
  const { fleet, primary, recoveryFile } = await Pair.prepare();
  await fleet.start("one");
  const publish = async (text: string): Promise<void> => {
    const stacks = join(primary.dataDir, "stacks");
    mkdirSync(join(stacks, "configcrates"), { recursive: true });
    writeFileSync(join(stacks, "configcrates/a.vgo"), `resources: [{file: /motd, content: ${text}}]\n`);
    writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [a]}\n');
    await order(primary, "config publish --yes");
  };
  await publish("old");
  const machine = await enroll("web.example.com", await tokenOf(primary, "*"));
  expect(await checkIn(machine)).toBe("served");
  const restore = await backUp(primary);
  await publish("new");
  expect(await checkIn(machine)).toBe("served");
  await restore();
  await primary.end();
  await fleet.start("one");
  expect((await cli(primary, ["doctor"])).out).toMatch(/^restore +warning +this server was restored at /mu);
  expect(await checkIn(machine)).toBe("served");
  const invite = `peer invite --out ${join(tempFolder(), "invite")} --recovery-out ${recoveryFile}`;
  const refused = await cli(primary, invite.split(" "));
  expect(refused.code).toBe(exitCodes.conflict);
  expect(refused.err).toMatch(/^MACHINES_AHEAD: .* web\.example\.com has version 2/mu);
  expect(await order(primary, "database accept-loss --yes")).toMatch(/restored: +at .* from the backup of/u);
  expect((await statusOf(primary)).restored).toBeUndefined();
  await order(primary, invite);
});

/** A standalone server that has taken access away after its backup. */
async function afterRevocations() {
  const { fleet, primary: server } = await Pair.prepare();
  await fleet.start("one");
  const access = async (line: string): Promise<string> =>
    (await cli(server, `auth token ${line}`.split(" "))).out.trim();
  const admin = (): string => readFileSync(join(server.dataDir, "secrets", "admin.token"), "utf8").trim();
  const texts = {
    stays: await access("create stays --role owner"),
    leaver: await access("create leaver --role owner"),
    leaked: await access("create rotated --role viewer"),
    oldAdmin: admin(),
  };
  const token = await tokenOf(server, "*", 5);
  const machine = await enroll("old.example.com", token);
  const file = await createBackup(server);
  await order(server, "auth token revoke leaver --yes");
  const later = { rotated: await access("rotate rotated --yes"), admin: await access("rotate admin --yes") };
  await order(server, "envoys remove old.example.com --yes");
  await order(server, `envoys token revoke ${token} --yes`);
  await server.end();
  const clientOf = (text: string): AdminClient => {
    const pin = pinOf(readFileSync(join(server.dataDir, "tls", "cert"), "utf8"));
    return new AdminClient({ server: server.url, trust: { pin }, token: text, timeoutMs: 60_000 });
  };
  /** The names of the texts that the server accepts. */
  const accepted = async (): Promise<string[]> => {
    const all = Object.entries({ ...texts, ...later });
    const answers = await Promise.all(all.map(([, text]) => clientOf(text).ask("whoami", {})));
    return all.flatMap(([name], at) => (answers[at]?.answer === "whoami" ? [name] : []));
  };
  const restore = async (): Promise<string> => {
    const { code, err } = await vigocli(server, ["backup", "restore", ...file, "--replace", "--yes"]);
    expect(code, err).toBe(0);
    return err;
  };
  const start = (): Promise<void> => fleet.start("one");
  return { server, token, machine, accepted, restore, start, asAdmin: () => clientOf(admin()) };
}

test("BK-106 a restore over readable data lets nobody back in, even if it is interrupted and repeated", async () => {
  const { server, token, machine, accepted, restore, start } = await afterRevocations();
  const at = (...names: string[]): string => join(server.dataDir, ...names);
  expect(await restore()).not.toContain("Warning: the");
  // This is the state after a crash in the middle of setting the data aside.
  writeFileSync(at("restoring"), "2");
  mkdirSync(at("replaced", "2"));
  for (const part of ["bolt", "db"]) renameSync(at(part), at("replaced", "2", part));
  expect(await restore()).not.toContain("Warning: the");
  await start();
  expect(await accepted()).toEqual(["stays", "rotated", "admin"]);
  const { out } = await cli(server, ["doctor"]);
  expect(out).toMatch(/^restore +warning .* with the later removals and revocations/mu);
  expect(out).not.toContain("valid again");
  expect(await checkIn(machine)).toContain("ENVOY_REMOVED");
  expect((await enroll("thief.example.com", token)).err).toContain("revoked");
});

test("BK-106 a restore over a damaged database suspends the access tokens until the local socket confirms them", async () => {
  const { server, accepted, restore, start, asAdmin } = await afterRevocations();
  writeFileSync(join(server.dataDir, "db", "vigo.db"), "damaged".repeat(1_000));
  const warnings = /undoes changes made after[^]*new admin token[^]*suspended: stays, rotated\./u;
  expect(await restore()).toMatch(warnings);
  // The data can be read now, but know no more than the backup.
  expect(await restore()).toMatch(warnings);
  await start();
  expect(await accepted()).toEqual([]);
  const { out } = await cli(server, ["doctor"]);
  expect(out).toMatch(/^access tokens +warning +suspended .* stays, rotated/mu);
  expect(out).toMatch(/^restore +warning .* revoked tokens are valid again/mu);
  const remote = await asAdmin().ask("auth-token-confirm", { name: "stays" });
  expect(remote).toMatchObject({ refusal: { code: "FORBIDDEN" } });
  expect((await cli(server, ["auth", "token", "confirm", "leaver"])).err).toContain("AUTH_TOKEN_REVOKED");
  await order(server, "auth token rotate rotated --grace 1h --yes");
  await order(server, "auth token confirm stays");
  await server.end("SIGKILL");
  await start();
  expect(await accepted()).toEqual(["stays"]);
});

test("BK-107 a restore over the server's own data keeps its server.yaml and its freezes, and names them", async () => {
  const { fleet, primary: server } = await Pair.prepare();
  await fleet.start("one");
  await order(server, "config freeze --pattern web* --reason early --yes");
  const restore = await backUp(server);
  await order(server, "config unfreeze web* --yes");
  await order(server, "config freeze --pattern db* --reason closing --yes");
  const original = readFileSync(server.configFile, "utf8");
  const edited = `${original}# narrowed\n`;
  writeFileSync(server.configFile, edited);
  expect(await restore()).toMatch(/keeps the freeze of db\*\.[^]*keeps the present server\.yaml/u);
  expect(readFileSync(server.configFile, "utf8")).toBe(edited);
  expect(expectAnswer(await server.ask("pauses", {}), "pauses").pauses).toMatchObject([{ machines: "db*" }]);
  const file = await createBackup(server);
  await server.end();
  writeFileSync(server.configFile, `${original}no_such_setting: 1\n`);
  const words = ["--data-dir", server.dataDir, "backup", "restore", ...file, "--replace", "--yes"];
  expect((await vigocli(server, words)).err).toContain("the backup's replaces it");
  expect(readFileSync(server.configFile, "utf8")).toBe(edited);
});

test("BK-107 a server with regular backups expects further ones on a new host, also by its first", async () => {
  const { fleet, primary: server } = await Pair.prepare();
  await fleet.start("one");
  const [single = "", ...passphrase] = await createBackup(server);
  const vault = tempFolder();
  expect((await vigocli(server, ["backup", "create", vault, "--keep", "2", ...passphrase])).code).toBe(0);
  const [later = ""] = await createBackup(server);
  await server.end();
  const isWatchedAfter = async (file: string): Promise<boolean> => {
    rmSync(server.dataDir, { recursive: true });
    const { code, err } = await vigocli(server, ["backup", "restore", file, ...passphrase, "--replace", "--yes"]);
    expect(code, err).toBe(0);
    return loadLastBackups(server.dataDir).isRegular;
  };
  expect(await isWatchedAfter(single)).toBe(false);
  expect(await isWatchedAfter(later)).toBe(true);
  expect(await isWatchedAfter(join(vault, readdirSync(vault)[0] ?? ""))).toBe(true);
  await fleet.start("one");
  expect((await cli(server, ["doctor"])).out).toMatch(/^backup +warning/mu);
});

test("BK-106 a restore does not vouch for data that have lost acknowledged writes", async () => {
  const { server, restore } = await afterRevocations();
  saveLosses(server.dataDir, { writes: { foundMs: 0, commits: 1, journalSeq: null }, acceptedRecords: 0 });
  expect(await restore()).toContain("undoes changes made after");
});

test("BK-106 a restore that keeps a later version keeps its files, and the backup's stacks/ does not undo it", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"], interval: "5s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const restore = await backUp(east);
  const { invite } = expectAnswer(await east.ask("invite", {}), "invited");
  await order(east, `spanner invite revoke ${invite?.id ?? ""} --yes`);
  const stacks = writeTrialStacks(east.dataDir);
  mkdirSync(join(stacks, "files"), { recursive: true });
  writeFileSync(join(stacks, "files", "later"), "later");
  appendFileSync(join(stacks, "configcrates", "site.vgo"), "  - {file: /srv/later, source: files/later}\n");
  await order(east, "config publish --yes");
  await restore();
  expect(readdirSync(join(east.dataDir, "db", "files"))).toContain(createHash("sha256").update("later").digest("hex"));
  expect((await cli(east, ["doctor"])).out).toMatch(/^policy +ok/mu);
  writeTrialStacks(east.dataDir);
  expect((await cli(east, ["config", "publish", "--yes"])).err).toContain("config pull");
});

test("BK-106 a restored primary keeps a revocation that the copy of its standby lacks", async () => {
  const { fleet, primary, standby } = await Pair.start();
  const token = await tokenOf(primary, "*");
  const file = await createBackup(primary);
  // The copy gets ahead of the backup, so the primary takes it back.
  await tokenOf(primary, "*");
  await order(primary, "peer check");
  await standby.end();
  await cli(primary, ["envoys", "token", "revoke", token, "--yes"]);
  await primary.end();
  expect((await vigocli(primary, ["backup", "restore", ...file, "--replace", "--yes"])).code).toBe(0);
  await fleet.start();
  await expect.poll(() => primary.log()).toContain("taken back from the standby");
  await primary.ready();
  expect((await enroll("thief.example.com", token)).err).toContain("revoked");
  await order(primary, "peer check");
});
