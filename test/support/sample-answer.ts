/** A made-up answer for any verb, from the schema of its output, for tests that do not care what it says. */
import { z } from "zod";
import { verbs, type VerbAnswer, type VerbName } from "../../src/programs/admin-api/verbs.ts";

type JsonSchema = z.core.JSONSchema.JSONSchema;

/** Every list has one item, every text and number is 1, and whatever may be null or left out is. */
export function sampleAnswer<Name extends VerbName>(verb: Name): VerbAnswer<Name> {
  const root = z.toJSONSchema(verbs[verb].output);
  const sampleOf = (schema: JsonSchema | boolean | undefined): unknown => {
    if (typeof schema !== "object") return null;
    const { $ref, anyOf = schema.oneOf, type, items, required = [], properties = {} } = schema;
    if ($ref !== undefined) return sampleOf(root.$defs?.[$ref.replace("#/$defs/", "")]);
    if (anyOf !== undefined) return sampleOf(anyOf.find((one) => one.type === "null") ?? anyOf[0]);
    if (type === "object") return Object.fromEntries(required.map((name) => [name, sampleOf(properties[name])]));
    if (type === "array") return Array.isArray(items) ? items.map(sampleOf) : [sampleOf(items)];
    return schema.const ?? schema.enum?.[0] ?? plainValues[String(type)] ?? null;
  };
  return sampleOf(root) as VerbAnswer<Name>;
}

const plainValues: Readonly<Record<string, unknown>> = { string: "1", number: 1, integer: 1, boolean: true };
