/** Formats a refusal for a terminal. One without advice may get the usual next step of its code. */
import { errorOf, hasTrait } from "../../core/kernel/errors/catalog.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { withoutColor } from "./colors.ts";

/** `CODE: One sentence. Value: "east-9". Next: vigocli spanner status` on one line. */
export function refusalText({ code, message, value, next, retryAfterS }: Refusal, paint = withoutColor): string {
  const parts = [`${paint("bad", `${sanitizeForTerminal(code, 80)}:`)} ${sentence(sanitizeForTerminal(message))}`];
  if (value !== undefined) parts.push(`Value: "${sanitizeForTerminal(value, 200).replaceAll('"', '\\"')}".`);
  if (retryAfterS !== undefined && next?.endsWith(`again in ${retryAfterS} s`) !== true)
    parts.push(`Try again in ${retryAfterS} s.`);
  const step = next ?? (retryAfterS === undefined && hasTrait(code, "shows-next") ? errorOf(code).next : undefined);
  if (step !== undefined) parts.push(`Next: ${sanitizeForTerminal(step)}`);
  return `${parts.join(" ")}\n`;
}

function sentence(text: string): string {
  return /[.!?]$/u.test(text) ? text : `${text}.`;
}
