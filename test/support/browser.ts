/** A real browser for one test file, and pages of real servers in it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axe from "axe-core";
import { chromium, firefox, type Browser, type BrowserContextOptions, type Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { cli } from "./run-program.ts";

export interface OpenPage {
  readonly page: Page;
  /** What the browser complained about: errors of scripts, and what the policy forbids. */
  readonly troubles: string[];
  /** The folder in which the browser saves files. */
  readonly downloads: string;
}

const launchers = {
  // Without a graphics card, the processor would emulate one.
  chromium: (downloadsPath: string) =>
    chromium.launch({
      downloadsPath,
      executablePath: "/usr/bin/chromium",
      args: ["--no-sandbox", "--disable-gpu", "--disable-software-rasterizer"],
    }),
  // This channel speaks WebDriver BiDi, so it needs no build of Firefox with Playwright's patches. It cannot emulate
  // media, so motion is reduced by a preference.
  firefox: (downloadsPath: string) =>
    firefox.launch({
      downloadsPath,
      channel: "moz-firefox",
      executablePath: "/usr/bin/firefox-esr",
      // The panel of downloads would take the keyboard from the page.
      firefoxUserPrefs: { "ui.prefersReducedMotion": 1, "browser.download.alwaysOpenPanel": false },
    }),
};

export type BrowserName = keyof typeof launchers;

/** The top of a test file calls this. */
export function sharedBrowser(name: BrowserName = "chromium"): {
  readonly open: (options?: BrowserContextOptions) => Promise<OpenPage>;
  readonly signedIn: (at: TrialServer, options?: BrowserContextOptions) => Promise<OpenPage>;
} {
  let browser: Browser | null = null;
  let downloads = "";
  beforeAll(async () => {
    downloads = mkdtempSync(join(tmpdir(), "vigo-downloads-"));
    browser = await launchers[name](downloads);
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(downloads, { recursive: true, force: true });
  });
  const open = async (options: BrowserContextOptions = {}): Promise<OpenPage> => {
    const desk = { ignoreHTTPSErrors: true, viewport: { width: 1400, height: 900 } };
    const context = await required(browser, "the browser is not open yet").newContext({ ...desk, ...options });
    const page = await context.newPage();
    page.setDefaultTimeout(waitTimeoutMs);
    const troubles: string[] = [];
    page.on("console", (message) => {
      // A refusal is an answer, which the page shows.
      const isRefusal = message.text().startsWith("Failed to load resource");
      if (message.type() === "error" && !isRefusal) troubles.push(message.text());
    });
    page.on("pageerror", (error) => troubles.push(String(error)));
    return { page, troubles, downloads };
  };
  const signedIn = async (at: TrialServer, options: BrowserContextOptions = {}): Promise<OpenPage> => {
    const opened = await open(options);
    const { out } = await cli(at, ["web"]);
    await opened.page.goto(out.trim());
    await opened.page.getByRole("heading", { name: "Overview", level: 1 }).waitFor();
    return opened;
  };
  return { open, signedIn };
}

/** What axe-core finds on the page, with where. */
export async function faultsOf(page: Page): Promise<string[]> {
  if (await page.evaluate<boolean>('typeof axe === "undefined"')) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<{ violations: { id: string; nodes: { html: string }[] }[] }>("axe.run()");
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 200)}`));
}
