/** Converts bytes to lower-case hex and back. Every merge reads ids, for which `Uint8Array.fromHex` takes six times as long. */
import { Bug } from "./assert.ts";

/** The value of each character code, or -1. A table is faster than comparisons, which mispredict on random digits. */
const digitValues = new Int8Array(128).fill(-1);
for (const one of "0123456789abcdefABCDEF") digitValues[one.charCodeAt(0)] = parseInt(one, 16);

/** Lower-case hex, two digits a byte. */
export function toHex(bytes: Uint8Array): string {
  return bytes.toHex();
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
