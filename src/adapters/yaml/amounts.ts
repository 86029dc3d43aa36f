/** Amounts as zod types: their text in, the number out, within bounds, and refused in a sentence. */
import { z } from "zod";
import type { Micros } from "../../core/kernel/time.ts";
import { durationForm, parseDuration, parsePercent, parseSize, sizeForm } from "./units.ts";

/** Bounds of a duration, as one would write them. */
export interface DurationBounds {
  readonly min?: string;
  readonly max?: string;
}

/** A zod type: duration text in, `Micros` out, within the bounds (both included). */
export function duration(bounds: DurationBounds = {}): z.ZodType<Micros, string> {
  const least = bounds.min === undefined ? 0 : (parseDuration(bounds.min) ?? 0);
  const most = bounds.max === undefined ? Number.MAX_SAFE_INTEGER : (parseDuration(bounds.max) ?? 0);
  const allowed = rangeText(bounds.min, bounds.max, "a number with a unit, such as 30s, 5m, 24h or 200ms");
  return amount(
    durationForm,
    "A duration is a number with its unit (us, ms, s, m, h, d), such as 30s.",
    allowed,
    parseDuration,
    (span) => (span < least ? "This duration is too short." : span > most ? "This duration is too long." : undefined),
  );
}

/** A zod type: `20%` in, 0.2 out, from 0% to 100%. */
export function percent(): z.ZodType<number, string> {
  return amount(
    "^\\d+(?:\\.\\d+)?%$",
    "A share is a number followed by %, such as 20%.",
    "0% to 100%, such as 20% or 0.5%",
    parsePercent,
    (share) => (share > 1 ? "A share is at most 100%." : undefined),
  );
}

/** A zod type: `64KiB` in, bytes out, within the bounds in bytes. */
export function size(
  bounds: { readonly minBytes?: number; readonly maxBytes?: number } = {},
): z.ZodType<number, string> {
  const { minBytes = 0, maxBytes = Number.MAX_SAFE_INTEGER } = bounds;
  const min = minBytes === 0 ? undefined : `${minBytes}B`;
  const max = bounds.maxBytes === undefined ? undefined : `${maxBytes}B`;
  return amount(
    sizeForm,
    "A size is a number with its unit (B, kB, MB, GB, KiB, MiB, GiB), such as 64KiB.",
    rangeText(min, max, "a number with a unit, such as 64KiB or 1MB"),
    parseSize,
    (bytes) =>
      bytes < minBytes ? "This size is too small." : bytes > maxBytes ? "This size is too large." : undefined,
  );
}

/**
 * A zod type for text that `parse` understands and `wrong` has no complaint about. Editors get `pattern` through the
 * JSON Schema, and people get `message`.
 */
function amount<T>(
  pattern: string,
  message: string,
  allowed: string,
  parse: (text: string) => T | undefined,
  wrong: (value: T) => string | undefined,
): z.ZodType<T, string> {
  const missing = `This key is missing. ${message}`;
  const kind = z.string({ error: (issue) => (issue.input === undefined ? missing : message) });
  return kind.meta({ pattern, description: `Allowed: ${allowed}.` }).transform((text, context) => {
    const value = parse(text);
    const why = value === undefined ? message : wrong(value);
    if (value !== undefined && why === undefined) return value;
    context.addIssue({ code: "custom", message: why ?? message, params: { allowed } });
    return z.NEVER;
  });
}

function rangeText(min: string | undefined, max: string | undefined, otherwise: string): string {
  if (min !== undefined && max !== undefined) return `${min} to ${max}`;
  if (min !== undefined) return `${min} or more`;
  return max === undefined ? otherwise : `up to ${max}`;
}
