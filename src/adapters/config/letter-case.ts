/**
 * The words of settings are taken in any letter case, as in `level: INFO`, and their numbers also in quotes, as templates
 * write them. The schema says where a value is a word or a number. Every other text, such as a path or a claim of a token, stays as it was written.
 */
import type { z } from "zod";

/** The plain value of a file, with each word as the schema spells it, and each number as a number. */
export function inSchemaForm(schema: z.core.$ZodType, value: unknown): unknown {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ("innerType" in def) return inSchemaForm(def.innerType, value);
  if (def.type === "union") {
    // Where a text is allowed too, as in a claim, digits in quotes are that text.
    const forms = def.options.filter((form) => form._zod.def.type !== "number");
    return forms.reduce((read: unknown, form) => inSchemaForm(form, read), value);
  }
  if (typeof value === "string") {
    const word = value.toLowerCase();
    if (def.type === "number") return /^\d{1,15}$/u.test(value) ? Number(value) : value;
    if (def.type === "enum") return Object.values(def.entries).includes(word) ? word : value;
    if (def.type === "literal") return def.values.includes(word) ? word : value;
    return def.type === "boolean" && (word === "true" || word === "false") ? word === "true" : value;
  }
  if (Array.isArray(value)) return def.type === "array" ? value.map((item) => inSchemaForm(def.element, item)) : value;
  if (def.type !== "object" || typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]: [string, unknown]) => {
    const field = Object.hasOwn(def.shape, key) ? def.shape[key] : undefined;
    return [key, field === undefined ? inner : inSchemaForm(field, inner)];
  });
  return Object.fromEntries(entries);
}

/** Makes a node of a JSON Schema take its words in any case. They stay listed, so that editors still offer them. */
export function allowAnyCase(node: z.core.JSONSchema.BaseSchema): void {
  const words = node.enum ?? (node.const === undefined ? [] : [node.const]);
  if (node.type !== "string" || words.length === 0) return;
  const forms = words.map((word) => String(word).replace(/[a-z]/gu, (letter) => `[${letter}${letter.toUpperCase()}]`));
  node.anyOf = [
    { type: "string", enum: words },
    { type: "string", pattern: `^(?:${forms.join("|")})$` },
  ];
  delete node.type;
  delete node.enum;
  delete node.const;
}
