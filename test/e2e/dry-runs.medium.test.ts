/** Dry runs with real processes: on a machine, and asked for it at another bolt than its own. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], multicast: "off", checkin: "5m" });

function write({ dataDir }: TrialServer, greeting: string): void {
  const stacks = join(dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- match: "*.example.com"\n  crates: [motd]\n');
  writeFileSync(
    join(stacks, "configcrates", "motd.vgo"),
    `resources:\n  - file: /motd\n    content: "${greeting}\\n"\n`,
  );
}

test("RS-4 a machine tells what live, kept and unpublished policies would do, and stays", async () => {
  const east = server("east");
  const west = server("west");
  const agent = new TrialAgent("web1.west.example.com");
  const askOn = (on: string, dryRun = true): Promise<unknown> => east.ask("config-publish", { dryRun, on });
  const files = (): string => execFileSync("find", [agent.root, "-printf", "%p %T@\\n"]).toString();
  for (const greeting of ["one", "two"]) {
    write(west, greeting);
    expectAnswer(await west.ask("config-publish", {}), "published");
  }
  write(east, "three");
  await agent.enrollHere(await tokenOf(west, agent.hostname), waitTimeoutMs);
  const before = files();
  expect((await agent.vigo("run", "--dry-run")).out).toMatch(/version 2, the live policy.*\+two.*1 would change/su);
  expect(files()).toBe(before);
  await expect
    .poll(() => askOn(agent.hostname), { timeout: waitTimeoutMs })
    .toMatchObject({ refusal: { code: "ENVOY_OFFLINE" } });
  expect(await askOn("nobody.example.com")).toMatchObject({ refusal: { code: "ENVOY_UNKNOWN" } });
  expect(await askOn(agent.hostname, false)).toMatchObject({ refusal: { code: "REQUEST_INVALID" } });

  agent.start();
  await agent.waitForLog("applied");
  writeFileSync(join(agent.root, "motd"), "by hand\n");
  expect((await agent.vigo("run", "--dry-run", "--policy", "1")).out).toMatch(/version 1, which is not.*\+one/su);
  const asked = await cli(east, ["config", "publish", "--dry-run", "--on", agent.hostname]);
  expect(asked.out).toContain("  -by hand\n  +three\nOn web1.west.example.com: 1 would change");
  const back = await west.ask("config-rollback", { version: "1", dryRun: true, on: agent.hostname });
  expect(expectAnswer(back, "published").on?.outcomes[0]?.detail).toContain("+one");
  expect(readFileSync(join(agent.root, "motd"), "utf8")).toBe("by hand\n");
  expect(agent.log()).not.toContain("connection");

  await west.end("SIGKILL");
  const alone = await agent.vigo("run", "--dry-run");
  expect(alone.out).toMatch(/does not answer.*version 2, which this machine holds.*\+two/su);
  expect(alone.code).toBe(0);
  expect(await agent.vigo("run", "--dry-run", "--policy", "1")).toMatchObject({ code: 5, out: "" });
});
