/** Today's programs open the frozen store of each release, read it whole and carry its work on. No release is built. */
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programs } from "../support/run-program.ts";
import { longTest } from "../support/timeouts.ts";
import { lost } from "./keeps.ts";
import { fileOf, firstRelease, releases } from "./releases.ts";
import { Site } from "./site.ts";
import { answersTo, type StoredAnswers } from "./stored-answers.ts";

/** The store of 0.1-alpha has another form, and answers.test.ts opens it. */
const frozen = releases.filter((commit) => commit !== firstRelease);
/** A diff no longer shows the mark of edition 2, as the changelog says. */
const dropped = ',"+{{ envoy.edition }}: 2"';

test.each(frozen)("RL-3 what the release %s stored opens whole", longTest, async (commit) => {
  const recorded = JSON.parse(
    readFileSync(fileOf(commit, "stored.json"), "utf8").replaceAll(dropped, ""),
  ) as StoredAnswers;
  await using site = new Site(programs, commit);
  await site.start();
  await site.settled();
  await expectAnswers(site, recorded);
  for (const at of ["east", "solo"] as const) await site.vigocli(at, "audit verify");
  for (const at of ["east", "west", "solo"] as const) await site.vigocli(at, "database check");
  await site.vigocli("east", "peer check");
  await expectMachinesUnchanged(site);
  await expectAccessHolds(site);
  await expectRefusalsHold(site);
  await expectFirstVersionReturns(site);
  await expectBackupRestored(site);
  await site.stop();
  await expectStandbyTakesOver(commit, recorded);
});

/** Bolts take a moment to report to each other after a start, so what differs is asked again. */
async function expectAnswers(site: Site, recorded: StoredAnswers): Promise<void> {
  let open = Object.keys(recorded);
  const differences = async (): Promise<string[]> => {
    const now = await answersTo(site, open);
    const lostOf = (question: string): string[] => lost(recorded[question], now[question], question);
    open = open.filter((question) => lostOf(question).length > 0);
    return open.flatMap(lostOf);
  };
  await expect.poll(differences, { interval: 500 }).toEqual([]);
}

/** Each change of a resource adds a line to the file /notified. db1 is the canary of a rollout, and db2 has to wait. */
async function expectMachinesUnchanged(site: Site): Promise<void> {
  const served = readdirSync(site.path("machines")).filter((name) => /^(?:db|moved|spot)/u.test(name));
  const traces = (): string[] => served.map((name) => `${name}: ${site.read(`machines/${name}/notified`)}`);
  const before = traces();
  await Promise.all(served.map((name) => site.vigo(name)));
  expect(traces()).toEqual(before);
}

async function expectAccessHolds(site: Site): Promise<void> {
  expect(await site.run("vigocli", "auth whoami")).toContain("anna");
  expect(await site.get("east", "/spanner/status", "bob.token")).toBeUndefined();
  await enroll(site, "new.east", "open");
  await site.start(["south"]);
  await site.vigocli("south", "spanner bolt join --code-file open.invite --yes");
}

async function expectRefusalsHold(site: Site): Promise<void> {
  const removed = ["gone.east", "banned"].filter((name) => existsSync(site.path(`machines/${name}`)));
  for (const name of removed) await expect(site.vigo(name)).rejects.toThrow("ENVOY_REMOVED");
  await expect(enroll(site, "late.east", "revoked")).rejects.toThrow(/VOUCHER_REFUSED.*rejected: [^.]*revoked/su);
  await expect(enroll(site, "late.east", "spent")).rejects.toThrow(/VOUCHER_REFUSED.*rejected: [^.]*spent/su);
}

/** The oldest version is rendered again, and its file fetched. */
async function expectFirstVersionReturns(site: Site): Promise<void> {
  await site.vigocli("east", "config rollback 1 --now --yes");
  await site.runUntil("db2.west", "first");
  expect(site.read("machines/db2.west/etc/motd")).toBe("db2.west.example.com 81\n");
}

async function expectBackupRestored(site: Site): Promise<void> {
  await site.stop(["east"]);
  for (const verb of ["verify", "restore --replace --yes"])
    await site.vigocli("east", `backup ${verb} east.backup --passphrase-file passphrase`);
  await site.start(["east"]);
  await site.settled();
  await site.runUntil("db1.east", "first");
  await expect(site.vigo("gone.east")).rejects.toThrow("ENVOY_REMOVED");
}

/** On a fresh store and without east, which would mend a copy that west cannot read. */
async function expectStandbyTakesOver(commit: string, recorded: StoredAnswers): Promise<void> {
  await using site = new Site(programs, commit);
  await site.start(["west"]);
  await site.vigocli("west", "server promote east --yes");
  const runsIn = (answer: unknown): string[] =>
    (answer as { runs: { envoy: string; number: number }[] }).runs.map(({ envoy, number }) => `${envoy} ${number}`);
  const runs = runsIn(await site.get("west", "/runs?limit=200"));
  expect(runs.sort()).toEqual(runsIn(recorded["east /runs?limit=200"]).sort());
  await site.vigo("db1.east");
  await expect(site.vigo("gone.east")).rejects.toThrow("ENVOY_REMOVED");
}

function enroll(site: Site, machine: string, token: string): Promise<string> {
  mkdirSync(site.path(`machines/${machine}`), { recursive: true });
  return site.vigo(machine, `enroll --token-file ${token}.token --hostname ${machine}.example.com`);
}
