/** The steps with which the world of a random scenario comes about: founding, admissions, enrollments and growth. */
import type { Actors } from "./actors.ts";
import type { EventGroup, GeneratorContext, TimedEvent } from "./event-group.ts";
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
    const event = { do: "enrol", on, envoys, hostname, ...(isAtStandby && { beside }) } as const;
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
