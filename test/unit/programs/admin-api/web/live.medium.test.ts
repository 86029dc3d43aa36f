/** Live pages at a real TLS socket: questions that are followed, who may open one, and how much is taken. */
import { request } from "node:https";
import type { Duplex } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import type { AdminAnswer } from "../../../../../src/core/protocol/admin.ts";
import { applyChange, type Change, type Json } from "../../../../../src/programs/admin-api/web/changes.ts";
import { liveLimits } from "../../../../../src/programs/admin-api/web/web-live.ts";
import { statusReport } from "../../../../support/cli-world.ts";
import { webFiles } from "../../../../support/web-options.ts";
import { askerOf, own, serveWeb, signedIn, token, tokenFor, type WebServer } from "../../../../support/web-server.ts";

interface News {
  readonly of?: number;
  readonly answer?: Json;
  readonly change?: Change;
  readonly checked?: Readonly<Record<string, number>>;
}

interface Page {
  readonly news: News[];
  readonly send: (message: object | string) => void;
  /** The code it was closed with. */
  readonly closed: Promise<number>;
  readonly pause: () => void;
  readonly resume: () => void;
}

/** Opens a socket; rejects with the status of a refusal. */
function open(
  { port }: WebServer,
  headers: Record<string, string>,
  path = "/api/v1/web/live",
  origin = `https://127.0.0.1:${port}`,
): Promise<Page> {
  const socket = new WebSocket(`wss://127.0.0.1:${port}${path}`, {
    headers,
    rejectUnauthorized: false,
    perMessageDeflate: false,
    ...(origin === "" ? {} : { origin }),
  });
  onTestFinished(() => socket.terminate());
  const news: News[] = [];
  socket.on("message", (data: Buffer) => news.push(JSON.parse(data.toString()) as News));
  const closed = new Promise<number>((resolve) => socket.on("close", resolve));
  return new Promise((resolve, reject) => {
    socket.on("unexpected-response", (_request, { statusCode }) => reject(new Error(String(statusCode))));
    socket.on("error", reject);
    socket.on("open", () => {
      const send = (message: object | string): void =>
        socket.send(typeof message === "string" ? message : JSON.stringify(message));
      resolve({ news, send, closed, pause: () => socket.pause(), resume: () => socket.resume() });
    });
  });
}

/** What a page holds after all it was told of this question. */
function heldOf({ news }: Page, id: number): Json {
  return news
    .filter(({ of }) => of === id)
    .reduce<Json>(
      (held, { answer, change }) => (change === undefined ? (answer ?? null) : applyChange(held, change)),
      null,
    );
}

test("a page is told an answer as REST gives it, and then only what changed", async () => {
  let rows = 1;
  let ageMs = 1_000;
  const from = performance.now();
  const server = await serveWeb((): AdminAnswer => {
    const status = statusReport();
    const [first, ...others] = status.bolts;
    if (first === undefined) return expect.fail("a status without bolts");
    const bolts = [{ ...first, ageMs: ageMs + performance.now() - from }, ...others];
    return { type: "status", status: { ...status, rows, bolts } };
  });
  const cookie = await signedIn(server);
  const page = await open(server, { cookie });
  page.send({ follow: 1, address: "/spanner/status" });
  page.send({ follow: 2, address: "/envoys?limit=0" });
  page.send({ follow: 3, address: "/spanner/none" });
  await expect.poll(() => page.news.length).toBe(3);
  for (const [id, address] of [
    [2, "/envoys?limit=0"],
    [3, "/spanner/none"],
  ] as const) {
    expect(heldOf(page, id)).toEqual(
      JSON.parse((await server.ask("GET", `/api/v1${address}`, { ...own, cookie })).body),
    );
  }
  const asked = server.orders.length;
  await expect.poll(() => server.orders.length).toBeGreaterThan(asked + 1);
  expect(page.news.filter(({ of }) => of === 1)).toHaveLength(1);
  rows = 2;
  await expect
    .poll(() => page.news.at(-1))
    .toMatchObject({ of: 1, change: { fields: { status: { fields: { rows: { to: 2 } } } } } });
  expect(Object.keys(page.news.at(-1)?.change ?? {})).toEqual(["fields"]);
  ageMs -= 100_000;
  await expect.poll(() => JSON.stringify(page.news.at(-1)?.change)).toContain('"ageMs"');
});

test("equal questions of several pages are asked once for all of them, and not when nobody follows", async () => {
  const server = await serveWeb();
  const cookie = await signedIn(server);
  const pages = await Promise.all([1, 2, 3, 4, 5].map(() => open(server, { cookie })));
  for (const page of pages) page.send({ follow: 1, address: "/spanner/status" });
  await expect.poll(() => pages.filter(({ news }) => news.length > 0).length).toBe(pages.length);
  expect(server.orders.length).toBeLessThan(pages.length);
  for (const page of pages) page.send({ leave: 1 });
  const [first] = pages;
  first?.send({ follow: 2, address: "/spanner/identity" });
  await expect.poll(() => server.orders.filter((type) => type === "identity").length).toBeGreaterThan(2);
  expect(server.orders.slice(-2)).toEqual(["identity", "identity"]);
});

test("AM-19 T39 T40 only a page of this server with a session opens a socket, which ends with it", async () => {
  const server = await serveWeb();
  const cookie = await signedIn(server);
  const live = "/api/v1/web/live";
  await expect(open(server, {})).rejects.toThrow("401");
  await expect(open(server, { cookie: "__Host-vigo-ea57ea57ea57=guessed" })).rejects.toThrow("401");
  await expect(open(server, { cookie }, live, "")).rejects.toThrow("403");
  await expect(open(server, { cookie }, live, "https://evil.example.com")).rejects.toThrow("403");
  await expect(open(server, { cookie, "sec-fetch-site": "cross-site" })).rejects.toThrow("403");
  const host = "evil.example.com";
  await expect(open(server, { cookie, host }, live, `https://${host}`)).rejects.toThrow("403");
  await expect(open(server, { cookie }, "/api/v1/spanner/status")).rejects.toThrow("404");
  const page = await open(server, { cookie });
  page.send({ follow: 1, address: "/spanner/status" });
  await expect.poll(() => page.news.filter(({ checked }) => checked !== undefined).length).toBeGreaterThan(1);
  await server.ask("DELETE", "/api/v1/web/session", { ...own, cookie });
  expect(await page.closed).toBe(4_401);
});

test("AM-102 T45 sockets, questions and messages are bounded, and orders are no questions", async () => {
  const server = await serveWeb(undefined, { connectionsMax: 8 });
  const cookie = await signedIn(server);
  const follow = (id: number): object => ({ follow: id, address: "/spanner/status" });
  const misuses: readonly ((page: Page) => void)[] = [
    ({ send }) => Array.from({ length: liveLimits.questions + 1 }, (_, id) => send(follow(id))),
    ({ send }) => [follow(1), follow(1)].forEach(send),
    ({ send }) => send("{"),
    ({ send }) => send({ order: "/spanner/init" }),
  ];
  for (const misuse of misuses) {
    const page = await open(server, { cookie });
    misuse(page);
    expect(await page.closed).toBe(1_008);
  }
  const long = await open(server, { cookie });
  long.send({ follow: 1, address: `/${"a".repeat(liveLimits.messageBytes)}` });
  expect([1_006, 1_009]).toContain(await long.closed);
  const pages = [await open(server, { cookie }), await open(server, { cookie })];
  await expect(open(server, { cookie })).rejects.toThrow("503");
  pages[0]?.send({ follow: 1, address: "/spanner/init" });
  await expect.poll(() => pages[0]?.news[0]).toMatchObject({ answer: { refusal: { code: "NOT_FOUND" } } });
  expect(server.orders).not.toContain("init");
});

/** A socket without a client that knows its frames. */
function openRaw({ port }: WebServer, cookie: string, version = "13"): Promise<Duplex | null> {
  const upgrade = { connection: "upgrade", upgrade: "websocket", "sec-websocket-version": version };
  const key = { "sec-websocket-key": Buffer.alloc(16).toString("base64"), origin: `https://127.0.0.1:${port}` };
  const headers = { cookie, ...upgrade, ...key };
  const path = "/api/v1/web/live";
  const sent = request({ host: "127.0.0.1", port, path, headers, rejectUnauthorized: false, agent: false });
  return new Promise((resolve) => {
    sent.on("upgrade", (_response, socket) => resolve(socket.on("error", () => undefined)));
    sent.on("response", () => resolve(null));
    sent.on("error", () => resolve(null));
    sent.end();
  });
}

test("T45 bytes that are no frame end their own socket and no other", async () => {
  const server = await serveWeb();
  const cookie = await signedIn(server);
  const page = await open(server, { cookie });
  const nonsense = {
    "not masked": [0x81, 0x01, 0x7b],
    "an unknown kind": [0x83, 0x80, 0, 0, 0, 0],
    "not UTF-8": [0x81, 0x81, 0, 0, 0, 0, 0xff],
    "longer than any message": [0x81, 0xff, 0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0],
    "the end of nothing": [0x80, 0x80, 0, 0, 0, 0],
    "another protocol": [...Buffer.from("GET / HTTP/1.1\r\n\r\n")],
  };
  for (const [what, bytes] of Object.entries(nonsense)) {
    const socket = await openRaw(server, cookie);
    if (socket === null) return expect.fail(`no socket for ${what}`);
    const isClosed = new Promise((resolve) => socket.on("close", resolve));
    socket.resume().write(Buffer.from(bytes));
    await isClosed;
  }
  expect(await openRaw(server, cookie, "7")).toBeNull();
  page.send({ follow: 1, address: "/spanner/status" });
  await expect.poll(() => page.news.filter(({ of }) => of === 1)).toHaveLength(1);
});

test("what a page says after its misuse is asked of nobody", async () => {
  const server = await serveWeb();
  const page = await open(server, { cookie: await signedIn(server) });
  page.send("{");
  for (let id = 1; id < 9; id++) page.send({ follow: id, address: "/spanner/identity" });
  expect(await page.closed).toBe(1_008);
  expect(server.orders).toEqual([]);
});

test("open pages at an address of their own leave connections for others to load", async () => {
  const place = { at: "apart", files: webFiles } as const;
  const server = await serveWeb(undefined, { connectionsMax: 16, web: { place } });
  const port = await server.openPages();
  const apart = { ...server, port, ask: askerOf(port) };
  const cookie = await signedIn(apart);
  await Promise.all([open(apart, { cookie }), open(apart, { cookie })]);
  await expect(open(apart, { cookie })).rejects.toThrow("503");
  expect((await apart.ask("GET", "/")).status).toBe(200);
});

test("a server that closes tells its pages", async () => {
  const server = await serveWeb();
  const page = await open(server, { cookie: await signedIn(server) });
  await server.close();
  expect(await page.closed).toBe(1_001);
});

test("a page that takes nothing for a while is brought up to date in one step", async () => {
  let rows = 0;
  const phaseWhy = "more than a connection holds ".repeat(500_000);
  const server = await serveWeb(() => ({ type: "status", status: { ...statusReport(), rows: ++rows, phaseWhy } }));
  const page = await open(server, { cookie: await signedIn(server) });
  page.pause();
  page.send({ follow: 1, address: "/spanner/status" });
  await expect.poll(() => rows).toBeGreaterThan(3);
  page.resume();
  const changes = (): News[] => page.news.filter(({ change }) => change !== undefined);
  await expect.poll(() => changes().length).toBeGreaterThan(0);
  const { status } = heldOf({ ...page, news: page.news.filter(({ of }) => of === 1).slice(0, 2) }, 1) as {
    status: { rows: number };
  };
  expect(status.rows).toBeGreaterThan(3);
});

test("a page is told nothing of a change that was undone before its turn came", async () => {
  // The long text makes it rest for three seconds.
  const long = "x".repeat(3 * liveLimits.bytesPerS);
  const whys = ["first", long, "undone", long, long, long];
  const server = await serveWeb(() => ({
    type: "status",
    status: { ...statusReport(), bolts: [], phaseWhy: whys.shift() ?? "last" },
  }));
  const page = await open(server, { cookie: await signedIn(server) });
  page.send({ follow: 1, address: "/spanner/status" });
  await expect.poll(() => JSON.stringify(page.news)).toContain('"last"');
  expect(heldOf(page, 1)).toMatchObject({ status: { phaseWhy: "last" } });
});

test("AC-2 AC-5 T44 a page is not told the answer of another role; its socket ends with its token", async () => {
  const server = await serveWeb();
  const cookie = await signedIn(server, tokenFor(server, "viewer"));
  const owner = await open(server, { cookie: await signedIn(server) });
  const viewer = await open(server, { cookie });
  for (const page of [owner, viewer]) {
    page.send({ follow: 1, address: "/runs/failures" });
    await expect.poll(() => heldOf(page, 1)).not.toBeNull();
  }
  expect(heldOf(owner, 1)).toMatchObject({ answer: "status" });
  expect(heldOf(viewer, 1)).toMatchObject({ refusal: { code: "FORBIDDEN" } });
  expect(server.entries.map(({ verb }) => verb)).toEqual(["sign-in", "sign-in"]);
  await server.ask("POST", "/api/v1/auth/tokens/viewer/revoke", { authorization: `Bearer ${token}` }, {});
  expect(await viewer.closed).toBe(4_401);
  expect((await server.ask("GET", "/api/v1/spanner/status", { ...own, cookie })).status).toBe(401);
});
