/**
 * A secret is a variable of a policy whose value no run, log or page may show. When stacks/ is read, this class checks
 * that secrets are used only in fields that runs do not show, and keeps their values out of the problems that a publish
 * reports (SC-1, SC-8). Secrets are filled in like all variables. A resource lists those that it uses, so that its
 * agent knows what to hide.
 */
import { splitLines, textsOf } from "../../core/kernel/text.ts";
import { namesIn, unescapeBraces } from "../../core/policy/fill.ts";
import type { SourceFile, Variables } from "../../core/policy/policy.ts";
import { hidePrivateKeys } from "../../core/policy/private-keys.ts";
import { kindOf, type Resource } from "../../core/policy/resource.ts";
import { maskOf } from "../../core/policy/secrets.ts";
import type { Complaint, Path, Position, Problem } from "../yaml/problem.ts";
import { loadCrate, type LoadedCrate } from "./check.ts";
import { secretsFolder, sharedFolderOf } from "../../core/policy/validity.ts";
import { atMostBytes } from "../../core/policy/kinds/value.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { filteredName, originOfSecret } from "../../core/policy/crate-notes.ts";
import { assertionOf } from "../../core/policy/assertion.ts";

/** What can define variables and secrets: a crate, or a line (an entry of envoys.vgo). */
interface Owner {
  readonly variables: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, string>>;
}
type ProblemAt = (path: Path, complaint: Complaint) => Problem;

const notYaml = "This is not YAML; write each secret as name: 'its value', in single quotes.";
/** The complaints about pasted text. They name their cause, and quote nothing. */
const ofPasting =
  /^(?:This line is Markdown|This is an? (?:no-break space|special space|invisible character)|Tabs are not allowed)/u;
const places = "the content of a file, a line with `replaces`, or the `env` of a command";

export class StacksSecrets {
  readonly #owners: (readonly [Owner, ProblemAt])[] = [];
  readonly #secrets: Variables[number][] = [];
  readonly #names = new Set<string>();

  get isEmpty(): boolean {
    return this.#secrets.length === 0;
  }

  get names(): ReadonlySet<string> {
    return this.#names;
  }

  add({ variables, secrets }: Owner, problemAt: ProblemAt): void {
    for (const name of Object.keys(secrets)) this.#names.add(name);
    this.#owners.push([{ variables, secrets }, problemAt]);
    for (const secret of Object.entries(secrets)) this.#secrets.push(secret);
  }

  /** Adds what a filter has made of a secret to the `variables` of a crate, as another secret, and gives its name. */
  derive(from: string, value: string, variables: Map<string, string>): string {
    if (!atMostBytes(resourceLimits.textBytes).accepts(value))
      throw new Error(
        `this makes a secret of more than ${resourceLimits.textBytes} bytes; use a file with \`template: true\``,
      );
    for (let number = 1; ; number++) {
      const name = filteredName(from, number);
      if (variables.get(name) === value) return name;
      if (variables.has(name)) continue;
      if (variables.size >= resourceLimits.variables)
        throw new Error(
          `each filtered secret is one of the crate's ${resourceLimits.variables} variables; use a file with \`template: true\``,
        );
      variables.set(name, value);
      this.#names.add(name);
      this.#secrets.push([name, value]);
      return name;
    }
  }

  /** Adds the field `secrets` to the resources in `crates` that use some, and refuses secrets that a run would show. */
  resolve(crates: Map<string, LoadedCrate>): Problem[] {
    if (this.isEmpty) return [];
    const { names } = this;
    const message = "A secret has this name; write this value below `secrets` too, and only there.";
    const problems = this.#owners.flatMap(([{ variables }, problemAt]) =>
      Object.keys(variables).flatMap((name) => (names.has(name) ? problemAt(["variables", name], { message }) : [])),
    );
    for (const { crate, problemAt, names: used } of crates.values()) {
      const resources = crate.resources.map((resource, at) => {
        const secrets = (used[at] ?? []).filter((name) => names.has(name)).map((name) => `{{ ${name} }}`);
        if (secrets.length === 0) return resource;
        const open = shownTextsOf(resource)
          .flatMap(namesIn)
          .find((name) => names.has(name));
        if (open === undefined) return { ...resource, secrets };
        const advice = assertionOf(resource) === undefined ? kindOf(resource).secretAdvice : undefined;
        const why = advice ?? `Runs would show this secret; it may stand in ${places}.`;
        problems.push(problemAt(["resources", at], { message: why, value: `{{ ${originOfSecret(open)} }}` }));
        return resource;
      });
      crates.set(crate.name, loadCrate({ ...crate, resources }, problemAt));
    }
    return problems;
  }

  /** Removes secrets from the problems, including the secrets of files that could not be parsed. */
  hideIn(problems: readonly Problem[], sources: readonly SourceFile[]): readonly Problem[] {
    const values = this.#secrets.flatMap(([, value]) => [value, unescapeBraces(value)]);
    // A secret of a letter or two would only spoil the sentences.
    const hideValues = maskOf(values.filter(({ length }) => length > 2));
    const mask = (text: string): string => hideValues(hidePrivateKeys(text));
    const secretFiles = sources.flatMap(({ path }) => (sharedFolderOf(path) === secretsFolder ? path : []));
    const linesOf = new Map<string, readonly string[]>();
    return problems.map(({ value, suggestion, ...problem }) => {
      const { file, path, message } = problem;
      const lines = linesOf.get(file) ?? splitLines(sources.find((one) => file.endsWith(`/${one.path}`))?.text ?? "");
      linesOf.set(file, lines);
      const isAllSecret = secretFiles.some((one) => file.endsWith(`/${one}`));
      const mayQuote = path === "" && !ofPasting.test(message);
      if (isAllSecret) return { ...problem, path: "", message: mayQuote ? notYaml : mask(message) };
      const section = /^(?:\[\d+\]\.)?secrets(?=$|[.[])/u.exec(path)?.[0];
      // A problem below `secrets` loses its value and the rest of its path: YAML may have split an unquoted secret at a
      // comma or a colon, and taken a part of it for a key.
      if (section !== undefined) return { ...problem, path: section };
      if (path === "" && isBelowSecrets(lines, problem)) {
        return { ...problem, message: notYaml };
      }
      return {
        ...problem,
        message: mask(message),
        ...(value === undefined || /"secrets"/u.test(value) ? {} : { value: mask(value) }),
        ...(suggestion === undefined ? {} : { suggestion: mask(suggestion) }),
      };
    });
  }
}

/** The texts of a resource that runs may show. */
function shownTextsOf(resource: Resource): readonly string[] {
  const { allowsSecrets = () => false } = kindOf(resource);
  return Object.entries(resource).flatMap(([field, value]) => (allowsSecrets(field, resource) ? [] : textsOf(value)));
}

/** Whether a position lies below a key `secrets`. This goes by indentation, since the file could not be parsed. */
function isBelowSecrets(lines: readonly string[], { line, column }: Position): boolean {
  const key = /(?:^[\s-]*|[{,]\s*)["']?secrets["']?\s*:/u;
  let indent = Infinity;
  for (let at = line - 1; at >= 0 && indent > 0; at--) {
    const text = lines[at] ?? "";
    const own = text.search(/\S/u);
    if (own < 0 || own >= indent || text[own] === "#") continue;
    if (key.test(at === line - 1 ? text.slice(0, column) : text)) return true;
    indent = own;
  }
  return false;
}
