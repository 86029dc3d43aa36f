/**
 * Oracle I2 across a restart: a bolt takes rows and records into memory only once they are stored, so its next process
 * must have them all. This is checked right at the start, because gossip and agents would soon hide a loss.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Finding } from "./roster-checks.ts";
import { bodyText } from "../world/names.ts";

export class Restarts {
  readonly #last = new Map<
    SimProcess,
    { readonly bolt: Bolt; readonly restores: number; readonly startedUs: number }
  >();

  /**
   * Compares a new process with the last state of the one before, unless the disk was restored in between or the bolt
   * is in another spanner.
   */
  onStart(process: SimProcess, world: SimWorld): Finding[] {
    const before = this.#last.get(process);
    const bolt = process.bolt();
    const { restores } = process.disk;
    if (bolt === null) return [];
    this.#last.set(process, { bolt, restores, startedUs: world.loop.nowUs });
    if (before?.restores !== restores || before.bolt.roster.view().genesis !== bolt.roster.view().genesis) return [];
    const row = before.bolt.roster.index.all().find(({ message }) => bolt.roster.get(message.id) === undefined);
    if (row !== undefined)
      return [["I2", `lost a row in a restart; the ${bodyText(row.message.body)} by ${row.message.origin}`]];
    for (const { record } of before.bolt.ledger.entries()) {
      // The process may have died between deleting an ephemeral machine and hearing that it has.
      const isDeleted = (world.envoyById(record.envoy)?.departures.forgottenUs(process.id) ?? -1) >= before.startedUs;
      if (bolt.ledger.get(record.envoy) === undefined && !isDeleted)
        return [["I2", `forgot ${record.hostname} in a restart`]];
    }
    return [];
  }
}
