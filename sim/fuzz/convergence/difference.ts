/** Finds the first place at which two values differ, and says it in words. */
import type { Difference } from "../../../src/core/driver/replay.ts";

const valueCharacters = 1_000;

/** Null if they are deeply equal. With `isOrdered` the order of maps counts too: it reaches lists and digests. */
export function difference(left: unknown, right: unknown, isOrdered = true): Difference | null {
  if (left === right) return null;
  if (!isContainer(left) || !isContainer(right)) return { path: "", left, right };
  if (left instanceof Set && right instanceof Set) return difference([...left], [...right]);
  if (left instanceof Map && right instanceof Map) {
    const keys: unknown[] = [...left.keys()];
    for (const key of keys.concat([...right.keys()].filter((one) => !left.has(one)))) {
      const found = difference(left.get(key), right.get(key), isOrdered);
      if (found !== null) return below(`[${String(key)}]`, found);
    }
    return isOrdered ? below(".keys", difference(keys, [...right.keys()])) : null;
  }
  if (isList(left) && isList(right)) {
    for (let at = 0; at < Math.max(left.length, right.length); at++) {
      const found = difference(left[at], right[at], isOrdered);
      if (found !== null) return below(`[${at}]`, found);
    }
    return null;
  }
  for (const key of Object.keys(left)) {
    const found = difference(left[key], right[key], isOrdered);
    if (found !== null) return below(`.${key}`, found);
  }
  const lacked = Object.keys(right).find((key) => left[key] === undefined && right[key] !== undefined);
  return lacked === undefined ? null : { path: `.${lacked}`, left: undefined, right: right[lacked] };
}

/** For example `view.counts(ID) is true, and should be false`. The right value is the expected one. */
export function differenceText(what: string, { path, left, right }: Difference): string {
  return `${what}${path} is ${valueText(left)}, and should be ${valueText(right)}`;
}

function valueText(value: unknown): string {
  if (value === undefined) return "absent";
  const brief = (_key: string, part: unknown): unknown => {
    if (!isContainer(part) || !isContainer(part["message"])) return part;
    return part["message"]["id"] ?? part["message"];
  };
  return JSON.stringify(value, brief).replaceAll('"', "").slice(0, valueCharacters);
}

function below(step: string, found: Difference | null): Difference | null {
  return found && { ...found, path: step + found.path };
}

function isContainer(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

function isList(value: unknown): value is ArrayLike<unknown> {
  return Array.isArray(value) || value instanceof Uint8Array;
}
