/**
 * Warns of tests in a template of edition 1 that would give another result in a condition (`when`) or in a filter on
 * facts. In edition 2 all three agree.
 */
import { ConditionFault, leavesOf, parseCondition, testsIn, type Test } from "../../core/policy/conditions/grammar.ts";
import { isOfVersions } from "../../core/policy/conditions/truth.ts";
import type { Variables } from "../../core/policy/policy.ts";
import { isCollection, isSameSwitch } from "../../core/policy/variable-value.ts";
import type { Place } from "../template/template.ts";
import { partialVersionText, useEdition } from "./condition-lint.ts";
import { verbatim } from "./review/templates.ts";

/** `variables`: all values that the template may get. */
export function lintTemplate(text: string, variables: () => Variables): (Place & { readonly message: string })[] {
  const code = text.replace(verbatim, (part) => part.replace(/[^\n]/gu, " "));
  return [...code.matchAll(/\{%-?\s*(?:if|elsif|unless)\s([^%]*?)-?%\}/gu)].flatMap(({ 1: written = "", index }) => {
    const condition = parseCondition(written.replace(/\scontains\s/gu, " in "));
    if (condition instanceof ConditionFault) return [];
    const isMixed = condition.type === "or" && condition.parts.slice(0, -1).some(({ type }) => type === "and");
    const message = isMixed
      ? `A template reads \`a and b or c\` as \`a and (b or c)\`, unlike \`when\`. Nest two tags, or ${useEdition}.`
      : testsIn(condition).flatMap((test) => lintTest(test, variables) ?? [])[0];
    if (message === undefined) return [];
    const lines = text.slice(0, index).split("\n");
    return { message, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
  });
}

function lintTest(test: Test, variables: () => Variables): string | undefined {
  const leaves = leavesOf(test);
  const { name = "" } = leaves.find((one) => one.type === "name") ?? {};
  const { text } = leaves.find((one) => one.type === "literal") ?? {};
  if (test.type === "truth" || test.type === "in") return undefined;
  // Ubuntu's releases have one order either way.
  if (
    test.type !== "==" &&
    isOfVersions(test) &&
    /^\d+\.\d+$/u.test(text ?? "") &&
    !/^\d\d\.(?:04|10)$/u.test(text ?? "")
  )
    return `A template compares these as numbers, so 8.10 is below 8.9, and \`when\` as versions. For versions, ${useEdition}.`;
  if (test.type !== "==" || text === undefined || !isSameSwitch(text, text))
    return partialVersionText(test, { edition: 1, find: () => undefined });
  // The name may be that of a loop, so its last key is looked for in every list and map.
  const ofKey = new RegExp(`(?<="${name.split(".").at(-1) ?? ""}":")\\w+(?=")`, "gu");
  const other = variables()
    .flatMap(([one, value]) =>
      one === name ? value : isCollection(value) && name.includes(".") ? (value.match(ofKey) ?? []) : [],
    )
    .find((value) => value !== text && isSameSwitch(value, text));
  return other && `${name} is ${other}, which does not equal ${text}. Test \`${name}\` by itself, or ${useEdition}.`;
}
