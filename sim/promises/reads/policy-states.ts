/**
 * Checks policy states (P4). By the policy of the bolt that answers, a machine has "no policy" if no line matches it,
 * is "applied" if its last run had the catalog of its line, and is "pending" otherwise; during a rollout it may be
 * "waiting" then.
 */
import type { PolicyState } from "../../../src/core/fleet-model/policy-state.ts";

import type { Policy } from "../../../src/core/policy/policy.ts";

import { allEnvoys, type EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import { fingerprintFor } from "../policy/catalog-twin.ts";
import type { Reading } from "./readings.ts";

/** `ran`: the fingerprint of its last run, empty without one. Undefined where the policy or that run is not sure, or it may wait. */
export function policyStateBy(
  policy: Policy | null | undefined,
  hostname: string,
  ran: string | undefined,
): PolicyState | undefined {
  if (policy === undefined) return undefined;
  if (policy === null) return ran === undefined ? undefined : ran === "" ? "no-policy" : "unknown";
  const wanted = fingerprintFor(policy, hostname);
  if (wanted === null) return "no-policy";
  if (ran === undefined) return undefined;
  if (ran === wanted) return "applied";
  return policy.plan === undefined ? "pending" : undefined;
}

export function judgePolicyState(scene: Scene, reading: Reading<unknown, unknown>, row: EnvoyReport): void {
  const { server, policy, mayWait } = reading;
  const unapplied = mayWait === true && row.policyState === "waiting" ? "waiting" : "pending";
  const state = policyStateBy(policy, row.hostname, row.fingerprint) ?? (policy ? unapplied : undefined);
  if (state !== undefined && state !== row.policyState)
    scene.fail("P4", server, `shows ${row.hostname} as ${row.policyState}, and it is ${state}`);
}

/** At rest, the status has the numbers that a count has. */
export function judgeStatusCounts(scene: Scene, server: SimProcess, audit: Audit): void {
  const request = { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null } as const;
  const before = audit.ask(server, request);
  const answer = audit.ask(server, { type: "status" });
  const after = audit.ask(server, request);
  if (before?.type !== "envoy-counts" || after?.type !== "envoy-counts" || answer?.type !== "status") return;
  const { machines, policy } = answer.status;
  if (policy === null || !scene.judges("P4 two counts are of one moment", before.vector === after.vector)) return;
  const { applied, pending, "no-policy": noPolicy } = after.policyState;
  if (machines?.applied !== applied || machines.pending !== pending || machines.noPolicy !== noPolicy)
    scene.fail("P4", server, "has other numbers of pending machines in its status than it counts");
  else if (machines.noPolicyHostnames.length !== Math.min(3, noPolicy))
    scene.fail("P4", server, "does not name the machines without a policy");
}
