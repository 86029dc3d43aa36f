/**
 * Checks that a bolt never uses the sequence number (`seq`) of a row twice (I5). Within one process and one
 * spanner the number grows. Across restarts, no two of a bolt's rows in one spanner share both incarnation and number,
 * whatever disk it started from.
 */
import type { Input } from "../../src/core/bolt/machine.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import type { Row } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import type { Oracle, Stage } from "./oracle.ts";

export class Logs implements Oracle {
  readonly #stage: Stage;
  readonly #written = new Map<string, RowId>();
  readonly #last = new Map<SimProcess, { readonly epoch: number; readonly genesis: RowId; readonly seq: number }>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type === "stored") for (const row of rowsWrittenIn(input, server)) this.#onWritten(server, row);
  }

  #onWritten(process: SimProcess, row: Row): void {
    const genesis = row.genesis ?? row.id;
    const name = `${genesis} ${process.id} ${row.incarnation} ${row.seq}`;
    const earlier = this.#written.get(name);
    if (earlier !== undefined && earlier !== row.id) {
      this.#stage.fail("I5", process, `wrote two rows at incarnation ${row.incarnation}, seq ${row.seq}`);
    }
    this.#written.set(name, row.id);
    const last = this.#last.get(process);
    if (last?.epoch === process.epoch() && last.genesis === genesis && row.seq <= last.seq) {
      this.#stage.fail("I5", process, `wrote seq ${row.seq} after ${last.seq}`);
    }
    this.#last.set(process, { epoch: process.epoch(), genesis, seq: row.seq });
  }
}

/** The rows that the bolt has signed itself, among what it has stored. */
export function rowsWrittenIn({ signed }: Extract<Input, { type: "stored" }>, { id }: SimProcess): Row[] {
  return signed.flatMap((item) => (item.type === "row" && item.row.message.origin === id ? item.row.message : []));
}
