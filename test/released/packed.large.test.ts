/** What `npm pack` gives runs outside of a checkout, with nothing beside it: programs and library. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { libraryTests } from "./library.ts";
import { sharedBrowser } from "../support/browser.ts";
import { openPlayground } from "../support/playground.ts";

const top = join(import.meta.dirname, "..", "..");

interface Package {
  readonly bin: Readonly<Record<string, string>>;
}

function packageAt(folder: string): Package {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Package;
}

const place = mkdtempSync(join(tmpdir(), "vigo-test-"));
const installed = join(place, "package");
beforeAll(() => install(place));
afterAll(() => rmSync(place, { recursive: true, force: true }));

/** Makes the package as npm unpacks it. */
function install(folder: string): void {
  const packed = execFileSync("npm", ["pack", "--silent", "--pack-destination", folder], {
    cwd: top,
    encoding: "utf8",
  });
  execFileSync("tar", ["-xzf", packed.trim(), "-C", folder], { cwd: folder });
}

test("an installation outside of a checkout runs all programs, scenarios, the fuzzer, the search and the trial", () => {
  const folder = installed;
  const { bin } = packageAt(folder);
  const version = readFileSync(join(top, ".build/run/VERSION"), "utf8");
  const run = (name: string, ...args: string[]): string =>
    execFileSync(join(folder, bin[name] ?? ""), args, { cwd: folder, encoding: "utf8" });
  expect(Object.keys(bin).sort()).toEqual(["vigo", "vigocli", "vigolicense", "vigosim", "vigosrv"]);
  for (const name of Object.keys(bin)) expect(run(name, "--version")).toBe(version);
  expect(readFileSync(join(folder, "docs/manual.html"), "utf8")).toContain('<article id="start/install"');
  expect(run("vigosim", "run", "scenarios/admission/found-and-join.yaml")).toMatch(/^pass /u);
  expect(run("vigosim", "fuzz", "--about", "convergence", "--seeds", "1..2")).toMatch(/^2 passed, 0 failed$/mu);
  expect(run("vigosim", "explore", "--depth", "1")).toMatch(/^[1-9]\d* states .*: 0 counterexamples$/mu);
  expect(run("vigosrv", "trial", "--once")).toMatch(/web1\.east\.example\.com +east +converged/u);
});

const browser = sharedBrowser();

test("the playground of an installation plays the gallery, and what clicks have made, as Node does", async () => {
  const playground = await openPlayground(await browser.open({ offline: true, reducedMotion: "reduce" }), installed);
  await playground.expectGalleryAsInNode();
  await playground.button("free play").click();
  await playground.seek(20);
  for (const name of ["Cut the link between b1 and b2", "Race two joiners", "Publish bad", "Crash"])
    await playground.button(name).click();
  await playground.expectSavedAsInNode();
  expect(await playground.page.getByRole("textbox").innerText()).toMatch(/partition.*do: join.*harm.*crash/su);
  expect(playground.troubles).toEqual([]);
});

libraryTests(installed);
