/** Checks the input of a verb, and gives fastify the schema of its route (AM-2). */
import type { FastifySchema } from "fastify";
import { z } from "zod";
import { validateValue, type PathComplaint } from "../../adapters/yaml/complaints.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { apiDescription } from "./words.ts";
import { verbs, type VerbName } from "./verbs.ts";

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

/** The schema of a verb's route: path parameters, and the rest as query or body. */
export function verbSchema(name: VerbName): FastifySchema {
  const { method, about, role } = verbs[name];
  return {
    operationId: name,
    summary: about,
    description: `Needs the role ${role}.`,
    params: inputPart(name, "path"),
    [method === "GET" ? "querystring" : "body"]: inputPart(name, "rest"),
    // With a schema here fastify uses the serializer of https-app.ts. openapi.ts describes the real answers.
    response: { default: z.object({}) },
  };
}

/** The part of a verb's input that stands in the path, or the rest of it. */
export function inputPart(name: VerbName, part: "path" | "rest"): z.ZodObject {
  const { path } = verbs[name];
  const fields = Object.entries<z.ZodType>(verbs[name].input.shape);
  const isWanted = (field: string): boolean => path.includes(`{${field}}`) === (part === "path");
  return z.strictObject(Object.fromEntries(fields.filter(([field]) => isWanted(field))));
}
