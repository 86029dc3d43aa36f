/** The bolts, standbys and agents of the last release beside today's, with real processes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readStacksFolder } from "../../src/adapters/compiler/folder.ts";
import { loadText } from "../../src/adapters/os/files.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import { softwareLevel, versionOfLevel } from "../../src/core/kernel/software-version.ts";
import { asComposed, encodePolicy } from "../../src/core/policy/codec.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer, foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, Pair } from "../support/pair.ts";
import { cli, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { goUpAndBack, node, restart } from "./neighbors.ts";
import { lastRelease, programsOf } from "./releases.ts";
import type { Programs } from "./spanner.ts";

const before = programsOf(lastRelease());
/** 0.2.0 is the last release that cannot read every policy of today. */
const lowerLevel = programsOf("b6c7d85");

/** east runs today's build, and west the release. Each serves an agent of the other kind. */
async function mixedFleet(
  release: Programs,
): Promise<{ east: TrialServer; west: TrialServer; old: TrialMachine; said: () => string }> {
  const fleet = await TrialFleet.prepare({
    names: ["east", "west"],
    interval: "1s",
    checkin: "2s",
    remotePublish: true,
  });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all([restart(east, programs), restart(west, release)]);
  await foundTrial(fleet.servers);
  await order(east, `config publish --yes --stacks ${stacksSaying("first")}`);
  const old = await startAgent(east, release);
  const machines = [old, await startAgent(west, programs)];
  const said = (): string => machines.map(({ root }) => loadText(join(root, "says"), 100)).join(" ");
  await isApplied(east, 1);
  return { east, west, old, said };
}

async function startAgent(server: TrialServer, { vigo }: Programs): Promise<TrialMachine> {
  const machine = new TrialMachine(`db1.${server.name}.example.com`, tempFolder());
  const { hostname, root } = machine;
  node(vigo, "enroll", "--token", await tokenOf(server, hostname), "--hostname", hostname, "--root", root);
  machine.start(["run"], vigo);
  onTestFinished(() => machine.signal("SIGKILL"));
  return machine;
}

/** Its `health` resource needs level 5. */
function stacksSaying(word: string, more = ""): string {
  const stacks = writeTrialStacks(tempFolder(), 1);
  const resources = `[{directory: /etc}, {file: /says, content: ${word}}, {health: well, run: "true"}, ${more}]`;
  writeFileSync(join(stacks, "configcrates", "welcome.vgo"), `resources: ${resources}\n`);
  return stacks;
}

async function isApplied(server: TrialServer, policyVersion: number): Promise<void> {
  const envoy = { status: "converged", policyVersion };
  await expect
    .poll(() => server.ask("envoys", { source: "fanout" }), { interval: 300 })
    .toMatchObject({ envoys: [envoy, envoy] });
}

test("RL-4 UP-9 bolts and agents go up from the last release and back, either first, and lose nothing", async () => {
  await goUpAndBack(before);
});

test("RL-4 a rollout and a hold reach the last release, and nothing is called too old", async () => {
  const { east, west, said } = await mixedFleet(before);
  const stacks = stacksSaying("staged");
  writeFileSync(join(stacks, "rollout.vgo"), "waves: [{canaries: 1}, rest]\nbake: 1s\n");
  for (const server of [east, west]) {
    for (const line of [`config publish --dry-run --stacks ${stacks}`, "envoys list --source fanout", "doctor"])
      await expect.poll(() => order(server, line), { interval: 300 }).not.toMatch(/too old|not asked|upgrade/iu);
  }
  expect(await order(east, `config publish --yes --wait --stacks ${stacks}`)).toContain("has finished");
  expect(said()).toBe("staged staged");
  expect(await order(west, "envoys hold db1.east.example.com --for 1h --reason disks")).toContain("is held");
});

test("SK-6 SK-7 PO-103 0.2.0 is left by a policy of today's level, and takes no machine back", async () => {
  const { east, west, said } = await mixedFleet(lowerLevel);
  const read = readStacksFolder(stacksSaying("new"));
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const policy = toHex(encodePolicy(asComposed(read.policy, softwareLevel)));
  const next = expect.stringContaining(`to ${versionOfLevel(softwareLevel)} first`) as string;
  expect(await east.ask("config-publish", { policy })).toMatchObject({ refusal: { code: "BOLTS_BEHIND", next } });
  const { behind } = expectAnswer(await east.ask("config-publish", { policy, leaveBehind: true }), "published");
  expect(behind).toEqual({ bolts: ["west"], machines: [], more: false, unknown: [] });
  await expect.poll(async () => JSON.stringify(await west.ask("config-history", {}))).toContain("upgrade this vigosrv");
  await expect.poll(said).toBe("new first");

  await restart(west, programs);
  await isApplied(west, 2);
  await restart(west, lowerLevel);
  await expect.poll(() => west.ask("status", {})).toMatchObject({ status: { ahead: { machines: 1, version: 2 } } });
  expect((await cli(west, ["doctor"])).out).toMatch(/^policy of machines +warning/mu);
  expect(said()).toBe("new new");
  await order(east, `config publish --yes --stacks ${stacksSaying("plain")}`);
  await expect.poll(said).toBe("plain plain");
});

test("SK-4 an agent of 0.2.0 keeps its policy beside a new field, and follows once upgraded", async () => {
  const { east, west, old, said } = await mixedFleet(lowerLevel);
  await restart(west, programs);
  const stacks = stacksSaying("new", '{symlink: /link, target: says, check: "true"}');
  expect(await order(east, `config publish --yes --leave-behind --stacks ${stacks}`)).toContain(old.hostname);
  await expect.poll(said).toBe("first new");
  writeFileSync(join(old.root, "says"), "broken");
  await expect.poll(said).toBe("first new");
  await old.end();
  old.start(["run"], programs.vigo);
  await isApplied(east, 2);
  expect(loadText(join(old.root, "link"), 100)).toBe("new");
});

test("RL-4 UP-9 a pair goes up from the last release and back, and its copy stays whole", async () => {
  const pair = await Pair.prepare({ agents: 1 });
  const { primary, standby } = pair;
  await Promise.all([restart(primary, before), restart(standby, before)]);
  await pair.form();
  for (const build of [programs, before]) {
    for (const server of [standby, primary]) {
      await restart(server, build);
      await pair.enroll(1);
      await pair.copied();
    }
    await order(primary, "peer check");
  }
});
