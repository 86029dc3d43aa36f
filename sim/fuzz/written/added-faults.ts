/**
 * Draws the faults that are added to a written scenario. They are those of the random scenarios, and begin near its own
 * steps and faults, where a protocol is under way. All are ordinary and end by themselves, so the scenario stays in its
 * tier of the fault model (docs/reference/promises.md).
 */
import { parseDuration } from "../../../src/adapters/yaml/units.ts";
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import { endOfFault } from "../../scenario/bounds.ts";
import { faultSchema, traitsOf, type Fault } from "../../scenario/fault-forms.ts";
import type { Scenario, ScenarioEvent } from "../../scenario/grammar.ts";
import { Hostnames } from "../../scenario/hostnames.ts";
import { isLinkFault } from "../../scenario/link-faults.ts";
import { boltNames } from "../../scenario/load.ts";
import { Actors } from "../actors.ts";
import { at, momentText, type EventGroup, type GeneratorContext } from "../event-group.ts";
import { ScenarioRandom } from "../scenario-random.ts";
import { nextGroup } from "../swarm.ts";
import { agentFaults, networkFaults, serverFaults } from "../temporary-faults.ts";
import { disastersIn } from "../tiers.ts";
import type { WrittenStep } from "./trial.ts";
import { staleIntervals } from "../../world/calm.ts";

const faultsMax = 4;
/** A draw may not fit the scenario, and is then repeated. */
const drawsMax = 40;
const lastsMsMax = 120_000;
/** No added fault comes nearer to a repair. */
const repairUs = 15_000_000;
const lists = [networkFaults, networkFaults, serverFaults, serverFaults, serverFaults, agentFaults];

/** One to four faults, unless none fits. The same scenario and seed always give the same. */
export function drawFaults(scenario: Scenario, seed: number): WrittenStep[] {
  // Without the name, one seed would give all files of a folder the same kinds of faults.
  const random = new ScenarioRandom(Number.parseInt(sha256Hex(`${seed} ${scenario.name}`, 12), 16));
  const moments = scenario.steps.flatMap((event) => ("fault" in event ? [event.at, endOfFault(event)] : event.at));
  const momentsMs = [...new Set([0, ...moments].map((us) => Math.floor(us / 1_000)))];
  const added: { readonly written: WrittenStep; readonly fault: Fault }[] = [];
  for (let left = random.between(1, faultsMax), draws = 0; left > 0 && draws < drawsMax; draws++) {
    const nowMs = Math.max(1, random.pick(momentsMs) + offsetMs(random));
    const context = contextAt(nowMs, scenario, random);
    const group = undone(nextGroup(lists, context) ?? [], context);
    if (group.length === 0 || disastersIn(group) > 0 || group.some(({ atMs }) => atMs <= 0)) continue;
    const drawn = group.flatMap(({ atMs, event }) => {
      const written = { at: momentText(atMs), ...event };
      const { data: fault } = faultSchema.safeParse(written);
      return fault === undefined ? [] : { written, fault };
    });
    const others = [...scenario.steps, ...added.map(({ fault }) => fault)];
    if (drawn.length < group.length || !drawn.every(({ fault }) => fits(fault, others, scenario))) continue;
    added.push(...drawn);
    left--;
  }
  return added.map(({ written }) => written);
}

/** A fault is in force when the step comes, or strikes while its messages and writes are under way, or soon after. */
function offsetMs(random: ScenarioRandom): number {
  const reachMs = random.pick([-10_000, -3_000, -300, 5, 30, 300, 3_000, 15_000]);
  return Math.sign(reachMs) * random.between(0, Math.abs(reachMs));
}

function contextAt(nowMs: number, scenario: Scenario, random: ScenarioRandom): GeneratorContext {
  const names = boltNames(scenario);
  const actors = new Actors(names.length, 0, 0, names);
  // The names of ephemeral machines are not known before the run.
  for (const hostname of new Hostnames(scenario).examples())
    if (/^[a-z0-9.-]+$/u.test(hostname)) actors.envoys.set(hostname, "");
  const { tier1, tier2, checkin, stale_after: staleUs = staleIntervals * tier1 } = scenario.bolts;
  const world = {
    shape: "spanner",
    isStandalone: false,
    isMutual: false,
    isLarge: false,
    members: names.length,
    spares: 0,
    envoysEach: 0,
    tier1Ms: Math.ceil(tier1 / 1_000),
    tier2Ms: Math.ceil(tier2 / 1_000),
    staleMs: Math.ceil(staleUs / 1_000),
    checkinMs: Math.ceil(checkin / 1_000),
  } as const;
  return { random, actors, world, nowMs, faultsEndMs: nowMs + lastsMsMax };
}

/** A written scenario has no repairs at its end, so a clock that has jumped is set right. */
function undone(group: EventGroup, { random, nowMs, faultsEndMs }: GeneratorContext): EventGroup {
  const event = group[0]?.event;
  if (event === undefined || !("fault" in event) || event.fault !== "clock-jump") return group;
  const by = parseDuration(event.by) === undefined ? event.by.slice(1) : `-${event.by}`;
  return [...group, at(random.between(nowMs + 500, faultsEndMs), { ...event, by })];
}

/**
 * Whether the fault leaves the scenario's own story alone. The end of a fault starts its server or machines, and mends
 * their disks and clocks, so it must not fall into a time in which the scenario wants them otherwise.
 */
function fits(fault: Fault, others: readonly ScenarioEvent[], { bolts }: Scenario): boolean {
  if (fault.fault === "heal" || fault.fault === "agent-rename") return false;
  if (others.some((other) => isRepairDuring(other, fault))) return false;
  if (isLinkFault(fault) || fault.fault === "noise" || fault.fault === "replay") return true;
  const during = others.filter((other) => other.at <= endOfFault(fault) && endOfHold(other, others) >= fault.at);
  if ("envoys" in fault) return !during.some(holdsMachines);
  if (!("bolt" in fault)) return false;
  const { bolt } = fault;
  const isStarted = others.some((other) => other.at < fault.at && starts(other, bolt));
  return (bolts.each[bolt]?.down !== true || isStarted) && !during.some((other) => holdsServer(other, bolt));
}

/** A repair is done by what the servers show, and has no one order that could be given again. So it comes after the faults. */
function isRepairDuring(event: ScenarioEvent, fault: Fault): boolean {
  const isRepair = "do" in event && event.do === "repair";
  return isRepair && fault.at <= event.at + repairUs && endOfFault(fault) >= event.at - repairUs;
}

/** The moment until which an event keeps a server or machines in the state that it has put them into. */
function endOfHold(event: ScenarioEvent, all: readonly ScenarioEvent[]): number {
  if ("do" in event) return "until" in event && typeof event.until === "number" ? event.until : event.at;
  if ("until" in event && event.until !== undefined) return event.until;
  const { scope, lasts } = traitsOf(event.fault);
  if (lasts === undefined && scope !== "outage" && scope !== "machine" && !event.fault.startsWith("crash-at"))
    return event.at;
  const isOutage = lasts === undefined && "bolt" in event;
  const restarts = isOutage ? all.filter((other) => other.at > event.at && starts(other, event.bolt)) : [];
  return Math.min(...restarts.map((other) => other.at));
}

function starts(event: ScenarioEvent, server: string): boolean {
  return "do" in event ? event.do === "start" && event.bolts.includes(server) : event.fault === "heal";
}

function holdsServer(event: ScenarioEvent, server: string): boolean {
  if ("fault" in event && isLinkFault(event)) return false;
  if ("do" in event && !["switch-off-drained", "backup", "restore", "start", "grow"].includes(event.do)) return false;
  return ("bolt" in event && event.bolt === server) || ("bolts" in event && event.bolts?.includes(server) === true);
}

function holdsMachines(event: ScenarioEvent): boolean {
  return "fault" in event && "envoys" in event;
}
