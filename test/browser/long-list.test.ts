/** A list of envoys that is much longer than the window. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { fillStore, type Filled } from "../support/filled-store.ts";
import { programs } from "../support/run-program.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const browser = sharedBrowser();

/** The places in the window that are empty, or show another hostname than the list has there. */
function wrongPlaces(page: Page, hostnames: readonly string[]): Promise<string[]> {
  return page.evaluate(`[...document.querySelectorAll(".roster tbody tr")].filter((row) => {
    const { top, bottom, height } = row.getBoundingClientRect();
    if (height === 0 || bottom < 0 || top > innerHeight) return false;
    return (row.querySelector("th a")?.textContent ?? "") !== ${JSON.stringify(hostnames)}[row.ariaRowIndex - 2];
  }).map((row) => row.ariaRowIndex)`);
}

test("wherever a long list is scrolled to, and after a filter, the window is full of the right rows", async () => {
  const east = server("east");
  const { status } = expectAnswer(await east.ask("status", {}), "status");
  await east.end();
  const filled = { dataDir: east.dataDir, genesis: status.genesis, bolt: status.bolts[0]?.id, name: "east" };
  await fillStore(filled as Filled, 480, Date.now());
  east.start([], programs.vigosrv);
  await east.ready();
  const all = expectAnswer(await east.ask("envoys", { limit: 500 }), "envoys").envoys.map(({ hostname }) => hostname);
  expect(all).toHaveLength(480);
  const { page } = await browser.signedIn(east);
  await page.goto(`${east.url}/envoys`);
  await page.locator(".roster tbody th a").first().waitFor();
  for (const width of [1_400, 390]) {
    await page.setViewportSize({ width, height: 900 });
    for (const top of [0, 700, 1_500, 7_000, 100_000, 3_000]) {
      await page.evaluate(`scrollTo(0, ${top})`);
      await expect.poll(() => wrongPlaces(page, all)).toEqual([]);
      expect(await page.locator(".roster tbody tr").count()).toBeLessThan(60);
    }
  }
  await page.getByLabel("Filter by hostname").fill("web-1");
  const fitting = all.filter((hostname) => hostname.includes("web-1"));
  await expect.poll(() => page.locator(".roster tbody th a").first().textContent()).toBe(fitting[0]);
  await expect.poll(() => wrongPlaces(page, fitting)).toEqual([]);
});
