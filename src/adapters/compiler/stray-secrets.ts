/**
 * Refuses a secret that a machine would be sent without a use for it. Only machines decide a test of their name or
 * address, so all machines of a line (an entry of envoys.vgo) are sent what it selects. And only machines render a
 * template, so they are sent each variable that it names, whichever key or branch it prints.
 *
 * The tests may stand in a condition, in logic that has become one (fact-cases.ts), or in a template. None is judged by
 * its form. Instead, machines of the line are made up from the texts that the tests could compare with, and the
 * conditions are decided and the templates rendered for each. A secret strays if one of these machines has no use for
 * it in any of the line's resources. A private key counts as a secret.
 */
import { append, memoized, memoizedByText } from "../../core/kernel/collections.ts";
import { textsOf } from "../../core/kernel/text.ts";
import { isHostname } from "../../core/pattern/hostname.ts";
import { assertionOf } from "../../core/policy/assertion.ts";
import { isWanted, lookupIn } from "../../core/policy/conditions/selection.ts";
import { originOfSecret } from "../../core/policy/crate-notes.ts";
import { placesFor } from "../../core/policy/expansion.ts";
import {
  envoyValues,
  envoyVariables,
  escapeBraces,
  fillText,
  namesIn,
  unescapeBraces,
} from "../../core/policy/fill.ts";
import { tableOf } from "../../core/policy/line-table.ts";
import { fillResource } from "../../core/policy/live.ts";
import type { PolicyLine } from "../../core/policy/policy.ts";
import { privateKeysIn } from "../../core/policy/private-keys.ts";
import type { FileResource, Resource } from "../../core/policy/resource.ts";
import { secretsOf } from "../../core/policy/secrets.ts";
import { renderingOf, Template, type GivenVariable } from "../template/template.ts";
import type { Problem } from "../yaml/problem.ts";
import { problemsMax, type LoadedCrate } from "./check.ts";
import { namesOfCondition } from "./entries.ts";
import { namesOfFacts } from "./facts.ts";
import type { StacksFiles } from "./files.ts";
import { identitiesOf, identityVariables, type Identities, type Identity } from "./identities.ts";
import type { ReadStacks } from "./review/logic.ts";
import { outcomeOf, systemsFor, tagsIn, variablesOn, withoutPrinted } from "./trials.ts";
import { namesInTemplate } from "./uses.ts";
import { beginningsOf } from "./values.ts";

/** In `Template.steps`. After `further`, a template is tried on only one machine of each line; after `all`, it is refused. */
const stepsMax = { further: 400_000, all: 2_000_000 };

/** A resource that may have a secret. */
interface Holder {
  readonly loaded: LoadedCrate;
  readonly at: number;
  /** The same for all resources that one entry of the crate has made. */
  readonly key: string;
  readonly resource: Resource;
  /** Whether its condition tests who the machine is. */
  readonly isConditionTested: boolean;
  readonly template: Template | null;
  /** Whether its template does more than print a name or address. */
  readonly testsIdentity: boolean;
  /** The same for the other facts, of which the made-up machines have only a few. */
  readonly testsFacts: boolean;
  /** The assertions that stop a machine for which a look-up of this resource has no key. */
  readonly stops: readonly Resource[];
}

/** A holder as one line is sent it. `secrets` has the name of each by its value; a private key has none. */
interface Sent extends Holder {
  readonly values: ReadonlyMap<string, string>;
  readonly filled: Resource;
  readonly secrets: ReadonlyMap<string, string | undefined>;
  /** The values that its template prints on every machine. Most secrets are among them, and need no rendering. */
  readonly printed: readonly unknown[];
}

const isTested = ({ isConditionTested, template }: Holder): boolean => isConditionTested || template !== null;

export function straySecrets(stacks: ReadStacks, files: StacksFiles): Problem[] {
  const lines = stacks.lines.map(({ line }) => line);
  const owners = [...lines, ...[...stacks.crates.values()].map(({ crate }) => crate)];
  const others = envoyVariables.filter((name) => !identityVariables.includes(name));
  const names = { identity: namesOfFacts(identityVariables, owners), facts: namesOfFacts(others, owners) };
  const holders = new Map<string, ReadonlyMap<number, Holder>>();
  const tested = new Set<string>();
  for (const [name, loaded] of stacks.crates) {
    const mayHoldSecret = (resource: Resource, at: number): boolean =>
      secretsOf(resource).length + keysIn(resource, files).length > 0 ||
      (loaded.names[at] ?? []).some((one) => namesOfKeys(owners).has(one));
    const own = holdersIn(loaded, stacks.made.get(name) ?? [], mayHoldSecret, names);
    holders.set(name, new Map(own.map((one) => [one.at, one])));
    if (own.some(isTested)) tested.add(name);
  }
  const sentTo = (line: PolicyLine, filter: (one: Holder) => boolean): Sent[] =>
    line.crates.flatMap((name) => {
      const crate = stacks.crates.get(name)?.crate;
      if (crate === undefined || holders.get(name)?.size === 0) return [];
      const own = placesFor(crate, line).flatMap((at) => holders.get(name)?.get(at) ?? []);
      const values = new Map([...crate.variables, ...line.variables]);
      return own.filter(filter).flatMap((holder) => sentWith(holder, values, files) ?? []);
    });
  const concerned = stacks.lines
    .filter(({ line }) => line.crates.some((name) => tested.has(name)))
    .map((placed) => ({ ...placed, sent: sentTo(placed.line, isTested) }))
    .filter(({ sent }) => sent.length > 0)
    // Thousands of lines for single machines must not use up the steps of a template before a pattern has its turn.
    .sort((a, b) => Number(isHostname(a.line.match)) - Number(isHostname(b.line.match)));
  const receivers = new Map<string, PolicyLine[]>();
  for (const { line, sent } of concerned) for (const secret of secretsIn(sent)) append(receivers, secret, line);
  const byKey = new Map<string, Sent[]>();
  for (const one of concerned.flatMap(({ sent }) => sent)) append(byKey, one.key, one);
  const isPrintedOnSomeLine = memoizedByText(1_000, (key: string) =>
    memoizedByText(1_000, (secret: string) =>
      (byKey.get(key) ?? []).some((one) => one.secrets.has(secret) && usesOn({}, one, true).rendered(secret) === true),
    ),
  );
  const problems = new Map<string, Problem>();
  for (const { line, sent, problemAt, at } of concerned) {
    const anyway = secretsIn(sentTo(line, (one) => !isTested(one)));
    const secrets = new Set([...secretsIn(sent)].filter((secret) => !anyway.has(secret)));
    if (secrets.size === 0 || problems.size >= problemsMax) continue;
    const isShared = [...secrets].some((secret) => receivers.get(secret)?.length !== 1);
    const identities = identitiesOf(line, tableOf(lines), sent.flatMap(testedTexts));
    const strayOf = strayTest(secrets, sent, identities, isShared, isPrintedOnSomeLine);
    for (const one of sent) {
      const stray = problems.has(one.key) ? undefined : strayOf(one);
      if (stray === undefined) continue;
      const place = problemAt([at, "match"], { message: "" });
      problems.set(one.key, problemOf(one, stray, `${line.match} at ${place.file}:${place.line}`));
    }
  }
  return [...problems.values()];
}

/** `isByName` says that a machine with another name or address may have a use for it. */
interface Stray {
  readonly secret: string;
  readonly isByName: boolean;
}

function problemOf(sent: Sent, { secret, isByName }: Stray, line: string): Problem {
  const name = sent.secrets.get(secret);
  const what = name === undefined ? "a private key" : `the secret ${name}`;
  const tooLong =
    `It takes too long to find out whether all machines of the line ${line} use ${what}, which they are sent for this ` +
    'template. Give it a variable of its own, such as `key: "{{ keys[stage] }}"`, and print that outside of all tags.';
  const byName =
    `This picks ${what} by a machine's name or address, but every machine of the line ${line} is sent it. Give each ` +
    "machine that needs a secret a line of its own above that one, such as `- {match: HOSTNAME, crates: [...], " +
    'variables: {key: "{{ SECRET }}"}}`, and print only `{{ key }}` here. If other machines keep this crate, give it ' +
    '`variables: {key: ""}`.';
  const unprinted =
    `This template does not print ${what} for the line ${line}, but those machines are sent each variable that it ` +
    'names. Choose in a variable, such as `key: "{{ keys[stage] }}"` or `key: "{% if tls %}{{ tls_key }}{% endif %}"`, ' +
    "and name only that one in the template.";
  const message = isOverworked(sent) ? tooLong : isByName ? byName : unprinted;
  return sent.loaded.problemAt(["resources", sent.at], { message });
}

const isTriedOnce = ({ template, testsIdentity }: Holder): boolean =>
  testsIdentity && template !== null && template.steps > stepsMax.further;
const isOverworked = ({ template }: Holder): boolean => template !== null && template.steps > stepsMax.all;

/** `names` are the variables that may have the name or address of a machine in their value, or another fact. */
function holdersIn(
  loaded: LoadedCrate,
  made: readonly { readonly entry: number }[],
  mayHoldSecret: (resource: Resource, at: number) => boolean,
  names: Record<"identity" | "facts", ReadonlySet<string>>,
): Holder[] {
  const { resources } = loaded.crate;
  const stops = new Map<number | undefined, Resource[]>();
  for (const [at, one] of resources.entries()) if (assertionOf(one) !== undefined) append(stops, made[at]?.entry, one);
  const templates = new Map<string, Template>();
  const templateOf = ({ content, template = [], notations }: FileResource): Template => {
    const rendering = renderingOf(template, notations);
    const parsed = templates.get(rendering + content) ?? new Template(unescapeBraces(content), rendering);
    templates.set(rendering + content, parsed);
    return parsed;
  };
  return resources.flatMap((resource, at) => {
    if (assertionOf(resource) !== undefined || !mayHoldSecret(resource, at)) return [];
    const entry = made[at]?.entry ?? at;
    const file = resource.kind === "file" && resource.template !== undefined ? resource : null;
    return {
      loaded,
      at,
      key: `${loaded.crate.name} ${entry}`,
      resource,
      isConditionTested:
        namesOfCondition({ when: resource.when }).some((name) => identityVariables.includes(name)) ||
        (resource.whenValues ?? []).flatMap(namesIn).some((name) => names.identity.has(name)),
      template: file && templateOf(file),
      testsIdentity: file !== null && testsAny(file, names.identity),
      testsFacts: file !== null && testsAny(file, names.facts),
      stops: stops.get(entry) ?? [],
    };
  });
}

/** Whether a template does more than print a value that has one of these variables. */
function testsAny({ template = [], values = [], content }: FileResource, variables: ReadonlySet<string>): boolean {
  const concerned = template.filter((_, at) => namesIn(values[at] ?? "").some((name) => variables.has(name)));
  if (concerned.length === 0) return false;
  const used = namesInTemplate(escapeBraces(withoutPrinted(unescapeBraces(content)))).flatMap(beginningsOf);
  return used.some((name) => concerned.includes(name));
}

/** Null if it has no secret with these values, or if a bolt leaves it out. */
function sentWith(holder: Holder, values: ReadonlyMap<string, string>, files: StacksFiles): Sent | null {
  const filled = fillResource(holder.resource, values);
  if (isWanted(filled) === false) return null;
  const secrets = new Map<string, string | undefined>(keysIn(filled, files).map((key) => [key, undefined]));
  for (const name of secretsOf(holder.resource).flatMap(namesIn))
    secrets.set(valueOf(name, values), originOfSecret(name));
  secrets.delete("");
  if (secrets.size === 0) return null;
  const { template: names = [], values: given = [] } = filled.kind === "file" ? filled : {};
  const { find } = lookupIn({ whenValues: names.map((name, at) => `${name}=${given[at] ?? ""}`) });
  const printed = holder.template === null ? [] : printedBy(holder.template).map(find);
  return { ...holder, values, filled, secrets, printed };
}

const printedBy = memoized((template: Template) => template.printedAlways());

/** The private keys in a resource. One in a source file is given by the file's digest. */
function keysIn(resource: Resource, files: StacksFiles): readonly string[] {
  const source = resource.kind === "file" && resource.template === undefined ? resource.source : undefined;
  if (source === undefined) {
    // A key that stands in a list or map has its line breaks escaped.
    return textsOf(resource).flatMap((text) => privateKeysIn(text).map((key) => key.replaceAll("\\n", "\n")));
  }
  return files.privacyOf(source) === "key" ? [source.digest] : [];
}

/** The variables that have a private key somewhere. */
const namesOfKeys = memoized(
  (owners: readonly Pick<PolicyLine, "variables">[]): ReadonlySet<string> =>
    new Set(
      owners.flatMap(({ variables }) => variables.flatMap(([name, value]) => privateKeysIn(value).map(() => name))),
    ),
);

/** What a filter has made of a secret counts as that secret. */
function valueOf(secret: string, values: ReadonlyMap<string, string>): string {
  return values.get(originOfSecret(secret)) ?? values.get(secret) ?? "";
}

function secretsIn(sent: readonly Sent[]): ReadonlySet<string> {
  return new Set(sent.flatMap(({ secrets }) => [...secrets.keys()]));
}

/** The tests of a resource, and the values that they may compare with. */
function testedTexts({ filled, testsIdentity }: Sent): readonly string[] {
  const ofTemplate = testsIdentity && filled.kind === "file" ? [tagsIn(filled.content), filled.values] : [];
  return textsOf([filled.when, filled.whenValues, ofTemplate]);
}

/** Finds a secret for which some machine of a line has no use. `isShared` says that other lines are sent some too. */
function strayTest(
  secrets: ReadonlySet<string>,
  sent: readonly Sent[],
  { ofLine, all, isOneMachine }: Identities,
  isShared: boolean,
  isPrintedOnSomeLine: (key: string) => (secret: string) => boolean,
): (one: Sent) => Stray | undefined {
  const uses = memoized((identity: Identity) => memoized((one: Sent) => usesOn(identity, one, identity === ofLine[0])));
  // If no made-up machine of any line prints a secret, one with other facts may.
  const mayDependOnFacts = (secret: string, one: Sent): boolean =>
    one.testsFacts &&
    !all.some((identity) => uses(identity)(one).rendered(secret) === true) &&
    !isPrintedOnSomeLine(one.key)(secret) &&
    !isOverworked(one);
  const hasUse = (identity: Identity, secret: string): boolean =>
    sent.some((one) => {
      if (!one.secrets.has(secret)) return false;
      const { wanted, rendered } = uses(identity)(one);
      return wanted(secret) && (rendered(secret) !== false || mayDependOnFacts(secret, one));
    });
  const usesAll = (identity: Identity): boolean => [...secrets].every((secret) => hasUse(identity, secret));
  // The address of a line's only machine is not known. If no other line has the secrets, it is one that uses them.
  if (isOneMachine && !isShared && ofLine.some(usesAll)) return () => undefined;
  const strays = (secret: string): boolean =>
    secrets.has(secret) && ofLine.some((identity) => !hasUse(identity, secret));
  return (one) => {
    const secret = [...one.secrets.keys()].find(strays);
    if (secret === undefined) return undefined;
    const isPrinted = (): boolean => all.some((identity) => uses(identity)(one).rendered(secret) === true);
    return { secret, isByName: one.template === null || isPrinted() || isTriedOnce(one) };
  };
}

interface Uses {
  /** Whether the resource's condition may hold. */
  readonly wanted: (secret: string) => boolean;
  /** Whether its file depends on the secret; undefined if that is not known. */
  readonly rendered: (secret: string) => boolean | undefined;
}

/** A machine that a missing key stops would have had a use for all secrets but those of that map. */
function usesOn(identity: Identity, sent: Sent, isFirst: boolean): Uses {
  const { filled, resource, template, values, stops, testsIdentity } = sent;
  const isWantedHere = (one: Resource): boolean => isWanted(one, (name) => identity[name]) !== false;
  const failures = stops.flatMap((one) => (isWantedHere(fillResource(one, values)) ? (assertionOf(one) ?? []) : []));
  const holds = isWantedHere(filled);
  const wanted = (secret: string): boolean => holds || failures.some((message) => !isInMap(secret, message, values));
  if (template === null || resource.kind !== "file") return { wanted, rendered: () => undefined };
  const render = (changed?: string, another = ""): string[] | string => {
    const secrets = secretsOf(resource).flatMap(namesIn);
    const valueIn = (name: string): string | undefined =>
      secrets.includes(name) && valueOf(name, values) === changed ? another : values.get(name);
    const keys = changed === undefined || sent.secrets.get(changed) !== undefined ? [] : formsOf(changed);
    const given = (resource.template ?? []).map((name, at) => {
      const [value = "", notation] = [resource.values, resource.notations].map((texts) => texts?.[at]);
      const text = keys.reduce((rest, key) => rest.replaceAll(key, another), fillText(value, valueIn));
      return [name, text, notation && fillText(notation, valueIn)] as const;
    });
    const outcomes = systemsFor(resource.content, false).map((facts) => {
      const machine = { ...envoyValues("", facts), ...(testsIdentity ? identity : {}) };
      return outcomesOf(template)(JSON.stringify(variablesOn(machine, envoyVariables, { given })));
    });
    const files = outcomes.filter((one) => typeof one === "string");
    return files.length > 0 ? files : (outcomes.find((one) => typeof one !== "string")?.message ?? "");
  };
  let usual: ReturnType<typeof render> | undefined;
  const rendered = (secret: string): boolean | undefined => {
    if (sent.printed.includes(secret)) return true;
    // The frame of a key around a variable stands in no file as it is.
    if (sent.secrets.get(secret) === undefined && /\{[{%]/u.test(secret)) return undefined;
    if (isOverworked(sent)) return false;
    if (!isFirst && isTriedOnce(sent)) return undefined;
    usual ??= render();
    if (typeof usual === "string") return isInMap(secret, usual, values) ? false : undefined;
    // A short secret may stand in a file by chance, and a made-up name may be taken from a secret.
    const isTelling = secret.length > 11 && !Object.values(identity).join().includes(secret);
    if (isTelling && usual.some((file) => file.includes(secret))) return true;
    // A template may also test whether a secret is empty.
    return ["Another value", ""].some((other) => JSON.stringify(render(secret, other)) !== JSON.stringify(usual));
  };
  return { wanted, rendered };
}

/** By the variables as JSON. Many lines give a template the same ones. */
const outcomesOf = memoized((template: Template) =>
  memoizedByText(300, (variables) =>
    outcomeOf(template, JSON.parse(variables, (_, value: unknown) => value ?? undefined) as GivenVariable[]),
  ),
);

/** A secret by itself, and as it stands in a list or map. */
const formsOf = (secret: string): string[] => [secret, JSON.stringify(secret).slice(1, -1)];

/** Whether the secret may be in the map whose name begins this message about a missing key. */
function isInMap(secret: string, message: string, values: ReadonlyMap<string, string>): boolean {
  const variablesIn = (text: string): string[] =>
    (text.match(/[a-z][\w.]*/gu) ?? []).flatMap(beginningsOf).filter((name) => values.has(name));
  const names = new Set(variablesIn(message.split(" ", 1).join()));
  // A loop over a set also visits what is added on the way.
  for (const name of names) for (const used of variablesIn(values.get(name) ?? "")) names.add(used);
  const isIn = (value = ""): boolean => formsOf(secret).some((form) => value.includes(form));
  return names.size === 0 || [...names].some((name) => isIn(values.get(name)));
}
