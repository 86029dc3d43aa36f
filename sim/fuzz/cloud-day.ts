/**
 * The topics `cloud` and `scaling`: versions go out in waves while a cloud replaces, kills and adds machines, also because
 * of a version. In `cloud` most of that is loss. In `scaling` the groups grow, so that machines have their first boots, and
 * the tokens are nearly full.
 */
import { at, momentText, type EventGroup, type TimedEvent } from "./event-group.ts";
import { checkinMs, maintenance, quietScenario } from "./ordinary-day.ts";
import { ScenarioRandom } from "./scenario-random.ts";
import type { Period } from "./theme.ts";
import { takeover } from "./themes/aftermath.ts";
import { cloudHarm, tended } from "./themes/cloud.ts";
import { noise, rolloutMs } from "./themes/noise.ts";
import type { PlanInput, Publish } from "./themes/rollout-versions.ts";
import type { QuietTopic } from "./topics.ts";

type CloudTopic = Exclude<QuietTopic, "days">;

/** In what percentage of its seeds each topic has these. */
const chances = {
  cloud: { oldBootFailure: 12, bootHarm: 30, growth: 35, fullTokens: 15 },
  scaling: { oldBootFailure: 40, bootHarm: 85, growth: 100, fullTokens: 50 },
} as const satisfies Record<CloudTopic, object>;

/** The resource that the harms of these topics strike. */
const harmed = "file /etc/site.conf";

export function cloudDay(about: CloudTopic, seed: number, beginMs: number): ReturnType<typeof quietScenario> {
  const random = new ScenarioRandom(seed);
  const chance = chances[about];
  const bolts = random.pick([["b1"], ["b1"], ["b1", "b2"]]);
  const day = { random, bolts, beginMs, endMs: beginMs + rolloutMs + 6 * checkinMs };
  const lifetimeS = random.pick([Infinity, 100, 200, 400, 1_000]);
  // Permanent machines have a role of their own, or share that of a group.
  const hostname = `${random.pick(["db", "db", "web"])}{n}.{name}.example.com`;
  const permanent = at(10_000, { do: "enroll", on: bolts, envoys: random.between(1, 2), hostname });
  const firstBootFails = { does: "fails", first_boot: true, resource: "cron backup", contains: "backup" } as const;
  const failsOver = bolts.length > 1 && random.percent(40);
  const baseFails = random.percent(chance.oldBootFailure);
  const events = [
    at(8_000, { ...version(day, 0, 0), on: "b1", ...(baseFails && { harm: firstBootFails }) }),
    ...(random.percent(30) ? [permanent] : []),
    ...publishes(day, chance.bootHarm),
    ...(random.percent(20) ? noise(day, ["cron backup", "health site"]) : []),
    ...(!failsOver && random.percent(40) ? maintenance(day) : []),
  ];
  const traits = {
    lifetimeS,
    grows: random.percent(chance.growth),
    isNearlyFull: random.percent(chance.fullTokens),
    keepsFailing: baseFails,
  };
  const diesMs = random.between(beginMs - 20_000, beginMs + rolloutMs / 2);
  const groups = [
    ...events.map((event): EventGroup => [event]),
    ...tended(day, { role: "web", size: random.pick([3, 6, 8, 12]), ...traits }, [harmed, "cron backup"]),
    ...(random.percent(50) ? tended(day, { role: "api", size: random.between(1, 3), ...traits }, [harmed]) : []),
    ...(failsOver ? [takeover(day, { bolt: "b1", heir: "b2", diesMs, staleMs: null })] : []),
  ];
  const pair = failsOver && { each: { b1: { peers: { standby: "b2" } } } };
  return quietScenario(about, seed, day, { forget_after: random.pick(["30s", "1m", "1h"]), ...pair }, groups);
}

/** The role `api` has a crate of its own, and a port that is counted by itself. */
function version({ random, bolts }: Period, web: number, api: number): Publish {
  const lines: Publish["lines"] = [
    { match: "web*", crates: ["base", "web", "checks"], port: 8_000 + web },
    { match: "api*", crates: ["base", "web", "checks", "accounts"], port: 8_000 + api },
    { match: "*", crates: ["base", "web"], port: 8_000 + web },
  ];
  return { do: "publish-crates", on: random.pick(bolts), says: "a day", lines };
}

/** A later merge reverts, keeps or corrects what the first one gave the role `web`, and undoes nothing of `api`. */
function publishes(day: Period, bootPercent: number): TimedEvent[] {
  const { random, beginMs } = day;
  const staging = random.percent(15) ? { staged: true } : { plan: plan(day) };
  const state = { resource: harmed, contains: "listen 8001;" };
  const harm = { ...cloudHarm(random, checkinMs, bootPercent), ...state, envoys: random.pick(["*", "*", "web*"]) };
  const api = random.pick([0, 1, 1, 2, 2]);
  const first = { ...version(day, 1, api), ...staging, ...(random.percent(55) && { harm }) };
  const second = { ...version(day, random.pick([0, 0, 1, 3]), api || 2), ...staging, stacks: "checked" } as const;
  return [at(beginMs, first), ...(random.percent(50) ? [at(beginMs + random.between(40_000, rolloutMs), second)] : [])];
}

function plan({ random }: Period): PlanInput {
  return {
    waves: [{ canaries: random.pick([1, 1, 1, 2]) }, ...(random.percent(50) ? [{ share: "50%" }] : []), "rest"],
    ...(random.percent(20) && { bake: momentText(4 * checkinMs) }),
    ...(random.percent(20) && { guard: momentText(3 * checkinMs) }),
    ...(random.percent(15) && { tolerate: random.pick([0, 1]), ...(random.percent(60) && { budgets: true }) }),
  };
}
