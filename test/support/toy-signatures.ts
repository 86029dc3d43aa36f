/** Signatures whose keys and secrets anyone can compute: for tests of what bolts do, not of signatures. */
import { keyOfName } from "../../sim/fuzz/convergence/bodies.ts";
import { boxSecret, type SignatureScheme } from "../../src/core/driver/keys.ts";
import { equalBytes } from "../../src/core/kernel/bytes.ts";
import { boltIdOf, idBytes, type BoltId, type EnvoyId } from "../../src/core/kernel/id.ts";
import { hashText } from "../../src/core/kernel/random.ts";
import type { Secret } from "../../src/core/kernel/verified.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";

/** The key of whatever is called so. */
export const keyOf = keyOfName;

/** The key of the agent on the machine called so. */
export function envoyOf(name: string): EnvoyId {
  return keyOf(name) as string as EnvoyId;
}

export function signerOf(id: BoltId): Signer {
  return { id, sign: (bytes) => signature(id, bytes) };
}

/** A secret whose holder may sign as `id`. */
export function secretOf(id: BoltId): Secret {
  return boxSecret("toy", idBytes(id));
}

/** Private and public half of a key are one. */
export const toySignatures: SignatureScheme = {
  generate: (seed) => ({ publicKey: seed, seed }),
  sign: ({ publicKey }, bytes) => signature(boltIdOf(publicKey), bytes),
  acceptsKey: () => true,
  verify: (publicKey, bytes, given) => equalBytes(signature(boltIdOf(publicKey), bytes), given),
};

/** The key, then a 32-bit hash of key and bytes. */
function signature(id: BoltId, bytes: Uint8Array): Uint8Array {
  const made = new Uint8Array(64);
  made.set(idBytes(id));
  let hash = hashText(id);
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  new DataView(made.buffer).setInt32(32, hash);
  return made;
}
