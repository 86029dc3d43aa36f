/** The pages' side of the REST server: signing in, what a session opens, and what no other site gets. */
import { expect, test } from "vitest";
import { pagesOff } from "../../../../../src/programs/admin-api/web/web-routes.ts";
import { WebSessions, webSessionLimits } from "../../../../../src/programs/admin-api/web/web-sessions.ts";
import { wrongTokenLimits } from "../../../../../src/programs/admin-api/access/wrong-tokens.ts";
import { accessTokens, webFiles } from "../../../../support/web-options.ts";
import { askerOf, cookieIn, own, serveWeb, token } from "../../../../support/web-server.ts";

test("AM-14 T39 a session reads, founds nothing, and its cookie alone opens nothing", async () => {
  const { ask, orders } = await serveWeb();
  const signedIn = await ask("POST", "/api/v1/web/session", own, { token });
  expect(signedIn.status).toBe(200);
  expect(signedIn.headers["set-cookie"]?.[0]).toMatch(
    /^__Host-vigo-ea57ea57ea57=[\w-]{43}; Max-Age=86400; Path=\/; HttpOnly; Secure; SameSite=Strict$/u,
  );
  const cookie = cookieIn(signedIn);
  expect((await ask("GET", "/api/v1/spanner/status", { ...own, cookie })).status).toBe(200);
  expect((await ask("GET", "/api/v1/spanner/status", { cookie })).status).toBe(401);
  expect((await ask("GET", "/api/v1/spanner/status", own)).status).toBe(401);
  expect((await ask("POST", "/api/v1/spanner/init", { ...own, cookie }, {})).status).toBe(401);
  expect((await ask("POST", "/api/v1/web/links", { ...own, cookie }, {})).status).toBe(401);
  expect(orders).toEqual(["status"]);
  expect((await ask("GET", "/api/v1/web/session", { ...own, cookie })).status).toBe(200);
  expect((await ask("GET", "/api/v1/web/session", { ...own, cookie: `a=b;${cookie}` })).status).toBe(200);
  expect((await ask("DELETE", "/api/v1/web/session", { ...own, cookie })).status).toBe(200);
  expect((await ask("GET", "/api/v1/web/session", { ...own, cookie })).status).toBe(401);
  expect((await ask("GET", "/api/v1/spanner/status", { ...own, cookie })).status).toBe(401);
});

test("a browser is signed in at two servers behind one address, and out of one alone", async () => {
  const servers = [await serveWeb(), await serveWeb(undefined, { web: { sessions: new WebSessions("be57") } })];
  const jar = new Map<string, string>();
  const visit = async (at: number, method: string, body?: object): Promise<number> => {
    const headers = { ...own, host: "east.example.com:8443", cookie: [...jar.values()].join("; ") };
    const reply = await (servers[at] ?? expect.fail()).ask(method, "/api/v1/web/session", headers, body);
    if (method !== "GET") jar.set(cookieIn(reply).replace(/=.*/u, ""), cookieIn(reply));
    return reply.status;
  };
  for (const at of [0, 1]) await visit(at, "POST", { token });
  expect(await visit(0, "GET")).toBe(200);
  expect(await visit(1, "GET")).toBe(200);
  await visit(1, "DELETE");
  expect(await visit(0, "GET")).toBe(200);
  expect(await visit(1, "GET")).toBe(401);
});

test("AM-101 a link signs one browser in, and an admin sees and ends what it began", async () => {
  const { ask } = await serveWeb();
  const authorization = `Bearer ${token}`;
  const link = JSON.parse((await ask("POST", "/api/v1/web/links", { authorization }, {})).body) as { url: string };
  expect(link.url).toMatch(/^https:\/\/east:8443\/sign-in#[\w-]{32}$/u);
  const code = new URL(link.url).hash.slice(1);
  const signedIn = await ask("POST", "/api/v1/web/session", { ...own, "user-agent": "a browser" }, { code });
  const cookie = cookieIn(signedIn);
  expect((await ask("POST", "/api/v1/web/session", own, { code })).body).toContain("This link was used");
  expect((await ask("POST", "/api/v1/web/session", own, { token: "wrong" })).status).toBe(401);
  const list = JSON.parse((await ask("GET", "/api/v1/web/sessions", { authorization })).body) as {
    sessions: { id: string; browser: string }[];
  };
  expect(list.sessions).toMatchObject([{ browser: "a browser", source: "127.0.0.1" }]);
  const session = list.sessions[0]?.id ?? "";
  expect((await ask("POST", "/api/v1/web/sessions/end", { authorization }, { session: "x" })).status).toBe(404);
  expect((await ask("POST", "/api/v1/web/sessions/end", { authorization }, { session })).status).toBe(200);
  expect((await ask("GET", "/api/v1/spanner/status", { ...own, cookie })).status).toBe(401);
});

test("AM-15 T40 no other name, origin or site is answered", async () => {
  const { ask, port } = await serveWeb();
  const cookie = cookieIn(await ask("POST", "/api/v1/web/session", own, { token }));
  const status = async (headers: Record<string, string>): Promise<number> =>
    (await ask("GET", "/api/v1/spanner/status", { ...own, cookie, ...headers })).status;
  expect(await status({ host: `east.example.com:${port}` })).toBe(200);
  expect(await status({ host: "evil.example.com" })).toBe(401);
  expect(await status({ "sec-fetch-site": "same-site" })).toBe(401);
  expect(await status({ origin: "https://evil.example.com" })).toBe(401);
  expect((await ask("GET", "/", { host: "evil.example.com" })).status).toBe(403);
  const foreign = { ...own, origin: "https://evil.example.com" };
  expect((await ask("POST", "/api/v1/web/session", foreign, { token })).status).toBe(403);
});

test("AM-16 T42 pages and their files are served by exact names, compressed, under a strict policy", async () => {
  const { ask } = await serveWeb();
  for (const path of ["/", "/spanner", "/spanner/bolts/ab12", "/envoys", "/envoys/web-1", "/runs", "/sign-in"]) {
    expect(await ask("GET", path)).toMatchObject({ status: 200, body: "a page" });
  }
  const page = await ask("GET", "/spanner", { "accept-encoding": "gzip, br" });
  expect(page.headers["content-encoding"]).toBe("br");
  expect(page.body).toBe("br");
  expect(page.headers["content-security-policy"]).toMatch(/^default-src 'none'; script-src 'self'; style-src 'self';/u);
  expect((await ask("GET", "/assets/app-1.js")).headers["cache-control"]).toContain("immutable");
  for (const path of ["/assets/..%2f..%2fetc%2fpasswd", "/assets/app-2.js", "/assets/", "/assets/constructor"]) {
    expect((await ask("GET", path)).status).toBe(404);
  }
});

test("AM-101 T49 sessions and codes end by their time, and the one used longest ago gives way", () => {
  let nowMs = 0;
  const sessions = new WebSessions("ea57", () => nowMs);
  const by = accessTokens(token).local(null);
  const opens = (secret: string): boolean => sessions.use(secret, "a") !== null;
  const idle = sessions.begin(by, "a", "");
  const busy = sessions.begin(by, "b", "");
  for (; nowMs < webSessionLimits.longestMs; nowMs += webSessionLimits.idleMs - 1) expect(opens(busy)).toBe(true);
  expect(opens(idle)).toBe(false);
  expect(opens(busy)).toBe(false);
  const code = sessions.makeCode(by);
  nowMs += webSessionLimits.codeMs;
  expect(sessions.spendCode(code)).toBeNull();
  const first = sessions.begin(by, "c", "");
  for (let at = 1; at <= webSessionLimits.open; at++) {
    nowMs++;
    sessions.begin(by, "d", "");
  }
  expect(opens(first)).toBe(false);
  expect(sessions.list().length).toEqual(webSessionLimits.open);
});

test("AM-12 T49 guesses at the sign-in page wait ever longer, by token and by code", async () => {
  const { ask } = await serveWeb();
  const guesses = 2 * (wrongTokenLimits.burst + 4);
  let answered = 0;
  for (let at = 0; at < guesses; at++) {
    const guess = at % 2 === 0 ? { token: `guess ${at}` } : { code: `guess ${at}` };
    void ask("POST", "/api/v1/web/session", own, guess).then(
      ({ status }) => (answered += status === 401 ? 1 : guesses),
      () => "cut off when the server closes",
    );
  }
  await expect.poll(() => answered).toBeGreaterThanOrEqual(wrongTokenLimits.burst);
  expect((await ask("POST", "/api/v1/web/session", own, { token })).status).toBe(200);
  expect(answered).toBeLessThan(guesses);
});

test("pages at an address of their own have the questions of the API there, for sessions alone", async () => {
  let port = 0;
  const place = { at: "apart", files: webFiles } as const;
  const server = await serveWeb(undefined, { web: { place, url: () => `https://localhost:${port}` } });
  port = await server.openPages();
  const ask = askerOf(port);
  const sign = await server.ask("GET", "/envoys?status=failed");
  expect({ status: sign.status, location: sign.headers.location }).toEqual({
    status: 307,
    location: `https://localhost:${port}/envoys?status=failed`,
  });
  expect(sign.body).toContain(`The pages of this server are at https://localhost:${port}.`);
  expect((await server.ask("POST", "/api/v1/web/session", own, { token })).status).toBe(404);
  const authorization = `Bearer ${token}`;
  const link = JSON.parse((await server.ask("POST", "/api/v1/web/links", { authorization }, {})).body) as {
    url: string;
  };
  const { origin, hash } = new URL(link.url);
  expect(origin).toBe(`https://localhost:${port}`);
  const cookie = cookieIn(await ask("POST", "/api/v1/web/session", own, { code: hash.slice(1) }));
  expect(await ask("GET", "/envoys")).toMatchObject({ status: 200, body: "a page" });
  expect((await ask("GET", "/api/v1/spanner/status", { ...own, cookie })).status).toBe(200);
  expect((await ask("GET", "/api/v1/spanner/status", { authorization })).status).toBe(401);
  expect((await ask("POST", "/api/v1/spanner/init", { authorization }, {})).status).toBe(404);
  expect((await server.ask("GET", "/api/v1/spanner/status", { ...own, cookie })).status).toBe(401);
});

test("pages that are off are nowhere, and a link to them is refused with the setting", async () => {
  const { ask } = await serveWeb(undefined, { web: { place: { at: "off", why: pagesOff } } });
  expect(await ask("GET", "/envoys")).toMatchObject({
    status: 404,
    body: expect.stringContaining("PAGES_OFF") as string,
  });
  const link = await ask("POST", "/api/v1/web/links", { authorization: `Bearer ${token}` }, {});
  expect(link.body).toContain("server.web_listen");
  expect((await ask("POST", "/api/v1/web/session", own, { token })).status).toBe(404);
});

test("AM-23 no answer of the API is kept by a browser or a proxy; files of the pages are", async () => {
  const { ask } = await serveWeb();
  const authorization = `Bearer ${token}`;
  for (const path of ["/api/v1/spanner/status", "/api/v1/none", "/api/v1/web/server", "/metrics", "/healthz"]) {
    for (const headers of [{}, { authorization }]) {
      const kept = (await ask("GET", path, headers)).headers;
      expect(kept["cache-control"]).toBe("no-store");
      expect(kept["x-content-type-options"]).toBe("nosniff");
    }
  }
  expect((await ask("GET", "/assets/app-1.js")).headers["cache-control"]).toContain("immutable");
});

test("a browser that goes astray gets a page, and a program JSON", async () => {
  const { ask } = await serveWeb();
  const accept = "text/html,application/xhtml+xml,*/*;q=0.8";
  const astray = [
    ["/nowhere", {}, 404, "Go to the overview"],
    ["/envoys/%zz", {}, 400, "Go to the overview"],
    ["/", { host: "<b>.example.com" }, 403, "HOST_REFUSED &#60;b&#62;.example.com"],
  ] as const;
  for (const [path, headers, status, text] of astray) {
    const page = await ask("GET", path, { ...headers, accept });
    expect(page.status).toEqual(status);
    expect(page.headers["content-type"]).toBe("text/html; charset=utf-8");
    expect(page.body).toContain(text);
    expect(JSON.parse((await ask("GET", path, headers)).body)).toMatchObject({ answer: "refused" });
  }
  expect(JSON.parse((await ask("GET", "/api/v1/none", { accept })).body)).toMatchObject({ answer: "refused" });
  const slashed = await Promise.all(["/spanner/", "/envoys/?q=a/", "/envoys/web1/"].map((path) => ask("GET", path)));
  expect(slashed.map(({ headers }) => headers.location)).toEqual(["/spanner", "/envoys?q=a/", "/envoys/web1"]);
});

test("AM-15 a stranger learns the server's name and pin, and only the holder of a cookie why it ended", async () => {
  const { ask } = await serveWeb();
  const facts = async (headers: Record<string, string>): Promise<unknown> =>
    JSON.parse((await ask("GET", "/api/v1/web/server", headers)).body);
  const cookie = cookieIn(await ask("POST", "/api/v1/web/session", own, { token }));
  await ask("POST", "/api/v1/web/sessions/end", { authorization: `Bearer ${token}` }, {});
  expect(await facts({})).toEqual({ name: "east-1", tlsPin: "ab", signedOut: null });
  expect(await facts({ cookie })).toMatchObject({ signedOut: "ended" });
  expect(await facts({ host: "evil.example.com" })).toMatchObject({ refusal: { code: "HOST_REFUSED" } });
});

test("the end of a session has its reason", () => {
  let nowMs = 0;
  let isValid = true;
  const sessions = new WebSessions("ea57", () => nowMs);
  const by = accessTokens(token).local(null);
  const begin = (changes: object = {}): string => sessions.begin({ ...by, ...changes }, "a", "");
  const busy = begin();
  const ending = [begin(), begin({ isValid: () => isValid }), begin({ isValid: () => isValid, expiresMs: 1 })];
  expect(sessions.whyEnded(busy)).toBeNull();
  isValid = false;
  for (; nowMs < webSessionLimits.longestMs; nowMs += webSessionLimits.idleMs - 1) sessions.use(busy, "a");
  const first = begin();
  for (let at = 0; at < webSessionLimits.open; at++) begin();
  const reasons = [busy, ...ending, first, "never given"].map((secret) => sessions.whyEnded(secret));
  expect(reasons).toEqual(["old", "idle", "revoked", "expired", "crowded", "unknown"]);
});
