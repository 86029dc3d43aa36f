/**
 * Measures how long REST answers and a real browser take in a spanner of three servers. The browser looks at the first,
 * which has `envoys` envoys and `agents` agents that check in meanwhile. The other two have `others` envoys each.
 *
 * Filling the databases takes minutes. If VIGO_BENCH_FOLDER names a folder, they are kept there for the next time.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium, type Browser, type Page } from "playwright-core";
import { quantileOf, repeated, type Report } from "../../sim/bench/figure.ts";
import {
  enrollAll,
  enrollmentToken,
  prepareServers,
  restart,
  scratchFolder,
  usageOf,
} from "../../sim/real/bench/setup.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { TrialServer, eventually, expectAnswer, foundTrial } from "../../src/programs/trial/trial.ts";
import { fillStore, type Filled } from "../support/filled-store.ts";
import { cli } from "../support/run-program.ts";

interface Sizes {
  readonly envoys: number;
  readonly others: number;
  readonly agents: number;
  /** How long the server's load is watched, without open pages and with them. */
  readonly seconds: number;
}

const consoles = 10;
/** The pauses between two clicks, and between two keys. */
const readingMs = 1_000;
const typingMs = 150;
/** A function for the page. It gives the time until the first frame in which a condition holds has been drawn. */
const untilText = `(holds) => new Promise((resolve) => {
  const begin = performance.now();
  const look = () => holds() ? setTimeout(() => resolve(performance.now() - begin)) : requestAnimationFrame(look);
  look();
})`;

export async function bench(report: Report, sizes: Sizes): Promise<void> {
  // The filters web-70 to web-79 must each match a hostname, or the page would be awaited for ever.
  if (sizes.envoys < 800) throw new Error("it needs at least 800 envoys");
  const servers = await filledServers(process.env["VIGO_BENCH_FOLDER"] ?? scratchFolder(), sizes);
  await Promise.all(servers.map(restart));
  const east = required(servers[0], "there is no server");
  const all = sizes.envoys + sizes.others * (servers.length - 1);
  await waitForCopies(east, all);
  await startAgents(east, sizes.agents);
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
  await measureAnswers(report, east, Math.floor(all / 2));
  await measurePage(report, await signedIn(browser, east));
  await measureConsoles(report, browser, east, sizes.seconds * 1_000);
  await browser.close();
}

/** The stopped servers of a spanner with filled databases: those that the folder has kept, or new ones. */
async function filledServers(folder: string, { envoys, others }: Sizes): Promise<TrialServer[]> {
  const keptFile = join(folder, "filled.json");
  if (existsSync(keptFile)) {
    const kept = JSON.parse(readFileSync(keptFile, "utf8")) as TrialServer[];
    return kept.map((one) => new TrialServer(one.name, one.folder, { api: one.apiPort, grpc: one.grpcPort }));
  }
  const names = ["east", "west", "north"];
  const servers = await prepareServers({ folder, names, interval: "2s", multicast: "on", nodes: 1_000_000 });
  await Promise.all(servers.map(restart));
  await foundTrial(servers);
  const { status } = expectAnswer(await servers[0].ask("status", {}), "status");
  await Promise.all(servers.map((server) => server.end()));
  for (const [at, { name, dataDir }] of servers.entries()) {
    const bolt = required(
      status.bolts.find((one) => one.name === name),
      `${name} is not a member`,
    ).id;
    await fillStore({ dataDir, genesis: status.genesis, bolt, name } as Filled, at === 0 ? envoys : others, Date.now());
  }
  writeFileSync(keptFile, JSON.stringify(servers));
  return servers;
}

async function waitForCopies(east: TrialServer, envoys: number): Promise<void> {
  const isWhole = async (): Promise<boolean> => {
    const { total, complete } = expectAnswer(await east.ask("envoy-counts", {}), "envoy-counts");
    return complete && total >= envoys;
  };
  await eventually(isWhole, 900_000, () => "the copies of the other fleets did not come", 1_000);
}

/** Enrolls agents that check in once a minute from now on. */
async function startAgents(east: TrialServer, agentCount: number): Promise<void> {
  const { total } = expectAnswer(await east.ask("envoy-counts", {}), "envoy-counts");
  const numbers = repeated(agentCount, (number) => total + number);
  const agents = await enrollAll(east, await enrollmentToken(east, agentCount), numbers);
  let next = 0;
  setInterval(() => void agents[next++ % agents.length]?.checkIn("stream"), 60_000 / agentCount);
}

function reportTimes(report: Report, name: string, times: readonly number[]): void {
  report(`pages_${name}_ms_p50`, quantileOf(times, 0.5), "ms");
  report(`pages_${name}_ms_p95`, quantileOf(times, 0.95), "ms");
}

async function measureAnswers(report: Report, east: TrialServer, offset: number): Promise<void> {
  const client = east.client();
  const questions = {
    first_100: () => client.ask("envoys", { limit: 100 }),
    counts: () => client.ask("envoy-counts", {}),
    counts_by_pattern: () => client.ask("envoy-counts", { hostname: "*web-77*" }),
    middle_100: () => client.ask("envoys", { limit: 100, offset }),
    middle_by_status: () => client.ask("envoys", { limit: 100, offset, sort: "status" }),
    middle_by_run: () => client.ask("envoys", { limit: 100, offset, sort: "last-run" }),
  };
  for (const [name, ask] of Object.entries(questions)) {
    const times: number[] = [];
    for (let round = 0; round < 20; round++) {
      const begin = performance.now();
      const answer = await ask();
      if (answer.answer === "refused") throw new Error(JSON.stringify(answer));
      times.push(performance.now() - begin);
    }
    reportTimes(report, name, times);
  }
}

async function signedIn(browser: Browser, east: TrialServer): Promise<Page> {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1400, height: 900 } });
  const page = await context.newPage();
  const { code, out, err } = await cli(east, ["web"]);
  if (code !== 0) throw new Error(err);
  await page.goto(out.trim());
  await page.getByRole("heading", { name: "Overview", level: 1 }).waitFor();
  return page;
}

async function measurePage(report: Report, page: Page): Promise<void> {
  const firstRows: number[] = [];
  // The clock of the page begins with the click, and is read when the frame with the rows has been drawn.
  const hasRows = `() => document.querySelector(".roster tbody th a") !== null`;
  await page.addInitScript(`window.firstRows = (${untilText})(${hasRows}).then(() => performance.now())`);
  for (let round = 0; round < 10; round++) {
    await page.goto(new URL("/envoys", page.url()).href, { waitUntil: "commit" });
    firstRows.push(await page.evaluate<number>("window.firstRows"));
    await page.waitForTimeout(readingMs);
  }
  reportTimes(report, "first_rows", firstRows);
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
  reportTimes(report, "filtered_rows", filtered);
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
  reportTimes(report, "scrolling_frame", frames);
  report("pages_frames_under_50_ms", (100 * frames.filter((ms) => Math.round(ms) < 50).length) / frames.length, "%");
}

/** Ten pages that stay open: what they cost the server, beyond what it costs without them. */
async function measureConsoles(report: Report, browser: Browser, east: TrialServer, watchedMs: number): Promise<void> {
  const spent = async (): Promise<number> => {
    const begin = usageOf(east).cpuMs;
    await sleep(watchedMs);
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
  await sleep(5_000);
  bytes = 0;
  const during = await spent();
  report("pages_none_open_cpu", 100 * before, "% of a core");
  report(`pages_${consoles}_open_cpu`, 100 * (during - before), "% of a core");
  report("pages_sent_to_each", (bytes * 1_000) / watchedMs / consoles, "B/s, uncompressed");
}
