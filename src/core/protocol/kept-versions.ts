/** The number of versions that a bolt keeps for rollbacks and diffs, which is `policy.keep` in server.yaml. */

/** `usual` is the default and the least: a bolt has so many in its database, and any further ones in its archive. */
export const keepLimits = { usual: 20, most: 1_000 } as const;

export function keepOf({ policyKeep }: { readonly policyKeep?: number }): number {
  return policyKeep ?? keepLimits.usual;
}
