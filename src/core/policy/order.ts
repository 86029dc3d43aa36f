/**
 * The order in which resources are applied: dependencies before a resource, notified resources after it, otherwise as
 * written (PO-4). Declarations of one resource are merged first.
 */
import { hasConditions, selectResources, type Known } from "./conditions/selection.ts";
import { mergeResources } from "./merge.ts";
import { resourceId, type Resource } from "./resource.ts";

export type SortResult =
  | { readonly ok: true; readonly resources: readonly Resource[] }
  | { readonly ok: false; readonly type: "unknown"; readonly from: string; readonly id: string }
  /** Two declarations contradict each other. */
  | { readonly ok: false; readonly type: "twice"; readonly id: string }
  /** The ids of a cycle, with the first one repeated at the end. */
  | { readonly ok: false; readonly type: "cycle"; readonly cycle: readonly string[] };

/**
 * Leaves out the resources whose conditions do not hold, and sorts the others. While a condition depends on a fact that
 * is not `known`, they stay in their written order: the machine sorts them once it has decided.
 */
export function sortResources(declared: readonly Resource[], known?: Known): SortResult {
  const resources = selectResources(declared, known);
  if (hasConditions(resources)) return { ok: true, resources: mergeResources(resources) };
  const sorted = sortDistinct(resources);
  return !sorted.ok && sorted.type === "twice" ? sortDistinct(mergeResources(resources)) : sorted;
}

/** A cycle in the relations of all these declarations together, whatever their conditions are; null without one. */
export function cycleIn(declared: readonly Resource[]): readonly string[] | null {
  const joined = new Map<string, Resource>();
  const related = new Set(declared.flatMap(({ dependsOn, notify }) => [...dependsOn, ...notify]));
  for (const one of declared) if (one.dependsOn.length + one.notify.length > 0) related.add(resourceId(one));
  for (const one of declared) {
    if (!related.has(resourceId(one))) continue;
    const { dependsOn = [], notify = [] } = joined.get(resourceId(one)) ?? {};
    const both = { dependsOn: [...dependsOn, ...one.dependsOn], notify: [...notify, ...one.notify] };
    joined.set(resourceId(one), { ...one, ...both });
  }
  const isThere = (id: string): boolean => joined.has(id);
  const sorted = sortDistinct(
    [...joined.values()].map((one) => ({
      ...one,
      dependsOn: one.dependsOn.filter(isThere),
      notify: one.notify.filter(isThere),
    })),
  );
  return !sorted.ok && sorted.type === "cycle" ? sorted.cycle : null;
}

function sortDistinct(resources: readonly Resource[]): SortResult {
  const byId = new Map<string, Resource>();
  for (const resource of resources) {
    const id = resourceId(resource);
    if (byId.has(id)) return { ok: false, type: "twice", id };
    byId.set(id, resource);
  }
  const before = new Map<string, string[]>([...byId.keys()].map((id) => [id, []]));
  for (const [id, { dependsOn, notify }] of byId) {
    for (const other of [...dependsOn, ...notify]) {
      if (!byId.has(other)) return { ok: false, type: "unknown", from: id, id: other };
    }
    before.get(id)?.push(...dependsOn);
    for (const notified of notify) before.get(notified)?.push(id);
  }
  return sortTopologically(byId, before);
}

/**
 * A depth-first search with its own stack, `path`. `before` has for each id the ids that must come first, and `at` is
 * the next of those to visit. A resource is put out once all of them are. Meeting an id of the path again is a cycle.
 */
function sortTopologically(
  byId: ReadonlyMap<string, Resource>,
  before: ReadonlyMap<string, readonly string[]>,
): SortResult {
  const done = new Set<string>();
  const entered = new Set<string>();
  const resources: Resource[] = [];
  for (const start of byId.keys()) {
    const path: { readonly id: string; at: number }[] = done.has(start) ? [] : [{ id: start, at: 0 }];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = before.get(top.id)?.[top.at++];
      if (next === undefined) {
        path.pop();
        const resource = byId.get(top.id);
        if (!done.has(top.id) && resource !== undefined) resources.push(resource);
        done.add(top.id);
        continue;
      }
      if (done.has(next)) continue;
      const first = next === start || entered.has(next) ? path.findIndex(({ id }) => id === next) : -1;
      if (first >= 0) return { ok: false, type: "cycle", cycle: [...path.slice(first).map(({ id }) => id), next] };
      entered.add(next);
      path.push({ id: next, at: 0 });
    }
  }
  return { ok: true, resources };
}
