/** Every route of the table of verbs with each role and with none, by token and by session. */
import { once } from "node:events";
import { Agent, request } from "node:https";
import type { IncomingMessage } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { allows, roles, type Role } from "../../../../../src/core/protocol/access.ts";
import { verbs } from "../../../../../src/programs/admin-api/verbs.ts";
import { webSessionLimits } from "../../../../../src/programs/admin-api/web/web-sessions.ts";
import { runReport, statusReport } from "../../../../support/cli-world.ts";
import { haltedRollout } from "../../../../support/sample-rollout.ts";
import {
  askerOf,
  cookieIn,
  own,
  serveWeb,
  signedIn,
  tokenFor,
  type WebServer,
} from "../../../../support/web-server.ts";
import { webOptions } from "../../../../support/web-options.ts";
import { signInSection } from "../../../../../src/adapters/config/sign-in.ts";
import { SignIns } from "../../../../../src/programs/admin-api/sign-in/sign-ins.ts";

const routes = [
  ...Object.values(verbs).map((verb) => ({ ...verb, path: `/api/v1${verb.path.replace(/\{\w+\}/gu, "x")}` })),
  { method: "GET", path: "/api/v1/inventory/prometheus", role: "viewer" } as const,
  { method: "GET", path: "/metrics", role: "metrics" } as const,
  { method: "GET", path: "/api/v1/openapi.json", role: "viewer" } as const,
];

const bearer = (server: WebServer, role: Role): Record<string, string> => ({
  authorization: `Bearer ${tokenFor(server, role)}`,
});

/** Many requests over one connection. */
function quickAsker({ port }: WebServer): WebServer["ask"] {
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  return askerOf(port, agent);
}

test("AC-1 T44 every route answers the roles that its verb allows, and no other and nobody", async () => {
  const server = await serveWeb();
  const callers: Asker[] = [
    { role: null, headers: own },
    ...roles.map((role) => ({ role, headers: bearer(server, role) })),
  ];
  for (const role of roles.slice(1)) {
    callers.push({ role, headers: { ...own, cookie: await signedIn(server, tokenFor(server, role, `${role}-page`)) } });
  }
  await expectTable(server, callers);
});

test.each(["person", "job"] as const)("AC-1 the table holds for a %s whom a provider has vouched for", async (kind) => {
  const issuer = "https://id.example.com";
  const rules = roles.map((role) => ({ role, claims: { sub: role } }));
  const jobs = [{ kind: "other", issuer, audience: "vigo", rules: rules.map((rule) => ({ ...rule, name: "ci" })) }];
  const settings = signInSection.parse({ people: { issuer, client_id: "vigo", rules }, jobs });
  const unused = (): never => expect.fail("no provider is asked");
  const signIns = new SignIns(settings, {
    dataDir: "/",
    apiUrl: unused,
    proxies: unused,
    onRefused: unused,
    nowMs: Date.now,
  });
  const { sessions } = webOptions();
  const callers = roles.flatMap((role): Asker[] => {
    const { caller, handOutToken } =
      signIns.admit({ kind, issuer, subject: role, audience: "vigo", claims: { sub: role } }, "") ?? expect.fail(role);
    const page = { role, headers: { ...own, cookie: `${sessions.cookieName}=${sessions.begin(caller, "", "")}` } };
    return [{ role, headers: { authorization: `Bearer ${handOutToken()}` } }, ...(kind === "person" ? [page] : [])];
  });
  await expectTable(await serveWeb(undefined, { signIns, web: { sessions } }), callers);
});

interface Asker {
  readonly role: Role | null;
  readonly headers: Record<string, string>;
}

async function expectTable(server: WebServer, callers: readonly Asker[]): Promise<void> {
  const ask = quickAsker(server);
  for (const { role, headers } of callers) {
    for (const { method, path, role: needed } of routes) {
      // A field that no verb has: who gets past the guard is told so, and changes nothing.
      const { status } = await ask(method, `${path}?odd=1`, headers, method === "GET" ? undefined : { odd: 1 });
      const wanted = role === null ? [401] : allows(role, needed) ? [200, 400] : [403];
      // A page is not given every order that its role allows.
      const ofPages = "cookie" in headers && method !== "GET" ? [401, 403] : [];
      expect([...wanted, ...ofPages], `${role}: ${method} ${path}`).toContain(status);
    }
  }
}

test("AC-1 roles allow what the manual says, and only owners change who has access", () => {
  const of = (role: Role): string[] =>
    Object.entries(verbs).flatMap(([name, verb]) => (allows(role, verb.role) ? [name] : []));
  const whoMay = (name: keyof typeof verbs): string => roles.filter((role) => of(role).includes(name)).join(" ");
  expect(of("metrics")).toEqual(["whoami"]);
  expect(Object.values(verbs).filter(({ method, role }) => method !== "GET" && allows("viewer", role))).toEqual([
    verbs["web-link"],
  ]);
  for (const name of [
    "drain",
    "run-show",
    "run-failures",
    "rollout-halt",
    "config-freeze",
    "envoy-hold",
    "envoy-release",
  ] as const)
    expect(whoMay(name)).toBe("operator publisher owner");
  for (const name of [
    "config-publish",
    "config-diff",
    "rollout-resume",
    "rollout-skip",
    "rollout-abort",
    "config-unfreeze",
  ] as const)
    expect(whoMay(name)).toBe("publisher owner");
  expect(whoMay("token-create")).toBe("enroller owner");
  for (const name of [
    "authors-init",
    "authors-reset",
    "invite",
    "join",
    "remove",
    "auth-token-create",
    "auth-token-rotate",
  ] as const)
    expect(whoMay(name)).toBe("owner");
});

test("AC-1 a link and a session have the role of their token, and no header raises it", async () => {
  const server = await serveWeb();
  const { ask } = server;
  const { url } = JSON.parse((await ask("POST", "/api/v1/web/links", bearer(server, "viewer"), {})).body) as {
    url: string;
  };
  const cookie = cookieIn(await ask("POST", "/api/v1/web/session", own, { code: new URL(url).hash.slice(1) }));
  const { body } = await ask("GET", "/api/v1/auth/whoami", { ...own, cookie });
  expect(JSON.parse(body)).toMatchObject({ name: "viewer", role: "viewer", address: "127.0.0.1" });
  expect((await ask("POST", "/api/v1/web/links", { ...own, cookie }, {})).status).toBeGreaterThan(400);
  expect((await ask("POST", "/api/v1/web/session", own, { token: tokenFor(server, "metrics") })).status).toBe(403);
  const local = { "x-forwarded-for": "local", "vigo-user": "root" };
  expect((await ask("GET", "/api/v1/auth/whoami", local)).status).toBe(401);
});

test("AC-2 a viewer's list of runs quotes nothing that a machine said", async () => {
  const run = runReport(1, { error: "hunter2", outcomes: [{ id: "hunter2", result: "failed", detail: "hunter2" }] });
  const server = await serveWeb(() => ({ type: "runs", runs: [run], next: null, complete: true, bolts: [] }));
  const told = async (role: Role): Promise<string> =>
    (await server.ask("GET", "/api/v1/runs", bearer(server, role))).body;
  expect(await told("viewer")).toContain('"error":"(shown to the role operator)","outcomes":[]');
  expect(await told("operator")).toContain("hunter2");
});

test("AC-2 a viewer learns which machine has halted a rollout, and not what it said", async () => {
  const { row: _row, comment: _comment, bolt: _bolt, waves: _waves, ...rest } = haltedRollout;
  const {
    canaries: _canaries,
    waitingFor: _waitingFor,
    leftOut: _leftOut,
    keeping: _keeping,
    checkinMs: _ms,
    ...brief
  } = rest;
  const server = await serveWeb(({ type }) =>
    type === "status"
      ? { type, status: statusReport({ rollout: brief }) }
      : { type: "rollout", rollout: haltedRollout },
  );
  for (const path of ["/api/v1/rollout", `/api/v1${verbs.status.path}`]) {
    const told = async (role: Role): Promise<string> =>
      (await server.ask("GET", path, { authorization: `Bearer ${tokenFor(server, role, `${role}${path.length}`)}` }))
        .body;
    expect(await told("viewer")).toMatch(/web7.*"detail":"\(shown to the role operator\)"/u);
    expect(await told("operator")).toContain("ssl_sesion_cache");
  }
});

test("AC-2 a viewer's status says that the policy fails, and quotes nothing of it", async () => {
  const findings = [{ check: "policy", result: "failed", title: "Not served", says: "hunter2", next: "" }];
  const status = { ...statusReport(), findings };
  const server = await serveWeb(() => ({ type: "status", status }));
  const { body } = await server.ask("GET", "/api/v1/spanner/status", bearer(server, "viewer"));
  expect(body).toContain('"says":"Not served: (shown to the role operator)"');
});

test("AC-5 an order whose token is revoked while its body comes is refused", async () => {
  const server = await serveWeb();
  const headers = { ...bearer(server, "owner"), "content-type": "application/json" };
  const sent = request(`https://127.0.0.1:${server.port}/api/v1/auth/tokens`, {
    method: "POST",
    headers,
    rejectUnauthorized: false,
    agent: false,
  });
  sent.write('{"name": "again",');
  await expect.poll(() => server.tokens.list()[1]?.lastUsedFrom).toBe("127.0.0.1");
  server.tokens.revoke({ name: "owner", dryRun: false });
  const [response] = (await once(sent.end('"role": "owner"}'), "response")) as [IncomingMessage];
  expect({ statusCode: response.resume().statusCode, list: server.tokens.list().length }).toEqual({
    statusCode: 401,
    list: 2,
  });
});

test("a viewer who signs in again and again signs nobody else out", async () => {
  const server = await serveWeb();
  const ask = quickAsker(server);
  const cookie = await signedIn(server);
  const viewer = tokenFor(server, "viewer");
  for (let at = 0; at < webSessionLimits.open; at++) await signedIn({ ...server, ask }, viewer);
  expect((await ask("GET", "/api/v1/auth/whoami", { ...own, cookie })).status).toBe(200);
});

test("SC-9 JO-2 a token in the wrong field reaches neither the bolt nor the journal", async () => {
  const server = await serveWeb();
  const ask = quickAsker(server);
  const owner = bearer(server, "owner");
  const viewer = bearer(server, "viewer");
  const admin = server.tokens.rotate({ name: "admin", by: "owner", ttlMs: null, graceMs: 0, dryRun: false }).token;
  for (const text of [admin ?? "", tokenFor(server, "operator"), `vigot1-${"Ab".repeat(60)}`]) {
    const replies = [
      await ask("GET", `/api/v1/envoys/${text}`, owner),
      await ask("POST", "/api/v1/config/publish", owner, { message: `with ${text}` }),
      await ask("POST", "/api/v1/envoys/push", owner, { names: ["web1", text] }),
      await ask("POST", `/api/v1/auth/tokens/${text}/revoke`, viewer, {}),
    ];
    await ask("POST", `/api/v1/auth/tokens/${text}/revoke`, owner, {});
    expect(replies.map(({ status }) => status)).toEqual([400, 400, 400, 403]);
    expect(JSON.stringify([replies, server.entries])).not.toContain(text);
  }
  for (const name of ["ab".repeat(32), `vigo1-${"a".repeat(57)}.example.com`])
    await ask("GET", `/api/v1/envoys/${name}`, owner);
  expect(server.orders).toEqual(["envoy-show", "envoy-show"]);
});

test("JO-12 tokens and sessions change only after their entry, and a file is read with one", async () => {
  let atEntry = "";
  const { sessions } = webOptions();
  const state = (): string =>
    JSON.stringify([server.tokens.list().map((one) => one.id + one.state), sessions.list().length]);
  const server: WebServer = await serveWeb(undefined, { web: { sessions }, onEntry: () => void (atEntry = state()) });
  const ask = quickAsker(server);
  const owner = bearer(server, "owner");
  await signedIn(server);
  for (const [path, body] of [
    ["web/sessions/end", {}],
    ["auth/tokens", { name: "ann", role: "viewer" }],
    ["auth/tokens/ann/rotate", {}],
    ["auth/tokens/ann/revoke", {}],
    ["auth/tokens/admin/rotate", {}],
  ] as const) {
    const before = state();
    const count = server.entries.length;
    const { info } = JSON.parse((await ask("POST", `/api/v1/${path}`, owner, body)).body) as { info?: { id: string } };
    expect(atEntry).toEqual(before);
    expect(state() === before).toBe(false);
    expect(server.entries.slice(count)).toMatchObject([{ result: "done", detail: info ? `token:${info.id}` : "" }]);
  }
  await ask("GET", `/api/v1/config/files/${"ab".repeat(32)}`, owner);
  expect(server.entries.at(-1)).toMatchObject({ verb: "config-file" });
});

test("JO-12 a token that is revoked while the entry is written makes no other", async () => {
  const onEntry = (): void => void server.tokens.revoke({ name: "owner", dryRun: false });
  const server: WebServer = await serveWeb(undefined, { onEntry });
  await server.ask("POST", "/api/v1/auth/tokens", bearer(server, "owner"), { name: "heir", role: "owner" });
  expect(server.entries).toMatchObject([{ result: "done" }, { result: "UNAUTHORISED" }]);
  expect(server.tokens.list().map(({ name }) => name)).toEqual(["admin", "owner"]);
});
