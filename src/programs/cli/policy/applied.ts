/** The part of `config status` that says on how many machines the live policy is applied. */
import { sourceLines } from "../../../adapters/terminal/envoy-listing.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { appliedText, failedOnLive } from "../../../adapters/wording/applied-text.ts";
import type { PolicyStateCounts } from "../../../core/fleet-model/policy-state.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

interface Failed {
  /** Those among `applied` whose run could apply nothing. Left out without any. */
  readonly failed?: number;
}

export interface AppliedJson {
  /** Left out without a policy, and if the server cannot tell. */
  readonly machines?: PolicyStateCounts & Failed & Pick<Answer<"envoy-counts">, "complete" | "bolts">;
}

/** Null without a policy. */
type Counts = (Answer<"envoy-counts"> & Failed) | Refusal | null;

/** A refusal does not fail the command: a server that is out of its spanner has a policy, but no list of envoys. */
export async function askApplied(session: Session): Promise<Counts> {
  try {
    const counts = await session.ask("envoy-counts", {});
    if (counts.status.failed === 0) return counts;
    const { failed } = (await session.ask("envoy-counts", failedOnLive)).status;
    return failed === 0 ? counts : { ...counts, failed };
  } catch (caught) {
    return refusalIn(caught);
  }
}

export function appliedJson(counts: Counts): AppliedJson {
  if (counts === null || "code" in counts) return {};
  const { policyState, failed, complete, bolts } = counts;
  return { machines: { ...policyState, ...(failed !== undefined && { failed }), complete, bolts } };
}

export function appliedLines(counts: Counts): readonly HeadingLine[] {
  if (counts === null) return [];
  if ("code" in counts) return [["fleet", `not known: ${counts.message}`]];
  const { policyState, status, bolts } = counts;
  const failing = status.failed + status.degraded;
  const filters = [
    ...(policyState.pending > 0 ? ["--pending"] : []),
    ...(policyState["no-policy"] > 0 ? ["--no-policy"] : []),
  ];
  return [
    [
      "fleet",
      `${appliedText(policyState, counts.failed ?? 0)}${filters.length === 0 ? "" : ` (vigocli envoys list ${filters.join(" ")})`}`,
    ],
    ...(failing === 0 ? [] : [["failing", `${failing} (vigocli envoys list --failing)`] as const]),
    ...sourceLines(bolts),
  ];
}
