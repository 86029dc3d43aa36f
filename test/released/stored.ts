/**
 * A release stores a spanner in the middle of its work. Today's programs answer from that data as the release
 * did, carry the work on, and hand it back. The tests are the steps of one story. Agents run only when a step says so.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer, foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, statusOf, until } from "../support/pair.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";
import { programs } from "../support/run-program.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { sharedFleet, TrialFleet } from "../support/trial-fleet.ts";
import { lost } from "./keeps.ts";
import { node, restart } from "./neighbors.ts";
import { git, programsOf } from "./releases.ts";
import type { Programs } from "./spanner.ts";

const names = ["east", "west"];
let server: (name: string) => TrialServer;
const pathOf = (...parts: string[]): string => join(server("east").folder, "..", ...parts);
const downloads = createServer(({ url = "" }, response) => response.end(readFileSync(pathOf(url))));

/** Mostly commands that came after the first release, and so are not in story.mjs. */
const questions = [
  "envoys show db1.east.example.com",
  "envoys token list",
  "runs list",
  "runs failures",
  "runs failing",
  "config history",
  "config diff 1",
  "config explain db1.east.example.com",
  "config freezes",
  "rollout status",
  "auth token list",
  "audit log --verb policy",
  "spanner recovery show",
];

const tokens = { open: "", spent: "", revoked: "", access: "" };
let answered: object = {};
let applied: readonly string[] = [];

function vigocli(build: Programs, line: string): string {
  return node(build.vigocli, "--config", server("east").configFile, ...line.split(" "));
}

function backup(build: Programs, verb: string, name: string): void {
  vigocli(build, `backup ${verb} ${pathOf(name)} --passphrase-file ${pathOf("passphrase")}`);
}

/** "done", or what the agent of this machine said when it failed. */
function vigo(build: Programs, machine: string, line = "run --once"): Promise<string> {
  const words = [build.vigo, ...line.split(" "), "--root", pathOf(machine)];
  return new Promise((resolve) => {
    execFile(process.execPath, words, (error, out, err) => resolve(error === null ? "done" : out + err));
  });
}

function enroll(build: Programs, machine: string, token: string): Promise<string> {
  mkdirSync(pathOf(machine), { recursive: true });
  return vigo(build, machine, `enroll --token ${token} --hostname ${machine}.example.com`);
}

async function runServers(build: Programs): Promise<void> {
  await Promise.all(names.map((name) => restart(server(name), build)));
  await untilLinked();
}

async function untilLinked(): Promise<void> {
  for (const name of names)
    await until("the bolts are linked", async () => (await statusOf(server(name))).bolts.some(({ linkUp }) => linkUp));
}

/** Of the fields that depend on the moment of asking, as the state of cached lists does, only the type is kept. */
async function answersOf(build: Programs): Promise<object> {
  await until("west has reported on the rollout", async () => {
    const { rollout } = expectAnswer(await server("east").ask("rollout-status", {}), "rollout");
    return rollout?.waitingFor.join() === "east" && rollout.waves[1]?.machines === 1;
  });
  const lasting = (key: string, value: unknown): unknown =>
    ["follow", "lastUsedAt", "expectedEndAt", "bolts", "complete"].includes(key) ? typeof value : value;
  return Object.fromEntries(questions.map((line) => [line, JSON.parse(vigocli(build, `${line} -o json`), lasting)]));
}

const said = (machine: string): string => readFileSync(pathOf(machine, "says"), "utf8");

/** These change if anything on the canary is written or unpacked anew, or if a command is notified. */
function changeTimes(): string[] {
  const files = ["says", "../db1.east.example.com.notified", "tar/envoys.vgo", "zip/envoys.vgo"];
  return files.map((file) => `${file} ${statSync(pathOf("db1.east", file)).ctimeMs}`);
}

function downloadOf(name: string): string {
  const { port } = downloads.address() as AddressInfo;
  return `url: "http://127.0.0.1:${port}/${name}", sha256: "${sha256Hex(readFileSync(pathOf(name)))}"`;
}

function runUntil(build: Programs, machine: string, says: string): Promise<void> {
  return until(
    `${machine} says ${says}`,
    async () => (await vigo(build, machine)) === "done" && said(machine) === says,
  );
}

function publish(before: Programs, word: string): void {
  const resources = [
    "directory: /etc",
    `file: /says, content: ${word}, notify: [command note]`,
    "symlink: /link, target: says, notify: [command note]",
    ...["tar", "zip"].map((type) => `archive: /${type}, ${downloadOf(`a.${type}`)}, notify: [command note]`),
    `command: note, run: "date > ${pathOf("{{ envoy.hostname }}.notified")}", refresh_only: true`,
  ];
  const crate = join(server("east").dataDir, "stacks/configcrates/welcome.vgo");
  writeFileSync(crate, `resources: [{${resources.join("}, {")}}]\n`);
  vigocli(before, "config publish --yes");
}

async function expectRefusals(build: Programs): Promise<void> {
  expect(await vigo(build, "gone.east")).toContain("ENVOY_REMOVED");
  expect(await enroll(build, "late.east", tokens.revoked)).toContain("revoked");
  expect(await enroll(build, "late.east", tokens.spent)).toContain("spent");
}

async function storeWith(commit: string): Promise<void> {
  const before = programsOf(commit);
  const east = server("east");
  await Promise.all(names.map((name) => restart(server(name), before)));
  await foundTrial(names.map(server));
  await untilLinked();
  const stacks = writeTrialStacks(east.dataDir, 1);
  await once(downloads.listen(0, "127.0.0.1"), "listening");
  for (const name of ["a.tar", "a.zip"]) git("archive", "--output", pathOf(name), `${commit}:docs/examples`);
  publish(before, "base");
  await until("west has the policy", async () => (await statusOf(server("west"))).policy?.version === 1);
  // Each bolt counts the uses of a token by itself.
  for (const name of ["open", "spent", "revoked"] as const) tokens[name] = await tokenOf(east, "*", 2);
  for (const machine of ["db1.east", "db2.west", "gone.east"]) {
    expect(await enroll(before, machine, tokens.spent)).toBe("done");
    expect(await vigo(before, machine)).toBe("done");
  }
  await order(east, "envoys remove gone.east.example.com --yes");
  await order(east, `envoys token revoke ${tokens.revoked} --yes`);
  await order(east, "config freeze --pattern shop*.example.com --reason sale");
  tokens.access = vigocli(before, "auth token create anna --role viewer").trim();
  writeFileSync(join(stacks, "rollout.vgo"), 'waves: [{match: "db1.*"}, rest]\nbake: 2h\n');
  publish(before, "staged");
  await runUntil(before, "db1.east", "staged");
  applied = changeTimes();
  await expectRefusals(before);
  writeFileSync(pathOf("passphrase"), "a passphrase of some length", { mode: 0o600 });
  backup(before, "create", "released.backup");
  // Some answers differ after any restart.
  await runServers(before);
  answered = await answersOf(before);
}

/** Declares the tests for the release of this commit. They share their servers, so a file may call this only once. */
export function testStoredBy(commit: string): void {
  const before = programsOf(commit);
  server = sharedFleet({ names, interval: "2s", checkin: "1h" }, (one) => TrialFleet.prepare(one));
  afterAll(() => void downloads.close());
  beforeAll(() => storeWith(commit), longTest.timeout);

  test("RL-2 RL-3 today's servers answer from the data of the release as it did", async () => {
    await runServers(programs);
    expect(lost(answered, await answersOf(programs))).toEqual([]);
    const east = server("east");
    const anna = new AdminClient({
      server: east.url,
      trust: { pin: east.pin() },
      token: tokens.access,
      timeoutMs: waitTimeoutMs,
    });
    expect(await anna.ask("status", {})).toMatchObject({ answer: "status" });
  });

  test("RL-3 upgraded agents change nothing, and the rollout stays in its wave", async () => {
    expect(await vigo(programs, "db1.east")).toBe("done");
    expect(await vigo(programs, "db2.west")).toBe("done");
    expect(changeTimes()).toEqual(applied);
    expect(said("db2.west")).toBe("base");
  });

  test("RL-3 its removals and tokens hold, and its backup is restored", async () => {
    await expectRefusals(programs);
    await server("east").end();
    backup(programs, "restore --replace --yes", "released.backup");
    await runServers(programs);
    await expect.poll(() => vigo(programs, "db1.east")).toBe("done");
    await expectRefusals(programs);
    expect(await enroll(programs, "new.east", tokens.open)).toBe("done");
  });

  test("UP-9 the release goes on from what today's servers and agents have added", async () => {
    const east = server("east");
    await order(east, "envoys remove new.east.example.com --yes");
    await order(east, "rollout halt --reason doubts --yes");
    backup(programs, "create", "today.backup");
    backup(before, "verify", "today.backup");

    await runServers(before);
    await expect.poll(() => vigo(before, "db1.east")).toBe("done");
    expect(changeTimes()).toEqual(applied);
    expect(await vigo(before, "new.east")).toContain("ENVOY_REMOVED");
    await expectRefusals(before);
    expect(vigocli(before, "rollout status")).toMatch(/HALTED in wave 1 of 2.*doubts/su);
    vigocli(before, "rollout abort --yes");
    await runUntil(before, "db1.east", "base");
  });
}
