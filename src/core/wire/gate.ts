/**
 * Decides whether an incoming datagram is accepted. The checks run cheapest first: its frame, whether it is a repeat,
 * its author, its number, its MAC, the author's rate limit, its signature (WI-1, WI-10). Nothing is ever answered
 * (T22); every drop has a reason and a counter (T15, T16, T21, T23).
 */
import { Malformed, VerificationDeferred } from "../kernel/bytes.ts";
import { toHex } from "../kernel/hex.ts";
import type { BoltId } from "../kernel/id.ts";
import { secondUs, type Micros } from "../kernel/time.ts";
import type { PeerNotification } from "../protocol/peer.ts";
import {
  checkBeacon,
  checkHint,
  isMacRight,
  readStamp,
  unframeDatagram,
  type DatagramKeys,
  type DropReason,
  type Framed,
  type Stamp,
} from "./datagram.ts";
import type { Verifier } from "./signatures.ts";

/** The newest accepted beacon number of each author. */
export type HighWater = ReadonlyMap<BoltId, { readonly incarnation: number; readonly number: number }>;

/**
 * How many datagrams may reach the costly signature check each second, and in one burst. Each author has one budget
 * for its beacons and one for its hints.
 */
const perSecond = 20;
const burst = 40;

/** Anyone may replay a datagram. So many recent ones are recognized cheaply. */
const copiesRemembered = 2_048;

export type Verdict =
  | { readonly ok: true; readonly message: PeerNotification }
  | { readonly ok: false; readonly why: DropReason };

export class DatagramGate {
  readonly #buckets = new Map<string, { tokens: number; at: Micros }>();
  readonly #drops = new Map<DropReason, number>();
  /** The MACs of the datagrams that were accepted last, oldest first. */
  readonly #passed = new Set<string>();

  readDatagram(bytes: Uint8Array, keys: DatagramKeys, highWater: HighWater, verifier: Verifier, now: Micros): Verdict {
    try {
      return this.#judge(bytes, keys, highWater, verifier, now);
    } catch (error) {
      if (error instanceof VerificationDeferred) return this.drop("put-off");
      throw error;
    }
  }

  #judge(bytes: Uint8Array, keys: DatagramKeys, highWater: HighWater, verifier: Verifier, now: Micros): Verdict {
    const framed = unframeDatagram(bytes, keys);
    if (typeof framed === "string") return this.drop(framed);
    const mac = toHex(framed.mac);
    if (this.#passed.has(mac)) return this.drop("replayed");
    const stamp = readStamp(framed.payload);
    if (stamp instanceof Malformed) return this.drop("malformed");
    const unwanted = whyDropped(stamp, highWater);
    if (unwanted !== undefined) return this.drop(unwanted);
    // The MAC is checked before the rate limit, or anyone who has seen one beacon could use up its author's budget.
    if (!isMacRight(framed, keys)) return this.drop("mac");
    const budget = framed.kind === "hint" ? `hints of ${stamp.author}` : stamp.author;
    if (!this.#spend(budget, now)) return this.drop("rate");
    const message = verifiedMessage(framed, keys, verifier);
    if (message === undefined) return this.drop("signature");
    this.#remember(mac);
    return { ok: true, message };
  }

  /** Checks only a beacon's stamp and its author's rate. Undefined means that the beacon passes. */
  judgeStamp(stamp: Stamp, highWater: HighWater, now: Micros): DropReason | undefined {
    return whyDropped(stamp, highWater) ?? (this.#spend(stamp.author, now) ? undefined : "rate");
  }

  /** Counts a drop. */
  drop(why: DropReason): { readonly ok: false; readonly why: DropReason } {
    this.#drops.set(why, (this.#drops.get(why) ?? 0) + 1);
    return { ok: false, why };
  }

  /** Drops so far by reason. */
  drops(): ReadonlyMap<DropReason, number> {
    return this.#drops;
  }

  #remember(mac: string): void {
    this.#passed.add(mac);
    for (const oldest of this.#passed) {
      if (this.#passed.size <= copiesRemembered) return;
      this.#passed.delete(oldest);
    }
  }

  /** Takes one token from the budget with this name; false if it is used up. */
  #spend(name: string, now: Micros): boolean {
    let bucket = this.#buckets.get(name);
    if (bucket === undefined) this.#buckets.set(name, (bucket = { tokens: burst, at: now }));
    const refill = ((now - bucket.at) / secondUs) * perSecond;
    bucket.tokens = Math.min(burst, bucket.tokens + refill);
    bucket.at = now;
    if (bucket.tokens < 1) return false;
    bucket.tokens -= 1;
    return true;
  }
}

function whyDropped({ author, incarnation, number }: Stamp, highWater: HighWater): DropReason | undefined {
  const seen = highWater.get(author);
  if (seen === undefined) return "unknown-author";
  return seen.incarnation === incarnation && number < seen.number ? "replayed" : undefined;
}

/** Undefined when the signature does not hold. */
function verifiedMessage(framed: Framed, { genesis }: DatagramKeys, verifier: Verifier): PeerNotification | undefined {
  if (framed.kind === "hint") {
    const hint = checkHint(framed, genesis, verifier);
    return hint instanceof Malformed ? undefined : { type: "hint", hint };
  }
  const beacon = checkBeacon(framed, genesis, verifier);
  return beacon instanceof Malformed ? undefined : { type: "beacon", beacon };
}
