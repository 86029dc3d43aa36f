/** The ephemeral machines of a random day: an autoscaling group, a batch that goes all at once, and trouble at their bolt. */
import { at, momentText, type EventGroup } from "./event-group.ts";
import type { ScenarioRandom } from "./scenario-random.ts";
import type { BoltSettings } from "./world-plan.ts";

interface Day {
  readonly random: ScenarioRandom;
  readonly bolts: readonly string[];
  readonly beginMs: number;
  readonly endMs: number;
}

interface Churn {
  readonly bolts: BoltSettings;
  readonly groups: readonly EventGroup[];
  readonly endMs: number;
}

/** Nothing that begins during the day lasts longer. */
const longestMs = 150_000;
const troubles = ["restore", "drain", "failover", "death", "outage"] as const;

export function churnOf(day: Day): Churn {
  const { random, bolts, beginMs, endMs } = day;
  if (random.percent(50)) return { bolts: {}, groups: [], endMs };
  const isAlone = bolts.length === 1;
  const trouble = random.percent(isAlone ? 15 : 60) ? random.pick(troubles.slice(0, isAlone ? 1 : undefined)) : null;
  const hasStandby = trouble === "failover" || (!isAlone && trouble !== "death" && random.percent(20));
  const scaling = at(beginMs, {
    fault: "machines-scale",
    until: momentText(endMs),
    enrollment_token: "group",
    rate: `${random.pick([1, 2, 6])}/m`,
    killed: random.pick(["1%", "10%", "50%"]),
  });
  const groups = [
    launch(day, "group", random.between(2, 6)),
    [scaling],
    ...(random.percent(50) ? batch(day) : []),
    ...(trouble === null ? [] : [troubleAtBolt(day, trouble)]),
  ];
  const pair = { each: { b1: { peers: { standby: "b2" } } } };
  return {
    bolts: { forget_after: random.pick(["30s", "1m"]), ...(hasStandby && pair) },
    groups,
    endMs: endMs + (groups.length > 2 ? longestMs / 2 : 0),
  };
}

function launch({ random, bolts }: Day, token: string, envoys: number): EventGroup {
  const hostnames = `web-{id}.${token}.b1.example.com`;
  return [
    at(12_000, { do: "make-token", on: random.pick(bolts), as: token, hostnames, uses: random.pick([8, 100, 100]) }),
    at(14_000, { do: "enrol-with", enrollment_token: token, envoys, hostname: "{id}" }),
  ];
}

/** Most batches come back, before or after they are forgotten, and some are banned first. */
function batch(day: Day): EventGroup[] {
  const { random, bolts, beginMs, endMs } = day;
  const envoys = "*.batch.b1.example.com";
  const offMs = random.between(beginMs / 2, endMs - longestMs / 2);
  const back = random.percent(70) && { until: momentText(offMs + random.between(5_000, longestMs)) };
  const on = random.pick(bolts);
  const ban = random.percent(50)
    ? ({ do: "ban", on, envoys } as const)
    : ({ do: "revoke-token", on, enrollment_token: "batch", machines: true } as const);
  return [
    launch(day, "batch", random.pick([2, 4, 5, 6])),
    [at(offMs, { fault: random.percent(60) ? "agent-crash" : "agent-leave", envoys, ...back })],
    ...(random.percent(40) ? [[at(random.between(beginMs, endMs), ban)]] : []),
  ];
}

function troubleAtBolt({ random, beginMs, endMs }: Day, trouble: (typeof troubles)[number]): EventGroup {
  const atMs = random.between(beginMs + 1_000, endMs - longestMs / 2);
  const laterMs = atMs + random.between(50_000, longestMs);
  const bolt = "b1";
  if (trouble === "drain") return [at(atMs, { do: "drain", on: bolt, bolt })];
  if (trouble === "restore")
    return [at(atMs, { do: "backup", bolt, as: "churn" }), at(laterMs, { do: "restore", bolt, backup: "churn" })];
  const crash = at(atMs, { fault: "crash", bolt, until: momentText(laterMs) });
  if (trouble === "outage") return [crash];
  return [
    crash,
    at(atMs + 25_000, trouble === "death" ? { do: "takeover", on: "b2", bolt } : { do: "promote", on: "b2" }),
  ];
}
