/** Real servers whose patterns overlap, and whose metrics promtool reads, with the alert rules and the dashboard. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { boltChecks, serverChecks } from "../../src/adapters/status/check-names.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { alertRules, dashboardQueries } from "../support/prometheus.ts";
import { cli, expectRefused, vigocli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"] });

function setPatterns({ configFile }: TrialServer, ...patterns: string[]): void {
  writeFileSync(
    configFile,
    readFileSync(configFile, "utf8").replace(/patterns: .*/u, `patterns: ${JSON.stringify(patterns)}`),
  );
}

async function restart(one: TrialServer): Promise<void> {
  await one.end();
  one.start();
}

test("promtool finds no fault with the metrics", async () => {
  const input = await server("east").client().get("/metrics");
  const { status, stderr } = spawnSync("promtool", ["check", "metrics"], { input, encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(input).toContain('vigo_nodes{state="all"} 0');
});

test("promtool finds that the alert rules fire as they should, and can read the queries of the dashboard", () => {
  const queries = join(tempFolder(), "queries.yml");
  const rules = dashboardQueries.map((expr, at) => ({ record: `query${at}`, expr }));
  writeFileSync(queries, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
  const lines = [
    ["test", "rules", "test/monitoring/alerts.test.yml"],
    ["check", "rules", queries],
  ];
  for (const words of lines) {
    const { status, stdout, stderr } = spawnSync("promtool", words, { encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
  }
});

test("rules and dashboard name only metrics, labels and checks that exist, and the manual names every alert", async () => {
  const metrics = await server("east").client().get("/metrics");
  const queries = [...alertRules.map(({ expr }) => expr), ...dashboardQueries].join("\n");
  const found = (form: RegExp): string[] => [...queries.matchAll(form)].map(([, text = ""]) => text);
  const names = found(/\b(vigo_\w+?)(?:_bucket)?\b/gu);
  expect(names.filter((name) => !metrics.includes(`# HELP ${name} `))).toEqual([]);
  const series = [...queries.matchAll(/(vigo_(?!check_result)\w+\{\w+=)~?"([^"]+)"/gu)].flatMap(
    ([, start = "", values = ""]) => values.split("|").map((value) => `${start}"${value}"`),
  );
  expect(series.filter((one) => !metrics.includes(one))).toEqual([]);
  // Most checks have no series while all is well, so their names are looked for in the list of all.
  const known = [...serverChecks, ...boltChecks.map((check) => `${check} .+`)];
  const checks = found(/check=~?"([^"]+)"/gu).flatMap((text) => text.split("|"));
  expect(checks.filter((check) => !known.includes(check))).toEqual([]);
  expect(Math.min(names.length, series.length, checks.length)).toBeGreaterThan(5);
  const documented = readFileSync("docs/reference/checks.md", "utf8").match(/(?<=^\| `)Vigo\w+/gmu);
  expect(documented).toEqual([...new Set(alertRules.map(({ alert }) => alert))]);
});

test("an idle server that nobody asks still logs a problem and its end", async () => {
  const east = server("east");
  const passphrase = join(dirname(east.configFile), "backup.pass");
  writeFileSync(passphrase, "a passphrase");
  await expect.poll(() => east.log()).toContain("There is no backup");
  rmSync(passphrase);
  await expect.poll(() => east.log()).toContain("backup is ok again");
});

test("a reload fails for an invalid server.yaml, and finds a server whose data_dir waits for a restart", async () => {
  const west = server("west");
  const text = readFileSync(west.configFile, "utf8");
  // The process decides which server is meant, whichever server.yaml vigocli would find.
  const reload = (pid = west.pid) => vigocli(server("east"), ["config", "reload", "--pid", String(pid)]);
  writeFileSync(west.configFile, `${text}\nnonsense: 1\n`);
  const { code, err } = await reload();
  expect(code).toBe(2);
  expect(err).toMatch(/^CONFIG_INVALID: .* nonsense/u);
  await expect.poll(() => west.log()).toContain("nothing was changed");
  writeFileSync(west.configFile, text.replace(/data_dir: .*/u, "data_dir: elsewhere"));
  expect((await reload()).err).toContain("has reloaded");
  await expect.poll(() => west.log()).toContain("wait for a restart");
  writeFileSync(west.configFile, text);
  expect((await reload(process.pid)).err).toContain("NO_LOCAL_SERVER");
});

test("patterns that overlap stop a publish and a reload, and no rollback", async () => {
  const west = server("west");
  const stacks = join(west.dataDir, "stacks");
  mkdirSync(stacks, { recursive: true });
  const publish = (match: string) => {
    writeFileSync(join(stacks, "envoys.vgo"), JSON.stringify([{ match, crates: [] }]));
    return vigocli(west, ["config", "publish", "--yes", "--force"]);
  };
  for (const match of ["a.test", "b.test"]) expect(await publish(match)).toMatchObject({ code: 0 });
  setPatterns(west, "db*.east.example.com");
  expectRefused(await publish("c.test"), "PATTERN_OVERLAP", 6);
  const overlap = { refusal: { code: "PATTERN_OVERLAP" } };
  expect(await west.ask("config-release", { policy: "00", stacks: "checked" })).toMatchObject(overlap);
  expect(await west.ask("config-release", { policy: "00", rollback: { to: 1 } })).not.toMatchObject(overlap);
  expectRefused(await vigocli(west, ["config", "reload"]), "RELOAD_REFUSED", 4);
  expect(await vigocli(west, ["config", "rollback", "1", "--yes"])).toMatchObject({ code: 0 });
  setPatterns(west, "*.west.example.com");
  expect(await publish("c.test")).toMatchObject({ code: 0 });
});

test("with patterns that overlap a bolt serves on, or does not start if it has nobody", async () => {
  const east = server("east");
  const west = server("west");
  setPatterns(west, "db*.east.example.com");
  expect((await cli(west, ["config", "validate"])).err).toContain("PATTERN_OVERLAP");
  expectRefused(await vigocli(west, ["license", "update"]), "RELOAD_REFUSED", 4);
  await restart(west);
  await west.ready();
  expect((await cli(west, ["doctor"])).out).toMatch(/^patterns +failed .*Still in use: \*.west/mu);
  expect((await cli(west, ["spanner", "identity"])).out).toContain("*.west.example.com");
  await expect.poll(() => west.log().match(/"level":"error".*NOT in use/gu)?.length).toBe(2);

  setPatterns(west);
  expect((await vigocli(west, ["license", "update"])).err).toContain("is in force: 1000 nodes.");
  setPatterns(west, "db*.east.example.com");
  await restart(west);
  await expect.poll(() => west.exitCode).toBe(1);
  await expect.poll(() => west.log()).toMatch(/^PATTERN_OVERLAP: .* both match "db.east.example.com"/mu);
  await expect.poll(() => east.log()).toContain("west cannot be reached");

  setPatterns(east, "web*.east.example.com");
  await vigocli(east, ["license", "update"]);
  await restart(west);
  await west.ready();
  expect((await cli(west, ["spanner", "identity"])).out).toContain("db*.east.example.com");
  await expect.poll(() => east.log()).toContain("peer west is ok again");
});
