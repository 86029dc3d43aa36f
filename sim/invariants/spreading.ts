/**
 * Checks that in a calm world a new row is pushed, and reaches every linked bolt without waiting for the next heartbeat
 * or audit (I19). Otherwise a broken path would hide behind the slower ones. No row or profile is multicast (GS-25).
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Oracle, Stage } from "./oracle.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";

/** A row whose push is missed is announced by an extra heartbeat, of which there is one a second, and is then fetched. */
export const spreadsWithinUs = 3_000_000;
/** A fetch takes so many round trips, which must fit into this time. */
const roundTrips = 6;
const fetchWithinUs = spreadsWithinUs / 3;
/** By then failed exchanges are over, and bolts know who hears their multicast. */
const calmBeforeUs = 15_000_000;
/** A flood of rows is slowed down on purpose (BO-12). */
const rowsMax = 1_000;
/** Within so many heartbeats after its clone has stopped, the other bolts hear a bolt again. */
const heardAgainWithin = 8;
/** A replayed heartbeat counts as heard for so many intervals. */
const heardForIntervals = 3;
/** The most servers of a world in which gossip is judged, because the cost grows with their square. */
const serversMax = 24;

interface Written {
  readonly row: SignedRow;
  readonly by: SimProcess;
  readonly atUs: number;
  /** The members that were linked with the author and had all its other rows. */
  readonly peers: readonly SimProcess[];
  /** Those of them to which the author owed a push, and sent none. */
  readonly unpushed: readonly SimProcess[];
}

export class Spreading implements Oracle {
  readonly #stage: Stage;
  #written: Written[] = [];
  /** Until when a replay may make a bolt believe that it hears the multicast of another segment. */
  #misledUntilUs = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event) || event.fault !== "replay") return;
    const { loop, calm } = this.#stage.world;
    this.#misledUntilUs = loop.nowUs + heardForIntervals * calm.heartbeatUs + calmBeforeUs;
  }

  onInput(by: SimProcess, input: Input, effects: readonly Effect[]): void {
    const { world } = this.#stage;
    if (input.type === "stored" && isSmall(world)) this.#onStored(by, input, effects, world);
    for (const effect of effects)
      if (effect.type === "multicast" && effect.message.type !== "hint")
        return this.#stage.fail("I19", by, `multicasts a ${effect.message.type}`);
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
      if (!this.#stage.judges("I19 no replay misleads a bolt", world.loop.nowUs >= this.#misledUntilUs)) continue;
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
      this.#written.push({ row: item.row, by, atUs: world.loop.nowUs, peers, unpushed });
    }
  }

  /** Judges the rows whose time is over. */
  check(): void {
    const { judges, world } = this.#stage;
    if (this.#written.length === 0 || !judges("I19 a spanner is small", isSmall(world))) return;
    const { nowUs } = world.loop;
    const calmUs = world.calm.clearForUs("links");
    const due = this.#written.filter(({ atUs }) => atUs + spreadsWithinUs <= nowUs);
    this.#written = this.#written.slice(due.length);
    for (const written of due) {
      const calmBeforeRowUs = calmUs - (nowUs - written.atUs);
      if (!judges("I19 a new row spreads at once", calmBeforeRowUs >= calmBeforeUs && isAtWork(written.by))) continue;
      for (const peer of written.peers) this.#checkArrival(written, peer, calmBeforeRowUs);
    }
  }

  #checkArrival({ row, by, unpushed }: Written, peer: SimProcess, calmUs: number): void {
    const { judges, world } = this.#stage;
    const hasRow = peer.bolt()?.roster.get(row.message.id) !== undefined;
    if (hasRow && !unpushed.includes(peer)) return;
    const { minUs, spanUs } = world.conditions.link(by.index, peer.index);
    const isNear = 2 * roundTrips * (minUs + spanUs) < fetchWithinUs;
    if (!judges("I19 a peer is near and at work", isNear && isAtWork(peer))) return;
    const isHeard = !mayBeDrownedOut([by, peer], world, calmUs);
    if (!judges("I19 no clone drowns out a push", isHeard, "key-used-twice", [by, peer])) return;
    if (hasRow) this.#stage.fail("I19", by, `does not push ${rowText(row)} to ${peer.name}, which has to fetch it`);
    else this.#stage.fail("I19", peer, `lacks ${rowText(row)} seconds after ${by.name} wrote it`);
  }
}

function rowText({ message }: SignedRow): string {
  return `a row of the kind ${message.body.kind}`;
}

export function isSmall({ processes }: SimWorld): boolean {
  return processes.length <= serversMax;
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
function mayBeDrownedOut(servers: readonly SimProcess[], { processes: all, calm }: SimWorld, calmUs: number): boolean {
  const isRecent = calmUs < heardAgainWithin * calm.heartbeatUs;
  return servers.some((one) => all.some((twin) => twin !== one && twin.id === one.id && (twin.isUp() || isRecent)));
}

/** Whether it is a member whose writes do not wait for its standby. */
function isAtWork(process: SimProcess): boolean {
  const status = process.status();
  const sending = status?.pair?.sending;
  const isWaiting = sending?.isSynchronous === true && sending.acknowledged !== sending.position;
  return status?.phase === "member" && status.storeFailed === null && !isWaiting;
}
