/** The judges of P6, and P2 for enrollments, removals of machines and revocations. */
import { enrollmentUncertain, envoyTakenOut, type AgentReply } from "../../../src/core/fleet-model/agent.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { Clocks } from "./clocks.ts";
import { Hostnames } from "./hostnames.ts";
import { Machines, type Enroll, type Machine } from "./machines.ts";
import { Grapevine } from "./news.ts";
import { Removals } from "./removals.ts";
import { Tokens } from "./tokens.ts";

export function enrollmentJudges(scene: Scene): Judge[] {
  const facts = { scene, machines: new Machines(scene), grapevine: new Grapevine(scene), clocks: new Clocks(scene) };
  const { machines, grapevine, clocks } = facts;
  const tokens = new Tokens(facts);
  const removals = new Removals(facts);
  const hostnames = new Hostnames(facts);

  function onEnrollmentReply(machine: Machine, by: SimProcess, request: Enroll, reply: AgentReply): void {
    const refusal = "refusal" in reply && reply.refusal.code !== enrollmentUncertain ? reply.refusal : null;
    if (refusal !== null) for (const judge of [tokens, hostnames]) judge.onRefusal(machine, by, request, refusal);
    tokens.onAsked(machine, request, refusal !== null && !request.again);
    const admission = machines.onReply(machine, request, reply);
    if (admission !== null) for (const judge of [tokens, hostnames, removals]) judge.onAdmission(admission, by);
  }

  const judge: Judge = {
    onEvent(event) {
      clocks.read();
      machines.onEvent(event);
      grapevine.onEvent(event);
    },
    onRequest(sent) {
      machines.onRequest(sent);
      tokens.onRequest(sent);
    },
    onAnswer(sent, answer) {
      tokens.onAnswer(sent, answer);
      removals.onAnswer(sent, answer);
    },
    onBoltReply(envoy, by, request, reply) {
      if (request.type === "enroll") machines.enter();
      const machine = machines.get(envoy.id);
      if (machine === undefined) return;
      if (reply.type === "same" || reply.type === "policy") return removals.onServed(machine, by);
      if (reply.type === "refused" && reply.refusal.code === envoyTakenOut) removals.onTurnedAway(machine, by);
      if (request.type === "enroll") onEnrollmentReply(machine, by, request, reply);
    },
    check() {
      clocks.read();
      machines.enter();
      grapevine.check();
    },
    audit(audit) {
      removals.audit(audit);
      hostnames.audit(audit);
    },
  };
  return [judge];
}
