/** Servers whose files or clocks are not what they were: licenses, backups, clones, and ends that came too soon. */
import { afterEach, expect, test } from "vitest";
import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { fingerprintOf } from "../../src/programs/server/server-context.ts";
import { issueLicense, makeAuthority, type IssueOptions } from "../../src/adapters/license/license-work.ts";
import { TrialServer, eventually, expectAnswer, freePort, seeEachOther } from "../../src/programs/trial/trial.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, expectRefusalLine, programs } from "../support/run-program.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { refusedOpening } from "../support/refused-opening.ts";
import { refusedStart } from "../support/refused-start.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
const more: TrialServer[] = [];
afterEach(async () => {
  await Promise.all([fleet?.end(), ...more.splice(0).map((server) => server.end("SIGKILL"))]);
  fleet = null;
});

const tools = { signatures: createEd25519(), nowMs: Date.now() };

/** A license for this server as its trial's authority, or another, issues it. */
function licenseFor(server: TrialServer, over: Partial<IssueOptions> = {}): string {
  const fingerprint = fingerprintOf(readFileSync(join(server.dataDir, "tls", "ca"), "utf8")) ?? "";
  const authority = join(dirname(server.folder), "authority.key");
  const terms = { authority, customer: "trial", tier: "commercial", nodes: "10", expires: "30d", fingerprint };
  return issueLicense({ ...terms, ...over }, tools).text;
}

/** Puts this license in the place of all others. */
function onlyLicense(server: TrialServer, text: string): void {
  const folder = join(server.dataDir, "license");
  for (const name of readdirSync(folder)) if (name.endsWith(".lic")) rmSync(join(folder, name));
  writeFileSync(join(folder, "one.lic"), text);
}

test("LI-6 T56 licenses that are forged, cut, of another machine or not enough are refused", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  const good = licenseFor(east);
  const stranger = join(tempFolder(), "authority.key");
  makeAuthority(stranger, tools);
  const machine = /vigo-machine-1:\S+/u.exec(good)?.[0] ?? "";
  const other = machine.replace(/[0-9a-f](?=[^0-9a-f]*$)/u, (digit) => (digit === "0" ? "1" : "0"));
  const bad = {
    "by another authority": licenseFor(east, { authority: stranger }),
    "for another machine": licenseFor(east, { fingerprint: other }),
    "for any machine": licenseFor(east, { fingerprint: "any" }),
    "of the free tier": licenseFor(east, { tier: "free" }),
    truncated: good.slice(0, -20),
    "with more nodes": good.replace("nodes: 10", "nodes: 99"),
    "with control characters": good.replace("trial", "tri\u001b[2Jal"),
    garbage: "please",
    empty: "",
  };
  for (const [what, text] of Object.entries(bad)) {
    onlyLicense(east, text);
    expect({ what, code: (await refusedOpening(east)).code }).toEqual({ what, code: "LICENSE_REFUSED" });
    if (!["by another authority", "with control characters"].includes(what)) continue;
    const { code, err } = await refusedStart(east);
    expect({ what, code }).toEqual({ what, code: 4 });
    expectRefusalLine(err, "LICENSE_REFUSED");
  }
  // A bad one beside it does no harm.
  writeFileSync(join(east.dataDir, "license", "two.lic"), good);
  rmSync(east.logFile);
  await fleet.start();
  expectAnswer(await east.ask("init", {}), "founded");
});

test("while the interface of a license is missing a start ends with a code to try again", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  const [, machineId = "", , ca = ""] = (/vigo-machine-1:\S+/u.exec(licenseFor(east))?.[0] ?? "").split(":");
  onlyLicense(east, licenseFor(east, { fingerprint: `vigo-machine-1:${machineId}:${"0".repeat(32)}:${ca}` }));
  const { code, err } = await refusedStart(east);
  expect(code).toBe(1);
  expectRefusalLine(err, "LICENSE_NOT_YET");
});

test("BO-15 a server that once saw a later time says so, and an operator's word ends that for good", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  mkdirSync(join(east.dataDir, "db"), { mode: 0o700 });
  const { store, close } = await openDatabaseAt(join(east.dataDir, "db", "vigo.db"));
  const floor = { type: "setting", name: "wall-floor", value: String(Date.now() + 800 * 86_400_000) } as const;
  expect(await new Promise((resolve) => store.commit([floor], resolve))).toBeNull();
  await close();
  await fleet.start();
  const stage = async (): Promise<string> => expectAnswer(await east.ask("licence", {}), "licence").licence.stage;
  expect(await stage()).toBe("blocked");
  const status = await cli(east, ["license", "status"]);
  expect(status.out).toContain("(expired)");
  expect(status.out).toContain("--trust-clock");
  const update = ["license", "update", "--trust-clock"];
  expectRefusalLine((await cli(east, update)).err, "CONFIRMATION_NEEDED");
  expect((await cli(east, [...update, "--dry-run"])).code).toBe(0);
  expect(await stage()).toBe("blocked");
  expect((await cli(east, [...update, "--yes"])).code).toBe(0);
  await expect.poll(stage).toBe("within");
  await expect.poll(() => east.log()).toContain("clock-trusted");
  // Writes end in order, so the trusted time is on disk once a later write is answered.
  expectAnswer(await east.ask("init", {}), "founded");
  await east.end("SIGKILL");
  await fleet.start();
  expect(await stage()).toBe("within");
  expect((await cli(east, ["license", "status"])).out).not.toContain("--trust-clock");
});

test("an order to trust the clock that cannot be removed is told, and ends no server", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  mkdirSync(join(east.dataDir, "clock-trusted"));
  await fleet.start();
  const told = (): number => east.log().split("cannot be removed, so it is ignored").length - 1;
  await expect.poll(told).toBe(1);
  expect((await cli(east, ["license", "update"])).code).toBe(0);
  await expect.poll(() => east.log()).toContain("reloaded");
  expect(told()).toBe(2);
});

test("a smaller license that was installed to follow is in force when the larger one has ended", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  onlyLicense(east, licenseFor(east, { id: "own-east", nodes: "50", expires: "1d" }));
  writeFileSync(join(east.dataDir, "license", "next.lic"), licenseFor(east, { id: "own-east", nodes: "40" }));
  east.start([], atAnotherTime(0));
  await east.ready();
  const nodes = async (): Promise<number> => expectAnswer(await east.ask("licence", {}), "licence").licence.nodes;
  expect(await nodes()).toBe(50);
  east.signal("SIGUSR2");
  await eventually(
    async () => (await nodes()) === 40,
    waitTimeoutMs,
    () => east.log(),
  );
});

const dayMs = 86_400_000;

/** A program that is vigosrv on a machine whose clock differs by so much. Each SIGUSR2 lets two days pass. */
function atAnotherTime(aheadMs: number): string {
  const wrapper = join(tempFolder(), "vigosrv.mjs");
  const clock = `let aheadMs = ${aheadMs}; const now = Date.now; Date.now = () => now() + aheadMs;
process.on("SIGUSR2", () => (aheadMs += ${2 * dayMs}));`;
  writeFileSync(wrapper, `${clock}\nawait import("${pathToFileURL(programs.vigosrv).href}");\n`);
  return wrapper;
}

test("LI-7 T28 T56 an expired license, then a clock set back: the server starts and serves", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const before = expectAnswer(await west.ask("status", {}), "status").status;
  for (const ahead of [40 * dayMs, -2 * dayMs]) {
    await west.end();
    west.start([], atAnotherTime(ahead));
    await west.ready();
    const { status } = expectAnswer(await west.ask("status", {}), "status");
    expect({ phase: status.phase, self: status.self, rows: status.rows }).toEqual({
      phase: "member",
      self: before.self,
      rows: before.rows,
    });
    // Peers are shown what the clock shows, whatever counts here.
    // A server that was away for less than stale_after is fresh at once, with what was heard before it stopped.
    await eventually(
      async () => (await seeEachOther([east, west])) && Math.abs((await skewOf(east, "west")) - ahead) < 60_000,
      waitTimeoutMs,
      () => `not fresh, or not seen with a clock that differs by ${ahead} ms`,
    );
  }
  expect(west.log().split("the clock is behind the time this server has seen")).toHaveLength(2);
});

test("SV-6 T54 a second signal ends a server at once, and it comes back as it was", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  const east = fleet.server("east");
  const before = expectAnswer(await east.ask("status", {}), "status").status;
  const asked = Array.from({ length: 20 }, () => east.ask("invite", {}).catch(() => null));
  const given = (await Promise.race(asked))?.answer === "invited";
  const ended = east.end("SIGTERM");
  east.signal("SIGTERM");
  expect([0, "SIGTERM"]).toContain(await ended);
  const acknowledged = (await Promise.all(asked)).flatMap((answer) =>
    answer?.answer === "invited" ? [answer.invite?.id] : [],
  );
  expect(acknowledged.length > 0).toBe(given);
  await fleet.start("east");
  const { status } = expectAnswer(await east.ask("status", {}), "status");
  expect({ phase: status.phase, self: status.self }).toEqual({ phase: "member", self: before.self });
  const kept = expectAnswer(await east.ask("invite-list", {}), "invites").invites.map(({ id }) => id);
  for (const id of acknowledged) expect(kept).toContain(id);
});

/** By how many ms the clock of a bolt differs, as `asked` shows it: 0 when it shows none. */
async function skewOf(asked: TrialServer, name: string): Promise<number> {
  const { status } = expectAnswer(await asked.ask("status", {}), "status");
  return status.bolts.find((bolt) => bolt.name === name)?.skewMs ?? 0;
}

/** The same rows everywhere, and every server fresh. */
async function agree(asked: TrialServer, all: readonly TrialServer[]): Promise<void> {
  await eventually(
    async () => {
      const { equal, complete } = expectAnswer(await asked.ask("verify", {}), "verify");
      return equal && complete && (await seeEachOther(all));
    },
    waitTimeoutMs,
    () => all.map((server) => server.log()).join("\n"),
  );
}

test("T55 a server put back from a backup learns what it wrote since, and is no double", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  await east.end();
  const backup = join(tempFolder(), "data");
  cpSync(east.dataDir, backup, { recursive: true });
  await fleet.start("east");
  for (let at = 0; at < 5; at++) expectAnswer(await east.ask("invite", {}), "invited");
  await agree(west, [east, west]);
  const { rows } = expectAnswer(await west.ask("status", {}), "status").status;
  await east.end("SIGKILL");
  rmSync(east.dataDir, { recursive: true });
  cpSync(backup, east.dataDir, { recursive: true });
  await fleet.start("east");
  await agree(west, [east, west]);
  for (const server of [east, west]) {
    const { status } = expectAnswer(await server.ask("status", {}), "status");
    expect({ rows: status.rows, alarms: status.alarms }).toEqual({ rows, alarms: [] });
    expect(status.bolts.flatMap(({ marks }) => marks)).not.toContain("duplicate");
  }
  expectAnswer(await east.ask("invite", {}), "invited");
});

test("GS-14 T12 one identity that runs twice shows as duplicate on every bolt, and nothing is cut", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west"] });
  const east = fleet.server("east");
  const west = fleet.server("west");
  await east.end();
  const folder = join(dirname(east.folder), "clone");
  mkdirSync(folder);
  cpSync(east.dataDir, join(folder, "data"), { recursive: true });
  const clone = new TrialServer("east", folder, { api: await freePort(), grpc: await freePort() });
  more.push(clone);
  const text = readFileSync(east.configFile, "utf8");
  const moved = text
    .replace(`:${east.grpcPort}"`, `:${clone.grpcPort}"`)
    .replace(`:${east.apiPort}"`, `:${clone.apiPort}"`);
  writeFileSync(clone.configFile, moved);
  await fleet.start("east");
  clone.start();
  await clone.ready();
  const isMarked = async (server: TrialServer): Promise<boolean> => {
    const { status } = expectAnswer(await server.ask("status", {}), "status");
    return status.bolts.some(({ name, marks }) => name === "east" && marks.includes("duplicate"));
  };
  await eventually(
    async () => (await isMarked(west)) && (await isMarked(east)) && (await isMarked(clone)),
    waitTimeoutMs,
    () => [west, east, clone].map((server) => server.log()).join("\n"),
  );
  const { status } = expectAnswer(await west.ask("status", {}), "status");
  expect(status.bolts).toHaveLength(2);
  const evidence = (): Promise<string> => cli(west, ["spanner", "evidence", "east"]).then(({ out }) => out);
  await eventually(
    async () => /^(?:in )?\d+ \w+ +east +duplicate: /mu.test(await evidence()),
    waitTimeoutMs,
    () => "west kept no evidence",
  );
});
