/** The page Policy says what vigocli says of a version that no bolt supplies, and offers no order that needs it. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], checkin: "1s" });
const { open } = sharedBrowser();

async function publish(at: TrialServer, message: string, plan = "", exit = 0): Promise<string> {
  const stacks = writeTrialStacks(at.dataDir);
  appendFileSync(join(stacks, "configcrates", "welcome.vgo"), `  - {file: /etc/issue, content: ${message}}\n`);
  if (plan !== "") writeFileSync(join(stacks, "rollout.vgo"), plan);
  const { code, out, err } = await cli(at, ["config", "publish", "--yes", "--force", "--message", message]);
  expect(code, err).toBe(exit);
  return out;
}

async function restart(at: TrialServer, config: string): Promise<void> {
  await at.end();
  writeFileSync(at.configFile, config);
  at.start();
  await at.ready();
}

const plan = "waves: [{canaries: 1}, rest]\nbake: 1h\n";

test("a lost version, a rollout that is not served and a lost base are shown, and Abort is off", async () => {
  const east = server("east");
  const west = server("west");
  await publish(east, "first");
  // While east accepts only its own versions, it gets the rows of those of west, and not their content.
  const config = readFileSync(east.configFile, "utf8");
  await restart(east, `${config}\npolicy: {accept: [east]}\n`);
  await expect.poll(() => west.ask("config-status", {})).toMatchObject({ live: { version: 1 }, complete: true });
  await publish(west, "lost");
  await publish(west, "staged", plan);
  await expect.poll(() => east.ask("config-history", {})).toMatchObject({ versions: { length: 3 } });
  await west.end("SIGKILL");
  await restart(east, config);
  const agent = new TrialAgent("web1.east.example.com");
  await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
  agent.start();

  const ann = await PageAdmin.signIn(await open(), east, "ann", "publisher");
  const stateOf = (version: number): Promise<string> =>
    ann.page
      .locator("tr", { has: ann.page.locator(`th a[href$="version=${version}"]`) })
      .locator("th")
      .innerText();
  await ann.visit("/policy");
  await ann.sees("no bolt has supplied this version");
  await expect.poll(() => stateOf(3)).toMatch(/missing/u);
  expect(await stateOf(2)).toBe("2 gone");
  expect(await stateOf(1)).toBe("1 kept");
  await ann.sees("If that bolt has lost it, review stacks/");
  await ann.sees("Version 3 was published in waves, and this server does not serve it yet.");
  await ann.expectSound();

  await expect.poll(() => east.ask("envoy-counts", { status: "converged" })).toMatchObject({ total: 1 });
  expect(await publish(east, "replacement", plan, 3)).toMatch(/warning: +this server lacks the base, version 2/u);
  expectAnswer(await east.ask("rollout-halt", {}), "rollout-ordered");
  await ann.sees("This server lacks the base, version 2, or a file of it, so the rollout cannot be aborted here.");
  await ann.sees(/^Next: run .?vigocli config rollback/u);
  expect(await ann.page.getByRole("button", { name: "Abort" }).isDisabled()).toBe(true);
  await ann.expectSound();
  await ann.page.setViewportSize({ width: 390, height: 844 });
  await ann.expectSound();

  await ann.visit("/policy?version=1");
  await ann.order("Roll back", "Published as version 5.");
  await ann.sees("Aborted in wave 1 of 2");
});
