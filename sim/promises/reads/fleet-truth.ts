/**
 * What a list of the fleet had to say of a machine at some time, judged afterwards. A machine that one bolt served
 * before a question and again after it, under one placement, was there in between, whatever operators did. A fact that
 * may have changed meanwhile is `undefined`, and any answer about it passes.
 */
import type { Reachability } from "../../../src/core/fleet-model/fleet-row.ts";
import { isSamePlacement } from "../../../src/core/fleet-model/placement.ts";
import type { AppliedRun, Drift, EnvoyStatus, Run } from "../../../src/core/fleet-model/run.ts";
import type { EnvoyFilter, EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import { epochMs } from "../../world/clock.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import { boltsOf, mayHaveStopped, type Acknowledged, type KeyHistory, type Session } from "../machines/key-history.ts";
import { fitsFacts, sureFacts } from "./machine-facts.ts";
import type { Facts as MachineFacts } from "../../../src/core/policy/facts.ts";
import { overlaps, type Span, type Calm } from "../../world/calm.ts";

/** What the judges of readings are given. */
export interface Evidence {
  readonly scene: Scene;
  readonly calm: Calm;
  /** From when on nothing more is ordered or broken, and all has come to rest; Infinity if that is never so. */
  readonly restUs: number;
}

export interface Whereabouts {
  readonly machine: KeyHistory;
  readonly session: Session;
  /** The newest run that its bolt had; null for none. */
  readonly run: Run | null | undefined;
  readonly status: EnvoyStatus | undefined;
  readonly drift: Drift | undefined;
  readonly reachability: Reachability | undefined;
  readonly machineFacts: MachineFacts | undefined;
}

/** The status by the table in the manual of the agent. */
export function statusBy(run: Pick<AppliedRun, "error" | "counts"> | null): EnvoyStatus {
  if (run === null) return "no-data";
  const { ok, changed, failed } = run.counts;
  if (run.error !== null || (failed > 0 && ok + changed === 0)) return "failed";
  return failed > 0 ? "degraded" : "converged";
}

/** The drift after these runs, the oldest first. */
export function driftBy(runs: readonly Run[]): Drift {
  let inRow = 0;
  for (const [at, { fingerprint, error, counts }] of runs.entries()) {
    if (runs[at - 1]?.fingerprint !== fingerprint) inRow = 0;
    else if (error === null) inRow = counts.changed > 0 ? inRow + 1 : 0;
  }
  return inRow === 0 ? "none" : inRow < 3 ? "changed" : "diverged";
}

/** When a run of this machine really began. */
export function startUsOf({ agent }: KeyHistory, { startedMs }: Pick<Run, "startedMs">): number {
  return 1_000 * (startedMs - agent.aheadMs - epochMs);
}

/** Null unless the machine was surely at one bolt all through the span. */
export function whereaboutsOf(evidence: Evidence, machine: KeyHistory, span: Span): Whereabouts | null {
  const session = machine.sessions.find((one) => one.fromUs < span.fromUs && span.toUs < endOf(evidence, machine, one));
  if (session === undefined || machine.isShared || evidence.scene.world.hasTwin(session.server.id)) return null;
  const runs = settledRuns(evidence, machine, session, span);
  const run = runs && (runs.at(-1) ?? null);
  // A bolt that has served the machine before, or has a record of it from a copy, may count from earlier runs.
  const isFirst = machine.sessions.find(({ server }) => server === session.server) === session;
  const hasCleanRun = runs?.some(({ error, counts }) => error === null && counts.changed === 0) === true;
  const drift = runs && (isFirst || hasCleanRun) ? driftBy(runs) : undefined;
  const status = run === undefined ? undefined : statusBy(run);
  const reachability = reachabilityOf(evidence, machine, session, span);
  return {
    machine,
    session,
    run,
    status,
    drift,
    reachability,
    machineFacts: sureFacts(evidence, machine, session, span),
  };
}

/** The last session goes on if its machine still checks in when all is at rest. */
function endOf({ restUs }: Evidence, { sessions }: KeyHistory, session: Session): number {
  return session === sessions.at(-1) && session.toUs > restUs - 1.5 * session.intervalUs ? Infinity : session.toUs;
}

/** The runs that the bolt took in this session; undefined if it may have taken one in the span, or has any from before. */
function settledRuns({ scene, calm }: Evidence, machine: KeyHistory, session: Session, span: Span): Run[] | undefined {
  const isOpen = ({ run, atUs }: Acknowledged): boolean => atUs >= span.fromUs && startUsOf(machine, run) <= span.toUs;
  if (machine.acknowledged.some(isOpen)) return undefined;
  const taken = machine.acknowledged.filter(({ server, placement, atUs }) => {
    const isInSession = server === session.server && isSamePlacement(placement, session.placement);
    return isInSession && session.fromUs <= atUs && atUs < span.fromUs;
  });
  const last = taken.at(-1);
  if (last === undefined) return machine.made.length === 0 ? [] : undefined;
  // The bolt may have stored a run and died before it said so, and a restored agent never reports that run again.
  const later = { fromUs: last.atUs, toUs: Infinity };
  if (scene.struck.excuses("agent image", [machine.agent], later) && !calm.wasLeftAlone(session.server.name, later))
    return undefined;
  return distinctRuns(taken);
}

/** Leaves out reports that were repeated. A restored agent uses a number again, for another run. */
function distinctRuns(taken: readonly Acknowledged[]): Run[] {
  return taken
    .map(({ run }) => run)
    .filter((run, at, all) => run.number !== all[at - 1]?.number || run.startedMs !== all[at - 1]?.startedMs);
}

/** What the runs up to the one that a row names say, however old the row is; null if nobody acknowledged that run. */
export function healthAt(
  { scene }: Evidence,
  { agent, acknowledged, sessions, knownUs }: KeyHistory,
  row: EnvoyReport,
): Pick<Whereabouts, "status" | "drift"> | null {
  const taken = acknowledged.filter(({ server }) => server.id === row.bolt);
  const at = taken.findIndex(({ run }) => run.number === row.lastRun && run.startedMs === row.lastRunMs);
  const runs = distinctRuns(taken.slice(0, at + 1));
  const last = runs.at(-1);
  if (last === undefined) return null;
  const isKept = !scene.history.hasRewoundSince(
    knownUs,
    taken.map(({ server }) => server),
  );
  const hasAll =
    isKept && agent.departures.forgottenUs(row.bolt) < 0 && runs.every(({ number }, place) => number === place + 1);
  const isFirst =
    sessions[0]?.server.id === row.bolt && isSamePlacement(sessions[0].placement, { ...row, owner: row.bolt });
  // Of two servers with one key, each has counted only the runs that it took itself.
  const isCounted = hasAll && isFirst && !scene.world.hasTwin(row.bolt);
  return { status: statusBy(last), drift: isCounted ? driftBy(runs) : undefined };
}

/** A bolt waits for two and a half of the intervals that it has observed, and less after the agent's process ended. */
function reachabilityOf(
  { calm }: Evidence,
  machine: KeyHistory,
  session: Session,
  span: Span,
): Reachability | undefined {
  const silence = session.silences.find((one) => overlaps(one, span));
  if (silence === undefined) {
    const lately = { fromUs: span.fromUs - 2 * session.intervalUs, toUs: span.toUs };

    const isHeard = span.toUs < session.toUs + 2 * session.intervalUs && calm.wasLeftAlone(session.server.name, lately);
    return isHeard && !mayHaveStopped(machine, lately) ? "online" : undefined;
  }
  const earlier = session.silences.filter(({ toUs }) => toUs <= silence.fromUs);
  const timeoutUs = 2.75 * session.longestUs * 1.4 ** earlier.length + 10_000_000;
  const isLong = span.fromUs > silence.fromUs + timeoutUs && span.toUs < silence.toUs - 1_000_000;
  const wasListening = calm.wasLeftAlone(session.server.name, { fromUs: silence.fromUs, toUs: span.toUs });
  return isLong && wasListening && machine.sessions[0] === session ? "offline" : undefined;
}

/** Whether a hostname fits a pattern; undefined for patterns with more than stars, which are not judged here. */
export function fitsPattern(pattern: string, hostname: string): boolean | undefined {
  if (!/^[a-z0-9.*-]+$/u.test(pattern)) return undefined;
  return new RegExp(`^${pattern.replaceAll(".", "\\.").replaceAll("*", ".*")}$`, "u").test(hostname);
}

/** The facts that a filter asks about. */
export type FilterInputs = {
  readonly [Field in Exclude<keyof EnvoyFilter, "hostname" | "facts">]: EnvoyReport[Field] | undefined;
} & {
  readonly hostname: string;
  /** Null for a machine without any. */
  readonly machineFacts?: MachineFacts | null | undefined;
};

export function factsOf({ session, run, status, drift, reachability, machineFacts }: Whereabouts): FilterInputs {
  const policyVersion = run === null ? 0 : run?.policyVersion;
  return {
    hostname: session.hostname,
    status,
    drift,
    reachability,
    policyVersion,
    misplaced: undefined,
    policyState: undefined,
    machineFacts,
  };
}

export function fitsFilter(filter: EnvoyFilter, facts: FilterInputs): boolean | undefined {
  const verdicts = (["status", "drift", "reachability", "policyState", "policyVersion", "misplaced"] as const).map(
    (field) =>
      filter[field] === null
        ? true
        : facts[field] === undefined
          ? undefined
          : [filter[field]].flat().includes(facts[field]),
  );
  verdicts.push(filter.hostname === null || fitsPattern(filter.hostname, facts.hostname));
  if (filter.facts !== undefined)
    verdicts.push(facts.machineFacts === undefined ? undefined : fitsFacts(filter.facts, facts.machineFacts));
  return verdicts.includes(false) ? false : verdicts.includes(undefined) ? undefined : true;
}

/** Whether an operator had surely taken the machine out before this moment, at every bolt, and it never came back. */
export function wasTakenOut(evidence: Evidence, machine: KeyHistory, atUs: number): boolean {
  const { history } = evidence.scene;
  return history.requests.some((sent) => {
    const { answer, sentUs, answeredUs } = sent;
    if (answer?.type !== "taken-out" || answer.dryRun || answer.envoy !== machine.agent.id) return false;
    const doneUs = answeredUs ?? Infinity;
    const isBack = machine.enrolledUs > sentUs || (machine.sessions.at(-1)?.toUs ?? 0) > doneUs;
    if (doneUs >= atUs || isBack) return false;
    return (answer.missing.length === 0 && !history.hasRewoundSince(sentUs)) || hasSpread(evidence, sent, atUs);
  });
}

/** Whether the bolts that missed a removal, or lost it with their disk, have learned it from the one that took the order. */
function hasSpread({ scene, calm }: Evidence, { to, sentUs, answeredUs }: SentRequest, atUs: number): boolean {
  const status = to.status();
  const isKept = status?.phase === "member" && !scene.history.hasRewoundSince(sentUs, [to]);
  const isAmongAll = scene.world.processes.every((one) => (one.genesis() ?? status?.genesis) === status?.genesis);
  const hadTime = (answeredUs ?? Infinity) + 8 * calm.heartbeatUs < atUs;
  const isCalm = calm.holds({ fromUs: atUs, toUs: Infinity }, "members");
  return isKept && isAmongAll && hadTime && isCalm;
}

/** The orders that have taken the machine out by the end of the span, or may have. */
export function takeOutsOf({ scene }: Evidence, { agent, hostnames }: KeyHistory, { toUs }: Span): SentRequest[] {
  return scene.history.requests.filter((sent) => {
    const { request, answer, sentUs } = sent;
    if (request.type !== "take-out" || request.dryRun || sentUs > toUs || outcomeOf(sent) === "refused") return false;
    if (answer?.type === "taken-out") return answer.envoy === agent.id;
    return hostnames.has(request.envoy.toLowerCase()) || agent.id.startsWith(request.envoy);
  });
}

/** Whether some bolts may know of a removal of the machine, while the one that serves it has not heard of that. */
export function mayBeRemoved(evidence: Evidence, machine: KeyHistory, span: Span): boolean {
  const { enrolledUs } = machine;
  const isEnded = ({ sentUs }: SentRequest): boolean => sentUs < enrolledUs && enrolledUs < span.fromUs;
  return !takeOutsOf(evidence, machine, span).every(isEnded) && !evidence.calm.holds(span, "members");
}

/**
 * Whether a bolt that the machine has left may still list it: one that was dead or cut off when another adopted the
 * machine, or whose disk or agent was restored. They find that out when they hear each other again.
 */
export function mayLinger({ scene, calm }: Evidence, machine: KeyHistory, span: Span): boolean {
  const { sessions, isShared, agent, knownUs } = machine;
  const past = { fromUs: 0, toUs: span.toUs };
  if (isShared || scene.struck.excuses("twin", boltsOf(machine), past)) return true;
  const hasOldImage = scene.struck.excuses("agent image", [agent], past);
  if (calm.holds(span, "members")) return false;
  const wasRestored = scene.history.hasRewoundSince(knownUs) || hasOldImage;
  return wasRestored || sessions.some(({ placement }) => placement.fence > 0);
}
