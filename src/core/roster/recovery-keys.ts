/**
 * Decides which key is the recovery key, from the set of rows alone (VI-24, VI-25).
 *
 * The oldest member can replace the recovery key with a RECOVERY row, and the recovery key can remove the oldest
 * member. Either of the two may be the stolen one. So if the former key has signed the replacement too (its consent),
 * its later rows cannot undo the replacement. Without consent they can, by removing the member that wrote it.
 */
import type { BoltId } from "../kernel/id.ts";
import type { RowIndex } from "./row-index.ts";
import type { ReplaceRecovery, SignedRow } from "./row.ts";
import type { RecoveryKey, RecoveryKeys } from "./view.ts";
import { ownRowCounts, walkWith, type WalkResult } from "./walk.ts";

/** The maximum number of recovery keys in the life of a spanner. */
export const recoveryKeysMax = 32;
/** The maximum number of replacements that are tried for one key, because each costs a walk. */
const triesMax = 8;

/** Finds the members (`walk.ts`), and repeats that after each valid replacement of the recovery key. */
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

/**
 * The valid RECOVERY row that replaces this key, if any. Among several, a row with consent wins, then the row of the
 * older bolt, then the first in row order.
 */
function replacementOf(former: BoltId, before: WalkResult, index: RowIndex): SignedRow | undefined {
  const rows = index.replacementsOf(former).filter((row) => {
    const { key, consent } = bodyOf(row);
    if (key === before.founder || before.recoveryKeys.has(key)) return false;
    return consent !== null || isByOldest(row, before, index);
  });
  if (rows.length > 1) {
    // Seniority is taken from a walk without any recovery key, so that the disputed keys cannot influence it.
    const { admitted } = walkWith(index, new Map());
    const orderOf = (row: SignedRow): number => admitted.get(row.message.origin)?.member.order ?? admitted.size;
    const lacksConsent = (row: SignedRow): number => Number(bodyOf(row).consent === null);
    rows.sort((a, b) => lacksConsent(a) - lacksConsent(b) || orderOf(a) - orderOf(b));
  }
  // A candidate is valid if its author is still the oldest member when the walk is repeated with it in effect.
  return rows
    .slice(0, triesMax)
    .find((row) => isByOldest(row, walkWith(index, keysAfter(before.recoveryKeys, row, [])), index));
}

/** Whether the row counts and its author was the oldest member: all older ones had left or been removed before. */
function isByOldest({ message: { id, origin, rank } }: SignedRow, { admitted }: WalkResult, index: RowIndex): boolean {
  for (const one of admitted.values()) {
    if (one.member.id === origin) return ownRowCounts(id, one, index);
    const exits = [one.leave, one.removes[0]?.row];
    if (!exits.some((exit) => (exit?.message.rank ?? rank) < rank)) return false;
  }
  return false;
}

/**
 * The recovery keys after this replacement. `cut` limits which rows of the new key count. It is empty while the
 * replacement is being judged, so that the new key's own rows cannot influence the verdict.
 */
function keysAfter(keys: RecoveryKeys, row: SignedRow, cut: RecoveryKey["cut"]): RecoveryKeys {
  const { id } = row.message;
  const body = bodyOf(row);
  const former = { since: keys.get(body.former)?.since ?? id, cut: body.cut, replacedBy: id };
  return new Map(keys).set(body.former, former).set(body.key, { since: id, cut, replacedBy: null });
}

/** The cast is safe because all rows here come from `replacementsOf`. */
function bodyOf({ message }: SignedRow): ReplaceRecovery {
  return message.body as ReplaceRecovery;
}
