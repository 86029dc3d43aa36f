/**
 * The judges of what bolts report of machines and runs (P4), of lists across bolts (P5), and of journals (P9). While a
 * run lasts they only collect what happens and what is answered. They judge at its end, because what a machine did
 * after a question often shows what was true when it was asked.
 */
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit, SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { judgeEnvoyReadings } from "./envoy-lists.ts";
import { judgeFailureReadings } from "./failures.ts";
import { JournalJudge } from "./journals.ts";
import { askLastQuestions } from "./last-questions.ts";
import { judgeLastRuns } from "./last-runs.ts";
import { judgeStatusCounts } from "./policy-states.ts";
import type { Reading } from "./readings.ts";
import { judgeRefusals } from "./refusals.ts";
import { judgeRemovedMachines } from "./removed-machines.ts";
import { judgeRunReadings } from "./run-lists.ts";
import { judgeUnserved } from "./unserved-machines.ts";
import { judgeEnrolled, judgeUnmatched } from "./unmatched.ts";
import { judgeUnable } from "./unable.ts";
import { judgeSameMachines } from "./same-machines.ts";
import { signOutJudge } from "./sign-outs.ts";
import { vacantAt } from "../../world/confirmations.ts";

const questions =
  /^(?:envoys|envoy-counts|envoy-show|runs|run-show|run-failures|run-failing|run-trend|journal-list|journal-verify)$/u;
/** Beyond this number of servers, only the asked one's status is looked at. */
const serversMax = 30;

export function readJudges(scene: Scene): Judge[] {
  const { world } = scene;
  const journals = new JournalJudge(scene);
  const readings: Reading[] = [];
  /** Those from a time in which releases were mixed. */
  const mixed: Reading[] = [];
  /** The cursors of pages at which a bolt was silent. The next page does not wait for it, however late it is read. */
  const afterSilence = new Set<string | null>();
  const open = new Map<SentRequest, (answer: AdminAnswer) => void>();

  const begin = (server: SimProcess, request: AdminRequest): ((answer: AdminAnswer) => void) => {
    journals.onRequest(request);
    const isUnmixed =
      world.installer === null || scene.judges("P5 an answer while releases are mixed", !world.installer.isMixed());
    const end = beginReading(scene, server, request);
    return (answer) => {
      const skips = "cursor" in request && afterSilence.has(request.cursor);
      if (
        "next" in answer &&
        typeof answer.next === "string" &&
        "bolts" in answer &&
        answer.bolts.some(({ why }) => why !== null)
      )
        afterSilence.add(answer.next);
      const reading = end(answer);
      (isUnmixed ? readings : mixed).push(skips ? { ...reading, areAllThere: false } : reading);
    };
  };

  const audit = (end: Audit): void => {
    const { members, running, quietUs } = end;
    const isAtRest = running.length > 0 && quietUs > 2 * scene.scenario.bolts.checkin;
    const evidence = { scene, calm: world.calm, restUs: isAtRest ? world.loop.nowUs : Infinity };
    const { turn } = world;
    const server = members[turn % members.length];
    if (server !== undefined) {
      askLastQuestions(scene, server, Math.floor(turn / members.length), (request) => {
        const note = questions.test(request.type) ? begin(server, request) : null;
        const answer = end.ask(server, request);
        if (answer === null) scene.fail("P5", server, `never answers ${request.type}`);
        else note?.(answer);
        return answer;
      });
      if (isAtRest) judgeStatusCounts(scene, server, end);
    }
    judgeUnserved(evidence, end);
    judgeSameMachines(evidence, end);
    judgeRefusals(evidence, readings);
    judgeRemovedMachines(evidence, readings);
    judgeEnvoyReadings(evidence, readings);
    judgeUnmatched(evidence);
    judgeUnable(evidence);
    judgeLastRuns(evidence);
    judgeRunReadings(evidence, readings);
    judgeFailureReadings(evidence, readings);
    journals.judge(evidence, readings);
    if (mixed.length === 0) return;
    const fail: Scene["fail"] = (promise, blamed, text, concern) => {
      if (concern === "completeness") scene.fail(promise, blamed, text, concern);
    };
    for (const judge of [judgeEnvoyReadings, judgeRunReadings])
      judge({ ...evidence, scene: { ...scene, fail } }, mixed);
  };

  return [
    {
      onBoltReply: (_envoy, by, _request, reply) => {
        if (reply.type === "enrolled") judgeEnrolled(scene, by, reply);
      },
      onRequest(sent) {
        if (questions.test(sent.request.type)) open.set(sent, begin(sent.to, sent.request));
      },
      onAnswer(sent, answer) {
        open.get(sent)?.(answer);
        if (!open.delete(sent)) journals.onAnswer(sent, answer);
      },
      audit,
    },
    signOutJudge(scene),
  ];
}

function membersOf(server: SimProcess): Reading["members"] {
  const status = server.status();
  return status?.phase === "member" ? status.bolts.map(({ id }) => id) : [];
}

/** Notes how things stand before a question. Returns the function that makes a reading of the answer. */
function beginReading({ world }: Scene, server: SimProcess, request: AdminRequest): (answer: AdminAnswer) => Reading {
  const fromUs = world.loop.nowUs;
  const before = membersOf(server);
  const vacant = vacantAt(server);
  const served = server.servedPolicy();
  const hadRollout = server.status()?.rollout !== undefined;
  const down = world.processes.filter((one) => !one.isUp()).map((one) => ({ one, epoch: one.epoch() }));
  const downSinceUs = new Map(down.map(({ one }) => [one.id, world.calm.downSinceUs(one) ?? fromUs]));
  return (answer) => {
    const after = membersOf(server);
    const members = before.filter((id) => after.includes(id));
    const silent = down.flatMap(({ one, epoch }) => (one.epoch() === epoch ? one.id : []));
    const areAllThere =
      members.length > 0 &&
      after.length <= serversMax &&
      after.every((id) => {
        const status = world.byId(id)?.status();
        return status?.phase === "member" && status.digest === server.status()?.digest;
      });
    const policy = served === server.servedPolicy() ? served : undefined;
    return {
      server,
      request,
      answer,
      fromUs,
      toUs: world.loop.nowUs,
      members,
      vacant: [...vacant, ...vacantAt(server)],
      silent,
      downSinceUs,
      areAllThere,
      policy,
      mayWait: hadRollout || server.status()?.rollout !== undefined,
    };
  };
}
