/**
 * What work costs a bolt: processor time of all threads of a real vigosrv, in µs, on an EPYC core at 2.4 GHz. Each
 * cost names the figure of `vigosim bench` that gives it.
 */

export const benchCosts = {
  connection: { us: 5_000, from: "cost_connection_us", of: "A new connection of an agent, with its handshake" },
  checkin: { us: 120, from: "cost_checkin_us", of: "A check-in, or another question of an agent" },
  report: { us: 800, from: "cost_report_us", of: "The report of a run" },
  enrollment: { us: 6_000, from: "cost_enrollment_us", of: "An enrollment" },
  adoption: { us: 7_000, from: "cost_adoption_us", of: "The adoption of a machine of a dead bolt" },
  catalog: { us: 150, from: "cost_catalog_us", of: "A catalog in the answer to a check-in, of six resources" },
  message: {
    us: 220,
    from: "cost_checkin_us and one signature of check_10k_signatures_ms",
    of: "A message of a peer, a timer, a finished write or an operator's request",
  },
} as const;

/** The share of a connection's cost that is left when its agent has hung up: cost_abandoned_connection_us. */
export const abandonedShare = 0.27;
/** The share of a check-in's cost for a request that is refused or dropped unread. */
export const refusalShare = 0.25;

export type CostName = keyof typeof benchCosts;
export type Costs = Readonly<Record<CostName, number>>;

/** One value for each cost. */
export function forEachCost<Value>(valueOf: (name: CostName) => Value): Record<CostName, Value> {
  // Both casts only name the keys of `benchCosts` again.
  const entries = Object.keys(benchCosts).map((name) => [name, valueOf(name as CostName)]);
  return Object.fromEntries(entries) as Record<CostName, Value>;
}
