/** A roster that is given the writes of a history, beside a plain account of which rows it has to hold and which wait. */
import { compareText } from "../../../src/core/kernel/collections.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import type { SignedRow } from "../../../src/core/roster/row.ts";
import { difference, differenceText } from "./difference.ts";
import type { Written } from "./history.ts";
import { namesOf } from "./mergeable.ts";
import { idsOf, type WaitingPart } from "./readings.ts";
import { before } from "./reference-view.ts";

export class Replica {
  readonly roster = Roster.create();
  readonly #held = new Set<RowId>();
  readonly #waiting = new Set<SignedRow>();

  /** Merges the rows as one batch, and then the profiles. Returns what is wrong with the result, if anything. */
  take(batch: readonly Written[]): string | undefined {
    const rows = batch.filter((one) => "row" in one).map(({ row }) => row);
    for (const row of rows) if (!this.#held.has(row.message.id)) this.#waiting.add(row);
    const merged: SignedRow[] = [];
    for (let count = -1; count < merged.length;) {
      count = merged.length;
      for (const row of this.#waiting) {
        if (!namesOf(row.message).every((id) => this.#held.has(id))) continue;
        this.#waiting.delete(row);
        this.#held.add(row.message.id);
        merged.push(row);
      }
    }
    const found = difference(this.roster.merge(rows), {
      merged: inOrder(merged),
      refused: [],
      waiting: this.#waiting.size,
    });
    for (const one of batch) if ("profile" in one) this.roster.mergeProfile(one.profile);
    return found === null ? undefined : differenceText("merge()", found);
  }

  /** What is wrong with the waiting rows of this replica's roster, or of a copy of it. */
  wrongWaiting(roster: Roster): string | undefined {
    const rows = inOrder([...this.#waiting]);
    const ids = idsOf(rows);
    const missing = distinct(
      rows.flatMap(({ message }) => namesOf(message)).filter((id) => !this.#held.has(id) && !ids.includes(id)),
    );
    const pairs: Record<WaitingPart, readonly [unknown, unknown]> = {
      waitingRows: [inOrder(roster.waitingRows()), rows],
      waitingCount: [roster.waitingCount(), rows.length],
      isWaiting: [[...this.#held, ...ids].filter((id) => roster.isWaiting(id)), ids],
      missingIds: [roster.missingIds(), missing],
      waitingAuthors: [roster.waitingAuthors(), distinct(rows.map(({ message }) => message.origin))],
      waitingFor: [
        missing.map((id) => inOrder(roster.waitingFor(id))),
        missing.map((id) => rows.filter(({ message }) => namesOf(message).includes(id))),
      ],
    };
    for (const [name, [has, expected]] of Object.entries(pairs)) {
      const found = difference(has, expected);
      if (found !== null) return differenceText(name, found);
    }
    return undefined;
  }
}

function inOrder(rows: readonly SignedRow[]): SignedRow[] {
  return rows.toSorted((a, b) => before(a.message, b.message));
}

function distinct<Id extends string>(ids: readonly Id[]): Id[] {
  return [...new Set(ids)].sort(compareText);
}
