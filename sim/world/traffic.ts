/**
 * Counts the messages between bolts, and their encoded sizes. A datagram counts once for its sender, however many hear
 * it. Messages that travel by reference count with the size that they would have.
 */
import type { DatagramMessage, Packet } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import { frameSize } from "./frame-size.ts";

export const leftOutOfTraffic =
  "the headers of IP, TCP, UDP, TLS and HTTP/2, handshakes, keepalives, retransmissions, joins, and agents";

interface Tally {
  messages: number;
  bytes: number;
}

export type Carried<Message> = Packet<Message> | { readonly bytes: Uint8Array };
type Direction = "sent" | "received";

export class Traffic {
  /** Finding sizes takes time, which a run saves if nobody reads its bytes. */
  countsBytes = true;
  readonly #inBytes: boolean;
  readonly #bolts: Record<Direction, Tally>[] = [];
  /** The size of a heartbeat in a datagram follows from that of its signed part. */
  readonly #datagramSizes: number[] = [];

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
    if (this.countsBytes) tally.bytes += "message" in packet ? this.#datagramSize(packet) : packet.bytes.length;
  }

  /** Returns the size, which `onFrameReceived` takes. */
  onFrameSent(bolt: number, packet: Carried<Frame>): number {
    const { sent } = this.of(bolt);
    sent.messages++;
    if (!this.countsBytes) return 0;
    const bytes = !("message" in packet)
      ? packet.bytes.length
      : this.#inBytes
        ? packet.bytes().length
        : frameSize(packet);
    sent.bytes += bytes;
    return bytes;
  }

  onFrameReceived(bolt: number, bytes: number): void {
    const { received } = this.of(bolt);
    received.messages++;
    received.bytes += bytes;
  }

  #datagramSize(packet: Packet<DatagramMessage>): number {
    const { message } = packet;
    const signed = message.type === "beacon" ? message.beacon : null;
    if (this.#inBytes || signed === null) return packet.bytes().length;
    return (this.#datagramSizes[signed.bytes.length] ??= packet.bytes().length);
  }
}
