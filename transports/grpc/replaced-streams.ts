/**
 * A bolt keeps one stream for each agent key, and a new stream replaces the old one. That is normal when an agent
 * reconnects, but also happens when two machines share a key. This file tells the two apart. An agent that was still
 * alive when its stream was replaced says so on its next stream (`wasReplaced`), which proves a second machine. Older
 * agents do not say so; they are recognized by two hosts taking the stream from each other in turn.
 */
import { unmapped } from "../../src/adapters/os/connection-slots.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";

/** HOST:PORT of both streams. */
type Replacement = readonly [older: string, newer: string];

const keptMax = 4_096;
/** After so many changes of host in a row, the cause is not one machine that changed its network and came back. */
const turnsMin = 3;

export class ReplacedStreams {
  readonly #last = new Map<EnvoyId, { readonly addresses: Replacement; readonly turns: number }>();

  /** Takes a new stream, which may replace one from `older`. Returns both addresses when two machines have the key. */
  onStream(envoy: EnvoyId, older: string | undefined, newer: string, wasReplaced: boolean): Replacement | undefined {
    const before = this.#last.get(envoy);
    this.#last.delete(envoy);
    if (older === undefined) return wasReplaced ? before?.addresses : undefined;
    const isTurn = before?.addresses[1] === older && sourceOf(older) !== sourceOf(newer);
    const turns = isTurn ? before.turns + 1 : 0;
    const addresses = [older, newer] as const;
    const [oldest] = this.#last.keys();
    if (oldest !== undefined && this.#last.size >= keptMax) this.#last.delete(oldest);
    this.#last.set(envoy, { addresses, turns });
    return wasReplaced || turns >= turnsMin ? addresses : undefined;
  }
}

/** The address without the port. */
export function sourceOf(remote: string): string {
  return remote.slice(0, remote.lastIndexOf(":"));
}

/** HOST:PORT as people write it, with an IPv6 address in brackets. */
export function plainAddress(remote: string): string {
  return unmapped(remote).replace(/^([^[]*:.*)(:\d+)$/u, "[$1]$2");
}
