/** Real servers: one by itself gets into a spanner and stays there. */
import { afterEach, expect, test } from "vitest";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadLastSeen } from "../../src/adapters/config/last-seen.ts";
import {
  eventually,
  expectAnswer,
  foundTrial,
  seeEachOther,
  type TrialServer,
} from "../../src/programs/trial/trial.ts";
import { managedFile, writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { refusedStart } from "../support/refused-start.ts";
import { cli, expectRefusalLine, vigocli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialAgent, metricOf, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

function edit(server: TrialServer, before: string, after: string): void {
  const text = readFileSync(server.configFile, "utf8");
  expect(text).toContain(before);
  writeFileSync(server.configFile, text.replace(before, after));
}

async function phaseOf(server: TrialServer): Promise<string> {
  return expectAnswer(await server.ask("status", {}), "status").status.phase;
}

async function keyOf(server: TrialServer): Promise<string | null> {
  return expectAnswer(await server.ask("identity", {}), "identity").key;
}

test("GR-3 a standalone server keeps its key in a spanner, and server.yaml gets it out of none", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"] });
  const east = fleet.server("east");
  edit(east, "mode: spanner", "mode: standalone");
  await fleet.start("east");
  const key = await keyOf(east);
  expect(key?.length).toBe(64);
  expect(await phaseOf(east)).toBe("standalone");
  await east.end();
  edit(east, "mode: standalone", "mode: spanner");
  await fleet.start("east");
  expect(await keyOf(east)).toEqual(key);
  expect(await phaseOf(east)).toBe("unadmitted");
  expectAnswer(await east.ask("init", {}), "founded");
  await east.end();
  await fleet.start("east");
  expect(await phaseOf(east)).toBe("member");
  await east.end();
  edit(east, "mode: spanner", "mode: standalone");
  const { err: refusal } = await refusedStart(east);
  expectRefusalLine(refusal, "SPANNER_CHANGED");
  expect(refusal).toContain('Value: "trial". Next: set spanner.mode: spanner in server.yaml, or use another data_dir');
  edit(east, "mode: standalone", "mode: spanner");
  edit(east, "spanner_id: trial", "spanner_id: other");
  expect((await refusedStart(east)).err).toContain("Next: set spanner_id: trial in server.yaml");
  const prepare = (id: string) => vigocli(east, ["spanner", "prepare", "--spanner-id", id]);
  expect((await prepare("other")).err).toMatch(/^SPANNER_CHANGED.*--spanner-id trial/u);
  const { code, err } = await prepare("trial");
  expect(code).toBe(0);
  expect(err.includes("spanner init")).toBe(false);
});

test("GR-2 GR-5 PO-14 from one server to two: agents and policy come along, and go where they belong", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west"], interval: "1s", multicast: "off", checkin: "1s" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  edit(east, "mode: spanner", "mode: standalone");
  await fleet.start("east");
  const agents = ["web1.west.example.com", "db1.anywhere.example.org"].map((hostname) => new TrialAgent(hostname));
  for (const agent of agents) {
    await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
    agent.start();
  }
  await streams(east, 2);
  expect(placements(agents)).toEqual([1, 1]);
  writeTrialStacks(east.dataDir);
  expect(await cli(east, ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  await east.end();
  edit(east, "mode: standalone", "mode: spanner");
  await fleet.start("east");
  await streams(east, 2);
  expect(await phaseOf(east)).toBe("unadmitted");
  expect(placements(agents)).toEqual([1, 1]);
  await foundTrial([east]);
  await expect.poll(() => placements(agents)).toEqual([2, 2]);
  await fleet.start("west");
  const invited = expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await west.ask("join", { code: invited.code ?? "" }), "joined");
  await eventually(
    () => seeEachOther([east, west]),
    waitTimeoutMs,
    () => "they do not see each other",
  );
  await expect.poll(() => versions(west)).toEqual([1, 1]);
  expect(await cli(east, ["spanner", "rebalance", "--yes"])).toMatchObject({ code: 0 });
  await streams(west, 1);
  await streams(east, 1);
  await expect.poll(() => placements(agents)).toEqual([3, 2]);
  await expect.poll(() => existsSync(join(agents[0]?.root ?? "", managedFile))).toBe(true);
  for (const agent of agents) expect(await agent.end()).toBe(0);
});

test("a stopped member with a relative data_dir is refused the patterns of another bolt", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], interval: "1s", multicast: "off" });
  const west = fleet.server("west");
  await expect.poll(() => JSON.stringify(loadLastSeen(west.dataDir).claims)).toContain("*.east.example.com");
  await west.end();
  expect(readFileSync(west.configFile, "utf8")).toContain("data_dir: data\n");
  const prepare = (patterns: string) =>
    vigocli(west, ["spanner", "prepare", "--spanner-id", "trial", "--patterns", patterns]);
  expect((await prepare("db*.east.example.com")).err).toMatch(/^PATTERN_OVERLAP.* of east /u);
  expect(await prepare("db*.example.org")).toMatchObject({ code: 0 });
});

test("GR-10 a restored bolt keeps the rest that it took after its backup, until prepare gives it up", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], interval: "1s", multicast: "off" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const backup = join(tempFolder(), "night.backup");
  const passphrase = join(tempFolder(), "pass");
  writeFileSync(passphrase, "a-long-passphrase", { mode: 0o600 });
  const run = async (...words: string[]) => expect(await vigocli(west, words)).toMatchObject({ code: 0 });
  const takesRest = async (server: TrialServer) =>
    expectAnswer(await server.ask("status", {}), "status").status.bolts.some((bolt) => bolt.takesRest === true);
  await run("backup", "create", backup, "--passphrase-file", passphrase);
  await run("spanner", "prepare", "--spanner-id", "trial", "--take-rest");
  await run("config", "reload");
  await expect.poll(() => takesRest(east)).toBe(true);
  await west.end();
  // An empty server.yaml gives way to the backup's.
  writeFileSync(west.configFile, "");
  await run(
    "--data-dir",
    west.dataDir,
    "backup",
    "restore",
    backup,
    "--passphrase-file",
    passphrase,
    "--replace",
    "--yes",
  );
  await fleet.start("west");
  await expect.poll(() => takesRest(west)).toBe(true);
  await west.end();
  await fleet.start("west");
  await run("config", "reload");
  expect(await takesRest(west)).toBe(true);
  expect((await vigocli(west, ["doctor"])).out).toMatch(/^patterns +warning/mu);
  const agent = new TrialAgent("other.example.org");
  await agent.enrollHere(await tokenOf(west, agent.hostname), waitTimeoutMs);
  await agent.vigo("run", "--once");
  const previewed = async () => (await vigocli(west, ["config", "reload", "--dry-run"])).err;
  expect(await previewed()).not.toContain(agent.hostname);
  const unedited = readFileSync(west.configFile, "utf8");
  writeFileSync(west.configFile, unedited.replace(/^spanner:\n/mu, "$&  take_rest: false\n"));
  expect(await previewed()).toContain(agent.hostname);
  writeFileSync(west.configFile, unedited);
  await run("spanner", "prepare", "--spanner-id", "trial", "--no-take-rest");
  await run("config", "reload");
  expect(await takesRest(west)).toBe(false);
});

/** Which version each bolt serves, as this one hears. */
async function versions(server: TrialServer): Promise<(number | null)[]> {
  const { bolts } = expectAnswer(await server.ask("config-status", {}), "policy-status");
  return bolts.map(({ serves }) => serves?.version ?? null);
}

async function streams(server: TrialServer, count: number): Promise<void> {
  await expect.poll(() => metricOf(server, "vigo_agent_streams")).toBe(count);
}

/** The generation of each agent's placement. */
function placements(agents: readonly TrialAgent[]): (number | undefined)[] {
  return agents.map((agent) => agent.status().placement?.generation);
}
