/**
 * Counts the messages between bolts, and their encoded sizes. A datagram counts once for its sender, however many hear
 * it. Messages that travel by reference are encoded only to be measured.
 */
import type { DatagramMessage, Packet } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";

export const leftOutOfTraffic =
  "the headers of IP, TCP, UDP, TLS and HTTP/2, handshakes, keepalives, retransmissions, joins, and agents";

interface Tally {
  messages: number;
  bytes: number;
}

export type Carried<Message> = Packet<Message> | { readonly bytes: Uint8Array };
type Direction = "sent" | "received";

export class Traffic {
  /** Encoding takes time, which a run saves if nobody reads its bytes. */
  countsBytes = true;
  readonly #inBytes: boolean;
  readonly #bolts: Record<Direction, Tally>[] = [];
  /** Most messages are heartbeats, whose size follows from that of their signed part. */
  readonly #datagramSizes: number[] = [];
  readonly #frameSizes: number[] = [];

  constructor(inBytes: boolean) {
    this.#inBytes = inBytes;
  }

  of(bolt: number): Readonly<Record<Direction, Tally>> {
    return (this.#bolts[bolt] ??= { sent: { messages: 0, bytes: 0 }, received: { messages: 0, bytes: 0 } });
  }

  /** The sum over all bolts. */
  bytes(direction: Direction): number {
    return this.#bolts.reduce((sum, bolt) => sum + bolt[direction].bytes, 0);
  }

  onDatagram(bolt: number, direction: Direction, packet: Carried<DatagramMessage>): void {
    const tally = this.of(bolt)[direction];
    tally.messages++;
    if (!this.countsBytes) return;
    if (!("message" in packet)) tally.bytes += packet.bytes.length;
    else tally.bytes += this.#sizeOf(packet, packet.message, this.#datagramSizes);
  }

  onFrame(bolt: number, direction: Direction, packet: Carried<Frame>): void {
    const tally = this.of(bolt)[direction];
    tally.messages++;
    if (!this.countsBytes) return;
    if (!("message" in packet)) tally.bytes += packet.bytes.length;
    else if (packet.message.type !== "notification" || packet.message.heldMs > 0) tally.bytes += packet.bytes().length;
    else tally.bytes += this.#sizeOf(packet, packet.message.message, this.#frameSizes);
  }

  #sizeOf(packet: Packet<unknown>, message: DatagramMessage, sizes: number[]): number {
    if (this.#inBytes || message.type !== "beacon") return packet.bytes().length;
    return (sizes[message.beacon.bytes.length] ??= packet.bytes().length);
  }
}
