/** How long the judges of this folder wait for things, by the settings of the scenario. */
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { History } from "../history.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";

/** The longest run of a simulated machine, with some room. */
export const runUs = 3_000_000;
/** While policies are signed, runs of one catalog are this far apart. */
export const signedPauseUs = 30_000_000;
/** The time to open streams again. */
const redialUs = 30_000_000;
/** The beacon intervals in which a version reaches every bolt. */
const spreadIntervals = 8;
/** The most servers whose status is read at each check. */
export const watchedMax = 24;

/** The quiet time that is left after every bolt has had time to get the live version; negative if there was too little. */
export function spareUs({ members, quietUs }: Audit): number {
  return quietUs - redialUs - spreadIntervals * Math.max(0, ...members.map(({ config }) => config.tier1Us));
}

/** Whether a step of one of these kinds has begun. */
export function hasSteps({ events }: History, ...kinds: Extract<ScenarioEvent, { do: string }>["do"][]): boolean {
  return events.some((event) => "do" in event && kinds.includes(event.do));
}

/** The server that has served the machine within the last three intervals, by the placement on its disk. */
export function serverOf({ world, scenario }: Scene, envoy: SimEnvoy): SimProcess | undefined {
  const owner = envoy.placement()?.owner;
  const isRecent = (envoy.servedMs ?? -Infinity) * 1_000 > world.loop.nowUs - 3 * scenario.bolts.checkin;
  const isServed = envoy.isHealthy() && envoy.refusal === null && envoy.lostAnswerType === null && isRecent;
  return isServed && owner !== undefined && envoy.servedPlacement?.owner === owner ? world.byId(owner) : undefined;
}

/** Whether a run of this catalog is the guard's, in place of the one that the agent holds. ../rollouts/guard.ts judges why. */
export function isOwnTakeBack({ work, machine }: SimEnvoy, fingerprint: string | null): boolean {
  const isEarlier = work?.guard?.before.catalog.fingerprint === fingerprint;
  return machine.hasUndone && isEarlier && work?.policy?.catalog?.fingerprint !== fingerprint;
}

/** The running members that this server takes for members of its spanner, itself included. */
export function peersOf(server: SimProcess, { members }: Audit): readonly SimProcess[] {
  const listed = new Set(server.status()?.bolts.map(({ id }) => id));
  return members.filter((one) => listed.has(one.id) && one.genesis() === server.genesis());
}
