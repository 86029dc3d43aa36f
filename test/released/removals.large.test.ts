/** Removals beside a bolt of the last release without a removal log, as docs/reference/compatibility.md says it. */
import { spawnSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { foundTrial } from "../../src/programs/trial/trial.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { restart } from "./neighbors.ts";
import { programsOf } from "./releases.ts";

test("RL-4 UP-9 PL-102 an older bolt obeys a removal, enrolls above it, and that holds when it is upgraded", async () => {
  const before = programsOf("ab8d57b");
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], interval: "2s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all([restart(east, programs), restart(west, before)]);
  await foundTrial(fleet.servers);
  const root = tempFolder();
  const envoy = "web.west.example.com";
  const agent = (...words: string[]): string => {
    const ended = spawnSync(process.execPath, [before.vigo, ...words, "--root", root], { encoding: "utf8" });
    return ended.status === 0 ? "done" : ended.stdout + ended.stderr;
  };
  const checkIn = (): string => agent("run", "--once");
  const token = await tokenOf(west, "*", 5);
  expect(agent("enroll", "--token", token, "--hostname", envoy)).toBe("done");
  expect(checkIn()).toBe("done");
  // A removal asks only the bolts to which a stream is open.
  await expect.poll(() => east.ask("status", {})).toMatchObject({ status: { bolts: [{}, { linkUp: true }] } });
  expect(await east.ask("envoy-remove", { envoy })).toMatchObject({ answer: "taken-out", missing: [] });
  expect(checkIn()).toContain("ENVOY_REMOVED");
  expect(agent("enroll", "--token", token, "--again")).toBe("done");
  expect(checkIn()).toBe("done");
  await restart(west, programs);
  await expect.poll(() => west.ask("status", {})).toMatchObject({ status: { bolts: [{ linkUp: true }, {}] } });
  await expect.poll(checkIn).toBe("done");
  expect(await west.ask("envoy-remove", { envoy })).toMatchObject({ answer: "taken-out" });
  await restart(west, before);
  expect(checkIn()).toContain("ENVOY_REMOVED");
});
