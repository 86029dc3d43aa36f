/**
 * What a policy gives a machine, worked out in the slow and obvious way from the manual: the first line that matches,
 * its crates in turn, the line's variables over the crate's, and each resource after what it depends on and before
 * what it notifies. A resource whose condition does not hold counts as never written.
 */
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { append, memoized, memoizedByText } from "../../../src/core/kernel/collections.ts";
import { decodeCatalog } from "../../../src/core/policy/codec.ts";
import { catalogOf, type Catalog } from "../../../src/core/policy/live.ts";
import type { Crate, Policy, PolicyLine } from "../../../src/core/policy/policy.ts";
import { resourceId, type Resource } from "../../../src/core/policy/resource.ts";
import { matches, parsePattern } from "../../../src/core/pattern/glob.ts";
import { parseHostname } from "../../../src/core/pattern/hostname.ts";
import { pathsMadeBy, stateOf } from "../../world/machine.ts";
import { isWanted } from "../../../src/core/policy/conditions/selection.ts";
import type { Facts } from "../../../src/core/policy/facts.ts";
import { envoyValues } from "../../../src/core/policy/fill.ts";
import { sampleConditions } from "../../scenario/sample-conditions.ts";
import { fewOf } from "../../world/names.ts";
import { strictMark, withoutMark } from "../../../src/core/policy/strict-mark.ts";

const made = new WeakMap<PolicyLine, readonly Resource[]>();
const patternOf = memoizedByText(100_000, (text) => parsePattern(text));

export function isMatch(pattern: string, name: string): boolean {
  const parsed = patternOf(pattern);
  const hostname = parseHostname(name);
  return pattern === name || (parsed.ok && hostname.ok && matches(parsed.value, hostname.value));
}

/** The resources that a machine is sent; null when no line matches. Without conditions they are in the order of a run. */
export function resourcesFor(policy: Policy, hostname: string): readonly Resource[] | null {
  const sent = catalogFor(policy, hostname);
  return sent && withoutMark(sent);
}

/** The same with the mark of strict crates, which is no resource to a user. */
function catalogFor(policy: Policy, hostname: string): readonly Resource[] | null {
  const line = policy.lines.find(({ match }) => isMatch(match, hostname));
  if (line === undefined) return null;
  return made.getOrInsertComputed(line, () => decided(declaredBy(policy, line)));
}

/** What a machine with these facts applies, in the order of a run. */
export function appliedOn(policy: Policy, hostname: string, facts: Facts): readonly Resource[] {
  const sent = resourcesFor(policy, hostname) ?? [];
  return sent.some(({ when }) => when !== undefined) ? decided(sent, { hostname, facts, sent }) : sent;
}

interface Machine {
  readonly hostname: string;
  readonly facts: Facts;
  readonly sent: readonly Resource[];
}

/** The conditions of the samples have a meaning of their own here. Those of a user's folder are asked of the product. */
function holds(resource: Resource, machine: Machine | undefined): boolean | undefined {
  const [, meaning] = Object.entries(sampleConditions).find(([text]) => text === resource.when) ?? [];
  if (meaning !== undefined) return meaning(Number(resource.whenValues?.[0]?.slice("port=".length)), machine?.facts);
  if (resource.when === undefined) return true;
  const values = new Map<string, string>(machine && Object.entries(envoyValues(machine.hostname, machine.facts)));
  const known = (name: string): string | undefined => values.get(name);
  return isWanted(resource, known, machine && pathsMadeBy(machine.sent, known));
}

/** While a condition is open, declarations stay in their written order, and apart unless they have the same one. */
function decided(declared: readonly Resource[], machine?: Machine): readonly Resource[] {
  const kept = declared.filter((one) => holds(one, machine) !== false);
  const ids = new Set(kept.map(resourceId));
  const isThere = (id: string): boolean => ids.has(id);
  const byKey = new Map<string, Resource>();
  for (const one of kept) {
    const { when, whenValues, testsPaths: _paths, ...rest } = one;
    const isOpen = holds(one, machine) === undefined;
    const relations = { dependsOn: one.dependsOn.filter(isThere), notify: one.notify.filter(isThere) };
    const resource = { ...(isOpen ? one : rest), ...relations };
    const key = resourceId(one) + (isOpen ? JSON.stringify([when, whenValues]) : "");
    const earlier = byKey.get(key);
    byKey.set(key, earlier === undefined ? resource : merged(earlier, resource));
  }
  const all = [...byKey.values()];
  return all.some(({ when }) => when !== undefined) ? all : inOrder(byKey);
}

/** How many declarations the variables of its line keep from a machine. */
export function leftOutCount(policy: Policy, hostname: string): number {
  const line = policy.lines.find(({ match }) => isMatch(match, hostname));
  return line === undefined ? 0 : declaredBy(policy, line).filter((one) => holds(one, undefined) === false).length;
}

const fingerprintOf = memoized((resources: readonly Resource[]) => catalogOf(resources).fingerprint);

/** Null without a policy, and when no line matches. */
export function fingerprintFor(policy: Policy | null, hostname: string): string | null {
  const resources = policy && catalogFor(policy, hostname);
  return resources && fingerprintOf(resources);
}

/** Whether the catalog has exactly these resources, in this order. */
export function isCatalogOf(catalog: Pick<Catalog, "bytes"> | null, wanted: readonly Resource[] | null): boolean {
  if (catalog === null || wanted === null) return catalog === wanted;
  const given = decodeCatalog(catalog.bytes);
  return !(given instanceof Malformed) && withoutMark(given).map(stateOf).join() === wanted.map(stateOf).join();
}

/** How a catalog differs from the resources that it should have. */
export function catalogGap(catalog: Pick<Catalog, "bytes"> | null, wanted: readonly Resource[] | null): string {
  if (catalog === null || wanted === null) return catalog === null ? "there is none" : "there should be none";
  const given = decodeCatalog(catalog.bytes);
  if (given instanceof Malformed) return "it cannot be read";
  const idsOnlyIn = (some: readonly Resource[], others: readonly Resource[]): string[] =>
    some.filter((one) => !others.some((other) => stateOf(other) === stateOf(one))).map(resourceId);
  const extra = idsOnlyIn(withoutMark(given), wanted);
  const lacked = idsOnlyIn(wanted, given);
  const gaps = [
    ...lacked.map((id) => `${extra.includes(id) ? "has another" : "lacks the"} ${id}`),
    ...extra.filter((id) => !lacked.includes(id)).map((id) => `should not have the ${id}`),
  ];
  return `it ${fewOf(gaps) || "has its resources in another order"}`;
}

function declaredBy({ crates }: Policy, line: PolicyLine): readonly Resource[] {
  const all: Resource[] = [];
  for (const crate of line.crates.flatMap((name) => crates.filter((one) => one.name === name))) {
    const values = [...line.variables, ...crate.variables];
    const valueOf = (whole: string, name: string | undefined): string =>
      values.find(([known]) => known === name)?.[1] ?? whole;
    const fill = (_key: string, value: unknown): unknown =>
      typeof value === "string" ? value.replaceAll(/\{\{\{\{|\{\{\s*([\w.]+)\s*\}\}/gu, valueOf) : value;
    if (crate.isStrict === true) all.push(strictMark);
    for (const declared of selectedBy(crate, line)) {
      // Only texts are replaced, so the shape stays that of a resource.
      all.push(JSON.parse(JSON.stringify(declared), fill) as Resource);
    }
  }
  return all;
}

/** The resources that a line gets from a crate. The edits are made from the last, so that their places stay true. */
function selectedBy({ resources, expansion }: Crate, { match }: PolicyLine): readonly Resource[] {
  const selected = resources.slice(0, expansion?.usual);
  const edits = expansion?.selections.find(({ matches }) => matches.includes(match))?.edits ?? [];
  for (const { at, removes, adds } of edits.toReversed())
    selected.splice(at, removes, ...adds.flatMap((place) => resources[place] ?? []));
  return selected;
}

/** A second declaration sets what the first leaves out, and adds to its lists. */
function merged(first: Resource, second: Resource): Resource {
  const fields = new Map<string, unknown>(Object.entries(first));
  for (const [name, value] of Object.entries<unknown>(second)) {
    const before = fields.get(name);
    if (JSON.stringify(before) === JSON.stringify(value)) continue;
    fields.set(name, Array.isArray(before) ? [...new Set([before, value].flat())] : (before ?? value));
  }
  return { ...first, ...Object.fromEntries(fields) };
}

function inOrder(byId: ReadonlyMap<string, Resource>): readonly Resource[] {
  const ordered: Resource[] = [];
  const visited = new Set<string>();
  const earlier = new Map<string, string[]>();
  for (const [id, { dependsOn, notify }] of byId) {
    for (const other of dependsOn) append(earlier, id, other);
    for (const other of notify) append(earlier, other, id);
  }
  const visit = (id: string): void => {
    const resource = byId.get(id);
    if (resource === undefined || visited.has(id)) return;
    visited.add(id);
    earlier.get(id)?.forEach(visit);
    ordered.push(resource);
  };
  for (const id of byId.keys()) visit(id);
  return ordered;
}
