/**
 * Decides when the live version has to be published again for bolts of 0.1.0, which serve the last POLICY row in row
 * order, and which bolt does that. rooms/policy/restating.ts writes the row.
 */
import type { BoltId } from "../kernel/id.ts";
import { prefaceOf, restatedBy } from "./policy-order.ts";
import type { Roster } from "./roster.ts";
import { isLost, type PublishedPolicy } from "./view.ts";

/** The number of last POLICY rows whose authors may restate the version of another bolt. */
const recentRows = 20;

/** `isOwn`: the bolt has published the version, or is the successor of the one that has. */
export interface DueRestatement {
  readonly live: PublishedPolicy;
  readonly isOwn: boolean;
}

/** The live version, if older bolts would serve another policy and `bolt` may restate it for them. */
export function dueRestatement(roster: Roster, bolt: BoltId): DueRestatement | undefined {
  const view = roster.view();
  const live = view.policies.at(-1);
  const rows = roster.index.policies();
  const last = rows.findLast(({ message: { id, origin } }) => view.byId.has(origin) && view.counts(id))?.message.body;
  if (live === undefined || last?.kind !== "policy" || last.tree === live.tree) return undefined;
  const standing = view.byId.get(live.author)?.standing;
  const isOwn = live.author === bolt || (standing?.status === "left" && standing.successor === bolt);
  return isOwn || mayStandIn(roster, bolt, live) ? { live, isOwn } : undefined;
}

/**
 * An older bolt applies `policy.accept` to the author of a restatement. So a bolt restates the version of another only
 * if that one may be old or is lost, and rows of its own have made older bolts differ.
 */
function mayStandIn(roster: Roster, bolt: BoltId, live: PublishedPolicy): boolean {
  const { index } = roster;
  if (prefaceOf(index, live.row) !== undefined && !isLost(roster.view(), live.author)) return false;
  const own = index
    .policies()
    .slice(-recentRows)
    .filter(({ message }) => message.origin === bolt);
  return own.some(({ message: { id } }) => prefaceOf(index, id) !== undefined || restatedBy(index, id) !== undefined);
}
