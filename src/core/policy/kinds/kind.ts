/**
 * Defines how a kind of resource is declared. From one declaration follow the kind's TypeScript type, its encoding and
 * level, its schema in YAML, and how its resources are named, merged and removed. `symlink` in files.ts is a short
 * example of a kind of the first release, and `group` in accounts.ts of a later one. What a kind does on a machine is
 * up to the agent, in programs/agent/resources/behaviors.ts.
 */
import type { Field } from "./field.ts";
import type { common, ensure } from "./shared-fields.ts";
import type { Platform } from "./needs.ts";

/** Every kind has the common fields. It is about a path, which may be absent, or about something with a name. */
type Fields = Readonly<Record<string, Field>> &
  typeof common &
  ({ readonly path: Field<string>; readonly ensure: typeof ensure } | { readonly name: Field<string> });

type Stored<F> = F extends Field<infer T> ? T : never;

/** The resource with these fields. A field that may be undefined is an optional property. */
export type ResourceWith<Name, F> = { readonly kind: Name } & {
  readonly [K in keyof F as undefined extends Stored<F[K]> ? never : K]: Stored<F[K]>;
} & {
  readonly [K in keyof F as undefined extends Stored<F[K]> ? K : never]?: Exclude<Stored<F[K]>, undefined>;
};

/** What YAML says about these fields, by the names of the fields and with defaults filled in. */
type WrittenWith<F> = { readonly [K in keyof F]: F[K] extends Field<unknown, infer T> ? T : never };

/** The keys and values of one resource in YAML. */
export type YamlEntry = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** All but the name and the fields of a kind. `R` is its resource, `Written` the same as YAML says it. */
interface Traits<R, Written> {
  /** Its number in the encoding: the next free one. */
  readonly number: number;
  /** The `softwareLevel` that introduced it. */
  readonly level: number;
  /** The description that editors show. */
  readonly about: string;
  /** Only for kinds of level 1: the fields that are encoded without numbers, in their order. It never changes. */
  readonly positional?: readonly (keyof Written)[];
  /** Checks that span several fields. A refusal points at the field `at`. */
  readonly rules?: readonly {
    readonly at: keyof Written;
    readonly holds: (written: Written) => boolean;
    readonly message: string;
  }[];
  /** The field of a merged resource that cannot hold beside the others, though each declaration was sound; else null. */
  readonly clashIn?: (merged: R) => keyof Written | null;
  /** The fields whose stored value is not simply the written one. Undefined leaves a field out. */
  readonly convert?: (written: Written) => { readonly [K in keyof R]?: R[K] | undefined };
  /** What follows the kind in the id; by default the path or name. Published policies contain it, so it is frozen. */
  readonly id?: (resource: R) => string;
  /** The file that a resource without a `path` writes. */
  readonly file?: (resource: R) => string;
  /** What such a machine lacks for the resource, as in "that needs systemd"; else null. A publish warns of it. */
  readonly needs?: (on: Platform, resource: R) => string | null;
  /** Other paths may lie below its path. */
  readonly isFolder?: true;
  /** True for a field that no run shows, so that it may use secrets. The kind then needs the field `secrets`. */
  readonly allowsSecrets?: (field: keyof Written, resource: R) => boolean;
  /** The refusal for a secret in any other field. */
  readonly secretAdvice?: string;
  /**
   * The entry of a crate that undoes a resource; null if the resource leaves nothing behind. By default that is
   * `ensure: absent`, and null for a kind without `ensure`. `subject` is its name or its normalized path.
   */
  readonly undo?: (resource: R, subject: string) => YamlEntry | null;
}

/** A field with its name in a resource and its key in YAML. */
export interface NamedField extends Field {
  readonly name: string;
  readonly key: string;
}

/** A declared kind, for code that treats all kinds alike and so knows fields only by their names. */
export interface Kind<R extends { readonly kind: string }> extends Traits<R, Readonly<Record<string, unknown>>> {
  readonly name: R["kind"];
  /** By name, in the order of the declaration. */
  readonly fields: ReadonlyMap<string, NamedField>;
  /** The resource for values that the schema has accepted, given by the names of their fields. */
  readonly create: (written: Readonly<Record<string, unknown>>) => R;
}

/** Declares a kind. The order of its fields is the order in which a publish looks for their problems. */
export function kind<const Name extends string, F extends Fields>(
  name: Name,
  declaration: { readonly fields: F } & NoInfer<Traits<ResourceWith<Name, F>, WrittenWith<F>>>,
): Kind<ResourceWith<Name, F>> {
  type Declared = Kind<ResourceWith<Name, F>>;
  // The compiler has checked the traits against the fields. From here on, fields are known by name only.
  const traits = { ...declaration, name } as unknown as Omit<Declared, "fields" | "create">;
  const fields = Object.entries<Field>(declaration.fields).map(([field, declared]) => ({
    ...declared,
    name: field,
    key: declared.key ?? (field === "path" || field === "name" ? name : field.replace(/[A-Z]/gu, "_$&").toLowerCase()),
  }));
  const create: Declared["create"] = (written) => {
    const converted: Readonly<Record<string, unknown>> = traits.convert?.(written) ?? {};
    const resource: Record<string, unknown> = { kind: name };
    for (const field of fields) {
      const value = field.name in converted ? converted[field.name] : field.store(written[field.name] as never);
      if (value !== undefined) resource[field.name] = value;
    }
    return resource as ResourceWith<Name, F>;
  };
  return { ...traits, fields: new Map(fields.map((field) => [field.name, field])), create };
}
