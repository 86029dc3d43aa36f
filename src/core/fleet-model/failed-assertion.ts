/**
 * Names the crate whose assertion, or whose map without a key, has stopped a run. A catalog has no names of crates, and
 * its bytes must stay (SK-2), so the name is added to the machine's error by whoever has the policy.
 */
import { runLimits } from "./run.ts";
import { memoized } from "../kernel/collections.ts";
import { utf8Length } from "../kernel/utf8.ts";
import { isWanted, type Known } from "../policy/conditions/selection.ts";
import { assertionOf, stoppedText } from "../policy/assertion.ts";
import { resourcesFor } from "../policy/expansion.ts";
import { fillText, unescapeBraces } from "../policy/fill.ts";
import { cratesOf, fillResource, type LivePolicy } from "../policy/live.ts";
import type { Policy, PolicyLine } from "../policy/policy.ts";
import type { Resource } from "../policy/resource.ts";
import type { Hostname } from "../pattern/hostname.ts";

export type CrateAssertions = readonly { readonly crate: string; readonly assertion: Resource }[];

/** Finds the key and the fact in the message of a look-up that has failed. */
export const missingKey = / has no key (\S*), this machine's (envoy\.\w+)/u;

/** All machines of a line may report the same error at once. */
const assertionsIn = memoized((policy: Policy) =>
  memoized((line: PolicyLine) =>
    cratesOf(policy, line).flatMap((crate) => {
      const values = new Map([...crate.variables, ...line.variables]);
      const own = resourcesFor(crate, line).filter((one) => assertionOf(one) !== undefined);
      return own.map((one) => ({ crate: crate.name, assertion: fillResource(one, values) }));
    }),
  ),
);

export function assertionsOn(live: LivePolicy, hostname: Hostname): CrateAssertions {
  const line = live.lineFor(hostname);
  return line === undefined ? [] : assertionsIn(live.policy)(line);
}

/** The message of a failed assertion, after the name of its crate. Several crates may have a map of the same name. */
function afterCrate(message: string, assertions: CrateAssertions): string {
  const [, key, fact] = missingKey.exec(message) ?? [];
  const known: Known = (name) => (name === fact ? key : undefined);
  const fitting = assertions.filter(({ assertion }) => {
    const [start = "", ...pieces] = unescapeBraces(fillText(assertionOf(assertion) ?? "", () => "\n")).split("\n");
    const isSame = message.startsWith(start) && pieces.every((piece) => message.includes(piece));
    return isSame && isWanted(assertion, known) !== false;
  });
  const certain = fitting.filter(({ assertion }) => isWanted(assertion, known) === true);
  const names = new Set((certain.length > 0 ? certain : fitting).map(({ crate }) => `crate ${crate}`));
  return names.size === 0 ? message : `${[...names].join(certain.length > 0 ? " and " : " or ")}: ${message}`;
}

/** The same within the error of a run. Any other error stays as it is. */
export function withCrateNamed(error: string, assertions: CrateAssertions): string {
  if (!error.includes(stoppedText)) return error;
  const at = error.indexOf(stoppedText) + stoppedText.length;
  const named = error.slice(0, at) + afterCrate(error.slice(at), assertions);
  return utf8Length(named) <= runLimits.errorBytes ? named : error;
}
