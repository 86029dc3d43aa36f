/** What follows from the declarations of the verbs: the fields that leave, the clients' types, and their routes. */
import { readFileSync } from "node:fs";
import { expect, expectTypeOf, test } from "vitest";
import { z } from "zod";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import { fieldNamesOf, keepNamed, type Misfit } from "../../../../src/programs/admin-api/named-fields.ts";
import { routesSource } from "../../../../src/programs/admin-api/routes-source.ts";
import { answersOf, type CoreAnswer, type Verb } from "../../../../src/programs/admin-api/verb.ts";
import { answerJson, verbs, type VerbAnswer } from "../../../../src/programs/admin-api/verbs.ts";
import type { RefusedJson } from "../../../../src/programs/admin-api/verbs/refusal.ts";
import { boltReport, statusReport } from "../../../support/cli-world.ts";

function kept(schema: z.ZodType, value: unknown): { readonly text: string; readonly unnamed: readonly string[] } {
  const unnamed: string[] = [];
  const text = JSON.stringify(keepNamed(value, fieldNamesOf(schema), (field) => unnamed.push(field)));
  return { text, unnamed };
}

test("an internal field of a core's answer is left out and reported, at any depth", () => {
  const bolt = { ...boltReport(), socket: 7 };
  const answer = { type: "status", status: statusReport({ bolts: [bolt] }), seed: "secret" } as const;
  const unnamed: string[] = [];
  const json = answerJson(answer, (field) => unnamed.push(field));
  expect(JSON.stringify(json)).toBe(
    JSON.stringify({ answer: "status", status: statusReport({ bolts: [boltReport()] }) }),
  );
  expect(unnamed).toEqual(["socket", "seed"]);
});

test("a schema whose fields cannot be seen is refused, because its object would leave empty", () => {
  const part = z.object({ a: z.number() });
  for (const hiding of [z.tuple([part]), z.lazy(() => part), part.and(part), part.transform((same) => same)]) {
    expect(() => fieldNamesOf(z.object({ hiding }))).toThrow("cannot use a schema of the type");
  }
});

test("a key of a record stays a key, whatever it is called", () => {
  const text = '{"__proto__":{"a":1}}';
  expect(kept(z.record(z.string(), z.object({ a: z.number() })), JSON.parse(text))).toEqual({ text, unnamed: [] });
});

test("an answer of the core that no verb declares gives only its kind", () => {
  const answer: AdminAnswer = { type: "reconfigured", claimed: true, dryRun: false };
  expect(answerJson(answer)).toEqual({ answer: "reconfigured" });
});

test("fields keep the order of the answer, and bytes become hex", () => {
  const schema = z.object({
    a: z.string(),
    b: z
      .array(z.object({ c: z.string() }))
      .nullable()
      .exactOptional(),
  });
  expect(kept(schema, { b: [{ c: new Uint8Array([1, 255]) }], a: "x" }).text).toBe('{"b":[{"c":"01ff"}],"a":"x"}');
});

test("a record keeps any key, and a union the fields of all its options", () => {
  const option = z.union([z.object({ a: z.object({ x: z.number() }) }), z.object({ a: z.object({ y: z.number() }) })]);
  const value = { one: { a: { x: 1 } }, constructor: { a: { y: 2, z: 3 } } };
  expect(kept(z.record(z.string(), option), value)).toEqual({
    text: '{"one":{"a":{"x":1}},"constructor":{"a":{"y":2}}}',
    unnamed: ["z"],
  });
});

test("a value that surprises its schema is passed on, but an object in its place shows nothing", () => {
  const schema = z.object({ state: z.enum(["old"]), count: z.number(), lacking: z.string(), text: z.string() });
  expect(kept(schema, { state: "new", count: null, text: { seed: "secret" } })).toEqual({
    text: '{"state":"new","count":null,"text":{}}',
    unnamed: ["seed"],
  });
});

test("the compiler names a field that a schema would drop, also an optional one in a rare branch", () => {
  type Json = { readonly rows: readonly { readonly id: string }[] | null };
  expectTypeOf<Misfit<{ rows: { id: Uint8Array }[] }, Json>>().toBeNever();
  expectTypeOf<
    Misfit<{ rows: null } | { rows: { id: string; rare?: number }[] }, Json>
  >().toEqualTypeOf<"the schema does not name .rows.rare">();
  expectTypeOf<Misfit<{ rows: { id: number }[] }, Json>>().not.toBeNever();
  expectTypeOf<VerbAnswer<"token-list">["answer"]>().toEqualTypeOf<"vouchers">();
});

test("the schema of a refusal names every field of every kind of row", () => {
  expectTypeOf<Misfit<CoreAnswer<"refused">["row"], RefusedJson["row"]>>().toBeNever();
});

test("verbs that answer with one kind share its schema and its mapping, and no two share a route", () => {
  const all = Object.values<Verb>(verbs);
  const schemas = new Set(all.flatMap(answersOf));
  expect(new Set([...schemas].map(({ shape }) => shape.answer.value)).size).toBe(schemas.size);
  for (const schema of schemas) {
    const users = all.filter((verb) => answersOf(verb).includes(schema));
    expect(new Set(users.map((verb) => "request" in verb && verb.json)).size).toBe(1);
  }
  expect(new Set(all.map(({ route }) => route)).size).toBe(all.length);
});

test("gen/routes.ts is what `npm run generate` would write", () => {
  expect(readFileSync("src/programs/admin-api/gen/routes.ts", "utf8")).toBe(routesSource());
});
