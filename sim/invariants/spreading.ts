/**
 * Oracle I19: in a calm world a row that a bolt signs reaches every linked bolt at once, without waiting for the next heartbeat or
 * audit, and a pin is never multicast (GS-25). Without it a broken path would hide behind the slower ones.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { LimitationId } from "./gen/limitations.ts";
import type { Finding } from "./roster-checks.ts";

/** A pin is announced by an extra heartbeat, of which there is one a second, and is then fetched. */
export const spreadsWithinUs = 3_000_000;
const roundTrips = 6;
/** By then failed exchanges are over, and bolts know who hears their multicast. */
const calmBeforeUs = 15_000_000;
/** A flood of rows is slowed down on purpose (BO-12). */
const rowsMax = 1_000;
/** Within so many heartbeats after its clone has stopped, the other bolts hear a bolt again. */
const heardAgainWithin = 8;

interface Written {
  readonly row: SignedRow;
  readonly by: SimProcess;
  readonly atUs: number;
  /** The members that were linked with the author and had all its other rows. */
  readonly peers: readonly SimProcess[];
}

export class Spreading {
  #written: Written[] = [];
  /** Until when a replay may make a bolt believe that it hears the multicast of another segment. */
  #misledUntilUs = 0;
  readonly #onExcuse: (limitation: LimitationId) => void;
  readonly #judges: (assertion: string, isDue: boolean) => boolean;

  constructor(onExcuse: (limitation: LimitationId) => void, judges: (assertion: string, isDue: boolean) => boolean) {
    this.#onExcuse = onExcuse;
    this.#judges = judges;
  }

  /** A replayed heartbeat counts as heard for three intervals. */
  onReplay({ loop, processes }: SimWorld): void {
    this.#misledUntilUs = loop.nowUs + 3 * longestHeartbeatUs(processes) + calmBeforeUs;
  }

  watch(by: SimProcess, input: Input, effects: readonly Effect[], world: SimWorld): Finding[] {
    if (input.type !== "stored" || input.signed.length === 0) return [];
    for (const item of input.signed) {
      const size = by.bolt()?.roster.size() ?? Infinity;
      if (item.type !== "row" || item.row.message.origin !== by.id || size > rowsMax) continue;
      if (world.loop.nowUs < this.#misledUntilUs) continue;
      const peers = world.processes.filter((peer) => {
        const roster = peer.bolt()?.roster;
        const isLinked = world.streams.linkedForUs(by, peer.id) >= calmBeforeUs && world.streams.isLinked(peer, by.id);
        return isLinked && roster?.size() === size - 1;
      });
      this.#written.push({ row: item.row, by, atUs: world.loop.nowUs, peers });
    }
    const isPin = (effect: Effect): boolean =>
      effect.type === "multicast" && effect.message.type === "row" && effect.message.row.message.body.kind === "pin";
    return effects.some(isPin) ? [["I19", "multicasts a pin"]] : [];
  }

  /** Judges the rows whose time is over. */
  check({ loop, conditions, processes, calm }: SimWorld): (readonly [SimProcess, Finding])[] {
    if (this.#written.length === 0) return [];
    const { nowUs } = loop;
    const calmUs = calm.clearForUs("links");
    const due = this.#written.filter(({ atUs }) => atUs + spreadsWithinUs <= nowUs);
    this.#written = this.#written.slice(due.length);
    return due.flatMap(({ row: { message }, by, atUs, peers }) => {
      if (!this.#judges("I19 a new row spreads at once", calmUs >= nowUs - atUs + calmBeforeUs && isAtWork(by)))
        return [];
      return peers.flatMap((peer) => {
        const { minUs, spanUs } = conditions.link(by.index, peer.index);
        const isNear = 2 * roundTrips * (minUs + spanUs) < spreadsWithinUs / 3;
        if (!isNear || peer.bolt()?.roster.get(message.id) !== undefined || !isAtWork(peer)) return [];
        if (mayBeDrownedOut([by, peer], processes, calmUs - (nowUs - atUs))) {
          this.#onExcuse("key-used-twice");
          return [];
        }
        return [
          [peer, ["I19", `lacks a row of the kind ${message.body.kind} seconds after ${by.name} wrote it`]] as const,
        ];
      });
    });
  }
}

/** Whether a second server runs with the key of one of these, or may have until a few heartbeats ago. */
function mayBeDrownedOut(servers: readonly SimProcess[], all: readonly SimProcess[], calmUs: number): boolean {
  const isRecent = calmUs < heardAgainWithin * longestHeartbeatUs(all);
  return servers.some((one) => all.some((twin) => twin !== one && twin.id === one.id && (twin.isUp() || isRecent)));
}

function longestHeartbeatUs(all: readonly SimProcess[]): number {
  return Math.max(...all.map(({ config }) => config.tier1Us));
}

/** Whether it is a member whose writes do not wait for its standby. */
function isAtWork(process: SimProcess): boolean {
  const status = process.status();
  const sending = status?.pair?.sending;
  const isWaiting = sending?.isSynchronous === true && sending.acknowledged !== sending.position;
  return status?.phase === "member" && status.storeFailed === null && !isWaiting;
}
