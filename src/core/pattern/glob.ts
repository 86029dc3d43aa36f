/**
 * Parses glob patterns for hostnames, and matches hostnames against them. A pattern that no valid hostname can match is
 * refused like a misspelt one, because a bolt that claimed it would never get an envoy. Carries PA-5.
 */
import { memoizedByText } from "../kernel/collections.ts";
import { done, refused, type Outcome, type Refusal } from "../kernel/refusal.ts";
import { alphabet, firstAlphanumeric, hasCharacter, onlyCharacter, placeOf } from "./alphabet.ts";
import { isHostname, parseHostname, type Hostname } from "./hostname.ts";
import { anyName, tokenize, type Step } from "./steps.ts";
import { shortestHostname } from "./witness.ts";

declare const patternBrand: unique symbol;

/** A parsed pattern; frozen. Two patterns with the same text are the same pattern. */
export interface Pattern {
  readonly [patternBrand]: true;
  /** In normal form: lower case, runs of `*` reduced to one. */
  readonly text: string;
  /** One step for each character, `?`, set or `*` of the text. The step of a `*` is called a run (`isRun`). */
  readonly steps: readonly Step[];
  /** True when the pattern has no `*`, so that all its matches have the same length. */
  readonly isFixed: boolean;
  /** Steps before the first `*`, and after the last; all of them when there is none. */
  readonly headSteps: number;
  readonly tailSteps: number;
  /** Characters in the shortest text it matches. */
  readonly lengthMin: number;
  /** The literal text that every match begins with, and ends with. For a plain hostname both are the whole text. */
  readonly prefix: string;
  readonly suffix: string;
  /** The literal texts between the `*`s; null if the pattern also has a `?` or a set of several characters. */
  readonly pieces: readonly string[] | null;
}

/** Characters in a pattern's text, at most. */
export const patternLimit = 253;

/** The pattern, or `PATTERN_INVALID` with the position of what is wrong, counted from 1. */
export function parsePattern(text: string): Outcome<Pattern> {
  if (text === "") return refused(invalid(text, "A pattern must not be empty."));
  if (text.length > patternLimit) {
    return refused(invalid(text, `A pattern has at most ${patternLimit} characters; this one has ${text.length}.`));
  }
  return parseOnce(text);
}

/** Parsing is cached, because every change of a roster parses all its patterns again. */
const parseOnce = memoizedByText(256, parseSteps);

function parseSteps(text: string): Outcome<Pattern> {
  const tokens = tokenize(text);
  if ("why" in tokens) return refused(invalid(text, `At character ${tokens.position}: ${tokens.why}.`));
  if (!isHostname(simplestText(tokens.steps)) && shortestHostname(tokens.steps, anyName) === undefined) {
    return refused(
      invalid(text, "No valid hostname matches the pattern; look for dots and hyphens in a row or at an end."),
    );
  }
  return done(patternOf(tokens.text, tokens.steps));
}

/**
 * A text that the steps match, with one letter or digit wherever they leave a choice. For nearly all patterns it is a
 * valid hostname, which saves the search for one.
 */
function simplestText(steps: readonly Step[]): string {
  let text = "";
  for (const step of steps) {
    text += onlyCharacter(step) ?? alphabet[firstAlphanumeric(step.letters, step.others)] ?? "-";
  }
  return text;
}

function invalid(text: string, message: string): Refusal {
  return {
    code: "PATTERN_INVALID",
    message,
    value: text,
    next: "Write patterns like web1.example.com, *.east.example.com, db-?.example.com or node[0-9].example.com.",
  };
}

function patternOf(text: string, steps: readonly Step[]): Pattern {
  const firstRun = steps.findIndex((step) => step.isRun);
  const isFixed = firstRun < 0;
  const lastRun = steps.findLastIndex((step) => step.isRun);
  const pattern: Omit<Pattern, typeof patternBrand> = {
    text,
    steps: Object.freeze(steps),
    isFixed,
    headSteps: isFixed ? steps.length : firstRun,
    tailSteps: isFixed ? steps.length : steps.length - 1 - lastRun,
    lengthMin: steps.filter((step) => !step.isRun).length,
    prefix: literalRun(steps).join(""),
    suffix: literalRun(steps.toReversed()).reverse().join(""),
    pieces: piecesOf(steps),
  };
  return Object.freeze(pattern) as Pattern;
}

function piecesOf(steps: readonly Step[]): readonly string[] | null {
  const pieces = [""];
  for (const step of steps) {
    const character = step.isRun ? "" : onlyCharacter(step);
    if (character === undefined) return null;
    if (step.isRun) pieces.push("");
    else pieces[pieces.length - 1] += character;
  }
  return pieces;
}

/** The characters of the steps up to the first that is not a literal. */
function literalRun(steps: readonly Step[]): string[] {
  const characters: string[] = [];
  for (const step of steps) {
    const character = onlyCharacter(step);
    if (character === undefined) break;
    characters.push(character);
  }
  return characters;
}

/** Like `matches`, for texts that have not been parsed. An invalid pattern or hostname matches nothing. */
export function matchesText(pattern: string, hostname: string): boolean {
  const parsed = parsePattern(pattern);
  const name = parseHostname(hostname);
  return parsed.ok && name.ok && matches(parsed.value, name.value);
}

/**
 * Whether the pattern matches the whole hostname. On a mismatch it backtracks only to the latest `*`, which can absorb
 * whatever an earlier one could. That takes at most (length of the hostname) x (steps of the pattern) comparisons,
 * 64,009 under the limits, and about the hostname's length for the patterns people write.
 */
export function matches(pattern: Pattern, hostname: Hostname): boolean {
  if (hostname.length < pattern.lengthMin) return false;
  if (!hostname.startsWith(pattern.prefix) || !hostname.endsWith(pattern.suffix)) return false;
  const { steps, pieces } = pattern;
  if (pieces !== null) return pieces.length === 1 ? hostname === pieces[0] : hasInOrder(hostname, pieces);
  let at = 0;
  let step = 0;
  // For backtracking: the step after the latest `*` (-1 before any), and where in the hostname that `*` ends so far.
  let afterRun = -1;
  let runEnd = 0;
  while (at < hostname.length) {
    const token = steps[step];
    if (token?.isRun === true) {
      afterRun = ++step;
      runEnd = at;
      if (step === steps.length) return true;
    } else if (token !== undefined && hasCharacter(token, placeOf(hostname.charCodeAt(at)))) {
      at++;
      step++;
    } else if (afterRun < 0) {
      return false;
    } else {
      step = afterRun;
      at = ++runEnd;
    }
  }
  if (steps[step]?.isRun === true) step++;
  return step === steps.length;
}

/** Whether the middle pieces occur in order in the hostname, between its first piece and its last. */
function hasInOrder(hostname: string, pieces: readonly string[]): boolean {
  let at = pieces[0]?.length ?? 0;
  const end = hostname.length - (pieces.at(-1)?.length ?? 0);
  for (let piece = 1; piece < pieces.length - 1; piece++) {
    const text = pieces[piece] ?? "";
    const found = hostname.indexOf(text, at);
    if (found < 0) return false;
    at = found + text.length;
  }
  return at <= end;
}
