/**
 * Multicast: a datagram goes to every bolt of the sender's segment, each copy through the conditions of its own link:
 * cut, size, loss, corruption, duplication, delay, reordering. The sender gets no result.
 */
import type { DatagramMessage, Packet, Received } from "../../src/core/driver/codec.ts";
import type { Loop } from "../loop/loop.ts";
import { randomStreams, type SimRandom } from "./sim-random.ts";
import { events } from "./kinds.ts";
import { boltsMax, type LinkState, type LinkConditions } from "./link-conditions.ts";
import { withBitFlipped } from "./flipped-bits.ts";

/** A datagram captured for a replay. */
export interface Captured {
  readonly from: number;
  readonly bytes: Uint8Array;
}

const capturedMax = 256;

export class Multicast {
  readonly #loop: Loop;
  readonly #random: SimRandom;
  readonly #conditions: LinkConditions;
  readonly #inBytes: boolean;
  readonly #segments: number[] = [];
  /** By link, how many more datagrams the current burst of losses drops. */
  readonly #bursts = new Map<number, number>();
  readonly #watched = new Map<number, Captured[]>();

  constructor(loop: Loop, random: SimRandom, conditions: LinkConditions, inBytes: boolean) {
    this.#loop = loop;
    this.#random = random;
    this.#conditions = conditions;
    this.#inBytes = inBytes;
  }

  /** Puts a bolt into a segment; its datagrams reach no other segment. */
  place(bolt: number, segment: number): void {
    this.#segments[bolt] = segment;
  }

  shareSegment(one: number, other: number): boolean {
    return this.#segments[one] === this.#segments[other];
  }

  /** Sends to everyone in the segment but the sender. */
  send(from: number, packet: Packet<DatagramMessage>): void {
    const segment = this.#segments[from];
    const kept = this.#watched.get(from);
    if (kept !== undefined && kept.length < capturedMax) kept.push({ from, bytes: packet.bytes() });
    for (let to = 0; to < this.#segments.length; to++) {
      if (to !== from && this.#segments[to] === segment) this.#sendCopy(from, to, packet);
    }
  }

  /** Sends any bytes to one bolt, whatever the link conditions. */
  inject(to: number, from: number, bytes: Uint8Array): void {
    const arrival: Received<DatagramMessage> = { bytes };
    this.#loop.schedule(this.#loop.nowUs + 100, events.datagram, to, from, arrival);
  }

  /** Captures the datagrams of this bolt from now on. */
  watch(bolt: number): void {
    this.#watched.set(bolt, []);
  }

  captured(bolt: number): readonly Captured[] {
    return this.#watched.get(bolt) ?? [];
  }

  #sendCopy(from: number, to: number, packet: Packet<DatagramMessage>): void {
    const link = this.#conditions.link(from, to);
    const pair = from * boltsMax + to;
    if (link.cutsMulticast) return this.#drop(from, to, packet, "cut");
    if (this.#isLost(link, pair)) return this.#drop(from, to, packet, "loss");
    if (link.mtuBytes !== Infinity && packet.bytes().length > link.mtuBytes) return this.#drop(from, to, packet, "mtu");
    this.#deliver(link, pair, from, to, packet);
    if (this.#random.chance(randomStreams.duplicate, pair, link.duplicatePerMillion)) {
      this.#conditions.strike(from, to, "duplicate", "multicast");
      this.#deliver(link, pair, from, to, packet);
    }
  }

  #drop(from: number, to: number, packet: Packet<DatagramMessage>, why: "cut" | "loss" | "mtu"): void {
    this.#conditions.strike(from, to, why, "multicast");
    this.#loop.probe?.network?.onDatagram(from, to, packet, why);
  }

  #deliver(link: LinkState, pair: number, from: number, to: number, packet: Packet<DatagramMessage>): void {
    let delayUs = link.minUs + (link.spanUs > 0 ? this.#random.below(randomStreams.delay, pair, link.spanUs) : 0);
    if (this.#random.chance(randomStreams.reorder, pair, link.reorderPerMillion)) {
      this.#conditions.strike(from, to, "reorder", "multicast");
      delayUs += this.#random.below(randomStreams.reorder, pair, link.reorderUs + 1);
    }
    this.#conditions.strike(from, to, "delay", "multicast");
    const isCorrupt = this.#random.chance(randomStreams.corrupt, pair, link.corruptPerMillion);
    if (isCorrupt) this.#conditions.strike(from, to, "corrupt", "multicast");
    const arrival = isCorrupt ? { bytes: withBitFlipped(packet.bytes(), this.#random, pair) } : this.#arrival(packet);
    this.#loop.schedule(this.#loop.nowUs + delayUs, events.datagram, to, from, arrival);
    this.#loop.probe?.network?.onDatagram(from, to, packet, arrival);
  }

  #arrival(packet: Packet<DatagramMessage>): Received<DatagramMessage> {
    return this.#inBytes ? { bytes: packet.bytes() } : packet;
  }

  #isLost(link: LinkState, pair: number): boolean {
    if (link.datagramLossPerMillion === 0) return false;
    const left = this.#bursts.get(pair) ?? 0;
    if (left > 0) {
      this.#bursts.set(pair, left - 1);
      return true;
    }
    const isLost = this.#random.chance(randomStreams.loss, pair, link.datagramLossPerMillion);
    if (isLost && link.burst > 0) this.#bursts.set(pair, link.burst);
    return isLost;
  }
}
