/** The manual's recipe for a reverse proxy, with real nginx before a real server. Only addresses and paths differ. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { openTls } from "../../src/adapters/crypto/tls.ts";
import { anyAddress } from "../../src/adapters/os/dialer.ts";
import { processHost } from "../../src/programs/cli/host.ts";
import { sharedBrowser } from "../support/browser.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, cliHere, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { sharedFleet, TrialFleet } from "../support/trial-fleet.ts";
import { askerOf } from "../support/web-server.ts";
import { freePort } from "../../src/programs/trial/trial.ts";
import { IdentityProvider } from "../support/identity-provider.ts";

const [, manual = ""] = readFileSync("docs/operating/network.md", "utf8").split("\n## Behind a reverse proxy\n");
const port = await freePort();
const origin = `https://localhost:${port}`;
/** Callers come from 127.0.0.1. */
const proxyAddress = "127.0.0.5";

function blockOf(language: string): string {
  const [block = ""] = manual.split(`\`\`\`${language}\n`)[1]?.split("```") ?? [];
  return block
    .replaceAll("vigo.example.com", "localhost")
    .replace(":443", `:${port}`)
    .replace("listen 443", `listen 127.0.0.1:${port}`)
    .replace("10.0.0.5", proxyAddress);
}

const { open } = sharedBrowser();
const server = sharedFleet({ names: ["east"], multicast: "off" }, async (order) => {
  const fleet = await TrialFleet.prepare(order);
  const { configFile } = fleet.server("east");
  const config = parse(readFileSync(configFile, "utf8")) as { server: object };
  Object.assign(config.server, (parse(blockOf("yaml")) as typeof config).server);
  writeFileSync(configFile, stringify(config));
  await fleet.start();
  await cli(fleet.server("east"), ["spanner", "init", "--yes"]);
  return fleet;
});

/** Returns the folder with its files. */
async function startNginx(change = (recipe: string): string => recipe): Promise<string> {
  const folder = tempFolder();
  const path = (name: string): string => join(folder, name);
  const files = {
    certFile: path("cert.pem"),
    keyFile: path("key.pem"),
    caFile: path("company-ca.pem"),
    caKeyFile: path("ca.key"),
  };
  await openTls(files, { hostname: "localhost", sans: [], nowMs: Date.now() });
  copyFileSync(join(server("east").dataDir, "tls/ca"), path("server-ca.pem"));
  const recipe = change(blockOf("nginx"))
    .replaceAll("/etc/nginx/vigo", folder)
    .replace("https://10.0.0.11:8443", server("east").url);
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`);
  const http = `access_log off; proxy_bind ${proxyAddress}; ${temporary.join(" ")}\n${recipe}`;
  writeFileSync(path("nginx.conf"), `daemon off; master_process off; pid pid; events {} http { ${http} }`);
  const nginx = spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "error.log"], { stdio: "inherit" });
  const ended = once(nginx, "exit");
  onTestFinished(async () => {
    nginx.kill("SIGKILL");
    await ended;
  });
  await expect
    .poll(() => processHost.dial([`127.0.0.1:${port}`], anyAddress), { timeout: waitTimeoutMs })
    .toHaveProperty("open");
  return folder;
}

const adminToken = (): string => readFileSync(join(server("east").dataDir, "secrets/admin.token"), "utf8").trim();

/** Logs in by the manual's command, and returns vigocli with that login. */
function logIn(folder: string): (line: string) => string {
  const options = { cwd: folder, env: { HOME: folder, VIGO_SERVER: origin }, encoding: "utf8", stdio: "pipe" } as const;
  const vigocli = (line: string): string =>
    execFileSync(process.execPath, [programs.vigocli, ...line.split(" ")], options);
  writeFileSync(join(folder, "alice.token"), adminToken(), { mode: 0o600 });
  vigocli(blockOf("sh").trim().replace("vigocli ", ""));
  return vigocli;
}

test("AM-103 vigocli, the API and live pages work through nginx, and the server sees the caller", async () => {
  const vigocli = logIn(await startNginx());
  const { page, troubles } = await open();
  await page.goto(vigocli("web").trim());
  await page.getByRole("heading", { name: "Overview", level: 1 }).waitFor();
  expect(page.url()).toBe(`${origin}/`);
  let feed = "";
  page.on("websocket", (socket) => socket.on("framereceived", ({ payload }) => void (feed += String(payload))));
  await page.goto(`${origin}/access`);
  await expect.poll(() => feed, { timeout: waitTimeoutMs }).not.toBe("");
  const headers = { authorization: `Bearer ${adminToken()}`, "x-forwarded-for": "192.0.2.66" };
  const made = await askerOf(port)("POST", "/api/v1/auth/tokens", headers, { name: "newcomer", role: "viewer" });
  expect(made).toMatchObject({ status: 200 });
  await page.getByText("newcomer").first().waitFor();
  expect({ feed, troubles }).toEqual({ feed: expect.stringContaining("newcomer") as unknown, troubles: [] });
  for (const line of ["audit log -o json", "web sessions -o json"]) {
    expect(new Set(vigocli(line).match(/(?<=")\d+\.\d+\.\d+\.\d+(?=")/gu))).toEqual(new Set(["127.0.0.1"]));
  }
  expect((await askerOf(port)("GET", "/metrics", headers)).body).toContain(`vigo_pages_info{url="${origin}"} 1`);
});

test("people and jobs sign in through nginx, and the server sees their address", async () => {
  const folder = await startNginx();
  const provider = await IdentityProvider.start([origin]);
  provider.accounts.set("ann", { groups: ["owner"] });
  appendFileSync(server("east").configFile, provider.settings({}, { audience: origin }));
  await cli(server("east"), ["config", "reload"]);
  expect((await askerOf(port)("GET", "/api/v1/auth/provider")).body).toContain(`${origin}/sign-in/start`);
  const { page } = await open();
  await page.goto(`${origin}/sign-in/start`);
  await page.locator("[name=user]").fill("ann");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Overview", level: 1 }).waitFor();
  const host = { homeFolder: folder, environment: await provider.actions() };
  await cliHere(["login", origin, "--ca-file", join(folder, "company-ca.pem"), "--job"], "", host);
  const { out } = await cli(server("east"), ["web", "sessions"]);
  expect(out.match(/127\.0\.0\.1 .*(?:sso:ann|job:policy)/gu), out).toHaveLength(2);
});

test("without the line for Host, the sign-in page names the header and that line", async () => {
  await startNginx((recipe) => recipe.replace(/proxy_set_header Host .*/u, ""));
  const { page } = await open();
  await page.goto((await cli(server("east"), ["web"])).out.trim());
  expect(await page.getByText("proxy_set_header Host").textContent()).toContain(new URL(server("east").url).host);
});

test.each([":8443", ":8443/"])("below a path that is passed to %s, the page says why it is empty", async (end) => {
  await startNginx((recipe) => recipe.replace("location /", "location /vigo/").replace(":8443", end));
  const { page } = await open();
  await page.goto(`${origin}/vigo/`);
  expect(await page.locator("body").innerText()).toContain("do not work below a path");
});

test("a server that is down behind the proxy is unreachable for vigocli", async () => {
  const vigocli = logIn(await startNginx());
  await server("east").end("SIGKILL");
  expect(() => vigocli("envoys list")).toThrow(/UNREACHABLE: .*reverse proxy answered with status 502/u);
});
