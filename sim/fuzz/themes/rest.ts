/**
 * One bolt takes the hostnames that no pattern matches, and others claim patterns out of them and give them back. Two
 * bolts also take the rest on the two sides of a split. Machines enroll under such names, also while a bolt is drained.
 */
import {
  at,
  momentAfter,
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";

const domains = ["shop.example.org", "mail.example.org", "example.net"];

function claimOf(bolt: string, takesRest: boolean, carved: readonly string[] = []): EventInput {
  return { do: "claim", bolt, patterns: [`*.${bolt}.example.com`, ...carved], ...(takesRest && { take_rest: true }) };
}

/** A machine enrolls under a name that no bolt begins with a pattern for, and somebody asks where it belongs. */
function probes({ actors, random }: GeneratorContext, atMs: number): TimedEvent[] {
  const on = random.pick(actors.members()).name;
  const hostname = `at${atMs}.${random.pick(domains)}`;
  const asked = at(atMs, { do: "explain-route", on: random.pick(actors.members()).name, hostname });
  if (actors.envoys.has(hostname) || random.percent(40)) return [asked];
  actors.envoys.set(hostname, on);
  return [asked, at(atMs, { do: "enroll", on, hostname })];
}

export const restTheme: Theme = (opening) => {
  const { actors, random, world } = opening;
  if (world.isStandalone) return { events: [] };
  let taker = random.pick(actors.members()).name;
  const soon = (context: GeneratorContext): TimedEvent[] => probes(context, momentAfter(context, 5, 4_000));

  const carve: EventGenerator = (context) => {
    const { name } = random.pick(actors.members());
    const carved = random.percent(70) ? [`*.${random.pick(domains)}`] : [];
    return [at(context.nowMs, claimOf(name, name === taker, carved)), ...soon(context)];
  };

  /** Too early, the second claim is refused, and is made again. */
  const handOn: EventGenerator = (context) => {
    const giving = at(context.nowMs, claimOf(taker, false));
    taker = random.pick(actors.members()).name;
    const taking = [momentAfter(context, 0, 500), momentAfter(context, 500, 6_000)];
    return [giving, ...taking.map((atMs) => at(atMs, claimOf(taker, true))), ...soon(context)];
  };

  const split: EventGenerator = (context) => {
    const { nowMs } = context;
    const one = random.pick(actors.members());
    const other = random.pick(actors.others(one));
    const endMs = momentAfter(context, 5_000, 20_000);
    if (endMs < nowMs + 5_000) return null;
    return [
      at(nowMs, claimOf(taker, false)),
      at(nowMs + 3_000, { fault: "isolate", bolts: one.name, until: momentText(endMs) }),
      ...[one, other].map(({ name }) => at(nowMs + random.between(3_001, 4_000), claimOf(name, true))),
      ...probes(context, nowMs + 4_500),
      ...probes(context, endMs + random.between(0, 10_000)),
    ];
  };

  const drain: EventGenerator = (context) => {
    const bolt = random.percent(50) ? taker : random.pick(actors.members()).name;
    const on = actors.anchor.name;
    return [
      at(context.nowMs, { do: "drain", on, bolt }),
      ...soon(context),
      at(momentAfter(context, 4_000, 20_000), { do: "drain-order", on, bolt, order: "activate" }),
    ];
  };

  return {
    groups: [[at(opening.nowMs - random.between(0, 12_000), claimOf(taker, true))]],
    events: [carve, carve, handOn, split, drain, soon, soon],
  };
};
