/** Real bolts of releases before the last one, whose spanner or pair has been upgraded around them. */
import { expect, onTestFinished, test } from "vitest";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, Pair, statusOf, until } from "../support/pair.ts";
import { cli, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { node, restart, stacksSaying } from "./neighbors.ts";
import { programsOf } from "./releases.ts";

/** 0.6.0, the newest release that is refused. */
const tooOld = "d5350c2";
const patiently = { interval: 300 };

async function printed(at: TrialServer, line: string): Promise<string> {
  const { out, err } = await cli(at, line.split(" "));
  return (out + err).replaceAll(/\s+/gu, " ");
}

async function isLinked(at: TrialServer): Promise<boolean> {
  const { bolts, self } = await statusOf(at);
  return bolts.some(({ id, linkUp }) => id !== self && linkUp);
}

/** Its rows, its policy, how far the copies go that it keeps, and the versions in the profiles of the bolts. */
async function heldBy(server: TrialServer): Promise<unknown> {
  const { rows, bolts, policy, pair } = await statusOf(server);
  const copies = pair?.primaries.map(({ copy }) => copy?.whole?.position);
  const versions = bolts.map(({ version }) => version);
  return { rows, versions, tree: policy?.tree, copies };
}

/** Two members of that release, which serve one policy. */
async function spannerOf(multicast: "on" | "off"): Promise<readonly [east: TrialServer, west: TrialServer]> {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], interval: "1s", multicast });
  onTestFinished(() => fleet.end());
  const servers = [fleet.server("east"), fleet.server("west")] as const;
  await Promise.all(servers.map((server) => restart(server, programsOf(tooOld))));
  await foundTrial(servers);
  stacksSaying(servers[0], "first");
  node(programsOf(tooOld).vigocli, "--config", servers[0].configFile, "config", "publish", "--yes");
  await expect.poll(() => statusOf(servers[1])).toMatchObject({ policy: { version: 1 } });
  return servers;
}

/** Upgrades `ours` and publishes there while `old` is down, so that a link would have something to carry. */
async function expectRefused(ours: TrialServer, old: TrialServer): Promise<void> {
  await ours.end();
  await until("the link is down", async () => !(await isLinked(old)));
  const oldHeld = await heldBy(old);
  await old.end();
  await restart(ours, programs);
  stacksSaying(ours, "second");
  expect(await printed(ours, "config publish --yes")).toContain("ORDER_UNCONFIRMED");
  const oursHeld = await heldBy(ours);
  await restart(old, programsOf(tooOld));
  for (const server of [ours, old])
    await until(`${server.name} logs the refusal`, () => server.log().includes("cannot work with one after"));
  const named = new RegExp(`${old.name}.*BOLT_TOO_OLD.*through 0\\.7\\.0, or upgrade all bolts at once`, "u");
  for (const line of ["spanner status", "doctor"])
    await expect.poll(() => printed(ours, line), patiently).toMatch(named);
  expect([await isLinked(ours), await isLinked(old)]).toEqual([false, false]);
  expect([await heldBy(ours), await heldBy(old)]).toEqual([oursHeld, oldHeld]);
}

async function expectLinkedAfterUpgrade(ours: TrialServer, old: TrialServer): Promise<void> {
  await restart(old, programs);
  await expect.poll(() => statusOf(old), patiently).toMatchObject({ policy: { version: 2 } });
  for (const line of ["spanner status", "doctor"])
    await expect.poll(() => printed(ours, line), patiently).not.toMatch(/BOLT_TOO_OLD|release of/u);
}

test.each(["on", "off"] as const)(
  "RL-4 a member of 0.6.0 is refused and named, and links after its upgrade, with multicast %s",
  async (multicast) => {
    const [east, west] = await spannerOf(multicast);
    await expectRefused(east, west);
    await expectLinkedAfterUpgrade(east, west);
  },
);

test("RL-4 a standby of 0.6.0 is refused and named, keeps its copy, and catches up after its upgrade", async () => {
  const pair = await Pair.prepare();
  const { primary, standby } = pair;
  await Promise.all([primary, standby].map((server) => restart(server, programsOf(tooOld))));
  await pair.form();
  await expectRefused(primary, standby);
  await expectLinkedAfterUpgrade(primary, standby);
  await pair.copied();
  await order(primary, "peer check");
});

test("RL-4 a server of 0.6.0 cannot join, and its invite admits it after its upgrade", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], interval: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all([restart(east, programs), restart(west, programsOf(tooOld))]);
  const folder = tempFolder();
  await order(east, `spanner init --recovery-out ${folder}/recovery.key`);
  await order(east, `spanner bolt invite --yes --out ${folder}/invite`);
  const held = [await heldBy(east), await heldBy(west)];
  const join = `spanner bolt join --code-file ${folder}/invite --yes`;
  const joinAsOld = (): string => node(programsOf(tooOld).vigocli, "--config", west.configFile, ...join.split(" "));
  expect(joinAsOld).toThrow(/cannot work with one after.*through 0\.7\.0/su);
  expect([await heldBy(east), await heldBy(west)]).toEqual(held);
  await restart(west, programs);
  await order(west, join);
  await until("both are linked", () => isLinked(east));
});
