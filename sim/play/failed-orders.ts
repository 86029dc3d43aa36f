/**
 * Finds the steps of a run whose orders have come to nothing: they were refused, their bolt died before it answered, or
 * they were not confirmed and no running server has them.
 */
import { append } from "../../src/core/kernel/collections.ts";
import { errorCatalog, errorOf, type ErrorCode } from "../../src/core/kernel/errors/catalog.ts";
import type { Retry } from "../../src/core/kernel/errors/kinds.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { stepRequestsOf, type StepRequest } from "./step-requests.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import { isCode } from "../scenario/state-words.ts";
import type { Step } from "../scenario/steps.ts";
import { admitRetryUs } from "../scenario/steps/member-steps.ts";
import { undoneAnswers } from "../scenario/steps/step.ts";

export interface FailedOrder {
  /** The code of the refusal, one of `undoneAnswers`, `unanswered` or `lost`. */
  readonly why: string;
  /** The servers at which it has failed. */
  readonly servers: readonly string[];
  /** The fields that a repetition has to change: it leaves out what has worked, and avoids a bolt that stays down. */
  readonly change: { readonly on?: string | string[]; readonly bolts?: string[] };
}

/** The requests of each step, by its place in the scenario. Of steps with one id, the last that has begun counts. */
export function requestsByStep(run: ScenarioRun, steps: readonly ScenarioEvent[]): Map<number, StepRequest[]> {
  const places = new Map<string | undefined, { place: number; atUs: number }[]>();
  for (const [place, step] of steps.entries()) if ("do" in step) append(places, step.id, { place, atUs: step.at });
  for (const same of places.values()) same.sort((a, b) => a.atUs - b.atUs);
  const requests = new Map<number, StepRequest[]>();
  for (const request of stepRequestsOf(run)) {
    const step = places.get(request.stepId)?.findLast(({ atUs }) => atUs <= request.atUs);
    if (step !== undefined) append(requests, step.place, request);
  }
  return requests;
}

/** The steps that have failed by now, by their places. One that may still get an answer, or tries again by itself, has not. */
export function failedOrders(run: ScenarioRun, steps: readonly ScenarioEvent[]): Map<number, FailedOrder> {
  const failed = new Map<number, FailedOrder>();
  for (const [place, requests] of requestsByStep(run, steps)) {
    const step = steps[place];
    if (step === undefined || !("do" in step) || isUnderWay(step, requests, run.world.loop.nowUs)) continue;
    const failure = refusalOf(step, requests) ?? lossOf(requests, run);
    if (failure !== null) failed.set(place, { ...failure, change: { ...otherBolt(step, run), ...failure.change } });
  }
  return failed;
}

/** The steps whose last answer is a refusal, or that never got one, each with the server that was asked. */
export function refusedSteps(
  run: ScenarioRun,
  steps: readonly ScenarioEvent[],
): { readonly step: Step; readonly why: string; readonly server: string }[] {
  return [...requestsByStep(run, steps)].flatMap(([place, requests]) => {
    const step = steps[place];
    if (step === undefined || !("do" in step)) return [];
    const refusal = refusalOf(step, requests);
    return refusal === null ? [] : { step, why: refusal.why, server: refusal.servers[0] ?? "" };
  });
}

export function retryOf(why = ""): Retry | null {
  return Object.hasOwn(errorCatalog, why) ? errorOf(why as ErrorCode).retry : null;
}

/** An operator whose bolt stays down turns to another member. */
function otherBolt(step: Step, run: ScenarioRun): FailedOrder["change"] {
  if (!("on" in step) || typeof step.on !== "string" || run.find(step.on)?.isLeftDown !== true) return {};
  const last = run.model.history.events.findLast((one) => "fault" in one && "bolt" in one && one.bolt === step.on);
  if (last !== undefined && "until" in last && last.until !== undefined) return {};
  const member = run.world.processes.find((server) => server.outline()?.phase === "member");
  return member === undefined ? {} : { on: member.name };
}

function isUnderWay(step: Step, requests: readonly StepRequest[], nowUs: number): boolean {
  if (requests.some(({ answer, isAlive }) => answer === null && isAlive())) return true;
  if (step.do === "enroll") return requests.length < step.on.length;
  const retryUs = step.do === "admit" ? admitRetryUs : step.do === "join" ? step.retry : undefined;
  const answeredUs = requests.at(-1)?.answer?.atUs;
  return retryUs !== undefined && answeredUs !== undefined && nowUs <= answeredUs + retryUs;
}

/** Null for a request that has worked. */
function whyFailed({ answer }: StepRequest): string | null {
  if (answer === null) return "unanswered";
  return isCode(answer.word) || undoneAnswers.includes(answer.word) ? answer.word : null;
}

function refusalOf(step: Step, requests: readonly StepRequest[]): FailedOrder | null {
  const failed = requests.filter((request) => whyFailed(request) !== null);
  const last = failed.at(-1);
  const why = last === undefined ? null : whyFailed(last);
  if (last === undefined || why === null) return null;
  if (step.do === "enroll") {
    const on = failed.map(({ server }) => server);
    return { why, servers: on, change: { on } };
  }
  if (step.do === "admit") {
    const joined = requests.filter(({ answer }) => answer?.word === "joined").map(({ server }) => server);
    const bolts = step.bolts.filter((bolt) => !joined.includes(bolt));
    return bolts.length === 0 ? null : { why, servers: bolts, change: { bolts } };
  }
  return last === requests.at(-1) ? { why, servers: [last.server], change: {} } : null;
}

function lossOf(requests: readonly StepRequest[], { world }: ScenarioRun): FailedOrder | null {
  const last = requests.at(-1);
  const row = last?.answer?.unconfirmedRow ?? null;
  if (last === undefined || row === null || !last.isOrder || last.isAlive()) return null;
  const running = world.processes.filter((server) => server.isUp());
  // A server that is still starting has yet to show what its disk holds.
  if (running.some((server) => server.bolt() === null || server.bolt()?.roster.get(row) !== undefined)) return null;
  return { why: "lost", servers: [last.server], change: {} };
}
