/** The playground of a checkout or an installed package, opened as a file, and what vigosim itself makes of a scenario. */
import { spawnSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { RunReport } from "../../sim/report/verdict-text.ts";
import type { OpenPage } from "./browser.ts";
import { tempFolder } from "./temp-folder.ts";

export async function openPlayground({ page, troubles, downloads }: OpenPage, top: string, address = "") {
  const cwd = tempFolder();
  const vigosim = (...words: string[]) =>
    spawnSync(process.execPath, [join(top, ".build/run/sim/main.js"), ...words], { cwd, encoding: "utf8" });
  const url = /file:\S+/u.exec(vigosim("playground").stdout)?.[0] ?? "";
  page.context().on("request", (request) => {
    if (request.url() !== url && !/^(?:blob|data):/u.test(request.url())) troubles.push(request.url());
  });
  await page.goto(url + address);
  const button = (name: string | RegExp) => page.getByRole("button", { name, exact: true });
  const verdict = page.getByRole("status", { name: "Verdict" });
  /** Waits for the run. */
  const fingerprint = () => verdict.locator("details code").textContent();
  const inNode = (path: string) =>
    (JSON.parse(vigosim("run", path, "-o", "json").stdout) as { runs: RunReport[] }).runs;
  return {
    page,
    troubles,
    url,
    button,
    verdict,
    fingerprint,
    seek: async (seconds: number) => {
      await fingerprint();
      // In Firefox, `fill` sets the value by a script, after which Enter finds nothing changed.
      await page.getByLabel("Second", { exact: true }).press("Control+a");
      await page.keyboard.type(String(seconds));
      await page.keyboard.press("Enter");
    },
    expectGalleryAsInNode: async () => {
      const runs = inNode(join(top, "scenarios/gallery"));
      await fingerprint();
      expect(await page.locator("nav button").allInnerTexts()).toEqual(runs.map(({ scenario }) => scenario));
      for (const run of runs) {
        await button(run.scenario).click();
        expect(await fingerprint(), run.scenario).toBe(run.fingerprint);
        expect(await verdict.innerText(), run.scenario).toMatch(/^pass/u);
      }
    },
    expectSavedAsInNode: async () => {
      const shown = await fingerprint();
      // Playwright has no event for this download in Firefox, so the folder is watched.
      const before = readdirSync(downloads);
      const saved = () =>
        readdirSync(downloads)
          .filter((name) => !before.includes(name) && !/^\.|\.(?:part|crdownload)$/u.test(name))
          .map((name) => join(downloads, name))
          .filter((path) => statSync(path).size > 0);
      await button("Save").click();
      await expect.poll(saved).toHaveLength(1);
      expect(saved().flatMap(inNode)).toMatchObject([{ fingerprint: shown }]);
    },
  };
}
