/**
 * Finds the orders at one server that go back to one access token, called its line. These are the orders given
 * under its name, and those given with a token that such an order created or rotated. A token that somebody else
 * rotates, or creates anew under the same name, leaves the line from then on; what it made before stays in the line.
 */
import type { AccessTokenJson } from "./access-json.ts";
import type { EntryJson } from "../verbs/journal.ts";

export const issuingVerbs = ["auth-token-create", "auth-token-rotate"] as const;

export type OrderEntry = Pick<EntryJson, "seq" | "wallMs" | "verb" | "actor" | "input" | "row" | "detail">;

export class Lineage {
  /** The orders that go back to the token, the oldest first. */
  readonly orders: OrderEntry[] = [];
  /** By the name of each token, the order that drew its newest text. */
  readonly newest = new Map<string, OrderEntry>();
  readonly #root: string;
  /** By `token:ID`, whether that text is in the line. */
  readonly #texts = new Map<string, boolean>();
  /** Until when a name counts as in the line. It decides for browsers, and for texts older than the journal. */
  readonly #untilMs = new Map<string, number>();

  /** `entries`: orders that were done. `tokens`: the current ones, which name makers that the journal has forgotten. */
  constructor(root: string, entries: readonly OrderEntry[], tokens: readonly AccessTokenJson[]) {
    this.#root = root;
    const ordered = entries.toSorted((a, b) => a.seq - b.seq);
    const issues = namedIssues(ordered, tokens);
    const journaled = new Set([...issues].flatMap(([{ actor }, name]) => (actor?.name === name ? [] : [name])));
    const makers = new Set([root]);
    for (const maker of makers)
      for (const { name, createdBy } of tokens) if (createdBy === maker && !journaled.has(name)) makers.add(name);
    for (const name of makers) this.#untilMs.set(name, Infinity);
    for (const entry of ordered) this.#follow(entry, issues.get(entry));
  }

  /** Whether a text of this token that still counts is in the line. */
  has({ name, id, graceUntilMs }: AccessTokenJson, nowMs: number): boolean {
    const isByName = nowMs < (this.#untilMs.get(name) ?? -Infinity);
    return (this.#texts.get(`token:${id}`) ?? isByName) || (graceUntilMs !== null && isByName);
  }

  /** `issued`: the name of the token that gets a text by this order. */
  #follow(entry: OrderEntry, issued: string | undefined): void {
    const { actor, wallMs, input, detail } = entry;
    if (actor === null) return;
    const isByName = wallMs < (this.#untilMs.get(actor.name) ?? -Infinity);
    const isInLine = actor.name === this.#root || (this.#texts.get(actor.credential) ?? isByName);
    if (isInLine) this.orders.push(entry);
    if (issued === undefined) return;
    this.newest.set(issued, entry);
    this.#texts.set(detail, isInLine);
    const graceEndMs = Math.min(this.#untilMs.get(issued) ?? -Infinity, wallMs + (spanMsOf(input["grace"]) ?? 0));
    this.#untilMs.set(issued, isInLine ? Infinity : graceEndMs);
  }
}

/** A span as entries have it, such as `3600s`. */
export function spanMsOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number.parseFloat(text) * 1_000;
}

/** The orders that drew a text, each with the name of its token: a rotation may give the id of the old text instead. */
function namedIssues(entries: readonly OrderEntry[], tokens: readonly AccessTokenJson[]): Map<OrderEntry, string> {
  const names = new Map(tokens.map(({ id, name }) => [`token:${id}`, name]));
  for (const { actor } of entries) if (actor !== null) names.set(actor.credential, actor.name);
  const issues = new Map<OrderEntry, string>();
  for (const entry of entries) {
    if (!issuingVerbs.some((verb) => verb === entry.verb)) continue;
    const given = entry.input["name"] ?? "";
    const name = names.get(entry.detail) ?? names.get(`token:${given}`) ?? given;
    names.set(entry.detail, name);
    issues.set(entry, name);
  }
  return issues;
}
