/** Questions of docs/operating/every-day.md, each answered from the overview in at most three steps, on a desk and a phone. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { eventually, expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west", "north"], interval: "1s", checkin: "1s" });
const { open } = sharedBrowser();

/** All are served by north, and the pages are those of east. */
const web3 = "web3.north.example.com";
const web4 = "web4.north.example.com";
const db1 = "db1.north.example.com";
const cache1 = "cache1.north.example.com";
const machines = new Map<string, TrialMachine>();

async function publish(gzip: string, load: string): Promise<void> {
  const stacks = join(server("east").dataDir, "stacks");
  const crate = (name: string, ...resources: object[]): void =>
    writeFileSync(join(stacks, "configcrates", `${name}.vgo`), JSON.stringify({ resources }));
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '[{match: "web*", crates: [web]}, {match: "db*", crates: [db]}]');
  crate("web", { file: "/site.conf", content: `listen 80;\ngzip ${gzip};\n` });
  crate("db", { file: "/motd", content: "db" }, { command: "load schema", run: load, timeout: 60 });
  expectAnswer(await server("east").ask("config-publish", {}), "published");
}

/** Waits until east counts so many envoys with this filter. */
function counted(filter: object, count: number): Promise<void> {
  const holds = async (): Promise<boolean> =>
    expectAnswer(await server("east").ask("envoy-counts", filter), "envoy-counts").total === count;
  return eventually(holds, waitTimeoutMs, () => `not ${count} envoys with ${JSON.stringify(filter)}`);
}

/** Version 2 changes a line on web3 and breaks db1. web4 is off and misses it, cache1 has no line, west is drained. */
beforeAll(async () => {
  await publish("off", "true");
  for (const hostname of [web3, web4, db1, cache1]) {
    const machine = new TrialMachine(hostname, join(server("north").folder, hostname));
    machines.set(hostname, machine);
    await machine.enrollHere(await tokenOf(server("north"), hostname), waitTimeoutMs);
    machine.start(["run"]);
  }
  await counted({}, 4);
  await counted({ policyState: "applied" }, 3);
  await machines.get(web4)?.end();
  await publish("on", "echo no table users; exit 3");
  expectAnswer(await server("east").ask("envoys-push", { names: [db1] }), "pushed");
  expectAnswer(await server("east").ask("drain", { bolt: "west" }), "drain");
  for (const state of [{ status: "degraded" }, { reachability: "offline" }, { policyState: "pending" }])
    await counted(state, 1);
});
afterAll(async () => {
  for (const machine of machines.values()) await machine.end("SIGKILL");
});

type Step = (page: Page) => Promise<void>;

const click =
  (name: string | RegExp): Step =>
  (page) =>
    page.getByRole("link", { name, exact: true }).first().click();

const typeMachine: Step = async (page) => {
  await page.getByLabel("Machine", { exact: true }).fill(web3);
  await page.keyboard.press("Enter");
};

/** The steps, the part of the page that has the answer, and what a reader sees in it. */
const questions: Readonly<Record<string, readonly [steps: readonly [Step?, Step?, Step?], string, RegExp]>> = {
  "Is anything wrong?": [[], ".notices", /degraded/u],
  "Who is offline, and since when?": [[click(/^offline/u)], ".roster tbody", /^web4\S+ .*offline, seen (just now|\d)/u],
  "Who drained west?": [[click("Bolts"), click("west")], ".facts", /Drained by admin/u],
  "Who published version 2?": [[click("Policy")], "tr.at", /^2 .*admin at east/u],
  "Who failed since the last publish, and why?": [[click(/since the last publish/iu)], "main", /db1.*no table users/u],
  "What did version 2 change on web3?": [
    [click("Policy"), click("2"), typeMachine],
    "main",
    /Only for web3.*- gzip off; \+ gzip on;/u,
  ],
  "Who has not applied the live policy?": [
    [click(/^pending/u)],
    ".roster tbody",
    /^web4(?!.*example.*example).*pending/u,
  ],
  "Is the failure rate rising?": [[], ".trend", /1 of 4 envoys fails, 1 more than a day ago/u],
  "Which machines fail on this resource?": [[click("command load schema")], "main tbody", /^db1.*(just now| ago)/u],
  "Why has this machine no run?": [[click("Envoys"), click(cache1)], "main", /No policy\. No line/u],
  "What was done to db1, and by whom?": [[click("Envoys"), click(db1)], "main", /Orders .*admin envoys-push/u],
};

test.each([1_400, 390])("every daily question is answered in three steps at %i px", async (width) => {
  const ann = await PageAdmin.signIn(
    await open({ viewport: { width, height: 844 } }),
    server("east"),
    `at${width}`,
    "owner",
  );
  for (const [question, [steps, part, answer]] of Object.entries(questions)) {
    await ann.visit("/");
    for (const step of steps) await step?.(ann.page);
    // `innerText` leaves out what the width hides.
    const seen = async (): Promise<string> =>
      (await ann.page.locator(part).first().innerText()).replace(/\s+/gu, " ").trim();
    await expect.poll(seen, { message: question }).toMatch(answer);
    expect([question, await ann.page.evaluate("document.documentElement.scrollWidth")]).toEqual([question, width]);
  }
  await ann.page.close();
});

test("the machines of a removed bolt stay on the pages, and say what they wait for", async () => {
  const ann = await PageAdmin.signIn(await open(), server("east"), "ann", "owner");
  for (const machine of machines.values()) await machine.end("SIGKILL");
  await server("north").end("SIGKILL");
  await expect
    .poll(async () => (await cli(server("east"), ["spanner", "bolt", "remove", "north", "--yes"])).code)
    .toBe(0);
  await ann.page.getByRole("link", { name: "4 envoys" }).click();
  await ann.sees("bolt: north");
  await expect.poll(() => ann.page.locator(".roster tbody tr", { hasText: "bolt removed" }).count()).toBe(4);
  await ann.expectSound();
  await click(db1)(ann.page);
  await ann.sees("It was served by the former server north, which was removed");
  await ann.expectSound();
});
