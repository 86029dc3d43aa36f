/** What terminal and pages say when a rebalance is to be stopped and none runs. */

export const noRebalanceText = "No rebalance is under way.";

/** Whether every bolt has answered, and none is rebalancing. */
export function isNoRebalance(status: {
  readonly bolts: readonly { readonly report: { readonly state: string } | null }[];
}): boolean {
  return status.bolts.every(({ report }) => report !== null && report.state !== "rebalancing");
}
