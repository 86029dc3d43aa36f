/**
 * Resources in YAML: the schema of each kind, derived from its declaration in core/policy/kinds, and the resource that
 * an accepted entry stands for. An entry has the name of its kind as a key, as in `- file: /etc/motd`.
 */
import { z } from "zod";
import { required } from "../../core/kernel/assert.ts";
import { memoized } from "../../core/kernel/collections.ts";
import type { Kind, NamedField } from "../../core/policy/kinds/kind.ts";
import type { Form, TextCheck } from "../../core/policy/kinds/value.ts";
import { kinds, resourceId, type Resource } from "../../core/policy/resource.ts";
import type { VariableValue } from "../../core/policy/variable-value.ts";
import { keyFingerprint, keyForm } from "../os/authorized-key.ts";

/** One resource as the schema has accepted it: by the keys of YAML, with defaults filled in. */
export type ResourceEntry = Readonly<Record<string, unknown>>;

type WrittenField = NamedField & { readonly form: Form };

/** A kind with the fields that YAML has. The key that names the kind comes first. */
export interface WrittenKind {
  readonly kind: Kind<Resource>;
  readonly fields: readonly WrittenField[];
  readonly keys: ReadonlySet<string>;
  readonly schema: z.ZodType<ResourceEntry>;
}

const keyedKinds = kinds.map((kind) => {
  const fields = [...kind.fields.values()].filter((field): field is WrittenField => field.form !== null);
  fields.sort((a, b) => Number(b.key === kind.name) - Number(a.key === kind.name));
  return { kind, fields, keys: new Set(["each", ...fields.map(({ key }) => key)]) };
});

export const anyValue: z.ZodType<VariableValue> = z.lazy(() =>
  z.union([
    z.string(),
    z.number().transform(String),
    z.boolean().transform(String),
    z.array(anyValue),
    z.record(z.string(), anyValue),
  ]),
);

const variableText = z
  .string()
  .regex(/\{\{/u, 'This is a list, a map, or a variable in quotes, such as "{{ users }}".');
export const eachItems = z
  .union([variableText, z.array(anyValue), z.record(z.string(), anyValue)])
  .describe(
    "Makes this resource for each item of a list, as {{ item }}, or of a map, as {{ item.key }} and {{ item.value }}.",
  );

/** The schema of a value as it is written in place. */
export const formSchema: (form: Form) => z.ZodType = memoized(createFormSchema);

const writtenKinds: readonly WrittenKind[] = keyedKinds.map((one) => ({
  ...one,
  schema: kindSchema(one.kind, one.fields, ({ form }) => formSchema(form)),
}));

export const resourceEntry: z.ZodType<ResourceEntry> = z.union(writtenKinds.map(({ schema }) => schema));

/** The schema for editors, which also accepts a variable in every field. */
export function editedEntry(): z.ZodType<ResourceEntry> {
  const orVariable = (form: Form): z.ZodType => {
    if (form.type === "list") return z.union([z.array(orVariable(form.item)).max(form.max), variableText]);
    const isAnyText =
      form.type === "text" && !form.checks.some((check) => typeof check === "object" && "pattern" in check);
    return isAnyText ? formSchema(form) : z.union([formSchema(form), variableText]);
  };
  const ofField = ({ form, takesList }: WrittenField): z.ZodType =>
    takesList === true ? z.union([orVariable(form), z.array(orVariable(form))]) : orVariable(form);
  return z.union(keyedKinds.map(({ kind, fields }) => kindSchema(kind, fields, ofField)));
}

/** The kind that has all keys of an entry; undefined without one. */
export function writtenKindOf(entry: ResourceEntry): WrittenKind | undefined {
  const given = Object.keys(entry);
  return writtenKinds.find(({ kind, keys }) => kind.name in entry && given.every((key) => keys.has(key)));
}

export function resourceOf(entry: ResourceEntry): Resource {
  const { kind, fields } = required(writtenKindOf(entry), "the schema accepted a resource of no kind");
  return kind.create(byFieldName(entry, fields));
}

/**
 * A resource with those fields of an entry that are sound, for one that its condition leaves out: others may still
 * name it, and a dry run lists it. Undefined if it lacks a field that it cannot do without.
 */
export function standInFor(entry: ResourceEntry, { kind, fields }: WrittenKind): Resource | undefined {
  const sound: Record<string, unknown> = {};
  for (const field of fields) {
    const schema = fieldSchema(field, formSchema(field.form));
    const found = [entry[field.key], undefined].map((value) => schema.safeParse(value)).find(({ success }) => success);
    if (found === undefined) return undefined;
    sound[field.name] = found.data;
  }
  return kind.create(sound);
}

/** The id of an entry with its variables still in it. */
export function writtenId(entry: ResourceEntry): string {
  const { kind, fields } = required(writtenKindOf(entry), "the schema accepted a resource of no kind");
  // An id is made of texts alone, which an entry has as a resource has them.
  return resourceId({ ...byFieldName(entry, fields), kind: kind.name } as Resource);
}

function byFieldName(entry: ResourceEntry, fields: readonly WrittenField[]): Readonly<Record<string, unknown>> {
  const written: Record<string, unknown> = {};
  for (const { name, key } of fields) written[name] = entry[key];
  return written;
}

function kindSchema(
  kind: Kind<Resource>,
  fields: readonly WrittenField[],
  schemaOf: (field: WrittenField) => z.ZodType,
): z.ZodType<ResourceEntry> {
  // `group` is a kind and also a key of `file`. For a faulty `file` entry with that key, zod could report the errors of
  // the kind `group` instead. So for such a kind an unknown key is made fatal below, which takes it out of the choice.
  const isAlsoKey = keyedKinds.some((other) => other.kind !== kind && other.keys.has(kind.name));
  return z
    .strictObject({
      ...Object.fromEntries(fields.map((field) => [field.key, fieldSchema(field, schemaOf(field))])),
      each: eachItems.optional(),
    })
    .check(({ value, issues }) => {
      const written = byFieldName(value, fields);
      for (const { at, holds, message } of kind.rules ?? []) {
        if (holds(written)) continue;
        issues.push({ code: "custom", message, input: value, path: [kind.fields.get(at)?.key ?? at], continue: true });
      }
      for (const issue of isAlsoKey ? issues : [])
        if (issue.code === "unrecognized_keys") Object.assign(issue, { continue: undefined });
    })
    .describe(kind.about);
}

function fieldSchema({ written, about = "" }: WrittenField, schema: z.ZodType): z.ZodType {
  if (written === "required") return schema.describe(about);
  return (written === "optional" ? schema.optional() : schema.default(written.default)).describe(about);
}

function createFormSchema(form: Form): z.ZodType {
  switch (form.type) {
    case "text":
      return textSchema(form.checks);
    case "choice":
      return z.enum(form.words);
    case "flag":
      return z.boolean();
    case "integer":
      return z.number().int().min(form.min).max(form.max);
    case "list": {
      const list = z.array(formSchema(form.item));
      return (form.min > 0 ? list.min(form.min) : list).max(form.max);
    }
    case "assignments":
      return z
        .record(textSchema([form.name]), z.string())
        .transform((values): unknown => Object.entries(values).map(([name, value]) => `${name}=${value}`))
        .pipe(formSchema(form.list));
  }
}

export function textSchema(checks: readonly TextCheck[]): z.ZodString {
  return checks.reduce((schema, check) => {
    if (check === "not-empty") return schema.min(1);
    if (check === "ssh-key")
      return schema.refine((key) => key.includes("{{") || keyFingerprint(key.trim()) !== null, keyForm);
    return "pattern" in check
      ? schema.regex(check.pattern, check.message)
      : schema.refine(check.accepts, check.message);
  }, z.string());
}
