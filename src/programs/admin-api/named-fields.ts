/**
 * Keeps an answer to the fields that its schema names, at compile time and when it is sent.
 *
 * Answers are not parsed with their schemas, for two reasons. When an answer exists its order has been carried out, so
 * a surprising value, perhaps from a bolt of another release, must not turn it into an error. And parsing would put the
 * fields into the order of the schema, where scripts see the order of the answer.
 */
import { z } from "zod";
import { Bug } from "../../core/kernel/assert.ts";
import { toHex } from "../../core/kernel/hex.ts";

/** The names of the fields that may stand in an object, each with the names below it. Arrays are looked through. */
export type FieldNames = Map<string | typeof anyKey, FieldNames>;

/** Stands for the keys of a record. */
const anyKey = Symbol("any key");

const scalarTypes: ReadonlySet<string> = new Set(["string", "number", "boolean", "null", "literal", "enum"]);

/** The names in a schema. A union has the names of all its options. Throws for a schema that hides its fields. */
export function fieldNamesOf(schema: z.core.$ZodType, names: FieldNames = new Map()): FieldNames {
  const add = (name: string | typeof anyKey, field: z.core.$ZodType): unknown =>
    names.set(name, fieldNamesOf(field, names.get(name)));
  if (schema instanceof z.ZodObject) {
    for (const [name, field] of Object.entries<z.ZodType>(schema.shape)) add(name, field);
  } else if (schema instanceof z.ZodRecord) add(anyKey, schema.valueType);
  else if (schema instanceof z.ZodUnion) for (const option of schema.options) fieldNamesOf(option, names);
  else if (schema instanceof z.ZodArray) fieldNamesOf(schema.element, names);
  else if ("innerType" in schema._zod.def) fieldNamesOf(schema._zod.def.innerType as z.ZodType, names);
  else if (!scalarTypes.has(schema._zod.def.type)) {
    throw new Bug(`the output of a verb cannot use a schema of the type ${schema._zod.def.type}`);
  }
  return names;
}

/** A copy with the named fields in their own order, and with bytes as hex. `onUnnamed` gets each field left out. */
export function keepNamed(value: unknown, names: FieldNames, onUnnamed: (field: string) => void): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return toHex(value);
  if (Array.isArray(value)) return value.map((item) => keepNamed(item, names, onUnnamed));
  const kept: Record<string, unknown> = {};
  for (const name of Object.keys(value)) {
    const field = (value as Record<string, unknown>)[name];
    const below = names.get(name) ?? names.get(anyKey);
    if (below !== undefined) setField(kept, name, keepNamed(field, below, onUnnamed));
    else if (field !== undefined) onUnnamed(name);
  }
  return kept;
}

/** The keys of a record may be users' text, and assigning to `__proto__` would set no field. */
function setField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name === "__proto__") Object.defineProperty(object, name, { value, enumerable: true });
  else object[name] = value;
}

/** Branded text and numbers are objects to the compiler, so the types below take them out first. */
type Scalar = string | number | boolean | null | undefined;

/** A type with text in the place of bytes. */
type WithHex<Value> = Value extends Scalar
  ? Value
  : Value extends Uint8Array
    ? string
    : { readonly [Key in keyof Value]: WithHex<Value[Key]> };

/** The paths of all fields in a type, such as ".report" and ".report.plan". */
type Paths<Value> = Value extends Scalar
  ? never
  : Value extends readonly (infer Item)[]
    ? Paths<Item>
    : { [Key in keyof Value & string]: `.${Key}` | `.${Key}${Paths<Value[Key]>}` }[keyof Value & string];

/** `never` if `keepNamed` makes `Json` of `Value` and drops nothing; else the reasons, for the compiler to show. */
export type Misfit<Value, Json> =
  | `the schema does not name ${Exclude<Paths<WithHex<Value>>, Paths<Json>>}`
  | ([WithHex<Value>] extends [Json] ? never : "a field is missing, or has another type than in the schema");
