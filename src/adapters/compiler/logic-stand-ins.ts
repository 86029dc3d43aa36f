/**
 * Lets Liquid evaluate a field or variable at the publish although it uses facts, which are not known yet, or secrets,
 * which have to stay recognizable. Each is replaced by a "stand-in": its name between two Unicode noncharacters. Liquid
 * may move a stand-in about like any text, and afterwards it becomes `{{ name }}` again. A test of a fact splits the
 * resource into cases (fact-cases.ts), and a filter that changes a secret makes a new secret.
 */
import { toValue } from "liquidjs";
import { textsOf } from "../../core/kernel/text.ts";
import { ConditionFault, parseCondition, testsIn } from "../../core/policy/conditions/grammar.ts";
import { lookupIn } from "../../core/policy/conditions/selection.ts";
import { typeOfFact } from "../../core/policy/conditions/truth.ts";
import { editionEntry } from "../../core/policy/edition.ts";
import { escapeBraces, fillAll } from "../../core/policy/fill.ts";
import { isMap, listOf, type Apply } from "../template/template-exact.ts";
import type { StandIns } from "../template/template-tests.ts";
import { isScalar, isTrue } from "../template/template-values.ts";
import { lintTest } from "./condition-lint.ts";
import type { FactCases } from "./fact-cases.ts";

const standIns = /\ufdd4([\w.]+)\ufdd5/gu;

export function standIn(name: string): string {
  return `\ufdd4${name}\ufdd5`;
}

/** Turns the stand-ins in a result back into `{{ name }}`, and escapes all other braces. */
export function withPlaceholders(text: string): string {
  return escapeBraces(text).replace(standIns, "{{ $1 }}");
}

function namesWithin(value: unknown): string[] {
  return textsOf(value).flatMap((text) =>
    text.includes("\ufdd4") ? [...text.matchAll(standIns)].map(([, name = ""]) => name) : [],
  );
}

const isFact = (name: string): boolean => name.startsWith("envoy.");
const hasStandIn = (value: unknown): value is string => typeof value === "string" && value.includes("\ufdd4");

/** The filters that only move texts about, or look at them through a test. A stand-in can pass through these. */
const movingFilters =
  "for append prepend default join concat compact map where reject bool ternary keys values combine flatten difference";
/** The filters that only move the items of a list, but look into a text. */
const listMovingFilters = "first last reverse size slice";
/** The filters whose first argument is a key of the items. */
const keyedFilters = ["map", "where", "reject"];
const useTemplate =
  "compare it, look it up in a map, or use the result only in the content of a file with `template: true`";

export interface Secrets {
  readonly valueOf: (name: string) => string;
  /** Keeps what a filter has made of a secret as another one, and gives its name. */
  readonly derive: (from: string, value: string) => string;
}

export class PublishStandIns implements StandIns {
  /** The facts for which a map has had no key in the present case. */
  readonly missed: string[] = [];
  readonly #cases: FactCases;
  readonly #secrets: Secrets;

  constructor(cases: FactCases, secrets: Secrets) {
    this.#cases = cases;
    this.#secrets = secrets;
  }

  test(...[type, left, right]: Parameters<StandIns["test"]>): boolean | undefined {
    if (!hasStandIn(left) && !hasStandIn(right)) return undefined;
    const [name = ""] = namesWithin([left]);
    const isWholeFact = isFact(name) && left === standIn(name);
    if (type === "truth") return isWholeFact ? this.#holds(name) : isTrue(this.#withSecretValues(left));
    if (type === "==" && [left, right].some((one) => (toValue(one) ?? "") === "")) {
      // An empty secret has no stand-in, and only a list among the facts can be empty.
      const list = namesWithin([left, right].filter(hasStandIn)).find((one) => typeOfFact(one) === "list");
      return list !== undefined && [left, right].includes(standIn(list)) && !this.#holds(list);
    }
    if (type !== "contains") return this.#holds(`${operandOf(left)} ${type} ${operandOf(right)}`);
    const test = `${operandOf(right)} in ${operandOf(left)}`;
    if (isWholeFact && typeOfFact(name) === "list") return this.#holds(test);
    throw new Error(`only the machine can search the text of a fact; ${useTemplate}`);
  }

  key(owner: unknown, key: unknown): unknown {
    if (hasStandIn(owner))
      throw new Error("the parts of a fact or secret are known only in a file with `template: true`");
    if (!hasStandIn(key)) return key;
    const fact = operandOf(key);
    if (!isMap(owner)) throw new Error(`${fact} can pick only from a map`);
    // The release 9.4 takes the key 9.4 before the key 9.
    const keys = Object.keys(owner).sort((a, b) => b.split(/[.-]/u).length - a.split(/[.-]/u).length);
    const found = keys.find((one) => one !== "default" && this.#holds(`${fact} == ${operandOf(one)}`));
    if (found === undefined) this.missed.push(fact);
    return found ?? key;
  }

  filter(name: string, apply: Apply, written: readonly unknown[]): unknown {
    const given = keyedFilters.includes(name) ? this.#withKey(written) : written;
    const [value, ...args] = given;
    if (name === "default" && namesWithin(value).some((one) => value === standIn(one) && this.#cases.lacks(one)))
      return args[0];
    const isAmong = (names: string): boolean => names.split(" ").includes(name);
    const isMoved = isAmong(movingFilters) || (isAmong(listMovingFilters) && typeof value === "object");
    const looksAt = name === "sort" || name === "uniq" ? keysOf(value, args[0]) : given;
    const names = isMoved ? [] : namesWithin(looksAt);
    // A fact has no quote and no line break (FA-101), so these filters leave it as it is.
    const isKept = (one: string): boolean =>
      isAmong("quote indent strip") || (isAmong("json yaml") && !["number", "flag"].includes(typeOfFact(one) ?? ""));
    const isList = hasStandIn(value) && namesWithin(value).some((one) => typeOfFact(one) === "list");
    const fact = isList ? namesWithin(value)[0] : names.find((one) => isFact(one) && !isKept(one));
    if (fact !== undefined) throw new Error(`${name} needs ${fact}, which only the machine knows; ${useTemplate}`);
    const secret = names.find((one) => !isFact(one));
    if (secret === undefined) return apply(value, ...args);
    const [open, ...rest] = this.#withSecretValues(given);
    const result = apply(open, ...rest);
    if (result === "") return result;
    if (isScalar(result) && !hasStandIn(result)) return standIn(this.#secrets.derive(secret, String(result)));
    throw new Error(`${name} cannot keep this secret hidden; do this in a file with \`template: true\``);
  }

  #withKey(given: readonly unknown[]): readonly unknown[] {
    const [items, key, ...rest] = given;
    if (!hasStandIn(key)) return given;
    const entries = listOf(items).flatMap((item) => (isMap(item) ? Object.entries(item) : []));
    return [items, this.key(Object.fromEntries(entries), key), ...rest];
  }

  /** The value with its secrets in the place of their stand-ins. */
  #withSecretValues<T>(value: T): T {
    return fillAll(value, (text) =>
      text.replace(standIns, (whole, one: string) => (isFact(one) ? whole : this.#secrets.valueOf(one))),
    );
  }

  #holds(test: string): boolean {
    const parsed = parseCondition(test);
    const lookup = lookupIn({ whenValues: [editionEntry] });
    const [lintWarning] =
      parsed instanceof ConditionFault ? [parsed] : testsIn(parsed).flatMap((one) => lintTest(one, lookup));
    if (lintWarning !== undefined) throw new Error(`it tests ${test}. ${lintWarning.message.slice(0, -1)}`);
    return this.#cases.holds(test);
  }
}

/** What `sort` and `uniq` compare. */
function keysOf(items: unknown, key: unknown): unknown {
  if (!Array.isArray(items) || typeof key !== "string") return items;
  return items.map((item: unknown) => (isMap(item) ? (item[key] ?? item) : item));
}

/** The value in the grammar of conditions. */
function operandOf(value: unknown): string {
  if (!isScalar(value)) throw new Error("a fact is compared with a single value");
  const text = String(value);
  const names = namesWithin(text);
  const [name] = names;
  if (!names.every(isFact)) throw new Error("a test would give this secret away; test a variable beside it");
  if (name !== undefined && text === standIn(name)) return name;
  if (name !== undefined) throw new Error(`only the machine knows this text; test ${name} by itself`);
  if (text.includes('"')) throw new Error("no fact has a quote in it");
  return `"${text}"`;
}
