/**
 * The theme `guard` of random scenarios: rollouts with a short `guard`, whose versions cut machines off, make them
 * unhealthy, are aborted, or are harmless while bolts are down. Agents die in each phase of their guard, and one machine
 * may have been failing before.
 */
import { authorKeys } from "../../world/authors.ts";
import { someBolt } from "../config-events.ts";
import { momentText, type EventGroup, type EventInput, type GeneratorContext } from "../event-group.ts";
import type { Theme } from "../theme.ts";
import { Versions, type Publish } from "./rollout-versions.ts";

const checkinMs = 5_000;
/** About the time that an agent takes to ask all bolts in vain. */
const roundMs = 40_000;

interface Stage extends GeneratorContext {
  readonly versions: Versions;
  readonly guardMs: number;
  /** The next version, with a plan. */
  readonly staged: () => Publish;
}

/** The events of a story, with their moments counted from its publish. The last of them comes last. */
type Story = (stage: Stage) => readonly (readonly [atMs: number, event: EventInput, lastsMs?: number])[];

function nextVersion(context: GeneratorContext, versions: Versions): Publish {
  const version = versions.next(context);
  return { ...version, lines: version.lines.map((line) => ({ ...line, crates: ["web", "checks"] })) };
}

/** What an operator does about a halt. */
function answer(stage: Stage, atMs: number): ReturnType<Story> {
  const on = someBolt(stage);
  return stage.random.pick<ReturnType<Story>>([
    [[atMs, { do: "rollout-abort", on }]],
    [[atMs, stage.staged()]],
    [0, 6, 12].map((later) => [atMs + later * checkinMs, { do: "rollout-resume", on }]),
    [
      [atMs, { do: "rollout-resume", on }],
      [atMs + checkinMs, { do: "push", on, envoys: "web1.*" }],
    ],
  ]);
}

const cutOff: Story = (stage) => {
  const { random, versions, guardMs } = stage;
  const after = momentText(random.pick([0, 0, 1, 3]) * checkinMs);
  const version = { ...stage.staged(), harm: versions.harm(stage, { does: "cuts-off", after }) };
  return [[0, version], ...answer(stage, random.pick([guardMs, 2 * (guardMs + roundMs)]))];
};

const unhealthy: Story = (stage) => {
  const harm = { does: "fails", shows_in: "health site" } as const;
  return [[0, { ...stage.staged(), harm: stage.versions.harm(stage, harm) }], ...answer(stage, 8 * checkinMs)];
};

/** The version is harmless, and all bolts are down, or all but one. */
const outage: Story = (stage) => {
  const { random, actors, guardMs } = stage;
  const spared = random.percent(50) ? someBolt(stage) : null;
  const atMs = random.between(1, 4) * checkinMs;
  const lastsMs = random.between(guardMs, random.pick([3, 7]) * guardMs + roundMs);
  const fault = random.pick(["crash", "power-cut"] as const);
  const down = actors.members().filter(({ name }) => name !== spared);
  return [
    [0, stage.staged()],
    ...down.map(({ name }) => [atMs, { fault, bolt: name }, lastsMs] as const),
    [atMs + lastsMs + 4 * checkinMs, { do: "tend-rollout", on: someBolt(stage), halted: "resume" }],
  ];
};

const aborted: Story = (stage) => [
  [0, stage.staged()],
  ...(stage.random.percent(40) ? [[2 * checkinMs, stage.staged()] as const] : []),
  [stage.random.between(3, 6) * checkinMs, { do: "rollout-abort", on: someBolt(stage) }],
];

/** A story begins with a publish that ends whatever rollout there was. */
function story(context: GeneratorContext, versions: Versions): EventGroup {
  const { random, nowMs } = context;
  const guardMs = random.pick([5_000, 15_000, 30_000]);
  const first = random.pick([[], [{ canaries: 1 }], [{ match: ["web1.*"] }]]);
  const plan = { waves: [...first, "rest" as const], bake: random.pick(["10s", "1m"]), guard: momentText(guardMs) };
  const calm = nextVersion(context, versions);
  const staged = (): Publish => ({ ...nextVersion(context, versions), plan });
  const told = random.pick([cutOff, cutOff, unhealthy, outage, aborted])({ ...context, versions, guardMs, staged });
  const endMs = told.at(-1)?.[0] ?? 0;
  const deaths = Array.from({ length: random.pick([0, 0, 1, 3]) }, (): ReturnType<Story>[number] => {
    const envoys = random.pick(["*", "web1.*"]);
    const atWrite = { number: random.between(0, 6), moment: random.pick(["before", "after"] as const) };
    const atMs = random.between(0, endMs);
    if (random.percent(50)) return [atMs, { fault: "agent-restart", envoys }];
    return [atMs, { fault: "agent-crash-at-write", envoys, ...atWrite }, 3 * checkinMs];
  });
  const resource = random.pick(["health site", "health site", "health site", "package nginx"]);
  const failing = { fault: "resource-fails", envoys: "web1.b1.example.com", resource } as const;
  const sickBefore = random.percent(50) ? [[-3 * checkinMs, failing, 3 * checkinMs + endMs] as const] : [];
  const events = [...sickBefore, ...deaths, ...told].map(([afterMs, event, lastsMs]) => {
    const atMs = nowMs + 3 * checkinMs + afterMs;
    return { atMs, event: lastsMs === undefined ? event : { ...event, until: momentText(atMs + lastsMs) } };
  });
  return [{ atMs: nowMs, event: calm }, ...events];
}

export const guardTheme: Theme = (context) => {
  const { actors, random, world, nowMs } = context;
  if (world.isLarge) return { events: [] };
  const versions = new Versions(context, checkinMs);
  const on = actors.anchor.name;
  const authors: EventGroup = [
    { atMs: nowMs - 23_000, event: { do: "set-authors", on, keys: [...authorKeys], need: 2 } },
  ];
  const opening = [{ atMs: nowMs - 24_000, event: { ...nextVersion(context, versions), on } }];
  return {
    bolts: { checkin: momentText(checkinMs) },
    groups: [opening, ...(random.percent(15) ? [authors] : []), story(context, versions)],
    events: [(now) => [{ atMs: now.nowMs, event: { do: "rollout-status", on: someBolt(now) } }]],
    epilogues: [(later) => story(later, versions)],
  };
};
