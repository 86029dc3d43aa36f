/** Finds the lines of a policy that the machines of an ephemeral token can get. */
import { idDigits, nameWithId } from "../pattern/ephemeral.ts";
import { matches, parsePattern } from "../pattern/glob.ts";
import { isHostname } from "../pattern/hostname.ts";
import { overlap } from "../pattern/overlap.ts";

export interface TokenLines {
  /** The first line that matches all of its names; null without one. */
  readonly all: string | null;
  /** The earlier lines that match only some. A machine can draw keys until its digits fit one of these. */
  readonly some: readonly string[];
}

const namedMax = 5;

export function linesForToken(lines: readonly { readonly match: string }[], pattern: string): TokenLines {
  const exact = parsePattern(nameWithId(pattern, "[0-9]".repeat(idDigits)));
  // Only a very long name leaves no room for the exact form.
  const names = exact.ok ? exact : parsePattern(nameWithId(pattern, "?".repeat(idDigits)));
  // A line that asks anything of the digits fails for one of these.
  const samples = Array.from("0123456789", (digit) => nameWithId(pattern, digit.repeat(idDigits))).filter(isHostname);
  const some: string[] = [];
  for (const { match } of lines) {
    const line = isHostname(match) ? null : parsePattern(match);
    if (line?.ok !== true || !names.ok) continue;
    if (samples.every((name) => matches(line.value, name))) return { all: match, some };
    if (some.length < namedMax && overlap(line.value, names.value) !== undefined) some.push(match);
  }
  return { all: null, some };
}
