/**
 * The published policies: which one this bolt serves, and the bytes of which ones it keeps. The last accepted one in
 * the history is live (PO-7, PO-8).
 */
import type { Version } from "../../../fleet-model/rollout.ts";
import { accepts } from "../../accepted-bolts.ts";
import type { PlainWorld } from "../../context.ts";
import { keepLimits } from "../../../protocol/kept-versions.ts";

/** The number of versions whose bytes a bolt fetches and has in its database, whatever `policy.keep` says. */
export const keptPolicies: number = keepLimits.usual;

/** A published policy. */
export type PolicyVersion = Version;

/** The history, oldest first: that of the standalone server until the first POLICY row counts. */
export function historyOf(world: PlainWorld, standaloneHistory: readonly PolicyVersion[]): readonly PolicyVersion[] {
  const { policies } = world.roster.view();
  return policies.length > 0 ? policies : standaloneHistory;
}

/** The policies of this bolt and of the bolts in `policy.accept`. */
export function acceptedOf<T extends Pick<PolicyVersion, "author">>(
  world: PlainWorld,
  history: readonly T[],
): readonly T[] {
  if (world.config.policyAccept === null) return history;
  const authors = [...new Set(history.map(({ author }) => author))];
  const accepted = new Set(authors.filter((author) => author === null || accepts(world, author)));
  return history.filter(({ author }) => accepted.has(author));
}

/** The digests of the policies to hold, newest first. */
export function treesToHold(accepted: readonly PolicyVersion[]): readonly string[] {
  return [
    ...new Set(
      accepted
        .slice(-keptPolicies)
        .reverse()
        .map(({ tree }) => tree),
    ),
  ];
}

/** The newest policy that can be served. */
export function newestServable(
  accepted: readonly PolicyVersion[],
  isServable: (tree: string) => boolean,
): PolicyVersion | undefined {
  return accepted.findLast(({ tree }) => isServable(tree));
}

/** The version that a rollback to this number means. Of several, it is the one with the rollback's own `tree`. */
export function rollbackTarget(
  history: readonly PolicyVersion[],
  to: number | undefined,
  tree: string,
): PolicyVersion | undefined {
  const targets = history.filter(({ version }) => version === to);
  return targets.findLast((one) => one.tree === tree) ?? targets.at(-1);
}
