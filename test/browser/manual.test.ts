/** The manual, opened as a file without a network. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BrowserContextOptions } from "playwright-core";
import { expect, test } from "vitest";
import { manualHtml } from "../../src/packaging/manual/manual.ts";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { tempFolder } from "../support/temp-folder.ts";

const browser = sharedBrowser();
const html = manualHtml(".");

async function open(address: string, options: BrowserContextOptions = {}) {
  const file = join(tempFolder(), "manual.html");
  writeFileSync(file, html);
  const { page, troubles } = await browser.open({ offline: true, ...options });
  await page.goto(`file://${file}${address}`);
  const expectShown = (title: string) => expect.poll(() => page.locator("h1:visible").allInnerTexts()).toEqual([title]);
  const topOfTarget = async () => (await page.locator(":target").boundingBox())?.y;
  return { page, troubles, expectShown, topOfTarget };
}

test("a question leads to its guide, a code to its row, and Back to the results", async () => {
  const { page, troubles, expectShown, topOfTarget } = await open("");
  await expectShown("The manual");
  await page.keyboard.type("/<b>zzzz");
  expect(await page.locator("input").inputValue()).toBe("<b>zzzz");
  for (const [question, first] of Object.entries({
    tier1: /Interval of heartbeats/u,
    "how to fuzz in CI": /^Fuzzing in CI [^›]/u,
    drian: /^[^\n]*drain/iu,
  })) {
    await page.locator("input").fill(question);
    expect.soft((await page.locator("#results li").allInnerTexts())[0], question).toMatch(first);
  }
  expect.soft(await page.locator('[href*="HOST:PORT"]').count()).toBe(0);
  for (const [question, place] of Object.entries({
    "Which ports do I have to open in the firewall?": "#operating/server",
    "How do I roll back a bad change?": "#policy/history",
    "add a bolt": "#operating/growing",
    "split a bolt": "#operating/growing",
    "merge two bolts": "#operating/growing",
    "retire a bolt": "#operating/growing",
    "my disk is full": "#incidents/disks",
    SOURCES_MISSING: "#reference/codes::sources_missing",
  })) {
    await page.locator("input").fill(question);
    // Among the first three, so that rewording a related page does not fail this test.
    expect(await page.locator(`#results li:nth-child(-n + 3) [href^="${place}"]`).count(), question).not.toBe(0);
  }
  await page.keyboard.press("Enter");
  await expectShown("Error codes");
  expect(await topOfTarget()).toBeLessThan(900);
  await page.goBack();
  await expectShown("Search");
  await page.goBack();
  await expectShown("The manual");
  // axe-core would spend most of its time on the pages that are not shown.
  await page.evaluate('document.querySelectorAll("article:not(#index)").forEach((page) => page.replaceChildren())');
  expect(await faultsOf(page)).toEqual([]);
  expect(troubles).toEqual([]);
});

test("deep links and the contents work without scripts", async () => {
  const { page, expectShown, topOfTarget } = await open("#policy/rollouts:after-a-halt", { javaScriptEnabled: false });
  await expectShown("Rollouts");
  expect(await topOfTarget()).toBeCloseTo(80, -1);
  await page.locator("nav").getByText("Secrets").click();
  await expectShown("Secrets");
});

test("on a phone, images and wide tables stay within the screen", async () => {
  const { page } = await open("", { viewport: { width: 380, height: 700 } });
  for (const id of ["README", "reference/checks"])
    expect(await page.evaluate(`location.hash = "${id}"; document.documentElement.scrollWidth`)).toBe(380);
  expect(await page.evaluate("[...document.images].every((image) => image.naturalWidth > 0)")).toBe(true);
});
