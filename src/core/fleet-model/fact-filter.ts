/**
 * Conditions by which operators select envoys: `release=12`, `system!=debian,ubuntu`, `kernel<6.1.0-30` or
 * `addresses=10.1.*`. A filter is any number of them with blanks between, and all have to hold.
 *
 * A version counts only as far as the condition gives it, so 6.1.0-30-amd64 equals 6.1. A fact that is `unknown` fits
 * `=unknown` and nothing else, so that no order by a filter reaches a machine of which nothing is known.
 */
import { memoizedByText } from "../kernel/collections.ts";
import { done, refused, type Outcome } from "../kernel/refusal.ts";
import { closestWord } from "../kernel/text.ts";
import { compareUpTo, factNames, facts, isFactName, isFactText, unknownFact, type FactName } from "../policy/facts.ts";
import { commonFacts, isCommonFact, ownFact, type PackedFacts } from "./packed-facts.ts";

export const factFilterLimits = { characters: 2_000, conditions: 16 } as const;

const orders = {
  "<": (order: number) => order < 0,
  "<=": (order: number) => order <= 0,
  ">": (order: number) => order > 0,
  ">=": (order: number) => order >= 0,
} as const;
type Operator = "=" | "!=" | keyof typeof orders;

export interface FactCondition {
  readonly fact: FactName;
  readonly operator: Operator;
  /** With `=` any of them may fit, with `!=` none; the other operators have one. */
  readonly values: readonly string[];
}

/** The conditions of a filter, each as it was written. Blanks around an operator or a comma separate nothing. */
export function conditionTexts(filter: string): readonly string[] {
  return filter
    .split(/\s+/u)
    .join(" ")
    .replace(/ ?([!<>=,]+) ?/gu, "$1")
    .split(" ")
    .filter((text) => text !== "");
}

/** The condition for a search text that is an IP address or begins like one, as `10.0.` does; otherwise null. */
export function addressCondition(search: string): string | null {
  const text = search.trim().toLowerCase();
  if (!/^(?:(?:\d{1,3}\.){2,3}\d{0,3}|[\da-f]{1,4}:[\da-f:]{0,35})\*?$/u.test(text)) return null;
  const isWhole = /\*$|^(?:\d+\.){3}\d|::.*[^:]$|^(?:\w+:){7}\w/u.test(text);
  return `addresses=${text}${isWhole ? "" : "*"}`;
}

/** The pattern for a search text, which matches anywhere in a name unless it has wildcards. */
export function searchPattern(search: string): string {
  const text = search.trim().toLowerCase();
  return text === "" || /[*?]/u.test(text) ? text : `*${text}*`;
}

/** The condition that seeks a search text in the machines' own hostnames; null if none can match it. */
export function nodenameCondition(search: string): string | null {
  const pattern = searchPattern(search);
  return isValueOf("nodename", pattern) ? `nodename=${pattern}` : null;
}

/** Several `=` for a fact that has one value add up, as the words of other filters do; together they could never hold. */
export function parseFactFilter(filter: string): Outcome<readonly FactCondition[]> {
  const texts = conditionTexts(filter);
  if (texts.length === 0 || texts.length > factFilterLimits.conditions || filter.length > factFilterLimits.characters) {
    const { conditions, characters } = factFilterLimits;
    return invalid(`A filter has 1 to ${conditions} conditions on facts, in at most ${characters} characters.`, filter);
  }
  const conditions: FactCondition[] = [];
  for (const text of texts) {
    const parsed = parseCondition(text);
    if (!parsed.ok) return parsed;
    const { fact, operator, values } = parsed.value;
    const addsUp = operator === "=" && facts[fact].type !== "list";
    const at = addsUp ? conditions.findIndex((one) => one.fact === fact && one.operator === operator) : -1;
    if (at < 0) conditions.push(parsed.value);
    else conditions[at] = { fact, operator, values: [...(conditions[at]?.values ?? []), ...values] };
  }
  return done(conditions);
}

function parseCondition(text: string): Outcome<FactCondition> {
  const [, fact, sign, rest = ""] = /^(?:envoy\.)?(\w+)(==?|!=|[<>]=?)(.+)$/u.exec(text) ?? [];
  if (fact === undefined)
    return invalid(
      "A condition is a fact, one of = != < <= > >=, and a value. A shell needs quotes for < and >.",
      text,
    );
  if (!isFactName(fact)) {
    const closest = closestWord(fact, factNames) ?? factNames.find((name) => name.startsWith(fact));
    return invalid(
      `There is no such fact; the facts are ${factNames.join(", ")}.`,
      fact,
      closest && `write ${closest}`,
    );
  }
  const operator = (sign === "==" ? "=" : sign) as Operator;
  const values = rest.split(",");
  const { type } = facts[fact];
  if (operator === "=" || operator === "!=") {
    const wrong = values.find((value) => !isValueOf(fact, value));
    return wrong === undefined
      ? done({ fact, operator, values })
      : invalid(`No machine has this ${fact}.`, wrong, examples[type]);
  }
  if (type !== "version" && type !== "number") return invalid(`The fact ${fact} has no order.`, text, "use = or !=");
  if (/^\d/u.test(rest) && isFactText(fact, rest)) return done({ fact, operator, values });
  return invalid(`The fact ${fact} is compared with one ${type}.`, rest, examples[type]);
}

const examples = {
  word: "write a word of letters, digits and . _ + -, which may end in *",
  version: "write a version, such as 12 or 6.1.0-30",
  number: "write a whole number without a unit",
  flag: "write true or false",
  list: "write an address, or its beginning as in 10.1.*",
  address: "write an address, or its beginning as in 10.1.*",
} as const;

function isValueOf(fact: FactName, value: string): boolean {
  const { type } = facts[fact];
  if (value === unknownFact) return true;
  if (type === "number" || type === "flag") return isFactText(fact, value);
  if (fact === "nodename" && /^\*[\w.+-]+\*?$/u.test(value)) return true;
  return value !== "" && isFactText(fact, value.toLowerCase().replace(/\*$/u, "00"));
}

function invalid(
  message: string,
  value: string,
  next = "write it as in release=12 or 'kernel<6.1.0-30'",
): Outcome<never> {
  return refused({ code: "FACT_FILTER_INVALID", message, value: value.slice(0, 200), next });
}

/** A filter in two tests. The first is of the common facts, and is all there is unless the filter names others. */
export interface FactTest {
  readonly fitsCommon: (common: string) => boolean;
  readonly fits: (given: PackedFacts) => boolean;
  /** Only if the filter names others. It takes the addresses of many machines in one text; false if none can fit. */
  readonly mayFitAmong?: (addresses: () => string) => boolean;
}

/** The test for a filter that `parseFactFilter` accepts. It judges each common text once. */
export const factTestOf = memoizedByText(8, (filter): FactTest => {
  const parsed = parseFactFilter(filter);
  if (!parsed.ok) return { fitsCommon: () => false, fits: () => false };
  const ofOwn = parsed.value.flatMap((condition) =>
    isCommonFact(condition.fact) ? [] : { fact: condition.fact, test: testOf(condition) },
  );
  const ofCommon = parsed.value.flatMap((condition) =>
    isCommonFact(condition.fact) ? { at: commonFacts.indexOf(condition.fact), test: testOf(condition) } : [],
  );
  const fitsCommon = memoizedByText(65_536, (common) => {
    const words = common.split(" ");
    return ofCommon.every(({ at, test }) => test(words[at] ?? unknownFact));
  });
  if (ofOwn.length === 0) return { fitsCommon, fits: ({ common }) => fitsCommon(common) };
  const sought = parsed.value.filter(({ fact, operator }) => fact === "addresses" && operator === "=");
  return {
    fitsCommon,
    fits: (given) => ofOwn.every(({ fact, test }) => test(ownFact(given, fact))) && fitsCommon(given.common),
    mayFitAmong: (all) =>
      sought.every(({ values }) => values.some((value) => all().includes(value.toLowerCase().replace(/\*$/u, "")))),
  };
});

function testOf({ fact, operator, values }: FactCondition): (text: string) => boolean {
  const { type } = facts[fact];
  if (operator !== "=" && operator !== "!=") {
    const [bound = ""] = values;
    return (text) => /^\d/u.test(text) && orders[operator](compareUpTo(text, bound));
  }
  const tests = values.map((given): ((text: string) => boolean) => {
    const value = given.toLowerCase();
    if (value.length > 1 && value.startsWith("*")) {
      const part = value.replaceAll("*", "");
      return value.endsWith("*")
        ? (text) => text.toLowerCase().includes(part)
        : (text) => text.toLowerCase().endsWith(part);
    }
    const start = value.endsWith("*") ? value.slice(0, -1) : null;
    const fits = (word: string): boolean => (start === null ? word === value : word.startsWith(start));
    if (type === "list") return (text) => text.includes(start ?? value) && text.split(" ").some(fits);
    if (type === "version" && start === null) return (text) => compareUpTo(text.toLowerCase(), value) === 0;
    return (text) => fits(text.toLowerCase());
  });
  const isWanted = operator === "=";
  const takesUnknown = isWanted && values.includes(unknownFact);
  return (text) => (text === unknownFact ? takesUnknown : tests.some((test) => test(text)) === isWanted);
}
