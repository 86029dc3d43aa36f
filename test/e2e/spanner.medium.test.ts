/** The whole story with real processes on loopback: found, join, kill, race, restart, recording. */
import { afterEach, expect, test } from "vitest";
import { readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Bolt, type BoltImage } from "../../src/core/bolt/bolt.ts";
import { replay } from "../../src/core/driver/replay.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import type { BoltReport } from "../../src/core/protocol/status.ts";
import { eventually, expectAnswer, seeEachOther, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { refusedStart } from "../support/refused-start.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

async function fresh(servers: readonly TrialServer[]): Promise<void> {
  await eventually(
    () => seeEachOther(servers),
    waitTimeoutMs,
    () => servers.map((server) => server.log()).join("\n"),
  );
}

async function seen(by: TrialServer, name: string): Promise<BoltReport> {
  const { status } = expectAnswer(await by.ask("status", {}), "status");
  const report = status.bolts.find((one) => one.name === name);
  if (report === undefined) throw new Error(`${by.name} does not know ${name}`);
  return report as BoltReport;
}

test("SV-6 found, join, kill -9, stale, back with the same key, orderly stop", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west", "north"] });
  const east = fleet.server("east");
  const north = fleet.server("north");
  await fresh(fleet.servers);
  await expect.poll(() => seen(east, "north")).toMatchObject({ heardBy: "multicast", linkUp: true });
  const before = await seen(east, "north");

  expect(await north.end("SIGKILL")).toBe("SIGKILL");
  await eventually(
    async () => (await seen(east, "north")).marks.includes("link down"),
    waitTimeoutMs,
    () => "no link down",
    20,
  );
  await eventually(
    async () => (await seen(east, "north")).marks.includes("stale"),
    waitTimeoutMs,
    () => "not stale by age",
  );

  await fleet.start("north");
  await fresh(fleet.servers);
  expect((await seen(east, "north")).id).toBe(before.id);
  // Its new PROFILE takes a moment to reach everyone.
  await eventually(
    async () => {
      const { equal, complete } = expectAnswer(await east.ask("verify", {}), "verify");
      return equal && complete;
    },
    waitTimeoutMs,
    () => "the rosters differ",
  );

  const ended = north.end("SIGTERM");
  expect(await ended).toBe(0);
  await expect.poll(async () => (await seen(east, "north")).marks).toContain("stopping");
});

test("AD-2 one bundle used by two servers at once admits exactly one", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "one", "two"] });
  await fleet.start();
  const east = fleet.server("east");
  const one = fleet.server("one");
  const two = fleet.server("two");
  expectAnswer(await east.ask("init", {}), "founded");
  const { code } = expectAnswer(await east.ask("invite", { ttl: "1h" }), "invited");
  const answers = await Promise.all([one.ask("join", { code: code ?? "" }), two.ask("join", { code: code ?? "" })]);
  const kinds = answers.map((given) => (given.answer === "refused" ? given.refusal.code : given.answer)).sort();
  expect(kinds).toEqual(["TOKEN_SPENT", "joined"]);
  const { status } = expectAnswer(await east.ask("status", {}), "status");
  expect(status.bolts).toHaveLength(2);
});

test("GS-7 without multicast, and through a member that is not the minter", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west", "north"], multicast: "off" });
  await fleet.start();
  const east = fleet.server("east");
  const west = fleet.server("west");
  const north = fleet.server("north");
  expectAnswer(await east.ask("init", {}), "founded");
  const first = expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await west.ask("join", { code: first.code ?? "" }), "joined");
  await fresh([east, west]);
  const second = expectAnswer(await east.ask("invite", {}), "invited");
  const joined = expectAnswer(await north.ask("join", { code: second.code ?? "", from: [west.url] }), "joined");
  const { key } = expectAnswer(await east.ask("identity", {}), "identity");
  expect(joined.sponsor).toBe(key);
  await fresh(fleet.servers);
  const { status } = expectAnswer(await north.ask("status", {}), "status");
  expect(status.multicastWorks).toBeNull();
  expect(status.bolts.filter(({ id }) => id !== status.self).map(({ heardBy }) => heardBy)).toEqual([
    "stream",
    "stream",
  ]);
});

test("a server founded anew under the same name shows as foreign at the old member and there", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  await west.end("SIGTERM");
  // As under a release that did not remember its membership.
  for (const name of ["db", "bolt/member.json"]) rmSync(join(west.dataDir, name), { recursive: true });
  await fleet.start("west");
  expectAnswer(await west.ask("init", {}), "founded");
  const foreign = async (at: TrialServer): Promise<readonly { readonly from: string }[]> =>
    expectAnswer(await at.ask("status", {}), "status").status.foreign;
  await eventually(
    async () => (await foreign(east)).length > 0 && (await foreign(west)).length > 0,
    waitTimeoutMs,
    () => east.log() + west.log(),
  );
  expect((await foreign(east)).map(({ from }) => from)).toEqual(["127.0.0.1"]);
  expect((await foreign(west)).map(({ from }) => from)).toEqual(["127.0.0.1"]);
});

test("a folder that cannot hold a recording is refused before any port is open", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"] });
  const east = fleet.server("east");
  const { code, log } = await refusedStart(east, ["--record", "/dev/null/recording"]);
  expect(code).toBe(1);
  expect(log).toContain("/dev/null/recording");
});

test("HO-6 a recording of a real server replays without divergence and holds no secret", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west"] });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const folder = join(east.folder, "recording");
  east.start(["--record", folder]);
  await Promise.all([east.ready(), fleet.start("west")]);
  const founded = expectAnswer(await east.ask("init", {}), "founded");
  const { code } = expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await west.ask("join", { code: code ?? "" }), "joined");
  await fresh([east, west]);
  expect(await east.end("SIGTERM")).toBe(0);
  const files = readdirSync(folder).sort();
  const text = files.map((file) => readFileSync(join(folder, file), "utf8")).join("");
  expect(text).not.toContain(founded.recoverySeed);
  const replayed = replay(text.split("\n"), (image) => Bolt.restore(image as BoltImage), createEd25519(null));
  expect(replayed).toMatchObject({ type: "same" });
  expect(replayed.type === "same" ? replayed.steps : 0).toBeGreaterThan(20);
});
