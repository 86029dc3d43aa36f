/** The bounds that a scenario can put on its figures, such as `{figure: heal, at_most: 2s}`, and their verdicts. */
import { z } from "zod";
import { durationText, parseDuration, parseSize } from "../../src/adapters/yaml/units.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import type { Figures } from "./figures.ts";
import { figureNames, figureTable, figureText, type FigureKind, type FigureName, type FigureUnit } from "./table.ts";
import { causeText } from "./text.ts";

/** `at_most` is in the unit of the figure. */
export interface Bound {
  readonly figure: FigureName;
  readonly at_most: number;
  readonly despite_faults?: boolean | undefined;
}

/** How a limit is written in each unit. */
export const limitForms: Record<FigureUnit, string> = {
  ms: "a duration, such as 2s",
  count: "a number, such as 0",
  "1/s": "a number, such as 1.5",
  "B/s": "a size, such as 2kB",
};

export const boundFields = {
  figure: z.enum(figureNames).describe("A figure of the whole run."),
  at_most: z
    .union([z.string(), z.number().min(0)])
    .describe("Its largest allowed value: a duration for a time, a size for bytes in a second, and else a number."),
};

/** Puts the limit into the unit of its figure. */
export function withLimit<Given extends z.infer<z.ZodObject<typeof boundFields>>>(
  given: Given,
  context: z.RefinementCtx,
): Omit<Given, "at_most"> & Bound {
  const { unit } = figureTable[given.figure];
  const limit = limitOf(given.at_most, unit);
  if (limit !== undefined) return { ...given, at_most: limit };
  context.addIssue({
    code: "custom",
    path: ["at_most"],
    message: `A bound on ${given.figure} is ${limitForms[unit]}.`,
  });
  return z.NEVER;
}

function limitOf(given: string | number, unit: FigureUnit): number | undefined {
  if (typeof given === "number") return unit === "ms" ? undefined : given;
  // Figures are printed as `700 ms` and `2 kB/s`, and may be copied so.
  const text = given.replace(" ", "");
  if (unit === "B/s") return parseSize(text.replace(/\/s$/u, ""));
  if (unit !== "ms") return unit === "1/s" && /^\d+(?:\.\d+)?\/s$/u.test(text) ? Number.parseFloat(text) : undefined;
  const us = parseDuration(text);
  return us === undefined ? undefined : us / 1_000;
}

/** Says what was expected and what happened; null if the figures keep the bound. */
export function breachOf({ figure, at_most: limit, despite_faults }: Bound, figures: Figures): string | null {
  const { unit, read, of }: FigureKind = figureTable[figure];
  const value = read(figures);
  if (typeof value === "number" && value <= limit) return null;
  // An added fault may take away what was to be measured.
  if (value === null && despite_faults === true) return null;
  const expected = `expected ${figure} to be at most ${unit === "ms" ? durationText(ofMs(limit)) : limit + (unit === "B/s" ? " B/s" : "")}`;
  const hint = of === "write_spread" ? "; a write counts only if its bolt can reach another" : "";
  if (value === null) return `${expected}, but the run gave nothing to measure, so the bound proves nothing${hint}`;
  const worst = of === undefined ? undefined : figures[of]?.slowest[0];
  const example = worst === undefined ? "" : `; the slowest: ${causeText(worst)}`;
  if (value === "never") return `${expected}, but the run ended first${example}`;
  // Rounded, a value just beyond its limit would look like the limit itself.
  const shown = figureText(value, unit) === figureText(limit, unit) ? `${value} ${unit}` : figureText(value, unit);
  return `${expected}, but it was ${shown}${example}`;
}
