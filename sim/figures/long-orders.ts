/** Times the orders that go on after their answer: a rollout until it is finished, and a drain until it says drained. */
import type { RowId } from "../../src/core/kernel/id.ts";
import type { Signed } from "../../src/core/protocol/durable.ts";
import type { SimProcess } from "../world/process.ts";
import type { Sample } from "./figures.ts";

/** The status of a bolt costs too much to be read after each of its steps. */
const lookEveryUs = 1_000_000;

interface Drain {
  readonly atUs: number;
  /** The last step of its bolt, and when its status was last read. */
  steppedUs: number;
  lookedUs: number;
}

export class RolloutTimes {
  readonly #samples = new Map<RowId, Sample>();

  onStored(signed: readonly Signed[], nowUs: number): void {
    const rows = signed.flatMap((one) => (one.type === "row" ? one.row.message : []));
    for (const { id, body } of rows) {
      if (body.kind === "policy" && !rows.some((one) => one.body.kind === "restatement")) {
        // A rollout that was aborted or replaced has no length.
        for (const [row, { afterUs }] of this.#samples) if (afterUs === Infinity) this.#samples.delete(row);
        if (rows.some((one) => one.body.kind === "stage"))
          this.#samples.set(id, { what: `version ${body.version}`, atUs: nowUs, afterUs: Infinity });
      }
      if (body.kind !== "rollout" || body.act.type !== "finish") continue;
      const open = this.#samples.get(body.of);
      if (open?.afterUs === Infinity) this.#samples.set(body.of, { ...open, afterUs: nowUs - open.atUs });
    }
  }

  samples(): Sample[] {
    return [...this.#samples.values()];
  }
}

export class DrainTimes {
  readonly #open = new Map<SimProcess, Drain>();
  readonly #ended: Sample[] = [];

  begin(bolt: SimProcess, nowUs: number): void {
    this.#open.set(bolt, { atUs: nowUs, steppedUs: nowUs, lookedUs: -Infinity });
  }

  /** A drain that is ended before its bolt is empty has no length. */
  cancel(bolt: SimProcess): void {
    this.#open.delete(bolt);
  }

  onStep(touched: Iterable<SimProcess>, nowUs: number): void {
    if (this.#open.size === 0) return;
    for (const bolt of touched) {
      const drain = this.#open.get(bolt);
      if (drain !== undefined) drain.steppedUs = nowUs;
    }
    for (const [bolt, drain] of this.#open)
      if (drain.steppedUs > drain.lookedUs && nowUs >= drain.lookedUs + lookEveryUs) this.#look(bolt, drain, nowUs);
  }

  samples(nowUs: number): Sample[] {
    for (const [bolt, drain] of this.#open) this.#look(bolt, drain, nowUs);
    return [
      ...this.#ended,
      ...Array.from(this.#open, ([{ name }, { atUs }]) => ({ what: name, atUs, afterUs: Infinity })),
    ];
  }

  #look(bolt: SimProcess, drain: Drain, nowUs: number): void {
    drain.lookedUs = nowUs;
    if (bolt.status()?.bolts.find(({ id }) => id === bolt.id)?.awaited !== 0) return;
    this.#open.delete(bolt);
    this.#ended.push({ what: bolt.name, atUs: drain.atUs, afterUs: drain.steppedUs - drain.atUs });
  }
}
