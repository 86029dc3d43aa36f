/** Cleans a pasted text of the characters that mail clients, chats and editors add. */
import { fromHex } from "./hex.ts";
import { decodeUtf8 } from "./utf8.ts";

const invisible = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/gu;
const wrapping = /[\s"'`<>\p{Pi}\p{Pf}„‚]/u;

/** The lines of the text, without reply marks, outer blanks, invisible characters and quoted-printable encoding. */
export function pastedLines(text: string): string[] {
  const lines = text.replace(/\r\n?/gu, "\n");
  return plainLines(/=\n|=(?:20|0A|0D)$/mu.test(lines) ? fromQuotedPrintable(lines) : lines);
}

/** The same for a text in which every `=` stands for itself. */
export function plainLines(text: string): string[] {
  return text
    .replace(invisible, "")
    .split(/\r\n?|\n/u)
    .map((line) => line.replace(/^[\s>|]+/u, "").trimEnd());
}

function fromQuotedPrintable(text: string): string {
  const decode = (escapes: string): string => decodeUtf8(fromHex(escapes.replaceAll("=", "").toLowerCase())) ?? escapes;
  return text.replace(/=\n(?:>+ )*/gu, "").replace(/(?:=[0-9A-F]{2})+/gu, decode);
}

/** One value without the quotes and blanks around it. */
export function unquoted(text: string): string {
  const characters = text.replace(invisible, "").split("");
  const isContent = (character: string): boolean => !wrapping.test(character);
  return characters.slice(characters.findIndex(isContent), characters.findLastIndex(isContent) + 1).join("");
}

/** Finds `count` hex digits after a label, even if grouped or wrapped. Undefined for no find, or two that differ. */
export function digitsAfter(label: string, count: number, text: string): string | undefined {
  const form = new RegExp(`${label}((?:[\\s:]*[0-9a-f]){${count}})(?![\\w:])`, "gu");
  const found = [...pastedLines(text).join("\n").matchAll(form)].map(([, digits = ""]) =>
    digits.replace(/[\s:]/gu, ""),
  );
  return new Set(found).size === 1 ? found[0] : undefined;
}
