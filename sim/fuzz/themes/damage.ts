/**
 * The theme `damage` of random scenarios: stored data rots or loses its tail, streams are corrupted, certificates end,
 * and addresses pass to other servers. The step `repair` at the end does what the manual says about each.
 */
import type { Server } from "../actors.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import { unpaired } from "../lasting-faults.ts";
import { nextGroup } from "../swarm.ts";
import type { Theme } from "../theme.ts";

function now({ nowMs }: GeneratorContext, event: EventInput): EventGroup {
  return [{ atMs: nowMs, event }];
}

function someUntil(context: GeneratorContext): string {
  return momentText(momentAfter(context, 500, context.random.pick([5_000, 90_000])));
}

/** The anchor keeps its database and its address, so that agents and the member list have a place to go back to. */
function withoutAnchor({ actors }: GeneratorContext, servers: readonly Server[]): Server[] {
  return servers.filter((one) => one !== actors.anchor);
}

/** Damage is found by an operator's check, by a start, or only by the last repairs. */
function found(context: GeneratorContext, bolt: string): EventGroup {
  const atMs = momentAfter(context, 100, 40_000);
  return context.random.pick<EventGroup>([
    [],
    [{ atMs, event: { do: "check-database", on: bolt } }],
    [{ atMs, event: { fault: "restart", bolt } }],
  ]);
}

const databaseRots: EventGenerator = (context) => {
  const { random, faultsEndMs } = context;
  const server = random.pick(withoutAnchor(context, unpaired(context)));
  server.busyUntilMs = faultsEndMs;
  const repairs: EventGroup = [500, 5_000].map((ms) => ({ atMs: faultsEndMs + ms, event: { do: "repair" } }));
  return [...now(context, { fault: "disk-rot", bolt: server.name }), ...found(context, server.name), ...repairs];
};

const recordsRot: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const part = random.pick(["runs", "journal", "files", "files"] as const);
  const { name: bolt } = random.pick(part === "files" ? actors.idle(nowMs) : unpaired(context));
  const rot = { fault: "disk-rot", bolt, in: part, records: random.pick([1, 3, 50]) } as const;
  return [...now(context, rot), ...found(context, bolt)];
};

function someTail(context: GeneratorContext, server: Server): { bolt: string; last: string; until: string } {
  const { random, nowMs } = context;
  server.busyUntilMs = momentAfter(context, 1, random.pick([100, 20_000]));
  const last = momentText(random.between(1, random.pick([500, 10_000, nowMs - 25_000])));
  return { bolt: server.name, last, until: momentText(server.busyUntilMs) };
}

const tailLost: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  return now(context, { fault: "disk-lose-tail", ...someTail(context, random.pick(actors.idle(nowMs))) });
};

const copyDamaged: EventGenerator = (context) => {
  const { actors, random, world, nowMs } = context;
  const standby = actors.idle(nowMs).find(({ name }) => name === "b2");
  if (world.shape !== "pair" || standby === undefined) return null;
  if (random.percent(50)) return now(context, { fault: "copy-lose-tail", ...someTail(context, standby) });
  return [...now(context, { fault: "copy-rot", bolt: "b2" }), ...found(context, "b2")];
};

const agentDamaged: EventGenerator = (context) => {
  const { actors, random, world } = context;
  const one = random.pick([...actors.envoys.keys()]);
  const envoys = world.isLarge || random.percent(70) ? one : "*";
  const file = random.pick(["key", "place", "work", "work"] as const);
  // A machine that has lost its key comes back only as another one.
  const copies = file === "key" || random.percent(40) ? "one" : "both";
  return now(context, { fault: "agent-damage", envoys, file, copies, until: someUntil(context) });
};

const bitsFlip: EventGenerator = (context) => {
  const { actors, random } = context;
  const { name } = random.pick(actors.members());
  const where = random.pick(["network", "memory", "memory"] as const);
  const share = `${random.pick([1, 5, 30, 100])}%`;
  const links = random.pick([{}, { from: name }, { to: name }]);
  return now(context, { fault: "stream-corrupt", where, share, ...links, until: someUntil(context) });
};

const certificateEnds: EventGenerator = (context) => {
  const { actors, random } = context;
  const all = actors.members().map(({ name }) => name);
  return now(context, {
    fault: "certificate-ends",
    bolts: random.percent(50) ? all : random.pick(all),
    after: random.pick(["0s", "20s", "29d", "31d"]),
    of: random.pick(["server", "ca"] as const),
    renews: random.percent(40),
    ...(random.percent(50) && { until: someUntil(context) }),
  });
};

const newTlsKey: EventGenerator = (context) => {
  const { name: bolt } = context.random.pick(withoutAnchor(context, context.actors.idle(context.nowMs)));
  return now(context, { fault: "new-tls-key", bolt });
};

const addressPasses: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const former = random.pick(withoutAnchor(context, actors.idle(nowMs)));
  const taker = random.pick(withoutAnchor(context, actors.servers).filter((one) => one !== former));
  if (random.percent(50)) return now(context, { fault: "swap-addresses", bolts: [former.name, taker.name] });
  return now(context, { fault: "take-address", bolt: taker.name, from: former.name });
};

const misdirected: EventGenerator = (context) => {
  const { actors, random } = context;
  const { name: bolt } = random.pick(actors.members());
  const { name: to } = random.pick(actors.servers);
  return now(context, { fault: "misdirect", bolt, ...(to !== bolt && { to }), until: someUntil(context) });
};

/** A policy with source files, so that there are runs and files to damage. */
function firstPolicy({ actors }: GeneratorContext): EventGroup {
  const lines = [{ match: "*", crates: ["base" as const, "assets" as const] }];
  return [{ atMs: 45_000, event: { do: "publish-crates", on: actors.anchor.name, says: "before the damage", lines } }];
}

const events = [
  databaseRots,
  recordsRot,
  tailLost,
  copyDamaged,
  copyDamaged,
  agentDamaged,
  bitsFlip,
  certificateEnds,
  newTlsKey,
  addressPasses,
  misdirected,
];

export const damageTheme: Theme = (context) => {
  const { random } = context;
  // Among the events of many themes, a short run would often have no damage at all.
  const certain = nextGroup([events], { ...context, nowMs: momentAfter(context, 0, 20_000) });
  return {
    groups: [random.percent(70) ? firstPolicy(context) : null, certain].filter((group) => group !== null),
    events,
  };
};
