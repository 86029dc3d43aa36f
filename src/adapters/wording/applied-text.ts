/** How far the live policy has got, in the words of the terminal and the pages. */
import type { PolicyState, PolicyStateCounts } from "../../core/fleet-model/policy-state.ts";
import { isFailing, type EnvoyStatus } from "../../core/fleet-model/run.ts";
import type { Unserved } from "../../core/protocol/unserved.ts";
import { countText, namesText } from "./amount-text.ts";
import type { UnableMachines } from "../../core/protocol/policy.ts";
import { assertionNeeds } from "../../core/policy/assertion.ts";

/** The machines that have run the live policy, and could apply nothing. To people, that is not "applied". */
export const failedOnLive = { policyState: "applied", status: "failed" } as const;

export interface ShownState {
  /** Without its bolt, nobody would notice that a machine has gone offline. */
  readonly reachability: "online" | "offline" | "unknown";
  readonly policyState: PolicyState | "not-applied";
}

/** The state of one machine as the pages, their export and vigocli tell it to people. JSON has what was last reported. */
export function shownState(envoy: {
  readonly reachability: "online" | "offline";
  readonly policyState: PolicyState;
  readonly status: EnvoyStatus;
  readonly unserved?: Unserved;
}): ShownState {
  const { reachability, policyState, status, unserved } = envoy;
  const isFailed = policyState === failedOnLive.policyState && status === failedOnLive.status;
  return {
    reachability: reachability === "online" && unserved !== undefined ? "unknown" : reachability,
    policyState: isFailed ? "not-applied" : policyState,
  };
}

/** Counts and filters go by the reported state, so the name of one says what else `shownState` may make of it. */
export function countedStateText(state: string, failed: number, isUnsure: boolean): string {
  if (state === "online" && isUnsure) return "online or unknown";
  return state === failedOnLive.policyState && failed > 0 ? "applied or failed" : state;
}

/** Whether a status has a bolt that is silent or gone, and whose machines are still listed. */
export function hasUnserved(status: {
  readonly bolts: readonly { readonly marks: readonly string[]; readonly isVacant?: true }[];
  readonly unserved?: readonly unknown[];
}): boolean {
  const { bolts, unserved = [] } = status;
  return (
    unserved.length > 0 ||
    bolts.some(({ marks, isVacant }) => !isVacant && marks.includes("stale") && marks.includes("link down"))
  );
}

/** Null for `applied`, which needs no remark. */
const policyRemarks: Readonly<Record<ShownState["policyState"], string | null>> = {
  applied: null,
  "not-applied": "not applied",
  pending: "pending",
  "no-policy": "no policy",
  unknown: "policy not known",
  waiting: "waits for its wave",
};

/** A failing machine may have had its wave and taken the version back, which its row does not tell. */
export function policyRemark(state: ShownState["policyState"], status: EnvoyStatus): string | null {
  return state === "waiting" && isFailing(status) ? "reverted the new version or waits for it" : policyRemarks[state];
}

/** "applied on 2 of 6 machines; 3 pending, 1 with no policy". `failed` counts the machines of `failedOnLive`. */
export function appliedText(counts: PolicyStateCounts, failed: number): string {
  const { applied, pending, "no-policy": noPolicy, unknown, waiting = 0 } = counts;
  const all = countText(applied + pending + noPolicy + unknown + waiting, "machine");
  if (unknown > 0 && applied + pending === 0) return `not known yet for ${all}`;
  const others = [
    ...(failed > 0 ? [`${failed} could apply none of it`] : []),
    ...(pending > 0 ? [`${pending} pending`] : []),
    ...(waiting > 0 ? [`${waiting} without the new version`] : []),
    ...(noPolicy > 0 ? [`${noPolicy} with no policy`] : []),
  ];
  return `applied on ${Math.max(0, applied - failed)} of ${all}${others.length === 0 ? "" : `; ${others.join(", ")}`}`;
}

/** The warning of a publish or a rollback that leaves machines without a line. */
export function unmatchedText(unmatched: {
  readonly count: number;
  readonly losing: number;
  readonly hostnames: readonly string[];
}): string {
  const { count, losing, hostnames } = unmatched;
  const names = namesText(hostnames, count);
  const before = losing === 0 ? "" : `; ${losing} had a line before`;
  return `no line matches ${countText(count, "machine")} (${names}), so no policy is applied there${before}`;
}

/** The warning of a publish that asks of machines what their system or agent cannot do. */
export function unableText(
  unable: Omit<UnableMachines, "hostnames"> & { readonly hostnames: readonly string[] },
): string {
  const { system, needs, count, hostnames, resourceCount, resources } = unable;
  const machines = `${countText(count, "machine")} with ${system} (${namesText(hostnames, count)})`;
  if (needs === assertionNeeds)
    return `${machines} will apply nothing at all, since an assertion fails: ${namesText(resources, resourceCount)}`;
  return `${machines} cannot apply ${namesText(resources, resourceCount)}; that needs ${needs}, or a \`when\` to leave it out`;
}

/** Which machines a publish changes, as lines of a label and a text: their number, and then each group. */
export function changingLines(machines: {
  readonly count: number;
  readonly of: number;
  readonly groups: readonly {
    readonly machines: number;
    readonly hostnames: readonly string[];
    readonly changes: readonly string[];
    readonly more: number;
  }[];
  readonly isEstimate?: boolean;
  readonly uncounted: readonly string[];
}): (readonly [label: string, text: string])[] {
  const { count, of, groups, isEstimate, uncounted } = machines;
  const others = groups.reduce((left, group) => left - group.machines, count);
  const unknown = uncounted.length === 0 ? "" : `, without those of ${uncounted.join(", ")}, which did not answer`;
  return [
    ["machines that change", `${isEstimate === true ? "about " : ""}${count} of ${of}${unknown}`],
    ...groups.map(({ machines: size, hostnames, changes, more }) => {
      const text = [...changes, ...(more === 0 ? [] : [`and ${more} more`])].join("; ");
      return [countText(size, "machine"), `${text} (${namesText(hostnames, size)})`] as const;
    }),
    ...(others === 0 ? [] : [[countText(others, "machine"), "other changes, in smaller groups"] as const]),
  ];
}
