/** Frames signed messages as datagrams. For 0.6.0, a row is one too. */
import type { SignedBeacon } from "../../src/core/protocol/fleet.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import { datagramBytesMax, frameDatagram, signedBytesOf, type DatagramKeys } from "../../src/core/wire/datagram.ts";

/** Undefined when the message does not fit. */
export function datagramOf(
  message: { readonly beacon: SignedBeacon } | { readonly row: SignedRow },
  keys: DatagramKeys,
): Uint8Array | undefined {
  const signed = "beacon" in message ? message.beacon : message.row;
  const bytes = frameDatagram("beacon" in message ? "beacon" : "row", signedBytesOf(signed), keys);
  return bytes.length > datagramBytesMax ? undefined : bytes;
}
