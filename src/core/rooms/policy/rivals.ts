/**
 * Finds the rivals of the live version: those that were published without knowledge of it, and that its publisher did
 * not know either. Their changes are not live, although nobody has decided against them (PO-102).
 */
import { Knowledge } from "../../roster/policy-order.ts";
import type { World } from "../context.ts";
import { mayServe } from "./authors.ts";
import { acceptedOf, type PolicyVersion } from "./history.ts";
import type { PolicyRoom } from "./state.ts";

/** The last result for each history, since every status asks, and finding it walks the whole roster. */
const found = new WeakMap<readonly PolicyVersion[], { live: PolicyVersion; concurrent: readonly PolicyVersion[] }>();

/** The rivals, in the order of the history. Proposals and invalid versions were never meant to be live here. */
export function rivalsOf(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  const { policies } = world.roster.view();
  const isWhole = ({ tree }: PolicyVersion): boolean =>
    !room.unservable.has(tree) && (room.authors.versions.get(tree)?.missing ?? 0) === 0;
  const live = acceptedOf(world, policies).findLast(
    (one) => isWhole(one) && (!room.held.has(one.tree) || mayServe(room.authors, one.tree)),
  );
  if (live === undefined) return [];
  const last = found.get(policies);
  const concurrent = last?.live === live ? last.concurrent : concurrentWith(live, world);
  found.set(policies, { live, concurrent });
  return acceptedOf(world, concurrent).filter(isWhole);
}

/** A version with the same bytes as the live one has lost nothing, and stands for all that its publisher knew. */
function concurrentWith(live: PolicyVersion, { roster }: World): readonly PolicyVersion[] {
  const { policies } = roster.view();
  const known = new Knowledge(roster.index);
  for (const { row, tree } of policies) if (tree === live.tree) known.add(row);
  const at = policies.findLastIndex(({ row }) => row === live.row);
  const { row: liveRow } = live;
  if (liveRow === null) return [];
  const rank = roster.get(liveRow)?.message.rank;
  return policies.filter(
    ({ row }, position) =>
      !known.has(row) && (position < at || !new Knowledge(roster.index, rank).add(row).has(liveRow)),
  );
}
