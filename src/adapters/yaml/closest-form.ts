/**
 * A value in a YAML file may have one of several forms (a zod union), such as the kinds of resources. When it fits
 * none, zod reports the errors of every form. This file finds the form that the writer most likely meant, so that only
 * its errors are shown: the one with the fewest "strange" keys, which are neither known nor a typo of a known one, then
 * with the fewest "wrong" words (typos, and values that are not allowed), then with the fewest errors.
 */
import type { z } from "zod";
import { closestWord } from "../../core/kernel/text.ts";

type Issue = z.core.$ZodIssue;

/** Further unknown keys count as strange, without a search for the word that was meant. */
const comparedMax = 50;

/** Maps an issue's list of unknown keys to the keys that its schema knows. */
export type KnownKeys = WeakMap<readonly string[], readonly string[]>;

/** The most likely form with its issues, or the reason why there is none. */
export type ClosestForm =
  | { readonly type: "form"; readonly issues: readonly Issue[] }
  /** No form knows any of the keys: `known` are those of all forms. */
  | { readonly type: "keys"; readonly unknown: readonly string[]; readonly known: readonly string[] }
  /** The key that names the form is missing: `known` are the keys that name one. */
  | { readonly type: "kinds"; readonly known: readonly string[] }
  /** No form accepts a value of this type. */
  | { readonly type: "nothing" };

/** `branches` has the issues of each form, in the order of the schema, for one `value`. */
export function closestForm(branches: readonly (readonly Issue[])[], value: unknown, known: KnownKeys): ClosestForm {
  const kinds = branches.map((issues) => missingKind(issues, value));
  const fitting = branches.filter((issues, at) => kinds[at] === undefined && !issues.some(isAboutWhole));
  const [best] = fitting
    .map((issues) => ({ issues, ...mistakesIn(issues, known) }))
    .toSorted((a, b) => a.strange - b.strange || a.wrong - b.wrong || a.issues.length - b.issues.length);
  if (best === undefined) {
    const missing = kinds.filter((kind) => kind !== undefined);
    return missing.length > 0 ? { type: "kinds", known: missing } : { type: "nothing" };
  }
  const unknown = unknownKeys(best.issues);
  const isStrange = best.strange === unknown.length && unknown.length === keysOf(value).length && unknown.length > 0;
  if (!isStrange || fitting.length === 1) return { type: "form", issues: best.issues };
  const all = fitting.flatMap((issues) => issues.flatMap((issue) => knownTo(issue, known)));
  return { type: "keys", unknown, known: [...new Set(all)] };
}

/** Whether the form rejects the value as a whole, so that it cannot be the closest one. */
function isAboutWhole(issue: Issue): boolean {
  return issue.path.length === 0 && (issue.code === "invalid_type" || issue.code === "invalid_value");
}

/** The missing key that would name one of several forms. */
function missingKind(issues: readonly Issue[], value: unknown): string | undefined {
  const [only, ...others] = issues;
  if (only?.code !== "invalid_union" || only.path.length !== 1 || others.length > 0 || only.errors.length > 0) {
    return undefined;
  }
  const key = String(only.path[0]);
  return typeof value === "object" && value !== null && !Object.hasOwn(value, key) ? key : undefined;
}

function mistakesIn(issues: readonly Issue[], known: KnownKeys): { readonly strange: number; readonly wrong: number } {
  let strange = 0;
  let wrong = 0;
  for (const issue of issues) {
    if (issue.code === "invalid_value") wrong++;
    if (issue.code !== "unrecognized_keys") continue;
    const words = knownTo(issue, known);
    for (const [at, key] of issue.keys.entries()) {
      if (at >= comparedMax || closestWord(key, words) === undefined) strange++;
      else wrong++;
    }
  }
  return { strange, wrong };
}

function unknownKeys(issues: readonly Issue[]): readonly string[] {
  return issues.flatMap((issue) => (issue.code === "unrecognized_keys" && issue.path.length === 0 ? issue.keys : []));
}

function knownTo(issue: Issue, known: KnownKeys): readonly string[] {
  return issue.code === "unrecognized_keys" && issue.path.length === 0 ? (known.get(issue.keys) ?? []) : [];
}

function keysOf(value: unknown): readonly string[] {
  return typeof value === "object" && value !== null ? Object.keys(value) : [];
}
