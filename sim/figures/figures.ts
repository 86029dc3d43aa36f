/** The figures of a run, as `vigosim run -o json` prints them. Times are in ms. */

/** One thing that took time, such as a write on its way to all bolts. */
export interface Delay {
  readonly what: string;
  readonly at_ms: number;
  /** Null if it had not ended when the run did. */
  readonly after_ms: number | null;
}

/** All delays of one kind. Those that never ended count as longer than any other. */
export interface Delays {
  readonly count: number;
  readonly never: number;
  /** Null if nothing was measured, or if the delay in that place never ended. */
  readonly median_ms: number | null;
  readonly worst_ms: number | null;
  /** The longest ones, the worst first. */
  readonly slowest: readonly Delay[];
  /** Why real servers may take quite another time; left out where both are known to agree. */
  readonly caveat?: string;
}

/** The times for which machines were not served. `total_ms` is their sum, up to the end of the run. */
export interface Outages extends Delays {
  readonly machines: number;
  readonly total_ms: number;
}

/** The messages between one bolt and the others. The bytes are null in a run that does not count them. */
export interface BoltTraffic {
  readonly bolt: string;
  readonly messages_sent: number;
  readonly messages_received: number;
  readonly bytes_sent: number | null;
  readonly bytes_received: number | null;
}

export interface TrafficFigures {
  readonly over_ms: number;
  readonly bolts: readonly BoltTraffic[];
  readonly leaves_out: string;
}

/** An order that a bolt has stored, and that no running server has at the end. */
export interface LostOrder {
  readonly order: string;
  readonly bolt: string;
  readonly at_ms: number;
  /** What its operator was told. */
  readonly answer: "confirmed" | "unconfirmed" | "unanswered";
}

export interface Figures {
  /** From the moment at which a bolt has stored a write until all members that it can reach have it. */
  readonly write_spread: Delays;
  /** From the end of a fault until the bolts that can reach each other have equal rosters. */
  readonly heal: Delays;
  /** From the moment at which a bolt can no longer be reached until another one shows this mark, for each pair. */
  readonly link_down: Delays;
  readonly stale: Delays;
  /** Left out of a run on real processes, like the traffic, and of a run without machines. */
  readonly unserved?: Outages;
  readonly traffic?: TrafficFigures;
  /** From a staged publish to its finish, and from the order to drain until `drained`. Left out without such an order. */
  readonly rollout?: Delays;
  readonly drain?: Delays;
  /** The machines that have followed a hand-over or a failover. Left out like `unserved`. */
  readonly machines_moved?: number;
  /** The machines that have got a harmful state. Left out if no version has one. */
  readonly machines_harmed?: number;
  /** Left out if no order has written anything, or no member runs at the end. */
  readonly lost_orders?: readonly LostOrder[];
}

/** A delay while it is measured, in µs. `afterUs` is Infinity if it never ended. */
export interface Sample {
  readonly what: string;
  readonly atUs: number;
  readonly afterUs: number;
}

const slowestMax = 20;

export function delaysOf(samples: readonly Sample[]): Delays {
  const sorted = samples.toSorted((a, b) => (a.afterUs === b.afterUs ? a.atUs - b.atUs : b.afterUs - a.afterUs));
  const times = sorted.map(({ afterUs }) => afterUs);
  return {
    count: times.length,
    never: times.lastIndexOf(Infinity) + 1,
    median_ms: msOf(medianOfSorted(times)),
    worst_ms: msOf(times[0] ?? NaN),
    slowest: sorted
      .slice(0, slowestMax)
      .map(({ what, atUs, afterUs }) => ({ what, at_ms: Math.round(atUs) / 1_000, after_ms: msOf(afterUs) })),
  };
}

/** The median of numbers in either order; NaN without any. */
function medianOfSorted(sorted: readonly number[]): number {
  const middle = sorted.slice(Math.ceil(sorted.length / 2) - 1, Math.floor(sorted.length / 2) + 1);
  return middle.reduce((sum, one) => sum + one, 0) / middle.length;
}

function msOf(us: number): number | null {
  return Number.isFinite(us) ? Math.round(us) / 1_000 : null;
}

/** One figure over several runs. Never counts as infinite. */
export interface OverRuns<Run> {
  /** The runs that have the figure, the worst first. Equal ones keep their order. */
  readonly runs: readonly [Run, ...Run[]];
  readonly never: number;
  readonly median: number;
  readonly worst: number;
}

/** Null if no run has the figure. */
export function overRuns<Run>(all: readonly Run[], read: (run: Run) => number | "never" | null): OverRuns<Run> | null {
  const sorted = all
    .flatMap((run) => {
      const value = read(run);
      return value === null ? [] : { run, size: value === "never" ? Infinity : value };
    })
    .sort((a, b) => (a.size === b.size ? 0 : b.size - a.size));
  const [worst, ...others] = sorted;
  if (worst === undefined) return null;
  const sizes = sorted.map(({ size }) => size);
  const runs = [worst.run, ...others.map(({ run }) => run)] as const;
  return { runs, never: sizes.lastIndexOf(Infinity) + 1, median: medianOfSorted(sizes), worst: worst.size };
}
