/**
 * For 0.6.0, which multicasts profiles. Splits one into parts that fit a datagram, and joins them again. Each part
 * carries the signature of the whole profile, which shows which parts belong together.
 *
 *   payload: number of the part 1 | number of parts 1 | bytes
 */
import { concat } from "../kernel/bytes.ts";
import { toHex } from "../kernel/hex.ts";
import { profileLimits, profileParts, type SignedProfile } from "../roster/profile.ts";
import type { SignedBytes } from "./rows.ts";

/** The most incomplete profiles that are kept. Beyond that, the oldest is dropped. */
const incompleteMax = 64;
const partsMax = Math.ceil(profileLimits.bytes / profileLimits.partBytes);

export function profilePart(profile: SignedProfile, part: number): SignedBytes {
  const { partBytes } = profileLimits;
  const bytes = profile.bytes.subarray(part * partBytes, (part + 1) * partBytes);
  return { signature: profile.signature, payload: concat(Uint8Array.of(part, profileParts(profile)), bytes) };
}

export class ProfileAssembly {
  readonly #incomplete = new Map<string, Map<number, Uint8Array>>();

  /** Returns the whole profile, unverified, once all parts have come, in any order and from any transmission. */
  add({ signature, payload }: SignedBytes): SignedBytes | "incomplete" | "malformed" {
    const [part = 0, count = 0] = payload;
    if (part >= count || count > partsMax) return "malformed";
    const name = `${toHex(signature)} ${count}`;
    const parts = (this.#incomplete.get(name) ?? new Map<number, Uint8Array>()).set(part, payload.subarray(2));
    this.#incomplete.delete(name);
    if (parts.size === count) {
      const inOrder = [...parts].sort(([a], [b]) => a - b).map(([, bytes]) => bytes);
      return { signature, payload: concat(...inOrder) };
    }
    const [oldest = ""] = this.#incomplete.keys();
    if (this.#incomplete.size === incompleteMax) this.#incomplete.delete(oldest);
    this.#incomplete.set(name, parts);
    return "incomplete";
  }
}
