/** Whether a bolt that was put back has had the chance since to ask another for what it has forgotten (PL-21). */
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";

/** Periodic checks in a row, at least a second apart, at which both have to be linked. */
const enough = 10;

export class Contacts {
  /** By restored bolt and peer, the checks in a row so far. */
  readonly #checks = new Map<SimProcess, Map<BoltId, number>>();

  onRestored(process: SimProcess): void {
    this.#checks.set(process, new Map());
  }

  check({ processes, streams }: SimWorld): void {
    for (const [process, byPeer] of this.#checks) {
      for (const peer of processes) {
        const checks = byPeer.get(peer.id) ?? 0;
        if (checks === enough) continue;
        byPeer.set(peer.id, streams.isLinked(process, peer.id) && isAble(process) && isAble(peer) ? checks + 1 : 0);
      }
    }
  }

  /** False for a bolt that was never put back. */
  couldNotAsk(process: SimProcess, peer: BoltId): boolean {
    const byPeer = this.#checks.get(process);
    return byPeer !== undefined && byPeer.get(peer) !== enough;
  }
}

function isAble(process: SimProcess): boolean {
  const standing = process.bolt()?.roster.view().byId.get(process.id)?.standing;
  return standing?.status === "member" && process.disk.fault === "none";
}
