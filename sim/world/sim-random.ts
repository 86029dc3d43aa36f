/**
 * The random numbers of a simulated run. Every draw is a hash of the seed, a stream (its purpose, such as packet loss),
 * an entity (such as a bolt or a link) and a counter for that stream and entity. So taking one fault out of a scenario
 * leaves the draws of other streams and entities as they were.
 */
import { mix32 } from "../../src/core/kernel/random.ts";

export class SimRandom {
  readonly #seed: number;
  readonly #counters = new Map<number, number>();

  constructor(seed: number) {
    this.#seed = mix32(seed | 0, Math.floor(seed / 0x100000000), 0x7f4a7c15);
  }

  /** The next 32-bit word of a stream of an entity. */
  word(stream: RandomStream, entity: number): number {
    // A signed word, because maps look up small integers faster.
    const key = mix32(this.#seed, stream, entity) | 0;
    const counter = this.#counters.get(key) ?? 0;
    this.#counters.set(key, counter + 1);
    return mix32(key, counter, 0x165667b1);
  }

  /** A whole number in [0, limit). */
  below(stream: RandomStream, entity: number, limit: number): number {
    return Math.floor((this.word(stream, entity) / 0x100000000) * limit);
  }

  /** True with the given chance in a million. */
  chance(stream: RandomStream, entity: number, perMillion: number): boolean {
    return perMillion > 0 && this.below(stream, entity, 1_000_000) < perMillion;
  }

  /** Random-looking bytes for keys, a stream per entity. */
  bytes(stream: RandomStream, entity: number, lengthBytes: number): Uint8Array {
    const bytes = new Uint8Array(lengthBytes);
    for (let at = 0; at < lengthBytes; at++) bytes[at] = this.word(stream, entity) & 0xff;
    return bytes;
  }
}

/** The entity that a text names, such as a hostname; `within` is another one that it belongs to. */
export function entityOf(text: string, within = 0): number {
  let entity = within;
  for (let at = 0; at < text.length; at++) entity = mix32(entity, text.charCodeAt(at), at);
  return entity;
}

/** The purpose of a draw. */
export type RandomStream = number;
export const randomStreams = {
  delay: 1,
  loss: 2,
  duplicate: 3,
  reorder: 4,
  corrupt: 5,
  disk: 6,
  keys: 7,
  machine: 8,
  dial: 9,
  crash: 10,
  envoyKeys: 11,
  envoys: 12,
  runs: 13,
  scenario: 14,
  busy: 20,
  everyday: 21,
  harms: 22,
  cloud: 23,
} as const;
