/**
 * Generates the events of random scenarios about a primary, b1, and its standby, b2: failovers, lost and restored
 * disks, and writes. A generator returns a group of timed steps and faults, or null if it does not fit at this moment.
 * Where a fault needs an operator to recover, the group includes the repair. A seed is a new copy of the primary's
 * database that is being sent to the standby; `reseed` orders one.
 */
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "./event-group.ts";
import { inviteOf } from "./membership-events.ts";
import { missedPublishes } from "./missed-publishes.ts";
import type { Theme } from "./theme.ts";

const primary = "b1";
const standby = "b2";
/** By this time the pair is set up and the standby's copy is complete. */
export const pairedMs = 8_000;
/** How long after the last fault the operators repair, so that the streams are open again. */
const repairMs = 25_000;

/** A step that makes the primary write to its database. */
function write({ actors, random, nowMs }: GeneratorContext): EventInput {
  const envoy = random.pick([...actors.envoys.keys()]);
  return random.pick<EventInput>([
    { do: "take-out", on: primary, envoy },
    { do: "publish", on: primary, says: `at ${momentText(nowMs)}` },
    { do: "enroll", on: primary, hostname: `at${nowMs}.b1.example.com` },
    { do: "reassign", on: primary, envoy, from: primary, to: random.pick(actors.servers.slice(1)).name },
    { do: "pin", on: primary, hostname: envoy, to: random.pick(actors.servers).name },
  ]);
}

/** Writes at this moment and soon after, while a commit or a seed is under way. */
function writesAt(nowMs: number, context: GeneratorContext): TimedEvent[] {
  return Array.from({ length: context.random.between(1, 2) }, () => {
    const atMs = nowMs + context.random.between(0, context.random.pick([3, 80]));
    return { atMs, event: write({ ...context, nowMs: atMs }) };
  });
}

/** Reserves a machine for a fault and returns when that ends. Null when it has another, or too little time is left. */
function reserve(bolt: string, context: GeneratorContext, leastMs: number, mostMs: number): number | null {
  const server = context.actors.idle(context.nowMs).find(({ name }) => name === bolt);
  const endMs = momentAfter(context, leastMs, mostMs);
  if (server === undefined || endMs <= context.nowMs + 200) return null;
  server.busyUntilMs = endMs;
  return endMs;
}

/** The one use of a token is spent at the primary well before a failover, and asked for at the standby after it. */
function spentBefore(failsMs: number, askedMs: number): TimedEvent[] {
  const token = `spent-${failsMs}`;
  const use = (name: string, via: string): EventInput => {
    return { do: "enroll-with", enrollment_token: token, hostname: `${token}-${name}.b1.example.com`, via };
  };
  return [
    { atMs: failsMs - 40_000, event: { do: "make-token", on: primary, as: token, hostnames: `${token}-*` } },
    { atMs: failsMs - 39_000, event: use("first", primary) },
    { atMs: askedMs, event: use("second", standby) },
  ];
}

/** The primary dies or is cut off, the standby takes over, and machines with old and new hostnames enroll. */
const failover: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const endMs = reserve(primary, context, 15_000, 45_000);
  if (endMs === null) return null;
  const until = momentText(endMs);
  const promotedMs = momentAfter(context, 3_500, 8_000);
  const known = (): string => random.pick([...actors.envoys.keys()]);
  const last = actors.servers.at(-1)?.name ?? standby;
  const fault = random.pick(["power-cut", "crash", "pause", "isolate"] as const);
  const gone: EventInput = fault === "isolate" ? { fault, bolts: primary, until } : { fault, bolt: primary, until };
  const sometimes = (percent: number, atMs: number, event: EventInput): TimedEvent[] =>
    random.percent(percent) ? [{ atMs, event }] : [];
  const hostname = random.percent(50) ? known() : `new${nowMs}.b1.example.com`;
  const backMs = random.percent(50) ? endMs + random.between(500, 5_000) : faultsEndMs + repairMs;
  return [
    ...sometimes(50, nowMs, { do: "take-out", on: primary, envoy: known() }),
    { atMs: nowMs + random.between(0, 150), event: gone },
    {
      atMs: promotedMs,
      event: {
        do: "promote",
        on: standby,
        without_copy: random.percent(20),
        ...(random.percent(30) && { bolt: primary }),
      },
    },
    ...sometimes(60, promotedMs + random.between(0, 6_000), { do: "enroll", on: standby, hostname }),
    ...sometimes(40, promotedMs + random.between(0, 6_000), { do: "publish", on: standby, says: `fix at ${nowMs}` }),
    ...sometimes(25, promotedMs + random.between(0, 6_000), { do: "take-out", on: standby, envoy: known() }),
    ...sometimes(20, promotedMs + random.between(500, 8_000), { fault: "restart", bolt: standby }),
    ...sometimes(40, momentAfter(context, 200, 12_000), write(context)),
    ...(random.percent(50) ? spentBefore(nowMs, promotedMs + random.between(100, 6_000)) : []),
    ...sometimes(30, momentAfter(context, 16_000, 25_000), { do: "takeover", on: last, bolt: primary }),
    ...sometimes(90, backMs, { do: "return", on: primary, bolt: primary }),
    ...sometimes(50, backMs + 2_000, { do: "rebalance", on: standby }),
  ];
};

/**
 * The standby is off while the primary publishes, takes a machine out and revokes a token. Then the primary dies, the
 * standby takes over with a copy that lacks all of that, and an operator publishes there.
 */
const failoverBehind: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const diesMs = nowMs + random.between(1_000, 12_000);
  if (diesMs + 6_000 > faultsEndMs || actors.idle(nowMs).length < actors.servers.length) return null;
  const backMs = reserve(primary, context, diesMs - nowMs + 6_000, diesMs - nowMs + 40_000);
  if (backMs === null || reserve(standby, context, diesMs - nowMs, diesMs - nowMs) === null) return null;
  const meanwhile = (event: EventInput): TimedEvent => ({ atMs: random.between(nowMs + 100, diesMs - 100), event });
  const promotedMs = diesMs + random.between(3_500, 5_500);
  const afterwards = (event: EventInput): TimedEvent => ({ atMs: promotedMs + random.between(100, 8_000), event });
  const token = `behind-${nowMs}`;
  const returnMs = random.percent(50) ? backMs + random.between(500, 15_000) : faultsEndMs + repairMs;
  const hostname = `late${nowMs}.b1.example.com`;
  const events: TimedEvent[] = [
    { atMs: nowMs - 500, event: { do: "make-token", on: primary, as: token, hostnames: "*", uses: 3 } },
    { atMs: nowMs, event: { fault: "crash", bolt: standby, until: momentText(diesMs + 100) } },
    ...Array.from({ length: random.between(0, 4) }, (_, at) => {
      return meanwhile({ do: "publish", on: primary, says: `unseen ${at + 1} at ${momentText(nowMs)}` });
    }),
    meanwhile({ do: "take-out", on: primary, envoy: random.pickAny([...actors.envoys.keys()]) ?? hostname }),
    meanwhile({ do: "revoke-token", on: primary, enrollment_token: token }),
    { atMs: diesMs, event: { fault: random.pick(["crash", "power-cut"]), bolt: primary, until: momentText(backMs) } },
    { atMs: promotedMs, event: { do: "promote", on: standby } },
    { atMs: returnMs, event: { do: "return", on: random.pick([primary, standby]), bolt: primary } },
    { atMs: returnMs + 2_000, event: { do: "rebalance", on: standby } },
    { atMs: returnMs + 20_000, event: { do: "enroll-with", enrollment_token: token, hostname, via: standby } },
  ];
  const fix = afterwards({ do: "publish", on: standby, says: `fix after ${momentText(promotedMs)}` });
  return random.percent(75) ? [...events, fix] : events;
};

/** Both servers let a machine in under one hostname during a split. Once they have met, an operator removes one. */
const namedTwice: EventGenerator = (context) => {
  const { random, nowMs, faultsEndMs } = context;
  const endMs = reserve(primary, context, 12_000, 15_000);
  if (endMs === null || endMs < nowMs + 12_000) return null;
  const hostname = `twice${nowMs}.b1.example.com`;
  const removal = { do: "take-out", on: random.pick([primary, standby]), envoy: hostname, by_key: true } as const;
  return [
    { atMs: nowMs, event: { fault: "partition", groups: [[primary], [standby]], until: momentText(endMs) } },
    { atMs: nowMs + 100, event: { do: "enroll", on: primary, hostname } },
    { atMs: nowMs + 8_000, event: { do: "promote", on: standby } },
    { atMs: nowMs + 9_000, event: { do: "enroll", on: standby, hostname } },
    { atMs: Math.min(endMs + 45_000, faultsEndMs + repairMs), event: removal },
    { atMs: faultsEndMs + repairMs, event: { do: "return", on: primary, bolt: primary } },
  ];
};

/**
 * The standby takes over, and is asked at last for the runs that it holds itself. Where there is a third bolt, the
 * standby is off in between, so the machines of the primary ask that bolt.
 */
const longFailover: EventGenerator = ({ actors, world, nowMs, faultsEndMs }) => {
  const backMs = nowMs + 12_000 + 5 * world.checkinMs;
  if (backMs > faultsEndMs) return null;
  const until = momentText(backMs);
  const away = { atMs: nowMs + 7_500, event: { fault: "crash", bolt: standby, until } } as const;
  return [
    { atMs: nowMs, event: { do: "enroll", on: primary, hostname: `at${nowMs}.b1.example.com` } },
    { atMs: nowMs + 2_000, event: { fault: "crash", bolt: primary, until } },
    { atMs: nowMs + 7_000, event: { do: "promote", on: standby } },
    ...(actors.members().length < 3 ? [] : [away]),
    { atMs: backMs + repairMs, event: { do: "return", on: standby, bolt: primary } },
    { atMs: backMs + repairMs + world.checkinMs, event: { do: "read-runs", on: standby, of: standby, limit: 500 } },
  ];
};

/** The standby's own database is restored from before a removal, so only its copy of the dead primary knows of that. */
const removalInCopy: EventGenerator = ({ actors, world, nowMs, faultsEndMs }) => {
  const backMs = nowMs + 15_000 + world.staleMs + 5 * world.checkinMs;
  if (backMs > faultsEndMs) return null;
  const envoy = `out${nowMs}.b1.example.com`;
  const image = `unaware-${nowMs}`;
  const others = actors.members().filter(({ name }) => name !== standby);
  const dies = (bolt: string): EventInput => ({ fault: "crash", bolt, until: momentText(backMs) });
  return [
    { atMs: nowMs, event: { do: "enroll", on: primary, hostname: envoy } },
    { atMs: nowMs + 2_000, event: { fault: "agent-crash", envoys: envoy, until: momentText(nowMs + 12_000) } },
    { atMs: nowMs + 2_000, event: { fault: "keep-image", bolt: standby, as: image } },
    { atMs: nowMs + 3_000, event: { do: "take-out", on: primary, envoy } },
    ...others.map(({ name }) => ({ atMs: nowMs + 5_000, event: dies(name) })),
    { atMs: nowMs + 6_000, event: { fault: "old-image", bolt: standby, image } },
    { atMs: nowMs + 11_000, event: { do: "promote", on: standby } },
    { atMs: backMs + repairMs, event: { do: "return", on: standby, bolt: primary } },
    ...[primary, standby].map((on): TimedEvent => ({ atMs: backMs + repairMs, event: { do: "reseed", on } })),
  ];
};

/** The stories that a pair goes through after all faults. */
const standbyEpilogues: readonly EventGenerator[] = [longFailover, removalInCopy];

/** The standby is promoted although it has missed publishes. */
const behind: EventGenerator = (context) =>
  missedPublishes(context, primary, standby, { do: "promote", on: standby }, 4_000);

/** A planned switch: the primary is drained to its standby, and later made active again. */
const switchover: EventGenerator = (context) => [
  { atMs: context.nowMs, event: { do: "drain", on: primary, bolt: primary, to: standby } },
  {
    atMs: momentAfter(context, 0, 20_000),
    event: { do: "drain-order", on: primary, bolt: primary, order: "activate" },
  },
];

/** A short fault of either side, in the middle of writes. */
const shortFault: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const bolt = random.pick([primary, standby]);
  const endMs = reserve(bolt, context, 300, random.pick([3_000, 15_000]));
  if (endMs === null) return null;
  const until = momentText(endMs);
  const event = random.pick<EventInput>([
    { fault: random.pick(["crash", "power-cut", "stop", "pause"] as const), bolt, until },
    { fault: random.pick(["disk-full", "disk-fsync"] as const), bolt, until },
    { fault: "disk-slow", bolt, by: random.pick(["20ms", "300ms"]), until },
    { fault: "crash-at-effect", bolt, number: random.between(0, 30), until },
    { fault: "crash-at-write", bolt, moment: random.pick(["before-sync", "after-sync"] as const), until },
    { fault: "partition", groups: [[primary], [standby]], until },
    { fault: "copy-full", bolt: standby, until },
  ]);
  return [{ atMs: nowMs + random.between(0, 5), event }, ...writesAt(nowMs, context)];
};

/** An order to reseed, which is often repeated while the first seed is under way. */
function reseedsAt(atMs: number, on: string, { random }: GeneratorContext): TimedEvent[] {
  const laterMs = Array.from({ length: random.pick([0, 1, 3]) }, () => random.between(0, random.pick([2, 60])));
  return [0, ...laterMs].map((ms) => ({ atMs: atMs + ms, event: { do: "reseed", on } }));
}

const reseeded: EventGenerator = (context) => [
  ...reseedsAt(context.nowMs, primary, context),
  ...writesAt(context.nowMs, context),
];

/** The operator reseeds both bolts, in case a copy has writes that its primary lacks. */
function repairs(context: GeneratorContext): TimedEvent[] {
  return [primary, standby].flatMap((on) => reseedsAt(context.faultsEndMs + repairMs, on, context));
}

/** The primary's setting `sync` changes. */
const resynced: EventGenerator = (context) => [
  {
    atMs: context.nowMs,
    event: { do: "set-sync", bolt: primary, sync: context.random.pick(["none", "one"] as const) },
  },
  ...repairs(context),
];

/**
 * Restores a backup of either bolt's database, or of the standby's copy. With `sync: one` an operator has to repair in
 * two cases only: the copy was restored, or the backup is older than the last loss or restore of that disk. In the
 * second case the backup may hold unacknowledged writes that never reached the copy.
 */
const restored: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const bolt = random.pick([primary, standby]);
  if (reserve(bolt, context, 300, 300) === null) return null;
  const fault = bolt === standby && random.percent(70) ? "copy-old-image" : "old-image";
  const image = `${bolt}-at-${nowMs}`;
  const keptMs = random.between(pairedMs, nowMs);
  const mayDiverge = fault === "copy-old-image" || keptMs <= (context.actors.diskLostMs.get(bolt) ?? 0);
  if (fault === "old-image") context.actors.diskLostMs.set(bolt, nowMs);
  return [
    { atMs: keptMs, event: { fault: "keep-image", bolt, as: image } },
    {
      atMs: nowMs,
      event: fault === "old-image" ? { fault, bolt, image, notice: random.percent(75) } : { fault, bolt, image },
    },
    ...(mayDiverge ? repairs(context) : []),
  ];
};

/** The primary starts from a backup while the standby is off. With `sync: none` it then diverges from the copy. */
const forked: EventGenerator = (context) => {
  const { nowMs } = context;
  const endMs = reserve(primary, context, 300, 300) === null ? null : reserve(standby, context, 8_000, 20_000);
  if (endMs === null) return null;
  const image = `fork-at-${nowMs}`;
  context.actors.diskLostMs.set(primary, nowMs + 150);
  return [
    { atMs: nowMs, event: { fault: "keep-image", bolt: primary, as: image } },
    ...writesAt(nowMs, context),
    { atMs: nowMs + 150, event: { fault: "crash", bolt: standby, until: momentText(endMs) } },
    { atMs: nowMs + 150, event: { fault: "old-image", bolt: primary, image, notice: context.random.percent(75) } },
  ];
};

/**
 * One of the two bolts loses its disk. A primary then takes its database back from the copy. A standby has to join the
 * spanner again. A primary that waits for its standby cannot admit it, so the operator first sets `sync: none`.
 */
function diskLost(bolt: string, context: GeneratorContext): EventGroup | null {
  const { nowMs, faultsEndMs } = context;
  const endMs = reserve(bolt, context, 300, 15_000);
  if (endMs === null) return null;
  context.actors.diskLostMs.set(bolt, nowMs);
  const lost: TimedEvent = { atMs: nowMs, event: { fault: "lose-disk", bolt, until: momentText(endMs) } };
  if (bolt === primary)
    return [...writesAt(nowMs - 10, context), lost, { atMs: nowMs + 4_000, event: { do: "promote", on: standby } }];
  const again = { do: "join", bolt, with: inviteOf(bolt), retry: "5s" } as const;
  return [
    lost,
    { atMs: endMs + 100, event: again },
    { atMs: faultsEndMs + 1_000, event: { do: "set-sync", bolt: primary, sync: "none" } },
    { atMs: faultsEndMs + repairMs, event: again },
  ];
}

/**
 * A primary that was taking its database back when the standby lost its disk waits, whatever `sync` says (SB-36), and
 * lets no standby join meanwhile. So the operator restarts it, after `diskLost` has set `sync: none`.
 */
function withRestart(generate: EventGenerator): EventGenerator {
  return (context) => {
    const group = generate(context);
    if (group?.some(({ event }) => "fault" in event && event.fault === "old-image" && event.bolt === primary) !== true)
      return group;
    return [...group, { atMs: context.faultsEndMs + 2_000, event: { fault: "restart", bolt: primary } }];
  };
}

/**
 * The generators of one scenario; one that is listed several times is picked more often. Only the bolt `loser` may lose
 * its disk, because a pair does not survive the loss of both.
 */
function standbyEvents(loser: string): readonly EventGenerator[] {
  const restore = loser === standby ? withRestart(restored) : restored;
  const fork = loser === standby ? withRestart(forked) : forked;
  return [
    failover,
    failover,
    failover,
    failoverBehind,
    failoverBehind,
    shortFault,
    shortFault,
    shortFault,
    shortFault,
    restore,
    restore,
    restore,
    switchover,
    reseeded,
    resynced,
    fork,
    behind,
    behind,
    (context) => writesAt(context.nowMs, context),
    (context) => diskLost(loser, context),
  ];
}

export const standbyTheme: Theme = (context) => {
  const { world, random } = context;
  // This story seldom gets through the faults that come later.
  const early = random.percent(25) ? namedTwice(context) : null;
  return {
    groups: early === null ? [] : [early],
    events: standbyEvents(world.isMutual || random.percent(75) ? "b1" : "b2"),
    epilogues: standbyEpilogues,
  };
};
