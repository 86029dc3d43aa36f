/** What differs between two policies, and what leaves the machines, worked out in the slow and obvious way. */
import { filesOf } from "../../../src/core/policy/file-source.ts";
import { isOfSystem } from "../../../src/core/policy/grants.ts";
import { isAbsent } from "../../../src/core/policy/merge.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import { hidePrivateKeys } from "../../../src/core/policy/private-keys.ts";
import { neededBy, subjectKey } from "../../../src/core/policy/subject.ts";
import { resourceId, type Resource } from "../../../src/core/policy/resource.ts";
import { stateOf } from "../../world/machine.ts";
import { resourcesFor } from "./catalog-twin.ts";

/** Each change as `what of name`, in alphabetical order. */
export function changesBetween(before: Policy | null, after: Policy): string[] {
  const old = partsOf(before);
  const next = partsOf(after);
  const changes = [...new Set([...old.keys(), ...next.keys()])].flatMap((name) => {
    if (old.get(name) === next.get(name)) return [];
    return `${!old.has(name) ? "added" : next.has(name) ? "changed" : "removed"} ${name}`;
  });
  // A template that both policies have is named once more if it is rendered in another way.
  const was = renderingsOf(before);
  const is = renderingsOf(after);
  for (const [name, isExact] of is) if (was.get(name) === !isExact) changes.push(`changed rendering ${name}`);
  const order = (policy: Policy | null): string =>
    [...partsOf(policy).keys()].filter((name) => name.startsWith("line ") && old.has(name) && next.has(name)).join();
  return [...changes, ...(order(before) === order(after) ? [] : ["changed line order"])].map(hidePrivateKeys).sort();
}

function renderingsOf(policy: Policy | null): ReadonlyMap<string, boolean> {
  const renderings = new Map<string, boolean>();
  for (const { name, resources } of policy?.crates ?? [])
    for (const one of resources)
      if (one.kind === "file" && one.template)
        renderings.set(`${name}: ${resourceId(one)}`, one.notations !== undefined);
  return renderings;
}

function partsOf(policy: Policy | null): ReadonlyMap<string, string> {
  const parts = new Map<string, string>();
  const add = (name: string, text: string): void => void parts.set(name, (parts.get(name) ?? "") + text);
  for (const line of policy?.lines ?? [])
    if (!parts.has(`line ${line.match}`)) add(`line ${line.match}`, JSON.stringify(line));
  for (const { name, variables, resources, expansion } of policy?.crates ?? []) {
    const { usual = resources.length, selections = [] } = expansion ?? {};
    add(`crate ${name}`, JSON.stringify([variables, usual, selections]) + resources.map(stateOf).join());
    for (const [place, resource] of resources.entries()) {
      // The lines that lack a usual resource, or have another one.
      const matches = selections
        .filter(({ edits }) =>
          edits.some(({ at, removes, adds }) => adds.includes(place) || (at <= place && place < at + removes)),
        )
        .flatMap((one) => one.matches);
      const only = place >= usual && matches.length > 0 ? ` (for ${matches[0]})` : "";
      add(`resource ${name}: ${resourceId(resource)}${only}`, stateOf(resource) + matches.join());
    }
  }
  for (const { path, digest } of policy === null ? [] : filesOf(policy)) add(`file ${path}`, digest);
  if (policy?.plan !== undefined) add("plan rollout.vgo", JSON.stringify(policy.plan));
  return parts;
}

/** A service has one id, with or without the ending of its unit. */
export function plainId(id: string): string {
  return id.replace(/^(service .*)\.service$/u, "$1");
}

/**
 * For each resource that leaves something on machines which the next policy neither manages nor needs, the number of
 * those machines. What belongs to every system is left out.
 */
export function droppedBetween(
  before: Policy,
  after: Policy,
  hostnames: readonly string[],
): ReadonlyMap<string, number> {
  const isThere = (one: Resource): boolean =>
    one.kind === "service"
      ? [one.running, one.enabled, one.masked].includes(true)
      : !isAbsent(one) && !isOfSystem(one) && !("rightsOnly" in one);
  const dropped = new Map<string, number>();
  for (const hostname of hostnames) {
    const kept = new Set((resourcesFor(after, hostname) ?? []).flatMap((one) => [subjectKey(one), ...neededBy(one)]));
    const left = (resourcesFor(before, hostname) ?? []).filter((one) => isThere(one) && !kept.has(subjectKey(one)));
    for (const id of new Set(left.map(resourceId).map(plainId))) dropped.set(id, (dropped.get(id) ?? 0) + 1);
  }
  return dropped;
}
