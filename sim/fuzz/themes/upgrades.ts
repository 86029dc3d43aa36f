/** The theme `upgrades` of random scenarios: servers get new versions, and an operator upgrades their agents. */
import { signatures } from "../../scenario/steps/upgrade-steps.ts";
import { upgradeFates } from "../../world/agent-upgrade.ts";
import type { EventGenerator, EventGroup, EventInput, GeneratorContext } from "../event-group.ts";
import type { Theme } from "../theme.ts";

/** In rising order, which is not that of their texts. */
const versions = ["0.2.0", "0.2.0+20260101000000", "0.9.1", "0.10.0", "1.0.0"];

/** One machine, or all. */
function someMachines({ actors, random }: GeneratorContext): string {
  const one = random.pick([...actors.envoys.keys()]);
  return random.percent(50) ? one : "*";
}

const newServers: EventGenerator = ({ actors, random, nowMs }) => {
  const bolts = random.pick(actors.idle(nowMs)).name;
  return [{ atMs: nowMs, event: { do: "install-servers", bolts, version: random.pick(versions.slice(1)) } }];
};

const oldAgents: EventGenerator = (context) => {
  const { random, nowMs } = context;
  const event = {
    do: "install-agents",
    envoys: someMachines(context),
    version: random.pick([...versions, "0.2.0", "0.2.0", "0.1.0"]),
    upgrade: random.percent(40) ? "works" : random.pick(upgradeFates),
    trial: random.pick(["100ms", "2s", "20s", "100s"]),
  } as const;
  return [{ atMs: nowMs, event }];
};

/** Orders, and questions about them: at once, when they should have ended, and around the time limit of silence. */
const upgrade: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const order: EventInput = {
    do: "upgrade",
    on: random.pick(actors.members()).name,
    envoys: someMachines(context),
    ...(random.percent(10) && { bolt: random.pick(actors.servers).name }),
    ...(random.percent(8) && { named: random.pick([...actors.envoys.keys()]) }),
    ...(random.percent(80) && { signed: random.percent(50) ? "rightly" : random.pick(signatures) }),
  };
  const questions = [500, 25_000, 75_000, 125_000].map((ms) => {
    const on = random.pick(actors.members()).name;
    const bolt = random.pick(actors.members()).name;
    return { atMs: nowMs + random.between(0.9 * ms, ms), event: { do: "list-upgrades", on, bolt } } as const;
  });
  return [{ atMs: nowMs, event: order }, ...questions.filter(() => random.percent(60))];
};

export const upgradesTheme: Theme = (context) => {
  const { actors, random, nowMs } = context;
  const bolts = actors.members().map(({ name }) => name);
  const servers: EventGroup = [
    { atMs: nowMs - 15_000, event: { do: "install-servers", bolts, version: random.pick(versions.slice(2)) } },
  ];
  const agents: EventGroup = [{ atMs: nowMs - 10_000, event: { do: "install-agents", envoys: "*", version: "0.2.0" } }];
  return {
    groups: actors.envoys.size === 0 ? [] : [servers, agents],
    events: [upgrade, upgrade, upgrade, oldAgents, oldAgents, newServers],
  };
};
