/** People and jobs sign in at a real REST server through a real provider, without a browser. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { UnsecuredJWT } from "jose";
import { expect, test } from "vitest";
import { signInSection } from "../../../../../src/adapters/config/sign-in.ts";
import { hashOf } from "../../../../../src/programs/admin-api/access/caller.ts";
import { AuthTimes } from "../../../../../src/programs/admin-api/sign-in/auth-times.ts";
import { SignIns } from "../../../../../src/programs/admin-api/sign-in/sign-ins.ts";
import { verbs } from "../../../../../src/programs/admin-api/verbs.ts";
import { loginPath } from "../../../../../src/programs/cli/access/logins.ts";
import { processHost, type CliHost } from "../../../../../src/programs/cli/host.ts";
import { cliHere } from "../../../../support/run-program.ts";
import {
  clientSecret,
  IdentityProvider,
  listening,
  newKey,
  pushToMain,
  type Claims,
} from "../../../../support/identity-provider.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";
import { askerOf, cookieIn, own, serveWeb, token, type Reply } from "../../../../support/web-server.ts";

const fieldOf = ({ body }: Reply, name: string): string => (JSON.parse(body) as Record<string, string>)[name] ?? "";
const codeIn = (address = ""): string => address.split("#")[1] ?? "";
const bearer = (text: string) => ({ authorization: `Bearer ${text}` });

async function site() {
  const log: string[] = [];
  const proxies = new Map<string, string>();
  const signIns: SignIns = new SignIns(
    { jobs: [] },
    {
      dataDir: tempFolder(),
      apiUrl: () => url,
      proxies: () => (name) => proxies.get(name),
      nowMs: Date.now,
      onRefused: (refusal, facts) =>
        void log.push([...Object.values<unknown>({ ...refusal }), ...facts].map(String).join(" ")),
    },
  );
  const server = await serveWeb(
    () => ({ type: "refused", refusal: { code: "FORBIDDEN", message: "No." }, row: null }),
    { signIns, backup: () => expect.fail("no backup is made") },
  );
  const { ask } = server;
  const url = `https://127.0.0.1:${server.port}`;
  const provider = await IdentityProvider.start([url]);
  provider.accounts.set("ann", { groups: ["owner"] });
  const reload = (people = {}, job = {}): void =>
    signIns.follow(signInSection.parse(JSON.parse(provider.settings(people, job).slice("sign_in:".length))));
  reload();
  /** Goes to the provider as Ann. The result comes back to the server, perhaps by a changed address. */
  const travel = async (query = "") => {
    const begun = await ask("GET", `/sign-in/start${query}`);
    let next = new URL(begun.headers.location ?? expect.fail(begun.body));
    const jar: string[] = [];
    while (next.origin !== url) {
      const body = next.pathname.startsWith("/interaction") ? { user: "ann" } : undefined;
      const reply = await askerOf(provider.port)(
        body ? "POST" : "GET",
        next.pathname + next.search,
        { cookie: jar.join("; ") },
        body,
      );
      jar.push(...(reply.headers["set-cookie"] ?? []).map((one) => one.replace(/;.*/u, "")));
      next = new URL(reply.headers.location ?? expect.fail(reply.body), next);
    }
    return (change = (search: string) => search, cookie = cookieIn(begun)) =>
      ask("GET", next.pathname + change(next.search), { cookie });
  };
  const exchange = (body: object): Promise<Reply> => ask("POST", "/api/v1/auth/exchange", {}, body);
  const job = async (claims: Claims = {}): Promise<Reply> =>
    exchange({ jobToken: await provider.sign({ ...pushToMain, aud: url, ...claims }) });
  const code = async (query = ""): Promise<string> => codeIn((await (await travel(query))()).headers.location);
  return { ...server, url, log, proxies, signIns, provider, reload, travel, exchange, job, code };
}

test("AC-20 each wrong proof is refused, with its cause in the log and no secret", async () => {
  const { ask, url, log, provider, travel, exchange, job, code, signIns } = await site();
  const refuses = async (cause: RegExp, coming: Promise<Reply>): Promise<void> => {
    const { status, body } = await coming;
    const said = log.splice(0).join("\n");
    expect({ status, said }).toEqual({ status: 401, said: expect.stringMatching(cause) as unknown });
    expect(said + body).not.toMatch(new RegExp(`eyJ|[\\w-]{32}|${clientSecret}`, "u"));
  };
  const changed = (changes: Claims) => (claims: Claims) => provider.sign({ ...claims, ...changes });
  const forgeries: [RegExp, (claims: Claims) => Promise<string>][] = [
    [/\(issuer\)|issuer \S+ is not trusted/u, changed({ iss: `${provider.issuer}/other` })],
    [/"aud"/u, changed({ aud: "another-bolt" })],
    [/"aud"/u, changed({ aud: undefined })],
    [/"exp"/u, changed({ exp: Math.floor(Date.now() / 1_000) - 60 })],
    [/"exp"/u, changed({ exp: undefined })],
    [/subject/u, changed({ sub: undefined })],
    [/signature/u, (claims) => provider.sign(claims, newKey())],
    [/"alg"/u, (claims) => provider.sign(claims, Buffer.from(clientSecret), "HS256")],
    [/"alg"/u, async (claims) => new UnsecuredJWT({ ...claims, iss: provider.issuer }).encode()],
  ];
  for (const [cause, forge] of forgeries) {
    provider.forge = forge;
    await refuses(cause, (await travel())());
    await refuses(cause, exchange({ jobToken: await forge({ ...pushToMain, aud: url }) }));
  }
  provider.forge = changed({ nonce: "other" });
  await refuses(/"nonce"/u, (await travel())());
  provider.forge = changed({ auth_time: 1_000 });
  await refuses(/not authenticated you anew/u, (await travel("?again"))());
  provider.forge = null;
  const back = await travel();
  await refuses(
    /state/u,
    back((search) => search.replace(/state=[^&]*/u, "$&x")),
  );
  await refuses(/state/u, back(undefined, cookieIn(await ask("GET", "/sign-in/start"))));
  await refuses(
    /"iss"/u,
    back((search) => search.replace("iss=", "iss=x")),
  );
  await refuses(
    /access_denied/u,
    back((search) => `${search}&error=access_denied`),
  );
  expect((await back()).status).toBe(303);
  await refuses(/invalid_grant/u, back());
  for (const to of ["https://localhost/", "//localhost", "/\\localhost", "/\t/localhost"])
    await refuses(/return address/u, ask("GET", `/sign-in/start?to=${encodeURIComponent(to)}`));
  await refuses(/another login/u, exchange({ code: await code(`?terminal=${hashOf("mine")}`), verifier: "theirs" }));
  await refuses(/Invalid JWT/u, exchange({ jobToken: clientSecret }));
  expect((await ask("GET", "/sign-in/start", { host: "other.example.com" })).body).toContain("HOST_REFUSED");
  expect((await job({ event_name: "pull_request_target" })).status).toBe(403);
  expect(log.at(-1)).toContain("event_name,pull_request_target");
  expect(signIns.list()).toEqual([]);
});

test("AC-24 OR-4 nothing that a signed-in owner makes gives longer or fresher access", async () => {
  const { ask, exchange, job, code, signIns, provider } = await site();
  const proof = { code: await code(`?terminal=${hashOf("mine")}`), verifier: "mine" };
  const ann = bearer(fieldOf(await exchange(proof), "token"));
  expect((await exchange(proof)).status).toBe(401);
  const key = "ab".repeat(32);
  const orders = {
    "/auth/tokens": { name: "mine", role: "viewer" },
    "/auth/tokens/admin/rotate": {},
    "/backup": {},
    [verbs.invite.path]: {},
    [verbs.init.path]: {},
    [verbs.join.path]: { code: "an-invite" },
    "/spanner/recovery": { genesis: key, by: key, former: key, key, cut: [], consent: null },
  };
  for (const [path, body] of Object.entries(orders))
    expect((await ask("POST", `/api/v1${path}`, ann, body)).body, path).toContain("outlasts your sign-in");
  expect((await ask("POST", "/api/v1/web/links", bearer(fieldOf(await job(), "token")), {})).status).toBe(403);
  const pageBy = async (given: string) => ({
    ...own,
    cookie: cookieIn(await ask("POST", "/api/v1/web/session", own, { code: given })),
  });
  const session = await ask("GET", "/api/v1/web/session", await pageBy(await code()));
  expect(JSON.parse(session.body)).toMatchObject({
    barred: expect.arrayContaining(["invite", "auth-token-create"]) as unknown,
  });
  const endAll = async (page: Record<string, string>): Promise<string> => {
    const headers = {
      ...page,
      host: "east.example.com",
      origin: "https://east.example.com",
      "vigo-plan": crypto.randomUUID(),
    };
    await ask("POST", "/api/v1/web/sessions/end", headers, { dryRun: true });
    return (await ask("POST", "/api/v1/web/sessions/end", headers, {})).body;
  };
  const linked = await pageBy(codeIn(fieldOf(await ask("POST", "/api/v1/web/links", ann, {}), "url")));
  expect(await endAll(linked)).toContain("SIGN_IN_AGAIN");
  await ask("POST", "/api/v1/web/sessions/end", bearer(token), { session: signIns.list()[0]?.id });
  for (const headers of [ann, linked]) expect((await ask("GET", "/api/v1/auth/whoami", headers)).status).toBe(401);
  provider.forge = (claims) => provider.sign({ ...claims, auth_time: Number(claims["auth_time"]) - 600 });
  expect(await endAll(await pageBy(await code()))).toContain("SIGN_IN_AGAIN");
  provider.forge = null;
  expect(await endAll(await pageBy(await code()))).toContain("job:policy");
  expect(signIns.list()).toEqual([]);
});

test("the provider is reached by its CA and through a proxy, and its keys may rotate", async () => {
  const { ask, provider, proxies, reload, job, code } = await site();
  const tunnels = new Set<string>();
  const proxy = createServer().on("connect", ({ url = "" }, socket) => {
    tunnels.add(url);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(provider.port, "127.0.0.1"), socket, () => undefined);
  });
  proxies.set("https_proxy", `127.0.0.1:${await listening(proxy)}`);
  reload({ client_auth: "post" });
  for (let round = 0; round < 2; round++) {
    provider.rotateKey();
    expect({ status: (await job()).status, code: (await code()).length }).toEqual({ status: 200, code: 32 });
  }
  expect([...tunnels]).toEqual([`localhost:${provider.port}`]);
  for (const [people, said] of [
    [{ ca_file: undefined }, "certificate"],
    [{ issuer: `${provider.issuer}/` }, "calls itself"],
    [{ client_secret_file: join(tempFolder(), "none") }, "FILE_MISSING"],
  ] as const) {
    reload(people);
    expect((await ask("GET", "/sign-in/start")).body).toContain(said);
  }
});

test("AC-25 a job of any kind signs in again by itself, or exits with 5", async () => {
  const { url, pin, provider, signIns, reload } = await site();
  const homeFolder = tempFolder();
  const jwt = await provider.sign({ ...pushToMain, aud: url });
  writeFileSync(join(homeFolder, "jwt"), `\ufeff${jwt}\r\n`);
  const host = { homeFolder, workingFolder: homeFolder, environment: { PATH: processHost.environment["PATH"] } };
  const run = (args: readonly string[], more: Partial<CliHost> = {}) =>
    cliHere(["--server", url, ...args], "", { ...host, ...more });
  const login = ["login", "--pin", pin];
  for (const words of [["--job"], ["--job", "--sso"], ["--job-token-file", "none"], ["--job-token-command", "false"]])
    expect((await run([...login, ...words])).code).toBe(2);
  expect((await run([...login, "--job-token-file", "jwt", "--dry-run"])).err).toContain("role publisher");
  expect(signIns.list()).toEqual([]);
  for (const [words, more] of [
    [["--job"], { environment: await provider.actions() }],
    [["--job"], { environment: { VIGO_ID_TOKEN: jwt } }],
    [["--job-token-command", "cat jwt"], {}],
    [["--job-token-file", "jwt"], {}],
  ] as const) {
    expect(await run([...login, ...words], more)).toMatchObject({ code: 0 });
    signIns.end(null);
    for (let times = 0; times < 2; times++) expect((await run(["auth", "whoami"], more)).out).toContain("job:policy");
    expect(signIns.list()).toHaveLength(1);
    expect(readFileSync(loginPath(host, url), "utf8")).not.toContain(jwt);
  }
  signIns.end(null);
  reload();
  provider.isDown = true;
  expect((await run(["auth", "whoami"], { pause: async () => true })).code).toBe(5);
  const pause = async (): Promise<boolean> => {
    provider.isDown = false;
    return true;
  };
  expect((await run(["auth", "whoami"], { pause })).code).toBe(0);
  reload({}, { audience: "another" });
  expect(await run(["auth", "whoami"])).toMatchObject({ code: 5, err: expect.stringContaining('"aud"') as string });
});

test("logout ends its own sign-in at the server, and forgets the login even if the server is away", async () => {
  const { url, pin, provider, signIns, entries, job, close } = await site();
  const host = { homeFolder: tempFolder(), environment: await provider.actions() };
  const run = (...args: string[]) => cliHere(args, "", host);
  await job();
  await run("login", url, "--pin", pin, "--job");
  await run("logout", "--dry-run");
  expect(signIns.list()).toHaveLength(2);
  expect(await run("logout")).toMatchObject({ code: 0, err: `Logged out of ${url}\n` });
  expect(signIns.list()).toHaveLength(1);
  expect(entries.at(-1)).toMatchObject({ verb: "sign-out", actor: { name: "job:policy" } });
  await run("login", url, "--pin", pin, "--job");
  await close();
  expect(await run("logout")).toMatchObject({ code: 0, err: expect.stringContaining("may still be valid") as string });
  expect((await run("logins")).out).not.toContain(url);
});

test("sign-ins fit a reverse proxy: its port 443 may be left out, and a long return address is dropped", async () => {
  const { reload, job, travel } = await site();
  const audience = "https://vigo.example.com";
  reload({}, { audience });
  const replies = await Promise.all(["", ":443", ":8443"].map((port) => job({ aud: audience + port })));
  expect(replies.map(({ status }) => status)).toEqual([200, 200, 401]);
  const back = await travel(`?to=/envoys?q=${"a,".repeat(990)}`);
  expect(JSON.stringify((await back()).headers).length).toBeLessThan(4_096);
});

test("ending all sessions also ends a code that has not been pasted yet", async () => {
  const { ask, code, exchange } = await site();
  const proof = { code: await code(`?terminal=${hashOf("mine")}`), verifier: "mine" };
  await ask("POST", "/api/v1/web/sessions/end", bearer(token), {});
  expect((await exchange(proof)).status).toBe(401);
});

test("OR-4 without auth_time only signing in again is recent, and only until the provider has sent it", async () => {
  const { ask, provider, code, travel, signIns } = await site();
  const endAll = async (query: string): Promise<string> => {
    const cookie = cookieIn(await ask("POST", "/api/v1/web/session", own, { code: await code(query) }));
    const host = "east.example.com";
    const headers = { ...own, cookie, host, origin: `https://${host}`, "vigo-plan": crypto.randomUUID() };
    await ask("POST", "/api/v1/web/sessions/end", headers, { dryRun: true });
    return (await ask("POST", "/api/v1/web/sessions/end", headers, {})).body;
  };
  const secrets = join(signIns.options.dataDir, "secrets");
  mkdirSync(secrets);
  const without = (claims: Claims) => provider.sign({ ...claims, auth_time: undefined });
  provider.forge = without;
  expect((await ask("GET", "/sign-in/start?again")).headers.location).toContain("prompt=login&max_age=30");
  expect(await endAll("")).toContain("SIGN_IN_AGAIN");
  expect(await endAll("?again")).toContain("web-sessions-ended");
  provider.forge = (claims) => provider.sign({ ...claims, auth_time: 0 });
  expect(await endAll("?again")).toContain("web-sessions-ended");
  provider.forge = null;
  await code();
  provider.forge = without;
  expect((await (await travel("?again"))()).body).toContain("has sent before");
  const elsewhere = tempFolder();
  renameSync(secrets, join(elsewhere, "secrets"));
  const restored = new AuthTimes(elsewhere);
  expect(() => restored.requireNeverSent(provider.issuer)).toThrow("has sent before");
  restored.requireNeverSent("https://other.example.com");
});

test("the way to send the secret is found once, unless the settings name one", async () => {
  const { provider, code, reload } = await site();
  let refused = 0;
  provider.intercept = ({ headers }, response) => {
    if (headers.authorization?.startsWith("Basic") !== true) return false;
    refused++;
    return response.writeHead(403).end('{"error":"unauthorized_client"}').writableEnded;
  };
  expect([(await code()).length, (await code()).length, refused]).toEqual([32, 32, 1]);
  reload({ client_auth: "basic" });
  expect(await code()).toBe("");
});

test("the log has the provider's words and the failing address, and UserInfo is asked only if needed", async () => {
  const { provider, travel, log, code } = await site();
  const body = JSON.stringify({ error: "invalid_client", error_description: `It has\r\nexpired: ${clientSecret}` });
  await (
    await travel()
  )((search) => `${search}&error=access_denied&error_description=Not+assigned`);
  expect(log.pop()).toContain("Not assigned");
  for (const [path, status] of [
    ["/token", 401],
    ["/token", 503],
    ["/jwks", 404],
    ["/me", 401],
  ] as const) {
    provider.intercept = ({ url }, response) => url === path && response.writeHead(status).end(body).writableEnded;
    expect((await (await travel())()).body).not.toContain("expired");
    expect(log.at(-1)).toContain(provider.issuer + path);
    expect(log.pop()).toContain(`It has expired: ${path === "/token" ? "(hidden)" : ""}`);
  }
  provider.forge = (claims) => provider.sign({ ...claims, groups: ["viewer"] });
  expect(await code()).toHaveLength(32);
});

test("a job's first login sits out a provider or server that is away, and nothing that lasts", async () => {
  const { url, pin, provider, reload, close } = await site();
  const host = { homeFolder: tempFolder(), environment: await provider.actions() };
  const login = async (...trust: string[]) => {
    let pauses = 0;
    const pause = async (): Promise<boolean> => {
      provider.isDown = false;
      return ++pauses > 0;
    };
    const { code } = await cliHere(["login", url, ...trust, "--job"], "", { ...host, pause });
    return { code, pauses };
  };
  expect(await login()).toEqual({ code: 2, pauses: 0 });
  expect(await login("--pin", "ab".repeat(32))).toEqual({ code: 4, pauses: 0 });
  provider.isDown = true;
  expect(await login("--pin", pin)).toEqual({ code: 0, pauses: 1 });
  reload({}, { audience: "another" });
  expect(await login()).toEqual({ code: 4, pauses: 0 });
  await close();
  expect(await login()).toEqual({ code: 1, pauses: 6 });
});

test("a person's removal ends a code that has not been pasted, and nobody else's sign-in", async () => {
  const { code, exchange, job, signIns } = await site();
  const proof = { code: await code(`?terminal=${hashOf("mine")}`), verifier: "mine" };
  await job();
  signIns.endPerson(signIns.actors()[0]?.name.replace("ann", "renamed") ?? "");
  expect((await exchange(proof)).status).toBe(401);
  expect(signIns.list()).toHaveLength(1);
});
