/** The judges of enrollments, tokens and licenses (P6), and of removals of machines and revocations (P2). */
import { envoyTakenOut, mayHaveEnrolled, isServed, type AgentReply } from "../../../src/core/fleet-model/agent.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Judge, Scene } from "../judge.ts";
import { Clocks } from "./clocks.ts";
import { graceJudge } from "./grace.ts";
import { Hostnames } from "./hostnames.ts";
import { licenseChoice } from "./license-choice.ts";
import { hasFewSeats, Licenses } from "./licenses.ts";
import { Applicants, type Applicant } from "./applicants.ts";
import type { Enroll } from "../machines/key-history.ts";
import { auditNewcomers } from "./newcomers.ts";
import { Knowledge } from "./news.ts";
import { Removals } from "./removals.ts";
import { Strangers } from "./strangers.ts";
import { TokenAnswers } from "./token-answers.ts";
import { Tokens } from "./tokens.ts";
import { ephemeralJudges } from "../ephemeral/judges.ts";

export function enrollmentJudges(scene: Scene): Judge[] {
  const knowledge = new Knowledge(scene);
  const truth = { scene, knowledge, applicants: new Applicants(scene, knowledge), clocks: new Clocks(scene) };
  const { applicants, clocks } = truth;
  const tokens = new Tokens(truth);
  const tokenAnswers = new TokenAnswers(truth, tokens);
  const licenses = new Licenses(truth);
  const removals = new Removals(truth);
  const strangers = new Strangers(truth);
  const hostnames = new Hostnames(truth);

  function onEnrollmentReply(machine: Applicant, by: SimProcess, request: Enroll, reply: AgentReply): void {
    const refusal = "refusal" in reply && !mayHaveEnrolled(reply.refusal) ? reply.refusal : null;
    if (refusal !== null) for (const judge of [tokens, hostnames]) judge.onRefusal(machine, by, request, refusal);
    tokens.onAsked(machine, request, refusal !== null && applicants.isFirstTry(machine, request));
    const admission = applicants.onReply(machine, request, reply);
    if (admission !== null)
      for (const judge of [tokens, hostnames, removals, licenses, strangers]) judge.onAdmission(admission);
  }

  const judge: Judge = {
    onEvent(event) {
      clocks.read();
      licenses.read();
      applicants.onEvent(event);
      strangers.check();
    },
    onInput(server, { type }) {
      if (type === "start") knowledge.onStart(server);
    },
    onRequest(sent) {
      applicants.onRequest(sent);
      tokens.onRequest(sent);
      removals.onRequest(sent);
    },
    onAnswer(sent, answer) {
      for (const one of [tokenAnswers, tokens, removals, licenses, strangers]) one.onAnswer(sent, answer);
    },
    onAgent(envoy, act, message) {
      if (act !== "asks" || message?.type !== "enroll") return;
      const machine = applicants.get(envoy.id);
      if (machine !== undefined) tokens.onAsking(machine, message);
    },
    onBoltReply(envoy, by, request, reply) {
      const machine = applicants.get(envoy.id);
      if (machine === undefined) return;
      if (request.type === "check-in" && isServed(reply)) {
        licenses.onServed(machine, by, request.held);
        strangers.onServed(machine, by);
        return removals.onServed(machine, by);
      }
      const isNewcomer = request.type === "enroll" && request.renames === undefined;
      if ("refusal" in reply) licenses.onRefusal(by, reply.refusal, isNewcomer);
      if (reply.type === "refused" && reply.refusal.code === envoyTakenOut) removals.onTurnedAway(machine, by);
      if (request.type === "enroll") onEnrollmentReply(machine, by, request, reply);
    },
    check() {
      clocks.read();
      knowledge.check();
      strangers.check();
    },
    audit(audit) {
      removals.audit(audit);
      hostnames.audit(audit);
      strangers.audit(audit);
      auditNewcomers(truth, audit);
      tokenAnswers.audit(audit);
      licenses.audit(audit);
    },
  };
  const isGraceFollowed = hasFewSeats(scene.scenario) && scene.scenario.bolts.count <= 20;
  return [...ephemeralJudges(truth), judge, licenseChoice(scene), ...(isGraceFollowed ? [graceJudge(scene)] : [])];
}
