/** Values of the core as JSON can hold them: bytes become hex. */
import { toHex } from "../../core/kernel/hex.ts";

/** Branded text and numbers are objects to the compiler, so they are taken out first. */
type Plain<T> = T extends string | number
  ? T
  : T extends Uint8Array
    ? string
    : T extends readonly (infer Item)[]
      ? readonly Plain<Item>[]
      : T extends object
        ? { readonly [Key in keyof T]: Plain<T[Key]> }
        : T;

export function plain<T>(value: T): Plain<T> {
  return plainOf(value) as Plain<T>;
}

function plainOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return toHex(value);
  if (Array.isArray(value)) return value.map(plainOf);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plainOf(item)]));
}
