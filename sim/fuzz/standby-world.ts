/** Generates the scenarios of the topic `standby`: a pair, perhaps a third bolt, a few envoys, and many events. */
import { Actors } from "./actors.ts";
import type { EventGroup } from "./event-group.ts";
import { inviteOf } from "./membership-events.ts";
import type { ScenarioRandom } from "./scenario-random.ts";
import { pairedMs, standbyEvents } from "./standby-events.ts";
import { temporaryFaults } from "./temporary-faults.ts";

/** The settings and first steps of a scenario that does not begin with the usual spanner. */
export interface Setup {
  readonly each: object;
  readonly steps: EventGroup;
  readonly settle: string;
}

interface StandbyWorld {
  readonly servers: number;
  readonly members: number;
  readonly setup: Setup;
  readonly eventGroups: readonly EventGroup[];
  readonly faultsMs: readonly [number, number];
}

export function standbyWorld(random: ScenarioRandom): StandbyWorld {
  const servers = random.percent(35) ? 3 : 2;
  // In a mutual pair each bolt is the other's standby.
  const isMutual = random.percent(15);
  const standalone = servers === 2 && random.percent(30);
  const peers = (standby: string): object => {
    return { peers: { standby, sync: random.pick(["none", "one"]), journal: random.pick(["2KiB", "64MiB"]) } };
  };
  const each = { b1: { standalone, ...peers("b2") }, b2: { standalone, ...(isMutual ? peers("b1") : {}) } };
  const actors = new Actors(servers, 0, 1);
  const eventGroups = Array.from({ length: random.between(1, 3) }, (_, at): EventGroup => {
    const hostname = `web${at + 1}.b1.example.com`;
    const beside = random.pick(actors.servers).name;
    actors.envoys.set(hostname, "b1");
    return [{ atMs: 4_000, event: { do: "enrol", on: "b1", hostname, beside } }];
  });
  const faultsEndMs = pairedMs + 1_000 * random.between(10, 50);
  const events = standbyEvents(isMutual || random.percent(75) ? "b1" : "b2");
  for (let nowMs = pairedMs; nowMs < faultsEndMs; nowMs += random.between(1, random.pick([100, 6_000, 15_000]))) {
    const group = random.pick(random.percent(15) ? temporaryFaults : events)({ random, actors, nowMs, faultsEndMs });
    if (group !== null) eventGroups.push(group);
  }
  const steps: EventGroup = [
    { atMs: 100, event: { do: "found", on: "b1" } },
    { atMs: 500, event: { do: "invite", on: "b1", as: inviteOf("b2") } },
    { atMs: 1_000, event: { do: "join", bolt: "b2", with: inviteOf("b2") } },
    ...(servers === 3 ? ([{ atMs: 2_000, event: { do: "admit", bolts: "b3", by: "b1" } }] as const) : []),
  ];
  // After two failures of its disk a bolt waits a minute before it restarts (SV-33), and its agents are told to wait
  // half a minute. The time to settle has to cover both.
  const setup = { each, steps, settle: "100s" };
  return { servers, members: servers, setup, eventGroups, faultsMs: [pairedMs, faultsEndMs] };
}
