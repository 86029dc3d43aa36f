/** The theme `noise` of random scenarios: machines reboot, go off, arrive, retire, and fail a run now and then. */
import { at, momentText, type EventInput, type TimedEvent } from "../event-group.ts";
import { periodOf, type Period, type Theme } from "../theme.ts";

/** About the time of a rollout with three waves. Fleets are small, so the rates are far above real ones. */
export const rolloutMs = 150_000;

function perRollout(times: number): string {
  return `${times}/${momentText(rolloutMs)}`;
}

/** `flaky` has the ids of a resource that fails seldom, and of one that may fail more often. */
export function noise({ random, beginMs, endMs }: Period, flaky: readonly [string, string]): TimedEvent[] {
  const until = momentText(endMs);
  const flakes = { fault: "resource-flakes", until } as const;
  const kinds: readonly (readonly [percent: number, EventInput])[] = [
    [70, { fault: "machines-reboot", until, rate: perRollout(random.pick([1, 3])), takes: "2s..40s" }],
    [40, { fault: "machines-go-off", until, rate: perRollout(1), takes: "1m..5m" }],
    [40, { fault: "machines-retire", until, rate: perRollout(1), after: random.pick(["5s", "40s"]) }],
    [60, { ...flakes, resource: flaky[0], share: random.pick(["0.5%", "2%"]) }],
    [50, { ...flakes, resource: flaky[1], share: random.pick(["0.5%", "1%", "4%"]) }],
  ];
  return kinds.flatMap(([percent, event]) => (random.percent(percent) ? at(beginMs - 10_000, event) : []));
}

export function arrivals({ bolts, beginMs, endMs }: Period, times: number): TimedEvent {
  const whom = { on: bolts, hostname: "web-new{n}.{name}.example.com" };
  return at(beginMs, { fault: "machines-arrive", until: momentText(endMs), rate: perRollout(times), ...whom });
}

export const noiseTheme: Theme = (context) => {
  const { actors, random } = context;
  const period = periodOf(context);
  const lines = [{ match: "*", crates: ["base" as const, "web" as const] }];
  const base = at(25_000, { do: "publish-crates", on: actors.anchor.name, says: "before the noise", lines });
  const events = [base, ...noise(period, ["file /etc/scenario", "package nginx"])];
  if (random.percent(50)) events.push(arrivals(period, random.pick([2, 6])));
  return { groups: events.map((event) => [event]), events: [] };
};
