/**
 * Parses amounts as people write them, with their unit: `90s`, `1h30m`, `200ms`; `20%`; `64KiB`. A number without a
 * unit is refused, because a reader might guess another unit than the writer meant. These are plain functions, so that
 * agents can start without loading zod.
 */
import { micros, type Micros } from "../../core/kernel/time.ts";

const unitsUs: Readonly<Record<string, number>> = {
  us: 1,
  ms: 1_000,
  s: 1_000_000,
  m: 60_000_000,
  h: 3_600_000_000,
  d: 86_400_000_000,
};
const durationPart = /(\d+(?:\.\d+)?)(us|ms|s|m|h|d)/g;
/** As a regular expression, for editors. */
export const durationForm = "^(?:\\d+(?:\\.\\d+)?(?:us|ms|s|m|h|d))+$";
const durationPattern = new RegExp(durationForm);

/** No sensible amount is longer than this. */
const amountCharacters = 40;

/** The span, or undefined when the text is none: parts like `1h30m`, each with its unit; whole microseconds. */
export function parseDuration(text: string): Micros | undefined {
  if (text.length > amountCharacters || !durationPattern.test(text)) return undefined;
  let sum = 0;
  for (const [, amount = "", unit = ""] of text.matchAll(durationPart)) sum += Number(amount) * (unitsUs[unit] ?? 0);
  const whole = Math.round(sum);
  return Number.isSafeInteger(whole) && Math.abs(sum - whole) < 1e-6 * Math.max(1, sum) ? micros(whole) : undefined;
}

/** The shortest text that `parseDuration` reads as this span, in falling units: `1h30m`, `200ms`, `0s`. */
export function durationText(span: Micros): string {
  let rest: number = span;
  let text = "";
  for (const unit of ["d", "h", "m", "s", "ms", "us"]) {
    const unitUs = unitsUs[unit] ?? 1;
    const count = Math.floor(rest / unitUs);
    if (count === 0) continue;
    text += `${count}${unit}`;
    rest -= count * unitUs;
  }
  return text === "" ? "0s" : text;
}

/** A fraction of `20%` or `0.5%`: 0.2, 0.005; undefined when the text is no percentage. May be above 1. */
export function parsePercent(text: string): number | undefined {
  if (text.length > amountCharacters) return undefined;
  const amount = /^(\d+(?:\.\d+)?)%$/.exec(text)?.[1];
  return amount === undefined ? undefined : Number(amount) / 100;
}

const sizeUnits: Readonly<Record<string, number>> = {
  B: 1,
  kB: 1_000,
  MB: 1_000_000,
  GB: 1_000_000_000,
  KiB: 1_024,
  MiB: 1_048_576,
  GiB: 1_073_741_824,
};
/** As a regular expression, for editors. */
export const sizeForm = "^\\d+(?:\\.\\d+)?(?:B|kB|MB|GB|KiB|MiB|GiB)$";

/** Bytes of `64KiB`, `1.5MB`, `1200B`; undefined when the text is no size or no whole number of bytes. */
export function parseSize(text: string): number | undefined {
  if (text.length > amountCharacters) return undefined;
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(B|kB|MB|GB|KiB|MiB|GiB)$/.exec(text) ?? [];
  if (amount === undefined || unit === undefined) return undefined;
  const bytes = Number(amount) * (sizeUnits[unit] ?? 1);
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}
