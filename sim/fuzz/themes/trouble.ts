/**
 * The theme `trouble` of random scenarios: somebody keeps asking how the servers are. After all other faults it adds
 * one trouble that lasts long enough for the checks to have to show it, and may leave machines off or failing for good.
 */
import { resourceIds } from "../../scenario/publish.ts";
import {
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";

/** The other themes have given their last orders so long after the end of the faults. */
const quietAfterMs = 65_000;

const question: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.servers).name;
  const bolt = random.pick(actors.servers).name;
  const event = random.pick<EventInput>([
    { do: "doctor", on },
    { do: "all-views", on },
    { do: "verify", on },
    { do: "show-bolt", on, bolt },
    { do: "evidence", on, limit: random.pick([1, 100]), ...(random.percent(50) && { bolt }) },
  ]);
  return [{ atMs: nowMs, event }];
};

/** A row is written, and the member lists are compared before all bolts can have it. */
const comparison: EventGenerator = ({ actors, random, nowMs }) => {
  const writer = random.pick(actors.members()).name;
  const asked = random.pick(actors.members()).name;
  const until = momentText(nowMs + 300);
  return [
    { atMs: nowMs, event: { fault: "multicast-cut", until } },
    { atMs: nowMs, event: { do: "pin", on: writer, hostname: `compared-${nowMs}.example.com`, to: writer } },
    { atMs: nowMs + random.between(2, 40), event: { do: "verify", on: asked } },
  ];
};

/** A disk fails, and an operator tries orders at that bolt, each with its dry run. */
const unwritable: EventGenerator = ({ actors, random, nowMs, faultsEndMs }) => {
  const server = random.pickAny(actors.idle(nowMs));
  if (server === undefined || nowMs + 1_000 > faultsEndMs) return null;
  server.busyUntilMs = nowMs + 10_000;
  const { name: on } = server;
  const hostname = `unwritten-${nowMs}.example.com`;
  const orders = [
    { do: "make-token", on, as: `unwritten-${nowMs}`, hostnames: "*" },
    { do: "invite", on, as: `uninvited-${nowMs}` },
    { do: "pin", on, hostname, to: on },
    { do: "publish", on, says: hostname },
    { do: "drain", on, bolt: on },
    { do: "push", on, bolt: on },
  ] as const;
  const fault: EventInput = {
    fault: random.pick(["disk-full", "disk-read-only"] as const),
    bolt: on,
    until: momentText(nowMs + 1_000),
  };
  return [
    { atMs: nowMs, event: fault },
    { atMs: nowMs + 1, event: { do: "pin", on, hostname, to: on } },
    ...orders.map((order, at) => ({ atMs: nowMs + 100 * (at + 1), event: { ...order, dry_run: "first" } }) as const),
  ];
};

/** Two bolts publish one content at the same moment, which is no conflict. */
function twinPublishes({ actors, random, nowMs }: GeneratorContext): EventGroup {
  const bolts = [actors.anchor, random.pick(actors.members())];
  return bolts.map(({ name }) => ({ atMs: nowMs + 1_000, event: { do: "publish", on: name, says: "twice" } }));
}

function lastingTrouble(context: GeneratorContext): EventGroup {
  const { actors, random, world, nowMs } = context;
  const { name: bolt } = random.pick(actors.members());
  const endMs = nowMs + Math.max(world.staleMs, 8 * world.tier1Ms) + random.pick([25_000, 80_000]);
  const until = momentText(endMs);
  const write = { atMs: nowMs + 2_000, event: { do: "invite", on: bolt, as: "in-trouble" } } as const;
  const fault = random.pick<EventInput>([
    { fault: random.pick(["crash", "power-cut", "stop", "pause"] as const), bolt, until },
    { fault: random.pick(["disk-full", "disk-read-only", "disk-fsync"] as const), bolt, until },
    { fault: "disk-slow", bolt, by: "20s", until },
    { fault: "isolate", bolts: bolt, until },
    { fault: "agent-clone", envoys: random.pick([...actors.envoys.keys()]), until },
    { fault: "clock-jump", bolt, by: random.pick(["8s", "-8s", "-10m", "10m"]) },
    world.shape === "pair"
      ? { fault: random.pick(["copy-full", "crash"] as const), bolt: "b2", until }
      : { fault: "clone", bolt, as: "twin" },
  ]);
  const looks = actors.members().map(({ name }) => ({ atMs: endMs - 1, event: { do: "doctor", on: name } }) as const);
  const isClone = "fault" in fault && fault.fault === "clone";
  const ending: EventGroup = isClone ? [{ atMs: endMs, event: { fault: "power-cut", bolt: "twin" } }] : [];
  const asked = [0, 1, 2].flatMap(() => question({ ...context, nowMs: random.between(nowMs, endMs + 5_000) }) ?? []);
  return [{ atMs: nowMs, event: fault }, write, ...looks, ...ending, ...asked];
}

function machinesInTrouble({ actors, random, nowMs }: GeneratorContext): EventGroup[] {
  const hostnames = [...actors.envoys.keys()];
  if (hostnames.length === 0) return [];
  const failing: EventGroup = [
    { atMs: nowMs, event: { do: "publish", on: actors.anchor.name, says: "for machines in trouble" } },
    {
      atMs: nowMs,
      event: { fault: "resource-fails", envoys: random.pick(hostnames), resource: random.pick(resourceIds) },
    },
  ];
  const off: EventGroup = [{ atMs: nowMs, event: { fault: "agent-crash", envoys: random.pick(hostnames) } }];
  return [failing, off].filter(() => random.percent(50));
}

export const troubleTheme: Theme = (context) => {
  const later = { ...context, nowMs: context.faultsEndMs + quietAfterMs };
  const groups = context.world.isLarge ? [] : [lastingTrouble(later), ...machinesInTrouble(later)];
  if (context.random.percent(30)) groups.push(twinPublishes(later));
  return { groups, events: [question, question, question, comparison, unwritable] };
};
