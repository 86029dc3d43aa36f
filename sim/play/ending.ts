/**
 * Decides what is judged at the end of a run whose faults may still be in force. Servers are compared with those that
 * they can reach, directly or through others. A machine whose bolt a fault keeps away waits, which breaks no promise.
 * What cannot be judged is named.
 */
import { append } from "../../src/core/kernel/collections.ts";
import { isLost } from "../../src/core/roster/view.ts";
import { canCopy } from "../invariants/copies.ts";
import { limitations } from "../invariants/limitations/all.ts";
import { agentJitter, machinesApart } from "../invariants/placements.ts";
import { endOf, endOfFault } from "../scenario/bounds.ts";
import type { Fault } from "../scenario/fault-forms.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { shareKey, type SimProcess } from "../world/process.ts";
import { canLink, reachesBolt, sidesOf, type Side } from "../world/sides.ts";
import type { SimWorld } from "../world/world.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { serversApart } from "./servers-apart.ts";

/** The machines that wait for one bolt. */
export interface Waiting {
  readonly bolt: string;
  readonly because: "down" | "paused" | "cut off";
  /** Hostnames. */
  readonly machines: readonly string[];
}

export interface Ending {
  /** Empty if nothing is judged. */
  readonly sides: readonly Side[];
  /** `whole`: no fault keeps running servers or machines apart. `cut`: one does, and all servers are judged. */
  readonly state: "whole" | "cut" | "in part" | "clones" | "unjudged";
  /** Why all or some servers are not judged. */
  readonly unjudged: string | null;
  readonly waiting: readonly Waiting[];
  /** The servers that a fault keeps from writing or working, so that an order may wait at them for ever. */
  readonly unable: readonly SimProcess[];
}

/** Faults that keep bolts apart or stopped while they last; under all others everything has to settle. */
const blockingFaults: ReadonlySet<string> = new Set([
  "partition",
  "isolate",
  "one-way",
  "bridge",
  "ring",
  "stream-cut",
  "stream-corrupt",
  "misdirect",
  "disk-full",
  "disk-read-only",
  "disk-fsync",
  "copy-full",
  "pause",
  "slow",
]);

/** The time that bolts get to settle after a `heal`, and after a fault has begun that never ends. */
export const lastingFaultUs = 300_000_000;
/** The time in which the effects of a step get around such a fault. */
const detourUs = 60_000_000;
/** The time in which what has waited for a full line takes effect. */
const afterFullLineUs = 15_000_000;
/** The time that an agent's three failed requests take, after which it counts its bolt as gone. */
const givingUpUs = 60_000_000;

export function endingOf(run: ScenarioRun): Ending {
  const { world, checker } = run;
  const running = world.processes.filter((one) => one.isUp());
  const { endless, tooSoon } = lastingFaults(run);
  const unable = new Map(running.flatMap((one) => whyUnable(one, run).map((why) => [one, why] as const)));
  const groups = groupsOf(
    running.filter((one) => !one.isPaused() && !unable.has(one)),
    world,
  );
  const isCut = endless.length > 0 || groups.length > 1;
  const { waiting, takers } = waitingMachines(run, groups, isCut);
  const known = { waiting: byBolt(waiting), unable: [...unable.keys()] };
  const nothing = (unjudged: string, state: Ending["state"] = "unjudged"): Ending => {
    return { sides: [], state, unjudged, ...known };
  };
  if (tooSoon !== null) return nothing(tooSoon);
  if (world.processes.every((one) => (one.isUp() ? one.isPaused() : one.isLeftDown)))
    return nothing("all servers are down or paused");
  if (endless.some(({ fault }) => fault === "stream-corrupt")) return nothing("the fault stream-corrupt never ends");
  if (world.calm.linesFreeForUs() < afterFullLineUs)
    return nothing("a line is still full; give it more time with settle");
  const limited = groups.flatMap((group) => serversApart(group, checker));
  // Two servers with one key keep overwriting each other's PROFILE, at every bolt.
  const clones = running.filter((one) => running.some((other) => other !== one && other.id === one.id));
  if (!checker.judges("any: no two servers end with one key", !shareKey(running), "key-used-twice", clones))
    return nothing(limitations["key-used-twice"].title, isCut || limited.length > 0 ? "unjudged" : "clones");
  const sides = groups.flatMap((group): Side[] => {
    const servers = group.filter((one) => !limited.includes(one));
    const apart = running.filter((one) => !servers.includes(one));
    const away = machinesApart(world.envoys, servers, apart);
    const isJudged = (envoy: SimEnvoy): boolean =>
      takers.has(envoy) ? takers.get(envoy) === group && limited.length === 0 : !away.has(envoy) && !waiting.has(envoy);
    return servers.length === 0 ? [] : [{ servers, apart, machines: world.envoys.filter(isJudged) }];
  });
  const reasons = [
    ...(limited.length === 0 ? [] : [`${limited.map(({ name }) => name).join(", ")}, apart from the spanner`]),
    ...Array.from(unable, ([{ name }, why]) => `${name}, ${why}`),
  ];
  const unjudged = reasons.length === 0 ? null : `of ${reasons.join("; of ")}`;
  return { sides, state: unjudged !== null ? "in part" : isCut ? "cut" : "whole", unjudged, ...known };
}

/** The blocking faults that no `until` or `heal` ends, and why the run ends too soon after such a fault, if it does. */
function lastingFaults({ scenario }: ScenarioRun): { readonly endless: Fault[]; readonly tooSoon: string | null } {
  const faults = scenario.steps.filter((event) => "fault" in event);
  const lasting = faults.filter((one) => blockingFaults.has(one.fault) && endOfFault(one) === one.at);
  const lastHealUs = Math.max(-1, ...faults.flatMap(({ fault, at }) => (fault === "heal" ? at : [])));
  const endless = lasting.filter(({ at }) => at >= lastHealUs);
  const recent = endless.find(({ at }) => endOf(scenario) - at < lastingFaultUs);
  if (recent !== undefined)
    return { endless, tooSoon: `the fault ${recent.fault} never ends, and the run ends less than 5m after it begins` };
  if (endless.length > 0 && scenario.settle < detourUs)
    return { endless, tooSoon: `the fault ${endless[0]?.fault} never ends, so settle has to be at least 1m` };
  const isHasty = endless.length === 0 && lasting.length > 0 && scenario.settle < lastingFaultUs;
  return { endless, tooSoon: isHasty ? "after a heal, settle has to be at least 5m" : null };
}

/** Why a fault keeps a running server from following the others; empty if none does. */
function whyUnable(server: SimProcess, run: ScenarioRun): string[] {
  if (server.isPaused()) return [];
  if (server.disk.fault !== "none") return ["whose disk keeps failing"];
  if (server.processor?.isSlowed() === true) return ["which stays short of processor time"];
  const standby = run.pairs.find(({ primary }) => primary === server)?.standby;
  const isWaiting = server.outline()?.isStalled ?? true;
  return standby !== undefined && isWaiting && !canCopy(server, standby, run.world)
    ? [`which waits for its standby ${standby.name}`]
    : [];
}

/** Only members pass anything on. Another server belongs to members only if it reaches all of them. */
function groupsOf(servers: readonly SimProcess[], { conditions }: SimWorld): SimProcess[][] {
  if (servers.every((a) => servers.every((b) => a === b || canLink(a, b, conditions))))
    return servers.length === 0 ? [] : [[...servers]];
  const bySpanner = new Map<string | null, SimProcess[]>();
  for (const server of servers) if (server.isServing()) append(bySpanner, server.genesis(), server);
  const groups = [...bySpanner.values()].flatMap((members) => sidesOf(members, conditions));
  for (const other of servers.filter((one) => !one.isServing())) {
    const near = groups.find((group) => group.every((one) => canLink(one, other, conditions)));
    if (near === undefined) groups.push([other]);
    else near.push(other);
  }
  return groups;
}

interface Awaited {
  readonly bolt: SimProcess;
  readonly because: Waiting["because"];
}

/**
 * The one rule for the machines whose own bolt a fault keeps away. Such a machine waits, unless bolts that it reaches
 * have confirmed that they take over: then that group has to serve it, once the machine has had the time to ask.
 */
function waitingMachines(
  { world, scenario }: ScenarioRun,
  groups: readonly (readonly SimProcess[])[],
  isCut: boolean,
): { readonly waiting: Map<SimEnvoy, Awaited>; readonly takers: Map<SimEnvoy, readonly SimProcess[] | undefined> } {
  const waiting = new Map<SimEnvoy, Awaited>();
  const takers = new Map<SimEnvoy, readonly SimProcess[] | undefined>();
  for (const envoy of world.envoys) {
    const owner = envoy.placement()?.owner;
    const bolt = owner === undefined ? undefined : world.byId(owner);
    if (bolt === undefined || (!bolt.isUp() && world.processes.some((one) => one.id === owner && one.isUp()))) continue;
    const isInReach = reachesBolt(envoy, bolt, world.conditions) && (!isCut || bolt.isServing());
    const because = !bolt.isUp() ? "down" : bolt.isPaused() ? "paused" : isInReach ? null : "cut off";
    if (because === null) continue;
    const takesOver = (server: SimProcess): boolean => {
      const view = server.bolt()?.roster.view();
      return view?.byId.has(bolt.id) === true && isLost(view, bolt.id);
    };
    const taker = groups.find(
      (group) =>
        group.some((one) => takesOver(one) && (!isCut || one.isServing())) &&
        group.every((one) => one === bolt || !one.isServing() || reachesBolt(envoy, one, world.conditions)),
    );
    const isUnordered = because === "down" && !bolt.isLeftDown;
    // A machine that waits to be admitted has asked already.
    const isEarly =
      taker !== undefined &&
      !envoy.isUnconfirmed &&
      world.loop.nowUs < lossOf(bolt, scenario) + askingUs(envoy, taker, scenario);
    if ((taker === undefined || isEarly) && !isUnordered) waiting.set(envoy, { bolt, because });
    else if (isCut) takers.set(envoy, taker ?? groups[0]);
  }
  return { waiting, takers };
}

/** The time of the last step that may have taken the bolt from its machines, or given them to another. */
function lossOf({ name }: SimProcess, { steps }: Scenario): number {
  const isLoss = (step: ScenarioEvent): boolean =>
    ("bolt" in step && step.bolt === name) || ("do" in step && step.do === "promote");
  return Math.max(0, ...steps.filter(isLoss).map(({ at }) => at));
}

/** The time in which a machine gives its own bolt up, and asks one of `takers`. Each other bolt may cost it an interval. */
function askingUs({ saved, interval }: SimEnvoy, takers: readonly SimProcess[], { bolts }: Scenario): number {
  const owner = saved?.receipt.message.placement.owner;
  const others = saved?.fallback?.message.endpoints.filter(
    ({ bolt }) => bolt !== owner && !takers.some(({ id }) => id === bolt),
  );
  return givingUpUs + agentJitter * (interval ?? bolts.checkin) * (1 + (others?.length ?? 0));
}

/** A machine that is off, or has been removed, waits for nothing. */
function byBolt(waiting: ReadonlyMap<SimEnvoy, Awaited>): Waiting[] {
  const all = new Map<string, Waiting & { readonly machines: string[] }>();
  for (const [envoy, { bolt, because }] of waiting) {
    if (!envoy.isUp() || envoy.saved?.isRemoved === true) continue;
    const entry = all.getOrInsertComputed(bolt.name, () => ({ bolt: bolt.name, because, machines: [] }));
    entry.machines.push(envoy.hostname);
  }
  return [...all.values()];
}
