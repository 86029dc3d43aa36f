/**
 * Prepares the conditions of a policy (`when`) for a publish. Each is parsed and checked, with the values of every line
 * that has its crate. Its resource gets the variables that it uses as `whenValues`, each written `name={{ name }}`, so
 * that bolts fill in, measure and compare them like any other text. A "line" is an entry of envoys.vgo.
 */
import { required } from "../../core/kernel/assert.ts";
import { append, memoized } from "../../core/kernel/collections.ts";
import {
  withJoinedPaths,
  ConditionFault,
  parseCondition,
  testsIn,
  usesIn,
  type Condition,
} from "../../core/policy/conditions/grammar.ts";
import {
  type Conditional,
  hasConditions,
  isWanted,
  isWantedWith,
  lookupIn,
} from "../../core/policy/conditions/selection.ts";
import { truthOf, truthOfTest } from "../../core/policy/conditions/truth.ts";
import { linesGetting, usualCount } from "../../core/policy/expansion.ts";
import { envoyVariables, fillText, namesIn } from "../../core/policy/fill.ts";
import type { Crate, PolicyLine, SourceFile } from "../../core/policy/policy.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { variableOf } from "../template/template-values.ts";
import type { Problem } from "../yaml/problem.ts";
import { lintTest, lintWhole, type LintWarning } from "./condition-lint.ts";
import { loadCrate, type LoadedCrate } from "./check.ts";
import { meantVariable, unknownFact } from "./habits.ts";
import { namesOfCondition } from "./entries.ts";
import type { UnexpandedCrate } from "./expand.ts";
import { laterFactVariables } from "../../core/policy/facts.ts";
import { assertionOf } from "../../core/policy/assertion.ts";
import { editionEntry, editionName, type Edition } from "../../core/policy/edition.ts";
import { packValue } from "../../core/policy/variable-value.ts";
import { splitLines } from "../../core/kernel/text.ts";

/** The files of stacks/ as they were read. */
interface ReadStacks {
  readonly lines: readonly { readonly line: PolicyLine }[];
  readonly crates: Map<string, LoadedCrate>;
  readonly made: ReadonlyMap<string, readonly { readonly entry: number; readonly factCase?: string }[]>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
  readonly unread: Set<string>;
  readonly secrets: { readonly names: ReadonlySet<string> };
}

/** A crate with more mistakes is not looked at further, since each suggestion compares many names. */
const lintWarningsMax = 50;
const ofMachine: ReadonlySet<string> = new Set(envoyVariables);

/** Replaces the crates that have conditions; those with problems move to `unread`. */
export function resolveConditions(stacks: ReadStacks, sources: readonly SourceFile[]): Problem[] {
  const { crates, unread } = stacks;
  const conditional = [...crates].filter(
    ([name, { crate }]) => hasConditions(crate.resources) || stacks.made.get(name)?.some((one) => "factCase" in one),
  );
  const linesOf = new Map<string, PolicyLine[]>();
  for (const { line } of conditional.length === 0 ? [] : stacks.lines)
    for (const name of line.crates) append(linesOf, name, line);
  const problems: Problem[] = [];
  const place = placer(sources);
  for (const [name, loaded] of conditional) {
    const found = new Map<string, LintWarning & { readonly resource: number }>();
    const tell = (resource: number, lintWarnings: readonly LintWarning[]): void => {
      const entry = stacks.made.get(name)?.[resource]?.entry ?? resource;
      for (const lintWarning of lintWarnings)
        found.set(`${entry} ${lintWarning.at} ${lintWarning.isDecidable}`, { ...lintWarning, resource });
    };
    const lines = linesOf.get(name) ?? [{ match: "", crates: [], variables: [] }];
    const known = new Set([loaded.crate, ...lines].flatMap(({ variables }) => variables.map(([one]) => one)));
    // A crate that no line has needs no values yet.
    const awaited = linesOf.has(name) ? [] : unknownIn(loaded.crate, known);
    for (const one of awaited) known.add(one);
    const { edition, mistakes } = required(stacks.unexpanded.get(name), "a crate was never read");
    const resources = loaded.crate.resources.map((resource, at) =>
      found.size < lintWarningsMax
        ? withConditionValues(resource, edition, known, stacks.secrets.names, (lintWarnings) => tell(at, lintWarnings))
        : resource,
    );
    const crate = { ...loaded.crate, resources };
    const isRefused = (): boolean => [...found.values()].some(({ isDecidable }) => isDecidable === undefined);
    if (!isRefused() && awaited.length === 0) checkValues(crate, lines, tell);
    const whole = resources.map((resource, at) =>
      isRefused()
        ? resource
        : withPublishedCondition(resource, stacks.made.get(name)?.[at]?.factCase, (lintWarnings) =>
            tell(at, lintWarnings),
          ),
    );
    for (const lintWarning of [...found.values()].slice(0, lintWarningsMax))
      (lintWarning.isDecidable ? mistakes : problems).push(place(loaded, lintWarning.resource, lintWarning));
    if (isRefused()) {
      crates.delete(name);
      unread.add(name);
    } else crates.set(name, loadCrate({ ...crate, resources: whole }, loaded.problemAt));
  }
  return problems;
}

/** The variables without a value that the conditions of a crate use. */
function unknownIn({ resources }: Crate, known: ReadonlySet<string>): string[] {
  return resources
    .flatMap(({ when }) => namesOfCondition({ when }).map((name) => name.split(".")))
    .filter((steps) => variableOf(steps, (one) => known.has(one)) === undefined)
    .flatMap(([first = ""]) => (first === "envoy" || first === "item" ? [] : first));
}

/**
 * Checks the condition of a resource, and adds the variables that it uses to `whenValues`. Entries that are there
 * already, such as its item, stay.
 */
function withConditionValues(
  resource: Resource,
  edition: Edition,
  known: ReadonlySet<string>,
  secrets: ReadonlySet<string>,
  tell: (lintWarnings: readonly LintWarning[]) => void,
): Resource {
  if (resource.when === undefined) return resource;
  const condition = parseCondition(resource.when);
  if (condition instanceof ConditionFault) {
    tell([{ message: condition.message, at: condition.at, value: resource.when }]);
    return resource;
  }
  const entries = new Map(resource.whenValues?.map((entry) => [entry.slice(0, entry.indexOf("=")), entry]));
  const lintWarnings: LintWarning[] = [];
  for (const { name, at } of usesIn(condition)) {
    const isKeyOfMap = known.has("envoy") && laterFactVariables.includes(name);
    if (ofMachine.has(name) && !isKeyOfMap) continue;
    const variable = variableOf(name.split("."), (one) => entries.has(one) || known.has(one));
    if (variable !== undefined && entries.has(variable)) continue;
    if (variable === undefined) lintWarnings.push(unknownName(name, at, known));
    else if (secrets.has(variable)) lintWarnings.push({ message: secretText, value: name, at });
    else entries.set(variable, `${variable}={{ ${variable} }}`);
  }
  if (lintWarnings.length === 0) lintWarnings.push(...lintText[edition](condition));
  if (edition === 2) entries.set(editionName, editionEntry);
  tell(lintWarnings);
  const onPath = testsIn(condition).find(({ type }) => type === "exists");
  if (onPath !== undefined && assertionOf(resource) !== undefined)
    tell([{ message: assertedText, at: onPath.left.at }]);
  const marked: Resource =
    onPath === undefined ? resource : { ...resource, when: withJoinedPaths(resource.when), testsPaths: true };
  return entries.size === 0 ? marked : { ...marked, whenValues: [...entries.values()] };
}

/**
 * Gives a resource the condition that is published. That is the author's own, negated for an assertion, and joined with
 * the condition of the resource's case of facts (fact-cases.ts).
 */
function withPublishedCondition(
  resource: Resource,
  factCase: string | undefined,
  tell: (lintWarnings: readonly LintWarning[]) => void,
): Resource {
  const { when: own, whenValues = [editionEntry] } = resource;
  const asked = own !== undefined && assertionOf(resource) !== undefined ? `not (${own})` : own;
  const when = factCase === undefined || asked === undefined ? (factCase ?? asked) : `(${asked}) and ${factCase}`;
  if (when === undefined) return resource;
  if (when === own) return resource;
  const isTooLong = parseCondition(when) instanceof ConditionFault;
  const shorter = isTooLong && factCase !== undefined ? withNamesListed(factCase) : undefined;
  if (shorter !== undefined)
    return withPublishedCondition({ ...resource, whenValues: [...whenValues, shorter.entry] }, shorter.factCase, tell);
  if (isTooLong)
    tell([
      { message: "These tests make too long a condition; use fewer keys, a template, or lines of envoys.vgo.", at: 0 },
    ]);
  return factCase === undefined ? { ...resource, when } : { ...resource, when, whenValues };
}

/**
 * Shortens the case of the machines that a map of hostnames lacks: one test against a list replaces a test for each
 * name.
 */
function withNamesListed(factCase: string): Record<"factCase" | "entry", string> | undefined {
  const fact = /not (envoy\.(?:hostname|nodename|address)) == "/u.exec(factCase)?.[1];
  if (fact === undefined) return undefined;
  const start = `not ${fact} == "`;
  const tests = factCase.split(" and ");
  const names = tests.flatMap((test) => (test.startsWith(start) ? test.slice(start.length, -1) : []));
  const others = tests.filter((test) => !test.startsWith(start));
  return {
    factCase: [...others, `not ${fact} in ${fact}_keys`].join(" and "),
    entry: `${fact}_keys=${packValue(names)}`,
  };
}

const assertedText = "An assertion is decided before the run, so it cannot ask for a path; use a `health` resource.";
const secretText = "A condition cannot use a secret, since dry runs show its values; test a variable beside it.";

const lintText = { 1: lintWith({}), 2: lintWith({ whenValues: [editionEntry] }) } as const;

function lintWith(owner: Conditional): (condition: Condition) => readonly LintWarning[] {
  return memoized((condition: Condition) => {
    const lintWarnings = testsIn(condition).flatMap((test) => lintTest(test, lookupIn(owner)));
    return lintWarnings.length > 0 ? lintWarnings : lintWhole(condition, owner);
  });
}

function unknownName(name: string, at: number, known: ReadonlySet<string>): LintWarning {
  if (name.startsWith("envoy.")) return { ...unknownFact(name), at };
  const suggestion = ofMachine.has(`envoy.${name}`) ? `envoy.${name}` : meantVariable(name, [...known, ...ofMachine]);
  const message = "No variable has this name; give it a default in the crate, or put it in quotes if it is a text.";
  return { message, value: name, at, ...(suggestion === undefined ? {} : { suggestion }) };
}

/** Checks the tests that the values of each line lead to. Lines that agree in those values are checked once. */
function checkValues(
  crate: Crate,
  lines: readonly PolicyLine[],
  tell: (at: number, lintWarnings: readonly LintWarning[]) => void,
): void {
  const tested = testedBy(crate);
  const defaults = new Map(crate.variables);
  const linesAt = linesGetting(crate, lines);
  const distinctIn = memoized((some: readonly PolicyLine[]) => {
    const all = some.map(({ variables }) => variables.filter(([name]) => tested.has(name)));
    return new Map(all.map((own) => [JSON.stringify(own), new Map(own)]));
  });
  const seen = new Set<string>();
  for (const [at, { when, whenValues = [] }] of crate.resources.entries()) {
    const condition = when === undefined ? null : parseCondition(when);
    if (condition === null || condition instanceof ConditionFault) continue;
    seen.clear();
    for (const own of distinctIn(linesAt(at)).values()) {
      const filled = whenValues.map((entry) => fillText(entry, (name) => own.get(name) ?? defaults.get(name)));
      if (seen.size === seen.add(filled.join("\n")).size) continue;
      const lookup = lookupIn({ whenValues: filled });
      truthOf(condition, (test) => {
        tell(at, lintTest(test, lookup));
        return truthOfTest(test, lookup);
      });
    }
  }
}

/** The variables that the conditions of a crate use. */
const testedBy = memoized(
  ({ resources }: Crate): ReadonlySet<string> =>
    new Set(resources.flatMap(({ whenValues = [] }) => whenValues.flatMap(namesIn))),
);

const outcomesIn = memoized((_crate: Crate) => ({
  byValues: new Map<string, number>(),
  all: new Map<string, number>(),
}));

/** A text that is equal for two lines with these crates if their variables leave out the same usual resources. */
export function selectionKey(reads: readonly LoadedCrate[], { variables }: PolicyLine): string {
  const numberIn = (crate: Crate): number => {
    const tested = testedBy(crate);
    const own = variables.filter(([name]) => tested.has(name));
    const { byValues, all } = outcomesIn(crate);
    const known = byValues.get(JSON.stringify(own));
    if (known !== undefined) return known;
    const values = new Map([...crate.variables, ...own]);
    const outcome = crate.resources
      .slice(0, usualCount(crate))
      .map((one) => `${isWantedWith(one, values)}`[0])
      .join("");
    const number = all.get(outcome) ?? all.size;
    all.set(outcome, number);
    byValues.set(JSON.stringify(own), number);
    return number;
  };
  return reads.map(({ crate }) => (testedBy(crate).size === 0 ? "" : numberIn(crate))).join();
}

/** The lines whose variables do not leave this resource of the crate out. */
export function linesWanting(resource: Resource, crate: Crate, lines: readonly PolicyLine[]): readonly PolicyLine[] {
  if (resource.whenValues === undefined) return isWanted(resource) === false ? [] : lines;
  const tested = testedBy(crate);
  const defaults = crate.variables.filter(([name]) => tested.has(name));
  return lines.filter(({ variables }) => isWantedWith(resource, new Map([...defaults, ...variables])) !== false);
}

/** Gives a mistake its position: the very character if the condition stands in its file as it reads, else its start. */
function placer(
  sources: readonly SourceFile[],
): (loaded: LoadedCrate, at: number, lintWarning: LintWarning) => Problem {
  const linesOf = memoized(({ text }: SourceFile) => splitLines(text));
  return ({ crate, problemAt }, resource, { at, isDecidable: _isDecidable, ...complaint }) => {
    const problem = problemAt(["resources", resource, "when"], complaint);
    const source = sources.find(({ path }) => problem.file.endsWith(`/${path}`));
    const written = (source && linesOf(source)[problem.line - 1]?.slice(problem.column - 1)) ?? "";
    const start = written.indexOf(crate.resources[resource]?.when ?? "");
    if (start === 0 || start === 1) return { ...problem, column: problem.column + start + at };
    return at === 0
      ? problem
      : { ...problem, message: `${problem.message} It is at character ${at + 1} of the condition.` };
  };
}
