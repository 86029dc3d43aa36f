/** The theme `licenses` of random scenarios: few seats, early ends, and replacements. */
import { tiers } from "../../../src/core/rooms/fleet/license/terms.ts";
import { licenseFiles } from "../../world/licenses.ts";
import {
  momentText,
  type EventGenerator,
  type EventGroup,
  type GeneratorContext,
  type TimedEvent,
} from "../event-group.ts";
import type { Theme, ThemePlan } from "../theme.ts";

/** From ten seats on, the grace of a tenth is at least one machine. */
const seats = [2, 3, 4, 6, 10, 12, 20];

const explained: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "explain-license", on: random.pick(actors.members()).name } },
];

const replaced: EventGenerator = ({ actors, random, nowMs }) => {
  const bolt = random.pick(actors.idle(nowMs)).name;
  const nodes = random.pick([...seats, 1_000]);
  const ends = random.pick(["3650d", "3650d", "20d", momentText(nowMs + random.between(1, 60) * 1_000)]);
  const file = random.percent(50) ? "genuine" : random.pick(licenseFiles);
  const tier = random.percent(80) ? "commercial" : random.pick(tiers);
  const how = { alone: random.percent(50), unchecked: random.percent(10) };
  return [{ atMs: nowMs, event: { do: "install-license", bolt, nodes, ends, tier, file, ...how } }];
};

/** More machines ask at once than most of these licenses have seats. */
const crowd: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.members()).name;
  const hostname = `crowd${nowMs}-{n}.${on}.example.com`;
  return [
    { atMs: nowMs, event: { do: "enroll", on, envoys: random.pick([2, 4, 12]), hostname } },
    { atMs: nowMs + random.between(1, 3_000), event: { do: "explain-license", on } },
  ];
};

/** Machines die between their enrollment and their first check-in, and one may be moved after that. */
const neverSeen: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.members()).name;
  const to = random.pick(actors.members()).name;
  const as = `unseen${nowMs}`;
  const named = (part: string): string => `${as}-${part}.${on}.example.com`;
  const move = { do: "reassign", on, envoy: named("1"), from: on, to } as const;
  return [
    { atMs: nowMs - 1_000, event: { do: "make-token", on, as, hostnames: named("*"), uses: 2 } },
    { atMs: nowMs, event: { do: "enroll-with", enrollment_token: as, envoys: 2, hostname: named("{n}") } },
    { atMs: nowMs, event: { fault: "agent-crash-at-write", envoys: named("*"), number: 0, moment: "after" } },
    ...(to === on ? [] : [{ atMs: nowMs + random.between(1_000, 40_000), event: move }]),
  ];
};

/** A bolt's clock passes the days of grace, and a machine asks there. */
const weeksLater: EventGenerator = ({ actors, random, nowMs }) => {
  const bolt = random.pick(actors.idle(nowMs)).name;
  return [
    { atMs: nowMs, event: { fault: "clock-jump", bolt, by: random.pick(["13d", "15d"]) } },
    { atMs: nowMs + 35_000, event: { do: "enroll", on: bolt, hostname: `weeks${nowMs}.${bolt}.example.com` } },
  ];
};

/**
 * A license is full when its bolt counts, which is each minute after its start. Then it has a little room at the next
 * count, or much room for long, and is full again. Or it stays full over a restart, until its grace is over.
 */
function dipped({ actors, random, nowMs }: GeneratorContext): EventGroup {
  const server = random.pickAny(actors.idle(nowMs));
  if (server === undefined) return [];
  // A restart would move the next count, and another license would end the grace.
  server.busyUntilMs = nowMs + 65_000;
  const { name: bolt } = server;
  const countMs = nowMs - (nowMs % 60_000);
  const install = (afterS: number, seats: { spare: number } | { nodes: number }): TimedEvent => {
    return { atMs: countMs + 1_000 * afterS, event: { do: "install-license", bolt, alone: true, ...seats } };
  };
  const dip = [
    install(5, { nodes: 2 }),
    install(56, { spare: 0 }),
    install(58, { spare: 1 }),
    install(62, { spare: 0 }),
  ];
  const outlasted: EventGroup = [
    { atMs: countMs + 5_000, event: { fault: "restart", bolt } },
    { atMs: countMs + 7_000, event: { fault: "clock-jump", bolt, by: "15d" } },
    install(40, { spare: 0 }),
  ];
  const sequel = random.pick([dip, dip, [install(5, { spare: 100 }), install(85, { spare: 0 })], outlasted]);
  return [
    install(-16, { spare: 100 }),
    { atMs: countMs - 15_000, event: { do: "enroll", on: bolt, envoys: 10, hostname: `full{n}.${bolt}.example.com` } },
    install(-2, { spare: 0 }),
    install(3, { spare: 0 }),
    ...sequel,
  ];
}

const withAmpleSeats: ThemePlan = { events: [explained, neverSeen] };

/** The part that licenses play in the theme `enrollment`. */
export function licensePlan(context: GeneratorContext): ThemePlan {
  return context.world.isLarge || context.random.percent(55) ? withAmpleSeats : licensesTheme(context);
}

export const licensesTheme: Theme = (context) => {
  const { actors, random, world, nowMs, faultsEndMs } = context;
  if (world.isLarge) return withAmpleSeats;
  const each = Object.fromEntries(
    actors.servers.map(({ name }) => {
      const ends = random.percent(20) ? { license_ends: momentText(random.between(nowMs, faultsEndMs)) } : {};
      return [name, { nodes: random.pick(seats), license_mode: random.pick(["local", "aggregate"] as const), ...ends }];
    }),
  );
  const groups = random.percent(80) ? [dipped(context)] : [];
  return {
    bolts: { each },
    groups,
    events: [explained, explained, replaced, replaced, crowd, crowd, crowd, neverSeen, neverSeen, weeksLater],
  };
};
