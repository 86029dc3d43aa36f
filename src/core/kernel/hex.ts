/** Converts bytes to lower-case hex and back. It is tuned for speed, because every merge converts ids. */
import { Bug } from "./assert.ts";

const digitCodes: readonly number[] = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
/** The value of each character code, or -1. A table is faster than comparisons, which mispredict on random digits. */
const digitValues = new Int8Array(128).fill(-1);
for (const one of "0123456789abcdefABCDEF") digitValues[one.charCodeAt(0)] = parseInt(one, 16);
/** Bytes are converted in parts of the length of an id. */
const partBytes = 32;
/** Collects the digits of one part. Making a string of them at once is thirty times as fast as appending each. */
const codes: number[] = Array.from({ length: 2 * partBytes }, () => 0);

/** Lower-case hex, two digits a byte. */
export function toHex(bytes: Uint8Array): string {
  let text = "";
  for (let from = 0; from < bytes.length; from += partBytes) text += partHex(bytes, from);
  return text;
}

function partHex(bytes: Uint8Array, from: number): string {
  let length = 0;
  for (let at = from; at < bytes.length && length < codes.length; at++) {
    const byte = bytes[at] ?? 0;
    codes[length++] = digitCodes[byte >> 4] ?? 0;
    codes[length++] = digitCodes[byte & 15] ?? 0;
  }
  return String.fromCharCode(...(length === codes.length ? codes : codes.slice(0, length)));
}

/** The bytes of lower- or upper-case hex. Throws `Bug` on anything else: check outside input first. */
export function fromHex(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length >> 1);
  putHex(text, bytes, 0);
  return bytes;
}

/** Like `fromHex`, but writes into `bytes` from `start` on. The caller makes sure that they fit. */
export function putHex(text: string, bytes: Uint8Array, start: number): void {
  if (text.length % 2 !== 0) throw new Bug(`hex text of odd length ${text.length}`);
  for (let at = 0; at < text.length; at += 2) {
    bytes[start + (at >> 1)] = (digit(text.charCodeAt(at)) << 4) | digit(text.charCodeAt(at + 1));
  }
}

function digit(code: number): number {
  const value = digitValues[code] ?? -1;
  if (value < 0) throw new Bug(`not a hex digit: character ${code}`);
  return value;
}
