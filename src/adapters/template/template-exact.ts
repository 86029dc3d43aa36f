/**
 * The rules of "exact" rendering, the stricter of two ways to render a policy's Liquid templates (RS-39). Liquid
 * silently coerces every value: a text counts as 0, a loop over a number never runs, and `.size` of a map without that
 * key counts its keys. Here each such case either does what was meant or is refused.
 *
 * The older way is called "first". It is used for file resources that were published without the field `notations`, so
 * that they keep their content, and so that agents below protocol level 5 can render them.
 */
import {
  Drop,
  evalToken,
  ForTag,
  toValue,
  toValueSync,
  TypeGuards,
  type Context,
  type Operators,
  type Template,
  type Token,
} from "liquidjs";
import { compareText } from "../../core/kernel/collections.ts";
import { typedValue } from "../../core/policy/variable-value.ts";
import { compute, isNumber, numberFilters, numberOrder, sumOf, wholeNumber } from "./template-numbers.ts";
import { compare, isScalar, isTrue, operatorsBy, VariableContext, type Comparison } from "./template-values.ts";
import { untagged } from "../../core/policy/unknown-facts.ts";

/**
 * The value of `.size` on a map without that key, or on a number. In a condition and before `default` it acts as a
 * missing key. Where it may be meant as a count it is refused, because it would silently become empty.
 */
class MissingSize extends Drop {
  override valueOf(): null {
    return null;
  }
}
const missingSize = new MissingSize();

export function requireSize(value: unknown): void {
  if (value === missingSize)
    throw new Error("this value has no key size; to count its keys or characters, use the filter size");
}

export function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Drop);
}

export class ExactContext extends VariableContext {
  override readProperty(...[owner, key]: Parameters<Context["readProperty"]>): unknown {
    if (owner === missingSize) return undefined;
    const hasNoSize = isMap(owner) ? !Object.hasOwn(owner, "size") : isScalar(owner) && typeof owner !== "string";
    return key === "size" && hasNoSize ? missingSize : super.readProperty(owner, key);
  }
}

/** As `compare`, but what cannot be ordered is refused, and no digit of a long number is lost. */
export function compareExactly(operator: Comparison, left: unknown, right: unknown, ctx: Context): boolean {
  if (isNumber(left)) requireSize(right);
  if (isNumber(right)) requireSize(left);
  const a = withoutQuotes(left);
  const b = withoutQuotes(right);
  const isEmpty = [a, b].some((one) => (toValue(one) ?? "") === "");
  if (operator === "==" || operator === "!=" || isEmpty) return compare(operator, a, b, ctx);
  return compare(operator, numberOrder(a, b) ?? textOrder(a, b), 0, ctx);
}

export const exactOperators: Operators = operatorsBy(compareExactly);

function withoutQuotes(value: unknown): unknown {
  if (value === missingSize) return null;
  if (Array.isArray(value)) return value.map(withoutQuotes);
  return typeof value === "string" ? typedValue(untagged(value)) : value;
}

/**
 * Orders texts alphabetically, but refuses where that would misorder the numbers in them: 8G is not above 16G, nor 512M
 * above 4G.
 */
function textOrder(left: unknown, right: unknown): number {
  if (!isScalar(left) || !isScalar(right)) throw new Error("a list or map has no order; compare its size");
  const a = String(left);
  const b = String(right);
  const order = Math.sign(compareText(a, b));
  // Texts that differ only in their numbers must sort as they would with the numbers padded to one length. Other texts
  // have no order if one is a number, or if both begin with a digit.
  const isSound =
    wordsOf(a) === wordsOf(b)
      ? order === Math.sign(compareText(padded(a), padded(b)))
      : !isNumber(a) && !isNumber(b) && !(/^\d/u.test(a) && /^\d/u.test(b));
  if (isSound) return order;
  throw new Error("these values are not both numbers, and the alphabet would order them wrongly; compare numbers");
}

function wordsOf(text: string): string {
  return text.replace(/\d[\d.]*/gu, "0");
}

function padded(text: string): string {
  return text.replace(/\d+/gu, (digits) => digits.padStart(40, "0"));
}

/** A filter of the library, or our replacement for one. */
export type Apply = (value: unknown, ...args: unknown[]) => unknown;

/** Applies the named filter with exact rendering. `first` is the same filter in the first rendering. */
export function applyExactly(name: string, first: Apply, given: readonly unknown[], ctx: Context): unknown {
  if (name === "default") return first(given[0] === missingSize ? null : given[0], given[1]);
  given.forEach(requireSize);
  const [value, ...args] = given.map((one): unknown => toValue(one));
  const [key] = args;
  const single = (one: unknown): unknown => singleValue(one, name);
  if (numberFilters.includes(name)) return compute(name, single(value), args.map(single), ctx);
  switch (name) {
    case "json":
      return first(value ?? null, isNumber(key) ? Number(key) : key);
    case "size":
      return isScalar(value) ? String(value).length : Object.keys(value ?? {}).length;
    case "first":
    case "last":
      if (isMap(value) || (isScalar(value) && typeof value !== "string")) throw needsList(name);
      return first(value);
    case "map":
      return listOf(value).map((item) => keyOf(item, key, ctx));
    case "where":
    case "reject":
      return listOf(value).filter((item) => {
        const found = keyOf(isMap(item) ? item : null, key, ctx);
        return (args.length < 2 ? isTrue(found) : compareExactly("==", found, args[1], ctx)) === (name === "where");
      });
    case "sum":
      return sumOf(
        listOf(value).flatMap((item) => single(keyOf(item, key, ctx)) ?? []),
        ctx,
      );
    case "join":
      return first(listOf(value).flat(Infinity).map(single), single(key));
    case "sort":
      if (isMap(value)) throw needsList(name);
      return sorted(listOf(value), (item) => keyOf(item, key, ctx));
    case "uniq":
      return unique(listOf(value), (item) => keyOf(item, key, ctx));
    case "reverse":
      if (isMap(value)) throw needsList(name);
      return first(value);
    case "compact":
    case "concat":
      return first(value, ...args);
    case "slice":
      return first(Array.isArray(value) ? value : single(value), ...args.map((one) => wholeNumber(one, name)));
    case "truncate":
      return first(single(value), ...args.map((one, at) => (at === 0 ? wholeNumber(one, name) : single(one))));
    default:
      return first(single(value), ...args.map(single));
  }
}

function needsList(name: string): Error {
  return new Error(`${name} needs a list here`);
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [value ?? []].flat();
}

/** The library would run the items of a list together, and write a map as [object Object]. */
export function singleValue(value: unknown, name: string): unknown {
  // `slice` returns a single item as a list of one.
  if (Array.isArray(value) && value.length <= 1) return singleValue(value[0], name);
  if (typeof value !== "object" || value === null) return value;
  throw new Error(`${name} needs single values, and gets a list or map; use a for loop, or the filter map or join`);
}

/** An item's value at `key`, or the item itself when no key is given. Dots in a key lead into inner maps. */
export function keyOf(item: unknown, key: unknown, ctx: Context): unknown {
  if (!isScalar(key)) return item;
  const path = isMap(item) && Object.hasOwn(item, String(key)) ? [String(key)] : String(key).split(".");
  const found: unknown = toValueSync(ctx._getFromScope(item, path, false));
  return found === missingSize ? undefined : found;
}

/** Numbers by their size, then texts by the alphabet, then the items without the key. */
function sorted(items: readonly unknown[], by: (item: unknown) => unknown): unknown[] {
  const keyed = items.map((item) => {
    const key = by(item) ?? null;
    if (isMap(key)) throw new Error('sort needs the key by which maps are ordered, as in sort: "name"');
    return { item, key, rank: key === null ? 2 : Number(!isNumber(key)) };
  });
  const textOf = (key: unknown): string => [key].flat().join();
  keyed.sort((a, b) => a.rank - b.rank || (numberOrder(a.key, b.key) ?? compareText(textOf(a.key), textOf(b.key))));
  return keyed.map(({ item }) => item);
}

function unique(items: readonly unknown[], by: (item: unknown) => unknown): unknown[] {
  const seen = new Set<unknown>();
  return items.filter((item) => {
    const key = JSON.stringify(withoutQuotes(by(item)));
    const isNew = !seen.has(key);
    seen.add(key);
    return isNew;
  });
}

/**
 * Called before a tag or output is rendered. Refuses ranges, limits and offsets that are no whole numbers, and makes a
 * loop over a single value run once. `ends` are the first and last values of the ranges in the part.
 */
export function prepareExactly(part: Template, ends: readonly Token[], ctx: Context): void {
  const valueOf = (token: Token): unknown => toValueSync(evalToken(token, ctx));
  for (const end of ends) wholeNumber(valueOf(end), "a range");
  if (!(part instanceof ForTag)) return;
  for (const word of ["limit", "offset"]) {
    const token = part.hash.hash[word];
    if (token !== undefined && token.getText() !== "continue") wholeNumber(valueOf(token), word);
  }
  const { collection } = part;
  if (!TypeGuards.isPropertyAccessToken(collection) && !TypeGuards.isNumberToken(collection)) return;
  // The library loops once over a text, but never over a number. It takes a token's `content` for its value, so setting
  // that to a list of one makes the loop run once.
  if (TypeGuards.isPropertyAccessToken(collection)) Reflect.deleteProperty(collection, "content");
  const value = valueOf(collection);
  if (value === false) throw new Error("a loop over false may mean once or never; write [] for no items");
  if (typeof value === "number" || value === true) Object.assign(collection, { content: [value] });
}
