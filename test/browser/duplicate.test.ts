/** The page of an envoy whose machine was cloned. */
import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const hostname = "web1.east.example.com";
const server = sharedFleet({ names: ["east"] });
const { signedIn } = sharedBrowser();

test("the page of a duplicate has both addresses and the command for the copy", async () => {
  const east = server("east");
  const agent = new TrialAgent(hostname);
  const copy = new TrialAgent(hostname);
  await agent.enrollHere(await tokenOf(east, hostname), waitTimeoutMs);
  cpSync(agent.state, copy.state, { recursive: true });
  for (const machine of [agent, copy]) machine.start();
  const { page, troubles } = await signedIn(east);
  await page.goto(`${east.url}/envoys/${agent.status().envoy ?? ""}`);
  await page.getByText(/its key is used from 127\S+ and 127/u).waitFor();
  await page.getByText("vigo enroll --new-key").waitFor();
  expect([...(await faultsOf(page)), ...troubles]).toEqual([]);
});
