/** Finds template syntax that would reach a machine as it is, in a source file that is not marked as a template. */
import type { Path, Problem } from "../../yaml/problem.ts";
import type { LoadedCrate } from "../check.ts";
import type { Written } from "../entries.ts";
import type { UnexpandedCrate } from "../expand.ts";
import type { StacksFiles } from "../files.ts";
import type { PlacedLine } from "../layers.ts";
import { jinjaComment } from "./templates.ts";
import { beginningsOf } from "../values.ts";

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
const tagInFileMessage =
  "This has a tag or a comment of a template, which is written to the machine as it is. Write `template: true` to " +
  "have it rendered, or `template: false` if it is to stay.";

/** Adds to the `mistakes` of each crate. */
export function reviewSources({ crates, unexpanded, made }: ReadStacks, files: StacksFiles): void {
  for (const [name, { entries, mistakes }] of unexpanded) {
    const loaded = crates.get(name);
    const entryAt = (at: number): Written => entries[made.get(name)?.[at]?.entry ?? at] ?? {};
    if (loaded !== undefined) mistakes.push(...sourceMistakes(loaded, files, entryAt));
  }
}

/**
 * An entry may say whether its file is a template, and then has no mistake. A problem quotes at most the name of a
 * variable, since the file may be private.
 */
function sourceMistakes(loaded: LoadedCrate, files: StacksFiles, entryAt: (at: number) => Written): Problem[] {
  const seen = new Set<string>();
  return loaded.crate.resources.flatMap((resource, at) => {
    const source = resource.kind === "file" ? resource.source : undefined;
    if (source === undefined || "template" in entryAt(at) || seen.has(source.path)) return [];
    seen.add(source.path);
    const problem = (message: string): Problem => loaded.problemAt(["resources", at, "source"], { message });
    const text = files.textOf(source);
    if (liquidTag.test(text) || jinjaComment.test(text)) return problem(tagInFileMessage);
    const isKnown = (name: string): boolean =>
      name === "envoy" || (name === "item" && "each" in entryAt(at)) || loaded.variableNames.has(name);
    // Grafana writes its labels without blanks, as in {{instance}}.
    const variableStart = source.path.endsWith(".json") ? /\{\{-? +([a-z][\w.]*)/gu : /\{\{-? *([a-z][\w.]*)/gu;
    const hasTemplateSuffix = /\.(?:j2|liquid)$/u.test(source.path);
    const found = [...text.matchAll(variableStart)].find(
      ([, name = ""]) => hasTemplateSuffix || beginningsOf(name).some(isKnown),
    );
    if (found === undefined) return [];
    return problem(
      `${source.path}:${text.slice(0, found.index).split("\n").length} has the variable ${found[1] ?? ""}, which is ` +
        "not filled in. Write `template: true` to have it rendered, or `template: false` if it is to stay.",
    );
  });
}

/** The paths to all texts within a YAML value that pass the test. `path` leads to the value itself. */
export function pathsTo(value: unknown, path: Path, isSought: (text: string) => boolean): Path[] {
  if (typeof value === "string") return isSought(value) ? [path] : [];
  return Object.entries(value ?? {}).flatMap(([key, inner]) =>
    pathsTo(inner, [...path, Array.isArray(value) ? Number(key) : key], isSought),
  );
}
