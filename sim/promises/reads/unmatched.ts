/** Checks the warnings of a publish, an enrollment and a rename that a machine has no line in the policy (P4). */
import type { AgentReply } from "../../../src/core/fleet-model/agent.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { resourcesFor } from "../policy/catalog-twin.ts";
import { whereaboutsOf, type Evidence } from "./fleet-truth.ts";

export function judgeEnrolled(
  scene: Scene,
  server: SimProcess,
  reply: Extract<AgentReply, { type: "enrolled" }>,
): void {
  const policy = server.servedPolicy();
  const { hostname } = reply.assignment.message;
  const isUnmatched = policy !== null && resourcesFor(policy, hostname) === null;
  if (isUnmatched !== (reply.noPolicy === true))
    scene.fail("P4", server, `is wrong about whether ${hostname} has a line`);
}

/** A publish names only machines without a line. In calm times it counts all that have been served for a while. */
export function judgeUnmatched(evidence: Evidence): void {
  const { scene, calm } = evidence;
  for (const { to, request, answer, sentUs, answeredUs } of scene.history.requests) {
    if (request.type !== "config-publish" || answer?.type !== "published") continue;
    const policy = decodePolicy(request.policy);
    if (policy instanceof Malformed) continue;
    const { count = 0, hostnames = [] } = answer.unmatched ?? {};
    if (hostnames.some((name) => resourcesFor(policy, name) !== null))
      scene.fail("P4", to, "warns at a publish of a machine that has a line");
    const span = { fromUs: sentUs - 8 * calm.heartbeatUs, toUs: answeredUs ?? sentUs };
    const isOneSpanner = scene.world.processes.length === 1 || answer.row !== null;
    if (!scene.judges("P4 a publish counts the machines without a line", isOneSpanner && calm.holds(span, "members")))
      continue;
    const genesis = to.status()?.genesis;
    const unmatched = [...scene.machines.known.values()].flatMap((machine) => {
      const session = whereaboutsOf(evidence, machine, span)?.session;
      const isOurs = session !== undefined && session.server.status()?.genesis === genesis;
      return isOurs && resourcesFor(policy, session.hostname) === null ? session.hostname : [];
    });
    if (count < new Set(unmatched).size)
      scene.fail("P4", to, "leaves a machine without a line at a publish, and does not warn");
  }
}
