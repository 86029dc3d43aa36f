/** Makes text from machines and other users safe to show on a page (T41). */
import { escapeUnsafe, isPrintable } from "../../core/kernel/text.ts";

/**
 * The same value, whose texts show control characters and marks that turn the direction of text as their codes; line
 * breaks stay. That markup does nothing is up to whoever writes it as text.
 */
export function printable<Value>(value: Value): Value {
  return printableOf(value) as Value;
}

function printableOf(value: unknown): unknown {
  if (typeof value === "string") return isPrintable(value) ? value : value.split("\n").map(escapeUnsafe).join("\n");
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(printableOf);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, printableOf(item)]));
}
