/** The freezes and holds that a restore takes over from the database of a standalone server (BK-107). */
import type { SavedState, Write } from "../../core/protocol/durable.ts";
import { StandingPauses } from "../../core/rooms/policy/pauses/standing.ts";
import { listWrites, savedState, type LocalPause } from "../../core/rooms/policy/pauses/state.ts";
import type { Freeze, Hold } from "../../core/roster/pause-rows.ts";

/**
 * The writes for the database of a backup, and the pauses of `replaced` that are then in force. `isLater`: that database
 * knows all that the backup does. Otherwise, and if it has carried its pauses into rows, those of the backup stay too.
 */
export function keptPauses(
  replaced: SavedState,
  backup: SavedState,
  isLater: boolean,
  wallMs: number,
): { readonly writes: Write[]; readonly inForce: (Freeze | Hold)[] } {
  const present = savedState(replaced.settings).local;
  const former = savedState(backup.settings).local;
  const isWhole = isLater && !replaced.rows.some(({ message }) => message.body.kind === "pause");
  const keyOf = ({ begins, ends }: LocalPause): string => begins?.id ?? `end ${ends.join()}`;
  const known = new Set(former.map(keyOf));
  const all = isWhole ? present : [...former, ...present.filter((one) => !known.has(keyOf(one)))];
  const rows = all.map((body) => ({ body, author: null }));
  const { freezes, holds } = new StandingPauses(rows, () => true, wallMs);
  const inForce = [...freezes, ...[...holds.values()].flat()];
  return {
    writes: listWrites("pauses", former, all),
    inForce: inForce.filter(({ id }) => present.some(({ begins }) => begins?.id === id)),
  };
}
