/** People sign in at two real bolts with a real browser, through a real provider. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { faultsOf, sharedBrowser } from "../support/browser.ts";
import { clientSecret, IdentityProvider } from "../support/identity-provider.ts";
import { order } from "../support/pair.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { cli, cliHere, programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const { open } = sharedBrowser();

const heading = (page: Page, name: string): Promise<void> => page.getByRole("heading", { name, level: 1 }).waitFor();

async function begin(page: Page, { url }: TrialServer, path = "/sign-in"): Promise<void> {
  await page.goto(url + path, { waitUntil: "commit" });
  await page.getByRole("link", { name: "Sign in with localhost" }).click();
}

async function authenticate(page: Page, user: string): Promise<void> {
  await page.locator("[name=user]").fill(user);
  await page.keyboard.press("Enter");
}

test("AC-21 AC-23 one login opens two bolts and vigocli, for as long as a rule covers the person", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], multicast: "off", interval: "2s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const provider = await IdentityProvider.start([east.url, west.url]);
  provider.accounts.set("ann", { preferred_username: "ann", groups: ["owner"] });
  provider.accounts.set("bob", { preferred_username: "<img src=x>", groups: ["sales"] });
  for (const { configFile } of fleet.servers) appendFileSync(configFile, provider.settings());

  // The servers start while the provider is down, and tokens work.
  provider.isDown = true;
  await fleet.start();
  await foundTrial(fleet.servers);
  const other = await open();
  await begin(other.page, east);
  await heading(other.page, "cannot use the identity provider");
  await PageAdmin.signIn(other, east, "spare", "viewer");
  provider.isDown = false;
  await begin(other.page, east);
  await authenticate(other.page, "bob");
  await heading(other.page, "No rule of this server gives you a role");
  await other.page.close();

  const opened = await open();
  const { page } = opened;
  const ann = new PageAdmin(opened, east);
  await begin(page, west);
  await authenticate(page, "ann");
  await heading(page, "Overview");
  await begin(page, east, "/audit");
  await ann.sees("<img src=x>");
  expect({ url: page.url(), count: await page.locator("img[src=x]").count() }).toEqual({
    url: `${east.url}/audit`,
    count: 0,
  });

  const environment = { XDG_CONFIG_HOME: tempFolder() };
  const login = spawn(process.execPath, [programs.vigocli, "login", east.url, "--pin", east.pin(), "--sso"], {
    env: environment,
  });
  onTestFinished(() => void login.kill());
  await page.goto(/https:\S+/u.exec(String(await once(login.stderr, "data")))?.[0] ?? "");
  await heading(page, "Your code for vigocli");
  login.stdin.write(` ${await page.locator(".cli code").innerText()}\r\n`);
  expect(await once(login, "exit")).toEqual([0, null]);
  const whoami = () => cliHere(["--server", east.url, "auth", "whoami"], "", { environment });
  expect((await whoami()).out).toContain("sso:ann:");
  // Bob's and Ann's.
  expect(provider.passwordsTyped).toBe(2);

  // What cannot be undone needs the password again. The provider has another key by then.
  provider.rotateKey();
  await ann.visit("/access");
  await ann.begin("Revoke", { "Type spare to confirm": "spare" }, "spare");
  await ann.confirm("SIGN_IN_AGAIN");
  const [tab] = await Promise.all([
    page.context().waitForEvent("page"),
    page.getByRole("link", { name: "sign in again" }).click(),
  ]);
  await authenticate(tab, "ann");
  await heading(tab, "You have signed in again");
  await tab.close();
  await ann.submit();
  await ann.form.getByRole("status").waitFor();
  expect((await cli(east, ["audit", "log", "--verb", "auth-token-revoke"])).out).toMatch(/sso:ann:.*done/u);

  // Ann loses her group. East learns of it at her next sign-in, and west ends her session when its rule changes.
  provider.accounts.set("ann", { groups: [] });
  await begin(page, east);
  await heading(page, "No rule of this server gives you a role");
  expect(await whoami()).toMatchObject({ code: 4, err: expect.stringContaining("--sso") as string });
  await page.goto(west.url);
  await page.getByText("sso:ann:").first().waitFor({ state: "attached" });
  writeFileSync(west.configFile, readFileSync(west.configFile, "utf8").replace('"groups":"owner"', '"groups":"root"'));
  west.signal("SIGHUP");
  await ann.sees("no longer gives you your role");
  expect(await faultsOf(page)).toEqual([]);
  expect(east.log()).toMatch(/PROVIDER_UNAVAILABLE.*NO_ROLE.*sales/su);
  expect(east.log() + west.log()).not.toMatch(new RegExp(`eyJ|vigo_sso_|${clientSecret}`, "u"));
});

test("a token that a restore has suspended is shown with the command that confirms it", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"] });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const folder = tempFolder();
  writeFileSync(join(folder, "passphrase"), "a passphrase of some length", { mode: 0o600 });
  const backup = `${folder}/backup --passphrase-file ${folder}/passphrase`;
  await order(east, "auth token create carol --role viewer");
  await order(east, `backup create ${backup}`);
  await east.end();
  rmSync(join(east.dataDir, "secrets", "tokens.json"));
  await order(east, `backup restore ${backup} --replace --yes`);
  await fleet.start();
  const ann = await PageAdmin.signIn(await open(), east, "ann", "owner");
  await ann.visit("/access");
  await ann.sees("vigocli auth token confirm carol");
  await ann.expectSound();
});
