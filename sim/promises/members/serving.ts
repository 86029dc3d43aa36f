/**
 * Checks what a bolt may tell a machine (P2). One that knows that it is out of the spanner serves nobody (PL-26), and
 * one with `policy.accept` leads its machines to no other bolts than those (KE-8). In the end a machine knows where to
 * find the bolts that could take it over.
 */
import { isServed, type AgentReply } from "../../../src/core/fleet-model/agent.ts";
import { statementLimits, type BoltEndpoint } from "../../../src/core/fleet-model/statement.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { SimProcess } from "../../world/process.ts";
import { mayHaveForgotten } from "../enrollment/ground-truth.ts";
import { isOutside } from "../enrollment/news.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Placements } from "./placements.ts";
import { rejects, type BoltView, type BoltViews } from "./bolt-views.ts";

export function servingJudge(scene: Scene, views: BoltViews, placements: Placements): Judge {
  let mayBeOut = false;
  /** The servers that were out at the last check. */
  let out: readonly SimProcess[] = [];
  return {
    onRequest({ request: { type } }) {
      mayBeOut ||= type === "leave" || type === "remove" || type === "remove-signed";
    },
    check() {
      if (mayBeOut && views.isSmallWorld()) out = scene.world.processes.filter(isOutside);
    },
    onBoltReply({ hostname }, by, request, reply) {
      // A check-in with a receipt is answered after a write, and may have been decided long before.
      const wasServed = isServed(reply) && request.type === "check-in";
      if (wasServed && request.receipt === null && out.includes(by) && isOutside(by))
        scene.fail("P2", by, `serves ${hostname}, although it knows that it is out of the spanner`, "authority");
      if (by.config.policyAccept === null) return;
      const named = boltsIn(reply);
      const view = named.length === 0 ? null : views.of(by);
      if (view !== null && named.some((bolt) => rejects(view, bolt)))
        scene.fail("P2", by, `leads ${hostname} to a bolt whose policy it does not accept`, "authority");
    },
    audit({ members, quietUs }) {
      for (const server of views.isSmallWorld() ? members : []) {
        // A list of a restored bolt, or of another one, may rank above those that this bolt signs.
        const hadTime = quietUs >= 4 * server.config.checkinUs + 90_000_000 && !mayHaveForgotten(scene, server, 0);
        if (!scene.judges("P2 a fallback list had time to spread", hadTime)) continue;
        const view = views.of(server);
        if (view === null || !scene.judges("P2 a bolt can store a fallback list", view.status.storeFailed === null))
          continue;
        for (const envoy of scene.world.envoys) {
          const list = envoy.saved?.fallback?.message;
          const isOwn = list?.issuer === server.id && list.genesis === view.status.genesis;
          if (!isOwn || envoy.placement()?.owner !== server.id) continue;
          if (!scene.judges("P2 a machine with a fallback list checks in", placements.isSettled(envoy))) continue;
          const wrong = wrongInFallback(view, list.endpoints);
          if (wrong !== null) scene.fail("P2", server, `has left ${envoy.hostname} with a fallback list ${wrong}`);
        }
      }
    },
  };
}

function wrongInFallback({ server, status, list }: BoltView, endpoints: readonly BoltEndpoint[]): string | null {
  if (endpoints.some(({ bolt }) => !list.isMember(bolt))) return "that names a former bolt";
  if (server.config.policyAccept !== null || list.members.length > statementLimits.endpoints) return null;
  const lacked = status.bolts.find(({ id, linkUp, addresses }) => {
    const isListed = endpoints.some((one) => one.bolt === id && one.addresses.join() === addresses.grpc.join());
    return linkUp === true && list.isMember(id) && !list.isFenced(id) && !isListed;
  });
  return lacked === undefined ? null : `that lacks ${lacked.name} or its address`;
}

/** The bolts that a reply makes a machine trust, beside the one at which it enrolls. */
function boltsIn(reply: AgentReply): BoltId[] {
  if (reply.type === "placed") return [reply.assignment.message.placement.owner];
  return "fallback" in reply ? (reply.fallback?.message.endpoints.map(({ bolt }) => bolt) ?? []) : [];
}
