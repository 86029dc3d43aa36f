/** The pages of real servers in a real browser: signed in by a link, read by eye and keyboard, checked for everyone. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, test, vi } from "vitest";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const hostname = "web1.west.example.com";

const server = sharedFleet({ names: ["east", "west", "north"] });
const { open, signedIn } = sharedBrowser();

test("a link opens the pages, whose numbers are those of the REST API", async () => {
  const east = server("east");
  const west = server("west");
  const agent = new TrialAgent(hostname);
  await agent.enrollHere(await tokenOf(west, hostname), waitTimeoutMs);
  agent.start();
  const { page, troubles } = await signedIn(east);
  const envoysOfWest = async (): Promise<number> => {
    const { status } = expectAnswer(await east.ask("status", {}), "status");
    return status.bolts.find(({ name }) => name === "west")?.counters.envoys ?? 0;
  };
  await expect.poll(envoysOfWest).toBe(1);
  await page.keyboard.type("gb");
  await page.getByRole("heading", { name: "Bolts", level: 1 }).waitFor();
  const row = page.getByRole("row").filter({ has: page.getByRole("link", { name: "west", exact: true }) });
  await expect.poll(() => row.first().textContent()).toMatch(/^west.*online/u);
  await expect.poll(() => row.first().getByRole("link", { name: "1", exact: true }).first().isVisible()).toBe(true);
  await page.getByText("3 of 3 bolts responded").waitFor();
  expect(await faultsOf(page)).toEqual([]);
  await row.first().getByRole("link", { name: "west", exact: true }).click();
  await page.getByRole("link", { name: hostname }).click();
  await page.getByRole("heading", { name: hostname, level: 1 }).waitFor();
  expect(await faultsOf(page)).toEqual([]);
  expect(troubles).toEqual([]);
});

test("without a session every page leads to signing in, and back", async () => {
  const east = server("east");
  const { page } = await open({ viewport: { width: 390, height: 800 } });
  await page.goto(`https://127.0.0.1:${east.apiPort}/runs?status=failed`);
  await page.getByLabel("Token for east").fill("wrong");
  await page.keyboard.press("Enter");
  await page.getByText("This token is not valid at this server.").waitFor();
  expect(await faultsOf(page)).toEqual([]);
  await page.getByLabel("Token for east").fill(readFileSync(`${east.dataDir}/secrets/admin.token`, "utf8"));
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.getByRole("heading", { name: "Runs", level: 1 }).waitFor();
  expect(new URL(page.url()).search).toBe("?status=failed");
  expect(await faultsOf(page)).toEqual([]);
});

/** The numbers of the breakdown, by state. */
async function shownCounts(page: Page): Promise<Record<string, number>> {
  const parts = await page.locator(".axes .parts a").allTextContents();
  return Object.fromEntries(parts.map((text) => [text.replace(/[\d,]+$/u, ""), Number(/[\d,]+$/u.exec(text)?.[0])]));
}

async function toldCounts(at: TrialServer): Promise<Record<string, number>> {
  const { out } = await cli(at, ["envoys", "count", "-o", "json"]);
  const { status, drift, reachability, policyState } = JSON.parse(out) as Record<string, Record<string, number>>;
  const states = Object.entries({ ...status, ...drift, ...reachability, ...policyState });
  // The page has this one only while some envoy is in it.
  const all = states.filter(([name, count]) => name !== "unknown" || count > 0);
  const wordOf = (name: string): string =>
    name === "applied" && status?.["failed"] !== 0 ? "applied or failed" : name.replace("-", " ");
  return Object.fromEntries(all.map(([name, count]) => [wordOf(name), count]));
}

test("what happens on a machine is told by page, REST and vigocli of each bolt, in equal numbers", async () => {
  const east = server("east");
  const west = server("west");
  const north = server("north");
  const stacks = join(east.dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- match: "*"\n  crates: [motd]\n');
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: /motd, content: hello}]\n");
  expect(await cli(east, ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  const agent = new TrialAgent("db1.north.example.com");
  await agent.enrollHere(await tokenOf(north, agent.hostname), waitTimeoutMs);
  agent.start();
  const pages = await Promise.all([east, west, north].map(async (at) => ({ at, page: (await signedIn(at)).page })));
  for (const { page } of pages) await page.goto(new URL("/envoys", page.url()).href);
  const expectEverywhere = async (counts: Record<string, number>): Promise<void> => {
    for (const { at, page } of pages) {
      await expect.poll(() => shownCounts(page)).toMatchObject(counts);
      // Both are read anew, since an envoy may go offline meanwhile.
      const expectEqual = async (): Promise<void> => expect(await shownCounts(page)).toEqual(await toldCounts(at));
      await vi.waitFor(expectEqual, { timeout: waitTimeoutMs });
    }
  };
  await expectEverywhere({ failed: 0, converged: 1 });
  // What it is to write stands where a folder is now, so every run fails.
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: /motd/hello, content: hello}]\n");
  expect(await cli(east, ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  await expectEverywhere({ failed: 1, converged: 0 });
});

test("AC-2 AC-5 a viewer's page says which role a part needs, and is signed out with its token", async () => {
  const east = server("east");
  const { token } = expectAnswer(
    await east.ask("auth-token-create", { name: "eve", role: "viewer", ttl: "90m" }),
    "auth-token",
  );
  const { page } = await open();
  await page.goto(`${east.url}/policy?version=1`);
  await page.getByLabel("token for east").fill(token ?? "");
  await page.keyboard.press("Enter");
  await page.getByText("This needs the role publisher, and yours is viewer.").first().waitFor();
  await page.getByText(/Your token expires in \d+ min/u).waitFor();
  expect(await page.getByText("Retrying").count()).toBe(0);
  await east.ask("auth-token-revoke", { name: "eve" });
  await page.getByText("your token was revoked or rotated").waitFor();
});

test("the machines of a system or an old kernel are found in three steps, at another bolt and on a narrow screen", async () => {
  const name = "db2.north.example.com";
  const agent = new TrialAgent(name);
  await agent.enrollHere(await tokenOf(server("north"), name), waitTimeoutMs);
  mkdirSync(join(agent.root, "etc"), { recursive: true });
  writeFileSync(join(agent.root, "etc", "os-release"), 'ID="<b>plan9"\nVERSION_ID=4\n');
  agent.start();
  const { page, troubles } = await signedIn(server("east"), { viewport: { width: 390, height: 800 } });
  await page.goto(new URL("/envoys", page.url()).href);
  await page.getByRole("link", { name: "Filter by facts" }).click();
  await page.getByRole("link", { name: /^b_plan9 4/u }).click();
  await expect.poll(() => page.locator(".roster tbody th a").allTextContents()).toEqual([name]);
  await page.getByRole("link", { name: "Kernel" }).click();
  await page.getByRole("link", { name: /or older$/u }).click();
  await page.getByRole("link", { name: /^Remove filter kernel<=/u }).waitFor();
  expect(await page.evaluate<number>("document.documentElement.scrollWidth")).toBeLessThanOrEqual(390);
  expect(await faultsOf(page)).toEqual([]);
  await page.getByRole("link", { name }).click();
  await page.getByRole("link", { name: "b_plan9", exact: true }).first().waitFor();
  const listed = ["envoys", "list", "--fact", "release<5", "-o", "name"];
  await expect.poll(async () => (await cli(server("west"), listed)).out).toBe(`${name}\n`);
  expect(troubles).toEqual([]);
});
