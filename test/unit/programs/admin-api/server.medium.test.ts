/** The admin API over real TLS on loopback, with a hand-written bolt behind its port. */
import { spawnSync } from "node:child_process";
import { done, type Refusal } from "../../../../src/core/kernel/refusal.ts";
import { afterEach, expect, test } from "vitest";
import { agentFileOf } from "../../../../src/programs/admin-api/bootstrap/agent-files.ts";
import { once } from "node:events";
import { request } from "node:https";
import { connect as connectPlain } from "node:net";
import { join } from "node:path";
import { connect, type TLSSocket } from "node:tls";
import { AdminClient } from "../../../../src/programs/admin-api/client.ts";
import { openAdminServer, type AdminServer } from "../../../../src/programs/admin-api/server.ts";
import { verbs, type VerbName } from "../../../../src/programs/admin-api/verbs.ts";
import { wrongTokenLimits } from "../../../../src/programs/admin-api/access/wrong-tokens.ts";
import { boxSecret } from "../../../../src/core/driver/keys.ts";
import { createStandInSignatures } from "../../../../src/adapters/crypto/stand-in.ts";
import { openTls, type TlsMaterial } from "../../../../src/adapters/crypto/tls.ts";
import { eventually, expectAnswer } from "../../../../src/programs/trial/trial.ts";
import type { AdminAnswer, AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { decodeBundle } from "../../../../src/core/wire/bundle.ts";
import { accessTokens, webOptions } from "../../../support/web-options.ts";
import { waitTimeoutMs } from "../../../support/timeouts.ts";
import { keyOf } from "../../../support/toy-signatures.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { policyFilesOf } from "../../../../src/programs/server/policy-files.ts";

const token = "a-token";
const genesis = "1".repeat(64);
let open: AdminServer | null = null;
afterEach(async () => {
  await open?.close();
  open = null;
});

interface Served {
  readonly url: string;
  readonly tls: TlsMaterial;
  readonly asked: AdminRequest[];
  readonly journaled: AdminRequest[];
  readonly broken: unknown[];
  /** Where wrong tokens came from. */
  readonly wrong: string[];
  readonly client: (given?: { readonly token?: string; readonly pin?: string }) => AdminClient;
}

const agentFile = agentFileOf("script", { bytes: new Uint8Array([1, 2, 3]), sha256: "0f".repeat(32) });

async function serve(answer: (request: AdminRequest) => AdminAnswer, connectionsMax = 100): Promise<Served> {
  const folder = tempFolder();
  const path = (name: string): string => join(folder, "tls", name);
  const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
  const tls = await openTls(paths, { hostname: "127.0.0.1", sans: [], nowMs: Date.now() });
  const asked: AdminRequest[] = [];
  const journaled: AdminRequest[] = [];
  const broken: unknown[] = [];
  const wrong: string[] = [];
  open = await openAdminServer({
    host: "127.0.0.1",
    port: 0,
    tls: { cert: tls.certPem, key: tls.keyPem },
    tokens: accessTokens(token),
    ask: (_user, given) => {
      (given.type === "journal-record" ? journaled : asked).push(given);
      return Promise.resolve(given.type === "journal-record" ? { type: "journal-recorded" } : answer(given));
    },
    join: (frame) => Promise.resolve(new Uint8Array([...frame].reverse())),
    ready: () => ({ ready: false, why: "the disk failed" }),
    metrics: () => Promise.resolve("vigo_test 1\n"),
    bootstrap: { url: () => "https://east:8443", tlsPin: () => tls.pin, agents: () => Promise.resolve([agentFile]) },
    web: webOptions(),
    onBroken: (error) => broken.push(error),
    onWrongToken: (source) => wrong.push(source),
    connectionsMax,
    version: "test",
    signatures: createStandInSignatures(1),
    policyFiles: policyFilesOf("/nonexistent"),
    readStacks: () => Promise.resolve(done(new Uint8Array(0))),
  });
  const url = `https://127.0.0.1:${open.port}`;
  const client: Served["client"] = (given = {}) =>
    new AdminClient({
      server: url,
      trust: { pin: given.pin ?? tls.pin },
      token: given.token ?? token,
      timeoutMs: waitTimeoutMs,
    });
  return { url, tls, asked, journaled, broken, wrong, client };
}

const refusal: Refusal = {
  code: "BOLT_UNKNOWN",
  message: "No bolt is called so.",
  value: "x",
  next: "vigocli spanner bolt list",
};
const refuseAll = (): AdminAnswer => ({ type: "refused", refusal, row: null });

function raw(
  url: string,
  options: {
    readonly method: string;
    readonly headers?: Record<string, string>;
    readonly localAddress?: string;
    readonly body?: Uint8Array | string;
  },
): Promise<{ readonly status: number; readonly body: string }> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { ...options, rejectUnauthorized: false, agent: false }, (response) => {
      let body = "";
      response.setEncoding("latin1").on("data", (text: string) => (body += text));
      response.on("end", () => resolve({ status: response.statusCode ?? 0, body }));
    });
    sent.on("error", reject);
    sent.end(options.body);
  });
}

test("AM-12 T49 wrong tokens wait ever longer, and the right one from the same address never does", async () => {
  const { url, wrong } = await serve(refuseAll);
  const ask = (given: string): ReturnType<typeof raw> =>
    raw(`${url}/metrics`, { method: "GET", headers: { authorization: `Bearer ${given}` } });
  const guesses = wrongTokenLimits.burst + 8;
  let answered = 0;
  for (let at = 0; at < guesses; at++) {
    void ask("wrong").then(
      ({ status }) => (answered += status === 401 ? 1 : guesses),
      () => "cut off when the server closes",
    );
  }
  await expect.poll(() => wrong.length).toBe(guesses);
  expect((await ask(token)).status).toBe(200);
  expect(answered).toBeLessThan(guesses);
});

test("AM-1 every route refuses the anonymous and the wrong token", async () => {
  const { url, asked } = await serve(refuseAll);
  const paths: (readonly [string, string])[] = Object.values(verbs).map(({ method, path }) => [
    method,
    `/api/v1${path}`,
  ]);
  paths.push(["GET", "/metrics"], ["GET", "/api/v1/openapi.json"]);
  for (const [at, [method, path]] of paths.entries()) {
    const localAddress = `127.0.1.${at}`;
    const target = `${url}${path.replace(/\{\w+\}/gu, "x")}`;
    for (const headers of [{}, { authorization: "Bearer wrong" }, { authorization: `Basic ${token}` }]) {
      const { status, body } = await raw(target, { method, headers, localAddress });
      expect({ path, status }).toEqual({ path, status: 401 });
      expect(body).toContain("UNAUTHORISED");
    }
  }
  expect(asked).toEqual([]);
  expect((await raw(`${url}/healthz`, { method: "GET" })).status).toBe(200);
  expect(await raw(`${url}/readyz`, { method: "GET" })).toMatchObject({ status: 503 });
});

test("AM-2 inputs are judged first; refusals keep code, sentence and next step", async () => {
  const { client, asked, url } = await serve(refuseAll);
  expect(await client().ask("invite", { ttl: "soon" })).toMatchObject({
    refusal: {
      code: "REQUEST_INVALID",
      message: expect.stringMatching(/^ttl: .*; allowed: 1m to 30d\.$/u) as string,
      value: "soon",
    },
  });
  for (const ttl of ["30s", "31d"]) {
    const { refusal: told } = expectAnswer(await client().ask("invite", { ttl }), "refused");
    expect(told.message).toContain("; allowed: 1m to 30d.");
  }
  expect(await client().ask("join", { code: "vigo1-garbage" })).toMatchObject({ refusal: { code: "BUNDLE_CORRUPT" } });
  expect(asked).toEqual([]);
  expect(await client().ask("bolt-show", { bolt: "x/../y" })).toMatchObject({ answer: "refused", refusal });
  expect(asked).toEqual([{ type: "bolt-show", bolt: "x/../y" }]);
  const headers = { authorization: `Bearer ${token}` };
  expect((await raw(`${url}/api/v1/spanner/bolts/x`, { method: "GET", headers })).status).toBe(404);
  const body = "{not json";
  const json = { ...headers, "content-type": "application/json" };
  expect((await raw(`${url}/api/v1/spanner/init`, { method: "POST", headers: json, body })).status).toBe(400);
});

test("the join port passes bounded frames on, unread", async () => {
  const { url } = await serve(refuseAll);
  const headers = { "content-type": "application/octet-stream" };
  const post = (body: Uint8Array | string, given: Record<string, string> = headers): ReturnType<typeof raw> =>
    raw(`${url}/api/v1/join`, { method: "POST", headers: given, body });
  expect(await post(Uint8Array.of(1, 2, 3))).toEqual({ status: 200, body: "\u0003\u0002\u0001" });
  expect((await post("{}", { "content-type": "application/json" })).status).toBe(415);
  expect((await post(new Uint8Array(70_000))).status).toBe(413);
});

test("AM-5 T8 a wrong pin is told and nothing is asked", async () => {
  const { client, asked } = await serve(refuseAll);
  const fooled = client({ pin: "f".repeat(64) });
  await expect(fooled.ask("init", {})).rejects.toMatchObject({ refusal: { code: "PIN_MISMATCH" } });
  expect(asked).toEqual([]);
});

test("AM-6 T60 the invite's text opens to its bundle; the recovery key is shown at init alone", async () => {
  const seed = new Uint8Array(32).fill(5);
  const bundle = {
    genesis: genesis as never,
    spannerId: "test",
    mint: "2".repeat(64) as never,
    minter: keyOf("east"),
    tokenKey: keyOf("token"),
    expiresMs: 5,
    pin: "3".repeat(64),
    addresses: ["https://east:8443"],
  };
  const { client } = await serve((given) => {
    if (given.type === "invite") {
      return { type: "invited", invite: null, bundle, tokenSeed: boxSecret("token key", seed), dryRun: false };
    }
    const recoverySeed = given.type === "init" && !given.dryRun ? boxSecret("recovery key", seed) : null;
    return {
      type: "founded",
      genesis: genesis as never,
      recoveryKey: keyOf("recovery"),
      recoverySeed,
      dryRun: false,
    };
  });
  const invited = await client().ask("invite", {});
  const code = invited.answer === "invited" ? (invited.code ?? "") : "";
  expect(decodeBundle(code)).toEqual({ ok: true, value: { bundle, tokenSeed: seed } });
  expect(await client().ask("init", {})).toMatchObject({ recoverySeed: "05".repeat(32) });
  expect(await client().ask("init", { dryRun: true })).toMatchObject({ recoverySeed: null });
});

test("an order whose answer has an internal field succeeds without that field, and the bug is reported once", async () => {
  const left = { type: "left", row: null, dryRun: false, seed: "secret" } as const;
  const { client, broken } = await serve(() => left);
  for (let times = 0; times < 2; times++)
    expect(await client().ask("leave", {})).toEqual({ answer: "left", row: null, dryRun: false });
  expect(broken.map(String)).toEqual([expect.stringContaining("the field seed was left out of the answer left")]);
});

interface Described {
  readonly operationId?: string;
  readonly summary?: string;
  readonly security?: unknown;
  readonly parameters?: readonly { readonly name: string; readonly in: string; readonly required: boolean }[];
  readonly requestBody?: unknown;
  readonly responses: Readonly<Record<string, object>>;
}

test("the OpenAPI document names every verb, with path, parameters, body, answer and the form of a refusal", async () => {
  const { client } = await serve(refuseAll);
  const text = await client().get("/api/v1/openapi.json");
  const { openapi, paths, components } = JSON.parse(text) as {
    readonly components: { readonly schemas: Readonly<Record<string, object>> };
    readonly openapi: string;
    readonly paths: Readonly<Record<string, Readonly<Record<string, Described>>>>;
  };
  expect(openapi).toBe("3.1.0");
  for (const name of Object.keys(verbs) as VerbName[]) {
    const { method, path, about } = verbs[name];
    const route = paths[`/api/v1${path}`]?.[method.toLowerCase()];
    expect(route).toMatchObject({ operationId: name, summary: about });
    const fields = Object.keys(verbs[name].input.shape);
    const told = (route?.parameters ?? []).map((one) => one.name);
    expect(told.sort()).toEqual(fields.filter((one) => method === "GET" || path.includes(`{${one}}`)).sort());
    for (const one of route?.parameters ?? []) expect(one.required).toBe(one.in === "path");
    expect(JSON.stringify(route?.responses["default"])).toContain("#/components/schemas/RefusedAnswer");
    expect(JSON.stringify(route?.responses["200"])).toMatch(/#\/components\/schemas\/\w+Answer/u);
  }
  const { schemas } = components;
  expect(JSON.stringify(schemas["Refusal"])).toContain("What to do next.");
  expect(schemas["EnvoysAnswer"]).toMatchObject({
    properties: { envoys: { items: { $ref: "#/components/schemas/Envoy" } } },
  });
  expect(schemas["Envoy"]).toMatchObject({ properties: { lastRunMs: { type: "number" }, lastRunAt: {} } });
  const targets = [...text.matchAll(/"\$ref":"([^"]*)"/gu)].map(([, target]) => target);
  expect(
    Object.keys(schemas)
      .map((name) => `#/components/schemas/${name}`)
      .sort(),
  ).toEqual([...new Set(targets)].sort());
  const body = paths["/api/v1/spanner/bolts/{bolt}/remove"]?.["post"]?.requestBody;
  expect(Object.keys(verbs.remove.input.shape).filter((one) => JSON.stringify(body).includes(`"${one}"`))).toEqual([
    "cut",
    "recoverySeed",
    "dryRun",
  ]);
  expect(paths["/healthz"]?.["get"]).toMatchObject({ security: [], summary: expect.stringMatching(/./u) as string });
});

test("AM-2 whatever a body, a path or a query is, it is judged, and refused in one form", async () => {
  const { url, asked } = await serve(refuseAll);
  const authorization = `Bearer ${token}`;
  const ask = async (method: string, path: string, type?: string, body?: string): Promise<string> => {
    const headers: Record<string, string> = { authorization, ...(type === undefined ? {} : { "content-type": type }) };
    const options = { method, headers, ...(body === undefined ? {} : { body }) };
    return (await raw(`${url}/api/v1/spanner/${path}`, options)).body;
  };
  const refusals = [
    await ask("POST", "init", "application/json", "[1]"),
    await ask("POST", "init", "text/plain", "dryRun"),
    await ask("POST", "init", "application/octet-stream", "ab"),
    await ask("POST", "init", "application/json", '{"drRun":true}'),
    await ask("POST", "bolts/x/remove", "application/json", '{"bolt":"y"}'),
    await ask("GET", "evidence?limit=0"),
    await ask("GET", "status?bolt=x"),
    await ask("GET", `bolts/${"x".repeat(254)}`),
    await ask("GET", `bolts/${"x".repeat(9_000)}`),
    await ask("GET", "bolts/%zz"),
  ];
  for (const text of refusals) expect(JSON.parse(text)).toMatchObject({ refusal: { code: "REQUEST_INVALID" } });
  expect(asked).toEqual([]);
  await ask("POST", "init");
  const hostname = `${"label-of-twenty-char.".repeat(10)}example.com`;
  await ask("GET", `routes/${hostname}`);
  expect(asked).toEqual([
    { type: "init", dryRun: false },
    { type: "route-explain", hostname },
  ]);
});

/** What a server says to bytes that came over TLS, until it closes. */
function bytesOver(url: string, bytes: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = tlsTo(url);
    let came = "";
    socket.setEncoding("latin1").on("data", (text: string) => (came += text));
    socket.on("close", () => resolve(came));
    socket.once("secureConnect", () => socket.end(bytes));
  });
}

function tlsTo(url: string): TLSSocket {
  const { hostname: host, port } = new URL(url);
  return connect({ host, port: Number(port), rejectUnauthorized: false }).on("error", () => undefined);
}

test("T45 what is no request, or too much of one, is told what is wrong with it", async () => {
  const { url, asked, broken } = await serve(refuseAll);
  const json = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const post = (body: string, headers: Record<string, string> = json): ReturnType<typeof raw> =>
    raw(`${url}/api/v1/spanner/invites`, { method: "POST", headers, body });
  const bad: readonly (readonly [string, Promise<{ readonly body: string }>])[] = [
    ["is not JSON", post("{ttl: 1h")],
    ["such as __proto__", post('{"__proto__": {}}')],
    ["body is empty", post("")],
    ["is larger", post(`"${"x".repeat(300_000)}"`)],
    ["content type must be", post("<x/>", { ...json, "content-type": "text/xml" })],
    ["must be a map", post("[[]]")],
    ["nested more than 32 deep", post(`{"ttl": ${"[".repeat(50_000)}${"]".repeat(50_000)}}`)],
    ["more than 10000 values", post(`{"ttl": [${"1,".repeat(10_000)}1]}`)],
    ["ttl: A duration is a number with its unit", post(JSON.stringify({ ttl: [`\\"${"[,".repeat(20_000)}\\`] }))],
    ["part of the address is too long", raw(`${url}/api/v1/spanner/bolts/${"x".repeat(9_000)}`, { method: "GET" })],
    ["invalid percent escape", raw(`${url}/api/v1/spanner/bolts/%ff`, { method: "GET" })],
    [
      "larger than 128 KiB",
      bytesOver(url, `GET / HTTP/1.1\r\nhost: x\r\nx: ${"x".repeat(131_100)}\r\n\r\n`).then(bodyOf),
    ],
    ["no HTTP request", bytesOver(url, "\u0000\u0001 not a request\r\n\r\n").then(bodyOf)],
  ];
  for (const [sentence, answer] of bad) {
    const { body } = await answer;
    expect(body).toContain(sentence);
    const { answer: kind, refusal: told } = JSON.parse(body) as { answer: string; refusal: Refusal };
    expect({ kind, code: told.code }).toEqual({ kind: "refused", code: "REQUEST_INVALID" });
    expect(told.next).toMatch(/\S/u);
  }
  expect({ asked, broken }).toEqual({ asked: [], broken: [] });
});

const bodyOf = (text: string): { readonly body: string } => ({ body: text.slice(text.indexOf("\r\n\r\n") + 4) });

test("what breaks is told to the log, and nothing of it to the caller", async () => {
  const { client, broken } = await serve(() => {
    throw new Error("a secret detail");
  });
  const answer = await client().ask("status", {});
  expect(answer).toMatchObject({ refusal: { code: "INTERNAL", next: "see its log" } });
  expect(JSON.stringify(answer)).not.toContain("detail");
  expect(broken).toMatchObject([{ message: "a secret detail" }]);
});

test("SV-18 T45 connections above the bound are closed unread, and places come free again", async () => {
  const { url } = await serve(refuseAll, 4);
  const held = Array.from({ length: 4 }, () => tlsTo(url));
  await Promise.all(held.map((socket) => once(socket, "secureConnect")));
  const ask = (): ReturnType<typeof raw> => raw(`${url}/healthz`, { method: "GET" });
  await expect(ask()).rejects.toThrow();
  for (const socket of held) socket.destroy();
  await eventually(
    () =>
      ask()
        .then(({ status }) => status === 200)
        .catch(() => false),
    waitTimeoutMs,
    () => "no place came free",
  );
});

test("SV-6 T45 T54 a server closes although somebody is connected and says nothing", async () => {
  const { url } = await serve(refuseAll);
  const silent = connectPlain({ host: "127.0.0.1", port: Number(new URL(url).port) });
  silent.on("error", () => undefined);
  const idle = tlsTo(url);
  await Promise.all([once(silent, "connect"), once(idle, "secureConnect")]);
  const cut = Promise.all([once(silent, "close"), once(idle, "close")]);
  await open?.close();
  await cut;
  open = null;
});

test("AM-11 AM-1 the script of bootstrap is open to all, names pin and hash, and sh can read it", async () => {
  const { url } = await serve(() => ({ type: "left", row: null, dryRun: false }));
  const script = await raw(`${url}/bootstrap`, { method: "GET" });
  expect(script.status).toBe(200);
  expect(script.body).toContain(
    "https://east:8443/bootstrap | (echo vigo_token=TEXT; grep '^' || echo exit 1) | sh -s -- --token-piped",
  );
  expect(script.body).toContain(agentFile.sha256);
  expect(script.body).not.toContain(token);
  expect(spawnSync("sh", ["-n"], { input: script.body }).status).toBe(0);
  const agent = await raw(`${url}/bootstrap/agent.tgz`, { method: "GET" });
  expect({ status: agent.status, body: agent.body }).toEqual({ status: 200, body: "\u0001\u0002\u0003" });
});

test("a page of removals that is invalid gets a journal entry, although a valid one has only those of its machines", async () => {
  const { client, journaled } = await serve(() => ({ type: "journal-recorded" }));
  expect(await client().ask("envoys-remove", { envoys: ["all"] })).toMatchObject({ answer: "refused" });
  expect(JSON.stringify(journaled)).toMatch(/envoys-remove.*REQUEST_INVALID/u);
});
