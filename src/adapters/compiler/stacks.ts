/**
 * Turns the files of stacks/, the folder in which operators write the policy, into the policy that is published, or
 * into a list of problems with file, line and column.
 *
 * First each file is parsed by itself: the crates in configcrates/NAME.vgo, and the "lines" in envoys.d/ and
 * envoys.vgo, the shared values in variables/ and secrets/, and the plan in rollout.vgo.
 * A line is one entry that gives the hostnames it matches some crates and variables. Then each line is
 * checked together with its crates, the resources are reviewed for likely mistakes, and the policy is encoded and
 * checked for its size.
 */
import { required } from "../../core/kernel/assert.ts";
import { closestWord } from "../../core/kernel/text.ts";
import { append, compareText } from "../../core/kernel/collections.ts";
import { asComposed, encodePolicy } from "../../core/policy/codec.ts";
import { expansionLevel } from "../../core/policy/expansion.ts";
import { atMostBytes } from "../../core/policy/kinds/value.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { planPath, type Plan } from "../../core/policy/plan.ts";
import {
  firstLimits,
  policyLimits,
  type Crate,
  type Policy,
  type PolicyLine,
  type SourceFile,
} from "../../core/policy/policy.ts";
import { resourceId, type Resource } from "../../core/policy/resource.ts";
import {
  crateName,
  cratesFolder,
  linesFolder,
  linesPath,
  secretsFolder,
  sharedFolderOf,
  sharedLevel,
  variablesFolder,
} from "../../core/policy/validity.ts";
import { excessOf } from "../../core/policy/weight.ts";
import { createProblem, type Complaint, type Path, type Problem } from "../yaml/problem.ts";
import { readYaml, type YamlFile } from "../yaml/read-yaml.ts";
import type { IsText, YamlLimits } from "../yaml/yaml-source.ts";
import {
  loadCrate,
  excessProblems,
  lineKey,
  checkLines,
  problemsMax,
  strayVariables,
  unusedCrateProblems,
  type Findings,
  type LoadedCrate,
} from "./check.ts";
import { type Written, closedResources, readCrate } from "./entries.ts";
import { expandCrates, type MadeFrom, type UnexpandedCrate } from "./expand.ts";
import { layoutText } from "./layout.ts";
import { StacksNotations } from "./notations.ts";
import { envoysFile, variablesOf, type EnvoysFile } from "./schema.ts";
import { StacksFiles } from "./files.ts";
import { readPlan, type PlanFile } from "./rollout.ts";
import { withValuesMarked, withFactsMarked } from "./facts.ts";
import { reviewStacks } from "./review/review.ts";
import { resolveTemplates } from "./templates.ts";
import { StacksSecrets } from "./secrets.ts";
import { secretsLevel } from "../../core/policy/secrets.ts";
import { resolveConditions, selectionKey } from "./conditions.ts";
import { resolveRequires } from "./requires.ts";
import { SharedValues } from "./shared-values.ts";
import { smallerPolicy } from "./sources.ts";
import { dropUnread, linesOfEntries, withLayersNote, type Entry, type PlacedLine } from "./layers.ts";
import type { GivenKeys } from "./item-keys.ts";
import { withAssertionsDecided } from "./assertions.ts";
import { reviewSources } from "./review/logic.ts";
import { straySecrets } from "./stray-secrets.ts";
import { unreadNames } from "./review/names.ts";
import { fillText } from "../../core/policy/fill.ts";
import { printedTestProblems } from "./review/printed-tests.ts";
import { withStrictMarked } from "./strict.ts";

/** A policy as it is published. */
export interface StacksRead {
  readonly ok: true;
  readonly policy: Policy;
  readonly bytes: Uint8Array;
  /** Possible mistakes, which do not stop a publish. */
  readonly warnings: readonly Problem[];
  /** The resources that were made for one case of facts, each as its `caseKey`. */
  readonly factCases: ReadonlySet<string>;
  /** For the warnings that need a server's answer (`fitWarnings`); absent without a plan. */
  readonly planFile?: PlanFile;
}
export type StacksReadResult =
  | StacksRead
  | {
      readonly ok: false;
      readonly problems: readonly Problem[];
      /** What the files give if they have only mistakes of meaning. A version of an earlier release may be just that. */
      readonly tolerated?: StacksRead;
    };

/** Each pair is a level, and a test of a value's size. A value that fails the test needs bolts of that level. */
const valueLevels = [
  [6, atMostBytes(65_536)],
  [expansionLevel, atMostBytes(resourceLimits.textBytes)],
] as const;
const code = "CONFIG_INVALID";
const limits = { characters: 2_097_152, depth: 32, nodes: 250_000 };
const crateLimits: YamlLimits = { ...limits, advice: "Split it into several crates." };
const linesLimits: YamlLimits = {
  ...limits,
  advice: `Split it into files ${linesFolder}/NAME.vgo, which count in the order of their names, before ${linesPath}.`,
};
/** Values of variables are always texts. */
const isText: IsText = (path) =>
  path.at(-1) === "when" ||
  (path[0] === "assert" && path.length === 3) ||
  (path[0] === "resources" && path.length === 3 && (path[2] === "value" || path[2] === "sha256")) ||
  path.slice(0, -1).some((key) => key === "variables" || key === "secrets" || key === "env" || key === "each");
/** Keys that may stand without a value, as they do when all below them is commented out. */
const sections: ReadonlySet<unknown> = new Set([
  "variables",
  "secrets",
  "env",
  "resources",
  "crates",
  "requires",
  "assert",
  "depends_on",
  "notify",
]);
const mayBeEmpty = (path: Path): boolean => sections.has(path.at(-1)) && !isText(path);

/** The files, each read by itself. */
interface ReadFiles {
  readonly lines: PlacedLine[];
  readonly crates: Map<string, LoadedCrate>;
  readonly unexpanded: Map<string, UnexpandedCrate>;
  /** For each expanded crate, how its resources were made. */
  readonly made: Map<string, readonly MadeFrom[]>;
  readonly itemKeys: Map<Written, GivenKeys>;
  /** Names of the crates with problems. */
  readonly unread: Set<string>;
  readonly secrets: StacksSecrets;
  readonly shared: SharedValues;
  /** By the name of a crate, the crates that it requires. */
  readonly requires: Map<string, readonly string[]>;
  readonly warnings: Problem[];
  /** Problems that stop a publish, but not the reading. */
  readonly refusals: Problem[];
  /** False if a file of lines could not be parsed; lines and crates are then not checked together. */
  hasAllLines: boolean;
  planned?: { readonly plan: Plan; readonly file: PlanFile };
}

/**
 * `shownAs`: the folder's name in problems. Files that hold neither lines nor a crate are problems. A policy that
 * `isForOneMachine` sends no secret to any other.
 */
export function readStacks(
  files: readonly SourceFile[],
  shownAs: string,
  stacksFiles: StacksFiles = new StacksFiles(null),
  isForOneMachine: boolean = false,
): StacksReadResult {
  const problems = new Map<string, Problem>();
  const found: Findings = {
    add: (more) => more.forEach((problem) => problems.set(JSON.stringify(problem), problem)),
    isFull: () => problems.size >= problemsMax,
    hasMerged: false,
  };
  const addProblem = (path: string, message: string): void => found.add([fileProblem(`${shownAs}/${path}`, message)]);
  const shown = (all: Iterable<Problem>): readonly Problem[] =>
    read.secrets.hideIn(problemsToReport([...all]), sources);
  const refusal = (): StacksReadResult => ({ ok: false, problems: shown(problems.values()) });
  // This order has envoys.d/ before envoys.vgo.
  const sources = [...files].sort((a, b) => compareText(a.path, b.path));
  const read = readFiles(sources, shownAs, stacksFiles, found);
  const isSplit = sources.some(({ path }) => nameIn(linesFolder, path) !== undefined);
  const ifEmpty = sources.length === 0 ? " If a policy is published already, vigocli config pull fetches it." : "";
  if (!isSplit && !sources.some(({ path }) => path === linesPath))
    addProblem(linesPath, `This file is missing: it says which envoys get which crates.${ifEmpty}`);
  else if (read.lines.length > policyLimits.lines)
    addProblem(linesPath, `A policy has at most ${policyLimits.lines} entries with \`match\`. ${smallerPolicy}`);
  else if (read.crates.size > policyLimits.crates)
    addProblem(cratesFolder, `A policy has at most ${policyLimits.crates} crates; join small ones.`);
  else if (read.hasAllLines && read.shared.areAllRead) checkTogether(read, sources, stacksFiles, found);
  if (problems.size > 0) return refusal();
  const lines = read.lines.map(withLayersNote);
  const review = reviewStacks(read, lines, stacksFiles);
  const broken: Problem[] = [];
  const written = [...read.crates.values()].map((loaded) => withAssertionsDecided(loaded, read.lines, broken));
  found.add([...review.refusals, ...broken]);
  if (problems.size > 0) return refusal();
  reviewSources(read, stacksFiles);
  const remarks = [...unreadNames(read, stacksFiles), ...read.shared.unread(read.crates, read.refusals)];
  found.add([...read.refusals, ...printedTestProblems(read)]);
  if (!isForOneMachine) found.add(straySecrets(read, stacksFiles));
  // Many lines and crates may share one value.
  const warnings = new Map([...read.warnings, ...review.warnings, ...remarks].map((one) => [JSON.stringify(one), one]));
  const crates = withStrictMarked(withValuesMarked(withFactsMarked(written, lines), lines), lines, stacksFiles);
  const { planned } = read;
  const policy = planned === undefined ? { lines, crates, sources } : { lines, crates, sources, plan: planned.plan };
  const planFile = planned === undefined ? {} : { planFile: planned.file };
  const sharing = read.shared.hasFiles ? asComposed(policy, sharedLevel) : policy;
  const leveled = asComposed(sharing, levelOfValues([...crates, ...lines]));
  const whole = atLowestLevel(
    read.secrets.isEmpty ? leveled : asComposed(leveled, secretsLevel),
    isSplit || found.hasMerged,
  );
  if (whole.bytes.length <= policyLimits.bytes) {
    const rest = { ...planFile, factCases: factCasesOf(read), warnings: shown(warnings.values()) };
    const compiled: StacksRead = { ok: true, ...whole, ...rest };
    return problems.size === 0 ? compiled : { ok: false, problems: shown(problems.values()), tolerated: compiled };
  }
  const size = `${whole.bytes.length} bytes; at most ${policyLimits.bytes} are published`;
  addProblem(linesPath, `All files together make a policy of ${size}. ${smallerPolicy}`);
  return refusal();
}

/** The result for files that are only compared, since they may be those of a version that is published already. */
export function tolerantly(result: StacksReadResult): StacksReadResult {
  return result.ok ? result : (result.tolerated ?? result);
}

export function caseKey(crate: string, resource: Resource): string {
  return JSON.stringify([crate, resourceId(resource), resource.when]);
}

function factCasesOf({ crates, made }: ReadFiles): ReadonlySet<string> {
  const keys = [...crates].flatMap(([name, { crate }]) =>
    crate.resources.flatMap((one, at) => (made.get(name)?.[at]?.factCase === undefined ? [] : caseKey(name, one))),
  );
  return new Set(keys);
}

/**
 * Encodes the policy in the oldest format that can hold it, so that bolts of older versions can serve it. A policy
 * needs `composedLevel` if it exceeds the limits of the first format, or if it `isComposed`: its lines are split over
 * several files, or a machine gets one resource from several declarations.
 */
function atLowestLevel(policy: Policy, isComposed: boolean): Pick<StacksRead, "policy" | "bytes"> {
  // Older bolts also decode the crates that no line uses, so the limit applies to every crate.
  const isShort =
    policy.lines.length <= firstLimits.lines &&
    policy.crates.every(({ resources }) => resources.length <= firstLimits.resources);
  if (!isComposed && isShort && excessOf(policy, firstLimits).length === 0) {
    const bytes = encodePolicy(policy);
    if (bytes.length <= firstLimits.bytes) return { policy, bytes };
  }
  const composed = asComposed(policy);
  return { policy: composed, bytes: encodePolicy(composed) };
}

function levelOfValues(owners: readonly Pick<PolicyLine, "variables">[]): number {
  const values = owners.flatMap(({ variables }) => variables.map(([, value]) => value));
  return valueLevels.find(([, { accepts }]) => !values.every(accepts))?.[0] ?? 1;
}

function readFiles(
  sources: readonly SourceFile[],
  shownAs: string,
  stacksFiles: StacksFiles,
  found: Findings,
): ReadFiles {
  const files: ReadFiles = {
    lines: [],
    crates: new Map(),
    unexpanded: new Map(),
    made: new Map(),
    itemKeys: new Map(),
    unread: new Set(),
    secrets: new StacksSecrets(),
    shared: new SharedValues(),
    requires: new Map(),
    warnings: [],
    refusals: [],
    hasAllLines: true,
  };
  const entries: Entry[] = [];
  for (const { path, text } of sources) {
    const options = { file: `${shownAs}/${path}`, isText, mayBeEmpty };
    const name = nameIn(cratesFolder, path);
    if (name !== undefined) {
      const read = readCrate(text, { ...options, limits: crateLimits });
      const problems = read.ok ? [] : [...read.problems];
      if (read.ok) {
        const resources = closedResources(read, stacksFiles, problems);
        const variables = variablesOf({ ...read.value.variables, ...read.value.secrets });
        files.secrets.add(read.value, read.problemAt);
        files.requires.set(name, read.value.requires);
        files.unexpanded.set(name, {
          entries: read.entries,
          edition: read.edition,
          mistakes: read.edition === 1 ? files.warnings : files.refusals,
          problemAt: read.problemAt,
          resources,
        });
        const closed = resources.filter((one) => one !== undefined);
        files.crates.set(name, loadCrate({ name, variables, resources: closed }, read.problemAt));
      } else files.unread.add(name);
      found.add(problems);
    } else if (path === linesPath || nameIn(linesFolder, path) !== undefined) {
      const read = readYaml(text, { ...options, schema: envoysFile, limits: linesLimits });
      if (read.ok) addEntries(entries, read, files.secrets);
      else found.add(read.problems);
      files.hasAllLines &&= read.ok;
    } else if (sharedFolderOf(path) !== undefined) {
      found.add(files.shared.read({ path, text }, { file: options.file, limits }, files.secrets));
    } else if (path === planPath) {
      const file = { file: options.file, text };
      const { plan, problems, warnings } = readPlan(file);
      if (plan !== undefined) files.planned = { plan, file };
      files.warnings.push(...warnings);
      found.add(problems);
    } else {
      files.shared.areAllRead &&= ![variablesFolder, secretsFolder].some((one) => path.startsWith(`${one}/`));
      found.add([fileProblem(options.file, `This file is misnamed or misplaced. ${layoutText}`)]);
    }
  }
  if (!files.hasAllLines) return files;
  const { lines, problems } = linesOfEntries(entries, files.refusals);
  found.add(problems);
  return { ...files, lines, hasAllLines: problems.length === 0 };
}

function fileProblem(file: string, message: string): Problem {
  return createProblem(code, file, { line: 1, column: 1 }, [], { message });
}

/** The NAME of FOLDER/NAME.vgo. */
function nameIn(folder: string, path: string): string | undefined {
  const [, inside, name = ""] = /^([^/]*)\/([^/]*)\.vgo$/u.exec(path) ?? [];
  return inside === folder && crateName.test(name) ? name : undefined;
}

function addEntries(entries: Entry[], { value, problemAt }: YamlFile<EnvoysFile>, secrets: StacksSecrets): void {
  for (const [at, entry] of value.entries()) {
    secrets.add(entry, (path, complaint) => problemAt([at, ...path], complaint));
    entries.push({ ...entry, problemAt, at, number: entries.length });
  }
}

function lineProblem({ problemAt, at }: PlacedLine, path: Path, complaint: Complaint): Problem {
  return problemAt([at, ...path], complaint);
}

/** Finds the problems between lines and crates; unreadable crates are left out. */
function checkTogether(
  files: ReadFiles,
  sources: readonly SourceFile[],
  stacksFiles: StacksFiles,
  found: Findings,
): void {
  const { crates } = files;
  found.add(resolveRequires(files));
  found.add(files.shared.giveTo(files, sources, stacksFiles));
  const notations = new StacksNotations([...files.lines], sources);
  found.add(expandCrates(files, stacksFiles, notations));
  found.add(resolveConditions(files, sources));
  found.add(resolveTemplates(files, sources, notations));
  found.add(files.secrets.resolve(crates));
  found.add(files.shared.trim(crates));
  dropUnread(files.lines, (line, name) =>
    line.crates.some((one) => crates.get(one)?.variableNames.has(name) !== false),
  );
  const lines = files.lines.map(({ line }) => line);
  const readsOf = (names: readonly string[]): readonly LoadedCrate[] =>
    [...new Set(names)].map((name) => crates.get(name)).filter((read) => read !== undefined);
  const alike = new Map<string, PolicyLine[]>();
  const byMatch = new Map<string, PlacedLine>();
  for (const placed of files.lines) {
    if (found.isFull()) return;
    const { line } = placed;
    const earlier = byMatch.get(line.match) ?? byMatch.get("*");
    if (earlier === undefined) byMatch.set(line.match, placed);
    else found.add([unreachedProblem(placed, earlier)]);
    found.add(crateNameProblems(placed, files));
    const reads = readsOf(line.crates);
    if (reads.length < line.crates.length) continue;
    found.add(strayVariables(line, reads, (path, complaint) => lineProblem(placed, path, complaint)));
    append(alike, lineKey(line, reads) + selectionKey(reads, line), line);
  }
  const excess = excessProblems(lines, crates, (at, path, complaint) =>
    lineProblem(required(files.lines[at], "a policy line is missing"), path, complaint),
  );
  // A policy that is too large is reported, and not assembled.
  if (excess.length > 0) return found.add(excess);
  for (const group of alike.values()) if (!found.isFull()) checkLines(group, readsOf(group[0]?.crates ?? []), found);
  const used = new Set(lines.flatMap((line) => line.crates));
  const ids = new Set([...crates.values()].flatMap(({ crate }) => idsIn(crate)));
  for (const [name, read] of crates) if (!used.has(name)) found.add(unusedCrateProblems(read, ids));
}

/** The ids of a crate's resources, as they are written and with its defaults. */
function idsIn({ resources, variables }: Crate): string[] {
  const defaults = new Map(variables);
  return resources.map(resourceId).flatMap((id) => [id, fillText(id, (name) => defaults.get(name))]);
}

/** Missing and duplicate crates. */
function crateNameProblems(placed: PlacedLine, { crates, unread }: ReadFiles): Problem[] {
  return placed.line.crates.flatMap((name, place, names) => {
    const path = ["crates", place];
    if (names.indexOf(name) < place)
      return [lineProblem(placed, path, { message: "This crate stands here twice.", value: name })];
    if (crates.has(name) || unread.has(name)) return [];
    const suggestion = closestWord(name, [...crates.keys(), ...unread]);
    const message = `There is no crate of this name: ${cratesFolder}/${name}.vgo is missing.`;
    return [lineProblem(placed, path, { message, value: name, ...(suggestion === undefined ? {} : { suggestion }) })];
  });
}

function unreachedProblem(placed: PlacedLine, earlier: PlacedLine): Problem {
  const { file, line } = lineProblem(earlier, [], { message: "" });
  const message = `No envoy ever gets this: line ${earlier.at + 1} of the list matches first, at ${file}:${line}.`;
  return lineProblem(placed, ["match"], { message, value: placed.line.match });
}

/** The problems to report: the first `problemsMax`, in the order of files and lines. */
function problemsToReport(problems: Problem[]): readonly Problem[] {
  return problems
    .sort((a, b) => compareText(a.file, b.file) || a.line - b.line || a.column - b.column)
    .slice(0, problemsMax);
}
