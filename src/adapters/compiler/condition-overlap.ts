/**
 * Finds out whether some machine could meet several conditions at once. Two declarations of one resource may differ
 * only if none could.
 *
 * A name that is compared with fixed values is tried with each of those, with values just beside them, and with a few
 * others, which covers all outcomes of its tests. Any other test is tried as true and as false. Facts count as
 * independent of each other, so an error is always on the side of "could".
 */
import { memoizedByText } from "../../core/kernel/collections.ts";
import {
  ConditionFault,
  parseCondition,
  testsIn,
  type Condition,
  type Operand,
  type Test,
} from "../../core/policy/conditions/grammar.ts";
import { lookupIn, type Conditional } from "../../core/policy/conditions/selection.ts";
import {
  membersOf,
  truthOf,
  truthOfTest,
  typeOfFact,
  valueOf,
  type Truth,
} from "../../core/policy/conditions/truth.ts";
import { unknownFact } from "../../core/policy/facts.ts";

/** After so many tries the conditions count as ones that could meet. */
const triesMax = 5_000;

/** Something that is not known before a run, with the values to try. `judge` gives a test's truth for one of them. */
interface Unknown {
  readonly key: string;
  readonly values: readonly string[];
  readonly judge: (value: string) => Truth;
}

/** Whether some machine could meet the conditions of both, with the values that their variables have. */
export function canMeet(first: Conditional, second: Conditional): boolean {
  const both = [first, second].flatMap(({ when, whenValues = [] }) => (when === undefined ? [] : { when, whenValues }));
  return both.length === 0 || canAllHold(JSON.stringify(both));
}

/** Whether any values of its names make the condition true. */
export function canHold(condition: Condition, owner: Conditional): boolean {
  return isSatisfiable([[condition, owner]]);
}

const canAllHold = memoizedByText(20_000, (text) =>
  isSatisfiable(
    (JSON.parse(text) as readonly Conditional[]).flatMap((one) => {
      const condition = parseCondition(one.when ?? "");
      // Equal texts share their tree, and their tests must be told apart, since their variables may differ.
      return condition instanceof ConditionFault ? [] : [[structuredClone(condition), one] as const];
    }),
  ),
);

function isSatisfiable(all: readonly (readonly [Condition, Conditional])[]): boolean {
  const tests = new Map<Test, boolean | Unknown>();
  const choices = new Map<string, Set<string>>();
  for (const [condition, owner] of all) {
    for (const test of testsIn(condition)) {
      const found = truthOfTest(test, lookupIn(owner)) ?? unknownOf(test, owner);
      tests.set(test, found);
      if (typeof found !== "boolean")
        choices.set(found.key, new Set([...(choices.get(found.key) ?? []), ...found.values]));
    }
  }
  const whole: Condition = { type: "and", parts: all.map(([condition]) => condition) };
  const chosen = new Map<string, string>();
  let tries = 0;
  const search = (): boolean => {
    const open: string[] = [];
    const truth = truthOf(whole, (test) => {
      const found = tests.get(test);
      if (typeof found !== "object") return found;
      const value = chosen.get(found.key);
      if (value === undefined) open.push(found.key);
      return value === undefined ? undefined : found.judge(value);
    });
    const [key] = open;
    if (truth !== undefined || key === undefined || ++tries > triesMax) return truth !== false;
    for (const value of choices.get(key) ?? []) {
      chosen.set(key, value);
      if (search()) return true;
    }
    chosen.delete(key);
    return false;
  };
  return search();
}

function unknownOf(test: Test, owner: Conditional): Unknown {
  const lookup = lookupIn(owner);
  const sides = "right" in test ? [test.left, test.right] : [test.left];
  const keyOf = (one: Operand): unknown => {
    if (one.type === "list") return one.items.map(keyOf);
    if (one.type === "literal") return [one.text, one.isQuoted];
    const entries = owner.whenValues?.filter((entry) => `${one.name}.`.startsWith(`${entry.split("=", 1).join()}.`));
    return lookup.find(one.name) ?? { name: one.name, entries: entries ?? [] };
  };
  const [free, ...others] = sides.filter((one) => valueOf(one, lookup) === undefined);
  const type = free?.type === "name" ? typeOfFact(free.name) : undefined;
  if (free?.type !== "name" || others.length > 0 || type === "list" || (test.type === "in" && free === test.right))
    return { key: JSON.stringify([test.type, sides.map(keyOf)]), values: ["y", "n"], judge: (value) => value === "y" };
  const fixed = sides.flatMap((one) => membersOf(valueOf(one, lookup) ?? "")).filter((one) => typeof one === "string");
  const values = type === "flag" ? ["true", "false"] : type === "number" ? numbersNear(fixed) : textsNear(fixed);
  return {
    key: JSON.stringify(keyOf(free)),
    values,
    judge: (value) =>
      truthOfTest(test, { ...lookup, find: (name) => (name === free.name ? value : lookup.find(name)) }),
  };
}

function numbersNear(fixed: readonly string[]): readonly string[] {
  const near = fixed.map((text) => Math.floor(Number(text))).flatMap((one) => [one - 1, one, one + 1]);
  return [0, 1, ...near.filter((one) => one >= 0)].map(String);
}

/**
 * The texts to try for a name that is compared with these: each of them, its neighbors in the order of versions, and a
 * few others. A leading zero gives a text that is not equal but has the same order, and `.A` one just above.
 */
function textsNear(fixed: readonly string[]): readonly string[] {
  const near = fixed.flatMap((text) => (/^-?\d/u.test(text) ? [`0${text}`, `${text}.A`, `${Number(text) - 1}`] : []));
  // In edition 2 a version that merely goes on is still equal.
  const next = fixed.map((text) => text.replace(/\d+$/u, (last) => `${Number(last) + 1}`));
  return [...fixed, ...near, ...next, "", "0", unknownFact, "\u0000other"];
}
