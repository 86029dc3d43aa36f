/** What the server asks of an order that comes from a browser, whatever its page does. */
import { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import { allows, roles } from "../../../../../src/core/protocol/access.ts";
import type { AdminRequest } from "../../../../../src/core/protocol/admin.ts";
import { emptyPushReport } from "../../../../../src/core/protocol/push.ts";
import { verbs, type AnswerJson } from "../../../../../src/programs/admin-api/verbs.ts";
import { isPageOrder, recentSignInMs } from "../../../../../src/programs/admin-api/web/page-orders.ts";
import { planLimits } from "../../../../../src/programs/admin-api/web/web-plans.ts";
import { webOptions } from "../../../../support/web-options.ts";
import { askerOf, own, serveWeb, signedIn, tokenFor } from "../../../../support/web-server.ts";

const push = "/envoys/push";
const dry = { dryRun: true };

/** Its bolt answers all as a push, to one more envoy after each. */
async function browser() {
  const world = { nowMs: 1, done: 0 };
  const server = await serveWeb(
    (request) => {
      if (["push", "takeover", "token-create"].includes(request.type) && "dryRun" in request && !request.dryRun)
        world.done++;
      const report = { ...emptyPushReport, counts: { ...emptyPushReport.counts, queued: world.done } };
      return { type: "pushed", report, missing: [], dryRun: false };
    },
    { web: webOptions(() => world.nowMs++) },
  );
  const headers = { ...own, origin: `https://127.0.0.1:${server.port}`, "vigo-plan": randomUUID(), cookie: "" };
  const signIn = async (token?: string): Promise<void> => void (headers.cookie = await signedIn(server, token));
  await signIn();
  const post = async (path: string, body: object = {}, sent: Record<string, string> = headers): Promise<string> => {
    const answer = JSON.parse((await server.ask("POST", `/api/v1${path}`, sent, body)).body) as AnswerJson;
    return answer.answer === "refused" ? answer.refusal.code : "ok";
  };
  return { world, server, headers, signIn, post };
}

test("OR-1 T39 an order needs the cookie, the origin and the header of a page", async () => {
  const { server, headers, post } = await browser();
  const lacking = ["cookie", "origin", "vigo-page"].map((name) =>
    Object.fromEntries(Object.entries(headers).filter(([one]) => one !== name)),
  );
  const foreign = [{ origin: "https://other.example" }, { origin: "null" }, { "sec-fetch-site": "same-site" }];
  for (const sent of [...lacking, ...foreign.map((one) => ({ ...headers, ...one }))])
    expect(await post(push, dry, sent)).toBe("UNAUTHORISED");
  expect(await post(push, dry)).toBe("ok");
  const port = await server.openPages();
  const apart = await askerOf(port)("POST", `/api/v1${push}`, { ...headers, origin: `https://127.0.0.1:${port}` }, {});
  expect(apart.status).toBe(200);
});

test("OR-1 each role gives the orders of pages that it allows, and a session no others", async () => {
  const { server, signIn, post } = await browser();
  for (const role of roles) {
    await signIn(tokenFor(server, role));
    for (const [name, verb] of Object.entries(verbs).filter(([, { method }]) => method === "POST")) {
      const code = await post(verb.path.replace(/\{\w+\}/gu, "x"), { unknown: true });
      const ofRole = allows(role, verb.role) ? "REQUEST_INVALID" : "FORBIDDEN";
      expect({ role, name, code }).toEqual({
        role,
        name,
        code: role !== "metrics" && isPageOrder(name) ? ofRole : "UNAUTHORISED",
      });
    }
  }
});

test("an order without a preview, with another input, or after a long time is refused", async () => {
  const { world, signIn, post } = await browser();
  expect(await post(push)).toBe("PLAN_UNKNOWN");
  await post(push, dry);
  expect(await post(push, { pattern: "*" })).toBe("PLAN_UNKNOWN");
  world.nowMs += planLimits.keptMs;
  await signIn();
  expect(await post(push)).toBe("PLAN_UNKNOWN");
  expect(world.done).toBe(0);
});

test("OR-3 of two orders at once, the one whose preview is no longer true does nothing", async () => {
  const { world, headers, post } = await browser();
  const both = [headers, { ...headers, "vigo-plan": randomUUID() }];
  for (const sent of both) await post(push, dry, sent);
  const codes = await Promise.all(both.map((sent) => post(push, {}, sent)));
  expect(codes.sort()).toEqual(["PLAN_CHANGED", "ok"]);
  expect(world.done).toBe(1);
});

test.each([
  ["/spanner/bolts/west/takeover", {}, 0],
  ["/envoys/tokens", { pattern: "web1" }, recentSignInMs],
])("OR-4 %s needs a new sign-in", async (path, input, ageMs) => {
  const { world, signIn, post } = await browser();
  world.nowMs += ageMs;
  await post(path, { ...input, ...dry });
  expect(await post(path, input)).toBe("SIGN_IN_AGAIN");
  expect(world.done).toBe(0);
  await signIn();
  expect(await post(path, input)).toBe("ok");
  expect(world.done).toBe(1);
});

test("OR-5 the same order again gets the first answer, and only for who gave it", async () => {
  const { world, server, signIn, post } = await browser();
  await post(push, dry);
  expect(await Promise.all([post(push), post(push)])).toEqual(["ok", "ok"]);
  await post(push, dry);
  expect(await post(push)).toBe("ok");
  expect(world.done).toBe(1);
  await signIn(tokenFor(server, "owner"));
  expect(await post(push)).toBe("PLAN_UNKNOWN");
});

test("OR-3 a rollback names the compared policies, so the bolt refuses it after another publish", async () => {
  const asked: AdminRequest[] = [];
  const preview = { after: "live", texts: [], elsewhere: null, lacking: [] };
  const version = { version: 3, row: null, tree: "old", isNew: true, unseen: null };
  const server = await serveWeb((request) => {
    asked.push(request);
    return { type: "published", ...version, changes: [], more: 0, preview, ...dry };
  });
  const cookie = await signedIn(server);
  const origin = `https://127.0.0.1:${server.port}`;
  const headers = { ...own, cookie, origin, "vigo-plan": randomUUID() };
  for (const dryRun of [true, false])
    await server.ask("POST", "/api/v1/config/rollback", headers, { version: "1", dryRun });
  expect(asked.at(-1)).toMatchObject({ dryRun: false, tree: "old", after: "live" });
});
