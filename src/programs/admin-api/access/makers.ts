/**
 * Finds who made an invite or an enrollment token, for the field `createdBy` in their lists. Neither stores its maker.
 * The journal of the bolt that made it does, in the entry of the order.
 */
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { answerJson, type AnswerJson } from "../verbs.ts";
import type { AskBolt } from "../server-parts.ts";
import type { OrderEntry } from "./lineage.ts";
import { everyEntry } from "./all-journals.ts";

/** Well below the number of questions that a bolt accepts at once. */
const questionsMax = 16;
/** An entry that was not found is looked for again after this time: it may have been on its way to the disk. */
const askAgainMs = 60_000;
const rememberedMax = 100_000;

/** The verbs that make an enrollment token. */
export const tokenMakingVerbs: readonly string[] = ["token-create", "token-renew"];

/** The id of the invite or enrollment token that an order made. */
export function madeIdOf({ verb, row, detail }: OrderEntry): string | null {
  return verb === "invite" ? row : tokenMakingVerbs.includes(verb) ? detail.replace(/^token /u, "") : null;
}

/** The orders of these verbs that one bolt has carried out; null when it does not answer to the end. */
export async function doneOrders(ask: AskBolt, bolt: string, verbs: readonly string[]): Promise<OrderEntry[] | null> {
  const entries: OrderEntry[] = [];
  for (const verb of verbs) {
    let cursor: string | null = null;
    do {
      const page = answerJson(await ask("journal", { ...everyEntry, bolt, verb, result: "done", cursor }));
      if (page.answer !== "journal" || !page.complete) return null;
      entries.push(...page.entries.filter(({ superseded }) => superseded !== true));
      cursor = page.next;
    } while (cursor !== null);
  }
  return entries;
}

/** Whether the journal of a bolt has deleted none of its entries yet. */
export async function hasFirstEntry(ask: AskBolt, bolt: string): Promise<boolean> {
  const page = await ask("journal", { ...everyEntry, bolt, limit: 1 });
  return page.type === "journal-entries" && page.entries[0]?.seq === 1;
}

export async function statusOf(ask: AskBolt): Promise<StatusJson | null> {
  const answer = answerJson(await ask("journal", { type: "status" }));
  return answer.answer === "status" ? answer.status : null;
}

/** As `Promise.all` over `map`, a few at a time. */
export async function inTurns<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += questionsMax)
    results.push(...(await Promise.all(items.slice(at, at + questionsMax).map(work))));
  return results;
}

/** Caches the makers, because browser pages ask for the lists every second and each search reads a whole journal. */
export class Makers {
  readonly #ask: AskBolt;
  /** By the id of an invite or token: its maker, or null if no entry was found, and until when to rely on that. */
  readonly #known = new Map<string, { readonly name: string | null; readonly untilMs: number }>();

  constructor(ask: AskBolt) {
    this.#ask = ask;
  }

  /** A list of invites or enrollment tokens with `createdBy`; any other answer as it is. */
  async addTo(answer: AnswerJson): Promise<AnswerJson> {
    if (answer.answer === "invites") {
      return { ...answer, invites: await this.#named(answer.invites, ["invite"], ({ minter }) => minter) };
    }
    if (answer.answer !== "vouchers") return answer;
    return { ...answer, vouchers: await this.#named(answer.vouchers, tokenMakingVerbs, ({ issuer }) => issuer) };
  }

  /** Adds `createdBy` to each row. For rows not in the cache, it searches the orders of `verbs` at the row's bolt. */
  async #named<Row extends { readonly id: string }>(
    rows: readonly Row[],
    verbs: readonly string[],
    boltOf: (row: Row) => string,
  ): Promise<(Row & { readonly createdBy: string | null })[]> {
    if (this.#known.size > rememberedMax) this.#known.clear();
    const nowMs = performance.now();
    const uncached = rows.filter(({ id }) => (this.#known.get(id)?.untilMs ?? -Infinity) <= nowMs);
    const status = uncached.length === 0 ? null : await statusOf(this.#ask);
    await inTurns([...new Set(uncached.map(boltOf))], async (bolt) => {
      const wanted = uncached.filter((row) => boltOf(row) === bolt);
      const isAway = status?.bolts.some(
        ({ id, linkUp, marks }) => id === bolt && linkUp === false && !marks.includes("fenced"),
      );
      const entries = isAway === true ? null : await doneOrders(this.#ask, bolt, verbs);
      if (entries === null) return;
      const names = new Map(entries.map((entry) => [madeIdOf(entry), entry.actor?.name]));
      for (const { id } of wanted) {
        const name = names.get(id) ?? null;
        this.#known.set(id, { name, untilMs: name === null ? nowMs + askAgainMs : Infinity });
      }
    });
    return rows.map((row) => ({ ...row, createdBy: this.#known.get(row.id)?.name ?? null }));
  }
}
