/** `--on HOST` of `config publish` and `config rollback`: the agent of one machine reports what it would change. */
import { Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { countsText, outcomeText } from "../../../adapters/wording/dry-run-text.ts";
import { dryRunLimits } from "../../../core/fleet-model/dry-run.ts";
import { sanitizeForTerminal } from "../../../core/kernel/text.ts";
import type { MachineDryRunJson } from "../../admin-api/verbs/policy.ts";
import { badUsage, type Session } from "../session.ts";

/** Checks that --on comes with --dry-run, and extends the timeout by the time that the machine may take. */
export function prepareOn(session: Session, { on, dryRun }: { readonly on?: string; readonly dryRun: boolean }): void {
  if (on === undefined) return;
  if (!dryRun) {
    const message = "--on is for dry runs: a policy is published to all machines or to none.";
    throw badUsage(message, on, "repeat the command with --dry-run");
  }
  session.waitUpTo(session.timeoutMs + dryRunLimits.machineMs);
}

/**
 * Prints the machine's report below the table; JSON and YAML have it in `on`. Throws `Refused` if the run would fail.
 */
export function showMachine(session: Session, found: MachineDryRunJson): void {
  const { hostname, counts, error } = found;
  if (session.isTable) session.host.out(`\n${machineText(found)}`);
  if (counts.failed === 0 && error === null) return;
  const message =
    error === null
      ? `${countText(counts.failed, "resource")} would fail on machine ${hostname}.`
      : `The dry run on machine ${hostname} did not finish.`;
  const next = "correct the policy or the machine, then repeat the command";
  throw new Refused({ code: "DRY_RUN_FAILED", message, value: hostname, next });
}

function machineText(found: MachineDryRunJson): string {
  const subject = `On ${sanitizeForTerminal(found.hostname)}`;
  const unmatched = found.isMatched ? "" : "No line of envoys.vgo matches this machine.\n";
  const more = found.more === 0 ? "" : `... ${countText(found.more, "resource")} more, not shown\n`;
  return `${unmatched}${found.outcomes.map(outcomeText).join("")}${more}${countsText(subject, found)}`;
}
