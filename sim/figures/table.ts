/**
 * The figures of a run that are one number each. Bounds in scenarios, sweeps, the comparison with real servers and the
 * reference all take their names, units and descriptions from this table.
 */
import type { BoltTraffic, Delays, Figures } from "./figures.ts";

export type FigureUnit = "ms" | "count" | "1/s" | "B/s";

/** `never` is worse than any number: what was measured had not ended when the run did. Null: nothing was measured. */
export type FigureValue = number | "never" | null;

export interface FigureKind {
  readonly unit: FigureUnit;
  readonly about: string;
  /** The delays that it sums up, if any. */
  readonly of?: DelayName;
  /** A smaller fleet than the real one gives another value. */
  readonly growsWithFleet?: true;
  readonly read: (figures: Figures) => FigureValue;
  /** Why the value of this run may be far from that of real servers. */
  readonly caveat?: (figures: Figures) => string | undefined;
}

export type DelayName = Exclude<keyof Figures, "traffic" | "machines_moved" | "machines_harmed" | "lost_orders">;

export const growingDelays: ReadonlySet<DelayName> = new Set(["unserved", "rollout", "drain"]);

function time(of: DelayName, which: keyof Delays & `${string}_ms`, about: string): FigureKind {
  return {
    unit: "ms",
    about,
    of,
    ...(growingDelays.has(of) && { growsWithFleet: true }),
    read: ({ [of]: delays }) => {
      if (delays === undefined) return null;
      // Machines that were always served have been measured too.
      if (delays.count === 0) return of === "unserved" ? 0 : null;
      return delays[which] ?? "never";
    },
    caveat: (figures) => figures[of]?.caveat,
  };
}

/** The mean over all bolts and the whole run. */
function rate(of: Exclude<keyof BoltTraffic, "bolt">, unit: FigureUnit, about: string): FigureKind {
  return {
    unit,
    about,
    read: ({ traffic }) => {
      if (traffic === undefined || traffic.over_ms === 0 || traffic.bolts.some((bolt) => bolt[of] === null))
        return null;
      const sum = traffic.bolts.reduce((total, bolt) => total + (bolt[of] ?? 0), 0);
      return Math.round((1e6 * sum) / traffic.bolts.length / traffic.over_ms) / 1_000;
    },
  };
}

export const figureTable = {
  write_median: time("write_spread", "median_ms", "The median time of a write to all members that it can reach."),
  write_worst: time("write_spread", "worst_ms", "The longest time of a write to all members that it can reach."),
  writes_never: {
    unit: "count",
    of: "write_spread",
    caveat: ({ write_spread }) => write_spread.caveat,
    about: "The writes that some member within their reach still lacked at the end.",
    read: ({ write_spread: { count, never } }) => (count === 0 ? null : never),
  },
  heal: time("heal", "worst_ms", "The longest time from the end of a fault to equal rosters."),
  link_down_median: time("link_down", "median_ms", "The median time until a bolt marked a silent one as link down."),
  link_down_worst: time("link_down", "worst_ms", "The longest time until a bolt marked a silent one as link down."),
  stale_median: time("stale", "median_ms", "The median time until a bolt marked a silent one as stale."),
  stale_worst: time("stale", "worst_ms", "The longest time until a bolt marked a silent one as stale."),
  unserved_median: time("unserved", "median_ms", "The median length of the times for which a machine was not served."),
  unserved_worst: time("unserved", "worst_ms", "The longest time for which a machine was not served."),
  machines_unserved: {
    unit: "count",
    of: "unserved",
    growsWithFleet: true,
    about: "The machines that were refused or not served at some time.",
    read: ({ unserved }) => unserved?.machines ?? null,
  },
  rollout_time: time("rollout", "worst_ms", "The longest time from a staged publish to the finish of its rollout."),
  drain_time: time("drain", "worst_ms", "The longest time from the order to drain a bolt until it was drained."),
  machines_moved: {
    unit: "count",
    growsWithFleet: true,
    about: "The machines that went to another bolt.",
    read: ({ machines_moved }) => machines_moved ?? null,
  },
  machines_harmed: {
    unit: "count",
    growsWithFleet: true,
    about: "The machines that a bad version reached: those that got a state which harms them.",
    read: ({ machines_harmed }) => machines_harmed ?? null,
  },
  orders_lost: {
    unit: "count",
    about: "The orders that a bolt had stored, and that no running server had at the end.",
    read: ({ lost_orders }) => lost_orders?.length ?? null,
  },
  confirmed_orders_lost: {
    unit: "count",
    about: "Those of them whose command had exited with 0.",
    read: ({ lost_orders }) => lost_orders?.filter(({ answer }) => answer === "confirmed").length ?? null,
  },
  messages_sent: rate("messages_sent", "1/s", "The messages that a bolt sent to other bolts in a second, on average."),
  messages_received: rate("messages_received", "1/s", "The messages that it received from them in a second."),
  bytes_sent: rate("bytes_sent", "B/s", "The bytes that a bolt sent to other bolts in a second, on average."),
  bytes_received: rate("bytes_received", "B/s", "The bytes that it received from them in a second."),
} as const satisfies Record<string, FigureKind>;

export type FigureName = keyof typeof figureTable;

export const figureNames = Object.keys(figureTable) as [FigureName, ...FigureName[]];

/** A value with its unit, for people. */
export function figureText(value: FigureValue, unit: FigureUnit): string {
  if (value === null) return "not measured";
  if (value === "never" || unit === "count") return String(value);
  if (unit === "ms") return timeText(value);
  return `${value < 100 ? Number(value.toPrecision(3)) : Math.round(value)}${unit === "1/s" ? "/s" : " B/s"}`;
}

function timeText(ms: number): string {
  if (ms <= 999) return `${Math.ceil(ms)} ms`;
  if (ms < 100_000) return `${(ms / 1_000).toFixed(1)} s`;
  return ms < 600_000 ? `${Math.round(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`;
}
