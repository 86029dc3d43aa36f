/**
 * A policy stores each variable as text, which loses two things that a template's output can depend on: whether a value
 * such as "80" stood in quotes, and the order of a map's keys. A variable's "notation" records both. This file finds it
 * by parsing the YAML files of stacks/ once more, and only when a template needs it.
 *
 * A variable's `owner` is a crate, or a line (an entry of envoys.vgo).
 */
import { isMap, isScalar, isSeq, parseDocument } from "yaml";
import type { Crate, PolicyLine, SourceFile } from "../../core/policy/policy.ts";
import { cratesFolder, sharedFolderOf } from "../../core/policy/validity.ts";
import { isCollection, typedValue, type Notation } from "../../core/policy/variable-value.ts";

export interface WrittenVariable {
  /** A `Notation` as JSON. */
  readonly notation: string;
  /** Its unquoted numbers and booleans that are still kept as texts, such as 1.0 and True. */
  readonly untyped: readonly string[];
}

export const plainly: WrittenVariable = { notation: "0", untyped: [] };

type ByName = Pick<ReadonlyMap<string, WrittenVariable>, "get">;

/** A line, and which entry gave it each variable. Entries are numbered through all files of lines, in their order. */
interface WrittenLine {
  readonly line: PolicyLine;
  readonly entryOf: (variable: string) => number;
}

export class StacksNotations {
  readonly #lines: readonly WrittenLine[];
  readonly #sources: readonly SourceFile[];
  readonly #found = new Map<Crate | PolicyLine, ByName>();
  /** The notations of the values in variables/ and secrets/, which replace a crate's own. */
  #shared: ByName | undefined;
  #last: { readonly name: string; readonly tree: unknown } | undefined;

  constructor(lines: readonly WrittenLine[], sources: readonly SourceFile[]) {
    this.#lines = lines;
    this.#sources = sources;
  }

  of(owner: Crate | PolicyLine, name: string): WrittenVariable {
    const value = owner.variables.find(([one]) => one === name)?.[1] ?? "";
    if (!isCollection(value) && !/^(?:true|false|-?\d[\d.e+-]*)$/iu.test(value)) return plainly;
    const shared = "name" in owner ? (this.#shared ??= sharedIn(this.#sources)).get(name) : undefined;
    if (shared !== undefined) return shared;
    if (!this.#found.has(owner)) this.#read(owner);
    return this.#found.get(owner)?.get(name) ?? plainly;
  }

  /** The notation of the list or map that stands as `each` in an entry of a crate's resources. */
  ofEach(crate: Crate, at: number): Notation {
    const entries = new Map(entriesOf(this.#treeOf(crate))).get("resources");
    return notationOf(new Map(entriesOf(isSeq(entries) ? entries.items[at] : null)).get("each"), []);
  }

  /** Crates are worked on one after the other, so only the last tree is kept. */
  #treeOf({ name }: Crate): unknown {
    if (this.#last?.name !== name) {
      const source = this.#sources.find(({ path }) => path === `${cratesFolder}/${name}.vgo`);
      this.#last = { name, tree: treeOf(source?.text ?? "") };
    }
    return this.#last.tree;
  }

  #read(owner: Crate | PolicyLine): void {
    if ("name" in owner) {
      this.#found.set(owner, variablesIn(this.#treeOf(owner)));
      return;
    }
    const all = this.#sources.flatMap(({ path, text }) => {
      const tree = path.startsWith(`${cratesFolder}/`) || sharedFolderOf(path) !== undefined ? null : treeOf(text);
      return isSeq(tree) ? tree.items.map(variablesIn) : [];
    });
    for (const { line, entryOf } of this.#lines)
      this.#found.set(line, { get: (name) => all[entryOf(name)]?.get(name) });
  }
}

/** Parses a file without limits. It has been read without a problem before, so it is within them. */
function treeOf(text: string): unknown {
  const lines = text.includes("\n") ? text : text.replaceAll("\r", "\n");
  return parseDocument(lines, { stringKeys: true, uniqueKeys: false, prettyErrors: false, logLevel: "silent" })
    .contents;
}

function entriesOf(node: unknown): (readonly [string, unknown])[] {
  return isMap(node) ? node.items.map(({ key, value }) => [String(isScalar(key) ? key.value : ""), value]) : [];
}

/** The folders of shared values have the names of the sections. */
function sharedIn(sources: readonly SourceFile[]): ByName {
  return new Map(
    sources.flatMap(({ path, text }) => {
      const folder = sharedFolderOf(path);
      return folder === undefined ? [] : [...variablesOfSections(new Map([[folder, treeOf(text)]]))];
    }),
  );
}

function variablesIn(owner: unknown): ByName {
  return variablesOfSections(new Map(entriesOf(owner)));
}

function variablesOfSections(sections: ReadonlyMap<string, unknown>): ReadonlyMap<string, WrittenVariable> {
  const found = new Map<string, WrittenVariable>();
  for (const [name, node] of entriesOf(sections.get("variables"))) {
    const untyped: string[] = [];
    found.set(name, { notation: JSON.stringify(notationOf(node, untyped)), untyped });
  }
  // A secret is a text, also without quotes.
  for (const [name] of entriesOf(sections.get("secrets"))) found.set(name, { notation: "1", untyped: [] });
  return found;
}

/**
 * 0 means that there is nothing to record, and 1 a text that would otherwise be read as a number or boolean. A list has
 * the notations of its items. A map has a pair for each key, in the written order: the key's index in the stored map,
 * and the notation of its value. Unquoted values that stay texts are also added to `untyped`.
 */
function notationOf(node: unknown, untyped: string[]): Notation {
  if (isScalar(node)) {
    const { value, source = "" } = node;
    if (typeof value === "string") return typeof typedValue(value) === "string" ? 0 : 1;
    if (typeof typedValue(source) === "string") untyped.push(source);
    return 0;
  }
  if (isSeq(node)) {
    const items = node.items.map((item) => notationOf(item, untyped));
    return items.every((item) => item === 0) ? 0 : items;
  }
  const entries = entriesOf(node);
  const packed = new Map(Object.keys(Object.fromEntries(entries)).map((key, at) => [key, at]));
  const pairs = entries.map(([key, value]) => [packed.get(key) ?? 0, notationOf(value, untyped)] as const);
  return pairs.every(([place, inner], at) => place === at && inner === 0) ? 0 : pairs;
}
