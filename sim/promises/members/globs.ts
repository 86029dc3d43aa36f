/**
 * A slow, obvious twin of hostnames and patterns, written from docs/reference/scripting.md and the rules PA-1 and PA-6.
 * It shares no code with the product, so that a mistake there does not repeat itself here.
 */
import { memoizedByText } from "../../../src/core/kernel/collections.ts";

const letters = "abcdefghijklmnopqrstuvwxyz";
const digits = "0123456789";
const anyCharacter = `${letters}${digits}-.`;
const label = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/u;

/** Each part is `*`, or the characters that may stand in its place. */
type Parts = readonly string[];

export function isValidHostname(text: string): boolean {
  const labels = text.replaceAll(/[A-Z]/gu, (upper) => upper.toLowerCase()).split(".");
  return text.length <= 253 && labels.every((one) => label.test(one));
}

/** Null when the text is not spelled like a pattern. */
const partsOf = memoizedByText(512, (pattern): Parts | null => {
  if (pattern.length > 253 || !/^(?:[a-zA-Z0-9.*?-]|\[[a-zA-Z0-9.-]+\])+$/u.test(pattern)) return null;
  const parts = (pattern.toLowerCase().match(/\[[^\]]+\]|./gu) ?? []).map((part) => {
    if (part === "?") return anyCharacter;
    return part.startsWith("[") ? listedIn(part.slice(1, -1)) : part;
  });
  return parts.includes("") ? null : parts;
});

/** The characters that a pair of brackets lists; empty when it is misspelt. */
function listedIn(inner: string): string {
  if (!/^-?(?:[a-z]-[a-z]|\d-\d|[^-])*-?$/u.test(inner)) return "";
  const ranges = (inner.match(/[^-]-[^-]|./gu) ?? []).map((range) =>
    anyCharacter.slice(anyCharacter.indexOf(range.charAt(0)), anyCharacter.indexOf(range.slice(-1)) + 1),
  );
  return ranges.includes("") ? "" : ranges.join("");
}

export function isValidPattern(pattern: string): boolean {
  return sharedHostname(pattern, "*") !== null;
}

/** The spelling in which bolts show a pattern. */
export function normalForm(pattern: string): string {
  return pattern.toLowerCase().replaceAll(/\*+/gu, "*");
}

export function fits(pattern: string, hostname: string): boolean {
  const parts = partsOf(pattern);
  if (parts === null) return false;
  const text = hostname.toLowerCase();
  // The lengths of those beginnings of the hostname that the parts so far can match, in rising order.
  let ends = [0];
  for (const part of parts) {
    const [first] = ends;
    if (first === undefined) return false;
    if (part === "*") ends = Array.from({ length: text.length - first + 1 }, (_, more) => first + more);
    else ends = ends.filter((end) => end < text.length && part.includes(text.charAt(end))).map((end) => end + 1);
  }
  return ends.includes(text.length);
}

/** A valid hostname that both patterns match; null if there is none. */
export function sharedHostname(one: string, other: string): string | null {
  return sharedByPair(`${one}\n${other}`);
}

const sharedByPair = memoizedByText(4_096, (pair): string | null => {
  const [one, other, more] = pair.split("\n").map(partsOf);
  if (!one || !other || more !== undefined) return null;
  // Counting the length of labels makes the search much longer, and few patterns need it.
  const quick = shortestShared(one, other, false);
  const found = quick === null || isValidHostname(quick) ? quick : shortestShared(one, other, true);
  return found !== null && isValidHostname(found) ? found : null;
});

/** Tries all texts in the order of their length, but goes on with only one of those that leave the same choices. */
function shortestShared(one: Parts, other: Parts, countsLabels: boolean): string | null {
  const seen = new Set<string>();
  const due: { readonly at: number; readonly otherAt: number; readonly text: string }[] = [];
  const reach = (at: number, otherAt: number, text: string): void => {
    const last = text.slice(text.lastIndexOf(".") + 1);
    const length = countsLabels ? last.length : Math.min(last.length, 1);
    const state = `${at} ${otherAt} ${length} ${last.endsWith("-")}`;
    if (length > 63 || seen.has(state)) return;
    seen.add(state);
    due.push({ at, otherAt, text });
    if (one[at] === "*") reach(at + 1, otherAt, text);
    if (other[otherAt] === "*") reach(at, otherAt + 1, text);
  };
  reach(0, 0, "");
  for (const { at, otherAt, text } of due) {
    const mayEndLabel = /[a-z0-9]/u.test(text.slice(-1));
    if (at === one.length && otherAt === other.length && mayEndLabel) return text;
    const part = one[at] ?? "";
    const otherPart = other[otherAt] ?? "";
    for (const character of part === "*" ? anyCharacter : part) {
      if (otherPart !== "*" && !otherPart.includes(character)) continue;
      if ((character === "." && !mayEndLabel) || (character === "-" && (text === "" || text.endsWith(".")))) continue;
      reach(part === "*" ? at : at + 1, otherPart === "*" ? otherAt : otherAt + 1, text + character);
    }
  }
  return null;
}
