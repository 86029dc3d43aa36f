/** The zod type of a hostname pattern, in server.yaml, stacks and scenarios. */
import { z } from "zod";
import { parsePattern } from "../../core/pattern/glob.ts";
import { isHostname } from "../../core/pattern/hostname.ts";
import { lintRange } from "../../core/pattern/number-range.ts";

/**
 * A hostname pattern in its normal form. A pattern that looks like a range of numbers but does not match as one is
 * refused, unless `takesRanges` is set; then the caller warns of it.
 */
export function pattern({ takesRanges = false } = {}): z.ZodType<string, string> {
  return z.string().transform((text, context) => {
    if (isHostname(text)) return text;
    const parsed = parsePattern(text);
    const lintWarning = parsed.ok && takesRanges ? undefined : lintRange(text);
    if (lintWarning !== undefined) {
      context.addIssue({ code: "custom", message: lintWarning });
      return z.NEVER;
    }
    if (parsed.ok) return parsed.value.text;
    const allowed = "for example web1.example.com, *.east.example.com or node[0-9].example.com";
    context.addIssue({ code: "custom", message: parsed.refusal.message, params: { allowed } });
    return z.NEVER;
  });
}
