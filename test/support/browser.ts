/** A real browser for one test file, and pages of real servers in it. */
import axe from "axe-core";
import { chromium, type Browser, type BrowserContextOptions, type Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { cli } from "./run-program.ts";

export interface OpenPage {
  readonly page: Page;
  /** What the browser complained about: errors of scripts, and what the policy forbids. */
  readonly troubles: string[];
}

/** The top of a test file calls this. */
export function sharedBrowser(): {
  readonly open: (options?: BrowserContextOptions) => Promise<OpenPage>;
  readonly signedIn: (at: TrialServer, options?: BrowserContextOptions) => Promise<OpenPage>;
} {
  // Without a graphics card, the processor would emulate one.
  const args = ["--no-sandbox", "--disable-gpu", "--disable-software-rasterizer"];
  let browser: Browser | null = null;
  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args });
  });
  afterAll(async () => {
    await browser?.close();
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
    return { page, troubles };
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
