/** Converts bytes to Base64 without padding and back, for bytes that are stored as text. It is tuned for speed. */
import { Bug } from "./assert.ts";

const digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const digitCodes = Uint8Array.from(digits, (digit) => digit.charCodeAt(0));
/** The value of each character code, or -1. */
const digitValues = new Int8Array(128).fill(-1);
for (const [value, code] of digitCodes.entries()) digitValues[code] = value;
/** Text is made in parts of this many bytes, because a call takes only so many arguments. */
const partBytes = 3_072;

export function toBase64(bytes: Uint8Array): string {
  const parts: string[] = [];
  for (let from = 0; from < bytes.length; from += partBytes) {
    const codes: number[] = [];
    for (let at = from; at < bytes.length && at < from + partBytes; at += 3) {
      const group = ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
      for (let shift = 18; shift >= 0; shift -= 6) codes.push(digitCodes[(group >> shift) & 63] ?? 0);
    }
    parts.push(String.fromCharCode(...codes));
  }
  return parts.join("").slice(0, Math.ceil((bytes.length * 4) / 3));
}

/** Throws `Bug` on a character that is no digit: this reads only what `toBase64` wrote. */
export function fromBase64(text: string): Uint8Array {
  const bytes = new Uint8Array(Math.floor((text.length * 3) / 4));
  for (let at = 0, to = 0; at < text.length; at += 4, to += 3) {
    const group =
      (value(text, at) << 18) | (value(text, at + 1) << 12) | (value(text, at + 2) << 6) | value(text, at + 3);
    if (group < 0) throw new Bug("not a digit of Base64");
    // A typed array ignores what is written beyond its end.
    bytes[to] = group >> 16;
    bytes[to + 1] = group >> 8;
    bytes[to + 2] = group;
  }
  return bytes;
}

function value(text: string, at: number): number {
  return at < text.length ? (digitValues[text.charCodeAt(at)] ?? -1) : 0;
}
