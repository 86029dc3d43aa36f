/**
 * What a restore takes over from the database that it replaces, so that it lets nobody back in (BK-106). Both the removal
 * log and the roster are sets that only grow, so these writes add what a peer would have sent.
 */
import type { RemovalPage } from "../../core/fleet-model/removal-page.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { decodePolicy } from "../../core/policy/codec.ts";
import { filesOf } from "../../core/policy/file-source.ts";
import type { SavedState, Write } from "../../core/protocol/durable.ts";
import { pageSetting, savedPages } from "../../core/protocol/removals.ts";
import type { SignedRow } from "../../core/roster/row.ts";
import { RemovalLog } from "../../core/rooms/fleet/envoys/removals/removal-log.ts";
import { baseWrite, savedBase } from "../../core/rooms/policy/policy/stacks-base.ts";

/** The rows that end a member, an invite or a recovery key. */
const endingKinds: ReadonlySet<SignedRow["message"]["body"]["kind"]> = new Set([
  "remove",
  "leave",
  "revoke",
  "recovery",
]);

/** The writes for the database of a backup. `replaced` is a database of the same server, whose key is `self`. */
export function keptRemovals(replaced: SavedState, backup: SavedState, self: string): Write[] {
  const pages = keptPages(replaced, backup).map(([slot, page]) => pageSetting(slot, page));
  return [...pages, ...keptHistory(replaced, backup, self)];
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

/** The digests of the files that the policies among these writes name. */
export function filesNamedBy(writes: readonly Write[]): string[] {
  return writes.flatMap((one) => {
    const policy = one.type === "policy" && one.bytes !== null ? decodePolicy(one.bytes) : null;
    return policy === null || policy instanceof Malformed ? [] : filesOf(policy).map(({ digest }) => digest);
  });
}

/**
 * A row counts only with those before it, and a part of the history could hold a freeze without its end. So one ending
 * row keeps all later ones. A database that lacks rows of the backup belongs to another spanner or history, and its rows
 * would fork the server's log.
 */
function keptHistory(replaced: SavedState, backup: SavedState, self: string): Write[] {
  const known = new Set(backup.rows.map(({ message }) => message.id));
  const later = replaced.rows.filter(({ message }) => !known.has(message.id));
  if (replaced.rows.length - later.length < known.size) return [];
  if (!later.some(({ message }) => endingKinds.has(message.body.kind))) return [];
  const versions = later.flatMap(({ message: { origin, body } }) => (body.kind === "policy" ? [{ origin, body }] : []));
  const trees = new Set<string>(versions.map(({ body }) => body.tree));
  const writes = [
    ...later.map((row): Write => ({ type: "row", row })),
    ...replaced.policies.flatMap((one): Write[] => (trees.has(one.digest) ? [{ type: "policy", ...one }] : [])),
  ];
  // stacks/ is that of the backup, so it lacks this server's own later versions too (PO-27).
  const base = savedBase(backup) ?? { rows: [], body: null };
  const restoredAt = versions.reduce(
    (least, { origin, body }) => (origin === self ? Math.min(least, body.version - 1) : least),
    base.restoredAt ?? Infinity,
  );
  return restoredAt === Infinity ? writes : [...writes, baseWrite({ ...base, restoredAt })];
}
