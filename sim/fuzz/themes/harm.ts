/** Versions that harm machines, and sites of machines that lose their links. */
import { survivedHarms } from "../../world/harms.ts";
import { drawRecipe, someMachines } from "../config-events.ts";
import { momentAfter, momentText, type EventGenerator, type EventGroup, type EventInput } from "../event-group.ts";
import type { Theme } from "../theme.ts";

const site = "branch";

/** A harmful version is often rolled back or mended, and somebody may visit its machines. */
const harmful: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const on = random.pick(actors.members()).name;
  const harm = {
    does: random.pick(survivedHarms),
    after: random.pick(["0s", "0s", "20s"]),
    envoys: someMachines(context),
  };
  const says = `bad at ${momentText(nowMs)}`;
  const publish: EventInput = random.percent(70)
    ? { do: "publish", on, says, harm }
    : { do: "publish-crates", on, ...drawRecipe(context), says, harm };
  const cures: readonly EventInput[] = [
    { do: "roll-back-by", on, versions: 1 },
    { do: "publish", on, says: `mended after ${momentText(nowMs)}` },
    { do: "edit", envoys: "*" },
  ];
  const some = cures.filter(() => random.percent(50));
  return [
    { atMs: nowMs, event: publish },
    ...some.map((event) => ({ atMs: momentAfter(context, 1_000, 90_000), event })),
  ];
};

const ofSite: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const until = momentText(momentAfter(context, 500, 90_000));
  const bolt = random.pick(actors.members()).name;
  const event = random.pick<EventInput>([
    { fault: "isolate", bolts: site, until },
    { fault: "partition", groups: [[site], [bolt]], until },
    { fault: "flapping", groups: [[site], [bolt]], every: "4s", until },
    { fault: "one-way", from: site, to: bolt, until },
    { fault: "one-way", from: bolt, to: site, until },
    { fault: "loss", from: site, share: "50%", until },
    { fault: "delay", to: site, by: "200ms..2s", until },
  ]);
  return [{ atMs: nowMs, event }];
};

export const harmTheme: Theme = ({ actors, random, nowMs }) => {
  const on = actors.anchor.name;
  const hostname = `shop{n}.${on}.example.com`;
  const first: EventGroup = [{ atMs: nowMs - 15_000, event: { do: "publish", on, says: "good" } }];
  const event = random.pick<EventInput>([
    { do: "enroll", on, hostname, envoys: random.between(1, 6), site },
    { do: "enroll-hosts", on, hostnames: [`till.${on}.example.com`, `printer.${on}.example.com`], site },
  ]);
  const enrolled: EventGroup = [{ atMs: nowMs - 20_000, event }];
  return { groups: [enrolled, first], events: [harmful, harmful, ofSite] };
};
