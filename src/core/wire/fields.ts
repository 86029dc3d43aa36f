/** Codecs for the plain fields of messages: numbers, texts, bytes, enums, lists, and fields that may be absent. */
import { required } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import type { Codec } from "./codec.ts";

/** The default bound of a list. A message within 64 KiB has fewer items of any kind, unless they are empty. */
export const listMax = 4_096;

export function same<T>(value: T): T {
  return value;
}

export const flag: Codec<boolean, boolean> = { pack: same, unpack: same };
export const uint32: Codec<number, number> = { pack: same, unpack: same };
/** Rounds what is above 2^53. Most fields take `count` instead. */
export const uint64: Codec<number, bigint> = { pack: (value) => BigInt(value), unpack: (packed) => Number(packed) };
/** These two are bounded only by the size of the message. */
export const anyText: Codec<string, string> = { pack: same, unpack: same };
export const anyBytes: Codec<Uint8Array, Uint8Array> = { pack: same, unpack: same };

/** A flag that the core has as `true` or not at all. */
export const trueOrAbsent: Codec<true | undefined, boolean> = {
  pack: (value) => value === true,
  unpack: (packed) => packed || undefined,
};

/** A whole number that JavaScript represents exactly. */
export const count: Codec<number, bigint> = countUpTo(Number.MAX_SAFE_INTEGER);

/** A time in milliseconds that a `Date` can show. */
export const moment: Codec<number, bigint> = countUpTo(8_640_000_000_000_000);

export function countUpTo(most: number): Codec<number, bigint> {
  return {
    pack: uint64.pack,
    unpack: (packed) => {
      const value = Number(packed);
      if (value > most) throw new Malformed("a number out of bounds");
      return value;
    },
  };
}

/** Refuses a received value that fails the test, with `why` as the reason. */
export function checked<Value, Packed, Received>(
  { pack, unpack }: Codec<Value, Packed, Received>,
  isValid: (value: Value) => boolean,
  why: string,
): Codec<Value, Packed, Received> {
  return {
    pack,
    unpack: (packed, context) => {
      const value = unpack(packed, context);
      if (!isValid(value)) throw new Malformed(why);
      return value;
    },
  };
}

/** A uint32 within these bounds, which are inclusive. */
export function between(least: number, most: number): Codec<number, number> {
  return checked(uint32, (value) => value >= least && value <= most, "a number out of bounds");
}

/** Reads a number outside these bounds as the nearest bound. */
export function clamped<Packed>(number: Codec<number, Packed>, least: number, most: number): Codec<number, Packed> {
  return {
    pack: number.pack,
    unpack: (packed, context) => Math.max(least, Math.min(number.unpack(packed, context), most)),
  };
}

/** A text of at most so many characters. */
export function text(most: number): Codec<string, string> {
  return {
    pack: same,
    unpack: (packed) => {
      if (packed.length > most) throw new Malformed(`a text of ${packed.length} characters`);
      return packed;
    },
  };
}

/** Exactly so many bytes, which the core has as hex. */
export function hex(lengthBytes: number): Codec<string, Uint8Array> {
  return {
    pack: fromHex,
    unpack: (packed) => {
      if (packed.length !== lengthBytes) throw new Malformed(`${packed.length} bytes where ${lengthBytes} belong`);
      return toHex(packed);
    },
  };
}

/** The core's word for a value of an enum: `LAST_RUN` is "last-run". */
type Word<Name> = Name extends `${infer Head}_${infer Rest}`
  ? `${Lowercase<Head>}-${Word<Rest>}`
  : Lowercase<Name & string>;

/** A generated enum, whose values must be exactly the words of the core's type. An unknown number is refused. */
export function oneOf<Enum extends Record<string, number>>(
  values: Enum,
): Codec<Word<keyof Enum>, Enum[keyof Enum], number> {
  // The cast only says that this line does to the names what `Word` does to their types.
  const pairs = Object.entries(values).map(([name, number]) => [name.toLowerCase().replaceAll("_", "-"), number]);
  const numbers = new Map(pairs as [Word<keyof Enum>, Enum[keyof Enum]][]);
  const words = new Map<number, Word<keyof Enum>>([...numbers].map(([word, number]) => [number, word]));
  return {
    pack: (word) => required(numbers.get(word), "a word that its enum does not have"),
    unpack: (number) => {
      const word = words.get(number);
      if (word === undefined) throw new Malformed("an enum number that this version does not know");
      return word;
    },
  };
}

/** A list of at most so many items. A longer one is refused before any item is read. */
export function list<Value, Packed, Received>(
  item: Codec<Value, Packed, Received>,
  most: number = listMax,
): Codec<readonly Value[], Packed[], readonly Received[]> {
  return {
    pack: (values) => values.map((value) => item.pack(value)),
    unpack: (packed, context) => {
      if (packed.length > most) throw new Malformed(`a list of ${packed.length} items`);
      return packed.map((one) => item.unpack(one, context));
    },
  };
}

/** A field that may be absent, and is then null in the core. */
export function nullable<Value, Packed, Received>(
  inner: Codec<Value, Packed, Received>,
): Codec<Value | null, Packed | undefined, Received | undefined> {
  return {
    pack: (value) => (value === null ? undefined : inner.pack(value)),
    unpack: (packed, context) => (packed === undefined ? null : inner.unpack(packed, context)),
  };
}

/** A field that may be absent, and is then absent in the core too. */
export function optional<Value, Packed, Received>(
  inner: Codec<Value, Packed, Received>,
): Codec<Value | undefined, Packed | undefined, Received | undefined> {
  return {
    pack: (value) => (value === undefined ? undefined : inner.pack(value)),
    unpack: (packed, context) => (packed === undefined ? undefined : inner.unpack(packed, context)),
  };
}

/** Bytes or a list that is absent in the core when it is empty on the wire. */
export function absentIfEmpty<Value, Packed, Received extends { readonly length: number }>(
  inner: Codec<Value, Packed, Received>,
  empty: NoInfer<Packed>,
): Codec<Value | undefined, Packed, Received> {
  return {
    pack: (value) => (value === undefined ? empty : inner.pack(value)),
    unpack: (packed, context) => (packed.length === 0 ? undefined : inner.unpack(packed, context)),
  };
}
