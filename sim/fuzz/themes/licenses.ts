/** The part of the theme `enrollment` that concerns licenses: few seats, early ends, and replacements. */
import { tiers } from "../../../src/core/rooms/license/terms.ts";
import { licenseFiles } from "../../world/licenses.ts";
import { momentText, type EventGenerator, type GeneratorContext } from "../event-group.ts";
import type { ThemePlan } from "../theme.ts";

/** From ten seats on, the grace of a tenth is at least one machine. */
const seats = [2, 3, 4, 6, 10, 12, 20];

const explained: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "explain-license", on: random.pick(actors.members()).name } },
];

const replaced: EventGenerator = ({ actors, random, nowMs }) => {
  const bolt = random.pick(actors.members()).name;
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
    { atMs: nowMs, event: { do: "enrol", on, envoys: random.pick([2, 4, 12]), hostname } },
    { atMs: nowMs + random.between(1, 3_000), event: { do: "explain-license", on } },
  ];
};

/** A bolt's clock passes the days of grace, and a machine asks there. */
const weeksLater: EventGenerator = ({ actors, random, nowMs }) => {
  const bolt = random.pick(actors.members()).name;
  return [
    { atMs: nowMs, event: { fault: "clock-jump", bolt, by: random.pick(["13d", "15d"]) } },
    { atMs: nowMs + 35_000, event: { do: "enrol", on: bolt, hostname: `weeks${nowMs}.${bolt}.example.com` } },
  ];
};

export function licensePlan({ actors, random, world, nowMs, faultsEndMs }: GeneratorContext): ThemePlan {
  if (world.isLarge || random.percent(55)) return { events: [explained] };
  const each = Object.fromEntries(
    actors.servers.map(({ name }) => {
      const ends = random.percent(20) ? { license_ends: momentText(random.between(nowMs, faultsEndMs)) } : {};
      return [name, { nodes: random.pick(seats), license_mode: random.pick(["local", "aggregate"] as const), ...ends }];
    }),
  );
  return { bolts: { each }, events: [explained, explained, replaced, replaced, crowd, crowd, crowd, weeksLater] };
}
