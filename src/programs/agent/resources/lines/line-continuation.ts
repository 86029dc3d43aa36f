/**
 * A `line` resource replaces or removes a setting in a configuration file, and that setting may span several lines.
 * This file finds where it ends (RS-24). Replacing half of a setting is worse than keeping the old one, and so is
 * removing a line that only looked like its continuation. So a setting is changed whole or not at all:
 *
 *   it ends in a backslash                               -> whole
 *   indented lines follow, in a file that continues so   -> whole
 *   indented lines follow that are settings themselves   -> one line, as in smb.conf or below `Match`
 *   other indented lines follow, or it is not closed     -> unclear, until the resource says `continued`
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import type { LineResource, Resource } from "../../../../core/policy/resource.ts";
import { inBytes, type TextLine } from "./text-lines.ts";

/** Files in which an indented line continues the setting above: those of Postfix and of Python's configparser. */
const continuesByIndent: readonly RegExp[] = [
  /\/(?:main\.cf|(?:etc|postfix|mail)\/aliases)$/u,
  /\/(?:fail2ban|supervisor)\/.+\.(?:conf|local)$/u,
  /\/(?:jail\.(?:conf|local)|(?:ansible|setup)\.cfg|tox\.ini)$/u,
];

/** Files of OpenSSH and Samba, where indentation means nothing. */
const ignoresIndent = /\/(?:sshd?_config(?:\.d\/[^/]+)?|\.ssh\/config|smb\.conf)$/u;

/** `name = value` or `name: value`. */
const setting = /^\s*[\w.-]+(?: [\w.-]+){0,8}\s*(?:=|:(?=\s|$))/u;
const heading = /^\s*\[[^\]]+\]\s*$/u;
export const isComment = (text: string): boolean => /^\s*[#;]/u.test(text);
const isBlank = (text: string): boolean => text.trim() === "";
const indentOf = (text: string): number => /^[ \t]*/u.exec(text)?.[0].replaceAll("\t", "        ").length ?? 0;

/** The settings of a file, as seen by one `line` resource. Lines are identified by their index. */
export class Settings {
  readonly #lines: readonly TextLine[];
  readonly #resource: LineResource;
  readonly #catalog: readonly Resource[];
  readonly #wanted: string;
  readonly #isByIndent: boolean;
  /** For each line examined so far, the index of the first line of the setting that it certainly belongs to. */
  readonly #firsts: number[] = [];

  constructor(lines: readonly TextLine[], resource: LineResource, catalog: readonly Resource[]) {
    this.#lines = lines;
    this.#resource = resource;
    this.#catalog = catalog;
    this.#wanted = inBytes(resource.line);
    this.#isByIndent = continuesByIndent.some((form) => form.test(resource.path));
  }

  /**
   * Whether a line only looks like the wanted setting but continues another, as `User=x` among a command's arguments.
   */
  isLookalike(at: number): boolean {
    const { replaces, regexp } = this.#resource;
    const isOwnSetting =
      (replaces ?? regexp) !== undefined && indentOf(this.#wanted) === 0 && setting.test(this.#wanted);
    return isOwnSetting && this.#firstOf(at) < at;
  }

  /**
   * Moves a position past the end of the setting that it lies in, unless the wanted line is written as a continuation.
   */
  placeFor(at: number): number {
    if (indentOf(this.#wanted) > 0 || endsInBackslash(this.#wanted)) return at;
    let place = at;
    while (place < this.#lines.length && this.#firstOf(place) < place) place++;
    return place;
  }

  /** The further lines to remove when this one is replaced by the wanted line. Throws `Refused` (LINE_UNCLEAR). */
  replacedWith(at: number): readonly number[] {
    const text = this.#text(at);
    const wanted = this.#wanted;
    const { continued } = this.#resource;
    // The wanted line is itself continued, so the lines below stay as its continuation.
    if (endsInBackslash(wanted)) return [];
    if (this.#firstOf(at) < at) {
      if (endsInBackslash(text)) throw this.#unclear(at, "stands in the middle of");
      return [];
    }
    const { to, isCertain } = this.#extentAt(at);
    if (isCertain)
      return wanted.endsWith(",") && continued !== true && !endsInBackslash(text) ? [] : this.#rest(at, to);
    // Nothing is made worse by a first line that stays as it is, or leaves the setting as open as it was.
    if (text.trim() === wanted.trim() || (isOpen(wanted) && isOpen(text))) return [];
    throw this.#unclear(at, "may begin");
  }

  /** These lines, in rising order, and those that have to go with them. Throws `Refused` (LINE_UNCLEAR). */
  removedWith(places: readonly number[]): readonly number[] {
    const going = new Set<number>();
    for (const at of places) {
      if (going.has(at)) continue;
      going.add(at);
      if (this.#firstOf(at) < at) {
        // The backslash above it would join the next setting.
        const joinsNext = endsInBackslash(this.#text(at - 1)) && !endsInBackslash(this.#text(at));
        if (joinsNext && !isBlank(this.#text(at + 1))) throw this.#unclear(at, "ends");
        continue;
      }
      const { to, isCertain } = this.#extentAt(at);
      if (!isCertain) throw this.#unclear(at, "may begin");
      for (const other of this.#rest(at, to)) going.add(other);
    }
    return [...going];
  }

  #text(at: number): string {
    return this.#lines[at]?.text ?? "";
  }

  /** The first line of the setting that line `at` belongs to. A result below `at` means that it is a continuation. */
  #firstOf(at: number): number {
    while (this.#firsts.length <= at) {
      const first = this.#firsts.length;
      const to = this.#certainEnd(first) ?? first + 1;
      while (this.#firsts.length < to) this.#firsts.push(first);
    }
    return this.#firsts[at] ?? at;
  }

  /** The index behind the setting that begins here; null when the file does not tell for certain. */
  #certainEnd(at: number): number | null {
    const first = this.#text(at);
    const next = this.#text(at + 1);
    if (this.#resource.continued === false || isComment(first) || isBlank(first)) return at + 1;
    if (this.#isByIndent && setting.test(first)) return endOfIndented(this.#lines, at);
    if (!endsInBackslash(first)) return null;
    // `folder=C:\` ends a setting in most files.
    const isPath = /\S\\$/u.test(first) && indentOf(next) <= indentOf(first);
    return isPath && (setting.test(next) || heading.test(next)) ? null : endOfJoined(this.#lines, at);
  }

  /**
   * The index behind the setting that begins at `at`. Where `#certainEnd` cannot tell, this guesses from backslashes,
   * open brackets and indentation; `isCertain` says whether the guess is safe to act on.
   */
  #extentAt(at: number): { readonly to: number; readonly isCertain: boolean } {
    const certain = this.#certainEnd(at);
    if (certain !== null) return { to: certain, isCertain: true };
    const first = this.#text(at);
    const isCertain = this.#resource.continued === true;
    if (endsInBackslash(first)) return { to: endOfJoined(this.#lines, at), isCertain };
    const closed = endOfOpen(this.#lines, at, openPartOf(first));
    const to = closed ?? endOfIndented(this.#lines, at);
    if (isCertain || closed !== null) return { to, isCertain };
    // As for nginx, where only a semicolon ends a setting.
    const lacksEnd = !first.includes(";") && [this.#wanted, this.#text(to - 1)].every((text) => /;\s*$/u.test(text));
    if (lacksEnd) return { to, isCertain: false };
    if (ignoresIndent.test(this.#resource.path)) return { to: at + 1, isCertain: true };
    const next = this.#lines.slice(at + 1, to).find(({ text }) => !isBlank(text) && !isComment(text))?.text;
    const isNeighbor = next === undefined || (!isOpen(first) && (setting.test(next) || heading.test(next)));
    return isNeighbor || !setting.test(first) ? { to: at + 1, isCertain: true } : { to, isCertain: false };
  }

  /** The lines behind `first` and before `to`, but for those that the policy itself puts there one by one. */
  #rest(first: number, to: number): readonly number[] {
    if (to === first + 1) return [];
    const { path } = this.#resource;
    const others = this.#catalog.filter((one) => one.kind === "line").filter((one) => one !== this.#resource);
    const own = others.filter((one) => one.path === path && one.ensure === "present");
    const kept = new Set(own.map(({ line }) => inBytes(line)));
    const all = Array.from({ length: to - first - 1 }, (_, at) => first + 1 + at);
    return all.filter((at) => !kept.has(this.#text(at)));
  }

  #unclear(at: number, how: "may begin" | "stands in the middle of" | "ends"): Refused {
    const { path } = this.#resource;
    const whole =
      how === "may begin"
        ? "Say `continued: true` if the lines below go with it"
        : "Name the setting by its first line";
    const advice = `${whole}, or say \`continued: false\` if this line alone is meant.`;
    const message = `Line ${at + 1} ${how} a setting of several lines, so nothing was changed. ${advice}`;
    const next = `sed -n '${Math.max(1, at - 2)},${at + 6}p' ${quoted(path)}`;
    return new Refused({ code: "LINE_UNCLEAR", message, value: path, next });
  }
}

/** Two backslashes are an escaped one, and continue nothing. */
function endsInBackslash(text: string): boolean {
  let count = 0;
  while (text.charAt(text.length - 1 - count) === "\\") count++;
  return count % 2 === 1 && !isComment(text);
}

/** Whether the line itself shows that its setting continues. */
function isOpen(text: string): boolean {
  if (closerOf(openPartOf(text)) !== null || text.lastIndexOf("{") > text.lastIndexOf("}")) return true;
  return setting.test(text) && /^(?:[|>][+-]?)?$|,$/u.test(text.replace(setting, "").trim());
}

/** A value that begins with a bracket or a quote and lacks its end; else the bracket that the line ends in, if any. */
function openPartOf(text: string): string {
  const value = setting.test(text) ? text.replace(setting, "").trim() : "";
  return closerOf(value) === null ? (/[([{]$/u.exec(text.trimEnd())?.[0] ?? "") : value;
}

/** The index behind the lines that trailing backslashes join to line `at`. */
function endOfJoined(lines: readonly TextLine[], at: number): number {
  let last = at;
  while (endsInBackslash(lines[last]?.text ?? "")) {
    let next = last + 1;
    while (isComment(lines[next]?.text ?? "")) next++;
    const text = lines[next]?.text ?? "";
    // Systemd goes on behind comments, and a shell does not.
    if (isBlank(text) || (next > last + 1 && indentOf(text) <= indentOf(lines[at]?.text ?? ""))) break;
    last = next;
  }
  return last + 1;
}

/**
 * The index after the indented lines that follow. Comments and empty lines count only between them. A YAML list need
 * not be indented.
 */
function endOfIndented(lines: readonly TextLine[], at: number): number {
  const first = lines[at]?.text ?? "";
  let to = at + 1;
  for (let next = to; next < lines.length; next++) {
    const text = lines[next]?.text ?? "";
    if (isBlank(text) || isComment(text)) continue;
    const isItem = /:\s*$/u.test(first) && /^\s*- /u.test(text) && indentOf(text) === indentOf(first);
    if (indentOf(text) <= indentOf(first) && !isItem) break;
    to = next + 1;
  }
  return to;
}

const closers: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}", '"': '"', "'": "'" };

/** The closing bracket or quote that a value lacks; null if it lacks none. */
function closerOf(value: string): string | null {
  const opener = /^(?:"""|''')/u.exec(value)?.[0] ?? value.charAt(0);
  const closer = opener.length > 1 ? opener : closers[opener];
  return closer === undefined || value.includes(closer, opener.length) ? null : closer;
}

/** The index behind the line that closes the bracket or quote which `value` opens; null if none is open or closed. */
function endOfOpen(lines: readonly TextLine[], at: number, value: string): number | null {
  const closer = closerOf(value);
  if (closer === null) return null;
  const count = (text: string, sign: string): number => text.split(sign).length - 1;
  let depth = 1;
  for (let next = at + 1; next < lines.length; next++) {
    const text = lines[next]?.text ?? "";
    depth += (value.startsWith(closer) ? 0 : count(text, value.charAt(0))) - count(text, closer);
    if (depth <= 0) return next + 1;
  }
  return null;
}
