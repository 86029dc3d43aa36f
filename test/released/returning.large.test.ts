/** Real agents of earlier releases at today's bolts. However old, they get any policy that their level can read. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { statusOf } from "../support/pair.ts";
import { cli, cliHere, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { node, restart, said, stacksSaying, startAgent } from "./neighbors.ts";
import { firstRelease, programsOf, unpack } from "./releases.ts";

const version = node(programs.vigo, "--version").trim();
/** No agent before 0.3.0 reads the check of a link. */
const ofLevelSix = '{symlink: /link, target: says, check: "true"}';

function agentArchiveOf({ url }: TrialServer): Buffer {
  return execFileSync("curl", ["-fsk", "--noproxy", "*", `${url}/bootstrap/agent.tgz`], { maxBuffer: 1 << 26 });
}

/** Lays the server's agent out as its bootstrap script does, and returns the file that starts the current one. */
function installFrom(server: TrialServer): string {
  const archive = agentArchiveOf(server);
  const prefix = tempFolder();
  const release = `releases/${sha256Hex(archive)}`;
  mkdirSync(join(prefix, release), { recursive: true });
  execFileSync("tar", ["-xz", "-C", join(prefix, release)], { input: archive });
  symlinkSync(release, join(prefix, "current"));
  return join(prefix, "current/app/src/agent/main.js");
}

/** Gives orders as somebody with a home of their own, in which the key `anna` lies. */
function operatorAt({ configFile }: TrialServer): { home: string; type: (line: string) => Promise<string> } {
  const home = tempFolder();
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(home, "anna")]);
  const host = { homeFolder: home, workingFolder: home, environment: { PATH: process.env["PATH"] } };
  const type = async (line: string): Promise<string> => {
    const { code, out, err } = await cliHere(["--config", configFile, ...line.split(" "), "--yes"], "", host);
    expect(code, `${line}: ${out}${err}`).toBe(0);
    return out + err;
  };
  return { home, type };
}

function isListed(at: TrialServer, envoy: object): Promise<void> {
  return expect.poll(() => at.ask("envoys", {}), { interval: 300 }).toMatchObject({ envoys: [envoy] });
}

test.each([
  { release: "0.1.0", commit: "ab8d57b", isTooOld: true, authors: "off" },
  { release: "0.1.0", commit: "ab8d57b", isTooOld: true, authors: "on" },
  { release: "0.2.0", commit: "b6c7d85", isTooOld: true, authors: "on" },
  { release: "0.5.0", commit: "1432e58", isTooOld: false, authors: "off" },
])(
  "RL-8 SK-4 an agent of $release returns to its upgraded bolt, is upgraded, and converges, with authors $authors",
  async ({ release, commit, isTooOld, authors }) => {
    const before = programsOf(commit);
    const fleet = await TrialFleet.prepare({ names: ["east"] });
    onTestFinished(() => fleet.end());
    const east = fleet.server("east");
    const { home, type } = operatorAt(east);
    await restart(east, before);
    // Releases before 0.3.0 know no editions.
    const site = join(stacksSaying(east, "before"), "configcrates/site.vgo");
    writeFileSync(site, readFileSync(site, "utf8").replace("edition: 1\n", ""));
    for (const line of ["spanner init", "config publish --yes"])
      node(before.vigocli, "--config", east.configFile, ...line.split(" "));
    const vigo = installFrom(east);
    const machine = await startAgent(east, "old", vigo);
    await expect.poll(() => said(machine)).toBe("before");
    await machine.end();

    await restart(east, programs);
    const key = authors === "on" ? " --key anna" : "";
    const publish = (word: string, more = ""): Promise<string> =>
      type(`config publish --stacks ${stacksSaying(east, word, more)}${key}`);
    if (authors === "on") await type("authors init --name anna --key anna --key-here");
    await publish("returned");
    machine.start(["run"], vigo);
    await isListed(east, { status: "converged", agent: { version: expect.stringContaining(release) as string } });
    await expect.poll(() => said(machine)).toBe("returned");

    expect((await publish("newest", ofLevelSix)).includes(machine.hostname)).toBe(isTooOld);
    await isListed(east, isTooOld ? { agent: { isTooOld } } : { status: "converged", policyVersion: 3 });
    writeFileSync(join(machine.root, "says"), "broken");
    await expect.poll(() => said(machine)).toBe(isTooOld ? "returned" : "newest");

    writeFileSync(join(home, "sums"), `${sha256Hex(agentArchiveOf(east))}  agent.tgz\n`);
    const signed = authors === "on" ? ` --checksums sums${key}` : "";
    expect(await type(`envoys upgrade --pattern *${signed}`)).toContain("1 upgraded");
    const policyVersion = (await statusOf(east)).policy?.version;
    await isListed(east, { status: "converged", policyVersion, agent: { version } });
    expect(said(machine, "link")).toBe("newest");
    await machine.end();
  },
);

test("RL-8 SK-4 an agent of 0.1-alpha gets merged and signed policies, and a new agent goes on from its state", async () => {
  const folder = tempFolder();
  unpack(firstRelease, "programs.tar.gz", folder);
  const fleet = await TrialFleet.founded({ names: ["east"], checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const { type } = operatorAt(east);
  const stacks = stacksSaying(east, "merged");
  mkdirSync(join(stacks, "envoys.d"));
  writeFileSync(join(stacks, "envoys.d/old.vgo"), "- {match: old.east.example.com, crates: [more, welcome]}");
  writeFileSync(join(stacks, "configcrates/more.vgo"), 'resources: [{directory: /etc, mode: "0750"}]');
  await type("config publish");
  const machine = await startAgent(east, "old", join(folder, "run/src/agent/main.js"), "enrol");
  await expect.poll(() => said(machine)).toBe("merged");
  expect(statSync(join(machine.root, "etc")).mode & 0o777).toBe(0o750);

  await type("authors init --name anna --key anna --key-here");
  await type(`config publish --key anna --stacks ${stacksSaying(east, "signed")}`);
  await expect.poll(() => said(machine)).toBe("signed");
  await type(`config publish --key anna --stacks ${stacksSaying(east, "newest", ofLevelSix)}`);
  await isListed(east, { agent: { isTooOld: true } });
  writeFileSync(join(machine.root, "says"), "broken");
  await expect.poll(() => said(machine)).toBe("signed");

  await machine.end();
  machine.start(["run"]);
  await expect.poll(() => said(machine, "link")).toBe("newest");
});

test("PO-103 an agent of 0.1.0 keeps a version that died with its bolt, and follows the fix", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const publish = async (at: TrialServer, word: string, code = 0): Promise<void> => {
    stacksSaying(at, word);
    expect(await cli(at, ["config", "publish", "--yes", "--force"])).toMatchObject({ code });
  };
  await publish(east, "first");
  const machine = await startAgent(west, "old", programsOf("ab8d57b").vigo);
  await expect.poll(() => said(machine)).toBe("first");
  await east.end();
  for (const word of ["second", "third"]) await publish(west, word, 3);
  await expect.poll(() => said(machine)).toBe("third");
  await west.end("SIGKILL");
  await fleet.start("east");
  const takeOver = (): Promise<unknown> => east.ask("takeover", { bolt: "west" });
  await expect.poll(takeOver, { interval: 300 }).toMatchObject({ answer: "fenced" });
  await expect.poll(() => statusOf(east)).toMatchObject({ ahead: { machines: 1, version: 3 } });
  expect(said(machine)).toBe("third");
  await publish(east, "fix");
  await expect.poll(() => said(machine)).toBe("fix");
});

test("SK-110 an agent of 0.6.0 ignores the mark of a strict crate, which today's agent follows", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"], checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  stacksSaying(east, "strict", '{command: probed, run: "true", unless: no-probe disk}');
  await operatorAt(east).type("config publish");
  await startAgent(east, "new", programs.vigo);
  await startAgent(east, "old", programsOf("d5350c2").vigo, "enrol");
  const failed = async (name: string): Promise<boolean> =>
    (await cli(east, ["runs", "show", `${name}.east.example.com`, "1"])).out.includes("GUARD_FAILED");
  const envoys = [{ policyVersion: 1 }, { policyVersion: 1, status: "converged" }];
  await expect.poll(() => east.ask("envoys", {})).toMatchObject({ envoys });
  expect([await failed("new"), await failed("old")]).toEqual([true, false]);
});
