/** Events of a primary, b1, and its standby, b2: failovers, lost and restored disks, and writes around them. */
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

const primary = "b1";
const standby = "b2";
/** By then the pair stands and its copy is whole. */
export const pairedMs = 8_000;
/** Repairs after the last fault, once streams are open again. */
const repairMs = 25_000;

/** Something that the primary has to write. */
function write({ actors, random, nowMs }: GeneratorContext): EventInput {
  const envoy = random.pick([...actors.envoys.keys()]);
  return random.pick<EventInput>([
    { do: "take-out", on: primary, envoy },
    { do: "publish", on: primary, says: `at ${momentText(nowMs)}` },
    { do: "enrol", on: primary, hostname: `at${nowMs}.b1.example.com` },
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

/** Books a machine for a fault and returns the end of that; null while it has another. */
function book(bolt: string, context: GeneratorContext, leastMs: number, mostMs: number): number | null {
  const server = context.actors.idle(context.nowMs).find(({ name }) => name === bolt);
  const endMs = momentAfter(context, leastMs, mostMs);
  if (server === undefined || endMs <= context.nowMs + 200) return null;
  server.busyUntilMs = endMs;
  return endMs;
}

/** The primary dies or is cut off, the standby takes over, and machines with old and new hostnames want in. */
const failover: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const endMs = book(primary, context, 15_000, 45_000);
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
    { atMs: promotedMs, event: { do: "promote", on: standby, without_copy: random.percent(20) } },
    ...sometimes(60, promotedMs + random.between(0, 6_000), { do: "enrol", on: standby, hostname }),
    ...sometimes(30, momentAfter(context, 16_000, 25_000), { do: "takeover", on: last, bolt: primary }),
    ...sometimes(90, backMs, { do: "return", on: primary, bolt: primary }),
    ...sometimes(50, backMs + 2_000, { do: "rebalance", on: standby }),
  ];
};

const switchover: EventGenerator = (context) => [
  { atMs: context.nowMs, event: { do: "drain", on: primary, bolt: primary, to: standby } },
  {
    atMs: momentAfter(context, 0, 20_000),
    event: { do: "drain-order", on: primary, bolt: primary, order: "activate" },
  },
];

/** A short fault of either side, in the middle of writes. */
const stumble: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const bolt = random.pick([primary, standby]);
  const endMs = book(bolt, context, 300, random.pick([3_000, 15_000]));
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

const reseeded: EventGenerator = (context) => [
  { atMs: context.nowMs, event: { do: "reseed", on: primary } },
  ...writesAt(context.nowMs, context),
];

/** The operator's answer to a copy that has what its primary lacks. */
function repairs({ faultsEndMs }: GeneratorContext): TimedEvent[] {
  return [primary, standby].map((on) => ({ atMs: faultsEndMs + repairMs, event: { do: "reseed", on } }));
}

const resynced: EventGenerator = (context) => [
  {
    atMs: context.nowMs,
    event: { do: "set-sync", bolt: primary, sync: context.random.pick(["none", "one"] as const) },
  },
  ...repairs(context),
];

/**
 * A backup comes back: of either database, or of the copy. With `sync: one` an operator is needed only for the last,
 * and for one from before a lost or restored disk, whose unacknowledged writes the copy has gone on without.
 */
const putBack: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const bolt = random.pick([primary, standby]);
  if (book(bolt, context, 300, 300) === null) return null;
  const fault = bolt === standby && random.percent(70) ? "copy-old-image" : "old-image";
  const image = `${bolt}-at-${nowMs}`;
  const keptMs = random.between(pairedMs, nowMs);
  const mayDiverge = fault === "copy-old-image" || keptMs <= (context.actors.diskLostMs.get(bolt) ?? 0);
  if (fault === "old-image") context.actors.diskLostMs.set(bolt, nowMs);
  return [
    { atMs: keptMs, event: { fault: "keep-image", bolt, as: image } },
    { atMs: nowMs, event: { fault, bolt, image } },
    ...(mayDiverge ? repairs(context) : []),
  ];
};

/** The primary starts from a backup while the standby is off. With `sync: none` it writes on, beside the copy. */
const forked: EventGenerator = (context) => {
  const { nowMs } = context;
  const endMs = book(primary, context, 300, 300) === null ? null : book(standby, context, 8_000, 20_000);
  if (endMs === null) return null;
  const image = `fork-at-${nowMs}`;
  context.actors.diskLostMs.set(primary, nowMs + 150);
  return [
    { atMs: nowMs, event: { fault: "keep-image", bolt: primary, as: image } },
    ...writesAt(nowMs, context),
    { atMs: nowMs + 150, event: { fault: "crash", bolt: standby, until: momentText(endMs) } },
    { atMs: nowMs + 150, event: { fault: "old-image", bolt: primary, image } },
  ];
};

/** The primary takes its database back from the copy. The standby joins again, which a waiting primary has to allow. */
function diskLost(bolt: string, context: GeneratorContext): EventGroup | null {
  const { nowMs, faultsEndMs } = context;
  const endMs = book(bolt, context, 300, 15_000);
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

/** Only one side loses its disk in a scenario: a pair does not survive the loss of both. */
export function standbyEvents(loser: string): readonly EventGenerator[] {
  const [back, fork] = loser === standby ? [withRestart(putBack), withRestart(forked)] : [putBack, forked];
  return [
    failover,
    failover,
    failover,
    stumble,
    stumble,
    stumble,
    stumble,
    back,
    back,
    back,
    switchover,
    reseeded,
    resynced,
    fork,
    (context) => writesAt(context.nowMs, context),
    (context) => diskLost(loser, context),
  ];
}
