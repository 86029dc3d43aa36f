/**
 * Checks what is known of agents (P4). A bolt that answers itself knows a machine's agent and its last check-in. In
 * calm times a copy knows the agent too, the very moment since which a machine is offline, and roughly when any other
 * was seen. What a copy does not know it leaves out.
 */
import { isSameSoftware, type Software } from "../../../src/core/fleet-model/agent.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import { whereaboutsOf, type Evidence, type Whereabouts } from "./fleet-truth.ts";
import type { KeyHistory } from "../machines/key-history.ts";
import type { Sourced } from "./sources.ts";
import type { Span } from "../../world/calm.ts";

/** What an answer says of an agent. */
export interface Shown {
  readonly seenMs: number | null;
  readonly isRough: boolean;
  readonly agent: Software | undefined;
}

/** Clocks are read a little apart. */
const slackMs = 1_100;

/** `known`: up to when the answer claims to know each bolt. */
export function judgePresence(
  evidence: Evidence,
  reading: Sourced,
  known: ReadonlyMap<BoltId, number>,
  row: EnvoyReport,
  shown: Shown,
): void {
  const { scene, calm } = evidence;
  const machine = scene.machines.known.get(row.envoy);
  if (machine === undefined || (reading.request.at ?? null) !== null) return;
  const fail = (text: string): void => scene.fail("P4", reading.server, `${text} ${row.hostname}`);
  const isLive = reading.answer.bolts.some(({ bolt, source }) => bolt === row.bolt && source === "live");
  const knownUs = known.get(row.bolt) ?? 0;
  // A table follows the rows, at worst from another peer some heartbeats later.
  const span = isLive ? reading : { fromUs: knownUs - 3 * calm.heartbeatUs, toUs: reading.toUs };
  const isCurrent = isLive || (reading.areAllThere && calm.holds(span, "members"));
  const standing = scene.judges("P4 a machine's presence had time to spread", isCurrent)
    ? whereaboutsOf(evidence, machine, span)
    : null;
  if (isLive && shown.isRough) fail("has asked the bolt, and knows only roughly when it saw");
  if (standing?.reachability === undefined || standing.session.server.id !== row.bolt) return;
  if (shown.agent === undefined || shown.seenMs === null) return fail("knows nothing of the agent of");
  const { agent, seenMs } = shown;
  if (!softwareIn(machine, span).some((one) => isSameSoftware(one, agent))) fail("shows another agent for");
  // The bounds are read from the clock as it is now, which has to have gone evenly since the check-in that they concern.
  const { session } = standing;
  const heardUs = Math.min(
    session.toUs,
    session.silences.findLast(({ fromUs }) => fromUs <= span.toUs)?.fromUs ?? span.fromUs,
  );
  const lately = { fromUs: heardUs - calm.settlingUs("fleet"), toUs: Infinity };
  const wasClockSet = scene.struck.excuses("clock", [session.server, reading.server], lately);
  if (!scene.judges("P4 no clock was set since a check-in", !wasClockSet)) return;
  const { least, most } = seenBounds(standing, span, shown.isRough);
  if (seenMs < least - slackMs || seenMs > most + slackMs) fail("is wrong about the last check-in of");
  if (standing.reachability === "offline" && row.offlineSinceMs !== seenMs) fail("does not say since when it misses");
}

/** The software that a machine has reported last at any moment of the span. */
function softwareIn({ reported }: KeyHistory, { fromUs, toUs }: Span): readonly (Software | undefined)[] {
  const first = reported.findLastIndex(({ atUs }) => atUs < fromUs);
  return reported.slice(Math.max(0, first)).flatMap(({ atUs, software }) => (atUs <= toUs ? [software] : []));
}

function seenBounds(
  { session, reachability }: Whereabouts,
  span: Span,
  isRough: boolean,
): { least: number; most: number } {
  const { server, intervalUs, longestUs, silences } = session;
  const wallMs = (atUs: number): number => server.clock.wallMs(atUs);
  const silence = silences.find(({ fromUs, toUs }) => fromUs <= span.fromUs && span.toUs <= toUs);
  if (reachability === "offline" && silence !== undefined)
    return { least: wallMs(silence.fromUs), most: wallMs(silence.fromUs) };
  // After silences a bolt is more patient with a machine, and a copy is as much rougher.
  const timeoutUs = 2.5 * longestUs * 1.4 ** silences.length + intervalUs;
  return { least: wallMs(span.fromUs - (isRough ? timeoutUs : 2.1 * intervalUs)), most: wallMs(span.toUs) };
}
