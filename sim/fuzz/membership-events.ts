/**
 * Generates the events of random scenarios on the topic `membership`: admissions, removals, departures, and lost or
 * restored disks. A generator returns a group of timed steps and faults, or null if no server fits. `actors` tracks
 * what is planned for each server; its anchor is a bolt that stays a member, and so can give the final orders.
 */
import type { Server } from "./actors.ts";
import {
  type EventGroup,
  at,
  marked,
  momentAfter,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "./event-group.ts";
import type { Theme } from "./theme.ts";

/** The name under which a scenario keeps a bolt's invite, so that the bolt can join with it again. */
export const inviteOf = (bolt: string): string => `for-${bolt}`;

/** How long after the last fault the operators repeat joins, repeat removals, and stop the bolts that left. */
const joinAgainMs = 10_000;
const removeAgainMs = 30_000;
const switchOffMs = 60_000;

const newcomer: EventGenerator = ({ actors, random, nowMs }) => {
  const server = random.pickAny(actors.servers.filter(({ phase }) => phase === "out"));
  if (server === undefined) return null;
  const by = random.pick(actors.members()).name;
  join(server, nowMs);
  return [{ atMs: nowMs, event: { do: "admit", bolts: server.name, by } }];
};

/** Often a bolt has made an invite just before it goes. Afterwards that is listed, and used at another member. */
function lastInvite({ actors, random, nowMs }: GeneratorContext, minter: string, goneMs: number): TimedEvent[] {
  const bolt = random.pickAny(actors.servers.filter(({ phase }) => phase === "out"))?.name;
  if (bolt === undefined || random.percent(30)) return [];
  const invite = `last-of-${minter}`;
  const via = actors.anchor.name;
  return [
    at(nowMs - 1_000, { do: "invite", on: minter, as: invite, ttl: "1h", ...(random.percent(70) && { for: bolt }) }),
    at(goneMs + 3_000, { do: "list-invites", on: via }),
    at(goneMs + 4_000, { do: "join", bolt, with: invite, via }),
  ];
}

/** A removal. The bolt that orders it may not be entitled to, so it is repeated at the end with the recovery key. */
const removal: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pickAny(actors.removable(nowMs));
  if (server === undefined) return null;
  const { name: bolt } = server;
  const on = random.pick(actors.others(server)).name;
  server.phase = "gone";
  return [
    ...lastInvite(context, bolt, nowMs),
    { atMs: nowMs, event: { do: "remove", on, bolt } },
    { atMs: faultsEndMs + removeAgainMs, event: { do: "remove", on: actors.anchor.name, bolt, recovery: true } },
    ...switchedOff(server, momentAfter(context, 0, 60_000), context),
  ];
};

/** A drain and a departure, repeated at the end, because the bolt may not have been empty. */
const departure: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pickAny(actors.removable(nowMs));
  if (server === undefined) return null;
  const { name: bolt } = server;
  const on = random.pick(actors.members()).name;
  server.phase = "gone";
  const leftMs = momentAfter(context, 1_000, 120_000);
  return [
    ...lastInvite(context, bolt, leftMs),
    { atMs: nowMs, event: { do: "drain", on, bolt } },
    { atMs: leftMs, event: { do: "leave", bolt } },
    { atMs: faultsEndMs + removeAgainMs, event: { do: "leave", bolt } },
  ];
};

/** A change of key: another server takes the bolt's place. The old one runs until others know of it. */
const succession: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pickAny(actors.removable(nowMs));
  const heir = random.pickAny(actors.servers.filter(({ phase }) => phase === "out"));
  if (server === undefined || heir === undefined) return null;
  server.phase = "gone";
  join(heir, nowMs);
  const by = actors.anchor.name;
  return [
    ...lastInvite(context, server.name, nowMs),
    { atMs: nowMs, event: { do: "leave", bolt: server.name, successor: heir.name } },
    { atMs: momentAfter(context, 1_000, 20_000), event: { do: "admit", bolts: heir.name, by } },
    { atMs: faultsEndMs + joinAgainMs, event: { do: "admit", bolts: heir.name, by } },
    { atMs: faultsEndMs + removeAgainMs, event: { do: "remove", on: by, bolt: server.name, recovery: true } },
    ...switchedOff(server, faultsEndMs + switchOffMs, context),
  ];
};

/** The changes of members that involve no disaster. */
export const ordinaryChanges: readonly EventGenerator[] = [newcomer, removal, departure, succession];

/** A lost disk: the bolt joins again with its key, and with its old invite or by a new one (AD-29). */
const diskWiped: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pickAny(actors.removable(nowMs).filter(({ name, sinceMs }) => name !== "b1" && sinceMs === 0));
  if (server === undefined) return null;
  const { name: bolt } = server;
  const again = { do: "join", bolt, with: inviteOf(bolt), via: actors.anchor.name, retry: "5s" } as const;
  const first = nowMs % 2 === 0 ? again : ({ do: "admit", bolts: bolt, by: actors.anchor.name } as const);
  return [
    { atMs: nowMs, event: { fault: "wipe", bolt } },
    { atMs: momentAfter(context, 100, 60_000), event: first },
    { atMs: faultsEndMs + joinAgainMs, event: again },
  ];
};

/**
 * A bolt is restored from a backup that was taken after its admission. Faults of the inviting bolt can delay an
 * admission, so a late joiner is given more time than one of the first members, whose `sinceMs` is 0.
 */
const restored: EventGenerator = ({ actors, random, nowMs }) => {
  const admittedMs = ({ sinceMs }: Server): number => sinceMs + (sinceMs === 0 ? 20_000 : 120_000);
  const server = random.pickAny(actors.idle(nowMs).filter((one) => admittedMs(one) + 10_000 < nowMs));
  if (server === undefined) return null;
  const { name: bolt } = server;
  const image = `${bolt}-at-${nowMs}`;
  return [
    { atMs: random.between(admittedMs(server), nowMs - 1_000), event: { fault: "keep-image", bolt, as: image } },
    { atMs: nowMs, event: { fault: "old-image", bolt, image, notice: random.percent(75) } },
  ];
};

/** A bolt gives orders after a mark, and is removed with a cut at that mark, which undoes them. */
const cutOff: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const server = random.pick(actors.removable(nowMs));
  const { name: bolt } = server;
  const other = (): string => random.pick(actors.others(server)).name;
  const cut = `${bolt}-until-${nowMs}`;
  const orders: EventInput[] = [
    { do: "pin", on: bolt, hostname: `web1.${other()}.example.com`, to: other() },
    { do: "claim", bolt, patterns: [`*.${bolt}.example.com`, `*.${bolt}.example.net`] },
    { do: "admit", bolts: random.pick(actors.servers).name, by: bolt },
    { do: "remove", on: bolt, bolt: random.pick(actors.removable(nowMs)).name },
    { do: "takeover", on: bolt, bolt: other() },
  ];
  const cutMs = momentAfter(context, 1_000, 20_000);
  const removal = { on: other(), bolt, cut };
  const removed = random.pick<EventInput>([
    { do: "remove", ...removal },
    { do: "remove", ...removal, recovery: true },
    { do: "remove-signed", ...removal, via: random.pick([removal.on, other()]) },
  ]);
  server.phase = "gone";
  return [
    ...marked(context, bolt, cut, nowMs),
    ...orders.filter(() => random.percent(50)).map((event) => ({ atMs: nowMs + random.between(1, 900), event })),
    ...lastInvite({ ...context, nowMs: nowMs + random.pick([0, 1_500]) }, bolt, cutMs),
    { atMs: cutMs, event: removed },
    // A mark of one bolt is no cut for another.
    ...(random.percent(15) ? [{ atMs: cutMs, event: { do: "remove", ...removal, bolt: other() } as const }] : []),
  ];
};

/** The youngest bolt is to remove an older one with a cut, and has to pass that order on. */
const relayedCut: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const between = actors.members().slice(1, -1);
  const server = random.pick(actors.removable(nowMs).filter((one) => between.includes(one)));
  const { name: bolt } = server;
  const on = actors.members().at(-1)?.name ?? bolt;
  const cut = `${bolt}-until-${nowMs}`;
  server.phase = "gone";
  return [
    ...marked(context, bolt, cut, nowMs),
    { atMs: nowMs + 100, event: { do: "pin", on: bolt, hostname: `web1.${on}.example.com`, to: bolt } },
    { atMs: momentAfter(context, 1_000, 20_000), event: { do: "remove", on, bolt, cut } },
  ];
};

/** The recovery key is replaced. Sometimes the former key then tries to undo that, by removing the oldest bolt. */
const newRecoveryKey: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const oldest = random.pick(actors.members().slice(0, random.pick([1, 1, 1, 3])));
  const { name: bolt } = oldest;
  const cut = `${bolt}-before-${nowMs}`;
  const on = random.pick(actors.members()).name;
  const mayGo = actors.removable(nowMs).includes(oldest) && random.percent(40);
  const undone: TimedEvent = {
    atMs: momentAfter(context, 500, 9_000),
    event: { do: "remove-signed", on, bolt, cut, former: true },
  };
  return [
    { atMs: nowMs, event: { do: "mark", bolt, as: cut } },
    { atMs: nowMs, event: { do: "replace-recovery", on: bolt, lost: random.percent(50) } },
    ...(mayGo ? [undone] : []),
    { atMs: momentAfter(context, 500, 15_000), event: { do: "show-recovery", on } },
  ];
};

/** Questions, and orders that are mostly refused, at any server. */
const anywhere: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.servers).name;
  const bolt = random.pick(actors.servers).name;
  const member = random.pick(actors.members()).name;
  const events: EventInput[] = [
    { do: "identity", on },
    { do: "find-bolt", on, named: random.pick([bolt, bolt.toUpperCase(), "b", "c", "7", "nobody"]) },
    { do: "list-invites", on },
    { do: "show-recovery", on },
    { do: "return", on, bolt },
    { do: "repoint", on, bolt, to: random.pick([`${bolt}:1530`, `${bolt}:1530`, bolt, "[::1]:0"]) },
    { do: "found", on: member },
    { do: "remove", on: member, bolt: random.pick([member, "b1"]) },
    { do: "leave", bolt: member, successor: random.pick(actors.members()).name },
  ];
  return events.filter(() => random.percent(35)).map((event) => ({ atMs: nowMs, event }));
};

/** Once all is calm, a bolt is restored to before some machines came, of which one is off by then. */
const restoredInCalm: EventGenerator = ({ actors, random, nowMs, world }): EventGroup => {
  const { name: bolt } = random.pick(actors.members());
  const image = `${bolt}-calm-${nowMs}`;
  const offMs = nowMs + 5_000 + world.tier1Ms;
  return [
    { atMs: nowMs, event: { fault: "keep-image", bolt, as: image } },
    { atMs: nowMs + 1_000, event: { do: "enroll", on: bolt, envoys: 2, hostname: `calm{n}.${bolt}.example.com` } },
    { atMs: offMs, event: { fault: "agent-crash", envoys: `calm1.${bolt}.example.com` } },
    { atMs: offMs + 2 * world.tier1Ms, event: { fault: "old-image", bolt, image, notice: random.percent(70) } },
    { atMs: offMs + 2 * world.tier1Ms + world.staleMs, event: { do: "list-envoys", on: actors.anchor.name } },
  ];
};

export const membershipTheme: Theme = () => ({
  epilogues: [restoredInCalm],
  events: [
    newcomer,
    removal,
    departure,
    succession,
    diskWiped,
    restored,
    cutOff,
    cutOff,
    relayedCut,
    newRecoveryKey,
    anywhere,
  ],
});

function join(server: Server, nowMs: number): void {
  server.phase = "member";
  server.sinceMs = nowMs;
}

/** Usually stops the server for good. The other bolts get its envoys either way. */
function switchedOff({ name: bolt }: Server, atMs: number, { random }: GeneratorContext): TimedEvent[] {
  return random.percent(30) ? [] : [{ atMs, event: { fault: random.pick(["stop", "power-cut"]), bolt } }];
}
