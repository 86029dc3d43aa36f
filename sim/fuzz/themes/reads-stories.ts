/** Stories of the theme `reads` in which copies, counts and reports are hard to get right, each with its questions. */
import { drifts, statuses } from "../../../src/core/fleet-model/run-codec.ts";
import { at, momentAfter, momentText, type EventGenerator, type TimedEvent } from "../event-group.ts";

/** A count and the list that it has to agree with, from the same copies. */
function countAndList(atMs: number, on: string, filter: object): TimedEvent[] {
  return [
    { atMs, event: { do: "count-envoys", on, ...filter } },
    { atMs, event: { do: "read-envoys", on, ...filter, offset: 0, limit: 500, pages: 1 } },
  ];
}

/** Each filter alone, in a count and in a list. */
const compared: EventGenerator = ({ actors, random, nowMs }) => {
  const filter = random.pick([
    { policy: random.between(1, 3) },
    { misplaced: random.percent(50) },
    { hostname: "*1.*" },
    { status: random.pick(statuses) },
    { drift: random.pick(drifts) },
    { policy_state: random.pick(["applied", "pending", "no-policy"]) },
  ]);
  return countAndList(nowMs, random.pick(actors.members()).name, filter);
};

/** A bolt is declared dead while one of its machines is off. That one is replaced, and the others are adopted. */
export const partlyAdopted: EventGenerator = ({ actors, random, nowMs, faultsEndMs, world }) => {
  const dead = random.pickAny(actors.idle(nowMs));
  const hostname = random.pickAny([...actors.envoys].flatMap(([name, bolt]) => (bolt === dead?.name ? name : [])));
  const fencedMs = nowMs + world.staleMs + 5_000;
  const replacedMs = fencedMs + 2 * world.checkinMs;
  const endMs = replacedMs + 8_000;
  if (dead === undefined || hostname === undefined || endMs > faultsEndMs || world.isLarge) return null;
  dead.busyUntilMs = endMs;
  const { name: bolt } = dead;
  const other = (): string => random.pick(actors.others(dead)).name;
  const on = other();
  const third = other();
  return [
    at(nowMs, { fault: "power-cut", bolt, until: momentText(endMs) }),
    at(nowMs, { fault: "agent-crash", envoys: hostname }),
    at(fencedMs, { do: "takeover", on, bolt }),
    ...[0.3, 0.7, 1.2, 1.9].flatMap((share) =>
      countAndList(fencedMs + Math.floor(share * world.checkinMs), other(), {}),
    ),
    // A bolt that can write has the removal in its own rows at once.
    ...(third === on
      ? []
      : [at(replacedMs, { fault: "disk-full", bolt: third, until: momentText(replacedMs + 1_000) })]),
    at(replacedMs, { do: "pin", on, hostname, to: on }),
    at(replacedMs, { do: "take-out", on, envoy: hostname, replace: true }),
    ...actors.others(dead).map(({ name }) => at(replacedMs + 400, { do: "read-envoys", on: name, source: "fanout" })),
    at(replacedMs + 1_000, { do: "enroll", on, hostname }),
    at(endMs - 1_000, { do: "show-run", on, machine: hostname }),
    at(faultsEndMs + 30_000, { do: "return", on: actors.anchor.name, bolt }),
  ];
};

/** A bolt dies just after a hand-over, and the target restarts: all that it has of the dead one is from its disk. */
export const outdatedCopy: EventGenerator = ({ actors, random, nowMs, faultsEndMs, world }) => {
  const source = random.pickAny(actors.idle(nowMs));
  const target = random.pickAny(actors.idle(nowMs).filter((one) => one !== source));
  const envoy = random.pickAny([...actors.envoys].flatMap(([name, bolt]) => (bolt === source?.name ? name : [])));
  const restartMs = nowMs + random.pick([3_000, 3 * world.tier1Ms + 15_000]);
  const endMs = restartMs + 3_000;
  if (source === undefined || target === undefined || envoy === undefined || endMs > faultsEndMs) return null;
  source.busyUntilMs = target.busyUntilMs = endMs;
  const { name: on } = target;
  actors.envoys.set(envoy, on);
  const cut = { fault: "power-cut", bolt: source.name, until: momentText(endMs) } as const;
  return [
    { atMs: nowMs, event: { do: "reassign", on, envoy, from: source.name, to: on } },
    { atMs: nowMs + random.between(200, 800), event: cut },
    { atMs: restartMs, event: { fault: "restart", bolt: on } },
    { atMs: restartMs + 1, event: { do: "read-envoys", on, source: "local" } },
    { atMs: restartMs + 1_000, event: { do: "show-envoy", on, machine: envoy, source: "local" } },
  ];
};

/** A new version only drops a resource, and that for some machines alone. So their run changes nothing. */
const quietVersion: EventGenerator = ({ actors, random, nowMs, faultsEndMs, world }) => {
  const nextMs = nowMs + 3 * world.checkinMs;
  const askedMs = nextMs + 2 * world.checkinMs;
  if (askedMs > faultsEndMs || actors.envoys.size === 0) return null;
  const { name: on } = random.pick(actors.members());
  const policy = { do: "publish-crates", on, says: `quiet ${nowMs}` } as const;
  const all = { match: "*", crates: ["base" as const, "tools" as const] };
  return [
    { atMs: nowMs, event: { ...policy, lines: [all] } },
    { atMs: nextMs, event: { ...policy, lines: [{ match: "*1.*", crates: ["base"] }, all] } },
    ...[2, 3, 4, 5].flatMap((version) => countAndList(askedMs, on, { policy: version })),
  ];
};

/** A journal is written anew, and later all its witnesses restart. */
export const forgedLongAgo: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const server = random.pickAny(actors.idle(nowMs));
  const restartMs = momentAfter(context, 8_000, 30_000);
  if (server === undefined || restartMs < nowMs + 8_000) return null;
  server.busyUntilMs = nowMs + 1_000;
  return [
    { atMs: nowMs, event: { fault: "crash", bolt: server.name, until: momentText(nowMs + 1_000) } },
    { atMs: nowMs, event: { do: "tamper-journal", bolt: server.name, how: "forge", entry: 0 } },
    ...actors
      .others(server)
      .map(({ name: bolt }): TimedEvent => ({ atMs: restartMs, event: { fault: "restart", bolt } })),
    { atMs: restartMs + 3_000, event: { do: "verify-journals", on: random.pick(actors.members()).name } },
  ];
};

/** A machine enrolls whose clock is ahead by more than runs are kept. */
const machineAhead: EventGenerator = ({ actors, random, nowMs }) => {
  const { name: on } = random.pick(actors.members());
  const hostname = `ahead${nowMs}.${on}.example.com`;
  const as = `ahead-${nowMs}`;
  return [
    { atMs: nowMs, event: { do: "make-token", on, as, hostnames: hostname } },
    { atMs: nowMs + 1_000, event: { do: "enroll-with", enrollment_token: as, hostname, clock: "40d" } },
  ];
};

export const readStories: readonly EventGenerator[] = [
  compared,
  partlyAdopted,
  outdatedCopy,
  outdatedCopy,
  quietVersion,
  machineAhead,
];
