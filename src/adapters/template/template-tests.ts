/**
 * The tests of templates in edition 2. They are decided by the code that decides `when`, and `not`, `and` and `or` bind
 * as they do there, so that one test has one answer.
 */
import { evalToken, toValue, toValueSync, TypeGuards, type Context, type Expression, type Token } from "liquidjs";
import type { Operand, Ordering } from "../../core/policy/conditions/grammar.ts";
import { hasOrder, hasTwoOrders } from "../../core/policy/conditions/ordering.ts";
import { isOfVersions, truthOfTest, typeOfFact } from "../../core/policy/conditions/truth.ts";
import { compareExactly, requireSize, type Apply } from "./template-exact.ts";
import { isScalar, isTrue, type Comparison } from "./template-values.ts";
import { untagged } from "../../core/policy/unknown-facts.ts";

/** A publish renders fields before any fact is known, and without showing secrets. This answers for their stand-ins. */
export interface StandIns {
  /** Undefined if no stand-in has a part in the test. */
  readonly test: (type: Comparison | "contains" | "truth", left: unknown, right?: unknown) => boolean | undefined;
  /** The key to look up in the place of this one. */
  readonly key: (owner: unknown, key: unknown) => unknown;
  readonly filter: (name: string, apply: Apply, given: readonly unknown[]) => unknown;
}

export function standInsOf(ctx: Context): StandIns | undefined {
  return ctx.getRegister<StandIns | undefined>("standIns");
}

/** One side of a comparison. Its token tells a fact or a text in quotes, which are ordered as versions. */
interface Side {
  readonly value: unknown;
  readonly token?: Token | undefined;
}

export function truthIn(value: unknown, ctx: Context): boolean {
  return standInsOf(ctx)?.test("truth", value) ?? isTrue(value);
}

export function compareSides(operator: Comparison | "contains", left: Side, right: Side, ctx: Context): boolean {
  if (operator === "!=") return !compareSides("==", left, right, ctx);
  const a = untagged(left.value);
  const b = untagged(right.value);
  if (operator === "contains" && !isScalar(a)) {
    const members: readonly unknown[] = Array.isArray(a) ? a : Object.keys(a ?? {});
    return members.some((value) => compareSides("==", right, { value }, ctx));
  }
  const assumed = standInsOf(ctx)?.test(operator, a, b);
  if (assumed !== undefined) return assumed;
  if (operator === "contains") return isScalar(b) && String(a).includes(String(b));
  // As in a condition, a missing key is empty.
  const [x, y] = [a, b].map((one) => one ?? "");
  if (isScalar(x) && isScalar(y)) return decide(operator, [String(x), String(y)], [left.token, right.token]);
  if (operator !== "==") [a, b].forEach(requireSize);
  return compareExactly(operator, a, b, ctx);
}

function decide(
  type: Ordering | "==",
  texts: readonly [string, string],
  tokens: readonly (Token | undefined)[],
): boolean {
  const values = new Map<string, string>();
  const operandAt = (at: 0 | 1): Operand => {
    const name = tokens[at]?.getText().trim() ?? "";
    const text = texts[at];
    if (typeOfFact(name) === "version") {
      values.set(name, text);
      return { type: "name", name, at };
    }
    if (type !== "==" && text !== "" && !hasOrder(text))
      throw new Error("only numbers and versions have an order, such as 2048 or 6.1.0");
    return { type: "literal", text, isQuoted: /^["']/u.test(name), at };
  };
  const test = { type, left: operandAt(0), right: operandAt(1) };
  if (type !== "==" && !isOfVersions(test) && hasTwoOrders(...texts))
    throw new Error("these values have one order as numbers and another as versions; put a version in quotes");
  return truthOfTest(test, { edition: 2, find: (name) => values.get(name) }) === true;
}

type Evaluate = (ctx: Context, isLenient: boolean) => unknown;

/** Makes an expression with operators evaluate by these rules. Throws for a row of comparisons. */
export function adaptExpression(expression: Expression): void {
  if (expression.postfix.length < 2) return;
  const evaluate = evaluatorOf(expression.postfix.toSorted((a, b) => a.begin - b.begin));
  expression.evaluate = function* (ctx, isLenient = false): Generator<unknown, unknown, unknown> {
    return yield evaluate(ctx, isLenient);
  };
}

function evaluatorOf(tokens: readonly Token[]): Evaluate {
  const signs = tokens.map((token): string => (TypeGuards.isOperatorToken(token) ? token.operator : ""));
  const joint = ["or", "and"].find((word) => signs.includes(word));
  if (joint !== undefined) {
    const at = signs.indexOf(joint);
    const parts = [tokens.slice(0, at), tokens.slice(at + 1)].map(evaluatorOf);
    return (ctx) => parts[joint === "or" ? "some" : "every"]((part) => truthIn(part(ctx, true), ctx));
  }
  if (signs[0] === "not") {
    const inner = evaluatorOf(tokens.slice(1));
    return (ctx) => !truthIn(inner(ctx, true), ctx);
  }
  const [left, , right] = tokens;
  if (tokens.length === 1) return (ctx, isLenient) => toValue(toValueSync(evalToken(left, ctx, isLenient))) as unknown;
  const operator = comparisons.find((one) => one === signs[1]);
  if (tokens.length !== 3 || operator === undefined)
    throw new Error("a comparison has two sides; join several with and");
  return (ctx) => {
    const side = (token: Token | undefined): Side => ({ token, value: toValueSync(evalToken(token, ctx, true)) });
    return compareSides(operator, side(left), side(right), ctx);
  };
}

const comparisons = ["==", "!=", "<", "<=", ">", ">=", "contains"] as const;
