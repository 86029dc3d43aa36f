/**
 * When an access token is revoked, perhaps because it was stolen, whatever was made with it is suspect too. This file
 * reads the journal of one server to find the orders that go back to that token, the root. Together they are called its
 * line: the orders given under the root's name, and those given with a token that such an order created or rotated.
 *
 * A token keeps its name for life, but gets a new secret text, with a new id, at each rotation. So a token that
 * somebody outside the line rotates, or creates anew under the same name, leaves the line from then on. What it made
 * before stays in the line.
 */
import { isSameActor } from "../../../core/protocol/sign-ins.ts";
import type { AccessTokenJson } from "./access-json.ts";
import type { EntryJson } from "../verbs/journal.ts";

export const issuingVerbs = ["auth-token-create", "auth-token-rotate"] as const;

export type OrderEntry = Pick<EntryJson, "seq" | "wallMs" | "verb" | "actor" | "input" | "row" | "detail">;

export class Lineage {
  /** The orders that go back to the token, the oldest first. */
  readonly orders: OrderEntry[] = [];
  /** By the name of each token, the last order that created or rotated it. */
  readonly newest = new Map<string, OrderEntry>();
  /** The name of the revoked token, or of a person. */
  readonly #root: string;
  /** For each secret text that the journal saw issued, as `token:ID`: whether an order in the line issued it. */
  readonly #texts = new Map<string, boolean>();
  /**
   * By the name of a token, until when orders under that name are in the line. It decides where `#texts` cannot: for a
   * browser, whose credential is a session, and for a text that was issued before the journal's oldest entry.
   */
  readonly #untilMs = new Map<string, number>();

  /**
   * `entries` are the orders that were carried out. `tokens` are the server's current tokens; their `createdBy` tells
   * who made a token whose entry the journal has deleted.
   */
  constructor(root: string, entries: readonly OrderEntry[], tokens: readonly AccessTokenJson[]) {
    this.#root = root;
    const ordered = entries.toSorted((a, b) => a.seq - b.seq);
    const issues = namedIssues(ordered, tokens);
    // The tokens whose maker the journal names. An order by which a token rotated itself does not name its maker.
    const journaled = new Set([...issues].flatMap(([{ actor }, name]) => (actor?.name === name ? [] : [name])));
    // For all other tokens, follow `createdBy` down from the root. The loop also visits the names that it adds.
    const makers = new Set([root]);
    for (const maker of makers)
      for (const { name, createdBy } of tokens) if (createdBy === maker && !journaled.has(name)) makers.add(name);
    for (const name of makers) this.#untilMs.set(name, Infinity);
    for (const entry of ordered) this.#follow(entry, issues.get(entry));
  }

  /** Whether this token is in the line, by its current text or by an old one whose grace period still runs. */
  has({ name, id, graceUntilMs }: AccessTokenJson, nowMs: number): boolean {
    const isByName = nowMs < (this.#untilMs.get(name) ?? -Infinity);
    return (this.#texts.get(`token:${id}`) ?? isByName) || (graceUntilMs !== null && isByName);
  }

  /** Takes in the next order of the journal. `issued` is the name of the token that it created or rotated, if any. */
  #follow(entry: OrderEntry, issued: string | undefined): void {
    const { actor, wallMs, input, detail } = entry;
    if (actor === null) return;
    const isByName = wallMs < (this.#untilMs.get(actor.name) ?? -Infinity);
    const isInLine = isSameActor(actor.name, this.#root) || (this.#texts.get(actor.credential) ?? isByName);
    if (isInLine) this.orders.push(entry);
    if (issued === undefined) return;
    this.newest.set(issued, entry);
    // The `detail` of such an entry is `token:ID` of the new text.
    this.#texts.set(detail, isInLine);
    // After a rotation from outside the line, the name stays in the line only while the old text is still accepted.
    const graceEndMs = Math.min(this.#untilMs.get(issued) ?? -Infinity, wallMs + (spanMsOf(input["grace"]) ?? 0));
    this.#untilMs.set(issued, isInLine ? Infinity : graceEndMs);
  }
}

/** Reads a duration from a journal entry, where it is always in seconds, such as `3600s`. */
export function spanMsOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number.parseFloat(text) * 1_000;
}

/**
 * The orders that created or rotated a token, each with that token's name. The input of the order is not enough for
 * this, because a rotation may name its token by the id of the old text.
 */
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
