/**
 * Finds the rivals of the live version: those that were published without knowledge of it, and that its publisher did
 * not know either. Their changes are not live, although nobody has decided against them (PO-102).
 */
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { Knowledge } from "../../../roster/policy-order.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { mayBeServed } from "./authors.ts";
import { treesInUse } from "./base.ts";
import { acceptedOf, keptPolicies, treesToHold, type PolicyVersion } from "./history.ts";
import type { PolicyRoom } from "./state.ts";

/** The results for each history, since every status asks, and finding one walks the whole roster. */
const found = new WeakMap<readonly PolicyVersion[], Map<PolicyVersion, readonly PolicyVersion[]>>();

/** The rivals, in the order of the history. Proposals and invalid versions were never meant to be live here. */
export function rivalsOf(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  const accepted = acceptedOf(world, world.roster.view().policies);
  const isWhole = ({ tree }: PolicyVersion): boolean =>
    !room.unservable.has(tree) && (room.authors.versions.get(tree)?.missing ?? 0) === 0;
  const live = accepted.findLast((one) => isWhole(one) && mayBeServed(room, accepted, one));
  return live === undefined ? [] : acceptedBeside(live, world).filter(isWhole);
}

/**
 * The digests of the policies to fetch and keep: the last versions, older ones in use, and the last of those that were published beside
 * the newest. Only its bytes show that a version is signed, and a signed one is live however many others follow it.
 */
export function wantedTrees(
  room: PolicyRoom,
  accepted: readonly PolicyVersion[],
  world: PolicyWorld,
): readonly string[] {
  const newest = accepted.length > keptPolicies ? accepted.at(-1) : undefined;
  const beside = newest === undefined ? [] : treesToHold(acceptedBeside(newest, world));
  return [...treesToHold(accepted), ...treesInUse(room, world), ...beside];
}

function acceptedBeside(version: PolicyVersion, world: World): readonly PolicyVersion[] {
  const { policies } = world.roster.view();
  const results = found.get(policies) ?? new Map<PolicyVersion, readonly PolicyVersion[]>();
  const concurrent = results.get(version) ?? concurrentWith(version, world);
  found.set(policies, results.set(version, concurrent));
  return acceptedOf(world, concurrent);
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
  // With `policy.accept` or authors, years of versions may follow the live one. Once one knows it, so does the rest of its log.
  const aware = new Map<BoltId, RowId>();
  const knowsLive = (row: RowId, author: BoltId): boolean => {
    const earlier = aware.get(author);
    const follows = earlier !== undefined && roster.index.isAncestorByPrev(earlier, row);
    const knows = follows || new Knowledge(roster.index, rank).add(row).has(liveRow);
    if (knows) aware.set(author, row);
    return knows;
  };
  return policies.filter(({ row, author }, position) => !known.has(row) && (position < at || !knowsLive(row, author)));
}
