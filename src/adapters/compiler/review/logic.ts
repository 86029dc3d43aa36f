/**
 * Warns of template syntax that will not be evaluated: Liquid in a crate of edition 1, and in a source file that is not
 * marked as a template. The syntax may be meant for another program, so it never stops a publish.
 */
import { envoyVariables } from "../../../core/policy/fill.ts";
import type { Variables } from "../../../core/policy/policy.ts";
import { plainValue } from "../../../core/policy/variable-value.ts";
import type { Path, Problem } from "../../yaml/problem.ts";
import type { LoadedCrate } from "../check.ts";
import { takesVariables, type Written } from "../entries.ts";
import type { UnexpandedCrate } from "../expand.ts";
import type { StacksFiles } from "../files.ts";
import type { PlacedLine } from "../layers.ts";
import { jinjaComment } from "./templates.ts";
import { beginningsOf, hasFilter } from "../values.ts";

/** The files of stacks/ as they were read. */
export interface ReadStacks {
  readonly lines: readonly PlacedLine[];
  readonly crates: ReadonlyMap<string, LoadedCrate>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
  /** For each expanded crate, the index of the entry that each of its resources was made from. */
  readonly made: ReadonlyMap<string, readonly { readonly entry: number }[]>;
  readonly secrets: { readonly names: ReadonlySet<string> };
}

const liquidTag =
  /\{%-?\s*(?:if|unless|case|for|assign|capture|set|include|raw|comment|#)\s(?:[^%]|%(?!\})){0,500}%\}/u;
const logicInValueMessage =
  "This logic stays as text, with its braces, and counts as true. Give the crate that reads it `edition: 2` to have " +
  "it worked out; there {% raw %} keeps a text, and {{{{ stands for two braces anywhere.";
const tagInFieldMessage =
  "This tag stays as text, and all that it encloses takes effect. Give the crate `edition: 2` to have it worked " +
  "out; there, text that is to stay stands between {% raw %} and {% endraw %}.";
const tagInFileMessage =
  "This has a tag or a comment of a template, which is written to the machine as it is. Write `template: true` to " +
  "have it rendered, or `template: false` if it is to stay.";

export function logicWarnings({ lines, crates, unexpanded, made, secrets }: ReadStacks, files: StacksFiles): Problem[] {
  const isFirstEdition = (crate: string): boolean => unexpanded.get(crate)?.edition === 1;
  const owners = [...[...crates.values()].map(({ crate }) => crate), ...lines.map(({ line }) => line)];
  const known = new Set([...envoyVariables, ...owners.flatMap(({ variables }) => variables.map(([name]) => name))]);
  const pathsToLogic = (variables: Variables): Path[] =>
    variables.flatMap(([name, value]) =>
      /\{[{%]/u.test(value) && !secrets.names.has(name)
        ? pathsTo(plainValue(value), ["variables", name], (text) => looksLikeLogic(text, known)).slice(0, 1)
        : [],
    );
  const lineWarnings = lines.flatMap(({ line, problemAt, at }) =>
    pathsToLogic(line.variables)
      .filter(([, name]) =>
        line.crates.some((one) => isFirstEdition(one) && crates.get(one)?.variableNames.has(String(name))),
      )
      .map((path) => problemAt([at, ...path], { message: logicInValueMessage })),
  );
  const crateWarnings = [...unexpanded].flatMap(([name, { entries, problemAt }]) => {
    const loaded = crates.get(name);
    if (loaded === undefined) return [];
    const entryOfResource = (at: number): Written => entries[made.get(name)?.[at]?.entry ?? at] ?? {};
    const fileWarnings = sourceWarnings(loaded, files, entryOfResource);
    if (!isFirstEdition(name)) return fileWarnings;
    return [
      ...fileWarnings,
      ...pathsToLogic(loaded.crate.variables).map((path) => loaded.problemAt(path, { message: logicInValueMessage })),
      ...entries.flatMap((entry, at) =>
        pathsToTags(entry).map((path) =>
          problemAt(["resources", at, ...path], {
            message: path[0] === "content" ? tagInFileMessage : tagInFieldMessage,
          }),
        ),
      ),
    ];
  });
  return [...lineWarnings, ...crateWarnings];
}

/** The places within an entry that have a Liquid tag, or a Jinja comment in the text of a file. */
function pathsToTags(entry: Written): Path[] {
  return Object.entries(entry).flatMap(([key, value]) => {
    const isText = key === "content" || key === "line";
    if (!takesVariables(entry, key) || (isText && (entry["template"] === false || entry["ensure"] === "absent")))
      return [];
    return pathsTo(value, [key], (text) => liquidTag.test(text) || (isText && jinjaComment.test(text)));
  });
}

/**
 * Warns of template syntax in the source files of a crate, unless the entry says whether the file is a template. A
 * warning quotes at most the name of a variable, since the file may be private.
 */
function sourceWarnings(loaded: LoadedCrate, files: StacksFiles, entryAt: (at: number) => Written): Problem[] {
  const seen = new Set<string>();
  return loaded.crate.resources.flatMap((resource, at) => {
    const source = resource.kind === "file" ? resource.source : undefined;
    if (source === undefined || "template" in entryAt(at) || seen.has(source.path)) return [];
    seen.add(source.path);
    const warn = (message: string): Problem => loaded.problemAt(["resources", at, "source"], { message });
    const text = files.textOf(source);
    if (liquidTag.test(text) || jinjaComment.test(text)) return warn(tagInFileMessage);
    const isKnown = (name: string): boolean =>
      name === "envoy" || (name === "item" && "each" in entryAt(at)) || loaded.variableNames.has(name);
    // Grafana writes its labels without blanks, as in {{instance}}.
    const variableStart = source.path.endsWith(".json") ? /\{\{-? +([a-z][\w.]*)/gu : /\{\{-? *([a-z][\w.]*)/gu;
    const hasTemplateSuffix = /\.(?:j2|liquid)$/u.test(source.path);
    const found = [...text.matchAll(variableStart)].find(
      ([, name = ""]) => hasTemplateSuffix || beginningsOf(name).some(isKnown),
    );
    if (found === undefined) return [];
    return warn(
      `${source.path}:${text.slice(0, found.index).split("\n").length} has the variable ${found[1] ?? ""}, which is ` +
        "not filled in. Write `template: true` to have it rendered, or `template: false` if it is to stay.",
    );
  });
}

/**
 * Whether the value of a variable seems to contain Liquid that is more than `{{ name }}`. The templates of Go, which
 * Docker and Prometheus use, do not count: they name their values with a leading dot or dollar sign.
 */
function looksLikeLogic(text: string, known: ReadonlySet<string>): boolean {
  if (liquidTag.test(text) || hasFilter(text)) return true;
  return [...text.replaceAll("{{{{", "").matchAll(/\{\{([^{}]*)\}\}/gu)].some(([, inner = ""]) => {
    const code = inner.replace(/"[^"]*"|'[^']*'/gu, "''").trim();
    if (/^[a-z][a-z0-9_.]*$|(?:^|[\s(-])[.$]/u.test(code)) return false;
    const names = code.toLowerCase().match(/[a-z][\w.]*/gu) ?? [];
    return /\w[([]|[=!]=|[<>|*+~]| if /u.test(code) || names.flatMap(beginningsOf).some((name) => known.has(name));
  });
}

/** The paths to all texts within a YAML value that pass the test. `path` leads to the value itself. */
export function pathsTo(value: unknown, path: Path, isSought: (text: string) => boolean): Path[] {
  if (typeof value === "string") return isSought(value) ? [path] : [];
  return Object.entries(value ?? {}).flatMap(([key, inner]) =>
    pathsTo(inner, [...path, Array.isArray(value) ? Number(key) : key], isSought),
  );
}
