/** Every page of real servers as readers need it: on any screen, by keyboard, and while servers go away. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import type { VerbAnswer } from "../../src/programs/admin-api/verbs.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { cli } from "../support/run-program.ts";
import { enrolledAgent } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"] });
const { signedIn } = sharedBrowser();

/** Publishes a policy that makes one file on every machine. */
async function publish(at: TrialServer): Promise<void> {
  const crates = join(at.dataDir, "stacks", "configcrates");
  mkdirSync(crates, { recursive: true });
  writeFileSync(join(at.dataDir, "stacks", "envoys.vgo"), '- match: "*"\n  crates: [motd]\n');
  writeFileSync(join(crates, "motd.vgo"), "resources: [{file: /motd, content: hello}]\n");
  expect(await cli(at, ["config", "publish", "--yes", "--message", "a greeting"])).toMatchObject({ code: 0 });
}

/** An envoy with a run. */
async function someEnvoy(at: TrialServer): Promise<string> {
  const agent = await enrolledAgent(at, "web1.west.example.com");
  agent.start();
  const runs = async (): Promise<number> => expectAnswer(await at.ask("runs", {}), "runs").runs.length;
  await expect.poll(runs).toBeGreaterThan(0);
  return agent.hostname;
}

async function open(page: Page, path: string): Promise<void> {
  await page.goto(new URL(path, page.url()).href);
  await page.locator("h1").waitFor();
  await expect.poll(() => page.locator(".waiting").count()).toBe(0);
}

const looks = [
  { width: 1400, colorScheme: "light" },
  { width: 390, colorScheme: "dark" },
] as const;

test("every page is for everyone on any screen, and names a command that gives the same", async () => {
  const east = server("east");
  const west = server("west");
  await publish(east);
  const envoy = await someEnvoy(west);
  const { page, troubles } = await signedIn(east);
  const paths = ["/", "/spanner", "/spanner/bolts/west", "/envoys", `/envoys/${envoy}`, "/runs?since=1h"];
  for (const path of [...paths, "/runs/failing?since=publish", "/policy?version=1", "/license"]) {
    await open(page, path);
    const command = (await page.locator(".head .cli code").textContent()) ?? "";
    const [program, ...args] = command.split(" ");
    // An answer is partial, with another exit code, while west stands still.
    await expect.poll(async () => [path, program, (await cli(east, args)).code]).toEqual([path, "vigocli", 0]);
    for (const { width, colorScheme } of looks) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      const widest = await page.evaluate<number>("document.documentElement.scrollWidth");
      expect([path, width, colorScheme, widest, await faultsOf(page)]).toEqual([path, width, colorScheme, width, []]);
    }
  }
  expect(troubles).toEqual([]);
});

test("a first visit loads 60 kB at most", async () => {
  const { page } = await signedIn(server("east"));
  const sizes = await page.evaluate<(number | undefined)[]>(
    "performance.getEntries().map(({ encodedBodySize }) => encodedBodySize)",
  );
  const loadedBytes = sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0);
  expect(loadedBytes).toBeGreaterThan(10_000);
  expect(loadedBytes).toBeLessThan(60_000);
});

test("keys lead to pages, are listed, and stay switched off", async () => {
  const { page } = await signedIn(server("east"));
  const dialog = page.getByRole("dialog", { name: "Keyboard shortcuts" });
  await page.keyboard.type("gp");
  await page.getByRole("heading", { name: "Policy", level: 1 }).waitFor();
  await page.keyboard.press("?");
  await dialog.getByRole("checkbox").uncheck();
  await page.keyboard.press("Escape");
  await expect.poll(() => dialog.isVisible()).toBe(false);
  await page.reload();
  await page.getByRole("heading", { name: "Policy", level: 1 }).waitFor();
  await page.keyboard.type("?gl");
  expect({ isVisible: await dialog.isVisible(), pathname: new URL(page.url()).pathname }).toEqual({
    isVisible: false,
    pathname: "/policy",
  });
  await page.getByText("Account").click();
  await page.getByRole("button", { name: "Keyboard shortcuts" }).click();
  expect(await dialog.getByRole("checkbox").isChecked()).toBe(false);
});

test("a machine that could apply nothing is not shown or counted as applied", async () => {
  const east = server("east");
  const agent = await enrolledAgent(east, "db1.east.example.com");
  mkdirSync(join(agent.root, "motd", "in-the-way"), { recursive: true });
  agent.start();
  const { page } = await signedIn(east);
  await open(page, "/envoys");
  const row = page.getByRole("row").filter({ hasText: agent.hostname });
  await expect.poll(() => row.allTextContents()).toEqual([expect.stringContaining("not applied")]);
  await page.getByRole("link", { name: "applied or failed" }).waitFor();
});

test("at a bolt that is still fetching, the bolts that have the live version are current", async () => {
  await publish(server("east"));
  const { page } = await signedIn(server("east"));
  await page.route("**/config/status", async (route) => {
    const status = (await (await route.fetch()).json()) as VerbAnswer<"config-status">;
    const live = { version: 0, row: null, tree: "cd".repeat(32) };
    const fetching = { version: 1, heldBytes: 0, totalBytes: 9 };
    const bolts = status.bolts.map((one) => (one.name === "east" ? { ...one, serves: live, fetching } : one));
    await route.fulfill({ json: { ...status, live, bolts } });
  });
  await open(page, "/policy");
  await page.getByText("Version 1 is current on 1 of 2 bolts.").waitFor();
  const rows = page.getByRole("row").filter({ has: page.getByRole("link", { name: "west", exact: true }) });
  expect(await rows.allTextContents()).toContain("west1current");
});

test("who is missing is named, and without any connection all stays with its time", async () => {
  const east = server("east");
  const west = server("west");
  const { page } = await signedIn(east);
  await open(page, "/policy");
  await page.getByText("Version 1 is current on 2 of 2 bolts.").waitFor();
  await west.end("SIGKILL");
  await page.getByText("west did not respond.").waitFor();
  const banner = page.getByRole("status").filter({ hasText: "east cannot reach any other bolt" });
  const link = banner.getByRole("link", { name: "west", exact: true });
  expect(new URL((await link.getAttribute("href")) ?? "").pathname).toBe("/policy");
  await east.end("SIGKILL");
  await page
    .getByText(/No connection to 127\.0\.0\.1 for .*Data as of \d\d:\d\d:\d\d UTC/u)
    .first()
    .waitFor();
  expect(await page.getByText("a greeting").isVisible()).toBe(true);
});
