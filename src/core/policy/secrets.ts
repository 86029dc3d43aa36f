/** Finds the secret variables of resources, and hides their values in texts (SC-1, SC-4). */
import type { Resource } from "./resource.ts";

/** What is shown in place of a secret. */
export const hiddenText = "(secret)";

/** The level that secrets came with: older bolts would write them to `.live/`. */
export const secretsLevel = 4;

/** A piece of a secret of this length is hidden even without the rest, as in a text that was cut or escaped. */
const pieceLength = 8;
/** Shorter lines of a multi-line secret, such as a closing brace, reveal nothing and are not hidden. */
const shortestLine = 4;

/** The secrets that a resource uses: `{{ name }}` in a crate, their values in a catalog. */
export function secretsOf(resource: Resource): readonly string[] {
  return "secrets" in resource ? (resource.secrets ?? []) : [];
}

/** A function that hides these values, their lines, and pieces of them. */
export function maskOf(values: readonly string[], longestPiece: number = pieceLength): (text: string) => string {
  const byLength = new Map<number, Set<string>>();
  for (const value of new Set(values)) {
    const lines = value.trim().split(/\s*\n\s*/u);
    for (const line of lines.filter(({ length }) => length >= (lines.length > 1 ? shortestLine : 1))) {
      const length = Math.min(line.length, longestPiece);
      const pieces = byLength.getOrInsertComputed(length, () => new Set());
      for (let at = 0; at + length <= line.length; at++) pieces.add(line.slice(at, at + length));
    }
  }
  if (byLength.size === 0) return (text) => text;
  // A text may be masked twice, and a secret may be a part of `hiddenText`, so that word is left alone.
  return (text) =>
    text
      .split(hiddenText)
      .map((part) => without(byLength, part))
      .join(hiddenText);
}

/** Replaces each run of overlapping or adjacent pieces by one `hiddenText`. `end` is where the last piece ended. */
function without(byLength: ReadonlyMap<number, ReadonlySet<string>>, text: string): string {
  let shown = "";
  let end = 0;
  for (let at = 0; at < text.length; at++) {
    for (const [length, pieces] of byLength) {
      if (!pieces.has(text.slice(at, at + length))) continue;
      if (at > end || end === 0) shown += `${text.slice(end, at)}${hiddenText}`;
      end = Math.max(end, at + length);
    }
  }
  return `${shown}${text.slice(end)}`;
}
