/**
 * A holding is a set of rows that a bolt may have. Many histories have the same ones, so each is examined once: who is a
 * member in it, and which rows can be written next.
 */
import { required } from "../../../src/core/kernel/assert.ts";
import { memoizedByText } from "../../../src/core/kernel/collections.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import { parentsOf } from "../../../src/core/roster/row-validation.ts";
import type { SignedRow } from "../../../src/core/roster/row.ts";
import { keyOfName } from "../convergence/bodies.ts";
import { draftOf, signedRow, withTie, type Draft } from "../convergence/history.ts";
import { isMemberIn } from "../convergence/meeting.ts";
import type { RowStep } from "../convergence/steps.ts";
import { exploredBolts, opening, orderKinds, type ExploredBolt, type OrderName } from "./orders.ts";

/** A row, with a number that is shorter than its id. Once a cache was emptied, one row may have two numbers. */
export interface NumberedRow {
  readonly number: number;
  readonly row: SignedRow;
  readonly parents: readonly RowId[];
}

export interface Order {
  readonly step: RowStep;
  readonly rank: number;
  /** Is equal for two orders if they write the same row. */
  readonly text: string;
  readonly rowAt: (tie: number) => NumberedRow;
}

/** A cache is emptied when it has so many entries, which keeps a thread below half a gigabyte. */
export const cachedMax = 100_000;

let rowCount = 0;
const tiesOf = memoizedByText(cachedMax, (): NumberedRow[] => []);

export class Holding {
  readonly rows: readonly NumberedRow[];
  /** Has a bit for each of `exploredBolts` that is a member. */
  readonly members: number;
  /** The numbers of its rows. */
  readonly key: string;
  /** A roster with these rows whose view is computed already. Most meetings leave one of their two as it was. */
  #spare: Roster | undefined;
  #orders: Map<number, readonly Order[]> | undefined;

  constructor(rows: readonly NumberedRow[], key: string) {
    this.rows = rows;
    this.key = key;
    const roster = (this.#spare = this.borrow());
    this.members = exploredBolts.reduce(
      (bits, bolt, at) => bits | (Number(isMemberIn(roster, keyOfName(bolt))) << at),
      0,
    );
  }

  /** A roster with these rows, which the caller may change. */
  borrow(): Roster {
    const spare = this.#spare;
    this.#spare = undefined;
    if (spare !== undefined) return spare;
    return Roster.restore({ rows: [...opening.rows, ...this.rows.map(({ row }) => row)], profiles: [], waiting: [] });
  }

  giveBack(roster: Roster): void {
    if (roster.size() === opening.rows.length + this.rows.length && roster.waitingCount() === 0) this.#spare = roster;
  }

  /** Frees the memory of its roster. */
  putAway(): void {
    this.#spare = undefined;
  }

  /** `kinds` must be the same in every call. */
  ordersOf(by: ExploredBolt, replaced: number, kinds: readonly OrderName[]): readonly Order[] {
    const key = exploredBolts.length * replaced + exploredBolts.indexOf(by);
    const known = (this.#orders ??= new Map<number, readonly Order[]>()).get(key);
    if (known !== undefined) return known;
    const roster = this.borrow();
    const rowOf = (id: string) => required(roster.get(id as RowId), "an order names a row that its bolt lacks").message;
    const orders = kinds
      .flatMap((kind): RowStep[] => orderKinds[kind].stepsAt({ by, roster, replaced }))
      .map((step) => orderOf(step, required(draftOf(step, roster.index, rowOf), "a member cannot write its order")));
    this.#orders.set(key, orders);
    this.giveBack(roster);
    return orders;
  }
}

function orderOf(step: RowStep, draft: Draft): Order {
  const { origin, prev, seen, rank } = draft.header;
  const text = `${origin}${prev}${seen}${JSON.stringify({ ...step, by: undefined, after: undefined, seen: undefined })}`;
  const rows = tiesOf(text);
  const write = (tie: number): NumberedRow => {
    const { header, body } = withTie(draft, tie);
    const row = signedRow(header, body);
    return { number: rowCount++, row, parents: parentsOf(row) };
  };
  return { step, rank, text, rowAt: (tie) => (rows[tie] ??= write(tie)) };
}
