/** Reviews the regular expressions of a `line`, and warns of one in a field that takes plain words. */
import { keyOf, type Resource } from "../../../core/policy/resource.ts";
import type { Remark, Reviewer } from "./reviewer.ts";
import { patternFields } from "../../../core/policy/kinds/files.ts";
import { fillText, unescapeBraces } from "../../../core/policy/fill.ts";
import { groupFault, linePattern } from "../../os/line-pattern.ts";

const keys = ["replaces", "after", "before"] as const;
/** `mail.*` and `*.*` begin lines of syslog, so `.*` counts only after a blank, a `=` or a word with a capital. */
const expression = /^\^|\\s[*+]|(?:^|^[A-Z]\w*|[ =])\.[*+]/u;
const message =
  "This is no regular expression, but the text with which a line begins; write `Listen` for `^Listen .*`, " +
  "or use `regexp`, `insert_after` or `insert_before`.";

function expressionRemarks(resource: Resource): Remark[] {
  if (resource.kind !== "line") return [];
  return keys.flatMap((key) => {
    const start = resource[key] ?? "";
    return expression.test(start) && !resource.line.startsWith(start) ? { message, field: [key] } : [];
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
