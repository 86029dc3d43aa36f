/** The pages say what vigocli says, and reading them leaves no trace. The tests share one fleet, and run in order. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { order } from "../support/pair.ts";
import { cli } from "../support/run-program.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { enrolledAgent, TrialAgent } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west", "north"], checkin: "2s" });
const { open } = sharedBrowser();

let ann: PageAdmin;
beforeAll(async () => {
  ann = await PageAdmin.signIn(await open(), server("east"), "ann", "owner");
});

/** Publishes a policy in which every machine has this greeting. */
async function publish(greeting: string, plan?: string): Promise<void> {
  const stacks = writeTrialStacks(server("east").dataDir);
  const crate = join(stacks, "configcrates", "welcome.vgo");
  writeFileSync(crate, readFileSync(crate, "utf8").replace("This is", greeting));
  if (plan !== undefined) writeFileSync(join(stacks, "rollout.vgo"), plan);
  expectAnswer(await server("east").ask("config-publish", { message: greeting }), "published");
}

async function started(name: string): Promise<TrialAgent> {
  const agent = await enrolledAgent(server("east"), `${name}.example.com`);
  agent.start();
  await expect
    .poll(() => server("east").ask("envoy-show", { envoy: agent.hostname }))
    .toMatchObject({ envoy: { status: "converged" } });
  return agent;
}

const mainText = (): Promise<string> => ann.page.locator("main").innerText();

test("a link signs in where it is opened or pasted, and a sign-out that fails says so", async () => {
  const east = server("east");
  const { page } = await open();
  const link = async (): Promise<string> => (await cli(east, ["web"])).out.trim();
  const signOut = async (): Promise<void> => page.getByRole("button", { name: "Sign out" }).click();
  await page.goto(east.url);
  await page.getByLabel("Token for east").waitFor();
  await page.goto(await link());
  await page.getByText("Account").click();
  await page.context().setOffline(true);
  await signOut();
  await page.getByText("You are still signed in.").waitFor();
  await page.context().setOffline(false);
  await signOut();
  await page.getByLabel("Token for east").fill(await link());
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Overview" }).waitFor();
  await page.close();
});

test("JO-1 no page and no wrong value in a form leaves an entry, but a forbidden request does", async () => {
  const east = server("east");
  await publish("first");
  const { hostname } = await started("web1.east");
  const paths = ["/policy", "/runs/failing", `/envoys/${hostname}`, "/enrollment", "/access", "/audit"];
  const refused = async (): Promise<string[]> =>
    expectAnswer(await east.ask("audit-log", { kind: "order" }), "journal").entries.flatMap(({ verb, result }) =>
      result === "done" || result === "partial" ? [] : `${verb} ${result}`,
    );
  const eve = await PageAdmin.signIn(await open(), east, "eve", "viewer");
  for (const path of paths) {
    await eve.visit(path);
    await eve.sees(/This needs the role \w+, and yours is viewer/u);
  }
  await ann.visit("/policy");
  await ann.begin("Freeze", { Reason: "sale", For: "14" });
  await ann.sees(/REQUEST_INVALID (For|for): /u);
  expect.soft(await ann.form.getByRole("alert").innerText()).toMatch(/^REQUEST_INVALID For: (?!.*openapi)/u);
  await ann.form.getByLabel("For", { exact: true }).fill("14d");
  await ann.form.getByLabel("Hostnames").fill("db[");
  await ann.sees("PATTERN_INVALID");
  expect.soft(await ann.form.getByRole("alert").innerText()).not.toContain("..");
  await ann.close();
  expect.soft(await refused()).toEqual([]);
  const beforeMs = Date.now();
  await eve.page.evaluate('fetch("/api/v1/audit", { headers: { "vigo-page": "1" } }).then(({ status }) => status)');
  expect(await refused()).toEqual(["audit-log FORBIDDEN"]);
  const { tokens } = expectAnswer(await east.ask("auth-token-list", {}), "auth-tokens");
  expect(tokens.find(({ name }) => name === "eve")?.lastUsedMs).toBeGreaterThanOrEqual(beforeMs);
  await eve.page.close();
});

test("a short name finds its machine, and a filter that does nothing is not passed off as one", async () => {
  await ann.visit("/runs?envoy=web1.east&since=junk");
  await ann.page.getByRole("link", { name: "web1.east.example.com", exact: true }).first().waitFor();
  await ann.sees("Not filtered by time");
  await ann.visit("/envoys/web1");
  await ann.page.getByRole("heading", { name: "web1.east.example.com", level: 1 }).waitFor();
  await ann.visit("/spanner/bolts/east?bolt=west");
  await ann.page.locator(".roster tbody th a").waitFor();
  expect(await ann.page.locator(".chip").count()).toBe(0);
});

test("a machine that has only enrolled has not checked in, and one that is removed is gone", async () => {
  const east = server("east");
  const agent = new TrialAgent("new1.west.example.com");
  await ann.visit("/enrollment?state=open");
  await ann.begin("Add a machine", { Hostname: agent.hostname });
  await ann.confirm("Waiting for the machine");
  const [, token = ""] = /echo vigo_token=([\w-]+)/u.exec(await ann.form.innerText()) ?? [];
  await agent.enrollHere(token, waitTimeoutMs);
  await ann.form.getByRole("link", { name: agent.hostname }).waitFor();
  expect.soft(await ann.form.innerText()).toContain("is enrolled at west. Its agent is not connected");
  agent.start();
  await ann.sees("checked in at west: converged");
  await ann.close();
  await ann.sees("No tokens.");

  await ann.visit("/envoys");
  await ann.page.getByLabel(`Select ${agent.hostname}`).check();
  const other = await ann.page.context().newPage();
  await other.goto(`${east.url}/envoys/${agent.hostname}`);
  await other.getByRole("button", { name: "Remove" }).waitFor();
  await order(server("west"), `envoys remove ${agent.hostname} --yes`);
  await other.getByText(/No bolt serves this machine|ENVOY_UNKNOWN/u).waitFor();
  expect.soft(await other.locator(".act button").count()).toBe(0);
  await other.close();
  await expect.poll(() => ann.page.locator(".selection").count()).toBe(0);
});

test("a frozen machine is shown the version that it keeps, and orders can be traced", async () => {
  const east = server("east");
  const { hostname } = await started("db1.east");
  await started("web2.east");
  await order(east, "config freeze --pattern db* --reason inventory --yes");
  await publish("second", "waves: [{canaries: 1}, rest]\nbake: 1s\n");
  for (const path of [`/envoys/${hostname}`, "/policy?envoy=db1"]) {
    await ann.visit(path);
    await ann.sees("does not get version 2. It keeps version 1.");
    await ann.sees("greeting: first");
  }
  await ann.page.getByRole("status").filter({ hasText: "Finished" }).waitFor();
  expect(await order(east, "config explain db1")).toMatch(/version: +1\n.*does not get version 2.*first/su);
  await ann.page.setViewportSize({ width: 390, height: 844 });
  expect.soft((await ann.page.locator("td", { hasText: "inventory" }).boundingBox())?.width).toBeGreaterThan(300);
  await ann.expectSound();
  await ann.page.setViewportSize({ width: 1400, height: 900 });
  await ann.visit("/policy?version=1");
  await ann.begin("Roll back", { Message: "undo" });
  await ann.confirm("Those that are frozen or held keep their version.");
  await ann.close();
  await ann.sees("Finished, and then rolled back");
  await ann.sees("undo (back to version 1)");
  expect(await order(east, "rollout status")).toContain("finished, and then rolled back");

  await ann.order("Unfreeze", "Ended:");
  await ann.visit("/audit");
  await ann.sees("config-unfreeze freeze: db*");
  const [, id = "none"] = /config-unfreeze.* ends (\w+)/u.exec(await mainText()) ?? [];
  expect(await mainText()).toMatch(new RegExp(`config-freeze .* id ${id}`, "u"));
  expect(await mainText()).toMatch(/config-rollback .*back to version 1/u);
});

test("a machine that has only begun to move is on its way, and one that stays away holds up no drain", async () => {
  const agent = await started("web1.north");
  await ann.visit("/spanner/bolts/north/drain");
  await ann.sees("1 envoy will move");
  agent.signal("SIGSTOP");
  await ann.confirm(/On its way|NOT_ARRIVED/u);
  expect.soft(await mainText()).not.toContain("Start the machine");
  await ann.sees("north can be switched off");
  agent.signal("SIGCONT");
  await ann.visit("/spanner");
  await ann.sees("as seen by east: 3 online");
});

test("page, export and vigocli agree about a failed machine and those of a stopped bolt", async () => {
  const east = server("east");
  await started("db2.west");
  const failed = await enrolledAgent(east, "db3.east.example.com");
  writeFileSync(join(failed.root, "etc"), "in the way");
  failed.start();
  await ann.visit("/policy");
  await ann.sees("Failing: 1 machine.");
  await ann.visit("/spanner");
  await ann.sees("3 of 3 bolts responded");
  await server("west").end();
  await ann.sees("Data of west is");
  await ann.sees("it was stopped");
  const ages = async (): Promise<number[]> => {
    const cell = ann.page.locator(".sight tbody tr", { hasText: /^east/u }).locator(".state.warn");
    const texts = [await ann.page.getByText("Data of west is").innerText(), ...(await cell.allInnerTexts())];
    return texts.map((text) => Number(/(\d+) s/u.exec(text)?.[1]));
  };
  await expect.poll(async () => (await ages())[0]).toBeGreaterThanOrEqual(6);
  const [above = 0, below = 0] = await ages();
  expect.soft(Math.abs(above - below)).toBeLessThanOrEqual(2);

  await ann.visit("/envoys");
  await ann.sees("unknown, bolt silent");
  await ann.page.locator(".roster td", { hasText: "not applied" }).waitFor();
  await ann.sees("online or unknown");
  const saved = ann.page.waitForEvent("download");
  await ann.page.getByRole("button", { name: "Export CSV" }).click();
  const file = readFileSync(await (await saved).path(), "utf8");
  expect.soft(file).toMatch(/^"db2\.west[^,]*,"converged","\w+","unknown"/mu);
  expect.soft(file).toMatch(/^"db3\.east.*"not-applied"/mu);
  const told = async (line: string): Promise<string> => (await cli(east, line.split(" "))).out;
  expect.soft(await told("envoys list")).toMatch(/db2\.west.* unknown .*\ndb3\.east.* not applied/u);
  expect.soft(await told("envoys show db2.west.example.com")).toMatch(/reachability: +unknown/u);
  expect.soft(await told("envoys count")).toContain("online or unknown");

  await ann.visit("/policy");
  await ann.begin("Freeze", { Reason: "outage" });
  await ann.confirm("Frozen:");
  await ann.visit("/audit?verb=freeze");
  await ann.sees("the same order as before");
});

test("while a bolt is stopped, a short name still finds its machine, and one that is removed is gone", async () => {
  const hostname = "web2.east.example.com";
  await ann.visit("/envoys");
  await ann.page.getByLabel(`Select ${hostname}`).check();
  const other = await ann.page.context().newPage();
  await other.goto(`${server("east").url}/envoys/web2`);
  await expect.poll(() => other.url()).toContain(hostname);
  await other.getByRole("button", { name: "Remove" }).waitFor();
  await cli(server("east"), ["envoys", "remove", hostname, "--yes"]);
  await other.getByText("No bolt that answered serves such an envoy").waitFor();
  expect.soft(await other.locator(".act button").count()).toBe(0);
  await other.close();
  await expect.poll(() => ann.page.locator(".selection").count()).toBe(0);
});
