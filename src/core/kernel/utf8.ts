/** Converts UTF-8, because the core has no TextEncoder. Surrogates and overlong forms are refused (RFC 3629). */
import { invariant } from "./assert.ts";

/** The bytes of a text; a lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  const plain = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code >= 0x80) return encodeAny(text);
    plain[at] = code;
  }
  return plain;
}

/** The length of `encodeUtf8(text)`. */
export function utf8Length(text: string): number {
  return /[\u0080-\uffff]/.test(text) ? encodeAny(text).length : text.length;
}

function encodeAny(text: string): Uint8Array {
  const bytes = new Uint8Array(3 * text.length);
  let length = 0;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit < 0x80) {
      bytes[length++] = unit;
      continue;
    }
    const point = text.codePointAt(at) ?? 0xfffd;
    const code = point >= 0xd800 && point <= 0xdfff ? 0xfffd : point;
    const tails = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    bytes[length++] = leads[tails] | (code >> (6 * tails));
    for (let left = tails - 1; left >= 0; left--) bytes[length++] = tail(code >> (6 * left));
    if (tails === 3) at++;
  }
  return bytes.slice(0, length);
}

/** The high bits of a first byte, by the number of bytes that follow it. */
const leads = [0, 0xc0, 0xe0, 0xf0] as const;

/**
 * The text of well-formed UTF-8, or undefined. Each character has one accepted form, so equal texts have equal bytes.
 *
 *   lead     length   code
 *   00..7f   1        0..7f
 *   80..c1   refused  80..bf only continue a character; c0 and c1 begin overlong forms of ASCII
 *   c2..df   2        80..7ff
 *   e0..ef   3        800..ffff, without the surrogates d800..dfff
 *   f0..f4   4        10000..10ffff
 *   f5..ff   refused  would be above 10ffff
 */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  let at = plainPrefix(bytes);
  let text = plainText(bytes, at);
  if (at === bytes.length) return text;
  // Characters are appended in batches, because appending each one takes thirty times the memory.
  // `text` followed by the first `unitCount` of `units` is always the decoding of the bytes before `at`.
  let unitCount = 0;
  while (at < bytes.length) {
    if (unitCount >= argumentsMax) {
      // A typed array ignores a write beyond its end, which would lose half of a surrogate pair without an error.
      invariant(unitCount <= units.length, "a batch of UTF-16 has overrun its buffer");
      text += textOf(units.subarray(0, unitCount));
      unitCount = 0;
    }
    const lead = bytes[at] ?? 0;
    if (lead < 0x80) {
      units[unitCount++] = lead;
      at++;
      continue;
    }
    const length = lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 0;
    if (length === 0 || at + length > bytes.length) return undefined;
    let code = lead & (0x7f >> length);
    for (let offset = 1; offset < length; offset++) {
      const continuation = bytes[at + offset] ?? 0;
      if ((continuation & 0xc0) !== 0x80) return undefined;
      code = (code << 6) | (continuation & 0x3f);
    }
    // The leads e0, ed, f0 and f4 begin both valid and invalid forms, so only the whole `code` can decide.
    if (isIllFormed(code, length)) return undefined;
    // The high surrogate is 0xd800 + ((code - 0x10000) >> 10), with the constants folded: 1f600 gives d83d de00.
    if (length === 4) units[unitCount++] = 0xd7c0 + (code >> 10);
    units[unitCount++] = length === 4 ? 0xdc00 | (code & 0x3ff) : code;
    at += length;
  }
  return text + textOf(units.subarray(0, unitCount));
}

function textOf(codes: Uint8Array | Uint16Array): string {
  return Reflect.apply(String.fromCharCode, String, codes) as string;
}

/** For each length of a short text, a list to collect its characters in. */
const shortTexts = Array.from({ length: 65 }, (_, length) => Array.from({ length }, () => 0));

/** `decodeUtf8` of a part of the bytes. For short ASCII, making a view of them would take most of the time. */
export function decodeUtf8Part(bytes: Uint8Array, from: number, to: number): string | undefined {
  const codes = shortTexts[to - from];
  if (codes === undefined) return decodeUtf8(bytes.subarray(from, to));
  let all = 0;
  for (let at = from; at < to; at++) all |= codes[at - from] = bytes[at] ?? 0;
  return all < 0x80 ? String.fromCharCode(...codes) : decodeUtf8(bytes.subarray(from, to));
}

/** The length of the ASCII prefix. Nearly all text is ASCII and is converted at once. */
function plainPrefix(bytes: Uint8Array): number {
  let at = 0;
  while (at < bytes.length && (bytes[at] ?? 0x80) < 0x80) at++;
  return at;
}

/** A call with this many arguments is sure to fit the stack. */
const argumentsMax = 4_096;
/** Collects one batch of UTF-16, whose last character may take two units. */
const units = new Uint16Array(argumentsMax + 1);

function plainText(bytes: Uint8Array, length: number): string {
  if (length === bytes.length && length <= argumentsMax) return textOf(bytes);
  let text = "";
  for (let at = 0; at < length; at += argumentsMax) {
    const part = bytes.subarray(at, Math.min(length, at + argumentsMax));
    text += textOf(part);
  }
  return text;
}

function tail(code: number): number {
  return 0x80 | (code & 0x3f);
}

function isIllFormed(code: number, length: number): boolean {
  if (length === 3) return code < 0x800 || (code >= 0xd800 && code <= 0xdfff);
  return length === 4 && (code < 0x10000 || code > 0x10ffff);
}
