/**
 * Describes a protobuf message once, for both directions and with its bounds:
 *
 *   const share: Codec<Share, wire.DrainShare> = codec(wire.DrainShareSchema, {
 *     to: boltId,
 *     reason: oneOf(wire.MoveReason),
 *     count: named("envoys", uint32),
 *   });
 *
 * The table has one entry for each field of the core's type, in the order in which the decoded object gets them. The
 * compiler checks it against that type, which the annotation names, and against the generated message. A field that is
 * forgotten on either side does not compile. An irregular message is a hand-written `{ pack, unpack }`.
 */
import { fromBinary, type Message } from "@bufbuild/protobuf";
import type { GenMessage } from "@bufbuild/protobuf/codegenv2";
import { required } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { SignedReceipt } from "../fleet-model/statement.ts";
import type { Verifier } from "./signatures.ts";

/** Converts between a value of the core and its packed form, which is a generated message or a field of one. */
export interface Codec<Value, Packed, Received = Packed> {
  /** Checks no bounds: the value is our own. */
  readonly pack: (value: Value) => Packed;
  /**
   * Trusts nothing, and throws `Malformed`. The codec of an object may put its fields into `target` and return that,
   * which saves `union` a copy of every message.
   */
  readonly unpack: (packed: Received, context: Context, target?: Fields) => Value;
}

type Fields = Record<string, unknown>;

/** The codec of a whole message. As a field it is required, unless `optional` or `nullable` wraps it. */
export type MessageCodec<Value, Packed> = Codec<Value, Packed, Packed | undefined>;

/** The means to check the signed parts of a message. */
export interface Context {
  readonly verifier: Verifier;
  /** Looks up the receipt that a bolt has on record for the calling agent. */
  readonly receiptOnRecord?: (() => SignedReceipt | undefined) | undefined;
}

/** An entry of a table whose place in the message is not the field of the same name. */
interface Placed<Name extends string | null, C> {
  readonly name: Name;
  readonly codec: C;
}

/** The value travels in the field, or the case of a oneof, with this name. */
export function named<Name extends string, C>(name: Name, codec: C): Placed<Name, C> {
  return { name, codec };
}

/** The value travels in several fields of the enclosing message. Its codec packs those and reads that message. */
export function inline<C>(codec: C): Placed<null, C> {
  return { name: null, codec };
}

/** Under this key, a table has a value whose fields the core's type has as its own. */
const spread = "...";

type AnyCodec = {
  readonly pack: (value: never) => unknown;
  readonly unpack: (packed: never, context: Context) => unknown;
};
type ValueOf<E> =
  E extends Placed<string | null, infer C> ? ValueOf<C> : E extends AnyCodec ? ReturnType<E["unpack"]> : never;
type PackedOf<C> = C extends AnyCodec ? ReturnType<C["pack"]> : never;
type FieldOf<Parent, Name> = Name extends keyof Parent ? Parent[Name] : never;

/** The fields of the message that an entry fills. */
type Filled<Key, E> = E extends Placed<infer Name, infer C> ? (Name extends null ? keyof PackedOf<C> : Name) : Key;

/** The type that the entry `E` must have to carry a `Value` in the message `M`. */
type Entry<Value, M, Key, E> =
  E extends Placed<infer Name, unknown>
    ? Placed<
        Name,
        Name extends null ? Codec<Value, Pick<M, Filled<Key, E> & keyof M>, M> : Codec<Value, FieldOf<M, Name>>
      >
    : Codec<Value, FieldOf<M, Key>>;

/** The fields of the core's type that the table has under its key "...". */
type SpreadKeys<Table> = typeof spread extends keyof Table ? keyof ValueOf<Table[typeof spread]> : never;

/** Checks a table: it describes each field of `Value` and no other, and fills each field of `M` except `Exempt`. */
type Checked<Value, M, Table, Exempt> = {
  readonly [Key in Exclude<keyof Value, SpreadKeys<Table>>]: Entry<Value[Key], M, Key, FieldOf<Table, Key>>;
} & {
  readonly [Key in Exclude<keyof Table, keyof Value>]: Key extends typeof spread
    ? Entry<Pick<Value, SpreadKeys<Table> & keyof Value>, M, Key, Table[Key]>
    : "the core's type has no such field";
} & {
  readonly [
    Name in Exclude<keyof M, keyof Message | Exempt | { [Key in keyof Table]: Filled<Key, Table[Key]> }[keyof Table]> &
      string as `the message's field ${Name}`
  ]: "is not described";
};

/** The codec of a message. `fixed` gives the fields that are always sent with the same value and never read. */
export function codec<Value, M extends Message, Table extends object, Fixed extends keyof M = never>(
  schema: GenMessage<M>,
  table: Table & NoInfer<Checked<Value, M, Table, Fixed>>,
  fixed?: Pick<M, Fixed>,
): MessageCodec<Value, M> {
  // The table fills every field, so the library's `create` would only copy the message.
  return fieldByField(table, schema.name, { $typeName: schema.typeName, ...fixed }) as MessageCodec<Value, M>;
}

/** An object of the core whose fields travel, under the same names, as fields of the enclosing message. */
export function group<Table extends Record<string, AnyCodec>>(table: Table): Placed<null, Group<Table>> {
  return inline(fieldByField(table, "a group", {}) as Group<Table>);
}

type Group<Table extends Record<string, AnyCodec>> = Codec<
  { readonly [Key in keyof Table]: ValueOf<Table[Key]> },
  { [Key in keyof Table]: PackedOf<Table[Key]> },
  { readonly [Key in keyof Table]?: Parameters<Table[Key]["unpack"]>[0] }
>;

type Row = Placed<string | null, Codec<unknown, unknown>> & { readonly key: string };

/** The compiler has checked each table where it is written. From here on its entries are handled without types. */
function rowsOf(table: object): Row[] {
  const entries = Object.entries(table as Record<string, Row | Row["codec"]>);
  return entries.map(([key, entry]) =>
    "codec" in entry ? { key, name: entry.name, codec: entry.codec } : { key, name: key, codec: entry },
  );
}

function fieldByField(table: object, what: string, constants: Fields): unknown {
  const rows = rowsOf(table);
  const presets = Object.entries(constants).map(([name, value]) => ({ name, value }));
  return {
    pack: (value) => {
      const packed: Fields = {};
      for (const preset of presets) packed[preset.name] = preset.value;
      for (const { key, name, codec } of rows) {
        const part = codec.pack(key === spread ? value : value[key]);
        if (name === null) Object.assign(packed, part);
        else packed[name] = part;
      }
      return packed;
    },
    unpack: (packed, context, target = {}) => {
      if (packed === undefined) throw new Malformed(`the part ${what} is missing`);
      for (const { key, name, codec } of rows) {
        const part = codec.unpack(name === null ? packed : packed[name], context);
        if (key === spread) Object.assign(target, part);
        else if (part !== undefined) target[key] = part;
      }
      return target;
    },
  } satisfies MessageCodec<Fields, Fields>;
}

type Tagged = { readonly type: string };
type Oneof = { readonly case: string | undefined; readonly value?: unknown };

/** The member of a union that has this `type`, without that field. */
export type Body<Union extends Tagged, Type> = Omit<Extract<Union, { readonly type: Type }>, "type">;
type Bodies<Union extends Tagged> = { [Type in Union["type"]]: Body<Union, Type> };
type Cases<O extends Oneof> = { [Case in O as Case["case"] & string]: Case["value"] };

/**
 * The codec between a union of the core and a oneof, from a table by `type`. `what` names it in errors. The cases in
 * `_unread` are refused like those of a newer build.
 */
export function union<Union extends Tagged, O extends Oneof, Table extends object, Unread extends string = never>(
  what: string,
  table: Table & NoInfer<Checked<Bodies<Union>, Cases<O>, Table, Unread>>,
  _unread?: readonly Unread[],
): Codec<Union, O> {
  const rows = rowsOf(table);
  const byType = new Map(rows.map((row) => [row.key, row]));
  const byCase = new Map<unknown, Row>(rows.map((row) => [row.name, row]));
  return {
    pack: (value) => {
      const { name, codec } = required(byType.get(value.type), "a message of a type that no table has");
      return { case: name, value: codec.pack(value) } as O;
    },
    unpack: (packed, context) => {
      const row = byCase.get(packed.case);
      if (row === undefined) throw new Malformed(`${what} of an unknown kind`);
      // V8 gives an empty literal room for more fields, and `{ type }` none.
      const target: Fields = {};
      target.type = row.key;
      const body = row.codec.unpack(packed.value, context, target);
      return (body === target ? target : Object.assign(target, body)) as Union;
    },
  };
}

/** An object with one field, which travels as the value of that field alone. */
export function only<Key extends string, Value, Packed, Received>(
  key: Key,
  inner: Codec<Value, Packed, Received>,
): Codec<Readonly<Record<Key, Value>>, Packed, Received> {
  return {
    pack: (value) => inner.pack(value[key]),
    unpack: (packed, context, target = {}) => {
      target[key] = inner.unpack(packed, context);
      // The compiler does not narrow an object by an assignment to a computed key.
      return target as Record<Key, Value>;
    },
  };
}

/** The value in any bytes, or why there is none. `what` names the message in errors. Never throws. */
export function decode<Value, M extends Message>(
  schema: GenMessage<M>,
  bytes: Uint8Array,
  what: string,
  unpack: (packed: M) => Value,
): Value | Malformed {
  try {
    return unpack(fromBinary(schema, bytes));
  } catch (error) {
    // The protobuf library throws errors of several kinds at bytes it cannot read; all of them mean this.
    return error instanceof Malformed ? error : new Malformed(`not ${what}`);
  }
}
