/** Field types that steps, faults and expectations share. */
import { z } from "zod";
import { duration, percent } from "../../src/adapters/yaml/amounts.ts";
import { parseDuration } from "../../src/adapters/yaml/units.ts";
import type { Micros } from "../../src/core/kernel/time.ts";

/** The name of a bolt, an invite, an image or a step. */
export const name = (about: string): z.ZodString =>
  z
    .string()
    .regex(/^[a-z0-9][a-z0-9_-]{0,62}$/u, "A name has 1 to 63 of a-z, 0-9, _ and -, and begins with a letter or digit.")
    .describe(about);

/** One name or a list of them, as a list. */
export const names = (about: string): z.ZodType<string[], string | string[]> =>
  z
    .union([name("one"), z.array(name("one")).min(1).max(1_000)])
    .transform((given) => [given].flat())
    .describe(about);

export const groups = z
  .array(z.array(name("a bolt")).min(1))
  .min(2)
  .max(100)
  .describe("Bolts that still reach each other, group by group; a bolt in no group reaches all.");

export const syncMode = z.enum(["none", "one"]).describe("With one, a write is acknowledged once the standby has it.");

/** A moment of simulated time. */
export const moment = duration({ max: "3650d" });

/** A length of time. */
export const span = (min = "0s", max = "3650d"): z.ZodType<Micros, string> => duration({ min, max });

export interface Range {
  readonly min: Micros;
  readonly max: Micros;
}

const rangeForm = "A range is two durations, the shorter first, such as 1ms..20ms, or one.";

/** `200us..2ms`, or one duration for both ends. */
export const range: z.ZodType<Range, string> = z.string({ error: rangeForm }).transform((text, context) => {
  const [first = "", last = first, ...more] = text.split("..");
  const min = parseDuration(first);
  const max = parseDuration(last);
  if (min !== undefined && max !== undefined && min <= max && more.length === 0) return { min, max };
  context.addIssue({ code: "custom", message: rangeForm });
  return z.NEVER;
});

/** A share as chances in a million. */
export const perMillion: z.ZodType<number, string> = percent().transform((share) => Math.round(share * 1_000_000));

const signedForm = "This is a duration with its unit, such as 1h, with - in front to go back.";

/** A duration with a sign: `1h`, `-2d`. */
export const signedSpan: z.ZodType<number, string> = z.string({ error: signedForm }).transform((text, context) => {
  const isBack = text.startsWith("-");
  const parsed = parseDuration(isBack ? text.slice(1) : text);
  if (parsed !== undefined) return isBack ? 0 - parsed : parsed;
  context.addIssue({ code: "custom", message: signedForm });
  return z.NEVER;
});
