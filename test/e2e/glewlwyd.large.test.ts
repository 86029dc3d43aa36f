/** A person signs in at two real bolts through Glewlwyd, gives an order in the pages, and is removed. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { foundTrial } from "../../src/programs/trial/trial.ts";
import { Glewlwyd, hasGlewlwyd } from "../support/glewlwyd.ts";
import { cli } from "../support/run-program.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { askerOf, cookieIn, own, type Reply } from "../support/web-server.ts";

function browserAt(origin: string, provider: Glewlwyd) {
  const ask = askerOf(Number(new URL(origin).port));
  let cookie = "";
  const api = (path: string, body?: object, headers = {}): Promise<Reply> =>
    ask(body ? "POST" : "GET", `/api/v1${path}`, { ...own, origin, cookie, ...headers }, body);
  const signIn = async (query = ""): Promise<Reply> => {
    const begun = await ask("GET", `/sign-in/start${query}`);
    const back = await provider.authorize(new URL(begun.headers.location ?? expect.fail(begun.body)));
    const ended = await ask("GET", back.pathname + back.search, { cookie: cookieIn(begun) });
    if (ended.headers.location === undefined) return ended;
    const session = await api("/web/session", { code: ended.headers.location.split("#")[1] });
    cookie = cookieIn(session);
    return session;
  };
  return { api, signIn };
}

test.skipIf(!hasGlewlwyd())("the default settings fit Glewlwyd, and one command removes its person", async () => {
  const provider = await Glewlwyd.start();
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], multicast: "off", checkin: "1h" });
  onTestFinished(() => fleet.end());
  await fleet.start();
  await foundTrial(fleet.servers);
  const east = fleet.server("east");
  const west = fleet.server("west");
  const configure = async (
    server: typeof east,
    client: object,
    claims: object = { groups: "owners" },
  ): Promise<void> => {
    const rest = readFileSync(server.configFile, "utf8").replace(/^sign_in:.*\n/mu, "");
    const people = { ...client, rules: [{ role: "owner", claims }] };
    writeFileSync(server.configFile, `${rest}sign_in: ${JSON.stringify({ people })}\n`);
    expect(await cli(server, ["config", "reload"])).toMatchObject({ code: 0 });
  };
  const here = browserAt(east.url, provider);
  const there = browserAt(west.url, provider);
  const byHeader = await provider.addClient("vigo-east.example", "a-b_c.d+e/f=", "basic", [east.url]);

  // Neither its ID token nor UserInfo says that the address is verified.
  await configure(east, byHeader, { email: "ann@example.com" });
  expect((await here.signIn()).body).toMatch(/NO_ROLE/u);
  await configure(east, byHeader);
  await configure(west, await provider.addClient("vigo-west.example", "a-b_c.d", "post", [west.url]));
  for (const browser of [here, there]) expect(await browser.signIn()).toMatchObject({ status: 200 });

  const plan = { "vigo-plan": crypto.randomUUID() };
  const pattern = "{id}.web.west.example.com";
  expect(await there.api("/envoys/tokens", { pattern, dryRun: true }, plan)).toMatchObject({ status: 200 });
  expect(await there.signIn("?again")).toMatchObject({ status: 200 });
  expect(provider.passwordsTyped).toBe(2);
  expect(await there.api("/envoys/tokens", { pattern }, plan)).toMatchObject({ status: 200 });

  const revoke = ["auth", "token", "revoke", "ann@example.com", "--cascade"];
  expect((await cli(east, [...revoke, "--dry-run"])).err).toContain(`${pattern}, token `);
  expect((await there.api("/auth/whoami")).status).toBe(200);
  expect(await cli(east, [...revoke, "--yes"])).toMatchObject({ code: 0 });
  for (const browser of [here, there]) expect((await browser.api("/auth/whoami")).status).toBe(401);
  expect((await cli(west, ["envoys", "token", "list"])).out).toContain("revoked");
});
