/** Drafts the PREFACE of a publish: what its POLICY row has to say for policy-order.ts, and has no field for. */
import type { BoltId, RowId } from "../kernel/id.ts";
import { Knowledge } from "./policy-order.ts";
import type { Roster } from "./roster.ts";
import { rowLimits, type Preface } from "./row.ts";
import { hasDeparted } from "./view.ts";

/** The PREFACE that `author` would write next. `shown` are versions that machines hold and this bolt may lack. */
export function draftPreface(roster: Roster, author: BoltId, tree: string, shown: readonly RowId[]): Preface {
  const view = roster.view();
  // All rows of a former member that count are here, so the version is above them anyway.
  const fenced = [...view.fenced]
    .filter(([bolt]) => !hasDeparted(view, bolt))
    .flatMap(([bolt, takeovers]) => takeovers.map((takeover) => ({ bolt, takeover })));
  return {
    kind: "preface",
    tree,
    fenced: fenced.slice(-rowLimits.prefaceRows),
    known: versionsBeside(roster, author).slice(0, rowLimits.prefaceRows),
    shown: shown.slice(0, rowLimits.prefaceRows),
  };
}

export function saysNothing({ fenced, known, shown }: Preface): boolean {
  return fenced.length + known.length + shown.length === 0;
}

/** The newest version of each branch that the author's next row would not descend from; a row has two parents only. */
function versionsBeside(roster: Roster, author: BoltId): readonly RowId[] {
  const { prev, seen } = roster.nextHeader(author, 0, 0);
  const known = new Knowledge(roster.index);
  for (const parent of [prev, seen]) if (parent !== null) known.add(parent);
  const beside: RowId[] = [];
  for (const { row } of roster.view().policies.toReversed()) {
    if (!known.has(row)) beside.push(row);
    known.add(row);
  }
  return beside;
}
