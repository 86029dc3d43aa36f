/** Generates the events of the topic `policy`: publications, edited machines, failing resources, compared answers. */
import { sampleIds, usualCrates } from "../scenario/sample-crates.ts";
import { choosyMoves } from "./choosy-moves.ts";
import { broughtBack, configEvents, restoredFolder, restoredSlowly } from "./config-events.ts";
import { type EventGroup, momentText, momentAfter, type EventGenerator } from "./event-group.ts";
import { lostVersion } from "./lost-version.ts";
import { missedPublishes } from "./missed-publishes.ts";
import { pushEvents } from "./push-events.ts";
import { ifItFits } from "./swarm.ts";
import type { Theme } from "./theme.ts";

const published: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "publish", on: random.pick(actors.members()).name, says: `at ${momentText(nowMs)}` } },
];

const rolledBack: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.members()).name;
  const version = random.between(1, 4);
  return [{ atMs: nowMs, event: { do: "rollback", on, version: `${version}`, push: version < 4 } }];
};

const edited: EventGenerator = ({ random, nowMs }) => [
  { atMs: nowMs, event: { do: "edit", envoys: "*", ...(random.percent(30) && { resource: "file /etc/scenario" }) } },
];

const pushed: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.members()).name;
  const whom = random.pick([{ envoys: "*" }, { envoys: "web1.*" }, { bolt: random.pick(actors.members()).name }]);
  return [{ atMs: nowMs, event: { do: "push", on, ...whom } }];
};

const broken: EventGenerator = (context): EventGroup | null => {
  const { nowMs } = context;
  const endMs = momentAfter(context, 10_000, 90_000);
  if (endMs <= nowMs) return null;
  const fault = { fault: "resource-fails", envoys: "*", until: momentText(endMs) } as const;
  if (context.random.percent(60)) return [{ atMs: nowMs, event: { ...fault, resource: "file /etc/scenario" } }];
  // A scenario file may name only resources that one of its versions has.
  const version = { says: `all crates at ${momentText(nowMs)}`, lines: [{ match: "*", crates: [...usualCrates] }] };
  return [
    { atMs: nowMs, event: { ...fault, resource: context.random.pick(sampleIds).replace("{{ port }}", "80") } },
    { atMs: nowMs, event: { do: "publish-crates", on: context.actors.anchor.name, ...version } },
  ];
};

const compared: EventGenerator = ({ actors, random, nowMs }) => {
  const source = random.pick(["local", "fanout"] as const);
  return [{ atMs: nowMs, event: { do: "compare-answers", on: random.pick(actors.members()).name, source } }];
};

const missed: EventGenerator = (context) => {
  const { actors, random, world } = context;
  if (world.shape === "pair") return missedPublishes(context, "b1", "b2", { do: "promote", on: "b2" }, 4_000);
  const publisher = random.pick(actors.members());
  const heir = random.pick(actors.others(publisher)).name;
  const takeover = { do: "takeover", on: heir, bolt: publisher.name } as const;
  return missedPublishes(context, publisher.name, heir, takeover, world.staleMs + 3_000);
};

/** Two bolts publish at once, and somebody ends the conflict with one of the two versions. */
const conflictSettled: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const one = random.pick(actors.members());
  const rivals = [one, random.pick(actors.others(one))].map(({ name }) => {
    return { do: "publish", on: name, says: `at ${momentText(nowMs)} on ${name}` } as const;
  });
  return [...rivals.map((event) => ({ atMs: nowMs, event })), { atMs: nowMs + 3_000, event: random.pick(rivals) }];
};

/** In some spanners one bolt accepts the policies of some others only. */
export const policyTheme: Theme = (context) => {
  const { actors, random, world } = context;
  const events = [
    published,
    rolledBack,
    edited,
    edited,
    pushed,
    pushed,
    broken,
    compared,
    missed,
    missed,
    conflictSettled,
    ...configEvents,
    ...pushEvents,
    // After a restore less can be known of any answer, so most runs have none.
    ...(random.percent(20) ? [restoredFolder, restoredSlowly, restoredSlowly] : []),
  ];
  // What a rollback has withdrawn, or a restore has lost, is known best before the faults begin.
  const opening = random.percent(65) ? random.pick([broughtBack, restoredFolder]) : null;
  const early = opening && ifItFits(() => opening({ ...context, nowMs: context.nowMs - 20_000 }));
  const groups = early === null ? [] : [early];
  const ending = lostVersion(({ nowMs }) => ({
    do: "publish",
    on: actors.anchor.name,
    says: `at ${momentText(nowMs)}`,
  }));
  if (world.shape !== "spanner" || !random.percent(15)) return { groups, events, epilogues: [missed], ending };
  const choosy = random.pick(actors.others(actors.anchor));
  const accept = actors.others(choosy).flatMap((one) => (one === actors.anchor || random.percent(30) ? one.name : []));
  groups.push(...choosyMoves(context, choosy.name, accept));
  return { bolts: { each: { [choosy.name]: { accept } } }, groups, events, ending };
};
