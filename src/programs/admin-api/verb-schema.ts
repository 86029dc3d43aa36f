/**
 * The schemas of routes: they check the inputs, and @fastify/swagger makes the OpenAPI document of them (AM-2, AM-7).
 */
import swagger from "@fastify/swagger";
import type { FastifyInstance, FastifySchema } from "fastify";
import { jsonSchemaTransform } from "fastify-type-provider-zod";
import { z } from "zod";
import { validateValue, type PathComplaint } from "../../adapters/yaml/complaints.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { apiDescription } from "./http/http-errors.ts";
import { inputs, verbs, type VerbName } from "./verbs.ts";

/** Carries a refusal through fastify's validation. */
export class InputRefused extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.message);
    this.refusal = refusal;
  }
}

/** The value as the schema gives it, or a refusal; a missing body or query counts as empty (AM-2). */
export function validateInput(schema: z.ZodType, input: unknown): { value: unknown } | { error: InputRefused } {
  const judged = validateValue(schema, input ?? {});
  return judged.ok ? { value: judged.value } : { error: new InputRefused(inputRefusal(judged.complaints[0])) };
}

const someComplaint = { path: [], message: "It does not fit." };

/** The first complaint with its field, value and allowed values. */
function inputRefusal(complaint: PathComplaint | undefined): Refusal {
  const { path, message, value, allowed, suggestion }: Omit<PathComplaint, "isKey"> = complaint ?? someComplaint;
  const field = path.length === 0 ? "The input is not right" : path.join(".");
  // Lists and maps are not shown: they may be as deep as the body is long.
  const isPlain = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
  const shown = isPlain || value === null ? { value: String(value) } : {};
  const hint = allowed === undefined ? "" : `; allowed: ${allowed}`;
  const guess = suggestion === undefined ? "" : ` Did you mean ${suggestion}?`;
  const sentence = `${field}: ${message.replace(/\.$/u, "")}${hint}.${guess}`;
  return { code: "REQUEST_INVALID", message: sentence, ...shown, next: apiDescription };
}

const refused = z
  .object({
    answer: z.literal("refused"),
    refusal: z.object({
      code: z.string(),
      message: z.string().describe("One sentence."),
      value: z.string().optional().describe("What was not right."),
      next: z.string().optional().describe("What to do next."),
      retryAfterS: z.number().optional(),
    }),
    row: z.string().nullable().describe("The row that decided."),
  })
  .describe("A refusal with its code.");
const answers = { 200: z.looseObject({ answer: z.string() }).describe("The answer."), default: refused };

const frame = (description: string): object => ({
  description,
  content: { "application/octet-stream": { schema: { type: "string", format: "binary" } } },
});
/** The join port takes and gives bytes, which no schema of zod checks. */
const joinFrames = {
  body: frame("A Frame of spanner.proto with the proof of an invite, as a joining server sends it."),
  response: {
    200: frame("A Frame of spanner.proto: a page of the admission, or the refusal of the invite."),
    default: z.toJSONSchema(refused),
  },
};

/** Call it before adding routes: `app.swagger()` describes the later ones, OpenAPI 3.1. */
export async function describeRoutes(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: "3.1.0",
      info: { title: "Vigo Spanner", version },
      components: { securitySchemes: { token: { type: "http", scheme: "bearer" } } },
      security: [{ token: [] }],
    },
    transform: (route) => {
      const described = jsonSchemaTransform(route);
      return route.url === "/api/v1/join"
        ? { ...described, schema: { ...described.schema, ...joinFrames } }
        : described;
    },
  });
}

/** The schema of a verb's route: path parameters, and the rest as query or body. */
export function verbSchema(name: VerbName): FastifySchema {
  const { method, about, role } = verbs[name];
  return {
    operationId: name,
    summary: about,
    description: `Needs the role ${role}.`,
    params: inputPart(name, "path"),
    [method === "GET" ? "querystring" : "body"]: inputPart(name, "rest"),
    response: answers,
  };
}

/** The part of a verb's input that stands in the path, or the rest of it. */
export function inputPart(name: VerbName, part: "path" | "rest"): z.ZodObject {
  const { path } = verbs[name];
  const fields = Object.entries<z.ZodType>(inputs[name].shape);
  const isWanted = (field: string): boolean => path.includes(`{${field}}`) === (part === "path");
  return z.strictObject(Object.fromEntries(fields.filter(([field]) => isWanted(field))));
}
