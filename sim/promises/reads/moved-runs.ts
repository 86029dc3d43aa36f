/**
 * Checks runs that move (P4): which of them a machine's new bolt must have, and when an answer may say that some are
 * missing.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { epochMs } from "../../world/clock.ts";
import type { Evidence } from "./fleet-truth.ts";
import type { Acknowledged, KeyHistory, Session } from "../machines/key-history.ts";
import type { ReadingOf } from "./readings.ts";
import type { Sourced } from "./sources.ts";

/** The time that a bolt has to fetch the runs of a machine that has arrived. */
const fetchUs = 20_000_000;

/** Whether nothing kept the runs from following the machine out of this session, well before that moment. */
function wasHandedOver({ scene, calm }: Evidence, machine: KeyHistory, session: Session, beforeUs: number): boolean {
  const next = machine.sessions[machine.sessions.indexOf(session) + 1];
  if (next === undefined || next.fromUs + fetchUs > beforeUs) return false;
  const span = { fromUs: session.toUs, toUs: next.fromUs + fetchUs };
  const wasParted = scene.history.requests.some(
    ({ request, sentUs }) =>
      /^(?:remove|leave|join)$/u.test(request.type) && session.fromUs <= sentUs && sentUs <= span.toUs,
  );
  const isMove = next.placement.fence === session.placement.fence && machine.enrolledUs <= session.fromUs;
  return isMove && !wasParted && calm.latencyUs < 500_000 && calm.isClear(span, "servers");
}

/** Whether the standby that adopted the machine out of this session had the run in its copy, and time to take it over. */
function wasAdopted(
  { scene, calm }: Evidence,
  machine: KeyHistory,
  session: Session,
  { run }: Acknowledged,
  beforeUs: number,
): boolean {
  const next = machine.sessions[machine.sessions.indexOf(session) + 1];
  if (next === undefined || next.fromUs + fetchUs > beforeUs || !next.copiedMs.includes(run.startedMs)) return false;
  const { fence, generation } = next.placement;
  const isAdoption = fence === session.placement.fence + 1 && generation === 0 && machine.enrolledUs <= session.fromUs;
  const span = { fromUs: next.fromUs, toUs: next.fromUs + fetchUs };
  return (
    isAdoption &&
    !scene.struck.excuses("copy", [next.server], { fromUs: 0, toUs: span.toUs }) &&
    calm.isClear(span, "servers", ({ server }) => server !== session.server.name)
  );
}

/** Whether the run must have come along to a bolt that this answer has read. */
export function cameAlong(evidence: Evidence, machine: KeyHistory, taken: Acknowledged, reading: Sourced): boolean {
  const { scene } = evidence;
  const { answer, fromUs, toUs } = reading;
  const { sessions } = machine;
  const keepers = sessions.map(({ server }) => server);
  const past = { fromUs: 0, toUs };
  if (
    scene.struck.excuses("agent image", [machine.agent], past) ||
    scene.struck.excuses("twin", keepers, past) ||
    !scene.judges("P4 no restore has lost a moved run", !scene.history.hasRewoundSince(taken.atUs, keepers, toUs))
  )
    return false;
  const first = sessions.findLastIndex((session) => session.fromUs <= taken.atUs);
  if (first < 0) return false;
  for (const [at, session] of sessions.entries()) {
    if (at < first) continue;
    if (!wasHandedOver(evidence, machine, session, fromUs) && !wasAdopted(evidence, machine, session, taken, fromUs))
      return false;
    const keeper = sessions[at + 1]?.server.id;
    if (answer.bolts.some(({ bolt, source }) => bolt === keeper && source === "live")) return true;
  }
  return false;
}

/** Whether a bolt that is out of the spanner may have taken the only runs of a machine along. */
function mayHaveKeptRuns(evidence: Evidence, bolt: BoltId, { fromUs, toUs }: Sourced): boolean {
  const { scene, calm } = evidence;
  if (!scene.machines.hasAllMachines() || !calm.isClear({ fromUs: 0, toUs }, "running")) return true;
  return [...scene.machines.known.values()].some((machine) =>
    machine.sessions.some(
      (session) => session.server.id === bolt && !wasHandedOver(evidence, machine, session, fromUs),
    ),
  );
}

/**
 * The answer as it would be without the runs that it rightly names as missing beyond the members. So the judge of
 * sources, which knows only members, can be asked about the rest.
 */
export function withoutLosses(evidence: Evidence, reading: Sourced, hasGaps: boolean): Sourced {
  const { server, answer, members } = reading;
  const lost = answer.bolts.filter(({ bolt, source }) => source === "missing" && !members.includes(bolt));
  const named = lost.filter(({ why }) => /^it (?:has left|left|was removed)/u.test(why ?? ""));
  if (named.length === 0 && !hasGaps) return reading;
  if (answer.complete) evidence.scene.fail("P4", server, "names runs as missing, and says complete");
  if (reading.request.type !== "run-trend" && named.some(({ bolt }) => !mayHaveKeptRuns(evidence, bolt, reading)))
    evidence.scene.fail("P4", server, "misses the runs of a bolt that has handed over all its machines");
  const bolts = answer.bolts.filter((source) => !named.includes(source));
  const complete = bolts.every(({ bolt, source }) => source === "live" || !members.includes(bolt));
  return { ...reading, areAllThere: reading.areAllThere && complete, answer: { complete, bolts } };
}

/** The runs of one machine that the manual says are kept. */
export const runsOfEnvoy = 100;

/** Whether a run that came at this time is beyond the retention by some clock. */
function mayHaveExpired({ scene }: Evidence, heldMs: number, { server, toUs }: Sourced): boolean {
  const offsetsUs = Object.values(scene.scenario.bolts.each).map(({ clock }) => clock ?? 0);
  const aheadUs = scene.history.events.reduce<number>(
    (sum, one) => ("fault" in one && one.fault === "clock-jump" ? sum + Math.max(0, one.by) : sum),
    Math.max(0, ...offsetsUs),
  );
  return toUs + aheadUs - 1_000 * (heldMs - epochMs) > 0.85 * server.config.retentionUs;
}

/** A page with all runs of one machine names the numbers of kept runs that are missing between them, and no others. */
export function judgeGaps(evidence: Evidence, reading: ReadingOf<"runs", "runs">): void {
  const { scene } = evidence;
  const { server, request, answer } = reading;
  const { envoy, number, status, sinceMs, beforeMs } = request.query;
  const isOfOne = envoy !== null && [request.bolt, number, status, sinceMs, beforeMs].every((one) => one === null);
  const numbers = answer.runs.map((run) => run.number);
  const isNamed = (one: number): boolean => answer.gaps?.some(({ from, to }) => from <= one && one <= to) === true;
  if ((!isOfOne && answer.gaps !== undefined) || numbers.some(isNamed))
    scene.fail("P4", server, "names runs as missing that are not");
  const isWhole = isOfOne && request.cursor === null && answer.next === null && answer.complete;
  const isOneKey = answer.runs.every((run) => run.envoy === answer.runs[0]?.envoy);
  const dropped = Math.max(...numbers) - runsOfEnvoy;
  const lacksNext = answer.runs.some(({ number: one, heldMs }) => {
    const next = Math.min(...numbers.filter((other) => other > one));
    return next !== Infinity && next - 1 > Math.max(one, dropped) && !mayHaveExpired(evidence, heldMs, reading);
  });
  if (isWhole && isOneKey && lacksNext)
    scene.fail("P4", server, "lacks runs between those of a machine, and says complete");
}
