/** The pages of three bolts while machines that are off move between them. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { fillStore, type Filled } from "../support/filled-store.ts";
import { cli } from "../support/run-program.ts";
import { sharedFleet } from "../support/trial-fleet.ts";
import { longTest } from "../support/timeouts.ts";

const names = ["east", "west", "south"];
const server = sharedFleet({ names });
const browser = sharedBrowser();
const patience = { timeout: 30_000, interval: 500 };

async function restart(change = (): Promise<void> => Promise.resolve()): Promise<void> {
  await Promise.all(names.map((name) => server(name).end()));
  await change();
  for (const name of names) server(name).start();
  await Promise.all(names.map((name) => server(name).ready()));
}

/** The exported list by its columns, and what the page of the bolts calls west. */
async function pagesOf(name: string) {
  const { page } = await browser.signedIn(server(name));
  await page.goto(`${server(name).url}/envoys`);
  await page.locator(".roster tbody th a").first().waitFor();
  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export CSV" }).click();
  const lines = readFileSync(await (await saved).path(), "utf8")
    .trim()
    .split("\r\n");
  const [head = [], ...rows] = lines.map((line) => line.replaceAll('"', "").split(","));
  const column = (title: string) => rows.map((row) => row[head.indexOf(title)]);
  await page.goto(`${server(name).url}/spanner`);
  const west = page.locator("tbody tr", { has: page.getByRole("link", { name: "west", exact: true }) }).first();
  const word = /drain(?:ing|ed)/u.exec((await west.textContent()) ?? "")?.[0];
  await page.close();
  return { hostnames: column("hostname"), states: column("status"), bolts: column("bolt"), word };
}

test("QU-13 three bolts show the same of 120 machines that are drained while they are off", longTest, async () => {
  const { status } = expectAnswer(await server("west").ask("status", {}), "status");
  const filled = { dataDir: server("west").dataDir, genesis: status.genesis, bolt: status.self, name: "west" };
  await restart(() => fillStore({ ...filled, canMove: true } as Filled, 120, Date.now(), () => true));
  const order = async (line: string) => {
    const { code, out, err } = await cli(server("east"), [...line.split(" "), "-o", "json"]);
    expect(code, out + err).toBe(0);
    return out;
  };
  const progress = async () =>
    JSON.parse(await order("spanner bolt drain-status west")) as { state: string; left: number; underway: number };
  await expect.poll(async () => (await progress()).left, patience).toBe(120);
  const { hostnames, states } = await pagesOf("west");
  expect([hostnames.length, new Set(states).size]).toEqual([120, 4]);

  const expectAllShow = async (atWest: number): Promise<void> => {
    const expected = { hostnames, states, word: atWest === 0 ? "drained" : "draining" };
    const isAtWest = (bolt: string | undefined): boolean => bolt === "west";
    await expect.poll(async () => (await pagesOf("west")).bolts.filter(isAtWest).length, patience).toBe(atWest);
    const { bolts } = await pagesOf("west");
    for (const name of names) await expect.poll(() => pagesOf(name), patience).toEqual({ ...expected, bolts });
  };
  await order("spanner bolt drain west --rate 10/s --yes");
  await expect.poll(async () => (await progress()).underway, patience).toBeGreaterThan(0);
  await order("spanner bolt drain-pause west --yes");
  await restart();
  await expect.poll(async () => (await progress()).state, patience).toBe("paused");
  const { left } = await progress();
  expect(left).toBeGreaterThan(0);
  await expectAllShow(left);

  await order("spanner bolt drain west --rate 200/s --yes");
  await expect.poll(progress, patience).toMatchObject({ state: "drained", left: 0, underway: 120, unawaited: 120 });
  await restart();
  await expectAllShow(0);
});
