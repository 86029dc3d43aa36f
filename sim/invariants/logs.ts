/**
 * Oracle I5 for the rows of the roster: a bolt never uses a sequence number (`seq`) twice. Within one process and one
 * spanner the number grows. Across restarts, no two of a bolt's rows in one spanner share both incarnation and number,
 * whatever disk it started from.
 */
import type { Input } from "../../src/core/bolt/machine.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Row } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import { Admissions } from "./admissions.ts";
import type { Excuse } from "./excuses.ts";
import type { Finding } from "./roster-checks.ts";
import type { SimWorld } from "../world/world.ts";

export class Logs {
  readonly #admissions: Admissions;
  readonly #written = new Map<string, RowId>();
  readonly #last = new Map<SimProcess, { readonly epoch: number; readonly genesis: RowId; readonly seq: number }>();

  constructor(onExcuse?: Excuse) {
    this.#admissions = new Admissions(onExcuse);
  }

  /** Checks the rows that the bolt signed and stored. */
  watch(process: SimProcess, input: Input, world: SimWorld): Finding[] {
    if (input.type !== "stored" || input.signed.length === 0) return [];
    return input.signed.flatMap((item): Finding[] => {
      if (item.type !== "row" || item.row.message.origin !== process.id) return [];
      return [...this.#row(process, item.row.message), ...this.#admissions.onWritten(process, item.row.message, world)];
    });
  }

  #row(process: SimProcess, row: Pick<Row, "id" | "genesis" | "incarnation" | "seq">): Finding[] {
    const found: Finding[] = [];
    const genesis = row.genesis ?? row.id;
    const name = `${genesis} ${process.id} ${row.incarnation} ${row.seq}`;
    const earlier = this.#written.get(name);
    if (earlier !== undefined && earlier !== row.id) {
      found.push(["I5", `wrote two rows at incarnation ${row.incarnation}, seq ${row.seq}`]);
    }
    this.#written.set(name, row.id);
    const last = this.#last.get(process);
    if (last?.epoch === process.epoch() && last.genesis === genesis && row.seq <= last.seq) {
      found.push(["I5", `wrote seq ${row.seq} after ${last.seq}`]);
    }
    this.#last.set(process, { epoch: process.epoch(), genesis, seq: row.seq });
    return found;
  }
}

/** The bolts whose LEAVE is on the disk of this server. */
export function leaversOn({ disk }: SimProcess): BoltId[] {
  return disk.saved().rows.flatMap(({ message }) => (message.body.kind === "leave" ? [message.origin] : []));
}
