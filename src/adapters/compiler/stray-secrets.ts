/**
 * Refuses a secret that a test of a machine's name or address selects. Only machines decide such tests, so all machines
 * of a line (an entry of envoys.vgo) are sent the secret, whichever of them it is meant for.
 *
 * The tests may stand in a condition, in logic that has become one (fact-cases.ts), or in a template. None is judged by
 * its form. Instead, machines of the line are made up from the texts that the tests could compare with, and the
 * conditions are decided and the templates rendered for each. A secret strays if one of these machines has no use for
 * it in any of the line's resources. A private key counts as a secret.
 */
import { append, memoized } from "../../core/kernel/collections.ts";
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
import { renderingOf, Template } from "../template/template.ts";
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

/** The `Template.steps` after which a template is not rendered again. */
const stepsMax = 400_000;

/** A resource, and where it tests who the machine is. */
interface Holder {
  readonly loaded: LoadedCrate;
  readonly at: number;
  readonly resource: Resource;
  readonly isConditionTested: boolean;
  /** Null unless the template has such a test. */
  readonly template: Template | null;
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
  const identifying = namesOfFacts(identityVariables, owners);
  const mayHoldSecret = ({ resource, loaded, at }: Holder): boolean =>
    secretsOf(resource).length + keysIn(resource, files).length > 0 ||
    (loaded.names[at] ?? []).some((name) => namesOfKeys(owners).has(name));
  const holders = new Map<string, ReadonlyMap<number, Holder>>();
  const tested = new Set<string>();
  for (const [name, loaded] of stacks.crates) {
    const own = holdersIn(loaded, stacks.made.get(name) ?? [], identifying);
    holders.set(name, new Map(own.map((one) => [one.at, one])));
    if (own.filter(isTested).some(mayHoldSecret)) tested.add(name);
  }
  const sentTo = (line: PolicyLine, filter: (one: Holder) => boolean): Sent[] =>
    line.crates.flatMap((name) => {
      const crate = stacks.crates.get(name)?.crate;
      const own = crate === undefined ? [] : placesFor(crate, line).flatMap((at) => holders.get(name)?.get(at) ?? []);
      const values = new Map([...(crate?.variables ?? []), ...line.variables]);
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
  const problems = new Map<string, Problem>();
  for (const { line, sent, problemAt, at } of concerned) {
    const anyway = secretsIn(sentTo(line, (one) => !isTested(one)));
    const secrets = new Set([...secretsIn(sent)].filter((secret) => !anyway.has(secret)));
    if (secrets.size === 0 || problems.size >= problemsMax) continue;
    const isShared = [...secrets].some((secret) => receivers.get(secret)?.length !== 1);
    const strays = strayTest(secrets, sent, identitiesOf(line, tableOf(lines), sent.flatMap(testedTexts)), isShared);
    for (const one of sent) {
      const { crate } = one.loaded;
      const key = `${crate.name} ${stacks.made.get(crate.name)?.[one.at]?.entry ?? one.at}`;
      const secret = problems.has(key) ? undefined : [...one.secrets.keys()].find(strays);
      if (secret === undefined) continue;
      const place = problemAt([at, "match"], { message: "" });
      problems.set(key, problemOf(one, one.secrets.get(secret), `${line.match} at ${place.file}:${place.line}`));
    }
  }
  return [...problems.values()];
}

function problemOf({ loaded, at }: Sent, name: string | undefined, line: string): Problem {
  const message =
    `This picks ${name === undefined ? "a private key" : `the secret ${name}`} by a machine's name or address, but ` +
    `every machine of the line ${line} is sent it. Give its machine a line of its own above that one, such as ` +
    "`- {match: HOSTNAME, crates: [...], variables: {NAME: VALUE}}`, and test or print that variable here.";
  return loaded.problemAt(["resources", at], { message });
}

/** `identifying` are the variables that may have the name or address of a machine in their value. */
function holdersIn(
  loaded: LoadedCrate,
  made: readonly { readonly entry: number }[],
  identifying: ReadonlySet<string>,
): Holder[] {
  const { resources } = loaded.crate;
  const identifies = (text: string): boolean => namesIn(text).some((name) => identifying.has(name));
  const stops = new Map<number | undefined, Resource[]>();
  for (const [at, one] of resources.entries()) if (assertionOf(one) !== undefined) append(stops, made[at]?.entry, one);
  return resources.flatMap((resource, at) => {
    if (assertionOf(resource) !== undefined) return [];
    const isConditionTested =
      namesOfCondition({ when: resource.when }).some((name) => identityVariables.includes(name)) ||
      resource.whenValues?.some(identifies) === true;
    const template = resource.kind === "file" ? testingTemplate(resource, identifies) : null;
    return { loaded, at, resource, isConditionTested, template, stops: stops.get(made[at]?.entry ?? at) ?? [] };
  });
}

/** The file's template, if it does more with a name or address than print it. */
function testingTemplate(file: FileResource, identifies: (value: string) => boolean): Template | null {
  const { template: names = [], values = [], notations } = file;
  const identifying = names.filter((_, at) => identifies(values[at] ?? ""));
  if (identifying.length === 0) return null;
  const text = unescapeBraces(file.content);
  const used = namesInTemplate(escapeBraces(withoutPrinted(text))).flatMap(beginningsOf);
  return used.some((name) => identifying.includes(name)) ? new Template(text, renderingOf(names, notations)) : null;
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
  if (source === undefined) return textsOf(resource).flatMap(privateKeysIn);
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
function testedTexts({ filled, template }: Sent): readonly string[] {
  const ofTemplate = template !== null && filled.kind === "file" ? [tagsIn(filled.content), filled.values] : [];
  return textsOf([filled.when, filled.whenValues, ofTemplate]);
}

/** Tells whether some machine of a line has no use for a secret. `isShared` says that other lines are sent some too. */
function strayTest(
  secrets: ReadonlySet<string>,
  sent: readonly Sent[],
  { ofLine, all, isOneMachine }: Identities,
  isShared: boolean,
): (secret: string) => boolean {
  const uses = memoized((identity: Identity) => memoized((one: Sent) => usesOn(identity, one)));
  // If no machine's file has a secret that the template is given, it is not the name that keeps it out.
  const isIdle = (secret: string, one: Sent): boolean =>
    !all.some((identity) => uses(identity)(one).rendered(secret) === true);
  const hasUse = (identity: Identity, secret: string): boolean =>
    sent.some((one) => {
      if (!one.secrets.has(secret)) return false;
      const { wanted, rendered } = uses(identity)(one);
      return wanted(secret) && (rendered(secret) !== false || isIdle(secret, one));
    });
  const usesAll = (identity: Identity): boolean => [...secrets].every((secret) => hasUse(identity, secret));
  // The address of a line's only machine is not known. If no other line has the secrets, it is one that uses them.
  if (isOneMachine && !isShared && ofLine.some(usesAll)) return () => false;
  return (secret) => secrets.has(secret) && ofLine.some((identity) => !hasUse(identity, secret));
}

interface Uses {
  /** Whether the resource's condition may hold. */
  readonly wanted: (secret: string) => boolean;
  /** Whether its file depends on the secret; undefined if that is not known. */
  readonly rendered: (secret: string) => boolean | undefined;
}

/** A machine that a missing key stops would have had a use for all secrets but those of that map. */
function usesOn(identity: Identity, sent: Sent): Uses {
  const { filled, resource, template, values, stops } = sent;
  const isWantedHere = (one: Resource): boolean => isWanted(one, (name) => identity[name]) !== false;
  const failures = stops.flatMap((one) => (isWantedHere(fillResource(one, values)) ? (assertionOf(one) ?? []) : []));
  const holds = isWantedHere(filled);
  const wanted = (secret: string): boolean => holds || failures.some((message) => !isInMap(secret, message, values));
  if (template === null || resource.kind !== "file") return { wanted, rendered: () => undefined };
  const render = (changed?: string): string[] | string => {
    const secrets = secretsOf(resource).flatMap(namesIn);
    const valueIn = (name: string): string | undefined =>
      secrets.includes(name) && valueOf(name, values) === changed ? "Another value" : values.get(name);
    const given = (resource.template ?? []).map((name, at) => {
      const [value = "", notation] = [resource.values, resource.notations].map((texts) => texts?.[at]);
      return [name, fillText(value, valueIn), notation && fillText(notation, valueIn)] as const;
    });
    const outcomes = systemsFor(resource.content, false).map((facts) =>
      outcomeOf(template, variablesOn({ ...envoyValues("", facts), ...identity }, envoyVariables, { given })),
    );
    const files = outcomes.filter((one) => typeof one === "string");
    return files.length > 0 ? files : (outcomes.find((one) => typeof one !== "string")?.message ?? "");
  };
  let usual: ReturnType<typeof render> | undefined;
  const rendered = (secret: string): boolean | undefined => {
    if (sent.printed.includes(secret)) return true;
    if (template.steps > stepsMax) return undefined;
    usual ??= render();
    if (typeof usual === "string") return isInMap(secret, usual, values) ? false : undefined;
    if (sent.secrets.get(secret) === undefined) return usual.some((file) => hasKey(file, secret));
    return JSON.stringify(render(secret)) !== JSON.stringify(usual);
  };
  return { wanted, rendered };
}

/** A key that stands in a list or map has its line breaks escaped. */
function hasKey(file: string, key: string): boolean {
  return privateKeysIn(file).some((one) => key === one || key === JSON.stringify(one).slice(1, -1));
}

/** Whether the secret may be in the map whose name begins this message about a missing key. */
function isInMap(secret: string, message: string, values: ReadonlyMap<string, string>): boolean {
  const variablesIn = (text: string): string[] =>
    (text.match(/[a-z][\w.]*/gu) ?? []).flatMap(beginningsOf).filter((name) => values.has(name));
  const names = new Set(variablesIn(message.split(" ", 1).join()));
  // A loop over a set also visits what is added on the way.
  for (const name of names) for (const used of variablesIn(values.get(name) ?? "")) names.add(used);
  const isIn = (value = ""): boolean => value.includes(secret) || value.includes(JSON.stringify(secret).slice(1, -1));
  return names.size === 0 || [...names].some((name) => isIn(values.get(name)));
}
