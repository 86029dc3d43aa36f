/** The part of the theme `reads` that is about facts: machines change theirs, and somebody filters and counts by them. */
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";

const changes = [
  { release: "13", major: "13", codename: "trixie", kernel: "6.12.43+deb13-amd64" },
  { release: "12", major: "12", codename: "bookworm", kernel: "6.1.0-30-amd64" },
  { system: "alpine", family: "alpine" },
  { system: "ubuntu", family: "debian", release: "24.04", major: "24", codename: "noble" },
  { release: "unknown", major: "unknown", family: "unknown" },
  { kernel: "6.1.0-9-amd64", reboot_due: true },
  { reboot_due: false, nodename: "renamed" },
  { memory_mb: 16_000, addresses: "192.0.2.77 2001:db8::1", address: "192.0.2.77" },
] as const;

const filters = [
  "release=12",
  "release=13,24.04",
  "release>=13",
  "kernel<6.1.0-30",
  "system!=debian",
  "system=debian reboot_due=false",
  "addresses=192.0.2.77",
  "memory_mb<4096",
  "release=unknown",
  "kernel=6.1",
] as const;

function setFacts({ actors, random }: GeneratorContext, envoys?: string): EventInput {
  const some = (random.percent(70) ? random.pickAny([...actors.envoys.keys()]) : undefined) ?? "*";
  return { do: "set-facts", envoys: envoys ?? some, facts: random.pick(changes) };
}

export function askByFacts({ random }: GeneratorContext, on: string): EventInput {
  const fact = random.pick(filters);
  if (random.percent(50))
    return { do: "read-envoys", on, limit: random.pick([2, 40]), ...(random.percent(70) && { fact }) };
  const by = random.pick([["release"], ["system", "release"], ["kernel"]] as const);
  return { do: "count-envoys", on, by_facts: [...by], ...(random.percent(50) && { fact }) };
}

/** The facts of machines change, sometimes more often than a bolt takes. */
export const changingFacts: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs, world } = context;
  if (actors.envoys.size === 0) return null;
  const times = random.pick([1, 1, 2, 8]);
  const moments = Array.from({ length: times }, (_, at) => nowMs + at * world.checkinMs);
  return moments
    .filter((atMs) => atMs <= faultsEndMs)
    .map((atMs) => ({ atMs, event: setFacts(context, times > 2 ? "*" : undefined) }));
};

/** A bolt is down, another restarts meanwhile, and is then asked about all machines. */
export const factsOfAbsentBolt: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const idle = actors.idle(nowMs);
  const absent = random.pickAny(idle);
  const asked = random.pickAny(idle.filter((one) => one !== absent));
  const endMs = momentAfter(context, 15_000, 25_000);
  if (absent === undefined || asked === undefined || nowMs + 15_000 > faultsEndMs) return null;
  absent.busyUntilMs = asked.busyUntilMs = endMs;
  return [
    { atMs: nowMs, event: { fault: "crash", bolt: absent.name, until: momentText(endMs) } },
    { atMs: nowMs, event: { fault: "crash", bolt: asked.name, until: momentText(nowMs + 2_000) } },
    ...[0, 1].map(() => ({ atMs: random.between(nowMs + 5_000, endMs), event: askByFacts(context, asked.name) })),
  ];
};
