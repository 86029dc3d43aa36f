/**
 * The theme `claims`: bolts claim patterns that overlap or nearly do, also on two sides of a split and when they join.
 * Machines enroll under hostnames that fit, and the operator pins such hostnames and asks where they belong.
 */
import { drawHostname, patternFor, typedHostname, wrongPattern } from "../drawn-patterns.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
  type TimedEvent,
} from "../event-group.ts";
import type { ScenarioRandom } from "../scenario-random.ts";
import { ifItFits } from "../swarm.ts";
import type { Theme } from "../theme.ts";

export const claimsTheme: Theme = (opening) => {
  const { random } = opening;
  const hostnames = Array.from({ length: random.between(2, 8) }, () => drawHostname(random));
  const hostname = (): string => (random.percent(80) ? random.pick(hostnames) : drawHostname(random));
  const claimed = new Map<string, string[]>();

  /** A claim that keeps some of the bolt's patterns, so that their ages differ. */
  const claimOf = (bolt: string): EventInput => {
    const kept = (claimed.get(bolt) ?? []).filter(() => random.percent(70)).slice(0, 20);
    const more = Array.from({ length: random.pick([0, 0, 0, 1, 2, 12]) }, () =>
      patternFor(drawHostname(random), random),
    );
    const drawn = [patternFor(hostname(), random), ...kept, ...more];
    claimed.set(bolt, drawn);
    return { do: "claim", bolt, patterns: [...drawn, `*.${bolt}.example.com`] };
  };

  const claim: EventGenerator = (context) => {
    const { actors, nowMs } = context;
    const { name } = random.pick(actors.members());
    const again = random.percent(15) ? [{ atMs: nowMs + random.between(0, 2), event: claimOf(name) }] : [];
    return [
      { atMs: nowMs, event: claimOf(name) },
      ...again,
      explained(context, momentAfter(context, 5, 3_000), hostname()),
    ];
  };

  /** A real server would not start with a wrong pattern, so the operator corrects it at once. */
  const mistake: EventGenerator = ({ actors, nowMs }) => {
    const { name: bolt } = random.pick(actors.members());
    return [
      { atMs: nowMs, event: { do: "claim", bolt, patterns: [wrongPattern(random)] } },
      { atMs: nowMs, event: claimOf(bolt) },
    ];
  };

  const conflict: EventGenerator = (context) => contested(context, hostname(), claimed);

  /** A server joins with patterns of its own, or under the name of a member, and then as it should. */
  const newcomer: EventGenerator = (context) => {
    const { actors, nowMs } = context;
    const { name: bolt } = random.pick(actors.servers.filter(({ phase }) => phase === "out"));
    const by = random.pick(actors.members()).name;
    const admitted: TimedEvent = { atMs: nowMs + 10, event: { do: "admit", bolts: bolt, by } };
    if (random.percent(70)) return [{ atMs: nowMs, event: claimOf(bolt) }, admitted];
    return [
      { atMs: nowMs, event: { do: "set-name", bolt, name: random.pick(actors.members()).name } },
      admitted,
      { atMs: nowMs + 3_000, event: { do: "set-name", bolt, name: bolt } },
    ];
  };

  /** server.yaml is changed while the bolt is off. */
  const claimAtStart: EventGenerator = (context) => {
    const { actors, nowMs } = context;
    const { name: bolt } = random.pick(actors.idle(nowMs));
    return [
      { atMs: nowMs, event: { fault: "crash", bolt, until: momentText(nowMs + 2) } },
      { atMs: nowMs + 1, event: claimOf(bolt) },
    ];
  };

  // Later most claims overlap an earlier one, and are refused.
  const early = { ...opening, nowMs: opening.nowMs - 14_000, faultsEndMs: opening.nowMs - 11_000 };
  const first = random.percent(35) ? ifItFits(() => conflict(early)) : null;
  return {
    groups: first === null ? [] : [first],
    events: [
      claim,
      claim,
      claim,
      mistake,
      claimAtStart,
      conflict,
      conflict,
      newcomer,
      newcomer,
      ...hostnameEvents(hostname, random),
    ],
  };
};

/** Two bolts that cannot hear each other claim one hostname. Once they have met, each may add another pattern. */
function contested(context: GeneratorContext, shared: string, claimed: Map<string, string[]>): TimedEvent[] | null {
  const { actors, random, nowMs } = context;
  const one = random.pick(actors.members());
  const other = random.pick(actors.others(one));
  const endMs = momentAfter(context, 2_000, 20_000);
  if (endMs <= nowMs + 1_000) return null;
  // A pattern with an open end overlaps those that all bolts have, and is refused on either side.
  const rivals = [one, other].map(({ name: bolt }) => {
    const blurred = patternFor(shared.slice(0, -4), random) + shared.slice(-4);
    const pattern = blurred.length > 253 ? shared : blurred;
    claimed.set(bolt, [pattern]);
    return { do: "claim" as const, bolt, patterns: [pattern, `*.${bolt}.example.com`] };
  });
  return [
    { atMs: nowMs, event: { fault: "isolate", bolts: one.name, until: momentText(endMs) } },
    ...rivals.map((event) => ({ atMs: nowMs + random.between(1, 900), event })),
    explained(context, endMs + random.between(0, 15_000), shared),
    ...(random.percent(70) ? rivals : []).flatMap((rival, place) => {
      const atMs = endMs + 4_000 * (place + 1);
      const patterns = [...rival.patterns, `at${nowMs}.${rival.bolt}.example.com`];
      return [{ atMs, event: { ...rival, patterns } }, explained(context, atMs + 1_000, shared)];
    }),
  ];
}

/** The events that use the hostnames for which bolts have patterns. */
function hostnameEvents(hostname: () => string, random: ScenarioRandom): EventGenerator[] {
  const boundInvite: EventGenerator = ({ actors, nowMs }) => {
    const on = random.pick(actors.members()).name;
    const patterns = [random.percent(15) ? wrongPattern(random) : patternFor(hostname(), random)];
    const ttl = random.pick(["59s", "1m", "30d", "30d1s"]);
    return [
      { atMs: nowMs, event: { do: "try-invite", on, patterns, ttl } },
      { atMs: nowMs, event: { do: "try-invite", on, for: random.pick(actors.servers.slice(-3)).name, patterns } },
    ];
  };

  const enrollment: EventGenerator = ({ actors, nowMs }) => {
    const on = random.pick(actors.members()).name;
    const name = hostname();
    if (actors.envoys.has(name)) return null;
    actors.envoys.set(name, on);
    return [{ atMs: nowMs, event: { do: "enroll", on, hostname: name } }];
  };

  const pin: EventGenerator = (context) => {
    const { actors, nowMs } = context;
    const on = random.pick(actors.members()).name;
    const pinned = hostname();
    const to = random.percent(70) ? { to: random.pick(actors.servers).name } : {};
    return [
      { atMs: nowMs, event: { do: "pin", on, hostname: typedHostname(pinned, random), ...to } },
      { atMs: momentAfter(context, 5, 9_000), event: { do: "list-pins", on: random.pick(actors.members()).name } },
      explained(context, momentAfter(context, 5, 9_000), pinned),
    ];
  };

  const question: EventGenerator = (context) =>
    [1, 2, 3].map((ms) => explained(context, context.nowMs + ms, hostname()));

  return [boundInvite, enrollment, enrollment, pin, question];
}

function explained({ actors, random }: GeneratorContext, atMs: number, hostname: string): TimedEvent {
  const on = random.pick(random.percent(90) ? actors.members() : actors.servers).name;
  return { atMs, event: { do: "explain-route", on, hostname: typedHostname(hostname, random) } };
}
