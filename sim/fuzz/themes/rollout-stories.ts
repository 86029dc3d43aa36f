/**
 * Stories in which a rollout needs one of its rules. Each publishes a version whose first wave is one machine, the
 * "first", and has something happen to that machine or its bolt while the wave is open.
 */
import { parseDuration } from "../../../src/adapters/yaml/units.ts";
import {
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import { unpaired } from "../lasting-faults.ts";
import type { PlanInput, Publish, Versions } from "./rollout-versions.ts";

/** The cast and the clock of a story. Its moments are counted in check-in intervals from the publish. */
interface Stage extends GeneratorContext {
  readonly versions: Versions;
  readonly first: string;
  /** The bolt of the first machine. */
  readonly home: string;
  /** Another bolt; a story that asks for one does not fit a single server. */
  readonly other: () => string;
  /** A harmless version that changes all machines. */
  readonly publish: Publish & { readonly plan: PlanInput };
  /** A moment between two numbers of intervals. */
  readonly when: (least: number, most?: number) => number;
}

type Story = (stage: Stage) => readonly (readonly [atMs: number, event: EventInput])[];

/** The version, with a harm for the first machine alone. */
function harming(stage: Stage, does: "cuts-off" | "fails", intervals: number): Publish {
  const { versions, publish, first } = stage;
  const after = momentText(Math.round(intervals * versions.checkinMs));
  return { ...publish, harm: versions.harm(stage, { does, after, envoys: first }) };
}

/** The bolt that gave the version has to answer for a machine that it hands over. */
const handedOver: Story = (stage) => {
  const { random, first, home, other, when, publish } = stage;
  const move = { do: "reassign", on: home, envoy: first, from: home, to: other() } as const;
  const version = random.percent(60) ? harming(stage, random.pick(["cuts-off", "fails"]), 1.5) : publish;
  return [
    [when(0), version],
    [when(0, 1), random.percent(70) ? move : { do: "drain", on: home, bolt: home, rate: 50 }],
  ];
};

/** It also has to after a restart. */
const giverRestarted: Story = (stage) => [
  [stage.when(0), harming(stage, "cuts-off", stage.random.pick([0, 0.5]))],
  [stage.when(0, 2), { fault: "restart", bolt: stage.home }],
];

/** After a restore it cannot, and has to halt. */
const giverRestored: Story = (stage) => {
  const { random, home, when, nowMs } = stage;
  const { name: bolt } = random.pick(unpaired(stage).filter(({ name }) => name === home));
  const image = `before-${nowMs}`;
  return [
    [when(-1), { fault: "keep-image", bolt, as: image }],
    [when(0), harming(stage, "cuts-off", 0)],
    [when(0.5, 2), { fault: "old-image", bolt, image, notice: random.percent(75) }],
  ];
};

/** A machine of the first wave comes back when its bolt has passed that wave, and another bolt has not. */
const latecomer: Story = ({ actors, random, versions, first, home, publish, when }) => {
  const second = random.pick(versions.machines.filter((one) => actors.envoys.get(one) !== home));
  const waves = [{ match: [first, second], bake: momentText(4 * versions.checkinMs) }, ...publish.plan.waves.slice(1)];
  return [
    [when(-3.5), { fault: "agent-crash", envoys: first, until: momentText(when(1, 5)) }],
    [when(0), { ...publish, plan: { waves } }],
  ];
};

/** A bolt is away at the publish, and back while the first wave is open. */
const leftOut: Story = ({ random, versions, first, home, other, publish, when }) => {
  const waves = [{ match: [first, random.pick(versions.machines)] }, ...publish.plan.waves.slice(1)];
  return [
    [when(-3), { fault: "stop", bolt: home, until: momentText(when(0.5, 2)) }],
    [when(0), { ...publish, on: other(), plan: { waves } }],
  ];
};

/** The bolt that gave the version dies, and is declared dead or skipped. */
const giverLost: Story = (stage) => {
  const { random, world, home, other, publish, when } = stage;
  const diesMs = when(0.2, 2);
  const deadMs = diesMs + world.staleMs + 2_000;
  const on = other();
  const fence = world.shape === "pair" && home === "b1" ? ({ do: "promote", on: "b2" } as const) : null;
  return [
    [when(0), random.percent(60) ? harming(stage, "cuts-off", 0) : { ...publish, on: home }],
    [diesMs, { fault: "power-cut", bolt: home, until: momentText(deadMs + when(10, 15) - when(0)) }],
    [
      deadMs,
      random.percent(80)
        ? (fence ?? { do: "takeover", on, bolt: home })
        : { do: "rollout-skip", on, bolt: home, despite: "BOLT_CUT_OFF" },
    ],
  ];
};

/** A second version keeps for the first machine what an unfinished one has given it. */
const inherited: Story = (stage) => {
  const { random, versions, first, publish, when } = stage;
  const bad = harming(stage, random.pick(["cuts-off", "fails"]), random.pick([0, 1]));
  return [
    [when(0), bad],
    [when(0.5, 2), { ...versions.next(stage, (match) => match !== first), plan: publish.plan }],
  ];
};

/** A machine was failing before. The version harms it, or it goes on to a process that has not seen it fail. */
const failingBefore: Story = (stage) => {
  const { random, versions, first, home, other, publish, when } = stage;
  const failing = {
    fault: "resource-fails",
    envoys: first,
    resource: "package nginx",
    until: momentText(when(15)),
  } as const;
  // After a move nobody waits for this machine, so the others have to keep the rollout going.
  const plan = { ...publish.plan, bake: momentText(4 * versions.checkinMs) };
  if (random.percent(50))
    return [
      [when(-5.5), failing],
      [when(0), { ...harming(stage, random.pick(["cuts-off", "fails"]), 0), plan }],
    ];
  return [
    [when(-5.5), failing],
    [when(0), { ...publish, plan }],
    [
      when(0, 2),
      random.percent(30)
        ? { fault: "restart", bolt: home }
        : { do: "reassign", on: home, envoy: first, from: home, to: other() },
    ],
  ];
};

/** Enrolls a machine at another bolt. The pattern `both` matches it and the first machine. */
function withSecond({ first, home, other, when }: Stage) {
  const on = other();
  const both = first.replace(`.${home}.`, ".*.");
  const second = both.replace("*", on);
  return { on, both, second, enrolled: [when(-5.5), { do: "enroll", on, envoys: 1, hostname: second }] as const };
}

/** The first wave has a harmed machine at each of two bolts, and the plan tolerates one of them or both. */
const toleranceShared: Story = (stage) => {
  const { random, versions, publish, when } = stage;
  const { both, enrolled } = withSecond(stage);
  const plan = { waves: [{ match: [both] }, ...publish.plan.waves.slice(1)], tolerate: random.pick([1, "50%", 2]) };
  const harm = versions.harm(stage, { after: "0s", envoys: both });
  return [enrolled, [when(0), { ...publish, plan, harm }]];
};

/**
 * The plan tolerates one of two machines at two bolts. The first is silent for a while, or fails and moves, or loses its
 * bolt once it is silent. The second may fall silent at any time in its long bake.
 */
const toleranceUsedTwice: Story = (stage) => {
  const { random, world, versions, first, home, other, publish, when } = stage;
  const { on, both, second, enrolled } = withSecond(stage);
  const wave = { match: [both], bake: momentText(12 * versions.checkinMs) };
  const plan = { waves: [wave, ...publish.plan.waves.slice(1)], tolerate: 1 };
  if (random.percent(25))
    return [
      enrolled,
      [when(0), { ...harming(stage, "fails", 0), plan }],
      [when(2, 6), { do: "reassign", on: home, envoy: first, from: home, to: other() }],
    ];
  const diesMs = when(4, 5);
  const deadMs = diesMs + world.staleMs + 2_000;
  const isLost = world.shape !== "pair" && random.percent(30);
  const until = momentText(deadMs + when(12) - when(0));
  return [
    enrolled,
    [when(0), { ...publish, plan }],
    [when(0.5), { fault: "agent-crash", envoys: first, until: isLost ? until : momentText(when(4, 7)) }],
    [random.pick([when(0.5), when(5, 9)]), { fault: "agent-crash", envoys: second, until }],
    ...(isLost
      ? ([
          [diesMs, { fault: "power-cut", bolt: home, until }],
          [deadMs, { do: "takeover", on, bolt: home }],
        ] as const)
      : []),
  ];
};

/** A machine is switched off for a while during its bake, and an operator may halt the rollout meanwhile. */
const silentForAWhile: Story = ({ random, home, first, publish, when }) => [
  [when(0), publish],
  [when(0, 2), { fault: "agent-crash", envoys: first, until: momentText(when(6, 9)) }],
  [when(5.5), { do: random.percent(35) ? "rollout-halt" : "rollout-status", on: home }],
];

/** Whichever machine becomes the canary is off before it has had the version. */
const canaryGone: Story = ({ publish, when }) => [
  [when(0), { fault: "agent-crash", envoys: "*", until: momentText(when(4, 8)) }],
  [when(0), { ...publish, plan: { waves: [{ canaries: 1 }, "rest"] } }],
];

/** A bolt that is cut off is told to halt, while another one finishes. */
const haltBesideFinish: Story = (stage) => {
  const { actors, versions, first, other, when } = stage;
  const halter = other();
  const groups = [[halter], actors.servers.flatMap(({ name }) => (name === halter ? [] : name))];
  return [
    [when(-4), { ...stage.publish, now: true }],
    [when(0), { ...versions.next(stage, (match) => match === first), plan: { waves: ["rest"] } }],
    [when(2), { fault: "partition", groups, until: momentText(when(8, 10)) }],
    [when(2.2, 3), { do: "rollout-halt", on: halter }],
  ];
};

/** Two bolts publish at once, so their versions share a number. */
const rivals: Story = (stage) => {
  const { versions, home, other, publish, when } = stage;
  const plan: PlanInput = { waves: [{ match: ["none.*"] }, ...publish.plan.waves.slice(1)] };
  const slow = { fault: "delay", by: "500ms..2s", until: momentText(when(2)) } as const;
  return [
    [when(0), { ...publish, on: home }],
    [when(0), { ...versions.next(stage), on: other(), plan }],
    [when(0, 0.01), slow],
  ];
};

/** Only the first machine gets a version, since its bolt is cut off and then dies. Another is published. */
const versionLost: Story = (stage) => {
  const { world, versions, home, other, publish, when } = stage;
  const deadMs = when(3) + world.staleMs + 2_000;
  const on = other();
  const until = momentText(deadMs + when(12) - when(0));
  return [
    [when(-1), { fault: "isolate", bolts: home, until: momentText(when(3.1)) }],
    [when(0), { ...publish, on: home }],
    [when(3), { fault: "power-cut", bolt: home, until }],
    [deadMs, { do: "takeover", on, bolt: home }],
    [deadMs + when(0, 6) - when(0), { ...versions.next(stage), on, plan: publish.plan }],
  ];
};

/** The same, but the bolt comes back from a backup that lacks the version. */
const versionForgotten: Story = (stage) => {
  const { random, versions, home, publish, when, nowMs } = stage;
  const { name: bolt } = random.pick(unpaired(stage).filter(({ name }) => name === home));
  const image = `before-${nowMs}`;
  return [
    [when(-1), { fault: "keep-image", bolt, as: image }],
    [when(-1), { fault: "isolate", bolts: bolt, until: momentText(when(2.1)) }],
    [when(0), { ...publish, on: bolt, plan: { waves: ["rest"] } }],
    [when(2), { fault: "old-image", bolt, image, notice: random.percent(75) }],
    [when(7), { ...versions.next(stage), on: bolt, plan: publish.plan }],
  ];
};

/** A version is halted, and somebody publishes another change from a folder that still has the halted one. */
const publishedBesideHalt: Story = (stage) => {
  const { random, versions, first, home, publish, when } = stage;
  const isOrdered = random.percent(60);
  const halted = isOrdered ? publish : harming(stage, "fails", 0);
  const next = { ...versions.next(stage, (match) => match !== first), on: home, stacks: "checked" } as const;
  const staging = random.pick([{}, { plan: publish.plan }, { plan: publish.plan, now: true }]);
  return [
    [when(0), { ...halted, on: home }],
    [when(0.2, 1), { do: isOrdered ? "rollout-halt" : "rollout-status", on: home }],
    [when(2, 3), { ...next, ...staging }],
  ];
};

/** The next version begins with further machines, and changes the one that has halted the last. */
const widenedAfterHalt: Story = (stage) => {
  const { random, versions, when } = stage;
  const bad = harming(stage, "fails", 0);
  const plan: PlanInput = { waves: [random.pick([{ canaries: 2 }, { match: ["web*"] }]), "rest"] };
  return [
    [when(0), bad],
    [when(2, 3), { ...versions.next(stage), plan }],
  ];
};

/** Somebody publishes after a halt for silence, which the first machine cannot repeat if the next version changes it too. */
const publishedBesideSilence: Story = (stage) => {
  const { versions, first, home, publish, when } = stage;
  const bad = { ...harming(stage, "cuts-off", 0), on: home };
  const next = versions.next(stage, (match) => match === first);
  return [
    [when(0), bad],
    [when(5, 7), { ...next, on: home, stacks: "checked", plan: publish.plan }],
  ];
};

/** Somebody holds the harmed machine and repairs it by hand, and its bolt may restart. */
const repairedUnderHold: Story = (stage) => {
  const { random, first, home, when } = stage;
  return [
    [when(0), harming(stage, random.pick(["cuts-off", "cuts-off", "fails"]), 0)],
    [when(5), { do: "vigo-hold", envoys: first, for: "1h" }],
    [when(5.5), { do: "edit", envoys: first }],
    [when(8, 10), random.percent(30) ? { fault: "restart", bolt: home } : { do: "rollout-status", on: home }],
    [when(12), { do: "vigo-release", envoys: first }],
  ];
};

/** The first machine is the only canary. It is held before it has had the version, or in its bake, and then released. */
const canaryHeld: Story = (stage) => {
  const { random, versions, first, home, publish, when } = stage;
  const plan: PlanInput = { waves: [{ canaries: 1 }, "rest"] };
  const away = { fault: "agent-crash", envoys: first, until: momentText(when(1)) } as const;
  return [
    [when(-4), { ...publish, now: true }],
    ...(random.percent(60) ? [[when(0), away] as const] : []),
    [when(0), { ...versions.next(stage, (match) => match === first), plan }],
    [when(0.5), { do: "hold", on: home, envoy: first, for: "1h" }],
    [when(4, 6), { do: "release", on: home, envoy: first }],
  ];
};

/** A baking machine moves, and its new bolt dies and is skipped. */
const receiverLost: Story = ({ first, home, other, publish, when }) => {
  const bolt = other();
  return [
    [when(0), publish],
    [when(0.3, 1), { do: "reassign", on: home, envoy: first, from: home, to: bolt }],
    [when(2, 3), { fault: "power-cut", bolt, until: momentText(when(14, 18)) }],
    [when(6), { do: "rollout-skip", on: home, bolt, despite: "BOLT_CUT_OFF" }],
  ];
};

/** Nothing goes wrong, and the first wave bakes much longer or shorter than the others. */
const ownBake: Story = ({ random, versions, first, home, publish, when }) => {
  const long = { bake: momentText(7 * versions.checkinMs) };
  const [own, others] = random.percent(75) ? [long, {}] : [{ bake: momentText(2 * versions.checkinMs) }, long];
  return [
    [when(0), { ...publish, plan: { waves: [{ match: [first], ...own }, "rest"], ...others } }],
    [when(2, 4), { do: "rollout-status", on: home }],
  ];
};

const stories: readonly Story[] = [
  ownBake,
  ownBake,
  handedOver,
  handedOver,
  giverRestarted,
  giverRestored,
  latecomer,
  leftOut,
  giverLost,
  giverLost,
  inherited,
  failingBefore,
  failingBefore,
  toleranceShared,
  toleranceUsedTwice,
  silentForAWhile,
  canaryGone,
  haltBesideFinish,
  haltBesideFinish,
  rivals,
  versionLost,
  versionForgotten,
  publishedBesideHalt,
  publishedBesideSilence,
  widenedAfterHalt,
  widenedAfterHalt,
  repairedUnderHold,
  receiverLost,
  canaryHeld,
];

/**
 * One of the stories. It begins with repairs, and with a publish that ends whatever rollout there was. Its first machine
 * is new, so that no earlier event has moved or harmed it.
 */
export function rolloutStory(versions: Versions): EventGenerator {
  return (context): EventGroup => {
    const { actors, random, world, nowMs } = context;
    const home = random.pick(actors.members().filter(({ name }) => world.shape !== "pair" || name !== "b2")).name;
    const first = `first${nowMs}.${home}.example.com`;
    versions.addLine(first);
    const other = (): string => random.pick(actors.members().filter(({ name }) => name !== home)).name;
    const when = (least: number, most = least): number =>
      nowMs + random.between(Math.round((6 + least) * versions.checkinMs), Math.round((6 + most) * versions.checkinMs));
    const calm = versions.next(context);
    const middle = random.percent(50) ? [{ share: "50%" }] : [];
    const plan: PlanInput = { waves: [{ match: [first] }, ...middle, "rest"] };
    const publish = { ...versions.next(context), plan };
    const told = random.pick(stories)({ ...context, versions, first, home, other, publish, when });
    const endMs = Math.max(...told.map(([atMs, event]) => ("until" in event ? msOf(event.until) : atMs)));
    return [
      { atMs: nowMs - 3_000, event: { do: "repair", activate: true } },
      { atMs: nowMs, event: calm },
      { atMs: nowMs + 1_000, event: { do: "enroll", on: home, envoys: 1, hostname: first } },
      ...told.map(([atMs, event]) => ({ atMs, event })),
      { atMs: endMs + 8 * versions.checkinMs, event: { do: "rollout-status", on: actors.anchor.name } },
    ];
  };
}

function msOf(moment: string | undefined): number {
  return (parseDuration(moment ?? "0s") ?? 0) / 1_000;
}
