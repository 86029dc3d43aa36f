/**
 * The theme `releases` of random scenarios: servers and agents of two releases, which are upgraded and go back,
 * in some seeds amid rollouts.
 */
import { earlierRelease } from "../../world/release-names.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme, ThemePlan } from "../theme.ts";
import { rolloutsTheme } from "./rollouts.ts";

type Verb = "upgrade" | "downgrade";

const earlier = { release: earlierRelease } as const;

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
    return [{ atMs: nowMs, event: { do: verb, bolts: server.name, takes } }];
  };
}

function ofAgents(verb: Verb): EventGenerator {
  return (context) => [{ atMs: context.nowMs, event: { do: verb, envoys: someMachines(context) } }];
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
    { atMs: nowMs, event: { do: "downgrade", bolts: server.name } },
    ...(random.percent(30) ? [{ atMs: random.between(nowMs, backMs), event: push }] : []),
    ...(random.percent(70) ? [{ atMs: backMs, event: { do: "upgrade", bolts: server.name } as const }] : []),
  ];
};

/** The plans, halts and aborts of the theme `rollouts`. Most of its publishes leave bolts of the earlier release behind. */
function withRollouts(own: ThemePlan, context: GeneratorContext): ThemePlan {
  const { bolts, groups = [], events, epilogues = [] } = rolloutsTheme(context);
  const leavingBehind = (group: EventGroup): EventGroup =>
    group.map(({ atMs, event }) => {
      const isLeft = "do" in event && event.do === "publish-crates" && context.random.percent(90);
      return { atMs, event: isLeft ? { ...event, leave_behind: true } : event };
    });
  const mixed =
    (generate: EventGenerator): EventGenerator =>
    (now) => {
      const group = generate(now);
      return group && leavingBehind(group);
    };
  const each = { ...own.bolts?.each };
  for (const [name, settings] of Object.entries(bolts?.each ?? {})) each[name] = { ...each[name], ...settings };
  return {
    ...own,
    bolts: { ...bolts, each },
    groups: groups.map(leavingBehind),
    events: [...own.events, backForAWhile, backForAWhile, backForAWhile, ...events.map(mixed)],
    epilogues: [rollingUpgrade, ...epilogues.map(mixed)],
  };
}

export const releasesTheme: Theme = (context) => {
  const { actors, random } = context;
  const hasRollouts = random.percent(40);
  // Only an upgraded bolt takes a plan.
  const percent = random.pick(hasRollouts ? [30, 0, 0] : [100, 100, 50, 50, 0]);
  const old = actors.servers.filter(() => random.percent(percent)).map(({ name }) => name);
  const hasOldAgents = hasRollouts ? random.percent(25) : old.length === 0 || random.percent(60);
  // A run mixes releases only if something begins with the earlier one.
  const [first = "*"] = actors.envoys.keys();
  const fewAgents = old.length === 0 ? { agents: { each: { [first]: earlier } } } : {};
  const ofServers = [ofServer("upgrade"), ofServer("upgrade"), ofServer("downgrade")];
  const plan = {
    bolts: { each: Object.fromEntries(old.map((name) => [name, earlier])) },
    run: hasOldAgents ? { agents: earlier } : fewAgents,
    events: [...(old.length === 0 ? [] : ofServers), ofAgents("upgrade"), ofAgents("downgrade"), ordered],
    epilogues: [rollingUpgrade],
  };
  return hasRollouts ? withRollouts(plan, context) : plan;
};
