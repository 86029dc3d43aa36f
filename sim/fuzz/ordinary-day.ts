/**
 * The topic `days`: versions go out in waves while machines reboot, go off, arrive, retire and fail now and then. It
 * draws no further theme, and nobody tends a rollout, so that R6 can judge it. A rollout meets a few events, and now
 * and then more than its budgets take.
 */
import { harmKinds } from "../world/harms.ts";
import { at, momentText, type EventGroup, type EventInput, type TimedEvent } from "./event-group.ts";
import { ScenarioRandom } from "./scenario-random.ts";
import type { PlanInput, Publish } from "./themes/rollout-versions.ts";
import type { Period } from "./theme.ts";
import { churnOf } from "./themes/ephemeral.ts";
import { arrivals, noise, rolloutMs } from "./themes/noise.ts";
import { flapping, sharedFailure, sharedOutage } from "./themes/rollout-noise.ts";
import type { BoltSettings } from "./world-plan.ts";
import type { QuietTopic } from "./topics.ts";

export const checkinMs = 10_000;

interface Day extends Period {
  /** The machines of each role at each bolt. */
  readonly each: number;
  readonly roles: readonly string[];
}

/** Its first rollout begins at `beginMs`. */
export function ordinaryDay(seed: number, beginMs: number) {
  const random = new ScenarioRandom(seed);
  const servers = random.pick([1, 1, 2, 2, 3]);
  const bolts = Array.from({ length: servers }, (_, index) => `b${index + 1}`);
  const roles = random.percent(30) ? ["web", "db"] : ["web"];
  // Only a wave of ten machines has all budgets.
  const each = Math.ceil((random.percent(85) ? random.between(12, 14) : 5) / servers);
  const day = { random, bolts, each, roles, beginMs, endMs: beginMs + rolloutMs * random.pick([1, 1, 2]) };
  const fleet = roles.map((role) =>
    at(10_000, { do: "enroll", on: bolts, envoys: each, hostname: `${role}{n}.{name}.example.com` }),
  );
  const base = at(8_000, { ...version(day, 0, roles), on: "b1" });
  // A stream of newcomers has to outlast the other noise, which would excuse a slow wave.
  const isGrowing = day.endMs === beginMs + rolloutMs && random.percent(20);
  const endMs = day.endMs + (isGrowing ? rolloutMs : 0);
  const events = [base, ...fleet, ...oldTroubles(day), ...publishes(day)];
  events.push(...noise(day, ["cron backup", "health site"]), ...maintenance(day));
  if (isGrowing || random.percent(40)) events.push(arrivals({ ...day, endMs }, isGrowing ? 15 : 2));
  const churn = random.percent(50) ? churnOf(day) : { bolts: {}, groups: [] };
  const rough = bursts(day);
  // A burst may halt the day's rollout for good, so R6 gets one more after it.
  if (rough.length > 0) rough.push([at(endMs + 3 * checkinMs, { ...version(day, 9, roles), plan: plan(day) })]);
  const groups = [...events.map((event): EventGroup => [event]), ...churn.groups, ...rough];
  return quietScenario("days", seed, day, churn.bolts, groups, endMs);
}

/** A `GeneratedScenario` of these events and an operator who only reads. The file of that type imports this one. */
export function quietScenario(
  about: QuietTopic,
  seed: number,
  day: Period,
  settings: BoltSettings,
  groups: readonly EventGroup[],
  endMs = day.endMs,
) {
  const { random, beginMs } = day;
  const servers = day.bolts.length;
  return {
    about,
    seed,
    servers,
    members: servers,
    shaping: {
      checkin: momentText(checkinMs),
      ...(servers === 1 && { each: { b1: { standalone: true } } }),
    },
    settings: [settings, ...(random.percent(20) ? [{ multicast: false }] : [])],
    runSettings: random.percent(10) ? [{ bytes: true }] : [],
    eventGroups: [...groups, reads(day)],
    faultsMs: [beginMs, endMs],
    activates: true,
  } as const;
}

function someMachine({ random, roles, each, bolts }: Day): string {
  return `${random.pick(roles)}${random.between(1, each)}.${random.pick(bolts)}.example.com`;
}

function oldTroubles(day: Day): TimedEvent[] {
  const { random } = day;
  const troubles: EventInput[] = [
    { fault: "agent-crash", envoys: someMachine(day) },
    { fault: "resource-fails", envoys: someMachine(day), resource: "symlink /opt/now" },
    { fault: "resource-fails", envoys: someMachine(day), resource: random.pick(["health site", "cron backup"]) },
  ];
  return troubles.filter(() => random.percent(30)).map((event) => at(20_000, event));
}

/** The roles that it does not change have what the version before gave them. */
function version({ random, bolts, roles }: Day, number: number, changed: readonly string[]): Publish {
  const lines = roles.map((role): Publish["lines"][number] => {
    const port = 8_000 + number - (changed.includes(role) ? 0 : 1);
    return { match: `${role}*`, crates: ["base", "web", "checks"], port };
  });
  return { do: "publish-crates", on: random.pick(bolts), says: "a day", lines };
}

/** A later publish may come during the rollout of the one before, or after it. */
function publishes(day: Day): TimedEvent[] {
  const { random, roles, beginMs, endMs } = day;
  const later = Array.from({ length: random.pick([0, 1]) + (endMs - beginMs) / rolloutMs - 1 }, () =>
    random.between(beginMs + 5_000, endMs - rolloutMs / 2),
  );
  const moments = [beginMs, ...later.toSorted((a, b) => a - b)];
  const harmfulMs = random.percent(15) ? random.pick(moments) : null;
  const staging = random.percent(12) ? { staged: true } : { plan: plan(day) };
  return moments.map((atMs, index) => {
    const publish = version(day, index + 1, index > 0 && random.percent(40) ? ["web"] : roles);
    return at(atMs, { ...publish, ...staging, ...(atMs === harmfulMs && { harm: harm(day, index + 1) }) });
  });
}

function plan(day: Day): PlanInput {
  const { random, roles } = day;
  const first = random.percent(70) ? { canaries: 1 } : { match: [someMachine(day), "web-new*"] };
  const middle = roles.length > 1 ? [random.percent(70) ? { match: ["db*"] } : { share: "50%" }] : [];
  return {
    waves: [first, ...middle, "rest"],
    ...(random.percent(20) && { bake: momentText(4 * checkinMs) }),
    ...(random.percent(25) && { guard: momentText(3 * checkinMs) }),
    ...(random.percent(20) && { tolerate: random.pick([1, 2, "10%"]), budgets: true }),
  };
}

/** Most of them can pass their canaries, and so meet the budgets. */
function harm({ random }: Day, number: number): NonNullable<Publish["harm"]> {
  const does = random.percent(30) ? "fails" : random.pick(harmKinds);
  return {
    does,
    resource: "file /etc/site.conf",
    contains: `listen ${8_000 + number};`,
    after: momentText(random.pick([0, 0, 1, 5]) * checkinMs),
    ...(random.percent(70) && { machines: random.pick(["15%", "40%"]) }),
    ...(does === "fails" && random.percent(40) && { runs: "50%" }),
    ...(does === "fails" && random.percent(40) && { shows_in: "health site" }),
  };
}

/** An operator follows the day, and so reads the result of a rollout before the next one replaces it. */
function reads({ random, bolts, beginMs, endMs }: Period): EventGroup {
  const gapMs = 3 * checkinMs;
  return Array.from({ length: (endMs - beginMs) / gapMs }, (_, turn) =>
    at(beginMs + (turn + 1) * gapMs, { do: "rollout-status", on: random.pick(bolts) }),
  );
}

/** Noise that strikes several machines at once, or one several times. */
function bursts(day: Day): EventGroup[] {
  const underway = { ...day, checkinMs, machines: Array.from({ length: 8 }, () => someMachine(day)) };
  const kinds = [
    [20, sharedFailure],
    [20, sharedOutage],
    [10, flapping],
  ] as const;
  return kinds.flatMap(([percent, burst]) => (day.random.percent(percent) ? [burst(underway)] : []));
}

/** A server is stopped for a while, or something that all health checks need. */
export function maintenance({ random, bolts, beginMs, endMs }: Period): TimedEvent[] {
  const atMs = random.between(beginMs + 1_000, endMs - 6 * checkinMs);
  const until = (mostMs: number): string => momentText(atMs + random.between(2_000, mostMs));
  if (random.percent(35)) return [at(atMs, { fault: "stop", bolt: random.pick(bolts), until: until(6 * checkinMs) })];
  const outage = { fault: "resource-fails", envoys: "*", resource: "health site", until: until(checkinMs) } as const;
  return random.percent(25) ? [at(atMs, outage)] : [];
}
