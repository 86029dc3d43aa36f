/** Cleans a pasted text of the characters that mail clients, chats and editors add. */
import { splitLines } from "./text.ts";

const invisible = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/gu;
const wrapping = /[\s"'`<>\p{Pi}\p{Pf}„‚]/u;

/** The lines of the text, without reply marks, outer blanks and invisible characters. */
export function pastedLines(text: string): string[] {
  return splitLines(text.replace(invisible, "")).map((line) => line.replace(/^[\s>|]+/u, "").trimEnd());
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
