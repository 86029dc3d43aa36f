/** Bits that flip in messages: on the network, where TLS notices it on streams, and in memory, where it does not. */
import { boltsMax, type LinkConditions } from "./link-conditions.ts";
import { randomStreams, type SimRandom } from "./sim-random.ts";

interface Network {
  readonly conditions: LinkConditions;
  readonly random: SimRandom;
}

/** A copy of the bytes with one bit flipped. `link` names the entity of the draw. */
export function withBitFlipped(bytes: Uint8Array, random: SimRandom, link: number): Uint8Array {
  const flipped = bytes.slice();
  const bit = random.below(randomStreams.corrupt, link, bytes.length * 8);
  flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
  return flipped;
}

/** Whether the network damages this message of a stream, so that the receiver ends the connection. */
export function breaksTls({ conditions, random }: Network, from: number, to: number): boolean {
  const share = conditions.link(from, to).streamCorruptPerMillion;
  const isHit = random.chance(randomStreams.corrupt, from * boltsMax + to, share);
  if (isHit) conditions.strike(from, to, "stream-corrupt");
  return isHit;
}

/** The bytes of a message on a stream as the decoder at the other end gets them. */
export function throughMemory(
  { conditions, random }: Network,
  from: number,
  to: number,
  bytes: Uint8Array,
): Uint8Array {
  const link = from * boltsMax + to;
  const isHit = random.chance(randomStreams.corrupt, link, conditions.link(from, to).badMemoryPerMillion);
  if (isHit) conditions.strike(from, to, "stream-corrupt");
  return isHit ? withBitFlipped(bytes, random, link) : bytes;
}
