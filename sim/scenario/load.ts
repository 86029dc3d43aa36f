/**
 * Reads a scenario file: validates it by its schema, then checks that every name is defined. Reports all problems at
 * once, each with line and column.
 */
import { parsePattern } from "../../src/core/pattern/glob.ts";
import { isHostname } from "../../src/core/pattern/hostname.ts";
import { validateValue } from "../../src/adapters/yaml/complaints.ts";
import { createProblem, type Complaint, type Path, type Problem } from "../../src/adapters/yaml/problem.ts";
import { readYaml, readYamlAndPlain, type YamlFile, type YamlOptions } from "../../src/adapters/yaml/read-yaml.ts";
import { complaintLimit } from "../../src/adapters/yaml/yaml-source.ts";
import { boltsMax } from "../world/link-conditions.ts";
import { checkServers, checkSums, checkTimes } from "./bounds.ts";
import { checkCloud } from "./cloud-checks.ts";
import { periodOf, placedStates, stateOf } from "./expectations.ts";
import { stateSchema, type Expectation, type State } from "./expectation-forms.ts";
import { scenarioSchema, type Scenario, type ScenarioEvent } from "./grammar.ts";
import { Hostnames, targetOf } from "./hostnames.ts";
import { checkLoadStates } from "./load-watch.ts";
import { checkPairUse, checkPeers } from "./pairs.ts";
import { stepAnswers } from "./steps.ts";
import { neverBegan } from "./steps/step.ts";
import { readFolders } from "./folders.ts";
import { isLinkFault } from "./link-faults.ts";
import { checkPolicies, policyNames } from "./policy-checks.ts";
import { checkLines } from "./line-checks.ts";
import { sitesOf } from "./sites.ts";
import { checkWords, isCode } from "./state-words.ts";
import { unknown } from "./unknown-name.ts";
import { checkReleases } from "./releases.ts";
import { withSynonym } from "./synonyms.ts";
import { inTodaysWords } from "./spellings.ts";
import { withOneBoltEach, type Expanded } from "./bolt-lists.ts";

export type LoadedScenario =
  | { readonly ok: true; readonly scenario: Scenario; readonly warnings: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

type Complain = (path: Path, complaint: Complaint) => void;

/** Bounds of a scenario file: a hundred bolts with a thousand steps fit. */
const limits = {
  nodes: 400_000,
  items: (path: Path) => (path.every((step) => step === "steps") ? 10_000 : boltsMax),
};

/** Thrown to end the checks early, because each further problem costs a search for the word that was meant. */
class TooManyProblems extends Error {}

/** A further check for a scenario that has passed all others. */
export type ScenarioCheck = (scenario: Scenario, complain: Complain) => void;

/** Puts what other files say in place of `extends` and `config`, or complains of them. */
export type Include = (content: unknown) => Expanded | { readonly complaints: readonly PlacedComplaint[] };
export type PlacedComplaint = Complaint & { readonly path: Path };

/** The scenario, or its problems (`SCENARIO_INVALID`). */
export function loadScenario(text: string, file: string, check?: ScenarioCheck, include?: Include): LoadedScenario {
  const { validate, asWritten } = validator(include);
  const read = readYaml(text, { ...readingOf(file), validate });
  if (!read.ok) return { ok: false, problems: read.problems.map(withSynonym) };
  return checked(
    { value: read.value, problemAt: (path, complaint) => read.problemAt(asWritten(path), complaint) },
    file,
    check,
  );
}

/** Validates one content. `asWritten` then leads from a path in the scenario to its place in that content. */
function validator(include?: Include): {
  readonly validate: typeof validateValue;
  readonly asWritten: (path: Path) => Path;
} {
  let expanded = withOneBoltEach(undefined);
  return {
    validate(schema, content) {
      const written = inTodaysWords(content);
      const whole = include?.(written) ?? { content: written, asWritten: (path: Path) => path };
      if ("complaints" in whole)
        return { ok: false, complaints: whole.complaints.map((one) => ({ ...one, isKey: false })) };
      const single = withOneBoltEach(whole.content);
      expanded = { content: single.content, asWritten: (path) => whole.asWritten(single.asWritten(path)) };
      const judged = validateValue(schema, expanded.content);
      if (judged.ok) return judged;
      const complaints = judged.complaints.map((one) => ({ ...one, path: expanded.asWritten(one.path) }));
      return { ok: false, complaints: [...new Map(complaints.map((one) => [JSON.stringify(one), one])).values()] };
    },
    asWritten: (path) => expanded.asWritten(path),
  };
}

/** The text of a valid scenario as plain data, which `loadScenarioContent` takes. */
export function scenarioContent(text: string): object {
  return inTodaysWords(readYamlAndPlain(text, readingOf("")).plain) as object;
}

function readingOf(file: string): YamlOptions<Scenario> {
  return { file, schema: scenarioSchema, code: "SCENARIO_INVALID", limits };
}

/** As `loadScenario`, for the content of a file as plain data. Its problems have paths, and the line 0. */
export function loadScenarioContent(content: unknown, file: string): LoadedScenario {
  const problemAt = (path: Path, complaint: Complaint): Problem =>
    withSynonym(createProblem("SCENARIO_INVALID", file, { line: 0, column: 0 }, path, complaint));
  const { validate, asWritten } = validator();
  const judged = validate(scenarioSchema, content);
  if (judged.ok)
    return checked({ value: judged.value, problemAt: (path, one) => problemAt(asWritten(path), one) }, file);
  return { ok: false, problems: judged.complaints.slice(0, complaintLimit).map((one) => problemAt(one.path, one)) };
}

function checked(
  read: Pick<YamlFile<Scenario>, "value" | "problemAt">,
  file: string,
  check?: ScenarioCheck,
): LoadedScenario {
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  const complain: Complain = (path, complaint) => {
    const problem = read.problemAt(path, complaint);
    // The faults that one list of bolts stands for have the same mistakes.
    if (!problems.some((other) => JSON.stringify(other) === JSON.stringify(problem))) problems.push(problem);
    if (problems.length >= complaintLimit) throw new TooManyProblems();
  };
  const warn: Complain = (path, complaint) => void warnings.push(read.problemAt(path, complaint));
  let scenario = withAllSpelledOut(read.value);
  try {
    const stacks = readFolders(scenario, file, complain);
    problems.push(...stacks.problems);
    warnings.push(...stacks.warnings);
    if (stacks.folders.size > 0) scenario = { ...scenario, folders: stacks.folders };
    checkSelfContained(scenario, complain);
    checkServers(scenario, boltNames(scenario).slice(0, scenario.bolts.count), complain);
    checkSums(scenario, complain);
    // The work of checking names grows with the number of machines.
    if (problems.length === 0) checkNames(scenario, complain, warn);
    if (problems.length === 0) checkLoadStates(scenario, complain);
    checkTimes(scenario, complain, warn);
    if (problems.length === 0) check?.(scenario, complain);
  } catch (caught) {
    if (!(caught instanceof TooManyProblems)) throw caught;
  }
  if (problems.length === 0) return { ok: true, scenario, warnings };
  // Such a hostname is the cause when later lines name machines that do not exist.
  return { ok: false, problems: [...warnings.filter(({ path }) => path.endsWith(".hostname")), ...problems] };
}

function checkSelfContained(scenario: Scenario, complain: Complain): void {
  const message =
    "Only a scenario that is read from a file on disk can name another file. Use vigosim run, or loadScenario.";
  if (scenario.extends !== undefined) complain(["extends"], { message });
  for (const [bolt, { config }] of Object.entries(scenario.bolts.each))
    if (config !== undefined) complain(["bolts", "each", bolt, "config"], { message });
}

/** Spells out `bolts: all` in the step `admit` and the fault `ring`, unless a server has that name. */
function withAllSpelledOut(scenario: Scenario): Scenario {
  const namesAll = (step: ScenarioEvent): step is Extract<ScenarioEvent, { do: "admit" } | { fault: "ring" }> =>
    ("do" in step ? step.do === "admit" : step.fault === "ring") && "bolts" in step && step.bolts?.join() === "all";
  if (!scenario.steps.some(namesAll) || knownNames(scenario).bolts.has("all")) return scenario;
  const counted = boltNames(scenario).slice(0, scenario.bolts.count);
  const steps = scenario.steps.map((step) =>
    namesAll(step) ? { ...step, bolts: counted.filter((bolt) => !("by" in step) || bolt !== step.by) } : step,
  );
  return { ...scenario, steps };
}

/** Names of all servers of a scenario, in order. */
export function boltNames(scenario: Scenario): string[] {
  const counted = Array.from({ length: scenario.bolts.count }, (_, index) => `b${index + 1}`);
  return [...counted, ...(scenario.bolts.also ?? [])];
}

/** As `boltNames`, with the names that steps give to clones and to renamed bolts. */
export function everyBoltName(scenario: Scenario): string[] {
  const newNames = scenario.steps.flatMap((step) => ("do" in step && step.do === "set-name" ? step.name : []));
  return [...knownNames(scenario).bolts.keys(), ...newNames];
}

/** The patterns of a bolt, its name filled in. */
export function patternsOf(scenario: Scenario, bolt: string): string[] {
  const patterns = scenario.bolts.each[bolt]?.patterns ?? scenario.bolts.patterns;
  return patterns.map((pattern) => pattern.replaceAll("{name}", bolt));
}

/** The moment, µs, and the step that define a name; step -1 for names defined from the beginning. */
interface DefinedAt {
  readonly at: number;
  readonly step: number;
}

/** The defined names by kind. */
interface DefinedNames {
  readonly bolts: ReadonlyMap<string, DefinedAt>;
  readonly invites: ReadonlyMap<string, DefinedAt>;
  readonly images: ReadonlyMap<string, DefinedAt>;
  /** Copies of agents' disks. */
  readonly copies: ReadonlyMap<string, DefinedAt>;
  readonly tokens: ReadonlyMap<string, DefinedAt>;
  readonly backups: ReadonlyMap<string, DefinedAt>;
  readonly bookmarks: ReadonlyMap<string, DefinedAt>;
  readonly ids: ReadonlyMap<string, DefinedAt>;
}

const beginning: DefinedAt = { at: 0, step: -1 };
const end: DefinedAt = { at: Infinity, step: Infinity };

/** Checks every name in the settings, steps and expectations: bolts, invites, hostnames, step ids and so on. */
function checkNames(scenario: Scenario, complain: Complain, warn: Complain): void {
  const known = knownNames(scenario);
  for (const bolt of Object.keys(scenario.bolts.each)) {
    if (!known.bolts.has(bolt)) complain(["bolts", "each", bolt], unknown("bolt", bolt, [...known.bolts.keys()]));
  }
  for (const bolt of known.bolts.keys()) {
    for (const pattern of patternsOf(scenario, bolt)) {
      const parsed = parsePattern(pattern);
      if (!parsed.ok) complain(["bolts"], { message: parsed.refusal.message, value: pattern });
    }
  }
  const servers = boltNames(scenario);
  checkPeers(scenario, (name) => (servers.includes(name) ? null : unknown("bolt", name, servers)), complain);
  const hostnames = new Hostnames(scenario);
  const policies = ["none", ...policyNames(scenario)];
  const sites = [...sitesOf(scenario).keys()].map((name) => [name, beginning] as const);
  const withSites = { ...known, bolts: new Map([...known.bolts, ...sites]) };
  checkPolicies(scenario, hostnames, complain, warn);
  checkCloud(scenario, complain);
  checkLines(scenario, servers, complain);
  checkReleases(scenario, hostnames, complain);
  const expectedToFail = stepsExpectedToFail(scenario);
  scenario.steps.forEach((event, step) => {
    checkEvent(event, step, "fault" in event && isLinkFault(event) ? withSites : known, complain);
    checkPairUse(scenario, event, ["steps", step], complain);
    checkHostname(event, ["steps", step], warn);
    const frozen = "do" in event && event.do === "freeze" ? event.pattern : "*";
    if (frozen !== "*" && !hostnames.hasMatch(frozen) && !(isHostname(frozen) && hostnames.hasMatch(`${frozen}.*`)))
      warn(["steps", step, "pattern"], {
        message: "No machine matches this, so none is frozen.",
        value: frozen,
      });
    if (!("do" in event && expectedToFail.has(event.id))) checkEnvoys(event, ["steps", step], hostnames, complain);
  });
  const names = { bolts: everyBoltName(scenario), policies };
  for (const { state, path, of } of placedStates(scenario)) {
    checkFields(state, path, known, firstCheckedAt(of), complain);
    checkEnvoys(state, path, hostnames, complain);
    checkPairUse(scenario, state, path, complain);
    // The library may yet publish a policy that it expects. If it does not, the expectation fails.
    const ofPolicy = "never" in of || path[0] === "steps" ? complain : warn;
    checkWords(state, names, (field, one) => (field === "applied" ? ofPolicy : complain)([...path, field], one));
    const choice = choiceIn(state, [...known.bolts.keys()], policies);
    if (choice === null) continue;
    for (const name of choice.given.filter((one) => !choice.known.includes(one)))
      complain([...path, choice.field], unknown(choice.kind, name, choice.known));
  }
  scenario.steps.forEach((step, at) => {
    const state = "do" in step && step.when !== undefined ? validateValue(stateSchema, step.when) : null;
    if (state?.ok === false) for (const one of state.complaints) complain(["steps", at, "when", ...one.path], one);
  });
}

/** The ids of steps whose refusal is expected; they may name a machine that does not exist. */
function stepsExpectedToFail({ expect }: Scenario): ReadonlySet<string | undefined> {
  const states = expect.filter((one) => !("never" in one)).map(stateOf);
  return new Set(states.flatMap((state) => ("answer" in state && state.is.some(isCode) ? state.answer : [])));
}

/** Warns of a hostname that is invalid by mistake: `web{i}` keeps its braces, and curly quotes stay a part of it. */
function checkHostname(event: ScenarioEvent, path: Path, warn: Complain): void {
  if (!("hostname" in event) || event.hostname === undefined) return;
  const value = /\{(?!n\}|name\}|id\})\w*\}/u.exec(event.hostname)?.[0];
  const message = "Nothing is filled in for this, so no machine can have this hostname.";
  if (value !== undefined) return warn([...path, "hostname"], { message, value, suggestion: "{n}" });
  if (/^[“„‘]/u.test(event.hostname))
    warn([...path, "hostname"], { message: "YAML knows only straight quotes.", value: event.hostname });
}

function checkEnvoys(holder: ScenarioEvent | State, path: Path, hostnames: Hostnames, complain: Complain): void {
  if (("do" in holder || "fault" in holder) && hostnames.hasGroup(targetOf(holder))) return;
  if ("envoy" in holder && holder.envoy !== undefined && !hostnames.has(holder.envoy)) {
    // A bolt also knows an envoy by its short name, and in any case.
    const isKnownToBolts = "do" in holder && [holder.envoy, `${holder.envoy}.*`].some((one) => hostnames.hasMatch(one));
    if (!isKnownToBolts) complain([...path, "envoy"], unknown("envoy", holder.envoy, hostnames.examples()));
  }
  if ("envoys" in holder && typeof holder.envoys === "string" && !hostnames.hasMatch(holder.envoys))
    complain([...path, "envoys"], unknown("envoy", holder.envoys, hostnames.examples()));
}

/** A field of an expected state that allows only the `known` words. `given` are the words to check. */
interface Choice {
  readonly field: string;
  readonly kind: string;
  readonly given: readonly string[];
  readonly known: readonly string[];
}

/** The answers that a step can get besides refusal codes. The empty word stands for no answer yet. */
const answers = [...stepAnswers, "no process", neverBegan, ""];

/** The field of a state that has to name a bolt, a policy or an answer; null if the state has no such field. */
function choiceIn(state: State, bolts: readonly string[], policies: readonly string[]): Choice | null {
  const bolt = { kind: "bolt", known: [...bolts, "nobody"] };
  if ("served_by" in state) return { field: "served_by", given: [state.served_by], ...bolt };
  if ("owner_of" in state) return { field: "is", given: [state.is], ...bolt };
  if ("admits" in state && Array.isArray(state.admits))
    return { field: "admits", kind: "bolt", given: state.admits, known: bolts };
  if ("gives" in state) return { field: "gives", kind: "policy", given: [state.gives], known: policies };
  if (!("answer" in state)) return null;
  // An impossible answer in the list does no harm as long as another one is possible.
  const canCome = state.is.some((answer) => isCode(answer) || answers.includes(answer));
  return {
    field: "is",
    kind: "answer",
    given: canCome ? [] : state.is,
    known: answers,
  };
}

function knownNames(scenario: Scenario): DefinedNames {
  const bolts = new Map<string, DefinedAt>(boltNames(scenario).map((name) => [name, beginning]));
  const invites = new Map<string, DefinedAt>();
  const images = new Map<string, DefinedAt>();
  const copies = new Map<string, DefinedAt>();
  const tokens = new Map<string, DefinedAt>();
  const backups = new Map<string, DefinedAt>();
  const bookmarks = new Map<string, DefinedAt>();
  const ids = new Map<string, DefinedAt>();
  for (const [step, event] of scenario.steps.entries()) {
    const definedAt = { at: event.at, step };
    if ("do" in event) {
      if (event.id !== undefined) ids.set(event.id, definedAt);
      if (event.do === "invite") invites.set(event.as, definedAt);
      if (event.do === "mark") bookmarks.set(event.as, definedAt);
      if (event.do === "make-token" || event.do === "renew-token") keepEarliest(tokens, event.as, definedAt);
      if (event.do === "backup") keepEarliest(backups, event.as, definedAt);
    } else if (event.fault === "clone" || event.fault === "thief") bolts.set(event.as, definedAt);
    else if (event.fault === "keep-image") images.set(event.as, definedAt);
    else if (event.fault === "agent-keep-image") copies.set(event.as, definedAt);
  }
  return { bolts, invites, images, copies, tokens, backups, bookmarks, ids };
}

/** Defines a name that later steps may give again. */
function keepEarliest(names: Map<string, DefinedAt>, name: string, definedAt: DefinedAt): void {
  if (isBeforeDefinition(definedAt, names.get(name) ?? end)) names.set(name, definedAt);
}

/** The earliest moment at which an expectation is checked. `always` may name an invite before it is minted. */
function firstCheckedAt(expectation: Expectation): DefinedAt {
  if ("at" in expectation) return { at: expectation.at, step: Infinity };
  const { from } = periodOf(expectation);
  if (from !== undefined) return { at: from, step: Infinity };
  return "finally" in expectation || "within" in expectation ? end : beginning;
}

function checkEvent(event: ScenarioEvent, step: number, known: DefinedNames, complain: Complain): void {
  const path = ["steps", step];
  checkFields(event, path, known, { at: event.at, step }, complain);
  const until = "until" in event ? event.until : undefined;
  if (until !== undefined && until <= event.at) {
    const message = `A fault ends after it begins, and this one begins at ${event.at / 1_000_000}s.`;
    complain([...path, "until"], { message, value: `${until / 1_000_000}s` });
  }
  if ("fault" in event && event.fault === "ring") {
    const value = event.bolts.find((name, at) => event.bolts.indexOf(name) !== at);
    if (value !== undefined)
      complain([...path, "bolts"], { message: "Name each bolt once; the ring closes by itself.", value });
  }
  if (!("groups" in event)) return;
  const grouped = new Set<string>();
  for (const name of event.groups.flatMap((group) => [...new Set(group)])) {
    if (grouped.has(name) && !("by" in event && event.by === name)) {
      const message =
        "This bolt is in two groups. For one that reaches both sides, use the fault bridge with by; for bolts that reach only their neighbors, the fault ring.";
      complain([...path, "groups"], { message, value: name });
    }
    grouped.add(name);
  }
}

type FieldsOf<Form> = Form extends unknown ? keyof Form : never;

/** Fields whose value is a name, with the kind of that name. */
const fieldKinds: Readonly<Partial<Record<FieldsOf<ScenarioEvent | State>, keyof DefinedNames>>> = {
  on: "bolts",
  by: "bolts",
  bolt: "bolts",
  bolts: "bolts",
  from: "bolts",
  to: "bolts",
  via: "bolts",
  for: "bolts",
  successor: "bolts",
  beside: "bolts",
  sees: "bolts",
  holds_of: "bolts",
  rows_of: "bolts",
  load_of: "bolts",
  members: "bolts",
  groups: "bolts",
  with: "invites",
  invite: "invites",
  token: "invites",
  image: "images",
  copy: "copies",
  enrollment_token: "tokens",
  backup: "backups",
  cut: "bookmarks",
  answer: "ids",
};
const words: Readonly<Record<keyof DefinedNames, string>> = {
  bolts: "bolt",
  invites: "invite",
  images: "image",
  copies: "copy",
  tokens: "enrollment token",
  backups: "backup",
  bookmarks: "mark",
  ids: "step",
};

/**
 * Checks that the names in the fields of a step or an expected state are defined. `used` is the moment of their use. A
 * step must not use any name before its definition; an expectation is held to that only for bolts.
 */
function checkFields(holder: object, path: Path, known: DefinedNames, used: DefinedAt, complain: Complain): void {
  for (const [field, value] of Object.entries(holder) as [string, unknown][]) {
    const kind = fieldKinds[field as keyof typeof fieldKinds];
    if (kind === undefined || isOtherUse(holder, field)) continue;
    for (const name of [value].flat(2)) {
      if (typeof name !== "string") continue;
      const definedAt = known[kind].get(name);
      if (definedAt === undefined) complain([...path, field], unknown(words[kind], name, [...known[kind].keys()]));
      else if (isBeforeDefinition(used, definedAt) && (kind === "bolts" || path[0] === "steps")) {
        const message = `The ${words[kind]} of this name comes about only at ${definedAt.at / 1_000_000}s.`;
        complain([...path, field], { message, value: name });
      }
    }
  }
}

/**
 * Whether a field of `fieldKinds` is no name here: `to` may be an address or a hostname, `by` a duration or a route.
 */
function isOtherUse(holder: object, field: string): boolean {
  if (field === "to") {
    return (
      ("do" in holder && (holder.do === "repoint" || holder.do === "rename")) ||
      ("fault" in holder && holder.fault === "agent-rename")
    );
  }
  if (field !== "by") return false;
  return !("do" in holder) && !("fault" in holder && holder.fault === "bridge");
}

function isBeforeDefinition(used: DefinedAt, definedAt: DefinedAt): boolean {
  return used.at < definedAt.at || (used.at === definedAt.at && used.step < definedAt.step);
}
