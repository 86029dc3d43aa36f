/**
 * The errors of zod in plain words: one complaint for each wrong key or value, with the allowed values and the nearest
 * known word. A schema's own message is quoted as it is.
 */
import { z } from "zod";
import { assertNever } from "../../core/kernel/assert.ts";
import { compareText } from "../../core/kernel/collections.ts";
import { closestWord } from "../../core/kernel/text.ts";
import { closestForm, type KnownKeys } from "./closest-form.ts";
import type { Complaint, Path } from "./problem.ts";

/** A complaint about one path; `isKey` when it is about the key and not about its value. */
export interface PathComplaint extends Complaint {
  readonly path: Path;
  readonly isKey: boolean;
}

/** Far more than are ever shown; wording and comparing all complaints of a large file would take minutes. */
const wordedMax = 500;

const noSuchWord = "This word or value is not one of those allowed.";

type Issue = z.core.$ZodIssue;
type RawIssue = z.core.$ZodRawIssue;

/** The value as the schema gives it, or the complaints about it in the order of the schema. */
export function validateValue<T>(
  schema: z.ZodType<T>,
  value: unknown,
  jitless = false,
): { readonly ok: true; readonly value: T } | { readonly ok: false; readonly complaints: PathComplaint[] } {
  const known: KnownKeys = new WeakMap();
  const outcome = schema.safeParse(value, { jitless, error: (issue) => messageOf(issue, known) });
  if (outcome.success) return { ok: true, value: outcome.data };
  const complaints: PathComplaint[] = [];
  for (const issue of outcome.error.issues) {
    complaints.push(...complaintsOf(issue, [], value, known).slice(0, wordedMax));
    if (complaints.length >= wordedMax) break;
  }
  return { ok: false, complaints: complaints.filter((one) => !isEcho(one, complaints, value)) };
}

/** Whether a missing key was only mistyped: then the complaint about the mistyped key is enough. */
function isEcho({ path, isKey }: PathComplaint, all: readonly PathComplaint[], root: unknown): boolean {
  if (isKey || valueAt(root, path) !== undefined) return false;
  return all.some((other) => {
    if (!other.isKey || other.suggestion !== path.at(-1) || other.path.length !== path.length) return false;
    return other.path.slice(0, -1).every((step, at) => path[at] === step);
  });
}

/**
 * The sentence for one issue. Zod reveals an issue's schema only here, so this also records in `known` which keys that
 * schema has.
 */
function messageOf(issue: RawIssue, known: KnownKeys): string {
  switch (issue.code) {
    case "unrecognized_keys":
      known.set(issue.keys, shapeKeys(issue.inst));
      return "This key is not known here.";
    case "invalid_type":
      if (issue.input === undefined) return `This key is missing; it needs ${kindText(issue.expected)}.`;
      if (issue.expected === "string" && typeof issue.input !== "object") return "This must be a text, in quotes.";
      return `This must be ${kindText(issue.expected)}.`;
    case "invalid_value":
      return issue.input === undefined ? "This key is missing." : noSuchWord;
    case "too_small":
      return `This must ${boundText(issue.origin, "least", issue.minimum, issue.inclusive, issue.exact)}.`;
    case "too_big":
      return `This must ${boundText(issue.origin, "most", issue.maximum, issue.inclusive, issue.exact)}.`;
    case "not_multiple_of":
      return `This must be a multiple of ${issue.divisor}.`;
    case "invalid_union":
      return issue.input === undefined ? "This key is missing." : "This has none of the forms that are allowed here.";
    case "invalid_format":
      return "This does not have the form that belongs here.";
    case "invalid_key":
      return "This key does not have the form that belongs here.";
    default:
      return "This value is not allowed here.";
  }
}

function complaintsOf(issue: Issue, above: Path, root: unknown, known: KnownKeys): PathComplaint[] {
  const path = [...above, ...issue.path.map((step) => (typeof step === "number" ? step : String(step)))];
  const value = valueAt(root, path);
  const plain = { path, isKey: false, message: issue.message, ...(value === undefined ? {} : { value }) };
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys
        .slice(0, wordedMax)
        .map((key) => unknownKey(key, path, issue.message, known.get(issue.keys) ?? []));
    case "invalid_value":
      return [{ ...plain, ...choice(value, issue.values) }];
    case "invalid_union":
      return unionComplaints(issue, path, root, known, plain);
    case "invalid_key": {
      const message = issue.issues[0]?.message ?? issue.message;
      return [{ path, isKey: true, message, value: path.at(-1) }];
    }
    case "custom":
      return [{ ...plain, ...customParts(issue.params) }];
    default:
      return [plain];
  }
}

function unknownKey(key: string, path: Path, message: string, known: readonly string[]): PathComplaint {
  const suggestion = closestWord(key, known);
  const allowed = known.length === 0 ? {} : { allowed: known.toSorted(compareText).join(", ") };
  return {
    path: [...path, key],
    isKey: true,
    message,
    ...(suggestion === undefined ? {} : { suggestion }),
    ...allowed,
  };
}

/** Complaints about the most likely form. */
function unionComplaints(
  issue: Extract<Issue, { code: "invalid_union" }>,
  path: Path,
  root: unknown,
  known: KnownKeys,
  plain: PathComplaint,
): PathComplaint[] {
  if ("options" in issue && issue.options !== undefined && issue.options.length > 0) {
    const isWord = typeof plain.value === "string";
    const message = plain.value === undefined ? "This key is missing." : isWord ? noSuchWord : plain.message;
    return [{ ...plain, message, ...choice(plain.value, issue.options) }];
  }
  const branches: readonly (readonly Issue[])[] = issue.errors;
  const closest = closestForm(branches, plain.value, known);
  switch (closest.type) {
    case "form":
      return closest.issues.slice(0, wordedMax).flatMap((inner) => complaintsOf(inner, path, root, known));
    case "keys":
      return closest.unknown
        .slice(0, wordedMax)
        .map((key) => unknownKey(key, path, "This key is not known here.", closest.known));
    case "kinds":
      return [withoutKind(plain, path, closest.known)];
    case "nothing": {
      const kinds = branches.flatMap((issues) => issues.flatMap((inner) => kindOf(inner)));
      const words = branches.flat().flatMap((inner) => (inner.code === "invalid_value" ? inner.values : []));
      const { suggestion: word } = choice(plain.value, words);
      return [
        { ...plain, ...(word === undefined ? {} : { suggestion: word }), allowed: [...new Set(kinds)].join(", or ") },
      ];
    }
    default:
      return assertNever(closest);
  }
}

/** The key that names the form is mistyped or missing. */
function withoutKind(plain: PathComplaint, path: Path, kinds: readonly string[]): PathComplaint {
  const keys = Object.keys(plain.value as object).slice(0, wordedMax);
  const mistake = keys.find((key) => closestWord(key, kinds) !== undefined);
  if (mistake !== undefined) return unknownKey(mistake, path, "This key is not known here.", kinds);
  return { ...plain, message: `This needs one of the keys ${kinds.join(", ")}.` };
}

function kindOf(issue: Issue): string[] {
  if (issue.path.length > 0) return [];
  if (issue.code === "invalid_type") return [kindText(issue.expected)];
  return issue.code === "invalid_value" ? [wordsText(issue.values)] : [];
}

/** Synonyms of off and on. They are suggested by meaning, because by its letters `no` is nearest to `on`. */
const switchWords = [
  ["off", "no", "n", "false", "0", "none", "never", "disable", "disabled", "of"],
  ["on", "yes", "y", "true", "1", "always", "enable", "enabled"],
];

function choice(value: unknown, values: readonly z.core.util.Primitive[]): Partial<Complaint> {
  const words = values.filter((word) => word !== undefined).map(String);
  const typed = typeof value === "object" ? "" : String(value as string).toLowerCase();
  const meant = switchWords.find((same) => same.includes(typed))?.find((word) => words.includes(word));
  const suggestion = meant ?? (typeof value === "string" ? closestWord(value, words) : undefined);
  return {
    ...(suggestion === undefined ? {} : { suggestion }),
    ...(words.length === 0 ? {} : { allowed: wordsText(words) }),
  };
}

function wordsText(values: readonly z.core.util.Primitive[]): string {
  return values.map(String).join(", ");
}

/** Details that a check of our own adds to its message: `params: {allowed, suggestion}`. */
function customParts(params: unknown): Partial<Complaint> {
  if (typeof params !== "object" || params === null) return {};
  const { allowed, suggestion } = params as Readonly<Record<string, unknown>>;
  return {
    ...(typeof allowed === "string" ? { allowed } : {}),
    ...(typeof suggestion === "string" ? { suggestion } : {}),
  };
}

function kindText(expected: string): string {
  const kinds: Readonly<Record<string, string>> = {
    string: "a text",
    number: "a number",
    int: "a whole number",
    boolean: "true or false",
    object: "a map of keys",
    record: "a map of keys",
    array: "a list",
    tuple: "a list",
    null: "empty",
    never: "left out",
  };
  return kinds[expected] ?? expected;
}

function boundText(origin: string, side: string, bound: number | bigint, inclusive = true, exact = false): string {
  const amount = exact ? `exactly ${bound}` : `at ${side} ${bound}`;
  if (origin === "string") return `have ${amount} characters`;
  if (origin === "array" || origin === "set") return `have ${amount} items`;
  if (inclusive) return `be ${amount}`;
  return `be ${side === "least" ? "more" : "less"} than ${bound}`;
}

function shapeKeys(schema: unknown): readonly string[] {
  return schema instanceof z.ZodObject ? Object.keys(schema.shape as object) : [];
}

function valueAt(root: unknown, path: Path): unknown {
  let value = root;
  for (const step of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, step)) return undefined;
    value = (value as Readonly<Record<string | number, unknown>>)[step];
  }
  return value;
}
