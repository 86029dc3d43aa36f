/** The theme `reads` of random scenarios: questions with all their options, and things that are worth asking about. */
import { drifts, statuses } from "../../../src/core/fleet-model/run-codec.ts";
import { roles } from "../../../src/core/protocol/access.ts";
import { envoySorts } from "../../../src/core/protocol/envoys.ts";
import { alsoFound } from "../../promises/reads/kept-journals.ts";
import { tamperings } from "../../scenario/journal-tampering.ts";
import { resourceIds } from "../../scenario/publish.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";
import { lostWithMachines } from "./lost-bolt.ts";
import { askByFacts, changingFacts, factsOfAbsentBolt } from "./reads-facts.ts";
import { forgedLongAgo, outdatedCopy, partlyAdopted, readStories } from "./reads-stories.ts";

type Question = (context: GeneratorContext) => EventInput;

/** The fields, with a chance of `times` in a hundred. */
function maybe<const Fields extends object>(
  { random }: GeneratorContext,
  times: number,
  fields: Fields,
): Fields | object {
  return random.percent(times) ? fields : {};
}

function anyBolt({ actors, random }: GeneratorContext): string {
  return random.pick(random.percent(90) ? actors.members() : actors.servers).name;
}

function anyHostname({ actors, random }: GeneratorContext): string {
  return (random.percent(95) ? random.pickAny([...actors.envoys.keys()]) : undefined) ?? "nobody.example.com";
}

function anyMoment({ random, nowMs }: GeneratorContext): string {
  return momentText(random.between(0, nowMs));
}

function whom(context: GeneratorContext): { on: string } {
  return {
    on: anyBolt(context),
    ...maybe(context, 15, { of: context.random.percent(90) ? anyBolt(context) : "nobody" }),
  };
}

function filters(context: GeneratorContext): object {
  const { random } = context;
  const hostname = random.pick([
    `*.${anyBolt(context)}.example.com`,
    "web*",
    "*1*",
    "web?.*",
    anyHostname(context),
    "no pattern",
  ]);
  return {
    ...maybe(context, 20, { hostname }),
    ...maybe(context, 20, { status: random.pick(statuses) }),
    ...maybe(context, 10, { drift: random.pick(drifts) }),
    ...maybe(context, 15, { reachability: random.pick(["online", "offline"]) }),
    ...maybe(context, 8, { misplaced: random.percent(50) }),
    ...maybe(context, 10, { policy: random.between(0, 3) }),
    ...maybe(context, 12, {
      vector: random.percent(85) ? "earlier" : random.pick(["no vector", "0123456789abcdef:1.1"]),
    }),
  };
}

function sources(context: GeneratorContext): object {
  const { random } = context;
  return {
    ...maybe(context, 70, { source: random.pick(["local", "fanout", "fanout"]) }),
    ...maybe(context, 15, { max_age: random.pick(["0s", "3s", "1m"]) }),
    ...maybe(context, 15, { fresh: true }),
  };
}

function paging(context: GeneratorContext, limits: readonly number[]): object {
  const { random } = context;
  return {
    limit: random.pick(limits),
    pages: 12,
    ...maybe(context, 40, { via: [anyBolt(context), anyBolt(context)] }),
    ...maybe(context, 20, { gap: random.pick(["100ms", "2s"]) }),
    ...maybe(context, 6, { cursor: random.pick(["earlier", "earlier", "no cursor", "01ff"]) }),
  };
}

function times(context: GeneratorContext): object {
  return {
    ...maybe(context, 20, { since: anyMoment(context) }),
    ...maybe(context, 20, { before: anyMoment(context) }),
  };
}

function machine(context: GeneratorContext): { machine: string } {
  return { machine: anyHostname(context), ...maybe(context, 30, { digits: context.random.pick([4, 10, 64]) }) };
}

const envoys: Question = (context) => ({
  do: "read-envoys",
  ...whom(context),
  ...filters(context),
  ...maybe(context, 70, { sort: context.random.pick(envoySorts) }),
  ...maybe(context, 40, { descending: true }),
  ...(context.random.percent(25)
    ? { offset: context.random.between(0, context.actors.envoys.size + 1), ...maybe(context, 10, { source: "fanout" }) }
    : sources(context)),
  ...paging(context, [1, 2, 3, 5, 40]),
});

const counts: Question = (context) => ({ do: "count-envoys", ...whom(context), ...filters(context) });

const envoy: Question = (context) => ({
  do: "show-envoy",
  on: anyBolt(context),
  ...machine(context),
  ...sources(context),
});

const runs: Question = (context) => ({
  do: "read-runs",
  ...whom(context),
  ...maybe(context, 40, machine(context)),
  ...maybe(context, 10, { number: context.random.between(1, 4) }),
  ...maybe(context, 25, { status: context.random.pick(statuses) }),
  ...times(context),
  ...paging(context, [2, 5, 20, 500]),
});

const run: Question = (context) => ({
  do: "show-run",
  on: anyBolt(context),
  ...machine(context),
  ...maybe(context, 50, { number: context.random.between(1, 6) }),
});

const failures: Question = (context) => ({ do: "read-failures", on: anyBolt(context) });

const entries: Question = (context) => ({
  do: "read-journal",
  ...whom(context),
  ...maybe(context, 30, { kind: context.random.pick(["order", "event"]) }),
  ...maybe(context, 15, { actor: context.random.pick(["operator", "some-viewer"]) }),
  ...maybe(context, 30, { verb: context.random.pick(["token-create", "reassign", ...Object.keys(alsoFound)]) }),
  ...maybe(context, 15, { result: context.random.pick(["done", "partial", "FORBIDDEN"]) }),
  ...maybe(context, 50, context.random.percent(70) ? { forward: true } : { follow: true }),
  ...times(context),
  ...paging(context, [3, 10, 40, 200]),
});

const verdicts: Question = (context) => ({
  do: "verify-journals",
  ...whom(context),
  ...maybe(context, 20, { since: anyMoment(context) }),
});

const byFacts: Question = (context) => askByFacts(context, anyBolt(context));

const questions = [byFacts, envoys, envoys, envoys, counts, envoy, runs, run, failures, entries, verdicts];

/** A few questions at moments of their own, so that they meet whatever else goes on. */
function asking(context: GeneratorContext, among: readonly Question[], withinMs: number): EventGroup {
  return Array.from({ length: context.random.between(1, 3) }, () => ({
    atMs: momentAfter(context, 0, withinMs),
    event: context.random.pick(among)(context),
  }));
}

const asked: EventGenerator = (context) => asking(context, questions, context.random.pick([0, 2_000, 30_000]));

function someMachines(context: GeneratorContext): string {
  return (context.random.percent(50) ? context.random.pickAny([...context.actors.envoys.keys()]) : undefined) ?? "*";
}

/** Resources fail on some machines, and somebody asks soon after. */
const failing: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const endMs = momentAfter(context, 20_000, 120_000);
  if (endMs <= nowMs || context.actors.envoys.size === 0) return null;
  const fault = { fault: "resource-fails", envoys: someMachines(context), until: momentText(endMs) } as const;
  const resources = random.percent(30) ? resourceIds : [random.pick(resourceIds)];
  return [
    ...resources.map((resource) => ({ atMs: nowMs, event: { ...fault, resource } })),
    ...asking(context, [failures, failures, envoys, counts, run], 25_000),
  ];
};

/** A resource fails on one new machine, and later on another as well. */
const failureSpreads: EventGenerator = (context) => {
  const { actors, random, world, nowMs } = context;
  const stepMs = 2 * world.checkinMs;
  const until = momentText(nowMs + 4 * stepMs + 25_000);
  const begun = [0, 1].flatMap((number) => {
    const on = random.pick(actors.members()).name;
    const hostname = `ailing${number}.${on}.example.com`;
    const fault = { fault: "resource-fails", envoys: hostname, resource: "file /etc/scenario", until } as const;
    return [
      { atMs: nowMs, event: { do: "enroll", on, hostname } as const },
      { atMs: nowMs + (number + 1) * stepMs, event: fault },
    ];
  });
  const askedMs = nowMs + 3 * stepMs;
  return [...begun, ...asking({ ...context, nowMs: askedMs, faultsEndMs: askedMs + 25_000 }, [failures], 25_000)];
};

/** Somebody edits machines again and again, so that they diverge. */
const drifting: EventGenerator = (context) => {
  if (context.actors.envoys.size === 0) return null;
  const event = { do: "edit", envoys: someMachines(context) } as const;
  const { nowMs, faultsEndMs, world } = context;
  const moments = Array.from(
    { length: context.random.between(3, 8) },
    (_, at) => nowMs + Math.floor(0.6 * world.checkinMs) * at,
  );
  const edits = moments.filter((atMs) => atMs <= faultsEndMs).map((atMs) => ({ atMs, event }));
  return [
    ...edits,
    ...asking({ ...context, nowMs: edits.at(-1)?.atMs ?? nowMs }, [envoys, envoys, counts, envoy], world.checkinMs),
  ];
};

/** Machines are switched off for long enough to count as offline. */
const switchedOff: EventGenerator = (context) => {
  const { nowMs } = context;
  const endMs = momentAfter(context, 60_000, 150_000);
  if (endMs <= nowMs || context.actors.envoys.size === 0) return null;
  const event = { fault: "agent-crash", envoys: someMachines(context), until: momentText(endMs) } as const;
  return [
    { atMs: nowMs, event },
    ...asking({ ...context, nowMs: Math.max(nowMs, endMs - 10_000) }, [envoys, counts], 5_000),
  ];
};

/** Agents die in the run that a push has begun, and then hear nothing of their bolt for a while. */
const cutShort: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const endMs = momentAfter(context, 10_000, 60_000);
  if (endMs <= nowMs + 1_000 || actors.envoys.size === 0) return null;
  const diesMs = nowMs + random.between(200, 1_000);
  return [
    { atMs: nowMs, event: { do: "edit", envoys: "*" } },
    { atMs: nowMs, event: { do: "push", on: random.pick(actors.members()).name, envoys: "*" } },
    { atMs: diesMs, event: { fault: "lost-answer", envoys: "*", says: "same", until: momentText(endMs) } },
    { atMs: diesMs, event: { fault: "agent-restart", envoys: someMachines(context) } },
  ];
};

/** A clock is ahead by more than runs are kept, while runs come in. */
const clockAhead: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const endMs = momentAfter(context, 15_000, 30_000);
  if (endMs <= nowMs || actors.envoys.size === 0) return null;
  const { name: bolt } = random.pick(actors.members());
  return [
    { atMs: nowMs, event: { fault: "clock-jump", bolt, by: "40d" } },
    { atMs: nowMs, event: { do: "edit", envoys: "*" } },
    { atMs: endMs, event: { fault: "clock-jump", bolt, by: "-40d" } },
  ];
};

const orderedAs: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const on = random.pick(actors.members());
  const bolt = random.pickAny(actors.others(on))?.name;
  const role = random.pick(roles);
  if (bolt === undefined || random.percent(25))
    return [{ atMs: nowMs, event: { do: "sign-in", on: on.name, role, times: random.pick([1, 25, 25, 210]) } }];
  const order = random.pick(["activate", "resume", "push", "return"] as const);
  return [{ atMs: nowMs, event: { do: "order-as", on: on.name, bolt, role, order } }];
};

/** A forger stops the server first, so that it goes on from the forged head. */
const tampered: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const server = random.pickAny(actors.idle(nowMs));
  const endMs = nowMs + 1_000;
  if (server === undefined || endMs > faultsEndMs) return null;
  server.busyUntilMs = endMs;
  const how = random.pick([...tamperings, "forge"] as const);
  const stop = { atMs: nowMs, event: { fault: "crash", bolt: server.name, until: momentText(endMs) } } as const;
  return [
    ...(how === "forge" ? [stop] : []),
    { atMs: nowMs, event: { do: "tamper-journal", bolt: server.name, how, entry: random.between(0, 50) } },
    ...asking(context, [verdicts, verdicts, entries], 20_000),
  ];
};

export const readsTheme: Theme = (context) => {
  const { actors, random, nowMs, faultsEndMs } = context;
  const published = [
    { atMs: nowMs - 10_000, event: { do: "publish", on: actors.anchor.name, says: "to be read" } },
  ] as const;
  const spread = Array.from({ length: 4 }, () =>
    asking({ ...context, nowMs: random.between(nowMs, faultsEndMs) }, questions, 0),
  );
  // These stories are long, or need servers without other faults, so they come first.
  const opening =
    actors.members().length > 1 && random.percent(60)
      ? random.pick([
          lostWithMachines,
          lostWithMachines,
          partlyAdopted,
          partlyAdopted,
          outdatedCopy,
          outdatedCopy,
          forgedLongAgo,
        ])(context)
      : null;
  return {
    groups: [...(random.percent(85) ? [published] : []), ...(opening === null ? [] : [opening]), ...spread],
    events: [
      asked,
      asked,
      asked,
      asked,
      failing,
      failing,
      drifting,
      orderedAs,
      orderedAs,
      switchedOff,
      cutShort,
      changingFacts,
      changingFacts,
      factsOfAbsentBolt,
      ...readStories,
      ...(random.percent(40) ? [tampered] : []),
      ...(random.percent(10) ? [clockAhead] : []),
    ],
    epilogues: [failureSpreads],
  };
};
