/** The keys that a host signs with, and the boxes that keep their secret bytes out of the core and of recordings. */
import { required } from "../kernel/assert.ts";
import { boltIdOf, type BoltId } from "../kernel/id.ts";
import type { Secret } from "../kernel/verified.ts";
import type { Signer } from "../wire/signatures.ts";

/** A signer over a key pair. */
export function signerOf(signatures: SignatureScheme, key: KeyPair): Signer {
  return { id: boltIdOf(key.publicKey), sign: (bytes) => signatures.sign(key, bytes) };
}

/** The signer behind a boxed seed. */
export function signerFromSecret(signatures: SignatureScheme, secret: Secret): Signer {
  return signerOf(signatures, signatures.generate(openSecret(secret)));
}

/** A new key from fresh randomness: its public half, and its seed in a box. */
export function drawKey(
  signatures: SignatureScheme,
  seed: Uint8Array,
  label: string,
): { publicKey: BoltId; secret: Secret } {
  return { publicKey: boltIdOf(signatures.generate(seed).publicKey), secret: boxSecret(label, seed) };
}

const contents = new WeakMap<Secret, Uint8Array>();

/**
 * Puts secret bytes into a box. The core hands it on without being able to look inside; only host code that imports
 * this file opens it, and a recording shows its label alone (T60).
 */
export function boxSecret(label: string, bytes: Uint8Array): Secret {
  const box = Object.freeze({ label }) as Secret;
  contents.set(box, bytes.slice());
  return box;
}

/** The bytes of a box made in this process. */
export function openSecret(box: Secret): Uint8Array {
  return required(contents.get(box), `the secret "${box.label}" was not boxed by this process`);
}

/** A key pair; the seed is the private half and never leaves the host. Both have 32 bytes. */
export interface KeyPair {
  readonly publicKey: Uint8Array;
  readonly seed: Uint8Array;
}

/**
 * Makes keys and signatures, and verifies them: by the Ed25519 rule of all bolts, or with a stand-in for big
 * simulations. Both pass one contract suite.
 */
export interface SignatureScheme {
  /** The key pair of 32 random bytes which the caller drew; the same bytes give the same pair. */
  generate(seed: Uint8Array): KeyPair;
  /** The signature of the bytes, 64 bytes long; signing the same bytes again gives the same one. */
  sign(key: KeyPair, bytes: Uint8Array): Uint8Array;
  /** Whether the key is acceptable and the signature valid under it. Never throws, whatever the lengths. */
  verify(publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean;
  /** Whether signatures under this key can be trusted at all. Never throws, whatever the length. */
  acceptsKey(publicKey: Uint8Array): boolean;
}
