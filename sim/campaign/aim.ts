/**
 * A campaign counts how often each kind of fault has met each phase of the protocol, such as a crash during a
 * hand-over. To fill the gaps, this file takes a scenario that was played, with the moments at which its bolts were in
 * some phase, and adds one short fault for the pair of kind and phase that the fewest runs have met. Runs are
 * deterministic, so the second run repeats the first up to that fault, which then strikes in that very phase.
 */
import { momentText, type EventInput } from "../fuzz/event-group.ts";
import type { GeneratedScenario } from "../fuzz/generated-scenario.ts";
import { ScenarioRandom } from "../fuzz/scenario-random.ts";
import { endOfFault } from "../scenario/bounds.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { canStrike, cellOf, type Coverage } from "./coverage.ts";
import { phases, type Moment } from "./phases.ts";

/** The duration of the added fault. */
const lastsMs = 6_000;

/** The scenario with one more fault; null when it has no room for another. */
export function aim(
  generated: GeneratedScenario,
  scenario: Scenario,
  moments: readonly Moment[],
  coverage: Coverage,
): GeneratedScenario | null {
  const random = new ScenarioRandom(generated.seed + 1);
  const free = freeMoments(generated, scenario, moments);
  const servers = Array.from({ length: generated.servers }, (_, at) => `b${at + 1}`);
  const choices = phases.flatMap((phase) => {
    const moment = random.pickAny(free.filter((one) => one.phase === phase));
    if (moment === undefined) return [];
    const atMs = Math.floor(moment.atUs / 1_000) + random.between(1, 3);
    const others = servers.filter((name) => name !== moment.bolt);
    return shortFaults(moment.bolt, others, momentText(atMs + lastsMs), random)
      .filter((event) => others.length > 0 || !("groups" in event || "from" in event))
      .filter((event) => canStrike(event, moment.atUs, scenario.steps))
      .map((event) => ({ timed: { atMs, event }, runs: coverage[cellOf(event.fault, phase)] ?? 0 }));
  });
  const least = Math.min(...choices.map(({ runs }) => runs));
  const choice = random.pickAny(choices.filter(({ runs }) => runs === least));
  if (choice === undefined) return null;
  return { ...generated, eventGroups: [...generated.eventGroups, [choice.timed]], isAimed: true };
}

/** The moments at which a fault is fair: it ends before the repairs, and overlaps no other on its machine. */
function freeMoments({ faultsMs }: GeneratedScenario, { steps }: Scenario, moments: readonly Moment[]): Moment[] {
  const ofMachines = steps.filter((event) => "fault" in event && "bolt" in event);
  return moments.filter(({ bolt, atUs }) => {
    const endUs = atUs + (lastsMs + 10) * 1_000;
    if (atUs < faultsMs[0] * 1_000 || endUs > faultsMs[1] * 1_000) return false;
    return !ofMachines.some((fault) => fault.bolt === bolt && fault.at <= endUs && endOfFault(fault) >= atUs);
  });
}

/** Faults that need no operator afterwards. */
function shortFaults(
  bolt: string,
  others: string[],
  until: string,
  random: ScenarioRandom,
): Extract<EventInput, { fault: string }>[] {
  const groups = [[bolt], others];
  const links = { until, ...(random.percent(50) ? { from: bolt, to: others } : { from: others, to: bolt }) };
  const outages = ["crash", "power-cut", "stop", "pause", "disk-full", "disk-read-only", "disk-fsync"] as const;
  return [
    ...outages.map((fault) => ({ fault, bolt, until })),
    ...(["one-way", "multicast-cut", "stream-cut"] as const).map((fault) => ({ fault, ...links })),
    ...(["loss", "duplicate", "corrupt"] as const).map((fault) => ({ fault, share: "50%", ...links })),
    ...(["agent-crash", "agent-deaf"] as const).map((fault) => ({ fault, envoys: "*", until })),
    { fault: "agent-restart", envoys: "*" },
    { fault: "agent-crash-loop", envoys: "*", every: "1s", until },
    { fault: "partition", groups, until },
    { fault: "flapping", groups, every: "1s", until },
    { fault: "isolate", bolts: bolt, until },
    { fault: "swizzle", bolts: [bolt, ...others], until },
    { fault: "delay", by: "200ms..2s", ...links },
    { fault: "reorder", share: "50%", by: "500ms", ...links },
    { fault: "mtu", bytes: 200, ...links },
    { fault: "noise", to: bolt, count: 20, bytes: 300 },
    { fault: "restart", bolt },
    { fault: "crash-loop", bolt, every: "1s", until },
    { fault: "crash-at-effect", bolt, number: random.between(0, 5), until },
    { fault: "crash-at-write", bolt, moment: random.pick(["before-write", "before-sync", "after-sync"]), until },
    { fault: "disk-slow", bolt, by: "1s", until },
    { fault: "clock-jump", bolt, by: random.pick(["10m", "-10m"]) },
    { fault: "clock-freeze", bolt, until },
  ];
}
