/**
 * Says from the roster which versions of the policy knew each other. Two that did not are rivals (PO-102). The order of
 * the history makes one of them live, but that is nobody's decision. Somebody has decided against a rival by removing its
 * bolt, or by a publish that stands above it (stamps.ts).
 */
import type { Version } from "../../fleet-model/rollout.ts";
import { memoized } from "../../kernel/collections.ts";
import type { BoltId, RowId } from "../../kernel/id.ts";
import type { LivePolicy } from "../../policy/live.ts";
import type { HeldVersion } from "../../protocol/policy.ts";
import { Knowledge } from "../../roster/policy-order.ts";
import type { RosterView } from "../../roster/view.ts";
import type { World } from "../context.ts";
import { publicationOf, standsAbove } from "./stamps.ts";
import { accepts } from "../accepted-bolts.ts";

/** Every status asks, and finding the rivals of a version walks the whole roster. */
const rivalsIn = memoized((_history: readonly Version[]) => new Map<RowId | null, readonly Version[]>());
const knowledgeIn = memoized((_history: readonly Version[]) => new Map<string, Knowledge>());
const decidedIn = memoized((_view: RosterView) => new Map<RowId | null, readonly Version[]>());

/** The accepted rivals of the version with this row, in the order of the history. */
export function acceptedBeside({ row }: Pick<Version, "row">, world: World): readonly Version[] {
  const found = rivalsIn(world.roster.view().policies).getOrInsertComputed(row, () => concurrentWith(row, world));
  return found.filter(({ author }) => author === null || accepts(world, author));
}

/** Those of them against which nobody has decided. */
export function undecidedBeside(version: Pick<Version, "row">, world: World): readonly Version[] {
  const rivals = acceptedBeside(version, world);
  if (rivals.length === 0) return rivals;
  const decided = decidedIn(world.roster.view()).getOrInsertComputed(version.row, () => decidedAgainst(version, world));
  return rivals.filter((one) => !decided.includes(one));
}

/** Whether the version that a machine holds is an undecided rival of the one that it would be given (PO-150). */
export function isRivalOf(given: LivePolicy | null, { published }: HeldVersion, world: World): boolean {
  return given !== null && undecidedBeside(given, world).some(({ row }) => row === published?.row);
}

function decidedAgainst({ row }: Pick<Version, "row">, world: World): readonly Version[] {
  const { policies, byId } = world.roster.view();
  const rivals = new Set(rivalsIn(policies).get(row));
  const known = policies
    .slice(0, policies.findLastIndex((one) => one.row === row) + 1)
    .filter((one) => !rivals.has(one));
  const shown = row === null ? null : new Knowledge(world.roster.index, 0, true).add(row);
  return policies.filter((rival) => {
    if (!rivals.has(rival)) return false;
    const published = publicationOf(rival.row, world);
    const isReplaced = published !== null && known.some((one) => standsAbove(one.row, published, world));
    return isReplaced || shown?.has(rival.row) === true || byId.get(rival.author)?.standing.status === "removed";
  });
}

/**
 * A version with the same bytes as the given one has lost nothing, and stands for all that its publisher knew. So does one
 * that the given side has published too, as when a rollback is ordered on both sides.
 */
function concurrentWith(given: RowId | null, { roster }: World): readonly Version[] {
  const { policies } = roster.view();
  const at = policies.findLastIndex(({ row }) => row === given);
  if (given === null || at < 0) return [];
  const known = new Knowledge(roster.index);
  for (const { row, tree } of policies) if (tree === policies[at]?.tree) known.add(row);
  const rank = roster.get(given)?.message.rank;
  // With `policy.accept` or authors, years of versions may follow the live one. Once one knows it, so does the rest of its log.
  const aware = new Map<BoltId, RowId>();
  const knowsGiven = (row: RowId, author: BoltId): boolean => {
    const earlier = aware.get(author);
    const follows = earlier !== undefined && roster.index.isAncestorByPrev(earlier, row);
    const knows = follows || new Knowledge(roster.index, rank).add(row).has(given);
    if (knows) aware.set(author, row);
    return knows;
  };
  const beside = policies.filter(
    ({ row, author }, place) => !known.has(row) && (place < at || !knowsGiven(row, author)),
  );
  for (const { row, tree } of beside) {
    const twins = policies.filter((one) => one.tree === tree && known.has(one.row));
    const own = twins.length === 0 ? null : new Knowledge(roster.index).add(row);
    if (twins.some((twin) => own?.has(twin.row) === false)) known.add(row);
  }
  return beside.filter(({ row }) => !known.has(row));
}

/**
 * Returns the test whether the publisher of a version knew an earlier one of this history. Both sides of a split count
 * on from the same number, so the roster is not read while the numbers rise.
 */
export function knowledgeAmong(
  history: readonly Version[],
  { roster }: World,
): (one: Version, earlier: Version) => boolean {
  if (history.every((one, at) => one.version > (history[at - 1]?.version ?? 0))) return () => true;
  const ranks = history.flatMap(({ row }) => (row === null ? [] : (roster.get(row)?.message.rank ?? [])));
  const rankMin = ranks.reduce((a, b) => Math.min(a, b), Infinity);
  const known = knowledgeIn(roster.view().policies);
  return ({ row }, earlier) => {
    if (row === null || earlier.row === null) return true;
    return known
      .getOrInsertComputed(`${row} ${rankMin}`, () => new Knowledge(roster.index, rankMin, true).add(row))
      .has(earlier.row);
  };
}
