/** Generates the events of the topic `policy`: publications, edited machines, failing resources, compared answers. */
import { momentText, momentAfter, type EventGenerator } from "./event-group.ts";
import { missedPublishes } from "./missed-publishes.ts";
import type { Theme } from "./theme.ts";

const published: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "publish", on: random.pick(actors.members()).name, says: `at ${momentText(nowMs)}` } },
];

const rolledBack: EventGenerator = ({ actors, random, nowMs }) => {
  const on = random.pick(actors.members()).name;
  const version = random.between(1, 4);
  return [{ atMs: nowMs, event: { do: "rollback", on, version: `${version}`, push: version < 4 } }];
};

const edited: EventGenerator = ({ nowMs }) => [{ atMs: nowMs, event: { do: "edit", envoys: "*" } }];

const pushed: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "push", on: random.pick(actors.members()).name, envoys: "*" } },
];

const broken: EventGenerator = (context) => {
  const { nowMs } = context;
  const endMs = momentAfter(context, 10_000, 90_000);
  if (endMs <= nowMs) return null;
  const resource = "file /etc/scenario";
  return [{ atMs: nowMs, event: { fault: "resource-fails", envoys: "*", resource, until: momentText(endMs) } }];
};

const compared: EventGenerator = ({ actors, random, nowMs }) => {
  const source = random.pick(["local", "fanout"] as const);
  return [{ atMs: nowMs, event: { do: "compare-answers", on: random.pick(actors.members()).name, source } }];
};

const missed: EventGenerator = (context) => {
  const { actors, random } = context;
  const publisher = random.pick(actors.members());
  const heir = random.pickAny(actors.others(publisher))?.name;
  if (heir === undefined) return null;
  return missedPublishes(context, publisher.name, heir, { do: "takeover", on: heir, bolt: publisher.name }, 18_000);
};

export const policyTheme: Theme = () => ({
  events: [published, published, rolledBack, edited, pushed, broken, compared, missed],
});
