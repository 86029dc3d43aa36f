/** One dry run of a catalog on this machine, and its report cut to the size of a message. */
import { codedLine } from "../../../core/kernel/refusal.ts";
import { dryRunLimits, type DryRunOutcome, type DryRunReport } from "../../../core/fleet-model/dry-run.ts";
import { runLimits } from "../../../core/fleet-model/run.ts";
import { encodeCatalog } from "../../../core/policy/codec.ts";
import { catalogFingerprint } from "../../../core/policy/live.ts";
import { cutBytes, fairShare, listedAs } from "../apply-report.ts";
import { runCatalog, type RunTarget } from "../catalog-run.ts";

/** Enough for the sentence of a failure. */
const leastDetailBytes = 160;

export interface LookOptions {
  readonly isRemote: boolean;
  /** Ends it early; what is left is unknown. */
  readonly cancel: AbortSignal;
  readonly onOutcome?: (outcome: DryRunOutcome) => void;
}

/** A null catalog means that no line of the policy matches this machine, which would still lose its cron jobs. */
export async function lookAt(
  machine: RunTarget,
  catalog: Uint8Array | null,
  { isRemote, cancel, onOutcome }: LookOptions,
): Promise<DryRunReport> {
  const counts = { ok: 0, changed: 0, unknown: 0, failed: 0, skipped: 0 };
  const outcomes: DryRunOutcome[] = [];
  const bytes = catalog ?? encodeCatalog([]);
  const right = new Set<string>();
  let cutAt: string | undefined;
  const { error } = await runCatalog(machine, {
    catalog: { bytes, fingerprint: catalogFingerprint(bytes) },
    version: 0,
    trigger: "operator",
    dryRun: true,
    isRemote,
    shutdown: null,
    cancel,
    defer: () => undefined,
    onResult: (id, result, detail) => {
      if (cancel.aborted) cutAt ??= cutBytes(id, runLimits.idBytes);
      counts[cancel.aborted ? "unknown" : result]++;
      if (result === "ok") right.add(id);
      else if (result === "failed" && right.delete(id)) counts.ok--;
      const listed = listedAs(result, detail);
      if (cancel.aborted || listed === null) return;
      const outcome = { id, result: listed, detail };
      outcomes.push(outcome);
      onOutcome?.(outcome);
    },
  });
  if (cutAt === undefined) return { counts, outcomes, error };
  const why = isRemote ? `had used its ${dryRunLimits.machineMs / 1_000} seconds` : "was interrupted";
  return {
    counts,
    outcomes,
    error: codedLine("DRY_RUN_CUT", `The dry run ${why} at ${cutAt}; the rest was not checked.`),
  };
}

/** Cuts a report to the size of a message. Failures are kept first, and long details are cut before short ones. */
export function fitReport(report: DryRunReport): DryRunReport {
  const all = report.outcomes.map((outcome) => ({ ...outcome, id: cutBytes(outcome.id, runLimits.idBytes) }));
  const kept = new Set<DryRunOutcome>();
  let left: number = dryRunLimits.reportBytes;
  for (const outcome of all.toSorted((a, b) => Number(b.result === "failed") - Number(a.result === "failed"))) {
    const after = left - Buffer.byteLength(outcome.id);
    if (after < (kept.size + 1) * leastDetailBytes) break;
    left = after;
    kept.add(outcome);
  }
  const outcomes = all.filter((outcome) => kept.has(outcome));
  const lengths = outcomes.map(({ detail }) => Buffer.byteLength(detail));
  const limit = fairShare(lengths, left, left);
  return { ...report, outcomes: outcomes.map((outcome) => ({ ...outcome, detail: cutBytes(outcome.detail, limit) })) };
}
