/**
 * Words what a bolt waits for: its disk, the answers of peers, and its exchanges of rosters. Each text names the source
 * that has to act on the outcome, since work that never ends is a common cause of a violation.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Wait } from "../../src/core/bolt/pending.ts";
import type { SimWorld } from "../world/world.ts";
import { changeAt, secondsText, textAt, type Change, type History } from "./history.ts";

/** All fields of the panel "State" that are about waiting begin with this. */
const prefix = "waits for ";

/** The fields of the panel "State", by their names. */
export function waitFields(bolt: Bolt, world: SimWorld): Record<string, string> {
  const { operations, exchanges } = bolt.waits();
  const peerOf = ({ continuation }: Wait): unknown => ("peer" in continuation ? continuation.peer : undefined);
  const isExchange = ({ room, continuation }: Wait): boolean => room === "gossip" && continuation.type === "exchange";
  const fields: Record<string, string> = {};
  for (const [peer, { step }] of exchanges) {
    const wait = operations.find((one) => isExchange(one) && peerOf(one) === peer);
    const how = wait === undefined ? "no call or write is under way that would end it" : `it waits for its ${wait.on}`;
    fields[`${prefix}its exchange with ${world.byId(peer)?.name ?? peer.slice(0, 10)}`] =
      `in the step ${step.phase}; ${how} (src/core/rooms/spanner/gossip/exchange.ts)`;
  }
  for (const on of new Set(operations.map((one) => one.on))) {
    const purposes = operations
      .filter((one) => one.on === on && !isExchange(one))
      .map(({ room, continuation }) => `${continuation.type} (the room ${room})`);
    fields[`${prefix}its ${on}`] = [...new Set(purposes)].join(", ");
  }
  return fields;
}

export function isWaitField(name: string): boolean {
  return name.startsWith(prefix);
}

/** What a bolt waited for at a moment, the longest wait first. `event` has begun it. */
export function waitsAt(
  history: History,
  bolt: number,
  atUs: number,
): { text: string; sinceUs: number; event: number }[] {
  const fields = history.states[bolt]?.fields ?? {};
  if (textAt(history, fields["process"], atUs) === "down") return [];
  const since = (changes: readonly Change[]): Change => changeAt(changes, atUs) ?? [0, 0, 0];
  return Object.entries(fields)
    .filter(([name, changes]) => isWaitField(name) && textAt(history, changes, atUs) !== "")
    .sort(([, a], [, b]) => since(a)[0] - since(b)[0])
    .map(([name, changes]) => ({
      text: `${history.bolts[bolt]} ${name} since ${secondsText(since(changes)[0])}: ${textAt(history, changes, atUs)}`,
      sinceUs: since(changes)[0],
      event: since(changes)[1],
    }));
}
