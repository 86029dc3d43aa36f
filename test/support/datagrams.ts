/** Frames signed messages as datagrams. */
import type { SignedBeacon } from "../../src/core/protocol/fleet.ts";
import { frameDatagram, signedBytesOf, type DatagramKeys } from "../../src/core/wire/datagram.ts";

export function datagramOf(beacon: SignedBeacon, keys: DatagramKeys): Uint8Array {
  return frameDatagram("beacon", signedBytesOf(beacon), keys);
}
