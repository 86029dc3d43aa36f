/**
 * Checks the templates of a crate, and gives each the variables that it uses (RS-41). They travel as `{{ name }}`, so
 * bolts and agents fill, weigh and check them as any other text, and no bolt needs Liquid to serve a catalog.
 */
import { closestWord } from "../../core/kernel/text.ts";
import { envoyVariables, escapeBraces, fillText, namesIn, unescapeBraces } from "../../core/policy/fill.ts";
import type { Crate, PolicyLine, SourceFile } from "../../core/policy/policy.ts";
import type { FileResource, Resource } from "../../core/policy/resource.ts";
import { cratesFolder } from "../../core/policy/validity.ts";
import { isCollection } from "../../core/policy/variable-value.ts";
import { Template, TemplateFault } from "../template/template.ts";
import type { Place } from "../template/template.ts";
import { variableOf } from "../template/template-values.ts";
import { createProblem } from "../yaml/problem.ts";
import type { Complaint, Problem } from "../yaml/problem.ts";
import { loadCrate } from "./stacks-check.ts";
import type { LoadedCrate } from "./stacks-check.ts";

/** Different sets of values that one template is tried with; machines find what is wrong with further ones. */
const trialsMax = 100;
/** For all trials of a policy. */
const trialsMs = 5_000;
/** Unknown names that are told of one template. */
const unknownMax = 20;
/** Liquid would take these for its own, and print nothing. */
const ownWord = /^(?:blank|empty|false|nil|null|true)$/u;

/** The text of a template, and where a place in it was written. */
interface Written {
  readonly text: string;
  readonly problemAt: (place: Place, complaint: Complaint) => Problem;
}

/** Replaces the crates that have templates; those with problems move to `unread`. */
export function resolveTemplates(
  { crates, unread }: { readonly crates: Map<string, LoadedCrate>; readonly unread: Set<string> },
  lines: readonly PolicyLine[],
  sources: readonly SourceFile[],
): Problem[] {
  const templates = new StacksTemplates(lines);
  const texts = new Map(sources.map(({ path, text }) => [path, text]));
  for (const [name, loaded] of crates) {
    const crate = templates.resolve(loaded, texts.get(`${cratesFolder}/${name}.vgo`) ?? "");
    if (crate === null) {
      crates.delete(name);
      unread.add(name);
    } else if (crate !== loaded.crate) crates.set(name, loadCrate(crate, loaded.problemAt));
  }
  return templates.problems;
}

class StacksTemplates {
  readonly problems: Problem[] = [];
  /** By the name of a crate, the lines that have it. */
  readonly #lines = new Map<string, PolicyLine[]>();
  #trialsLeftMs = trialsMs;

  constructor(lines: readonly PolicyLine[]) {
    for (const line of lines) {
      for (const name of line.crates) {
        const others = this.#lines.get(name) ?? [];
        others.push(line);
        this.#lines.set(name, others);
      }
    }
  }

  /** The crate as it is published; null when it has problems. `yaml`: the text of its file. */
  resolve(loaded: LoadedCrate, yaml: string): Crate | null {
    const { crate } = loaded;
    const before = this.problems.length;
    const lines = this.#lines.get(crate.name) ?? [{ match: "*", crates: [], variables: [] }];
    this.#refuseCollections(loaded, lines);
    const resolved = !crate.resources.some(isTemplate)
      ? crate
      : {
          ...crate,
          resources: crate.resources.map((resource, at) =>
            isTemplate(resource)
              ? this.#withVariables(resource, writtenOf(resource, at, loaded, yaml), crate, lines)
              : resource,
          ),
        };
    return this.problems.length > before ? null : resolved;
  }

  #refuseCollections({ crate, names, problemAt }: LoadedCrate, lines: readonly PolicyLine[]): void {
    const collections = new Set<string>();
    for (const { variables } of [crate, ...lines]) {
      for (const [name, value] of variables) if (isCollection(value)) collections.add(name);
    }
    for (const [at, used] of names.entries()) {
      const name = used.find((one) => collections.has(one));
      const message =
        "This variable is a list or a map, which only the content of a file with `template: true` can use.";
      if (name !== undefined) this.problems.push(problemAt(["resources", at], { message, value: `{{ ${name} }}` }));
    }
  }

  #withVariables(
    file: FileResource,
    { text, problemAt }: Written,
    crate: Crate,
    lines: readonly PolicyLine[],
  ): FileResource {
    const known = new Set<string>(envoyVariables);
    for (const { variables } of [crate, ...lines]) for (const [name] of variables) known.add(name);
    try {
      const taken = namesIn(text).find((name) => ownWord.test(name) && known.has(name));
      if (taken !== undefined) throw new TemplateFault(`${taken} is a word of Liquid; give the variable another name`);
      const template = new Template(text);
      const uses = template.uses().map((use) => ({ ...use, name: variableOf(use.path, (name) => known.has(name)) }));
      const unknown = uses.filter(({ name, isOwn }) => name === undefined && !isOwn).slice(0, unknownMax);
      for (const use of unknown) this.problems.push(problemAt(use, unknownComplaint(use.path.join("."), known)));
      // One line may have a variable for another crate that is called as a loop here calls its items.
      const isEverywhere = (name: string): boolean => has(crate, name) || lines.every((line) => has(line, name));
      const names = [...new Set(uses.flatMap(({ name }) => name ?? []))]
        .filter((name) => uses.some((use) => use.name === name && !use.isOwn) || isEverywhere(name))
        .sort();
      // What it does may depend on the machine, unless it only prints what that knows.
      const isAlike = !fillText(text, () => "").includes("envoy.");
      if (unknown.length === 0 && isAlike) this.#try(template, names, crate, lines);
      return { ...file, content: escapeBraces(text), template: names, values: names.map((name) => `{{ ${name} }}`) };
    } catch (caught) {
      if (!(caught instanceof TemplateFault)) throw caught;
      this.problems.push(problemAt(caught.place, { message: `This template cannot be rendered: ${caught.message}.` }));
      return file;
    }
  }

  /** Throws `TemplateFault` where a machine would. */
  #try(template: Template, names: readonly string[], crate: Crate, lines: readonly PolicyLine[]): void {
    const tried = new Set<string>();
    for (const { variables } of lines) {
      if (tried.size === trialsMax || this.#trialsLeftMs <= 0) return;
      const startedAt = performance.now();
      const all = new Map([...envoyVariables.map((name) => [name, ""] as const), ...crate.variables, ...variables]);
      const values = [...all].filter(([name]) => names.includes(name));
      const key = JSON.stringify(values);
      try {
        // A value that is missing is told with those of other texts; one with braces is complete only on the machine.
        if (values.length === names.length && !key.includes("{{") && !tried.has(key)) template.render(values);
        tried.add(key);
      } finally {
        this.#trialsLeftMs -= performance.now() - startedAt;
      }
    }
  }
}

function has({ variables }: Crate | PolicyLine, name: string): boolean {
  return variables.some(([one]) => one === name);
}

function isTemplate(resource: Resource): resource is FileResource {
  return resource.kind === "file" && resource.template !== undefined;
}

function unknownComplaint(name: string, known: ReadonlySet<string>): Complaint {
  const suggestion = closestWord(name, [...known]);
  const message = "This variable has no value, neither in the crate nor in the line of envoys.vgo.";
  return { message, value: name, ...(suggestion === undefined ? {} : { suggestion }) };
}

/** Below `content: |` the lines of a template are those of the crate; in other forms the sentence names the place. */
function writtenOf({ content, source }: FileResource, at: number, loaded: LoadedCrate, yaml: string): Written {
  const text = unescapeBraces(content);
  const path = ["resources", at, "content"];
  const problemAt = ({ line, column }: Place, complaint: Complaint): Problem => {
    const whole = loaded.problemAt(path, complaint);
    if (source !== undefined) {
      const folder = whole.file.slice(0, whole.file.lastIndexOf(`${cratesFolder}/`));
      return createProblem(whole.code, `${folder}${source.path}`, { line, column }, [], complaint);
    }
    const lines = yaml.split(/\r?\n/u);
    if (lines[whole.line - 1]?.[whole.column - 1] !== "|") {
      return { ...whole, message: `${whole.message} It is at line ${line}, column ${column} of the content.` };
    }
    const indent = (lines[whole.line + line - 1]?.length ?? 0) - (text.split("\n")[line - 1]?.length ?? 0);
    return { ...whole, line: whole.line + line, column: indent + column };
  };
  return { text, problemAt };
}
