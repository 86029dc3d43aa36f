/**
 * What a restore takes over from the database that it replaces, so that it lets nobody back in (BK-106). Both the removal
 * log and the roster are sets that only grow, so these writes add what a peer would have sent.
 */
import type { RemovalPage } from "../../core/fleet-model/removal-page.ts";
import type { SavedState, Write } from "../../core/protocol/durable.ts";
import { pageSetting, savedPages } from "../../core/protocol/removals.ts";
import type { SignedRow } from "../../core/roster/row.ts";
import { RemovalLog } from "../../core/rooms/envoys/removals/removal-log.ts";

/** The rows that end a member, an invite or a recovery key. */
const endingKinds: ReadonlySet<SignedRow["message"]["body"]["kind"]> = new Set([
  "remove",
  "leave",
  "revoke",
  "recovery",
]);

/** The writes for the database of a backup. `replaced` is a database of the same server. */
export function keptRemovals(replaced: SavedState, backup: SavedState): Write[] {
  const pages = keptPages(replaced, backup).map(([slot, page]) => pageSetting(slot, page));
  return [...pages, ...keptRows(replaced, backup)];
}

/** The pages of the removal log that the backup lacks, each with its slot there. */
export function keptPages(replaced: SavedState, backup: SavedState): (readonly [slot: number, page: RemovalPage])[] {
  const pages = savedPages(backup);
  const log = new RemovalLog(pages);
  let nextSlot = ([...pages.keys()].at(-1) ?? -1) + 1;
  return [...savedPages(replaced).values()].flatMap((page) => {
    const place = log.placeOf(page);
    if (place === "held") return [];
    const slot = place === "new" ? nextSlot++ : place;
    log.put(slot, page);
    return [[slot, page] as const];
  });
}

/**
 * A row counts only with those before it, so all rows up to the last ending one are kept. A database that lacks rows of
 * the backup belongs to another spanner or history, and its rows would fork the server's log.
 */
function keptRows(replaced: SavedState, backup: SavedState): Write[] {
  const known = new Set(backup.rows.map(({ message }) => message.id));
  const later = replaced.rows.filter(({ message }) => !known.has(message.id));
  if (replaced.rows.length - later.length < known.size) return [];
  const last = later.reduce(
    (most, { message }) => Math.max(most, endingKinds.has(message.body.kind) ? message.rank : -1),
    -1,
  );
  return later.flatMap((row) => (row.message.rank <= last ? [{ type: "row", row }] : []));
}
