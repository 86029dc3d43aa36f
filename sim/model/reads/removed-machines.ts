/**
 * P4 and P5 for a machine that was removed while its bolt was dead. The copies of that bolt's fleet still have it, and
 * only the bolt that took the order knows better.
 */
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../history.ts";
import { standingOf, type Evidence } from "./fleet-truth.ts";
import { readingsOf, type Reading } from "./readings.ts";

/** The bolts that have declared this machine's bolt dead and then removed the machine, if nothing has undone either. */
function removersOf({ scene, log, weather }: Evidence, envoy: EnvoyId, { fromUs, toUs }: Reading): SimProcess[] {
  const { requests, rewinds } = scene.history;
  const machine = log.machines.get(envoy);
  const isUndoing = ({ request, sentUs }: SentRequest): boolean =>
    sentUs <= toUs && /^(?:return|remove|leave)$/u.test(request.type);
  return requests.flatMap(({ to, answer, sentUs, answeredUs }) => {
    if (answer?.type !== "taken-out" || answer.dryRun || answer.envoy !== envoy || machine === undefined) return [];
    const isBack = machine.enrolledUs > sentUs || machine.stays.some((stay) => stay.toUs > sentUs);
    const isDead = requests.some(({ to: asked, request, answer: given, answeredUs: atUs }) => {
      const isTakeover = request.type === "takeover" && !request.dryRun && request.bolt === answer.bolt;
      return isTakeover && asked === to && given?.type === "fenced" && (atUs ?? Infinity) < sentUs;
    });
    const isUndone = requests.some(isUndoing) || rewinds.length > 0 || weather.had(/^(?:clone|thief)$/u);
    return isDead && !isBack && !isUndone && (answeredUs ?? Infinity) < fromUs ? [to] : [];
  });
}

export function judgeRemovedMachines(evidence: Evidence, readings: readonly Reading[]): void {
  const { scene, log } = evidence;
  if (!scene.history.requests.some(({ answer }) => answer?.type === "fenced")) return;
  for (const reading of readingsOf(readings, "envoys", "envoys")) {
    const { server, request, answer } = reading;
    const isAsked = ({ id }: SimProcess): boolean =>
      answer.bolts.some(({ bolt, source }) => bolt === id && source === "live");
    for (const { envoy, hostname } of request.at === null ? answer.envoys : [])
      if (removersOf(evidence, envoy, reading).some(isAsked))
        scene.fail("P5", server, `lists ${hostname}, although it has asked the bolt that removed it`);
  }
  for (const reading of readingsOf(readings, "run-show", "run")) {
    const { server, request, answer } = reading;
    if (!removersOf(evidence, answer.run.envoy, reading).includes(server)) continue;
    const stays = [...log.machines.values()].map((machine) => standingOf(evidence, machine, reading)?.stay);
    if (stays.some((stay) => stay?.server === server && stay.hostname === request.envoy))
      scene.fail("P4", server, `shows a run of the machine that ${request.envoy} has replaced`);
  }
}
