/**
 * A strict binary encoding with exactly one form for each value: fixed bytes, shortest varints, length-prefixed text
 * and blobs. Signed data is written in it; a reader accepts only what the writer would have written.
 */
import { Bug } from "./assert.ts";
import { putHex } from "./hex.ts";
import { decodeUtf8Part, encodeUtf8 } from "./utf8.ts";

/** The reason why bytes are unreadable. Thrown by `Reader`, turned into a refusal by the caller of the decoder. */
export class Malformed extends Error {
  override readonly name: string = "Malformed";
}

/**
 * Too many signatures or keys wait to be verified. The message is dropped like an unreadable one, but may be valid.
 */
export class VerificationDeferred extends Malformed {
  constructor() {
    super("its signatures were put off, because too many came that take long to judge");
  }
}

/** Returns the value, or throws it if it is a `Malformed`. */
export function readOrThrow<T>(read: T | Malformed): T {
  if (read instanceof Malformed) throw read;
  return read;
}

const bufferBytes = 1_024;
const noBytes = new Uint8Array(0);
/** The last writer leaves its buffer here for the next, because allocating one takes longer than filling it. */
let spareBuffer: Uint8Array | null = null;

/** Appends values; `finish` or `lend` gives the bytes and leaves the writer empty. */
export class Writer {
  #bytes: Uint8Array = spareBuffer ?? new Uint8Array(bufferBytes);
  #length = 0;

  constructor() {
    spareBuffer = null;
  }

  /** The number of bytes so far. */
  get written(): number {
    return this.#length;
  }

  /** One byte. */
  byte(value: number): this {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  /** The bytes as they are; the reader must know how many. */
  fixed(bytes: Uint8Array): this {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
    return this;
  }

  /** The bytes behind hex digits, such as an id; the reader must know how many. */
  hex(digits: string): this {
    this.#reserve(digits.length >> 1);
    putHex(digits, this.#bytes, this.#length);
    this.#length += digits.length >> 1;
    return this;
  }

  /** A whole number from 0 to 2^53-1, seven bits a byte, lowest first. */
  varint(value: number): this {
    if (!Number.isSafeInteger(value) || value < 0) throw new Bug(`not a varint: ${value}`);
    let rest = value;
    while (rest >= 0x80) {
      this.byte((rest & 0x7f) | 0x80);
      rest = Math.floor(rest / 0x80);
    }
    return this.byte(rest);
  }

  /** A length, then the bytes. */
  blob(bytes: Uint8Array): this {
    return this.varint(bytes.length).fixed(bytes);
  }

  /** A length in bytes, then UTF-8. */
  text(text: string): this {
    // Nearly all text is ASCII. It is written in place, because allocating its bytes takes longer than copying them.
    const start = this.#length;
    this.varint(text.length).#reserve(text.length);
    const bytes = this.#bytes;
    const from = this.#length;
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code >= 0x80) {
        this.#length = start;
        return this.blob(encodeUtf8(text));
      }
      bytes[from + at] = code;
    }
    this.#length += text.length;
    return this;
  }

  /** A count, then each item as `write` puts it. */
  list<T>(items: readonly T[], write: (writer: Writer, item: T) => void): this {
    this.varint(items.length);
    for (const item of items) write(this, item);
    return this;
  }

  /** A copy of what was written. */
  finish(): Uint8Array {
    const bytes = this.#bytes.slice(0, this.#length);
    this.#release();
    return bytes;
  }

  /** Passes the bytes to `use`, such as a hash function. They are not a copy, so `use` must not keep them. */
  lend<T>(use: (bytes: Uint8Array) => T): T {
    const result = use(this.#bytes.subarray(0, this.#length));
    this.#release();
    return result;
  }

  #release(): void {
    if (this.#bytes.length === bufferBytes) spareBuffer = this.#bytes;
    this.#bytes = noBytes;
    this.#length = 0;
  }

  #reserve(more: number): void {
    if (this.#length + more > this.#bytes.length) this.#grow(more);
  }

  #grow(more: number): void {
    const larger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + more));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}

/** Takes values off the front; throws `Malformed` on anything a `Writer` would not have written. */
export class Reader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** The number of bytes read. */
  get taken(): number {
    return this.#at;
  }

  /** The bytes read since `taken` had this value; not a copy. */
  since(taken: number): Uint8Array {
    return this.#bytes.subarray(taken, this.#at);
  }

  /** One byte. */
  byte(): number {
    const value = this.#bytes[this.#at];
    if (value === undefined) throw new Malformed("ends early");
    this.#at++;
    return value;
  }

  /** One byte that is 0 or 1. */
  flag(): boolean {
    const value = this.byte();
    if (value > 1) throw new Malformed("a flag is neither 0 nor 1");
    return value === 1;
  }

  /** The value at the position given by the next byte. */
  oneOf<T>(values: readonly T[]): T {
    const value = values[this.byte()];
    if (value === undefined) throw new Malformed("a value that this version does not know");
    return value;
  }

  /** The next `length` bytes, as a copy. */
  fixed(length: number): Uint8Array {
    return this.#bytes.slice(this.#skip(length), this.#at);
  }

  /** A whole number from 0 to 2^53-1 in its shortest form. */
  varint(): number {
    let value = 0;
    let scale = 1;
    for (let length = 1; length <= 8; length++) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (byte === 0 && length > 1) throw new Malformed("number not in its shortest form");
        if (!Number.isSafeInteger(value)) throw new Malformed("number too large");
        return value;
      }
      scale *= 0x80;
    }
    throw new Malformed("number too long");
  }

  /** A blob of at most `limitBytes`. */
  blob(limitBytes: number): Uint8Array {
    return this.fixed(this.#length(limitBytes));
  }

  /** Like `blob`, but not a copy. */
  blobView(limitBytes: number): Uint8Array {
    return this.since(this.#skip(this.#length(limitBytes)));
  }

  /** UTF-8 text of at most `limitBytes`. */
  text(limitBytes: number): string {
    const text = decodeUtf8Part(this.#bytes, this.#skip(this.#length(limitBytes)), this.#at);
    if (text === undefined) throw new Malformed("text is not UTF-8");
    return text;
  }

  /** The count of a list of at most `limit` items. */
  count(limit: number): number {
    const count = this.varint();
    if (count > limit) throw new Malformed(`${count} items where ${limit} are allowed`);
    return count;
  }

  /** At most `limit` items, each read by `read`. */
  list<T>(limit: number, read: (reader: Reader) => T): T[] {
    const count = this.count(limit);
    const items: T[] = [];
    for (let at = 0; at < count; at++) items.push(read(this));
    return items;
  }

  /** The number of bytes left. */
  left(): number {
    return this.#bytes.length - this.#at;
  }

  /** Refuses trailing bytes. */
  end(): void {
    if (this.left() !== 0) throw new Malformed(`${this.left()} bytes too many`);
  }

  #length(limitBytes: number): number {
    const length = this.varint();
    if (length > limitBytes) throw new Malformed(`${length} bytes where ${limitBytes} are allowed`);
    return length;
  }

  /** Passes over so many bytes, and returns where they begin. */
  #skip(length: number): number {
    if (length > this.left()) throw new Malformed("ends early");
    this.#at += length;
    return this.#at - length;
  }
}

/** Runs a decoder over untrusted bytes: its value, or the `Malformed` it raised. Anything else is a bug of ours. */
export function decoding<T>(decode: () => T): T | Malformed {
  try {
    return decode();
  } catch (caught) {
    if (caught instanceof Malformed) return caught;
    throw caught instanceof Error ? caught : new Bug(String(caught));
  }
}

/** Decodes a value that takes up all the bytes; trailing bytes give a `Malformed`. */
export function decodeWhole<T>(bytes: Uint8Array, read: (reader: Reader) => T): T | Malformed {
  return decoding(() => {
    const reader = new Reader(bytes);
    const value = read(reader);
    reader.end();
    return value;
  });
}

/** Joins byte arrays. */
export function concat(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const joined = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

/** True when both hold the same bytes. Not constant time: for public values only. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}
