/** Generates faults of networks and machines that end by themselves. */
import {
  momentText,
  momentAfter,
  type EventInput,
  type EventGroup,
  type EventGenerator,
  type GeneratorContext,
} from "./event-group.ts";

/** The shortest and longest duration of most faults. */
const shortMs = 2_000;
const longMs = 90_000;

/** A partition into two groups, neither of them empty. */
const split: EventGenerator = (context) => {
  const { actors, random } = context;
  const names = actors.servers.map(({ name }) => name);
  const left = names.filter(() => random.percent(50));
  if (left.length === 0 || left.length === names.length) return null;
  const right = names.filter((name) => !left.includes(name));
  return during(context, (until) => ({ fault: "partition", groups: [left, right], until }));
};

const isolation: EventGenerator = (context) => {
  const { name } = context.random.pick(context.actors.members());
  return during(context, (until) => ({ fault: "isolate", bolts: name, until }));
};

const oneWay: EventGenerator = (context) => {
  const { actors, random } = context;
  const from = random.pick(actors.members());
  const to = random.pick(actors.others(from));
  return during(context, (until) => ({ fault: "one-way", from: from.name, to: to.name, until }));
};

const lossy: EventGenerator = (context) => {
  const share = `${context.random.between(5, 60)}%`;
  return during(context, (until) => ({ fault: "loss", share, until }));
};

const clockJump: EventGenerator = ({ actors, random, nowMs }) => {
  const by = `${random.percent(50) ? "-" : ""}${random.pick(["5s", "10m", "1d"])}`;
  return [{ atMs: nowMs, event: { fault: "clock-jump", bolt: random.pick(actors.members()).name, by } }];
};

const outageKinds = ["crash", "power-cut", "stop", "pause", "disk-full"] as const;

/** A machine that is down for a while, in one of many ways. */
const outage: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const server = random.pickAny(actors.idle(nowMs));
  if (server === undefined) return null;
  const { name: bolt } = server;
  if (random.percent(25)) return [{ atMs: nowMs, event: { fault: "restart", bolt } }];
  const endMs = momentAfter(context, shortMs, longMs);
  if (endMs <= nowMs) return null;
  server.busyUntilMs = endMs;
  const until = momentText(endMs);
  if (!random.percent(25)) return [{ atMs: nowMs, event: { fault: random.pick(outageKinds), bolt, until } }];
  return [{ atMs: nowMs, event: { fault: "crash-at-effect", bolt, number: random.between(0, 200), until } }];
};

/** The faults that every topic has. */
export const temporaryFaults: readonly EventGenerator[] = [
  split,
  split,
  isolation,
  oneWay,
  lossy,
  clockJump,
  outage,
  outage,
  outage,
];

function during(context: GeneratorContext, fault: (until: string) => EventInput): EventGroup | null {
  const endMs = momentAfter(context, shortMs, longMs);
  return endMs <= context.nowMs ? null : [{ atMs: context.nowMs, event: fault(momentText(endMs)) }];
}
