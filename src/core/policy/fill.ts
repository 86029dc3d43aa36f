/**
 * Variables in texts: `{{ name }}` is replaced by a value, `{{{{` by two braces. Bolts fill in the variables of crates
 * and lines when they make a catalog, agents fill in `envoy.*` when they apply it.
 */
import { holdsCollection, withinJson } from "./variable-value.ts";
import { factNames, factVariables, type Facts } from "./facts.ts";

/** The variables that agents fill in: three that every release has, and the facts. */
export const envoyVariables = ["envoy.hostname", "envoy.os", "envoy.arch", ...factVariables] as const;
export type EnvoyVariable = (typeof envoyVariables)[number];
export type EnvoyValues = Readonly<Record<EnvoyVariable, string>>;

/** The values of these variables on one machine. `os` and `arch` are as Node names them. */
export function envoyValues(hostname: string, facts: Facts, os: string = "linux", arch: string = "x64"): EnvoyValues {
  const ofFacts = Object.fromEntries(factNames.map((name) => [`envoy.${name}`, facts[name]]));
  return { "envoy.hostname": hostname, "envoy.os": os, "envoy.arch": arch, ...ofFacts } as EnvoyValues;
}

const placeholder = /\{\{\{\{|\{\{\s*([a-z][a-z0-9_.]*)\s*\}\}/gu;

/** `matchAll` would copy the expression for each text. */
function placeholdersIn(text: string): RegExpExecArray[] {
  const all = [];
  placeholder.lastIndex = 0;
  for (let found = placeholder.exec(text); found !== null; found = placeholder.exec(text)) all.push(found);
  return all;
}

/** The text with all known names replaced by their values. */
export function fillText(text: string, valueOf: (name: string) => string | undefined): string {
  if (!text.includes("{{")) return text;
  const isJson = holdsCollection(text);
  return text.replace(placeholder, (whole, name: string | undefined) => {
    const value = name === undefined ? undefined : valueOf(name);
    return value === undefined ? whole : isJson ? withinJson(value) : value;
  });
}

/** Maximum growth of a text in bytes when its names get values of at most these lengths. */
export function growthBytes(text: string, longest: ReadonlyMap<string, number>): number {
  let growth = 0;
  for (const [whole, name] of placeholdersIn(text)) {
    if (name !== undefined) growth += Math.max(0, (longest.get(name) ?? 0) - whole.length);
  }
  return growth;
}

/** The names left in a text, each once, in order. */
export function namesIn(text: string): string[] {
  if (!text.includes("{{")) return [];
  const names = new Set<string>();
  for (const [, name] of placeholdersIn(text)) if (name !== undefined) names.add(name);
  return [...names];
}

/** The names in all texts of plain data, such as resources. */
export function namesUsedBy(value: unknown): ReadonlySet<string> {
  const used = new Set<string>();
  fillAll(value, (text) => {
    for (const name of namesIn(text)) used.add(name);
    return text;
  });
  return used;
}

/** Plain data, such as a resource, with every text filled. */
export function fillAll<T>(value: T, fill: (text: string) => string): T {
  if (typeof value === "string") return fill(value) as T;
  if (Array.isArray(value)) return value.map((item: unknown) => fillAll(item, fill)) as T;
  if (typeof value !== "object" || value === null) return value;
  // Copying and then assigning keeps the shape of the object, and is several times as fast as building it from entries.
  const filled = { ...value } as Record<string, unknown>;
  for (const name of Object.keys(filled)) if (filled[name] !== null) filled[name] = fillAll(filled[name], fill);
  return filled as T;
}

/** A text in which nothing is filled in, and which the agent gets as it was. */
export function escapeBraces(text: string): string {
  return text.replaceAll("{{", "{{{{");
}

/** Replaces escaped braces; the last step, by the agent. */
export function unescapeBraces(text: string): string {
  return text.replaceAll("{{{{", "{{");
}
