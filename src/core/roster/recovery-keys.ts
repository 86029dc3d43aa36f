/**
 * Which key is the recovery key, from the set of rows alone (VI-24, VI-25). The oldest member replaces it, and it
 * removes the oldest member; either may be the stolen one. So a replacement that the former key has signed too is
 * judged without that key's later rows, and one that it has not signed with them.
 */
import type { BoltId } from "../kernel/id.ts";
import type { RowIndex } from "./row-index.ts";
import type { ReplaceRecovery, SignedRow } from "./row.ts";
import type { RecoveryKey, RecoveryKeys } from "./view.ts";
import { ownRowCounts, walkWith, type WalkResult } from "./walk.ts";

/** Recovery keys in the life of a spanner. */
export const recoveryKeysMax = 32;
/** Replacements of one key that are tried, for each costs a walk. */
const triesMax = 8;

/** The walk of the whole set, with the recovery keys that follow from it. */
export function walk(index: RowIndex): WalkResult {
  const genesis = index.genesis()?.message;
  if (genesis?.body.kind !== "genesis") return walkWith(index, new Map());
  let key = genesis.body.recoveryKey;
  let result = walkWith(index, new Map([[key, { since: genesis.id, cut: null, replacedBy: null }]]));
  while (result.recoveryKeys.size < recoveryKeysMax) {
    const row = replacementOf(key, result, index);
    if (row === undefined) break;
    key = bodyOf(row).key;
    result = walkWith(index, keysAfter(result.recoveryKeys, row, null));
  }
  return result;
}

/** Of several, one with consent comes first, then that of the older bolt, then the first in row order. */
function replacementOf(former: BoltId, before: WalkResult, index: RowIndex): SignedRow | undefined {
  const rows = index.replacementsOf(former).filter((row) => {
    const { key, consent } = bodyOf(row);
    if (key === before.founder || before.recoveryKeys.has(key)) return false;
    return consent !== null || isByOldest(row, before, index);
  });
  if (rows.length > 1) {
    const { admitted } = walkWith(index, new Map());
    const orderOf = (row: SignedRow): number => admitted.get(row.message.origin)?.member.order ?? admitted.size;
    const lacksConsent = (row: SignedRow): number => Number(bodyOf(row).consent === null);
    rows.sort((a, b) => lacksConsent(a) - lacksConsent(b) || orderOf(a) - orderOf(b));
  }
  return rows
    .slice(0, triesMax)
    .find((row) => isByOldest(row, walkWith(index, keysAfter(before.recoveryKeys, row, [])), index));
}

/** Whether the row counts, and all older keys were out before it. */
function isByOldest({ message: { id, origin, rank } }: SignedRow, { admitted }: WalkResult, index: RowIndex): boolean {
  for (const one of admitted.values()) {
    if (one.member.id === origin) return ownRowCounts(id, one, index);
    const exits = [one.leave, one.removes[0]?.row];
    if (!exits.some((exit) => (exit?.message.rank ?? rank) < rank)) return false;
  }
  return false;
}

/** `cut`: of the new key, whose own rows have no say in whether it is the recovery key. */
function keysAfter(keys: RecoveryKeys, row: SignedRow, cut: RecoveryKey["cut"]): RecoveryKeys {
  const { id } = row.message;
  const body = bodyOf(row);
  const former = { since: keys.get(body.former)?.since ?? id, cut: body.cut, replacedBy: id };
  return new Map(keys).set(body.former, former).set(body.key, { since: id, cut, replacedBy: null });
}

function bodyOf({ message }: SignedRow): ReplaceRecovery {
  return message.body as ReplaceRecovery;
}
