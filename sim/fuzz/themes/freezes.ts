/** Generates the theme `freezes` of random scenarios: freezes and holds, with and without an end, during rollouts. */
import { drawRecipe, inTurn, someBolt, someMachines } from "../config-events.ts";
import {
  at,
  momentAfter,
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";

function someMachine({ actors, random }: GeneratorContext): string {
  return random.pick([...actors.envoys.keys()].slice(0, 20));
}

/** The length of a freeze or hold. One in five lasts an hour, and so outlasts the run. */
function someSpan({ random }: GeneratorContext): string {
  return random.pick(["2s", "15s", "40s", "90s", "1h"]);
}

/** Schedules `begin` now, and in 80% of the cases `end` later, at the latest when the faults end. */
function paired(context: GeneratorContext, begin: EventInput, end: EventInput): ReturnType<EventGenerator> {
  const ending = { atMs: momentAfter(context, 1, context.random.pick([2_000, 30_000, 200_000])), event: end };
  return [{ atMs: context.nowMs, event: begin }, ...(context.random.percent(80) ? [ending] : [])];
}

const frozen: EventGenerator = (context) => {
  const { random } = context;
  const pattern = random.pick(["*", "web1.*", `*.${someBolt(context)}.example.com`, someMachine(context)]);
  const begin = {
    do: "freeze",
    on: someBolt(context),
    pattern,
    ...(random.percent(40) && { for: someSpan(context) }),
  } as const;
  return paired(context, begin, { do: "unfreeze", on: someBolt(context), ...(random.percent(50) && { pattern }) });
};

/** A machine enrolls under a freeze after a later version, and perhaps after a rollback or a restart of its bolt. */
const enrolledFrozen: EventGenerator = (context) => {
  const { random, nowMs, faultsEndMs } = context;
  const on = someBolt(context);
  const hostname = `frozen${nowMs}.${on}.example.com`;
  const between = random.pick<EventInput[]>([
    [],
    [{ do: "rollback", on, version: "1" }],
    nowMs + 7_000 < faultsEndMs ? [{ fault: "crash", bolt: on, until: momentText(nowMs + 7_000) }] : [],
  ]);
  return [
    at(nowMs, { do: "freeze", on: someBolt(context), pattern: random.pick(["*", "frozen*"]), for: "50s" }),
    at(nowMs + 2_000, { do: "publish-crates", on: someBolt(context), ...drawRecipe(context) }),
    ...between.map((event) => at(nowMs + 6_000, event)),
    at(nowMs + 9_000, { do: "enroll", on, hostname }),
  ];
};

const held: EventGenerator = (context) => {
  const envoy = someMachine(context);
  const begin = { do: "hold", on: someBolt(context), envoy, for: someSpan(context) } as const;
  return paired(context, begin, { do: "release", on: someBolt(context), envoy });
};

const heldThere: EventGenerator = (context) => {
  const envoys = someMachines(context);
  return paired(context, { do: "vigo-hold", envoys, for: someSpan(context) }, { do: "vigo-release", envoys });
};

/** Somebody holds a machine, changes it by hand, and switches it off for a while. */
const maintained: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const envoys = someMachine(context);
  const hold: EventInput = random.percent(50)
    ? { do: "vigo-hold", envoys, for: "2m" }
    : { do: "hold", on: someBolt(context), envoy: envoys, for: "2m" };
  const endMs = momentAfter(context, 10_000, 60_000);
  const off = { fault: "agent-crash", envoys, until: momentText(endMs) } as const;
  return endMs <= nowMs + 9_000 ? null : inTurn(context, hold, { do: "edit", envoys }, off);
};

/** Freezes and holds that begin together, and end by themselves one after the other, in any order. */
const overlapping: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const spans = random.pick([
    ["2s", "14s"],
    ["14s", "2s", "12s"],
    ["2s", "14s", "12s"],
  ]);
  const patterns = ["web1.*", "*", "web*"];
  return spans.map((span, place) => {
    const order = { on: someBolt(context), for: span };
    const hold = { do: "hold", envoy: someMachine(context), ...order } as const;
    return at(
      nowMs + 300 * place,
      random.percent(30) ? hold : { do: "freeze", pattern: patterns[place] ?? "*", ...order },
    );
  });
};

export const freezesTheme: Theme = (context) => {
  // A freeze from before the first rollout is left out by it, and a standalone server's is carried into its spanner.
  const early = context.random.percent(30) ? frozen({ ...context, nowMs: context.nowMs - 12_000 }) : null;
  // Any new row makes a bolt look at its pauses again, so the end of one shows best while nothing else happens.
  const quiet = context.random.percent(70) ? overlapping({ ...context, nowMs: context.nowMs - 21_000 }) : null;
  return {
    groups: [quiet, early].filter((group) => group !== null),
    events: [frozen, frozen, enrolledFrozen, enrolledFrozen, overlapping, held, heldThere, maintained],
  };
};
