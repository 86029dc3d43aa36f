/**
 * Judges a removal that a peer has shown with its grounds (removal-grounds.ts), and that this bolt cannot merge.
 * It is judged anew against the roster and the open streams each time, so one that is forged or outdated loses its
 * effect as soon as a member tells this bolt more (GS-103).
 */
import type { BoltId } from "../kernel/id.ts";
import { mayRemove, sponsorCutOff } from "./removal-grounds.ts";
import type { Roster } from "./roster.ts";
import type { Row } from "./row.ts";

export interface ShownRemoval {
  /** The peer that was dialled or asked. A refused dialler has no proof of who answered. */
  readonly by: BoltId;
  readonly row: Row;
  readonly grounds: readonly Row[];
}

/** The bolt that was shown a removal, with the peers to which it has a stream. */
interface Judge {
  readonly self: BoltId | null;
  readonly roster: Roster;
  readonly links: ReadonlySet<BoltId>;
}

/** What the removal makes of this bolt; null if it is not believed. */
export function effectOf(shown: ShownRemoval, { self, roster, links }: Judge): "removed" | "orphaned" | null {
  const { row, grounds } = shown;
  const view = roster.view();
  const own = self === null ? undefined : view.byId.get(self);
  const { id, genesis, origin, body } = row;
  if (own?.standing.status !== "member" || body.kind !== "remove") return null;
  if (genesis !== view.genesis || roster.index.has(id)) return null;
  if (body.target !== self) {
    // Members keep streams with an orphaned bolt as with any stranger, so open streams tell nothing here.
    const sponsor = sponsorCutOff(body, own, grounds, roster);
    return sponsor !== undefined && mayRemove(origin, sponsor, grounds, roster) ? "orphaned" : null;
  }
  // If the roster knows the remover, the waiting row decides while any stream is open (own-phase.ts).
  const isKnown = view.byId.has(origin) || view.recoveryKeys.has(origin);
  const hasBetterSource = isKnown ? links.size > 0 : witnessesOf(shown, roster).some((bolt) => links.has(bolt));
  return !hasBetterSource && mayRemove(origin, own, grounds, roster) ? "removed" : null;
}

/**
 * The bolts whose word counts against the removal if they take this bolt for a member: the one that has shown it, and
 * the signers of the rows that are missing here. Any other bolt may be out too, and lack the same rows.
 */
export function witnessesOf({ by, row, grounds }: ShownRemoval, roster: Roster): readonly BoltId[] {
  return [by, ...[row, ...grounds].flatMap(({ id, origin }) => (roster.index.has(id) ? [] : origin))];
}
