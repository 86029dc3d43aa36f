/**
 * Decides whether a condition holds. A bolt knows the variables of a policy, but only the machine knows its facts. So
 * there are three answers: true, false, and undefined for "that depends on something not known here". An unknown part
 * need not matter: `false and envoy.x` is false whatever `envoy.x` is.
 */
import { compareUpTo, factOfVariable, facts, type FactType } from "../facts.ts";
import { isSameSwitch, isTrueText, type VariableValue } from "../variable-value.ts";
import type { Condition, Operand, Test } from "./grammar.ts";
import { numberOrder, versionOrder } from "./ordering.ts";
import type { Edition } from "../edition.ts";

export type Truth = boolean | undefined;

/** What the tests of one condition are decided by. */
export interface Lookup {
  readonly edition: Edition;
  /** The value of a name; undefined if it is not known here. */
  readonly find: (name: string) => VariableValue | undefined;
}

export function truthOf(condition: Condition, ofTest: (test: Test) => Truth): Truth {
  if (condition.type === "not") {
    const inner = truthOf(condition.inner, ofTest);
    return inner === undefined ? undefined : !inner;
  }
  if (!("parts" in condition)) return ofTest(condition);
  const deciding = condition.type === "or";
  let truth: Truth = !deciding;
  for (const part of condition.parts) {
    const own = truthOf(part, ofTest);
    if (own === deciding) return deciding;
    if (own === undefined) truth = undefined;
  }
  return truth;
}

/**
 * Decides a single test. A value without an order, such as the release `unknown`, is neither less nor greater than any.
 */
export function truthOfTest(test: Test, lookup: Lookup): Truth {
  if (test.type === "exists") return undefined;
  const left = valueOf(test.left, lookup);
  if (left === undefined) return undefined;
  if (test.type === "truth") return typeof left === "string" ? isTrueText(left) : Object.keys(left).length > 0;
  const right = valueOf(test.right, lookup);
  if (right === undefined) return undefined;
  const isSecond = lookup.edition === 2;
  const equals = (other: VariableValue): boolean =>
    isEqual(left, other) ||
    (isSecond &&
      typeof left === "string" &&
      typeof other === "string" &&
      (isSameSwitch(left, other) || orderOfFact(test, left, other) === 0));
  if (test.type === "==") return equals(right);
  if (test.type === "in") return membersOf(right).some(equals);
  if (typeof left !== "string" || typeof right !== "string") return false;
  const order = (isSecond ? orderOfFact(test, left, right) : null) ?? orderOf(test, left, right);
  return order !== null && (order === 0 ? test.type.endsWith("=") : test.type.startsWith(order < 0 ? "<" : ">"));
}

/** The path that `exists` asks for; undefined while a part of it is not known, or is no text. */
export function testedPath({ left }: Test, lookup: Lookup): string | undefined {
  const parts = valueOf(left, lookup);
  return Array.isArray(parts) && parts.every((part) => typeof part === "string") ? parts.join("") : undefined;
}

export function valueOf(operand: Operand, lookup: Lookup): VariableValue | undefined {
  if (operand.type === "name") return lookup.find(operand.name);
  if (operand.type === "literal") return operand.text;
  const items = operand.items.map((item) => valueOf(item, lookup));
  return items.every((item) => item !== undefined) ? items : undefined;
}

/** The items of a list, or the keys of a map. A single value counts as a list of one, as in a loop of a template. */
export function membersOf(value: VariableValue): readonly VariableValue[] {
  if (typeof value === "string") return value === "" ? [] : [value];
  return Array.isArray(value) ? (value as readonly VariableValue[]) : Object.keys(value);
}

/** Undefined for a name that is no fact. */
export function typeOfFact(name: string): FactType | undefined {
  const fact = factOfVariable(name);
  return fact === undefined ? undefined : facts[fact].type;
}

/** Whether a test says that it compares versions: by a fact that is one, or by quotes. */
export function isOfVersions(test: Test): boolean {
  const isVersion = (one: Operand): boolean =>
    one.type === "name" ? typeOfFact(one.name) === "version" : one.type === "literal" && one.isQuoted;
  return isVersion(test.left) || ("right" in test && isVersion(test.right));
}

/** A fact that is a version counts only as far as the other side goes, as in a filter. Null without such a fact. */
function orderOfFact(test: Extract<Test, { right: Operand }>, left: string, right: string): number | null {
  const isFact = (one: Operand): boolean => one.type === "name" && typeOfFact(one.name) === "version";
  if (!/^\d/u.test(left) || !/^\d/u.test(right)) return null;
  if (isFact(test.left)) return compareUpTo(left, right);
  return isFact(test.right) ? -compareUpTo(right, left) : null;
}

function orderOf(test: Test, left: string, right: string): number | null {
  return isOfVersions(test)
    ? (versionOrder(left, right) ?? numberOrder(left, right))
    : (numberOrder(left, right) ?? versionOrder(left, right));
}

function isEqual(left: VariableValue, right: VariableValue): boolean {
  return typeof left === "string" ? left === right : JSON.stringify(left) === JSON.stringify(right);
}
