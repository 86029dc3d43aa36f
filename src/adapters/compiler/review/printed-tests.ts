/**
 * Finds `{{ a or b }}`, which gives one of the two values in Jinja, but true or false in Liquid. That is no mistake
 * if all operands are booleans, because the result is then the same.
 */
import { memoizedByText } from "../../../core/kernel/collections.ts";
import { textsOf } from "../../../core/kernel/text.ts";
import { typeOfFact } from "../../../core/policy/conditions/truth.ts";
import type { Variables } from "../../../core/policy/policy.ts";
import {
  isCollection,
  isSameSwitch,
  packValue,
  plainValue,
  type VariableValue,
} from "../../../core/policy/variable-value.ts";
import type { Place } from "../../template/template.ts";
import type { Path, Problem } from "../../yaml/problem.ts";
import { takesVariables } from "../entries.ts";
import { pathsTo, type ReadStacks } from "./logic.ts";
import { verbatim } from "./templates.ts";

const message =
  "`or` and `and` give true or false, never one of their values. Write {{ a | default: b }} for the first value that " +
  "is not empty, or {% if a or b %}true{% else %}false{% endif %} if the truth is meant.";
const andOr = /\s(?:or|and)\s/u;
const comparison = /[=<>]|\scontains\s|^not\s/u;
const booleanFilter = String.raw`\s*\|\s*(?:bool|ternary)\b`;
const expressions = /\{\{-?((?:(?!\{\{).)*?)-?\}\}|\{%-?\s*assign\s+([\w-]+)\s*=([^%]*?)-?%\}/gsu;
/** How many variables are followed to find out whether one is a boolean. */
const depthMax = 3;

/**
 * Finds the places in a Liquid text that print the result of `and` or `or`. `variables` gives all values that it may
 * get.
 */
export function printedTests(text: string, variables: () => Variables): (Place & { readonly message: string })[] {
  if (!andOr.test(text)) return [];
  const code = text.replaceAll("{{{{", "    ").replace(verbatim, (part) => part.replace(/[^\n]/gu, " "));
  const all = [...code.matchAll(expressions)];
  const assigned = all.flatMap(([, , name, value = ""]) =>
    name === undefined ? [] : [[name, `{{${value}}}`] as const],
  );
  return all.flatMap(({ 1: printed, 2: name, 3: value = "", index }) => {
    const expression = (printed ?? value).replace(/"[^"]*"|'[^']*'/gu, "''");
    // The templates of Go, whose names begin with a dot or a dollar sign, are text.
    if (!andOr.test(expression) || /^\s*[.$]/u.test(expression) || (name !== undefined && !isPrinted(name, code)))
      return [];
    if (joinsBooleans(expression, [...variables(), ...assigned], depthMax)) return [];
    const lines = text.slice(0, index).split("\n");
    return { message, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
  });
}

function joinsBooleans(expression: string, variables: Variables, depth: number): boolean {
  if (new RegExp(booleanFilter, "u").test(expression)) return true;
  const isBoolean = (value: string): boolean => {
    const inner = /^\{\{([^{}]*)\}\}$/u.exec(value.trim())?.[1];
    if (inner !== undefined) return depth === 0 || joinsBooleans(inner, variables, depth - 1);
    return value.split(/\{%[^%]*%\}|\s/u).every((word) => word === "" || isSameSwitch(word, word));
  };
  const operands = (expression.split("|", 1)[0] ?? "").split(andOr).map((one) => one.trim());
  return operands.every((operand) => {
    if (comparison.test(operand) || isSameSwitch(operand, operand) || typeOfFact(operand) === "flag") return true;
    const values = valuesOf(operand, variables);
    return values.length > 0 && values.every(isBoolean);
  });
}

/** The name may be that of a loop, so its last key is looked for in every list and map. */
function valuesOf(name: string, variables: Variables): string[] {
  const key = /\.([\w-]+)$/u.exec(name)?.[1];
  const ofKey = new RegExp(`(?<="${key ?? ""}":")[^"]*`, "gu");
  const found = variables.flatMap(([one, value]) =>
    one === name ? value : isCollection(value) ? (value.match(ofKey) ?? []) : [],
  );
  return [...new Set(found)];
}

/** Whether the value of a name is used, and not only its truth. */
function isPrinted(name: string, code: string): boolean {
  return new RegExp(String.raw`(?:\{\{-?|\{[{%][^{}]*?(?:[:,=]|\sin))\s*${name}\b(?!${booleanFilter})`, "u").test(code);
}

/** Finds such places in the fields and variables of crates. Templates are searched where they are checked. */
export function printedTestProblems({ lines, crates, unexpanded, secrets }: ReadStacks): Problem[] {
  return [...unexpanded].flatMap(([name, { entries, edition, problemAt }]) => {
    const loaded = crates.get(name);
    if (loaded === undefined || edition === 1) return [];
    const { crate } = loaded;
    const own = lines.filter(({ line }) => line.crates.includes(name));
    let all: Variables | undefined;
    const given = (): Variables =>
      (all ??= [
        ...crate.variables,
        ...own.flatMap(({ line }) => line.variables),
        ...entries.map(({ each = "" }) => ["item", packValue(each as VariableValue)] as const),
      ]);
    const isFaulty = memoizedByText(1_000, (text) => printedTests(text, given).length > 0);
    const isShown = memoizedByText(1_000, (one) =>
      textsOf([entries, crate.resources, given()]).some((text) => isPrinted(one, text)),
    );
    const inValues = (variables: Variables): Path[] =>
      variables.flatMap(([one, value]) => {
        const paths =
          secrets.names.has(one) || !andOr.test(value) ? [] : pathsTo(plainValue(value), ["variables", one], isFaulty);
        return paths.length > 0 && isShown(one) ? paths : [];
      });
    const inFields = entries.flatMap((entry, at) =>
      Object.keys(entry).flatMap((key) =>
        takesVariables(entry, key) ? pathsTo(entry[key], ["resources", at, key], isFaulty) : [],
      ),
    );
    return [
      ...inFields.map((path) => problemAt(path, { message })),
      ...inValues(crate.variables).map((path) => loaded.problemAt(path, { message })),
      ...own.flatMap((one) =>
        inValues(one.line.variables).map((path) => one.problemAt([one.at, ...path], { message })),
      ),
    ];
  });
}
