/**
 * Finds the resources of a crate that one line (an entry of envoys.vgo) gets with its values. These are called the
 * line's "share" of the crate. Each comes with a text by which it can be compared quickly.
 */
import { memoized } from "../kernel/collections.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { isWantedWith, withoutCondition } from "./conditions/selection.ts";
import { placesFor, selectionsByPlace } from "./expansion.ts";
import { namesUsedBy } from "./fill.ts";
import type { Crate, PolicyLine } from "./policy.ts";
import type { Resource } from "./resource.ts";

export interface Given {
  readonly resource: Resource;
  /** Whether the crate's expansion gives it to only some of the lines. */
  readonly isSelected: boolean;
  /** Equal for two resources only if they are the same with their values filled in. It may hold a secret. */
  readonly identity: string;
}

export const namesOfResource: (resource: Resource) => readonly string[] = memoized((resource: Resource) => [
  ...namesUsedBy(resource),
]);

const digestOf = memoized((resource: Resource) => sha256Hex(JSON.stringify(resource), 32));
const decided = memoized(withoutCondition);

export function shareOf(crate: Crate, line: PolicyLine): readonly Given[] {
  const values = new Map([...crate.variables, ...line.variables]);
  return placesFor(crate, line).flatMap((at) => {
    const resource = crate.resources[at];
    const truth = resource && isWantedWith(resource, values);
    if (resource === undefined || truth === false) return [];
    const sent = truth === true ? decided(resource) : resource;
    const identity = JSON.stringify([digestOf(sent), namesOfResource(sent).map((name) => values.get(name))]);
    return { resource, isSelected: selectionsByPlace(crate).has(at), identity };
  });
}

export function hasConditionOnVariables({ whenValues = [] }: Resource): boolean {
  return whenValues.some((entry) => entry.includes("{{"));
}

/** Whether two lines may get different resources from a crate. */
export const differsByLine: (crate: Crate) => boolean = memoized(
  (crate: Crate) => selectionsByPlace(crate).size > 0 || crate.resources.some(hasConditionOnVariables),
);
