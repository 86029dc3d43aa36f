/**
 * Checks that a restart loses no row and no record (I2). A bolt takes them into memory only once they are stored, so its
 * next process must have them all. This is checked right at the start, because gossip and agents would soon hide a loss.
 */
import type { SimProcess } from "../world/process.ts";
import { bodyText } from "../world/names.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { Starts } from "./starts.ts";
import type { Input } from "../../src/core/bolt/machine.ts";

export class Restarts implements Oracle {
  readonly #stage: Stage;
  readonly #starts = new Starts();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type === "start") this.#onStart(server);
  }

  /** Compares a new process with the last state of the one before. */
  #onStart(process: SimProcess): void {
    const { judges, world } = this.#stage;
    const restart = this.#starts.note(process, world.loop.nowUs);
    if (restart === null) return;
    const { bolt, before, isRestored } = restart;
    const isSameSpanner = before.bolt.roster.view().genesis === bolt.roster.view().genesis;
    if (!judges("I2 a bolt restarts with its disk, in its spanner", !isRestored && isSameSpanner)) return;
    const row = before.bolt.roster.index.all().find(({ message }) => bolt.roster.get(message.id) === undefined);
    if (row !== undefined)
      return this.#stage.fail(
        "I2",
        process,
        `lost a row in a restart; the ${bodyText(row.message.body)} by ${row.message.origin}`,
      );
    for (const { record } of before.bolt.ledger.entries()) {
      // The process may have died between deleting an ephemeral machine and hearing that it has.
      const isDeleted = (world.envoyById(record.envoy)?.departures.forgottenUs(process.id) ?? -1) >= before.startedUs;
      if (bolt.ledger.get(record.envoy) === undefined && !isDeleted)
        return this.#stage.fail("I2", process, `forgot ${record.hostname} in a restart`);
    }
  }
}
