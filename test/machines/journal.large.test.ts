/** The audit log of real servers: in daily work, after a theft, and after the loss of a primary. */
import { createHash } from "node:crypto";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DatabaseSync } from "node:sqlite";
import type { EntryJson } from "../../src/programs/admin-api/verbs/journal.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { order, Pair, reloadPeers, setPeers, statusOf, until } from "../support/pair.ts";
import { cli, vigocli } from "../support/run-program.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { askerOf, own } from "../support/web-server.ts";

const longWait = { timeout: waitTimeoutMs, interval: 300 };

/** Orders that the bolt never sees; returns the token that was made for them. */
async function actAsAlice(server: TrialServer): Promise<string> {
  const made = expectAnswer(await server.ask("auth-token-create", { name: "alice", role: "operator" }), "auth-token");
  const token = made.token ?? "";
  const ask = askerOf(server.apiPort);
  const bearer = { authorization: `Bearer ${token}` };
  await ask("POST", "/api/v1/spanner/bolts/west/drain", bearer, {});
  await ask("POST", "/api/v1/spanner/bolts/west/push", bearer, {});
  await ask("POST", "/api/v1/spanner/bolts/west/activate", bearer, { dryRun: true });
  await ask("POST", "/api/v1/spanner/bolts/west/remove", bearer, {});
  await ask("POST", "/api/v1/spanner/rebalance", bearer, { [token]: 1 });
  await ask("GET", "/api/v1/audit", { authorization: "Bearer wrong" });
  const { headers } = await ask("POST", "/api/v1/web/session", own, { token });
  const cookie = headers["set-cookie"]?.[0]?.split(";")[0] ?? "";
  const page = { ...own, cookie, origin: `https://127.0.0.1:${server.apiPort}` };
  await ask("POST", "/api/v1/spanner/bolts/west/activate", page, {});
  await ask("DELETE", "/api/v1/web/session", page);
  const { body } = await ask("GET", "/api/v1/events", bearer);
  expect(body.includes("started")).toBe(true);
  expect(body.includes("alice")).toBe(false);
  return token;
}

test("JO-3 JO-4 JO-9 every order leaves a trace, and a deleted entry is found", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const verified = async (at: TrialServer): Promise<string> => (await cli(at, ["audit", "verify"])).out;
  for (const at of [east, west])
    await expect.poll(() => verified(at), longWait).toMatch(/east +intact.*\nwest +intact.*east to/u);
  const token = await actAsAlice(east);
  expectAnswer(await west.ask("activate", { bolt: "west" }), "drain");
  const settings = readFileSync(east.configFile);
  for (const [text, result] of [
    ["", "done"],
    ["nonsense: 1\n", "CONFIG_INVALID"],
  ] as const) {
    appendFileSync(east.configFile, text);
    east.signal("SIGHUP");
    await expect
      .poll(async () => (await cli(west, ["audit", "log", "--verb", "reload", "-o", "json"])).out, longWait)
      .toContain(result);
  }
  const { code, out } = await cli(west, ["audit", "export", "--kind", "order"]);
  expect(code).toBe(0);
  expect(out.includes(token)).toBe(false);
  expect(out.includes("vigo1-")).toBe(false);
  const entries = out
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as EntryJson);
  for (const { text, hash } of entries) expect(createHash("sha256").update(text).digest("hex")).toBe(hash);
  const toldBy = (bolt: string): string[] =>
    entries
      .filter(({ boltName }) => boltName === bolt)
      .map((one) => `${one.actor?.name ?? one.viaName ?? "?"} ${one.verb} ${one.result}`);
  expect(toldBy("west")).toEqual([
    "admin join done",
    "alice drain done",
    "alice bolt-push done",
    "admin activate done",
  ]);
  expect(toldBy("east").slice(2)).toEqual([
    "admin auth-token-create done",
    "alice drain done",
    "alice bolt-push done",
    "alice remove FORBIDDEN",
    "alice rebalance REQUEST_INVALID",
    "? authenticate UNAUTHORISED",
    "alice sign-in done",
    "alice activate PLAN_UNKNOWN",
    "alice sign-out done",
    "SIGHUP reload done",
    "SIGHUP reload CONFIG_INVALID",
  ]);
  await west.end();
  const database = new DatabaseSync(join(west.folder, "data", "db", "vigo.db"));
  database.exec("DELETE FROM journal WHERE text LIKE '%alice%'");
  database.close();
  await fleet.start("west");
  const broken = await cli(west, ["audit", "verify", "--bolt", "west"]);
  expect({ code: broken.code, out: broken.out, err: broken.err }).toEqual({
    code: 1,
    out: expect.stringContaining("entries are missing") as unknown,
    err: expect.stringMatching(/^JOURNAL_BROKEN/u) as unknown,
  });
  expect((await cli(west, ["doctor"])).out).toMatch(/journal of west +warning/u);
  const advised = /run `vigocli (audit verify --since \S+)` on every bolt/u.exec(broken.err)?.[1] ?? "";
  await expect.poll(async () => (await cli(west, advised.split(" "))).code).toBe(0);
  expect((await cli(west, ["doctor"])).out).not.toMatch(/journal of west +warning/u);

  // The server is treated as stolen. What was deleted there is still at its witness.
  await west.end();
  writeFileSync(east.configFile, settings);
  expect(await order(east, "spanner bolt remove west --yes")).toMatch(
    /west \(\w+\) was removed.* the copy on server east/u,
  );
  const ofWest = (all: readonly EntryJson[]): string[] =>
    all.flatMap((one) => (one.boltName === "west" ? one.hash : []));
  expect(ofWest(await exported(east, "--kind", "order"))).toEqual(ofWest(entries));
  const onDisk = await exported(east, "--from", west.dataDir, "--kind", "order");
  expect(onDisk.map(({ verb }) => verb)).toEqual(["join", "activate"]);
  const misspelled = await vigocli(east, ["audit", "export", "--from", west.dataDir, "--verb", "drainn"]);
  expect(misspelled.code).toBe(2);
  const compared = await vigocli(east, ["audit", "verify", "--from", west.dataDir]);
  expect({ code: compared.code, out: compared.out }).toEqual({
    code: 1,
    out: expect.stringMatching(/east to \d+ +entries are missing/u) as unknown,
  });

  // A damaged file is named, without the advice to restore the server.
  const cut = join(west.dataDir, "cut.db");
  writeFileSync(cut, readFileSync(join(west.dataDir, "db", "vigo.db")).subarray(0, 5_000));
  const damaged = await vigocli(east, ["audit", "export", "--from", cut]);
  expect(damaged.err).toMatch(/DATABASE_DAMAGED.*cut\.db.*name another copy/su);
  const other = await vigocli(east, ["audit", "export", "--from", import.meta.filename]);
  expect(other.err).toMatch(/^BACKUP_INVALID/u);
});

async function exported(at: TrialServer, ...options: string[]): Promise<EntryJson[]> {
  const { code, out, err } = await (options.includes("--from") ? vigocli : cli)(at, ["audit", "export", ...options]);
  expect(code, err).toBe(0);
  return out.split("\n").flatMap((line) => (line === "" ? [] : (JSON.parse(line) as EntryJson)));
}

test("JO-103 EN-102 orders and tokens are the same after a primary is deleted, promoted over and replaced", async () => {
  const pair = await Pair.start({ sync: "one", others: ["three"] });
  const { primary, standby, fleet } = pair;
  const third = fleet.server("three");
  const token = await tokenOf(primary, "*", 2);
  const enroll = async (label: string): Promise<boolean> => {
    const agent = pair.startAgent(label, token);
    const isRefused = (): boolean => agent.refusals.includes("VOUCHER_REFUSED");
    await until(`${label} has its answer`, () => agent.server !== undefined || isRefused());
    return !isRefused();
  };
  expect(await enroll("before")).toBe(true);
  const key = (await statusOf(primary)).self;
  const listsAt = async (at: TrialServer): Promise<unknown> => {
    const { vouchers } = expectAnswer(await at.ask("token-list", {}), "vouchers");
    const orders = (await exported(at, "--kind", "order")).flatMap(({ bolt, hash }) => (bolt === key ? hash : []));
    return [vouchers.map(({ id, used, isRevoked, createdBy }) => [id, used, isRevoked, createdBy]), orders];
  };
  await tokenOf(primary, "last.example.com", 1);
  const before = await listsAt(primary);
  await primary.end("SIGKILL");
  pair.loseDatabase(primary);
  await pair.promote();
  await expect.poll(() => listsAt(standby), longWait).toEqual(before);
  for (const line of ["envoys token list", "events", "audit verify"])
    expect(await order(standby, line)).toMatch(/the copy on server two.* as of 20/u);

  expect(await order(standby, `peer remove one --recovery-key-file ${pair.recoveryFile} --yes`)).toContain(
    "Inherited tokens are still valid",
  );
  setPeers(third, "standby: two");
  await Promise.all([reloadPeers(standby, "standby_of: [three]"), fleet.start("three")]);
  await pair.join(third, standby);
  await expect.poll(() => listsAt(third), longWait).toEqual(before);
  const { install } = expectAnswer(await third.ask("token-create", { pattern: "*", dryRun: true }), "voucher");
  expect(await order(third, "envoys token list")).toContain(`followed by the token: ${install ?? "?"}`);
  expect(await order(third, "audit verify")).toMatch(/^the former server one /mu);
  expect(await enroll("after")).toBe(true);
  expect(await enroll("spent")).toBe(false);
  const [newest] = expectAnswer(await third.ask("token-list", {}), "vouchers").vouchers;
  await order(third, `envoys token revoke ${newest?.id ?? ""} --yes`);
  expect(await order(standby, "envoys token list")).toMatch(/revoked +last\.example/u);

  await standby.end();
  const kept = async (): Promise<string> => (await cli(third, ["audit", "log", "--bolt", "one"])).err;
  expect(await kept()).toContain("the copy on server three");
});
