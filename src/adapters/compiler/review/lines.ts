/** Reviews regular expressions and the escapes in lines and contents, and finds an expression in a field that takes plain words. */
import { keyOf, type LineResource, type Resource } from "../../../core/policy/resource.ts";
import type { Remark, Reviewer } from "./reviewer.ts";
import { patternFields } from "../../../core/policy/kinds/files.ts";
import { fillText, unescapeBraces } from "../../../core/policy/fill.ts";
import { groupFault, linePattern } from "../../os/line-pattern.ts";

const keys = ["replaces", "after", "before"] as const;
/**
 * Matches a text that looks like a regular expression. Lines of syslog begin with `mail.*` or `*.*`, so `.*` counts
 * only at the start, or after a blank, a `=` or a word with a capital.
 */
const expression = /^\^|\\s[*+]|(?:^|^[A-Z]\w*|[ =])\.[*+]/u;
const message =
  "This is no regular expression, but the text with which a line begins; write `Listen` for `^Listen .*`, " +
  "or use `regexp`, `insert_after` or `insert_before`.";

function expressionRemarks(resource: Resource): Remark[] {
  if (resource.kind !== "line") return [];
  return keys.flatMap((key) => {
    const start = resource[key] ?? "";
    return expression.test(start) && !resource.line.startsWith(start) ? { message, field: [key], isMistake: true } : [];
  });
}

function patternRemarks(resource: Resource): Remark[] {
  if (resource.kind !== "line") return [];
  return patternFields.flatMap((name): Remark[] => {
    const value = resource[name];
    if (value === undefined) return [];
    // Only the machine knows its facts.
    const pattern = linePattern(unescapeBraces(fillText(value, () => "1")));
    if (typeof pattern === "string")
      return [{ message: pattern, value, field: [keyOf(resource, name)], refuses: true }];
    const fault = name === "regexp" && resource.backrefs === true ? groupFault(resource.line, pattern) : null;
    return fault === null ? [] : [{ message: fault, field: ["line"], refuses: true }];
  });
}

export const patternReviewer: Reviewer = {
  concerns: (written) => written.kind === "line" && patternFields.some((name) => written[name] !== undefined),
  review: patternRemarks,
};

export const lineReviewer: Reviewer = {
  concerns: (written) =>
    written.kind === "line" &&
    (keys.some((key) => written[key]?.includes("{{") === true) || expressionRemarks(written).length > 0),
  review: expressionRemarks,
};

const strayGroup =
  "Without `backrefs`, a group such as \\1 is written to the file as it is. Write `backrefs: true` beside a `regexp` " +
  "to have it filled in, or `backrefs: false` if it is to stay.";
const strayBreak =
  "\\n and \\r are no line breaks here, and stay two characters. Write one `line` for each line, placed with `insert_after`";
const strayWhole = "\\0 stays two characters. Write \\g<0> for the whole match, or \\\\0 if it is to stay.";

const strayContent =
  "\\n stays two characters here. Put the content in double quotes or in a block after `|` to get line breaks, or write " +
  "`template: false` if it is to stay.";

/** Whether the text has `\n` outside of quotes. Within quotes it is probably meant for printf, a prompt or JSON. */
function hasBareBreak(text: string): boolean {
  return text
    .replace(/\\[\\"]/gu, "")
    .replace(/"[^"]*"|'[^']*'/gu, "")
    .includes("\\n");
}

/** The messages about escapes that would stay in a line as text. They quote nothing, since the line may have a secret. */
function escapeMessages({ line, regexp, backrefs }: LineResource): string[] {
  const text = line.replaceAll("\\\\", "");
  if (backrefs === true)
    return [
      ...(/\\[nr]/u.test(text) ? [`${strayBreak}, or \\\\n if it is to stay.`] : []),
      ...(/\\0(?!\d)/u.test(text) ? [strayWhole] : []),
    ];
  // A line for sed has groups of its own, which come first.
  const mayMeanGroup = regexp?.includes("(") === true || /^[^(]*\\[1-9g]/u.test(text);
  return [
    ...(mayMeanGroup && /\\(?:[1-9]|g<\w+>)/u.test(text) ? [strayGroup] : []),
    ...(hasBareBreak(text) ? [`${strayBreak}, or \`backrefs: false\` if it is to stay.`] : []),
  ];
}

/**
 * Finds `\n` in a content of one line. The author of several lines knows how to break them, and in /etc/issue `\n`
 * stands for the hostname.
 */
export const contentEscapeReviewer: Reviewer = {
  concerns: (written) => written.kind === "file" && written.content.includes("\\n") && written.path !== "/etc/issue",
  review: (_, { entry: { content, template } }) =>
    typeof content === "string" && template === undefined && !content.includes("\n") && hasBareBreak(content)
      ? [{ message: strayContent, field: ["content"], isMistake: true }]
      : [],
};

export const escapeReviewer: Reviewer = {
  concerns: (written) => written.kind === "line" && written.ensure === "present" && /\\|\{\{/u.test(written.line),
  review: (resource, { entry }) =>
    resource.kind !== "line" || entry["backrefs"] === false
      ? []
      : escapeMessages(resource).map((text) => ({ message: text, field: ["line"], isMistake: true })),
};
