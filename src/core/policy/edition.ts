/**
 * Says how the edition of a crate travels with its resources, and reads it back.
 *
 * The edition is the version of the language that a crate is written in. In edition 2, the default, fields and values may
 * use Liquid, and a test means the same in a condition, a template and a filter on facts. A published resource has no field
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

/** The edition of the condition or template of a resource; undefined if it has neither. */
export function editionOfResource(resource: Resource): Edition | undefined {
  if (resource.kind === "file" && resource.template !== undefined) return editionOfTemplate(resource.template);
  return resource.when === undefined ? undefined : editionOfCondition(resource);
}

/** The resource without the marks of its edition, so that it can be compared across editions. */
export function withoutEdition(resource: Resource): Resource {
  const { usesLaterValues: _, whenValues = [], ...rest } = resource;
  const tested = whenValues.filter((entry) => entry !== editionEntry);
  const plain = { ...rest, ...(tested.length > 0 && { whenValues: tested }) } as Resource;
  if (plain.kind !== "file" || plain.template === undefined) return plain;
  const { notations: _notations, template, values = [], ...file } = plain;
  const isOwn = (_one: string, at: number): boolean => template[at] !== editionName;
  return { ...file, template: template.filter(isOwn), values: values.filter(isOwn) };
}

/** A crate whose edition has changed to this one, as a list of changes names it. */
export function editionChangeName(crate: string, edition: Edition): string {
  return `${crate}: from edition ${3 - edition} to edition ${edition}`;
}
