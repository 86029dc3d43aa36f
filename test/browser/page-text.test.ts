/** Text that means harm, through real agents and servers and through a server that lies, on every page. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const { signedIn } = sharedBrowser();

const markup = `<img src=x onerror="document.title='taken'"><script>document.title='taken'</script>`;
const rightToLeft = "\u202e";
const phone = { viewport: { width: 390, height: 800 } };

/** Publishes a policy whose one command fails, and says this. */
async function publish(at: TrialServer, says: string): Promise<void> {
  const crates = join(at.dataDir, "stacks", "configcrates");
  mkdirSync(crates, { recursive: true });
  writeFileSync(join(at.dataDir, "stacks", "envoys.vgo"), '- match: "*"\n  crates: [loud]\n');
  const run = `cat <<'END'\n${says}\nEND\nexit 1`;
  writeFileSync(
    join(crates, "loud.vgo"),
    JSON.stringify({ resources: [{ command: "<b>loud</b>", run, timeout: 10 }] }),
  );
  const published = await cli(at, ["config", "publish", "--yes", "--message", says.slice(0, 190)]);
  expect(published).toMatchObject({ code: 0 });
}

async function failedEnvoy(at: TrialServer): Promise<string> {
  const agent = new TrialAgent("web1.east.example.com");
  await agent.enrollHere(await tokenOf(at, agent.hostname), waitTimeoutMs);
  agent.start();
  const failed = async (): Promise<number> => {
    return expectAnswer(await at.ask("runs", { status: "failed" }), "runs").runs.length;
  };
  await expect.poll(failed).toBeGreaterThan(0);
  return agent.hostname;
}

/** Nothing ran or became an element, all is on the screen, and the browser had nothing to forbid. */
async function expectHarmless(page: Page, troubles: readonly string[]): Promise<void> {
  const strange = await page.locator("body img, body script, body b b").count();
  const widest = await page.evaluate<number>("document.documentElement.scrollWidth");
  expect({ url: page.url(), strange, widest, troubles }).toEqual({
    url: page.url(),
    strange: 0,
    widest: 390,
    troubles: [],
  });
  expect(await page.title()).not.toBe("taken");
  expect(await page.locator("body").innerText()).not.toContain(rightToLeft);
}

test("PG-3 T41 what a policy says and a command prints is text, also where it means harm", async () => {
  const east = server("east");
  await publish(east, `${markup} ${rightToLeft}evil`);
  const envoy = await failedEnvoy(east);
  const { page, troubles } = await signedIn(east, phone);
  await page.goto(`${east.url}/policy`);
  await page.getByText(markup.slice(0, 60)).first().waitFor();
  await page.getByText("<b>loud</b>").first().waitFor();
  await expectHarmless(page, troubles);
  await page.goto(`${east.url}/envoys/${envoy}`);
  await page.getByText("\\u202eevil").first().waitFor();
  await page.getByText("<b>loud</b>").first().waitFor();
  await expectHarmless(page, troubles);
});

const harm = `${markup}${rightToLeft}\u0000\u001b[2J${"W".repeat(300)}`;
/** What people, machines and other servers name or say; the rest are words and numbers that pages know. */
const told = new Set([
  "name",
  "hostname",
  "boltName",
  "authorName",
  "spannerId",
  "comment",
  "message",
  "why",
  "says",
  "detail",
  "error",
  "missing",
  "version",
  "patterns",
  "witness",
  "winnerPattern",
  "loserPattern",
  "from",
  "fingerprint",
  "trigger",
  "grpc",
  "pattern",
  "issuerName",
  "browser",
  "createdBy",
]);

/** The same answer with harmful text wherever somebody's text may stand. */
function harmful(value: unknown, field = ""): unknown {
  if (typeof value === "string") return told.has(field) ? harm : value;
  if (Array.isArray(value)) return value.map((item) => harmful(item, field));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, harmful(item, name)]));
}

test("PG-3 T41 no name or sentence of a server that lies gets out of its place on any page", async () => {
  const east = server("east");
  const envoys = expectAnswer(await east.ask("envoys", {}), "envoys").envoys;
  const { page, troubles } = await signedIn(east, phone);
  // Without a socket pages ask by requests, whose answers are changed here on their way.
  await page.routeWebSocket(/./u, (socket) => void socket.close());
  await page.route("**/api/v1/**", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: harmful(await response.json()) });
  });
  const { key } = expectAnswer(await east.ask("identity", {}), "identity");
  const paths = ["/", "/spanner", `/spanner/bolts/${key ?? ""}`, "/envoys", `/envoys/${envoys[0]?.envoy ?? ""}`];
  const wanted = encodeURIComponent(harm);
  const others = ["/runs", `/runs?bolt=${wanted}`, "/policy", "/license", "/sign-in", `/spanner/bolts/${wanted}`];
  for (const path of [...paths, ...others, "/enrollment", "/access", "/audit", `/spanner/bolts/${key ?? ""}/drain`]) {
    await page.goto(`${east.url}${path}`);
    await page.getByText(markup.slice(0, 30)).first().waitFor({ state: "attached" });
    await expect.poll(() => page.locator(".waiting").count()).toBe(0);
    await expectHarmless(page, troubles);
  }
  // The page goes on asking, and a request under way when the browser closes would be an unhandled error.
  await page.unrouteAll({ behavior: "ignoreErrors" });
});
