/**
 * The words of scenarios that have two spellings. The grammar keeps the older one, because JSON output, the files of
 * campaigns and programs that use the library depend on it. A scenario is translated to it before it is validated, so
 * both spellings play the same run. Text for people is translated the other way.
 */
import type { z } from "zod";
import { validateValue, type PathComplaint } from "../../src/adapters/yaml/complaints.ts";
import { closestWord } from "../../src/core/kernel/text.ts";
import { wordOf } from "../world/order-words.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The spelling of the manual, by the older one. */
const spellings = {
  step: { enrol: "enroll", "enrol-hosts": "enroll-hosts", "enrol-with": "enroll-with", "enrol-again": "enroll-again" },
  field: { licence: "license", voucher: "token_for" },
  request: { licence: "license", ...byWord("token-create", "token-list", "token-revoke") },
  answer: { licence: "license", ...byWord("token-created", "token-list", "token-revoked") },
};
type Kind = keyof typeof spellings;

function byWord(...types: Parameters<typeof wordOf>[0][]): Record<string, string> {
  return Object.fromEntries(types.map((type) => [wordOf(type), type]));
}

/** The word as the manual spells it. */
export function spelled(kind: Kind, word: string): string {
  return Object.entries<string>(spellings[kind]).find(([older]) => older === word)?.[1] ?? word;
}

/** A text of the form `request: answer`, as the manual spells the two. */
export function spelledOutcome(text: string): string {
  return text
    .split(": ")
    .map((word, at) => spelled(at === 0 ? "request" : "answer", word))
    .join(": ");
}

/** The word as the grammar spells it. */
export function olderWord<Word>(kind: Kind, word: Word): Word | string {
  return Object.entries<string>(spellings[kind]).find(([, newer]) => newer === word)?.[0] ?? word;
}

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Validates the content of a scenario file in either spelling. */
export function validateSpelled<T>(schema: z.ZodType<T>, content: unknown): ReturnType<typeof validateValue<T>> {
  const result = validateValue(schema, inOlderWords(content, []));
  return result.ok ? result : { ok: false, complaints: result.complaints.map((one) => asWritten(one, content)) };
}

/** The places that have such words; `#` is an item of a list. Elsewhere a key may be a name that the author chose. */
const stepOrState = /^(?:steps\/#|expect\/#\/\w+)$/u;
const depthMax = 3;

function inOlderWords(value: unknown, path: readonly string[]): unknown {
  if (path.length > depthMax) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => inOlderWords(item, [...path, "#"]));
  if (!isFields(value)) return value;
  const place = path.join("/");
  const entries = Object.entries(value).map(([key, inner]): [string, unknown] => {
    if (stepOrState.test(place)) return olderField(value, key);
    return [key, inOlderWords(inner, [...path, key])];
  });
  return Object.fromEntries(entries);
}

function olderField(holder: Fields, key: string): [string, unknown] {
  const value = holder[key];
  if (key === "do") return [key, olderWord("step", value)];
  if (key === "is" && "answer" in holder && Array.isArray(value))
    return [key, value.map((word: unknown) => olderWord("answer", word))];
  // If a field is given in both spellings, the grammar refuses one of them.
  const older = olderWord("field", key);
  return [older in holder ? key : older, value];
}

/** The complaint with the path that the author wrote, and with advice in the spelling of the manual. */
function asWritten(complaint: PathComplaint, content: unknown): PathComplaint {
  let holder = content;
  const path = complaint.path.map((step) => {
    const fields = Object(holder) as Fields;
    const key = typeof step === "number" || step in fields ? step : spelled("field", step);
    holder = fields[key];
    return key;
  });
  const last = path.at(-1);
  const kind = complaint.isKey ? "field" : "step";
  const words = complaint.allowed?.split(", ").map((word) => spelled(kind, word));
  if (words === undefined || words.join(", ") === complaint.allowed) return { ...complaint, path };
  const typed = complaint.isKey ? last : complaint.value;
  if (complaint.isKey && words.includes(String(last)))
    return { path, isKey: true, message: `This is given twice; take out ${olderWord("field", String(last))}.` };
  const guess = complaint.suggestion ?? (typeof typed === "string" ? closestWord(typed, words) : undefined);
  const advice = { allowed: words.join(", "), ...(guess !== undefined && { suggestion: spelled(kind, guess) }) };
  return { ...complaint, path, ...advice };
}

/** The part of the JSON Schema of an object that has such words. */
interface Form {
  readonly properties?: Readonly<Record<string, { readonly const?: string; readonly enum?: readonly string[] }>>;
  readonly required?: readonly string[];
}

/** A JSON Schema of the grammar in the spelling of the manual alone, for people to read. */
export function spelledSchema(schema: object): object {
  return rewritten(schema, (_, value) => (isFields(value) ? spelledForm(value) : value));
}

/** A JSON Schema of the grammar that takes both spellings, for editors and for the types of the library. */
export function schemaWithBothSpellings(schema: object): object {
  return rewritten(schema, (key, value) => {
    if ((key === "anyOf" || key === "oneOf") && Array.isArray(value)) return (value as Form[]).flatMap(bothForms);
    return isFields(value) ? withBothOptions(value) : value;
  });
}

function rewritten(schema: object, change: (key: string, value: unknown) => unknown): object {
  return JSON.parse(JSON.stringify(schema), change) as object;
}

function spelledForm(form: Form): Form {
  if (form.properties === undefined) return form;
  const fields = Object.entries(form.properties).map(([name, field]) => {
    const step = name === "do" && field.const !== undefined && { const: spelled("step", field.const) };
    return [spelled("field", name), { ...field, ...step }] as const;
  });
  const required = form.required?.map((name) => spelled("field", name));
  return { ...form, properties: Object.fromEntries(fields), ...(required && { required }) };
}

/** Takes optional fields in both spellings. */
function withBothOptions(form: Form): Form {
  if (form.properties === undefined) return form;
  const both = (kind: Kind, word: string): string[] => [spelled(kind, word), olderWord(kind, word)];
  const fields = Object.entries(form.properties).flatMap(([name, field]) => {
    const names = form.required?.includes(name) === true ? [name] : both("field", name);
    return names.map((each) => [each, field] as const);
  });
  return { ...form, properties: Object.fromEntries(fields) };
}

/** A form that such a word tells from the others gets a twin, so that types still narrow by either spelling. */
function bothForms(form: Form): Form[] {
  const twin = withBothOptions(spelledForm(form));
  const tag = ({ properties, required }: Form): string => JSON.stringify([properties?.["do"], required]);
  return tag(twin) === tag(form) ? [form] : [twin, form];
}
