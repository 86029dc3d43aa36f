/** What was taken away after a backup, and what a restore of that backup makes of it. Real servers and agents. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { exitCodes } from "../../src/core/kernel/errors/exit-codes.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { cli, programs, runProgram, vigocli, type Ended } from "../support/run-program.ts";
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
    server.start([], programs.vigosrv);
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

test("the restore of a server without peers names what is back", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"] });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const token = await tokenOf(east, "*", 5);
  for (const name of ["early", "late"]) await enroll(`${name}.east.example.com`, token);
  await cli(east, ["envoys", "remove", "early.east.example.com", "--yes"]);
  const restore = await backUp(east);
  await cli(east, ["envoys", "remove", "late.east.example.com", "--yes"]);
  await cli(east, ["envoys", "token", "revoke", token, "--yes"]);
  const said = await restore();
  expect(said).toMatch(/removed machine late\.east[^]*revoked enrollment token/u);
  expect(said).not.toContain("early.east");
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

test("a second restore does not take the data of the first for all that has happened", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"] });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const token = await tokenOf(east, "*");
  const restore = await backUp(east);
  await cli(east, ["envoys", "token", "revoke", token, "--yes"]);
  expect(await restore()).toContain("the revoked enrollment token");
  expect(await restore()).toContain("Warning: the restore undoes changes made after");
});
