/**
 * The types of verified signed data and of secrets. `Verified` promises that `bytes` carry a valid signature of
 * `signer`, and that `message` was parsed from them. Only src/core/wire creates one, which a tidy test checks. A bolt
 * that relays the message passes exactly those bytes on.
 */
import type { BoltId } from "./id.ts";

declare const verifiedBrand: unique symbol;

/** A message with the signed bytes it was read from. Deeply read-only and shared by reference. */
export interface Verified<T, Key = BoltId> {
  readonly [verifiedBrand]: true;
  readonly message: T;
  readonly signer: Key;
  /** The payload as signed, without domain and signature. */
  readonly bytes: Uint8Array;
  readonly signature: Uint8Array;
}

declare const secretBrand: unique symbol;

/**
 * An opaque box around secret bytes (a token seed, a recovery key). The core only hands it on; only the host can open
 * it, and recordings hold its label.
 */
export interface Secret {
  readonly [secretBrand]: true;
  readonly label: string;
}
