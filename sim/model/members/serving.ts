/**
 * P2 for what a bolt may tell a machine. One that knows that it is out of the spanner serves nobody (PL-26), and one
 * with `policy.accept` leads its machines to no other bolts than those (KE-8).
 */
import type { AgentReply } from "../../../src/core/fleet-model/agent.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { SimProcess } from "../../world/process.ts";
import { isOutside } from "../enrollment/news.ts";
import type { Judge, Scene } from "../judge.ts";
import { rejects, type Sights } from "./sights.ts";

export function servingJudge(scene: Scene, sights: Sights): Judge {
  let mayBeOut = false;
  /** The servers that were out at the last check. */
  let out: readonly SimProcess[] = [];
  return {
    onRequest({ request: { type } }) {
      mayBeOut ||= type === "leave" || type === "remove" || type === "remove-signed";
    },
    check() {
      if (mayBeOut && sights.isSmallWorld()) out = scene.world.processes.filter(isOutside);
    },
    onBoltReply({ hostname }, by, request, reply) {
      // A check-in with a receipt is answered after a write, and may have been decided long before.
      const isServed = (reply.type === "same" || reply.type === "policy") && request.type === "check-in";
      if (isServed && request.receipt === null && out.includes(by) && isOutside(by))
        scene.fail("P2", by, `serves ${hostname}, although it knows that it is out of the spanner`);
      if (by.config.policyAccept === null) return;
      const named = boltsIn(reply);
      const sight = named.length === 0 ? null : sights.of(by);
      if (sight !== null && named.some((bolt) => rejects(sight, bolt)))
        scene.fail("P2", by, `leads ${hostname} to a bolt whose policy it does not accept`);
    },
  };
}

/** The bolts that a reply makes a machine trust, beside the one at which it enrolls. */
function boltsIn(reply: AgentReply): BoltId[] {
  if (reply.type === "placed") return [reply.assignment.message.placement.owner];
  return "fallback" in reply ? (reply.fallback?.message.endpoints.map(({ bolt }) => bolt) ?? []) : [];
}
