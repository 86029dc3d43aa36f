/**
 * Decides exactly whether two patterns match a common hostname, and gives one as an example. Cheap tests come first,
 * because a new pattern is compared with thousands; they rule a pair out only when no text at all matches both. Carries
 * PA-6.
 */
import { intersects } from "./alphabet.ts";
import { parsePattern, type Pattern } from "./glob.ts";
import type { Hostname } from "./hostname.ts";
import type { Step } from "./steps.ts";
import { shortestHostname } from "./witness.ts";

/** A shortest hostname that both match, whatever the order of the arguments; undefined when no valid hostname does. */
export function overlap(a: Pattern, b: Pattern): Hostname | undefined {
  if (!shareText(a, b)) return undefined;
  return a.text < b.text ? shortestHostname(a.steps, b.steps) : shortestHostname(b.steps, a.steps);
}

/** The shortest hostname of a pattern, and others that a narrower pattern is unlikely to match too. */
export function examplesOf(text: string): Hostname[] {
  const pattern = parsePattern(text);
  return ["*", "*zq*", "*907*"].flatMap((other) => {
    const parsed = parsePattern(other);
    return pattern.ok && parsed.ok ? (overlap(pattern.value, parsed.value) ?? []) : [];
  });
}

/**
 * Whether any text, hostname or not, matches both. If both have a `*`, it is enough that their heads (before the first
 * `*`) and their tails (after the last) agree: the longer head, both middles and the longer tail then form such a text.
 */
export function shareText(a: Pattern, b: Pattern): boolean {
  if (!headsIntersect(a, b) || !tailsIntersect(a, b)) return false;
  if (a.isFixed) return b.isFixed ? a.lengthMin === b.lengthMin : fits(b, a.steps);
  return b.isFixed ? fits(a, b.steps) : true;
}

function headsIntersect(a: Pattern, b: Pattern): boolean {
  const shared = Math.min(a.headSteps, b.headSteps);
  for (let at = 0; at < shared; at++) if (!stepsIntersect(a.steps[at], b.steps[at])) return false;
  return true;
}

function tailsIntersect(a: Pattern, b: Pattern): boolean {
  // Two patterns without `*` overlap only if their lengths are equal, and then the heads have covered every step.
  if (a.isFixed && b.isFixed) return true;
  const shared = Math.min(a.tailSteps, b.tailSteps);
  for (let back = 1; back <= shared; back++) {
    if (!stepsIntersect(a.steps[a.steps.length - back], b.steps[b.steps.length - back])) return false;
  }
  return true;
}

function stepsIntersect(a: Step | undefined, b: Step | undefined): boolean {
  return a !== undefined && b !== undefined && intersects(a, b);
}

/**
 * Like `matches`, but the name has a set of characters at each position. The positions are independent of each other,
 * so greedy matching is still exact.
 */
function fits(pattern: Pattern, name: readonly Step[]): boolean {
  const { steps } = pattern;
  let at = 0;
  let step = 0;
  // For backtracking: the step after the latest `*` (-1 before any), and where in the name that `*` ends so far.
  let afterRun = -1;
  let runEnd = 0;
  while (at < name.length) {
    if (steps[step]?.isRun === true) {
      afterRun = ++step;
      runEnd = at;
    } else if (stepsIntersect(steps[step], name[at])) {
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
