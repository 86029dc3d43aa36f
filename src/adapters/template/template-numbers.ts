/**
 * The number filters of exact templates. They compute with fractions of whole numbers, as on paper: in binary
 * 100 times 0.29 is below 29, and whole numbers beyond 2^53 lose their last digits.
 */
import type { Context } from "liquidjs";
import { typedValue } from "../../core/policy/variable-value.ts";

/** Numerator (`above`) and denominator (`below`) in lowest terms; the denominator is positive. */
interface Fraction {
  readonly above: bigint;
  readonly below: bigint;
}

/** A result is written exactly if it has at most this many digits, and is otherwise rounded to `roundedDigits`. */
const wholeDigits = 17;
const roundedDigits = 15;
/** Without a bound a loop that multiplies would make numbers of millions of digits. */
const digitsMax = 100;
const largest = 10n ** BigInt(digitsMax);

const zero = fraction(0n);

function fraction(above: bigint, below: bigint = 1n): Fraction {
  let divisor = magnitude(above);
  let rest = magnitude(below);
  while (rest > 0n) [divisor, rest] = [rest, divisor % rest];
  if (below < 0n) divisor = -divisor;
  return { above: above / divisor, below: below / divisor };
}

function magnitude(whole: bigint): bigint {
  return whole < 0n ? -whole : whole;
}

function shifted({ above, below }: Fraction, places: number): Fraction {
  const power = 10n ** BigInt(Math.abs(places));
  return places < 0 ? fraction(above, below * power) : fraction(above * power, below);
}

/** Null when the value is no number. Blanks around a number are ignored, since `capture` often leaves some. */
function fractionOf(value: unknown): Fraction | null {
  const text = typeof value === "string" || typeof value === "number" ? String(value).trim() : "";
  if (/^0(?:x[\da-f]+|o[0-7]+|b[01]+)$/iu.test(text)) return fraction(BigInt(text));
  const [, sign, whole = "", part = "", power = "0"] =
    /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,3}))?$/iu.exec(text) ?? [];
  if (whole + part === "") return null;
  return shifted(fraction(BigInt(`${sign}${whole}${part}`)), Number(power) - part.length);
}

function plus(a: Fraction, b: Fraction): Fraction {
  return fraction(a.above * b.below + b.above * a.below, a.below * b.below);
}

function negated({ above, below }: Fraction): Fraction {
  return { above: -above, below };
}

function minus(a: Fraction, b: Fraction): Fraction {
  return plus(a, negated(b));
}

function times(a: Fraction, b: Fraction): Fraction {
  return fraction(a.above * b.above, a.below * b.below);
}

function divided(a: Fraction, b: Fraction): Fraction {
  if (b.above === 0n) throw new Error("a division by 0 gives no number");
  return fraction(a.above * b.below, a.below * b.above);
}

function floor({ above, below }: Fraction): Fraction {
  return fraction(above / below - (above % below < 0n ? 1n : 0n));
}

/** Halves go away from 0. */
function rounded(value: Fraction, places: number): Fraction {
  if (value.above < 0n) return negated(rounded(negated(value), places));
  return shifted(floor(plus(shifted(value, places), fraction(1n, 2n))), -places);
}

function signOf(a: Fraction, b: Fraction): number {
  return Math.sign(Number(minus(a, b).above));
}

/** -1, 0 or 1; null unless both are numbers. */
export function numberOrder(left: unknown, right: unknown): number | null {
  if (typeof left === "number" && typeof right === "number") return Math.sign(left - right);
  const a = fractionOf(left);
  const b = fractionOf(right);
  return a === null || b === null ? null : signOf(a, b);
}

export function isNumber(value: unknown): boolean {
  return fractionOf(value) !== null;
}

/** `what` begins the sentence of the refusal. */
export function wholeNumber(value: unknown, what: string): number {
  const given = fractionOf(value);
  if (given?.below !== 1n) throw new Error(`${what} needs a whole number here`);
  return Number(given.above);
}

/** Writes the number without an exponent, because few programs would read one. */
function decimalText(value: Fraction): string {
  if (value.above < 0n) return `-${decimalText(negated(value))}`;
  // `before` is the number of digits before the point; `guess` is that or one less.
  const guess = String(value.above).length - String(value.below).length;
  const before = signOf(value, shifted(fraction(1n), guess)) < 0 ? guess : guess + 1;
  const ends = shifted(value, wholeDigits - before).below === 1n;
  // At least one decimal place is kept, or `floor` of the written number could be too high.
  const places = Math.max(1, (ends ? wholeDigits : roundedDigits) - before);
  const digits = String(shifted(rounded(value, places), places).above).padStart(places + 1, "0");
  return `${digits.slice(0, -places)}.${digits.slice(-places)}`.replace(/\.?0*$/u, "");
}

/** The exact values behind the rounded results of one rendering, so that a third times 3 is 1. */
function unroundedIn(ctx: Context): Map<unknown, Fraction> {
  return ctx.getRegister("unrounded", new Map<unknown, Fraction>());
}

/** The refusal does not quote the value, which may be a secret. */
function operand(value: unknown, name: string, ctx: Context): Fraction {
  const given = unroundedIn(ctx).get(value) ?? fractionOf(value);
  if (given !== null) return given;
  if ((value ?? "") === "") throw new Error(`${name} needs a number, and gets an empty or missing value; use default`);
  throw new Error(`${name} needs a number, and gets something else; keep a unit such as G outside of the value`);
}

function result(value: Fraction, name: string, ctx: Context): unknown {
  const size = magnitude(value.above);
  if (size >= largest * value.below || (size > 0n && size * largest < value.below))
    throw new Error(`${name} makes a number of more than ${digitsMax} digits`);
  const text = decimalText(value);
  const written = typedValue(text);
  if (text.includes(".") && value.below < largest && numberIsRounded(text, value)) unroundedIn(ctx).set(written, value);
  return written;
}

/**
 * Whether `text` is a long, rounded form of `value`. Short texts are excluded, because the template may also contain
 * the literal 0.5, which must not be taken for some earlier result that was rounded to 0.5.
 */
function numberIsRounded(text: string, value: Fraction): boolean {
  return text.length > roundedDigits - 3 && signOf(fractionOf(text) ?? zero, value) !== 0;
}

type Operation = (value: Fraction, other: () => Fraction, args: readonly unknown[]) => Fraction;

const operations: Readonly<Record<string, Operation>> = {
  abs: (value) => (value.above < 0n ? negated(value) : value),
  at_least: (value, other) => (signOf(value, other()) < 0 ? other() : value),
  at_most: (value, other) => (signOf(value, other()) > 0 ? other() : value),
  ceil: (value) => negated(floor(negated(value))),
  // As in the library, a second argument of `true` asks for a whole number.
  divided_by: (value, other, [, isWhole]) =>
    isWhole === true ? floor(divided(value, other())) : divided(value, other()),
  floor,
  minus: (value, other) => minus(value, other()),
  modulo: (value, other) => minus(value, times(other(), floor(divided(value, other())))),
  plus: (value, other) => plus(value, other()),
  round: (value, _other, [places = 0]) =>
    rounded(value, Math.max(-digitsMax, Math.min(digitsMax, wholeNumber(places, "round")))),
  times: (value, other) => times(value, other()),
};

export const numberFilters: readonly string[] = Object.keys(operations);

/** Applies one of `numberFilters`. The result is a text where a number of JavaScript would not hold its digits. */
export function compute(name: string, value: unknown, args: readonly unknown[], ctx: Context): unknown {
  const given = operand(value, name, ctx);
  return result(operations[name]?.(given, () => operand(args[0], name, ctx), args) ?? given, name, ctx);
}

export function sumOf(items: readonly unknown[], ctx: Context): unknown {
  return result(items.map((item) => operand(item, "sum", ctx)).reduce(plus, zero), "sum", ctx);
}
