/** Checks the warning of a publish that machines cannot do what it asks (P4; docs/reference/systems.md). */
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import { resourcesFor } from "../policy/catalog-twin.ts";
import { whereaboutsOf, type Evidence } from "./fleet-truth.ts";
import { sureFacts } from "./machine-facts.ts";

/** A publish warns only of systems that machines have had. In calm times it counts each Alpine with a package or service. */
export function judgeUnable(evidence: Evidence): void {
  const { scene, calm } = evidence;
  const had = new Set(scene.world.envoys.flatMap(({ allFacts }) => allFacts.map(({ system }) => system)));
  for (const { to, request, answer, sentUs, answeredUs } of scene.history.requests) {
    if (request.type !== "config-publish" || answer?.type !== "published") continue;
    const { unable = [] } = answer;
    if (unable.some(({ system }) => !had.has(system)))
      scene.fail("P4", to, "warns at a publish of a system that no machine has");
    const span = { fromUs: sentUs - 8 * calm.heartbeatUs, toUs: answeredUs ?? sentUs };
    const isOneSpanner = scene.world.processes.length === 1 || answer.row !== null;
    if (!had.has("alpine") || !isOneSpanner) continue;
    if (!scene.judges("P4 the facts of machines had spread before a publish", calm.holds(span, "members"))) continue;
    const policy = decodePolicy(request.policy);
    if (policy instanceof Malformed) continue;
    const failing = [...scene.machines.known.values()].flatMap((machine) => {
      const session = whereaboutsOf(evidence, machine, span)?.session;
      if (session === undefined || session.server.status()?.genesis !== to.status()?.genesis) return [];
      if (sureFacts(evidence, machine, session, span)?.family !== "alpine") return [];
      const sure = resourcesFor(policy, session.hostname)?.filter(({ when }) => when === undefined) ?? [];
      return sure.some(({ kind }) => kind === "package" || kind === "service") ? session.hostname : [];
    });
    if (unable.reduce((sum, { count }) => sum + count, 0) < new Set(failing).size)
      scene.fail("P4", to, "asks of a machine at a publish what it cannot do, and does not warn");
  }
}
