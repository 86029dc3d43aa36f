/**
 * The theme `ephemeral` of random scenarios: an autoscaling group, and a batch that goes all at once. Trouble at their
 * bolts comes from the other themes, and so do most orders for them.
 */
import { at, momentText, type EventGroup, type EventInput } from "../event-group.ts";
import type { ScenarioRandom } from "../scenario-random.ts";
import { periodOf, type Period, type Theme } from "../theme.ts";
import type { BoltSettings } from "../world-plan.ts";

/** The machines of one token. */
interface Group {
  readonly token: string;
  /** The bolt that claims their names. */
  readonly owner: string;
}

interface Churn {
  readonly bolts: BoltSettings;
  readonly groups: readonly EventGroup[];
  readonly vary: (group: EventGroup) => EventGroup;
}

export const ephemeralTheme: Theme = (context) => ({ ...churnOf(periodOf(context)), events: [] });

export function churnOf(period: Period): Churn {
  const { random, bolts } = period;
  const tokens = random.pick([["group"], ["batch"], ["group", "batch"], ["group", "batch"]]);
  // Machines give way only to one another at their bolt, so two groups mostly share it.
  const shared = random.percent(70) ? random.pick(bolts) : undefined;
  const all = tokens.map((token) => ({ token, owner: shared ?? random.pick(bolts) }));
  return {
    bolts: { forget_after: random.pick(["30s", "30s", "1m", "1h", "1h"]) },
    groups: [
      ...all.flatMap((group) => (group.token === "batch" ? batch(period, group) : scaled(period, group))),
      ...all.flatMap((group) => renewal(period, group)),
    ],
    vary: (events) => (random.percent(50) ? aimedAt(random.pick(all), events) : events),
  };
}

function hostnamesOf({ token, owner }: Group, id = "{id}"): string {
  return `web-${id}.${token}.${owner}.example.com`;
}

/** Some tokens have no room for a replacement, or not even for all of the first machines. */
function launch({ random, bolts }: Period, group: Group, envoys: number): EventGroup {
  const { token } = group;
  const uses = random.pick([envoys - 1, envoys, envoys + 2, 100, 100]);
  return [
    at(12_000, { do: "make-token", on: random.pick(bolts), as: token, hostnames: hostnamesOf(group), uses }),
    at(14_000, { do: "enroll-with", enrollment_token: token, envoys, hostname: "{id}" }),
  ];
}

function scaled(period: Period, group: Group): EventGroup[] {
  const { random, beginMs, endMs } = period;
  const scaling = at(beginMs, {
    fault: "machines-scale",
    until: momentText(endMs),
    enrollment_token: group.token,
    rate: `${random.pick([1, 2, 6])}/m`,
    killed: random.pick(["1%", "10%", "50%"]),
  });
  return [launch(period, group, random.between(2, 5)), [scaling]];
}

/** Most batches come back, before or after they are forgotten. A ban may come before they go, or while they are away. */
function batch(period: Period, group: Group): EventGroup[] {
  const { random, bolts, beginMs, endMs } = period;
  const envoys = hostnamesOf(group, "*");
  const offMs = random.between(beginMs / 3, endMs - 10_000);
  const backMs = random.between(offMs + 5_000, endMs);
  const back = random.percent(70) && { until: momentText(backMs) };
  const bannedMs = random.percent(70) ? random.between(offMs, backMs) : random.between(beginMs, endMs);
  return [
    launch(period, group, random.pick([2, 2, 4, 5, 6])),
    [at(offMs, { fault: random.pick(["agent-crash", "agent-leave"] as const), envoys, ...back })],
    ...(random.percent(45) ? [[at(bannedMs, ban(group, random.pick(bolts), random))]] : []),
    ...(random.percent(back === false ? 80 : 30) ? [badImage(group, offMs)] : []),
  ];
}

/** Some tokens are revoked late, and some groups get another one at any bolt, which may itself end soon or expire. */
function renewal({ random, bolts, beginMs, endMs }: Period, group: Group): EventGroup[] {
  const { token } = group;
  const ttl = random.pick(["1m", "1h", "30d", "as before"]);
  const order =
    ttl === "as before"
      ? ({ do: "renew-token", enrollment_token: token } as const)
      : ({ do: "make-token", hostnames: hostnamesOf(group), uses: 100, ttl } as const);
  const events = [
    at(random.between(beginMs, endMs), { ...order, on: random.pick(bolts), as: `${token}-next` }),
    at(endMs, { do: "revoke-token", on: random.pick(bolts), enrollment_token: token }),
  ];
  return events.flatMap((event) => (random.percent(50) ? [[event]] : []));
}

/** The machines fail until they go. */
function badImage(group: Group, offMs: number): EventGroup {
  const fault = { fault: "resource-fails", envoys: hostnamesOf(group, "*"), resource: "file /etc/scenario" } as const;
  return [at(15_000, { ...fault, until: momentText(Math.max(offMs, 15_000) + 2_000) })];
}

function ban(group: Group, on: string, random: ScenarioRandom): EventInput {
  return random.percent(55)
    ? { do: "ban", on, envoys: hostnamesOf(group, "*") }
    : { do: "revoke-token", on, enrollment_token: group.token, machines: random.percent(75) };
}

/**
 * The same events for the first machine of the group, if they concern one ordinary machine of its bolt. Events that do
 * more with a hostname, such as enrolling or pinning it, stay as they are.
 */
function aimedAt(group: Group, events: EventGroup): EventGroup {
  const text = JSON.stringify(events);
  const hostname = /"envoys?":"((?:web|db)\d+\.b\d+\.example\.com)"/u.exec(text)?.[1];
  if (hostname?.includes(`.${group.owner}.`) !== true) return events;
  const aimed = events.map(({ atMs, event }) => {
    const fields = Object.entries(event).filter(([field, value]) => /^envoys?$/u.test(field) && value === hostname);
    return at(atMs, { ...event, ...Object.fromEntries(fields.map(([field]) => [field, hostnamesOf(group)])) });
  });
  return JSON.stringify(aimed).includes(hostname) ? events : aimed;
}
