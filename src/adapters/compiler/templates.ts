/**
 * Prepares the Liquid templates of a policy (files with `template: true`) for a publish. Each template is checked, and
 * its resource gets a list of the variables that it uses, each written as `{{ name }}`. Bolts and agents fill in,
 * measure and check that list like any other text, so only the agent needs Liquid, and no bolt does.
 *
 * Values travel as plain texts, which loses what stood in quotes and the order of a map's keys. A variable's "notation"
 * records both. A template whose output depends on them ("exact" rendering) also gets the notations of its variables,
 * in the same way. A "line" is an entry of envoys.vgo, which may override a crate's variables.
 */
import { required } from "../../core/kernel/assert.ts";
import { append } from "../../core/kernel/collections.ts";
import { linesGetting } from "../../core/policy/expansion.ts";
import { factVariables } from "../../core/policy/facts.ts";
import { envoyVariables, escapeBraces, namesIn, unescapeBraces } from "../../core/policy/fill.ts";
import {
  type Variables,
  policyLimits,
  type Crate,
  type PolicyLine,
  type SourceFile,
} from "../../core/policy/policy.ts";
import type { FileResource, Resource } from "../../core/policy/resource.ts";
import { cratesFolder } from "../../core/policy/validity.ts";
import { notationName } from "../../core/policy/variable-value.ts";
import { jinjaAdvice } from "../template/jinja-advice.ts";
import { restOfTag, Template, TemplateFault, type Place } from "../template/template.ts";
import { variableOf } from "../template/template-values.ts";
import { createProblem, type Complaint, type Problem } from "../yaml/problem.ts";
import { loadCrate, problemsMax, type LoadedCrate } from "./check.ts";
import type { MadeFrom, UnexpandedCrate } from "./expand.ts";
import { meantVariable, unknownFact } from "./habits.ts";
import { plainly, type StacksNotations } from "./notations.ts";
import { variablesOf } from "./schema.ts";
import { Trials, type Audience, type Verdict } from "./trials.ts";
import { isOfMachine, sharedAdvice, type Packed } from "./values.ts";
import { linesWanting } from "./conditions.ts";
import { editionName } from "../../core/policy/edition.ts";
import { printedTests } from "./review/printed-tests.ts";
import { splitLines } from "../../core/kernel/text.ts";

/** How many unknown variables are reported for one template. */
const unknownMax = 20;
/** Liquid would take variables of these names for its own literals, and print nothing. */
const ownWord = /^(?:blank|empty|false|nil|null|true)$/u;

/** The text of a template, and where a place in it was written. */
interface Written {
  readonly text: string;
  /** The beginning of the text, which the publish has added (machine-values.ts). */
  readonly prelude: string;
  readonly problemAt: (place: Place, complaint: Complaint) => Problem;
}

/** One resource with a template, at its place in its crate. */
interface Instance extends Audience {
  readonly at: number;
  readonly file: FileResource;
}

/** The files of stacks/ as they were read. */
interface ReadStacks {
  readonly lines: { readonly line: PolicyLine }[];
  readonly crates: Map<string, LoadedCrate>;
  readonly made: ReadonlyMap<string, readonly MadeFrom[]>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
  readonly unread: Set<string>;
  readonly warnings: Problem[];
}

/** Replaces the crates that have templates, and the lines that get notations; crates with problems move to `unread`. */
export function resolveTemplates(
  { lines, crates, made, unexpanded, unread, warnings }: ReadStacks,
  sources: readonly SourceFile[],
  notations: StacksNotations,
): Problem[] {
  const templates = new StacksTemplates(
    lines.map(({ line }) => line),
    notations,
  );
  const texts = new Map(sources.map(({ path, text }) => [path, text]));
  for (const [name, loaded] of crates) {
    const crate = templates.resolve(
      loaded,
      made.get(name) ?? [],
      texts.get(`${cratesFolder}/${name}.vgo`) ?? "",
      required(unexpanded.get(name), "a crate was never read"),
    );
    if (crate === null) {
      crates.delete(name);
      unread.add(name);
    } else if (crate !== loaded.crate) crates.set(name, loadCrate(crate, loaded.problemAt));
  }
  for (const [at, placed] of lines.entries()) lines[at] = { ...placed, line: templates.withNotations(placed.line) };
  warnings.push(...templates.warnings);
  return templates.problems;
}

class StacksTemplates {
  readonly problems: Problem[] = [];
  readonly warnings: Problem[] = [];
  /** By the name of a crate, the lines that have it. */
  readonly #lines = new Map<string, PolicyLine[]>();
  readonly #notations: StacksNotations;
  readonly #trials: Trials;
  /** The variables that hold notations, by the crate or line that gets them. */
  readonly #added = new Map<Crate | PolicyLine, Map<string, string>>();

  constructor(lines: readonly PolicyLine[], notations: StacksNotations) {
    this.#notations = notations;
    this.#trials = new Trials(this.#notations);
    for (const line of lines) {
      for (const name of line.crates) {
        const others = this.#lines.get(name) ?? [];
        others.push(line);
        this.#lines.set(name, others);
      }
    }
  }

  /** The crate as it is published; null when it has problems. `yaml`: the text of its file. */
  resolve(loaded: LoadedCrate, made: readonly MadeFrom[], yaml: string, unexpanded: UnexpandedCrate): Crate | null {
    const { crate } = loaded;
    if (!crate.resources.some(isTemplate)) return crate;
    const before = this.problems.length;
    const linesOf = linesGetting(crate, this.#lines.get(crate.name) ?? [{ match: "*", crates: [], variables: [] }]);
    // The files that one entry is expanded into are checked together, as far as they have one text.
    const byEntry = new Map<number, Map<string, Instance[]>>();
    for (const [at, file] of crate.resources.entries()) {
      if (!isTemplate(file)) continue;
      const { entry = at, bound = new Map<string, Packed>() } = made[at] ?? {};
      const byText = byEntry.get(entry) ?? new Map<string, Instance[]>();
      append(byText, file.content, { at, file, bound, lines: linesOf(at) });
      byEntry.set(entry, byText);
    }
    const resources = [...crate.resources];
    for (const instances of [...byEntry.values()].flatMap((byText) => [...byText.values()])) {
      const [first] = instances;
      if (first === undefined || this.problems.length >= problemsMax) continue;
      const written = writtenOf(first, made[first.at]?.prelude ?? "", loaded, yaml);
      const complete = this.#check(written, crate, instances, unexpanded);
      for (const instance of instances) resources[instance.at] = complete(instance);
    }
    return this.problems.length > before ? null : { ...this.withNotations(crate), resources };
  }

  /**
   * Checks one template. The result gives each of its resources the variables that it uses and, if needed, their
   * notations. What is wrong with the template is added to `problems`.
   */
  #check(
    { text, prelude, problemAt }: Written,
    crate: Crate,
    instances: readonly Instance[],
    { edition, mistakes }: UnexpandedCrate,
  ): (one: Instance) => FileResource {
    const lines = [...new Set([...new Set(instances.map((one) => one.lines))].flat())];
    const bound = new Set(instances.flatMap((one) => [...one.bound.keys()]));
    const known = new Set<string>([...envoyVariables, ...bound]);
    for (const { variables } of [crate, ...lines]) for (const [name] of variables) known.add(name);
    // The keys of a map with the name `envoy` were there before the facts, and keep their meaning.
    if (known.has("envoy") && edition === 1) for (const name of factVariables) known.delete(name);
    try {
      const taken = namesIn(text).find((name) => ownWord.test(name) && known.has(name));
      if (taken !== undefined) throw new TemplateFault(`${taken} is a word of Liquid; give the variable another name`);
      const template = new Template(text, edition === 2 ? "second" : "exact");
      const uses = template.uses().map((use) => ({ ...use, name: variableOf(use.path, (name) => known.has(name)) }));
      const unknown = uses.filter(({ name, isOwn }) => name === undefined && !isOwn).slice(0, unknownMax);
      // A crate that no line has needs no values yet.
      for (const use of this.#lines.has(crate.name) ? unknown : [])
        this.problems.push(problemAt(use, unknownComplaint(use.path.join("."), known)));
      // A name that the template defines itself (`isOwn`), such as a loop variable, may also be a variable that only
      // some lines set, for another crate. Such a name is listed only if every machine has a value for it.
      const isEverywhere = (name: string): boolean =>
        has(crate, name) || lines.every((line) => has(line, name)) || (name === "item" && bound.has(name));
      const names = [...new Set(uses.flatMap(({ name }) => name ?? []))]
        .filter((name) => uses.some((use) => use.name === name && !use.isOwn) || isEverywhere(name))
        .sort();
      if (edition === 2) names.push(editionName);
      const given = (): Variables => [
        ...[crate, ...lines].flatMap(({ variables }) => variables.filter(([name]) => names.includes(name))),
        ...instances.flatMap((one) => [...one.bound].map(([name, { value }]) => [name, value] as const)),
      ];
      const own = text.replace(prelude, (all) => all.replace(/./gu, " "));
      for (const { message, ...place } of printedTests(own, given)) mistakes.push(problemAt(place, { message }));
      const content = escapeBraces(text);
      const resolved = (one: Instance): FileResource => ({
        ...one.file,
        content,
        template: names,
        values: names.map((name) => (name === editionName ? "2" : (one.bound.get(name)?.value ?? `{{ ${name} }}`))),
      });
      if (unknown.length > 0) return resolved;
      const audiences = instances.map((one) => ({ ...one, lines: linesWanting(one.file, crate, one.lines) }));
      const verdict = this.#trials.judge(text, names, crate, audiences);
      this.warnings.push(...warningsOf(verdict, problemAt));
      mistakes.push(...mistakesOf(verdict, problemAt));
      if (!verdict.isExact) return resolved;
      const isPassed = (name: string): boolean => instances.some((one) => !one.bound.has(name));
      const passed = names.map((name) => (isPassed(name) ? this.#notationOf(name, crate, lines) : ""));
      return (one) => ({
        ...resolved(one),
        notations: names.map((name, at) => one.bound.get(name)?.notation ?? passed[at] ?? ""),
      });
    } catch (caught) {
      if (!(caught instanceof TemplateFault)) throw caught;
      const advice = jinjaAdvice(caught, restOfTag(text, caught.place)) ?? "";
      const message = `This template cannot be rendered: ${caught.message}. ${advice}`.trimEnd();
      this.problems.push(problemAt(caught.place, { message }));
      return ({ file }) => file;
    }
  }

  /**
   * The notation of a variable as its template gets it. If the crate and all lines wrote the value plainly, that is a
   * constant. Otherwise it is a reference to an extra variable, which is added to the crate and to each line whose
   * notation differs.
   */
  #notationOf(name: string, crate: Crate, lines: readonly PolicyLine[]): string {
    const { notation } = this.#notations.of(crate, name);
    const others = lines.filter((line) => has(line, name) && this.#notations.of(line, name).notation !== notation);
    if (notation === plainly.notation && others.length === 0) return notation;
    for (const owner of [crate, ...others]) {
      const added = this.#added.get(owner) ?? new Map<string, string>();
      this.#added.set(owner, added.set(notationName(name), this.#notations.of(owner, name).notation));
      if (owner.variables.length + added.size <= policyLimits.variables) continue;
      const full = "name" in owner ? "its crate" : `the line ${owner.match}`;
      const why = `keeping the quotes or order of ${name} takes one more variable`;
      throw new TemplateFault(`${why}, and ${full} has no room for it; join some variables into a map`);
    }
    return `{{ ${notationName(name)} }}`;
  }

  /** The crate or line with the extra variables that `#notationOf` made for it. */
  withNotations<T extends Crate | PolicyLine>(owner: T): T {
    const added = this.#added.get(owner);
    return added === undefined
      ? owner
      : { ...owner, variables: variablesOf(Object.fromEntries([...owner.variables, ...added])) };
  }
}

function warningsOf({ warning }: Verdict, problemAt: Written["problemAt"]): Problem[] {
  if (warning === null) return [];
  const message = `This template fails on a machine that comes to this place, and its file stays: ${warning.message}.`;
  return [problemAt(warning.place, { message })];
}

function mistakesOf({ quoted }: Verdict, problemAt: Written["problemAt"]): Problem[] {
  if (quoted === null) return [];
  const message =
    "The filter json writes this value in quotes, since as a number or truth it would not stay as it was written. " +
    "Put it in quotes if a text is meant; else write it as 1.5 or true are written, or print it without json.";
  return [problemAt({ line: 1, column: 1 }, { message, value: quoted })];
}

function has({ variables }: Crate | PolicyLine, name: string): boolean {
  return variables.some(([one]) => one === name);
}

function isTemplate(resource: Resource): resource is FileResource {
  return resource.kind === "file" && resource.template !== undefined;
}

function unknownComplaint(name: string, known: ReadonlySet<string>): Complaint {
  if (isOfMachine(name)) return unknownFact(name);
  const suggestion = name.startsWith("loop.") ? `for${name}` : meantVariable(name, [...known]);
  const message = `This variable has no value, neither in the crate nor in the line of envoys.vgo. ${sharedAdvice}`;
  return { message, value: name, ...(suggestion === undefined ? {} : { suggestion }) };
}

/**
 * The text of a template. In a YAML block scalar, problems point into the crate; otherwise their message gives the
 * position.
 */
function writtenOf(
  { file: { content, source }, at }: Instance,
  prelude: string,
  loaded: LoadedCrate,
  yaml: string,
): Written {
  const text = unescapeBraces(content).slice(prelude.length);
  const added = prelude.split("\n");
  const path = ["resources", at, "content"];
  const problemAt = (place: Place, complaint: Complaint): Problem => {
    const line = place.line - added.length + 1;
    const column = place.column - (line === 1 ? (added.at(-1)?.length ?? 0) : 0);
    if (line < 1 || column < 1) {
      const message = `${complaint.message} It is in a variable that computes with a fact.`;
      return loaded.problemAt(["resources", at], { ...complaint, message });
    }
    const whole = loaded.problemAt(path, complaint);
    if (source !== undefined) {
      const folder = whole.file.slice(0, whole.file.lastIndexOf(`${cratesFolder}/`));
      return createProblem(whole.code, `${folder}${source.path}`, { line, column }, [], complaint);
    }
    const lines = splitLines(yaml);
    if (lines[whole.line - 1]?.[whole.column - 1] !== "|") {
      return { ...whole, message: `${whole.message} It is at line ${line}, column ${column} of the content.` };
    }
    const indent = (lines[whole.line + line - 1]?.length ?? 0) - (text.split("\n")[line - 1]?.length ?? 0);
    return { ...whole, line: whole.line + line, column: indent + column };
  };
  return { text: prelude + text, prelude, problemAt };
}
