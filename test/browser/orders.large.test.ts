/** Each order from a page, with three real servers and an agent; vigocli and the agent show its effect. Each test has its own. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { allows } from "../../src/core/protocol/access.ts";
import { verbs, type VerbName } from "../../src/programs/admin-api/verbs.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { expectAnswer, foundTrial, seeEachOther, type TrialServer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { TrialAgent } from "../support/trial-agent.ts";

const hostname = "web1.west.example.com";
const envoyPage = `/envoys/${hostname}`;
const { open } = sharedBrowser();
let fleet: TrialFleet;
const server = (name: string): TrialServer => fleet.server(name);
/** At east on a desk, and at west on a phone. */
let ann: PageAdmin;
let bob: PageAdmin;
let agent: TrialMachine;

beforeEach(async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west", "north"], interval: "1s" });
  agent = new TrialMachine(hostname, join(server("east").folder, "machine"));
  await fleet.start();
  await foundTrial([server("east"), server("west")]);
  ann = await PageAdmin.signIn(await open(), server("east"), "ann", "owner");
  const phone = await open({ viewport: { width: 390, height: 800 }, colorScheme: "dark" });
  bob = await PageAdmin.signIn(phone, server("west"), "bob", "owner");
});
afterEach(async () => {
  await Promise.all([agent.end("SIGKILL"), fleet.end()]);
  for (const { page } of [ann, bob]) await page.context().close();
});

async function said(line: string): Promise<string> {
  const { out, err } = await cli(server("east"), line.split(" "));
  return `${out}${err}`;
}

const expectSaid = (line: string, text: string | RegExp): Promise<void> =>
  expect.poll(() => said(line), { interval: 300 }).toMatch(text);
const expectServedBy = (bolt: string): Promise<void> =>
  expectSaid(`spanner route explain ${hostname}`, `served by ${bolt}`);
const shownOnce = (): Promise<string> => ann.form.locator(".once code").innerText();
const motd = (): string => readFileSync(join(agent.root, "motd"), "utf8");

async function pageOf(bolt: string): Promise<string> {
  return `/spanner/bolts/${expectAnswer(await server("east").ask("bolt-show", { bolt }), "bolt").bolt}`;
}

async function publish(content: string): Promise<void> {
  const stacks = join(server("east").dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [motd]}\n');
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), `resources: [{file: /motd, content: ${content}}]\n`);
  expectAnswer(await server("east").ask("config-publish", {}), "published");
}

async function startAgent(): Promise<void> {
  await agent.enrollHere((await said(`envoys token create ${hostname}`)).split("\n")[0] ?? "", waitTimeoutMs);
  agent.start(["run"]);
  await expectServedBy("west");
}

/** North is a member too, and the machine runs the last of these versions. */
async function growFleet(versions = ["one", "two", "three"]): Promise<void> {
  const { code } = expectAnswer(await server("east").ask("invite", {}), "invited");
  expectAnswer(await server("north").ask("join", { code: code ?? "" }), "joined");
  for (const content of versions) await publish(content);
  await startAgent();
  await expect.poll(motd).toBe(versions.at(-1));
  await expect.poll(() => seeEachOther(fleet.servers)).toBe(true);
}

test("a bolt and a machine are added by the lines that the page shows once", async () => {
  await ann.visit("/enrollment");
  await ann.begin("Add a bolt");
  await ann.sees("A member is root on every machine");
  await ann.confirm("On the new server");
  const [, code = "", , , ...command] = (await shownOnce()).split(" ");
  expect(await cli(server("north"), command, code)).toMatchObject({ code: 0 });
  await ann.sees("north has joined");
  await ann.close();
  await ann.begin("Add a machine", { Hostname: hostname, "Valid for": "soon" });
  await ann.sees("REQUEST_INVALID");
  await ann.form.getByLabel("Valid for").fill("1h");
  await ann.confirm("Waiting for the machine");
  const install = await shownOnce();
  const [token = "no token"] = /vigot1-[^;]+/u.exec(install) ?? [];
  expect(await server("east").client().get("/bootstrap")).toContain(install.replace(token, "TEXT"));
  await agent.enrollHere(token, waitTimeoutMs);
  agent.start(["run"]);
  await ann.sees(`${hostname} checked in at west`);
  await ann.expectSound();
  await ann.close();
  await ann.form.waitFor({ state: "detached" });
  const kept = await ann.page.evaluate<string>(
    "JSON.stringify([location, history.state, localStorage, sessionStorage])",
  );
  expect(`${kept}${await ann.page.content()}`).not.toContain(token);
});

test("OR-3 a rollback shows its changes anew when somebody has published meanwhile, and both tries are in the audit log", async () => {
  await growFleet(["one", "two"]);
  await ann.visit("/policy?version=1");
  await ann.begin("Roll back");
  await ann.sees("as version 3");
  await publish("three");
  await expect.poll(motd).toBe("three");
  await ann.confirm("PLAN_CHANGED");
  await ann.sees("as version 4");
  await ann.expectSound();
  await ann.confirm("Published as version 4");
  await expect.poll(motd).toBe("one");
  await expectSaid("config history", "back to version 1");
  await bob.visit("/audit?actor=ann");
  await bob.page.getByLabel("Order or event").selectOption("rollback");
  await expect
    .poll(() => bob.page.locator("tbody tr").allTextContents())
    .toEqual([expect.stringMatching(/ann.*east.*done/u), expect.stringMatching(/ann.*PLAN_CHANGED/u)]);
  await bob.expectSound();
});

test("a rollback warns that frozen machines keep their version", async () => {
  await growFleet();
  await said("config freeze --reason incident");
  await ann.visit("/policy?version=2");
  await ann.begin("Roll back");
  await ann.sees("Frozen and held machines keep their version");
});

test("the policy is applied to one envoy, to those of a bolt, and to those of a filter", async () => {
  await growFleet();
  for (const path of [envoyPage, await pageOf("west"), "/envoys?q=web", "/envoys?q=web&reachability=online"]) {
    await bob.visit(path);
    await bob.order("Apply policy", "Asked 1 envoy");
  }
  await expect.poll(() => agent.log()).toContain('"trigger":"push"');
});

test("each role sees every action, and those that it may not take are off with the reason", async () => {
  await growFleet();
  const west = await pageOf("west");
  const pages = { "/spanner": 3, [west]: 4, [envoyPage]: 5, "/policy?version=2": 2, "/envoys": 2, "/access": 1 };
  const opened = await open();
  for (const role of ["viewer", "operator", "enroller", "publisher"] as const) {
    const user = await PageAdmin.signIn(opened, server("east"), role, role);
    for (const [path, count] of Object.entries(pages)) {
      await user.visit(path);
      const wrong = async (): Promise<unknown> => {
        const found = await user.page.evaluate<[VerbName, boolean, string][]>(
          `[...document.querySelectorAll(":is(.head, .filters) .act button")].map((one) =>
            [one.name, one.disabled, one.nextSibling.textContent])`,
        );
        return [
          found.length,
          found.filter(([verb, isOff, why]) => {
            const needed = verbs[verb].role;
            return allows(role, needed) ? isOff : !isOff || why !== `Needs the role ${needed}`;
          }),
        ];
      };
      await expect.poll(wrong).toEqual([count, []]);
      if (role === "viewer" && path === envoyPage) await user.expectSound();
    }
  }
  await opened.page.close();
});

test("a drain is planned, paused, resumed, followed by another admin, and undone by a rebalance", async () => {
  await growFleet();
  const west = await pageOf("west");
  await bob.visit(`${west}/drain`);
  await ann.visit(west);
  await ann.begin("Drain");
  await ann.form.getByLabel("Move envoys to").selectOption({ label: "north" });
  await ann.sees("1 as chosen");
  await ann.sees("1,000");
  await ann.expectSound();
  agent.signal("SIGSTOP");
  await ann.confirm(/On its way|NOT_ARRIVED/u);
  await bob.order("Pause", "The drain is paused");
  await expectSaid("spanner bolt drain-status west", "paused");
  await bob.expectSound();
  await ann.order("Resume", "The drain goes on");
  await ann.order("Cancel drain", "The drain is canceled");
  await ann.sees("What to expect");
  await ann.confirm("0 moved");
  agent.signal("SIGCONT");
  await Promise.all([ann.sees("1 moved"), bob.sees("1 moved"), expectServedBy("north")]);
  await ann.order("Activate", "accepts envoys again");
  await expectSaid("spanner rebalance-status", /north +west +1/u);
  await ann.visit("/spanner");
  await ann.begin("Stop rebalance");
  await ann.sees("No rebalance is under way.");
  await ann.close();
  await ann.order("Rebalance", "0 misplaced envoys");
  await expectServedBy("west");
});

test("OR-3 of two admins who move one envoy at once, one is refused", async () => {
  await growFleet();
  const both = [
    [ann, "east"],
    [bob, "north"],
  ] as const;
  for (const [admin, label] of both) {
    await admin.visit(envoyPage);
    await admin.sees("Managed by west");
    await admin.begin("Reassign");
    await admin.form.getByLabel("Move to").selectOption({ label });
    await admin.sees(`from west to ${label}`);
  }
  await Promise.all(both.map(([admin]) => admin.confirm(/belongs to|^[A-Z]+_[A-Z_]+$|^BUSY$/u)));
  const texts = await Promise.all(both.map(([admin]) => admin.form.innerText()));
  const winners = texts.flatMap((text) => /belongs to (\w+)\. Its agent/u.exec(text)?.[1] ?? []);
  expect(winners).toHaveLength(1);
  await expectServedBy(winners.join());
});

/** The server gets the next order, and the page no answer until the function that is returned is called. */
async function loseAnswers({ page }: PageAdmin): Promise<() => Promise<void>> {
  let isFirst = true;
  await page.route("**/envoys/tokens", async (route) => {
    const body = route.request().postData();
    if (body === null || body.includes("dryRun")) return route.continue();
    if (isFirst) await route.fetch();
    isFirst = false;
    return route.abort("connectionreset");
  });
  return () => page.unrouteAll({ behavior: "wait" });
}

test("OR-5 an order whose answer is lost is carried out once, and its answer comes later", async () => {
  await ann.visit("/enrollment");
  const mend = await loseAnswers(ann);
  await ann.begin("Add a machine", { Hostname: "lost.east.example.com" });
  await ann.confirm("may have been carried out");
  await expectSaid("envoys token list", "lost.east");
  await mend();
  await ann.sees("On the new machine");
  expect((await said("envoys token list")).match(/lost\.east/gu)).toHaveLength(1);
  await ann.close();
});

test("tokens, invites and sessions are ended", async () => {
  await said("envoys token create lost.east.example.com");
  await PageAdmin.signIn(await open(), server("east"), "publisher", "publisher");
  await ann.visit("/enrollment");
  await ann.order("Revoke", "The token is revoked", { name: "lost.east.example.com", row: "lost.east" });
  await expectSaid("envoys token list", /revoked +lost/u);
  const id = expectAnswer(await server("east").ask("invite", {}), "invited").invite?.id.slice(0, 10) ?? "";
  await ann.order("Revoke", "The invite is revoked", { name: id, row: id });
  await expectSaid(`spanner invite show ${id}`, "revoked");
  await ann.visit("/access");
  await ann.begin("Create token", { Name: "carol" });
  await ann.confirm("The token of carol");
  await ann.close();
  await ann.order("Rotate", "The token of carol", { name: "carol", row: "carol" });
  await ann.order("Revoke", "carol is revoked", { name: "carol", row: "carol" });
  await expectSaid("auth token list", /carol.*revoked/u);
  await ann.order("Clean up", "carol is revoked.", { name: "carol", row: "carol" });
  await ann.order("End session", "The session has ended", { row: "publisher" });
  expect(await said("web sessions")).not.toContain("publisher");
  await ann.expectSound();
});

test("an envoy is replaced, and the next one removed", async () => {
  await growFleet();
  await bob.visit(envoyPage);
  await bob.begin("Replace");
  await bob.sees("refused for good");
  await bob.expectSound();
  await bob.confirm("is out of the fleet", hostname);
  await expect.poll(() => agent.log()).toContain("ENVOY_REMOVED");
  await agent.end("SIGKILL");
  agent = new TrialMachine(hostname, `${agent.root}2`);
  await startAgent();
  await bob.visit(envoyPage);
  await bob.begin("Remove");
  // On a busy machine, a key can close the result before the browser has drawn it.
  await bob.page.evaluate(`{
    const dialog = document.querySelector("dialog[open]");
    const close = () => dialog.textContent.includes("is out of the fleet") && dialog.dispatchEvent(new Event("close"));
    new MutationObserver(close).observe(dialog, { childList: true, subtree: true });
  }`);
  await bob.submit(hostname);
  await bob.page.waitForURL("**/envoys");
  await expect.poll(() => agent.log()).toContain("ENVOY_REMOVED");
});

test("a group is added by its token file, and the runs of a machine outlast it", async () => {
  await growFleet();
  await ann.visit("/enrollment");
  await ann.begin("Add a machine", { Hostname: "{id}.web.east.example.com" });
  await ann.sees("000 machines at once");
  await ann.confirm("enroll.conf");
  const member = new TrialAgent("unused");
  mkdirSync(member.state);
  writeFileSync(join(member.state, "enroll.conf"), await shownOnce());
  expect(await member.vigo("run", "--once")).toMatchObject({ code: 0 });
  await ann.sees(`${member.status().hostname} checked in at east`);
  await ann.expectSound();
  expect(await member.vigo("leave")).toMatchObject({ code: 0 });
  const reader = await PageAdmin.signIn(await open(), server("east"), "reader", "owner");
  await reader.visit(`/envoys/${member.status().envoy}?run=1`);
  await reader.sees("No bolt serves this machine");
  await reader.sees("file /motd");
  await reader.page.close();
});

test("the audit log tells who gave an order, at whichever bolt", async () => {
  await growFleet();
  await bob.visit(envoyPage);
  await bob.begin("Remove");
  await bob.confirm("is out of the fleet", hostname);
  await ann.visit("/audit?since=1h");
  await ann.sees("Entries from 3 of 3 bolts");
  await ann.page.locator("tbody tr", { hasText: "bob" }).getByText("envoy-remove").first().waitFor();
  await ann.expectSound();
});

test("OR-5 a bolt dies in an order, is failed over, and returns; another is removed", async () => {
  await growFleet();
  await bob.visit("/enrollment");
  const mend = await loseAnswers(bob);
  await bob.begin("Add a machine", { Hostname: "cut.west.example.com" });
  await bob.confirm("may have been carried out");
  await server("west").end("SIGKILL");
  await mend();
  await ann.visit("/audit");
  await ann.sees("west does not answer");
  await ann.visit("/spanner");
  await ann.order("Stop rebalance", "No more moves start.");
  await ann.visit(await pageOf("west"));
  await expectSaid("spanner bolt drain west --dead --dry-run", "would");
  await ann.order("Fail over", "west is fenced", { name: "west" });
  await expectSaid("spanner status", "fenced");
  server("west").start();
  await bob.sees("It is not known whether");
  await expectSaid("spanner bolt return west --dry-run", "would");
  await ann.order("Return", "west accepts envoys again");
  await ann.visit(await pageOf("north"));
  await ann.order("Remove", "north is removed", { name: "north" });
  await ann.page.waitForURL("**/spanner");
  expect(await said("spanner status -o name")).not.toContain("north");
});

test("with authors, a rollback names the command to run", async () => {
  await growFleet();
  const key = join(server("east").folder, "author");
  for (const file of [key, `${key}2`]) execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file]);
  await said("config pull --yes");
  expect(await said(`authors init --name ann --key-here --key ${key} --spare ${key}2.pub --yes`)).toContain("are on");
  await ann.visit("/policy?version=2");
  await ann.begin("Roll back");
  await ann.sees("a page cannot sign");
  await ann.sees("vigocli config rollback");
  expect(await ann.form.locator("[type=submit]").isDisabled()).toBe(true);
});
