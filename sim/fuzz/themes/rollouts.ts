/** The theme `rollouts` of random scenarios: plans of every shape, harmless and harmful versions, and their orders. */
import { authorKeys } from "../../world/authors.ts";
import { asked, inTurn, rolledBackBy, someBolt, triedVersion } from "../config-events.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import { lostVersion } from "../lost-version.ts";
import { ifItFits } from "../swarm.ts";
import type { Theme } from "../theme.ts";
import type { BoltSettings } from "../world-plan.ts";
import { rolloutStory } from "./rollout-stories.ts";
import { Versions, type Publish } from "./rollout-versions.ts";
import { flapping, sharedFailure, sharedOutage } from "./rollout-noise.ts";

function staged(context: GeneratorContext, versions: Versions, harmPercent: number): Publish {
  const { random } = context;
  const share = random.pick([40, 100]);
  return {
    ...versions.next(context, () => random.percent(share)),
    ...(random.percent(15) ? { staged: true } : { plan: versions.plan(context) }),
    ...(random.percent(harmPercent) && { harm: versions.harm(context) }),
    ...(random.percent(15) && { confirm: "300ms" }),
  };
}

const ordered: EventGenerator = (context) => {
  const { random } = context;
  const on = someBolt(context);
  const orders = random.pick<EventInput[]>([
    [{ do: "rollout-halt", on }],
    [
      { do: "rollout-halt", on },
      { do: "rollout-resume", on: someBolt(context) },
    ],
    [{ do: "rollout-resume", on }],
    [{ do: "rollout-abort", on }],
    [{ do: "rollout-skip", on, bolt: someBolt(context) }],
    [{ do: "tend-rollout", on }],
    [{ do: "tend-rollout", on }],
  ]);
  return inTurn(context, ...orders, { do: "rollout-status", on: someBolt(context) });
};

const read: EventGenerator = (context) => inTurn(context, { do: "rollout-status", on: someBolt(context) });

/** A machine is off or failing, for a moment or until all faults end. */
function unwell(versions: Versions): EventGenerator {
  return (context) => {
    const { random, nowMs } = context;
    const endMs = momentAfter(context, 1_000, random.pick([30_000, 600_000]));
    const whom = { envoys: random.pick(versions.machines), until: momentText(endMs) };
    const failing = { fault: "resource-fails", resource: "package nginx", ...whom } as const;
    return endMs <= nowMs
      ? null
      : [{ atMs: nowMs, event: random.percent(50) ? failing : { fault: "agent-crash", ...whom } }];
  };
}

/** Noise for the rollout that begins now. The name of a new machine fits a pattern that plans give to an early wave. */
function noiseDuring(context: GeneratorContext, { checkinMs, machines }: Versions): EventGroup {
  const { random, actors, nowMs, faultsEndMs } = context;
  const underway = { random, checkinMs, machines, beginMs: nowMs, endMs: faultsEndMs };
  const on = actors.anchor.name;
  const arrival = (): EventGroup => [
    {
      atMs: momentAfter(context, 0, 4 * checkinMs),
      event: { do: "enroll", on, envoys: 2, hostname: `web{n}.at${nowMs}.${on}.example.com` },
    },
  ];
  return random.percent(50) ? random.pick([sharedFailure, sharedOutage, flapping, arrival])(underway) : [];
}

/** When the faults are over, an operator comes back to the status for as long as some waves take. */
function tended({ actors, random, faultsEndMs }: GeneratorContext, checkinMs: number): EventGroup {
  const event = {
    do: "tend-rollout",
    on: actors.anchor.name,
    halted: random.percent(70) ? "resume" : "abort",
  } as const;
  return [1, 2, 3].map((round) => ({ atMs: faultsEndMs + 5 * round * checkinMs, event }));
}

/** In some spanners one bolt accepts the policies of the anchor only. */
function choosiness({ actors, random, world }: GeneratorContext): BoltSettings {
  if (world.shape !== "spanner" || !random.percent(12)) return {};
  return { each: { [random.pick(actors.others(actors.anchor)).name]: { accept: [actors.anchor.name] } } };
}

export const rolloutsTheme: Theme = (context) => {
  const { actors, random, world, nowMs } = context;
  const checkinMs = world.isLarge ? world.checkinMs : random.pick([5_000, 8_000]);
  const versions = new Versions(context, checkinMs);
  const harmPercent = random.pick([0, 60, 60]);
  const on = actors.anchor.name;
  const at = (atMs: number, event: EventInput): EventGroup => [{ atMs, event }];
  const story = rolloutStory(versions);
  const early = { ...context, nowMs: nowMs - 24_000 };
  const published: EventGenerator = (now) => [
    ...at(now.nowMs, staged(now, versions, harmPercent)),
    ...noiseDuring(now, versions),
  ];
  const immediate: EventGenerator = (now) =>
    at(now.nowMs, random.percent(50) ? versions.next(now) : { ...staged(now, versions, 0), now: true });
  const groups = [
    random.percent(92) ? at(early.nowMs, { ...versions.next(context), on }) : null,
    random.percent(15) ? at(early.nowMs + 1_000, { do: "set-authors", on, keys: [...authorKeys], need: 2 }) : null,
    random.percent(35) ? unwell(versions)({ ...early, nowMs: early.nowMs + 2_000 }) : null,
    published({ ...context, nowMs: nowMs - random.between(0, 5_000) }),
    tended(context, checkinMs),
  ];
  // Each publish begins anew, so many runs have few of them.
  const publishes = random.percent(50) ? [published] : [published, published, immediate, rolledBackBy];
  return {
    bolts: { checkin: momentText(checkinMs), ...ifItFits(() => choosiness(context)) },
    groups: groups.filter((group) => group !== null),
    events: [...publishes, ordered, ordered, read, read, unwell(versions), asked, triedVersion],
    epilogues: [story],
    epilogueCount: 6,
    ending: lostVersion((later) => versions.next(later)),
  };
};
