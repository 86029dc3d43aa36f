/**
 * Finds the places where the two editions differ, at which a crate that names no edition is refused. Either reading may
 * be meant: the manual describes edition 2, and the crate may be older than that.
 *
 * Conditions and the tags of templates are looked at here, and fields and values in review/logic.ts. Three more
 * differences show only while values are worked out: in `default` (values.ts), in the size of an item (make.ts), and in
 * what a template renders (trials.ts).
 */
import { ConditionFault, leavesOf, parseCondition, testsIn, type Test } from "../../core/policy/conditions/grammar.ts";
import { lookupIn } from "../../core/policy/conditions/selection.ts";
import {
  isOfVersions,
  membersOf,
  truthOfTest,
  typeOfFact,
  valueOf,
  type Lookup,
} from "../../core/policy/conditions/truth.ts";
import { editionEntry } from "../../core/policy/edition.ts";
import { factOfVariable } from "../../core/policy/facts.ts";
import type { Place, Use } from "../template/template.ts";
import type { LintWarning } from "./condition-lint.ts";
import { verbatim } from "./review/templates.ts";

export const editionChoice = "with `edition: 2`, or with `edition: 1` to keep the old meaning.";
export const nameEdition = `Begin the crate ${editionChoice}`;
export const emptyProperty = "In edition 1, a condition takes .size, .first and .last for empty.";

/** How the editions differ in one test of a condition, with these values of its variables. */
export function differenceInTest(test: Test, whenValues: readonly string[]): LintWarning[] {
  const first = lookupIn({ whenValues });
  const second = lookupIn({ whenValues: [...whenValues, editionEntry] });
  const found = (how: string, at: number): LintWarning[] => [
    { message: `${how} ${nameEdition}`, at, isDecidable: true },
  ];
  const property = leavesOf(test).find((one) => valueOf(one, first) === "" && valueOf(one, second) !== "");
  if (property !== undefined) return found(emptyProperty, property.at);
  const isSame = truthOfTest(test, first) === truthOfTest(test, second);
  const how = isSame
    ? partialVersion(test, first)
    : "In edition 1, yes and on do not equal true, nor no and off false.";
  return how === undefined ? [] : found(how, test.left.at);
}

/**
 * Finds the tags of a template that differ on some machine, which the trials may not make up. `uses` are its names,
 * each with the variable that it stands for in edition 1.
 */
export function differencesInTags(
  text: string,
  uses: readonly (Use & { readonly name: string | undefined })[],
): (Place & { readonly message: string })[] {
  const code = text.replace(verbatim, (part) => part.replace(/[^\n]/gu, " "));
  const ofTests = [...code.matchAll(/\{%-?\s*(?:if|elsif|unless)\s([^%]*?)-?%\}/gu)].flatMap(
    ({ 1: tag = "", index }) => {
      const condition = parseCondition(tag.replace(/\scontains\s/gu, " in "));
      if (condition instanceof ConditionFault) return [];
      const isMixed = condition.type === "or" && condition.parts.slice(0, -1).some(({ type }) => type === "and");
      const how = isMixed
        ? "In edition 1, a template reads `a and b or c` as `a and (b or c)`."
        : testsIn(condition).flatMap((test) => versionInTag(test) ?? [])[0];
      if (how === undefined) return [];
      const lines = text.slice(0, index).split("\n");
      return { how, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
    },
  );
  const ofNames = uses
    .filter(({ name, path }) => name === "envoy" && factOfVariable(path.join(".")) !== undefined)
    .map((use) => ({ ...use, how: "In edition 1, the variable envoy hides this fact." }));
  return [...ofTests, ...ofNames].map(({ how, line, column }) => ({ message: `${how} ${nameEdition}`, line, column }));
}

function versionInTag(test: Test): string | undefined {
  if (test.type === "truth" || test.type === "in") return undefined;
  const { text = "" } = leavesOf(test).find((one) => one.type === "literal") ?? {};
  // Ubuntu's releases have one order either way.
  if (test.type !== "==" && isOfVersions(test) && /^(?!\d\d\.(?:04|10)$)\d+\.\d+$/u.test(text))
    return "In edition 1, a template compares these as numbers, so 8.10 is below 8.9.";
  return partialVersion(test, { edition: 1, find: () => undefined });
}

/**
 * Finds a test whose result depends on whether version 9.4 counts as 9. The releases of Debian and Amazon Linux have
 * only one part, so the editions agree on their numbers.
 */
function partialVersion(test: Test, lookup: Lookup): string | undefined {
  if (!("right" in test)) return undefined;
  const isTurned = test.right.type === "name" && typeOfFact(test.right.name) === "version";
  const fact = isTurned ? test.right : test.left;
  if (fact.type !== "name" || (isTurned ? [">", "<="] : ["<", ">="]).includes(test.type)) return undefined;
  const short = { "envoy.release": /^(?:[3-9]|10|1[5-9]|2\d)$/u, "envoy.kernel": /^\d[\d.-]*$/u }[fact.name];
  const text = membersOf(valueOf(isTurned ? test.left : test.right, lookup) ?? "")
    .filter((one) => typeof one === "string")
    .find((one) => short?.test(one));
  return text && `In edition 1, ${fact.name} ${text}.4 is above ${text}, and in edition 2 it equals ${text}.`;
}
