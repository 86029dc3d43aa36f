/** Converts bytes to base64 (RFC 4648). It is tuned for long inputs, because every page of removals is stored so. */
const digitCodes: readonly number[] = Array.from(
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
  (digit) => digit.charCodeAt(0),
);
const paddingCode = "=".charCodeAt(0);
/** Bytes are converted in parts of this length, which is a multiple of three. */
const partBytes = 768;
/** Collects the digits of one part. Making a string of them at once is much faster than appending each. */
const codes: number[] = Array.from({ length: (4 * partBytes) / 3 }, () => 0);

export function toBase64(bytes: Uint8Array): string {
  let text = "";
  for (let from = 0; from < bytes.length; from += partBytes) text += partBase64(bytes.subarray(from, from + partBytes));
  return text;
}

function partBase64(bytes: Uint8Array): string {
  let length = 0;
  for (let at = 0; at < bytes.length; at += 3) {
    const group = ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
    codes[length++] = digitCodes[group >> 18] ?? 0;
    codes[length++] = digitCodes[(group >> 12) & 63] ?? 0;
    codes[length++] = digitCodes[(group >> 6) & 63] ?? 0;
    codes[length++] = digitCodes[group & 63] ?? 0;
  }
  codes.fill(paddingCode, Math.ceil((4 * bytes.length) / 3), length);
  return String.fromCharCode(...(length === codes.length ? codes : codes.slice(0, length)));
}
