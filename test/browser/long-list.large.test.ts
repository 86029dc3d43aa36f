/** A list of envoys that is much longer than the window. */
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { fillStore, type Filled } from "../support/filled-store.ts";
import { cli } from "../support/run-program.ts";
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

/** The first column of the file that the page saves, without its heading. */
async function exported(page: Page): Promise<string[]> {
  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export CSV" }).click();
  const lines = readFileSync(await (await saved).path(), "utf8")
    .trim()
    .split("\r\n");
  return lines.slice(1).map((line) => line.split('"')[1] ?? "");
}

test("a long list has the right rows wherever it is scrolled to, and in a filter, an export and a selection", async () => {
  const east = server("east");
  const { status } = expectAnswer(await east.ask("status", {}), "status");
  await east.end();
  const filled = { dataDir: east.dataDir, genesis: status.genesis, bolt: status.bolts[0]?.id, name: "east" };
  await fillStore(filled as Filled, 520, Date.now());
  east.start();
  await east.ready();
  const all = (await cli(east, ["envoys", "list", "--all", "-o", "name"])).out.trim().split("\n");
  expect(all).toHaveLength(520);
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
  await expect.poll(() => page.url()).toContain("?q=web-1");
  expect(await exported(page)).toEqual(fitting);
  await page.getByRole("checkbox", { name: `Select ${fitting[1]}` }).check();
  await page.getByLabel("Filter by hostname").fill("web-1, web-2");
  await page.getByText("No hostname can match this search.").waitFor();
  expect(await page.locator(".roster").count()).toBe(0);
  expect(await page.getByText("Retrying").count()).toBe(0);
  await page.getByRole("link", { name: "Clear all filters" }).click();
  await page.getByText("520 envoys", { exact: true }).waitFor();
  expect(await exported(page)).toEqual(all);
  await page.getByRole("checkbox", { name: `Select ${all[0]}` }).check();
  await page.getByRole("group", { name: "Selected envoys" }).getByRole("button", { name: "Apply policy" }).click();
  await page.getByText("Will ask 2 envoys").waitFor();
  await page.getByText(`vigocli envoys push ${fitting[1]} ${all[0]}`).waitFor();
});
