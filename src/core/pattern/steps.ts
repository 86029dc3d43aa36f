/**
 * Splits the text of a pattern into steps, one for each character or wildcard. Matching and the overlap test both use
 * these steps, so they cannot disagree about what a pattern means.
 *
 *   a         that character           ?         any one character, a dot too
 *   [a-f09]   one of these             *         any run of characters, dots too, or none
 *
 * Brackets contain characters, and ranges of letters or of digits; a literal hyphen comes first or last.
 */
import {
  alphabet,
  areSameClass,
  everyCharacter,
  nameCharacter,
  placeOf,
  placesBetween,
  type CharacterSet,
} from "./alphabet.ts";

/** One step of a pattern: a run of any characters, or one character of a set. A run's set is every character. */
export interface Step extends CharacterSet {
  readonly isRun: boolean;
}

/** Steps and the text they came from in its normal form: lower case, each `**` reduced to `*`. */
export interface Tokens {
  readonly steps: readonly Step[];
  readonly text: string;
}

/** The error in a pattern and the position of its character, counted from 1. */
export interface PatternError {
  readonly position: number;
  readonly why: string;
}

const anyRun: Step = Object.freeze({ isRun: true, ...everyCharacter });
const anyOne: Step = Object.freeze({ isRun: false, ...everyCharacter });

/** The steps of the pattern `*`, which matches every hostname. */
export const anyName: readonly Step[] = Object.freeze([anyRun]);

const literals: readonly Step[] = Array.from(alphabet, (_, place) => oneOf(placesBetween(place, place)));

/** The steps of a pattern's text, or what is wrong with it. */
export function tokenize(source: string): Tokens | PatternError {
  const steps: Step[] = [];
  let text = "";
  let at = 0;
  while (at < source.length) {
    const character = source[at];
    if (character === "[") {
      const found = bracketed(source, at);
      if ("why" in found) return found;
      steps.push(oneOf(found.set));
      text += source.slice(at, found.end).toLowerCase();
      at = found.end;
      continue;
    }
    const isRepeated = character === "*" && steps.at(-1)?.isRun === true;
    if (!isRepeated) {
      const step = character === "*" ? anyRun : character === "?" ? anyOne : literals[placeOf(source.charCodeAt(at))];
      if (step === undefined) return { position: at + 1, why: unexpected(source, at) };
      steps.push(step);
      text += source.slice(at, at + 1).toLowerCase();
    }
    at++;
  }
  return { steps, text };
}

function oneOf(set: CharacterSet): Step {
  return Object.freeze({ isRun: false, letters: set.letters, others: set.others });
}

function unexpected(source: string, at: number): string {
  if (source[at] === "]") return `"]" has no opening "["`;
  const hint = source.charCodeAt(at) > 0x7f ? "; write international names in their xn-- form" : "";
  return `${nameCharacter(source, at)} is neither a hostname character nor a wildcard (* ? [a-z])${hint}`;
}

/** The set between the brackets that open at `open`, and the index after the closing bracket. */
function bracketed(source: string, open: number): { readonly set: CharacterSet; readonly end: number } | PatternError {
  const first = open + 1;
  const close = source.indexOf("]", first);
  if (close < 0) return { position: open + 1, why: `"[" is never closed` };
  if (close === first) return { position: open + 1, why: "the brackets are empty" };
  if (source[first] === "!" || source[first] === "^") {
    return { position: first + 1, why: "brackets cannot exclude; list the characters that match" };
  }
  let letters = 0;
  let others = 0;
  let at = first;
  while (at < close) {
    const range = rangeAt(source, at, first, close);
    if ("why" in range) return range;
    const set = placesBetween(range.from, range.to);
    letters |= set.letters;
    others |= set.others;
    at = range.end;
  }
  return { set: { letters, others }, end: close + 1 };
}

interface Range {
  readonly from: number;
  readonly to: number;
  readonly end: number;
}

/** The character or range that begins at `at`, as places. */
function rangeAt(source: string, at: number, first: number, close: number): Range | PatternError {
  const from = placeOf(source.charCodeAt(at));
  if (from < 0) return { position: at + 1, why: `${nameCharacter(source, at)} is not a hostname character` };
  const isHyphen = source[at] === "-";
  if (isHyphen && at !== first && at !== close - 1) {
    return { position: at + 1, why: "a hyphen in brackets must be first, last, or between the ends of a range" };
  }
  if (isHyphen || source[at + 1] !== "-" || at + 2 >= close) return { from, to: from, end: at + 1 };
  const to = placeOf(source.charCodeAt(at + 2));
  if (to < 0) return { position: at + 3, why: `${nameCharacter(source, at + 2)} is not a hostname character` };
  if (!areSameClass(from, to)) return { position: at + 1, why: "a range must join two letters or two digits" };
  if (to < from) return { position: at + 1, why: "a range must be in ascending order" };
  return { from, to, end: at + 3 };
}
