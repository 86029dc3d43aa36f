/** Lists by name what differs between two policies: lines, crates, their resources, and files. */
import { append, memoized, sameTexts } from "../kernel/collections.ts";
import { atOnce, eachInSlices, memoizedInSlices, type Sliced } from "../kernel/slices.ts";
import { encodeCatalog } from "./codec.ts";
import { changedEditions, editionsInSlices } from "./edition-change.ts";
import { withoutEdition, type Edition } from "./edition.ts";
import { listedResources, type ListedResource } from "./expansion.ts";
import { catalogFingerprint } from "./live.ts";
import { defaultPlan, planPath, type Plan } from "./plan.ts";
import { planText } from "./plan-review.ts";
import type { Crate, Policy, PolicyLine } from "./policy.ts";
import { lazyMaskOf, shownName } from "./secrecy.ts";
import { resourceId, type FileSource } from "./resource.ts";
import { filesOf } from "./file-source.ts";
import { carriersInSlices, rulesIn } from "./strict-rules.ts";
import { isNotationName } from "./variable-value.ts";

export interface PolicyChange {
  readonly what: "added" | "removed" | "changed";
  readonly of: "line" | "crate" | "resource" | "file" | "rendering" | "plan";
  /** A pattern, the name of a crate, `crate: resource`, or a path below stacks/. */
  readonly name: string;
  /** Set for the plan that `--staged` has supplied, which is in no file. */
  readonly isDefault?: boolean;
  /** Set for a crate that had the other edition before. Its templates and conditions are not listed for that. */
  readonly edition?: Edition;
}

/** Maximum number of listed changes; `more` counts the others. */
export const changesMax = 200;

export interface PolicyDifference {
  readonly changes: readonly PolicyChange[];
  readonly more: number;
}

/**
 * All changes, in this order: templates whose way of rendering changed, which no edit shows; lines; crates, each with
 * its resources; source files.
 */
export function allChanges(before: Policy | null, after: Policy): readonly PolicyChange[] {
  return atOnce(allChangesInSlices(before, after));
}

/** The result is kept, so the functions of this file take no time for these two policies afterwards. */
export const allChangesInSlices: (before: Policy | null, after: Policy) => Sliced<readonly PolicyChange[]> =
  memoizedInSlices(function* (before, after) {
    for (const policy of before === null ? [] : [before, after]) yield* editionsInSlices(null, policy);
    const editions = changedEditions(before, after);
    const renderings = yield* changesOf(
      "rendering",
      templatesOf(before, editions),
      templatesOf(after, editions),
      String,
    );
    return [
      ...renderings.filter(({ what }) => what === "changed"),
      ...(yield* lineChanges(before?.lines ?? [], after.lines, notationsOfEditions(before, after, editions))),
      ...(yield* crateChanges(before ?? { lines: [], crates: [], sources: [] }, after, editions)),
      ...(yield* changesOf("file", filesByPath(before), filesByPath(after), ({ digest }) => digest)),
    ];
  });

/** The changes that people are shown: those of what machines get, and then that of the plan. */
export function changesWithPlan(before: Policy | null, after: Policy): PolicyChange[] {
  const ofPlan = atOnce(changesOf("plan", planOf(before), planOf(after), planText));
  const isDefault = hasDefaultPlan(after.plan === undefined ? (before ?? after) : after);
  return [...allChanges(before, after), ...ofPlan.map((change) => (isDefault ? { ...change, isDefault } : change))];
}

/**
 * Whether the policy has the default plan, and no rollout.vgo. Stored by 0.2.0: a strict default, which counts too.
 */
function hasDefaultPlan({ plan, sources }: Policy): boolean {
  if (plan?.tolerate.amount !== 0 || sources.some(({ path }) => path === planPath)) return false;
  return planText({ ...plan, tolerate: defaultPlan.tolerate }) === planText(defaultPlan);
}

export function policyDifference(before: Policy | null, after: Policy): PolicyDifference {
  const changes = changesWithPlan(before, after);
  const mask = lazyMaskOf([before, after]);
  const listed = changes.slice(0, changesMax).map((change) => ({ ...change, name: shownName(change.name, mask) }));
  return { changes: listed, more: Math.max(0, changes.length - changesMax) };
}

type Editions = ReadonlyMap<string, Edition>;

/** The variables that hold notations, and that crates and their lines have in only one of their editions. */
function notationsOfEditions(before: Policy | null, after: Policy, editions: Editions): ReadonlySet<string> {
  const namesIn = (policy: Policy | null): Set<string> => {
    const variables = (policy?.crates ?? []).flatMap((crate) => (editions.has(crate.name) ? crate.variables : []));
    return new Set(variables.map(([name]) => name).filter(isNotationName));
  };
  return namesIn(before).symmetricDifference(namesIn(after));
}

function* lineChanges(
  before: readonly PolicyLine[],
  after: readonly PolicyLine[],
  ignored: ReadonlySet<string>,
): Sliced<PolicyChange[]> {
  const old = byName(before, lineName);
  yield;
  const now = byName(after, lineName);
  const changes = yield* changesOf("line", old, now, (line) =>
    JSON.stringify({ ...line, variables: line.variables.filter(([name]) => !ignored.has(name)) }),
  );
  const kept = (lines: readonly PolicyLine[], others: ReadonlyMap<string, PolicyLine>): string[] =>
    lines.map(lineName).filter((name) => others.has(name));
  // The first matching line wins, so their order has a meaning.
  if (sameTexts(kept(before, now), kept(after, old))) return changes;
  return [...changes, { what: "changed", of: "line", name: "order" }];
}

function* crateChanges(before: Policy, after: Policy, editions: Editions): Sliced<PolicyChange[]> {
  const old = byName(before.crates, (crate) => crate.name);
  const now = byName(after.crates, (crate) => crate.name);
  for (const policy of [before, after]) yield* carriersInSlices(null, policy);
  // Each crate is encoded in a slice of its own.
  for (const crate of [...before.crates, ...after.crates])
    if (old.has(crate.name) && now.has(crate.name)) yield void crateText(crate);
  const changes: PolicyChange[] = [];
  for (const change of yield* changesOf("crate", old, now, crateText)) {
    const { name } = change;
    const edition = editions.get(name);
    const had = resourcesOf(before, old.get(name), edition !== undefined);
    const has = resourcesOf(after, now.get(name), edition !== undefined);
    const resources = yield* changesOf("resource", had, has, (text) => text());
    changes.push(edition === undefined ? change : { ...change, edition });
    // An expanded crate may have more resources than a call takes arguments.
    yield* eachInSlices(resources, (one) => void changes.push({ ...one, name: `${name}: ${one.name}` }));
  }
  return changes;
}

function* changesOf<T>(
  of: PolicyChange["of"],
  before: ReadonlyMap<string, T>,
  after: ReadonlyMap<string, T>,
  text: (value: T) => string,
): Sliced<PolicyChange[]> {
  const changes: PolicyChange[] = [];
  yield* eachInSlices(after, ([name, value]) => {
    const old = before.get(name);
    if (old === undefined) changes.push({ what: "added", of, name });
    else if (text(old) !== text(value)) changes.push({ what: "changed", of, name });
  });
  for (const name of before.keys()) if (!after.has(name)) changes.push({ what: "removed", of, name });
  yield;
  return changes;
}

function byName<T>(items: readonly T[], name: (item: T) => string): ReadonlyMap<string, T> {
  const named = new Map<string, T>();
  for (const item of items) if (!named.has(name(item))) named.set(name(item), item);
  return named;
}

const lineName = ({ match }: PolicyLine): string => match;

/** By id, the text of each resource of a crate. It has all declarations, since a later one may add to the first. */
function resourcesOf(
  policy: Policy,
  crate: Crate | undefined,
  ignoresEdition: boolean,
): ReadonlyMap<string, () => string> {
  const byId = new Map<string, ListedResource[]>();
  if (crate === undefined) return new Map();
  for (const one of listedResources(crate))
    append(byId, one.name, ignoresEdition ? { ...one, resource: withoutEdition(one.resource) } : one);
  return new Map([...byId].map(([id, listed]) => [id, () => textOf(listed, policy, crate)]));
}

/** For each template, whether it is rendered exactly. A change of edition says that already. */
function templatesOf(policy: Policy | null, editions: Editions): ReadonlyMap<string, boolean> {
  const templates = new Map<string, boolean>();
  for (const { name, resources } of policy?.crates ?? []) {
    for (const one of editions.has(name) ? [] : resources) {
      if (one.kind === "file" && one.template !== undefined)
        templates.set(`${name}: ${resourceId(one)}`, one.notations !== undefined);
    }
  }
  return templates;
}

function planOf(policy: Policy | null): ReadonlyMap<string, Plan> {
  return new Map(policy?.plan === undefined ? [] : [[planPath, policy.plan]]);
}

function filesByPath(policy: Policy | null): ReadonlyMap<string, FileSource> {
  return byName(policy === null ? [] : filesOf(policy), ({ path }) => path);
}

const crateText = memoized(({ variables, resources, expansion, isStrict }: Crate): string => {
  const selected = JSON.stringify([
    isStrict,
    variables,
    expansion?.selections ?? [],
    expansion?.usual ?? resources.length,
  ]);
  return `${selected} ${catalogFingerprint(encodeCatalog(resources))}`;
});

/** A resource that comes under a strict rule has changed, though no edit shows it. */
function textOf(listed: readonly ListedResource[], policy: Policy, crate: Crate): string {
  const fingerprint = catalogFingerprint(encodeCatalog(listed.map(({ resource }) => resource)));
  return [
    fingerprint,
    ...listed.flatMap(({ audience, resource }) => [audience, ...rulesIn(policy, crate, resource)]),
  ].join("\n");
}
