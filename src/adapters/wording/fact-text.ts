/** The facts of a machine in words, for the terminal and the pages. */
import type { FactValues } from "../../core/fleet-model/packed-facts.ts";
import { unknownFact, type FactName } from "../../core/policy/facts.ts";

/** One fact as a condition or a policy has it; `unknown` for a machine that has not told it. */
export function factText(facts: FactValues | undefined, name: FactName, separator: string = " "): string {
  return [facts?.[name] ?? unknownFact].flat().join(separator);
}

/** All facts, each under the name by which it is filtered. */
export function factLines(facts: FactValues, names: readonly FactName[]): readonly (readonly [FactName, string])[] {
  return names.map((name) => [name, factText(facts, name) || "none"]);
}

export const noFactsText = "not known: the agent has not reported any yet, or is older than 0.2.0";
