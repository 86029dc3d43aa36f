/** Generates what an operator does to a server in any topic: he reloads intervals, notes addresses, and records. */
import { momentText, type EventGenerator } from "./event-group.ts";

/** No interval grows beyond those of the world, on which `stale_after` and the time to settle rest. */
const reloaded: EventGenerator = ({ actors, random, world, nowMs }) => {
  const tier1 = momentText(random.between(Math.min(3_000, world.tier1Ms), Math.min(5_000, world.tier1Ms)));
  const tier2 = momentText(random.between(5_000, world.tier2Ms));
  const { name: bolt } = random.pick(world.isLarge ? [] : actors.members());
  return [{ atMs: nowMs, event: { do: "set-intervals", bolt, tier1, tier2 } }];
};

/** The address is right, that of another server, of no server, or no address at all. */
const repointed: EventGenerator = ({ actors, random, nowMs }) => {
  const { name: bolt } = random.pick(actors.servers);
  const to = random.pick([`${bolt}:1530`, `${random.pick(actors.servers).name}:1530`, "nowhere:1530", "no address"]);
  return [{ atMs: nowMs, event: { do: "repoint", on: random.pick(actors.members()).name, bolt, to } }];
};

const recorded: EventGenerator = ({ actors, random, world, nowMs }) => {
  const { name: bolt } = random.pick(world.isLarge ? [] : actors.idle(nowMs));
  return [
    { atMs: nowMs, event: { do: "record", bolt } },
    { atMs: nowMs, event: { fault: "restart", bolt } },
  ];
};

export const processEvents: readonly EventGenerator[] = [reloaded, reloaded, repointed, repointed, recorded];
