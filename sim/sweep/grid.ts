/** The grid of a sweep: each `--set` is an axis, and each combination of their values is a point. */
import { z } from "zod";
import { required } from "../../src/core/kernel/assert.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { sidesOf } from "../scenario/overrides.ts";

export const pointsMax = 1_000;
/** The figures of all runs are kept, because a median cannot be added up from parts. */
export const runsMax = 100_000;

export const axisSchema = z.object({ name: z.string(), values: z.array(z.string()).min(1) });
export type Axis = z.infer<typeof axisSchema>;

/** Several files are the values of the first axis, which has this name. */
export const fileAxis = "file";

/** The axes of `NAME=VALUE,VALUE,...`, unless they make too large a grid with so many seeds. */
export function gridOf(given: readonly string[], seeds: number, files: readonly string[] = []): Axis[] | Refusal {
  const axes: Axis[] = files.length > 1 ? [{ name: fileAxis, values: [...files] }] : [];
  for (const text of given) {
    const [name, list] = required(sidesOf(text), "an override has a name and a value");
    const axis = axisOf(name, list);
    if ("code" in axis) return axis;
    axes.push(axis);
  }
  const points = pointCount(axes);
  if (points > pointsMax) return tooLarge(`${points} points, and may have ${pointsMax}`, "give fewer values");
  if (points * seeds <= runsMax) return axes;
  const next = `give fewer values, or at most ${Math.floor(runsMax / points)} seeds`;
  return tooLarge(`${points * seeds} runs, and may have ${runsMax}`, next);
}

function tooLarge(size: string, next: string): Refusal {
  return { code: "SWEEP_LARGE", message: `This sweep has ${size}.`, next };
}

function axisOf(name: string, list: string): Axis | Refusal {
  const invalid = (message: string, next: string): Refusal => ({ code: "SETTING_INVALID", message, next });
  if (name === "seed") return invalid("The seeds of a sweep are not a setting.", "write --seeds A..B");
  if (name === fileAxis) return invalid("The files of a sweep are not a setting.", "name them after vigosim sweep");
  const values: string[] = [];
  for (const item of itemsOf(list)) {
    const [first, last] = /^(\d+)\.\.(\d+)$/u.exec(item)?.slice(1).map(Number) ?? [];
    if (first === undefined || last === undefined) values.push(item);
    else if (last < first) return invalid(`The range ${item} of ${name} is empty.`, `write ${last}..${first}`);
    else if (last - first >= pointsMax)
      return tooLarge(`${last - first + 1} values of ${name}, and may have ${pointsMax} points`, "give fewer values");
    else values.push(...Array.from({ length: last - first + 1 }, (_, at) => String(first + at)));
  }
  if (values.length === 0) return invalid(`There is no value for ${name}.`, `write ${name}=VALUE,VALUE`);
  return { name, values: [...new Set(withUnit(values))] };
}

/** Splits at the commas that are in no bracket and no quoted text. */
function itemsOf(list: string): string[] {
  const items = [""];
  let depth = 0;
  for (const [piece] of list.matchAll(/"(?:[^"\\]|\\.)*"|(?<!\w)'[^']*'|./gsu)) {
    if (piece === "[" || piece === "{") depth++;
    if (piece === "]" || piece === "}") depth--;
    if (piece === "," && depth === 0) items.push("");
    else items[items.length - 1] += piece;
  }
  return items.map((item) => item.trim()).filter((item) => item !== "");
}

/** In `0,5,20%` the one unit that is given counts for all. */
function withUnit(values: readonly string[]): string[] {
  const units = values.map((value) => /^\d+(?:\.\d+)?([A-Za-z%/]*)$/u.exec(value)?.[1]);
  const [unit, ...others] = new Set(units.filter((one) => one !== ""));
  return values.map((value, at) => (units[at] === "" && others.length === 0 ? `${value}${unit ?? ""}` : value));
}

export function pointCount(axes: readonly Axis[]): number {
  return axes.reduce((count, { values }) => count * values.length, 1);
}

/** The name and value of each setting at a point. Points are counted from 0, and the last axis changes fastest. */
export function settingsAt(axes: readonly Axis[], point: number): (readonly [string, string])[] {
  return axes.map(({ name, values }, at) => {
    const value = values[Math.floor(point / pointCount(axes.slice(at + 1))) % values.length];
    return [name, required(value, "an axis has values")];
  });
}

/** The same, as `vigosim run --set` takes them. */
export function overridesAt(axes: readonly Axis[], point: number): string[] {
  return settingsAt(axes, point).flatMap((sides) => (sides[0] === fileAxis ? [] : sides.join("=")));
}

export function filesOf({ file, axes }: { readonly file: string; readonly axes: readonly Axis[] }): readonly string[] {
  return axes.find(({ name }) => name === fileAxis)?.values ?? [file];
}

export function fileAt(
  { file, axes }: { readonly file: string; readonly axes: readonly Axis[] },
  point: number,
): string {
  return new Map(settingsAt(axes, point)).get(fileAxis) ?? file;
}
