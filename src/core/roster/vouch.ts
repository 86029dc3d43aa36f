/**
 * Finds the rows that decide something here and that no exchange would pass on (RO-15).
 *
 * An exchange sends only the rows that count, with their ancestors (RO-14). But the view also reads some of the others:
 * an ADMIT beyond a cut has spent its invite, and a LEAVE beyond a cut may be what made the author of a RECOVERY the
 * oldest bolt. A member that holds such a row writes a VOUCH that descends from it. The VOUCH counts, so the row
 * travels as its ancestor, also to and through releases that do not know the kind (RO-5).
 */
import type { BoltId } from "../kernel/id.ts";
import { closureOf } from "./ancestry.ts";
import { prefaceOf } from "./policy-order.ts";
import type { Roster } from "./roster.ts";
import { compareSignedRows } from "./row-index.ts";
import type { Body, RowDraft, SignedRow } from "./row.ts";

/** Even where they do not count, these decide which invites are spent, and which key is the recovery key. */
const decidingKinds: ReadonlySet<Body["kind"]> = new Set(["admit", "leave", "remove", "recovery"]);

/** Whether a member may have more to vouch for, now that this row is merged. It is false for most rows, and cheap. */
export function mayHideRows({ message: { id, body } }: SignedRow, roster: Roster): boolean {
  return (
    decidingKinds.has(body.kind) || body.kind === "preface" || (body.kind === "policy" && !roster.view().counts(id))
  );
}

/** The highest row that decides without being passed on. It goes first, because its ancestors travel with it. */
export function hiddenRow(roster: Roster): SignedRow | undefined {
  const { index } = roster;
  const view = roster.view();
  const cutLogs = index.authors().filter((author) => !index.headIds(author).every((id) => view.counts(id)));
  if (cutLogs.length === 0) return undefined;
  // Without a PREFACE the versions stand in row order. With one, what each version knew matters too (policy-order.ts).
  const hasPreface = view.policies.some(({ row }) => prefaceOf(index, row) !== undefined);
  const deciding = cutLogs
    .flatMap((author) => index.ofAuthor(author))
    .filter(({ message: { body } }) => decidingKinds.has(body.kind) || (hasPreface && body.kind === "policy"))
    .filter(({ message }) => !view.counts(message.id));
  if (deciding.length === 0) return undefined;
  const passedOn = closureOf(index, [...view.countingHeads.values()].flat());
  return deciding.sort(compareSignedRows).findLast(({ message }) => !passedOn.has(message.id));
}

/**
 * The next VOUCH of a member; null when it has nothing to vouch for. Its `seen` is the hidden row rather than the
 * highest one, so that a flood of other rows that were cut off stays where it is.
 */
export function draftVouch(roster: Roster, author: BoltId, incarnation: number, wallMs: number): RowDraft | null {
  const hidden = hiddenRow(roster);
  if (hidden === undefined) return null;
  return { header: roster.nextHeader(author, incarnation, wallMs, hidden), body: { kind: "vouch" } };
}
