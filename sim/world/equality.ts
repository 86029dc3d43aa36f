/** Compares data by content: objects, arrays, bytes, maps, and sets of primitives. */
import { equalBytes } from "../../src/core/kernel/bytes.ts";

export function areEqual(a: unknown, b: unknown): boolean {
  return differenceOf(a, b, false) === null;
}

/**
 * The path of a field of `older` that `newer` lacks or has with another value, such as `.rows.0.name`; else null. A row
 * whose kind the older release does not know may have any body in the newer one (RO-5).
 */
export function fieldNotKept(older: unknown, newer: unknown): string | null {
  return differenceOf(older, newer, true);
}

function differenceOf(a: unknown, b: unknown, mayGainFields: boolean): string | null {
  if (Object.is(a, b)) return null;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return "";
  if (a instanceof Uint8Array || b instanceof Uint8Array)
    return a instanceof Uint8Array && b instanceof Uint8Array && equalBytes(a, b) ? null : "";
  if (mayGainFields && "why" in a && a.why === "a kind this version does not know") return null;
  const kind = kindOf(a);
  if (kind !== kindOf(b)) return "";
  const keys = keysOf(a);
  if (!(mayGainFields && kind === "object") && keys.length !== keysOf(b).length) return "";
  for (const key of keys) {
    const value = valueOf(a, key);
    if (value === undefined && !mayGainFields && !keysOf(b).includes(key)) return "";
    const below = differenceOf(value, valueOf(b, key), mayGainFields);
    if (below !== null) return `.${String(key)}${below}`;
  }
  return null;
}

function kindOf(value: object): "array" | "map" | "set" | "object" {
  if (Array.isArray(value)) return "array";
  return value instanceof Map ? "map" : value instanceof Set ? "set" : "object";
}

function keysOf(value: object): readonly unknown[] {
  return value instanceof Map || value instanceof Set ? Array.from<unknown>(value.keys()) : Object.keys(value);
}

function valueOf(holder: object, key: unknown): unknown {
  if (holder instanceof Map) return holder.get(key);
  return holder instanceof Set ? holder.has(key) : (holder as Record<string, unknown>)[key as string];
}
