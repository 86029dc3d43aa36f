/** Formats a refusal for a terminal. One without advice may get the usual next step of its code. */
import { errorOf, hasTrait } from "../../core/kernel/errors/catalog.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { withoutColor } from "./colors.ts";

/**
 * `CODE: One sentence. Value: "east-9". Next: vigocli spanner status` on one line. A value that the sentence
 * names is not repeated.
 */
export function refusalText({ code, message, value, next, retryAfterS }: Refusal, paint = withoutColor): string {
  const parts = [`${paint("bad", `${sanitizeForTerminal(code, 80)}:`)} ${sentence(sanitizeForTerminal(message))}`];
  if (value !== undefined && !names(sanitizeForTerminal(message), value))
    parts.push(`Value: "${sanitizeForTerminal(value, 200).replaceAll('"', '\\"')}".`);
  if (retryAfterS !== undefined && next?.endsWith(`again in ${retryAfterS} s`) !== true)
    parts.push(`Try again in ${retryAfterS} s.`);
  const step = next ?? (retryAfterS === undefined && hasTrait(code, "shows-next") ? errorOf(code).next : undefined);
  if (step !== undefined) parts.push(`Next: ${sanitizeForTerminal(step)}`);
  return `${parts.join(" ")}\n`;
}

/** Whether the value stands in quotes, or whole after a space. A short word such as `a` could do the latter by chance. */
function names(message: string, value: string): boolean {
  if (message.includes(`"${value}"`)) return true;
  if (value.length < 4) return false;
  const [, ...rests] = message.replaceAll(" (", " ").split(` ${value.replaceAll(" (", " ")}`);
  return rests.some((rest) => /^[).,:;]*(?: |$)/u.test(rest));
}

function sentence(text: string): string {
  return /[.!?]$/u.test(text) ? text : `${text}.`;
}
