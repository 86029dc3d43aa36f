/**
 * The theme `releases` of random scenarios: servers and agents of two releases, which are upgraded and go back,
 * in some seeds amid rollouts. In the end all are upgraded, so that everything is judged.
 */
import { lastRelease } from "../../../src/core/kernel/oldest-peer.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme, ThemePlan } from "../theme.ts";
import { rolloutsTheme } from "./rollouts.ts";

const earlier = { release: lastRelease } as const;
const upgrade = { do: "upgrade" } as const;
const downgrade = { do: "downgrade", ...earlier } as const;

type Verb = typeof upgrade | typeof downgrade;

/** One machine, those of one bolt, or all. */
function someMachines({ actors, random }: GeneratorContext): string {
  const one = random.pick([...actors.envoys.keys()]);
  return random.pick([one, one.replace(/^[^.]*/u, "*"), "*"]);
}

function ofServer(verb: Verb): EventGenerator {
  return (context) => {
    const { actors, random, nowMs } = context;
    const server = random.pick(actors.idle(nowMs));
    server.busyUntilMs = momentAfter(context, 100, random.pick([2_000, 30_000]));
    const takes = momentText(server.busyUntilMs - nowMs);
    return [{ atMs: nowMs, event: { ...verb, bolts: server.name, takes } }];
  };
}

function ofAgents(verb: Verb): EventGenerator {
  return (context) => [{ atMs: context.nowMs, event: { ...verb, envoys: someMachines(context) } }];
}

const ordered: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const on = random.pick(actors.members()).name;
  return [{ atMs: nowMs, event: { do: "upgrade", on, envoys: someMachines(context), signed: "rightly" } }];
};

/** As the manual has it: one server after the other, and then the agents. */
const rollingUpgrade: EventGenerator = ({ actors, random, nowMs }): EventGroup => {
  const everyMs = random.pick([1_500, 5_000]);
  const servers = actors.servers.map(({ name }, at) => {
    return { atMs: nowMs + at * everyMs, event: { do: "upgrade", bolts: name } } as const;
  });
  const agents = { atMs: nowMs + servers.length * everyMs, event: { do: "upgrade", envoys: "*" } } as const;
  return actors.envoys.size === 0 ? servers : [...servers, agents];
};

/** A server goes back for a while. An operator may push its machines, which then take the version that it serves. */
const backForAWhile: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const server = random.pick(actors.idle(nowMs));
  const backMs = momentAfter(context, 10_000, 60_000);
  server.busyUntilMs = backMs + 2_000;
  const push = { do: "push", on: server.name, envoys: someMachines(context) } as const;
  return [
    { atMs: nowMs, event: { ...downgrade, bolts: server.name } },
    ...(random.percent(30) ? [{ atMs: random.between(nowMs, backMs), event: push }] : []),
    ...(random.percent(70) ? [{ atMs: backMs, event: { do: "upgrade", bolts: server.name } as const }] : []),
  ];
};

/** With the plans, halts and aborts of the theme `rollouts`. */
function withRollouts(own: ThemePlan, context: GeneratorContext): ThemePlan {
  const { bolts, groups = [], events, epilogues = [] } = rolloutsTheme(context);
  const each = { ...own.bolts?.each };
  for (const [name, settings] of Object.entries(bolts?.each ?? {})) each[name] = { ...each[name], ...settings };
  return {
    ...own,
    bolts: { ...bolts, each },
    groups,
    events: [...own.events, backForAWhile, backForAWhile, backForAWhile, ...events],
    epilogues: [rollingUpgrade, ...epilogues],
  };
}

export const releasesTheme: Theme = (context) => {
  const { actors, random } = context;
  const hasRollouts = random.percent(40);
  const percent = random.pick([100, 100, 50, 50, 0]);
  const old = actors.servers.filter(() => random.percent(percent)).map(({ name }) => name);
  const hasOldAgents = old.length === 0 || random.percent(60);
  const ofServers = [ofServer(upgrade), ofServer(upgrade), ofServer(downgrade)];
  const plan: ThemePlan = {
    bolts: { each: Object.fromEntries(old.map((name) => [name, earlier])) },
    ...(hasOldAgents && { run: { agents: earlier } }),
    events: [...(old.length === 0 ? [] : ofServers), ofAgents(upgrade), ofAgents(downgrade), ordered],
    epilogues: [rollingUpgrade],
    lastStep: { ...upgrade, all: true },
  };
  return hasRollouts ? withRollouts(plan, context) : plan;
};
