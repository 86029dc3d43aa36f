/** The page Policy follows a rollout without a reload, and takes its orders, on a desk and on a phone. */
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeBadStacks, writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], checkin: "1s" });
const { open } = sharedBrowser();

test("a halt shows with its cause, and the rollout is resumed, halted, freed of a bolt and aborted; a freeze follows", async () => {
  const east = server("east");
  const stacks = writeTrialStacks(east.dataDir);
  expectAnswer(await east.ask("config-publish", {}), "published");
  for (const name of ["web1", "db1"]) {
    const agent = new TrialAgent(`${name}.west.example.com`);
    await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
    agent.start();
  }
  await expect.poll(() => east.ask("envoy-counts", { status: "converged" })).toMatchObject({ total: 2 });
  const ann = await PageAdmin.signIn(await open(), east, "ann", "publisher");
  await ann.visit("/policy");
  writeBadStacks(east.dataDir);
  writeFileSync(join(stacks, "rollout.vgo"), "waves: [{canaries: 1}, {share: 50%}, rest]\nbake: 1h\n");
  expectAnswer(await east.ask("config-publish", { message: "a greeting" }), "published");
  await ann.sees("Halted in wave 1 of 3");
  await ann.sees("Version 2 has reached 1 of the 2 machines that it changes.");
  await ann.sees("or publish a fix with --staged");
  await ann.sees(/failed: .*greeting\.sh.*CHECK_FAILED/u);
  expect(await ann.page.locator(".waves > li").first().innerText()).toMatch(
    /1 canary.*halted by \w+\.west.*1 failed/su,
  );
  await ann.expectSound();
  await ann.page.setViewportSize({ width: 390, height: 844 });
  await ann.expectSound();

  writeTrialStacks(east.dataDir);
  const fix = '  - {file: /etc/issue, content: fixed}\n  - {package: figlet, when: envoy.system == "none"}\n';
  appendFileSync(join(stacks, "configcrates", "welcome.vgo"), fix);
  expectAnswer(await east.ask("config-publish", { message: "a fix" }), "published");
  await ann.sees("1 baking");
  await ann.sees(/The canary \w+\.west\.example\.com is baking/u);
  await ann.sees("expected to finish in about");
  await ann.begin("Halt", { Reason: "latency is up" });
  await ann.confirm("The rollout is halted.");
  await ann.expectSound();
  await ann.close();
  await ann.sees("ann halted it on server east: latency is up");
  expectAnswer(await east.ask("config-freeze", { pattern: "*", reason: "sale" }), "pause-ordered");
  await ann.sees("1 frozen or held");
  const exception = "Frozen and held machines keep the version that they have.";
  expect.soft(await ann.page.locator("main").innerText()).toContain(exception);
  await ann.begin("Resume");
  await ann.sees("The version will go on to 1 more machine");
  expect.soft(await ann.form.innerText()).toContain(exception);
  expect.soft(await ann.form.innerText()).toContain("although ann halted it");
  await ann.close();
  await ann.order("Unfreeze", "Ended:");
  await ann.order("Resume", "The rollout goes on.");
  await server("west").end("SIGKILL");
  await ann.sees("it waits for west");
  await ann.sees("This server cannot reach the bolts of half of the machines or more");
  await ann.expectSound();
  for (const name of ["a", "b", "c"]) {
    const agent = new TrialAgent(`${name}.east.example.com`);
    await agent.enrollHere(await tokenOf(east, agent.hostname), waitTimeoutMs);
  }
  await ann.order("Go on without a bolt", "goes on without that bolt");
  expectAnswer(await east.ask("config-freeze", { pattern: "a.*", reason: "inventory" }), "pause-ordered");
  await ann.begin("Abort", {});
  await ann.sees("go back at once, unless they are frozen or held.");
  await ann.sees("left on machines: package figlet.");
  await ann.confirm("Published as version 4.");
  await ann.close();
  await ann.sees("Aborted in wave 1 of 3");
  await ann.order("Unfreeze", "Ended:");

  await ann.begin("Freeze", { Reason: "<b>sale</b>", For: "3d" });
  await ann.sees("west cannot be reached");
  await ann.sees("The pattern matches 5 machines.");
  await ann.confirm("Frozen:");
  await ann.sees("Machines served there may still get new versions.");
  await ann.close();
  await ann.sees(/<b>sale<\/b> by ann, id \w+/u);
  await ann.expectSound();
  await ann.order("Unfreeze", "Ended:");
});
