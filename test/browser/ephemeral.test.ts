/** How the pages and lists show an ephemeral machine, while it fails and after it has gone. */
import { mkdirSync, writeFileSync } from "node:fs";
import { hostname as ownHostname } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { asFactWord } from "../../src/core/policy/facts.ts";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { vigocli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const { signedIn } = sharedBrowser();

test("a machine is found by its own hostname, shows its role on a phone, and keeps its names when it goes", async () => {
  const east = server("east");
  const stacks = join(east.dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [app]}\n');
  writeFileSync(join(stacks, "configcrates", "app.vgo"), "resources: [{file: /app/conf, content: x}]\n");
  expect(await vigocli(east, ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  const agent = new TrialAgent("unused");
  await agent.vigo("enroll", "--token", await tokenOf(east, "{id}.web.east.example.com"));
  await agent.vigo("run", "--once");
  const name = agent.status().hostname ?? "";
  const nodename = asFactWord(ownHostname());
  expect((await vigocli(east, ["envoys", "list", "--search", nodename])).out).toContain(name);

  const { page } = await signedIn(east, { viewport: { width: 390, height: 844 } });
  const link = page.getByRole("link", { name });
  await page.goto(`${east.url}/envoys?q=${nodename}`);
  await page.locator(".own").getByText(nodename).waitFor();
  expect((await link.boundingBox())?.width).toBeLessThan(300);
  expect(await faultsOf(page)).toEqual([]);
  await page.getByRole("button", { name: "Add a machine" }).click();
  await page.getByLabel("Hostname", { exact: true }).fill("{id}.db.east.example.com");
  await page.getByText("--count 1000").waitFor();
  await page.goto(`${east.url}/envoys/${name}`);
  await page.getByRole("button", { name: "Remove" }).waitFor();
  expect(await page.getByRole("button", { name: "Replace" }).count()).toBe(0);

  await agent.vigo("leave");
  await page.goto(east.url);
  await page.getByRole("link", { name: "View failures" }).click();
  await page.waitForURL("**/runs/failing");
  await link.click();
  await page.getByText("No bolt serves this machine").getByText(nodename).waitFor();
  await page.goto(`${east.url}/runs?envoy=${name}`);
  await page.locator(".own").getByText(nodename).waitFor();
  expect(await faultsOf(page)).toEqual([]);
  expect((await vigocli(east, ["runs", "list", "--envoy", nodename])).out).toContain(name);
  expect((await vigocli(east, ["runs", "failures"])).out).toContain("file /app/conf");
});
