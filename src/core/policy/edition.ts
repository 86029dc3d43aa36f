/**
 * A crate with `edition: 2` has Liquid in its fields and values, and one meaning for the tests of conditions, templates
 * and filters on facts. Its conditions and templates get the edition as one more variable, so it stays with each of
 * them when declarations of several crates are merged.
 */
import type { Resource } from "./resource.ts";

export type Edition = 1 | 2;

/** No variable of an operator begins with `envoy.`. */
export const editionName = "envoy.edition";

/** The entry of `whenValues`. */
export const editionEntry = `${editionName}=2`;

/** The name for which the `Lookup` of a condition gives its edition. No condition can spell it. */
export const editionQuestion = "(edition)";

export function usesEdition(resource: Resource): boolean {
  const names = resource.kind === "file" ? resource.template : undefined;
  return resource.whenValues?.includes(editionEntry) === true || names?.includes(editionName) === true;
}

/** An assertion travels as a command whose name is this and the message, under the condition in which it fails. */
export const assertionPrefix = "assert: ";

/** What precedes the message of an assertion in the error of a run. */
export const stoppedText = "Nothing was applied: ";

export const assertionsLevel = 6;

/** What a machine lacks, in the warning of a publish, if it fails an assertion. */
export const assertionNeeds = "facts that pass the assertions";

/** The message of an assertion; undefined for any other resource. */
export function assertionOf(resource: Resource): string | undefined {
  const isAssertion = resource.kind === "command" && resource.stopsRun === true;
  return isAssertion ? resource.name.slice(assertionPrefix.length) : undefined;
}
