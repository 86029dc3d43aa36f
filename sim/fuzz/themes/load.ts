/**
 * The theme `load` of random scenarios: work takes time, and bolts and agents get slow. A few dozen agents with high
 * costs load a bolt as thousands would. The costs stay within what the manual says a bolt can carry (docs/reference/load.md).
 */
import { connectMs } from "../../../src/core/agent/delays.ts";
import { agentCount } from "../../scenario/bounds.ts";
import { eventSchema } from "../../scenario/grammar.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventGroup,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";
import type { BoltSettings } from "../world-plan.ts";

/** Other themes enroll about so many more machines. */
const newcomers = 10;
/** An agent gives a handshake five seconds, so a few must fit into them. */
const costUsMax = 1_500_000;

const slowBolt: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const server = random.pick(actors.idle(nowMs));
  server.busyUntilMs = momentAfter(context, 2_000, 90_000);
  const speed = random.pick(["50%", "10%", "10%", "1%", "0.1%", "0.01%"]);
  return [{ atMs: nowMs, event: { fault: "slow", bolt: server.name, speed, until: momentText(server.busyUntilMs) } }];
};

const slowAgents: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const envoys = random.percent(50) ? "*" : random.pick([...actors.envoys.keys()]);
  const until = momentText(momentAfter(context, 2_000, 60_000));
  return [{ atMs: nowMs, event: { fault: "agent-slow", envoys, by: random.pick(["300ms", "4s", "12s"]), until } }];
};

/** All agents lose their connections together, with or without their bolt. */
const herd: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { fault: "agent-restart", envoys: "*" } },
  ...(random.percent(50)
    ? [{ atMs: nowMs, event: { fault: "restart", bolt: random.pick(actors.idle(nowMs)).name } } as const]
    : []),
];

/** Every agent fetches a catalog and reports a run. */
const publish: EventGenerator = ({ actors, random, nowMs }) => [
  { atMs: nowMs, event: { do: "publish", on: random.pick(actors.members()).name, says: `load-${nowMs}` } },
];

/** More machines for the first bolt, which enroll before the faults begin. */
function crowd({ actors, random, world }: GeneratorContext): EventGroup {
  if (world.isLarge) return [];
  const envoys = random.between(8, 24);
  for (let number = 1; number <= envoys; number++) actors.envoys.set(`crowd${number}.b1.example.com`, "b1");
  return [{ atMs: 20_000, event: { do: "enroll", on: "b1", envoys, hostname: "crowd{n}.b1.example.com" } }];
}

/** Costs with which one bolt could still carry all machines, also those of an enrollment that is ordered twice. */
function drawCosts(
  { actors, random }: GeneratorContext,
  groups: readonly EventGroup[],
  checkinMs: number,
): BoltSettings {
  const steps = groups.flat().map(({ atMs, event }) => eventSchema.parse({ at: momentText(atMs), ...event }));
  const withTokens = steps.reduce(
    (sum, step) => sum + ("do" in step && step.do === "enroll-with" ? step.envoys : 0),
    0,
  );
  const agents = Math.max(actors.envoys.size + newcomers, agentCount({ steps }) + withTokens);
  const share = (spanMs: number, percents: readonly number[]): string =>
    `${Math.min(costUsMax, Math.floor((10 * spanMs * random.pick(percents)) / agents))}us`;
  const request = (): string => share(checkinMs, [1, 5, 15]);
  const costs = {
    connection: share(connectMs + (2 * checkinMs) / 3, [20, 60, 150, 200]),
    checkin: request(),
    report: request(),
    enrollment: request(),
    adoption: request(),
    catalog: request(),
  };
  return { costs };
}

export const loadTheme: Theme = (context) => {
  const groups = [crowd(context)];
  // Without costs, a bolt gets its processor with its first fault `slow`.
  const costs = context.random.percent(85) ? { boltsFor: drawCosts.bind(null, context) } : {};
  return { ...costs, groups, events: [slowBolt, slowBolt, slowBolt, slowAgents, herd, herd, publish] };
};
