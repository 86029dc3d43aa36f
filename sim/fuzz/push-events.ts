/** Generates pushes and rollbacks that meet an agent or its bolt at a bad moment. */
import { someBolt } from "./config-events.ts";
import { momentAfter, momentText, type EventGenerator, type EventInput, type TimedEvent } from "./event-group.ts";

/** One push follows another while the agents are still checking in or reporting. */
const pushedInTurn: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const event = { do: "push", on: someBolt(context), envoys: "*" } as const;
  const spanMs = random.pick([3, 30, 300]);
  return [0, 1, 2].map((at) => ({ atMs: nowMs + at * random.between(0, spanMs), event }));
};

/** The replies that carry a push are lost for a while. */
const pushUnheard: EventGenerator = (context) => {
  const { nowMs } = context;
  const until = momentText(Math.max(momentAfter(context, 1_000, 8_000), nowMs + 2));
  return [
    { atMs: nowMs, event: { fault: "lost-answer", envoys: "*", says: "same", until } },
    { atMs: nowMs + 1, event: { do: "push", on: someBolt(context), envoys: "*" } },
  ];
};

/** A push comes before the agents have reconnected. Then the bolt restarts again, or hands a machine over, which may be handed back. */
const pushQueued: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const idle = actors.idle(nowMs).map(({ name }) => name);
  const [envoy, bolt] = random.pick([...actors.envoys].filter(([, at]) => idle.includes(at)));
  const move = (from: string, to: string): EventInput => ({ do: "reassign", on: from, envoy, from, to });
  const other = idle.find((name) => name !== bolt);
  const moves = other === undefined ? [] : [[move(bolt, other)], [move(bolt, other), move(other, bolt)]];
  const restart = { fault: "restart", bolt } as const;
  const thenMs = nowMs + random.between(600, 1_500);
  return [
    { atMs: nowMs, event: restart },
    { atMs: nowMs + 500, event: { do: "push", on: bolt, bolt } },
    ...random.pick<EventInput[]>([[restart], ...moves]).map((event, at) => ({ atMs: thenMs + 200 * at, event })),
  ];
};

/** Machines are applying a version when it is rolled back, alone or with the next one. A later one may follow at once. */
const rolledBackInRun: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const on = someBolt(context);
  const publish = (word: string): EventInput => ({ do: "publish", on, says: `at ${momentText(nowMs)} ${word}` });
  const worse = random.percent(60) ? [publish("worse")] : [];
  const events: EventInput[] = [
    publish("good"),
    publish("bad"),
    { do: "push", on, bolt: on },
    ...worse,
    { do: "roll-back-by", on, versions: 1 + worse.length },
    ...(random.percent(50) ? [publish("later")] : []),
  ];
  const gapMs = random.pick([50, 200]);
  const timed = events.map((event, at): TimedEvent => ({ atMs: nowMs + at * gapMs, event }));
  const others = actors.idle(nowMs).filter(({ name }) => name !== on);
  const backMs = nowMs + events.length * gapMs;
  if (others.length === 0 || backMs > context.faultsEndMs || random.percent(50)) return timed;
  const away = { fault: "pause", bolt: random.pick(others).name, until: momentText(backMs) } as const;
  return [...timed, { atMs: nowMs + 2 * gapMs, event: away }];
};

export const pushEvents: readonly EventGenerator[] = [pushedInTurn, pushUnheard, pushQueued, rolledBackInRun];
