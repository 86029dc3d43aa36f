/** Finds what a cut would undo, for the dry run of a removal. */
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { CutPreview } from "../../../protocol/recovery.ts";
import { isWithinHeads } from "../../../roster/ancestry.ts";
import { reportedKinds } from "../../../roster/computed-view.ts";
import { nameIn } from "../../../roster/names.ts";
import type { Roster } from "../../../roster/roster.ts";
import { compareSignedRows } from "../../../roster/row-index.ts";
import { rowText } from "../../../roster/row-text.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { Member, RosterView } from "../../../roster/view.ts";
import type { World } from "../../context.ts";

const statementsMax = 100;

/** All rows of the cut have to be held. */
export function previewCut(
  target: BoltId,
  by: BoltId | null,
  cut: readonly RowId[],
  { roster, self }: World,
): CutPreview {
  const view = roster.view();
  const { lost, out } = lossesBy(target, by, cut, roster);
  // A bolt whose removal is undone counts as a member again.
  const seated = view.admitted.filter(
    ({ id, standing }) =>
      id !== target && standing.status !== "left" && (standing.status !== "removed" || lost.has(standing.row)),
  );
  const bolts = seated
    .filter(({ id }) => out.has(id))
    .map((member) => ({
      bolt: member.id,
      name: member.name,
      isThisServer: member.id === self,
      keptBy: admissionBy(target, member, view),
    }));
  const rows = [...lost.values()].filter(({ message }) => reportedKinds.has(message.body.kind)).sort(compareSignedRows);
  const statements = rows.slice(0, statementsMax).map((row) => ({
    row: row.message.id,
    signedMs: row.message.wallMs,
    says: rowText(row, (bolt) => nameIn(view, bolt)),
  }));
  return { bolts, membersLeft: seated.length - bolts.length, statements, statementCount: rows.length };
}

/**
 * Predicts the rows that the removal would undo (`lost`), and the keys that would lose their authority (`out`). Every
 * row in `lost` is in force today and has its author in `out`. Every key in `out` but `target` is named by a lost row.
 *
 * For example, `target` admitted A within `cut` and B beyond it, and B admitted C. Then `out` is `target`, B and C, and
 * `lost` has the ADMIT of B and the rows of B and C. A is not affected.
 */
function lossesBy(
  target: BoltId,
  by: BoltId | null,
  cut: readonly RowId[],
  roster: Roster,
): { lost: Map<RowId, SignedRow>; out: Set<BoltId> } {
  const { index } = roster;
  const view = roster.view();
  const undone = new Set(view.undone.map(({ row }) => row));
  const lost = new Map<RowId, SignedRow>();
  const isInForce = ({ message: { id } }: SignedRow): boolean => view.counts(id) && !undone.has(id) && !lost.has(id);
  // A recovery key cannot undo the replacements that led to it (recovery-keys.ts).
  const keys = [...view.recoveryKeys.keys()];
  const safeKeys = by === null ? [] : keys.slice(0, keys.indexOf(by) + 1);
  const out = new Set([target]);
  // `out` is also the work list: iterating a Set visits the keys added meanwhile, each once, so cycles end.
  for (const author of out) {
    for (const row of index.ofAuthor(author)) {
      const { id, body } = row.message;
      // Only `target` keeps its rows within `cut`. The other authors would never have had the right to sign.
      if (!isInForce(row) || (author === target && isWithinHeads(id, cut, index))) continue;
      if (body.kind === "recovery" && safeKeys.includes(body.key)) continue;
      lost.set(id, row);
      // A recovery key falls only with the row that installed it (`since`), not with another that names it.
      if (body.kind === "recovery" && view.recoveryKeys.get(body.key)?.since === id) out.add(body.key);
      const key = body.kind === "admit" ? body.key : body.kind === "leave" ? body.successor?.key : undefined;
      // The founder is its own `sponsor`, and owes its place to no ADMIT or LEAVE.
      if (key === undefined || view.byId.get(key)?.sponsor === key) continue;
      // Several rows may let `key` in. Each is tested after it enters `lost`, so the last one puts `key` in `out`.
      if (!index.admitsOf(key).some(isInForce) && !index.successionsOf(key).some(isInForce)) out.add(key);
    }
  }
  return { lost, out };
}

/** The row by which the target admitted this member, or its sponsor, and so on. */
function admissionBy(target: BoltId, member: Member, view: RosterView): RowId | null {
  const chain = new Set([member]);
  for (const { sponsor, admittedBy } of chain) {
    if (sponsor === target) return admittedBy;
    chain.add(view.byId.get(sponsor) ?? member);
  }
  return null;
}
