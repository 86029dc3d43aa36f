/** The steps with which the world of a random scenario comes about: founding, admissions, enrollments and growth. */
import type { Actors } from "./actors.ts";
import { drawRecipe } from "./config-events.ts";
import { momentText, type EventGroup, type EventInput, type GeneratorContext, type TimedEvent } from "./event-group.ts";
import { inviteOf } from "./membership-events.ts";

/** The founding and the admissions. A bolt that joins again in one of the `groups` gets an invite of its own. */
export function admissions(members: number, groups: readonly EventGroup[]): EventGroup {
  const joiners = Array.from({ length: members - 1 }, (_, at) => `b${at + 2}`);
  const invites = new Set(groups.flat().flatMap(({ event }) => ("with" in event ? event.with : [])));
  const others = joiners.filter((bolt) => !invites.has(inviteOf(bolt)));
  const founded: TimedEvent = { atMs: 100, event: { do: "found", on: "b1" } };
  const admitted: TimedEvent = { atMs: 1_000, event: { do: "admit", bolts: others, by: "b1" } };
  const invited = joiners.flatMap((bolt): TimedEvent[] => {
    if (others.includes(bolt)) return [];
    return [
      { atMs: 1_000, event: { do: "invite", on: "b1", as: inviteOf(bolt) } },
      { atMs: 2_000, event: { do: "join", bolt, with: inviteOf(bolt), retry: "1s" } },
    ];
  });
  return [founded, ...(others.length > 0 ? [admitted] : []), ...invited];
}

/** Enrolls some envoys at each member. In a pair they belong to the primary, on either side of the network. */
export function enrollments({ actors, random, world }: GeneratorContext): EventGroup[] {
  return actors.members().map(({ name: beside }, at) => {
    const isAtStandby = world.shape === "pair" && beside === "b2" && (world.isStandalone || random.percent(70));
    const on = isAtStandby ? "b1" : beside;
    const envoys = world.isLarge ? world.envoysEach : random.between(1, world.envoysEach);
    const hostname = `${isAtStandby ? "db" : "web"}{n}.${on}.example.com`;
    for (let number = 1; number <= envoys; number++) actors.envoys.set(hostname.replace("{n}", String(number)), on);
    const event = { do: "enroll", on, envoys, hostname, ...(isAtStandby && { beside }) } as const;
    return [{ atMs: 30_000 + 1_000 * at, event }];
  });
}

/** The standalone server b1 becomes a spanner, and admits b2. */
export function growth(actors: Actors, nowMs: number): EventGroup {
  for (const server of actors.servers.slice(1, 2)) {
    server.phase = "member";
    server.sinceMs = nowMs;
  }
  return [
    { atMs: nowMs, event: { do: "grow", bolt: "b1" } },
    { atMs: nowMs + 500, event: { do: "found", on: "b1" } },
    { atMs: nowMs + 1_500, event: { do: "admit", bolts: "b2", by: "b1" } },
  ];
}

/**
 * Gives a server that grows in the `groups` a past to keep. It publishes before, may crash while it founds and while it
 * publishes the next version, and is then asked for a version from before the founding. It also renews a token of then.
 */
export function pastOfGrowth(groups: readonly EventGroup[], context: GeneratorContext): EventGroup[] {
  const { random } = context;
  const grows = groups.find(([first]) => first !== undefined && "do" in first.event && first.event.do === "grow");
  const nowMs = grows?.[0]?.atMs;
  if (nowMs === undefined || random.percent(40)) return [];
  const on = "b1";
  const at = (ms: number, event: EventInput): TimedEvent => ({ atMs: nowMs + ms, event });
  const publish = (ms: number): TimedEvent =>
    at(ms, { do: "publish-crates", on, ...drawRecipe({ ...context, nowMs: nowMs + ms }) });
  const crash = (ms: number, most: number): TimedEvent =>
    at(ms, {
      fault: "crash-at-effect",
      bolt: on,
      number: random.between(0, most),
      until: momentText(nowMs + ms + 3_000),
    });
  const count = random.pick([2, 3, 5, 5, 24]);
  const versions = random.between(2, count);
  const foundsAgain = [at(5_000, { do: "found", on }), at(6_000, { do: "admit", bolts: "b2", by: on })];
  return [
    Array.from({ length: count }, (_, number) => publish(500 * (number - count))),
    random.percent(50) ? [crash(499, 15), ...foundsAgain] : [],
    [...(random.percent(50) ? [crash(9_999, 25)] : []), publish(10_000)],
    [at(15_000, { do: "ask-config", on, what: "diff", version: versions })],
    [at(16_000, { do: "roll-back-by", on, versions })],
    [
      at(-15_000, { do: "make-token", on, as: "ended", hostnames: "grown*", uses: 2, ttl: "30d" }),
      at(8_000, { do: "renew-token", on, enrollment_token: "ended", as: "renewed" }),
      at(9_000, { do: "enroll-with", enrollment_token: "renewed", hostname: "grown.b1.example.com" }),
    ],
  ].filter(({ length }) => length > 0);
}
