/**
 * Text for people: sanitized for a terminal (T31, T43), suggested for a mistyped word, quoted for a shell. Characters
 * that could steer a terminal, change the reading direction, hide, or start a new line are escaped; long text is cut.
 */

// C0, DEL and C1; zero-width and bidirectional marks; line and paragraph separator; byte-order mark; lone surrogates.
const unsafe =
  // eslint-disable-next-line no-control-regex -- control characters are what this looks for
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]|\p{Surrogate}/gu;

/** The lines of a text that any system has saved, without their ends. */
export function splitLines(text: string): string[] {
  return text.split(/\r\n?|\n/u);
}

/** The number of characters that are kept of a long text by default. */
export const shownCharacters = 2_048;

/** The text on one line, without unsafe characters, at most `limit` characters of it. */
export function sanitizeForTerminal(text: string, limit: number = shownCharacters): string {
  return escapeUnsafe(text.length > limit ? `${text.slice(0, limit)}... (${text.length} characters)` : text);
}

/** The whole text with every unsafe character as \uXXXX; inside a JSON string that means the same character. */
export function escapeUnsafe(text: string): string {
  return text.replace(unsafe, (character) => `\\u${(character.codePointAt(0) ?? 0).toString(16).padStart(4, "0")}`);
}

/** Whether the text can be shown as it is. */
export function isPrintable(text: string): boolean {
  return escapeUnsafe(text) === text;
}

/** Longer words are not compared: they are hardly typing errors, and the cost is quadratic in the length. */
const comparedCharacters = 64;

/**
 * The suggestion for a mistyped word: the known one with the fewest edits (Levenshtein, and swapped neighbors), the
 * first among equals; undefined when none is near. Near is one edit for every three characters, at least one. Case and
 * the difference between `-` and `_` cost nothing.
 */
export function closestWord(word: string, known: readonly string[]): string | undefined {
  if (word.length > comparedCharacters) return undefined;
  const typed = plain(word);
  let best: string | undefined;
  let bestEdits = Math.max(1, Math.floor(word.length / 3)) + 1;
  for (const candidate of known) {
    if (candidate.length > comparedCharacters || candidate === word) continue;
    const edits = editsBetween(typed, plain(candidate));
    if (edits < bestEdits) [best, bestEdits] = [candidate, edits];
  }
  return best;
}

function plain(word: string): string {
  return word.toLowerCase().replaceAll("-", "_");
}

/** The number of insertions, deletions, replacements and swaps of neighbors that turn one text into the other. */
export function editsBetween(a: string, b: string): number {
  let older: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const isSame = a[i - 1] === b[j - 1];
      let edits = Math.min(
        (previous[j] ?? 0) + 1,
        (current[j - 1] ?? 0) + 1,
        (previous[j - 1] ?? 0) + (isSame ? 0 : 1),
      );
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (isSwap) edits = Math.min(edits, (older[j - 2] ?? 0) + 1);
      current.push(edits);
    }
    [older, previous] = [previous, current];
  }
  return previous[b.length] ?? 0;
}

/** Quotes a path, if needed, so that a shell reads it as one word. */
export function quoted(path: string): string {
  return /^[\w@%+=:,./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}

/** All strings in a value, however deep. */
export function textsOf(value: unknown): string[] {
  const texts: string[] = [];
  const visit = (one: unknown): void => {
    if (typeof one === "string") texts.push(one);
    else if (typeof one === "object" && one !== null) Object.values(one).forEach(visit);
  };
  visit(value);
  return texts;
}
