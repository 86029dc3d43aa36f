/** How far the live policy has got, in the words of the terminal and the pages. */
import type { PolicyState, PolicyStateCounts } from "../../core/fleet-model/policy-state.ts";
import { countText } from "./amount-text.ts";

/** A machine's state; null for `applied`, which needs no remark. */
export const policyRemarks: Readonly<Record<PolicyState, string | null>> = {
  applied: null,
  pending: "pending",
  "no-policy": "no policy",
  unknown: "policy not known",
};

/** "applied on 2 of 6 machines; 3 pending, 1 with no policy". */
export function appliedText({ applied, pending, "no-policy": noPolicy, unknown }: PolicyStateCounts): string {
  const all = countText(applied + pending + noPolicy + unknown, "machine");
  if (unknown > 0 && applied + pending === 0) return `not known yet for ${all}`;
  const others = [
    ...(pending > 0 ? [`${pending} pending`] : []),
    ...(noPolicy > 0 ? [`${noPolicy} with no policy`] : []),
  ];
  return `applied on ${applied} of ${all}${others.length === 0 ? "" : `; ${others.join(", ")}`}`;
}

/** The warning of a publish or a rollback that leaves machines without a line. */
export function unmatchedText(unmatched: {
  readonly count: number;
  readonly losing: number;
  readonly hostnames: readonly string[];
}): string {
  const { count, losing, hostnames } = unmatched;
  const names = [...hostnames, ...(count > hostnames.length ? ["..."] : [])].join(", ");
  const before = losing === 0 ? "" : `; ${losing} had a line before`;
  return `no line matches ${countText(count, "machine")} (${names}), so no policy is applied there${before}`;
}
