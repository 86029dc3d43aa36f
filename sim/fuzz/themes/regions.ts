/** Bolts in regions and machines at a site, behind lines with a bandwidth, and versions whose files fill those lines. */
import {
  at,
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";

type Files = NonNullable<Extract<EventInput, { do: "publish" }>["files"]>;

const regions = ["europe", "asia", "america"] as const;
const site = "shop";
/** Larger files would only take the simulator longer. */
const largestKiB = 1_500;

/** The files of versions. Most stay as they are from one version to the next. */
class Contents {
  readonly #largeKiB: number;
  readonly #count: number;
  #edition = 1;

  /** The large file fills the narrowest line for some seconds. */
  constructor({ random, world }: GeneratorContext, kbitPerS: number) {
    const kiB = Math.floor((random.pick([1, 4, 10]) * kbitPerS) / 8);
    this.#largeKiB = world.isLarge ? 70 : Math.min(largestKiB, kiB);
    this.#count = world.isLarge ? 2 : random.pick(kbitPerS < 1_000 ? [2, 10] : [2, 10, 40, 150]);
  }

  next({ random }: GeneratorContext): Files {
    if (random.percent(60)) this.#edition++;
    const large = { name: "large", size: `${this.#largeKiB}KiB`, edition: this.#edition };
    const small = { name: "small", size: "600B", count: this.#count };
    return random.pick([[large], [large, small], [large, small], [small]]);
  }
}

function siteMachines({ actors, random, world }: GeneratorContext): EventGroup {
  const on = world.isStandalone ? "b1" : random.pick(actors.members()).name;
  const envoys = random.between(1, 6);
  for (let number = 1; number <= envoys; number++) actors.envoys.set(`till${number}.${on}.example.com`, on);
  return [at(25_000, { do: "enroll", on, envoys, hostname: `till{n}.${on}.example.com`, site })];
}

export const regionsTheme: Theme = (context) => {
  const { actors, random, world } = context;
  const used = regions.slice(0, actors.servers.length > 2 && random.percent(50) ? 3 : 2);
  const homes = actors.servers.map(({ name }, index) => ({ name, segment: used[index] ?? random.pick(used) }));
  const drawRate = (): number => random.pick(world.isLarge ? [20_000] : [200, 500, 2_000, 2_000, 8_000, 20_000]);
  const drawDelay = (): string => random.pick(["5ms", "40ms", "40ms..50ms", "100ms", "150ms", "300ms"]);
  const drawQueue = (): string => random.pick(["20ms", "100ms", "100ms", "300ms", "1s"]);
  const rates = [drawRate(), drawRate(), Math.max(500, drawRate())] as const;
  const hasSite = random.percent(50);
  const lineOf = (kbitPerS: number) => ({ delay: drawDelay(), bandwidth: `${kbitPerS}kbit/s`, queue: drawQueue() });
  const lines = [
    ...(used.length === 3 ? [{ between: used.slice(1), ...lineOf(rates[1]) }] : []),
    ...(hasSite ? [{ site, ...lineOf(rates[2]) }] : []),
  ];
  const contents = new Contents(
    context,
    Math.min(rates[0], used.length === 3 ? rates[1] : Infinity, hasSite ? rates[2] / 2 : Infinity),
  );

  const published = (now: GeneratorContext): EventGroup => {
    const on = world.isStandalone ? "b1" : random.pick(actors.members()).name;
    const says = `files at ${momentText(now.nowMs)}`;
    return [
      at(now.nowMs, {
        do: "publish",
        on,
        says,
        files: contents.next(now),
        ...(random.percent(25) && { staged: true }),
      }),
      ...(random.percent(50) ? [at(now.nowMs + 1_000, { do: "push", on })] : []),
    ];
  };
  /** The line of one region is out while a file crosses it. */
  const interrupted: EventGenerator = (now) => {
    const region = random.pick(used);
    const groups = [true, false].map((isIn) =>
      homes.flatMap((one) => ((one.segment === region) === isIn ? one.name : [])),
    );
    const cut = { ...now, nowMs: now.nowMs + random.between(500, 6_000) };
    const endMs = momentAfter(cut, 1_000, random.pick([8_000, 8_000, 45_000]));
    if (endMs <= cut.nowMs) return null;
    return [...published(now), at(cut.nowMs, { fault: "partition", groups, until: momentText(endMs) })];
  };
  /** A version is taken back while its files are under way. */
  const withdrawn: EventGenerator = (now) => {
    const on = actors.anchor.name;
    return [...published(now), at(now.nowMs + random.between(1_500, 8_000), { do: "roll-back-by", on, versions: 1 })];
  };
  /** Before the faults, or long after them, a transfer is judged in full. */
  const afterCalm: EventGenerator = (now) => {
    const nowMs = now.nowMs + 90_000 + 8 * world.tier1Ms + 3 * world.checkinMs;
    return random.pick([published, interrupted])({ ...now, nowMs, faultsEndMs: nowMs + 15_000 });
  };
  return {
    bolts: { each: Object.fromEntries(homes.map(({ name, segment }) => [name, { segment }])) },
    run: { network: { between: drawDelay(), bandwidth: `${rates[0]}kbit/s`, queue: drawQueue(), lines } },
    groups: [...(hasSite ? [siteMachines(context)] : []), published({ ...context, nowMs: context.nowMs - 15_000 })],
    events: [published, published, interrupted, interrupted, withdrawn],
    epilogues: [afterCalm],
  };
};
