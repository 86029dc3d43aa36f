/** What differs between two policies, and what leaves the machines, worked out in the slow and obvious way. */
import { filesOf } from "../../../src/core/policy/file-source.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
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
  const order = (policy: Policy | null): string =>
    [...partsOf(policy).keys()].filter((name) => name.startsWith("line ") && old.has(name) && next.has(name)).join();
  return [...changes, ...(order(before) === order(after) ? [] : ["changed line order"])].sort();
}

function partsOf(policy: Policy | null): ReadonlyMap<string, string> {
  const parts = new Map<string, string>();
  const add = (name: string, text: string): void => void parts.set(name, (parts.get(name) ?? "") + text);
  for (const line of policy?.lines ?? [])
    if (!parts.has(`line ${line.match}`)) add(`line ${line.match}`, JSON.stringify(line));
  for (const { name, variables, resources } of policy?.crates ?? []) {
    add(`crate ${name}`, JSON.stringify(variables) + resources.map(stateOf).join());
    for (const resource of resources) add(`resource ${name}: ${resourceId(resource)}`, stateOf(resource));
  }
  for (const { path, digest } of policy === null ? [] : filesOf(policy)) add(`file ${path}`, digest);
  return parts;
}

/** For each resource that machines get from one policy and not from the other, the number of those machines. */
export function droppedBetween(
  before: Policy,
  after: Policy,
  hostnames: readonly string[],
): ReadonlyMap<string, number> {
  const isThere = (one: Resource): boolean => !("ensure" in one) || one.ensure === "present";
  const dropped = new Map<string, number>();
  for (const hostname of hostnames) {
    const kept = (resourcesFor(after, hostname) ?? []).map(resourceId);
    for (const id of (resourcesFor(before, hostname) ?? []).filter(isThere).map(resourceId))
      if (!kept.includes(id)) dropped.set(id, (dropped.get(id) ?? 0) + 1);
  }
  return dropped;
}
