/** Decodes the text in people's files and pipes: UTF-8, or UTF-16 as Windows saves it. */
import { decodeUtf8 } from "../../core/kernel/utf8.ts";

export interface DecodedText {
  /** Without a byte order mark; `undecoded` stands for bytes that are no text. */
  readonly text: string;
  /** The first line with such bytes, from 1; null when there are none. */
  readonly badLine: number | null;
}

export const undecoded = "\ufffd";
export const notUtf8 = "This is not text in UTF-8; save it as UTF-8.";

export function decodeText(given: Uint8Array): DecodedText {
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.length);
  const wide = utf16Of(bytes);
  const text = (wide ?? bytes.toString("utf8")).replace(/^\ufeff/u, "");
  if (wide !== undefined || !text.includes(undecoded) || decodeUtf8(bytes) !== undefined)
    return { text, badLine: null };
  return { text, badLine: text.slice(0, text.indexOf(undecoded)).split("\n").length };
}

/** UTF-16 is recognized by its byte order mark, or by the zero bytes of two leading ASCII characters. */
function utf16Of(bytes: Buffer): string | undefined {
  if (bytes.length < 2 || bytes.length % 2 === 1) return undefined;
  const head = bytes.toString("hex", 0, 4);
  const isLittle = /^(?:fffe|(?:..00){2})/u.test(head);
  if (!isLittle && !/^(?:feff|(?:00..){2})/u.test(head)) return undefined;
  const text = (isLittle ? bytes : Buffer.from(bytes).swap16()).toString("utf16le");
  return text.includes("\0") || /\p{Surrogate}/u.test(text) ? undefined : text;
}
