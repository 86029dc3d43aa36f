/** Generates varied policies, and the events that publish them, try them on machines, and ask about them. */
import { usualCrates, sampleIds, type Recipe } from "../scenario/sample-crates.ts";
import {
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "./event-group.ts";
import { unpaired } from "./lasting-faults.ts";

type RecipeInput = Omit<Recipe, "lines" | "without"> & {
  lines: { match: string; crates: (typeof usualCrates)[number][]; port?: number }[];
  without: string[];
};

export function someBolt({ actors, random }: GeneratorContext): string {
  return random.pick(actors.members()).name;
}

/** One machine that enrolls at the beginning, or all. */
export function someMachines({ actors, random }: GeneratorContext): string {
  return random.percent(30) ? "*" : random.pick([...actors.envoys.keys()]);
}

export function drawRecipe(context: GeneratorContext): RecipeInput {
  const { actors, random, nowMs } = context;
  const narrow = [
    "web1.*",
    "web2.*",
    "db*",
    `*.${someBolt(context)}.example.com`,
    ...[...actors.envoys.keys()].slice(0, 2),
  ];
  const patterns = new Set(Array.from({ length: random.between(0, 3) }, () => random.pick(narrow)));
  const share = random.pick([15, 40, 70]);
  const lines = [...patterns, ...(random.percent(85) ? ["*"] : [])].map((match) => {
    const crates = usualCrates.filter(() => random.percent(share));
    if (random.percent(30)) crates.reverse();
    return { match, crates, ...(random.percent(40) && { port: random.between(81, 83) }) };
  });
  const without = Array.from({ length: random.pick([0, 0, 1, 3]) }, () => random.pick(sampleIds));
  return { says: `at ${momentText(nowMs)}`, lines, without, edition: random.between(0, 5) };
}

function publishing(context: GeneratorContext): Extract<EventInput, { do: "publish-crates" }> {
  return { do: "publish-crates", on: someBolt(context), ...drawRecipe(context) };
}

/** The events one after another, a moment or a few seconds apart. */
export function inTurn({ random, nowMs }: GeneratorContext, ...events: EventInput[]): TimedEvent[] {
  const gapMs = random.pick([3, 200, 1_500, 4_000]);
  return events.map((event, at) => ({ atMs: nowMs + at * gapMs, event }));
}

export const publishedCrates: EventGenerator = (context) => {
  const { random } = context;
  return inTurn(context, {
    ...publishing(context),
    ...(random.percent(35) && { stacks: "checked" }),
    ...(random.percent(25) && { confirm: random.pick(["0s", "300ms", "8s"]) }),
  });
};

/** One crate changes a little, in the same lines. */
const editedCrates: EventGenerator = (context) => {
  const first = publishing(context);
  const without = [context.random.pick(sampleIds)];
  return inTurn(context, first, {
    ...first,
    says: `${first.says} again`,
    without,
    edition: context.random.between(0, 5),
  });
};

const flawed: EventGenerator = (context) => {
  const flaws = ["unknown-crate", "no-pattern", "path-outside", "crate-twice", "files-missing"] as const;
  return inTurn(context, { ...publishing(context), flaw: context.random.pick(flaws) });
};

export const rolledBackBy: EventGenerator = (context) => {
  const { random } = context;
  const options = { versions: random.pick([0, 1, 1, 1, 2, 3, 6]), row: random.percent(30), push: random.percent(75) };
  return inTurn(context, { do: "roll-back-by", on: someBolt(context), ...options });
};

/** A version is rolled back, others may follow, and a folder that still has it is published, as it is or edited. */
export const broughtBack: EventGenerator = (context) => {
  const { random } = context;
  const good = publishing(context);
  const bad = { ...good, says: `${good.says} bad`, edition: random.between(0, 5) };
  const mended = { ...random.pick([good, bad]), says: `${good.says} mended` };
  const again = random.pick([bad, bad, mended, { ...bad, edition: 6 }]);
  const back = { do: "roll-back-by", on: random.pick([good.on, someBolt(context)]), versions: 1 } as const;
  const later = { ...good, says: `${good.says} later` };
  const between = random.pick([[], [later], [later], [later, back]]);
  const withdrawal = random.percent(50)
    ? [
        { ...good, says: `${good.says} worse` },
        { ...back, versions: 2 },
      ]
    : [back];
  return inTurn(context, good, bad, ...withdrawal, ...between, { ...again, stacks: "checked" });
};

/** A bolt is restored to before its last versions, gets them from its peers, and publishes the folder of its backup. */
export const restoredFolder: EventGenerator = (context) => {
  const { random, nowMs, faultsEndMs } = context;
  const { name: bolt } = random.pick(unpaired(context));
  const image = `folder-${bolt}-${nowMs}`;
  const old = { ...publishing(context), on: bolt, stacks: "forced" } as const;
  const edited = { ...old, says: `${old.says} edited`, stacks: "checked" } as const;
  const events: EventInput[] = [
    old,
    { fault: "keep-image", bolt, as: image },
    ...random
      .pick([["lost"], ["lost"], ["lost"], ["lost", "gone"]])
      .map((word) => ({ ...old, says: `${old.says} ${word}` })),
    { fault: "old-image", bolt, image, notice: random.percent(75) },
    { do: "ask-config", on: bolt, what: "status" },
    edited,
    ...(random.percent(40) ? [{ do: "pull", on: bolt } as const, edited] : []),
  ];
  const timed = events.map((event, at) => ({ atMs: nowMs + 1_500 * at, event }));
  return timed.every(({ atMs }) => atMs < faultsEndMs) ? timed : null;
};

/** A restored bolt soon knows of the version that its machines have, but its slow disk takes long to store that. */
export const restoredSlowly: EventGenerator = (context) => {
  const { random, nowMs, faultsEndMs } = context;
  const server = random.pick(unpaired(context));
  const { name: bolt } = server;
  const backMs = nowMs + 5_000;
  const endMs = backMs + random.between(10_000, 20_000);
  if (endMs > faultsEndMs) return null;
  server.busyUntilMs = endMs;
  const image = `slow-${bolt}-${nowMs}`;
  const lines: RecipeInput["lines"] = [{ match: "*", crates: ["assets"] }];
  const later = { ...publishing(context), says: `after ${image}`, lines, edition: random.between(7, 50) };
  return [
    { atMs: nowMs, event: publishing(context) },
    { atMs: nowMs + 1_000, event: { fault: "keep-image", bolt, as: image } },
    { atMs: nowMs + 1_100, event: later },
    { atMs: nowMs + 2_000, event: { do: "push", on: bolt, bolt } },
    { atMs: backMs, event: { fault: "old-image", bolt, image, notice: random.percent(75) } },
    { atMs: backMs, event: { fault: "disk-slow", bolt, by: random.pick(["500ms", "1s"]), until: momentText(endMs) } },
  ];
};

const pulled: EventGenerator = (context) => {
  const { random } = context;
  const next = { ...publishing(context), stacks: "checked" } as const;
  const options = {
    takes: random.pick(["0s", "0s", "3s"]),
    ...(random.percent(20) && { version: random.between(1, 3) }),
  };
  return inTurn(context, { do: "pull", on: next.on, ...options }, next);
};

/** More versions than a bolt keeps. */
const flooded: EventGenerator = (context) => {
  const { random, nowMs } = context;
  if (!random.percent(20)) return null;
  const on = someBolt(context);
  const many = Array.from({ length: 22 }, (_, at): TimedEvent => {
    return { atMs: nowMs + 40 * at, event: { do: "publish", on, says: `at ${momentText(nowMs + 40 * at)}` } };
  });
  const versions = random.between(18, 21);
  return [...many, { atMs: nowMs + 4_000, event: { do: "roll-back-by", on: someBolt(context), versions } }];
};

/** A machine is moved while the new version is on its way to the target. */
const movedAtOnce: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const [envoy, from] = random.pick([...actors.envoys]);
  const to = random.pick(actors.members().filter(({ name }) => name !== from)).name;
  const until = momentText(Math.min(nowMs + 3_000, context.faultsEndMs + 1));
  return [
    { atMs: nowMs, event: { fault: "disk-slow", bolt: to, by: "100ms", until } },
    {
      atMs: nowMs,
      event: {
        ...publishing(context),
        on: from,
        lines: [{ match: "*", crates: ["assets"] }],
        edition: random.between(7, 50),
      },
    },
    { atMs: nowMs + random.between(10, 150), event: { do: "reassign", on: from, envoy, from, to } },
  ];
};

const triedOnMachine: EventGenerator = (context) => {
  const recipe = { ...drawRecipe(context), ...(context.random.percent(25) && { lines: [] }) };
  return inTurn(context, { do: "try-policy", on: someBolt(context), envoys: someMachines(context), ...recipe });
};

export const triedVersion: EventGenerator = (context) => {
  const version = context.random.percent(70) && { version: context.random.between(1, 6) };
  return inTurn(context, { do: "try-version", envoys: someMachines(context), ...version });
};

export const asked: EventGenerator = (context) => {
  const { random } = context;
  const question = (): EventInput => {
    const what = random.pick(["status", "history", "diff", "diff", "export", "authors"] as const);
    const version = random.pick([1, 2, 2, 3, 4, 5, 8, "v2", "nonsense"]);
    return {
      do: "ask-config",
      on: someBolt(context),
      what,
      ...((what === "diff" || what === "export") && { version }),
    };
  };
  return inTurn(context, question(), question());
};

/** Some machines get a file, and all ask for it. */
const askedFile: EventGenerator = (context) => {
  const edition = context.random.between(0, 50);
  const lines: RecipeInput["lines"] = [{ match: "web2.*", crates: ["assets"] }];
  const given = { ...publishing(context), lines, edition };
  return inTurn(context, given, { do: "ask-file", on: given.on, envoys: "*", edition });
};

const lostFiles: EventGenerator = (context) =>
  context.random.percent(40) ? inTurn(context, { do: "lose-files", bolt: someBolt(context) }) : null;

const pushedNames: EventGenerator = (context) => {
  const { actors, random } = context;
  const names = [...[...actors.envoys.keys()].slice(0, 20).filter(() => random.percent(40)), "nobody.example.com"];
  return inTurn(context, { do: "push-names", on: someBolt(context), names: random.percent(5) ? [] : names });
};

export const configEvents: readonly EventGenerator[] = [
  publishedCrates,
  publishedCrates,
  editedCrates,
  flawed,
  rolledBackBy,
  broughtBack,
  pulled,
  flooded,
  movedAtOnce,
  triedOnMachine,
  triedVersion,
  asked,
  asked,
  askedFile,
  lostFiles,
  pushedNames,
];
