/**
 * Signers, verifiers, and the only maker of `Verified`: its signature was just made here, was checked against its key,
 * or comes from our own checksummed disk, where it was checked before.
 */
import type { BoltId } from "../kernel/id.ts";
import type { Verified } from "../kernel/verified.ts";

/** Verifies signatures by one rule for all bolts. */
export interface Verifier {
  /** Verifies by ZIP 215 under an accepted key. May throw `VerificationDeferred`, which is no verdict. */
  verify(publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean;
  /** Whether the key is canonical, not of small order, and torsion-free. */
  acceptsKey(publicKey: Uint8Array): boolean;
}

/** Signs with the bolt's own key, or with one that an operator handed in. */
export interface Signer {
  readonly id: BoltId;
  sign(bytes: Uint8Array): Uint8Array;
}

/** Declares a message verified. To be called only right after a check, or by the signer or owner of the disk. */
export function asVerified<T, Key>(
  message: T,
  signer: Key,
  bytes: Uint8Array,
  signature: Uint8Array,
): Verified<T, Key> {
  return Object.freeze({ message, signer, bytes, signature }) as Verified<T, Key>;
}
