/**
 * Finds the no-break spaces and their kin that keep a file from being read. Text from a web page or a word processor has
 * them in place of blanks, and YAML takes them for letters, so its complaint is often about another line. They may also
 * be meant, as in the content of a file. So one is blamed only if the file has fewer problems without it.
 */
import type { Position } from "./problem.ts";

export interface OddSpace {
  readonly place: Position;
  readonly message: string;
}

const wide = "\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000";
const invisible = "\u00ad\u200b\u200e\u200f\u2060\ufeff";
const anyOdd = new RegExp(`[${wide}${invisible}]`, "u");
/** One in the indentation, beside a mark of YAML, or at the end of a line. */
const besideMark = new RegExp(
  `(?<=(?:^|[:,[{-]) {0,200})${anyOdd.source}|${anyOdd.source}(?= {0,200}(?:[:,#\\]}]|$))`,
  "mu",
);

/** Each try reads the whole file, so a large one gets fewer. */
const tries = { least: 3, most: 50, characters: 2_000_000 };

/**
 * The guilty spaces of a text that has problems, at most one a line, and the problems that remain without any.
 * `keyOf` tells problems apart, and must not depend on columns.
 */
export function blameOddSpaces<Found>(
  text: string,
  problemsOf: (text: string) => readonly Found[],
  keyOf: (problem: Found) => string,
): { readonly guilty: readonly OddSpace[]; readonly remaining: readonly Found[] } {
  if (!anyOdd.test(text)) return { guilty: [], remaining: [] };
  const lines = linesOf(text);
  const mended = lines.map(withPlainSpaces);
  const remaining = problemsOf(mended.join(""));
  const known = new Set(remaining.map(keyOf));
  const odd = [...lines.entries()].filter(([at, line]) => line !== mended[at]);
  const likely = odd.filter(([, line]) => besideMark.test(line));
  const count = Math.max(tries.least, Math.min(tries.most, Math.floor(tries.characters / text.length)));
  const guilty = [...new Set([...likely, ...odd])]
    .slice(0, count)
    .filter(([at, line]) => problemsOf(mended.with(at, line).join("")).some((one) => !known.has(keyOf(one))))
    .map(([at, line]) => oddSpaceAt(line, at + 1, besideMark.exec(line)?.index ?? line.search(anyOdd)));
  return { guilty, remaining };
}

/**
 * By line, one that stands beside a mark of YAML, outside quotes and comments. The file was read, so it has become part
 * of a key or a value.
 */
export function oddSpacesIn(text: string): ReadonlyMap<number, OddSpace> {
  const found = new Map<number, OddSpace>();
  for (const [index, written] of linesOf(text).entries()) {
    if (!anyOdd.test(written)) continue;
    const at = written
      .replace(/"(?:[^"\\]|\\.)*"|'[^']*'| #.*/gu, (meant) => "x".repeat(meant.length))
      .search(besideMark);
    if (at !== -1) found.set(index + 1, oddSpaceAt(written, index + 1, at));
  }
  return found;
}

/** With their ends. */
function linesOf(text: string): string[] {
  return text.split(text.includes("\n") ? /(?<=\n)/u : /(?<=\r)/u);
}

/** An invisible one stands for a blank only where YAML needs one and there is none. */
function withPlainSpaces(line: string): string {
  return line
    .replace(new RegExp(`[${wide}]|(?<=:|^ {0,200}-)[${invisible}]+(?=\\S)`, "gu"), " ")
    .replace(new RegExp(`[${invisible}]`, "gu"), "");
}

function oddSpaceAt(written: string, line: number, at: number): OddSpace {
  const character = written.charAt(at);
  const code = `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;
  const kind = "\u00a0\u2007\u202f".includes(character) ? "a no-break space" : "a special space";
  const message = invisible.includes(character)
    ? `This is an invisible character (${code}); take it out.`
    : `This is ${kind} (${code}); YAML needs a plain one.`;
  return { place: { line, column: at + 1 }, message };
}
