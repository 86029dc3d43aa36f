/** Finds the logic that a crate would take as text. It may be meant for another program, so these only warn. */
import { envoyVariables } from "../../../core/policy/fill.ts";
import type { Variables } from "../../../core/policy/policy.ts";
import { plainValue } from "../../../core/policy/variable-value.ts";
import type { Path, Problem } from "../../yaml/problem.ts";
import type { LoadedCrate } from "../check.ts";
import { isFilled, type Written } from "../entries.ts";
import type { UnexpandedCrate } from "../expand.ts";
import type { StacksFiles } from "../files.ts";
import type { PlacedLine } from "../layers.ts";
import { jinjaComment } from "./templates.ts";
import { beginningsOf, hasFilter } from "../values.ts";

export interface ReadStacks {
  readonly lines: readonly PlacedLine[];
  readonly crates: ReadonlyMap<string, LoadedCrate>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
  readonly made: ReadonlyMap<string, readonly { readonly entry: number }[]>;
  readonly secrets: { readonly names: ReadonlySet<string> };
}

const tag = /\{%-?\s*(?:if|unless|case|for|assign|capture|set|include|raw|comment|#)\s(?:[^%]|%(?!\})){0,500}%\}/u;
const inValue =
  "This logic stays as text, with its braces, and counts as true. Give the crate that reads it `edition: 2` to have " +
  "it worked out; there {% raw %} keeps a text, and {{{{ stands for two braces anywhere.";
const inField =
  "This tag stays as text, and all that it encloses takes effect. Give the crate `edition: 2` to have it worked " +
  "out; there, text that is to stay stands between {% raw %} and {% endraw %}.";
const inFile =
  "This has a tag or a comment of a template, which is written to the machine as it is. Write `template: true` to " +
  "have it rendered, or `template: false` if it is to stay.";

export function logicWarnings({ lines, crates, unexpanded, made, secrets }: ReadStacks, files: StacksFiles): Problem[] {
  const isFirst = (crate: string): boolean => unexpanded.get(crate)?.edition === 1;
  const owners = [...[...crates.values()].map(({ crate }) => crate), ...lines.map(({ line }) => line)];
  const known = new Set([...envoyVariables, ...owners.flatMap(({ variables }) => variables.map(([name]) => name))]);
  const inValues = (variables: Variables): Path[] =>
    variables.flatMap(([name, value]) =>
      /\{[{%]/u.test(value) && !secrets.names.has(name)
        ? pathsTo(plainValue(value), ["variables", name], (text) => looksLikeLogic(text, known)).slice(0, 1)
        : [],
    );
  const ofLines = lines.flatMap(({ line, problemAt, at }) =>
    inValues(line.variables)
      .filter(([, name]) => line.crates.some((one) => isFirst(one) && crates.get(one)?.variableNames.has(String(name))))
      .map((path) => problemAt([at, ...path], { message: inValue })),
  );
  const ofCrates = [...unexpanded].flatMap(([name, { entries, problemAt }]) => {
    const loaded = crates.get(name);
    if (loaded === undefined) return [];
    const ofSources = sourceWarnings(loaded, files, (at) => entries[made.get(name)?.[at]?.entry ?? at] ?? {});
    if (!isFirst(name)) return ofSources;
    return [
      ...ofSources,
      ...inValues(loaded.crate.variables).map((path) => loaded.problemAt(path, { message: inValue })),
      ...entries.flatMap((entry, at) =>
        tagsIn(entry).map((path) =>
          problemAt(["resources", at, ...path], { message: path[0] === "content" ? inFile : inField }),
        ),
      ),
    ];
  });
  return [...ofLines, ...ofCrates];
}

function tagsIn(entry: Written): Path[] {
  return Object.entries(entry).flatMap(([key, value]) => {
    const isText = key === "content" || key === "line";
    if (!isFilled(entry, key) || (isText && (entry["template"] === false || entry["ensure"] === "absent"))) return [];
    return pathsTo(value, [key], (text) => tag.test(text) || (isText && jinjaComment.test(text)));
  });
}

/** They quote nothing but a name, since the file may be private. */
function sourceWarnings(loaded: LoadedCrate, files: StacksFiles, entryAt: (at: number) => Written): Problem[] {
  const seen = new Set<string>();
  return loaded.crate.resources.flatMap((resource, at) => {
    const source = resource.kind === "file" ? resource.source : undefined;
    if (source === undefined || "template" in entryAt(at) || seen.size === seen.add(source.path).size) return [];
    const warn = (message: string): Problem => loaded.problemAt(["resources", at, "source"], { message });
    const text = files.textOf(source);
    if (tag.test(text) || jinjaComment.test(text)) return warn(inFile);
    const isKnown = (name: string): boolean =>
      name === "envoy" || (name === "item" && "each" in entryAt(at)) || loaded.variableNames.has(name);
    // Grafana writes its labels without blanks, as in {{instance}}.
    const start = source.path.endsWith(".json") ? /\{\{-? +([a-z][\w.]*)/gu : /\{\{-? *([a-z][\w.]*)/gu;
    const isNamedSo = /\.(?:j2|liquid)$/u.test(source.path);
    const found = [...text.matchAll(start)].find(([, name = ""]) => isNamedSo || beginningsOf(name).some(isKnown));
    if (found === undefined) return [];
    return warn(
      `${source.path}:${text.slice(0, found.index).split("\n").length} has the variable ${found[1] ?? ""}, which is ` +
        "not filled in. Write `template: true` to have it rendered, or `template: false` if it is to stay.",
    );
  });
}

/** The templates of Go, which Docker and Prometheus use, name their values with a leading dot or dollar sign. */
function looksLikeLogic(text: string, known: ReadonlySet<string>): boolean {
  if (tag.test(text) || hasFilter(text)) return true;
  return [...text.replaceAll("{{{{", "").matchAll(/\{\{([^{}]*)\}\}/gu)].some(([, inner = ""]) => {
    const code = inner.replace(/"[^"]*"|'[^']*'/gu, "''").trim();
    if (/^[a-z][a-z0-9_.]*$|(?:^|[\s(-])[.$]/u.test(code)) return false;
    const names = code.toLowerCase().match(/[a-z][\w.]*/gu) ?? [];
    return /\w[([]|[=!]=|[<>|*+~]| if /u.test(code) || names.flatMap(beginningsOf).some((name) => known.has(name));
  });
}

export function pathsTo(value: unknown, path: Path, isSought: (text: string) => boolean): Path[] {
  if (typeof value === "string") return isSought(value) ? [path] : [];
  return Object.entries(value ?? {}).flatMap(([key, inner]) =>
    pathsTo(inner, [...path, Array.isArray(value) ? Number(key) : key], isSought),
  );
}
