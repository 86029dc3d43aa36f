/**
 * Remembers the orders of one command that other bolts have not confirmed. They are in force, so the command prints its
 * result and goes on with its further steps. Only at its end does it exit with 3 (CL-110).
 */
import type { Refusal } from "../../core/kernel/refusal.ts";
import { unconfirmedText } from "../../adapters/wording/unconfirmed-text.ts";
import type { AnswerJson, VerbAnswer, VerbName } from "../admin-api/verbs.ts";

export type UnconfirmedField = Pick<VerbAnswer<"pin">, "unconfirmed">;

export class UnconfirmedOrders {
  /** The last of them. */
  #order: { readonly verb: VerbName; readonly isPause: boolean } | null = null;
  readonly #bolts = new Map<string, NonNullable<UnconfirmedField["unconfirmed"]>[number]>();

  note(verb: VerbName, json: AnswerJson): void {
    const bolts = "unconfirmed" in json ? json.unconfirmed : [];
    for (const one of bolts) this.#bolts.set(one.bolt, one);
    if (bolts.length > 0) this.#order = { verb, isPause: json.answer === "pause-ordered" };
  }

  /** For the JSON that a command prints. */
  field(): UnconfirmedField {
    return this.#bolts.size === 0 ? {} : { unconfirmed: [...this.#bolts.values()] };
  }

  refusal(): Refusal | null {
    if (this.#order === null) return null;
    const { verb, isPause } = this.#order;
    const bolts = [...this.#bolts.values()];
    const value = bolts.map(({ name }) => name).join(", ");
    return { code: isPause ? "PAUSE_UNCONFIRMED" : "ORDER_UNCONFIRMED", ...unconfirmedText(verb, bolts), value };
  }
}
