/** Generates faults of networks, servers and agents that end by themselves. */
import {
  momentText,
  momentAfter,
  type EventInput,
  type EventGroup,
  type EventGenerator,
  type GeneratorContext,
} from "./event-group.ts";

/** A generator of one fault with an end. Most last long enough for a bolt to become stale. */
function during(fault: (until: string, context: GeneratorContext) => EventInput): EventGenerator {
  return (context) => {
    const endMs = endOf(context);
    return [{ atMs: context.nowMs, event: fault(momentText(endMs), context) }];
  };
}

function endOf(context: GeneratorContext): number {
  return momentAfter(context, 500, context.random.pick([5_000, 90_000, 90_000, 6 * context.world.staleMs]));
}

/** Two groups of servers, neither of them empty. */
function twoGroups({ actors, random }: GeneratorContext): string[][] {
  const names = actors.servers.map(({ name }) => name);
  const first = random.pick(actors.members()).name;
  const second = random.pick(names.filter((name) => name !== first));
  const left = names.filter((name) => name === first || (name !== second && random.percent(50)));
  return [left, names.filter((name) => !left.includes(name))];
}

/** All links, or those from or to one member. */
function someLinks(context: GeneratorContext): { from?: string; to?: string } {
  return context.random.pick([{}, {}, { from: anyMember(context) }, { to: anyMember(context) }]);
}

function anyMember({ actors, random }: GeneratorContext): string {
  return random.pick(actors.members()).name;
}

function share({ random }: GeneratorContext): string {
  return `${random.between(5, 60)}%`;
}

function period({ random }: GeneratorContext): string {
  return random.pick(["2s", "4s", "11s"]);
}

const split = during((until, context) => ({ fault: "partition", groups: twoGroups(context), until }));

const oneWay = during((until, { actors, random }) => {
  const from = random.pick(actors.members());
  return { fault: "one-way", from: from.name, to: random.pick(actors.others(from)).name, until };
});

const lossy = during((until, context) => {
  const kind = context.random.pick([{}, {}, { burst: 3 }, { only: "multicast" }] as const);
  return { fault: "loss", share: share(context), ...kind, ...someLinks(context), until };
});

const noise: EventGenerator = (context) => {
  const bytes = context.random.pick([0, 7, 300, 1_400, 9_000]);
  return [{ atMs: context.nowMs, event: { fault: "noise", to: anyMember(context), count: 20, bytes } }];
};

const replayed: EventGenerator = (context) => {
  const bolt = anyMember(context);
  return [
    { atMs: context.nowMs - context.random.between(1, 50_000), event: { fault: "capture", bolt } },
    { atMs: context.nowMs, event: { fault: "replay", bolt, to: context.actors.members().map(({ name }) => name) } },
  ];
};

/** A partition that ends by a `heal`, which also starts every server that is down. */
const healed: EventGenerator = (context) => {
  const until = momentText(context.faultsEndMs);
  return [
    { atMs: context.nowMs, event: { fault: "partition", groups: twoGroups(context), until } },
    { atMs: endOf(context), event: { fault: "heal" } },
  ];
};

export const networkFaults: readonly EventGenerator[] = [
  split,
  split,
  split,
  oneWay,
  lossy,
  noise,
  replayed,
  healed,
  during((until, context) => ({ fault: "isolate", bolts: anyMember(context), until })),
  during((until, context) => ({ fault: "bridge", groups: twoGroups(context), by: anyMember(context), until })),
  during((until, context) => ({ fault: "flapping", groups: twoGroups(context), every: period(context), until })),
  during((until, { actors }) => ({ fault: "swizzle", bolts: actors.members().map(({ name }) => name), until })),
  during((until, context) => ({ fault: "multicast-cut", ...someLinks(context), until })),
  during((until, context) => ({ fault: "stream-cut", ...someLinks(context), until })),
  during((until, context) => {
    return { fault: "delay", by: context.random.pick(["10ms..200ms", "200ms..2s"]), ...someLinks(context), until };
  }),
  during((until, context) => ({ fault: "duplicate", share: share(context), ...someLinks(context), until })),
  during((until, context) => ({ fault: "corrupt", share: share(context), ...someLinks(context), until })),
  during((until, context) => ({ fault: "reorder", share: share(context), by: period(context), until })),
  during((until, context) => ({ fault: "mtu", bytes: context.random.pick([200, 500]), ...someLinks(context), until })),
];

/** A generator of a fault of one server, which gets no other fault meanwhile. */
function ofServer(fault: (bolt: string, until: string, context: GeneratorContext) => EventInput): EventGenerator {
  return (context) => {
    const server = context.random.pick(context.actors.idle(context.nowMs));
    server.busyUntilMs = endOf(context);
    return [{ atMs: context.nowMs, event: fault(server.name, momentText(server.busyUntilMs), context) }];
  };
}

const outages = ["crash", "power-cut", "stop", "pause", "disk-full", "disk-read-only", "disk-fsync"] as const;

const restarted: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { fault: "restart", bolt: random.pick(actors.idle(nowMs)).name } },
];

const clockJump: EventGenerator = (context) => {
  const by = `${context.random.pick(["-", ""])}${context.random.pick(["5s", "10m", "1d"])}`;
  return [{ atMs: context.nowMs, event: { fault: "clock-jump", bolt: anyMember(context), by } }];
};

export const serverFaults: readonly EventGenerator[] = [
  restarted,
  restarted,
  clockJump,
  ...outages.map((fault) => ofServer((bolt, until) => ({ fault, bolt, until }))),
  ofServer((bolt, until, { random }) => ({ fault: "crash-at-effect", bolt, number: random.between(0, 200), until })),
  ofServer((bolt, until, { random }) => {
    return { fault: "crash-at-write", bolt, moment: random.pick(["before-write", "before-sync", "after-sync"]), until };
  }),
  ofServer((bolt, until, context) => ({ fault: "crash-loop", bolt, every: period(context), until })),
  ofServer((bolt, until, { random }) => ({
    fault: "disk-slow",
    bolt,
    by: random.pick(["20ms", "300ms", "2s"]),
    until,
  })),
  during((until, context) => ({ fault: "clock-freeze", bolt: anyMember(context), until })),
  during((until, context) => {
    return { fault: "clock-drift", bolt: anyMember(context), ppm: context.random.between(-50_000, 50_000), until };
  }),
];

/** The hostname of one machine, or in a small world sometimes the pattern for all. */
function someAgents({ actors, random, world }: GeneratorContext): string {
  const one = random.pick([...actors.envoys.keys()]);
  return world.isLarge || random.percent(70) ? one : "*";
}

/** A machine gets another hostname without asking its bolt, and later its own again. */
function misnamed(context: GeneratorContext): EventGroup {
  const hostname = context.random.pick([...context.actors.envoys.keys()]);
  const to = `as${context.nowMs}-${hostname}`;
  return [
    { atMs: context.nowMs, event: { fault: "agent-rename", envoys: hostname, to } },
    { atMs: endOf(context), event: { fault: "agent-rename", envoys: to, to: hostname } },
  ];
}

/** The theme `fleet` has further faults of agents. */
export const agentFaults: readonly EventGenerator[] = [
  misnamed,
  during((until, context) => ({ fault: "agent-crash", envoys: someAgents(context), until })),
  during((until, context) => ({ fault: "agent-clone", envoys: someAgents(context), until })),
  during((until, context) => {
    return { fault: "agent-crash-loop", envoys: someAgents(context), every: period(context), until };
  }),
];
