/** Converts UTF-8, because the core has no TextEncoder. Surrogates and overlong forms are refused (RFC 3629). */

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

function encodeAny(text: string): Uint8Array {
  const bytes = new Uint8Array(3 * text.length);
  let length = 0;
  for (let at = 0; at < text.length; at++) {
    const point = text.codePointAt(at) ?? 0xfffd;
    const code = point >= 0xd800 && point <= 0xdfff ? 0xfffd : point;
    const tails = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    bytes[length++] = (leads[tails] ?? 0) | (code >> (6 * tails));
    for (let left = tails - 1; left >= 0; left--) bytes[length++] = tail(code >> (6 * left));
    if (tails === 3) at++;
  }
  return bytes.slice(0, length);
}

/** The high bits of a first byte, by the number of bytes that follow it. */
const leads = [0, 0xc0, 0xe0, 0xf0] as const;

/** The text of well-formed UTF-8, or undefined. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  let at = plainPrefix(bytes);
  let text = plainText(bytes, at);
  if (at === bytes.length) return text;
  // Characters are appended in batches, because appending each one takes thirty times the memory.
  const codes: number[] = [];
  while (at < bytes.length) {
    const first = bytes[at] ?? 0;
    const length = first < 0x80 ? 1 : first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf5 ? 4 : 0;
    if (length === 0 || at + length > bytes.length) return undefined;
    let code = length === 1 ? first : first & (0x7f >> length);
    for (let more = 1; more < length; more++) {
      const next = bytes[at + more] ?? 0;
      if ((next & 0xc0) !== 0x80) return undefined;
      code = (code << 6) | (next & 0x3f);
    }
    if (isIllFormed(code, length)) return undefined;
    if (codes.push(code) === argumentsMax) text += String.fromCodePoint(...codes.splice(0));
    at += length;
  }
  return text + String.fromCodePoint(...codes);
}

/** The length of the ASCII prefix. Nearly all text is ASCII and is converted at once. */
function plainPrefix(bytes: Uint8Array): number {
  let at = 0;
  while (at < bytes.length && (bytes[at] ?? 0x80) < 0x80) at++;
  return at;
}

/** A call with this many arguments is sure to fit the stack. */
const argumentsMax = 4_096;

function plainText(bytes: Uint8Array, length: number): string {
  if (length === bytes.length && length <= argumentsMax)
    return Reflect.apply(String.fromCharCode, String, bytes) as string;
  let text = "";
  for (let at = 0; at < length; at += argumentsMax) {
    const part = bytes.subarray(at, Math.min(length, at + argumentsMax));
    text += Reflect.apply(String.fromCharCode, String, part);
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
