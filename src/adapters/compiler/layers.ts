/**
 * Turns the entries of envoys.vgo into plain lines. An entry whose `match` has placeholders stands for one line for each
 * combination of their values, and the "layers" say which values there are and what each adds:
 *
 *   - match: "*.{role}.{stage}.example.com"
 *   - {layer: role=web, crates: [nginx]}               -->  match: "*.web.prod.example.com"
 *   - {layer: stage=prod, variables: {workers: 8}}          crates: [nginx], variables: {workers: 8}
 *
 * Bolts and agents see only the lines. Problems of such a line are reported at the entry that gave the crate or value.
 */
import { append } from "../../core/kernel/collections.ts";
import { closestWord } from "../../core/kernel/text.ts";
import { matchesText, parsePattern } from "../../core/pattern/glob.ts";
import { isHostname } from "../../core/pattern/hostname.ts";
import { LineTable } from "../../core/policy/line-table.ts";
import { layersNote, type LayerNote } from "../../core/policy/crate-notes.ts";
import { policyLimits, type PolicyLine } from "../../core/policy/policy.ts";
import type { Complaint, Path, Problem } from "../yaml/problem.ts";
import { problemsMax } from "./check.ts";
import { placeholder, variablesOf, type EnvoysFile } from "./schema.ts";
import { notationName } from "../../core/policy/variable-value.ts";

type ProblemAt = (path: Path, complaint: Complaint) => Problem;

/** An entry as it was written. `at` is its place in its file, and `number` that among the entries of all files. */
export type Entry = EnvoysFile[number] & {
  readonly problemAt: ProblemAt;
  readonly at: number;
  readonly number: number;
};

/** A line, and where it was written. */
export interface PlacedLine {
  readonly line: PolicyLine;
  readonly problemAt: ProblemAt;
  /** The place of its `match` in the list of its file. */
  readonly at: number;
  /** The `number` of the entry that gives it this variable. */
  readonly entryOf: (variable: string) => number;
  /** Empty for a line that was written out. */
  readonly layers: readonly LayerNote[];
}

/** A value for each of some placeholders, each as `role=web`. */
type Choice = readonly string[];

/** The lines that all placeholders together may make. */
const combinationsMax = 20_000;
const layersMax = 2_000;

/** Values that would not reach their machines are added to `refusals`, since the lines are sound all the same. */
export function linesOfEntries(
  entries: readonly Entry[],
  refusals: Problem[],
): { lines: PlacedLine[]; problems: Problem[] } {
  const layers = entries.filter(({ layer }) => layer !== undefined);
  const values = valuesByName(layers);
  const problems = [...layerProblems(layers, entries), ...matchProblems(entries, values)];
  const lines: PlacedLine[] = [];
  if (problems.length > 0) return { lines, problems };
  const matches = new Set<string>();
  let characters = 0;
  for (const entry of entries.filter(({ layer }) => layer === undefined)) {
    const start = lines.length;
    for (const choice of combinations(namesIn(entry), values)) {
      const placed = choice.length === 0 ? plainLine(entry) : combinedLine(entry, choice, layers, problems);
      const { match, variables } = placed.line;
      // An earlier line may make an exception of one combination.
      if (choice.length === 0 || !matches.has(match)) lines.push(placed);
      matches.add(match);
      if (choice.length > 0)
        characters += variables.reduce((sum, [name, value]) => sum + name.length + value.length, 0);
      if (characters > policyLimits.bytes) return { lines, problems: [problemOf(entry, ["match"], tooLarge)] };
      if (problems.length >= problemsMax) return { lines, problems };
    }
    refusals.push(...lostValues(entry, lines.slice(start), entries));
  }
  if (layers.length > 0) refusals.push(...lateExceptions(lines));
  return { lines, problems };
}

/**
 * Finds an entry with values for one machine that is never reached, because an earlier `match` with layers takes it.
 */
function lateExceptions(lines: readonly PlacedLine[]): Problem[] {
  const problems: Problem[] = [];
  let table: LineTable<{ readonly match: string; readonly placed: PlacedLine }> | undefined;
  for (const { line, at, problemAt } of lines) {
    if (problems.length >= problemsMax) break;
    if (line.variables.length === 0 || !isHostname(line.match)) continue;
    table ??= new LineTable(lines.map((placed) => ({ match: placed.line.match, placed })));
    const first = table.find(line.match)?.placed;
    if (first === undefined || first.line === line || first.layers.length === 0) continue;
    const place = first.problemAt([first.at, "match"], { message: "" });
    const message = `The match at ${place.file}:${place.line} takes this machine first, so these values are not used. Move this entry above it.`;
    problems.push(problemAt([at, "match"], { message }));
  }
  return problems;
}

/**
 * Whether an entry is meant for particular machines, not as a default for many. `db1`, `{role}1` and `db[12]` always
 * are. `db1*` and `db[1-3]` are only if a wider match with placeholders follows.
 */
function isException(entry: Entry, [first]: readonly PlacedLine[], entries: readonly Entry[]): boolean {
  const [host = ""] = (entry.match ?? "").replace(placeholder, "").split(".");
  if (!/\w/u.test(host)) return false;
  if (!/[*?]|\[[^\]]*-/u.test(host)) return true;
  if (!/\w/u.test(host.replace(/\[[^\]]*\]/gu, ""))) return false;
  const sample = first?.line.match.replace(/[*?]|\[[^\]]*\]/gu, "1") ?? "";
  return entries
    .slice(entry.number + 1)
    .some(({ match = "" }) => match.includes("{") && matchesText(match.replace(placeholder, "*"), sample));
}

/** Finds a value that a layer overrides, unless it looks like a default: it is for many machines, and some get it. */
function lostValues(entry: Entry, lines: readonly PlacedLine[], entries: readonly Entry[]): Problem[] {
  if (entry.override_layers !== undefined || namesIn(entry).length === 0) return [];
  return Object.entries(valuesOf(entry)).flatMap(([name, value]) => {
    const givers = new Set(lines.map(({ entryOf }) => entries[entryOf(name)] ?? entry));
    const winner = [...givers].find((one) => valuesOf(one)[name] !== value);
    if (winner === undefined || (givers.has(entry) && !isException(entry, lines, entries))) return [];
    const message =
      `The layer ${titleOf(winner)}, at ${placeOf(winner)}, overrides this value. Write \`override_layers: true\` ` +
      "beside `match` to let it win, or `override_layers: false` if it is only a default.";
    return problemOf(entry, [Object.hasOwn(entry.secrets, name) ? "secrets" : "variables", name], { message });
  });
}

const tooLarge: Complaint = {
  message: `The values of all combinations have over ${policyLimits.bytes} characters; move large ones into crates or variables/.`,
};

function problemOf({ problemAt, at }: Entry, path: Path, complaint: Complaint): Problem {
  return problemAt([at, ...path], complaint);
}

function placeOf(entry: Entry): string {
  const { file, line } = problemOf(entry, [], { message: "" });
  return `${file}:${line}`;
}

function namesIn({ match = "" }: Entry): string[] {
  return match.includes("{") ? [...new Set(Array.from(match.matchAll(placeholder), ([, name = ""]) => name))] : [];
}

function nameOf(pair: string): string {
  return pair.slice(0, pair.indexOf("="));
}

function titleOf({ layer = [] }: Entry): string {
  return layer.join(" ");
}

/**
 * The values that layers give each placeholder. Longer ones come first, so that under `{role}*` the line for `web` does
 * not take the machines of `webcache`.
 */
function valuesByName(layers: readonly Entry[]): ReadonlyMap<string, Choice> {
  const values = new Map<string, string[]>();
  const pairs = new Set(layers.flatMap(({ layer = [] }) => (layer.length === 1 ? layer : [])));
  for (const pair of [...pairs].sort((a, b) => b.length - a.length)) append(values, nameOf(pair), pair);
  return values;
}

function combinations(names: readonly string[], values: ReadonlyMap<string, Choice>): readonly Choice[] {
  return names.reduce<readonly Choice[]>(
    (choices, name) => choices.flatMap((choice) => values.get(name)?.map((pair) => [...choice, pair]) ?? []),
    [[]],
  );
}

/** Layers that stand twice, or that no machine could get. */
function layerProblems(layers: readonly Entry[], entries: readonly Entry[]): Problem[] {
  const excess = layers[layersMax];
  if (excess !== undefined) return [problemOf(excess, [], { message: `A policy has at most ${layersMax} layers.` })];
  const used = [...new Set(entries.map((entry) => namesIn(entry).join()))].map((names) => names.split(","));
  const keyOf = ({ layer = [] }: Entry): string => layer.toSorted().join();
  const firsts = new Map(layers.toReversed().map((entry) => [keyOf(entry), entry]));
  const complaintOf = (entry: Entry): Complaint | null => {
    const { layer = [] } = entry;
    const first = firsts.get(keyOf(entry)) ?? entry;
    if (first !== entry) return { message: `This layer stands at ${placeOf(first)} too; join the two.` };
    const names = layer.map(nameOf);
    if (!used.some((some) => names.every((name) => some.includes(name)))) {
      const suggestion = names.length === 1 ? closestWord(names.join(), used.flat()) : undefined;
      const message = `No \`match\` has {${names.join("} and {")}}, so no machine gets this layer.`;
      return { message, ...(suggestion && { suggestion }) };
    }
    const unknown = layer.find((pair) => !firsts.has(pair));
    return unknown === undefined ? null : { message: `There is no layer ${unknown}; add one, which may be empty.` };
  };
  return layers.flatMap((entry) => {
    const complaint = complaintOf(entry);
    return complaint === null ? [] : problemOf(entry, ["layer"], { ...complaint, value: titleOf(entry) });
  });
}

/** Placeholders without a value, or with too many. */
function matchProblems(entries: readonly Entry[], values: ReadonlyMap<string, Choice>): Problem[] {
  const problems: Problem[] = [];
  let count = 0;
  for (const entry of entries) {
    const names = namesIn(entry);
    if (names.length === 0 || problems.length >= problemsMax) continue;
    for (const name of names.filter((one) => !values.has(one))) {
      const advice =
        name === "id" ? "to match the machines of a token, write * here" : `add \`- layer: ${name}=VALUE\``;
      problems.push(problemOf(entry, ["match"], { message: `No layer gives {${name}} a value; ${advice}.` }));
    }
    count += names.reduce((product, name) => product * (values.get(name)?.length ?? 0), 1);
    const message = `With this, layers make ${count} combinations, and at most ${combinationsMax} are published; write * for a part that changes nothing.`;
    if (count > combinationsMax) return [...problems, problemOf(entry, ["match"], { message })];
  }
  return problems;
}

function valuesOf({ variables, secrets }: Entry): Readonly<Record<string, string>> {
  return { ...variables, ...secrets };
}

function plainLine(entry: Entry): PlacedLine {
  const { match = "", crates, problemAt, at, number } = entry;
  return {
    line: { match, crates, variables: variablesOf(valuesOf(entry)) },
    problemAt,
    at,
    entryOf: () => number,
    layers: [],
  };
}

function combinedLine(entry: Entry, choice: Choice, all: readonly Entry[], problems: Problem[]): PlacedLine {
  const layers = all.filter(({ layer = [] }) => layer.every((pair) => choice.includes(pair)));
  const crates = new Map<string, Entry>();
  for (const giver of [entry, ...layers]) for (const name of giver.crates) crates.set(name, crates.get(name) ?? giver);
  const givers = giversOfVariables([entry, ...layers], problems);
  if (entry.override_layers === true) for (const name of Object.keys(valuesOf(entry))) givers.set(name, entry);
  const values = [...givers].map(
    ([name, one]) => [name, (Object.hasOwn(one.secrets, name) ? one.secrets : one.variables)[name] ?? ""] as const,
  );
  const match = filledMatch(entry, choice, problems);
  if (givers.size >= policyLimits.variables) {
    const message = `The layers give ${match} ${givers.size} variables, and at most ${policyLimits.variables - 1} fit; join some into a map.`;
    problems.push(problemOf(entry, ["match"], { message }));
  }
  const problemAt: ProblemAt = ([, ...path], complaint) => {
    const [section, key] = path;
    const crate = section === "crates" && typeof key === "number" ? [...crates][key] : undefined;
    if (crate !== undefined) return problemOf(crate[1], ["crates", crate[1].crates.indexOf(crate[0])], complaint);
    return problemOf((typeof key === "string" ? givers.get(key) : undefined) ?? entry, path, complaint);
  };
  const givenBy = (layer: Entry, by: ReadonlyMap<string, Entry>): string[] =>
    [...by.keys()].filter((name) => by.get(name) === layer);
  return {
    line: { match, crates: [...crates.keys()], variables: variablesOf(Object.fromEntries(values)) },
    problemAt,
    at: entry.at,
    entryOf: (variable) => (givers.get(variable) ?? entry).number,
    layers: layers.map((one) => ({
      layer: titleOf(one),
      crates: givenBy(one, crates),
      variables: givenBy(one, givers),
    })),
  };
}

function filledMatch(entry: Entry, choice: Choice, problems: Problem[]): string {
  const valueOf = (name: string): string => choice.find((pair) => nameOf(pair) === name)?.slice(name.length + 1) ?? "";
  const value = (entry.match ?? "").replace(placeholder, (_, name: string) => valueOf(name));
  const parsed = parsePattern(value);
  if (!parsed.ok) problems.push(problemOf(entry, ["match"], { message: parsed.refusal.message, value }));
  return parsed.ok ? parsed.value.text : value;
}

/** For each variable, the entry that is narrower than all others that set it. The order of layers decides nothing. */
function giversOfVariables(entries: readonly Entry[], problems: Problem[]): Map<string, Entry> {
  const givers = new Map<string, Entry>();
  for (const entry of entries.toSorted((a, b) => (b.layer?.length ?? 0) - (a.layer?.length ?? 0))) {
    for (const name of Object.keys(valuesOf(entry))) {
      const giver = givers.getOrInsert(name, entry);
      const lacking = entry.layer?.filter((pair) => giver.layer?.includes(pair) !== true) ?? [];
      if (lacking.length === 0) continue;
      const both = [titleOf(giver), ...lacking].join(" ");
      const message = `The layers ${titleOf(entry)} and ${titleOf(giver)}, at ${placeOf(giver)}, both set ${name}; take one out, or set it in a layer \`${both}\` too.`;
      problems.push(
        problemOf(entry, [Object.hasOwn(entry.secrets, name) ? "secrets" : "variables", name], { message }),
      );
    }
  }
  return givers;
}

/**
 * Takes out of combined lines the variables that none of their crates has: a stage may set one that only some roles read.
 * One that no combination reads stays, and is reported as for any line.
 */
export function dropUnread(lines: PlacedLine[], isRead: (line: PolicyLine, name: string) => boolean): void {
  const read = new Set<string>();
  for (const { line, layers } of lines)
    for (const [name] of layers.length === 0 ? [] : line.variables) if (isRead(line, name)) read.add(name);
  for (const [at, placed] of lines.entries()) {
    const { line, layers } = placed;
    if (layers.length === 0) continue;
    const variables = line.variables.filter(
      ([name]) => isRead(line, name) || !read.has(name.replace(notationName(""), "")),
    );
    lines[at] = { ...placed, line: { ...line, variables } };
  }
}

/** The line as it is published, with the note by which `config explain` names its layers. */
export function withLayersNote({ line, layers }: PlacedLine): PolicyLine {
  // Notations of templates may have taken the last place.
  if (layers.length === 0 || line.variables.length >= policyLimits.variables) return line;
  const kept = new Set(line.variables.map(([name]) => name));
  const note = layersNote(layers.map((one) => ({ ...one, variables: one.variables.filter((name) => kept.has(name)) })));
  return { ...line, variables: variablesOf(Object.fromEntries([...line.variables, note])) };
}
