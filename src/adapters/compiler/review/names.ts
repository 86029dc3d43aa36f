/**
 * Finds names that nothing reads: variables of a crate, and keys of the items of `each`. Such a name is a mistake if it
 * was meant for a place that now gets a default, and is otherwise only warned of.
 */
import { memoized } from "../../../core/kernel/collections.ts";
import { closestWord, textsOf } from "../../../core/kernel/text.ts";
import { isMadeName, noteOf } from "../../../core/policy/crate-notes.ts";
import type { Problem } from "../../yaml/problem.ts";
import type { LoadedCrate } from "../check.ts";
import type { Written } from "../entries.ts";
import type { UnexpandedCrate } from "../expand.ts";
import type { StacksFiles } from "../files.ts";
import { beginningsOf } from "../values.ts";
import type { GivenKeys } from "../item-keys.ts";

interface ReadStacks {
  readonly crates: ReadonlyMap<string, LoadedCrate>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
  readonly requires: ReadonlyMap<string, readonly string[]>;
  readonly made: ReadonlyMap<string, readonly { readonly entry: number }[]>;
  readonly secrets: { readonly names: ReadonlySet<string> };
  readonly itemKeys: ReadonlyMap<Written, GivenKeys>;
}

/**
 * Something that may read variables: an entry, or the variable `name`. `code` is all that stands in its braces, its
 * condition and its template.
 */
interface Reader {
  readonly name?: string;
  readonly code: string;
}

/** The most warnings of each sort for one crate or entry. */
const warningsMax = 20;

const namesOf = memoized(({ code }: Reader) => new Set(code.match(/(?<![\w.])[a-z][\w.]*/gu)?.flatMap(beginningsOf)));

function codeIn(texts: readonly string[]): string {
  return texts.flatMap((text) => text.match(/\{[{%][^{}]*/gu) ?? []).join("}\n") + "}";
}

/** Returns the warnings, and adds to the `mistakes` of each crate. */
export function unreadNames(stacks: ReadStacks, files: StacksFiles): Problem[] {
  const ofEntries = new Map<Written, Reader>();
  const readers: Reader[] = [];
  for (const [name, { crate }] of stacks.crates) {
    const templates = new Map<number, Set<string>>();
    for (const [at, one] of crate.resources.entries()) {
      if (one.kind !== "file" || one.template === undefined) continue;
      const entry = stacks.made.get(name)?.[at]?.entry ?? at;
      templates.getOrInsertComputed(entry, () => new Set()).add(one.content);
    }
    for (const [at, entry] of (stacks.unexpanded.get(name)?.entries ?? []).entries()) {
      const { source, template, when } = entry;
      const texts =
        templates.get(at) ?? (template === true && typeof source === "string" ? [files.templateAt(source)] : []);
      ofEntries.set(entry, { code: `${codeIn([...textsOf(entry), ...texts])} ${textsOf(when).join()}` });
    }
    for (const [one, value] of crate.variables)
      if (/\{[{%]/u.test(value)) readers.push({ name: one, code: codeIn([value]) });
  }
  const all = [...readers, ...ofEntries.values()];
  return [...stacks.crates].flatMap(([name, loaded]) => {
    const { entries = [], problemAt = loaded.problemAt, mistakes = [] } = stacks.unexpanded.get(name) ?? {};
    const ofKeys = entries.flatMap((entry, at) => {
      const keys = stacks.itemKeys.get(entry);
      if (keys === undefined || keys.size === 0) return [];
      const code = [ofEntries.get(entry)?.code, ...readersOfItems(entry, all).map((one) => one.code)].join("\n");
      return unreadKeys(keys, code).flatMap(({ message, isMistake }) => {
        const problem = problemAt(["resources", at, "each"], { message });
        if (isMistake) mistakes.push(problem);
        return isMistake ? [] : problem;
      });
    });
    return [
      ...ofKeys,
      ...unreadVariables(
        loaded,
        entries.flatMap((entry) => ofEntries.get(entry) ?? []),
        stacks,
      ),
    ];
  });
}

function unreadVariables(
  { crate, names, problemAt }: LoadedCrate,
  own: readonly Reader[],
  stacks: ReadStacks,
): Problem[] {
  const { variables = [], secrets = [] } = crate.expansion ?? {};
  const readers = [...own, { code: codeIn(crate.variables.map(([, value]) => value)) }];
  const read = new Set([...names.flat(), ...variables, ...secrets, ...noteOf(crate, "shared")]);
  return crate.variables
    .filter(([name]) => !isMadeName(name) && !read.has(name) && !readers.some((one) => namesOf(one).has(name)))
    .slice(0, warningsMax)
    .flatMap(([name]) => {
      const other = stacks.requires.get(crate.name)?.find((one) => stacks.crates.get(one)?.variableNames.has(name));
      const advice =
        other === undefined
          ? "Correct its name, or take it out."
          : `It does not reach the crate ${other}; set it in envoys.vgo or variables/.`;
      const section = stacks.secrets.names.has(name) ? "secrets" : "variables";
      const problem = problemAt([section, name], {
        message: `Nothing in this crate reads this ${section.slice(0, -1)}. ${advice}`,
      });
      if (other !== undefined) stacks.unexpanded.get(crate.name)?.mistakes.push(problem);
      return other === undefined ? problem : [];
    });
}

/** All that may see the items of this entry, in any crate and through any variable. */
function readersOfItems({ each }: Written, all: readonly Reader[]): Reader[] {
  const names = new Set(namesOf({ code: codeIn(textsOf(each)) }));
  const found = new Set<Reader>();
  // A loop over a set also visits what is added on the way.
  for (const name of names) {
    if (["default", "envoy", "omit"].includes(name)) continue;
    for (const one of all.filter((reader) => reader.name === name || namesOf(reader).has(name))) {
      found.add(one);
      if (one.name !== undefined) for (const used of [one.name, ...namesOf(one)]) names.add(used);
    }
  }
  return [...found];
}

function unreadKeys(keys: GivenKeys, code: string): { message: string; isMistake: boolean }[] {
  const takesWhole = /\bitem(?:\.value)?\s*(?:[|}%-]|\[[^"'])|[:,]\s*item\b(?!\.)|\|\s*(?:json|yaml)\b/u.test(code);
  const isRead = (key: string): boolean =>
    new RegExp(`[."']${key.replace(/[^\w\s-]/gu, ".")}(?![\\w-])`, "u").test(code);
  const read = [...new Set(code.match(/(?<=\bitem\.(?:value\.)?)\w+/gu))];
  return [...(takesWhole ? [] : keys)]
    .filter(([key]) => !isRead(key))
    .slice(0, warningsMax)
    .map(([key, item]) => {
      // Beside `uid`, `gid` is no typo.
      const lacked = read.filter((one) => !item.has(one));
      const meant = key === "state" && lacked.includes("ensure") ? "ensure" : closestWord(key, lacked);
      const advice = meant === undefined ? `Use it as item.${key}` : `The crate reads ${meant}; make the two agree`;
      const message = `Nothing reads the key ${key} of the item at ${item.get(key)?.place() ?? ""}, so it has no effect. ${advice}, or take it out.`;
      return { message, isMistake: meant !== undefined };
    });
}
