/** The replies to an agent that is not served now, and the time that agents are given to come back. */
import { retryMsMax, type AgentReply } from "../../../fleet-model/agent.ts";
import type { Placement } from "../../../fleet-model/placement.ts";
import type { EnvoyRecord } from "../../../fleet-model/record.ts";
import type { SignedAssignment } from "../../../fleet-model/statement.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { toMs } from "../../../kernel/time.ts";
import { nameOf } from "../../../roster/names.ts";
import { hasDeparted } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import * as refusals from "../refusals.ts";
import { endpointOf } from "./endpoints.ts";

/**
 * The span in ms over which `envoys` agents spread their reconnections (EV-13). A connection costs some milliseconds,
 * thirty times as much as a check-in, so the span lets at most 100 be opened in a second. With 30,000 agents the rate
 * is about 50, which leaves time to collect the garbage of a heap that holds them all. Agents that check in every
 * minute or more often are soon back anyway, so their rate is 10 while that fits into an interval. All are back within
 * two intervals.
 */
export function spreadOf(envoys: number, intervalMs: number): number {
  const thousands = Math.ceil(envoys / 1_000);
  const forLargeFleets = Math.min(Math.floor(0.9 * intervalMs), 15_000 * Math.max(0, thousands - 10));
  const groups = intervalMs <= 60_000 ? Math.ceil(envoys / 100) : thousands;
  return Math.min(intervalMs, 10_000 * groups) + forLargeFleets;
}

/** The placement an agent is to take, and whether a push waited for it when it was handed over. */
export function placedReply({ state }: EnvoyRecord, assignment: SignedAssignment): AgentReply {
  return { type: "placed", assignment, isPushed: state.type === "moved" && state.agent === "pushed" };
}

/**
 * Tells an agent that another bolt owns it, with that bolt's address, which may have changed. If the owner is
 * out of the spanner the reply says so: this may be the same server under a new key, and the agent must learn it
 * (PL-26).
 */
export function elsewhereReply(held: Placement, world: World): Extract<AgentReply, { type: "wait" }> {
  const owner = nameOf(world, held.owner);
  const refusal = hasDeparted(world.roster.view(), held.owner)
    ? refusals.ownerGone(owner)
    : refusals.ownerElsewhere(owner);
  const intervalMs = Math.round(toMs(world.config.checkinUs));
  const spreadMs = spreadOf(Math.max(1, world.fleetOf(held.owner)?.size ?? 0), intervalMs);
  // The agent comes back sooner if its owner has a standby, which may be promoted at any moment.
  const isSoon = world.roster.view().standbys.has(held.owner);
  const answer = waitReply(refusal, isSoon ? Math.min(spreadMs, intervalMs) : retryMsMax(intervalMs, spreadMs));
  const ownerAt = endpointOf(held.owner, world);
  return ownerAt === undefined ? answer : { ownerAt, ...answer };
}

export function waitReply(refusal: Refusal, retryMs: number): Extract<AgentReply, { type: "wait" }> {
  return { type: "wait", retryMs, refusal };
}
