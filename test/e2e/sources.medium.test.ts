/** A file of many parts from stacks/ of one real bolt to the machine of another. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fileLimits } from "../../src/core/policy/file-source.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { digestOf, testFile } from "../support/file-sources.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

test("FI-10 a file reaches a machine with its publisher gone, and is repaired with all bolts gone", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"] });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const { source, bytes } = testFile("image", 20 * fileLimits.partBytes + 1);
  const stacks = join(east.dataDir, "stacks");
  for (const inner of ["configcrates", "files"]) mkdirSync(join(stacks, inner), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [web]}\n');
  writeFileSync(join(stacks, "configcrates/web.vgo"), "resources: [{file: /image, source: files/image}]\n");
  writeFileSync(join(stacks, source.path), bytes);
  const agent = new TrialAgent("web1.west.example.com");
  await agent.enrollHere(await tokenOf(west, agent.hostname), waitTimeoutMs);
  expectAnswer(await east.ask("config-publish", {}), "published");
  await expect.poll(() => existsSync(join(west.dataDir, ".live", source.path))).toBe(true);
  for (const gone of [east, west]) {
    await gone.end("SIGKILL");
    await agent.vigo("run", "--once");
    expect(digestOf(readFileSync(join(agent.root, "image")))).toBe(source.digest);
    rmSync(join(agent.root, "image"));
  }
});
