/** The theme `cloud` of random scenarios: a group that a cloud tends, and versions that end its machines or break new ones. */
import { someBolt } from "../config-events.ts";
import { at, momentText, type EventGroup, type GeneratorContext } from "../event-group.ts";
import type { ScenarioRandom } from "../scenario-random.ts";
import { periodOf, type Period, type Theme } from "../theme.ts";
import { sickness } from "./aftermath.ts";
import type { HarmInput, Publish } from "./rollout-versions.ts";

interface CloudGroup {
  /** The name of its token, with which the hostnames begin too. */
  readonly role: string;
  readonly size: number;
  /** The mean lifetime of its machines; Infinity if they never go by themselves. */
  readonly lifetimeS: number;
  /** Whether it grows by a few machines at a time, most often while the first rollout is under way. */
  readonly grows?: boolean;
  /** Whether its token has hardly more places than it has living machines, so that dead ones have to give way. */
  readonly isNearlyFull?: boolean;
  /** Whether the cloud keeps machines whose runs fail. It would else end all of a group whose base fails. */
  readonly keepsFailing?: boolean;
}

/**
 * The group, and changes of its size. A group grows more often, so that rollouts meet first boots. Its first machine may
 * be sick in one of the `resources`.
 */
export function tended(period: Period, group: CloudGroup, resources: readonly string[]): EventGroup[] {
  const { random, bolts, beginMs, endMs } = period;
  const { role, size, lifetimeS, grows = false, isNearlyFull = false, keepsFailing = false } = group;
  const hostnames = `${role}-{id}.cloud.${random.pick(bolts)}.example.com`;
  const uses = isNearlyFull ? size + random.between(1, 4) : 500;
  const launch = [
    at(12_000, { do: "make-token", on: random.pick(bolts), as: role, hostnames, uses }),
    at(14_000, {
      fault: "cloud-group",
      until: momentText(endMs),
      enrollment_token: role,
      size,
      every: "2s",
      boot: random.pick(["2s", "5s", "20s"]),
      ...(lifetimeS < Infinity && { lifetime: `${lifetimeS}s` }),
      ...(lifetimeS < Infinity && random.percent(50) && { killed: `${random.pick([20, 100])}%/${lifetimeS}s` }),
      ...(!keepsFailing && random.percent(40) && { unhealthy: random.pick(["4s", "15s", "1m"]) }),
    }),
  ];
  const resize = (to: number, overMs: number): EventGroup => {
    const atMs = random.between(beginMs, (beginMs + endMs) >> 1);
    const until = momentText(Math.min(atMs + overMs, endMs));
    return [at(atMs, { fault: "cloud-resize", enrollment_token: role, size: to, until })];
  };
  const steps = [18_000, 30_000, 45_000, 90_000].flatMap((afterMs, step) => {
    const atMs = beginMs + afterMs + random.between(0, 10_000);
    const grown = at(atMs, { fault: "cloud-resize", enrollment_token: role, size: size + 2 * (step + 1) });
    return atMs < endMs ? [[grown]] : [];
  });
  const growth = random.percent(55) ? [resize(size + random.between(1, 4), random.pick([1_000, 60_000]))] : [];
  return [
    launch,
    ...(grows ? steps : growth),
    ...(random.percent(30) ? [sickness(period, hostnames, resources)] : []),
    ...(random.percent(30) ? [resize(random.between(0, size >> 1), random.pick([1_000, 20_000]))] : []),
  ];
}

/** Machines are ended before their first report, within their bake, or after it. */
export function cloudHarm(random: ScenarioRandom, checkinMs: number, bootPercent = 45): HarmInput {
  if (random.percent(bootPercent)) {
    const does = random.percent(80) ? "fails" : random.pick(["cuts-off", "gets-replaced"] as const);
    return { does, first_boot: true, ...(does === "fails" && random.percent(20) && { runs: "50%" }) };
  }
  const some = random.percent(50) && { machines: random.pick(["25%", "50%"]) };
  if (random.percent(20)) return { does: "fails", ...some };
  const after = momentText(random.pick([0, 0.5, 1, 1, 1.5, 5]) * checkinMs);
  return { does: "gets-replaced", after, signs_off: random.percent(55), ...some };
}

/** It has the resources that other themes make harmful. Dropped from the policy, those would harm on, and no run show it. */
const version: Pick<Publish, "do" | "lines"> = {
  do: "publish-crates",
  lines: [{ match: "*", crates: ["web", "checks"] }],
};

/** A harmful version is reverted in the end, as it would go on ending machines after the faults are over. */
function published(context: GeneratorContext): EventGroup {
  const { random, actors, world, nowMs, faultsEndMs } = context;
  const waves = [random.percent(70) ? { match: ["app-*"] } : { canaries: 1 }, "rest" as const];
  const says = `in the cloud at ${momentText(nowMs)}`;
  const publish = {
    ...version,
    on: someBolt(context),
    says,
    ...(random.percent(80) && { plan: { waves } }),
  } as const;
  if (random.percent(35)) return [at(nowMs, publish)];
  return [
    at(nowMs, { ...publish, harm: cloudHarm(random, world.checkinMs) }),
    at(faultsEndMs, { ...version, on: actors.anchor.name, says: "before the cloud" }),
  ];
}

export const cloudTheme: Theme = (context) => {
  const { actors, random } = context;
  const group = {
    role: "app",
    size: random.between(1, 4),
    lifetimeS: random.pick([Infinity, 120, 400]),
    grows: random.percent(60),
    isNearlyFull: random.percent(30),
  };
  const base = at(24_000, { ...version, on: actors.anchor.name, says: "before the cloud" });
  return {
    groups: [...tended(periodOf(context), group, ["file /etc/site.conf", "package nginx"]), [base], published(context)],
    events: [],
  };
};
