/** The page of a sweep, opened as a file. */
import { expect, test } from "vitest";
import type { SweepResults } from "../../sim/sweep/results.ts";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { sweepFolder, sweptScenario, typed } from "../support/sweeps.ts";

const { open } = sharedBrowser();
/** The runs here end before it would be checked. */
const withoutExpectation = sweptScenario.replace(/^expect:.*\n/mu, "");

test("each point of a plot gives the command of its worst seed, without a network", async () => {
  const cwd = sweepFolder(withoutExpectation);
  const grid = "--set loss=0,99.9% --set bolts=2,3 --set tier1=10,30s --set settle=1s --seeds 1..2";
  const { points } = JSON.parse(
    typed(cwd, `vigosim sweep 'my scenario.yaml' ${grid} --out here -o json`).stdout,
  ) as SweepResults;
  const { page, troubles } = await open({ offline: true });
  await page.goto(`file://${cwd}/here/sweep.html`);
  expect(await page.locator("h1").innerText()).toBe("</script><img src=x>");
  const plot = page.getByRole("region", { name: "write_worst" });
  expect(await plot.getByRole("button").count()).toBe(4);
  expect(await plot.getByText("never", { exact: true }).count()).toBe(1);

  await plot.getByRole("button", { name: "loss=0% bolts=3 tier1=10s" }).focus();
  expect(await plot.locator("code").innerText()).toBe(points[2]?.figures.write_worst?.replay);
  await page.getByRole("combobox", { name: "tier1" }).selectOption("30s");
  await plot.getByRole("button", { name: "loss=99.9% bolts=2 tier1=30s" }).click();
  await expect.poll(() => plot.getByRole("status").innerText()).toMatch(/the worst is never.*2 of 2 seeds failed/su);

  await page.getByRole("combobox", { name: "Across" }).selectOption("tier1");
  await page.reload();
  expect(await page.getByRole("combobox", { name: "Across" }).inputValue()).toBe("tier1");
  await plot.getByRole("button", { name: "loss=0% bolts=3 tier1=30s" }).waitFor();
  expect(await page.getByRole("combobox", { name: "loss" }).inputValue()).toBe("0%");
  expect(await faultsOf(page)).toEqual([]);
  expect(troubles).toEqual([]);
});

test("eight lines have eight colors, and --figures chooses the plots", async () => {
  const cwd = sweepFolder(withoutExpectation);
  typed(
    cwd,
    "vigosim sweep 'my scenario.yaml' --set bolts=2,3 --set settle=1s,2s,3s,4s,5s,6s,7s,8s --seeds 1..1 --out here --figures write_worst",
  );
  const { page } = await open({ offline: true });
  await page.goto(`file://${cwd}/here/sweep.html`);
  const swatches = "[...document.querySelectorAll('figure:first-of-type span svg')]";
  expect(await page.evaluate(`new Set(${swatches}.map((one) => getComputedStyle(one).fill)).size`)).toBe(8);
  expect(await page.locator("#plots h2").allInnerTexts()).toEqual(["write_worst"]);
});
