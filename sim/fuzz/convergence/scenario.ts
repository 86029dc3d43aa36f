/**
 * Generates the scenarios of the topic `convergence`: bolts write to the roster while they are split, stale or racing
 * for an invite, and in the calm before and after that. In one of four a fault then stays, so that each side has to
 * converge alone before the exercise repairs it.
 * There are no machines, standbys or lost rows, so a run is quick and needs few of the oracles.
 */
import { traitsOf } from "../../scenario/fault-forms.ts";
import { Actors } from "../actors.ts";
import { withDryRuns } from "../dry-run-events.ts";
import {
  at,
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "../event-group.ts";
import { invitesTheme } from "../invite-events.ts";
import { lastingFaults } from "../lasting-faults.ts";
import { membershipTheme, ordinaryChanges } from "../membership-events.ts";
import { processEvents } from "../process-events.ts";
import { ScenarioRandom } from "../scenario-random.ts";
import { nextGroup, someOf } from "../swarm.ts";
import { networkFaults, serverFaults } from "../temporary-faults.ts";
import { claimsTheme } from "../themes/claims.ts";
import { surplusDisasters } from "../tiers.ts";
import { drawWorld, usualIntervals, type DrawnWorld } from "../world-plan.ts";

/** A `GeneratedScenario` whose faults begin at `beginMs`. The file of that type imports this one. */
export function convergenceScenario(seed: number, beginMs: number) {
  const random = new ScenarioRandom(seed);
  const { plan: world, shaping, settings, runSettings } = smallSpanner(random);
  const actors = new Actors(world.members, world.spares, random.between(0, world.members - 1));
  const faultsEndMs = beginMs + 1_000 * random.between(60, 150);
  const context = { random, actors, world, nowMs: beginMs, faultsEndMs };
  const ofMembers = membershipTheme(context).events;
  const lists = [
    [writesAcrossASplit, stalePeer],
    [writesAcrossASplit, stalePeer, overtakenRows],
    invitesTheme(context).events,
    [lateJoin, overlappingJoin, raceAcrossASplit],
    someOf(networkFaults, 50, random),
    ...(random.percent(50) ? [ordinaryChanges] : []),
    ...[ofMembers, ofMembers, claimsTheme(context).events, serverFaults, [...processEvents, ...lastingFaults]].filter(
      () => random.percent(50),
    ),
  ];
  const eventGroups: EventGroup[] = random.percent(20) ? [forgottenRestarts(context)] : [];
  eventGroups.push(...calmWrites(20_000, beginMs - 4_000, context));
  for (let nowMs = beginMs; nowMs < faultsEndMs - 5_000; nowMs += random.between(1, random.pick([2_000, 20_000]))) {
    const group = nextGroup(lists, { ...context, nowMs });
    if (group?.every(belongsToTopic) === true) eventGroups.push(group);
  }
  eventGroups.push(...calmWrites(faultsEndMs + 17_000, faultsEndMs + 30_000, context));
  const surplus = surplusDisasters(eventGroups, 70, random);
  return {
    about: "convergence",
    seed,
    servers: actors.servers.length,
    members: world.members,
    shaping,
    // Rare check-ins would only lengthen the time to settle.
    settings: [...settings, { checkin: usualIntervals.checkin }],
    runSettings,
    faultsMs: [beginMs, faultsEndMs],
    activates: true,
    eventGroups: withDryRuns(
      eventGroups.filter((group) => !surplus.has(group)),
      random,
    ),
    ...(random.percent(25) && { lastingFault: lastingFault(context) }),
  } as const;
}

function belongsToTopic({ event }: TimedEvent): boolean {
  return "fault" in event ? traitsOf(event.fault).isDisaster !== true : event.do !== "enroll";
}

/** Rows that travel in each way: by multicast, after a heartbeat, and on all streams. Each has time to spread alone. */
function calmWrites(fromMs: number, toMs: number, context: GeneratorContext): EventGroup[] {
  const { actors, random } = context;
  const groups: EventGroup[] = [];
  for (let atMs = fromMs; atMs < toMs; atMs += random.between(3_100, 4_500)) {
    const on = random.pick(actors.members()).name;
    const event = random.pick<EventInput>([
      write(on, context),
      write(on, context),
      { do: "invite", on, as: `calm-${atMs}` },
      random.percent(50)
        ? { do: "freeze", on, pattern: "calm*", for: "2s" }
        : { do: "publish", on, says: `at ${atMs}` },
    ]);
    groups.push([at(atMs, event)]);
  }
  return groups;
}

function smallSpanner(random: ScenarioRandom): DrawnWorld {
  const drawn = drawWorld("spanner", 3, random);
  return drawn.plan.isLarge || drawn.plan.members < 3 ? smallSpanner(random) : drawn;
}

/** An order that changes the roster. There are few hostnames and patterns, so that bolts contradict each other. */
function write(on: string, { actors, random }: GeneratorContext): EventInput {
  const site = `site${random.between(1, 2)}.example.org`;
  const to = random.pick(actors.members()).name;
  return random.pick<EventInput>([
    { do: "pin", on, hostname: `web.${site}`, to },
    { do: "pin", on, hostname: `web.${site}`, ...(random.percent(50) && { to }) },
    { do: "claim", bolt: on, patterns: [`*.${on}.example.com`, `*.${site}`] },
    { do: "claim", bolt: on, patterns: [`*.${on}.example.com`] },
    random.percent(50) ? { do: "drain", on, bolt: on } : { do: "drain-order", on, bolt: on, order: "activate" },
  ]);
}

function writesUntil(endMs: number, bolts: readonly string[], context: GeneratorContext): TimedEvent[] {
  const { random, nowMs } = context;
  return Array.from({ length: random.between(1, 3) }, () =>
    at(random.between(nowMs + 1, endMs), write(random.pick(bolts), context)),
  );
}

const writesAcrossASplit: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const one = random.pick(actors.members());
  const other = random.pick(actors.others(one));
  const left = actors.servers.filter((server) => server === one || (server !== other && random.percent(50)));
  const sides = [left, actors.servers.filter((server) => !left.includes(server))];
  const endMs = momentAfter(context, 2_000, 40_000);
  const groups = sides.map((side) => side.map(({ name }) => name));
  return [
    at(nowMs, { fault: "partition", groups, until: momentText(endMs) }),
    ...[one, other].flatMap(({ name }) => writesUntil(endMs, [name], context)),
  ];
};

/** A bolt is away until it is stale, and misses what the others write. They may take it for dead. */
const stalePeer: EventGenerator = (context) => {
  const { actors, random, nowMs, world } = context;
  const server = random.pick(actors.idle(nowMs));
  const { name: bolt } = server;
  const others = actors.others(server).map(({ name }) => name);
  const endMs = momentAfter(context, world.staleMs + 2_000, 2 * world.staleMs);
  const until = momentText(endMs);
  const fault = random.pick(["isolate", "crash", "power-cut", "stop", "pause"] as const);
  server.busyUntilMs = endMs;
  return [
    at(nowMs, fault === "isolate" ? { fault, bolts: bolt, until } : { fault, bolt, until }),
    ...writesUntil(endMs, others, context),
    ...(random.percent(25) ? [at(endMs - 500, { do: "takeover", on: random.pick(others), bolt })] : []),
  ];
};

/** Rows arrive before those that they follow, and then a bolt that has got them restarts. */
const overtakenRows: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.idle(nowMs)).name;
  return [
    at(nowMs, { fault: "reorder", share: "50%", by: "500ms", until: momentText(nowMs + 1_000) }),
    ...[1, 2, 3].map((count) => at(nowMs + 20 * count, { do: "invite", on, as: `burst-${nowMs}-${count}` })),
    at(nowMs + 3_000, { fault: "restart", bolt: random.pick(actors.idle(nowMs)).name }),
  ];
};

/** A cut or a dead bolt that stays, with writes and a restart beside it. Its times count from the last repair. */
function lastingFault(context: GeneratorContext): EventGroup {
  const { actors, random } = context;
  const names = actors.members().map(({ name }) => name);
  const bolt = random.pick(names);
  const others = actors.servers.flatMap(({ name }) => (name === bolt ? [] : name));
  const other = random.pick(others);
  const left = [bolt, ...others.filter((name) => name !== other && random.percent(50))];
  const groups = [left, others.filter((name) => !left.includes(name))];
  const fault = random.pick<EventInput>([
    { fault: "partition", groups },
    { fault: "partition", groups },
    { fault: "bridge", groups, by: bolt },
    { fault: "one-way", from: bolt, to: other },
    names.length >= 4 ? { fault: "ring", bolts: names } : { fault: "isolate", bolts: bolt },
    { fault: "crash", bolt },
    { fault: "power-cut", bolt },
  ]);
  const later = (event: EventInput): TimedEvent => at(random.between(30_000, 50_000), event);
  return [
    at(30_000, fault),
    ...Array.from({ length: random.between(2, 5) }, () => later(write(random.pick(names), context))),
    later({ do: "publish", on: random.pick(names), says: "beside a lasting fault" }),
    ...(random.percent(30) ? [later({ fault: "restart", bolt: other })] : []),
  ];
}

function stranger({ actors, random }: GeneratorContext): string {
  return random.pick(actors.servers.filter(({ phase }) => phase === "out")).name;
}

/** A server comes at about the time when its invite expires. */
const lateJoin: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const on = random.pick(actors.idle(nowMs)).name;
  const bolt = stranger(context);
  const invite = `late-${nowMs}`;
  return [
    at(nowMs, { do: "invite", on, as: invite, ttl: "1m", ...(random.percent(50) && { for: bolt }) }),
    at(nowMs + random.between(58_000, 70_000), { do: "join", bolt, with: invite }),
  ];
};

/** A server asks for hostnames that a member has, and then gives them up. */
const overlappingJoin: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const by = random.pick(actors.idle(nowMs)).name;
  const bolt = stranger(context);
  const own = `*.${bolt}.example.com`;
  return [
    at(nowMs, { do: "claim", bolt, patterns: [own, `db*.${by}.example.com`] }),
    at(nowMs + 10, { do: "admit", bolts: bolt, by }),
    at(nowMs + 3_000, { do: "claim", bolt, patterns: [own] }),
  ];
};

/** Two servers bring one invite to two bolts that cannot hear each other. */
const raceAcrossASplit: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const minter = random.pick(actors.idle(nowMs));
  const bolts = [minter.name, random.pick(actors.others(minter)).name];
  const invite = `split-${nowMs}`;
  const until = momentText(momentAfter(context, 3_000, 20_000));
  return [
    at(nowMs, { do: "invite", on: minter.name, as: invite }),
    at(nowMs + 1_000, { fault: "partition", groups: bolts.map((bolt) => [bolt]), until }),
    ...bolts.map((via) =>
      at(nowMs + random.between(1_001, 2_000), { do: "join", bolt: stranger(context), with: invite, via, retry: "5s" }),
    ),
  ];
};

/** Before all faults, a bolt gets back a disk that lacks nothing but its last starts. */
function forgottenRestarts({ actors, random }: GeneratorContext): EventGroup {
  const { name: bolt } = random.pick(actors.members());
  return [
    at(20_000, { fault: "keep-image", bolt, as: "early" }),
    ...[22_000, 26_000, 30_000].map((atMs) => at(atMs, { fault: "restart", bolt })),
    at(36_000, { fault: "old-image", bolt, image: "early" }),
  ];
}
