/**
 * The pages of a large spanner: three servers whose databases hold 500,000 envoys, 100,000 of them at the one that is
 * looked at, and a thousand agents that check in there meanwhile. Prints how long answers and a real browser take.
 *
 *   npx tsx test/bench/pages.bench.ts [envoys at the first] [at each other] [folder]
 *
 * Filling the databases takes minutes; in a folder that is named they are kept for the next time.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium, type Browser, type Page } from "playwright-core";
import { LoadAgent } from "../../sim/real/load-agent.ts";
import { eachOf, usageOf } from "../../sim/real/loaded-server.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import {
  TrialServer,
  eventually,
  expectAnswer,
  foundTrial,
  freePort,
  prepareTrial,
} from "../../src/programs/trial/trial.ts";
import { decodeToken } from "../../src/core/wire/token-text.ts";
import { fillStore } from "../support/filled-store.ts";
import { cli, programs } from "../support/run-program.ts";

const [ownCount = 100_000, otherCount = 200_000] = process.argv.slice(2, 4).map(Number);
const keptFolder = process.argv[4];
const agentCount = 1_000;
const consoles = 10;
const watchedMs = 60_000;
/** Between two clicks, and between two keys. */
const readingMs = 1_000;
const typingMs = 150;
/** Runs in the page: the time until the first frame in which something holds has been drawn. */
const untilText = `(holds) => new Promise((resolve) => {
  const begin = performance.now();
  const look = () => holds() ? setTimeout(() => resolve(performance.now() - begin)) : requestAnimationFrame(look);
  look();
})`;
const folder = keptFolder ?? mkdtempSync(join(tmpdir(), "vigo-pages-"));
const filledFile = join(folder, "filled.json");
const servers = existsSync(filledFile)
  ? keptServers()
  : await prepareTrial({
      folder,
      names: ["east", "west", "north"],
      interval: "2s",
      multicast: "on",
      checkin: "1h",
      multicastPort: await freePort(),
      nodes: 1_000_000,
    });

try {
  if (!existsSync(filledFile)) await fill();
  await start();
  await measure(servers[0] as TrialServer);
} finally {
  await Promise.all(servers.map((server) => server.end("SIGKILL")));
  if (keptFolder === undefined) rmSync(folder, { recursive: true, force: true });
}

function keptServers(): TrialServer[] {
  const kept = JSON.parse(readFileSync(filledFile, "utf8")) as TrialServer[];
  return kept.map((one) => new TrialServer(one.name, one.folder, { api: one.apiPort, grpc: one.grpcPort }));
}

async function fill(): Promise<void> {
  await start();
  await foundTrial(servers);
  const [east] = servers;
  const { status } = expectAnswer(await (east as TrialServer).ask("status", {}), "status");
  await Promise.all(servers.map((server) => server.end()));
  for (const [at, server] of servers.entries()) {
    const bolt = status.bolts.find(({ name }) => name === server.name);
    if (bolt === undefined || status.genesis === null) throw new Error(`${server.name} is not a member`);
    const filled = { dataDir: server.dataDir, genesis: status.genesis, bolt: bolt.id, name: server.name };
    await fillStore(filled as Parameters<typeof fillStore>[0], at === 0 ? ownCount : otherCount, Date.now());
  }
  writeFileSync(filledFile, JSON.stringify(servers));
}

async function start(): Promise<void> {
  for (const server of servers) server.start([], programs.vigosrv);
  await Promise.all(servers.map((server) => server.ready()));
}

function print(name: string, value: number, unit: string): void {
  process.stdout.write(`${name.padEnd(52)} ${value.toFixed(value < 10 ? 1 : 0)} ${unit}\n`);
}

/** Waits until this server holds a copy of every fleet. */
async function copied(east: TrialServer): Promise<void> {
  const all = ownCount + otherCount * (servers.length - 1);
  const isWhole = async (): Promise<boolean> => {
    const { total, complete } = expectAnswer(await east.ask("envoy-counts", {}), "envoy-counts");
    return complete && total >= all;
  };
  await eventually(isWhole, 900_000, () => "the copies of the other fleets did not come", 1_000);
}

/** Agents that check in at the server, each once a minute, until `stop`. */
async function agentsAt(east: TrialServer): Promise<() => void> {
  const made = expectAnswer(await east.ask("token-create", { pattern: "*", count: agentCount }), "voucher");
  const token = decodeToken(made.token ?? "", createEd25519());
  if (!token.ok) throw new Error(token.refusal.message);
  const agents: LoadAgent[] = [];
  const { total } = expectAnswer(await east.ask("envoy-counts", {}), "envoy-counts");
  const numbers = Array.from({ length: agentCount }, (_, number) => total + number);
  await eachOf(numbers, 16, async (number) => {
    agents.push(await LoadAgent.enroll(number, east, token.value.token));
  });
  let next = 0;
  const timer = setInterval(() => void agents[next++ % agents.length]?.checkIn("stream"), 60_000 / agentCount);
  return () => {
    clearInterval(timer);
    for (const agent of agents) agent.close();
  };
}

async function measure(east: TrialServer): Promise<void> {
  await copied(east);
  const stop = await agentsAt(east);
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
  try {
    await measureAnswers(east);
    await measurePage(await signedIn(browser, east));
    await measureConsoles(browser, east);
  } finally {
    await browser.close();
    stop();
  }
}

/** The median and the 99th of a hundred of `times`, ms. */
function printTimes(name: string, times: readonly number[]): void {
  const sorted = [...times].sort((a, b) => a - b);
  const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
  print(`${name}, median`, at(0.5), "ms");
  print(`${name}, p95`, at(0.95), "ms");
}

async function measureAnswers(east: TrialServer): Promise<void> {
  const client = east.client();
  const questions = {
    "first 100 envoys": () => client.ask("envoys", { limit: 100 }),
    "counts of all": () => client.ask("envoy-counts", {}),
    "counts of a hostname pattern": () => client.ask("envoy-counts", { hostname: "*web-77*" }),
    "100 envoys from the middle": () => client.ask("envoys", { limit: 100, offset: 250_000 }),
    "100 of them by status": () => client.ask("envoys", { limit: 100, offset: 250_000, sort: "status" }),
    "100 of them by last run": () => client.ask("envoys", { limit: 100, offset: 250_000, sort: "last-run" }),
  };
  for (const [name, ask] of Object.entries(questions)) {
    const times: number[] = [];
    for (let round = 0; round < 20; round++) {
      const begin = performance.now();
      const answer = await ask();
      if (answer.answer === "refused") throw new Error(JSON.stringify(answer));
      times.push(performance.now() - begin);
    }
    printTimes(name, times);
  }
}

async function signedIn(browser: Browser, east: TrialServer): Promise<Page> {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1400, height: 900 } });
  const page = await context.newPage();
  await page.goto((await cli(east, ["web"])).out.trim());
  await page.getByRole("heading", { name: "Overview", level: 1 }).waitFor();
  return page;
}

async function measurePage(page: Page): Promise<void> {
  const firstRows: number[] = [];
  // By the clock of the page, which begins with the click, until the frame with the rows is drawn.
  const hasRows = `() => document.querySelector(".roster tbody th a") !== null`;
  await page.addInitScript(`window.firstRows = (${untilText})(${hasRows}).then(() => performance.now())`);
  for (let round = 0; round < 10; round++) {
    await page.goto(new URL("/envoys", page.url()).href, { waitUntil: "commit" });
    firstRows.push(await page.evaluate<number>("window.firstRows"));
    await page.waitForTimeout(readingMs);
  }
  printTimes("first rows after a click", firstRows);
  const filtered: number[] = [];
  for (let round = 0; round < 10; round++) {
    const text = `web-${70 + round}`;
    filtered.push(
      await page.evaluate<number>(`(() => {
        const input = document.querySelector("input[type=search]");
        const done = (${untilText})(() => {
          const names = [...document.querySelectorAll(".roster tbody th a")].map((link) => link.textContent);
          return names.length > 0 && names.every((name) => name.includes("${text}"));
        });
        input.value = "${text}";
        input.dispatchEvent(new Event("input", { bubbles: true }));
        return done;
      })()`),
    );
    await page.waitForTimeout(typingMs);
  }
  printTimes("rows after a filter", filtered);
  await page.goto(new URL("/envoys", page.url()).href);
  await page.locator(".roster tbody th a").first().waitFor();
  const frames = await page.evaluate<number[]>(`new Promise((resolve) => {
    const frames = [];
    let before = performance.now();
    const step = (now) => {
      frames.push(now - before);
      before = now;
      scrollBy(0, frames.length % 100 === 0 ? 300000 : 240);
      if (frames.length < 600) requestAnimationFrame(step);
      else resolve(frames);
    };
    requestAnimationFrame(step);
  })`);
  printTimes("a frame while scrolling", frames);
  print("frames under 50 ms", (100 * frames.filter((ms) => Math.round(ms) < 50).length) / frames.length, "%");
}

/** Ten pages that stay open: what they cost the server, beyond what it costs without them. */
async function measureConsoles(browser: Browser, east: TrialServer): Promise<void> {
  const spent = async (): Promise<number> => {
    const begin = usageOf(east).cpuMs;
    await new Promise((resolve) => setTimeout(resolve, watchedMs));
    return (usageOf(east).cpuMs - begin) / watchedMs;
  };
  const before = await spent();
  let bytes = 0;
  for (let at = 0; at < consoles; at++) {
    const page = await signedIn(browser, east);
    const session = await page.context().newCDPSession(page);
    await session.send("Network.enable");
    session.on("Network.dataReceived", ({ encodedDataLength }) => (bytes += encodedDataLength));
    session.on("Network.webSocketFrameReceived", ({ response }) => (bytes += response.payloadData.length));
    await page.goto(
      new URL(["/", "/spanner", "/envoys", "/envoys?status=failed", "/runs"][at % 5] ?? "/", page.url()).href,
    );
  }
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  bytes = 0;
  const during = await spent();
  print("a core's share without consoles", 100 * before, "%");
  print(`a core's share for ${consoles} open consoles`, 100 * (during - before), "%");
  print("sent to each, uncompressed", (bytes * 1_000) / watchedMs / consoles, "B/s");
}
