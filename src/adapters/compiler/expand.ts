/**
 * Expands the crates that use `each`, or variables that a bolt cannot fill in; core/policy/expansion.ts describes the
 * result. A "line" is an entry of envoys.vgo, and an "entry" is one of the `resources` of a crate.
 *
 * Thousands of lines may each give a crate another list, so an entry is made again only for a line that has a value on
 * which it depends, and only once for equal values. The work then grows with the lines and what differs between them,
 * not with the lines times the size of the crate. A crate that needs none of this stays as it is.
 */
import { required } from "../../core/kernel/assert.ts";
import { memoized, append, memoizedByText } from "../../core/kernel/collections.ts";
import { textsOf } from "../../core/kernel/text.ts";
import { expansionLimits } from "../../core/policy/expansion.ts";
import { escapeBraces, namesIn, unescapeBraces } from "../../core/policy/fill.ts";
import type { Crate, Edit, PolicyLine, Selection, Variables } from "../../core/policy/policy.ts";
import { namesOfKeysIn } from "../../core/policy/private-keys.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { resourceId, type Resource } from "../../core/policy/resource.ts";
import type { Notation } from "../../core/policy/variable-value.ts";
import type { Path, Problem } from "../yaml/problem.ts";
import { ItemKeys, type GivenKeys } from "./item-keys.ts";
import { loadCrate, problemsMax, type LoadedCrate } from "./check.ts";
import { hasBraces, usedNamesOf, namesOfCondition, type UsedNames, type Written } from "./entries.ts";
import type { StacksFiles } from "./files.ts";
import { inEachCase, itemsOf, itemText, make, type Entry, type Fault, type Made, type Making } from "./make.ts";
import type { StacksNotations } from "./notations.ts";
import { writtenId, writtenKindOf } from "./resources.ts";
import {
  awaitsValue,
  beginningsOf,
  isItemName,
  readerOf,
  type Reader,
  Scope,
  type CrateValues,
  type Owner,
} from "./values.ts";
import { assertionOf } from "../../core/policy/assertion.ts";
import type { Edition } from "../../core/policy/edition.ts";
import { namesInTemplate, namesOfTemplate, usesIn, type Uses } from "./uses.ts";
import type { StacksSecrets } from "./secrets.ts";
import { variablesOf } from "./schema.ts";

type ProblemAt = LoadedCrate["problemAt"];

/** A crate as its file has it. `resources` has one for each of the `entries`, and undefined for an open one. */
export interface UnexpandedCrate {
  readonly edition: Edition;
  /**
   * Takes what can be published, but would give a machine something that was not meant. That is the policy's list of
   * refusals, or of warnings if the crate says `edition: 1`, so that an old version publishes after that one line.
   */
  readonly mistakes: Problem[];
  readonly problemAt: ProblemAt;
  readonly entries: readonly Written[];
  readonly resources: readonly (Resource | undefined)[];
}

/** A line, and its place `at` in the list of its file. */
interface PlacedLine {
  readonly line: PolicyLine;
  readonly problemAt: ProblemAt;
  readonly at: number;
}

/** A resource of an expanded crate, with the index of the entry that it was made from. */
export interface MadeFrom extends Made {
  readonly entry: number;
}

/** The files of stacks/ as they were read. */
interface ReadStacks {
  readonly lines: readonly PlacedLine[];
  readonly crates: Map<string, LoadedCrate>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
  /** Gets, for each expanded crate, how its resources were made. */
  readonly made: Map<string, readonly MadeFrom[]>;
  readonly unread: Set<string>;
  readonly warnings: Problem[];
  readonly secrets: StacksSecrets;
  /** Gets, for each entry with `each`, the keys of its items. */
  readonly itemKeys: Map<Written, GivenKeys>;
}

/** What the crates of a policy share while they are expanded. */
interface Shared {
  readonly files: StacksFiles;
  readonly notations: StacksNotations;
  readonly secrets: StacksSecrets;
  readonly itemKeys: ReadStacks["itemKeys"];
  readonly readers: Readonly<Record<Edition, Reader>>;
  readonly usesOfLines: (read: Reader) => Uses;
  readonly problems: Problem[];
  /** What is left of `expansionLimits`. */
  readonly left: Record<"resources" | "characters" | "differences" | "steps", number>;
  readonly warnings: Problem[];
  /** Called before an entry makes its resources, and may throw `ExpansionStopped`. Null while they are only counted. */
  readonly beforeMaking: (() => void) | null;
}

/** Counting resources ahead of making them begins only beyond this many, so a usual policy takes a single pass. */
const uncounted = { resources: 2_000, perLine: 4 } as const;

const noNames: ReadonlySet<string> = new Set();

/** Thrown to end the expansion of all crates, when a limit is passed or the problems are too many. */
class ExpansionStopped extends Error {
  override readonly name: string = "ExpansionStopped";
}

/** Replaces the crates that need it by their expansion; those with problems move to `unread`. */
export function expandCrates(stacks: ReadStacks, files: StacksFiles, notations: StacksNotations): Problem[] {
  const { crates, unread, secrets, itemKeys } = stacks;
  const readers = { 1: readerOf(1, secrets.names), 2: readerOf(2, secrets.names) };
  const lines = stacks.lines.map(({ line }) => line);
  const usesOfLines = memoized((read: Reader) => usesIn(lines, read));
  let countAt = expansionLimits.resources - uncounted.resources - uncounted.perLine * stacks.lines.length;
  const shared: Shared = {
    files,
    notations,
    secrets,
    itemKeys,
    readers,
    usesOfLines,
    problems: [],
    left: { ...expansionLimits },
    warnings: stacks.warnings,
    // Counting is far quicker than making, so a policy that passes a limit is refused before that work.
    beforeMaking: () => {
      if (shared.left.resources > countAt) return;
      countAt = -Infinity;
      const counting = { ...shared, left: { ...expansionLimits }, beforeMaking: null };
      const totals = new Map<string, number>();
      for (const { loaded, written } of toExpand)
        new CrateExpansion(loaded, written, counting).count(linesOf.get(loaded.crate.name) ?? [], totals);
    },
  };
  const toExpand = [...crates.values()].flatMap((loaded) => {
    const written = required(stacks.unexpanded.get(loaded.crate.name), "a crate was never read");
    const read = readers[written.edition];
    const hasOnlyPlainVariables = usesOfLines(read).size + usesIn([loaded.crate], read).size === 0;
    return hasOnlyPlainVariables && !written.resources.includes(undefined) ? [] : [{ loaded, written }];
  });
  const linesOf = new Map<string, PlacedLine[]>();
  for (const placed of toExpand.length === 0 ? [] : stacks.lines)
    for (const name of new Set(placed.line.crates)) append(linesOf, name, placed);
  let isStopped = false;
  for (const { loaded, written } of toExpand) {
    const { name } = loaded.crate;
    const before = shared.problems.length;
    try {
      const expanded = isStopped ? null : new CrateExpansion(loaded, written, shared).expand(linesOf.get(name) ?? []);
      if (expanded !== null) {
        crates.set(name, expanded.loaded);
        stacks.made.set(name, expanded.made);
      }
    } catch (caught) {
      if (!(caught instanceof ExpansionStopped)) throw caught;
      isStopped = true;
    }
    if (!isStopped && shared.problems.length === before) continue;
    crates.delete(name);
    unread.add(name);
  }
  return shared.problems;
}

/** The different texts of the templates among these. */
function templatesOf(made: readonly Made[]): readonly string[] {
  const texts = made.flatMap(({ resource: one }) =>
    one.kind === "file" && one.template !== undefined ? one.content : [],
  );
  return [...new Set(texts)].map(unescapeBraces);
}

/** An entry whose resources may depend on the line. */
interface VaryingEntry extends Entry {
  readonly at: number;
  /** The variables that it may use, directly or through other variables. */
  readonly reached: ReadonlySet<string>;
  /** Those of them whose values it needs at the publish. */
  readonly valuesNeeded: ReadonlySet<string>;
  /** Its resources, by the values of a line that matter to it. The key of a line without any is "". */
  readonly byValues: Map<string, readonly MadeFrom[]>;
  /** Its resources by their text, so that equal ones are kept once. */
  readonly distinct: Map<string, MadeFrom>;
  readonly itemKeys: ItemKeys;
  /** How many faults it has had, equal ones included. Past `problemsMax` no further item is made. */
  faulty: number;
}

/** The lines that agree in all values that matter to a crate. `own` has the entries that these values reach. */
interface LineGroup {
  readonly matches: string[];
  readonly own: ReadonlyMap<VaryingEntry, readonly MadeFrom[]>;
}

class CrateExpansion {
  readonly #loaded: LoadedCrate;
  readonly #written: UnexpandedCrate;
  readonly #shared: Shared;
  readonly #usesOfCrate: Uses;
  readonly #usesOfLines: Uses;
  /** The variables that use others somewhere. */
  readonly #composed: ReadonlySet<string>;
  readonly #owner: Owner;
  readonly #varying = new Map<number, VaryingEntry>();
  /** The entries with `each`, by their ids as written. */
  readonly #byId = new Map<string, number[]>();
  /** By the name of a variable, the entries that it may matter to. */
  readonly #reaching = new Map<string, VaryingEntry[]>();
  /** By the name of a variable, the entries that need its value at the publish. */
  readonly #needingValue = new Map<string, VaryingEntry[]>();
  /** The problems so far, by place and text, since many lines may run into one. */
  readonly #reported = new Set<string>();
  readonly #values: CrateValues;
  /** The entry whose resources are being made. */
  #current: VaryingEntry | undefined;
  #isNeeded: boolean;
  #hasLines = true;
  /** While resources are only counted, their lists stay empty. This has the length that each would have. */
  readonly #counts = new Map<readonly MadeFrom[] | undefined, number>();

  constructor(loaded: LoadedCrate, written: UnexpandedCrate, shared: Shared) {
    const { crate, problemAt } = loaded;
    this.#loaded = loaded;
    this.#written = written;
    this.#shared = shared;
    const { edition } = written;
    const read = shared.readers[edition];
    this.#usesOfCrate = usesIn([crate], read);
    this.#usesOfLines = shared.usesOfLines(read);
    this.#composed = new Set(
      [...this.#usesOfCrate, ...this.#usesOfLines].flatMap(([name, uses]) =>
        uses.isComputed || uses.names.size > 0 ? name : [],
      ),
    );
    this.#owner = ownerOf(crate, problemAt, shared.notations);
    this.#values = {
      edition,
      read,
      derive: (from, value) => shared.secrets.derive(from, value, this.#owner.variables),
      secrets: shared.secrets.names,
      reachOf: memoizedByText(1_000, (name) => this.#reach([name])),
      usual: new Map(),
      stop: (message) => this.#stop(required(this.#current, "a value is made for no entry"), message),
      spend: (count, what) =>
        this.#spend(required(this.#current, "a value is made for no entry"), what ?? "characters", count),
    };
    this.#isNeeded = written.resources.includes(undefined);
    for (const [at, entry] of written.entries.entries())
      if ("each" in entry) append(this.#byId, evenlySpaced(writtenId(entry)), at);
    for (const [at, entry] of written.entries.entries()) this.#add(entry, at);
  }

  /** Null if the crate turns out to need no expansion. */
  expand(lines: readonly PlacedLine[]): { readonly loaded: LoadedCrate; readonly made: readonly MadeFrom[] } | null {
    if (this.#varying.size === 0) return null;
    const groups = this.#groupsOf(lines);
    for (const { at, itemKeys } of this.#varying.values())
      for (const one of itemKeys.warnings())
        this.#shared.warnings.push(this.#loaded.problemAt(["resources", at, "when"], one));
    for (const { written, itemKeys } of this.#varying.values()) this.#shared.itemKeys.set(written, itemKeys.given);
    return this.#isNeeded ? this.#layOut(groups, lines) : null;
  }

  /**
   * Throws `ExpansionStopped` if the items pass a limit. `totals` has those of the crates so far, by the match of each
   * line.
   */
  count(lines: readonly PlacedLine[], totals: Map<string, number>): void {
    const groups = this.#groupsOf(lines);
    const entries = [...this.#varying.values()];
    const countOf = (entry: VaryingEntry, own?: LineGroup["own"]): number =>
      this.#counts.get(own?.get(entry) ?? entry.byValues.get("")) ?? 0;
    const usual = entries.reduce((sum, entry) => sum + countOf(entry), 0);
    for (const { matches, own } of this.#hasLines ? groups : []) {
      const count = [...own.keys()].reduce((sum, entry) => sum + countOf(entry, own) - countOf(entry), usual);
      for (const match of new Set(matches)) {
        const total = (totals.get(match) ?? 0) + count;
        totals.set(match, total);
        if (total <= resourceLimits.resources) continue;
        const largest = entries.reduce((a, b) => (countOf(b, own) > countOf(a, own) ? b : a));
        const excess = `With this, the line ${match} has ${total} resources, and a machine gets at most ${resourceLimits.resources}`;
        this.#stop(largest, `${excess}. Shorten its lists, or loop over one in a template.`);
      }
    }
  }

  /** Groups the lines by the values that matter to the crate, and makes the resources of each group. */
  #groupsOf(lines: readonly PlacedLine[]): readonly LineGroup[] {
    this.#hasLines = lines.length > 0;
    const groups = new Map<string, LineGroup>();
    /** The entries that every line so far has had values for. The others have been made with the defaults. */
    let notYetMade = [...this.#varying.values()];
    for (const placed of lines.length === 0 ? [undefined] : lines) {
      const variables = placed === undefined ? [] : this.#distinguishing(placed.line);
      const key = this.#keyOf(variables, this.#needingValue);
      const known = groups.get(key);
      if (known !== undefined) {
        known.matches.push(placed?.line.match ?? "");
        continue;
      }
      const scope = this.#scopeOf(placed);
      const own = new Map<VaryingEntry, readonly MadeFrom[]>();
      for (const entry of new Set(variables.flatMap(([name, value]) => this.#reachedBy(name, value))))
        if (this.#valuesKey(entry, variables) !== "") own.set(entry, this.#resourcesOf(entry, variables, scope));
      for (const entry of own.keys()) this.#spend(entry, "differences", 1);
      for (const entry of notYetMade) if (!own.has(entry)) this.#resourcesOf(entry, variables, scope);
      notYetMade = notYetMade.filter((entry) => own.has(entry));
      groups.set(key, { matches: [placed?.line.match ?? ""], own });
      this.#isNeeded ||= scope.hasExpanded;
    }
    return [...groups.values()];
  }

  /** The values by which lines are told apart. For logic, "80" differs from 80. */
  #distinguishing(line: PolicyLine): Variables {
    const isQuoted = (name: string): boolean =>
      this.#written.edition === 2 &&
      this.#needingValue.has(name) &&
      this.#shared.notations.of(line, name).notation === "1";
    return line.variables
      .filter(([name]) => this.#reaching.has(name))
      .map(([name, value]) => [name, isQuoted(name) ? `${value}\u0000` : value]);
  }

  /** Notes an entry as varying if its resources may depend on the line. */
  #add(written: Written, at: number): void {
    const closed = this.#written.resources[at];
    const kind = required(writtenKindOf(written), "the schema accepted a resource of no kind");
    const usedNames = usedNamesOf(written, kind, this.#written.edition);
    const others = this.#othersNamedBy(written);
    const reached = this.#reach([
      ...usedNames.all,
      ...this.#namesInConditionAndTemplate(written, closed),
      ...others.flatMap(({ all }) => all),
    ]);
    if (closed !== undefined && others.length === 0 && ![...reached].some((name) => this.#isExpanded(name))) return;
    const computed = [...reached].filter((name) =>
      [this.#usesOfCrate, this.#usesOfLines].some((uses) => uses.get(name)?.isComputed),
    );
    const valuesNeeded = this.#reach([
      ...computed,
      ...usedNames.neededByValue,
      ...others.flatMap(({ neededByValue }) => neededByValue),
    ]);
    for (const name of valuesNeeded) reached.add(name);
    const { crate, problemAt } = this.#loaded;
    const entry: VaryingEntry = {
      ...usedNames,
      written,
      kind,
      placeOf: (path) => placeIn(problemAt, ["resources", at, ...path]),
      notationOfEach: () => this.#shared.notations.ofEach(crate, at),
      at,
      reached,
      valuesNeeded,
      byValues: new Map(),
      distinct: new Map(),
      itemKeys: new ItemKeys(written),
      faulty: 0,
    };
    this.#varying.set(at, entry);
    for (const name of reached) append(this.#reaching, name, entry);
    for (const name of valuesNeeded) append(this.#needingValue, name, entry);
  }

  /** The names used by those entries with `each` that this entry lists in `depends_on` or `notify`. */
  #othersNamedBy(written: Written): UsedNames[] {
    const ids = "each" in written || this.#byId.size === 0 ? [] : [written["depends_on"], written["notify"]].flat();
    return ids
      .flatMap((id) => (typeof id === "string" ? this.#entriesNamed(id) : []))
      .map((at) => required(this.#written.entries[at], "an entry is missing"))
      .map((other) => {
        const usedNames = usedNamesOf(
          other,
          required(writtenKindOf(other), "an entry has no kind"),
          this.#written.edition,
        );
        return { ...usedNames, all: [...usedNames.all, ...this.#namesInConditionAndTemplate(other, undefined)] };
      });
  }

  #entriesNamed(id: string): readonly number[] {
    return (namesIn(id).some(isItemName) ? this.#byId.get(evenlySpaced(id)) : undefined) ?? [];
  }

  /** The names that the condition and the template of an entry may use. */
  #namesInConditionAndTemplate(written: Written, closed: Resource | undefined): readonly string[] {
    const composed = this.#composed;
    const tested = namesOfCondition(written);
    // Bolts pass all other values on as they are.
    if (closed !== undefined) {
      const names = composed.size === 0 ? [] : [...tested, ...namesOfTemplate(closed)];
      return names.filter((name) => beginningsOf(name).some((one) => composed.has(one)));
    }
    const { template = false, content, source } = written;
    if (template === false) return tested;
    if (typeof content === "string") return [...tested, ...namesInTemplate(escapeBraces(content))];
    const isKnown = typeof source === "string" && !hasBraces(source);
    return [...tested, ...(isKnown ? namesInTemplate(this.#shared.files.templateAt(source)) : composed)];
  }

  #isExpanded(name: string): boolean {
    return this.#usesOfCrate.has(name) || this.#usesOfLines.has(name);
  }

  /** The variables that these names may lead to, with the values of any line. */
  #reach(names: readonly string[]): Set<string> {
    const reached = new Set(names.flatMap(beginningsOf));
    // A loop over a set also visits what is added on the way.
    for (const name of reached)
      for (const uses of [this.#usesOfCrate, this.#usesOfLines])
        for (const used of uses.get(name)?.names ?? []) for (const one of beginningsOf(used)) reached.add(one);
    return reached;
  }

  /**
   * The entries that a line's value may change. A plain text changes only the entries that need its value, unless it
   * replaces a value that is not plain.
   */
  #reachedBy(name: string, value: string): readonly VaryingEntry[] {
    return (this.#keyOf([[name, value]], noNames) === "" ? this.#needingValue : this.#reaching).get(name) ?? [];
  }

  #valuesKey({ reached, valuesNeeded }: VaryingEntry, variables: Variables): string {
    return this.#keyOf(
      variables.filter(([name]) => reached.has(name)),
      valuesNeeded,
    );
  }

  /** A text that is equal for values that make equal resources; empty if they make those of the defaults. */
  #keyOf(variables: Variables, valuesNeeded: Pick<ReadonlySet<string>, "has">): string {
    const parts = variables.flatMap(([name, value]): unknown[] => {
      if (valuesNeeded.has(name) || !this.#values.read(name, value).isPlain) return [[name, value]];
      return beginningsOf(name).some((one) => (one === name ? this.#usesOfCrate.has(one) : this.#isExpanded(one)))
        ? [name]
        : [];
    });
    return parts.length === 0 ? "" : JSON.stringify(parts);
  }

  #scopeOf(placed: PlacedLine | undefined): Scope {
    const { notations } = this.#shared;
    if (placed === undefined) return new Scope([this.#owner], this.#values);
    const problemAt: ProblemAt = (path, complaint) => placed.problemAt([placed.at, ...path], complaint);
    return new Scope([ownerOf(placed.line, problemAt, notations), this.#owner], this.#values);
  }

  #resourcesOf(entry: VaryingEntry, variables: Variables, scope: Scope): readonly MadeFrom[] {
    const key = this.#valuesKey(entry, variables);
    const known = entry.byValues.get(key);
    if (known !== undefined) return known;
    const idsOfAll = (id: string): readonly string[] | undefined => {
      const others = this.#entriesNamed(id).flatMap((at) => this.#varying.get(at) ?? []);
      const made = others
        .flatMap((other) => this.#resourcesOf(other, variables, scope))
        .filter(({ resource }) => assertionOf(resource) === undefined);
      this.#current = entry;
      return others.length === 0 ? undefined : [...new Set(made.map(({ resource }) => resourceId(resource)))];
    };
    const making: Making = { scope, files: this.#shared.files, spend: this.#values.spend, namesOfTemplate, idsOfAll };
    this.#current = entry;
    const resources: MadeFrom[] = [];
    const { beforeMaking } = this.#shared;
    const take = (made: Made | readonly Fault[]): void => {
      if (beforeMaking === null) return;
      if ("resource" in made) resources.push(this.#keep(entry, made));
      else for (const fault of made) this.#report(entry, fault);
    };
    inEachCase(entry, null, making, take, () => {
      const found = itemsOf(entry, scope);
      const items = "path" in found ? [] : found;
      this.#spend(entry, "resources", Math.max(1, items.length));
      this.#spend(entry, "steps", items.length * entry.all.length);
      if (beforeMaking === null) this.#counts.set(resources, items.length + (this.#counts.get(resources) ?? 0));
      else if ("path" in found) this.#report(entry, found);
      else beforeMaking();
      for (const item of beforeMaking === null ? [] : items) {
        if (entry.faulty > problemsMax) break;
        entry.itemKeys.see(item, scope);
        inEachCase(entry, { item }, making, take, () => take(make(entry, item, making)));
      }
    });
    entry.byValues.set(key, resources);
    return resources;
  }

  #keep(entry: VaryingEntry, made: Made): MadeFrom {
    const text = JSON.stringify([made.resource, [...made.bound], ...textsOf(made.factCase)]);
    this.#spend(entry, "characters", text.length);
    const kept = entry.distinct.get(text) ?? { ...made, entry: entry.at };
    entry.distinct.set(text, kept);
    return kept;
  }

  #spend(entry: VaryingEntry, what: keyof Shared["left"], count: number): void {
    const isTooLong = what === "resources" && count > resourceLimits.resources;
    if (!isTooLong && (this.#shared.left[what] -= count) >= 0) return;
    const message = isTooLong
      ? `This makes ${count} resources, and a machine gets at most ${resourceLimits.resources}.`
      : `With this resource, \`each\` and variables make more than ${expansionLimits[what]} ${what === "differences" ? "differences from the defaults" : what} for all different ` +
        "lines together. Let more lines share their values, or loop over a list in one template.";
    this.#stop(entry, message);
  }

  #stop(entry: VaryingEntry, message: string): never {
    this.#report(entry, { path: "each" in entry.written ? ["each"] : [], message });
    throw new ExpansionStopped();
  }

  #report(entry: VaryingEntry, { path, ...complaint }: Fault): void {
    if (!this.#hasLines && awaitsValue(complaint)) return;
    entry.faulty++;
    const { problems } = this.#shared;
    const problem = this.#loaded.problemAt(["resources", entry.at, ...path], complaint);
    const text = JSON.stringify(problem);
    if (!this.#reported.has(text)) problems.push(problem);
    this.#reported.add(text);
    if (problems.length >= problemsMax) throw new ExpansionStopped();
  }

  /** Puts the resources of the defaults first, and then those of single lines, entry by entry. */
  #layOut(groups: readonly LineGroup[], lines: readonly PlacedLine[]): { loaded: LoadedCrate; made: MadeFrom[] } {
    const made: MadeFrom[] = [];
    const starts = this.#written.resources.map((resource, at) => {
      const start = made.length;
      const entry = this.#varying.get(at);
      if (entry !== undefined) for (const one of usualOf(entry, groups)) made.push(one);
      else if (resource !== undefined) made.push({ resource, bound: new Map(), entry: at });
      return start;
    });
    const usual = made.length;
    const edited = groups.map(({ matches, own }) => {
      const edits = [...own].filter(([entry, resources]) => !isSame(resources, usualOf(entry, groups)));
      for (const [entry, { length }] of edits)
        this.#spend(entry, "differences", length + usualOf(entry, groups).length);
      return { matches, edits: edits.sort(([a], [b]) => a.at - b.at) };
    });
    const added = new Set(edited.flatMap(({ edits }) => edits.flatMap(([, resources]) => resources)));
    const places = new Map([...added].sort((a, b) => a.entry - b.entry).map((one) => [one, made.push(one) - 1]));
    const selections = new Map<string, Selection & { readonly matches: string[] }>();
    for (const group of edited) {
      const edits = group.edits.map(([entry, resources]): Edit => ({
        at: starts[entry.at] ?? 0,
        removes: usualOf(entry, groups).length,
        adds: resources.map((one) => places.get(one) ?? 0),
      }));
      const selection = selections.get(JSON.stringify(edits)) ?? { matches: [], edits };
      for (const match of group.matches) selection.matches.push(match);
      if (edits.length > 0) selections.set(JSON.stringify(edits), selection);
    }
    const expansion = { ...this.#namesUsed(lines), usual, selections: [...selections.values()] };
    const variables = variablesOf(Object.fromEntries(this.#owner.variables));
    const crate = { ...this.#loaded.crate, variables, resources: made.map(({ resource }) => resource), expansion };
    return { loaded: loadCrate(crate, problemsOfEntries(this.#loaded.problemAt, made)), made };
  }

  #namesUsed(lines: readonly PlacedLine[]): Record<"variables" | "secrets", readonly string[]> {
    const owners = [this.#loaded.crate, ...lines.map(({ line }) => line)];
    const given = new Set(owners.flatMap(({ variables }) => variables.map(([name]) => name)));
    const names = [...this.#reaching.keys()].filter((name) => given.has(name)).sort();
    // A value that stands in the place of a private key is hidden like a secret, and resources no longer show which.
    const ofKeys = [...this.#varying.values()].flatMap(({ written, neededByValue, distinct }) =>
      [...textsOf(written), ...templatesOf([...distinct.values()])]
        .flatMap(namesOfKeysIn)
        .flatMap((name) => (isItemName(name) ? neededByValue : name)),
    );
    const hidden = this.#reach(ofKeys);
    const isSecret = (name: string): boolean => this.#shared.secrets.names.has(name) || hidden.has(name);
    return { variables: names.filter((name) => !isSecret(name)), secrets: names.filter(isSecret) };
  }
}

/**
 * The resources that an entry makes with the crate's defaults. If no line uses the defaults, these are the resources
 * that all lines get, or none if the lines differ.
 */
function usualOf(entry: VaryingEntry, groups: readonly LineGroup[]): readonly MadeFrom[] {
  const known = entry.byValues.get("");
  if (known !== undefined) return known;
  const first = groups[0]?.own.get(entry) ?? [];
  const usual = groups.every(({ own }) => isSame(own.get(entry) ?? [], first)) ? first : [];
  entry.byValues.set("", usual);
  return usual;
}

function evenlySpaced(id: string): string {
  return id.replaceAll(/\{\{\s*([\w.-]+)\s*\}\}/gu, "{{ $1 }}");
}

function isSame(some: readonly Made[], others: readonly Made[]): boolean {
  return some === others || (some.length === others.length && some.every((one, at) => one === others[at]));
}

/** Reports a problem of a resource at the entry that it was made from. */
function problemsOfEntries(problemAt: ProblemAt, made: readonly MadeFrom[]): ProblemAt {
  return (path, complaint) => {
    const [section, at, ...rest] = path;
    const from = section === "resources" && typeof at === "number" ? made[at] : undefined;
    if (from === undefined) return problemAt(path, complaint);
    const message = complaint.message + (from.itemPlace === undefined ? "" : itemText(from.itemPlace));
    return problemAt(["resources", from.entry, ...rest], { ...complaint, message });
  };
}

function ownerOf(owner: Crate | PolicyLine, problemAt: ProblemAt, notations: StacksNotations): Owner {
  return {
    variables: new Map(owner.variables),
    placeOf: (path) => placeIn(problemAt, path),
    notationOf: (name) => JSON.parse(notations.of(owner, name).notation) as Notation,
  };
}

function placeIn(problemAt: ProblemAt, path: Path): string {
  const { file, line, column } = problemAt(path, { message: "" });
  return `${file}:${line}:${column}`;
}
