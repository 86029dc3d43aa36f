/**
 * The regular expressions of a `line` resource. RE2 never backtracks: a search takes at most the size of the expression
 * times the length of the text.
 */
import { RE2JS, RE2JSException } from "re2js";
import { memoizedByText } from "../../core/kernel/collections.ts";

export type LinePattern = RE2JS;

const limits = { characters: 1_000, steps: 2_000 } as const;
const tooLarge = "This regular expression is too large; shorten it, or write + for a large count in braces.";

/** The expression, or a sentence that says what is wrong with it. */
export const linePattern: (text: string) => LinePattern | string = memoizedByText(64, (text) => {
  if (text === "") return "This regular expression is empty, and would match every line.";
  // eslint-disable-next-line no-control-regex -- YAML reads \b in double quotes as a backspace
  if (/[\u0000-\u0008\n]/u.test(text))
    return "This has a control character; put a regular expression in single quotes, where YAML keeps backslashes.";
  if (text.length > limits.characters) return tooLarge;
  try {
    const pattern = RE2JS.compile(fromPython(text));
    return pattern.programSize() > limits.steps ? tooLarge : pattern;
  } catch (caught) {
    if (!(caught instanceof RE2JSException)) throw caught;
    if (/\(\?<?[=!]/u.test(text))
      return "A regular expression here cannot look ahead or behind; name the lines to pass over with `except`.";
    return `This is no regular expression of RE2 (${caught.message.replace(/^error parsing regexp: /u, "")}); correct it.`;
  }
});

/** Roles are written for Python, which has `\Z` for `\z`, and `{,3}` for `{0,3}`. */
function fromPython(text: string): string {
  return text.replace(/\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\{,(?=\d*\})/gu, (part) =>
    part === "\\Z" ? "\\z" : part === "{," ? "{0," : part,
  );
}

const reference = /\\(?:([1-9]\d?)|g<(\w+)>|([\\t]))/gu;

/** The line with `\1`, `\g<1>` and `\g<name>` replaced by those groups, `\t` by a tab and `\\` by a backslash. */
export function withGroups(line: string, textOf: (group: number | string) => string): string {
  return line.replace(reference, (_whole, number?: string, name?: string, sign?: string) => {
    const group = number ?? name;
    if (group === undefined) return sign === "t" ? "\t" : "\\";
    return textOf(/^\d+$/u.test(group) ? Number(group) : group);
  });
}

/** A sentence about a group that the line names and the expression lacks; null without one. */
export function groupFault(line: string, pattern: LinePattern): string | null {
  const named: (number | string)[] = [];
  withGroups(line, (group) => String(named.push(group)));
  const lacking = named.find((one) =>
    typeof one === "number" ? one > pattern.groupCount() : !Object.hasOwn(pattern.namedGroups(), one),
  );
  return lacking === undefined ? null : `\`regexp\` has no group ${lacking}; before a digit, write \\g<1> for \\1.`;
}
