/**
 * Says how an assertion of a crate reaches a machine. A catalog has no kind for assertions, so one travels as a command
 * that runs `false`, under the condition in which the assertion fails. The command's name holds the message, and its
 * field `stopsRun` marks it as an assertion. `assertionOf` is the only reader of the two.
 */
import type { Resource } from "./resource.ts";

/** What precedes the message of an assertion in the name of its command. Published policies have it, so it is fixed. */
export const assertionPrefix = "assert: ";

/** What precedes the message of an assertion in the error of a run. */
export const stoppedText = "Nothing was applied: ";

/** The level from which agents know assertions. */
export const assertionsLevel = 6;

/** What a machine lacks, in the warning of a publish, if it fails an assertion. */
export const assertionNeeds = "facts that pass the assertions";

/** The message of an assertion; undefined for any other resource. */
export function assertionOf(resource: Resource): string | undefined {
  const isAssertion = resource.kind === "command" && resource.stopsRun === true;
  return isAssertion ? resource.name.slice(assertionPrefix.length) : undefined;
}
