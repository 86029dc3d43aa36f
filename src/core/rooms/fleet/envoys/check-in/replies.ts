/**
 * Builds the replies to an agent that this bolt does not serve now: take this placement, ask your owner, or wait. Also
 * computes how long agents wait before they come back, so that they do not all connect at once.
 */
import { retryMsMax, type AgentReply } from "../../../../fleet-model/agent.ts";
import type { Placement } from "../../../../fleet-model/placement.ts";
import { isUnderway, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { SignedAssignment } from "../../../../fleet-model/statement.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { toMs } from "../../../../kernel/time.ts";
import { nameOf } from "../../../../roster/names.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import { hasPush } from "../push/push.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysRoom } from "../state.ts";
import { endpointOf } from "./endpoints.ts";
import type { ReportedFleetOf } from "../../../../protocol/machines.ts";

/**
 * The span in ms over which `envoys` agents spread their reconnections, as after a restart of their bolt (EV-13).
 * Opening a connection costs some milliseconds, thirty times as much as a check-in. The span is the sum of two parts.
 *
 * The first part is 10 seconds for each group of agents, and at most one check-in interval. A group has 2,500 agents,
 * which makes 250 connections a second. With an interval of a minute or less, agents are soon back anyway, so a group
 * has only 100.
 *
 * The second part is 15 seconds for each thousand agents beyond the first ten thousand, and at most 0.9 intervals. It
 * leaves a bolt time to collect the garbage of a heap that holds so many. For example, 30,000 agents with an interval
 * of 300 seconds get 300 + 270 seconds, about 50 connections a second. All agents are back within two intervals.
 */
export function spreadOf(envoys: number, intervalMs: number): number {
  const thousands = Math.ceil(envoys / 1_000);
  const forLargeFleets = Math.min(Math.floor(0.9 * intervalMs), 15_000 * Math.max(0, thousands - 10));
  const groups = Math.ceil(envoys / (intervalMs <= 60_000 ? 100 : 2_500));
  return Math.min(intervalMs, 10_000 * groups) + forLargeFleets;
}

/**
 * Tells an agent to take the placement in `assignment`. If a push still waits for an envoy that is handed over,
 * `isPushed` passes the push on, and the agent applies its policy at once.
 */
export function placedReply(room: EnvoysRoom, { envoy, state }: EnvoyRecord, assignment: SignedAssignment): AgentReply {
  return { type: "placed", assignment, isPushed: isUnderway(state) && hasPush(room, envoy) };
}

/**
 * Tells an agent that its owner is another bolt, and gives the owner's current address. If the owner is out of the
 * spanner, the reply says so (PL-26). The agent may have no other way to learn that, because the bolt that answers here
 * may be the owner's own server under a new key.
 */
export function elsewhereReply(
  reportedBy: ReportedFleetOf,
  held: Placement,
  world: World,
): Extract<AgentReply, { type: "wait" }> {
  const owner = nameOf(world, held.owner);
  const refusal = hasDeparted(world.roster.view(), held.owner)
    ? refusals.ownerGone(owner)
    : refusals.ownerElsewhere(owner);
  const intervalMs = Math.round(toMs(world.config.checkinUs));
  const spreadMs = spreadOf(Math.max(1, reportedBy(held.owner)?.size ?? 0), intervalMs);
  // The agent comes back sooner if its owner has a standby, which may be promoted at any moment.
  const isSoon = world.roster.view().standbys.has(held.owner);
  const answer = waitReply(refusal, isSoon ? Math.min(spreadMs, intervalMs) : retryMsMax(intervalMs, spreadMs));
  const ownerAt = endpointOf(held.owner, world);
  return ownerAt === undefined ? answer : { ownerAt, ...answer };
}

export function waitReply(refusal: Refusal, retryMs: number): Extract<AgentReply, { type: "wait" }> {
  return { type: "wait", retryMs, refusal };
}
