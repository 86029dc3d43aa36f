/** The report of vigosim, opened as a file. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { expect, test } from "vitest";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest } from "../support/timeouts.ts";

const { open } = sharedBrowser();
const hostile = "</script><img src=x>";
const scenario = `name: "${hostile}"
bolts: {count: 10, tier1: 1s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8, b9, b10], by: b1}
  - {at: 500s, fault: isolate, bolts: b7, until: 600s}
  - {at: 520s, do: publish, on: b2, says: "${hostile}"}
expect: [{at: 550s, expect: {that: one policy everywhere}}]
settle: 450s`;

const countShapes = `for (const name of ["fillRect", "stroke"]) {
  const draw = CanvasRenderingContext2D.prototype[name];
  CanvasRenderingContext2D.prototype[name] = function (...given) {
    window.shapes = (window.shapes ?? 0) + 1;
    draw.apply(this, given);
  };
}`;

test("SM-15 T43 a report of 100,000 events leads from the violation to its cause", longTest, async () => {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "cut.yaml"), scenario);
  const program = join(import.meta.dirname, "../../.build/run/sim/main.js");
  expect(spawnSync(process.execPath, [program, "run", "cut.yaml", "--report", "cut.html"], { cwd }).status).toBe(1);
  const { page, troubles } = await open({ offline: true });
  await page.addInitScript(countShapes);
  await page.goto(`file://${cwd}/cut.html`);
  const panel = (name: string): Locator => page.getByRole("group", { name, exact: true });
  expect(await panel("Why").innerText()).toMatch(/b7 lacks policy version 1.*dropped by the fault "isolate/su);
  expect(Number(/(\d+) found/u.exec(await panel("Events").innerText())?.[1])).toBeGreaterThan(100_000);
  expect(await panel("State").innerText()).toMatch(/policy\s+none.*sees b1\s+stale/su);

  expect(await panel("Rosters").innerText()).toMatch(/2 different rosters.*B b7 lacks policy version 1/su);
  expect(await page.getByRole("img", { name: /b7.* is cut/u }).count()).toBe(9);
  expect(await page.locator("pre").textContent()).toBe(scenario);
  // The diagram leaves out the time to settle, which lasts until 1,050 s.
  expect(await page.locator("canvas").getAttribute("aria-label")).toMatch(/ to [67]\d\d\./u);
  await page.getByRole("button", { name: "Show more of the 11 entries" }).click();
  expect(await panel("Why").innerText()).toContain("b10: heartbeats of b7");

  await panel("Why").locator("li", { hasText: "dropped" }).first().getByRole("button").click();
  expect(await panel("Causes").innerText()).toMatch(/step: publish, on b2.*to b7, multicast [^\n]*dropped/su);
  await page.getByLabel("Second").fill("700");
  await page.keyboard.press("Enter");
  expect(await panel("State").innerText()).toContain(`version 1: ${hostile}`);
  await expect.poll(() => page.url()).toContain("#at=700&run=1");
  await page.reload();
  expect(await page.getByLabel("Second").inputValue()).toBe("700");
  await page.locator("canvas").click({ position: { x: 20, y: 30 } });
  expect(await panel("Causes").innerText()).toContain("500.000 s fault: isolate");
  // The label of the first step lies below the lane of the fault.
  await page.locator("canvas").click({ position: { x: 125, y: 47 } });
  expect(await panel("Causes").innerText()).toContain("0.000 s step: found, on b1");
  await page.getByLabel("Search").fill("step: publish");
  expect(await panel("Events").innerText()).toContain(" 1 found");

  for (const name of ["Zoom in", "Zoom in", "Zoom in", "Zoom in", "Whole run"]) {
    await page.evaluate("window.shapes = 0");
    await page.getByRole("button", { name }).click();
    expect(await page.evaluate("window.shapes")).toSatisfy((shapes: number) => shapes > 100 && shapes < 10_000);
  }
  expect(await page.locator(".panels *").count()).toBeLessThan(1_000);
  expect(await page.locator("img").count()).toBe(0);
  expect(troubles).toEqual([]);
  expect(await faultsOf(page)).toEqual([]);
  await page.setViewportSize({ width: 380, height: 700 });
  await expect.poll(() => page.evaluate("document.documentElement.scrollWidth")).toBe(380);
});
