/** Which rows of a set with gaps a roster takes, slow and obvious as reference-view.ts is. */
import { memoized } from "../../../src/core/kernel/collections.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import type { Row } from "../../../src/core/roster/row.ts";
import { before } from "./reference-view.ts";

/** The rows that can be merged with the GENESIS: those whose named rows can be merged too. */
export function mergeable(rows: readonly Row[]): Row[] {
  const merged: Row[] = [];
  for (let grew = true; grew;) {
    grew = false;
    for (const row of rows) {
      if (merged.includes(row)) continue;
      const names = namesOf(row);
      if (!names.every((name) => merged.some(({ id }) => id === name))) continue;
      merged.push(row);
      grew = true;
    }
  }
  return merged.sort(before);
}

/** The rows that have to be merged before this one. */
export const namesOf: (row: Row) => readonly RowId[] = memoized(({ genesis, prev, seen, body }) =>
  [genesis, prev, seen, ...namedIn(body)].filter((id) => id !== null),
);

export function namedIn(body: Row["body"]): readonly RowId[] {
  if (body.kind === "remove" || body.kind === "recovery") return body.cut;
  if (body.kind === "return") return body.takeovers;
  return body.kind === "admit" || body.kind === "revoke" ? [body.mint] : [];
}
