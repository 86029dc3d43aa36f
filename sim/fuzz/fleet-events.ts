/**
 * Generates the events of random scenarios on the topic `fleet`: enrollments, hand-overs, removals, drains, takeovers
 * and failing agents. A generator returns a group of timed steps and faults, or null if nothing fits at this moment.
 * `actors` tracks where each envoy should be; its anchor is a bolt that stays a member, and gives the final orders.
 */
import type { Actors } from "./actors.ts";
import type { ScenarioRandom } from "./scenario-random.ts";
import { momentText, momentAfter, type EventInput, type EventGenerator, type TimedEvent } from "./event-group.ts";
import type { Theme } from "./theme.ts";

/** How long after the last fault the operators let fenced bolts return, and activate drained ones. */
const returnMs = 30_000;
const activateMs = 60_000;

const newEnvoys: EventGenerator = ({ actors, random, nowMs }) => {
  const owner = random.pick(actors.members()).name;
  const envoys = random.between(1, 3);
  const hostname = `at${nowMs}-{n}.${owner}.example.com`;
  for (let number = 1; number <= envoys; number++) actors.envoys.set(hostname.replace("{n}", String(number)), owner);
  return [{ atMs: nowMs, event: { do: "enrol", on: random.pick(actors.members()).name, envoys, hostname } }];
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
  const rate = random.pick([1, 50]);
  const events: TimedEvent[] = [{ atMs: nowMs, event: { do: "drain", on: on.name, bolt: bolt.name, rate, ...where } }];
  if (random.percent(40)) {
    const order = random.pick(["pause", "resume", "cancel", "activate"] as const);
    events.push({
      atMs: momentAfter(context, 0, 30_000),
      event: { do: "drain-order", on: on.name, bolt: bolt.name, order },
    });
  }
  if (random.percent(60)) {
    const event = { do: "drain-order", on: actors.anchor.name, bolt: bolt.name, order: "activate" } as const;
    events.push({ atMs: faultsEndMs + activateMs, event });
  }
  return events;
};

/** A takeover of a bolt, dead or only cut off, and its return. */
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
  return [
    { atMs: nowMs, event: gone },
    {
      atMs: momentAfter(context, 18_000, 60_000),
      event: { do: "takeover", on: random.pick(actors.others(server)).name, bolt },
    },
    { atMs: faultsEndMs + returnMs, event: { do: "return", on: actors.anchor.name, bolt } },
  ];
};

const rebalance: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "rebalance", on: random.pick(actors.members()).name } },
];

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
    newEnvoys,
    rebalance,
    pinned,
    envoyRemoval,
    agentsFail,
    agentsFail,
    agentsRestored,
  ],
});

/** A hostname pattern for one agent, for those of one bolt, or for all. */
function agentsPattern(actors: Actors, random: ScenarioRandom): string {
  const one = random.pickAny([...actors.envoys.keys()]);
  const all = "*";
  const domain = `.${random.pick(actors.servers).name}.example.com`;
  const isUsed = [...actors.envoys.keys()].some((hostname) => hostname.endsWith(domain));
  return random.pick([one ?? all, isUsed ? `*${domain}` : all, all]);
}
