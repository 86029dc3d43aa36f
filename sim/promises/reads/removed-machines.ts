/**
 * Checks machines that were removed, and those that have their hostnames since (P4, P5). If the bolt of a removed
 * machine was dead, the copies of its fleet still have the machine, and only the bolt that took the order knows better.
 */
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { mayLinger, whereaboutsOf, wasTakenOut, type Evidence } from "./fleet-truth.ts";
import type { KeyHistory } from "../machines/key-history.ts";
import { judgesInCalm, readingsOf, type Reading } from "./readings.ts";
import type { Span } from "../../world/calm.ts";

/** The bolts that have declared this machine's bolt dead and then removed the machine, if nothing has undone either. */
function removersOf({ scene }: Evidence, envoy: EnvoyId, { fromUs, toUs }: Span): SimProcess[] {
  const { requests } = scene.history;
  const machine = scene.machines.known.get(envoy);
  const isUndoing = ({ request, sentUs }: SentRequest): boolean =>
    sentUs <= toUs && /^(?:return|remove|leave)$/u.test(request.type);
  return requests.flatMap(({ to, answer, sentUs, answeredUs }) => {
    if (answer?.type !== "taken-out" || answer.dryRun || answer.envoy !== envoy || machine === undefined) return [];
    const isBack = machine.enrolledUs > sentUs || machine.sessions.some((session) => session.toUs > sentUs);
    const isDead = requests.some(({ to: asked, request, answer: given, answeredUs: atUs }) => {
      const isTakeover = request.type === "takeover" && !request.dryRun && request.bolt === answer.bolt;
      return isTakeover && asked === to && given?.type === "fenced" && (atUs ?? Infinity) < sentUs;
    });
    const isUndone =
      requests.some(isUndoing) ||
      scene.history.hasRewoundSince(0, [to], toUs) ||
      scene.struck.excuses("twin", [to, { id: answer.bolt }], { fromUs: 0, toUs });
    return isDead && !isBack && !isUndone && (answeredUs ?? Infinity) < fromUs ? [to] : [];
  });
}

/** Of the machines that have had a hostname, the one that the asked bolt has to know as the only one left, if any. */
export function heirAmong(
  evidence: Evidence,
  holders: readonly KeyHistory[],
  reading: Reading<unknown, unknown>,
): KeyHistory | undefined {
  const { calm } = evidence;
  const lately = { fromUs: reading.fromUs - 8 * calm.heartbeatUs, toUs: reading.toUs };
  const areCopiesTrue = judgesInCalm(evidence.scene, "P5 copies list no removed machine", reading);
  const isGone = (machine: KeyHistory): boolean =>
    removersOf(evidence, machine.agent.id, reading).includes(reading.server) ||
    (areCopiesTrue && wasTakenOut(evidence, machine, lately.fromUs) && !mayLinger(evidence, machine, reading));
  const [heir, ...others] = holders.filter((machine) => !isGone(machine));
  if (heir === undefined || others.length > 0) return undefined;
  if (whereaboutsOf(evidence, heir, reading)?.session.server === reading.server) return heir;
  const bolt = areCopiesTrue ? whereaboutsOf(evidence, heir, lately)?.session.server.id : undefined;
  return bolt !== undefined && reading.members.includes(bolt) ? heir : undefined;
}

export function judgeRemovedMachines(evidence: Evidence, readings: readonly Reading[]): void {
  const { scene } = evidence;
  if (!scene.history.requests.some(({ answer }) => answer?.type === "fenced")) return;
  for (const reading of readingsOf(readings, "envoys", "envoys")) {
    const { server, request, answer } = reading;
    const isAsked = ({ id }: SimProcess): boolean =>
      answer.bolts.some(({ bolt, source }) => bolt === id && source === "live");
    for (const { envoy, hostname } of request.at === null ? answer.envoys : [])
      if (removersOf(evidence, envoy, reading).some(isAsked))
        scene.fail("P5", server, `lists ${hostname}, although it has asked the bolt that removed it`);
  }
}
