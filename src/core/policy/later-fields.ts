/**
 * Resources that grow while old programs still read them (SK-2 to SK-4). The first kinds and fields are written by
 * position. What came later has a number and a level, and is written only where it is used:
 *
 *   kind | fields by position                                          everything that uses nothing new, as ever
 *   kind + 128 | fields by position | count | (number, length, value)... numbers rising
 *
 * A kind that came later has no field by position. An unknown kind or number makes the whole catalog unreadable: a file
 * without its check, or a command without its guard, would do harm.
 */
import { decodeWhole, Malformed, readOrThrow, Writer, type Reader } from "../kernel/bytes.ts";
import { record, type Codec, type Fields } from "./fields.ts";

interface AnyCodec {
  readonly write: (to: Writer, value: never) => void;
  readonly read: (from: Reader) => unknown;
}

export interface LaterField {
  /** From 1, and never used again in this kind. */
  readonly number: number;
  /** The `softwareLevel` that it came with. */
  readonly level: number;
  readonly codec: AnyCodec;
  /** Of a kind that came later: it has no value without this field. */
  readonly isRequired?: boolean;
}

export interface KindForm {
  readonly fields: Fields<object>;
  readonly later: Readonly<Record<string, LaterField>>;
}

export interface GrowingCodec<T> extends Codec<T> {
  /** The lowest level that reads the value. */
  readonly levelOf: (value: T) => number;
}

const laterMark = 128;
const laterFieldsMax = 64;
/** A later field that is not there says nothing. */
type Said = readonly [name: string, field: LaterField];

/** The codec of resources. A kind is numbered by its place in `forms`; `fieldBytesMax`: the longest later field. */
export function growingCodec<T extends { readonly kind: string }>(
  forms: { readonly [K in T["kind"]]: KindForm },
  fieldBytesMax: number,
): GrowingCodec<T> {
  const kinds = Object.keys(forms) as readonly T["kind"][];
  const readers = kinds.map((kind) => {
    const { fields, later } = forms[kind];
    const required = Object.keys(later).filter((name) => later[name]?.isRequired === true);
    return { kind, later, required, byPosition: record(fields) };
  });
  return {
    write: (to, value) => {
      const { fields, later } = forms[value.kind as T["kind"]];
      const said = saidIn(value, later);
      to.byte(kinds.indexOf(value.kind) + (said.length > 0 ? laterMark : 0));
      record(fields).write(to, value);
      if (said.length > 0) to.list(said, (writer, one) => writeLater(writer, value, one));
    },
    read: (from) => {
      const code = from.byte();
      const form = readers[code % laterMark];
      if (form === undefined) throw new Malformed("a resource of an unknown kind");
      const { kind, later, required, byPosition } = form;
      const value: Record<string, unknown> = { kind, ...byPosition.read(from) };
      if (code >= laterMark) {
        let before = 0;
        const read = from.list(laterFieldsMax, (reader) => {
          const number = reader.varint();
          const found = Object.entries(later).find(([, field]) => field.number === number);
          if (found === undefined || number <= before) throw new Malformed("a field that this version does not know");
          before = number;
          const [name, { codec }] = found;
          const bytes = reader.blob(fieldBytesMax);
          value[name] = readOrThrow(decodeWhole(bytes, (field) => codec.read(field)));
        });
        if (read.length === 0) throw new Malformed("a resource that announces later fields and has none");
      }
      const isMissing = required.some((name) => !(name in value));
      if (isMissing) throw new Malformed("a resource without a field that its kind needs");
      return value as unknown as T;
    },
    levelOf: (value) =>
      Math.max(1, ...saidIn(value, forms[value.kind as T["kind"]].later).map(([, { level }]) => level)),
  };
}

function saidIn(value: object, later: KindForm["later"]): readonly Said[] {
  const said = Object.entries(later).filter(
    ([name]) => (value as Readonly<Record<string, unknown>>)[name] !== undefined,
  );
  return said.length < 2 ? said : said.sort(([, a], [, b]) => a.number - b.number);
}

function writeLater(to: Writer, value: object, [name, { number, codec }]: Said): void {
  const field = new Writer();
  codec.write(field, (value as Readonly<Record<string, never>>)[name] as never);
  to.varint(number).blob(field.finish());
}
