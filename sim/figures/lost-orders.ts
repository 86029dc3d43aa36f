/** Follows what each order of an operator has written, to name in the end those that no running bolt has. */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import type { Signed } from "../../src/core/protocol/durable.ts";
import { unconfirmedBy } from "../world/confirmations.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { LostOrder } from "./figures.ts";

interface GivenOrder {
  readonly order: string;
  readonly by: SimProcess;
  readonly epoch: number;
  readonly atUs: number;
  answer: LostOrder["answer"];
  /** Null until it has written something that bolts share. */
  isAt: ((bolt: Bolt) => boolean) | null;
}

export class LostOrders {
  readonly #world: SimWorld;
  readonly #written = new Set<GivenOrder>();
  /** The orders that have neither written nor been answered, the oldest first. */
  readonly #open = new Set<GivenOrder>();

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** The result takes the answer. */
  onOrder(by: SimProcess, order: string): (answer: AdminAnswer) => void {
    const atUs = this.#world.loop.nowUs;
    const given: GivenOrder = { order, by, epoch: by.epoch(), atUs, answer: "unanswered", isAt: null };
    this.#open.add(given);
    return (answer) => {
      this.#open.delete(given);
      if (answer.type === "refused") this.#written.delete(given);
      given.answer = unconfirmedBy(answer).length > 0 ? "unconfirmed" : "confirmed";
    };
  }

  /** A bolt writes for its orders in turn, so what it has signed belongs to the oldest. */
  onStored(process: SimProcess, signed: readonly Signed[]): void {
    if (this.#open.size === 0) return;
    const shared = signed.find((one) => one.type === "row" || one.type === "removals");
    if (shared === undefined) return;
    const given = [...this.#open].find(({ by, epoch }) => by === process && epoch === process.epoch());
    if (given === undefined) return;
    given.isAt = ({ roster, ledger }) =>
      shared.type === "row"
        ? roster.get(shared.row.message.id) !== undefined
        : ledger.log.placeOf(shared.page) === "held";
    this.#open.delete(given);
    this.#written.add(given);
  }

  /** Null if no order has written anything, or no member runs that could have one. */
  list(): LostOrder[] | null {
    const hasMember = this.#world.processes.some((one) => one.outline()?.phase === "member");
    if (!hasMember || this.#written.size === 0) return null;
    const bolts = this.#world.processes.flatMap((one) =>
      one.outline()?.phase === "removed" ? [] : (one.bolt() ?? []),
    );
    return [...this.#written]
      .filter(({ isAt }) => isAt !== null && !bolts.some(isAt))
      .map(({ order, by, atUs, answer }) => ({ order, bolt: by.name, at_ms: Math.round(atUs) / 1_000, answer }));
  }
}
