/**
 * Generates the events of random scenarios on the topic `fleet`: enrollments, hand-overs, removals, drains, takeovers
 * and failing agents. A generator returns a group of timed steps and faults, or null if nothing fits at this moment.
 * `actors` tracks where each envoy should be; its anchor is a bolt that stays a member, and gives the final orders.
 */
import type { Actors } from "./actors.ts";
import type { ScenarioRandom } from "./scenario-random.ts";
import {
  type EventGroup,
  momentText,
  momentAfter,
  type EventInput,
  type EventGenerator,
  type TimedEvent,
} from "./event-group.ts";
import type { Theme } from "./theme.ts";

/** How long after the last fault the operators let fenced bolts return, and activate drained ones. */
const returnMs = 30_000;
const activateMs = 60_000;

const newEnvoys: EventGenerator = ({ actors, random, nowMs }) => {
  const owner = random.pick(actors.members()).name;
  const envoys = random.between(1, 3);
  const hostname = `at${nowMs}-{n}.${owner}.example.com`;
  for (let number = 1; number <= envoys; number++) actors.envoys.set(hostname.replace("{n}", String(number)), owner);
  return [{ atMs: nowMs, event: { do: "enroll", on: random.pick(actors.members()).name, envoys, hostname } }];
};

/** A hand-over of one envoy; often one of its two bolts crashes meanwhile. */
const handOver: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const envoy = random.pickAny([...actors.envoys.keys()]);
  if (envoy === undefined) return null;
  const from = actors.envoys.get(envoy) ?? "b1";
  const to = random.pick(actors.members().filter(({ name }) => name !== from)).name;
  actors.envoys.set(envoy, to);
  const order: EventInput = { do: "reassign", on: random.pick(actors.members()).name, envoy, from, to };
  const victim = actors.idle(nowMs).find(({ name }) => name === (random.percent(50) ? from : to));
  const endMs = momentAfter(context, 2_000, 40_000);
  if (victim === undefined || endMs <= nowMs || random.percent(50)) return [{ atMs: nowMs, event: order }];
  victim.busyUntilMs = endMs;
  const number = random.between(0, 40);
  return [
    { atMs: nowMs, event: { fault: "crash-at-effect", bolt: victim.name, number, until: momentText(endMs) } },
    { atMs: nowMs, event: order },
  ];
};

const drain: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const on = random.pick(actors.members());
  const bolt = random.pick(actors.members());
  const to = random.pick(actors.members());
  const where = random.percent(40) ? { to: to.name } : {};
  const rate = random.pick([1, 1, 2, 50]);
  const events: TimedEvent[] = [{ atMs: nowMs, event: { do: "drain", on: on.name, bolt: bolt.name, rate, ...where } }];
  const soonMs = (): number => momentAfter(context, 0, random.pick([2, 2_500, 2_500, 30_000]));
  for (let left = random.pick([0, 0, 1, 1, 3]); left > 0; left--) {
    const order = random.pick(["pause", "pause", "resume", "cancel", "activate"] as const);
    events.push({ atMs: soonMs(), event: { do: "drain-order", on: on.name, bolt: bolt.name, order } });
  }
  if (random.percent(20)) events.push({ atMs: soonMs(), event: { fault: "restart", bolt: bolt.name } });
  const watched = { on: random.pick(actors.members()).name, bolt: bolt.name };
  events.push({ atMs: soonMs(), event: { do: "drain-status", ...watched } });
  const endMs = momentAfter(context, 5_000, 60_000);
  if (endMs > nowMs + 500 && bolt.busyUntilMs <= nowMs && random.percent(50)) {
    bolt.busyUntilMs = endMs;
    events.push({ atMs: nowMs + 500, event: { do: "switch-off-drained", ...watched, until: momentText(endMs) } });
  }
  if (random.percent(60)) {
    const event = { do: "drain-order", on: actors.anchor.name, bolt: bolt.name, order: "activate" } as const;
    events.push({ atMs: faultsEndMs + activateMs, event });
  }
  return events;
};

/** A takeover of a bolt, dead or only cut off, and its return. Another bolt may restart meanwhile. */
const fencing: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pickAny(actors.idle(nowMs));
  const endMs = momentAfter(context, 25_000, 90_000);
  if (server === undefined || endMs <= nowMs) return null;
  server.busyUntilMs = endMs;
  const { name: bolt } = server;
  const until = momentText(endMs);
  const gone: EventInput = random.percent(50)
    ? { fault: "power-cut", bolt, until }
    : { fault: "isolate", bolts: bolt, until };
  const on = random.pick(actors.others(server)).name;
  const fencedMs = momentAfter(context, 18_000, 60_000);
  return [
    { atMs: nowMs, event: gone },
    { atMs: fencedMs, event: { do: "takeover", on, bolt } },
    ...(random.percent(30) ? [{ atMs: fencedMs + 2_000, event: { fault: "restart", bolt: on } as const }] : []),
    ...(random.percent(40)
      ? [{ atMs: endMs + random.between(0, 9_000), event: { do: "return", on: bolt, bolt } as const }]
      : []),
    { atMs: faultsEndMs + returnMs, event: { do: "return", on: actors.anchor.name, bolt } },
  ];
};

/** Two bolts are declared dead, and the first is back by then. The machines of the second ask it too. */
const twoDead: EventGenerator = (context) => {
  const { actors, random, world, nowMs, faultsEndMs } = context;
  const back = random.pick(actors.idle(nowMs));
  const dead = random.pick(actors.idle(nowMs).filter((one) => one !== back));
  const { name: on } = random.pick(actors.others(back).filter((one) => one !== dead));
  const staleMs = nowMs + world.staleMs + 2_000;
  const secondMs = staleMs + random.between(3_000, 15_000);
  const endMs = Math.min(secondMs + 3 * world.checkinMs, faultsEndMs);
  if (endMs < secondMs + 5_000) return null;
  back.busyUntilMs = endMs;
  dead.busyUntilMs = endMs;
  return [
    { atMs: nowMs, event: { fault: "crash", bolt: back.name, until: momentText(staleMs + 500) } },
    { atMs: nowMs, event: { fault: "crash", bolt: dead.name, until: momentText(endMs) } },
    { atMs: staleMs, event: { do: "takeover", on, bolt: back.name } },
    { atMs: secondMs, event: { do: "takeover", on, bolt: dead.name } },
  ];
};

/** A rebalance, often after pins that give it work. */
const rebalance: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const member = (): string => random.pick(actors.members()).name;
  const on = member();
  const pins = [...actors.envoys.keys()].slice(0, random.pick([0, 3, 8])).map((hostname): TimedEvent => {
    return { atMs: nowMs, event: { do: "pin", on, hostname, to: member() } };
  });
  const ordered = { ...context, nowMs: momentAfter(context, 0, 2_000) };
  const later = random.pick<EventInput>([
    { do: "rebalance-order", on: member(), order: "stop" },
    { do: "rebalance-order", on: member(), order: "status" },
    { fault: "restart", bolt: member() },
  ]);
  return [
    ...pins,
    { atMs: ordered.nowMs, event: { do: "rebalance", on, rate: random.pick([1, 50]) } },
    { atMs: momentAfter(ordered, 0, 2_500), event: later },
  ];
};

/** A drain or a rebalance of one machine a second is interrupted halfway, by an order, a restart or both. */
const slowMoves: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs, world } = context;
  const source = random.pick(actors.idle(nowMs));
  const { name: bolt } = source;
  const { name: to } = random.pick(actors.others(source));
  if (world.isLarge || nowMs + 8_000 > faultsEndMs) return null;
  const on = random.pick([bolt, to]);
  const hostname = `slow${nowMs}-{n}.${bolt}.example.com`;
  const hostnames = [1, 2, 3, 4].map((number) => hostname.replace("{n}", String(number)));
  for (const name of hostnames) actors.envoys.set(name, bolt);
  const at = (laterMs: number, event: EventInput): TimedEvent => ({ atMs: nowMs + laterMs, event });
  const halfwayMs = random.between(3_100, 5_000);
  const restart = at(halfwayMs + 200, { fault: "restart", bolt });
  const drained = [
    at(3_000, { do: "drain", on, bolt, rate: 1 }),
    at(halfwayMs, { do: "drain-order", on, bolt, order: random.pick(["pause", "pause", "cancel"] as const) }),
    at(7_000, { do: "drain-status", on, bolt }),
    { atMs: momentAfter(context, 8_000, 40_000), event: { do: "drain-order", on, bolt, order: "resume" } as const },
  ];
  const rebalanced = [
    ...hostnames.map((name) => at(2_000, { do: "pin", on: bolt, hostname: name, to })),
    at(3_000, { do: "rebalance", on, rate: 1 }),
    ...(random.percent(40) ? [at(halfwayMs, { do: "rebalance-order", on, order: "stop" })] : []),
  ];
  return [
    at(0, { do: "enroll", on: bolt, envoys: 4, hostname }),
    ...random.pick([drained, rebalanced]),
    ...(random.percent(50) ? [restart] : []),
  ];
};

/** The bolt that a drain names goes away halfway, and a third bolt could take the rest. A machine may be off. */
const targetAway: EventGenerator = ({ actors, random, nowMs }) => {
  const source = random.pick(actors.members());
  const { name: bolt } = source;
  const { name: to } = random.pick(actors.others(source));
  if (actors.members().length < 3) return null;
  const until = momentText(nowMs + 20_000);
  const isLeftWaiting = random.percent(40);
  const off = { fault: "agent-crash", envoys: `at${nowMs}-1.*`, until } as const;
  const away = random.pick<EventInput>([
    { fault: random.pick(["crash", "stop"] as const), bolt: to, until },
    { fault: "partition", groups: [[bolt], [to]], until },
  ]);
  return [
    { atMs: nowMs, event: { do: "enroll", on: bolt, envoys: 3, hostname: `at${nowMs}-{n}.${bolt}.example.com` } },
    ...(isLeftWaiting ? [{ atMs: nowMs + 2_900, event: off }] : []),
    { atMs: nowMs + 3_000, event: { do: "drain", on: bolt, bolt, to, rate: isLeftWaiting ? 50 : 1 } },
    { atMs: nowMs + random.between(3_100, 5_000), event: away },
    ...[15_000, 20_000].map((ms) => ({ atMs: nowMs + ms, event: { do: "drain-status", on: bolt, bolt } as const })),
  ];
};

/** Machines that stay off to the end are moved, perhaps on or back again, and servers may restart. */
const movedWhileOff: EventGenerator = ({ actors, random, nowMs }) => {
  const source = random.pick(actors.members());
  const { name: bolt } = source;
  const { name: to } = random.pick(actors.others(source));
  const at = (laterMs: number, event: EventInput): TimedEvent => ({ atMs: nowMs + laterMs, event });
  const hostname = `off${nowMs}-{n}.${bolt}.example.com`;
  const reassign = { do: "reassign", on: to, envoy: hostname.replace("{n}", "1"), from: bolt, to } as const;
  const drain = (laterMs: number, drained: string): TimedEvent[] => [
    at(laterMs, { do: "drain", on: drained, bolt: drained, rate: 50 }),
    at(laterMs + 10_000, { do: "drain-order", on: drained, bolt: drained, order: "activate" }),
  ];
  const restarted = [bolt, to].filter(() => random.percent(40));
  return [
    at(0, { do: "enroll", on: bolt, envoys: 2, hostname }),
    at(40_000, { fault: "agent-crash", envoys: `off${nowMs}-*` }),
    ...random.pick([[at(45_000, reassign)], drain(45_000, bolt)]),
    ...restarted.map((name) => at(random.pick([45_100, 46_300, 58_000]), { fault: "restart", bolt: name })),
    ...random.pick([[], [at(65_000, { do: "rebalance", on: bolt })], drain(65_000, to)]),
  ];
};

/** The target of a rebalance or a drain cannot take a machine at first. */
const targetRefuses: EventGenerator = ({ actors, random, nowMs, faultsEndMs }): EventGroup | null => {
  const source = random.pick(actors.idle(nowMs));
  const target = random.pick(actors.idle(nowMs).filter((one) => one !== source));
  const { name: on } = source;
  const { name: to } = target;
  const hostname = random.pick([...actors.envoys].filter(([, bolt]) => bolt === on))[0];
  const endMs = nowMs + random.between(5_000, 20_000);
  if (endMs > faultsEndMs) return null;
  target.busyUntilMs = endMs;
  actors.envoys.set(hostname, to);
  const fault = random.pick(["crash", "stop", "disk-full"] as const);
  return [
    { atMs: nowMs, event: { do: "pin", on, hostname, to } },
    { atMs: nowMs + 1_000, event: random.percent(75) ? { do: "rebalance", on } : { do: "drain", on, bolt: on, to } },
    { atMs: nowMs + 1_500, event: { fault, bolt: to, until: momentText(endMs) } },
  ];
};

const question: EventGenerator = ({ actors, random, nowMs, world }) => {
  const on = random.pick(actors.members()).name;
  const hostname = random.pick([...actors.envoys.keys()]);
  const events: EventInput[] = [
    { do: "where", on, hostname },
    { do: "explain-route", on, hostname },
    world.shape === "pair" ? { do: "peer-check", on: "b1" } : { do: "list-pins", on },
  ];
  return events.map((event) => ({ atMs: nowMs, event }));
};

/** The operator takes a bolt for dead that may well be alive, or only cut off from the bolt that he asks. */
const hastyTakeover: EventGenerator = (context) => {
  const { actors, random, nowMs, world } = context;
  const on = random.pick(actors.members()).name;
  const bolt = random.pick(actors.members()).name;
  const atMs = momentAfter(context, world.staleMs / 2, world.staleMs + 5_000);
  const order: TimedEvent = { atMs, event: { do: "takeover", on, bolt } };
  if (on === bolt || atMs + 1_000 > context.faultsEndMs) return [order];
  return [
    { atMs: nowMs, event: { fault: "partition", groups: [[on], [bolt]], until: momentText(atMs + 1_000) } },
    order,
  ];
};

const pinned: EventGenerator = ({ actors, random, nowMs }) => {
  const hostname = random.pickAny([...actors.envoys.keys()]);
  if (hostname === undefined) return null;
  const on = random.pick(actors.members()).name;
  const to = random.pick(actors.members()).name;
  return [{ atMs: nowMs, event: { do: "pin", on, hostname, ...(random.percent(70) ? { to } : {}) } }];
};

const envoyRemoval: EventGenerator = ({ actors, random, nowMs }) => {
  const envoy = random.pickAny([...actors.envoys.keys()]);
  if (envoy === undefined) return null;
  actors.envoys.delete(envoy);
  return [{ atMs: nowMs, event: { do: "take-out", on: random.pick(actors.members()).name, envoy } }];
};

/** Agents that crash, lose answers or ignore redirects for a while. */
const agentsFail: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const envoys = agentsPattern(actors, random);
  const endMs = momentAfter(context, 2_000, 90_000);
  if (endMs <= nowMs) return null;
  const until = momentText(endMs);
  const fault = random.pick<EventInput>([
    { fault: "agent-restart", envoys },
    { fault: "agent-crash", envoys, until },
    { fault: "agent-crash", envoys, until },
    { fault: "agent-deaf", envoys, until },
    {
      fault: "lost-answer",
      envoys,
      until,
      says: random.pick(["enrolled", "same", "policy", "placed", "noted"] as const),
    },
    {
      fault: "agent-crash-at-write",
      envoys,
      until,
      number: random.between(0, 3),
      moment: random.percent(50) ? "before" : "after",
    },
  ]);
  return [{ atMs: nowMs, event: fault }];
};

/** The machines of agents are restored from backups. */
const agentsRestored: EventGenerator = ({ actors, random, nowMs }) => {
  if (nowMs < 90_000) return null;
  const envoys = agentsPattern(actors, random);
  const copy = `agents-at-${nowMs}`;
  return [
    { atMs: random.between(60_000, nowMs - 1_000), event: { fault: "agent-keep-image", envoys, as: copy } },
    { atMs: nowMs, event: { fault: "agent-old-image", envoys, copy } },
  ];
};

export const fleetTheme: Theme = () => ({
  events: [
    handOver,
    handOver,
    handOver,
    drain,
    drain,
    fencing,
    twoDead,
    newEnvoys,
    rebalance,
    pinned,
    question,
    slowMoves,
    targetRefuses,
    hastyTakeover,
    envoyRemoval,
    agentsFail,
    agentsFail,
    agentsRestored,
  ],
  epilogues: [targetAway, movedWhileOff],
});

/** A hostname pattern for one agent, for those of one bolt, or for all. */
function agentsPattern(actors: Actors, random: ScenarioRandom): string {
  const one = random.pickAny([...actors.envoys.keys()]);
  const all = "*";
  const domain = `.${random.pick(actors.servers).name}.example.com`;
  const isUsed = [...actors.envoys.keys()].some((hostname) => hostname.endsWith(domain));
  return random.pick([one ?? all, isUsed ? `*${domain}` : all, all]);
}
