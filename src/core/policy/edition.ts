/**
 * Says how the edition of a crate travels with its resources, and reads it back.
 *
 * The edition is the version of the language that a crate is written in. With `edition: 2`, fields and values may use
 * Liquid, and a test means the same in a condition, a template and a filter on facts. A published resource has no field
 * for the edition. So each condition and template of edition 2 gets one more variable, `envoy.edition`, which stays with
 * it when declarations of several crates are merged.
 */
import type { Resource } from "./resource.ts";

export type Edition = 1 | 2;

/** The name of that variable. It cannot clash, because no variable of an operator begins with `envoy.`. */
export const editionName = "envoy.edition";

/** That variable as an entry of a condition's `whenValues`. */
export const editionEntry = `${editionName}=2`;

export function editionOfCondition({ whenValues }: Pick<Resource, "whenValues">): Edition {
  return whenValues?.includes(editionEntry) === true ? 2 : 1;
}

/** `names` are the variables that a published template lists. */
export function editionOfTemplate(names: readonly string[]): Edition {
  return names.includes(editionName) ? 2 : 1;
}

/** Whether the resource has a condition or a template of edition 2. */
export function usesEdition(resource: Resource): boolean {
  const names = resource.kind === "file" ? resource.template : undefined;
  return editionOfCondition(resource) === 2 || editionOfTemplate(names ?? []) === 2;
}
