/** The part of `config status` that says on how many machines the live policy is applied. */
import { sourceLines } from "../../../adapters/terminal/envoy-listing.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { appliedText } from "../../../adapters/wording/applied-text.ts";
import type { PolicyStateCounts } from "../../../core/fleet-model/policy-state.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

export interface AppliedJson {
  /** Left out without a policy, and if the server cannot tell. */
  readonly machines?: PolicyStateCounts & Pick<Answer<"envoy-counts">, "complete" | "bolts">;
}

/** Null without a policy. */
type Counts = Answer<"envoy-counts"> | Refusal | null;

/** A refusal does not fail the command: a server that is out of its spanner has a policy, but no list of envoys. */
export function askApplied(session: Session): Promise<Counts> {
  return session.ask("envoy-counts", {}).catch(refusalIn);
}

export function appliedJson(counts: Counts): AppliedJson {
  if (counts === null || "code" in counts || counts.policyState === undefined) return {};
  return { machines: { ...counts.policyState, complete: counts.complete, bolts: counts.bolts } };
}

export function appliedLines(counts: Counts): readonly HeadingLine[] {
  if (counts === null) return [];
  if ("code" in counts) return [["fleet", `not known: ${counts.message}`]];
  const { policyState, status, bolts } = counts;
  if (policyState === undefined) return [["fleet", "not known: this server is too old to tell"]];
  const failing = status.failed + status.degraded;
  const filters = [
    ...(policyState.pending > 0 ? ["--pending"] : []),
    ...(policyState["no-policy"] > 0 ? ["--no-policy"] : []),
  ];
  return [
    [
      "fleet",
      `${appliedText(policyState)}${filters.length === 0 ? "" : ` (vigocli envoys list ${filters.join(" ")})`}`,
    ],
    ...(failing === 0 ? [] : [["failing", `${failing} (vigocli envoys list --failing)`] as const]),
    ...sourceLines(bolts),
  ];
}
