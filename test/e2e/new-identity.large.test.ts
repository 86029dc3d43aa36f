/** A machine whose key is out comes back under a new one: real servers, and the command as an operator types it. */
import { afterEach, expect, test } from "vitest";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, expectRefused, vigocli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

async function phaseOf(server: TrialServer): Promise<string> {
  return expectAnswer(await server.ask("status", {}), "status").status.phase;
}

async function keyOf(server: TrialServer): Promise<string> {
  return expectAnswer(await server.ask("identity", {}), "identity").key ?? "";
}

async function becomes(server: TrialServer, phase: string): Promise<void> {
  await eventually(
    async () => (await phaseOf(server)) === phase,
    waitTimeoutMs,
    () => `${server.name} is not ${phase}:\n${server.log()}`,
  );
}

const renew = ["spanner", "identity", "--new", "--yes"];

test("SY-14 PL-26 a removed server gets a new key, is unadmitted and joins; a member is refused", async () => {
  // After 2.5 check-in intervals, a machine that has only enrolled would be in the fleet of its bolt.
  fleet = await TrialFleet.founded({ names: ["east", "west"], checkin: "1h" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const old = await keyOf(west);
  const agent = new TrialAgent("web1.west.example.com");
  await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);

  expectRefused(await vigocli(west, renew), "DATA_DIR_BUSY", 6);
  await west.end();
  expectRefused(await vigocli(west, renew), "KEY_STILL_GOOD", 4);
  expectRefused(await vigocli(west, [...renew, "--lost"]), "KEY_STILL_GOOD", 4);
  await fleet.start("west");
  expect(await phaseOf(west)).toBe("member");
  expect(await keyOf(west)).toEqual(old);

  expect((await cli(east, ["spanner", "bolt", "remove", "west", "--yes"])).code).toBe(0);
  await becomes(west, "removed");
  expect((await cli(west, ["spanner", "status"])).out).toMatch(
    /^next: +to join again with a new key, stop vigosrv, then run vigocli spanner identity --new/mu,
  );
  expect((await cli(west, ["doctor"])).out).toMatch(/^phase +warning +Removed by .*"removed".*identity --new$/mu);
  await west.end();
  const dry = await vigocli(west, ["spanner", "identity", "--new", "--dry-run", "-o", "json"]);
  const keptIn = join(west.dataDir, "retired", "1");
  expect(JSON.parse(dry.out)).toMatchObject({ key: null, oldKey: old, phase: "removed", keptIn, dryRun: true });
  expectRefused(await vigocli(west, ["spanner", "identity", "--new"]), "CONFIRMATION_NEEDED", 2);
  expect(existsSync(keptIn)).toBe(false);

  const done = await vigocli(west, [...renew, "-o", "json"]);
  expect(done.code).toBe(0);
  const { key } = JSON.parse(done.out) as { readonly key: string };
  expect(key).toMatch(/^[0-9a-f]{64}$/u);
  expect(key).not.toBe(old);
  for (const name of ["bolt/identity.wrapped", "db/vigo.db"]) expect(existsSync(join(keptIn, name))).toBe(true);
  await fleet.start("west");
  expect(await phaseOf(west)).toBe("unadmitted");
  expect(await keyOf(west)).toEqual(key);
  expect(west.log()).not.toContain("this key has no database");

  const line = ["spanner", "bolt", "invite", "--for", key, "--name", "west", "--patterns", "*.west.example.com"];
  const invite = await cli(east, line);
  expect((await cli(west, ["spanner", "bolt", "join", "--code-file", "-"], invite.out)).code).toBe(0);
  await becomes(west, "member");
  const { status } = expectAnswer(await east.ask("status", {}), "status");
  expect(status.bolts.map(({ id, name }) => [name, id])).toContainEqual(["west", key]);
  // The machine was off since its enrollment and is in no fleet yet, so it waits for an operator.
  await agent.vigo("run", "--once");
  // It waits at east, which west asks only over an open stream.
  const links = async (): Promise<(boolean | null)[]> => {
    const { bolts } = expectAnswer(await west.ask("status", {}), "status").status;
    return bolts.filter(({ name }) => name === "east").map(({ linkUp }) => linkUp);
  };
  await expect.poll(links).toEqual([true]);
  expect((await cli(west, ["envoys", "admit", agent.hostname, "--yes"])).code).toBe(0);
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
  expect(agent.status()).toMatchObject({ owner: { bolt: await keyOf(east) }, placement: { fence: 1 } });
  await west.end();
  expectRefused(await vigocli(west, renew), "KEY_STILL_GOOD", 4);
});

test("SY-14 one that was off before its removal gets a new key once it has been told", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"] });
  const east = fleet.server("east");
  const west = fleet.server("west");
  await west.end();
  // The removal names this row, which west never gets.
  expect((await cli(east, ["spanner", "bolt", "invite"])).code).toBe(0);
  expect((await cli(east, ["spanner", "bolt", "remove", "west", "--yes"])).code).toBe(0);
  await fleet.start("west");
  await becomes(west, "removed");
  await west.end();
  expect(await vigocli(west, renew)).toMatchObject({ code: 0 });
});

test("SY-14 one that left is renewed by the next start when a crash cut the command short", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"] });
  const west = fleet.server("west");
  const old = await keyOf(west);
  expect((await cli(west, ["spanner", "leave", "--yes"])).code).toBe(0);
  await becomes(west, "left");
  await west.end();
  // What a crash right after the decision leaves.
  writeFileSync(join(west.dataDir, "retiring"), "1\n");
  await fleet.start("west");
  expect(await phaseOf(west)).toBe("unadmitted");
  expect(await keyOf(west)).not.toBe(old);
  await expect.poll(() => west.log()).toContain("the replacement of this server's key was finished");
  expect(existsSync(join(west.dataDir, "retiring"))).toBe(false);
  expect(readFileSync(join(west.dataDir, "retired/1/db/vigo.db")).length).toBeGreaterThan(0);
});

test("a damaged database is no reason without --lost, and is kept with it", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  const west = fleet.server("west");
  await west.end();
  const path = join(west.dataDir, "db", "vigo.db");
  writeFileSync(path, "garbage");
  const refused = await vigocli(west, renew);
  expectRefused(refused, "KEY_STILL_GOOD", 4);
  expect(refused.err).toContain("it is unreadable");
  expect(readFileSync(path, "utf8")).toBe("garbage");
  expect((await vigocli(west, [...renew, "--lost"])).code).toBe(0);
  expect(readFileSync(join(west.dataDir, "retired/1/db/vigo.db"), "utf8")).toBe("garbage");
  await fleet.start("west");
  expect(await phaseOf(west)).toBe("unadmitted");
});
