/**
 * Before a publish, finds the mistakes that show only when the files of a policy (the folder stacks/) are put together:
 * unknown names, contradictions, cycles, variables without a value, catalogs that are too large.
 *
 * A "line" is an entry of envoys.vgo: it gives the hostnames that it matches some crates (configcrates) and values for
 * their variables. The resources of a line are assembled as a bolt would do it, and every problem gets its position in
 * the file. A policy may have thousands of lines that differ only in a value, so similar lines share most of that work
 * (`checkLines`).
 */
import { required } from "../../core/kernel/assert.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { memoized } from "../../core/kernel/collections.ts";
import { closestWord, textsOf } from "../../core/kernel/text.ts";
import { decodeCatalog, encodeCatalog } from "../../core/policy/codec.ts";
import { addedFor, placesFor, selectionFor, usualCount } from "../../core/policy/expansion.ts";
import { envoyVariables, fillText, namesIn } from "../../core/policy/fill.ts";
import { fillResource } from "../../core/policy/live.ts";
import { mergeResources } from "../../core/policy/merge.ts";
import { cycleIn } from "../../core/policy/order.ts";
import type { Crate, PolicyLine, Variables } from "../../core/policy/policy.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { resourceId, fieldOf, kindOf, type Resource } from "../../core/policy/resource.ts";
import { secretsOf } from "../../core/policy/secrets.ts";
import { accountsOf, subjectKey } from "../../core/policy/subject.ts";
import { isNotationName } from "../../core/policy/variable-value.ts";
import { filledSizeIn, excessOf } from "../../core/policy/weight.ts";
import type { Complaint, Path, Problem } from "../yaml/problem.ts";
import { Declarations, sectionedFiles, type Declaration } from "./conflicts.ts";
import { awaitsValue, noValue } from "./values.ts";
import { twoFieldsText } from "../../core/policy/kinds/shared-fields.ts";
import { isWanted, withoutCondition } from "../../core/policy/conditions/selection.ts";

/** The most problems that one check of a policy reports. */
export const problemsMax = 200;

/** A crate with facts that are computed once for all lines. */
export interface LoadedCrate {
  readonly crate: Crate;
  readonly problemAt: (path: Path, complaint: Complaint) => Problem;
  /** Braces that begin no variable. */
  readonly strayBraces: readonly Problem[];
  /** For each resource, in the crate's order, the names of the variables that the resource uses. */
  readonly names: readonly (readonly string[])[];
  /** The names of all variables that the crate uses or sets. */
  readonly variableNames: ReadonlySet<string>;
}

export function loadCrate(crate: Crate, problemAt: LoadedCrate["problemAt"]): LoadedCrate {
  const { variables, resources, expansion } = crate;
  const names = resources.map((resource) => [...new Set(textsOf(resource).flatMap(namesIn))]);
  return {
    crate,
    problemAt,
    names,
    strayBraces: braceProblems(crate, problemAt),
    variableNames: new Set([
      ...variables.map(([name]) => name),
      ...names.flat(),
      ...(expansion?.variables ?? []),
      ...(expansion?.secrets ?? []),
    ]),
  };
}

/**
 * Lines with equal keys are checked together by `checkLines`. The key holds a line's crates, the names of its variables
 * and the names that their values refer to, but not the values. So thousands of lines that differ only in an address
 * have one key. For an expanded crate it also holds which of the usual resources the line lacks, but not what it has
 * in their place.
 */
export function lineKey(line: PolicyLine, reads: readonly LoadedCrate[]): string {
  const edits = reads.flatMap(
    ({ crate }) =>
      selectionFor(crate, line)?.edits.flatMap(({ at, removes }) => (removes === 0 ? [] : [crate.name, at, removes])) ??
      [],
  );
  const names = line.variables.map(([name, value]) => [name, ...namesIn(value).filter((one) => known.has(one))]);
  return JSON.stringify([line.crates, names, edits]);
}

/** One resource of a crate, with the variables of one line filled in. */
interface Item extends Declaration {
  readonly from: LoadedCrate;
  /** The resource before its variables were filled in. */
  readonly written: Resource;
}

/** Collects what the checks of lines find. */
export interface Findings {
  readonly add: (problems: readonly Problem[]) => void;
  /** Whether `problemsMax` is reached. */
  readonly isFull: () => boolean;
  /** Some machine gets a resource that is declared more than once. */
  hasMerged: boolean;
}

/** The `envoy.*` variables. The machine fills them in, so they need no value in the policy. */
const known: ReadonlySet<string> = new Set(envoyVariables);

const noLine: PolicyLine = { match: "", crates: [], variables: [] };

/** Problems of a crate that no line uses. Its variables need no values yet, and without them its ids may be unknown. */
export function unusedCrateProblems(read: LoadedCrate, ids: ReadonlySet<string>): Problem[] {
  const items = itemsOf([read], noLine);
  const given = items.filter(isGiven);
  const ofNames = nameProblems(given, []);
  const isOpen = ({ id, resource }: Item): boolean => [id, ...relationsOf(resource)].some((one) => one.includes("{{"));
  const hasAllIds = (ofNames.length === 0 || !items.some(isOpen)) && read.crate.expansion === undefined;
  return [
    ...read.strayBraces,
    ...conflictProblems(given),
    ...ofNames.filter((problem) => !awaitsValue(problem)),
    ...(hasAllIds ? relationProblems(items, (name) => ids.has(name)) : []),
  ];
}

/**
 * Checks lines with equal `lineKey`; `reads` are their crates. The first line is checked in full. Its resources are
 * then split into `varying` ones, whose problems may depend on a line's values, and `fixed` ones. For each other line
 * only the varying resources are filled in again, and compared with each other and with the fixed ones.
 */
export function checkLines(lines: readonly PolicyLine[], reads: readonly LoadedCrate[], found: Findings): void {
  const [first, ...others] = lines;
  if (first === undefined) return;
  const items = checkWhole(first, reads, found);
  if (others.length === 0) return;
  // What an expanded crate has for single lines is made anew for each of them.
  const expanded = reads.filter(({ crate }) => crate.expansion !== undefined);
  const owns = new Map(expanded.length === 0 ? [] : lines.map((line) => [line, itemsOf(expanded, line, addedFor)]));
  const ownSubjects = new Set([...owns.values()].flatMap((own) => own.map(({ resource }) => subjectKey(resource))));
  const usual = items.filter(({ from, at }) => at < usualCount(from.crate));
  const varying = varyingItems(usual, new Set(first.variables.map(([name]) => name)), ownSubjects);
  if (varying.size + ownSubjects.size === 0) return;
  const sectioned = sectionedFiles(usual.filter(isGiven));
  const fixed = new Declarations(sectioned);
  const fixedItems = usual.filter((item) => !varying.has(item));
  for (const item of fixedItems.filter(isGiven)) fixed.add(item);
  // Merges, cycles and unknown ids depend only on which ids are equal to each other, and to those that the fixed
  // resources have or name. `shapeOf` describes that, and one line of each shape is checked in full.
  const named = new Set(fixedItems.flatMap(({ id, resource }) => [id, ...relationsOf(resource)]));
  const shapes = new Set([shapeOf([...varying, ...(owns.get(first) ?? [])], named)]);
  for (const line of others) {
    if (found.isFull()) return;
    const own = owns.get(line) ?? [];
    const declared = [
      ...[...varying].map(({ from, at, written }) => itemOf(from, at, written, valuesOf(from, line.variables))),
      ...own,
    ];
    const shape = shapeOf(declared, named);
    const filled = declared.filter(isGiven);
    const conflicts = [
      ...filled.flatMap((item) => fixed.conflictWith(item) ?? []),
      ...conflictProblems(filled, sectioned),
    ];
    // The line's own resources may add a section that resolves a conflict.
    if (!shapes.has(shape) || (own.length > 0 && conflicts.length > 0)) {
      shapes.add(shape);
      checkWhole(line, reads, found);
      continue;
    }
    found.add([...conflicts, ...filled.flatMap(valueProblems), ...nameProblems(own.filter(isGiven), line.variables)]);
    if (own.length === 0 || !found.hasMerged) continue;
    const partners = [...new Set(own.map(({ id }) => id))].flatMap((id) => fixed.withId(id));
    found.add(mergedListProblems([...partners, ...filled]));
  }
}

/** Runs every check on all resources of one line, adds the problems to `found`, and returns all that it declares. */
function checkWhole(line: PolicyLine, reads: readonly LoadedCrate[], found: Findings): readonly Item[] {
  const declared = itemsOf(reads, line);
  const ids = new Set(declared.map(({ id }) => id));
  const items = declared.filter(isGiven);
  const problems = [
    ...reads.flatMap(({ strayBraces }) => strayBraces),
    ...conflictProblems(items),
    ...items.flatMap(valueProblems),
    ...nameProblems(items, line.variables),
    ...relationProblems(items, (name) => ids.has(name)),
  ];
  found.add(problems);
  if (problems.length > 0) return declared;
  const cycle = cycleIn(items.map(({ resource }) => resource));
  if (cycle !== null) found.add([ringProblem(cycle, items)]);
  if (ids.size === declared.length) return declared;
  found.hasMerged = true;
  found.add(mergedListProblems(items));
  return declared;
}

/**
 * False for an item that the variables of its line leave out. Then only its id matters, since other items may name it.
 */
function isGiven({ resource }: Item): boolean {
  return isWanted(resource) !== false;
}

/** The items whose problems may depend on the values of these variables. */
function varyingItems(
  items: readonly Item[],
  names: ReadonlySet<string>,
  ownSubjects: ReadonlySet<string>,
): ReadonlySet<Item> {
  const varies = (value: unknown): boolean =>
    textsOf(value).some((text) => namesIn(text).some((one) => names.has(one)));
  const counts = new Map<string, number>();
  for (const { id } of items) counts.set(id, (counts.get(id) ?? 0) + 1);
  // A resource whose id has a variable may collide with any other of its kind.
  const openKinds = new Set(items.filter(({ written }) => varies(resourceId(written))).map((one) => one.written.kind));
  return new Set(
    items.filter(({ id, written, resource, from, at }) => {
      if (from.names[at]?.some((name) => names.has(name)) !== true) return false;
      const isCompared =
        written.kind === "line" ||
        openKinds.has(written.kind) ||
        ownSubjects.has(subjectKey(resource)) ||
        counts.get(id) !== 1;
      const checked = [...kindOf(written).fields.values()].map(
        ({ name, whenFilled }) => whenFilled && fieldOf(written, name),
      );
      return isCompared || varies([relationsOf(written), accountsOf(written), written.whenValues, checked]);
    }),
  );
}

/** The ids that these items have and refer to. Each is replaced by a number, unless it is among the `named`. */
function shapeOf(items: readonly Item[], named: ReadonlySet<string>): string {
  const numbers = new Map<string, number>();
  const numbered = (name: string): string | number => {
    if (!named.has(name) && !numbers.has(name)) numbers.set(name, numbers.size);
    return numbers.get(name) ?? name;
  };
  return JSON.stringify(
    items.map(({ id, resource }) => [
      numbered(id),
      isWanted(resource),
      resource.dependsOn.map(numbered),
      resource.notify.map(numbered),
    ]),
  );
}

function relationsOf({ dependsOn, notify }: Resource): readonly string[] {
  return [...dependsOn, ...notify];
}

const lighter = {
  bytes: "Put large contents into files/ and name them with `source`.",
  resources: "Give it fewer crates, or bring many files as one package or archive.",
} as const;

/** Catalogs and texts that would be too large with all variables filled in. */
export function excessProblems(
  lines: readonly PolicyLine[],
  reads: ReadonlyMap<string, LoadedCrate>,
  problemAt: (at: number, path: Path, complaint: Complaint) => Problem,
): Problem[] {
  const crates = [...reads.values()].map(({ crate }) => crate);
  const sizeOf = filledSizeIn([...crates, ...lines]);
  const longest = "with the longest values that the policy has for its variables";
  return excessOf({ lines, crates })
    .slice(0, problemsMax)
    .map((excess) => {
      if (excess.type === "line") {
        const { at, what, count, most } = excess;
        const message = `A machine gets up to ${count} ${what} by this line, ${longest}; at most ${most} are sent.`;
        return problemAt(at, ["crates"], { message: `${message} ${lighter[what]}` });
      }
      const { crate, at, bytes, most } = excess;
      const read = required(reads.get(crate), "a heavy crate was never read");
      const [name] = (read.names[at] ?? []).toSorted((a, b) => sizeOf(`{{ ${b} }}`) - sizeOf(`{{ ${a} }}`));
      const advice = `Shorten or split ${name === undefined ? "it" : `the variable ${name}`}, or put the text into files/.`;
      const message = `A text of this resource has up to ${bytes} bytes, ${longest}; at most ${most} are sent. ${advice}`;
      return read.problemAt(["resources", at], { message });
    });
}

function itemsOf(
  reads: readonly LoadedCrate[],
  line: PolicyLine,
  placesOf: typeof placesFor = placesFor,
): readonly Item[] {
  return reads.flatMap((from) => {
    const places = placesOf(from.crate, line);
    const values = places.length === 0 ? new Map<string, string>() : valuesOf(from, line.variables);
    return places.map((at) => itemOf(from, at, required(from.crate.resources[at], "a resource is missing"), values));
  });
}

function valuesOf({ crate }: LoadedCrate, variables: Variables): ReadonlyMap<string, string> {
  return new Map([...crate.variables, ...variables]);
}

function itemOf(from: LoadedCrate, at: number, written: Resource, values: ReadonlyMap<string, string>): Item {
  const resource = from.names[at]?.length === 0 ? written : fillResource(written, values);
  return { from, at, id: resourceId(resource), resource, written };
}

function conflictProblems(items: readonly Item[], sectioned: ReadonlySet<string> = sectionedFiles(items)): Problem[] {
  const earlier = new Declarations(sectioned);
  return items.flatMap((item) => {
    const problem = earlier.conflictWith(item);
    if (problem === null) earlier.add(item);
    return problem ?? [];
  });
}

/** Refuses values of variables that the schema would have refused in their place. */
function valueProblems({ from, at, resource, written }: Item): Problem[] {
  if (resource === written) return [];
  const problem = (message: string, value: string): Problem[] => [
    from.problemAt(["resources", at], { message, value }),
  ];
  const account = accountsOf(resource).find((name) => name.includes(":"));
  if (account !== undefined) return problem(twoFieldsText, account);
  const filled = "With the values of its variables";
  if ("path" in resource && resource.path.split("/").includes(".."))
    return problem(`${filled} this path holds \`..\`.`, resource.path);
  for (const { name, whenFilled } of kindOf(resource).fields.values()) {
    if (whenFilled === undefined) continue;
    const refused = textsOf(fieldOf(resource, name)).find((text) => !whenFilled.accepts(text));
    if (refused === undefined) continue;
    // A problem escapes and shortens its value, and a secret in it could not be found to be hidden afterwards.
    const shown = secretsOf(written).length === 0 ? refused : textsOf(fieldOf(written, name)).join(", ");
    return problem(`${filled} ${whenFilled.message}`, shown);
  }
  return [];
}

/** Merged resources that no agent could read, because the lists of their declarations add up to too many. */
function mergedListProblems(items: readonly Declaration[]): Problem[] {
  const declared = new Set(items.map(({ resource }) => withoutCondition(resource)));
  return mergeResources([...declared]).flatMap((merged) => {
    if (declared.has(merged) || !(decodeCatalog(encodeCatalog([merged])) instanceof Malformed)) return [];
    const { from, at, id } = required(
      items.findLast((one) => one.id === resourceId(merged)),
      "merged of nothing",
    );
    const { relations, removals, groups, keys } = resourceLimits;
    const message =
      `A list of this resource is too long with all its declarations together; shorten it, to ${relations} for ` +
      `depends_on and notify, ${removals} for may_remove, ${groups} for groups, ${keys} for authorized_keys.`;
    return [from.problemAt(["resources", at], { message, value: id })];
  });
}

/** Bounds the comparisons of ids for suggestions, since thousands of resources may have the same typo. */
const comparisonsMax = 50_000;

function relationProblems(items: readonly Item[], isThere: (name: string) => boolean): Problem[] {
  const ids = items.map(({ id }) => id);
  let comparisons = 0;
  return items.flatMap(({ from, at, resource }) => {
    const lists = [["depends_on", resource.dependsOn] as const, ["notify", resource.notify] as const];
    return lists.flatMap(([key, names]) =>
      names.flatMap((name, place) => {
        if (isThere(name)) return [];
        const suggestion = (comparisons += ids.length) > comparisonsMax ? undefined : closestWord(name, ids);
        const message =
          "The machine gets no resource of this name. Refer to a resource by its kind, followed by its path or name.";
        const complaint = { message, value: name, ...(suggestion === undefined ? {} : { suggestion }) };
        return [from.problemAt(["resources", at, key, place], complaint)];
      }),
    );
  });
}

function nameProblems(items: readonly Item[], variables: Variables): Problem[] {
  const valuesFor = memoized((from: LoadedCrate) => valuesOf(from, variables));
  return items.flatMap(({ from, at }) =>
    (from.names[at] ?? []).flatMap((name) => {
      const values = valuesFor(from);
      const value = values.get(name);
      // The expansion has put in the values that use other variables, so those that are left name only the machine's.
      const open = (value === undefined ? [name] : namesIn(value)).filter((one) => !known.has(one));
      const others = open.length === 0 ? [] : [...values.keys(), ...known].filter((other) => !isNotationName(other));
      return open.map((one) => from.problemAt(["resources", at], noValue(one, others)));
    }),
  );
}

/** Braces that begin no variable: they would reach the machine unchanged. */
function braceProblems({ resources }: Crate, problemAt: LoadedCrate["problemAt"]): Problem[] {
  return resources.flatMap((resource, at) => {
    const stray = textsOf(resource).find((text) =>
      fillText(text, () => "")
        .replaceAll("{{{{", "")
        .includes("{{"),
    );
    if (stray === undefined) return [];
    const message = /\{\{\s*[a-z][\w.]*\s*\|/u.test(stray)
      ? "Outside of templates the only filter is default, as in {{ name | default: 'a' }}; for braces write {{{{. With `edition: 2` a crate has all filters."
      : "Two braces begin a variable such as {{ name }}; for the braces themselves write {{{{. For logic, give the crate `edition: 2`.";
    return [problemAt(["resources", at], { message, value: stray })];
  });
}

/** Variables of a line that none of its crates uses: most likely typos. */
export function strayVariables(
  line: PolicyLine,
  reads: readonly LoadedCrate[],
  problemAt: (path: Path, complaint: Complaint) => Problem,
): Problem[] {
  return line.variables.flatMap(([name]) => {
    if (reads.some(({ variableNames }) => variableNames.has(name))) return [];
    const suggestion = closestWord(name, [...new Set(reads.flatMap(({ variableNames }) => [...variableNames]))]);
    const complaint = { message: "No crate of this line has this variable.", value: name };
    return [problemAt(["variables", name], { ...complaint, ...(suggestion === undefined ? {} : { suggestion }) })];
  });
}

function ringProblem(ring: readonly string[], items: readonly Item[]): Problem {
  const item = items.find(({ id }) => id === ring[0]) ?? items[0];
  if (item === undefined) throw new TypeError("a cycle has no resources");
  const message = `These resources depend on each other: ${ring.join(" -> ")}.`;
  return item.from.problemAt(["resources", item.at], { message, value: ring[0] });
}
