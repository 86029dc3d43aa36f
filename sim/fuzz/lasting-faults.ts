/**
 * Generates the faults that do not end by themselves: lost and restored disks, clones, thieves, floods and changes of
 * address. A group has the steps that the manual asks for at once; the step `repair` at the end does the rest.
 */
import type { Server } from "./actors.ts";
import {
  type EventGroup,
  type EventInput,
  marked,
  momentAfter,
  momentText,
  type EventGenerator,
  type GeneratorContext,
} from "./event-group.ts";
import { nextGroup } from "./swarm.ts";
import type { Theme } from "./theme.ts";

/** Members without a fault that have been there from the beginning, and are in no pair. */
export function unpaired({ actors, world, nowMs }: GeneratorContext): Server[] {
  const paired = world.shape === "pair" ? ["b1", "b2"] : [];
  return actors.idle(nowMs).filter(({ name, sinceMs }) => sinceMs === 0 && !paired.includes(name));
}

/** The anchor keeps its disk, so that somebody has the member list. */
const diskLost: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const server = random.pick(unpaired(context).filter((one) => one !== actors.anchor));
  const endMs = momentAfter(context, 300, 40_000);
  server.busyUntilMs = endMs;
  return [
    { atMs: nowMs, event: { fault: "lose-disk", bolt: server.name, until: momentText(endMs) } },
    { atMs: endMs + random.between(100, 20_000), event: { do: "repair" } },
  ];
};

/** The backup may lack a version, or a machine that is off. The server may be cut off, restart, and get an order at once. */
const restored: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const { name: bolt } = random.pick(unpaired(context));
  const image = `backup-${bolt}-${nowMs}`;
  const keptMs = random.between(25_000, nowMs - 1);
  const hostname = `forgotten${nowMs}.${bolt}.example.com`;
  const until = momentText(momentAfter(context, 1_000, 30_000));
  const sometimes = (...events: EventGroup): EventGroup => (random.percent(40) ? events : []);
  return [
    { atMs: keptMs, event: { fault: "keep-image", bolt, as: image } },
    ...sometimes({ atMs: keptMs + 1, event: { do: "publish", on: bolt, says: `after ${image}` } }),
    ...sometimes(
      { atMs: keptMs + 1, event: { do: "enroll", on: bolt, hostname } },
      { atMs: nowMs, event: { fault: "agent-crash", envoys: hostname, until } },
    ),
    ...sometimes({ atMs: nowMs, event: { fault: "isolate", bolts: bolt, until } }),
    { atMs: nowMs, event: { fault: "old-image", bolt, image, notice: random.percent(75) } },
    ...sometimes({ atMs: nowMs + 200, event: { fault: "restart", bolt } }),
    ...sometimes({ atMs: nowMs + random.between(1, 400), event: { do: "pin", on: bolt, hostname, to: bolt } }),
  ];
};

/** A standalone server is restored to before the version of its machines, and is to found a spanner. */
const restoredFounder: EventGenerator = (context) => {
  const { random, world, nowMs, faultsEndMs } = context;
  const { name: bolt } = random.pick(world.shape === "single" ? unpaired(context) : []);
  const image = `founder-${nowMs}`;
  const events: EventInput[] = [
    { do: "publish", on: bolt, says: `before ${image}` },
    { do: "push", on: bolt, bolt },
    { fault: "keep-image", bolt, as: image },
    { do: "publish", on: bolt, says: `after ${image}` },
    { do: "push", on: bolt, bolt },
    { fault: "old-image", bolt, image, notice: random.percent(75) },
    { do: "grow", bolt },
    ...(random.percent(25) ? [{ do: "accept-loss", on: bolt } as const] : []),
    { do: "found", on: bolt },
  ];
  const timed = events.map((event, at) => ({ atMs: nowMs + 2_000 * at, event }));
  return timed.every(({ atMs }) => atMs < faultsEndMs) ? timed : null;
};

/** A copy of a server runs beside it for a while, and is then stopped, and once more in case a `heal` started it. */
const cloned: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const { name: bolt } = random.pick(unpaired(context));
  const clone = `clone-${nowMs}`;
  return [
    { atMs: nowMs, event: { fault: "clone", bolt, as: clone } },
    { atMs: momentAfter(context, 1_000, 90_000), event: { fault: "power-cut", bolt: clone } },
    { atMs: context.faultsEndMs + 1, event: { fault: "power-cut", bolt: clone } },
  ];
};

/** A thief runs a backup of a server. The operator stops the server, and removes it with or without a cut. */
const stolen: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pick(unpaired(context).filter((one) => actors.removable(nowMs).includes(one)));
  server.phase = "gone";
  const { name: bolt } = server;
  const thief = `thief-${nowMs}`;
  const takenMs = random.between(25_000, nowMs - 1);
  const noticedMs = momentAfter(context, 5_000, 60_000);
  const cut = random.percent(50) ? { cut: thief } : {};
  const removal = { do: "remove", on: actors.anchor.name, bolt, recovery: true, ...cut } as const;
  return [
    { atMs: takenMs, event: { fault: "keep-image", bolt, as: thief } },
    ...marked(context, bolt, thief, takenMs),
    { atMs: nowMs, event: { fault: "thief", bolt, image: thief, as: thief } },
    {
      atMs: momentAfter(context, 0, 5_000),
      event: { do: "pin", on: thief, hostname: "web1.b1.example.com", to: bolt },
    },
    { atMs: noticedMs, event: { fault: "stop", bolt } },
    { atMs: noticedMs, event: removal },
    { atMs: faultsEndMs + 1, event: { fault: "power-cut", bolt: thief } },
    { atMs: faultsEndMs + 30_000, event: removal },
  ];
};

const flooded: EventGenerator = (context) => {
  const { name: bolt } = context.random.pick(context.world.isStandalone ? [] : unpaired(context));
  return [{ atMs: context.nowMs, event: { fault: "flood", bolt, rows: context.random.pick([3, 30, 300]) } }];
};

/** The anchor keeps its address, because agents that know only old addresses have to enroll again. */
const moved: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const { name } = random.pick(actors.idle(nowMs).filter((one) => one !== actors.anchor));
  return [{ atMs: nowMs, event: { fault: "move", bolts: name } }];
};

export const lastingFaults: readonly EventGenerator[] = [
  diskLost,
  restored,
  restored,
  restoredFounder,
  cloned,
  stolen,
  flooded,
  moved,
];

/** Two to four disasters, beside those that the other themes draw. */
export const pileUpTheme: Theme = (context) => {
  const { random, nowMs, faultsEndMs } = context;
  const momentsMs = Array.from({ length: random.between(2, 4) }, () => random.between(nowMs, faultsEndMs - 1));
  const draw = (atMs: number): EventGroup | null =>
    nextGroup([[diskLost, restored, restored, cloned, stolen]], { ...context, nowMs: atMs });
  return {
    events: [],
    groups: momentsMs
      .toSorted((a, b) => a - b)
      .map(draw)
      .filter((group) => group !== null),
  };
};
