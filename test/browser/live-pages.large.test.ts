/** Pages in a real browser that are told what changed, and what they do where no socket comes through. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { cli } from "../support/run-program.ts";
import { metricOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const browser = sharedBrowser();

/** The page of the bolts, with the requests for the status that it sent. */
async function openBolts(
  prepare: (page: Page) => Promise<void>,
): Promise<{ readonly page: Page; readonly asked: string[] }> {
  const { apiPort, dataDir } = server("east");
  const { page } = await browser.open();
  const asked: string[] = [];
  page.on("request", (request) => request.url().endsWith("/spanner/status") && asked.push(request.url()));
  await prepare(page);
  await page.goto(`https://127.0.0.1:${apiPort}/spanner`);
  await page.getByLabel("Token for east").fill(readFileSync(`${dataDir}/secrets/admin.token`, "utf8"));
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "east", exact: true }).first().waitFor();
  return { page, asked };
}

function hide(page: Page, isHidden: boolean): Promise<void> {
  return page.evaluate(`Object.defineProperty(document, "hidden", { value: ${isHidden}, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));`);
}

test("a page follows its questions over one socket, and over none while it is hidden", async () => {
  const sockets: { heard: number; isClosed: boolean }[] = [];
  const { page, asked } = await openBolts((opened) => {
    opened.on("websocket", (socket) => {
      const counted = { heard: 0, isClosed: false };
      sockets.push(counted);
      socket.on("framereceived", () => counted.heard++);
      socket.on("close", () => (counted.isClosed = true));
    });
    return Promise.resolve();
  });
  await expect.poll(() => sockets.at(-1)?.heard).toBeGreaterThan(2);
  const count = sockets.length;
  const askedBefore = asked.length;
  await expect.poll(() => metricOf(server("east"), "vigo_web_pages")).toBe(1);
  const isOpen = (): boolean => sockets.at(-1)?.isClosed === false;
  await hide(page, true);
  await expect.poll(isOpen).toBe(false);
  await hide(page, false);
  await expect.poll(() => [sockets.length, isOpen()]).toEqual([count + 1, true]);
  await expect.poll(() => sockets.at(-1)?.heard).toBeGreaterThan(0);
  expect(asked).toHaveLength(askedBefore);
});

test("a page that signs in again opens no socket with the session that ends", async () => {
  const east = server("east");
  const admin = await PageAdmin.signIn(await browser.open(), east, "ann", "owner");
  const { page } = admin;
  await east.ask("auth-token-create", { name: "carol", role: "viewer" });
  await admin.visit("/access");
  await admin.begin("Revoke", {}, "carol");
  const events: string[] = [];
  await page.route("**/web/session", async (route) => {
    if (route.request().method() !== "POST") return route.continue();
    await hide(page, true);
    page.on("websocket", () => events.push("socket"));
    await hide(page, false);
    await metricOf(east, "vigo_web_pages");
    events.push("sign-in");
    return route.continue();
  });
  await admin.confirm("carol is revoked", "carol");
  await expect.poll(() => events.slice(0, 2)).toEqual(["sign-in", "socket"]);
  await page.close();
});

test("a page that asks for the last hour follows few questions, although its hour goes on", async () => {
  const east = server("east");
  const { page } = await browser.signedIn(east);
  const sent: string[] = [];
  const closed: unknown[] = [];
  let heard = 0;
  page.on("websocket", (socket) => {
    socket.on("framesent", ({ payload }) => sent.push(String(payload)));
    socket.on("framereceived", () => heard++);
    socket.on("close", () => closed.push(socket));
  });
  await page.goto(`${east.url}/runs?since=1h`);
  await expect.poll(() => heard).toBeGreaterThan(4);
  const follows = sent.filter((text) => text.includes("/runs?"));
  expect(follows.length).toBeLessThan(4);
  expect(closed).toEqual([]);
});

test("a page behind a proxy that lets no socket through asks again by itself", async () => {
  const { asked } = await openBolts((opened) => opened.routeWebSocket(/live/u, (socket) => socket.close()));
  await expect.poll(() => asked.length).toBeGreaterThan(2);
});

test("PG-3 T41 T43 markup in what users write and in links is text on every page", async () => {
  const east = server("east");
  const markup = `<img src=x onerror="document.title='stolen'"><script>document.title="stolen"</script>`;
  const stacks = join(east.dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- match: "*.example.com"\n  crates: [motd]\n');
  const resources = `resources:\n  - file: /etc/motd\n    content: hello\n`;
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), resources);
  const published = await cli(east, ["config", "publish", "--yes", "--message", markup]);
  expect({ code: published.code, err: published.err }).toEqual({ code: 0, err: expect.any(String) as unknown });
  const { page, troubles } = await browser.signedIn(east, { userAgent: markup });
  const query = `?q=${encodeURIComponent(markup)}&status=${encodeURIComponent(markup)}`;
  for (const path of ["/policy", `/runs${query}`, `/envoys/${encodeURIComponent(markup)}`]) {
    await page.goto(`https://127.0.0.1:${east.apiPort}${path}`);
    await page.getByText("onerror").first().waitFor({ state: "attached" });
    expect(await page.locator("img, body script").count()).toBe(0);
    expect(await page.title()).not.toBe("stolen");
  }
  const commands = [
    ["/envoys/x;harm", "vigocli envoys show 'x;harm'"],
    ["/policy?version=x;harm", "vigocli config diff 'x;harm'"],
    ["/runs?envoy=x;harm", "vigocli runs list --envoy 'x;harm'"],
  ] as const;
  for (const [path, command] of commands) {
    await page.goto(`${east.url}${path}`);
    await page.getByText(command, { exact: true }).waitFor();
  }
  expect(troubles).toEqual([]);
});

test("a page that stays open while its server restarts leads to signing in, and back", async () => {
  const east = server("east");
  const { page, troubles } = await browser.signedIn(east);
  await page.goto(`${east.url}/runs?status=failed`);
  await page.getByText("No runs match.").waitFor();
  await east.end();
  await page.getByText("No connection to 127.0.0.1").first().waitFor();
  east.start();
  await east.ready();
  await page.getByText("as after a restart").waitFor();
  await page.getByLabel("Token for east").fill(readFileSync(`${east.dataDir}/secrets/admin.token`, "utf8"));
  await page.keyboard.press("Enter");
  await page.getByText("No runs match.").waitFor();
  expect(new URL(page.url()).search).toBe("?status=failed");
  expect(troubles.filter((text) => !text.includes("WebSocket connection"))).toEqual([]);
});
