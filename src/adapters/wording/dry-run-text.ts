/** Words the results of a dry run on a machine, the same way for `vigo` and `vigocli`. */
import type { DryRunOutcome, DryRunReport } from "../../core/fleet-model/dry-run.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";

const lineCharacters = 2_000;

export function outcomeText({ id, result, detail }: DryRunOutcome): string {
  const lines = detail.split("\n").map((line) => `  ${sanitizeForTerminal(line, lineCharacters)}\n`);
  return `${result === "changed" ? "would change" : result}  ${sanitizeForTerminal(id)}\n${lines.join("")}`;
}

/** The closing summary. `subject` names the policy or the machine. */
export function countsText(subject: string, { counts, error }: DryRunReport): string {
  const { ok, changed, unknown, failed, skipped } = counts;
  const open = unknown === 0 ? "" : `, ${unknown} unknown before the run`;
  const line = `${subject}: ${changed} would change, ${ok} are right, ${failed} failed, ${skipped} skipped${open}.\n`;
  return error === null ? line : `${line}${sanitizeForTerminal(error, lineCharacters)}\n`;
}
