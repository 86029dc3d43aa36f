/** Warns of a `line` that looks for its place by a regular expression, which finds nothing and leaves the old line. */
import type { Resource } from "../../core/policy/resource.ts";
import type { Remark, Reviewer } from "./stacks-reviewer.ts";

const keys = ["replaces", "after", "before"] as const;
/** `mail.*` and `*.*` begin lines of syslog, so `.*` counts only after a blank, a `=` or a word with a capital. */
const expression = /^\^|\\s[*+]|(?:^|^[A-Z]\w*|[ =])\.[*+]/u;
const message =
  "This is no regular expression, but the text with which a line begins; write `Listen` for `^Listen .*`.";

function expressionRemarks(resource: Resource): Remark[] {
  if (resource.kind !== "line") return [];
  return keys.flatMap((key) => {
    const start = resource[key] ?? "";
    return expression.test(start) && !resource.line.startsWith(start) ? { message, field: [key] } : [];
  });
}

export const lineReviewer: Reviewer = {
  concerns: (written) =>
    written.kind === "line" &&
    (keys.some((key) => written[key]?.includes("{{") === true) || expressionRemarks(written).length > 0),
  review: expressionRemarks,
};
