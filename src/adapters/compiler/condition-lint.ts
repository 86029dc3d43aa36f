/**
 * Finds tests in a condition (`when`) that cannot mean what their author intended. Examples are a list that is compared
 * with a text, `<` between values that have no order, and a value that a fact never has.
 */
import {
  leavesOf,
  testsIn,
  usesIn,
  type Condition,
  type Operand,
  type Test,
} from "../../core/policy/conditions/grammar.ts";
import { hasOrder, hasTwoOrders } from "../../core/policy/conditions/ordering.ts";
import {
  testedPath,
  isOfVersions,
  membersOf,
  typeOfFact,
  valueOf,
  type Lookup,
} from "../../core/policy/conditions/truth.ts";
import { laterFactVariables, factOfVariable, facts, isFactText, type FactType } from "../../core/policy/facts.ts";
import type { Complaint } from "../yaml/problem.ts";
import { canHold } from "./condition-overlap.ts";
import { familyAmong } from "../../core/policy/families.ts";
import type { Conditional } from "../../core/policy/conditions/selection.ts";

/** A mistake in a condition, at the character `at`. */
export interface LintWarning extends Complaint {
  readonly at: number;
  /** The condition can be decided all the same, so this is one of the `mistakes` of its crate. */
  readonly isDecidable?: true;
}

/** What is wrong with a whole condition, whatever values its names have. */
export function lintWhole(condition: Condition, owner: Conditional): readonly LintWarning[] {
  const mistake = (message: string): LintWarning[] => [{ message, at: 0, isDecidable: true }];
  if (usesIn(condition).length === 0 && testsIn(condition).every(({ type }) => type !== "exists")) {
    const isSwitch = condition.type === "truth" && condition.left.type === "literal" && !condition.left.isQuoted;
    return isSwitch ? [] : mistake("This condition names no variable or fact; a name stands without quotes.");
  }
  if (!canHold(condition, owner))
    return mistake("This condition never holds, whatever the values are. Correct it, or write `when: false`.");
  if (canHold({ type: "not", inner: condition }, owner)) return [];
  return mistake(
    "This condition always holds, whatever the values are; `and` and `or` may be mixed up. Correct it, or take it out.",
  );
}

/** What is wrong with one test, as far as the values of its names are known. */
export function lintTest(test: Test, lookup: Lookup): readonly LintWarning[] {
  const ofKeys = leavesOf(test).flatMap((one) => (one.type === "name" ? lintKey(one.name, one.at, lookup) : []));
  return [...ofKeys, ...lintSides(test, lookup)];
}

function lintKey(name: string, at: number, lookup: Lookup): LintWarning[] {
  const mistake = (message: string): LintWarning[] => [{ message, value: name, at, isDecidable: true }];
  const steps = name.split(".");
  if (steps.length === 1 || lookup.find(name) !== "") return [];
  if (steps.includes("")) return mistake("No key follows this dot, so the value is always empty; take the dot out.");
  const owner = steps.slice(0, -1).join(".");
  const value = lookup.find(owner) ?? "";
  if (steps.at(-1) !== "size" || typeof value === "string" || Array.isArray(value) || "size" in value) return [];
  return mistake(
    `This map has no key size, so the value is empty. Test \`${owner}\` by itself for whether it has keys, or give it \`size: ""\`.`,
  );
}

function lintSides(test: Test, lookup: Lookup): readonly LintWarning[] {
  if (test.type === "truth") return [];
  if (test.type === "exists") return lintPath(test, lookup);
  const { left, right } = test;
  const isList = (one: Operand): boolean | undefined => {
    const value = valueOf(one, lookup);
    if (value !== undefined) return value === "" ? undefined : typeof value !== "string";
    if (one.type === "list") return true;
    return typeOf(one) === undefined ? undefined : typeOf(one) === "list";
  };
  const advice = "write `VALUE in LIST` to ask whether a list has a value";
  if (test.type === "in") {
    if (isList(right) === false)
      return [lintAt(right, lookup, '`in` needs a list or a map here, such as ["a", "b"]; it does not search a text.')];
    if (isList(left) === true) return [lintAt(left, lookup, `This is a list or a map; ${advice}.`)];
    const members = membersOf(valueOf(right, lookup) ?? "");
    return members.flatMap((member, at) => {
      const item = (right.type === "list" ? right.items[at] : right) ?? right;
      return typeof member === "string" ? lintValue(left, member, item.at, lookup) : [];
    });
  }
  if (test.type !== "==") return lintOrder(test, [left, right], lookup);
  if (isList(left) !== undefined && isList(right) === !isList(left))
    return [lintAt(left, lookup, `A list or a map never equals a single value; ${advice}.`)];
  return [[left, right] as const, [right, left] as const].flatMap(([one, other]) => {
    const value = valueOf(other, lookup);
    return typeof value === "string" ? lintValue(one, value, other.at, lookup) : [];
  });
}

function lintPath(test: Test, lookup: Lookup): readonly LintWarning[] {
  const { at } = test.left;
  // A variable that is not known yet may have the beginning of the path, and a fact never has.
  const standIn: Lookup["find"] = (name) => (typeOfFact(name) === "list" ? [] : name.startsWith("envoy.") ? "x" : "/x");
  const path = testedPath(test, { ...lookup, find: (name) => lookup.find(name) ?? standIn(name) });
  if (path === undefined) return [{ message: "A path is a text, and this has a list or a map; use `each`.", at }];
  if (path === "" || /^\/(?!(?:.*\/)?\.\.(?:\/|$))[^*\n]+$/u.test(path)) return [];
  const value = testedPath(test, { ...lookup, find: (name) => lookup.find(name) ?? `{{ ${name} }}` });
  return [{ message: "`exists` takes one path below /, written from the / on, without `..` or `*`.", value, at }];
}

function lintAt(operand: Operand, lookup: Lookup, message: string): LintWarning {
  const value = valueOf(operand, lookup);
  if (operand.type !== "name") return { message, at: operand.at, value };
  return { message, at: operand.at, value: value === undefined ? operand.name : { [operand.name]: value } };
}

/** The type of what the machine knows under this name; undefined for anything else. */
function typeOf(operand: Operand): FactType | undefined {
  if (operand.type !== "name" || !operand.name.startsWith("envoy.")) return undefined;
  return typeOfFact(operand.name) ?? "word";
}

function lintOrder(test: Test, sides: readonly Operand[], lookup: Lookup): readonly LintWarning[] {
  const values = sides.map((one) => valueOf(one, lookup));
  const unordered = sides.find((one, at) => {
    const value = values[at];
    if (value === undefined)
      return one.type === "list" || ["word", "flag", "list", "address"].includes(typeOf(one) ?? "");
    if (typeof value !== "string") return true;
    return value === "" ? one.type === "literal" : !hasOrder(value);
  });
  if (unordered !== undefined) {
    const message = "Only numbers and versions have an order, such as 2048 or 6.1.0, and this is neither.";
    return [lintAt(unordered, lookup, message)];
  }
  const [a, b] = values;
  if (typeof a !== "string" || typeof b !== "string" || isOfVersions(test)) return [];
  if (!hasTwoOrders(a, b)) return [];
  const message =
    `${a} and ${b} have one order as numbers and another as versions. For versions, put the value in the condition ` +
    "in quotes; for numbers, write both with as many digits behind the point.";
  return [{ message, at: test.left.at }];
}

/** Some systems have a word as their release, so only the names of releases that have a number are refused. */
const codenames = /^(?:bullseye|bookworm|trixie|forky|focal|jammy|noble)$/iu;
const nodeNames = ["x64", "arm64", "arm", "ia32", "loong64", "ppc64", "riscv64", "s390x"];

/** Values that people expect of a fact and that it never has, with what it has instead. */
const neverHad: Readonly<Record<string, readonly [isWrong: (text: string) => boolean, truth: string]>> = {
  "envoy.os": [(text) => text !== "linux", "is linux; envoy.system is debian, ubuntu and so on"],
  "envoy.arch": [(text) => !nodeNames.includes(text), "is x64, arm64 and so on; envoy.architecture has Debian's names"],
  "envoy.hostname": [(text) => /[A-Z*\s]/u.test(text), "is one name in small letters; patterns belong in envoys.vgo"],
  "envoy.system": [(text) => /[A-Z]/u.test(text), "is in small letters, such as debian"],
  "envoy.codename": [(text) => /^\d|[A-Z]/u.test(text), "is a word such as bookworm; envoy.release is the number"],
  "envoy.release": [(text) => codenames.test(text), "is a number such as 12; envoy.codename is the word"],
  "envoy.kernel": [
    (text) => /^\d+(?:\.\d+)?$/u.test(text),
    "is whole, such as 6.1.0-30-amd64; compare it with >= and <",
  ],
  "envoy.architecture": [
    (text) => /^(?:x64|x86.64|aarch64|i686|armv7l|ppc64le)$|[A-Z]/u.test(text),
    "has Debian's names, such as amd64 and arm64",
  ],
  "envoy.virtualization": [(text) => /[A-Z]/u.test(text), "is in small letters, such as kvm, or none"],
};

/** Like `neverHad`, but for values that a system could give itself. */
const hardlyHad: typeof neverHad = {
  "envoy.system": [
    (text) => /^(?:red.?hat|alma|amazon|oracle|suse)$/u.test(text),
    "is the ID of /etc/os-release, such as rhel, rocky, almalinux or amzn; envoy.family is redhat for all of these",
  ],
  "envoy.family": [
    (text) => /[A-Z]/u.test(text) || (familyAmong([text]) ?? text) !== text,
    "is debian, redhat, suse and so on, in small letters; envoy.system is the distribution",
  ],
  "envoy.major": [
    (text) => !/^(?:\d*|unknown)$/u.test(text),
    "is a whole number such as 9; envoy.release has the rest",
  ],
};

const forms: Readonly<Partial<Record<FactType, string>>> = {
  word: "is one word",
  version: "is one version",
  number: "is a whole number without a unit",
  flag: "is true or false",
  list: "is a list",
};

/** What is wrong with asking whether `operand` equals `text`, which stands at `at`. */
function lintValue(operand: Operand, text: string, at: number, lookup: Lookup): readonly LintWarning[] {
  if (operand.type !== "name") return [];
  const { name } = operand;
  const isSecond = lookup.edition === 2;
  // A key of a map may have any value.
  const fact = laterFactVariables.includes(name) ? undefined : factOfVariable(name);
  const [isWrong, truth] = (isSecond && name === "envoy.kernel" ? undefined : neverHad[name]) ?? [];
  const ofForm = fact === undefined || text === "" || isFactText(fact, text) ? undefined : forms[facts[fact].type];
  const why = text !== "" && isWrong?.(text) === true ? truth : ofForm;
  if (why !== undefined) return [{ message: `No machine has this value: ${name} ${why}.`, value: text, at }];
  return typeof lookup.find(name) === "string" ? [] : unlikelyValue(name, text, at);
}

function unlikelyValue(name: string, text: string, at: number): readonly LintWarning[] {
  const [isWrong, truth = ""] = hardlyHad[name] ?? [];
  if (isWrong?.(text) !== true) return [];
  return [{ message: `No known system has the value ${text}: ${name} ${truth}.`, at, isDecidable: true }];
}
