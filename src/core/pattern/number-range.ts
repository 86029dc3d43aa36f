/**
 * Detects a common mistake in patterns that operators type: a range of numbers. To pdsh and Slurm `web[01-12]`
 * is twelve machines, but as a glob it is web0, web1 and web2. Stored patterns must keep their meaning as globs, so
 * this is a separate check that runs on new input before `parsePattern`.
 */
import type { Refusal } from "../kernel/refusal.ts";
import { patternLimit } from "./glob.ts";

const range = /[[{](\d{1,6})(?:-|:|\.\.|\u2013)(\d{1,6})[\]}]/gu;
const cause = "[...] stands for one character, not for a range of numbers";

/** A sentence that explains the mistake and gives the patterns that were meant; undefined if there is no such range. */
export function lintRange(pattern: string): string | undefined {
  if (pattern.length > patternLimit || !/[[{]/u.test(pattern)) return undefined;
  for (const { 0: whole, 1: from = "", 2: to = "", index } of pattern.matchAll(range)) {
    if (/^\[\d-\d\]$/u.test(whole) || Number(from) > Number(to)) continue;
    const meant = globsOf(from, to).map((glob) => pattern.slice(0, index) + glob + pattern.slice(index + whole.length));
    const why = whole.startsWith("{") ? "Patterns have no {...}" : cause;
    return `${why}; for ${from} to ${to} write ${meant.join(" and ")}${meant.length > 1 ? ", each by itself" : ""}.`;
  }
  const sets = pattern.match(/\[[^\]]*\]/gu) ?? [];
  // With each valid range of digits replaced by "#", a digit next to one, or a comma between numbers, is a mistake.
  if (!sets.some((set) => /\d#|#\d|[\d#],[\d#]/u.test(set.replace(/\d-\d/gu, "#")))) return undefined;
  return `${cause}; list its digits, as in [1235], and write longer numbers as in 1[0-2].`;
}

/** `PATTERN_INVALID` for the first pattern that has a range of numbers; null if none has. */
export function rangeRefusal(patterns: readonly string[]): Refusal | null {
  for (const value of patterns) {
    const message = lintRange(value);
    if (message !== undefined) return { code: "PATTERN_INVALID", message, value, next: "the same for each pattern" };
  }
  return null;
}

/** Globs that together match exactly the numbers `from` to `to`, padded with zeros to the length of `from`. */
function globsOf(from: string, to: string): string[] {
  const end = Number(to) + 1;
  const globs: string[] = [];
  for (let number = Number(from); number < end;) {
    const digits = String(number).padStart(from.length, "0");
    let at = digits.length - 1;
    let step = 1;
    while (at > 0 && digits[at] === "0" && number + step * 10 <= end) [at, step] = [at - 1, step * 10];
    const first = Number(digits[at]);
    const count = Math.min(10 - first, Math.floor((end - number) / step));
    const choice = count === 1 ? `${first}` : `[${first}-${first + count - 1}]`;
    globs.push(digits.slice(0, at) + choice + "[0-9]".repeat(digits.length - 1 - at));
    number += count * step;
  }
  return globs;
}
