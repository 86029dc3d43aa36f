/**
 * Gives crates the "shared values": those in the files of variables/ and secrets/, which every crate can use. A publish
 * copies such a value into each crate that uses it, where it replaces the crate's own default. So a line (an entry of
 * envoys.vgo) can still override it, and bolts and agents see nothing new. A shared secret reaches a machine like any
 * other, filled into a resource of its catalog.
 *
 * What a crate uses is known only once its templates and conditions are resolved, and those need the values. So a crate
 * is first given every value whose name stands anywhere in it, and later loses those that it has not used.
 */
import { append } from "../../core/kernel/collections.ts";
import { splitLines, closestWord, textsOf } from "../../core/kernel/text.ts";
import { noteNames } from "../../core/policy/crate-notes.ts";
import { namesUsedBy } from "../../core/policy/fill.ts";
import { policyLimits, type Crate, type PolicyLine, type SourceFile } from "../../core/policy/policy.ts";
import { cratesFolder, secretsFolder, sharedFolderOf } from "../../core/policy/validity.ts";
import { createProblem, type Complaint, type Path, type Problem } from "../yaml/problem.ts";
import { readYaml, type YamlOptions } from "../yaml/read-yaml.ts";
import { problemsMax, loadCrate, type LoadedCrate } from "./check.ts";
import { secretsFile, variablesFile, variablesOf } from "./schema.ts";
import type { StacksSecrets } from "./secrets.ts";
import type { UnexpandedCrate } from "./expand.ts";
import type { StacksFiles } from "./files.ts";
import { beginningsOf } from "./values.ts";
import { hasBraces } from "./entries.ts";

type ProblemAt = (path: Path, complaint: Complaint) => Problem;

interface SharedValue {
  readonly value: string;
  readonly isSecret: boolean;
  /** Places a problem in the file that defines the value. */
  readonly problemAt: ProblemAt;
}

/** The files of stacks/ as they were read. */
interface ReadStacks {
  readonly lines: readonly { readonly line: PolicyLine }[];
  readonly crates: Map<string, LoadedCrate>;
  readonly unexpanded: ReadonlyMap<string, UnexpandedCrate>;
}

const nameCharacters = 63;

export class SharedValues {
  /** Whether the folder has any such file, and whether all of them could be read. */
  hasFiles = false;
  areAllRead = true;
  readonly #values = new Map<string, SharedValue>();
  /** By the name of a crate, the values that it was given and has no default for. */
  readonly #added = new Map<string, ReadonlySet<string>>();

  /** Reads one file of variables/ or secrets/. */
  read(
    { path, text }: SourceFile,
    options: Pick<YamlOptions<unknown>, "file" | "limits">,
    all: StacksSecrets,
  ): Problem[] {
    const isSecret = sharedFolderOf(path) === secretsFolder;
    const schema = isSecret ? secretsFile : variablesFile;
    const read = readYaml(text, { ...options, schema, isText: () => true, before: headingComplaints });
    this.hasFiles = true;
    this.areAllRead &&= read.ok;
    if (!read.ok) return [...read.problems];
    const { problemAt } = read;
    const values = read.value ?? {};
    const owner = isSecret ? { variables: {}, secrets: values } : { variables: values, secrets: {} };
    all.add(owner, ([, ...rest], complaint) => problemAt(rest, complaint));
    return Object.entries(values).flatMap(([name, value]) => {
      const earlier = this.#values.get(name);
      if (earlier === undefined) this.#values.set(name, { value, isSecret, problemAt });
      if (earlier === undefined || earlier.isSecret !== isSecret) return [];
      return problemAt([name], { message: `This name has a value already, at ${placeOf(name, earlier)}; keep one.` });
    });
  }

  /** Gives each crate the values that it may use. */
  giveTo({ lines, crates, unexpanded }: ReadStacks, sources: readonly SourceFile[], files: StacksFiles): Problem[] {
    if (this.#values.size === 0) return [];
    const texts = new Map(sources.map(({ path, text }) => [path, text]));
    const ofLines = new Map<string, string[]>();
    for (const { line } of lines) {
      const used = line.variables.flatMap(([, value]) => (hasBraces(value) ? this.#namesIn(value) : []));
      for (const name of used) for (const crate of line.crates) append(ofLines, crate, name);
    }
    const problems: Problem[] = [];
    for (const [crateName, { crate, problemAt }] of crates) {
      const text = texts.get(`${cratesFolder}/${crateName}.vgo`) ?? "";
      const own = new Map(crate.variables);
      const entries = unexpanded.get(crateName)?.entries ?? [];
      const written = [...own.keys(), ...own.values(), ...textsOf(entries)].flatMap((one) => this.#namesIn(one));
      for (const { template = false, source } of entries) {
        if (template === false || typeof source !== "string") continue;
        // Which template a path with a variable names is not known yet.
        const used = hasBraces(source) ? this.#values.keys() : this.#namesIn(files.templateAt(source));
        for (const name of used) written.push(name);
      }
      const names = new Set([...written, ...(ofLines.get(crateName) ?? [])]);
      const given = new Map<string, string>();
      // A loop over a set also visits what is added on the way.
      for (const name of names) {
        const { value = "", isSecret } = this.#values.get(name) ?? {};
        given.set(name, value);
        if (isSecret !== true && hasBraces(value)) for (const used of this.#namesIn(value)) names.add(used);
      }
      if (given.size === 0) continue;
      problems.push(...this.#fallbackProblems(crate, text, problemAt));
      problems.push(...this.#keyProblems(names, (name) => own.has(name) || given.has(name)));
      this.#added.set(crateName, new Set([...names].filter((name) => !own.has(name))));
      const variables = variablesOf(Object.fromEntries([...own, ...given]));
      crates.set(crateName, loadCrate({ ...crate, variables }, this.#withPlaces(problemAt)));
    }
    return problems;
  }

  /** Takes from each crate the values that it has not used, and gives it a note of the others. */
  trim(crates: Map<string, LoadedCrate>): Problem[] {
    return [...this.#added].flatMap(([crateName, added]) => {
      const loaded = crates.get(crateName);
      if (loaded === undefined) return [];
      const { crate, problemAt } = loaded;
      const { variables: reached = [], secrets = [] } = crate.expansion ?? {};
      const used = new Set([...namesUsedBy(crate.resources), ...reached, ...secrets]);
      const kept = crate.variables.filter(([name]) => !added.has(name) || used.has(name));
      const note = kept.flatMap(([name]) => (this.#values.has(name) ? name : [])).join(" ");
      const variables = variablesOf(Object.fromEntries(note === "" ? kept : [...kept, [noteNames.shared, note]]));
      const variableNames = new Set([...loaded.variableNames].filter((name) => !added.has(name) || used.has(name)));
      crates.set(crateName, { ...loaded, variableNames, crate: { ...crate, variables } });
      const most = policyLimits.variables - 1;
      const message = `This crate has more than ${most} variables with the shared ones that it uses; join some into a map.`;
      return variables.length > policyLimits.variables ? problemAt([], { message }) : [];
    });
  }

  /**
   * Returns the warnings of shared variables that no crate uses. A misspelled one leaves a default in force, and is
   * added to `refusals`. Secrets have no defaults, and so need neither.
   */
  unread(crates: ReadonlyMap<string, LoadedCrate>, refusals: Problem[]): Problem[] {
    const known = new Set([...crates.values()].flatMap(({ variableNames }) => [...variableNames]));
    const unread = [...this.#values].filter(([name, { isSecret }]) => !isSecret && !known.has(name));
    return unread.slice(0, problemsMax).flatMap(([name, { problemAt }]) => {
      const meant = closestWord(name, [...known].slice(0, 2_000));
      const advice = meant === undefined ? "Correct its name" : `Write ${meant}`;
      const problem = problemAt([name], { message: `No crate reads this variable. ${advice}, or take it out.` });
      if (meant === undefined || this.#values.has(meant)) return problem;
      refusals.push(problem);
      return [];
    });
  }

  /** The shared names that stand in a text as words, also before a key. */
  #namesIn(text: string): string[] {
    const words = new Set(text.match(/[a-z][a-z0-9_.]*/gu));
    return [...words].flatMap((word) => {
      return beginningsOf(word.slice(0, nameCharacters + 1)).filter((name) => this.#values.has(name));
    });
  }

  /**
   * Refuses a crate's default for a shared secret. A checkout without the secret's file would silently publish the
   * default.
   */
  #fallbackProblems({ variables }: Crate, text: string, problemAt: ProblemAt): Problem[] {
    const complaintOf = (name: string): Complaint | null => {
      const shared = this.#values.get(name);
      if (shared?.isSecret !== true) return null;
      const why = "a folder that lacks that file would publish this in its place";
      return { message: `The secret ${name} is at ${placeOf(name, shared)}; take its default out here, since ${why}.` };
    };
    const ofVariables = variables.flatMap(([name]) => {
      const complaint = complaintOf(name);
      return complaint === null ? [] : problemAt(["secrets", name], complaint);
    });
    const ofFilters = (text.includes("default") ? splitLines(text) : []).flatMap((line, at) =>
      [...(/^\s*#/u.test(line) ? [] : line.matchAll(/\{\{\s*([a-z][a-z0-9_.]*)\s*\|\s*default\b/gu))].flatMap(
        (found) => {
          const complaint = complaintOf(found[1] ?? "");
          if (complaint === null) return [];
          const { code, file } = problemAt([], complaint);
          return createProblem(code, file, { line: at + 1, column: found.index + 1 }, ["resources"], complaint);
        },
      ),
    );
    return [...ofVariables, ...ofFilters];
  }

  /**
   * Refuses a shared secret such as `db.password` beside a variable `db`. If the secret's file were missing, the name
   * would pass for a missing key of `db`, which a template may test without an error.
   */
  #keyProblems(names: ReadonlySet<string>, isVariable: (name: string) => boolean): Problem[] {
    return [...names].flatMap((name) => {
      const shared = this.#values.get(name);
      const other = shared?.isSecret === true ? beginningsOf(name).slice(1).find(isVariable) : undefined;
      if (shared === undefined || other === undefined) return [];
      const message = `The secret ${name} could be taken for a key of the variable ${other}; write _ for its dots.`;
      return shared.problemAt([name], { message });
    });
  }

  /** Reports a problem of a shared value in its own file. */
  #withPlaces(problemAt: ProblemAt): ProblemAt {
    return (path, complaint) => {
      const [section, name, ...rest] = path;
      const shared = section === "variables" || section === "secrets" ? this.#values.get(String(name)) : undefined;
      return shared === undefined ? problemAt(path, complaint) : shared.problemAt([String(name), ...rest], complaint);
    };
  }
}

function placeOf(name: string, { problemAt }: SharedValue): string {
  const { file, line } = problemAt([name], { message: "" });
  return `${file}:${line}`;
}

/** A section that was moved here from a crate with its heading would become one map of that name. */
function headingComplaints(value: unknown): (Complaint & { readonly path: Path; readonly isKey: boolean })[] {
  const message = "This file holds names and values alone; take this heading out, and move its lines to the left.";
  return Object.entries(typeof value === "object" ? (value ?? {}) : {}).flatMap(([name, inner]) =>
    (name === "variables" || name === "secrets") && typeof inner === "object"
      ? { path: [name], isKey: true, message }
      : [],
  );
}
