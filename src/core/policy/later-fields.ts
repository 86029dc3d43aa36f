/**
 * The encoding of resources, which can gain kinds and fields while older programs still read it (SK-2 to SK-4). The
 * fields of the first release are written by position. A later field has a number and a level, and is written only if
 * the resource has it:
 *
 *   kind | fields by position                                               a resource without later fields
 *   kind + 128 | fields by position | count | (number, length, value)...    numbers rising
 *
 * A later kind has no fields by position. An unknown kind or number makes the whole catalog unreadable, because a file
 * without its check, or a command without its guard, would do harm.
 */
import { required } from "../kernel/assert.ts";
import { decodeWhole, Malformed, readOrThrow, Writer, type Reader } from "../kernel/bytes.ts";
import type { Codec } from "./fields.ts";

/** The codec of a field whose type is not known here. */
export interface AnyCodec {
  readonly write: (to: Writer, value: never) => void;
  readonly read: (from: Reader) => unknown;
}

interface EncodedField {
  readonly name: string;
  readonly codec: AnyCodec;
}

export interface LaterField extends EncodedField {
  readonly number: number;
  /** The `softwareLevel` that introduced it. */
  readonly level: number;
  /** A resource without this field is malformed. Only a later kind has such fields. */
  readonly isRequired?: boolean;
}

/** How the resources of one kind are encoded. */
export interface Layout {
  readonly kind: string;
  readonly number: number;
  readonly positional: readonly EncodedField[];
  readonly later: readonly LaterField[];
}

export interface GrowingCodec<T> extends Codec<T> {
  /** The lowest level that reads the value. */
  readonly levelOf: (value: T) => number;
}

type Encodable = Readonly<Record<string, unknown>> & { readonly kind: string };

const laterFlag = 128;
const laterFieldsMax = 64;

/** The codec of resources with these layouts. `fieldBytesMax` is the size of the longest later field. */
export function growingCodec<T extends Encodable>(layouts: readonly Layout[], fieldBytesMax: number): GrowingCodec<T> {
  const sorted = layouts.map((one) => ({ ...one, later: one.later.toSorted((a, b) => a.number - b.number) }));
  const byKind = new Map(sorted.map((layout) => [layout.kind, layout]));
  const byNumber = new Map(sorted.map((layout) => [layout.number, layout]));
  const layoutOf = ({ kind }: T): Layout => required(byKind.get(kind), "a resource has an unknown kind");
  return {
    write: (to, value) => write(to, value, layoutOf(value)),
    read: (from) => {
      const code = from.byte();
      const layout = byNumber.get(code % laterFlag);
      if (layout === undefined) throw new Malformed("a resource of an unknown kind");
      const value: Record<string, unknown> = { kind: layout.kind };
      for (const { name, codec } of layout.positional) value[name] = codec.read(from);
      if (code >= laterFlag) readLater(from, value, layout, fieldBytesMax);
      const isIncomplete = layout.later.some(({ name, isRequired }) => isRequired === true && !(name in value));
      if (isIncomplete) throw new Malformed("a resource without a field that its kind needs");
      // The layouts list the fields of `T`, each with the codec of its type.
      return value as T;
    },
    levelOf: (value) => laterIn(value, layoutOf(value)).reduce((highest, { level }) => Math.max(highest, level), 1),
  };
}

/** The later fields that this resource has. */
function laterIn(value: Encodable, { later }: Layout): readonly LaterField[] {
  return later.filter(({ name }) => value[name] !== undefined);
}

function write(to: Writer, value: Encodable, layout: Layout): void {
  const later = laterIn(value, layout);
  to.byte(layout.number + (later.length > 0 ? laterFlag : 0));
  for (const { name, codec } of layout.positional) codec.write(to, value[name] as never);
  if (later.length === 0) return;
  to.list(later, (writer, { name, number, codec }) => {
    const field = new Writer();
    codec.write(field, value[name] as never);
    writer.varint(number).blob(field.finish());
  });
}

function readLater(from: Reader, into: Record<string, unknown>, { later }: Layout, fieldBytesMax: number): void {
  let previous = 0;
  const read = from.list(laterFieldsMax, (reader) => {
    const number = reader.varint();
    const field = later.find((one) => one.number === number);
    if (field === undefined || number <= previous) throw new Malformed("a field that this version does not know");
    previous = number;
    into[field.name] = readOrThrow(decodeWhole(reader.blob(fieldBytesMax), field.codec.read));
  });
  if (read.length === 0) throw new Malformed("a resource that announces later fields and has none");
}
