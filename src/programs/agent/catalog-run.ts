/** One run: applies a catalog to this machine and returns the report for its bolt. */
import { platform } from "node:os";
import type { GuardOrder } from "../../core/agent/machine.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { runLimits, withFailure, type AppliedRun, type RunTrigger } from "../../core/fleet-model/run.ts";
import { decodeCatalog } from "../../core/policy/codec.ts";
import { envoyValues } from "../../core/policy/fill.ts";
import type { Catalog } from "../../core/policy/live.ts";
import { wallMs } from "../../adapters/os/clock.ts";
import { apply, type ApplyOptions } from "./apply.ts";
import { fillOrStop } from "./apply-values.ts";
import { gatherFacts, nodeArchOf } from "./machine-facts.ts";
import { refreshesInFile } from "./resources/pending-refreshes.ts";
import { codedLine, type Refusal } from "../../core/kernel/refusal.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { refusalLine } from "./resources/resource-refusal.ts";
import type { Facts } from "../../core/policy/facts.ts";
import { memoized } from "../../core/kernel/collections.ts";
import { hasGivenWay } from "./resources/commands/program-result.ts";

/** The machine that catalogs are applied to. */
export interface RunTarget {
  /** The folder that stands for `/`; null: the whole machine. */
  readonly root: string | null;
  readonly hostname: string;
  /** The agent's own state, which no resource may touch. */
  readonly stateFolder: string;
  readonly refreshesFile: string;
}

export interface CatalogRunOptions extends Pick<
  ApplyOptions,
  | "dryRun"
  | "isRemote"
  | "shutdown"
  | "cancel"
  | "withdrawn"
  | "defer"
  | "onResult"
  | "download"
  | "fetches"
  | "onFetching"
  | "local"
> {
  readonly catalog: Catalog;
  /** By default those of the machine. */
  readonly facts?: Facts;
  readonly version: number;
  readonly trigger: RunTrigger;
  /** Null in a run of the agent that has no guard; left out in any other run. */
  readonly guard?: GuardOrder | null;
}

/** A resident agent applies the same bytes again and again. */
const decoded = memoized((bytes: Uint8Array) => decodeCatalog(bytes));

const versionWithdrawn: Refusal = {
  code: "POLICY_WITHDRAWN",
  message: "This version was rolled back during the run, so only a part of it was applied.",
  next: "wait for the rollback to be applied. No run follows if the rollback leaves this machine without a policy",
};

/** With a refusal, nothing is applied and the run reports that refusal. */
export async function runCatalog(
  machine: RunTarget,
  options: CatalogRunOptions,
  refusal: Refusal | null = null,
): Promise<AppliedRun> {
  const { catalog, version, trigger, guard, facts = gatherFacts(machine.root), ...rest } = options;
  const values = envoyValues(machine.hostname, facts, platform(), nodeArchOf(facts.architecture));
  const before = (earlier: Catalog) => (): readonly Resource[] => {
    const read = resourcesOf(earlier);
    return typeof read === "string" ? [] : fillOrStop(read, values).filled;
  };
  const startedMs = wallMs();
  const startedAt = performance.now();
  const resources = refusal === null ? resourcesOf(catalog) : refusalLine(refusal);
  const result =
    typeof resources === "string"
      ? { counts: { ok: 0, changed: 0, failed: 0, skipped: 0 }, outcomes: [], error: resources }
      : await apply(resources, {
          ...rest,
          root: machine.root,
          stateFolder: machine.stateFolder,
          values,
          ...(guard !== undefined && {
            guard: guard?.type === "keep" ? { ...guard, before: before(guard.before) } : guard,
          }),
          refreshes: refreshesInFile(machine.refreshesFile),
          undoing: { stateFolder: machine.stateFolder, fingerprint: catalog.fingerprint, isRetry: trigger === "push" },
        });
  const tookMs = Math.min(runLimits.tookMs, Math.round(performance.now() - startedAt));
  const run = { trigger, fingerprint: catalog.fingerprint, policyVersion: version, startedMs, tookMs, ...result };
  // A withdrawn run that only skipped resources would otherwise look converged.
  const isPartial = options.withdrawn?.aborted === true && !hasGivenWay(options.withdrawn) && result.counts.skipped > 0;
  return isPartial ? withFailure(run, "policy", refusalLine(versionWithdrawn)) : run;
}

/** The resources of a catalog, or the reason why it cannot be decoded. */
export function resourcesOf({ bytes }: Catalog): readonly Resource[] | string {
  const read = decoded(bytes);
  // A bolt sends only policies that it can read, so this agent is older than its bolt.
  return read instanceof Malformed
    ? codedLine("POLICY_UNREADABLE", `This vigo cannot read its policy (${read.message}); upgrade it.`)
    : read;
}
