/**
 * The OpenAPI document. @fastify/swagger describes the routes and their inputs; this file adds their answers.
 * Those of the verbs are components, with their shared parts as components of their own.
 */
import swagger from "@fastify/swagger";
import type { FastifyInstance } from "fastify";
import { jsonSchemaTransform } from "fastify-type-provider-zod";
import { z } from "zod";
import { textFieldOf } from "../../adapters/terminal/moments.ts";
import { otherAnswers, type OtherAnswer } from "./other-answers.ts";
import { answersOf, type AnswerSchema, type Verb } from "./verb.ts";
import { verbs } from "./verbs.ts";
import { refusedSchema } from "./verbs/refusal.ts";

const components = "#/components/schemas/";

/** Call it before adding routes: `app.swagger()` describes the later ones, OpenAPI 3.1. */
export async function describeRoutes(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: "3.1.0",
      info: { title: "Vigo Spanner", version },
      components: { securitySchemes: { token: { type: "http", scheme: "bearer" } } },
      security: [{ token: [] }],
    },
    transform: jsonSchemaTransform,
    // It runs when the document is first asked for, so the start of the server does not pay for it.
    transformObject: (made) => ("openapiObject" in made ? withAnswers(made.openapiObject) : made.swaggerObject),
  });
}

type Method = "get" | "head" | "post";

interface Document {
  readonly paths?: Readonly<
    Record<string, Readonly<Partial<Record<Method, { readonly operationId?: string }>>> | undefined>
  >;
  readonly components?: object;
}

function withAnswers<Given extends Document>(document: Given): Given {
  const refusal = jsonResponse("A refusal with its code.", [refusedSchema]);
  const paths = { ...document.paths };
  const add = (path: string, method: Method, fields: object): void => {
    paths[path] = { ...paths[path], [method]: { ...paths[path]?.[method], ...fields } };
  };
  for (const verb of Object.values<Verb>(verbs)) {
    const responses = { 200: jsonResponse("The answer.", answersOf(verb)), default: refusal };
    add(`/api/v1${verb.path}`, verb.method === "GET" ? "get" : "post", { responses });
  }
  for (const [path, operations = {}] of Object.entries(paths))
    for (const method of ["get", "head", "post"] as const) {
      const id = operations[method]?.operationId ?? "";
      const answer = otherAnswers[id];
      if (answer === undefined) continue;
      const statuses = [200, ...(answer.also ?? [])].map((status) => [status, bodyOf("The answer.", answer)] as const);
      const operationId = method === "head" ? `${id}-head` : id;
      add(path, method, { operationId, responses: { ...Object.fromEntries(statuses), default: refusal } });
    }
  const frame = { type: "application/octet-stream", schema: null };
  const about =
    "A Frame of spanner.proto with the proof of an invite. The answer is a Frame with a page of the admission, or a refusal.";
  add("/api/v1/join", "post", { requestBody: { required: true, ...bodyOf(about, frame) } });
  return { ...document, paths, components: { ...document.components, schemas: answerComponents() } };
}

function bodyOf(description: string, { type, schema }: OtherAnswer): object {
  const { $schema: _, ...described } =
    schema === null ? { $schema: "", type: "string", format: "binary" } : z.toJSONSchema(schema, { io: "input" });
  return { description, content: { [type]: { schema: described } } };
}

function jsonResponse(description: string, answers: readonly AnswerSchema[]): object {
  const oneOf = answers.map((answer) => ({ $ref: components + componentName(answer) }));
  return { description, content: { "application/json": { schema: oneOf.length === 1 ? oneOf[0] : { oneOf } } } };
}

/** `RunFailuresAnswer` for the kind `run-failures`. */
function componentName({ shape }: AnswerSchema): string {
  return `${shape.answer.value.replace(/(?:^|-)(\w)/gu, (_whole, letter: string) => letter.toUpperCase())}Answer`;
}

/** Every answer, and every part that has an `id`. */
function answerComponents(): object {
  const answers = [...Object.values<Verb>(verbs).flatMap(answersOf), refusedSchema];
  const all = z.object(Object.fromEntries(answers.map((answer) => [componentName(answer), answer])));
  // Described as an input, an object allows further fields, so that a generated client accepts a newer server.
  const { properties, $defs } = z.toJSONSchema(all, {
    io: "input",
    override: ({ jsonSchema }) => addMomentTexts(jsonSchema),
  });
  return JSON.parse(JSON.stringify({ ...properties, ...$defs }).replaceAll('"#/$defs/', `"${components}`)) as object;
}

/** The server sends each moment in RFC 3339 too, beside its milliseconds. */
function addMomentTexts({ properties }: z.core.JSONSchema.BaseSchema): void {
  if (properties === undefined) return;
  for (const beside of Object.keys(properties).flatMap((field) => textFieldOf(field) ?? []))
    properties[beside] ??= { anyOf: [{ type: "string", format: "date-time" }, { type: "null" }] };
}
