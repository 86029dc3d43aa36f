/**
 * Marks the resources of a policy that use a fact, in their own texts or through a variable. The mark is a field that
 * only the releases with that fact can decode. So an older bolt or agent keeps its last policy, and does not apply one
 * that it would misread (FA-102).
 */
import { factVariables, laterFactVariables } from "../../core/policy/facts.ts";
import { namesIn, namesUsedBy } from "../../core/policy/fill.ts";
import type { Crate, PolicyLine } from "../../core/policy/policy.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { namesOfCondition } from "./entries.ts";
import { filledSizeIn } from "../../core/policy/weight.ts";
import { editionOfResource } from "../../core/policy/edition.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";

export function withFactsMarked(crates: readonly Crate[], lines: readonly PolicyLine[]): readonly Crate[] {
  const factNames = namesOfFacts(factVariables, [...crates, ...lines]);
  const laterFactNames = namesOfFacts(laterFactVariables, [...crates, ...lines]);
  return crates.map((crate) => ({
    ...crate,
    resources: crate.resources.map((resource) => {
      // Most resources have no variable at all, and testing for that costs much less than finding their names.
      const names = JSON.stringify(resource).includes("{{") ? [...namesUsedBy(resource)] : [];
      const marked: Resource = names.some((name) => factNames.has(name)) ? { ...resource, usesFacts: true } : resource;
      const isLater = names.some((name) => laterFactNames.has(name)) || testsLaterFact(resource);
      return isLater ? { ...marked, usesLaterFacts: true } : marked;
    }),
  }));
}

/**
 * Marks the resources that older agents would misread: those with a template or condition of edition 2, and those that
 * may get a value too long for them.
 */
export function withValuesMarked(crates: readonly Crate[], lines: readonly PolicyLine[]): readonly Crate[] {
  const sizeOf = filledSizeIn([...crates, ...lines]);
  const isLater = (one: Resource): boolean => {
    const given = [one.whenValues, ...(one.kind === "file" ? [one.values, one.notations] : [])];
    return (
      editionOfResource(one) === 2 ||
      given.some((texts) => texts?.some((text) => sizeOf(text) > resourceLimits.textBytes))
    );
  };
  return crates.map((crate) => ({
    ...crate,
    resources: crate.resources.map((one): Resource => (isLater(one) ? { ...one, usesLaterValues: true } : one)),
  }));
}

/**
 * Whether a condition tests a fact that 0.2.0 lacks. The other facts need no mark, since every agent that reads
 * conditions knows them. A variable with the name `envoy` hides the facts.
 */
function testsLaterFact({ when, whenValues = [] }: Resource): boolean {
  if (when === undefined || whenValues.some((entry) => entry.startsWith("envoy="))) return false;
  return namesOfCondition({ when }).some((name) => laterFactVariables.includes(name));
}

/** The variables of these facts, and all variables that have a value which leads to one of them. */
export function namesOfFacts(
  facts: readonly string[],
  owners: readonly Pick<Crate, "variables">[],
): ReadonlySet<string> {
  const users = new Map<string, Set<string>>();
  for (const { variables } of owners) {
    for (const [name, value] of variables) {
      for (const used of namesIn(value)) users.set(used, (users.get(used) ?? new Set<string>()).add(name));
    }
  }
  const names = new Set(facts);
  // A loop over a set also visits what is added on the way.
  for (const name of names) for (const user of users.get(name) ?? []) names.add(user);
  return names;
}
