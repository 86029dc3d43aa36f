/** Real servers whose patterns overlap, and whose metrics promtool reads. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { cli, expectRefused, programs, vigocli } from "../support/run-program.ts";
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
  one.start([], programs.vigosrv);
}

test("promtool finds no fault with the metrics, which keep the old name of one", async () => {
  const input = await server("east").client().get("/metrics");
  const { status, stderr } = spawnSync("promtool", ["check", "metrics"], { input, encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(input).toContain('vigo_nodes_total{state="all"} 0');
  expect(input).toContain('vigo_nodes{state="all"} 0');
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
