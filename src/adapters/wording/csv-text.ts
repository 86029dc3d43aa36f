/** CSV by RFC 4180, in which text stays text when a spreadsheet opens it. */
import { escapeUnsafe } from "../../core/kernel/text.ts";

/** One line with its end. Text that a spreadsheet would take for a formula gets an apostrophe in front. */
export function csvRow(cells: readonly string[]): string {
  const texts = cells.map((cell) => escapeUnsafe(cell).replace(/^(?=\s*[=+@-])/u, "'"));
  return `${texts.map((text) => `"${text.replaceAll('"', '""')}"`).join(",")}\r\n`;
}
