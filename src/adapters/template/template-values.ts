/**
 * Truth, comparison and lookup of values in templates. The variables of a policy are texts: each prints as it
 * was written, but in conditions "false" is false and "80" is a number.
 */
import { Context, defaultOperators, toValue, toValueSync, type Operators } from "liquidjs";
import { isTrueText } from "../../core/policy/variable-value.ts";
import { untagged } from "../../core/policy/unknown-facts.ts";

export type Comparison = "==" | "!=" | "<" | "<=" | ">" | ">=";

/** False for false, no, off, 0 and empty values. Liquid itself would count such texts as true. */
export function isTrue(given: unknown): boolean {
  const value: unknown = toValue(given);
  if (isScalar(value)) return isTrueText(untagged(String(value)));
  return Object.keys(value ?? {}).length > 0;
}

/** Refuses to print a list or map: Liquid would run the items of a list together. */
export function printable(given: unknown): unknown {
  const value: unknown = toValue(given);
  if (isScalar(value) || value === null || value === undefined) return value;
  throw new Error("a list or map cannot be printed as it is; use a for loop, or the filter join or json");
}

/** Quotes make no difference: `80` equals `"80"`, and what looks like numbers is ordered as numbers are. */
export function compare(operator: Comparison, left: unknown, right: unknown, ctx: Context): boolean {
  const pair = [left, right].map(untagged);
  const isOrder = operator !== "==" && operator !== "!=";
  const areNumbers = pair.every(isNumeric) && (isOrder || pair.every((one) => typeof one === "number"));
  const [a, b] = areNumbers ? pair.map(Number) : pair.every(isScalar) ? pair.map(String) : pair;
  const theirs = defaultOperators[operator] as (a: unknown, b: unknown, ctx: Context) => Generator<unknown, boolean>;
  return toValueSync(theirs(a, b, ctx));
}

export function operatorsBy(comparison: typeof compare): Operators {
  return {
    ...Object.fromEntries(
      (["==", "!=", "<", "<=", ">", ">="] as const).map((operator) => [
        operator,
        (left: unknown, right: unknown, ctx: Context) => comparison(operator, left, right, ctx),
      ]),
    ),
    contains: (whole: unknown, part: unknown, ctx: Context) => {
      if (Array.isArray(whole)) return whole.some((item) => comparison("==", item, part, ctx));
      if (!isScalar(part)) return false;
      const text = untagged(String(part));
      return isScalar(whole) ? untagged(String(whole)).includes(text) : Object.hasOwn(whole ?? {}, text);
    },
    not: (value: unknown) => !isTrue(value),
    and: (left: unknown, right: unknown) => isTrue(left) && isTrue(right),
    or: (left: unknown, right: unknown) => isTrue(left) || isTrue(right),
  };
}

/** The longest beginning of a path that is a variable: names may have dots, which Liquid takes for keys. */
export function variableOf(path: readonly unknown[], isVariable: (name: string) => boolean): string | undefined {
  return path.map((_step, at) => path.slice(0, at + 1).join(".")).findLast(isVariable);
}

/**
 * Lets a template use variables with dots in their names, such as `envoy.hostname`. If a loop or an assignment defines
 * the first word (`envoy`), that definition wins, as it does in plain Liquid.
 */
export class VariableContext extends Context {
  override _get(path: Parameters<Context["_get"]>[0]): unknown {
    const isVariable = (name: string): boolean => Object.hasOwn(this.environments, name);
    const name = variableOf(path, isVariable);
    const [first = "", ...others] = name?.split(".") ?? [];
    if (name === undefined || others.length === 0) return super._get(path);
    const isHidden = !isVariable(first) && Object.hasOwn(this.getAll(), first);
    return super._get(isHidden ? path : [name, ...path.slice(others.length + 1)]);
  }

  override readProperty(...[owner, key]: Parameters<Context["readProperty"]>): unknown {
    const whole: unknown = untagged(owner);
    const name = untagged(key);
    // Releases of the library differ in these two: the size counts units of UTF-16, and "-1" in quotes is no index.
    if (typeof whole === "string" && name === "size") return whole.length;
    if (Array.isArray(whole) && typeof name === "string" && Number(name) < 0) return undefined;
    return super.readProperty(whole as typeof owner, name);
  }
}

export function isScalar(value: unknown): value is string | number | boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean";
}

function isNumeric(value: unknown): boolean {
  return isScalar(value) && /^-?\d+(?:\.\d+)?$/u.test(String(value));
}
