/**
 * The fields of resource kinds. The function that declares a field says what happens when YAML leaves its key out:
 *
 *   required       the resource is refused
 *   withDefault    the field has its default
 *   optional       the resource has no such field
 *   optIn          the same, and also for `false`; else the field is `true`
 *   orNull         the field is null     (the first release had this for `optional`)
 *   orEmpty        the field is ""       (the first release had this for `optional`)
 *   computed       YAML has no such key: a publish sets the field
 *
 * A field that is added to a released kind has to be `optional`, `optIn` or `computed`: older policies lack it.
 */
import { nullable, type Codec } from "../fields.ts";
import type { AnyCodec } from "../later-fields.ts";
import { flag, type Form, type TextTest, type Value } from "./value.ts";

export interface FieldOptions {
  /** The description that editors show. */
  readonly about?: string;
  /** Its key in YAML. By default `refreshOnly` is `refresh_only`, and `path` or `name` has the name of the kind. */
  readonly key?: string;
  /** Its number in the encoding: from 1, and never used again in its kind. Only `positional` fields need none. */
  readonly number?: number;
  /** The `softwareLevel` that introduced it, if that is higher than the level of its kind. */
  readonly level?: number;
  /**
   * How two declarations of one resource combine. By default one may set what the other leaves out. `union` joins two
   * lists. With `exact` both must agree, because leaving the field out has a meaning of its own.
   */
  readonly merge?: "union" | "exact";
  /** It names a user or group that the resource needs, or a list of them. */
  readonly account?: "user" | "group";
  /** Editors accept a list too, which a publish reads as `each` (adapters/compiler/lists.ts). */
  readonly takesList?: true;
  /** Checked after its variables are filled in. The message follows "With the values of its variables". */
  readonly whenFilled?: TextTest;
}

/** `Stored` is the type in a resource, where undefined means no such field. `Written` is the type in YAML. */
export interface Field<Stored = unknown, Written = never> extends FieldOptions {
  readonly codec: AnyCodec;
  /** Null for a computed field. */
  readonly form: Form | null;
  readonly bytesMax?: number;
  /** Whether YAML has to give it, and else its default, if it has one. */
  readonly written: "required" | "optional" | { readonly default: unknown };
  /** Whether every resource of its kind has this field. */
  readonly isAlwaysStored: boolean;
  readonly store: (written: Written) => Stored;
}

export function required<T>(value: Value<T>, options: FieldOptions): Field<T, T> {
  return { ...options, ...value, written: "required", isAlwaysStored: true, store: (given) => given };
}

export function withDefault<T>(value: Value<T>, fallback: NoInfer<T>, options: FieldOptions): Field<T, T> {
  return { ...required(value, options), written: { default: fallback } };
}

export function optional<T>(value: Value<T>, options: FieldOptions): Field<T | undefined, T | undefined> {
  return { ...options, ...value, written: "optional", isAlwaysStored: false, store: (given) => given };
}

export const onlyTrue: Codec<true> = { write: (to) => to.byte(0), read: (from) => from.oneOf([true] as const) };

export function optIn(options: FieldOptions): Field<true | undefined, boolean> {
  const field = optional({ codec: onlyTrue, form: flag.form }, options);
  return { ...field, written: { default: false }, store: (isOn) => isOn || undefined };
}

export function orNull<T>(value: Value<T>, options: FieldOptions): Field<T | null, T | undefined> {
  const codec = nullable(value.codec);
  return { ...optional(value, options), codec, isAlwaysStored: true, store: (given) => given ?? null };
}

export function orEmpty(value: Value<string>, options: FieldOptions): Field<string, string | undefined> {
  return { ...optional(value, options), isAlwaysStored: true, store: (given) => given ?? "" };
}

export function computed<T>(codec: Codec<T>, options: FieldOptions): Field<T | undefined, undefined> {
  return { ...options, codec, form: null, written: "optional", isAlwaysStored: false, store: () => undefined };
}

/** A computed field that has a key in YAML all the same. The publish computes the field from that key's value. */
export function computedFrom<T, Written>(
  codec: Codec<T>,
  yaml: Field<unknown, Written>,
): Field<T | undefined, Written> {
  return { ...yaml, codec, isAlwaysStored: false, store: () => undefined };
}
