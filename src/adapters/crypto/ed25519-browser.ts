/** Takes the place of ed25519.ts in a browser: the same keys, signatures and verdicts, by noble alone and without a budget. */
import { getPublicKey, hashes, sign, verify } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";
import type { SignatureScheme } from "../../core/driver/keys.ts";
import { toHex } from "../../core/kernel/hex.ts";
import { isAcceptableKey } from "./accepted-key.ts";
import { BoundedCache } from "./bounded-cache.ts";

// noble's synchronous calls work only once this slot is filled.
hashes.sha512 = sha512;

export function createEd25519(): SignatureScheme {
  const verdicts = new BoundedCache<boolean>(1_024);
  const acceptsKey = (publicKey: Uint8Array): boolean => {
    if (publicKey.length !== 32) return false;
    const name = toHex(publicKey);
    const verdict = verdicts.get(name) ?? isAcceptableKey(publicKey);
    verdicts.put(name, verdict);
    return verdict;
  };
  return {
    acceptsKey,
    generate: (seed) => ({ publicKey: getPublicKey(seed), seed: seed.slice() }),
    sign: ({ seed }, bytes) => sign(bytes, seed),
    verify: (publicKey, bytes, signature) =>
      signature.length === 64 && acceptsKey(publicKey) && verify(signature, bytes, publicKey, { zip215: true }),
  };
}
