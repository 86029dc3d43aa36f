/** Real servers on a disk that rots, and that loses what it has confirmed. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { order, Pair, setPeers, statusOf, until } from "../support/pair.ts";
import { cli, expectRefused, vigocli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

async function failedAt(server: TrialServer): Promise<string[]> {
  const { findings = [] } = await statusOf(server);
  return findings.flatMap(({ check, result }) => (result === "failed" ? [check] : []));
}

function fails(server: TrialServer, ...checks: string[]): Promise<void> {
  return until(
    `${server.name} fails [${checks.join()}]`,
    async () => (await failedAt(server)).join() === checks.join(),
  );
}

test("ST-20 ST-21 a rotted copy and a deleted database are seen at both servers of a pair", async () => {
  const pair = await Pair.start();
  const { primary, standby } = pair;
  expect(await order(standby, "database check")).toMatch(/^copy of one +\d+ MiB +sound/mu);
  const copies = join(standby.dataDir, "copies");
  const copy = join(copies, readdirSync(copies).find((name) => name.endsWith(".db")) ?? "");
  writeFileSync(copy, readFileSync(copy, "latin1").replaceAll("config-publish", "config-Publish"), {
    encoding: "latin1",
    flag: "r+",
  });
  await fails(standby, "copy of one");
  await fails(primary, "disk of two");
  expectRefused({ ...(await cli(primary, ["peer", "check"])), out: "" }, "COPY_DIFFERS", 1);
  await order(primary, "peer reseed --yes");
  await fails(primary);

  rmSync(join(primary.dataDir, "db", "vigo.db"));
  await fails(primary, "disk", "database");
  expect(await primary.client().get("/readyz")).toContain("the file was deleted");
  await until("the standby knows", async () => (await failedAt(standby)).includes("disk of one"));
  expect(await standby.client().get("/metrics")).toContain('vigo_peer_disk_trouble{bolt="one",trouble="deleted"} 1');
  expect(await order(standby, "peer status")).toContain("The database of one is gone");
  expect((await cli(standby, ["peer", "switchover"])).err).toContain("the disk of one takes no writes");
  await primary.end("SIGKILL");
  pair.loseDatabase(primary);
  await pair.fleet.start("one");
  await fails(primary);
  await expect.poll(() => order(primary, "events --verb restored")).toContain("from the standby's copy");
});

test("ST-19 a start without the log fails a check until the loss is accepted or a backup restored", async () => {
  const { fleet, primary: server } = await Pair.prepare();
  setPeers(server, "");
  const backup = join(tempFolder(), "backup");
  const passphrase = join(tempFolder(), "passphrase");
  writeFileSync(passphrase, "a long passphrase");
  const backUp = async (...args: string[]): Promise<void> =>
    expect(await vigocli(server, ["backup", ...args, "--passphrase-file", passphrase])).toMatchObject({ code: 0 });
  const loseLog = async (): Promise<void> => {
    await server.ask("token-create", { pattern: "*" });
    await server.end("SIGKILL");
    rmSync(join(server.dataDir, "db", "vigo.db-wal"));
    await fleet.start("one");
    expect(await failedAt(server)).toEqual(["acknowledged writes"]);
  };
  await fleet.start("one");
  await backUp("create", backup);
  await loseLog();
  expect(await server.ask("audit-verify", {})).toMatchObject({ intact: false });
  await server.end();
  await fleet.start("one");
  await server.ask("database-accept-loss", { dryRun: true });
  expect(await failedAt(server)).toEqual(["acknowledged writes"]);
  expect(await order(server, "database accept-loss --yes")).toContain("The loss is accepted");
  expect(await failedAt(server)).toEqual([]);
  expect(await server.ask("audit-log", { verb: "database-accept-loss" })).toMatchObject({
    entries: [{ result: "done" }],
  });

  await loseLog();
  await server.end();
  await backUp("restore", backup, "--replace", "--yes");
  await fleet.start("one");
  expect(await failedAt(server)).toEqual([]);

  const restores = async () => (await order(server, "events --verb restored")).match(/from the backup of/gu);
  await expect.poll(restores).toHaveLength(1);
  await server.end();
  await fleet.start("one");
  expect(await restores()).toHaveLength(1);

  // A damaged notice of a restore stops no start.
  await server.end();
  writeFileSync(join(server.dataDir, "restored"), Buffer.alloc(1_000, "ff000a1b", "hex"));
  await fleet.start("one");
  await expect.poll(() => server.ask("audit-log", { verb: "restored" })).toMatchObject({ entries: [{}, {}] });
});
