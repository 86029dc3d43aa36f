/** What clients of HTTP and readers of the OpenAPI document may count on. */
import { expect, test } from "vitest";
import { otherAnswers } from "../../../../../src/programs/admin-api/other-answers.ts";
import { serveWeb, token } from "../../../../support/web-server.ts";

const headers = { authorization: `bearer ${token}` };

test("AM-1 a 401 says how to authenticate", async () => {
  const { ask } = await serveWeb();
  expect(await ask("GET", "/metrics")).toMatchObject({
    status: 401,
    headers: { "www-authenticate": 'Bearer realm="vigo"' },
  });
});

test("the longest described question is taken, the join port is described, moments have texts", async () => {
  const { ask } = await serveWeb();
  const longest = await ask("GET", `/api/v1/envoys?at=${"a".repeat(60_000)}&cursor=${"a".repeat(40_000)}`, headers);
  expect(longest.status).toBe(200);
  expect((await ask("GET", "/api/v1/spanner/status", headers)).body).toContain('"expiresAt":null');
  const frame = { content: { "application/octet-stream": {} } };
  expect(JSON.parse((await ask("GET", "/api/v1/openapi.json", headers)).body)).toMatchObject({
    paths: { "/api/v1/join": { post: { requestBody: frame, responses: { 200: frame } } } },
  });
});

test("every operation has an id of its own, a described answer and a described refusal", async () => {
  const { ask } = await serveWeb();
  type Operation = { operationId?: string; responses: Record<string, { content?: object }> };
  const { paths } = JSON.parse((await ask("GET", "/api/v1/openapi.json", headers)).body) as {
    paths: Record<string, Record<string, Operation>>;
  };
  const all = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ name: `${method} ${path}`, ...operation })),
  );
  const bare = all.filter(({ responses }) => !responses["200"]?.content || !responses["default"]?.content);
  expect(bare.map(({ name }) => name)).toEqual([]);
  expect(new Set(all.flatMap(({ operationId }) => operationId ?? [])).size).toBe(all.length);
});

test.each([
  ["health", "/healthz"],
  ["readiness", "/readyz"],
])("the answer of %s is as described", async (id, path) => {
  const { body } = await (await serveWeb()).ask("GET", path, headers);
  expect(otherAnswers[id]?.schema?.safeParse(JSON.parse(body))).toMatchObject({ success: true });
});
