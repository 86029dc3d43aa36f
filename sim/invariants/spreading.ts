/**
 * Oracle I19: in a calm world a row that a bolt signs is pushed, and reaches every linked bolt without waiting for the
 * next heartbeat or audit. A row that names machines is never multicast (GS-25).
 * Without it a broken path would hide behind the slower ones.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Excuse } from "./excuses.ts";
import type { Finding } from "./roster-checks.ts";

/** A row whose push is missed is announced by an extra heartbeat, of which there is one a second, and is then fetched. */
export const spreadsWithinUs = 3_000_000;
const roundTrips = 6;
/** By then failed exchanges are over, and bolts know who hears their multicast. */
const calmBeforeUs = 15_000_000;
/** A flood of rows is slowed down on purpose (BO-12). */
const rowsMax = 1_000;
/** Within so many heartbeats after its clone has stopped, the other bolts hear a bolt again. */
const heardAgainWithin = 8;
/** A bolt multicasts its own row so often, if at all. */
const copiesMax = 3;
/** Of many rows at once, a bolt may drop copies, or forget that it has heard them. */
const burstRows = 8;
/** These rows name machines. */
const privateKinds = new Set(["pin", "stage", "rollout", "pause"]);

interface Written {
  readonly row: SignedRow;
  readonly by: SimProcess;
  readonly atUs: number;
  /** The members that were linked with the author and had all its other rows. */
  readonly peers: readonly SimProcess[];
  /** Those of them to which the author owed a push, and sent none. */
  readonly unpushed: readonly SimProcess[];
  /** How often each bolt has multicast it. */
  readonly copies: Map<SimProcess, number>;
  /** How often each other bolt had done so when it heard the row by multicast, which ends its relaying. */
  readonly heardAfter: Map<SimProcess, number>;
}

export class Spreading {
  #written: Written[] = [];
  /** Until when a replay may make a bolt believe that it hears the multicast of another segment. */
  #misledUntilUs = 0;
  readonly #onExcuse: Excuse;
  readonly #judges: (assertion: string, isDue: boolean) => boolean;

  constructor(onExcuse: Excuse, judges: (assertion: string, isDue: boolean) => boolean) {
    this.#onExcuse = onExcuse;
    this.#judges = judges;
  }

  /** A replayed heartbeat counts as heard for three intervals. */
  onReplay({ loop, processes }: SimWorld): void {
    this.#misledUntilUs = loop.nowUs + 3 * longestHeartbeatUs(processes) + calmBeforeUs;
  }

  watch(by: SimProcess, input: Input, effects: readonly Effect[], world: SimWorld): Finding[] {
    if (input.type === "stored") this.#onStored(by, input, effects, world);
    if (input.type === "message" && input.via === "multicast" && input.message.type === "row") {
      const written = this.#find(input.message.row);
      if (written?.by !== by && written?.heardAfter.has(by) === false)
        written.heardAfter.set(by, written.copies.get(by) ?? 0);
    }
    for (const effect of effects) {
      if (effect.type !== "multicast" || effect.message.type !== "row") continue;
      const { body } = effect.message.row.message;
      if (privateKinds.has(body.kind)) return [["I19", `multicasts a ${body.kind}`]];
      const copies = this.#find(effect.message.row)?.copies;
      copies?.set(by, 1 + (copies.get(by) ?? 0));
    }
    return [];
  }

  #find({ message }: SignedRow): Written | undefined {
    return this.#written.find(({ row }) => row.message.id === message.id);
  }

  #onStored(
    by: SimProcess,
    input: Extract<Input, { type: "stored" }>,
    effects: readonly Effect[],
    world: SimWorld,
  ): void {
    for (const item of input.signed) {
      const size = by.bolt()?.roster.size() ?? Infinity;
      if (item.type !== "row" || item.row.message.origin !== by.id || size > rowsMax) continue;
      if (world.loop.nowUs < this.#misledUntilUs) continue;
      const peers = world.processes.filter((peer) => {
        const roster = peer.bolt()?.roster;
        const isLinked = world.streams.linkedForUs(by, peer.id) >= calmBeforeUs && world.streams.isLinked(peer, by.id);
        return isLinked && roster?.size() === size - 1;
      });
      const members = by.bolt()?.roster.view().members ?? [];
      const unpushed = peers.filter(
        (peer) =>
          members.some(({ id }) => id === peer.id) &&
          lacksPush(item.row, peer, reachesByMulticast(by, peer, world), effects),
      );
      this.#written.push({
        row: item.row,
        by,
        atUs: world.loop.nowUs,
        peers,
        unpushed,
        copies: new Map(),
        heardAfter: new Map(),
      });
    }
  }

  /** Judges the rows whose time is over. */
  check({ loop, conditions, processes, calm }: SimWorld): (readonly [SimProcess, Finding])[] {
    if (this.#written.length === 0) return [];
    const { nowUs } = loop;
    const calmUs = calm.clearForUs("links");
    const isBurst = this.#written.length > burstRows;
    const due = this.#written.filter(({ atUs }) => atUs + spreadsWithinUs <= nowUs);
    this.#written = this.#written.slice(due.length);
    return due.flatMap(({ row: { message }, by, atUs, peers, unpushed, copies, heardAfter }) => {
      if (!this.#judges("I19 a new row spreads at once", calmUs >= nowUs - atUs + calmBeforeUs && isAtWork(by)))
        return [];
      const what = `a row of the kind ${message.body.kind}`;
      for (const [sender, count] of isBurst ? [] : copies) {
        const most = heardAfter.get(sender) ?? copiesMax;
        if (count > most || (sender === by && count < most))
          return [
            [
              sender,
              ["I19", `multicasts ${what} too ${count > most ? "often" : "seldom"}; copies: ${count}, due: ${most}`],
            ] as const,
          ];
      }
      return peers.flatMap((peer): (readonly [SimProcess, Finding])[] => {
        const { minUs, spanUs } = conditions.link(by.index, peer.index);
        const isNear = 2 * roundTrips * (minUs + spanUs) < spreadsWithinUs / 3;
        const hasRow = peer.bolt()?.roster.get(message.id) !== undefined;
        if (!isNear || (hasRow && !unpushed.includes(peer)) || !isAtWork(peer)) return [];
        if (mayBeDrownedOut([by, peer], processes, calmUs - (nowUs - atUs))) {
          this.#onExcuse("key-used-twice", [by, peer]);
          return [];
        }
        if (hasRow) return [[by, ["I19", `does not push ${what} to ${peer.name}, which has to fetch it`]] as const];
        return [[peer, ["I19", `lacks ${what} seconds after ${by.name} wrote it`]] as const];
      });
    });
  }
}

/** A simulated bolt hears the datagrams of its segment even if it sends none itself. */
export function reachesByMulticast(from: SimProcess, to: SimProcess, { multicast }: SimWorld): boolean {
  return from.config.multicast && multicast.shareSegment(from.index, to.index);
}

function lacksPush(row: SignedRow, peer: SimProcess, hearsMulticast: boolean, effects: readonly Effect[]): boolean {
  return !effects.some((effect) => {
    if (effect.type !== "tell" && effect.type !== "multicast") return false;
    const isForPeer = effect.type === "tell" ? effect.to === peer.id : hearsMulticast;
    return isForPeer && effect.message.type === "row" && effect.message.row.message.id === row.message.id;
  });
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
