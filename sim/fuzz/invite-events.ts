/** Generates the events of the topic `invites`: several servers use one invite, which may be revoked or expired. */
import { momentAfter, momentText, type EventGenerator, type EventInput, type TimedEvent } from "./event-group.ts";
import type { Theme } from "./theme.ts";

const contested: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const minter = random.pickAny(actors.idle(nowMs));
  if (minter === undefined) return null;
  const strangers = actors.servers.filter(({ phase }) => phase === "out").map(({ name }) => name);
  const on = minter.name;
  const invite = `at-${nowMs}-${random.between(0, 999)}`;
  const bound = random.percent(25) ? { for: random.pick(strangers) } : {};
  const ttl = random.pick(["1m", "1m", "1m", "1h"]);
  const events: TimedEvent[] = [{ atMs: nowMs, event: { do: "invite", on, as: invite, ttl, ...bound } }];
  const usedMs = momentAfter(context, 100, 90_000);
  const aroundUse = (): number => usedMs + random.between(0, random.pick([5, 3_000]));
  if (random.percent(30)) events.push({ atMs: aroundUse(), event: { do: "revoke", on, invite } });
  if (random.percent(20)) events.push({ atMs: aroundUse(), event: { fault: "restart", bolt: on } });
  if (random.percent(15))
    events.push({ atMs: aroundUse(), event: { do: "revoke", on: random.pick(actors.members()).name, invite } });
  const asked = random.percent(50) ? { invite, digits: random.pick([1, 12, 64]) } : {};
  events.push({
    atMs: aroundUse() + random.pick([0, 5_000]),
    event: { do: "list-invites", on: random.pick(actors.members()).name, ...asked },
  });
  for (let left = random.between(1, 3); left > 0; left--) {
    const bolt = random.pick(strangers);
    const via = random.pick(actors.members()).name;
    events.push({ atMs: aroundUse(), event: { do: "join", bolt, with: invite, via, retry: "5s" } });
  }
  return events;
};

/** Behind a slow write, a revocation and joins by that invite wait for their turns in any order. */
const queued: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const { name: on } = random.pick(actors.idle(nowMs));
  const strangers = actors.servers.filter(({ phase }) => phase === "out");
  const invite = `queued-${nowMs}`;
  const slowMs = nowMs + 1_000;
  const orders: EventInput[] = [
    { do: "revoke", on, invite },
    { do: "join", bolt: random.pick(strangers).name, with: invite },
    { do: "join", bolt: random.pick(strangers).name, with: invite },
  ];
  return [
    { atMs: nowMs, event: { do: "invite", on, as: invite } },
    { atMs: slowMs, event: { fault: "disk-slow", bolt: on, by: "200ms", until: momentText(slowMs + 1_000) } },
    { atMs: slowMs, event: { do: "pin", on, hostname: `${invite}.example.com`, to: on } },
    ...orders.map((event) => ({ atMs: slowMs + random.between(1, 150), event })),
  ];
};

export const invitesTheme: Theme = () => ({ events: [contested, contested, queued] });
