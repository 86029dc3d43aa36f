/**
 * Formats a refusal (CN-4): code, one sentence, the escaped value, the next command.
 */
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { withoutColor } from "./colors.ts";
import { usualNextStep } from "./next-steps.ts";

/** `CODE: One sentence. Value: "east-9". Next: vigocli spanner status` on one line. */
export function refusalText({ code, message, value, next, retryAfterS }: Refusal, paint = withoutColor): string {
  const parts = [`${paint("bad", `${sanitizeForTerminal(code, 80)}:`)} ${sentence(sanitizeForTerminal(message))}`];
  if (value !== undefined) parts.push(`Value: "${sanitizeForTerminal(value, 200).replaceAll('"', '\\"')}".`);
  if (retryAfterS !== undefined && next?.endsWith(`again in ${retryAfterS} s`) !== true)
    parts.push(`Try again in ${retryAfterS} s.`);
  const step = next ?? (retryAfterS === undefined ? usualNextStep(code) : undefined);
  if (step !== undefined) parts.push(`Next: ${sanitizeForTerminal(step)}`);
  return `${parts.join(" ")}\n`;
}

function sentence(text: string): string {
  return /[.!?]$/u.test(text) ? text : `${text}.`;
}
