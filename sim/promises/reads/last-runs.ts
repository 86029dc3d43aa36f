/**
 * Checks the reported runs once all is at rest (P4): bolts have been told of every run that changed something, and of
 * how the last run left its machine.
 */
import { whereaboutsOf, startUsOf, statusBy, type Evidence } from "./fleet-truth.ts";
import { mayHaveStopped, type KeyHistory, type Session } from "../machines/key-history.ts";

/** So many unreported runs wait on an agent's disk. */
const queueLength = 20;

export function judgeLastRuns(evidence: Evidence): void {
  const { scene, calm, restUs } = evidence;
  if (!scene.machines.hasAllRuns() || !scene.judges("P4 the last runs are at rest", restUs !== Infinity)) return;
  for (const machine of scene.machines.known.values()) {
    const session = whereaboutsOf(evidence, machine, { fromUs: restUs, toUs: restUs })?.session;
    if (session === undefined) continue;
    // Reports are paced, and a bolt that could not write has had its agents wait.
    const lately = { fromUs: restUs - 3 * session.intervalUs - 60_000_000, toUs: restUs };
    const isDue = session.fromUs <= lately.fromUs && calm.isClear(lately, "running");
    if (!evidence.scene.judges("P4 the last run is shown", isDue)) continue;
    judgeState(evidence, machine, session, lately.fromUs);
    judgeChanges(evidence, machine, session, lately.fromUs);
  }
}

function judgeState({ scene }: Evidence, machine: KeyHistory, session: Session, sinceUs: number): void {
  const { made, acknowledged, restarts } = machine;
  const real = made.findLast((run) => startUsOf(machine, run) < sinceUs);
  // A machine that no line of the policy matches runs no more, and a restored agent may not know its last run.
  if (real === made.at(-1) && restarts.length > 0) return;
  if (
    real === undefined ||
    made.slice(made.indexOf(real)).some(({ counts }) => counts !== real.counts || counts.changed > 0)
  )
    return;
  const taken = acknowledged.findLast(
    ({ server, atUs }) => server === session.server && !scene.history.hasForgotten(server, atUs),
  )?.run;
  const earlier = acknowledged.at(-1)?.run;
  // A primary takes what it has lost back from its standby.
  const last = acknowledged.findLast(({ server }) => server === session.server)?.run;
  const held = session.server.config.peers === undefined ? [taken] : [taken ?? earlier, last];
  // The agent counts it as a change of that very run if it has taken a version back.
  const isQuiet = ({ counts, startedMs }: typeof real): boolean => counts.changed === 0 || startedMs === real.startedMs;
  const isTrue = (shown: typeof taken): boolean =>
    shown?.refusedPolicy !== undefined ||
    (shown?.fingerprint === real.fingerprint && statusBy(shown) === statusBy(real) && isQuiet(shown));
  if (held.some(isTrue)) return;
  // The bolt may have stored a run of the former bolt, and died before it said so.
  const stored = session.server.disk.saved().health.find(({ envoy }) => envoy === machine.agent.id)?.health;
  if (!isTrue(earlier) || stored?.lastRunMs !== earlier?.startedMs)
    scene.fail("P4", session.server, `has another state of ${session.hostname} than its last run left`);
}

function judgeChanges({ scene, calm }: Evidence, machine: KeyHistory, session: Session, untilUs: number): void {
  const { made, acknowledged } = machine;
  if (machine.enrolledUs > (machine.sessions[0]?.fromUs ?? 0)) return;
  const reported = new Set(acknowledged.map(({ run }) => run.startedMs));
  for (const [at, run] of made.entries()) {
    const fromUs = startUsOf(machine, run);
    const before = made[at - 1] ?? run;
    const isOther = before.fingerprint !== run.fingerprint || before.counts.failed !== run.counts.failed;
    if ((run.counts.changed === 0 && !isOther) || fromUs > untilUs || reported.has(run.startedMs)) continue;
    // A run that changed nothing is news only to an agent that has finished the one before, and remembers it.
    const sinceUs = run.counts.changed === 0 ? startUsOf(machine, before) : fromUs;
    const wasCutShort = mayHaveStopped(machine, { fromUs: sinceUs, toUs: fromUs + 1_000 * (run.tookMs + 1) });
    const pushedOut = made[at + queueLength];
    const nextUs = acknowledged.find((one) => one.run.startedMs > run.startedMs)?.atUs ?? Infinity;
    const isDropped = pushedOut !== undefined && startUsOf(machine, pushedOut) < nextUs;
    const isKept = !wasCutShort && !isDropped && !calm.had(/agent-old-image/u, { fromUs, toUs: Infinity });
    if (scene.judges("P4 an agent has kept an unreported run", isKept))
      scene.fail("P4", session.server, `never heard of a run that changed ${session.hostname}, or had another result`);
  }
}
