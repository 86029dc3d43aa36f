/** What a real bolt and agent tell of a look-up by a fact, with and without a key for the machine. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { policyFolder } from "../support/policy-folder.ts";
import { cli } from "../support/run-program.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const web1 = "web1.east.example.com";

test("a missing key is named with its crate and is not called applied, and a dry run shows one case", async () => {
  const east = server("east");
  const run = async (line: string): Promise<string> => (await cli(east, line.split(" "))).out;
  const write = (names: object): void => {
    const directory = "/{{ names[envoy.hostname] }}";
    const resources = [{ directory }, { directory: `${directory}-off`, when: "wanted" }];
    const crate = JSON.stringify({ variables: { names, wanted: false }, resources });
    cpSync(policyFolder([], { "configcrates/app.vgo": crate }), join(east.dataDir, "stacks"), { recursive: true });
  };
  write({ db1: "a" });
  await east.ask("config-publish", {});
  const agent = new TrialAgent(web1);
  await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
  agent.start();
  const gap = "crate app: names has no key web1";
  await expect
    .poll(async () => JSON.stringify(await east.ask("run-show", { envoy: web1 })), { timeout: waitTimeoutMs })
    .toContain(gap);
  await expect
    .poll(() => run("config status"), { timeout: waitTimeoutMs })
    .toContain("applied on 0 of 1 machine; 1 could apply none of it");
  expect(await run(`envoys show ${web1}`)).toMatch(/applied:? +no:/u);
  expect(await run("envoys count")).toMatch(/policy:.*applied or failed/u);
  await agent.waitForLog("not applied");
  expect(await run(`config publish --dry-run --on ${web1}`)).toContain(gap);
  write({ db1: "a", [web1]: "b" });
  expect(await run(`config publish --dry-run --on ${web1}`)).toMatch(
    /skipped +directory \/b-off.*1 would change.* 1 skipped/su,
  );
});
