/**
 * Tracks whether a bolt whose disk was restored has had the chance to ask each peer for what it has forgotten (PL-21).
 * The oracle I8 excuses some miscounts of a bolt that had no such chance.
 */
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";

/** Two bolts have had contact once they were linked at so many periodic checks in a row, at least a second apart. */
const contactChecks = 10;

export class Contacts {
  /** The number of checks in a row at which the two were linked, by restored bolt and then by peer. */
  readonly #checks = new Map<SimProcess, Map<BoltId, number>>();

  onRestored(process: SimProcess): void {
    this.#checks.set(process, new Map());
  }

  check({ processes, streams }: SimWorld): void {
    for (const [process, byPeer] of this.#checks) {
      for (const peer of processes) {
        const checks = byPeer.get(peer.id) ?? 0;
        if (checks === contactChecks) continue;
        const isInContact = streams.isLinked(process, peer.id) && isWorkingMember(process) && isWorkingMember(peer);
        byPeer.set(peer.id, isInContact ? checks + 1 : 0);
      }
    }
  }

  /** Whether a restored bolt has had no contact with the peer since. False for a bolt that was never restored. */
  couldNotAsk(process: SimProcess, peer: BoltId): boolean {
    const byPeer = this.#checks.get(process);
    return byPeer !== undefined && byPeer.get(peer) !== contactChecks;
  }
}

function isWorkingMember(process: SimProcess): boolean {
  const standing = process.bolt()?.roster.view().byId.get(process.id)?.standing;
  return standing?.status === "member" && process.disk.fault === "none";
}
