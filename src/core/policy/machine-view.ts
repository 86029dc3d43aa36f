/** Cuts a policy down to the part from which the catalog of one machine is made. The result is itself a policy. */
import { isWantedWith } from "./conditions/selection.ts";
import { resourcesFor } from "./expansion.ts";
import { cratesByName } from "./live.ts";
import type { Crate, Policy, PolicyLine } from "./policy.ts";

/**
 * The machine's line and its crates, without the defaults that the line replaces and the resources that its variables
 * leave out. A resource whose condition depends on facts stays. Without a line, the policy is empty.
 */
export function viewFrom(policy: Policy, line: PolicyLine | undefined): Policy {
  if (line === undefined) return { lines: [], crates: [], sources: [] };
  const own = new Map(line.variables);
  const crates = line.crates.flatMap((name): Crate[] => {
    const crate = cratesByName(policy.crates).get(name);
    if (crate === undefined) return [];
    const values = new Map([...crate.variables, ...own]);
    const resources = resourcesFor(crate, line).filter((one) => isWantedWith(one, values) !== false);
    return [{ name, variables: crate.variables.filter(([variable]) => !own.has(variable)), resources }];
  });
  return { lines: [line], crates, sources: [] };
}
